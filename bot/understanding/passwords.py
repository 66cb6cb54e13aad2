"""Guesses whether a message is a password, so that it is not stored as a question."""

from __future__ import annotations

import re

from bot.arguments import spelling
from bot.chat import Chat
from bot.client import LmsError
from bot.understanding.foreign_questions import has_question_word
from bot.understanding.sentence import Sentence
from bot.understanding.vocabulary import Vocabulary
from protos.limits import PASSWORD_CHARACTERS_MIN
from protos.shared.languages import ENGLISH, OTHER, language_of
from protos.shared.scripts import word_count
from protos.shared.typed_text import ends_with_question_mark

PASSPHRASE_WORDS = range(3, 7)
FOREIGN_PASSPHRASE_WORDS_MAX = 8
FREQUENT_WORDS = 200
_CODE = re.compile(r"\w\(.*\)|\w\[.*\]|(?i:error|exception)|^https?://|^[A-Z_.]+$")
_ASCII_WORD = re.compile("[!-~]+")
_SIGN = re.compile(r"[\d@#$%^&*+~]|!\w")
_ADDED_SIGNS = re.compile(r"(?:\d\d|[!@$%^&*~])$")
_NUMBERS = re.compile(r"\d+(?:[-.,:/]\d+)+|\w+:[\d.]+(?:,\w+:[\d.]+)+")
"""Such as a mistyped date or rubric."""


def has_form_of_password(sentence: Sentence) -> bool:
    """One long word with digits or symbols, which is not code, a date or a name such as "homework1"."""
    line = sentence.text
    if not _may_be_password(line) or len(line.split()) > 1 or _NUMBERS.fullmatch(line):
        return False
    is_name = len(sentence.tokens) == 1 and any(not each.hidden for each in sentence.mentions)
    has_letters = any(character.isalnum() for character in line)
    return has_letters and not is_name and _SIGN.search(line) is not None


async def may_be_passphrase(chat: Chat, sentence: Sentence, vocabulary: Vocabulary) -> bool:
    """An unknown word, or a few words that are no sentence, which the materials do not contain."""
    words = [token.text for token in sentence.tokens if token.text.isalpha()]
    if not (chat.signed_in and _may_be_password(sentence.text) and words):
        return False
    if len(sentence.tokens) == 1:
        is_odd = not vocabulary.is_word(words[0])
    else:
        is_sentence = not set(words).isdisjoint(vocabulary.words[:FREQUENT_WORDS])
        is_familiar = 2 * sum(word in vocabulary for word in words) > len(words)
        is_odd = len(words) in PASSPHRASE_WORDS and not (is_sentence or is_familiar)
    if not is_odd:
        return False
    try:
        return not await chat.lms.materials((await spelling.corrected(chat.lms, sentence.text)).text, limit=1)
    except LmsError:
        return True


def is_foreign_sentence(line: str) -> bool:
    """Whether the line is a sentence in another language than English, without a word like a password. It may
    still be a passphrase."""
    words = (each for each in _ASCII_WORD.findall(line) if len(each) >= PASSWORD_CHARACTERS_MIN)
    if word_count(line) < 2 or any(_SIGN.search(each) and not _NUMBERS.fullmatch(each) for each in words):
        return False
    language = language_of(line)
    if language == OTHER:  # No frequent words are listed for scripts without capitals, such as Chinese.
        return any(each.isalpha() and each.lower() == each.upper() for each in line)
    return language not in {ENGLISH, None}


def is_no_password(line: str) -> bool:
    """Whether the line is a question by its form, or a foreign sentence that is too long for a passphrase."""
    if ends_with_question_mark(line):
        return line.endswith("?") or word_count(line) > 1 or not _SIGN.search(line)
    asks = has_question_word(line) and not _ADDED_SIGNS.search(line)
    return (asks or word_count(line) > FOREIGN_PASSPHRASE_WORDS_MAX) and is_foreign_sentence(line)


def _may_be_password(line: str) -> bool:
    return len(line) >= PASSWORD_CHARACTERS_MIN and not (_CODE.search(line) or is_no_password(line))
