"""/team, /teams and /setteams: students who hand in an assignment together."""

import asyncio
import re
import unicodedata
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from random import SystemRandom
from typing import TypedDict

from bot import arguments
from bot.arguments.people import require_student, student_names
from bot.arguments.sections import SECTION, by_section
from bot.arguments.timely_work import on_open_work
from bot.arguments.titles import id_of, items_of
from bot.chat import Chat
from bot.client import (
    Assignment,
    ListSlice,
    LmsClient,
    NewTeamMembership,
    Receipt,
    Team,
    TeamMember,
    TeamRatings,
    User,
    Window,
    team_change,
)
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    assignment_choices,
    find_assignment,
    find_changeable,
    team_size,
)
from bot.commands.assignments.rating_links import draw_button, rating_buttons
from bot.commands.routing import menu_button
from bot.commands.teams import router
from bot.commands.teams.random_teams import describe_draw, draw_teams
from bot.commands.teams.team_rows import ALL_TEAMS, changed_teams, stored_teams, teams_text
from bot.commands.teams.team_sentences import TEAMS_MEANING, with_size_in_its_field, with_team_names
from bot.content.tables import csv_files
from bot.content.tables.columns import PERSON_COLUMNS, find_columns
from bot.content.tables.csv_files import BadSheet, ImportedTable, Problem
from bot.content.tables.spoilt_cells import why_lost
from bot.content.tables.student_rows import StudentRows, users_in_rows
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import SEPARATOR, Cell, Column, Listing, Narrow, Row
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption, ItemArg, NameArg, OptionalFiles, PeopleArg
from bot.core.declarations.args import Choice, Option
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.roles import MAY_ASSIGN, STAFF, STUDENTS
from bot.core.errors import BadArgument, asking_again, unless_failed
from bot.core.i18n import N_, _, ngettext, words_in_all_languages
from bot.core.messages import Button, FileRef, Reply, Role
from bot.core.previews.effects import with_digest
from bot.core.richtext import Content
from bot.replies import NAME_SEARCH, PAGE, button, card, read_page, saved_card, searched
from bot.replies.notified import students_notified
from documents.language.name_order import by_family_name, by_team_name, name_list
from documents.language.name_search import fit
from protos.limits import (
    DISPLAY_NAME_CHARACTERS_MAX,
    QUESTION_CHARACTERS_MAX,
    TEAM_SIZE_MAX,
    TEXT_CHARACTERS_MAX,
)
from protos.rules.team_ratings import OTHER_RATERS_MIN

JOIN = "join"
LEAVE = "leave"
TEAMS_SHOWN = 20
NAMES_SHOWN = 20
SEPARATE_WORK = N_(
    "Your team has handed in different work. Your own submission counts for you, until one of you hands in "
    "for the team."
)

_ALONE_WORDS = words_in_all_languages(N_("alone"))
_SIZE = re.compile(r"(?:\D*\s)?(\d{1,2})")
"""Reads "3" and "up to 3"."""
_SEPARATOR = re.compile(r"(?:(?<!\s)\s+)?[,;\n]\s*")
_TEAM_COLUMNS = ("team", "group", "teamname", "groupname", "gruppe", "gruppenname", "groups", "gruppen")


class TeamsArgs(TypedDict):
    assignment: str | None
    page: int | None
    section: str | None
    search: str | None


