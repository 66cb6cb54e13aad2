"""Each way to take something back, as a scene: a student is shown a word, which must then disappear."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from uuid import uuid4

from bot.client import LmsClient, Material, NewMaterialVersion, NewWeekChange, NewWeekPublication
from bot.settings.materials import content_of
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.bot.web.browser.coursework import with_essays
from tests.bot.web.client import Page, buttons_of, text_of
from tests.bot.web.documents import Course
from tests.bot.web.room import announce, set_assignment

SECRET = "Bittern"


@dataclass(frozen=True)
class Stage:
    client: LmsClient
    grace: Page
    ada: Page
    """A browser with which the student prepares the scene."""


type Step = Callable[[Stage], Awaitable[object]]


@dataclass(frozen=True)
class Scene:
    kinds: Sequence[int]
    """The kinds of items whose notifications it takes back."""
    show: Step
    take_back: Step
    views: Sequence[str] = ()
    """The student's commands whose replies have the word."""
    notifies: bool = True
    """A notification has the word."""


async def carry_out(page: Page, line: str) -> None:
    """Sends a command, and confirms its card if it has one."""
    reply = await page.say(line)
    if confirm := [each for each in buttons_of(reply) if each["data"].startswith("confirm:")]:
        await page.post(press=confirm[0]["data"], pressedOn=reply["id"])
        await page.poll()
    assert page.last["kind"] != "refusal", text_of(page.last)


def by_staff(*lines: str) -> Step:
    async def step(stage: Stage) -> None:
        for line in lines:
            await carry_out(stage.grace, line)

    return step


async def undo(stage: Stage) -> None:
    await stage.grace.press("Undo")
    if stage.grace.last["kind"] != "saved":
        await carry_out(stage.grace, "yes")


async def announcement(stage: Stage) -> None:
    await announce(stage.grace, f"The answer is {SECRET}.")


async def material(stage: Stage) -> None:
    await Course(stage.client).publish("notes.md", "# Herons\nThey nest in colonies.", f"{SECRET} notes")


async def quoted_material(stage: Stage) -> None:
    await Course(stage.client).publish("night.md", f"# Birds\nThe {SECRET} booms at night.", "Birds")


async def rename_material(stage: Stage) -> None:
    grace = await Course(stage.client).of("grace")
    old = await grace.get(Material, "M1")
    await grace.upload_again(old.id, old.file)
    new = replace(content_of(old), title="Notes", silent=True)
    await grace.post(uuid4().hex, NewMaterialVersion(material_id=old.id, material=new))


async def week(stage: Stage) -> None:
    await material(stage)
    await Course(stage.client).publish("map.md", "A map.", "Map")
    grace = await Course(stage.client).of("grace")
    await grace.post(uuid4().hex, NewWeekChange(week_id="W1", item_ids=["M1", "M2"]))
    await by_staff("/unpublish W1", "/publishweek 1 now")(stage)


async def move_into_scheduled_week(stage: Stage) -> None:
    grace = await Course(stage.client).of("grace")
    later = datetime(2037, 1, 5, tzinfo=UTC)
    await grace.post(uuid4().hex, NewWeekPublication(week_id="W2", at=later))
    await stage.grace.post(press="week:material=M1:W2")
    await stage.grace.poll()


async def assignment(stage: Stage) -> None:
    await set_assignment(stage.grace, SECRET)


async def instructions(stage: Stage) -> None:
    await carry_out(stage.grace, f'/newassignment Essay 10 "2037-11-06 18:00" Name the {SECRET}.')


async def extension(stage: Stage) -> None:
    await assignment(stage)
    await carry_out(stage.grace, '/extend A1 ada "2037-11-09 18:00"')


async def quiz(stage: Stage) -> None:
    await carry_out(stage.grace, f"/newquiz {SECRET} +2d\nHow many legs has a heron?\n= 2")


async def review(stage: Stage) -> None:
    await with_essays(stage.client)
    await written_by("linus", review_claim={"assignment_id": "A1"})(stage)
    rubric = [{"criterion": "Argument", "points": 9}, {"criterion": "Style", "points": 5}]
    await written_by(
        "linus", peer_review={"id": "B1", "feedback": f"You {SECRET}!", "rubric": rubric, "earned": 1400}
    )(stage)


async def grade(stage: Stage) -> None:
    await set_assignment(stage.grace)
    await carry_out(stage.ada, "/submit A1 They nest in colonies.")
    await by_staff(f"/grade S1 8 You forgot the {SECRET}.", "/release A1")(stage)


async def corrected_grade(stage: Stage) -> None:
    await written_by("grace", grade={"submission_id": "S1", "points": 9, "feedback": "Good.", "version": 1})(
        stage
    )
    await carry_out(stage.grace, "/release A1")


async def classmates_post(stage: Stage) -> None:
    await written_by("grace", forum_mode={"mode": "FORUM_MODE_OPEN"})(stage)
    await written_by("ada", thread={"text": "Which bird booms?", "audience": "THREAD_AUDIENCE_CLASS"})(stage)
    await written_by("linus", reply={"thread_id": "Q1", "text": f"It is the {SECRET}."})(stage)


