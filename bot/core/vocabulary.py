"""Words that users type instead of pressing a button, in all languages."""

from __future__ import annotations

from bot.core.i18n import N_, words_in_all_languages

CONFIRM_WORDS = words_in_all_languages(N_("confirm yes y ok"))
CANCEL_WORDS = words_in_all_languages(N_("cancel no n"))
DONE_WORDS = words_in_all_languages(N_("done"))


def is_button_word(line: str) -> bool:
    return line.lower() in CONFIRM_WORDS | CANCEL_WORDS | DONE_WORDS


def cancels(line: str) -> bool:
    return line.lower() in CANCEL_WORDS