@router.command(
    "teams",
    N_("list teams"),
    "/teams A1",
    STUDENTS | STAFF,
    replace(ASSIGNMENT, required=False),
    PAGE,
    SECTION,
    NAME_SEARCH,
    aside=True,
    label=N_("Teams"),
)
@by_section("teams")
async def list_teams(chat: Chat, values: TeamsArgs) -> Reply:
    wanted = values["assignment"] or ""
    details, assignment = [], None
    if wanted:
        assignment = await find_assignment(chat, wanted)
        details = [assignment.label, *team_size(assignment)]
    instructor, words = chat.role is Role.INSTRUCTOR, values["search"]
    of = [wanted] if wanted else []
    shown = await read_page(
        partial(teams_part, chat, wanted, words or ""),
        values["page"],
        "teams",
        *of,
        *searched(words),
        by_family_name=True,
    )
    without = await without_partner(chat, wanted) if shown.total and not words else []
    if shown.total:
        headline = ngettext("{count} team", "{count} teams", shown.total)
    elif words:
        headline = _("No team matches “{words}”.", words=phrases.shorten(words))
    else:
        headline = _("There are no teams yet.")
    return shown.card(
        headline,
        *details,
        *shown.name_search(words, *of),
        Listing([team_row(chat, team, of_assignment=bool(wanted)) for team in shown.items]),
        *without,
        buttons=[
            *([menu_button("setteams", *of)] if instructor else []),
            menu_button("assignments"),
            *await rating_offers(chat, assignment, has_teams=bool(shown.total or words)),
        ],
    ).at("teams", wanted, words)


async def teams_part(chat: Chat, assignment_id: str, words: str, part: ListSlice) -> Window[Team]:
    """Without `assignment_id`, the teams of all assignments."""
    if not words:
        return await chat.lms.get_part(Team, part, assignment_id=assignment_id)
    teams = await chat.lms.get_all(Team, assignment_id=assignment_id)
    found = sorted(
        (team for team in teams if _has_name(team, words)),
        key=lambda team: (
            arguments.number_of(team.assignment_id),
            by_team_name(team.name),
            [*map(_by_name, _joined_by_name(team))],
        ),
    )
    return Window(tuple(found[part.skip : part.skip + part.size]), len(found))


async def without_partner(chat: Chat, assignment_id: str) -> list[str]:
    if chat.role is not Role.INSTRUCTOR or not assignment_id:
        return []
    first = ListSlice(0, NAMES_SHOWN, by_family_name=True)
    alone = await chat.lms.get_part(User, first, enabled_role=Role.STUDENT.value, without_team=assignment_id)
    return _without_team([user.name for user in alone.items], alone.total)


async def rating_offers(chat: Chat, assignment: Assignment | None, *, has_teams: bool) -> list[Button]:
    """Leads to the ratings of the listed teams. Staff also get there to switch them on."""
    if chat.role is Role.INSTRUCTOR:
        of = [assignment.id] if assignment else []
        return [menu_button("ratings", *of)] if has_teams else [*map(draw_button, of)]
    if assignment:
        return rating_buttons(chat, assignment)
    can_rate = has_teams and any(each.teams for each in await chat.lms.get_all(TeamRatings))
    return [menu_button("rateteam")] if can_rate else []


def _by_name(member: TeamMember) -> tuple[str, str, str]:
    return by_family_name(member.display_name, member.username)


def _joined_by_name(team: Team) -> list[TeamMember]:
    return sorted(team.joined, key=_by_name)


def _has_name(team: Team, words: str) -> bool:
    names = (name for each in team.members for name in (each.display_name, each.username))
    return any(fit(words, name) for name in (team.name, *names))


async def _assignment_choices(chat: Chat, values: object) -> list[Choice]:
    """The assignments for which students can form teams."""
    found = await chat.lms.get_all(Assignment, without_counts=True)
    allowed = [each for each in found if each.team_max > 1]
    return arguments.item_choices(allowed, _("There is no assignment for which students can form teams."))


class TeamArgs(TypedDict):
    assignment: str
    partners: str


async def _nothing_to_edit(chat: Chat, values: TeamArgs) -> Present | None:
    """The form only asks for partners, and keeps their names if one is refused. Joining has no form."""
    return None


