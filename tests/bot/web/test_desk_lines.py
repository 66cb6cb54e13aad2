"""The lines that the desk of 0.6.0 sends, and their results."""

import io
import json
import zipfile
from uuid import uuid4

import pytest
import pytest_asyncio

from bot.client import Grade, NewRegrade, Regrade
from bot.core.parsing.parser import quote
from tests.bot.web.client import Json, Page, text_of
from tests.bot.web.room import Room, set_assignment
from tests.bot.work_to_grade import hand_in, points
from tests.world import sign_in

pytestmark = pytest.mark.slow


class Desk:
    def __init__(self, page: Page, message: Json) -> None:
        self.page, self._message = page, message["id"]
        (self.state,) = message["blocks"]

    @classmethod
    async def open(cls, page: Page, line: str = "/gradenext A1") -> Desk:
        return cls(page, await page.say(line, blocks=True))

    @property
    def work(self) -> Json:
        return self.state["work"]

    async def send_line(self, line: str) -> Json:
        body = {"id": uuid4().hex, "owner": self.page.chat["owner"], "line": line, "pressedOn": self._message}
        result = (await self.page.request("POST", "api/messages", json=body | {"blocks": True}))["result"]
        self.state = (result and result["desk"]) or self.state
        return result

    async def send(self, call: str = "", **options: str) -> Json:
        words = [*(call or self.work["call"]).split(":"), *(f"{k}={quote(v)}" for k, v in options.items())]
        return await self.send_line("/" + " ".join(words))

    @property
    def saving(self) -> str:
        return f"{self.work['call']}:{self.work['save']}"


@pytest_asyncio.fixture
async def desk(room: Room) -> Desk:
    page = await room.open("grace")
    await set_assignment(page)
    await hand_in(room.classroom.client)
    return await Desk.open(page)


async def test_a_pile_is_graded_without_a_message_and_a_repeated_save_counts_once(
    room: Room, desk: Desk
) -> None:
    assert desk.state["title"] == "Ada · Essay"
    await desk.send(comment='3 "tests" fail -1 save=2', points="-2")
    assert [(each["words"], each["points"]) for each in desk.work["comments"]] == [
        ('3 "tests" fail -1 save=2', -200)
    ]
    for line in [desk.saving] * 2:
        result = await desk.send(line)
        assert (result["note"], desk.state["title"]) == ("Graded Ada · Essay: 8 / 10", "Linus · Essay")
    await desk.send(add="C1")
    await desk.send(desk.saving)
    await desk.send(desk.saving)
    assert (desk.work, desk.state["buttons"][0]["label"]) == (None, "Release 3 grades of Essay")
    assert await points(room.classroom.client) == {"ada": 8, "linus": 8, "edsger": 10}
    await desk.page.load()
    assert text_of(desk.page.last).startswith("Ada · Essay")


async def test_a_save_is_refused_in_place_if_it_has_unseen_words(room: Room, desk: Desk) -> None:
    seen = desk.saving
    await desk.send(comment="From another tab.")
    assert "have changed" in (await desk.send(seen))["refusal"]
    for wrong in (
        {"comment": "Why?", "points": "-11"},
        {"add": "C9"},
        {"add": "C1", "save": "10"},
        {"at": "page 1"},
    ):
        assert (await desk.send(**wrong))["refusal"]
    assert await points(room.classroom.client) == {}


async def graded_with_deduction(desk: Desk) -> None:
    await desk.send(comment="No base case.", points="-3")
    assert (await desk.send(desk.saving))["refusal"] == ""


@pytest.mark.parametrize(("choices", "ada", "linus"), [([0, 0], 9, 9), ([1], 7, 9), ([2], 7, 7)])
async def test_the_same_words_at_another_price_need_a_decision(
    room: Room, desk: Desk, choices: list[int], ada: int, linus: int
) -> None:
    await graded_with_deduction(desk)
    await desk.send(add="C1")
    result = await desk.send(comment="no base  case.", points="-1", at="text:1")
    for choice in choices:
        assert await points(room.classroom.client) == {"ada": 7}
        result = await desk.send_line(result["choices"][choice]["line"])
    assert [len(each["places"]) for each in desk.work["comments"] if each["isChosen"]] == [1]
    await desk.send(desk.saving)
    assert await points(room.classroom.client) == {"ada": ada, "linus": linus}
    assert len(desk.work["comments"]) == 1


async def test_going_back_finds_the_marks_and_never_replaces_an_unseen_grade(room: Room, desk: Desk) -> None:
    await graded_with_deduction(desk)
    await desk.send(comment="Elegant.", points="+1", only_here="yes", at="text:1")
    await desk.send(then="skip")
    await desk.send(desk.state["previous"])
    mark = desk.work["comments"][-1]
    await desk.send(add=mark["id"], not_at=mark["places"][0]["at"], comment="Neat.", points="+2")
    assert (desk.work["submission"], desk.work["earned"], desk.work["comments"][-1]["places"]) == (
        "S2",
        1200,
        [],
    )
    await desk.send(desk.state["previous"])
    assert (desk.work["submission"], desk.work["earned"], desk.state["previous"]) == ("S1", 700, "")
    await desk.send(adjust="+1")
    await (await room.open("alan")).say("/grade S1 2 replaces=v1")
    assert (await desk.send(desk.saving))["refusal"]
    assert await points(room.classroom.client) == {"ada": 2}
    await desk.send(adjust="0")
    await desk.send(desk.saving)
    assert await points(room.classroom.client) == {"ada": 7}


