"""Which buttons of a reply wait behind *More*. The page, the console and Telegram rank them alike."""

from collections.abc import Iterable, Sequence

from bot.core.dispatch.progress import works_once
from bot.core.messages import UNDO, Button, Reply, Weight

SHOWN = 3


def action_rows(reply: Reply) -> list[list[Button]]:
    """The buttons that only offer something to do next. A notification has none, because it may be read after
    a restart, when hidden buttons are lost. Nor has a lasting question, whose buttons are its answers."""
    if reply.is_notification or reply.next_message:
        return []
    return [actions for row in reply.buttons if (actions := list(filter(_is_action, row)))]


def folded(groups: Iterable[Sequence[Button]]) -> frozenset[str]:
    """The data of all but the first groups. One with the primary button counts as the first."""
    ranked = sorted(groups, key=lambda group: all(each.weight is not Weight.PRIMARY for each in group))
    # A single one takes no more room than the button that would hide it.
    return data_of(ranked[SHOWN:]) - data_of(ranked[:SHOWN]) if len(ranked) > SHOWN + 1 else frozenset()


def folded_buttons(reply: Reply) -> frozenset[str]:
    """For a channel that counts buttons, and not rows."""
    return folded([each] for row in action_rows(reply) for each in row)


def data_of(groups: Iterable[Sequence[Button]]) -> frozenset[str]:
    return frozenset(each.data for group in groups for each in group)


def _is_action(button: Button) -> bool:
    """All other buttons are always shown: choices, those of a dialog, *Undo*, and the Mini App's."""
    is_answer = button.is_choice or works_once(button.data) or button.data.startswith(f"{UNDO}:")
    return not is_answer and button.opens is None
