"""A line belongs to what its tab showed when it was begun. Messages without a view stand for another tab."""

from uuid import uuid4

import pytest
import pytest_asyncio

from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.room import Room, set_assignment
from tests.bot.work_to_grade import hand_in, points

pytestmark = pytest.mark.slow

HELD = "I have not used"
NEW_CARD = "This is new since you wrote that"
AS_NEW = "Use it as a new message"


class Writer:
    """A tab in which all lines are begun now."""

    def __init__(self, page: Page) -> None:
        self._page, self._began, self._ids = page, page.chat["moment"], list[str]()

    async def send(self, text: str, *, at_once: bool = False, **fields: object) -> Json:
        """`at_once`: before the tab has shown anything else."""
        sent = self._began if at_once else self._page.chat["moment"]
        view = {"began": self._began, "sent": sent, "before": [*self._ids]}
        self._ids.append(str(uuid4()))
        return await self._page.say(text, id=self._ids[-1], view=view, **fields)


def labels(message: Json) -> list[str]:
    return [each["label"] for each in buttons_of(message)]


@pytest_asyncio.fixture
async def grace(room: Room) -> Page:
    page = await room.open("grace")
    await set_assignment(page)
    await hand_in(room.classroom.client)
    return page


@pytest.mark.parametrize(
    ("seen", "other_tab", "choices", "graded"),
    [
        ("/gradenext A1", "skip", ["For Ada · Essay", "For Linus · Essay"], "ada"),
        ("/gradenext A1", "stop", ["For Ada · Essay", AS_NEW], "ada"),
        ("/gradenext A1", "/grade A1 linus", ["For Ada · Essay", "For Linus · Essay"], "ada"),
        ("/gradenext A1", "/announce", ["For Ada · Essay", "Announcement"], "ada"),
        ("/grade S1", "/grade S2", ["For Linus · Essay"], "linus"),
        ("/grade S2", "/gradenext A1", ["For Ada · Essay"], "ada"),
        ("/whoami", "/gradenext A1", [AS_NEW, "For Ada · Essay"], ""),
    ],
)
async def test_a_grade_reaches_only_the_student_whom_its_writer_chooses(
    room: Room, grace: Page, seen: str, other_tab: str, choices: list[str], graded: str
) -> None:
    await grace.say(seen)
    writer = Writer(grace)
    await grace.say(other_tab)
    await room.restart()
    assert labels(await writer.send("7 Well done.")) == choices
    assert await points(room.classroom.client) == {}
    assert "7 Well done." in grace.texts
    await grace.press(choices[0])
    assert await points(room.classroom.client) == ({graded: 7} if graded else {})


async def test_the_button_of_a_held_line_keeps_its_student_and_works_once(room: Room, grace: Page) -> None:
    await grace.say("/gradenext A1")
    writer = Writer(grace)
    await grace.say("skip")
    for_ada, _for_linus = buttons_of(await writer.send("7"))
    await grace.say("skip")
    await grace.press("For Linus")
    await grace.post(press=for_ada["data"])
    assert await points(room.classroom.client) == {"linus": 7}


async def test_what_leaves_the_student_the_same_raises_no_question(room: Room, grace: Page) -> None:
    await grace.say("/gradenext A1")
    writer = Writer(grace)
    await writer.send("-1 Say why.")
    for line in ("3 tests fail", "/pending", "/grade S2", "5", "/gradenext A1"):
        await grace.say(line)
    await writer.send("7")
    assert await points(room.classroom.client) == {"ada": 7, "linus": 5}


async def test_a_fast_typist_is_not_asked(room: Room, grace: Page) -> None:
    writer = Writer(grace)
    for line in ("/grade", "S3", "5", "/announce", "No lab.", "yes"):
        await writer.send(line, at_once=True)
    await grace.shows("Sent announcement")
    for line in ("/gradenext A1", "7"):
        await writer.send(line)
    writer = Writer(grace)
    for line in ("-1 Say why.", "8"):
        await writer.send(line, at_once=True)
    assert await points(room.classroom.client) == {"ada": 7, "linus": 8, "edsger": 5}


@pytest.mark.parametrize("line", ["8", "8/10: I meant eight.", "8 tests pass"])
async def test_a_grade_that_was_begun_before_its_piece_appeared_names_the_student_first(
    room: Room, grace: Page, line: str
) -> None:
    await grace.say("/gradenext A1")
    writer = Writer(grace)
    await writer.send("7")
    assert "Linus · Essay" in text_of(await writer.send(line))
    assert await points(room.classroom.client) == {"ada": 7}
    await room.restart()
    await grace.press("Give 8 / 10")
    assert await points(room.classroom.client) == {"ada": 7, "linus": 8}


@pytest.mark.parametrize("is_same_browser", [False, True])
async def test_a_typed_grade_includes_no_unseen_comment(
    room: Room, grace: Page, is_same_browser: bool
) -> None:
    other, phone = grace if is_same_browser else await room.open("grace"), await room.open("grace")
    for page in (phone, other, grace):
        await page.say("/gradenext A1")
    writer = Writer(grace)
    await other.say("-1 Say why.")
    assert "Say why." in text_of(await writer.send("7 Well done."))
    await phone.say("-1 Too long.")
    assert "Too long." in text_of(await grace.press("Give 7 / 10"))
    assert await points(room.classroom.client) == {}
    await grace.press("Give 7 / 10")
    assert await points(room.classroom.client) == {"ada": 7}


