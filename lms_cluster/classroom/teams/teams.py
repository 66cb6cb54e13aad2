"""Teams for an assignment, which instructors set or students form.

A change affects later submissions. New members who have handed in nothing also get earlier work, but only if
everybody who has that work is in the team.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from types import MappingProxyType
from zoneinfo import ZoneInfo

from peewee import ModelSelect, fn

from documents.language.name_order import by_team_name
from documents.language.name_search import Fit
from documents.language.person_names import people_called
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import (
    assignment_for_work,
    assignment_to_prepare,
    notify_class,
    require_changeable,
    require_no_quiz,
)
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.people.accounts import class_list, enrolled_among, is_in_class
from lms_cluster.classroom.people.name_lists import places_by_name
from lms_cluster.classroom.permissions import INSTRUCTOR, STAFF, STUDENT
from lms_cluster.classroom.rules_versions import (
    AMBIGUOUS_PARTNER_VERSION,
    PARTNER_NAMES_VERSION,
    SEPARATE_WORK_VERSION,
)
from lms_cluster.classroom.submissions.submissions import can_submit
from lms_cluster.classroom.teams.partners import without_team
from lms_cluster.classroom.teams.team_submissions import (
    gets_new_work,
    joined_members,
    separate_work,
    share_earlier_work,
    team_of,
)
from lms_cluster.classroom.times import HOUR_MS
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX, QUESTION_CHARACTERS_MAX, TEAM_SIZE_MAX, TEAMS_MAX
from protos.shared import fixed_unicode
from protos.texts import search_words
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.course import Audit
from storage.state.models.people import User
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import delete_rows, insert_rows, next_number, tuples, values

CHANGES_PER_HOUR = 30
"""The limit for one student, because each change notifies others."""

declare_event(
    lms.EVENT_KIND_TEAM_CHANGED,
    of=lms.KIND_TEAM,
    mail=MailText(en="News about your team", de="Neues zu deinem Team"),
)
declare_event(
    lms.EVENT_KIND_TEAM_SIZE_CHANGED,
    of=lms.KIND_ASSIGNMENT,
    mail=MailText(en="The size of teams has changed", de="Die Teamgröße hat sich geändert"),
)


def _resolve_names(data: lms.NewTeamMembership, zone: ZoneInfo) -> lms.PostResponse:
    """Puts usernames in the place of names that the fixed rules of apply would not find. Only whole words
    count, so that a student cannot search the class. `invited` stays as typed, so a retry is the same request
    after a change of the class."""
    del data.resolved_names[:]
    if not 1 <= len(data.invited) <= 2 * TEAM_SIZE_MAX:
        return lms.PostResponse()
    students, left, invited = _names_in_class(), list(data.invited), []
    while left:
        words = left.pop(0)
        if not all(username in students for username in words.lower().split()):
            # The comma of "Lee, Ann" also separates people.
            if left and _is_one_name(words, left[0], students):
                words = f"{words}, {left.pop(0)}"
            found = people_called(words, students)
            if found.is_sure and found.usernames != _with_name(words, students):
                words = found.usernames[0]
        invited.append(words)
    if invited != list(data.invited):
        data.resolved_names[:] = invited
    return lms.PostResponse()


def _is_one_name(first: str, second: str, students: Mapping[str, str]) -> bool:
    """Whether the parts are a full name together, and neither names anybody else."""
    whole = people_called(f"{first}, {second}", students)
    if whole.fit < Fit.ALL_WORDS:
        return False
    others = {username: name for username, name in students.items() if username not in whole.usernames}
    return all(people_called(part, others).fit < Fit.WORDS for part in (first, second))


@command(
    "change_team_membership",
    posted="team_membership",
    roles=STUDENT,
    action="change their team",
    label="a student changes a team",
    prepare=_resolve_names,
    optional="resolved_names",
)
def change_membership(data: lms.NewTeamMembership, context: ApplyContext) -> lms.PostResponse:
    _require_few_changes(context)
    if data.team_id:
        team = own_team(data.team_id, context.author.username)
        require_changeable(team.assignment)
        return _leave(team, context) if data.leave else _join(team, context)
    return _invite(assignment_for_work(data.assignment_id), data.resolved_names or data.invited, context)


def _require_few_changes(context: ApplyContext) -> None:
    """Counts the author's audit records. Raises LmsError TOO_MANY_TEAM_CHANGES."""
    earlier = (Audit.username == context.author.username) & (Audit.time_ms > context.now_ms - HOUR_MS)
    changes = Audit.select().where(earlier & (Audit.command == "change_team_membership"))
    if changes.count() >= CHANGES_PER_HOUR:
        raise lms_error("TOO_MANY_TEAM_CHANGES", max=CHANGES_PER_HOUR)


