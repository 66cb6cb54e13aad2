"""What the core makes of readings: references, corrections, several rows and requests in turn.

The readings are made by hand, so that no test here depends on a training.
"""

from dataclasses import dataclass, replace
from typing import Any

import pytest

from bot.client import Grade, NewUser
from bot.commands.places.student_filters import StudentFilter, TypedCondition
from bot.commands.places.students import TickedStudents
from bot.commands.places.views import PlaceRequest
from bot.core.chat_state import Dialog
from bot.core.context import using
from bot.core.declarations.understanding import Reading, Recent, Sense
from bot.core.dispatch.action_runner import ActionCall, run_action
from bot.core.errors import LmsError
from bot.core.memory.listed_people import LISTED, Listed
from bot.core.messages import Incoming, Reply
from bot.core.richtext import plain
from bot.core.turn.conversation import ChatConversation
from bot.replies import button
from bot.understanding.cards import card_for
from bot.understanding.lazy_reader import LazyReader
from tests.understanding.course import Course, Person

pytestmark = pytest.mark.slow

THEM = "<them>"


class GivenReadings(LazyReader):
    reading: Reading | None = None
    recent = Recent()

    async def read(self, conversation: Any, line: str, dialog: Dialog | None = None) -> Reading | None:
        self.recent = conversation.recent
        if self.reading is None or (self.reading.sense is Sense.ANSWER and dialog is None):
            return None
        people = ",".join(self.recent.people)
        words = {name: word.replace(THEM, people) for name, word in self.reading.words.items()}
        kept = dialog.words if dialog and self.reading.sense is Sense.ANSWER else {}
        return replace(self.reading, words=kept | words)

    async def card(self, conversation: Any, dialog: Dialog) -> Reply | None:
        return await card_for(conversation, dialog)

    async def distress_in(self, text: str, *, after_distress: bool) -> None:
        return None


@dataclass
class Lecturer(Person):
    async def mean(self, reading: Reading | None) -> str:
        reader = self.course.registry.understanding
        reader.reading = reading
        shown = await self.say("some plain words")
        reader.reading = None
        return shown

    async def correct(self, **words: str) -> str:
        return await self.mean(Reading(Sense.ANSWER, 1.0, words=words))

    async def recent(self) -> Recent:
        await self.mean(None)
        return self.course.registry.understanding.recent

    async def open(self, place: str, request: object) -> None:
        course = self.course
        chat = ChatConversation(course.registry, course.place, Incoming("web", self.chat, ""), self.state)
        lists: list[Listed] = []
        with using(LISTED, lists):
            outcome = await run_action(chat, ActionCall(course.registry.actions[place], request))
        course.engine.memories.note_place(chat, place, request, outcome.reply.result, lists)

    async def points(self) -> dict[str, float]:
        grades = await self.course.classroom.client.as_user(self.state.token).get_all(
            Grade, assignment_id="A2"
        )
        return {grade.student: grade.points for grade in grades}


@pytest.fixture
async def staff(course: Course) -> Lecturer:
    course.registry.understanding = GivenReadings()
    await course.sign_in("okonkwo")
    course.saved.clear()
    return Lecturer(course, "okonkwo")


def request(command: str, *rows: dict[str, str], intent: str = "") -> Reading:
    return Reading(
        Sense.COMMAND, 1.0, intent or command, "", command, rows[0], more_rows=rows[1:], part=command
    )


GRADES = request("grade", {"submission": "S5", "points": "7"}, {"submission": "S6", "points": "9"})
ANNOUNCEMENT = request("announce", {"text": "Bring a laptop."})


async def test_a_list_is_remembered_until_the_sign_out(staff: Lecturer) -> None:
    shown = await staff.say("/outstanding A1")
    recent = await staff.recent()
    assert (len(recent.people), recent.items) == (int(shown.split()[0]), ("A1",))
    assert sorted(recent.people, key=shown.lower().find)[-1] == recent.people[-1]
    assert "amara" not in recent.people
    await staff.say("/logout")
    await staff.course.sign_in("okonkwo")
    assert await staff.recent() == Recent()


@pytest.mark.parametrize("command", ["/students", "/progress"])
async def test_them_means_all_pages(staff: Lecturer, command: str) -> None:
    admin = await staff.course.sign_in("admin")
    for name in "Ann", "Bea", "Cem":
        lms = staff.course.classroom.client.as_user(admin.state.token)
        await lms.post(
            f"add-the-student-{name}",
            NewUser(username=name.lower(), display_name=f"{name} Newman", role="student", password=""),
        )
    shown = await staff.say(command)
    assert "Page 1 of" in shown
    await staff.mean(request("excuse", {"assignment": "A3", "students": THEM}))
    assert len(staff.state.dialog.words["students"].split(",")) == int(shown.split()[0])


