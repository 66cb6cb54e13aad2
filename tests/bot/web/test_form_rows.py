"""The rows of forms, through the web chat's protocol."""

from random import Random

import pytest

from bot.arguments import late_penalties
from bot.arguments.assignment_rules import RUBRIC_ROWS, rubric, rubric_text
from bot.arguments.grade_groups import group_rows
from bot.arguments.letter_scales import LETTER_ROWS
from bot.core.declarations.args import Arg
from bot.core.turn.form_rows import as_typed, sent_word
from bot.settings.kinds import LATE_PENALTY
from tests.bot.web.client import Json, Page, Refused, text_of
from tests.bot.web.forms import DUE, column, form_of, with_assignment
from tests.seeds import seeds

pytestmark = pytest.mark.slow

PIECES = [*"\"\\,:;%+-“”=' ", "A1", "2", " 40", "drop", "none", "Sums", "ü", "below", '[["']
RUBRIC = [['Part 1: "proof"', "8"], ["Style, 2 tests", "12"]]


async def send(page: Page, message: Json, **values: object) -> Json:
    await page.post(
        line=f"/{form_of(message)['command']}", values=values, pressedOn=message["id"], blocks=True
    )
    await page.poll()
    return page.last


def rows_of(message: Json, name: str, key: str = "cells") -> list:
    return [row[key] for row in column(message, "grid")[name]["rows"]]


@pytest.mark.parametrize("seed", seeds(20))
def test_any_name_stays_as_typed(seed: int) -> None:
    random = Random(seed)
    for _ in range(300):
        name = " ".join("".join(random.choices(PIECES, k=random.randint(1, 4))).split()) or "x"
        for rows, cells in (
            (RUBRIC_ROWS, [(name, "8"), (f"{name}z", "1")]),
            (LETTER_ROWS, [(name, "89.5"), ("F", "0")]),
            (group_rows(), [(name, "12.5", "A1 A3", "1", ""), (name, "3", "", "", "yes")]),
        ):
            assert rows.read(rows.write(cells)) == cells


@pytest.mark.parametrize(
    ("cells", "typed"),
    [
        (("every", "1", "day", "10"), "10%/day"),
        (("every", "12", "hour", "5"), "5%/12h"),
        (("every", "2", "week", "20"), "20%/336h"),
    ],
)
def test_the_parts_of_a_late_penalty(cells: tuple[str, ...], typed: str) -> None:
    rows = late_penalties.ROWS
    assert (rows.write([cells]), rows.read(typed)) == (typed, [cells])
    assert as_typed(Arg("late", "", input=LATE_PENALTY.input), sent_word([list(cells)])) == typed


async def test_criteria_with_separators_are_stored_and_graded(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    task = {"title": "Essay", "points": "20", "due": DUE, "instructions": "Write."}
    wrong = [["a, b", "x"], ["A b", "1"], ["", "1"]]
    asked = await send(grace, await grace.say("/newassignment"), **task, rubric=wrong)
    assert rows_of(asked, "rubric") == wrong
    assert rows_of(asked, "rubric", "errors") == [
        ["", "“x” is not a whole number."],
        ["An earlier row has this too.", ""],
        ["This is required.", ""],
    ]
    assert "Published" in text_of(await send(grace, asked, **task, rubric=RUBRIC))
    assert rows_of(await grace.say("/changeassignment A1"), "rubric") == RUBRIC
    await grace.say("/cancel")
    for student in (ada, await room.open("linus")):
        await student.say("/submit A1 Four.")
        await student.press("Hand in")
    assert "18 / 20" in text_of(await grace.say(r'/grade S1 "style 2 tests:11,part 1 \"proof\":7"'))
    await grace.say("/gradenext A1")
    card = text_of(await grace.say('-2 Part 1: "proof": no base case'))
    assert "18 / 20" in card and '"proof": "proof"' not in card


async def test_the_classroom_rejects_a_group_at_its_row(room) -> None:
    grace = await with_assignment(room)
    groups = [["Later; 2", "60", "A1", "", ""], ['"Sums" 1: A1', "40", "A1", "1", ""]]
    asked = await send(grace, await grace.say("/weights"), groups=groups)
    assert rows_of(asked, "groups") == groups
    assert [*map(bool, rows_of(asked, "groups", "error"))] == [False, True]
    groups[0][2] = ""
    await send(grace, asked, groups=groups)
    await grace.press("Confirm")
    assert rows_of(await grace.say("/weights"), "groups") == groups


async def test_the_rows_are_all_teams_and_undo_no_unseen_change(room) -> None:
    grace, alan = await with_assignment(room), await room.open("alan")
    form = await send(grace, await grace.say("/setteams"), assignment="A1")
    assert not (column(form, "error") or form_of(form)["error"])
    await alan.say("/setteams A1 linus edsger")
    await alan.press("Confirm")
    form = await send(grace, form, assignment="A1", all=[["ada linus"]])
    assert "edsger linus" in column(form, "error")["all"]
    for values, stored in (
        ({"all": [["ada linus"]], "size": "3"}, [["ada linus"]]),
        ({"size": "1"}, [["ada linus"]]),
        ({"all": [["ada edsger linus"]]}, [["ada edsger linus"]]),
        ({"all": [["ada edsger"]]}, [["ada edsger"]]),
        ({"all": column(form, "none")["all"]}, []),
    ):
        await send(grace, form, assignment="A1", **values)
        await grace.press("Confirm")
        form = await grace.say("/setteams A1")
        assert rows_of(form, "all") == stored


async def test_the_other_values_with_a_syntax_have_rows(room) -> None:
    grace = await with_assignment(room)
    for line, others, rows in (
        (
            "/settings",
            {},
            {"mute": [["materials grades"]], "quiet": [["22:00", "07:00"]], "digest": [["18:00"]]},
        ),
        ("/tests A1 set", {"assignment": "A1"}, {"hand_in": [["my file.c"]]}),
        ("/newquiz", {}, {"only": [["11", "20"]]}),
        ("/letters", {}, {"scale": [["1,3; good", "89.5"], ["5", "0"]]}),
    ):
        reply = await send(grace, await grace.say(line), **others, **rows)
        assert {name: rows_of(reply, name) for name in rows} == rows
        await grace.say("/cancel")
    await send(grace, await grace.say("/sections"), section="Lab 2", add=[["ada linus"]])
    await send(grace, await grace.say("/sections Lab 2"), section="Lab 2", remove=[["ada"]])
    assert "1 student" in text_of(await grace.say("/sections"))


async def test_malformed_values_are_refused(room) -> None:
    grace = await room.open("grace")
    form = await grace.say("/letters")
    for values in ({"scale": 1}, {"scale": [[1]]}, {"scale": ["A"]}, {"other": "A"}):
        with pytest.raises(Refused):
            await send(grace, form, **values)
    form = await send(grace, form, scale=[[f"L{at}", str(at)] for at in range(101)])
    assert "the limit is 100" in column(form, "error")["scale"]


def test_a_criterion_keeps_the_quotes_that_releases_have_stored() -> None:
    read = rubric('"Why":1, "a" or "b":2, "Part 1: proof":3')
    assert [each.criterion for each in read] == ['"Why"', '"a" or "b"', "Part 1: proof"]
    assert rubric(rubric_text(read)) == read