def _invite(assignment: Assignment, called: Sequence[str], context: ApplyContext) -> lms.PostResponse:
    id_, author = ids.ASSIGNMENT.id(assignment.number), context.author.username
    team = team_of(assignment, author)
    _require_not_fixed(team)
    if assignment.team_max < 2:
        raise lms_error("NO_TEAMS", assignment=id_)
    invited = _students_called(called, author, context.version)
    if team is None:
        team = Team.create(assignment=assignment, fixed=False)
        TeamMember.create(team=team, student=author, joined=True, since_ms=context.now_ms)
    known = set(values(TeamMember.select(TeamMember.student).where(TeamMember.team == team.number)))
    new = [student for student in invited if student not in known]
    # Earlier invitations may never be answered, so they take no place.
    if len(joined_members(team)) + len(new) > assignment.team_max:
        raise lms_error("TEAM_FULL", assignment=id_, max=assignment.team_max)
    for student in new:
        TeamMember.create(team=team, student=student, joined=False, since_ms=context.now_ms)
        _notify(team, [student], context)
    context.detail = ", ".join(new)
    return context.accepted(_team_item(team))


def _join(team: Team, context: ApplyContext) -> lms.PostResponse:
    """Accepts the invitation, and leaves the student's earlier team. Idempotent."""
    author, shared = context.author.username, ""
    before = team_of(team.assignment, author)
    if before != team:
        _require_not_fixed(before)
        others = joined_members(team)
        if len(others) >= team.assignment.team_max:
            id_ = ids.ASSIGNMENT.id(team.assignment_id)
            raise lms_error("TEAM_FULL", assignment=id_, max=team.assignment.team_max)
        if before is not None:
            _remove_member(before, author, context)
        own = (TeamMember.team == team.number) & (TeamMember.student == author)
        invitation = TeamMember.get(own)
        TeamMember.update(joined=True).where(own).execute()
        shared = share_earlier_work(
            team.assignment, [joined_members(team)], context, (author, invitation.since_ms)
        ).get(author, "")
        _notify(team, others, context)
    context.detail = "joined"
    item = _team_item(team)
    for member in item.team.members:
        member.closed = not can_submit(team.assignment, member.username, context.now_ms)
        member.submission_id = shared if member.username == author else ""
    if context.version >= SEPARATE_WORK_VERSION:
        _name_separate_work([item], only=author)
    return context.accepted(item)


def _leave(team: Team, context: ApplyContext) -> lms.PostResponse:
    """Leaves the team, or declines the invitation."""
    _require_not_fixed(team)
    _remove_member(team, context.author.username, context)
    context.detail = "left"
    return context.accepted(_team_item(team))


@command(
    "set_teams",
    posted="teams",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="set teams",
    label="teams are set",
    correctable=True,
)
def set_teams(data: lms.NewTeams, context: ApplyContext) -> lms.PostResponse:
    """Teams that exist already do not change."""
    assignment = assignment_to_prepare(data.assignment_id, context)
    require_no_quiz(assignment)
    _check_teams(data)
    if data.HasField("team_max"):
        _set_team_max(assignment, data.team_max, context)
    items = _set_teams(assignment, data.teams, context)
    details = [ids.ASSIGNMENT.id(assignment.number)]
    details += [f"team_max={data.team_max}"] if data.HasField("team_max") else []
    members = [username for new in data.teams for username in new.members]
    context.detail = ", ".join([*details, *members])
    if context.is_preview:
        return context.accepted(items=items, without_team=without_team(assignment, set(members)))
    return context.accepted(items=items)


def _set_team_max(assignment: Assignment, team_max: int, context: ApplyContext) -> None:
    changes = max(1, team_max) != max(1, assignment.team_max)
    assignment.team_max = team_max
    assignment.save()
    if team_max < 2:
        teams = Team.select(Team.number).where(Team.assignment == assignment.number)
        changes |= bool(TeamMember.delete().where(TeamMember.team.in_(teams)).execute())
    if changes:
        notify_class(lms.EVENT_KIND_TEAM_SIZE_CHANGED, assignment, context)


