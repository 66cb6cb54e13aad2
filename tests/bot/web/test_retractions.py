"""What is taken back leaves the history of each browser."""

import json

import pytest

from bot.client import LmsClient, Material
from bot.client.errors import exhausted
from lms_cluster.classroom.events import EVENTS
from protos import lms_pb2 as lms
from tests.bot.web.client import Page, text_of
from tests.bot.web.documents import Course
from tests.bot.web.retractions import (
    SCENES,
    SECRET,
    Stage,
    announcement,
    by_staff,
    carry_out,
    classmates_post,
    grade,
    material,
    move_into_scheduled_week,
    quiz,
    tutors_faq_entry,
    week,
    written_by,
)
from tests.bot.web.room import Room, announce, set_assignment

pytestmark = pytest.mark.slow

UNPUBLISH_N1 = {"items": [{"item_id": "N1", "state": "PUBLICATION_STATE_UNPUBLISHED"}]}


def shows(page: Page, word: str = SECRET) -> list[str]:
    """Returns the texts of the bot's messages that have the word in any field."""
    return [text_of(each) for each in page.messages.values() if not each["own"] and word in json.dumps(each)]


async def staged(room: Room) -> Stage:
    return Stage(room.classroom.client, await room.open("grace"), await room.open("ada"))


@pytest.mark.parametrize("name", SCENES)
async def test_it_leaves_an_open_page_a_closed_one_and_one_that_was_signed_out(room: Room, name: str) -> None:
    scene, stage = SCENES[name], await staged(room)
    is_open, is_closed, is_signed_out = [await room.open("ada") for _ in range(3)]
    await scene.show(stage)
    for page in (is_open, is_closed, is_signed_out):
        if scene.notifies:
            await page.shows(SECRET)
        for line in scene.views:
            assert SECRET in json.dumps(await page.say(line)), line
    await is_signed_out.say("/logout")

    await scene.take_back(stage)

    await is_closed.load()
    assert shows(is_closed) == []
    await is_open.until(lambda: not shows(is_open))
    another = await room.open("ada")
    await another.load()
    assert not shows(another)


NEVER_TAKEN_BACK = {
    # The reader's own work and account, and its results.
    *(lms.KIND_ACCOUNT, lms.KIND_SUBMISSION, lms.KIND_TEST_RUN, lms.KIND_TIMED_ATTEMPT, lms.KIND_REGRADE),
    # It goes with its assignment or its entry, as an extension does.
    *(lms.KIND_TEAM, lms.KIND_GRADE_WEIGHTS, lms.KIND_COURSE_RULES, lms.KIND_TERM),
    # For staff, or shown outside the chat.
    *(lms.KIND_AUTOGRADER, lms.KIND_TRIAL, lms.KIND_SCHEDULED, lms.KIND_INVITATION, lms.KIND_LIVE_POLL),
}
"""No write hides these items by themselves."""


def test_the_item_of_each_kind_of_event_has_a_scene() -> None:
    """A new kind of item needs a scene in which it is taken back, or a reason in NEVER_TAKEN_BACK."""
    with_scene = {kind for scene in SCENES.values() for kind in scene.kinds}
    assert set(EVENTS) == set(lms.EventKind.values()) - {lms.EVENT_KIND_UNSPECIFIED}
    assert {each.collection for each in EVENTS.values()} == with_scene | NEVER_TAKEN_BACK


async def test_other_messages_stay_as_they_are(room: Room) -> None:
    stage, course = await staged(room), Course(room.classroom.client)
    ada = stage.ada
    await material(stage)
    await course.publish("map.md", "The marsh is north of the lake.", "Map")
    await set_assignment(stage.grace)
    await announce(stage.grace, "Bring boots.")
    await ada.shows("boots")
    for line in ("/materials M2", "/assignments", "/ask tutor Where is the marsh?", "/announcements"):
        await ada.say(line)
    await carry_out(ada, "/submit A1 They nest.")
    await ada.load()
    before = [each for each in ada.messages.values() if SECRET not in text_of(each)]
    await carry_out(stage.grace, "/unpublish M1")
    await ada.load()
    assert list(ada.messages.values()) == before


async def test_an_edit_takes_neither_a_quiz_nor_a_draft_from_its_student(room: Room) -> None:
    stage = await staged(room)
    await quiz(stage)
    await set_assignment(stage.grace)
    kept = [await stage.ada.say(line, blocks=True) for line in ("/quiz A1", "/submit A2 They nest.")]
    await by_staff("/changeassignment A1 title=Legs", "/changeassignment A2 instructions=Write.")(stage)
    await stage.ada.load()
    assert [stage.ada.messages[each["id"]]["blocks"] for each in kept] == [each["blocks"] for each in kept]


async def test_an_edited_notification_has_the_new_text_and_an_answer_loses_its_quote(room: Room) -> None:
    stage = await staged(room)
    scene = SCENES["edit an answer silently"]
    await scene.show(stage)
    old = await stage.ada.shows(SECRET)
    await stage.ada.say("Why?", replyTo=old["id"])
    await scene.take_back(stage)
    await stage.ada.load()
    new = stage.ada.messages[old["id"]]
    assert (new["kind"], new["isRevised"], new["takesReply"]) == ("notification", True, True)
    assert "I do not know." in text_of(new)
    assert SECRET not in json.dumps(stage.ada.messages)


