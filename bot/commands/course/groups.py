"""/linkgroup and /unlinkgroup: a group chat that belongs to the course."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import LmsError, Tutoring
from bot.commands.course import router
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.chat_state import Session
from bot.core.declarations.roles import INSTRUCTORS
from bot.core.errors import NotSignedIn, ignoring
from bot.core.i18n import N_, _, current_language
from bot.core.messages import Button, InGroup, Opens, Reply, Role
from bot.replies import card

TITLE_CHARACTERS_MAX = 60


@router.command(
    "linkgroup",
    N_("link a group chat to the course"),
    "/linkgroup",
    INSTRUCTORS,
    for_sender=True,
    aside=True,
    title=N_("Group chat"),
)
async def link_group(chat: Chat, values: object) -> Reply:
    if chat.has_history:
        return card(
            _("Link the group chat of your class"),
            _(
                "Groups exist only in Telegram. If your course has a bot there, sign in to it, and type "
                "/linkgroup."
            ),
        )
    if chat.role is not Role.GROUP:
        return card(
            _("Link the group chat of your class"),
            _(
                "In Telegram, add me to the group with this button, or type /linkgroup there. The group "
                "then gets announcements, new assignments and materials, and reminders."
            ),
            buttons=[Button(_("Choose the group"), "linkgroup", Opens.GROUP)],
        )
    instructor = await instructor_in_group(chat)
    if await _is_linked(chat):
        raise BadValue(_("This group is already linked to the course."))
    group = chat.incoming.group
    title = phrases.shorten(group.title if group else "", TITLE_CHARACTERS_MAX) or "Group"
    token = await chat.client.as_user(instructor.token).link_group(chat.request_id, title)
    chat.sign_in(Session(token, title, Role.GROUP, await chat.client.as_user(token).latest_cursor()))
    # Otherwise the notices would be in the language of whoever wrote last.
    chat.change_settings(replace(chat.settings, language=current_language()))
    reply = card(
        _("This group is now linked to the course."),
        _("It gets announcements, new assignments and materials, and reminders of due dates."),
        _("Everybody can ask the tutor here, for example: /ask When is the next assignment due?"),
        buttons=[menu_button("assignments"), menu_button("materials")],
    )
    return replace(reply, in_group=InGroup(pinned=True, introduces_bot=True))


@router.command(
    "unlinkgroup",
    N_("end the link of a group chat to the course"),
    "/unlinkgroup",
    INSTRUCTORS,
    for_sender=True,
    aside=True,
    title=N_("Group chat"),
)
async def unlink_group(chat: Chat, values: object) -> Reply:
    if chat.role is not Role.GROUP:
        raise BadValue(_("Type /unlinkgroup in the group."))
    if not chat.signed_in:
        raise BadValue(_("This group is not linked to the course."))
    await instructor_in_group(chat)
    with ignoring("UNAUTHENTICATED"):  # it has already ended
        await chat.lms.logout()
    chat.sign_out()
    return card(
        _("This group is no longer linked to the course."),
        _("It gets no more messages about the course. To link it again, type /linkgroup."),
    )


async def _is_linked(chat: Chat) -> bool:
    """Asks the nodes, because a new term ends the link without the bot."""
    if not chat.signed_in:
        return False
    with ignoring("UNAUTHENTICATED"):
        await chat.lms.get_only(Tutoring)
        return True
    return False


async def instructor_in_group(chat: Chat) -> Session:
    """The session of the instructor who has typed the command in a group. Raises BadValue if it has ended."""
    sender = chat.sender
    try:
        if sender is None:
            raise NotSignedIn
        user = await chat.client.as_user(sender.token).account()
    except LmsError as error:
        if error.code != "UNAUTHENTICATED":
            raise
        # Not the session of the group.
        raise BadValue(
            _("Your session ended. Sign in in the private chat with me, then type the command here again.")
        ) from error
    if user.shown_role != Role.INSTRUCTOR.value:
        raise BadValue(_("You are no longer an instructor."))
    return sender
