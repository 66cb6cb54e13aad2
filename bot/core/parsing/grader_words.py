"""Words of a grader that are neither a grade nor feedback: orders to the bot, and points that were lost."""

import re

from bot.core.i18n import N_, words_in_all_languages
from bot.core.parsing.vocabulary import CANCEL_WORDS, CONFIRM_WORDS, DONE_WORDS

_BACK = words_in_all_languages(N_("back previous prev undo revert oops whoops"))
_ORDERS = words_in_all_languages(
    N_("save next help skip stop quit exit continue pause wait later menu finish finished")
)
_FILLERS = words_in_all_languages(
    N_(
        "go take me to the a one step last that this it student submission grade grading "
        "comment please sorry can i now and for"
    )
)
_BACK_TO = re.compile(
    r"(?:(?:go )?back to|zur(?:ü|ue|u)ck zu[mr]?) \w+|(?:wrong|last) student|last one|goback"
)

_BEFORE_AMOUNT = (
    r"(?:minus|lost|forfeit(?:s|ed)?|los(?:es?|ing)|(?:deduct|subtract|dock)(?:s|ed|ing)?"
    r"|drops?|dropped|costs?|removed?|missed|penali[sz]ed?|(?:down|reduced?|lower(?:ed)?) by"
    r"|(?:takes?|took|taking|knock) (?:off|away)"
    r"|(?:deduction|penalty)(?: of)?|(?:punkt)?abzug(?: von)?|abzüglich|verliert|verlor|es\sfehl(?:en|t))"
)
_AFTER_AMOUNT = (
    r"(?:(?:taken )?(?:off|away)|deducted|deduction|subtracted|docked|penalty|lost|less|fewer|missing"
    r"|abzug|abgezogen|abziehen|verloren|weniger|fehlen)"
)
_AMOUNT = r"(?:\d{1,4}(?:[.,]\d{1,2})?|one|two|three|four|five|ten|einen|zwei|drei|vier|fünf|zehn)"
_UNIT = r"(?:\s?(?:points?|pts?|marks?|punkte?|pkte?|p)\b)?"
_IS = r"(?:(?:is|are|was|were|gets?|will\sbe|werden|wurden) )?"
# In "15 missing tests" and "18 off by one", the number is the grade.
_REASON = (
    r"(?=\s*(?:$|[,;:.!(])|\s+(?:[-–—]\s|(?:for|because|due|since|as|on|in|from|für|wegen|weil|bei|im)\b))"
)
_LIST_OF_GAPS = r"\s+(?:missing|fehlen)\s*[-–—:]\s*\S"  # "17 Missing: tests"
DEDUCTION = re.compile(
    rf"\b{_BEFORE_AMOUNT}:?\s+{_AMOUNT}\b|(?<![\w.,/])(?!0\s){_AMOUNT}(?!{_LIST_OF_GAPS}){_UNIT}\s+{_IS}"
    rf"(?:{_AFTER_AMOUNT}{_REASON}|(?:off|deducted|abzug)\s(?!by\b|topic|track|to\b|the mark))",
    re.IGNORECASE,
)
""" "lost 3 points", "minus 3", "3 off for style"."""
_LINK = r"(?:and|or|to|plus|minus|less|point|no|und|oder|bis|komma|nein)"
_SHARE = r"(?:(?:a|one|three|eine?n?|drei)[ -]?)?(?:half|quarters?|halb(?:e[nr]?)?|viertel)\b"
_MORE_POINTS = re.compile(
    rf"\W*(?:[\d½¼¾]|{_SHARE}\W*$|einhalb|{_LINK}\W+(?:[\d½¼¾]|{_SHARE}|{_AMOUNT}\b))", re.IGNORECASE
)
NUMBER_IN_WORDS = re.compile(rf"\d{{1,4}} (?:einhalb|(?!no ){_LINK} (?:[½¼¾]|{_SHARE}|{_AMOUNT}\b))")
"""The number goes on in lower case, as in "8 and a half" or "7 or 8"."""


def leaves_points_alone(words: str) -> bool:
    """Returns False if the words after a number may change it, as in "8 and a half" or "10 -2"."""
    return _MORE_POINTS.match(words) is None


def is_for_bot(line: str) -> bool:
    """Whether the line is only an order, such as "next one please" or "go back"."""
    words = set(_words(line)) - _FILLERS
    known = _BACK | _ORDERS | CANCEL_WORDS | CONFIRM_WORDS | DONE_WORDS
    return (bool(words) and words <= known) or _names_earlier_work(line)


def asks_to_go_back(line: str) -> bool:
    return _names_earlier_work(line) or (is_for_bot(line) and not _BACK.isdisjoint(_words(line)))


def _names_earlier_work(line: str) -> bool:
    words = _words(line)
    rest = [word for word in words if word not in _BACK | {"sorry"}]
    return any(_BACK_TO.fullmatch(" ".join(each)) for each in (words, rest))


def _words(line: str) -> list[str]:
    return re.findall(r"\w+", line.lower())
