"""Imports the users of a roster: all rows, or none."""

from __future__ import annotations

from collections.abc import Mapping, Set

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.accounts import (
    check_new_username,
    known_roles,
)
from lms_cluster.classroom.people.section_members import SectionNames
from lms_cluster.classroom.people.sections import put_into_sections
from lms_cluster.classroom.permissions import (
    STAFF,
    role_name,
    roles_of,
)
from lms_cluster.classroom.privacy.erased_users import erased_usernames
from lms_cluster.classroom.validation import ROSTER_ROWS_MAX_BEFORE_8, Fields
from protos import lms_pb2 as lms
from protos.limits import (
    DISPLAY_NAME_CHARACTERS_MAX,
    EMAIL_CHARACTERS_MAX,
    ROSTER_ROWS_MAX,
    SOURCED_ID_CHARACTERS_MAX,
)
from storage.state.models.people import User

INVALID_ROWS_MAX = 50
"""Validation stops after this many invalid rows."""


def import_roster(data: lms.NewRoster, context: ApplyContext, renamed: Set[str]) -> lms.PostResponse:
    """New users get a sign-in link instead of a password. An empty sourced_id keeps the known one, and so
    do an empty e-mail address and empty sections."""
    known = {
        user.username: user
        for user in User.select().where(
            User.username.in_([row.username for row in data.rows]), User.username.not_in(erased_usernames())
        )
    }
    sections = _check_roster(data, known, context)
    touched = []
    response = context.accepted()
    for row, own in zip(data.rows, sections, strict=True):
        user = known.get(row.username)
        if user is None:
            _add_imported(row, context.now_ms)
        moved = bool(own) and put_into_sections(row.username, own, context)
        if user is None:
            response.added += 1
        elif _update_imported(user, row) or moved or row.username in renamed:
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
        email=row.email,
    )


def _update_imported(user: User, row: lms.RosterRow) -> bool:
    """Returns whether the row changes the user. A student of a past term is in the class again."""
    imported = row.display_name, row.sourced_id or user.sourced_id, row.email or user.email, 0
    if (user.display_name, user.sourced_id, user.email, user.left_term) == imported:
        return False
    user.display_name, user.sourced_id, user.email, user.left_term = imported
    user.save()
    return True


def _check_roster(data: lms.NewRoster, known: Mapping[str, User], context: ApplyContext) -> list[list[str]]:
    """Returns the sections of each row. Raises LmsError INVALID_FIELD with all violations of the first
    invalid rows."""
    fields, names, sections = Fields(), SectionNames(), []
    rows_max = ROSTER_ROWS_MAX if context.version >= 8 else ROSTER_ROWS_MAX_BEFORE_8
    if not 1 <= len(data.rows) <= rows_max:
        fields.wrong("rows", "COUNT_OUT_OF_RANGE", min=1, max=rows_max, sent=len(data.rows))
        fields.done()
    rows_of: dict[str, int] = {}
    owners = {user.sourced_id: user.username for user in User.select().where(User.sourced_id != "")}
    for place, row in enumerate(data.rows):
        _check_roster_row(fields, f"rows[{place}]", row, known.get(row.username), context)
        sections.append(names.checked(fields, f"rows[{place}].sections", row.sections))
        if row.username in rows_of:
            fields.wrong(f"rows[{place}].username", "REPEATED_ROW", username=row.username)
        rows_of.setdefault(row.username, place)
        if row.sourced_id and owners.setdefault(row.sourced_id, row.username) != row.username:
            fields.wrong(f"rows[{place}].sourced_id", "SOURCED_ID_TAKEN", username=owners[row.sourced_id])
        if fields.count >= INVALID_ROWS_MAX:
            break
    fields.done()
    return sections


def _check_roster_row(
    fields: Fields, at: str, row: lms.RosterRow, user: User | None, context: ApplyContext
) -> None:
    if user is None:
        check_new_username(fields, f"{at}.username", row.username)
    fields.line(f"{at}.display_name", row.display_name, DISPLAY_NAME_CHARACTERS_MAX)
    fields.line(f"{at}.sourced_id", row.sourced_id, SOURCED_ID_CHARACTERS_MAX, optional=True)
    fields.line(f"{at}.email", row.email, EMAIL_CHARACTERS_MAX, optional=True)
    if row.role not in known_roles(context):
        fields.wrong(f"{at}.role", "UNKNOWN_ROLE")
    elif user is not None and not _fits(row.role, user):
        fields.wrong(f"{at}.role", "ROLE_FIXED", username=row.username, role=role_name(user.role))


def _fits(role: int, user: User) -> bool:
    """Instructors and assistants keep their role, whichever of the two the row has."""
    return role in roles_of(user.role, user.teaching_since) or {role, user.role} <= STAFF