async def test_a_notification_and_a_place_can_be_referred_to(staff: Lecturer, course: Course) -> None:
    await course.engine.send(staff.chat, Reply(plain("New work"), ((button("Open", "submissions", "S5"),),)))
    assert (await staff.recent()).items == ("S5",)
    await staff.open("progress", PlaceRequest("carmen"))
    assert (await staff.recent()).people == ("carmen",)
    assert "Bilal" in await staff.correct(student="bilal")
    await staff.open("progress", PlaceRequest("carmen"))  # a refresh
    assert (await staff.recent()).people == ("bilal",)


async def test_a_follow_up_keeps_the_filters_of_the_open_table(staff: Lecturer) -> None:
    conditions = TypedCondition("assignment", "A1"), TypedCondition("state", "outstanding")
    await staff.open("students", StudentFilter(conditions))
    assert sorted((await staff.recent()).people) == ["emeka", "freya", "mei", "tavita"]
    await staff.correct(names="amara,mei")
    assert (await staff.recent()).people == ("mei",)


async def test_them_means_the_absent_unless_others_were_asked_for(staff: Lecturer) -> None:
    await staff.say("/takeattendance amara bilal carmen dmitri emeka freya")
    await staff.say("/attendance day=D1")
    assert (await staff.recent()).people == ("mei", "tavita")
    assert "Tavita" not in await staff.say("/attendance day=D1 only=present")
    assert len((await staff.recent()).people) == 6
    await staff.open("attendance", PlaceRequest("D1"))
    assert (await staff.recent()).people == ("mei", "tavita")


async def test_nothing_leads_to_a_hidden_name(staff: Lecturer, course: Course) -> None:
    course.store.save(staff.chat, replace(staff.state, hides_names=True))
    for line in "/pending A2", "/submissions S5":
        await staff.say(line)
        recent = await staff.recent()
        assert (recent.people, recent.items) == ((), ("A2",))


async def test_a_follow_up_has_a_card_only_if_it_saves(staff: Lecturer) -> None:
    await staff.say("", press="outstanding:A1")
    assert await staff.correct(assignment="A2") == await staff.say("/outstanding A2")
    await staff.say("/grade S5 7")
    assert "saved already" in await staff.correct(submission="S6")
    assert await staff.points() == {"amara": 7}
    await staff.press("Confirm")
    assert await staff.points() == {"amara": 7, "emeka": 7}


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("line", "change"),
    [
        ('/newassignment Locks 20 "30 nov 18:00" Explain them.', {"points": "25"}),
        ("/announce We meet at 4pm.", {"text": "We meet at 5pm."}),
        ("/message students=amara Come at 4pm.", {"text": "Come at 5pm."}),
        ("/grade S2 15 Better now.", {"points": "16"}),
    ],
)
async def test_a_correction_of_a_typed_card_keeps_the_rest(staff: Lecturer, line: str, change: dict) -> None:
    await staff.say(line)
    before = staff.state.dialog.words
    staff.course.saved.clear()  # it has also the write that the nodes have refused
    await staff.correct(**change)
    assert staff.state.dialog.words | {"basis": ""} == before | change | {"basis": ""}
    assert staff.course.saved == []


async def test_one_press_saves_all_rows_once(staff: Lecturer, course: Course) -> None:
    shown = await staff.mean(GRADES)
    assert len(staff.replies) == 1
    assert all(words in shown for words in ("Amara", "Points: 7", "Emeka", "Points: 9"))
    assert course.saved == []
    before, card = staff.state, staff.replies
    result = await staff.press("Confirm")
    course.store.save(staff.chat, before)  # the bot has stopped before it stored the state
    course.restart()
    staff.replies = card
    assert (await staff.press("Confirm")).split("[")[0] == result.split("[")[0]
    assert await staff.points() == {"amara": 7, "emeka": 9}


async def test_a_value_that_all_rows_lack_is_asked_once(staff: Lecturer) -> None:
    rows = [{"assignment": item, "student": "freya"} for item in ("A2", "A3", "A6")]
    await staff.mean(request("extend", *rows))
    assert (await staff.say("28 nov 18:00")).count("28 Nov") >= 3
    old_card = staff.replies
    assert (await staff.correct(due="2026-11-29 18:00")).count("29 Nov") >= 3
    card, staff.replies = staff.replies, old_card
    assert "no longer works" in await staff.press("Confirm")
    staff.replies = card
    assert (await staff.press("Confirm")).count("29 Nov") >= 3
    assert len(staff.course.saved) == 3


async def test_a_correction_must_name_its_row(staff: Lecturer) -> None:
    await staff.mean(GRADES)
    assert "Which of these" in await staff.correct(points="8")
    await staff.correct(submission="S5", points="9")
    await staff.correct(submission="S6", points="3")
    await staff.say("yes")
    assert await staff.points() == {"amara": 9, "emeka": 3}


