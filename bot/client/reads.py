"""Notes which items the bot reads for a reply, so that a history can check them later."""

from collections.abc import Iterable, Iterator
from contextvars import ContextVar
from dataclasses import dataclass, replace
from enum import Enum

from protos import lms_pb2


class Purpose(Enum):
    TITLE = "title"
    """An assignment, a material or a week. Most replies take only its title and dates."""
    CONTENT = "content"
    """A text or a grade, which is read to be shown."""
    QUIZ = "quiz"
    """Questions that a student may be answering."""


@dataclass(frozen=True, slots=True)
class Read:
    index: int
    """The item was current at this log index."""
    names: tuple[str, ...]
    """For an item of a list: the ids and texts by which a reply can show it. Empty if it was read alone."""


type Reads = dict[tuple[str, Purpose], Read]
"""By the item's id."""

READS: ContextVar[Reads | None] = ContextVar("reads", default=None)


def note_reads(items: Iterable[lms_pb2.Item], index: int, *, is_list: bool) -> None:
    if (reads := READS.get()) is None:
        return
    for item in items:
        for item_id, purpose, names in _contents_of(item):
            earlier = reads.get((item_id, purpose))
            is_listed = is_list and bool(names) and (earlier is None or bool(earlier.names))
            reads[item_id, purpose] = Read(index, (item_id, *names) if is_listed else ())


def note_write(item_id: str, index: int) -> None:
    """The user's own change of an item does not outdate the reply that reports it."""
    reads = READS.get() or {}
    reads.update({key: replace(read, index=index) for key, read in reads.items() if key[0] == item_id})


def forget_reads() -> None:
    """For a reply that shows nothing of what was read so far."""
    if reads := READS.get():
        reads.clear()


def _contents_of(item: lms_pb2.Item) -> Iterator[tuple[str, Purpose, tuple[str, ...]]]:
    """Yields the ids of what can be taken back in the item. Without names, any reply may show it."""
    match field := item.WhichOneof("data"):
        case "assignment" | "material" | "week":
            yield item.id, Purpose.TITLE, (getattr(item, field).title,)
        case "announcement" | "query":
            yield item.id, Purpose.CONTENT, (getattr(item, field).text,)
        case "thread":
            yield item.id, Purpose.CONTENT, (item.thread.title,)
        case "faq_entry":
            yield item.id, Purpose.CONTENT, (item.faq_entry.question,)
        case "grade" | "regrade":
            data = getattr(item, field)
            yield item.id, Purpose.CONTENT, (data.assignment_id, data.assignment_title)
        case "peer_review":
            yield item.id, Purpose.CONTENT, ()
        case "search_hit":
            yield item.search_hit.item_id, Purpose.CONTENT, (item.search_hit.title,)
        case "tutor_passage":
            yield from ((each.material_id, Purpose.CONTENT, ()) for each in item.tutor_passage.citations)
        case "quiz":
            yield item.id, Purpose.QUIZ, ()
            if item.quiz.submission_id:
                yield item.quiz.submission_id, Purpose.QUIZ, ()
