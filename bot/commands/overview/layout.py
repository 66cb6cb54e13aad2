"""The reply of an overview."""

from collections.abc import Sequence

from bot.core.blocks import Listing, row_buttons
from bot.core.messages import Button, Reply
from bot.core.richtext import Content, lines
from bot.replies import in_rows


def overview_reply(*parts: Content, buttons: Sequence[Button] = ()) -> Reply:
    """Unlike a card it has no headline, and leaves out empty lists."""
    text = lines(*(each for each in parts if not isinstance(each, Listing) or each.rows))
    return Reply(text, (*row_buttons(text.parts), *in_rows(buttons)))