@router.command(
    "team",
    N_("hand in an assignment together with others"),
    "/team A1 linus",
    STUDENTS,
    ItemArg(
        "assignment",
        N_("Which assignment?"),
        parse=arguments.never_text(arguments.item_id("A", "T")),
        choices=_assignment_choices,
        label=N_("Assignment"),
    ),
    NameArg(
        "partners",
        N_("Who is in your team? Type their names, separated by commas."),
        parse=arguments.bounded(QUESTION_CHARACTERS_MAX),
        rest=True,
        label=N_("Partners"),
        meaning=Meaning(Sort.PEOPLE, separator=", "),
    ),
    present=_nothing_to_edit,
    submit_label=N_("Send"),
    lists=("assignments",),
    label=N_("Form a team"),
    sentence_fit=on_open_work,
)
async def change_team(chat: Chat, values: TeamArgs) -> Reply:
    """`/team A1 linus` invites; the buttons `/team T1 join` and `/team T1 leave` answer an invitation."""
    item, words = values["assignment"], values["partners"]
    if item.startswith("A"):
        invited = [name for name in _SEPARATOR.split(words) if name]
        with asking_again("partners"):
            receipt = await chat.lms.post(
                chat.request_id, NewTeamMembership(assignment_id=item, invited=invited)
            )
        return await _invited(chat, receipt)
    if words.strip().lower() == JOIN:
        return await _joined(chat, await chat.lms.post(chat.request_id, NewTeamMembership(team_id=item)))
    if words.strip().lower() == LEAVE:
        leaving = NewTeamMembership(team_id=item, leave=True)
        return await _left(chat, await chat.lms.post(chat.request_id, leaving))
    why = _("Type {join} or {leave} after {team}.", join=JOIN, leave=LEAVE, team=item)
    raise BadArgument("partners", why)


async def _names_nobody(chat: Chat, words: str) -> bool:
    """Whether the words are a size, or another assignment."""
    if words.lower() in _ALONE_WORDS or _SIZE.fullmatch(words) or ASSIGNMENT.takes(words):
        return True
    return bool(id_of(words, await items_of(chat, "A")))


class SetTeamsArgs(Prepared):
    assignment: str
    teams: str | None
    all: list[list[str]] | None
    size: int | None
    like: str | None
    random: int | None
    file: tuple[FileRef, ...]


@dataclass(frozen=True, slots=True)
class _Wanted:
    """The members of each team, or the size up to which students can form teams."""

    teams: Sequence[Sequence[str]] = ()
    team_max: int | None = None
    names: Sequence[str] = ()


async def preview_teams(chat: Chat, values: SetTeamsArgs) -> Card:
    assignment = await find_changeable(chat, values["assignment"])
    sheet = None
    if values["file"]:
        sheet = await asyncio.to_thread(csv_files.read, await chat.fetch(values["file"][0]))
    wanted = await _read_teams(chat, values, sheet)
    teams, team_max = wanted.teams, values["size"] or wanted.team_max
    prepared = team_change(assignment.id, teams, team_max, wanted.names)
    preview = await _send_teams(chat, chat.lms.previewing, values, prepared)
    changed, alone = preview.item, preview.without_team
    title = assignment.label
    buttons: list[Button] = []
    if teams or team_max is None:
        headline = ngettext(
            "Set {count} team for {assignment}?",
            "Set {count} teams for {assignment}?",
            len(changed),
            assignment=title,
        )
        without = _without_team(sorted(alone.names, key=by_family_name), alone.count) if alone else []
        details: Sequence[Content] = [
            *_describe(changed),
            *([describe_draw(teams)] if values["random"] else []),
            *_pair_warning(assignment, [len(team) for team in teams]),
            *without,
            *(_size_lines(replace(assignment, team_max=team_max)) if team_max else []),
            *([sheet.remark] if sheet and sheet.remark else []),
        ]
    elif team_max > 1:
        headline = _("Let students form teams for {assignment}?", assignment=title)
        details = [*team_size(replace(assignment, team_max=team_max)), *_pair_warning(assignment, [team_max])]
        buttons = [draw_button(assignment.id, team_max)]
    else:
        headline = _("Make {assignment} an individual assignment?", assignment=title)
        details = [_("The teams are dissolved. Their submissions are kept.")]
    return Card(
        card(
            headline,
            *details,
            students_notified(preview),
            buttons=buttons,
        ),
        prepared,
    )


