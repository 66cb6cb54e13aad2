"""Makes one message from an example: chooses among its alternatives, and fills its placeholders."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from random import Random

from bot.understanding.examples.courses import MadeUpCourse

FILLINGS = Path(__file__).with_name("fillings")
CHOICE = re.compile(r"\(([^()|]*(?:\|[^()|]*)+)\)")
PLACEHOLDER = re.compile(r"\{([a-z_]+|\d+-\d+)\}")
ASIDE = "aside"
SAME_AS = {
    **dict.fromkeys(("aufgabe", "work", "quiz", "assignments"), "assignment"),
    "students": "student",
    "sections": "section",
}
_OWN = "own"
"""In a filling, it marks the words that get the placeholder's slot: "the [own: essay]"."""
_TOKEN = re.compile(r"\[([a-z_.]+(?:=[^\s\[\]]+)?): |(\])|" + PLACEHOLDER.pattern)
_LISTS = {
    "work": "assignments",
    "quiz_name": "quizzes",
    "material_name": "materials",
    "topic": "topics",
    "section_name": "sections",
    "team": "teams",
    "group": "groups",
    "week_title": "weeks",
}
TEXTS = (
    *("announcement_text", "answer_text", "feedback_text", "follow_up_text", "forum_text", "message_text"),
    *("regrade_reason", "regrade_reply", "student_note", "task_instructions", "work_text"),
)
"""The fillings for which people may write anything."""
OTHER_OPENING_SHARE, FURTHER_SENTENCE_SHARE = 0.25, 0.1
_PLAIN_OPENING = re.compile(r"(?:[\w',]+ ){1,4}")


@dataclass(frozen=True, slots=True)
class Piece:
    text: str
    tag: str = ""


@cache
def fillings() -> Mapping[str, list[str]]:
    found = {}
    for path in FILLINGS.glob("*.txt"):
        lines = path.read_text(encoding="utf-8").splitlines()
        found[path.stem] = [line for line in lines if line and not line.startswith("# ")]
    return found


def chosen(example: str, random: Random) -> str:
    """Chooses one of each group of alternatives, the inner ones first."""
    count = 1
    while count:
        example, count = CHOICE.subn(lambda found: random.choice(found[1].split("|")), example)
    return example


@dataclass(frozen=True, slots=True)
class Expansion:
    course: MadeUpCourse
    random: Random
    is_german: bool

    def pieces(self, example: str, slots: Mapping[str, str]) -> list[Piece]:
        """`slots` has the tags of the placeholders outside brackets. Raises ValueError for a faulty one."""
        return [
            Piece(piece.text) if piece.tag.split(".")[-1] in {ASIDE, _OWN} else piece
            for piece in self._expanded(example, slots)
        ]

    def _expanded(self, example: str, slots: Mapping[str, str]) -> list[Piece]:
        text, position = chosen(example, self.random).replace("\\n", "\n"), 0
        levels: list[tuple[str, list[Piece]]] = [("", [])]
        for found in _TOKEN.finditer(text):
            tag, closing, name = found.groups()
            if closing and len(levels) == 1:  # as in "a[0]"
                continue
            levels[-1][1].append(Piece(text[position : found.start()]))
            position = found.end()
            if tag:
                levels.append((tag, []))
            elif closing:
                closed = _within(*levels.pop())
                levels[-1][1].extend(closed)
            else:
                slot = (slots.get(name) or slots.get(SAME_AS.get(name, ""))) if len(levels) == 1 else None
                filled = self._expanded(self._filling(name), {})
                levels[-1][1].extend(_within(slot, filled) if slot else filled)
        if len(levels) > 1:
            raise ValueError(f"[{levels[-1][0]}: is not closed")
        return [piece for piece in (*levels[0][1], Piece(text[position:])) if piece.text]

    def _filling(self, name: str) -> str:
        course = self.course
        if name[0].isdigit():
            least, most = map(int, name.split("-"))
            return str(self.random.randint(least, most))
        if name in _LISTS:
            return course.called(_LISTS[name])
        makers: dict[str, Callable[[], str]] = {
            "student": course.student,
            "username": course.username,
            "title": course.new_title,
            "name": lambda: self.random.choice(course.new_person()),
            "full_name": lambda: " ".join(course.new_person()),
            "term": lambda: max(course.called("topics").split(), key=len),
        }
        if name in makers:
            return makers[name]()
        return self._text(name) if name in TEXTS else self._line(name)

    def _text(self, name: str) -> str:
        """Mixes texts, so that the tagger finds their edges by the words around them, and not by heart."""
        text = self._line(name)
        opening = _PLAIN_OPENING.match(self._line(self.random.choice(TEXTS)))
        if opening and self.random.random() < OTHER_OPENING_SHARE:
            text = " ".join([*opening[0].split()[: self.random.randint(1, 4)], text])
        while self.random.random() < FURTHER_SENTENCE_SHARE:
            text = text.rstrip(".") + self.random.choice((". ", ". ", ", ", " - ", "\n")) + self._line(name)
        return text

    def _line(self, name: str) -> str:
        lines = (self.is_german and fillings().get(f"{name}.de")) or fillings().get(name)
        if not lines:
            raise ValueError(f"there is no filling for {{{name}}}")
        return self.random.choice(lines)


def _within(tag: str, pieces: list[Piece]) -> Iterator[Piece]:
    """Tags the content of brackets. Marks within it become its parts, and the words between them no value."""
    pieces = [piece for piece in pieces if piece.text]
    has_parts = any(piece.tag not in {"", _OWN, ASIDE} for piece in pieces)
    # A name within a text is just words of that text.
    is_only_names = all(piece.tag or not piece.text.strip() for piece in pieces)
    if tag == ASIDE or not (has_parts or is_only_names):
        yield Piece("".join(piece.text for piece in pieces), tag)
        return
    for piece in pieces:
        if piece.tag == _OWN:
            yield Piece(piece.text, tag)
        elif piece.tag in {"", ASIDE}:
            yield Piece(piece.text, ASIDE)
        else:
            yield Piece(piece.text, f"{tag}.{piece.tag}")
