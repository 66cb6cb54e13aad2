"""The table of an assignment's submissions. It has a row for each student or team, also without work."""

import asyncio
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from bot.chat import Chat
from bot.client import (
    Assignment,
    CellState,
    Extension,
    Grade,
    GradeGrid,
    GridStudent,
    Selection,
    Statistics,
    Submission,
    Team,
)
from bot.commands.assignments import sent_earlier
from bot.commands.assignments.assignments import active_extensions, column_button
from bot.commands.assignments.extension_words import USUAL
from bot.commands.places.views import Empty, PlaceRequest, PlaceView, ViewOption, has_more
from bot.commands.submissions.submissions import newest_attempts, submission_list
from bot.core import phrases
from bot.core.blocks import SEPARATOR, Badge, Cell, Column, Listing, Narrow, Row, Tone
from bot.core.i18n import _, ngettext
from bot.core.memory.listed_people import note_list
from bot.core.messages import Button
from bot.core.richtext import plain
from bot.replies import button
from bot.replies.grade_lines import grade_score
from documents.language.name_search import fit


@dataclass(frozen=True, slots=True)
class _Author:
    """A student, or the members of a team who have the same work."""

    members: Sequence[GridStudent]
    states: frozenset[CellState]
    """Those that any member's work has."""
    team_name: str = ""

    def fits(self, words: str) -> bool:
        names = (name for each in self.members for name in (each.name, each.username))
        return not words or any(fit(words, name) for name in (self.team_name, *names))


async def with_class_work(
    chat: Chat, request: PlaceRequest, view: PlaceView, assignment: Assignment, stats: Statistics
) -> PlaceView:
    if assignment.withdrawn or assignment.past_term:  # Nobody is expected to hand in.
        return await with_handed_in(chat, request, view)
    authors = await _authors(chat, assignment, stats)
    if not authors:
        invite = button(_("Students"), "students")
        return replace(view, empty=Empty(_("No students yet"), _("Their work will appear here."), invite))
    chips = _chips(assignment, authors, request.chip)
    chosen = next(chip.value for chip in chips if chip.is_chosen)
    found = [
        each
        for each in authors
        if each.fits(request.words) and (not chosen or CellState(chosen) in each.states)
    ]
    part = request.rows()
    shown = found[part.skip : part.skip + part.size]
    usernames = [member.username for each in shown for member in each.members]
    attempts, grades, extensions = await asyncio.gather(
        newest_attempts(chat.lms, assignment.id, usernames),
        chat.lms.get_for(Grade, usernames, assignment_id=assignment.id),
        active_extensions(chat, assignment),
    )
    counting = {grade.student: grade for grade in grades if not grade.outdone}
    note_list([member for each in found for member in each.members])
    has_teams = any(len(each.members) > 1 for each in authors)
    columns = [
        Column(_("Team") if has_teams else _("Student")),
        Column(_("Handed in")),
        Column(_("Status"), narrow=Narrow.BESIDE),
        Column(_("Points"), is_number=True, narrow=Narrow.BESIDE),
    ]
    return replace(
        view,
        chips=chips,
        search=_("Search by name"),
        groups=[
            Listing(
                [_row(chat, assignment, each, attempts, counting, extensions) for each in shown],
                columns=columns,
            )
        ],
        has_more=has_more(part, len(found)),
    )


async def with_handed_in(chat: Chat, request: PlaceRequest, view: PlaceView) -> PlaceView:
    """Lists the submissions themselves, of the request's assignment or of all."""
    of_assignment = bool(request.item)
    part = replace(request.rows(), newest_first=True, one_per_team=True, by_family_name=of_assignment)
    found = await chat.lms.get_part(Submission, part, assignment_id=request.item, words=request.words)
    is_empty = not (found.total or request.words)
    return replace(
        view,
        facts=[*view.facts, ngettext("{count} submission", "{count} submissions", found.total)],
        search="" if is_empty else _("Search by name"),
        empty=Empty(_("No submissions yet")) if is_empty else None,
        groups=[await submission_list(chat, found.items, of_assignment=of_assignment)],
        has_more=has_more(part, found.total),
    )


async def _authors(chat: Chat, assignment: Assignment, stats: Statistics) -> list[_Author]:
    """By family name. The nodes say who has each state. The counts spare reads that would find nobody."""

    async def having(*states: CellState) -> Sequence[GridStudent]:
        selection = Selection(assignment_id=assignment.id if states else "", states=states)
        return (await chat.lms.get_only(GradeGrid, assignment_id=assignment.id, selection=selection)).students

    counts = {
        CellState.UNGRADED: stats.ungraded_pieces,
        CellState.DRAFT: assignment.drafts,
        CellState.LATE: stats.late,
        CellState.MISSING: stats.missing,
        CellState.OUTSTANDING: assignment.has_opened and stats.students - stats.submitted,
    }
    states = [state for state, count in counts.items() if count]
    students, *found = await asyncio.gather(having(), *map(having, states))
    holders = {state: {each.username for each in some} for state, some in zip(states, found, strict=True)}
    teams = await chat.lms.get_all(Team, assignment_id=assignment.id)
    keys = {each.username: (team.id, each.separate_submission_id) for team in teams for each in team.joined}
    together: dict[tuple[str, str], list[GridStudent]] = {}
    for each in students:
        together.setdefault(keys.get(each.username, ("", each.username)), []).append(each)
    names = {team.id: team.name for team in teams}
    return [
        _Author(
            members,
            frozenset(state for state in states if any(each.username in holders[state] for each in members)),
            names.get(team_id, ""),
        )
        for (team_id, _work), members in together.items()
    ]


