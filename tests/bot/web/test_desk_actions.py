"""The actions of the desk. Each is sent twice, as after a lost response."""

import io
import json
import zipfile
from uuid import uuid4

import pytest
import pytest_asyncio

from bot.client import Grade, NewRegrade, Regrade, RubricLine
from tests.bot.web.client import Json, Page, text_of
from tests.bot.web.documents import Course
from tests.bot.web.room import Room, set_assignment
from tests.bot.work_to_grade import hand_in, points
from tests.world import sign_in

pytestmark = pytest.mark.slow

NO_PROOF = {"words": "No proof.", "points": -300}


class Desk:
    def __init__(self, page: Page, work: Json) -> None:
        self.page, self.work = page, work
        self.previous: Json | None = None

    @classmethod
    async def open(cls, page: Page) -> Desk:
        return cls(page, (await page.act("open_pile", {"assignment": "A1"}))["result"]["desk"]["work"])

    async def take(self, name: str, effects: str = "0", **data: object) -> Json:
        request, id_ = {"piece": self.work["piece"], **data}, str(uuid4())
        first, again = [await self.page.act(name, request, id=id_, effects=effects) for _ in range(2)]
        assert first == again
        if desk := (first.get("result") or {}).get("desk"):
            self.work, self.previous = desk["work"], desk["previousPiece"]
        return first

    async def save(self, name: str = "save_piece", **data: object) -> Json:
        return await self.take(name, earned=self.work["earned"], shown=self.work["shown"], **data)

    async def go_back(self) -> None:
        await self.take("open_piece", piece=self.previous)


@pytest_asyncio.fixture
async def desk(room: Room) -> Desk:
    """Ada's essay is open, and has one deduction."""
    page = await room.open("grace")
    await set_assignment(page)
    await hand_in(room.classroom.client)
    desk = await Desk.open(page)
    await desk.take("write_comment", wording=NO_PROOF, places=[{"firstLine": 1}])
    return desk


async def test_a_save_behind_other_steps_needs_the_marks_that_the_card_showed(room: Room, desk: Desk) -> None:
    outdated = {"earned": desk.work["earned"], "shown": desk.work["shown"]}
    await desk.take("adjust_points", points=800, isTotal=True)
    await desk.take("set_feedback", words="Good.", replaces=[""])
    seen = {
        "maximum": 1000,
        "adjustment": 100,
        "feedback": "Good.",
        "comments": [NO_PROOF],
        "members": ["S1"],
    }
    others = (
        {"maximum": 2000},
        {"adjustment": 0},
        {"feedback": ""},
        {"members": ["S1", "S2"]},
        {"comments": [NO_PROOF | {"points": -200}]},
    )
    for expected in (None, *(seen | each for each in others)):
        assert "have changed" in (await desk.take("save_piece", **outdated, expected=expected))["refusal"]
    assert await points(room.classroom.client) == {}
    await desk.take("save_piece", **outdated, expected=seen)
    assert (desk.work["submission"], await points(room.classroom.client)) == ("S2", {"ada": 8})


async def test_reading_ahead_claims_nothing_and_hides_names(room: Room, desk: Desk) -> None:
    await desk.take("open_piece", hidesNames=True)
    request = {"piece": {"submissionId": desk.work["nextSubmission"]}, "followsUngraded": True}
    ahead = await desk.page.act("piece_ahead", request)
    assert ahead["result"]["desk"]["title"] == "Essay, Submission 2"
    alan = await Desk.open(await room.open("alan"))
    assert alan.work["submission"] == "S3"
    await alan.save()
    taken = await desk.page.act("piece_ahead", request)
    assert (alan.work["submission"], taken["reason"]) == ("S2", "PIECE_CLAIMED")
    assert "linus" not in json.dumps([ahead, taken]).lower()


async def test_a_comment_changes_in_other_grades_only_after_a_question(room: Room, desk: Desk) -> None:
    await desk.save()
    outcome = await desk.take("write_comment", wording=NO_PROOF | {"points": -100})
    for _ in range(2):
        assert await points(room.classroom.client) == {"ada": 7}
        outcome = await desk.take("write_comment", **outcome["result"]["choices"][0]["request"])
    await desk.take("write_comment", wording={"words": "Wrong.", "points": -500})
    for name, data, before, after in (
        ("reword_comment", {"id": "C1", "wording": {"words": "Why?", "points": -200}}, 9, 8),
        ("delete_comment", {"id": "C1", "mergeInto": "C2"}, 8, 5),
        ("delete_comment", {"id": "C2"}, 5, 10),
    ):
        question = (await desk.take(name, **data))["question"]
        assert "Ada" in text_of(question)
        assert await points(room.classroom.client) == {"ada": before}
        await desk.take(name, question["effects"], **data)
        assert await points(room.classroom.client) == {"ada": after}


