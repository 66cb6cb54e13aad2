"""Accounts: users, their sessions, and who is in the class."""

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from google.protobuf.message import Message
from peewee import Expression, ModelSelect, fn

from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.people.authentications import note_sign_out
from lms_cluster.classroom.people.calendar_feeds import revoke_feeds
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes, note_new_students
from lms_cluster.classroom.people.erased_users import erased_usernames
from lms_cluster.classroom.people.identities import check_same_person, keep_former_names
from lms_cluster.classroom.people.mini_app_sessions import (
    end_mini_apps,
    parent_of,
    redeem_launch,
    revoke_launches,
)
from lms_cluster.classroom.people.sign_in_links import (
    is_settled_connection,
    pausable_sessions,
    redeem_link,
    store_as_links,
)
from lms_cluster.classroom.permissions import (
    ADMINISTRATOR,
    ASSISTANT,
    CLUSTER,
    EVERYONE,
    READERS,
    Roles,
    permissions_in,
    roles_of,
)
from lms_cluster.classroom.rules_versions import (
    ARRIVALS_VERSION,
    ASSISTANTS_VERSION,
    ENDED_LINKS_VERSION,
    IDENTITIES_VERSION,
    MINI_APP_VERSION,
    OWNERS_VERSION,
    PROOF_VERSION,
)
from lms_cluster.classroom.section_members import sections_by_user
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import AddFirstAdministrator, AddUser, CreateSession, EndSession, SetPassword
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.events import Cursor
from storage.state.models.assignments import Assignment
from storage.state.models.chats import Chat
from storage.state.models.course import TermStudent
from storage.state.models.lti import LtiAccount
from storage.state.models.people import (
    CourseGroup,
    ErasedUser,
    FormerUsername,
    LinkCode,
    ProviderAccount,
    Session,
    User,
)
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, records, tuples

RESERVED_USERNAMES = frozenset(
    {"newcomers", "student", "students", "instructor", "instructors", "administrators"}
)
"""Commands take these words for groups of users."""
ACCOUNT_EVENTS = (
    lms.EVENT_KIND_USER_RENAMED,
    lms.EVENT_KIND_ACCOUNT_CHANGED,
    lms.EVENT_KIND_DEVICE_ADDED,
    lms.EVENT_KIND_PROVIDER_CONNECTED,
)
"""Their item is the recipient's account, so a change of username rewrites its id."""
_former_names = CompiledSelect(
    FormerUsername.select(FormerUsername.user, FormerUsername.name)
    .where(FormerUsername.user.in_(LIST_PARAMETER))
    .order_by(FormerUsername.name)
)
_connections = CompiledSelect(
    User.select(
        User.username,
        fn.EXISTS(
            ProviderAccount.select().where(ProviderAccount.user == User.username, is_settled_connection())
        ),
        fn.EXISTS(LtiAccount.select().where(LtiAccount.user == User.username, ~LtiAccount.is_revoked)),
    ).where(User.username.in_(LIST_PARAMETER))
)


def known_roles(context: ApplyContext) -> list[lms.Role.ValueType]:
    """The roles that a new user can have under the rules of this command."""
    return sorted(EVERYONE if context.version >= ASSISTANTS_VERSION else EVERYONE - ASSISTANT)


def is_person() -> Expression:
    """A condition on User: neither a group chat nor erased."""
    return (User.role != lms.ROLE_GROUP) & User.username.not_in(erased_usernames())


def is_enrolled(past_term: int = 0) -> Expression:
    """A condition on User: the students of the current term, or those who were in the class when a past one
    ended."""
    if past_term:
        return User.username.in_(TermStudent.select(TermStudent.student).where(TermStudent.term == past_term))
    # With the index of roles, SQLite would begin every join with all students.
    condition: Expression = (without_index(User.role) == lms.ROLE_STUDENT) & (User.left_term == 0)
    return condition


def is_in_class(past_term: int = 0) -> Expression:
    """A condition on User: enrolled, and in the current term also not disabled. Lists, statistics and
    releases cover only these students."""
    return is_enrolled(past_term) if past_term else is_enrolled() & (User.disabled == 0)


def class_list(past_term: int = 0) -> ModelSelect[User]:
    """Selects the usernames of the class."""
    return User.select(User.username).where(is_in_class(past_term))


