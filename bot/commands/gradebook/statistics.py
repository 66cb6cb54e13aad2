"""/progress and /stats: how far students are, and how an assignment was graded."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.people import (
    STUDENT,
    names_of_students,
    require_instructor,
    unknown_student,
)
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import Part, Progress
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    CHOSEN_ASSIGNMENT,
    find_assignment,
)
from bot.commands.gradebook import router
from bot.commands.gradebook.assignment_report import count_of, has_only_grades, report, score_histogram
from bot.commands.gradebook.course_total import missing_work, standing, total_details
from bot.commands.gradebook.grader_statistics import (
    graders_button,
    graders_card,
)
from bot.commands.gradebook.supposed_score import Score
from bot.commands.gradebook.total_questions import TOTAL_ARGS, answer_about_total
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Facts, Listing, Row, facts
from bot.core.command import MAY_RELEASE, STAFF, STUDENTS, ButtonOption, Option
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import OutgoingFile, Reply, Role
from bot.core.richtext import Content
from bot.replies import NAME_SEARCH, PAGE, button, card, read_page, searched
from bot.replies.charts import Bar, bars, histogram
from bot.replies.grade_lines import grade_points, total_and_letter
from bot.replies.people_lists import nobody_matches

EXAMPLE = "/progress"
CHART_NAME = "progress.png"


class StatsArgs(TypedDict):
    assignment: str
    about: str | None
    section: str | None


@router.command(
    "stats",
    N_("show the statistics of an assignment"),
    "/stats A1",
    STAFF,
    CHOSEN_ASSIGNMENT,
    Option(
        "about",
        N_("What do you want to know? released: whether students have their grades; graders: a comparison."),
        parse=arguments.one_of("released", "graders"),
    ),
    SECTION,
    title=N_("Statistics"),
)
@by_section("stats")
async def show_statistics(chat: Chat, values: StatsArgs) -> Reply:
    assignment = await find_assignment(chat, values["assignment"])
    stats = await chat.lms.statistics(assignment.id)
    title = assignment.label
    if values["about"] == "graders":
        return graders_card(stats, title)
    on_paper = has_only_grades(assignment, stats)
    counts = facts(
        (_("Handed in"), None if on_paper else count_of(stats.submitted, stats.students)),
        (_("Late"), None if on_paper else str(stats.late)),
        (_("Overdue"), None if on_paper and not stats.missing else str(stats.missing)),
        (_("Graded"), count_of(stats.graded, stats.students) if on_paper else str(stats.graded)),
        (_("Released"), str(stats.released)),
        (_("Excused"), str(stats.excused) if stats.excused else None),
    )
    missing = [button(_("Missing work"), "missing", assignment.id)] if stats.missing else []
    buttons = [menu_button("pending", assignment.id), *missing, button(_("Gradebook"), "gradebook")]
    if values["about"]:
        drafts = stats.graded - stats.released
        if drafts and chat.roles & MAY_RELEASE:
            release = button(_("Release {assignment}", assignment=title), "release", assignment.id)
            buttons.insert(0, release.primary)
        ungraded = await chat.lms.submissions_part(Part(0, 1), assignment.id, pending=True)
        headline = _released(title, stats.released, stats.graded + ungraded.total)
        return card(headline, counts, buttons=buttons)
    scores = stats.scores_hundredths
    blocks = await report(chat, assignment, stats)
    if not scores:
        headline = _("Statistics of {assignment}", assignment=title)
        is_begun = any(part.graded for part in stats.parts)
        state = _("No grade is complete yet.") if is_begun else _("Nothing is graded yet.")
        return card(headline, counts, state, *blocks, buttons=buttons)
    quartiles = map(phrases.format_points, (stats.lower_quartile_hundredths, stats.upper_quartile_hundredths))
    spread = facts(
        (_("Lowest score"), phrases.format_points(scores[0])),
        (_("Quartiles"), phrases.names_together([*quartiles])),
        (_("Highest score"), phrases.format_points(scores[-1])),
    )
    reply = card(
        _(
            "{assignment}: mean {mean}, median {median}, of {points_max}",
            assignment=title,
            mean=phrases.format_points(stats.mean_hundredths),
            median=phrases.format_points(stats.median_hundredths),
            points_max=phrases.format_points(stats.maximum),
        ),
        Facts([*counts.facts, *spread.facts]),
        *blocks,
        buttons=[*graders_button(stats), *buttons],
    )
    chart = partial(
        histogram,
        f"{assignment.id}-scores.png",
        _("Statistics of {assignment}", assignment=assignment.title),
        score_histogram(stats).ranges,
        _("Score after late penalty"),
        _("Students"),
    )
    return replace(reply, chart=chart)


def _released(title: str, released: int, expected: int) -> str:
    """Answers whether the grades are released. It says neither yes nor no if only some are."""
    if not released:
        return phrases.yes_or_no(False, _("No grade for {assignment} is released.", assignment=title))
    sentence = _(
        "Released grades for {assignment}: {released} of {count}",
        assignment=title,
        released=released,
        count=expected,
    )
    return phrases.yes_or_no(True, sentence) if released == expected else sentence


class ProgressArgs(TypedDict):
    page: int | None
    grade: str | None
    student: str | None
    section: str | None
    search: str | None
    about: str | None
    goal: str | None
    on: str | None
    score: Score | None


@router.command(
    "progress",
    N_("show what was read, handed in and graded"),
    EXAMPLE,
    STUDENTS | STAFF,
    PAGE,
    ButtonOption("grade", ASSIGNMENT.parse),
    STUDENT,
    SECTION,
    NAME_SEARCH,
    *TOTAL_ARGS,
    aside=True,
    label=N_("Progress"),
    recipient=lambda words, _item: _("What I need") if words.keys() & {"about", "goal", "on"} else "",
)
@by_section("progress", unless=("student",))
async def show_progress(chat: Chat, values: ProgressArgs) -> Reply:
    asks_about_total = any(values[name] is not None for name in ("about", "goal", "on", "score"))
    if values["student"]:
        require_instructor(chat, values["student"], EXAMPLE)
        progress = await progress_of(chat, values["student"])
        if asks_about_total:
            return await answer_about_total(chat, progress.student, values)
        return await student_card(chat, progress, values["grade"])
    if asks_about_total:
        return await answer_about_total(chat, "", values)
    words = values["search"] or ""
    fetch = partial(chat.lms.progress_part, words=words)
    shown = await read_page(fetch, values["page"], "progress", *searched(words), by_family_name=True)
    if chat.role is Role.STUDENT and shown.total:
        return await own_progress(chat, shown.items[0])
    headline = ngettext("{count} student", "{count} students", shown.total)
    reply = card(
        nobody_matches(words) if words and not shown.total else headline,
        *shown.name_search(words),
        Listing([*map(student_row, shown.items)]),
        *shown.place,
        buttons=[menu_button("pending")],
        pager=shown.pager,
    )
    return replace(reply, chart=partial(_chart, headline, shown.items)).at("progress", words=words)


async def own_progress(chat: Chat, own: Progress) -> Reply:
    chart = partial(_student_chart, _("Your progress"), own)
    return replace(card(standing(own), *_details(own), buttons=[menu_button("grades")]), chart=chart)


async def progress_of(chat: Chat, words: str) -> Progress:
    """`words`: a user name. Raises BadValue."""
    if found := await chat.lms.progress(words):
        return found[0]
    names = names_of_students([user for user in await chat.lms.users() if not user.disabled])
    raise unknown_student(names, words)


async def student_card(chat: Chat, progress: Progress, assignment_id: str | None) -> Reply:
    grade = [await _grade_line(chat, progress.student, assignment_id)] if assignment_id else []
    first, *others = *grade, standing(progress)
    if progress.missing or progress.draft_total != progress.total:
        others.append(_("This is what the student sees. The gradebook also counts drafts."))
    by_hand = menu_button("finalgrade", progress.student).in_page
    reply = card(
        f"{progress.student_name}: {first}",
        *others,
        *_details(progress),
        buttons=[
            menu_button("submissions", f"student={progress.student}"),
            *([by_hand] if progress.total else []),
        ],
    )
    reply = replace(reply, chart=partial(_student_chart, progress.student_name, progress))
    return reply if assignment_id else reply.at("progress", progress.student)


async def _grade_line(chat: Chat, student: str, assignment_id: str) -> str:
    title = phrases.item_label(assignment_id, (await find_assignment(chat, assignment_id)).title)
    grades = [each for each in await chat.lms.grades_of(assignment_id, [student]) if not each.outdone]
    if not grades:
        return _("{assignment} has no grade yet.", assignment=title)
    return ", ".join([title, grade_points(grades[-1]), *([] if grades[-1].released else [_("draft")])])


def _details(progress: Progress) -> list[Content]:
    counts = facts(
        (_("Materials read"), count_of(progress.materials_read, progress.materials)),
        (_("Handed in"), count_of(progress.assignments_submitted, progress.assignments)),
        (_("Graded"), str(progress.assignments_graded) if progress.assignments_graded else None),
    )
    return [*missing_work(progress), *total_details(progress), counts]


def student_row(progress: Progress) -> Row:
    read, handed_in, points = (label for label, _fraction in _shares(progress))
    details = [_("read {share}", share=read), _("handed in {share}", share=handed_in)]
    state = _("{share} points", share=points) if progress.assignments_graded else _("no grades yet")
    if progress.assignments_graded and progress.total is not None:
        details, state = [*details, state], total_and_letter(progress.total)
    opening = button(phrases.shorten(progress.student_name), "progress", progress.student)
    return Row(progress.student_name, details, badge=Badge(state), button=opening)


def _shares(progress: Progress) -> list[tuple[str, float]]:
    """Materials read, assignments handed in, and points, each as "2/3" and as a fraction."""
    score = phrases.format_points(progress.score_hundredths)
    points = f"{score}/{phrases.format_points(progress.maximum)}" if progress.assignments_graded else "–"
    return [
        _share(progress.materials_read, progress.materials),
        _share(progress.assignments_submitted, progress.assignments),
        _share(progress.score_hundredths, progress.maximum, points),
    ]


async def _student_chart(title: str, progress: Progress) -> tuple[OutgoingFile, ...]:
    read, handed_in, score = _shares(progress)
    graded = _share(progress.assignments_graded, progress.assignments)
    labels = (_("Read"), _("Handed in"), _("Graded"), _("Points"))
    rows = [
        Bar(str(label), [part]) for label, part in zip(labels, (read, handed_in, graded, score), strict=True)
    ]
    return await bars(CHART_NAME, title, rows)


async def _chart(title: str, students: Sequence[Progress]) -> tuple[OutgoingFile, ...]:
    if not students:
        return ()
    rows = [Bar(student.student_name, _shares(student)) for student in students]
    return await bars(CHART_NAME, title, rows, [_("Read"), _("Handed in"), _("Points")])


def _share(part: int, whole: int, label: str = "") -> tuple[str, float]:
    return label or f"{part}/{whole}", part / whole if whole else 0.0
