"""Accounts: users, roster imports, passwords and sessions."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass
from functools import lru_cache
from itertools import islice

from google.protobuf.message import Message
from peewee import Expression, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search, without_index
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS, AuditPolicy, collection, command
from lms_cluster.classroom.people.sign_in_links import (
    has_unused_link,
    link_item,
    redeem_link,
    store_link,
    users_without_access,
)
from lms_cluster.classroom.permissions import (
    ADMINISTRATOR,
    CLUSTER,
    EVERYONE,
    INSTRUCTOR,
    READERS,
    role_name,
    roles_of,
)
from lms_cluster.classroom.validation import ROSTER_ROWS_MAX_BEFORE_8, Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    AddFirstAdministrator,
    AddUser,
    CreateLinkCodes,
    CreateSession,
    EndSession,
    LinkCodeDigest,
    ResetPassword,
    SetPassword,
)
from protos.limits import (
    DISPLAY_NAME_CHARACTERS_MAX,
    LINK_CODES_MAX,
    ROSTER_ROWS_MAX,
    SOURCED_ID_CHARACTERS_MAX,
)
from protos.texts import search_words, without_umlauts
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment
from storage.state.models.course import TermStudent
from storage.state.models.people import CourseGroup, FormerUsername, LinkCode, Session, User
from storage.state.models.submissions import Submission
from storage.state.models.teams import Team, TeamMember

ROLES = (lms.ROLE_STUDENT, lms.ROLE_INSTRUCTOR, lms.ROLE_ADMINISTRATOR)
RESERVED_USERNAMES = frozenset(
    {"newcomers", "student", "students", "instructor", "instructors", "administrators"}
)
"""Commands take these words for groups of users."""
_ROLE_WORDS: Mapping[str, int] = {
    "student": lms.ROLE_STUDENT,
    "students": lms.ROLE_STUDENT,
    "instructor": lms.ROLE_INSTRUCTOR,
    "instructors": lms.ROLE_INSTRUCTOR,
    "administrator": lms.ROLE_ADMINISTRATOR,
    "administrators": lms.ROLE_ADMINISTRATOR,
}
INVALID_ROWS_MAX = 50
"""Validation stops after this many invalid rows."""

_account = CompiledSelect(User.select().where(User.username == PARAMETER))
_former_names = CompiledSelect(
    FormerUsername.select().where(FormerUsername.user == PARAMETER).order_by(FormerUsername.name)
)


def is_person() -> Expression:
    """A condition on User: not a group chat."""
    condition: Expression = User.role != lms.ROLE_GROUP
    return condition


def is_enrolled(past_term: int = 0) -> Expression:
    """A condition on User: the students of the current term, or those who were in the class when a past one
    ended."""
    condition: Expression = (User.role == lms.ROLE_STUDENT) & (User.left_term == 0)
    if past_term:
        students = TermStudent.select(TermStudent.student).where(TermStudent.term == past_term)
        condition = User.username.in_(students)
    return condition


def is_in_class(past_term: int = 0) -> Expression:
    """As `is_enrolled`, without students who are disabled in the current term. Lists, statistics and releases
    cover only them."""
    return is_enrolled(past_term) if past_term else is_enrolled() & (User.disabled == 0)


def class_list(past_term: int = 0) -> ModelSelect[User]:
    """Selects the usernames of the class."""
    return User.select(User.username).where(is_in_class(past_term))


def enrolled_among(usernames: Iterable[str], past_term: int = 0) -> dict[str, User]:
    """The enrolled students with these usernames, including disabled ones."""
    return {user.username: user for user in _enrolled_in(past_term).rows(sorted(usernames))}


@lru_cache(maxsize=8)
def _enrolled_in(past_term: int) -> CompiledSelect[User]:
    return CompiledSelect(User.select().where(User.username.in_(LIST_PARAMETER) & is_enrolled(past_term)))


# Once, so that a delayed duplicate cannot reopen the session after the logout.
@command("create_session", roles=CLUSTER, action="log in", label="somebody signs in")
def create_session(data: CreateSession, context: ApplyContext) -> lms.PostResponse:
    """The node has checked the password; a link is checked here. The same token reopens the same session."""
    if len(data.token_sha256) != 32:
        raise lms_error("BAD_CREDENTIALS")
    if data.link_code_sha256:
        user = redeem_link(data.link_code_sha256, data.token_sha256, context.now_ms)
    else:
        user = _authenticated(data)
    if user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    open_session(data.token_sha256, user.username, context.now_ms)
    return context.accepted(user_item(user))


def open_session(token_sha256: bytes, username: str, now_ms: int) -> None:
    """Without effect if there is a session with this token."""
    session = Session.insert(token_sha256=token_sha256, user=username, started_ms=now_ms)
    session.on_conflict_ignore().execute()


@command(
    "end_session",
    roles=READERS,
    action="log out",
    label="somebody signs out",
    audit=AuditPolicy.NOT,
    once=False,
)
def end_session(_: EndSession, context: ApplyContext) -> lms.PostResponse:
    Session.delete().where(Session.token_sha256 == context.token_sha256).execute()
    return context.accepted()


def end_sessions(username: str, except_for: bytes = b"") -> None:
    """Ends the user's sessions, except the one with the token digest `except_for`."""
    Session.delete().where((Session.user == username) & (Session.token_sha256 != except_for)).execute()


