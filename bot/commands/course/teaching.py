"""/teach: an administrator becomes an instructor as well."""

from __future__ import annotations

from bot.client import LmsClient, LmsError
from bot.commands.common.replies import card, saved_card
from bot.commands.common.upgrades import require_upgraded
from bot.commands.chat.session import first_steps
from bot.core.command import ADMINISTRATORS, Command, Conversation, Values
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role


class TeachCommand:
    def __init__(self, client: LmsClient) -> None:
        self._client = client

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "teach",
                N_("become an instructor as well"),
                "/teach",
                self.teach,
                ADMINISTRATORS,
                confirm=self._card,
                confirms=N_("Asks for confirmation the first time."),
            ),
        )

    async def _card(self, conversation: Conversation, values: Values) -> Reply | None:
        """None if the user teaches already."""
        if (await self._client.account(conversation.token)).administers:
            return None
        return card(
            _("Teach this course, too?"),
            _(
                "As an instructor who is also an administrator, you can look up who asked a question, "
                "which is recorded."
            ),
        )

    async def teach(self, conversation: Conversation, values: Values) -> Reply:
        try:
            receipt = await self._client.start_teaching(conversation.token, conversation.request_id)
        except LmsError as error:
            require_upgraded(error, "teach")
            raise
        user = receipt.item
        conversation.change_role(Role(user.role), administers=user.administers)
        return saved_card(
            receipt,
            _("You can now teach this course, too."),
            _("You have the commands of instructors and administrators. /help lists them."),
            buttons=first_steps(conversation.roles),
        )
