"""What an assistant is allowed to do, and who is one.

Responses show an assistant as an instructor with a flag, because clients of 0.2.0 do not know the role.
"""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import existing_user, unlink_groups, user_item
from lms_cluster.classroom.permissions import (
    ADMINISTRATOR,
    ASSISTANT,
    INSTRUCTOR,
    STAFF,
    permission_name,
    permissions_in,
    role_name,
    wrong_role,
)
from lms_cluster.classroom.rules_versions import RIGHTS_VERSION
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.people import User

declare_event(
    lms.EVENT_KIND_ACCOUNT_CHANGED,
    of=lms.KIND_ACCOUNT,
    mail=MailText(
        en="Your sections or permissions have changed",
        de="Deine Übungsgruppen oder Rechte haben sich geändert",
    ),
)


@command(
    "change_staff",
    posted="staff_change",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="change what assistants may do",
    label="the permissions of an assistant change",
    correctable=True,
    has_effects=False,
)
def change_staff(data: lms.NewStaffChange, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.one_of("role", data.role, (lms.ROLE_UNSPECIFIED, *STAFF), "NOT_A_STAFF_ROLE")
    for name, permissions in (("allow", data.allow), ("forbid", data.forbid)):
        if not set(permissions) <= set(lms.Permission.values()) - {lms.PERMISSION_UNSPECIFIED}:
            fields.wrong(name, "UNKNOWN_PERMISSION")
    fields.done()
    user = existing_user(data.username)
    before = user.role, user.permissions
    if data.role and data.role != user.role:
        _change_role(user, data.role, context)
    if (data.allow or data.forbid) and user.role not in ASSISTANT:
        raise lms_error("NOT_AN_ASSISTANT", username=user.username)
    allowed = {*permissions_in(user.permissions), *data.allow} - set(data.forbid)
    user.permissions = sum(1 << each for each in allowed)
    user.save()
    if before != (user.role, user.permissions):
        context.notify(lms.EVENT_KIND_ACCOUNT_CHANGED, user.username, Audience.PERSON, user.username)
    context.detail = ", ".join([role_name(user.role), *map(permission_name, sorted(allowed))])
    return context.accepted(user_item(user))


def _change_role(user: User, role: lms.Role.ValueType, context: ApplyContext) -> None:
    """Raises LmsError WRONG_ROLE, ROLE_NOT_CHANGEABLE."""
    if not context.author.roles & ADMINISTRATOR:
        raise wrong_role(ADMINISTRATOR, "change_role")
    if user.role not in STAFF or user.teaching_since:
        raise lms_error("ROLE_NOT_CHANGEABLE", username=user.username)
    user.role, user.permissions = role, 0
    if role in ASSISTANT and context.version >= RIGHTS_VERSION:
        unlink_groups(linked_by=[user.username])