def unlink_groups(linked_by: str = "") -> None:
    """Ends the sessions of all group chats, or of those that this instructor has linked."""
    groups = CourseGroup.select(CourseGroup.user)
    if linked_by:
        groups = groups.where(CourseGroup.author == linked_by)
    Session.delete().where(Session.user.in_(groups)).execute()


def _without_password(data: AddUser | AddFirstAdministrator | SetPassword) -> Message:
    """On a retry, the hash has another salt."""
    request = type(data).FromString(data.SerializeToString())
    request.ClearField("password_hash")
    return request


@command(
    "add_user",
    posted="user",
    roles=ADMINISTRATOR,
    action="add users",
    label="a user is added",
    fingerprint=_without_password,
)
def add_user(data: AddUser, context: ApplyContext) -> lms.PostResponse:
    """A user without a password gets a sign-in link. A student of a past term is in the class again."""
    left: User | None = User.get_or_none((User.username == data.username) & (User.left_term != 0))
    if left is not None and data.role == lms.ROLE_STUDENT:
        return _enroll_again(left, data, context)
    user = _add_user(data.username, data.display_name, data.role, data.password_hash, context)
    return context.accepted(user_item(user))


def _enroll_again(user: User, data: AddUser, context: ApplyContext) -> lms.PostResponse:
    """An empty password keeps the earlier one."""
    fields = Fields()
    fields.line("display_name", data.display_name, DISPLAY_NAME_CHARACTERS_MAX)
    fields.done()
    user.display_name, user.left_term = data.display_name, 0
    if data.password_hash:
        user.password_hash = data.password_hash
        end_sessions(user.username)
    user.save()
    return context.accepted(user_item(user))


@command(
    "add_first_administrator",
    roles=CLUSTER,
    action="set up the classroom",
    label="the first administrator is added",
    fingerprint=_without_password,
)
def add_first_administrator(data: AddFirstAdministrator, context: ApplyContext) -> lms.PostResponse:
    if User.select().exists():
        raise lms_error("CLASSROOM_HAS_USERS")
    user = _add_user(
        data.username, data.display_name, lms.ROLE_ADMINISTRATOR, data.password_hash, context, has_link=False
    )
    return context.accepted(user_item(user))


@command(
    "set_disabled",
    posted="disabling",
    roles=ADMINISTRATOR,
    action="disable and enable users",
    label="a user is disabled or enabled",
)
def set_disabled(data: lms.NewDisabling, context: ApplyContext) -> lms.PostResponse:
    """Users cannot disable themselves, so one enabled administrator always remains."""
    user = existing_user(data.username)
    if data.disabled and user.username == context.author.username:
        raise lms_error("OWN_ACCOUNT_DISABLED")
    user.disabled = data.disabled
    user.save()
    if data.disabled:
        end_sessions(user.username)
        unlink_groups(linked_by=user.username)
        LinkCode.delete().where(LinkCode.user == user.username).execute()
    context.detail = "disabled" if data.disabled else "enabled"
    return context.accepted(user_item(user))


@command(
    "start_teaching",
    posted="teaching",
    roles=ADMINISTRATOR,
    action="become an instructor as well",
    label="an administrator also becomes an instructor",
    since=8,
)
def start_teaching(_: lms.NewTeaching, context: ApplyContext) -> lms.PostResponse:
    """The author, an administrator, becomes an instructor as well."""
    user = existing_user(context.author.username)
    if not user.teaching_since:
        user.role = lms.ROLE_INSTRUCTOR
        user.teaching_since = context.index
        user.save()
    return context.accepted(user_item(user))


