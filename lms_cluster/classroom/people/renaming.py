"""New usernames and display names. Usernames are keys in many tables, which all change with them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from peewee import Case, Expression, Field, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import check_new_username, existing_user, user_item
from lms_cluster.classroom.people.roster import import_roster
from lms_cluster.classroom.permissions import ADMINISTRATOR
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError, invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX, RENAMES_MAX
from storage.state.columns import UsernameField
from storage.state.events import Audience
from storage.state.models import all_columns, references_to
from storage.state.models.course import Audit
from storage.state.models.log import Event
from storage.state.models.people import FormerUsername, User

_ABOUT_NODES = ("record_transfer", "record_backup")
"""The objects of these audit records are nodes."""


@command(
    "rename_user",
    posted="name",
    roles=ADMINISTRATOR,
    action="rename users",
    label="a user is renamed",
    since=8,
)
def rename_user(data: lms.NewName, context: ApplyContext) -> lms.PostResponse:
    user = existing_user(data.username)
    fields = Fields()
    if data.new_username != user.username:
        check_new_username(fields, "new_username", data.new_username, owner=user.username)
    fields.line("display_name", data.display_name, DISPLAY_NAME_CHARACTERS_MAX, optional=True)
    fields.done()
    display_name = data.display_name or user.display_name
    changes = [(user.username, data.new_username), (user.display_name, display_name)]
    changes = [(before, after) for before, after in changes if before != after]
    if not changes:
        raise lms_error("NAME_UNCHANGED", username=user.username)
    if data.new_username != user.username:
        if User.select().where(User.username == data.new_username).exists():
            raise lms_error("USER_EXISTS", username=data.new_username)
        user = _with_username(user, data.new_username)
    user.display_name = display_name
    user.save()
    if context.author.username == data.username:
        # The outcome and the audit record of this command belong to the new username.
        context.signed_in = replace(context.author, username=user.username, display_name=display_name)
    context.detail = ", ".join(f"{before} → {after}" for before, after in changes)
    context.notify(lms.EVENT_KIND_USER_RENAMED, user.username, Audience.PERSON, user.username)
    return context.accepted(user_item(user))


@command(
    "import_roster",
    posted="roster",
    roles=ADMINISTRATOR,
    action="import users",
    label="users are imported",
    moves_late_days=True,
    new_fields={"NewRoster.renames": 9, "RosterRow.sections": 9, "RosterRow.email": 9},
)
def rename_and_import(data: lms.NewRoster, context: ApplyContext) -> lms.PostResponse:
    """Renamed users count as changed."""
    if len(data.renames) > RENAMES_MAX:
        raise invalid_field("renames", "TOO_MANY", max=RENAMES_MAX, sent=len(data.renames))
    author, details = context.signed_in, []
    try:
        for each in data.renames:
            rename_user(each, context)
            details.append(context.detail)
        response = import_roster(data, context, renamed={each.new_username for each in data.renames})
    except LmsError:
        context.signed_in = author
        raise
    if data.dry_run:
        context.signed_in = author
    context.detail = ", ".join([*details, context.detail])
    return response


def columns_with_usernames() -> list[Field]:
    """All but User.username."""
    return [*references_to(User), *(each for each in all_columns() if isinstance(each, UsernameField))]


def change_usernames(new: Mapping[str, str]) -> None:
    """Gives the rows of users to others, and deletes the former. Foreign keys are checked immediately, so the
    new users must exist."""

    def change(column: Field, *conditions: Expression) -> None:
        changed = column.model.update({column: Case(column, list(new.items()))})
        changed.where(column.in_(list(new)), *conditions).execute()

    for column in columns_with_usernames():
        change(column)
    change(Audit.object, Audit.command.not_in(_ABOUT_NODES))
    User.delete().where(User.username.in_(list(new))).execute()


def _with_username(user: User, username: str) -> User:
    """The user with all their rows. The old username stays reserved for them."""
    before = user.username
    renamed = User.create(**{**user.__data__, "username": username})
    change_usernames({before: username})
    _rename_in_records(before, username)
    FormerUsername.delete().where(FormerUsername.name == username).execute()
    FormerUsername.create(name=before, user=username)
    return renamed


def _rename_in_records(before: str, after: str) -> None:
    """In events and audit records about the user."""
    # The user is the recipient of these events, which have the new username already.
    kinds = lms.EVENT_KIND_USER_RENAMED, lms.EVENT_KIND_ACCOUNT_CHANGED
    about_user = Event.kind.in_(kinds) & (Event.username == after)
    Event.update(item_id=after).where(about_user).execute()
    # Other details can be texts that somebody wrote.
    about_team = Audit.object.between(ids.TEAM.id(1), f"{ids.TEAM.letter}:")  # ":" follows the digits
    has_list = (Audit.object == "") | (about_team & (Audit.command == "change_team_membership"))
    among = fn.INSTR(fn.PRINTF(", %s, ", Audit.detail), f", {before}, ") > 0
    for record in list(Audit.select().where(has_list & among)):
        names = [after if name == before else name for name in record.detail.split(", ")]
        Audit.update(detail=", ".join(names)).where(Audit.log_index == record.log_index).execute()
