"""Words that users type instead of pressing a button, in all languages."""

import re

from bot.core.command import Command
from bot.core.i18n import N_, words_in_all_languages
from documents.language.scripts import word_count

CONFIRM_WORDS = words_in_all_languages(N_("confirm yes y ok"))
CANCEL_WORDS = words_in_all_languages(N_("cancel no n"))
DONE_WORDS = words_in_all_languages(N_("done"))
_CANCEL_LABELS = words_in_all_languages(N_("Cancel"))
_UNDO_LABELS = words_in_all_languages(N_("Undo"))
SHORT_WORDS_MAX = 12
_CORRECTED_NUMBER = re.compile(
    r"[,;:.!(–—-]\s?(?:(?:no|wait|sorry|oops|actually|rather|or|i meant?|make (?:that|it)"
    r"|nein|doch|lieber|oder|ich meinte?),? ){1,5}"
    r"\d+(?:[.,]\d+)?(?:/\d+)?(?: points?| pts?| punkte?)?(?: instead| please| bitte)?(?:$|[,;.!?)](?!\d))",
    re.IGNORECASE,
)
_QUESTION_START = re.compile(
    r"(?:wh(?:ats?|y|ere|ich|o)|how|explain|define|wa(?:s|rum|nn)|wie(?:so)?|wer|wo|welche\w?|erkläre?)\b",
    re.IGNORECASE,
)


def begins_as_question(line: str) -> bool:
    return _QUESTION_START.match(line) is not None


def is_button_word(line: str) -> bool:
    return line.lower() in CONFIRM_WORDS | CANCEL_WORDS | DONE_WORDS


def confirms(line: str, command: Command) -> bool:
    """Whether the line is a "yes", or the label of the button that confirms the command's card."""
    label = command.confirm.label if command.confirm else None
    return line.lower() in CONFIRM_WORDS or (label is not None and line.lower() == str(label).lower())


def cancels(line: str) -> bool:
    return line.lower() in CANCEL_WORDS


def is_cancel_label(line: str) -> bool:
    """Unlike "no", it answers no question."""
    return line.lower() in _CANCEL_LABELS


def is_undo_label(line: str) -> bool:
    return line.lower().rstrip(".!") in _UNDO_LABELS


def is_short(line: str) -> bool:
    """During a hand-in, a longer message is always a part of the work."""
    return word_count(line) <= SHORT_WORDS_MAX and "\n" not in line


def corrects_number(text: str) -> bool:
    """Whether a clause of the text only takes an earlier number back: ", sorry, I meant 14"."""
    return _CORRECTED_NUMBER.search(" ".join(text.split())) is not None