def existing_user(username: str) -> User:
    """Raises LmsError NO_SUCH_ITEM."""
    user: User | None = User.get_or_none((User.username == username) & is_person())
    if user is None:
        raise lms_error("NO_SUCH_ITEM", kind="user", id=username)
    return user


def check_new_username(fields: Fields, field: str, username: str, owner: str = "") -> None:
    """`owner` may get one of their earlier usernames again."""
    fields.username(field, username)
    if username in RESERVED_USERNAMES:
        fields.wrong(field, "RESERVED_USERNAME", username=username)
    former = FormerUsername.get_or_none(FormerUsername.name == username)
    if former is not None and former.user_id != owner:
        fields.wrong(field, "FORMER_USERNAME", username=username, now=former.user_id)


def _authenticated(data: CreateSession) -> User:
    """Raises LmsError BAD_CREDENTIALS, also if the password was changed after the node checked it."""
    user: User | None = User.get_or_none(User.username == data.username)
    if user is None:
        raise lms_error("BAD_CREDENTIALS")
    checked = data.password_hash_sha256
    if checked and checked != hashlib.sha256(user.password_hash.encode()).digest():
        raise lms_error("BAD_CREDENTIALS")
    return user


def _add_user(
    username: str,
    display_name: str,
    role: lms.Role.ValueType,
    password_hash: str,
    context: ApplyContext,
    has_link: bool = True,
) -> User:
    fields = Fields()
    check_new_username(fields, "username", username)
    fields.line("display_name", display_name, DISPLAY_NAME_CHARACTERS_MAX)
    fields.one_of("role", role, ROLES, "UNKNOWN_ROLE")
    if not password_hash.startswith("$argon2id$") and (password_hash or not has_link):
        fields.wrong("password", "EMPTY")
    fields.done()
    if User.get_or_none(User.username == username) is not None:
        raise lms_error("USER_EXISTS", username=username)
    return User.create(
        username=username,
        display_name=display_name,
        role=role,
        password_hash=password_hash,
        created_ms=context.now_ms,
    )


def import_roster(data: lms.NewRoster, context: ApplyContext, renamed: Set[str]) -> lms.PostResponse:
    """New users get a sign-in link instead of a password. An empty sourced_id keeps the known one."""
    known = {
        user.username: user
        for user in User.select().where(User.username.in_([row.username for row in data.rows]))
    }
    _check_roster(data, known, ROSTER_ROWS_MAX if context.version >= 8 else ROSTER_ROWS_MAX_BEFORE_8)
    touched = []
    response = context.accepted()
    for row in data.rows:
        user = known.get(row.username)
        if user is None:
            _add_imported(row, context.now_ms)
            response.added += 1
        elif _update_imported(user, row) or row.username in renamed:
            response.changed += 1
        else:
            response.unchanged += 1
            continue
        touched.append(row.username)
    context.detail = ", ".join(touched)
    return response


def _add_imported(row: lms.RosterRow, now_ms: int) -> None:
    User.create(
        username=row.username,
        display_name=row.display_name,
        role=row.role,
        password_hash="",
        created_ms=now_ms,
        sourced_id=row.sourced_id,
    )


def _update_imported(user: User, row: lms.RosterRow) -> bool:
    """Returns whether the row changes the user. A student of a past term is in the class again."""
    sourced_id = row.sourced_id or user.sourced_id
    if (user.display_name, user.sourced_id, user.left_term) == (row.display_name, sourced_id, 0):
        return False
    user.display_name, user.sourced_id, user.left_term = row.display_name, sourced_id, 0
    user.save()
    return True


def _check_roster(data: lms.NewRoster, known: Mapping[str, User], rows_max: int) -> None:
    """Raises LmsError INVALID_FIELD with all violations of the first invalid rows."""
    fields = Fields()
    if not 1 <= len(data.rows) <= rows_max:
        fields.wrong("rows", "COUNT_OUT_OF_RANGE", min=1, max=rows_max, sent=len(data.rows))
        fields.done()
    rows_of: dict[str, int] = {}
    owners = {user.sourced_id: user.username for user in User.select().where(User.sourced_id != "")}
    for place, row in enumerate(data.rows):
        _check_roster_row(fields, f"rows[{place}]", row, known.get(row.username))
        if row.username in rows_of:
            fields.wrong(f"rows[{place}].username", "REPEATED_ROW", username=row.username)
        rows_of.setdefault(row.username, place)
        if row.sourced_id and owners.setdefault(row.sourced_id, row.username) != row.username:
            fields.wrong(f"rows[{place}].sourced_id", "SOURCED_ID_TAKEN", username=owners[row.sourced_id])
        if fields.count >= INVALID_ROWS_MAX:
            break
    fields.done()


