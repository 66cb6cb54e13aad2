"""/stats: how an assignment was graded."""

from dataclasses import replace
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_grades
from bot.chat import Chat
from bot.client import Assignment, ListSlice, Section, Submission
from bot.commands.assignments.assignments import (
    CHOSEN_ASSIGNMENT,
    find_assignment,
)
from bot.commands.gradebook import router
from bot.commands.gradebook.assignment_report import count_of, has_only_grades, report, score_histogram
from bot.commands.gradebook.grader_statistics import (
    graders_button,
    graders_card,
)
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Facts, facts
from bot.core.declarations.args import Option
from bot.core.declarations.roles import MAY_RELEASE, STAFF
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import button, card
from bot.replies.charts import histogram
from bot.replies.grade_lines import hide_button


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
        N_(
            "What do you want to know? released: whether students have their grades; graders or sections: "
            "a comparison."
        ),
        parse=arguments.one_of("released", "graders", "sections"),
    ),
    SECTION,
    title=N_("Statistics"),
    sentence_fit=on_grades,
)
@by_section("stats")
async def show_statistics(chat: Chat, values: StatsArgs) -> Reply:
    assignment = await find_assignment(chat, values["assignment"])
    if values["about"] == "sections":
        return await _compare_sections(chat, assignment)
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
        if stats.released and chat.roles & MAY_RELEASE:
            buttons.append(hide_button(assignment.id))
        ungraded = await chat.lms.get_part(
            Submission, ListSlice(0, 1), assignment_id=assignment.id, pending=True
        )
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


async def _compare_sections(chat: Chat, assignment: Assignment) -> Reply:
    rows = []
    for section in await chat.lms.get_all(Section):
        stats = await chat.in_sections([section.id]).lms.statistics(assignment.id)
        summary = _(
            "mean {mean}, median {median}, graded: {count}",
            mean=phrases.format_points(stats.mean_hundredths),
            median=phrases.format_points(stats.median_hundredths),
            count=len(stats.scores_hundredths),
        )
        rows.append((section.id, summary if stats.scores_hundredths else _("Nothing is graded yet.")))
    return card(
        _("{assignment} by section", assignment=assignment.label),
        facts(*rows) if rows else _("The course has no sections."),
        buttons=[button(_("Statistics"), "stats", assignment.id)],
    )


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
