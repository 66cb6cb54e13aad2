"""/progress: how far the students are, and one student with their work, attendance and threads."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import TypedDict

from bot.arguments.people import (
    STUDENT,
    require_instructor,
)
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import Grade, ListSlice, Progress
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    find_assignment,
)
from bot.commands.gradebook.assignment_report import count_of
from bot.commands.gradebook.course_total import missing_work, progress_of, standing, total_details
from bot.commands.gradebook.supposed_score import Score
from bot.commands.gradebook.total_questions import TOTAL_ARGS, answer_about_total
from bot.commands.routing import menu_button
from bot.commands.students import router
from bot.commands.students.progress_sentences import weight_of_group
from bot.commands.students.record import Record, record_of
from bot.core import phrases
from bot.core.blocks import Badge, Cell, Column, Fact, Facts, Listing, Narrow, Row, facts, row_buttons
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, OutgoingFile, Reply, Role
from bot.core.richtext import Content, lines
from bot.replies import NAME_SEARCH, PAGE, button, card, read_page, searched
from bot.replies.charts import Bar, bars
from bot.replies.grade_lines import grade_points, total_or_reason
from bot.replies.item_content import ItemContent, item_card
from bot.replies.people_lists import nobody_matches
from bot.replies.student_actions import arrangement_buttons, message_buttons

EXAMPLE = "/progress"
CHART_NAME = "progress.png"
THREADS_SHOWN = 10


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
    also: str | None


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
    sentence_claim=weight_of_group,
    shows_own_record=True,
)
@by_section("progress", unless=("student",))
async def show_progress(chat: Chat, values: ProgressArgs) -> Reply:
    asks_about_total = any(values[name] is not None for name in ("about", "goal", "on", "score"))
    if values["student"]:
        require_instructor(chat, values["student"], EXAMPLE)
        progress = await progress_of(chat, values["student"])
        if asks_about_total:
            return await answer_about_total(chat, progress.student, values)
        if values["grade"]:
            return _student_card(chat, progress, await _grade_line(chat, progress.student, values["grade"]))
        record = await record_of(chat, progress.student, ListSlice(0, THREADS_SHOWN))
        summary = _student_card(chat, progress, more=record.facts)
        return _with_record(summary, record).at("progress", progress.student)
    if asks_about_total:
        return await answer_about_total(chat, "", values)
    words = values["search"] or ""
    fetch = partial(chat.lms.get_part, Progress, words=words)
    shown = await read_page(fetch, values["page"], "progress", *searched(words), by_family_name=True)
    if chat.role is Role.STUDENT and shown.total:
        return _own_card(shown.items[0])
    headline = ngettext("{count} student", "{count} students", shown.total)
    reply = card(
        nobody_matches(words) if words and not shown.total else headline,
        *shown.name_search(words),
        progress_listing(shown.items),
        *shown.place,
        buttons=[menu_button("pending"), button(_("Students"), "students")],
        pager=shown.pager,
    )
    return replace(reply, chart=partial(_chart, headline, shown.items)).at("students", words=words)


def own_progress_content(own: Progress) -> ItemContent:
    return ItemContent(standing(own), _details(own), back=menu_button("grades"))


def _own_card(own: Progress) -> Reply:
    chart = partial(_student_chart, _("Your progress"), own)
    return replace(item_card(own_progress_content(own)), chart=chart)


@dataclass(frozen=True, slots=True)
class StudentContent:
    """What staff see of a student, on the card and in the place."""

    standing: str
    """The course total, or the sum of the points."""
    details: Sequence[Content]
    links: Sequence[Button]
    """They lead to the student's work and final grade."""
    message: Sequence[Button]
    arrangements: Sequence[Button]


def student_content(chat: Chat, progress: Progress, more: Sequence[Fact]) -> StudentContent:
    details: list[Content] = []
    if progress.missing or progress.draft_total != progress.total:
        details.append(_("This is what the student sees. The gradebook also counts draft grades."))
    details += _details(progress, more)
    links = [menu_button("submissions", f"student={progress.student}").about(progress.student)]
    if progress.total:
        links.append(menu_button("finalgrade", progress.student).about(progress.student).in_page)
    return StudentContent(
        standing(progress),
        details,
        links,
        message_buttons(chat, [progress.student]),
        arrangement_buttons(chat, [progress.student]),
    )


def _student_card(chat: Chat, progress: Progress, *answer: str, more: Sequence[Fact] = ()) -> Reply:
    """Makes the card of a student. The `answer` to a question about one grade comes before the total."""
    content = student_content(chat, progress, more)
    first, *others = *answer, content.standing
    reply = card(
        f"{progress.student_name}: {first}",
        *others,
        *content.details,
        buttons=[*content.links, *content.message, *content.arrangements],
    )
    return replace(reply, chart=partial(_student_chart, progress.student_name, progress))


def _with_record(reply: Reply, record: Record) -> Reply:
    """The work has neither feedback nor buttons here, which would fill several screens."""
    work = replace(record.work, rows=[replace(row, body=None, button=None) for row in record.work.rows])
    lists = [listing for listing in (work, record.attendance, record.threads) if listing.rows]
    older = phrases.and_more(record.thread_count - len(record.threads.rows))
    # All registers lead to the same list.
    links = dict.fromkeys(row_buttons(lists))
    return replace(reply, text=lines(reply.text, *lists, *older), buttons=(*reply.buttons, *links))


async def _grade_line(chat: Chat, student: str, assignment_id: str) -> str:
    title = phrases.item_label(assignment_id, (await find_assignment(chat, assignment_id)).title)
    grades = [
        each
        for each in await chat.lms.get_for(Grade, [student], assignment_id=assignment_id)
        if not each.outdone
    ]
    if not grades:
        return _("{assignment} has no grade yet.", assignment=title)
    return ", ".join([title, grade_points(grades[-1]), *([] if grades[-1].released else [_("draft")])])


def _details(progress: Progress, more: Sequence[Fact] = ()) -> list[Content]:
    counts = facts(
        (_("Materials read"), count_of(progress.materials_read, progress.materials)),
        (_("Handed in"), count_of(progress.assignments_submitted, progress.assignments)),
        (_("Graded"), str(progress.assignments_graded) if progress.assignments_graded else None),
    )
    return [*missing_work(progress), *total_details(progress), Facts([*counts.facts, *more])]


def progress_listing(students: Sequence[Progress]) -> Listing:
    columns = [
        Column(_("Student")),
        Column(_("Materials read"), narrow=Narrow.HIDDEN),
        Column(_("Handed in"), narrow=Narrow.HIDDEN),
        Column(_("Points"), True),
        Column(_("Total"), True, Narrow.BESIDE),
    ]
    return Listing([*map(_student_row, students)], columns=columns)


def _student_row(progress: Progress) -> Row:
    shares = _shares(progress)
    read, handed_in, points = (label for label, _fraction in shares)
    details = [_("read {share}", share=read), _("handed in {share}", share=handed_in)]
    state = _("{share} points", share=points) if progress.assignments_graded else _("no grades yet")
    total = ""
    if progress.assignments_graded and progress.total is not None:
        total = total_or_reason(progress.total)
        details, state = [*details, state], total
    return Row(
        progress.student_name,
        details,
        badge=Badge(state),
        button=button(phrases.shorten(progress.student_name), "progress", progress.student).about(
            progress.student
        ),
        cells=[*(Cell(label, share=share) for label, share in shares[:2]), Cell(points), Cell(total)],
        picture="avatar",
    )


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
