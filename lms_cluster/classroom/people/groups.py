"""Group chats that are linked to the course."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import open_session, user_item
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX
from storage.state.models.people import CourseGroup, Session, User

TOKEN_DIGEST_BYTES = 32


@command(
    "link_group",
    posted="group",
    roles=INSTRUCTOR,
    action="link group chats to the course",
    label="a group chat is linked",
    correctable=True,
    has_effects=False,
)
def link_group(data: lms.NewGroup, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.line("title", data.title, DISPLAY_NAME_CHARACTERS_MAX)
    if len(data.token_sha256) != TOKEN_DIGEST_BYTES:
        fields.wrong("token_sha256", "WRONG_LENGTH", expected=TOKEN_DIGEST_BYTES, sent=len(data.token_sha256))
    fields.done()
    number = CourseGroup.select().count() + 1
    # No person's username contains parentheses.
    group = User.create(
        username=f"(group {number})",
        display_name=data.title,
        role=lms.ROLE_GROUP,
        password_hash="",
        created_ms=context.now_ms,
    )
    CourseGroup.create(number=number, user=group, author=context.author.username)
    open_session(data.token_sha256, group.username, context.now_ms)
    context.detail = data.title
    return context.accepted(user_item(group))


def linked_groups() -> list[str]:
    """Usernames, in the order in which the groups were linked."""
    linked = CourseGroup.select(CourseGroup.user).where(CourseGroup.user.in_(Session.select(Session.user)))
    return [group.user_id for group in linked.order_by(CourseGroup.number)]