def _check_roster_row(fields: Fields, at: str, row: lms.RosterRow, user: User | None) -> None:
    if user is None:
        check_new_username(fields, f"{at}.username", row.username)
    fields.line(f"{at}.display_name", row.display_name, DISPLAY_NAME_CHARACTERS_MAX)
    fields.line(f"{at}.sourced_id", row.sourced_id, SOURCED_ID_CHARACTERS_MAX, optional=True)
    if row.role not in ROLES:
        fields.wrong(f"{at}.role", "UNKNOWN_ROLE")
    elif user is not None and row.role not in roles_of(user.role, user.teaching_since):
        fields.wrong(f"{at}.role", "ROLE_FIXED", username=row.username, role=role_name(user.role))


@command(
    "set_password",
    posted="password",
    roles=EVERYONE,
    action="change their password",
    label="somebody changes a password",
    fingerprint=_without_password,
)
def set_password(data: SetPassword, context: ApplyContext) -> lms.PostResponse:
    """Ends the user's other sessions: somebody else may know the old password."""
    user = existing_user(context.author.username)
    user.password_hash = data.password_hash
    user.save()
    end_sessions(user.username, except_for=context.token_sha256)
    return context.accepted(user_item(user))


def _requested_reset(data: ResetPassword) -> lms.NewPasswordReset:
    return lms.NewPasswordReset(username=data.code.username)