async def test_a_row_that_has_changed_is_named_and_the_others_are_saved(staff: Lecturer) -> None:
    await staff.mean(GRADES)
    await staff.course.classroom.client.as_user(staff.state.token).put_grade(
        "from-elsewhere-01", "S5", 2, "", 0
    )
    assert "Amara" in (await staff.press("Confirm")).partition("Not saved: ")[2]
    assert await staff.points() == {"amara": 2, "emeka": 9}
    assert "Overwrite 2" in await staff.press("Try again")
    await staff.press("Confirm")
    assert await staff.points() == {"amara": 7, "emeka": 9}


async def test_rows_go_on_after_an_unknown_outcome(staff: Lecturer, course: Course) -> None:
    await staff.mean(GRADES)
    command = course.registry.commands["grade"]

    async def lose_the_answer(chat: Any, values: Any) -> Reply:
        await command.run(chat, values)
        raise LmsError("UNKNOWN", "OUTCOME_UNKNOWN", "")

    course.registry.commands["grade"] = replace(command, run=lose_the_answer)
    await staff.press("Confirm")
    course.registry.commands["grade"] = command
    assert "Not saved" not in await staff.press("Check now")
    assert await staff.points() == {"amara": 7, "emeka": 9}


async def test_a_refused_row_is_named_on_the_card(staff: Lecturer) -> None:
    assert "Left out: " in await staff.mean(request("release", {"item": "A1"}, {"item": "A99"}))
    await staff.press("Confirm")
    assert len(staff.course.saved) == 1


async def test_rows_that_only_read_are_shown_in_turn(staff: Lecturer) -> None:
    rows = {"assignment": "A1"}, {"assignment": "A2"}
    shown = await staff.mean(request("outstanding", *rows, intent="students.outstanding"))
    assert shown == f"{await staff.say('/outstanding A1')}\n{await staff.say('/outstanding A2')}"


async def test_the_second_card_follows_the_first(staff: Lecturer) -> None:
    assert "After this comes: “announce”" in await staff.mean(replace(GRADES, rest=ANNOUNCEMENT))
    staff.course.restart()
    assert "Bring a laptop." in await staff.press("Confirm")
    assert len(staff.course.saved) == 2
    await staff.say("yes")
    assert (staff.course.saved[2:], staff.state.later) == (["announce"], ())


async def test_the_second_request_is_cancelled_with_the_first(staff: Lecturer) -> None:
    await staff.mean(replace(GRADES, rest=ANNOUNCEMENT))
    assert "I did not act on these words: “announce”" in await staff.press("Cancel")
    assert (staff.course.saved, staff.state.dialog, staff.state.later) == ([], None, ())


async def test_a_later_request_ends_with_the_session(staff: Lecturer) -> None:
    await staff.mean(replace(GRADES, rest=ANNOUNCEMENT))
    assert "laptop" not in await staff.say("/logout")
    assert staff.state.later == ()


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("intent", "command", "words", "saves"),
    [
        ("tutor_settings", "tutor", {"policy": "hint"}, True),
        ("settings", "settings", {"zone": "Europe/Berlin"}, True),
        ("pending", "pending", {"assignment": "A2", "divide": "evenly"}, True),
        ("notarrived", "invite", {"action": "new"}, True),
        ("pending", "pending", {"assignment": "A2"}, False),
        ("assignments", "assignments", {"assignment": "A1"}, False),
        ("questions", "questions", {"question": "Q1"}, False),
        ("materials", "materials", {"which": "M1"}, False),
        ("gradebook.export", "gradebook", {"form": "csv"}, False),
    ],
)
async def test_the_values_decide_on_the_card_if_the_intent_only_reads(
    staff: Lecturer, intent: str, command: str, words: dict[str, str], saves: bool
) -> None:
    assert all(map(staff.course.registry.commands[command].arg, words))
    await staff.mean(request(command, words, intent=intent))
    assert (staff.state.dialog is not None, staff.course.saved) == (saves, [])


async def test_an_outage_during_the_rehearsal_skips_no_card(staff: Lecturer, course: Course) -> None:
    command, outages = course.registry.commands["extratime"], [LmsError("UNAVAILABLE", "NO_QUORUM", "")]

    async def fail_once(chat: Any, values: Any) -> Reply:
        if outages:
            raise outages.pop()
        return await command.run(chat, values)

    course.registry.commands["extratime"] = replace(command, run=fail_once)
    await staff.mean(request("extratime", {"student": "bilal", "factor": "2"}))
    assert course.saved == []
    assert "[Confirm]" in await staff.press("Try again")


async def test_ticked_students_are_them_until_a_reply_names_others(staff: Lecturer) -> None:
    table = StudentFilter()
    ticks = TickedStudents(("bilal", "carmen"), table)
    await staff.open("students", table)
    await staff.open("student_actions", ticks)
    await staff.open("students", table)
    assert (await staff.recent()).people == ticks.students
    await staff.say("/progress amara")
    await staff.open("students", table)
    await staff.open("student_actions", ticks)
    assert (await staff.recent()).people == ("amara",)
    await staff.open("student_actions", TickedStudents((), table))
    assert {"amara", "bilal", "dmitri"} <= set((await staff.recent()).people)
