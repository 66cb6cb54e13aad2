"""Due dates, points and office hours in the chat: at once, in the reader's time zone and language."""

from collections.abc import Awaitable, Callable, Iterator
from datetime import timedelta
from itertools import product

import pytest
import pytest_asyncio

from bot.client import Answer, Citation, LmsClient, NewAnnouncement, NewExtension, Recipient
from bot.client.types import from_message
from bot.commands.questions.answers import answer_text
from bot.core.dates import Calendar
from bot.core.i18n import _, using_language
from bot.core.messages import Reply
from lms_cluster.classroom.deadlines.due_dates import DueDates
from lms_cluster.classroom.questions.logistics_facts import AssignmentFacts
from lms_cluster.classroom.questions.logistics_questions import Fact
from lms_cluster.classroom.standing import late_days
from lms_cluster.tutor_client import dispatcher
from lms_cluster.tutor_client.dispatcher import QUESTIONS_AT_ONCE
from protos import lms_pb2
from protos.lms_pb2 import RubricLine, Text
from storage.state.models.assignments import Assignment
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock
from tests.bot.commands.questions.asking import quoting_tutor
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
HOURS = "Office hours are on Tuesdays at 14:00."


@pytest_asyncio.fixture
async def ada(chat: Chats, client: LmsClient, clock: Clock) -> Chat:
    """The tutor is away. A1 is due in a week, for ada in nine days."""
    grace, ada = await chat("grace"), await chat("ada")
    due = clock() + timedelta(days=7)
    await client.as_user(grace.token).add_assignment("request-1", "Elections", "Why an odd number?", 20, due)
    await client.as_user(grace.token).post(
        "request-2", NewExtension(assignment_id="A1", student="ada", due=due + timedelta(days=2))
    )
    await client.as_user(grace.token).post("request-3", NewAnnouncement(text=f"Welcome! {HOURS}"))
    return ada


async def ask(chat: Chat, question: str) -> Reply:
    return await chat.run("ask", to=Recipient.TUTOR, question=question)


async def test_a_due_date_is_shown_in_the_readers_zone_and_opens_its_assignment(
    ada: Chat, chat: Chats
) -> None:
    reply = await ask(await chat("linus"), "When is A1 due?")
    assert "“Elections” is due Tue 10 Nov 2026 13:00 CET (in 7 days)." in reply.text.plain
    assert labels(reply)[0] == "Open “Elections”"
    own = await ask(ada, "when is the elections homework due")
    assert "is due Thu 12 Nov 2026 13:00 CET (in 9 days) for you, and Tue 10 Nov" in own.text.plain


async def test_what_was_announced_is_quoted_with_its_date(ada: Chat) -> None:
    reply = await ask(ada, "when are office hours?")
    assert f"{HOURS} (Announcement, Tue 3 Nov 2026 13:00 CET)" in reply.text.plain
    assert labels(reply)[0] == "Open Announcement"


@pytest.mark.parametrize(
    ("question", "opened"),
    [
        ("How many points is A1 worth?", "Elections"),
        ("When are office hours?", "Announcement by Grace"),
    ],
)
async def test_its_source_is_opened_like_any_other(
    ada: Chat, chat: Chats, question: str, opened: str
) -> None:
    await ask(ada, question)
    shown = await ada.run("source", question="Q1", number=1)
    assert shown.text.plain.startswith(opened)


async def test_it_does_not_wait_behind_questions_to_a_tutor_that_is_away(
    ada: Chat, client: LmsClient
) -> None:
    for number in range(QUESTIONS_AT_ONCE + 1):
        await client.as_user(ada.token).ask_tutor(f"request-{number:04}", "Why is a quorum odd?")
    assert "worth 20 points" in (await ask(ada, "How many points is A1 worth?")).text.plain


async def test_a_failure_to_look_it_up_leaves_the_question_to_the_tutor(
    ada: Chat, classroom: SoloClassroom, monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(question: str, now_ms: int) -> None:
        raise ValueError(question)

    monkeypatch.setattr(dispatcher, "answer_logistics", fail)
    classroom.set_tutor(quoting_tutor)
    assert "Clocks drift." in (await ask(ada, "When is A1 due?")).text.plain


async def test_in_german_it_is_said_in_german(ada: Chat) -> None:
    with using_language("de"):
        due = await ask(ada, "Wann ist A1 fällig?")
        missing = await ask(ada, "Wann ist A9 fällig?")
    assert "„Elections“ ist für dich fällig: Do 12. Nov. 2026, 13:00 CET (in 9 Tagen);" in due.text.plain
    assert "Eine Aufgabe A9 gibt es nicht." in missing.text.plain


def every_fact() -> Iterator[Text]:
    """Sentences about assignments of all kinds, at all times."""
    minute, hour, day = 60_000, 3_600_000, 86_400_000
    for now_ms, cutoff_ms, most, interval_ms, student in product(
        (0, 2 * day, 4 * day),
        (None, 3 * day, 5 * day),
        (0, 1, 3),
        (0, hour, day, 7 * day, 2 * hour, 90 * minute),
        (0, 1),
    ):
        assignment = Assignment(
            title="It is due. No!",
            points=most,
            due_ms=3 * day,
            opens_ms=day,
            attempts_max=most,
            late_percent=10 if interval_ms else 0,
            late_interval_ms=interval_ms,
            late_minimum_percent=40,
        )
        rubric = [RubricLine(criterion="Beweis", points=most)] if most else []
        dates = DueDates((3 + student) * day, cutoff_ms, extended=bool(student))
        days = late_days.LateDays(0, [])
        days.budget.days, assignment.late_days_max = most, None if cutoff_ms else 0
        facts = AssignmentFacts(
            assignment, rubric, now_ms, dates, student or None, days, "ada" if student else None
        )
        for fact in Fact:
            yield from facts.sentences([fact])


def test_every_fact_about_an_assignment_is_translated(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(late_days, "course_rules", lambda past_term: lms_pb2.CourseRules())
    sentences = {text.english: text for text in every_fact()}
    assert len(sentences) > 25
    for english, text in sentences.items():
        (fact,) = from_message(Citation, lms_pb2.Citation(facts=[text])).facts
        assert str(fact) == english
        with using_language("de"):
            assert str(fact).startswith(_("It")) == english.startswith("It")
            assert str(fact.with_values(it="“Essay”")).startswith("“Essay” ") == english.startswith("It")
            assert str(fact) != english


def test_words_of_a_material_stay_as_they_are(calendar: Calendar) -> None:
    quote = "It is due 2026-11-10 12:00 UTC."
    quoted = Answer(
        text=quote,
        author="",
        by_tutor=True,
        citations=(Citation(material_id="M1", material_title="Rules", place="", quote=quote),),
        model="small",
        abstained=False,
        generated=False,
    )
    with using_language("de"):
        assert quote in answer_text(quoted, calendar).plain
