"""Values that the tagger can easily overlook or mistake. Tests that use `say` give the tags."""

import pytest

from bot.understanding.tagger.model import Tagged
from bot.understanding.tags import Request, Span
from tests.understanding.course import Course, Person
from tests.understanding.marked import Say

pytestmark = pytest.mark.slow


@pytest.fixture
async def staff(course: Course) -> Person:
    return await course.sign_in("okonkwo")


def _words(person: Person) -> dict[str, str]:
    assert person.state.dialog
    return person.state.dialog.words


@pytest.mark.sweep
@pytest.mark.parametrize(
    "items",
    ["homeworks 2 and 3", "homework 2 and 3", "hw 1, 2 & 3"],
)
async def test_a_number_in_a_list_of_items_is_an_item(staff: Person, items: str) -> None:
    card = await staff.say(f"postpone {items} by two days")
    assert "A counter that counts once" in card
    assert "Five logs" in card
    assert "Points" not in card
    assert "Attempts" not in card


async def test_a_listed_item_that_is_missing_is_no_other_value(staff: Person) -> None:
    reply = await staff.say("postpone homeworks 2 and 8 by a day")
    assert "Points" not in reply
    assert "8" in reply


@pytest.mark.parametrize("rest", ["in homework 2", "for style", "to Carmen"])
async def test_further_points_of_a_grade_are_no_item(staff: Person, rest: str) -> None:
    reply = await staff.say(f"Bilal 12 in homework 1 and 3 {rest}")
    assert "Five logs" not in reply


async def test_a_number_with_its_unit_is_no_item(staff: Person, say: Say) -> None:
    await say(
        "changeassignment", "[points: 30] points for [assignment: homework 2] and [attempts: 3] attempts"
    )
    assert _words(staff).items() >= {"assignment": "A2", "attempts": "3"}.items()


@pytest.mark.parametrize(
    "marked",
    [
        "[absent: Bilal] overslept on October 29. Note him as absent",
        "yesterday's roll is wrong for [absent: Bilal], he was absent",
    ],
)
async def test_attendance_takes_a_day_without_a_tag(say: Say, marked: str) -> None:
    assert f"Day: {'29 Oct' if 'October' in marked else '2 Nov'}" in await say("takeattendance", marked)


@pytest.mark.parametrize(
    "marked",
    [
        "[absent: Bilal] is absent, he returns on Friday",
        "[absent: Bilal] wrote on October 27 that he missed October 29",
    ],
)
async def test_attendance_asks_for_a_doubtful_day(say: Say, marked: str) -> None:
    assert (await say("takeattendance", marked)).startswith("On which day?")
    assert "Day: 2 Nov" in await say("correction", "[day: yesterday]")


@pytest.mark.sweep
@pytest.mark.parametrize("greeting", ["Guten Morgen,", "guten Morgen", "Morgen!", "Morgen zusammen,"])
async def test_a_greeting_is_no_day(say: Say, greeting: str) -> None:
    assert "Day: 3 Nov" in await say("takeattendance", f"{greeting} [absent: Bilal] fehlt")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("clause", "attempts"),
    [
        ("with one attempt", "1"),
        ("3 attempts each", "3"),
        ("the last one had 3 attempts", None),
        ("but not with two attempts", None),
        ("one attempt was lost in the outage", None),
        ("with 2 attempts lost in the outage", None),
    ],
)
async def test_a_number_is_for_the_argument_that_its_noun_names(
    staff: Person, say: Say, clause: str, attempts: str | None
) -> None:
    await say("changeassignment", f"make [assignment: hw2] worth [points: 45] points, {clause}")
    assert _words(staff).get("attempts") == attempts


@pytest.mark.sweep
@pytest.mark.parametrize("clause", ["one absence", "with one absence allowed", "one absence is free"])
async def test_attendance_allows_an_absence_without_a_tag(staff: Person, say: Say, clause: str) -> None:
    await staff.say("/takeattendance absent=bilal rest=present")
    card = await say("gradeattendance", f"grade attendance, [points: 5] points, {clause}")
    assert "Absences allowed: 1" in card


async def test_the_lowest_score_of_a_group_is_dropped(staff: Person) -> None:
    await staff.say("/weights Homework 60: A1 A2 A3; Quizzes 40: A4 A5 others=none")
    await staff.say("yes")
    card = await staff.say("ignore the worst homework score")
    assert "without the lowest grade" in card


async def test_a_clause_that_the_request_uses_is_no_second_request(staff: Person) -> None:
    card = await staff.say(
        "Set up a lab, title Lab 7: Clocks, maximum 15 points, to be submitted by 20 November"
    )
    assert "Points: 15" in card
    assert "After this comes" not in card


@pytest.mark.parametrize(("share", "command"), [(0.4, "changeassignment"), (0.1, "extend")])
async def test_a_pronoun_for_nobody_is_the_assignment_of_a_close_rival(
    staff: Person, monkeypatch: pytest.MonkeyPatch, share: float, command: str
) -> None:
    text = "Leg ihn auf Freitag"
    ranked = [("extend", 0.5), ("changeassignment.due", share)]

    def spans(_tagged: Tagged, _request: Request, intent: str) -> list[Span]:
        return [Span("student=that" if intent == "extend" else "assignment=that", 4, 7), Span("due", 12, 19)]

    await staff.say("/assignments A3")
    monkeypatch.setattr(Tagged, "whole", lambda *_args: Request(0, len(text), ranked))
    monkeypatch.setattr(Tagged, "requests", lambda *_args: [])
    monkeypatch.setattr(Tagged, "spans", spans)
    await staff.say(text)
    assert staff.state.dialog
    assert staff.state.dialog.command == command


@pytest.mark.parametrize(("words", "former"), [("12 instead of", "14"), ("2 and not in room", "3.10")])
async def test_a_new_text_keeps_the_former_value_at_its_end(
    staff: Person, say: Say, words: str, former: str
) -> None:
    await say("announce", f"announce: [text: we meet in room {words}] [old: {former}].")
    assert _words(staff)["text"] == f"we meet in room {words} {former}."


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("marked", "time"),
    [
        ("send a digest every evening at [digest: 7]", "19:00"),
        ("a digest at [digest: 4:30] each afternoon please", "16:30"),
        ("a digest at [digest: 7] each morning", "07:00"),
        ("a digest at [digest: 18] each evening", "18:00"),
        ("I am busy in the evening, send a digest at [digest: 7]", "07:00"),
        ("send my digest at [digest: 8] instead of in the evening", "08:00"),
        ("a digest at [digest: 8] rather than in the evening", "08:00"),
        ("a digest every evening at [digest: 8] instead of in the morning", "20:00"),
        ("Zusammenfassung um [digest: 7 Uhr] statt abends", "07:00"),
    ],
)
async def test_an_hour_is_in_the_part_of_the_day_that_its_clause_names(
    say: Say, marked: str, time: str
) -> None:
    assert f"Daily digest: {time}" in await say("change_settings.digest", marked)
