"""New usernames and display names. Usernames are keys in many tables, which all change with them."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from peewee import Expression, Field

from lms_cluster.classroom import ids
from lms_cluster.classroom.class_list.dropped import drop_students, dropped_students
from lms_cluster.classroom.class_list.effects import NAMES_SHOWN_MAX
from lms_cluster.classroom.class_list.roster import import_roster
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import (
    ACCOUNT_EVENTS,
    check_new_username,
    existing_user,
    former_owners,
    user_item,
    user_items,
)
from lms_cluster.classroom.people.effects import people_named
from lms_cluster.classroom.people.identities import keep_former_names
from lms_cluster.classroom.permissions import ADMINISTRATOR
from lms_cluster.classroom.reversal import forget_reversals
from lms_cluster.classroom.rules_versions import OWNERS_VERSION, STORAGE_KEY_VERSION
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
from storage.state.sets import among, insert_rows, tuples, update_rows, values

_ABOUT_NODES = ("record_transfer", "record_backup")
"""The objects of these audit records are nodes."""

declare_event(
    lms.EVENT_KIND_USER_RENAMED,
    of=lms.KIND_ACCOUNT,
    mail=MailText(en="Your name in the course has changed", de="Dein Name im Kurs hat sich geändert"),
)


@command(
    "rename_user",
    posted="name",
    roles=ADMINISTRATOR,
    action="rename users",
    label="a user is renamed",
    correctable=True,
)
def rename_user(data: lms.NewName, context: ApplyContext) -> lms.PostResponse:
    (context.detail,) = _rename([data], context)
    return context.accepted(user_item(existing_user(data.new_username)))


def _rename(renames: Sequence[lms.NewName], context: ApplyContext) -> list[str]:
    """Applies the renames in order, and returns an audit detail for each. The rows of several users move in
    one batch, until a rename concerns a user of that batch."""
    details: list[str] = []
    moves: dict[str, str] = {}
    for data in renames:
        concerned = {data.username, data.new_username, *former_owners([data.new_username]).values()}
        if not concerned.isdisjoint([*moves, *moves.values()]):
            _move_rows(moves, context)
            moves = {}
        details.append(_rename_account(data, context))
        if data.new_username != data.username:
            moves[data.username] = data.new_username
    _move_rows(moves, context)
    return details


def _rename_account(data: lms.NewName, context: ApplyContext) -> str:
    """Returns the audit detail. A new username gets a second row in User, and `_move_rows` deletes the
    first."""
    user = existing_user(data.username)
    fields = Fields()
    if data.new_username != user.username:
        former = former_owners([data.new_username])
        check_new_username(fields, "new_username", data.new_username, former, owner=user.username)
    fields.line("display_name", data.display_name, DISPLAY_NAME_CHARACTERS_MAX, optional=True)
    fields.done()
    display_name = data.display_name or user.display_name
    changes = [(user.username, data.new_username), (user.display_name, display_name)]
    changes = [(before, after) for before, after in changes if before != after]
    if not changes:
        raise lms_error("NAME_UNCHANGED", username=user.username)
    keep_former_names([(user, lms.RosterRow(display_name=display_name))], context.version)
    user.display_name = display_name
    if data.new_username == user.username:
        user.save()
    elif User.select().where(User.username == data.new_username).exists():
        raise lms_error("USER_EXISTS", username=data.new_username)
    else:
        user = User.create(**{**user.__data__, "username": data.new_username, "self_named": False})
    if context.author.username == data.username:
        # The outcome and the audit record of this command belong to the new username.
        context.signed_in = replace(context.author, username=user.username, display_name=display_name)
    context.notify(lms.EVENT_KIND_USER_RENAMED, user.username, Audience.PERSON, user.username)
    return ", ".join(f"{before} → {after}" for before, after in changes)


@command(
    "import_roster",
    posted="roster",
    roles=ADMINISTRATOR,
    action="import users",
    label="users are imported",
    correctable=True,
    new_fields={"NewRoster.dropped": OWNERS_VERSION},
)
def rename_and_import(data: lms.NewRoster, context: ApplyContext) -> lms.PostResponse:
    """Renamed users count as changed."""
    if len(data.renames) > RENAMES_MAX:
        raise invalid_field("renames", "TOO_MANY", max=RENAMES_MAX, sent=len(data.renames))
    author, dropped = context.signed_in, dropped_students(data)
    try:
        details = _rename(data.renames, context)
        response = import_roster(data, context, renamed={each.new_username for each in data.renames})
    except LmsError:
        context.signed_in = author
        raise
    if data.dry_run:
        context.signed_in = author
    drop_students(dropped, context)
    response.changed += len(dropped)
    if dropped:
        response.items.extend(user_items(people_named(dropped[:NAMES_SHOWN_MAX])))
        details += [f"{username} disabled" for username in dropped]
    context.detail = ", ".join([*details, *([context.detail] if context.detail or not dropped else [])])
    return response


def columns_with_usernames() -> list[Field]:
    """The columns that refer to a user, with or without a foreign key."""
    return [*references_to(User), *(each for each in all_columns() if isinstance(each, UsernameField))]


def change_usernames(new: Mapping[str, str]) -> None:
    """Moves all rows from each old username to its new one, and deletes the old user. The old username stays
    reserved. Foreign keys are checked immediately, so the new users must exist."""
    forget_reversals()
    FormerUsername.delete().where(among(FormerUsername.name, new.values())).execute()
    insert_rows((FormerUsername.name, FormerUsername.user), new.items())
    former = FormerUsername.alias()

    def change(column: Field, *conditions: Expression) -> None:
        # One statement for all: SQLite copies the pages that each changes into a temporary file.
        successor = former.select(former.user).where(former.name == column)
        column.model.update({column: successor}).where(among(column, new), *conditions).execute()

    for column in columns_with_usernames():
        change(column)
    change(Audit.object, Audit.command.not_in(_ABOUT_NODES))
    User.delete().where(among(User.username, new)).execute()


def _move_rows(new: Mapping[str, str], context: ApplyContext) -> None:
    if new:
        renamed_before = values(FormerUsername.select(FormerUsername.user).where(FormerUsername.names_key))
        change_usernames(new)
        if context.version >= STORAGE_KEY_VERSION:
            is_first = among(FormerUsername.name, sorted(new.keys() - renamed_before))
            FormerUsername.update(names_key=True).where(is_first).execute()
        _rename_in_records(new)


def _rename_in_records(new: Mapping[str, str]) -> None:
    """Replaces the usernames in the item ids of events and in the lists of audit records."""
    # They are the recipients of these events, which have the new username already.
    about_user = Event.kind.in_(ACCOUNT_EVENTS) & among(Event.username, new.values())
    Event.update(item_id=Event.username).where(about_user).execute()
    # Other details can be texts that somebody wrote.
    about_team = Audit.object.between(ids.TEAM.id(1), f"{ids.TEAM.letter}:")  # ":" follows the digits
    has_list = (Audit.object == "") | (about_team & (Audit.command == "change_team_membership"))
    changed = []
    for detail, index in tuples(
        Audit.select(Audit.detail, Audit.log_index).where(has_list & (Audit.detail != ""))
    ):
        if not new.keys().isdisjoint(names := detail.split(", ")):
            changed.append((", ".join(new.get(name, name) for name in names), index))
    update_rows([Audit.detail], [Audit.log_index], changed)