def written_by(username: str, **data: object) -> Step:
    async def step(stage: Stage) -> None:
        await (await Course(stage.client).of(username))._post(_request(**data))

    return step


async def private_answer(stage: Stage) -> None:
    await written_by("ada", thread={"text": "Which bird booms?", "audience": "THREAD_AUDIENCE_STAFF"})(stage)
    await written_by("grace", reply={"thread_id": "Q1", "text": f"It is the {SECRET}."})(stage)


async def faq_entry(stage: Stage) -> None:
    question = {"text": f"When do birds boom, asks {SECRET}?", "audience": "THREAD_AUDIENCE_STAFF"}
    await written_by("linus", thread={**question, "publishable": True})(stage)
    await by_staff("/answer Q1 Birds boom at night.", "/publish Q1")(stage)


async def tutors_faq_entry(stage: Stage) -> None:
    await quoted_material(stage)
    await carry_out(stage.ada, "/ask tutor What booms at night?")
    await by_staff("/endorse Q1", "/publish Q1")(stage)


def _request(**data) -> lms.PostRequest:
    return lms.PostRequest(request_id=uuid4().hex, **data)


_OF_ANNOUNCEMENT = ("/announcements", "/announcements N1", f"/materials {SECRET}")
_OF_MATERIAL = ("/materials", "/materials M1", "/materials colonies")
_OF_ASSIGNMENT = ("/assignments", "/assignments A1")
_OF_GRADE = ("/grades A1",)
_OF_THREAD = ("/questions Q1",)
_OF_ENTRY = ("/questions Q1", "/ask tutor When do birds boom?")
_EDIT = {"thread_id": "Q1", "post": 1, "text": "I do not know."}

SCENES = {
    "undo an announcement": Scene([lms.KIND_ANNOUNCEMENT], announcement, undo, _OF_ANNOUNCEMENT),
    "unpublish an announcement": Scene([], announcement, by_staff("/unpublish N1"), _OF_ANNOUNCEMENT),
    "edit an announcement silently": Scene(
        [],
        announcement,
        written_by("grace", announcement_edit={"announcement_id": "N1", "text": "Guess.", "silent": True}),
        _OF_ANNOUNCEMENT,
    ),
    "unpublish a material": Scene([lms.KIND_MATERIAL], material, by_staff("/unpublish M1"), _OF_MATERIAL),
    "rename a material": Scene([], material, rename_material, _OF_MATERIAL),
    "move a material into a scheduled week": Scene([], material, move_into_scheduled_week, _OF_MATERIAL),
    "undo a week": Scene([lms.KIND_WEEK], week, undo, ["/materials"]),
    "unpublish one item of a week": Scene([], week, by_staff("/unpublish M1"), ["/materials"]),
    "undo an assignment": Scene([lms.KIND_ASSIGNMENT], assignment, undo, _OF_ASSIGNMENT),
    "unpublish an assignment with an extension": Scene(
        [lms.KIND_EXTENSION], extension, by_staff("/unpublish A1"), _OF_ASSIGNMENT
    ),
    "edit instructions": Scene(
        [], instructions, by_staff("/changeassignment A1 instructions=Write."), ["/assignments A1"], False
    ),
    "withdraw a material": Scene(
        [], quoted_material, by_staff("/withdrawmaterial M1"), ["/ask tutor What booms at night?"], False
    ),
    "unpublish a quiz": Scene([], quiz, by_staff("/unpublish A1"), ["/quiz A1"]),
    "hide a grade": Scene([lms.KIND_GRADE], grade, by_staff("/hidegrades A1"), _OF_GRADE),
    "undo a release": Scene([], grade, undo, _OF_GRADE),
    "correct a grade": Scene([], grade, corrected_grade, _OF_GRADE),
    "hide a review": Scene(
        [lms.KIND_PEER_REVIEW],
        review,
        written_by("grace", review_hiding={"id": "B1", "hidden": True}),
        ["/reviews A1"],
        False,
    ),
    "hide a post": Scene(
        [lms.KIND_THREAD],
        classmates_post,
        written_by("grace", moderation={"thread_id": "Q1", "post": 1, "action": "MODERATION_HIDE"}),
        [*_OF_THREAD, f"/materials {SECRET}"],
    ),
    "edit a post": Scene([], classmates_post, written_by("linus", post_edit=_EDIT), _OF_THREAD),
    "delete a post": Scene(
        [], classmates_post, written_by("linus", post_deletion={"thread_id": "Q1"}), _OF_THREAD
    ),
    "remove an entry from the FAQ": Scene(
        [], faq_entry, written_by("grace", moderation=thread_writes.withdrawal("Q1")), _OF_ENTRY, False
    ),
    "unendorse an entry": Scene([], faq_entry, by_staff("/thread Q1 unendorse"), _OF_ENTRY, False),
    "reword an entry": Scene([], faq_entry, by_staff("/rephrase Q1 When do birds boom?"), _OF_ENTRY, False),
    "edit an answer silently": Scene(
        [lms.KIND_QUERY], private_answer, written_by("grace", post_edit={**_EDIT, "silent": True}), _OF_THREAD
    ),
}