def _pair_warning(assignment: Assignment, sizes: Sequence[int]) -> list[str]:
    if not (assignment.rules.ratings_due and OTHER_RATERS_MIN in sizes):
        return []
    return [_("You can read the ratings of a pair, but they change no grade: that would reveal them.")]


def _size_lines(assignment: Assignment) -> Sequence[str]:
    return team_size(assignment) or [_("Students cannot form teams, and all other teams end.")]


async def _present(chat: Chat, values: SetTeamsArgs) -> Present | None:
    """Typed teams have no form: they are only some of its rows."""
    if values["teams"]:
        return None
    assignment = await find_changeable(chat, values["assignment"])
    teams = teams_text(await stored_teams(chat, assignment.id))
    size = str(max(1, assignment.team_max))
    return Present({"all": teams, "size": size, "like": "", "random": "", "file": ""})


@router.command(
    "setteams",
    N_("set the teams for an assignment, draw random ones, or let students form them"),
    "/setteams A1 ada linus, edsger barbara",
    MAY_ASSIGN,
    replace(ASSIGNMENT, parse=arguments.never_text(ASSIGNMENT.parse), choices=assignment_choices),
    PeopleArg(
        "teams",
        N_("Who are the teams?"),
        people=People("students", several=True, unless=_names_nobody),
        parse=arguments.bounded(TEXT_CHARACTERS_MAX),
        required=False,
        rest=True,
        meaning=TEAMS_MEANING,
    ),
    ALL_TEAMS,
    ButtonOption(
        "size",
        arguments.whole_number(1, TEAM_SIZE_MAX),
        prompt=N_("How large can a team be?"),
        label=N_("Students can form teams of up to"),
        hint=N_("With 1, they cannot form any."),
    ),
    ButtonOption(
        "like",
        ASSIGNMENT.parse,
        prompt=ASSIGNMENT.prompt,
        label=N_("Or take the teams of"),
        choices=assignment_choices,
    ),
    Option(
        "random",
        N_("How large are the random teams? They are drawn within sections."),
        arguments.whole_number(2, TEAM_SIZE_MAX),
        label=N_("Or draw random teams of"),
    ),
    OptionalFiles(
        "file",
        N_(
            "Type the teams, such as: ada linus, edsger barbara. Or send a CSV file with the "
            "columns team and username. “up to 3” lets the students form teams, “alone” "
            "allows none, and the title of an assignment takes its teams."
        ),
        files_max=1,
        replaced_by=("random", "size"),
        label=N_("Or read them from a file"),
        hint=N_("A CSV file with the columns team and username."),
    ),
    present=_present,
    sentence_row=with_size_in_its_field,
    confirm=Confirmation(preview_teams),
    label=N_("Set teams"),
    sentence_fit=on_open_work,
    sentence_tags=with_team_names,
)
async def set_teams(chat: Chat, values: SetTeamsArgs) -> Reply:
    receipt = await _send_teams(chat, chat.lms, values, values[PREPARED])
    assignment_id = values["assignment"]
    assignment = await chat.lms.get(Assignment, assignment_id)
    headline = _("Changed the teams for {assignment}", assignment=phrases.item_label(assignment_id))
    rule = team_size(assignment) or [_("Students hand in individually.")]
    details = _describe(receipt.item) if receipt.item else rule
    return saved_card(
        receipt, headline, *details, buttons=[menu_button("teams", assignment_id), open_button(assignment)]
    )


async def _send_teams(
    chat: Chat, lms: LmsClient, values: SetTeamsArgs, change: str
) -> Receipt[tuple[Team, ...]]:
    with asking_again("teams" if values["all"] is None else "all"):
        return await lms.set_teams(chat.request_id, change)