async def test_one_line_settles_a_regrade_whose_messages_were_all_seen(room: Room, desk: Desk) -> None:
    await graded_with_deduction(desk)
    await desk.page.say("/release S1")
    ada = room.classroom.client.as_user(await sign_in(room.classroom.client, "ada"))
    await ada.post(uuid4().hex, NewRegrade(assignment_id="A1", reason="It is in line 1.", mark_id="C1"))
    desk = await Desk.open(desk.page, "/gradenext request=R1")
    assert [each["markId"] for each in desk.work["regrade"]["messages"]] == ["C1"]
    await desk.send(remove="C1")
    await ada.post(uuid4().hex, NewRegrade(assignment_id="A1", reason="Or line 2."))
    assert (await desk.send(desk.saving, answer="Right."))["refusal"]
    assert (await ada.get(Grade, "S1")).points == 7
    await desk.send(desk.saving, answer="Right.")
    request = await ada.get(Regrade, "R1")
    assert ((await ada.get(Grade, "S1")).points, request.resolved, request.messages[-1].text) == (
        10,
        True,
        "Right.",
    )


@pytest.mark.parametrize("blocks", [True, False])
async def test_hidden_names_are_in_no_reply(room: Room, blocks: bool) -> None:
    grace, archive = await room.open("grace"), io.BytesIO()
    await set_assignment(grace)
    await grace.say("/grade A1 linus excused")
    with zipfile.ZipFile(archive, "w") as packed:
        packed.writestr("Linus_hw/sort.py", "x = 1\n")
        packed.writestr("bylinus.py", "y = 2\n")
    for name, content in ("linus", archive.getvalue()), ("edsger", b""):
        page = await room.open(name)
        files = [await page.upload(f"{name}.py", b"print(1)\n" * 50)]
        files += [await page.upload(f"{name}.zip", content)] if content else []
        await page.say("/submit A1", files=files)
        await page.press("Hand in")
    await grace.load()
    before = set(grace.messages)
    for line in (
        "A1 names=hidden",
        "submission=S2 comment=Slow points=-1 at=file1.py:1" if blocks else "submission=S2 sort.py:1 -1 Slow",
        "submission=S2 save=9",
        "submission=S2 save=9",
        "submission=S3 back",
        "submission=S3 comment=Slow points=-2 same=all",
    ):
        await grace.say(f"/gradenext {line}", blocks=blocks)
    replies = [
        each for id_, each in grace.messages.items() if id_ not in before and each["kind"] != "notification"
    ]
    shown = json.dumps(replies).lower()
    assert all(
        words in shown for words in ("same file is in submission 3", ".py, line 1", "was excused", "9 / 10")
    )
    assert "linus" not in shown
    assert "edsger" not in shown


@pytest.mark.parametrize(
    ("change", "release"),
    [({"remove": "C1"}, "A1"), ({"adjust": "-1"}, "A1 count=1"), ({"feedback": "Good."}, "S1")],
)
async def test_a_release_asks_before_it_leaves_out_unsaved_changes(
    room: Room, desk: Desk, change: dict[str, str], release: str
) -> None:
    await desk.send(comment="No proof.", points="-2")
    await desk.send(desk.saving)
    await desk.send(desk.state["previous"])
    await desk.send(**change)
    alan = await room.open("alan")
    assert "Ada has unsaved changes" in text_of(await alan.say(f"/release {release}"))
    assert "Released" in text_of(await alan.press("Release"))
    await desk.send(desk.saving)
    card = text_of(await alan.say("/release A1"))
    assert "Release 1 grade" in card
    assert "unsaved" not in card


async def test_a_release_names_unsaved_changes_to_a_released_grade(room: Room, desk: Desk) -> None:
    alan = await room.open("alan")
    await desk.send(desk.saving)
    await alan.say("/release S1")
    await desk.send(desk.state["previous"])
    await desk.send(adjust="-1")
    assert "nothing was released\nThe grade of Ada has unsaved" in text_of(await alan.say("/release A1"))
    await alan.say("/grade A1 linus 5")
    assert "Ada has unsaved changes" in text_of(await alan.say("/release A1 count=1"))
    assert "Released 1 grade" in text_of(await alan.press("Release"))


async def test_typed_feedback_keeps_that_from_a_desk_until_its_card_has_shown_it(
    room: Room, desk: Desk
) -> None:
    phone = await room.open("grace")
    await phone.say("/gradenext A1")
    await desk.send(feedback="Desk.")
    for typed, stored in ("Phone.", "Desk.\nPhone."), ("Both.", "Both."), ("", ""):
        await phone.say(f"feedback: {typed}")
        await desk.send()
        assert desk.work["ownFeedback"] == stored
