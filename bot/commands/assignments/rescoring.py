"""On the card for a new maximum, the instructor chooses what happens to graded work."""

from typing import NotRequired, TypedDict

from bot.client import AssignmentEffects, Rescoring
from bot.core.declarations.confirmation import AMENDMENTS, amendment_button
from bot.core.i18n import N_
from bot.core.messages import Button

LABELS = {
    Rescoring.KEEP_DEDUCTIONS: N_("Keep the deductions instead"),
    Rescoring.SCALE: N_("Scale instead"),
    Rescoring.KEEP_POINTS: N_("Keep the points instead"),
}


class WithRescoring(TypedDict):
    amendments: NotRequired[str]


def choose_rescoring(values: object, line: str) -> str | None:
    return line if line in {each.value for each in Rescoring} else None


def chosen_rescoring(values: WithRescoring) -> Rescoring | None:
    return Rescoring(word) if (word := values.get(AMENDMENTS)) else None


def rescoring_buttons(effects: AssignmentEffects) -> list[Button]:
    """The nodes name only the methods that they would accept."""
    return [amendment_button(str(LABELS[each]), each.value) for each in effects.other_rescorings]
