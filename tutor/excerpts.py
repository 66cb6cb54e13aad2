"""Chooses the text that is quoted with a highlight: its paragraph, or all of a short section."""

from collections.abc import Sequence

from tutor.conversation import Conversation
from tutor.examples import EXAMPLE_HEADING
from tutor.paragraphs import Paragraph, Placed
from tutor.ranking import Highlight
from tutor.selection import Span, spans_of
from tutor.types import Passage
from tutor.units import QUESTION_MARKS, only_announces

SECTION_WORDS_MAX = 80
WORDS_MAX = 200
"""An entry of an FAQ and a worked example are quoted whole up to this length. A longer paragraph is cut."""
WORD_CHARS_MAX = 20
"""A text with longer words on average, such as encoded data, is measured by its characters."""


def excerpt(
    passages: Sequence[Passage],
    paragraphs: Sequence[Paragraph],
    paragraph: Paragraph,
    highlight: Highlight,
    conversation: Conversation | None,
) -> list[Span]:
    """Returns the spans in reading order. What an earlier reply has quoted is left out."""
    if conversation and conversation.has_shown(highlight.passage, highlight.unit):
        return highlight.spans
    section = [unit for each in paragraphs if each.section == paragraph.section for unit in each.units]
    is_short = _length(section) <= (
        WORDS_MAX if _is_entry(passages[highlight.passage]) else SECTION_WORDS_MAX
    )
    quoted = sorted(section if is_short else paragraph.units, key=lambda each: _offset(passages, each))
    middle = _offset(passages, (highlight.passage, highlight.unit))
    while _length(quoted) > WORDS_MAX:
        is_start_further = middle - _offset(passages, quoted[0]) > _offset(passages, quoted[-1]) - middle
        del quoted[0 if is_start_further else -1]
    while quoted and only_announces(quoted[-1][1], paragraph.section.heading):
        quoted.pop()
    unread = (each for each in quoted if not (conversation and conversation.has_shown(*each)))
    return [span for number, unit in unread for span in spans_of(number, [unit])]


def _is_entry(passage: Passage) -> bool:
    """Whether all of the section answers its heading."""
    asks = any(each in passage.heading for each in QUESTION_MARKS)
    return passage.endorsed or asks or EXAMPLE_HEADING.search(passage.heading) is not None


def _offset(passages: Sequence[Passage], placed: Placed) -> int:
    return passages[placed[0]].offset + placed[1].start


def _length(placed: Sequence[Placed]) -> int:
    return sum(max(unit.words, len(unit.text) // WORD_CHARS_MAX) for _, unit in placed)