async def test_a_regrade_is_answered_once_and_only_if_all_its_messages_were_seen(
    room: Room, desk: Desk
) -> None:
    await desk.save()
    await desk.page.say("/release S1")
    ada = room.classroom.client.as_user(await sign_in(room.classroom.client, "ada"))
    for text in ("It is in line 1.", "Or line 2."):
        await ada.post(uuid4().hex, NewRegrade(assignment_id="A1", reason=text))
    await desk.take("open_piece", piece={"submissionId": "S1"})
    await desk.take("take_back_comment", id="C1")
    assert "has changed" in (await desk.save("answer_regrade", answer="Right.", messagesRead=1))["refusal"]
    assert (await ada.get(Grade, "S1")).points == 7
    await desk.save("answer_regrade", answer="Right.", messagesRead=2)
    request = await ada.get(Regrade, "R1")
    assert ((await ada.get(Grade, "S1")).points, request.resolved, len(request.messages)) == (10, True, 3)


async def test_hidden_names_are_in_no_receipt_or_question(desk: Desk) -> None:
    await desk.take("open_piece", hidesNames=True)
    shown = json.dumps([await desk.save(), await desk.take("delete_comment", id="C1")])
    assert "Student: 7" in shown
    assert "Ada" not in shown


async def listed(page: Page, part: str = "") -> list[tuple[str, str, str]]:
    entries = (await page.act("desk_list", {"assignment": "A1", "part": part}))["result"]["entries"]
    return [(each["label"], each["state"], each["points"]) for each in entries]


async def test_the_list_has_a_team_once_and_follows_the_part_and_hidden_names(room: Room) -> None:
    course, page = Course(room.classroom.client), await room.open("grace")
    rubric = (RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12))
    await course.assign(rubric=rubric)
    await page.say("/setteams A1 ada edsger")
    await page.press("Confirm")
    await course.hand_in("linus", "A1", {}, "Alone.")
    assert [each[1] for each in await listed(page)] == ["Not handed in", "Not handed in", "To grade"]
    await course.hand_in("edsger", "A1", {}, "Together.")
    desk = await Desk.open(page)
    await desk.take("open_piece", piece={"submissionId": "S2", "part": "proof"})
    await desk.save()
    assert await listed(page) == [("Ada and Edsger", "To grade", ""), ("Linus", "To grade", "")]
    await desk.take("open_piece", hidesNames=True)
    assert await listed(page, "proof") == [
        ("Submission 1", "To grade", ""),
        ("Submission 2", "Graded", "12 / 12"),
    ]


async def test_a_pile_is_graded_without_a_message(room: Room, desk: Desk) -> None:
    await desk.page.load()
    last = desk.page.last
    assert (await desk.save())["result"]["note"] == "Graded Ada · Essay: 7 / 10"
    await desk.take("give_comment", id="C1")
    await desk.save()
    end = (await desk.save())["result"]["desk"]
    assert (end["work"], end["buttons"][0]["label"]) == (None, "Release 3 grades of Essay")
    assert await points(room.classroom.client) == {"ada": 7, "linus": 7, "edsger": 10}
    await desk.page.load()
    assert desk.page.last == last


async def test_an_unknown_comment_and_too_large_a_deduction_are_refused(desk: Desk) -> None:
    assert (await desk.take("give_comment", id="C9"))["refusal"]
    assert (await desk.take("write_comment", wording={"words": "Why?", "points": -1100}))["refusal"]


@pytest.mark.parametrize(("choices", "ada", "linus"), [([0, 0], 9, 9), ([1], 7, 9), ([2], 7, 7)])
async def test_the_same_words_at_another_price_need_a_decision(
    room: Room, desk: Desk, choices: list[int], ada: int, linus: int
) -> None:
    await desk.save()
    await desk.take("give_comment", id="C1")
    wording = {"words": "no  proof.", "points": -100}
    outcome = await desk.take("write_comment", wording=wording, places=[{"firstLine": 1}])
    for choice in choices:
        assert await points(room.classroom.client) == {"ada": 7}
        outcome = await desk.take("write_comment", **outcome["result"]["choices"][choice]["request"])
    assert [len(each["places"]) for each in desk.work["comments"] if each["isChosen"]] == [1]
    await desk.save()
    assert await points(room.classroom.client) == {"ada": ada, "linus": linus}
    assert len(desk.work["comments"]) == 1