async def _read_teams(chat: Chat, values: SetTeamsArgs, sheet: ImportedTable | None) -> _Wanted:
    """Raises LmsError, so that the bot asks for the teams again, and BadFiles."""
    wanted = values["all"]
    if values["random"] and (wanted is not None or values["like"] or sheet or values["teams"]):
        raise BadValue(_("Either draw the teams at random or name them, but not both."))
    if sum([wanted is not None, bool(values["like"]), bool(sheet or values["teams"])]) > 1:
        raise BadValue(_("Change the rows, choose an assignment or send a file, but only one of these."))
    if sheet:
        columns = find_columns(sheet.columns, PERSON_COLUMNS)
        users = await users_in_rows(chat.lms, sheet.rows, columns)
        students = [user for user in users if user.role == Role.STUDENT.value]
        return _teams_from_file(sheet, StudentRows(columns, students))
    words = (values["teams"] or "").strip()
    if not words:
        return await _teams_in_form(chat, values)
    if words.lower() in _ALONE_WORDS:
        return _Wanted(team_max=1)
    if not arguments.is_item_id(assignment_id := arguments.plain_id(words), "A"):
        assignment_id = id_of(words, await chat.lms.get_all(Assignment, without_counts=True))
    if assignment_id:
        return await _teams_of_assignment(chat, assignment_id, "teams")
    # After the titles, because "Lab 2" also looks like a size.
    if size := _SIZE.fullmatch(words):
        return _Wanted(team_max=int(size[1]))
    teams = _typed_teams(words)
    names = await student_names(chat.lms, [each for team in teams for each in team])
    with arguments.blaming("teams"):
        return _Wanted([list(dict.fromkeys(require_student(names, each) for each in team)) for team in teams])


async def _drawn_teams(chat: Chat, size: int) -> list[list[str]]:
    students = [
        user for user in await chat.lms.get_all(User) if user.role == Role.STUDENT.value and not user.disabled
    ]
    if not students:
        raise BadValue(_("There are no students yet."))
    return draw_teams(students, size, SystemRandom())


async def _teams_in_form(chat: Chat, values: SetTeamsArgs) -> _Wanted:
    assignment_id, wanted, size = values["assignment"], values["all"], values["size"]
    if values["random"]:
        return _Wanted(await _drawn_teams(chat, values["random"]))
    if values["like"]:
        return await _teams_of_assignment(chat, values["like"], "like")
    if size == 1:  # this ends all teams, so the rows are set again
        return _Wanted(await stored_teams(chat, assignment_id) if wanted is None else wanted, size)
    if wanted is None and not size:
        raise BadFiles(_("Please type the teams, or send a CSV file."))
    changed = [] if wanted is None else await changed_teams(chat, assignment_id, wanted)
    if not (changed or size):
        raise BadArgument("all", _("You have changed nothing."))
    return _Wanted(changed, size)


async def _teams_of_assignment(chat: Chat, assignment_id: str, argument: str) -> _Wanted:
    """The teams of another assignment or, if there are none, the size that students can form."""
    teams = await chat.lms.get_all(Team, assignment_id=assignment_id)
    if teams := [team for team in teams if len(team.joined) > 1]:
        members = [[member.username for member in team.joined] for team in teams]
        return _Wanted(members, names=[team.name for team in teams])
    other = await find_assignment(chat, assignment_id)
    if other.team_max < 2:
        raise BadArgument(
            argument, _("{assignment} has no teams.", assignment=phrases.item_label(assignment_id))
        )
    return _Wanted(team_max=other.team_max)


def member_names(members: Sequence[TeamMember]) -> str:
    return phrases.names_together([member.display_name for member in members])


def team_buttons(team: Team) -> list[Button]:
    """The buttons with which a student joins, declines or leaves the team."""
    title = phrases.item_label(team.assignment_id, team.assignment_title)
    if team.invited:
        join = button(_("Join the team for {assignment}", assignment=title), "team", team.id, JOIN)
        return [with_digest(join, team.effects_digest), button(_("Decline"), "team", team.id, LEAVE)]
    if team.fixed or len(team.members) < 2:
        return []
    return [button(_("Leave the team for {assignment}", assignment=title), "team", team.id, LEAVE).dangerous]


