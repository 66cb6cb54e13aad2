"""Imports the users of a roster: all rows, or none."""

from collections.abc import Mapping, Sequence, Set

from lms_cluster.classroom.class_list.sections import put_into_sections
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.mail.addresses import accept_restored_addresses, note_new_addresses
from lms_cluster.classroom.people.accounts import check_new_username, former_owners, known_roles
from lms_cluster.classroom.people.enrolment_changes import before_enrolment_changes, note_new_students
from lms_cluster.classroom.people.erased_users import erased_usernames
from lms_cluster.classroom.people.identities import (
    UnlistedUsers,
    check_same_person,
    keep_former_names,
    plain_number,
)
from lms_cluster.classroom.permissions import STAFF, role_name, roles_of
from lms_cluster.classroom.rules_versions import IDENTITIES_VERSION, ROSTER_LIMIT_VERSION
from lms_cluster.classroom.section_members import SectionNames
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import (
    DISPLAY_NAME_CHARACTERS_MAX,
    EMAIL_CHARACTERS_MAX,
    ROSTER_ROWS_MAX,
    SOURCED_ID_CHARACTERS_MAX,
)
from storage.state.models.people import User
from storage.state.sets import among, insert_rows, records, tuples, update_rows

ROSTER_ROWS_MAX_BEFORE_8 = 1_000
INVALID_ROWS_MAX = 50
"""Validation stops after this many invalid rows."""


def import_roster(data: lms.NewRoster, context: ApplyContext, renamed: Set[str]) -> lms.PostResponse:
    """New users get a sign-in link instead of a password. An empty sourced_id keeps the known one, and so
    do an empty e-mail address and empty sections."""
    users = User.select().where(among(User.username, [row.username for row in data.rows]))
    known = {user.username: user for user in records(users.where(User.username.not_in(erased_usernames())))}
    sections = _check_roster(data, known, context)
    new = [row for row in data.rows if row.username not in known]
    _add_imported(new, context.now_ms)
    note_new_students((row.username for row in new if row.role == lms.ROLE_STUDENT), context)
    pairs = [(known[row.username], row) for row in data.rows if row.username in known]
    keep_former_names(pairs, context.version)
    note_new_addresses(pairs, context.version)
    before_enrolment_changes([user.username for user, _ in pairs if user.left_term], context)
    updated = _update_imported(pairs)
    moved = put_into_sections(
        {row.username: own for row, own in zip(data.rows, sections, strict=True) if own}, context
    )
    accepted = accept_restored_addresses([row.username for row in data.rows if row.email])
    changed = {*updated, *moved, *renamed, *accepted}
    touched = [name for row in data.rows if (name := row.username) not in known or name in changed]
    context.detail = ", ".join(touched)
    changed_count, unchanged_count = len(touched) - len(new), len(data.rows) - len(touched)
    return context.accepted(added=len(new), changed=changed_count, unchanged=unchanged_count)


def _add_imported(rows: Sequence[lms.RosterRow], now_ms: int) -> None:
    imported = User.username, User.display_name, User.role, User.sourced_id, User.email
    insert_rows(
        (*imported, User.password_hash, User.created_ms),
        ((row.username, row.display_name, row.role, row.sourced_id, row.email, "", now_ms) for row in rows),
    )


def _update_imported(pairs: Sequence[tuple[User, lms.RosterRow]]) -> list[str]:
    """Returns the usernames of those who change. A student of a past term is in the class again."""
    changes = []
    for user, row in pairs:
        imported = row.display_name, row.sourced_id or user.sourced_id, row.email or user.email, 0
        if (user.display_name, user.sourced_id, user.email, user.left_term) != imported:
            changes.append((*imported, user.username))
    update_rows((User.display_name, User.sourced_id, User.email, User.left_term), [User.username], changes)
    return [username for *_, username in changes]


def _check_roster(data: lms.NewRoster, known: Mapping[str, User], context: ApplyContext) -> list[list[str]]:
    """Returns the sections of each row. Raises LmsError INVALID_FIELD with all violations of the first
    invalid rows."""
    fields, names, sections = Fields(), SectionNames(), []
    rows_max = ROSTER_ROWS_MAX if context.version >= ROSTER_LIMIT_VERSION else ROSTER_ROWS_MAX_BEFORE_8
    if not (data.rows or data.dropped) or len(data.rows) > rows_max:
        fields.wrong("rows", "COUNT_OUT_OF_RANGE", min=1, max=rows_max, sent=len(data.rows))
        fields.done()
    seen: set[str] = set()
    checks_identity = context.version >= IDENTITIES_VERSION
    as_compared = plain_number if checks_identity else str
    numbered = User.select(User.sourced_id, User.username).where(User.sourced_id != "")
    owners = {as_compared(number): owner for number, owner in tuples(numbered.order_by(User.username))}
    former = former_owners(row.username for row in data.rows if row.username not in known)
    roles, unlisted = known_roles(context), UnlistedUsers(known)
    for place, row in enumerate(data.rows):
        at, user = f"rows[{place}]", known.get(row.username)
        if user is None:
            check_new_username(fields, f"{at}.username", row.username, former)
            if checks_identity and row.username not in former:
                unlisted.check_new_person(fields, f"{at}.email", row)
        elif checks_identity:
            check_same_person(fields, f"{at}.username", row, user, context.version)
        _check_roster_row(fields, at, row, user, roles)
        sections.append(names.checked(fields, f"{at}.sections", row.sections))
        if row.username in seen:
            fields.wrong(f"{at}.username", "REPEATED_ROW", username=row.username)
        seen.add(row.username)
        # Users keep their number: earlier rules gave 7 and 07 to two of them.
        if row.sourced_id and (user is None or user.sourced_id != row.sourced_id):
            owner = owners.setdefault(as_compared(row.sourced_id), row.username)
            if owner != row.username:
                fields.wrong(f"{at}.sourced_id", "SOURCED_ID_TAKEN", username=owner)
        if fields.count >= INVALID_ROWS_MAX:
            break
    fields.done()
    return sections


def _check_roster_row(
    fields: Fields, at: str, row: lms.RosterRow, user: User | None, roles: Sequence[int]
) -> None:
    fields.line(f"{at}.display_name", row.display_name, DISPLAY_NAME_CHARACTERS_MAX)
    fields.line(f"{at}.sourced_id", row.sourced_id, SOURCED_ID_CHARACTERS_MAX, optional=True)
    fields.line(f"{at}.email", row.email, EMAIL_CHARACTERS_MAX, optional=True)
    if row.role not in roles:
        fields.wrong(f"{at}.role", "UNKNOWN_ROLE")
    elif user is not None and not _is_compatible_role(row.role, user):
        fields.wrong(f"{at}.role", "ROLE_FIXED", username=row.username, role=role_name(user.role))


def _is_compatible_role(role: int, user: User) -> bool:
    """Instructors and assistants keep their role, whichever of the two the row has."""
    return role == user.role or role in roles_of(user.role, user.teaching_since) or {role, user.role} <= STAFF