async def test_older_messages_are_checked_when_the_page_scrolls_to_them(room: Room, monkeypatch) -> None:
    monkeypatch.setattr("bot.adapters.web.timelines.PAGE_MESSAGES", 2)
    stage = await staged(room)
    await announcement(stage)
    await stage.ada.shows(SECRET)
    await stage.ada.say("/help")
    await room.restart()
    await written_by("grace", publication=UNPUBLISH_N1)(stage)
    await stage.ada.load()
    older = await stage.ada.request("GET", "api/messages", params={"before": min(stage.ada.messages)})
    assert older["messages"]
    assert SECRET not in json.dumps(older)


async def test_without_the_nodes_a_message_is_withheld_only_if_it_may_be_outdated(
    room: Room, monkeypatch
) -> None:
    async def fail(*_arguments: object, **_options: object) -> None:
        raise exhausted(maybe_saved=False)

    monkeypatch.setattr("bot.adapters.web.retractions.RETRY_SECONDS", 0.05)
    stage = await staged(room)
    ada = stage.ada
    await announcement(stage)
    await announce(stage.grace, "Bring boots.")
    await ada.shows("boots")
    with monkeypatch.context() as outage:
        outage.setattr(LmsClient, "recheck", fail)
        await ada.load()
        assert shows(ada)
        await written_by("grace", publication=UNPUBLISH_N1)(stage)
        await ada.until(lambda: ada.chat["takenBack"])
        await ada.load()
        assert not shows(ada)
        assert "when the course servers answer again" in ada.texts[-1]
    await ada.shows("boots")
    assert not shows(ada)


async def test_a_notification_of_an_earlier_release_still_opens(room: Room) -> None:
    stage = await staged(room)
    await announcement(stage)
    old = await stage.ada.shows(SECRET)
    database = room.served.adapter.store.database
    database.execute("UPDATE message SET document = json_remove(document, '$.sources', '$.is_revised')")
    await room.restart()
    await stage.ada.load()
    assert stage.ada.messages[old["id"]] == old


async def test_a_notification_needs_no_check_and_a_load_needs_one(room: Room, monkeypatch) -> None:
    stage, calls = await staged(room), []
    recheck = LmsClient.recheck
    monkeypatch.setattr(LmsClient, "recheck", lambda *given: calls.append(given) or recheck(*given))
    await announcement(stage)
    await grade(stage)
    await stage.ada.shows("was graded")
    assert calls == []
    await stage.ada.load()
    assert len(calls) == 1


async def test_a_scheduled_week_says_what_students_see_of_it(room: Room) -> None:
    stage = await staged(room)
    await week(stage)
    scheduled = await stage.grace.say('/publishweek 1 "2037-01-05 9:00"')
    for reply in (scheduled, await stage.grace.say("/week 1")):
        assert "Students already see this week with 2 items." in text_of(reply)
    await move_into_scheduled_week(stage)
    assert "Until then, only staff see it." in text_of(stage.grace.last)
    assert SECRET not in text_of(await stage.ada.say("/materials"))


async def test_staff_never_read_that_nobody_had_opened_an_assignment(room: Room) -> None:
    stage = await staged(room)
    await set_assignment(stage.grace)
    await stage.ada.say("/assignments A1")
    await carry_out(stage.grace, "/unpublish A1")
    assert text_of(stage.grace.last).endswith("Students may have read it already.")


async def test_reordering_a_scheduled_week_hides_only_what_comes_from_elsewhere(room: Room) -> None:
    stage, course = await staged(room), Course(room.classroom.client)
    await course.publish("notes.md", "They nest.", "Week 2 notes")
    await material(stage)
    await stage.grace.say('/publishweek 2 "2037-01-05 9:00"')
    assert "result" in await stage.grace.act("put_in_week", {"week": 2, "items": ["M2", "M1"]})
    assert [each.title for each in await (await course.of("ada")).get_all(Material)] == ["Week 2 notes"]


async def test_a_corrected_entry_of_the_faq_leaves_a_classmates_open_page(room: Room) -> None:
    stage, linus = await staged(room), await room.open("linus")
    await tutors_faq_entry(stage)
    assert SECRET in json.dumps(await linus.say("/questions Q1"))
    await carry_out(stage.grace, "/correct Q1 Nothing does.")
    await linus.until(lambda: not shows(linus))


@pytest.mark.parametrize("step", ["edit Which bird sings?", "delete"])
async def test_the_result_of_a_students_own_change_stays(room: Room, step: str) -> None:
    stage = await staged(room)
    await classmates_post(stage)
    await carry_out(stage.ada, f"/thread Q1 {step}")
    if step == "delete":
        await stage.ada.press("Delete")
    result = stage.ada.last
    await stage.ada.load()
    assert stage.ada.messages[result["id"]]["kind"] == "saved"


async def test_a_corrected_grade_takes_neither_a_draft_nor_a_receipt(room: Room) -> None:
    stage = await staged(room)
    await grade(stage)
    await carry_out(stage.ada, "/submit A1 They nest in trees.")
    kept = [stage.ada.last, await stage.ada.say("/submit A1 They nest in reeds.")]
    await carry_out(stage.grace, "/hidegrades A1")
    await stage.ada.load()
    assert [text_of(stage.ada.messages[each["id"]]) for each in kept] == [*map(text_of, kept)]
