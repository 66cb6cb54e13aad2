"""What is shown of one item. Its card in the chat and its place in the web page are both made from this."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.core.messages import Button, Document, OutgoingFile, Reply
from bot.core.richtext import Content
from bot.replies import card


@dataclass(frozen=True, slots=True)
class ItemContent:
    title: str
    details: Sequence[Content]
    actions: Sequence[Button] = ()
    back: Button | None = None
    """Leads from the card to the list. A place has its own link above the title instead."""
    more_actions: Sequence[Button] = ()
    """On the card they follow `back`."""
    files: Sequence[OutgoingFile] = ()
    document: Document | None = None


def item_card(content: ItemContent) -> Reply:
    """Makes the card for the chat. `bot.commands.places.views.item_view` makes the place."""
    buttons = list(content.actions)
    if content.back:
        buttons.append(content.back)
    buttons += content.more_actions
    return card(
        content.title, *content.details, buttons=buttons, files=content.files, document=content.document
    )