@command(
    "reset_password",
    posted="password_reset",
    roles=ADMINISTRATOR,
    action="reset passwords",
    label="a password is reset",
    fingerprint=_requested_reset,
)
def reset_password(data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """Users cannot reset their own password: with a lost response, the last administrator would be locked
    out."""
    user = existing_user(data.code.username)
    if user.username == context.author.username:
        raise lms_error("OWN_PASSWORD_RESET")
    return _reset_password(user, data, context)


@command(
    "reset_administrator",
    roles=CLUSTER,
    action="reset passwords",
    label="a password is reset",
    audit=AuditPolicy.OPERATOR,
    fingerprint=_requested_reset,
)
def reset_administrator(data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """Operators can reset administrators only; administrators can reset everybody else."""
    user = existing_user(data.code.username)
    if lms.ROLE_ADMINISTRATOR not in roles_of(user.role, user.teaching_since):
        raise lms_error("NOT_ADMINISTRATOR", username=user.username)
    return _reset_password(user, data, context)


@command(
    "replace_password",
    posted="password_replacement",
    roles=EVERYONE,
    action="invalidate their exposed password",
    label="somebody replaces a password",
    fingerprint=_requested_reset,
    since=8,
)
def replace_password(data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """After the author's password or sign-in link was visible to others."""
    return _reset_password(existing_user(context.author.username), data, context)


def _reset_password(user: User, data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """Raises LmsError ACCOUNT_DISABLED."""
    if user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    user.password_hash = ""
    user.save()
    end_sessions(user.username)
    expires_ms = context.now_ms + data.lifetime_ms
    store_link(data.code, expires_ms)
    response = context.accepted(user_item(user))
    response.link_codes.append(link_item(data.code, expires_ms))
    return response


def _requested_links(data: CreateLinkCodes) -> lms.NewLinkCodes:
    usernames = [] if data.newcomers else [code.username for code in data.codes]
    return lms.NewLinkCodes(usernames=usernames, newcomers=data.newcomers)


@command(
    "create_link_codes",
    posted="link_codes",
    roles=ADMINISTRATOR,
    action="make sign-in links",
    label="sign-in links are created",
    fingerprint=_requested_links,
)
def create_link_codes(data: CreateLinkCodes, context: ApplyContext) -> lms.PostResponse:
    """The outcome has the usernames and the expiry, never the codes."""
    codes: Sequence[LinkCodeDigest] = data.codes
    if data.newcomers:
        without_access = frozenset(users_without_access(context.now_ms))
        codes = [code for code in codes if code.username in without_access]
        if not codes:
            raise lms_error("NOBODY_WITHOUT_ACCESS")
    people = _checked_users(codes)
    expires_ms = context.now_ms + data.lifetime_ms
    for code in codes:
        store_link(code, expires_ms)
    if len(people) > 1:
        context.detail = ", ".join(user.username for user in people)
    response = context.accepted(user_item(people[0]) if len(people) == 1 else None)
    response.link_codes.extend(link_item(code, expires_ms) for code in codes)
    return response


def _checked_users(codes: Sequence[LinkCodeDigest]) -> list[User]:
    """The users, in the order of the codes. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    usernames = [code.username for code in codes]
    if not 1 <= len(usernames) <= LINK_CODES_MAX:
        fields.wrong("usernames", "OUT_OF_RANGE", min=1, max=LINK_CODES_MAX, sent=len(usernames))
        fields.done()
    known = User.select().where(User.username.in_(usernames) & is_person())
    people = {user.username: user for user in known}
    seen: set[str] = set()
    for place, username in enumerate(usernames):
        field = f"usernames[{place}]"
        if username in seen:
            fields.wrong(field, "REPEATED_USER", username=username)
        elif username not in people:
            fields.wrong(field, "NO_SUCH_USER", username=username)
        elif people[username].disabled:
            fields.wrong(field, "USER_DISABLED", username=username)
        seen.add(username)
    fields.done()
    return [people[username] for username in usernames]


@dataclass(frozen=True, slots=True)
class Credentials:
    """What signing in needs to know of a user."""

    password_hash: str
    disabled: bool


@collection(lms.KIND_ACCOUNT, noun="user", see_own=EVERYONE, events=[lms.EVENT_KIND_USER_RENAMED])
def find_account(search: Search) -> list[lms.Item]:
    """The principal's own. Clients read it often."""
    if search.keys is not None or search.after is not None or search.filter.past_term:
        return find_users(search)
    return [user_item(row) for row in _account.rows(search.principal.username) if row.role != lms.ROLE_GROUP]


@collection(
    lms.KIND_USER,
    noun="user",
    see_all=INSTRUCTOR | ADMINISTRATOR,
    action="see users",
    filters=["enabled_role", "people", "person", "unused_link", "without_team", "without_work", "words"],
    windows=True,
)
def find_users(search: Search) -> list[lms.Item]:
    """Students of past terms are found by words and by id, and in the list of their term."""
    query = User.select().where(is_person())
    if search.own:
        query = query.where(User.username == search.principal.username)
    if search.keys is not None:
        query = query.where(User.username.in_(search.keys))
    if search.after is not None:
        query = query.where(User.username > search.after)
    query = _of_people(query, search)
    words = search.filter.words.casefold().split()
    past_term = search.filter.past_term
    if assignment_id := search.filter.without_team:
        COLLECTIONS[lms.KIND_TEAM].require_role(search.principal)
        past_term = _term_of(assignment_id)
        query = query.where(User.username.not_in(_with_partners(assignment_id, past_term)))
    if assignment_id := search.filter.without_work:
        COLLECTIONS[lms.KIND_SUBMISSION].require_role(search.principal)
        past_term = _term_of(assignment_id)
        # A grade for work that was not handed in here has a submission, too.
        of_assignment = Submission.assignment == ids.ASSIGNMENT.number(assignment_id)
        of_assignment &= Submission.attempt >= 0
        query = query.where(User.username.not_in(Submission.select(Submission.student).where(of_assignment)))
    if role := search.filter.enabled_role:
        query = query.where(_is_enabled(role, past_term))
    if past_term:
        query = query.where((User.role != lms.ROLE_STUDENT) | is_in_class(past_term))
    elif search.keys is None and not search.own and not words and not search.filter.person:
        query = query.where(User.left_term == 0)
    former = _former_usernames()
    items = [_user_item(row, former.get(row.username, ())) for row in _page(query, words, former, search)]
    for item in items:
        if past_term and item.user.role == lms.ROLE_STUDENT:
            # As they were in that term.
            item.user.disabled = item.user.left = False
    return items


def _of_people(query: ModelSelect[User], search: Search) -> ModelSelect[User]:
    """Applies the filters that do not depend on a term. Raises LmsError WRONG_ROLE."""
    if search.filter.person:
        query = query.where(User.username == current_username(search.filter.person))
    if search.filter.people:
        query = query.where(_is_among(list(search.filter.people)))
    if search.filter.unused_link:
        COMMANDS["create_link_codes"].require_role(search.principal)
        query = query.where(has_unused_link(search.now_ms))
    return query


def _is_among(people: Sequence[str]) -> Expression:
    """A condition on User: the username, a former one or the school's id is one of `people`."""
    renamed = FormerUsername.select(FormerUsername.user).where(FormerUsername.name.in_(people))
    has_id = User.sourced_id.in_(people) & (User.sourced_id != "")
    condition: Expression = User.username.in_(people) | User.username.in_(renamed) | has_id
    return condition


def _term_of(assignment_id: str) -> int:
    """0 for the current term. Raises LmsError NO_SUCH_ITEM."""
    assignment = Assignment.get_or_none(Assignment.number == ids.ASSIGNMENT.number(assignment_id))
    if assignment is None:
        raise lms_error("NO_SUCH_ITEM", kind=ids.ASSIGNMENT.noun, id=assignment_id)
    return int(assignment.past_term)


def _is_enabled(role: lms.Role.ValueType, past_term: int) -> Expression:
    """An administrator who teaches has both roles."""
    if role == lms.ROLE_STUDENT:
        return is_in_class(past_term)
    has_role: Expression = User.role == role
    if role == lms.ROLE_ADMINISTRATOR:
        has_role |= User.teaching_since > 0
    return has_role & (User.disabled == 0)


def _with_partners(assignment_id: str, past_term: int) -> ModelSelect[TeamMember]:
    """Selects the usernames of the students with a partner in the class."""
    joined = (
        TeamMember.select(TeamMember.student)
        .join(User)
        .join_from(TeamMember, Team)
        .where((Team.assignment == ids.ASSIGNMENT.number(assignment_id)) & (TeamMember.joined == 1))
        .where(is_in_class(past_term))
    )
    teams = joined.select(TeamMember.team).group_by(TeamMember.team).having(fn.COUNT(TeamMember.student) > 1)
    return joined.where(without_index(TeamMember.team).in_(teams))


def _page(
    query: ModelSelect[User], words: list[str], former: Mapping[str, Sequence[str]], search: Search
) -> Iterable[User]:
    """The users of the page or the window. Only a search for words reads the others as well."""
    window = search.window or lms.Window()
    ordered = query.order_by(User.username.desc() if window.newest_first else User.username)
    if not words:
        if search.window is not None:
            search.totals.append(query.count())
        return ordered.limit(search.limit).offset(window.skip)
    matching = _matching(ordered, words, former)
    if search.window is not None:
        found = list(matching)
        search.totals.append(len(found))
        matching = iter(found)
    return islice(matching, window.skip, window.skip + search.limit)


def count_users() -> int:
    return int(User.select().where(is_person()).count())


def credentials_of(username: str) -> Credentials | None:
    """None for an unknown user."""
    user = User.get_or_none(User.username == username)
    return None if user is None else Credentials(user.password_hash, user.disabled)


def current_username(username: str) -> str:
    """That of the user who once had this one, or the same."""
    former = FormerUsername.get_or_none(FormerUsername.name == username)
    return username if former is None else str(former.user_id)


def _former_usernames() -> Mapping[str, Sequence[str]]:
    """By the current username."""
    former: dict[str, list[str]] = {}
    for row in FormerUsername.select().order_by(FormerUsername.name):
        former.setdefault(row.user_id, []).append(row.name)
    return former


def _matching(users: Iterable[User], words: list[str], former: Mapping[str, Sequence[str]]) -> Iterator[User]:
    """Users for whom every word is one of their roles, or occurs in a current or former username, the name or
    the school's id."""
    for user in users:
        plain_name = " ".join(search_words(user.display_name))
        names = [
            user.username,
            user.display_name,
            plain_name,
            without_umlauts(user.display_name),
            user.sourced_id,
            *former.get(user.username, ()),
        ]
        text = "\n".join(names).casefold()
        roles = frozenset() if user.left_term else roles_of(user.role, user.teaching_since)
        if all(_is_in(word, text) or _ROLE_WORDS.get(word) in roles for word in words):
            yield user


def _is_in(word: str, text: str) -> bool:
    plain = " ".join(search_words(word))
    return word in text or (plain != "" and plain in text)


def user_item(row: User) -> lms.Item:
    return _user_item(row, [each.name for each in _former_names.rows(row.username)])


def _user_item(row: User, former: Sequence[str]) -> lms.Item:
    data = lms.User(
        username=row.username,
        display_name=row.display_name,
        role=lms.Role.ValueType(row.role),
        disabled=row.disabled,
        without_password=not row.password_hash,
        sourced_id=row.sourced_id,
        administers=bool(row.teaching_since),
        left=bool(row.left_term),
        former_usernames=former,
    )
    shown = shown_name(row)
    if shown != row.display_name:
        data.distinct_name = shown
    return lms.Item(id=row.username, user=data)
