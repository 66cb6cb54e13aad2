"""/students: those who meet some conditions, with their number and their average."""

from dataclasses import replace
from typing import cast
from urllib.parse import parse_qsl, urlencode

from bot.arguments.further_rows import ALSO, further_rows
from bot.arguments.kept_lists import KEPT_LISTS
from bot.arguments.pass_or_fail import score_or_result
from bot.arguments.sections import SECTION, by_section, keep_section_in_buttons
from bot.arguments.selection import (
    CONDITIONS,
    Chosen,
    Conditions,
    meeting_all,
    parsed_conditions,
    selection_of,
    typed_conditions,
)
from bot.chat import Chat
from bot.client import Selection, StudentList, StudentRow
from bot.commands.students import router
from bot.commands.students.list_sentences import complete_conditions
from bot.core.blocks import Badge, Listing, Row
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import PlaceLink, Reply
from bot.replies import PAGE, button, minimum_lines, paginate, student_rows
from bot.replies.people_lists import nobody_matches
from bot.replies.student_exports import list_buttons

KEPT = ButtonOption("kept")
"""All conditions as a query string, because they can contain colons. A long list of names makes it a key."""


class StudentsArgs(Conditions):
    section: str | None
    page: int | None
    kept: str | None
    also: str | None


@router.command(
    "students",
    N_("list the students who meet some conditions"),
    "/students assignment=A1 below=60%",
    STAFF,
    # Without labels there is no form: in a page, the table's filters take its place.
    *(replace(option, label=None) for option in CONDITIONS),
    SECTION,
    PAGE,
    KEPT,
    ALSO,
    aside=True,
    title=N_("Students"),
    sentence_row=complete_conditions,
)
async def list_students(chat: Chat, values: StudentsArgs) -> Reply:
    if values["kept"]:
        typed = dict(parse_qsl(KEPT_LISTS.expanded(chat.username, values["kept"]))) | _typed(values)
        others = {name: typed.get(name) for name in ("section", "also")}
        values = cast(StudentsArgs, {**values, **parsed_conditions(typed), **others})
    return await _list(chat, values)


@by_section("students")
async def _list(chat: Chat, values: StudentsArgs) -> Reply:
    chosen, typed = await selection_of(chat, values), _typed(values)
    further = [await selection_of(chat, parsed_conditions(row)) for row in further_rows(values["also"])]
    found = await meeting_all(chat, [chosen, *further])
    if await _names_the_first(chat, chosen):
        del chosen.words["names"]
        chosen.words["first"] = _("the first {count}", count=len(chosen.selection.usernames))
    shown = paginate(found.rows, values["page"], "students", *_in_button(chat, typed))
    search = typed.pop("search", "")
    conditions = _("Conditions: {conditions}", conditions=" · ".join(chosen.words.values()))
    actions = list_buttons(chat, [student.username for student in found.rows], chosen.selection)
    if not values["minimums"] and any(student.minimums for student in found.rows):
        unmet = _in_button(chat, _typed(values) | {"minimums": "unmet"})
        actions = [*actions, button(_("Who lacks a minimum"), "students", *unmet).outside_page]
    reply = shown.card(
        nobody_matches(search) if search and not found.rows else headline(found),
        *([conditions] if chosen.words else []),
        *(_("And also: {conditions}", conditions=" · ".join(each.words.values())) for each in further),
        *student_rows.averages(found),
        *shown.name_search(search, *_in_button(chat, typed)),
        Listing([_row(student, found, chosen.selection) for student in shown.items]),
        *student_rows.behind_notes(found),
        buttons=actions or [button(_("Students"), "students")],
    )
    # The table has filters for one assignment only.
    return reply if further else in_table(reply, typed_conditions(values))


async def _names_the_first(chat: Chat, chosen: Chosen) -> bool:
    """A sentence gives "the top five" as their names."""
    if not chosen.words.keys() >= {"names", "sort"}:
        return False
    named = chosen.selection.usernames
    everybody = await chat.lms.get_only(StudentList, selection=replace(chosen.selection, usernames=()))
    return tuple(row.username for row in everybody.rows[: len(named)]) == named


keep_section_in_buttons("students", unless=(f"{KEPT.name}=",))


def in_table(reply: Reply, conditions: dict[str, str]) -> Reply:
    """A page shows its table with these conditions, in the place of the reply's list."""
    return replace(reply, place=PlaceLink("students", conditions=tuple(conditions.items())))


def _typed(values: StudentsArgs) -> dict[str, str]:
    others = {"section": values["section"], "also": values["also"]}
    return typed_conditions(values) | {name: word for name, word in others.items() if word}


def _in_button(chat: Chat, typed: dict[str, str]) -> list[str]:
    return [f"{KEPT.name}={KEPT_LISTS.word_for(chat.username, [urlencode(typed)])}"] if typed else []


def headline(found: StudentList) -> str:
    if not found.class_size:
        return _("There are no students yet.")
    if not found.rows:
        return _("No student meets these conditions.")
    return ngettext(
        "{selected} of {count} student",
        "{selected} of {count} students",
        found.class_size,
        selected=len(found.rows),
    )


def _row(student: StudentRow, found: StudentList, selection: Selection) -> Row:
    """Shows the figures that the conditions are about. The first is the badge."""
    figures = []
    if student.work and found.assignment:
        if student.work.score is not None:
            figures.append(
                score_or_result(student.work.score, found.assignment.maximum, found.assignment.pass_percent)
            )
        figures.append(student_rows.work_state(student.work))
        if student.extension:
            figures.append(_("with an extension"))
    figures += [student_rows.total(student), *student_rows.reasons(student, found)]
    if student.missing and not student.concerns and (selection.missing or not student.work):
        figures.append(ngettext("{count} missing", "{count} missing", student.missing))
    if selection.absences or selection.attendance or selection.register_id or selection.sort_by == "absences":
        figures.append(student_rows.absences(student))
    if selection.inactive_days or selection.sort_by == "inactive_days":
        figures.append(student_rows.activity(student))
    if student.minimums and (selection.minimum_states or not student.work):
        figures.append(_("minimums: {state}", state=minimum_lines.state_text(student)))
    if selection.minimum_states and (shortfall := minimum_lines.shortfall(student, found)):
        figures.append(shortfall)
    badge, *details = dict.fromkeys(figures)
    return student_rows.linked_row(student, details, Badge(badge))
