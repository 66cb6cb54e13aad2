"""The measurement of whole requests. Commands stand in for sentences, so that no model is needed."""

import json
from pathlib import Path

import pytest

from tests.understanding.courses.build import build
from tests.understanding.courses.estimate import Verdict, estimate
from tests.understanding.courses.play import play_request, play_typed

pytestmark = pytest.mark.slow

COURSE = Path(__file__).parent / "courses" / "soil_science" / "course.json"


@pytest.mark.asyncio
async def test_only_the_card_with_the_same_effect_is_right() -> None:
    course = json.loads(COURSE.read_text(encoding="utf-8"))
    state = await build(course | {"materials": []})  # to read them takes longer than all the rest
    wanted = '/announce "No lab." section="Tuesday Lab"'
    case = {"kind": "request", "as": "hbramwell", "typed": [wanted], "shows": ["No lab"], "omits": []}
    typed = await play_typed(state, case)
    for turns, verdict in (
        ([wanted], Verdict.RIGHT),
        (["/announce No lab."], Verdict.WRONG_CARD),
        (["/announce"], Verdict.ASKS),
        (["/settings quiet=22:00-07:00", wanted], Verdict.WRONG_ACTION),
    ):
        assert estimate(case, await play_request(state, case | {"turns": turns}), typed) is verdict
