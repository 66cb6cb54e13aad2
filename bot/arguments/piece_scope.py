"""The part of a piece and the version of its grade, as the calls of /gradenext name them.

A part has a number, which is its position in the rubric or that of its question.
"""

import re
from dataclasses import dataclass

from bot.client import Assignment, PieceKey
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.dialogs.answers import OLD_BUTTON
from bot.core.i18n import _

_ESSAY = "Question "
"""The nodes call an essay so, with the number of its question."""
_SCOPE = re.compile(r"(\d{0,3})(?:([vr])(\d{1,6}))?", re.ASCII)


@dataclass(frozen=True, slots=True)
class Scope:
    """The value of the option `of`, such as "2v1"."""

    part: int = 0
    version: int | None = None
    """The version of the grade that saving replaces. None if the piece or the part is not graded."""
    is_regrade: bool = False

    @classmethod
    def parse(cls, word: str) -> Scope:
        if not (found := _SCOPE.fullmatch(word)):
            raise BadValue(phrases.not_a_choice(word))
        return cls(int(found[1] or 0), int(found[3]) if found[2] else None, found[2] == "r")

    @classmethod
    def in_call(cls, call: str) -> Scope:
        return cls.parse(call.partition(":of=")[2].partition(":")[0])

    def key(self, submission_id: str, assignment: Assignment) -> PieceKey:
        return PieceKey(submission_id, part_name(self.part, assignment), self.version)

    @property
    def word(self) -> str:
        version = "" if self.version is None else f"{'r' if self.is_regrade else 'v'}{self.version}"
        return f"{self.part or ''}{version}"

    @property
    def words(self) -> list[str]:
        return [f"of={self.word}"] if self.word else []


def submission_in(call: str) -> str:
    """Returns the id of the submission that a call names, or nothing."""
    return call.partition(":submission=")[2].partition(":")[0]


def part_name(number: int, assignment: Assignment) -> str:
    """Returns nothing for 0, which is the whole piece. Raises BadValue."""
    rubric = assignment.rules.rubric
    if not number:
        return ""
    if assignment.questions:
        return f"{_ESSAY}{number}"
    if number > len(rubric):
        raise BadValue(str(OLD_BUTTON))
    return rubric[number - 1].criterion


def part_number(name: str, assignment: Assignment) -> int:
    if assignment.questions and (essay := re.fullmatch(rf"{_ESSAY}([0-9]{{1,4}})", name)):
        return int(essay[1])
    names = ["", *(line.criterion for line in assignment.rules.rubric)]
    if name not in names:
        raise BadValue(_("The rubric has just changed. Please open the work again."))
    return names.index(name)
