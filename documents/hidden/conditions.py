"""Conditions and switches that are defined outside the file, in any language.

A condition is understood only if it tests one switch with a known name. Every other condition that mentions
solutions, answers, tests or instructors is unclear, and students get none of its branches.
"""

import re
from itertools import pairwise

from documents.hidden.findings import RemovedPart

SOLUTION = (
    r"(?<!\br[eé])(?<!dis)(?<!perre)solutions?|solns?|answers?|mark(?:ing)? ?scheme"
    r"|(?:muster)?(?<!auf)l(?:ö|oe|o)sung(?:en)?|(?<!ver)antwo(?:rt|ord)(?:en)?|r[eé]ponses?|corrig[eé]?s?"
    r"|(?<!re)solu(?:ci(?:[oó]n(?:es)?)?|[cç][aã]o|[cç][oõ]es)|(?<!ri)soluzion[ei]|resp(?:ue|o)stas?|gabarito"
    r"|rispost[ae]|(?:uitwerk|oploss)ing(?:en)?|l[øöo]sning(?:[ae]r)?|rozwi[aą]zani[ae]"
    r"|решени[ея]?|\bответы?|答案|解答"
)
"""The words for it, in lower case. "Resolution" and the like contain none."""
CORRECTION = "corre(?:ction|cci[oó]n|zion)"
"""Means a solution only as a name, and not for certain."""
_OTHER_CORRECTION = re.compile(
    r"(?i)(?:error|bias|bonferroni|continuity|test|testing|gamma|colou?r|spelling|auto)[ _-]?correction"
    r"|correction[ _-]?(?:factor|term)"
)
_SUBJECT = rf"(?:{SOLUTION}|sols?|ans|answerkey|instructors?|teachers?|staff)"
_SHOWING = r"(?:show|print|with|include|is|my|model|sample|muster)?"
_HIDING = r"(?:hide|no|without|omit)"
_ENDING = r"(?:only|notes?|box|block|text|version|mode)?"
_FOR_STAFF = re.compile(_SHOWING + _SUBJECT + _ENDING)
_HIDDEN_TESTS = re.compile("(?:hidden|secret|private)tests?")
_MENTION = re.compile(
    rf".*(?:{SOLUTION}|instructor|teacher|dozent|lehrer|enseignant|spoiler).*"
    rf"|(?:if)?(?:{_SHOWING}|{_HIDING}|avec|sans){CORRECTION}.*"
    rf"|(?:if)?(?:{_SHOWING}|{_HIDING}|hw|pset|lab|exam|quiz){_SUBJECT}{_ENDING}|{_HIDDEN_TESTS.pattern}"
)
_ONLY_IN_CONDITIONS = re.compile(
    rf"(?:{_SHOWING}|{_HIDING})(?:tests?|key|students?|grad(?:er|ing)|reveal|prof|lecturer){_ENDING}"
)
_ASSISTANT = re.compile(r"""(?i)["'](?:tas?|tutors?|graders?)["']|\b(?:is|for)_?(?:ta|tutor|grader)\b""")
_NEGATIONS = frozenset({"no", "not", "hide", "without", "your", "student"})
_WORD = re.compile(r"[A-ZÀ-ÞА-Я]+(?![a-zß-žа-я])|[A-ZÀ-ÞА-Я]?[a-zß-žа-я]+|答案|解答")
_OFF = re.compile(rf"{_SHOWING}(?:{_SUBJECT}|key){_ENDING}")
_ON = re.compile(rf"{_HIDING}(?:{_SUBJECT}|key)|(?:is|for)?students?{_ENDING}")
"""The switches that are off, and those that are on, in the students' version."""
_MAY_BE_DATA = re.compile(r"\b(?:site|page|layout|data|course)\.(?:instructors?|teachers?|staff|key)\b")
"""A site may keep the names of its staff under these names, instead of a switch."""
_ONE_SWITCH = re.compile(
    r"(?P<negation>! ?|not )?(?:(?:site|page|layout|params|meta|data|course)[.$])*(?P<name>[\w-]+)"
    r"(?: ?(?P<operator>[=!])= ?(?P<value>true|false))?",
    re.IGNORECASE,
)


def words_of(name: str) -> list[str]:
    return [word.lower() for word in _WORD.findall(name)]


def is_for_staff(name: str) -> bool:
    """Whether a tag, class or environment is named like `modelSolution` or `instructor-only`."""
    words = words_of(name)
    return any(map(_FOR_STAFF.fullmatch, words)) and _NEGATIONS.isdisjoint(words)


def part_named(name: str) -> RemovedPart:
    return RemovedPart.SOLUTION if is_for_staff(name) else RemovedPart.BLOCK


def mentions_secrets(name: str) -> bool:
    """Whether any word of the name is about solutions, answers, hidden tests or instructors."""
    words = words_of(_OTHER_CORRECTION.sub(" ", name))
    pairs = map("".join, pairwise(words))
    return any(map(_MENTION.fullmatch, words)) or any(map(_HIDDEN_TESTS.fullmatch, pairs))


def is_sensitive(condition: str) -> bool:
    """Whether the condition may tell the staff's version from that of the students."""
    names_staff = mentions_secrets(condition) or bool(_ASSISTANT.search(condition))
    return names_staff or any(map(_ONLY_IN_CONDITIONS.fullmatch, words_of(condition)))


def value_for_students(condition: str) -> bool | None:
    """The value of the condition in the students' version; None if it is not certain."""
    condition = " ".join(condition.removeprefix("!expr ").split())
    if condition.lower() in {"true", "false"}:
        return condition.lower() == "true"
    test = _ONE_SWITCH.fullmatch(condition)
    if test is None or _MAY_BE_DATA.search(condition):
        return None
    name = re.sub("[-_]", "", test["name"]).lower()
    if not (_ON.fullmatch(name) or _OFF.fullmatch(name)):
        return None
    value = bool(_ON.fullmatch(name))
    if test["operator"]:
        value = (value == (test["value"].lower() == "true")) == (test["operator"] == "=")
    return value != bool(test["negation"])


def hidden_branch(condition: str, *, taken_if: bool = True) -> RemovedPart | None:
    """The kind of hidden part for the branch that is taken if the condition has this value. None if students
    get the branch."""
    value = value_for_students(condition)
    if value is None:
        return RemovedPart.UNCLEAR if is_sensitive(condition) else None
    if value == taken_if:
        return None
    return RemovedPart.SOLUTION if is_sensitive(condition) else RemovedPart.BLOCK
