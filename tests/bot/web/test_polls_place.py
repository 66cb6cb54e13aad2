"""The place Polls with a long list, and with sections."""

import pytest

from bot.commands.places import polls

pytestmark = pytest.mark.slow


async def test_the_parts_of_the_list_have_each_poll_once(room, monkeypatch) -> None:
    monkeypatch.setattr(polls, "PART_ROWS", 2)
    grace = await room.open("grace")
    for number in range(3):
        await grace.say(f"/preparepoll Later {number}? yes / no")
        await grace.say(f"/poll Now {number}? yes / no")
    parts = [(await grace.act("polls", {"part": part}))["result"] for part in range(3)]
    titles = [row["title"] for part in parts for group in part["groups"] for row in group["rows"]]
    assert titles == ["Now 2?", "Later 0?", "Later 1?", "Later 2?", "Now 1?", "Now 0?"]
    assert parts[0]["groups"][0]["heading"] == "Open now"
    assert [part["hasMore"] for part in parts] == [True, True, False]


async def test_the_chosen_section_gets_the_poll_and_the_projector(room) -> None:
    grace = await room.open("grace")
    await grace.say("/sections Lab add=ada")
    await grace.say("/preparepoll Clear? yes / no")
    view = (await grace.act("polls", {"section": "Lab"}))["result"]
    assert "polls:section=Lab:projector" in [button["data"] for button in view["buttons"]]
    await grace.post(press=view["groups"][1]["rows"][0]["actions"][0]["data"])
    assert (await grace.act("projection", {"section": "Lab"}))["result"]["poll"]["isOpen"]
    assert (await grace.act("projection", {}))["result"]["poll"] is None


async def test_a_title_shows_its_formulas_as_text_and_its_code_as_typed(room) -> None:
    grace = await room.open("grace")
    await grace.say(r"/preparepoll Is $\frac{1}{2} \le \pi$ in `$a$`? yes / no")
    view = (await grace.act("polls", {}))["result"]
    assert view["groups"][1]["rows"][0]["title"] == "Is 1/2 ≤ π in $a$?"
