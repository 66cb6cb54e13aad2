"""What one student can send within an hour, and what becomes of files that are in no submission."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from hashlib import sha256

import pytest
import pytest_asyncio

from bot.client import AssignmentRules, File, LmsError, NewQuizAnswer, QuizQuestion
from lms_cluster.config import HourlyLimits
from lms_cluster.node import upload_cleaner
from protos.lms_pb2 import SavedDrafts
from storage.state.models.files import Chunk, StoredFile
from tests.solo.classroom import SoloClassroom, seated
from tests.waiting import eventually
from tests.world import sign_in

pytestmark = pytest.mark.slow

MB = 1024 * 1024


@dataclass
class Clock:
    time: datetime = datetime(2026, 11, 3, 12, 0, tzinfo=UTC)

    def __call__(self) -> datetime:
        return self.time


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest_asyncio.fixture
async def classroom(clock: Clock, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SoloClassroom]:
    monkeypatch.setattr(upload_cleaner, "POLL_SECONDS", 0.01)
    async with seated(clock) as classroom:
        yield classroom


@pytest.fixture
def cleaned(monkeypatch: pytest.MonkeyPatch) -> Callable[[], Awaitable[None]]:
    """Waits for a whole round of the cleaner that begins after the call."""
    rounds, look = [0], upload_cleaner.UploadCleaner._look

    async def counted(cleaner: upload_cleaner.UploadCleaner) -> None:
        rounds[0] += 1
        await look(cleaner)

    async def wait() -> None:
        before = rounds[0]
        await eventually(lambda: rounds[0] >= before + 2)

    monkeypatch.setattr(upload_cleaner.UploadCleaner, "_look", counted)
    return wait


async def new_assignment(classroom: SoloClassroom, clock: Clock) -> str:
    grace = await sign_in(classroom.client, "grace")
    due = clock() + timedelta(days=7)
    return (
        await classroom.client.as_user(grace).add_assignment("the-assignment", "Essays", "", 10, due)
    ).item.id


async def upload(classroom: SoloClassroom, token: str, content: bytes) -> File:
    return await classroom.client.as_user(token).upload("work.bin", "application/octet-stream", content)


async def test_a_student_hands_in_thirty_times_an_hour_and_is_told_when_to_go_on(
    classroom: SoloClassroom, clock: Clock
) -> None:
    assignment = await new_assignment(classroom, clock)
    ada = await sign_in(classroom.client, "ada")

    async def hand_in(number: int) -> str:
        try:
            await classroom.client.as_user(ada).submit(f"attempt-{number:03}", assignment, "Ticks.", ())
        except LmsError as error:
            assert 0 < error.retry_after <= 3600
            return error.reason
        return "saved"

    outcomes = await asyncio.gather(*(hand_in(number) for number in range(50)))
    assert (outcomes.count("saved"), outcomes.count("SUBMISSIONS_PER_HOUR")) == (30, 20)
    assert await hand_in(outcomes.index("saved")) == "saved"  # a repeated request
    linus = await sign_in(classroom.client, "linus")
    await classroom.client.as_user(linus).submit("of-linus", assignment, "Tocks.", ())
    clock.time += timedelta(hours=1)
    assert await hand_in(99) == "saved"


async def test_practice_has_the_same_limit_but_a_quiz_with_one_attempt_never_waits(
    classroom: SoloClassroom, clock: Clock
) -> None:
    grace, ada = await sign_in(classroom.client, "grace"), await sign_in(classroom.client, "ada")
    closes = clock() + timedelta(days=7)
    quizzes = [
        await classroom.client.as_user(grace).add_quiz(
            f"quiz-with-{attempts}",
            "Sums",
            "",
            closes,
            AssignmentRules(cutoff=closes, attempts_max=attempts),
            [QuizQuestion(text="1 + 1?", points=1, number="2")],
        )
        for attempts in (0, 1)
    ]
    practice, test = (quiz.item.id for quiz in quizzes)
    for attempt in range(1, 31):
        await classroom.client.as_user(ada).post(
            f"attempt-{attempt}",
            NewQuizAnswer(assignment_id=practice, attempt=attempt, question=0, number="2"),
        )
    with pytest.raises(LmsError) as refused:
        await classroom.client.as_user(ada).post(
            "attempt-31", NewQuizAnswer(assignment_id=practice, attempt=31, question=0, number="2")
        )
    assert refused.value.reason == "SUBMISSIONS_PER_HOUR"
    await classroom.client.as_user(ada).post(
        "the-test", NewQuizAnswer(assignment_id=test, attempt=1, question=0, number="2")
    )


async def test_uploads_beyond_the_hourly_limit_are_refused_before_they_are_sent(clock: Clock) -> None:
    async with seated(clock, hourly=HourlyLimits(upload_mb=25)) as classroom:
        ada, linus = await sign_in(classroom.client, "ada"), await sign_in(classroom.client, "linus")
        uploaded = 0
        with pytest.raises(LmsError) as refused:
            for number in range(9):
                await upload(classroom, ada, bytes([number]) * 4 * MB)
                uploaded += 4
        assert (uploaded, refused.value.reason) == (24, "UPLOADS_PER_HOUR")
        assert str(refused.value.message) == "You can upload 25 MB within an hour, and 1 MB are left."
        assert 3000 < refused.value.retry_after <= 3600
        await upload(classroom, linus, b"a small file")


async def test_a_file_that_comes_with_drafts_counts_as_an_upload(clock: Clock) -> None:
    async with seated(clock, hourly=HourlyLimits(upload_mb=25)) as classroom:
        ada = classroom.client.as_user(await sign_in(classroom.client, "ada"))
        with pytest.raises(LmsError) as too_large:
            await ada.save_drafts(SavedDrafts(version=1, new_file=bytes(MB // 4 + 1)))
        assert too_large.value.reason == "INVALID_FIELD"
        for size in (20 * MB, 5 * MB - MB // 4):
            await ada.upload("work.bin", "", bytes(size))
        digest = sha256(b"Small.").hexdigest()
        saved = await ada.save_drafts(SavedDrafts(version=1, files=[digest], new_file=b"Small."))
        assert (saved, (await ada.download("", digest))[1]) == (
            SavedDrafts(version=1, files=[digest]),
            b"Small.",
        )
        with pytest.raises(LmsError) as refused:
            await ada.save_drafts(SavedDrafts(version=2, new_file=b"Another."))
        assert refused.value.reason == "UPLOADS_PER_HOUR"


async def test_an_upload_does_not_show_whether_a_classmate_has_the_same_file(
    classroom: SoloClassroom,
) -> None:
    ada, linus = await sign_in(classroom.client, "ada"), await sign_in(classroom.client, "linus")
    numbers = []
    for token, content in ((ada, b"the answer is 42"), (linus, b"the answer is 42"), (linus, b"it is 43")):
        before = classroom.kinds.total()
        await upload(classroom, token, content)
        numbers.append(classroom.kinds.total() - before)
    assert numbers == [1, 1, 1]


async def test_a_file_that_is_in_no_submission_is_deleted_after_six_hours(
    classroom: SoloClassroom, clock: Clock, cleaned
) -> None:
    assignment = await new_assignment(classroom, clock)
    ada = await sign_in(classroom.client, "ada")
    used = await upload(classroom, ada, b"my essay")
    receipt = await classroom.client.as_user(ada).submit("with-a-file", assignment, "", (used,))
    await upload(classroom, ada, b"never handed in")

    def stored() -> tuple[int, int]:
        with classroom.reading():
            return StoredFile.select().count(), Chunk.select().count()

    await cleaned()
    assert stored() == (2, 2)
    clock.time += timedelta(hours=5, minutes=59)
    await cleaned()
    assert stored() == (2, 2)
    clock.time += timedelta(minutes=1)
    await eventually(lambda: stored() == (1, 1))
    assert (await classroom.client.as_user(ada).download(receipt.item.id))[1] == b"my essay"


async def test_the_copy_of_a_draft_and_then_its_file_are_deleted_180_days_after_its_last_change(
    classroom: SoloClassroom, clock: Clock, cleaned: Callable[[], Awaitable[None]]
) -> None:
    token = await sign_in(classroom.client, "ada")
    ada, file = classroom.client.as_user(token), await upload(classroom, token, b"A sketch.")
    for version in (1, 2):
        drafts = await ada.save_drafts(SavedDrafts(version=version, document="Mine.", files=[file.sha256]))
        clock.time += timedelta(days=179)
        await cleaned()
        assert (await ada.drafts()).drafts == drafts
    for _step in ("draft", "seen unused", "file"):
        clock.time += timedelta(days=2)
        await cleaned()
    assert (await ada.drafts()).drafts == SavedDrafts()
    with classroom.reading():
        assert not StoredFile.select().exists()
