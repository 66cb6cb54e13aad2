"""Staff who press only main buttons, and forget every optional step, get right grades, totals and exports."""

from pathlib import Path

import pytest

from tests.main_buttons.course import day
from tests.main_buttons.people import opened
from tests.main_buttons.term import Term
from tests.seeds import seeds

pytestmark = pytest.mark.slow

DIFFERENCES_SHOWN = 20


@pytest.mark.parametrize("seed", seeds(9))
async def test_a_term_with_only_main_buttons_has_the_results_of_the_model(seed: int, tmp_path: Path) -> None:
    async with opened(day(0, 8)) as campus:
        term = Term(campus, seed)
        await term.play()
    conversation = tmp_path / "conversation.txt"
    conversation.write_text("\n".join(campus.conversation), "utf-8")
    faults = [*term.dead_ends, *map(str, term.checks.differences[:DIFFERENCES_SHOWN])]
    if faults:
        pytest.fail("\n".join([*faults, f"All messages are in {conversation}."]), pytrace=False)
    assert term.unmet() == set(), "The term lacks these situations."
