"""The tutor's short answers, which are added to its quotes when they are written.

The tutor's answer comes with a slot for each. A slot has all that the short answer is written from, so any
leader can ask any tutor server for it.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import groupby
from operator import attrgetter

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import declare_event
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.questions.posts import change_post, posts_of
from lms_cluster.classroom.questions.tutoring import tutor_policy
from protos import lms_pb2 as lms
from protos import tutor_pb2 as tutor
from protos.command_pb2 import RecordShortAnswers
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.events import Audience
from storage.state.models.threads import IS_BY_TUTOR, STAFF_KINDS, Post, Thread
from storage.state.models.tutor import AnswerPart, Endorsement, ShortAnswerSlot, TutorAnswer

SLOTS_MAX = 10
SLOT_BYTES_MAX = 32 * 1024
SHORT_ANSWER_CHARACTERS_MAX = 2_000

declare_event(lms.EVENT_KIND_ANSWER_COMPLETED, of=lms.KIND_QUERY, mail=None)


@dataclass(frozen=True, slots=True)
class Unwritten:
    """The short answers that one question still waits for."""

    query_id: str
    answered_ms: int
    bases: Sequence[tutor.ShortAnswerBasis]


def add_slots(thread: Thread, slots: Sequence[tutor.ShortAnswerSlot]) -> None:
    for place, slot in enumerate(slots[:SLOTS_MAX]):
        if slot.ByteSize() <= SLOT_BYTES_MAX:
            ShortAnswerSlot.create(
                thread=thread, place=place, slot=slot.SerializeToString(deterministic=True)
            )


_oldest_threads = ShortAnswerSlot.select(ShortAnswerSlot.thread).distinct().order_by(ShortAnswerSlot.thread)
_oldest_slots = CompiledSelect(
    ShortAnswerSlot.select(ShortAnswerSlot, Post.posted_ms)
    .join(Post, on=(Post.thread == ShortAnswerSlot.thread) & IS_BY_TUTOR)
    .where(ShortAnswerSlot.thread.in_(_oldest_threads.limit(PARAMETER)))
    .order_by(ShortAnswerSlot.thread, ShortAnswerSlot.place)
    .objects()
)


def unwritten_short_answers(limit: int) -> list[Unwritten]:
    """Returns the missing short answers of at most `limit` questions, oldest first."""
    rows = _oldest_slots.rows(limit)
    return [
        Unwritten(ids.QUERY.id(thread), answered_ms, [_slot(row).basis for row in slots])
        for (thread, answered_ms), slots in groupby(rows, key=attrgetter("thread_id", "posted_ms"))
    ]


def _slot(row: ShortAnswerSlot) -> tutor.ShortAnswerSlot:
    return tutor.ShortAnswerSlot.FromString(bytes(row.slot))


@command(
    "record_short_answers",
    roles=CLUSTER,
    action="record the tutor's short answers",
    label="the tutor completes its answer to {query_id}",
    once=False,
)
def record_short_answers(data: RecordShortAnswers, context: ApplyContext) -> lms.PostResponse:
    """Removes the slots, so a repetition has no effect."""
    number = ids.QUERY.number(data.query_id)
    of_thread = ShortAnswerSlot.thread == number
    slots = list(map(_slot, ShortAnswerSlot.select().where(of_thread).order_by(ShortAnswerSlot.place)))
    if not slots:
        return context.accepted()
    ShortAnswerSlot.delete().where(of_thread).execute()
    thread = Thread.get_by_id(number)
    answer = _answer_to_complete(thread)
    if answer is not None and len(data.short_answers) == len(slots):
        text = answer.post.text
        for slot, short in reversed(list(zip(slots, data.short_answers, strict=True))):
            text = _insert_short_answer(thread, slot, " ".join(short.split()), text)
        model = ", ".join(filter(None, (answer.model, data.model)))[:TEXT_CHARACTERS_MAX]
        change_post(answer.post, text=text)
        TutorAnswer.update(model=model).where(TutorAnswer.thread == thread).execute()
    context.notify(lms.EVENT_KIND_ANSWER_COMPLETED, data.query_id, Audience.PERSON, thread.asker_id)
    return context.accepted()


def _answer_to_complete(thread: Thread) -> TutorAnswer | None:
    """The tutor's answer, unless it has to stay as it is: it is outdated, the tutor may no longer quote, or
    an instructor has judged it without the short answers."""
    answer = TutorAnswer.get_by_id(thread.number)
    is_judged = (
        posts_of(thread, *STAFF_KINDS) or Endorsement.select().where(Endorsement.thread == thread).exists()
    )
    return None if is_judged or answer.post.outdated or tutor_policy() != lms.TUTOR_POLICY_QUOTE else answer


def _insert_short_answer(thread: Thread, slot: tutor.ShortAnswerSlot, short: str, text: str) -> str:
    """Returns `text` with the short answer in its slot, and stores the short answer with its part."""
    if not 0 < len(short) <= min(SHORT_ANSWER_CHARACTERS_MAX, TEXT_CHARACTERS_MAX - len(text) - 2):
        return text
    before, after = text[: slot.offset], text[slot.offset :]
    if before:
        this = (AnswerPart.thread == thread) & (AnswerPart.place == slot.part)
        part = AnswerPart.get_or_none(this)
        # An erasure may have replaced a name in the text, and moved what follows it.
        if part is None or not before.endswith(f"{part.question}\n\n"):
            return text
        AnswerPart.update(short_answer=short).where(this).execute()
    return f"{before}{short}\n\n{after}"