async def test_a_held_line_outlasts_its_buttons(room: Room, grace: Page) -> None:
    await grace.say("/gradenext A1")
    writer, line = Writer(grace), "7/10:" + " The proof is missing." * 20
    await grace.say("skip")
    for_ada, _for_linus = buttons_of(await writer.send(line))
    await room.restart()
    await grace.post(press=for_ada["data"])
    await grace.say("/whoami")
    assert line in grace.texts
    assert await points(room.classroom.client) == {}


@pytest.mark.parametrize(("first", "graded"), [("7", {"ada": 7}), ("/grade S99", {})])
async def test_a_line_that_was_sent_ahead_grades_nobody_by_surprise(
    room: Room, grace: Page, first: str, graded: dict[str, int]
) -> None:
    await grace.say("/gradenext A1")
    writer = Writer(grace)
    await writer.send(first, at_once=True)
    assert HELD in text_of(await writer.send("8", at_once=True))
    assert await points(room.classroom.client) == graded


async def test_a_yes_confirms_no_other_card(grace: Page) -> None:
    await grace.say("/announce No lab.")
    writer = Writer(grace)
    await grace.say("/announce No exam.")
    assert NEW_CARD in text_of(await writer.send("yes"))
    assert "Sent announcement" in text_of(await Writer(grace).send("yes"))


async def test_a_second_yes_does_not_confirm_the_card_that_the_first_has_renewed(
    room: Room, grace: Page
) -> None:
    await grace.say("/grade S1 7")
    await grace.say("/release A1")
    await (await room.open("alan")).say("/grade S2 3")
    writer = Writer(grace)
    assert (await writer.send("yes"))["kind"] == "refusal"
    assert NEW_CARD in text_of(await writer.send("yes"))
    assert (await Writer(grace).send("yes"))["kind"] == "saved"


async def test_a_draft_that_has_changed_in_place_takes_a_paragraph_but_no_yes(
    room: Room, grace: Page
) -> None:
    ada = await room.open("ada")
    await ada.say("/submit A1 My text.", files=[await ada.upload("a.txt", b"a")])
    writer = Writer(ada)
    await ada.press("Remove a.txt")
    assert NEW_CARD in text_of(await writer.send("yes"))
    assert "Hand in" in labels(await writer.send("A majority is more than half of the servers."))


async def test_a_file_reaches_the_draft_that_it_was_attached_for(room: Room, grace: Page) -> None:
    await set_assignment(grace, "Proof")
    ada = await room.open("ada")
    await ada.say("/submit A1 My text.")
    writer = Writer(ada)
    await ada.say("/submit A2")
    held = await writer.send("", files=[await ada.upload("a.txt", b"a")])
    assert labels(held) == ["Your work for Essay", "Your work for Proof"]
    card = text_of(await ada.press("Your work for Essay"))
    assert all(words in card for words in ("Essay", "a.txt", "My text."))


@pytest.mark.parametrize(("line", "button"), [("5", "Change the grade of Ada"), ("skip", "Open Ada · Essay")])
async def test_back_leads_to_the_piece_before(room: Room, grace: Page, line: str, button: str) -> None:
    await grace.say("/gradenext A1")
    await grace.say(line)
    assert labels(await grace.say("back")) == [button]
    await grace.press(button)
    await grace.say("7")
    assert await points(room.classroom.client) == {"ada": 7}


@pytest.mark.parametrize(
    ("seen", "other_tab"), [("/quiz Why", "/submit A1"), ("/quiz Why", "/cancel"), ("/whoami", "/quiz Why")]
)
async def test_an_essay_waits_for_no_button(room: Room, grace: Page, seen: str, other_tab: str) -> None:
    await grace.say("/newquiz Why +7d\nWhy a majority?\n[essay]")
    await grace.press("Confirm")
    ada = await room.open("ada")
    await ada.say(seen)
    writer = Writer(ada)
    await ada.say(other_tab)
    assert "I have your answer to question 1" in text_of(await writer.send("Any two majorities overlap."))


@pytest.mark.parametrize(
    ("command", "name", "days"),
    [
        ("/gradenext A1", "Grade for Ada · Essay", 0),
        ("/grade S1", "Grade for Ada · Essay", 0),
        ("/announce", "Announcement", 0.01),
    ],
)
async def test_a_line_from_a_tab_that_has_left_the_recipient_is_a_new_message(
    room: Room, grace: Page, command: str, name: str, days: float
) -> None:
    await grace.say(command)
    recipient, moment = grace.chat["recipient"], grace.chat["moment"]
    assert recipient["name"] == name
    await room.pass_days(days)
    reply = await grace.say(
        "7 Well done.", view={"began": moment, "sent": moment, "left": recipient["showing"]}
    )
    assert "expired" not in text_of(reply)
    assert await points(room.classroom.client) == {}