def _set_teams(
    assignment: Assignment, wanted: Sequence[lms.NewTeam], context: ApplyContext
) -> list[lms.Item]:
    """Each student is in one of `wanted` at most. The members get the newest work of the others, unless
    they have handed in something."""
    old = _OldTeams(assignment)
    first = next_number(Team)
    new: dict[int, list[str]] = {}
    teams, events = [], []
    for team in wanted:
        usernames = sorted(team.members)
        name = team.name or old.name_for(usernames)
        number = old.fixed_team_of(usernames, name)
        if number is None:
            number = first + len(new)
            new[number] = usernames
            events += old.remove(usernames)
            events += [(ids.TEAM.id(number), username) for username in usernames]
        teams.append(Team(number=number, assignment=assignment, fixed=True, name=name))
    delete_rows((TeamMember.team, TeamMember.student), old.removed)
    insert_rows(
        (Team.number, Team.assignment, Team.fixed, Team.name),
        [(team.number, assignment.number, True, team.name) for team in teams if team.number in new],
    )
    insert_rows(
        (TeamMember.team, TeamMember.student, TeamMember.joined, TeamMember.since_ms),
        [(number, each, True, context.now_ms) for number, usernames in new.items() for each in usernames],
    )
    context.notify_each(lms.EVENT_KIND_TEAM_CHANGED, events)
    items = _team_items(teams, share_earlier_work(assignment, list(new.values()), context))
    if context.version >= SEPARATE_WORK_VERSION:
        _name_separate_work(items)
    return items


def _name_separate_work(items: Sequence[lms.Item], only: str | None = None) -> None:
    """Says which work counts for each member, or `only` for this one, if it is not the same for all."""
    by_assignment: dict[int, list[list[lms.TeamMember]]] = defaultdict(list)
    for item in items:
        joined = [member for member in item.team.members if not member.invited]
        by_assignment[ids.ASSIGNMENT.number(item.team.assignment_id) or 0].append(joined)
    for number, teams in by_assignment.items():
        usernames = [[member.username for member in team] for team in teams]
        work = separate_work(number, usernames, originals=only is None)
        for member in (member for team in teams for member in team if only in {None, member.username}):
            member.separate_submission_id = work.get(member.username, "")


class _OldTeams:
    """The teams of an assignment, while their members are put into new ones."""

    def __init__(self, assignment: Assignment) -> None:
        self.removed: list[tuple[int, str]] = []
        """The memberships to delete, as (team, student)."""
        self._teams: dict[str, list[int]] = defaultdict(list)
        """The teams that each student has joined or is invited to."""
        self._members: dict[int, list[str]] = defaultdict(list)
        """The sorted usernames of each team's members who have joined and are in the class."""
        self._fixed: dict[int, str] = {}
        """The names of the teams that an instructor has set."""
        is_member = TeamMember.joined & is_in_class()
        rows = TeamMember.select(TeamMember.team, TeamMember.student, is_member, Team.fixed, Team.name)
        rows = rows.join(User).join_from(TeamMember, Team).where(Team.assignment == assignment.number)
        for team, student, counts, fixed, name in sorted(tuples(rows)):
            self._teams[student].append(team)
            if counts:
                self._members[team].append(student)
            if fixed:
                self._fixed[team] = name
        self._sizes = {team: len(members) for team, members in self._members.items()}

    def name_for(self, usernames: Sequence[str]) -> str:
        """The name of the team that gives most of its members, so that a change of one member keeps it."""
        given = Counter(team for each in usernames for team in self._teams[each] if self._fixed.get(team))
        named = (self._fixed[team] for team, count in given.most_common() if 2 * count > self._sizes[team])
        return next(named, "")

    def fixed_team_of(self, usernames: list[str], name: str) -> int | None:
        """The team that an instructor has set with exactly these members and this name."""
        teams = self._teams[usernames[0]]
        return next(
            (team for team in teams if self._fixed.get(team) == name and self._members[team] == usernames),
            None,
        )

    def remove(self, usernames: Sequence[str]) -> list[tuple[str, str]]:
        """Returns the events for those who stay behind: one for each member who leaves."""
        events, leaving = [], set(usernames)
        for team, student in sorted((team, each) for each in usernames for team in self._teams[each]):
            self.removed.append((team, student))
            self._members[team] = [each for each in self._members[team] if each not in leaving]
            id_ = ids.TEAM.id(team)
            events += [(id_, each) for each in self._members[team]]
        return events


