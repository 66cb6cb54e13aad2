"""GPT-2's drafts of a short answer: their prompt, their vocabulary, and their completion from the quotes."""

import re
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from typing import Protocol

from tutor.text import sentences

END_OF_TEXT = "<|endoftext|>"
YES = "Yes, "
NO = "No, "
MARKS = ("«", "»")
"""These enclose the words that answer. Each is one token of GPT-2."""
COPIED_WORDS_MIN = 2
"""A part of a draft counts as copied if it has this many words of the quote in a row."""
COPYING_WORDS = 3
"""After so many of the marked words in a row, GPT-2 nearly always copies the others."""
QUALIFIER = r",? (?:but|although|so that|unless|provided)\b"
"""Begins a part of a sentence without which a definition or a rule is incomplete."""

_WORD = re.compile(r"[^\W_]+")
_REST_OF_WORD = re.compile(r"\w*")
_REST_OF_PHRASE = re.compile(r"(?:[^.,;:!?(–—]|[.,:](?=\d))*")
_QUALIFYING_PHRASE = re.compile(QUALIFIER + _REST_OF_PHRASE.pattern)
_OPEN_END = re.compile(r",?\s+(?:and|or|but|although|so that|unless|provided)$")
_COMMON = frozenset(
    _WORD.findall(
        """
        yes no not never a an the this that these those there it its they them their he his him she her
        we our you your one ones who whom whose which what when where while whereas how why because so as if
        then than is are was were be been being do does did has have had having can cannot could may might
        must will would should and or but nor both each every all any some only also just even such same other
        into out up through between about during before after since until of to in on at for from with without
        within by instead rather either neither whether use uses used using make makes get gets means called
        s t isn aren don doesn
        """
    )
)
"""Permitted besides the words of the quotes and the question."""
_ENDINGS = ("", "e", "s", "es", "ed", "ing")


@dataclass(frozen=True, slots=True)
class Span:
    """Characters `start` to `end` of a text, which answer a question best.

    Three fields are log odds. `score`: that the text answers. `contradicts`: that it contradicts the
    question. `yes`: that the answer is yes rather than no, if the question asks for that.
    """

    start: int
    end: int
    score: float
    contradicts: float = 0.0
    yes: float = 0.0


class Finder(Protocol):
    """The interface of the question-answering model."""

    def find(self, question: str, text: str, start: int = 0) -> Span | None: ...


@dataclass(frozen=True, slots=True)
class Evidence:
    """The text of the quotes, and the heading of the section that they are from."""

    heading: str
    text: str
    is_rule: bool = False
    """It says how the course is run, so none of its conditions may be left out."""

    @classmethod
    def parse(cls, line: str) -> Evidence:
        """The reverse of `str`, for the training data."""
        heading, _, text = line.partition(": ")
        return cls(heading, text) if text else cls("", line)

    def __str__(self) -> str:
        return f"{self.heading}: {self.text}" if self.heading else self.text

    def find_answer(self, finder: Finder, question: str) -> Span | None:
        """The span is in `text`; the heading only helps to understand it."""
        start = len(str(self)) - len(self.text)
        found = finder.find(question, str(self), start)
        if found is None:
            return None
        return replace(found, start=max(0, found.start - start), end=found.end - start)

    def marked(self, span: Span) -> str:
        """The evidence with MARKS around the whole words of `span`."""
        start = self.text.rfind(" ", 0, span.start + 1) + 1
        end = found.end() if (found := _REST_OF_WORD.match(self.text, span.end)) else span.end
        opening, closing = MARKS
        text = f"{self.text[:start]}{opening} {self.text[start:end]} {closing}{self.text[end:]}"
        return str(replace(self, text=text))


def prompt(question: str, evidence: str) -> str:
    """The answer follows after a space."""
    return f"{_one_line(evidence)}\n\nQuestion: {_one_line(question)}\nAnswer:"


def _one_line(text: str) -> str:
    """Removes line breaks and END_OF_TEXT."""
    return " ".join(text.replace(END_OF_TEXT, " ").split())


def words(text: str) -> list[str]:
    """Letters and digits in a row, in lower case."""
    return [word.lower() for word in _WORD.findall(text)]


def permitted_words(question: str, evidence: str) -> frozenset[str]:
    """The words of both texts with their regular inflections, and the most common words; in lower case."""
    given = set(words(f"{evidence} {question}"))
    stems = {word.removesuffix(ending) for word in given - _COMMON if word.isalpha() for ending in _ENDINGS}
    return _COMMON | given | {stem + ending for stem in stems if len(stem) > 2 for ending in _ENDINGS}


def without_verdict(draft: str) -> str:
    return draft.removeprefix(YES).removeprefix(NO)


def first_sentence(text: str) -> str:
    """Empty if `text` has no complete sentence."""
    first = next((each.text for each in sentences(text)), "")
    return first if first.rstrip(")”\"'").endswith(".") else ""


def has_begun_to_copy(draft: str, evidence: str) -> bool:
    """Whether the draft ends with a run of the words between MARKS, so that `completed` can add the rest."""
    marked = words(evidence.partition(MARKS[0])[2].partition(MARKS[1])[0])
    ending = words(draft)[-COPYING_WORDS:]
    runs = (marked[at : at + COPYING_WORDS] for at in range(len(marked) - COPYING_WORDS))
    return ending in runs


def completed(draft: str, text: str, span: Span, *, with_qualifier: bool = False) -> str:
    """The draft's own beginning, up to where it starts to copy the marked words of `text`, and from there
    `text` verbatim: at least to the end of `span`. This restores what GPT-2 has dropped, such as a "not" or
    a condition. `with_qualifier`: also the QUALIFIER that follows. Empty if the draft copies none of the
    marked words."""
    ours, theirs = list(_WORD.finditer(draft)), list(_WORD.finditer(text))
    matcher = SequenceMatcher(None, words(draft), words(text), autojunk=False)
    copied = [
        block
        for block in matcher.get_matching_blocks()
        if block.size >= COPIED_WORDS_MIN and theirs[block.b + block.size - 1].end() > span.start
    ]
    if not copied or theirs[copied[0].b].start() >= span.end:
        return ""
    first, last = copied[0], copied[-1]
    end = max(span.end, theirs[last.b + last.size - 1].end())
    for pattern in (_REST_OF_PHRASE, _QUALIFYING_PHRASE) if with_qualifier else (_REST_OF_PHRASE,):
        end = rest.end() if (rest := pattern.match(text, end)) else end
    body = _OPEN_END.sub("", text[theirs[first.b].end() : end].rstrip(".,;: "))
    return _one_line(f"{draft[: ours[first.a].end()]}{body}.")