def _chips(assignment: Assignment, authors: Sequence[_Author], chosen: str) -> list[ViewOption]:
    """A filter that would find nobody is left out. If it was chosen, all rows are shown."""
    labels = {
        CellState.UNGRADED: _("To grade"),
        CellState.DRAFT: _("Draft grades"),
        CellState.LATE: _("Late"),
        CellState.OUTSTANDING: _("Not handed in"),
    }
    chips = [
        ViewOption(state.value, label, state.value == chosen, count)
        for state, label in labels.items()
        if (count := sum(state in each.states for each in authors))
    ]
    return [ViewOption("", _("All"), not any(chip.is_chosen for chip in chips), len(authors)), *chips]


def _row(
    chat: Chat,
    assignment: Assignment,
    author: _Author,
    attempts: Mapping[str, Submission],
    grades: Mapping[str, Grade],
    extensions: Mapping[str, Extension],
) -> Row:
    first, is_team = author.members[0], len(author.members) > 1
    names = phrases.names_together([each.name for each in author.members]) if is_team else first.name
    work = next((attempts[each.username] for each in author.members if each.username in attempts), None)
    own = [grades[each.username] for each in author.members if each.username in grades]
    scores = dict.fromkeys(grade_score(each) for each in own if not (each.excused or each.ended))
    notes, handed_in = [names] if author.team_name else [], Cell()
    if work and not work.recorded:
        late = Badge(_("Late"), Tone.WARNING) if work.late else None
        handed_in = Cell(when=chat.calendar.when(work.submitted_at), badge=late)
        notes += [_("attempt {number}", number=work.attempt)] if work.attempt > 1 else []
        notes += sent_earlier.mark(work)
    extension = next(
        (extensions[each.username] for each in author.members if each.username in extensions), None
    )
    if extension:
        notes.append(_("extended until {when}", when=chat.calendar.deadline(extension.due)))
    title = author.team_name or names
    return Row(
        title,
        body=plain(SEPARATOR.join(notes)) if notes else None,
        button=button(title, "submissions", work.id)
        if work
        else button(title, "progress", first.username).about(first.username),
        cells=[handed_in, Cell(badge=_state(author, own)), Cell("; ".join(scores))],
        menu=[*_shortcuts(assignment, author, work, own), *([_take_back(extension)] if extension else [])],
        picture="people" if is_team else "avatar",
    )


def _take_back(extension: Extension) -> Button:
    words = extension.assignment_id, f"student={extension.student}", f"due={USUAL}"
    return button(_("Take back the extension"), "extend", *words).about(extension.student)


def _state(author: _Author, grades: Sequence[Grade]) -> Badge | None:
    if CellState.UNGRADED in author.states:
        return Badge(_("To grade"), Tone.WARNING)
    if CellState.DRAFT in author.states:
        is_excuse = bool(grades) and all(each.excused for each in grades)
        return Badge(_("Excused (draft)") if is_excuse else _("Draft grade"), Tone.DRAFT)
    if CellState.MISSING in author.states:
        return Badge(_("Missing"), Tone.BAD)
    if counting := [each for each in grades if not each.ended]:
        is_excused = all(each.excused for each in counting)
        return Badge(_("Excused")) if is_excused else Badge(_("Released"), Tone.GOOD)
    return Badge(_("Not handed in")) if CellState.OUTSTANDING in author.states else None


def _shortcuts(
    assignment: Assignment, author: _Author, work: Submission | None, grades: Sequence[Grade]
) -> list[Button]:
    label, buttons = _("Change the grade") if grades else _("Grade it"), list[Button]()
    if work and not work.recorded:
        buttons.append(button(label, "gradenext", f"submission={work.id}"))
    username = author.members[0].username
    if work and work.attempt > 1:
        buttons.append(button(_("All attempts"), "submissions", f"student={username}").about(username))
    if len(author.members) > 1:  # The other commands are for one student.
        return buttons
    if not buttons:
        buttons.append(column_button(assignment))
    if not assignment.rules.on_paper:
        buttons.append(
            button(_("Grant an extension"), "extend", assignment.id, f"student={username}").about(username)
        )
    return [*buttons, button(_("Excuse"), "excuse", assignment.id, f"students={username}").about(username)]