def _check_teams(data: lms.NewTeams) -> None:
    """Raises LmsError INVALID_FIELD with all violations."""
    fields = Fields()
    if data.HasField("team_max"):
        fields.between("team_max", data.team_max, 1, TEAM_SIZE_MAX)
    if len(data.teams) > TEAMS_MAX:
        fields.wrong("teams", "TOO_MANY", max=TEAMS_MAX, sent=len(data.teams))
        fields.done()
    students = enrolled_among({username for team in data.teams for username in team.members})
    seen: set[str] = set()
    for place, team in enumerate(data.teams):
        field = f"teams[{place}]"
        fields.between(field, len(team.members), 1, TEAM_SIZE_MAX)
        fields.line(f"{field}.name", team.name, DISPLAY_NAME_CHARACTERS_MAX, optional=True)
        for username in team.members:
            if username not in students:
                fields.wrong(field, "NO_SUCH_STUDENT", student=username)
            elif students[username]:
                fields.wrong(field, "USER_DISABLED", username=username)
            elif username in seen:
                fields.wrong(field, "REPEATED_USER", username=username)
            seen.add(username)
    fields.done()


def _students_called(called: Sequence[str], author: str, version: int) -> list[str]:
    """The usernames of other students of the class. Each of `called` is one or more usernames, or a name that
    only one student has. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    fields.between("invited", len(called), 1, TEAM_SIZE_MAX)
    fields.done()
    students = _names_in_class()
    usernames: dict[str, None] = {}
    for words in called:
        fields.line("invited", words, QUESTION_CHARACTERS_MAX)
        found = fixed_unicode.lower(words).split()
        if not all(username in students for username in found):
            found = _with_name(words, students)
            if len(found) > 1:
                if version < AMBIGUOUS_PARTNER_VERSION:
                    raise TypeError("earlier releases failed here, and the history hash covers that outcome")
                fields.wrong("invited", "SEVERAL_STUDENTS", count=len(found), name=words)
        elif (
            version >= PARTNER_NAMES_VERSION
            and found != words.split()
            and (named := _with_name(words, students))
        ):
            # With a capital, "Ben" is any Ben, and "Ben Stone" is not the users ben and stone.
            found = sorted({*named, *found}) if len(found) == 1 else named
            if len(found) > 1:
                fields.wrong("invited", "SEVERAL_STUDENTS", count=len(found), name=words)
        if not found:
            fields.wrong("invited", "NO_SUCH_STUDENT", student=words)
        usernames |= dict.fromkeys(found)
    if author in usernames:
        fields.wrong("invited", "OWN_USERNAME")
    fields.done()
    return list(usernames)


def _names_in_class() -> Mapping[str, str]:
    names = User.select(User.username, User.display_name).where(is_in_class()).order_by(User.username)
    return dict(names.tuples().iterator())


def _with_name(words: str, students: Mapping[str, str]) -> list[str]:
    """The usernames of those whose name contains all the words."""
    wanted = set(search_words(words))
    return [username for username, name in students.items() if wanted and wanted <= {*search_words(name)}]


def own_team(team_id: str, student: str) -> Team:
    """Raises LmsError NO_SUCH_ITEM."""
    number = ids.TEAM.number(team_id)
    own = (TeamMember.team == number) & (TeamMember.student == student)
    team: Team | None = Team.select().join(TeamMember).where(own).first()
    if number is None or team is None:
        raise ids.TEAM.unknown(team_id)
    return team


def _require_not_fixed(team: Team | None) -> None:
    """Raises LmsError TEAM_FIXED."""
    if team is not None and team.fixed:
        raise lms_error("TEAM_FIXED", assignment=ids.ASSIGNMENT.id(team.assignment_id))


def _remove_member(team: Team, student: str, context: ApplyContext) -> None:
    """Notifies the remaining members."""
    delete_rows((TeamMember.team, TeamMember.student), [(team.number, student)])
    _notify(team, joined_members(team), context)


def _notify(team: Team, usernames: Iterable[str], context: ApplyContext) -> None:
    context.notify_each(lms.EVENT_KIND_TEAM_CHANGED, [(ids.TEAM.id(team.number), each) for each in usernames])


@collection(
    lms.KIND_TEAM,
    ids=ids.TEAM,
    see_all=STAFF,
    see_own=STUDENT,
    action="see teams",
    filters=["assignment_id", "people", "sections"],
    windows=True,
)
def find_teams(search: Search) -> list[lms.Item]:
    """Lists leave out teams with a single member."""
    query = Team.select(Team, Assignment).join(Assignment)
    members = TeamMember.select(TeamMember.team)
    if search.own:
        own = members.where(TeamMember.student == search.principal.username)
        query = query.where(Team.number.in_(own), IS_PUBLISHED)
    if search.keys is None:
        with_several = members.group_by(TeamMember.team).having(fn.COUNT(TeamMember.student) > 1)
        query = query.where(Team.number.in_(with_several))
    if people := list(search.filter.people):
        query = query.where(Team.number.in_(members.where(TeamMember.student.in_(people))))
    if search.filter.sections and not search.own:
        query = query.where(Team.number.in_(search.in_sections(members, TeamMember.student)))
    query = search.of_assignment(query, Team.assignment)
    if search.window is not None and search.window.by_family_name:
        teams = _window_by_name(query, search, search.window)
    else:
        teams = list(search.page(query, Team.number))
    items = _team_items(teams)
    for team, item in zip(teams, items, strict=True):
        invited = [member.username for member in item.team.members if member.invited]
        for member in item.team.members if search.own else ():
            author = search.principal.username
            member.closed = not gets_new_work(team.assignment, member.username, author, search.now_ms)
        item.team.invited = search.principal.username in invited
        if item.team.invited:
            joins, *leaves = effects_of_joining(team, search.principal.username)
            item.team.effects_digest = 0 if leaves else joins.digest
    _name_separate_work(items, only=search.principal.username if search.own else None)
    return items


def _window_by_name(query: ModelSelect[Team], search: Search, window: lms.Window) -> list[Team]:
    """By assignment, by the team's name, and then by the first family name of those who have joined."""
    query = search.matching(query, Team.number)
    joined = TeamMember.select(TeamMember.team, TeamMember.student).where(
        TeamMember.joined & TeamMember.team.in_(query.select(Team.number))
    )
    places = places_by_name(User.select().where(User.username.in_(class_list(search.past_term))))
    first: dict[int, int] = defaultdict(lambda: len(places))
    for number, student in tuples(joined):
        first[number] = min(first[number], places.get(student, len(places)))
    found = tuples(query.select(Team.assignment, Team.name, Team.number))
    search.totals.append(len(found))
    order = sorted(
        (assignment, by_team_name(name), first[number], number) for assignment, name, number in found
    )
    shown = [number for *_, number in order[window.skip : window.skip + search.limit]]
    return sorted(query.where(Team.number.in_(shown)), key=lambda team: shown.index(team.number))