async def test_going_back_finds_the_marks_and_never_replaces_an_unseen_grade(room: Room, desk: Desk) -> None:
    await desk.save()
    elegant = {"words": "Elegant.", "points": 100}
    await desk.take("write_comment", wording=elegant, decision="here", places=[{"firstLine": 1}])
    await desk.take("leave_piece", skips=True)
    await desk.go_back()
    mark, neat = desk.work["comments"][-1], {"words": "Neat.", "points": 200}
    await desk.take("give_comment", id=mark["id"], removedPlace=mark["places"][0]["place"], wording=neat)
    assert (desk.work["submission"], desk.work["earned"]) == ("S2", 1200)
    assert desk.work["comments"][-1]["places"] == []
    await desk.go_back()
    assert (desk.work["submission"], desk.work["earned"], desk.previous) == ("S1", 700, None)
    await desk.take("adjust_points", points=100)
    await (await room.open("alan")).say("/grade S1 2 replaces=v1")
    assert (await desk.save())["refusal"]
    assert await points(room.classroom.client) == {"ada": 2}
    await desk.take("adjust_points", points=0)
    await desk.save()
    assert await points(room.classroom.client) == {"ada": 7}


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
        "submission=S3 comment=Slow points=-2",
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
    ("action", "data", "release"),
    [
        ("take_back_comment", {"id": "C1"}, "A1"),
        ("adjust_points", {"points": -100}, "A1 count=1"),
        ("set_feedback", {"words": "Good.", "replaces": [""]}, "S1"),
    ],
)
async def test_a_release_asks_before_it_leaves_out_unsaved_changes(
    room: Room, desk: Desk, action: str, data: Json, release: str
) -> None:
    await desk.save()
    await desk.go_back()
    await desk.take(action, **data)
    alan = await room.open("alan")
    assert "Ada has unsaved changes" in text_of(await alan.say(f"/release {release}"))
    assert "Released" in text_of(await alan.press("Release"))
    await desk.save()
    card = text_of(await alan.say("/release A1"))
    assert "Release 1 grade" in card
    assert "unsaved" not in card


async def test_a_release_names_unsaved_changes_to_a_released_grade(room: Room, desk: Desk) -> None:
    alan = await room.open("alan")
    await desk.save()
    await alan.say("/release S1")
    await desk.go_back()
    await desk.take("adjust_points", points=-100)
    assert "nothing was released\nThe grade of Ada has unsaved" in text_of(await alan.say("/release A1"))
    await alan.say("/grade A1 linus 5")
    assert "Ada has unsaved changes" in text_of(await alan.say("/release A1 count=1"))
    assert "Released 1 grade" in text_of(await alan.press("Release"))


async def test_typed_feedback_keeps_that_from_a_desk_until_its_card_has_shown_it(
    room: Room, desk: Desk
) -> None:
    phone = await room.open("grace")
    await phone.say("/gradenext A1")
    await desk.take("set_feedback", words="Desk.", replaces=[""])
    for typed, stored in ("Phone.", "Desk.\nPhone."), ("Both.", "Both."), ("", ""):
        await phone.say(f"feedback: {typed}")
        await desk.take("open_piece")
        assert desk.work["ownFeedback"] == stored


async def test_a_refusal_names_the_field_as_the_desk_shows_it(room: Room) -> None:
    course = Course(room.classroom.client)
    rubric = (RubricLine(criterion="Part 1.a", points=8), RubricLine(criterion="proof", points=12))
    await course.hand_in("ada", await course.assign(rubric=rubric), {}, "Herons fly.")
    desk = await Desk.open(await room.open("grace"))
    await desk.take("adjust_points", points=500, part="proof")
    too_much = {"words": "Gap.", "points": -900, "criterion": "Part 1.a"}

    refusals = [
        await desk.take("adjust_points", points=900, part="Part 1.a"),
        await desk.take("adjust_points", points=5000, isTotal=True),
        await desk.take("adjust_points", points=-1450, isBesideParts=True),
        await desk.take("write_comment", wording=too_much),
        await desk.take("write_comment", wording={"words": "Long. " * 400, "points": 0}),
    ]

    assert [each["refusal"] for each in refusals] == [
        "Part 1.a: must be 0 to 8, you sent 9",
        "Points: 50 is too high.",
        "Adjustment: -14.5 is too low.",
        "Part 1.a: must be 0.01 to 8, you sent 9",
        "Comment: must be at most 1,000 characters, you sent 2,400",
    ]
