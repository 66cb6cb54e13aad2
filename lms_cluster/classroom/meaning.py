"""What the tutor has found by meaning, for a query of the classroom."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from protos.lms_pb2 import TutorPassage
from protos.tutor_index import INDEXED_CHARS_MAX, QUERY_CHARS_MAX, abridged, passage_key
from protos.tutor_pb2 import Passage
from storage.state.search import Wording


@dataclass(frozen=True, slots=True)
class Meaning:
    """The classroom can change while the tutor searches. So everything here names a text by its content, and
    a query finds it only if its own snapshot has this text and the reader may see it."""

    passages: Mapping[int, bytes] = field(default_factory=dict)
    """The keys of passages of materials by their numbers, best first."""
    statements: tuple[bytes, ...] = ()
    """The keys of entries of the FAQ and of passages of announcements, best first."""
    questions: tuple[str, ...] = ()
    """Questions that ask nearly the same, the most similar first."""
    groups: Mapping[str, str] = field(default_factory=dict)
    """For each question, the most typical one of its group."""
    passage: TutorPassage | None = None
    """The tutor's quotes for a question that is not posted yet."""

    def similar_to(self, question: str) -> list[str]:
        """`questions`, without those about other assignments: to the model, A2 and A3 mean the same."""
        asked = Wording.of(question)
        return [each for each in self.questions if not asked.names_other_assignments(Wording.of(each))]


WORDS_ALONE = Meaning()
"""The empty result, for searches without the tutor."""


def indexed_passage(heading: str, text: str) -> Passage:
    heading, text = _fitting(heading, text)
    return Passage(heading=heading, text=text)


def indexed_key(heading: str, text: str) -> bytes:
    return passage_key(*_fitting(heading, text))


def _fitting(heading: str, text: str) -> tuple[str, str]:
    """Shortens a text that is too long for the index."""
    return abridged(heading), text[: INDEXED_CHARS_MAX - QUERY_CHARS_MAX]
