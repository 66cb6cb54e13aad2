"""How an item shows staff whether students see it, and its button for the other state."""

from datetime import datetime

from bot.chat import Chat
from bot.client import PublicationState
from bot.core.blocks import Badge, Tone
from bot.core.declarations.roles import MAY_ASSIGN, MAY_PUBLISH, STAFF
from bot.core.i18n import _
from bot.core.messages import Button
from bot.replies import button

_WITHDRAWING = {"A": "withdrawassignment", "M": "withdrawmaterial"}


def state_badge(state: PublicationState) -> Badge | None:
    """None for a published item."""
    return {
        PublicationState.SCHEDULED: Badge(_("Scheduled"), Tone.NEW),
        PublicationState.UNPUBLISHED: Badge(_("Unpublished"), Tone.DRAFT),
        PublicationState.WITHDRAWN: Badge(_("Withdrawn")),
    }.get(state)


def only_for_staff() -> str:
    return _("Unpublished: only staff see it.")


def hidden_until(chat: Chat, at: datetime | None) -> str:
    if at is None:
        return only_for_staff()
    return _("It will be published {when}. Until then, only staff see it.", when=chat.calendar.due(at))


def may_publish(chat: Chat, item_id: str) -> bool:
    return bool(chat.roles & {"A": MAY_ASSIGN, "N": STAFF}.get(item_id[0], MAY_PUBLISH))


def publish_button(item_id: str) -> Button:
    return button(_("Publish"), "publish", item_id)


def unpublish_button(item_id: str) -> Button:
    return button(_("Unpublish"), "unpublish", item_id)


def withdraw_button(item_id: str) -> Button:
    return button(_("Withdraw"), _WITHDRAWING[item_id[0]], item_id).dangerous


def publication_buttons(chat: Chat, item_id: str, state: PublicationState) -> list[Button]:
    """Only an unpublished item offers its withdrawal, so nobody has to choose between two ways to hide."""
    if not may_publish(chat, item_id):
        return []
    if state is PublicationState.PUBLISHED:
        return [unpublish_button(item_id)]
    if state is PublicationState.WITHDRAWN:
        return [button(_("Restore"), "publish", item_id).primary]
    if state is PublicationState.SCHEDULED:
        return [button(_("Publish now"), "publish", item_id), unpublish_button(item_id)]
    return [publish_button(item_id), *([withdraw_button(item_id)] if item_id[0] in _WITHDRAWING else [])]