def _typed_teams(words: str) -> list[list[str]]:
    """Commas and semicolons divide teams. But of several lines, each with single names and commas is one."""
    teams = []
    for line in (lines := words.splitlines()):
        parts = [_members(part) for part in _SEPARATOR.split(line) if part.strip()]
        is_one = len(lines) > 1 and ";" not in line.rstrip("; ") and {len(part) for part in parts} == {1}
        teams += [[name for (name,) in parts]] if is_one else parts
    return teams


def _members(words: str) -> list[str]:
    """Splits "ada linus" and "ada + linus"."""
    return words.replace("+", " ").lower().split()


def _teams_from_file(sheet: ImportedTable, students: StudentRows) -> _Wanted:
    """Raises BadFiles, and BadSheet with all errors."""
    team = find_columns(sheet.columns, {"team": _TEAM_COLUMNS}).get("team")
    if team is None or not students.columns:
        raise BadFiles(_("The file needs the columns team and username."))
    teams: dict[str, list[str]] = {}
    names: dict[str, str] = {}
    problems = []
    for row in sheet.rows:
        name = unicodedata.normalize("NFKC", row.cells[team]).casefold().rstrip(".")
        if not name:
            continue
        try:
            if lost := why_lost(row.cells[team], row):
                raise BadValue(lost)
            username = students.username(row)
            if username not in students.usernames:
                raise BadValue(students.not_found(username))
        except BadValue as bad:
            problems.append(Problem(row.line, str(bad)))
        else:
            teams.setdefault(name, []).append(username)
            names.setdefault(name, " ".join(row.cells[team].split())[:DISPLAY_NAME_CHARACTERS_MAX])
    if problems:
        raise BadSheet(problems)
    if not teams:
        raise BadFiles(_("No student in the file has a team."))
    return _Wanted(list(teams.values()), names=list(names.values()))


def team_row(chat: Chat, team: Team, *, of_assignment: bool) -> Row:
    """In the list `of_assignment`, the row does not repeat that."""
    invited = [member for member in team.members if member.invited]
    actions = [] if chat.role is Role.INSTRUCTOR else team_buttons(team)
    row = _named_row(team, _joined_by_name(team))
    return replace(
        row,
        details=[
            *row.details,
            "" if of_assignment else phrases.item_label(team.assignment_id, team.assignment_title),
            _("invited: {names}", names=member_names(invited)) if invited else "",
        ],
        actions=actions,
        action_label=_("Join") if team.invited else _("Leave"),
    )


def team_listings(chat: Chat, teams: Sequence[Team], *, of_assignment: bool) -> list[Listing]:
    """A table, with a group for each assignment."""
    columns = [Column(_("Team")), Column(_("Members")), Column(_("Size"), True, Narrow.HIDDEN)]
    groups: dict[str, list[Row]] = {}
    for team in (each for each in teams if each.members):
        joined, invited = _joined_by_name(team), [member for member in team.members if member.invited]
        waiting = _("invited: {names}", names=member_names(invited)) if invited else ""
        row = replace(
            team_row(chat, team, of_assignment=True),
            title=team.name or _("Team of {name}", name=(joined or invited)[0].display_name),
            cells=[
                Cell(SEPARATOR.join(filter(None, (member_names(joined), waiting)))),
                Cell(str(len(joined))),
            ],
            picture="people",
        )
        heading = "" if of_assignment else phrases.item_label(team.assignment_id, team.assignment_title)
        groups.setdefault(heading, []).append(row)
    return [Listing(rows, heading, columns) for heading, rows in groups.items()]


def _named_row(team: Team, members: Sequence[TeamMember]) -> Row:
    return Row(team.name, [member_names(members)]) if team.name else Row(member_names(members))


def _describe(teams: Sequence[Team]) -> list[Content]:
    """The members, and who gets work that was handed in before."""
    shown: list[Content] = [Listing([_named_row(team, team.members) for team in teams[:TEAMS_SHOWN]])]
    shown += phrases.and_more(len(teams) - TEAMS_SHOWN)
    given = [member.display_name for team in teams for member in team.members if member.submission_id]
    if given:
        names = _listed(given, len(given))
        shown.append(_("What the team has already handed in also counts for {names}.", names=names))
    return [*shown, *_separate_work(teams)]


