"""Scripts press buttons by their labels, so a released label either stays or is known as a former one."""

import json
import re
from pathlib import Path

import pytest

from bot.adapters import former_buttons
from bot.adapters.former_buttons import former_button
from bot.adapters.former_labels import REWORDED, present_labels
from bot.core.messages import Button
from tests.bot.catalog import catalog, forms

RELEASED = json.loads((Path(__file__).parent / "labels-0.8.0.json").read_text("utf-8"))
"""The German of each label that the code of 0.8.0 gives directly to a button, a choice or a confirmation."""
for _removed in ("Missing work of all assignments", "Missing work: {assignment}"):
    del RELEASED[_removed]  # A release gives these zeros.


def is_former(template: str) -> bool:
    label = re.sub(r"\{\w+\}", "A1", template)
    patterns = (*former_buttons._RENAMED, *former_buttons._CALLS)
    return any(present_labels(label)) or any(former_buttons._fits(each, label) for each in patterns)


def test_each_released_label_stays_or_is_a_former_one() -> None:
    """Add a lost label to bot/adapters/former_labels.py."""
    present = {forms(each.id)[0]: forms(each.string)[0] for each in catalog("de")}
    lost = [english for english in RELEASED if english not in present]
    lost += [german for english, german in RELEASED.items() if present.get(english) != german]
    assert [label for label in lost if not is_former(label)] == []
    assert [label for *_former, label in REWORDED if label not in present] == []


@pytest.mark.parametrize(
    ("former", "present"),
    [
        ("Change", "Edit"),
        ("Review 2 ändern", "Review 2 bearbeiten"),
        ("Release it to Gupta, Priya", "Release to Priya Gupta"),
        ("Open Ada and Linus's Essay", "Open Ada and Linus · Essay"),
    ],
)
def test_a_former_label_presses_the_present_button(former: str, present: str) -> None:
    button = Button(present, "wanted")
    assert former_button(former, [button, Button("Open Ada · Essay", "other")]) == button