def effects_of_joining(team: Team, student: str) -> list[Effect]:
    """The others who are invited count as members, so that all of them can join at the same time."""
    members = sorted(each.username for each in _team_item(team).team.members if each.username != student)
    effects = [Effect("JOINS_TEAM", students=members)]
    before = team_of(team.assignment, student)
    partners = [] if before is None or before == team else joined_members(before)
    if len(partners) > 1:
        effects.append(Effect("LEAVES_TEAM", students=[each for each in partners if each != student]))
    return effects


def _team_item(team: Team) -> lms.Item:
    return _team_items([team])[0]


def _team_items(
    teams: Sequence[Team], submissions: Mapping[str, str] = MappingProxyType({})
) -> list[lms.Item]:
    """Leaves out disabled members. `submissions` has the ids of newly shared work, by username."""
    rows = []
    for past_term in {team.assignment.past_term for team in teams}:
        numbers = [team.number for team in teams if team.assignment.past_term == past_term]
        rows += _members_in(past_term).tuples(numbers)
    names = shown_names(student for _, student, _ in rows)
    items = {}
    for team in teams:
        data = lms.Team(
            assignment_id=ids.ASSIGNMENT.id(team.assignment_id),
            assignment_title=team.assignment.title,
            fixed=team.fixed,
            name=team.name,
        )
        items[team.number] = lms.Item(id=ids.TEAM.id(team.number), team=data)
    for number, student, joined in rows:
        items[number].team.members.add(
            username=student,
            display_name=names[student],
            invited=not joined,
            submission_id=submissions.get(student, ""),
        )
    return list(items.values())


@lru_cache(maxsize=8)
def _members_in(past_term: int) -> CompiledSelect[TeamMember]:
    """The query's parameter is a list of team numbers."""
    members = TeamMember.select(TeamMember.team, TeamMember.student, TeamMember.joined).join(User)
    members = members.where(TeamMember.team.in_(LIST_PARAMETER) & is_in_class(past_term))
    return CompiledSelect(members.order_by(TeamMember.joined.desc(), TeamMember.since_ms, TeamMember.student))