def _separate_work(teams: Sequence[Team]) -> list[str]:
    """Which work counts for whom, in the teams whose members have handed in separately."""
    owners: dict[str, list[TeamMember]] = {}
    for member in (each for team in teams for each in team.members if each.separate_submission_id):
        owners.setdefault(member.separate_submission_id, []).append(member)
    if not owners:
        return []
    return [
        _("Members have handed in separately. Until one of them hands in for the team:"),
        *(
            _("{submission} counts for {names}", submission=phrases.item_label(id_), names=member_names(own))
            for id_, own in list(owners.items())[:NAMES_SHOWN]
        ),
        *phrases.and_more(len(owners) - NAMES_SHOWN),
    ]


def _without_team(names: Sequence[str], count: int) -> list[str]:
    return [_("Not in a team: {names}", names=_listed(names, count))] if count else []


def _listed(names: Sequence[str], count: int) -> str:
    """Lists the first NAMES_SHOWN names, and says how many of `count` are left out."""
    return " ".join([name_list(names[:NAMES_SHOWN]), *phrases.and_more(count - NAMES_SHOWN)])


def own_members(team: Team) -> str:
    """The members of the user's team."""
    title = phrases.item_label(team.assignment_id, team.assignment_title)
    names = member_names(team.joined)
    if len(team.joined) < 2:
        return _("Nobody else is in your team for {assignment} now", assignment=title)
    return _("Your team for {assignment}: {names}", assignment=title, names=names)


async def _invited(chat: Chat, receipt: Receipt[Team]) -> Reply:
    team = receipt.item
    waiting = [member for member in team.members if member.invited]
    title = phrases.item_label(team.assignment_id, team.assignment_title)
    if not waiting:
        return saved_card(receipt, own_members(team), buttons=await _next_steps(chat, team))
    return saved_card(
        receipt,
        _("Invited {names} to your team for {assignment}", names=member_names(waiting), assignment=title),
        _(
            "One of you hands in for the whole team. You can do that now: it also counts for those "
            "who accept later, unless they have handed in their own work or can no longer hand in."
        ),
        buttons=await _next_steps(chat, team),
    )


async def _joined(chat: Chat, receipt: Receipt[Team]) -> Reply:
    team = receipt.item
    own = next(member for member in team.members if member.username == chat.username)
    shared_id = own.submission_id
    if shared_id:
        details = _(
            "You now have {submission}, which your team has already handed in.",
            submission=phrases.item_label(shared_id),
        )
    elif own.closed:
        details = _("You cannot hand in any more, so your own work stays.")
    elif own.separate_submission_id:
        details = str(SEPARATE_WORK)
    else:
        details = _("From now on, one of you hands in for the whole team.")
    return saved_card(
        receipt,
        own_members(team),
        details,
        buttons=[button(phrases.open_item(shared_id), "submissions", shared_id)]
        if shared_id
        else await _next_steps(chat, team),
    )


async def _left(chat: Chat, receipt: Receipt[Team]) -> Reply:
    team = receipt.item
    title = phrases.item_label(team.assignment_id, team.assignment_title)
    return saved_card(
        receipt,
        _("You are not in the team for {assignment}", assignment=title),
        _("What was handed in before stays as it is."),
        buttons=await _next_steps(chat, team),
    )


async def _next_steps(chat: Chat, team: Team) -> list[Button]:
    """The student may have no attempt left, for example after the team has handed in."""
    assignment = await unless_failed(chat.lms.get(Assignment, team.assignment_id))
    if assignment and assignment.can_hand_in:
        first = button(_("Hand in"), "submit", team.assignment_id).primary
    else:
        title = phrases.item_label(team.assignment_id, team.assignment_title)
        first = button(title, "assignments", team.assignment_id)
    return [first, menu_button("teams")]
