"""/linkgroup and /unlinkgroup: a group chat that belongs to the course."""

from __future__ import annotations

from dataclasses import replace

from bot.client import LmsClient, LmsError
from bot.commands.common.replies import card, menu_button
from bot.commands.common.upgrades import require_upgraded
from bot.core import phrases
from bot.core.chat_state import Session
from bot.core.command import INSTRUCTORS, BadValue, Command, Conversation, Values
from bot.core.errors import NotSignedIn
from bot.core.i18n import N_, _, current_language
from bot.core.messages import Button, Opens, Reply, Role

TITLE_CHARACTERS_MAX = 60


class Groups:
    def __init__(self, client: LmsClient) -> None:
        self._client = client

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "linkgroup",
                N_("link a group chat to the course"),
                "/linkgroup",
                self.link,
                INSTRUCTORS,
                for_sender=True,
                aside=True,
            ),
            Command(
                "unlinkgroup",
                N_("end the link of a group chat to the course"),
                "/unlinkgroup",
                self.unlink,
                INSTRUCTORS,
                for_sender=True,
                aside=True,
            ),
        )

    async def link(self, conversation: Conversation, values: Values) -> Reply:
        if conversation.role is not Role.GROUP:
            return card(
                _("Link the group chat of your class"),
                _(
                    "In Telegram, add me to the group with this button, or type /linkgroup there. The group "
                    "then gets announcements, new assignments and materials, and reminders."
                ),
                buttons=[Button(_("Choose the group"), "linkgroup", Opens.GROUP)],
            )
        instructor = await instructor_in_group(self._client, conversation)
        if await self._is_linked(conversation):
            raise BadValue(_("This group is already linked to the course."))
        title = phrases.shorten(conversation.incoming.group, TITLE_CHARACTERS_MAX) or "Group"
        try:
            token = await self._client.link_group(instructor.token, conversation.request_id, title)
        except LmsError as error:
            require_upgraded(error, "linkgroup")
            raise
        conversation.sign_in(token, title, Role.GROUP)
        # Otherwise the notices would be in the language of whoever wrote last.
        conversation.change_settings(replace(conversation.settings, language=current_language()))
        reply = card(
            _("This group is now linked to the course."),
            _("It gets announcements, new assignments and materials, and reminders of due dates."),
            _("Everybody can ask the tutor here, for example: /ask When is the next assignment due?"),
            buttons=[menu_button("assignments"), menu_button("materials")],
        )
        return replace(
            reply,
            pinned=True,
            explains_commands=True,
            unpinned=_(
                "I cannot pin messages here. To have announcements pinned, make me an administrator of this "
                "group with the right to pin messages. With the right to delete messages, I also remove "
                "passwords that somebody types here by mistake."
            ),
        )

    async def unlink(self, conversation: Conversation, values: Values) -> Reply:
        if conversation.role is not Role.GROUP:
            raise BadValue(_("Type /unlinkgroup in the group."))
        if not conversation.signed_in:
            raise BadValue(_("This group is not linked to the course."))
        await instructor_in_group(self._client, conversation)
        try:
            await self._client.logout(conversation.token)
        except LmsError as error:
            # It has already ended.
            if error.code != "UNAUTHENTICATED":
                raise
        conversation.sign_out()
        return card(
            _("This group is no longer linked to the course."),
            _("It gets no more messages about the course. To link it again, type /linkgroup."),
        )

    async def _is_linked(self, conversation: Conversation) -> bool:
        """False also if a new term has ended the link."""
        if not conversation.signed_in:
            return False
        try:
            await self._client.tutoring(conversation.token)
        except LmsError as error:
            if error.code != "UNAUTHENTICATED":
                raise
            return False
        return True


async def instructor_in_group(client: LmsClient, conversation: Conversation) -> Session:
    """The session of the instructor who has typed the command in a group. Raises BadValue if it has ended."""
    sender = conversation.sender
    try:
        if sender is None:
            raise NotSignedIn
        user = await client.account(sender.token)
    except LmsError as error:
        if error.code != "UNAUTHENTICATED":
            raise
        # Not the session of the group.
        raise BadValue(
            _("Your session ended. Sign in in the private chat with me, then type the command here again.")
        ) from error
    if user.role != Role.INSTRUCTOR.value:
        raise BadValue(_("You are no longer an instructor."))
    return sender