def counted_in_statistics(assignment: Assignment) -> ModelSelect[User]:
    """Selects the usernames of the class, and of those who were erased from it after they had worked on the
    assignment, or after it was due."""
    worked = Submission.select(Submission.student).where(Submission.assignment == assignment.number)
    erased = erased_usernames().where(
        ErasedUser.was_in_class,
        ErasedUser.user.in_(worked) | (ErasedUser.erased_ms > last_ms(assignment.due_ms)),
    )
    was_in_class = User.username.in_(erased) & (User.left_term == assignment.past_term)
    return User.select(User.username).where(is_in_class(assignment.past_term) | was_in_class)


def enrolled_among(usernames: Iterable[str], past_term: int = 0) -> dict[str, bool]:
    """The enrolled students with these usernames, and whether each is disabled."""
    rows = User.select(User.username, User.disabled).where(
        among(User.username, usernames) & is_enrolled(past_term)
    )
    return dict(tuples(rows))


# Once, so that a delayed duplicate cannot reopen the session after the logout.
@command(
    "create_session",
    roles=CLUSTER,
    action="log in",
    label="somebody signs in",
)
def create_session(data: CreateSession, context: ApplyContext) -> lms.PostResponse:
    """The node has checked the password; a link is checked here. The same token reopens the same session."""
    if len(data.token_sha256) != 32:
        raise lms_error("BAD_CREDENTIALS")
    adds_device = False
    if data.link_code_sha256:
        link = LinkCode.select().where(LinkCode.code_sha256 == data.link_code_sha256)
        adds_device = link.where(LinkCode.token_sha256 != b"").exists()
        user = redeem_link(data.link_code_sha256, data.token_sha256, context)
    elif data.HasField("launch"):
        user = existing_user(redeem_launch(data.launch, data.token_sha256, context.now_ms))
    else:
        user = _authenticated(data)
    if user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    open_session(data.token_sha256, user.username, context.now_ms)
    if adds_device and context.version >= PROOF_VERSION:
        Session.update(is_added_device=True).where(Session.token_sha256 == data.token_sha256).execute()
    if context.version >= ARRIVALS_VERSION and not user.arrived:
        User.update(arrived=True).where(User.username == user.username).execute()
    return context.accepted(user_item(user))


def unseen_cursor(username: str) -> str:
    """Where the events begin that no chat has shown the user; empty if no chat has a position."""
    seen = Chat.select(Chat.seen_index, Chat.seen_place).where(Chat.user == username, Chat.seen_index > 0)
    return str(Cursor(*max(positions))) if (positions := list(tuples(seen))) else ""


def open_session(token_sha256: bytes, username: str, now_ms: int) -> None:
    """Does nothing if a session with this token exists."""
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
def end_session(data: EndSession, context: ApplyContext) -> lms.PostResponse:
    if data.others:
        sign_out_elsewhere(context, disconnects=True)
        revoke_feeds([context.author.username])
        return context.accepted()
    Session.delete().where(Session.token_sha256 == context.token_sha256).execute()
    end_mini_apps(context.author.username, context.token_sha256)
    if context.version >= PROOF_VERSION:
        note_sign_out(context.author.username, context.now_ms)
    return context.accepted()


def sign_out_elsewhere(context: ApplyContext, *, disconnects: bool) -> None:
    """Ends the author's other sessions and links, and the ways in that those sessions could have added."""
    username = context.author.username
    if disconnects:
        ProviderAccount.delete().where(ProviderAccount.user == username, ProviderAccount.by_session).execute()
        LtiAccount.update(is_revoked=True).where(LtiAccount.user == username, LtiAccount.by_session).execute()
    end_sessions(username, except_for=context.token_sha256)
    if context.version >= MINI_APP_VERSION:
        revoke_launches(username, context.now_ms)
    links = LinkCode.user == username
    if context.version < ENDED_LINKS_VERSION:
        links &= LinkCode.author == username
    LinkCode.delete().where(links).execute()
    if context.version >= PROOF_VERSION:
        note_sign_out(username, context.now_ms)


def end_sessions(username: str, except_for: bytes = b"") -> None:
    """Ends the user's sessions, except the one with the token digest `except_for`. A Mini App keeps its
    chat's session, without which it would end too."""
    kept = [except_for, parent_of(except_for)] if except_for else []
    Session.delete().where((Session.user == username) & Session.token_sha256.not_in(kept)).execute()


def unlink_groups(linked_by: Iterable[str] | None = None) -> None:
    """Ends the sessions of all group chats, or of those that these instructors have linked."""
    groups = CourseGroup.select(CourseGroup.user)
    if linked_by is not None:
        groups = groups.where(among(CourseGroup.author, linked_by))
    Session.delete().where(Session.user.in_(groups)).execute()


def without_password(data: AddUser | AddFirstAdministrator | SetPassword) -> Message:
    """The request without its password hash, which has another salt in a retry."""
    request = type(data).FromString(data.SerializeToString())
    request.ClearField("password_hash")
    return request


@command(
    "add_user",
    posted="user",
    roles=ADMINISTRATOR,
    action="add users",
    label="a user is added",
    correctable=True,
    fingerprint=without_password,
)
def add_user(data: AddUser, context: ApplyContext) -> lms.PostResponse:
    """A user without a password gets a sign-in link. A student of a past term is in the class again."""
    left: User | None = User.get_or_none(User.username == data.username, User.left_term != 0, is_person())
    if left is not None and data.role == lms.ROLE_STUDENT:
        return _enroll_again(left, data, context)
    return _add_user(data, data.role, context)


def _enroll_again(user: User, data: AddUser, context: ApplyContext) -> lms.PostResponse:
    """An empty password keeps the earlier one."""
    fields = Fields()
    fields.line("display_name", data.display_name, DISPLAY_NAME_CHARACTERS_MAX)
    row = lms.RosterRow(display_name=data.display_name)
    if context.version >= IDENTITIES_VERSION:
        check_same_person(fields, "username", row, user, context.version)
    fields.done()
    keep_former_names([(user, row)], context.version)
    before_enrolment_changes([user.username], context)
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
    fingerprint=without_password,
)
def add_first_administrator(data: AddFirstAdministrator, context: ApplyContext) -> lms.PostResponse:
    if User.select().exists():
        raise lms_error("CLASSROOM_HAS_USERS")
    response = _add_user(data, lms.ROLE_ADMINISTRATOR, context)
    return _let_teach(data.username, context) if data.teaches else response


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
    if user.disabled != data.disabled:
        before_enrolment_changes([user.username], context)
    if user.disabled and not data.disabled and context.version >= OWNERS_VERSION:
        # Only an undo lets the earlier chats in again: they may have been the reason for the disabling.
        LinkCode.delete().where(LinkCode.user == user.username).execute()
    store_disabled_users([user.username], context, disabled=data.disabled)
    user.disabled = data.disabled
    context.detail = "disabled" if data.disabled else "enabled"
    return context.accepted(user_item(user))


def store_disabled_users(usernames: Sequence[str], context: ApplyContext, *, disabled: bool) -> None:
    User.update(disabled=disabled).where(among(User.username, usernames)).execute()
    if disabled:
        paused = pausable_sessions(usernames) if context.version >= OWNERS_VERSION else []
        Session.delete().where(among(Session.user, usernames)).execute()
        revoke_feeds(usernames)
        unlink_groups(linked_by=usernames)
        LinkCode.delete().where(among(LinkCode.user, usernames)).execute()
        store_as_links(paused, context.now_ms)


@command(
    "start_teaching",
    posted="teaching",
    roles=ADMINISTRATOR,
    action="become an instructor as well",
    label="an administrator also becomes an instructor",
    final="FINAL_CHANGE",
    has_effects=False,
)
def start_teaching(_: lms.NewTeaching, context: ApplyContext) -> lms.PostResponse:
    """The author, an administrator, becomes an instructor as well."""
    return _let_teach(context.author.username, context)


def _let_teach(administrator: str, context: ApplyContext) -> lms.PostResponse:
    user = existing_user(administrator)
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


def people_among(usernames: Iterable[str]) -> dict[str, User]:
    """Read-only rows of the existing people with these usernames."""
    people = records(User.select().where(among(User.username, usernames) & is_person()))
    return {person.username: person for person in people}


def former_owners(usernames: Iterable[str]) -> dict[str, str]:
    """Maps each of these usernames that a renamed user once had to that user's current one."""
    rows = FormerUsername.select(FormerUsername.name, FormerUsername.user)
    return dict(tuples(rows.where(among(FormerUsername.name, usernames))))


def former_usernames(usernames: Iterable[str]) -> dict[str, list[str]]:
    """The sorted earlier usernames of those of these users who were renamed."""
    return grouped(_former_names.tuples(list(usernames)))


def check_new_username(
    fields: Fields, field: str, username: str, former: Mapping[str, str], owner: str = ""
) -> None:
    """Refuses malformed, reserved and former usernames. `former` comes from `former_owners`. `owner` may get
    one of their own earlier usernames again."""
    fields.username(field, username)
    if username in RESERVED_USERNAMES:
        fields.wrong(field, "RESERVED_USERNAME", username=username)
    if former.get(username, owner) != owner:
        fields.wrong(field, "FORMER_USERNAME", username=username, now=former[username])


def _authenticated(data: CreateSession) -> User:
    """Raises LmsError BAD_CREDENTIALS, also if the password was changed after the node checked it."""
    user, checked = User.get_or_none(User.username == data.username), data.password_hash_sha256
    if user is None or (checked and checked != hashlib.sha256(user.password_hash.encode()).digest()):
        raise lms_error("BAD_CREDENTIALS")
    return user


def _add_user(
    data: AddUser | AddFirstAdministrator, role: lms.Role.ValueType, context: ApplyContext
) -> lms.PostResponse:
    username, password_hash = data.username, data.password_hash
    fields = Fields()
    check_new_username(fields, "username", username, former_owners([username]))
    fields.line("display_name", data.display_name, DISPLAY_NAME_CHARACTERS_MAX)
    fields.one_of("role", role, known_roles(context), "UNKNOWN_ROLE")
    if not password_hash.startswith("$argon2id$") and (password_hash or not isinstance(data, AddUser)):
        fields.wrong("password", "EMPTY")
    fields.done()
    if User.get_or_none(User.username == username) is not None:
        raise lms_error("USER_EXISTS", username=username)
    user = User.create(
        username=username,
        display_name=data.display_name,
        role=role,
        password_hash=password_hash,
        created_ms=context.now_ms,
    )
    note_new_students([username] if role == lms.ROLE_STUDENT else [], context)
    return context.accepted(user_item(user))


@dataclass(frozen=True, slots=True)
class Credentials:
    """What signing in needs to know of a user."""

    password_hash: str
    disabled: bool
    roles: Roles


_user_count = CompiledSelect(User.select(fn.COUNT(User.username)).where(is_person()))


def count_users() -> int:
    ((count,),) = _user_count.tuples()
    return int(count)


def credentials_of(username: str) -> Credentials | None:
    if (user := User.get_or_none(User.username == username)) is None:
        return None
    return Credentials(user.password_hash, user.disabled, roles_of(user.role, user.teaching_since))


def is_connected(username: str) -> bool:
    """Also while the connection waits for a sign-in after a restore or a change of the subjects."""
    return bool(ProviderAccount.select().where(ProviderAccount.user == username).exists())


def current_username(username: str) -> str:
    """Returns the new username of a renamed user, and any other username unchanged."""
    return former_owners([username]).get(username, username)


def user_item(row: User) -> lms.Item:
    return user_items([row])[0]


def user_items(rows: Sequence[User], past_term: int = 0) -> list[lms.Item]:
    """The items of the users, with their sections in the given term."""
    usernames = [row.username for row in rows]
    sections, names = sections_by_user(usernames, past_term), shown_names(usernames)
    former = former_usernames(usernames)
    connections = list(_connections.tuples(usernames))
    connected = {username for username, to_provider, _ in connections if to_provider}
    from_lms = {username for username, _, to_lms in connections if to_lms}
    return [
        lms.Item(
            id=row.username,
            user=lms.User(
                username=row.username,
                display_name=row.display_name,
                role=lms.ROLE_INSTRUCTOR if row.role in ASSISTANT else lms.Role.ValueType(row.role),
                assistant=row.role in ASSISTANT,
                permissions=permissions_in(row.permissions) if row.permissions else None,
                sections=sections[row.username],
                disabled=bool(row.disabled),
                without_password=not row.password_hash,
                sourced_id=row.sourced_id,
                email=row.email,
                administers=bool(row.teaching_since),
                left=bool(row.left_term),
                former_usernames=former.get(row.username),
                distinct_name="" if names[row.username] == row.display_name else names[row.username],
                connected=row.username in connected,
                from_lms=row.username in from_lms,
            ),
        )
        for row in rows
    ]
