"""Guesses whether a message is a password, so that it is not stored as a question."""

from __future__ import annotations

import re

from bot.arguments import spelling
from bot.chat import Chat
from bot.client import LmsError
from bot.understanding.sentence import Sentence
from bot.understanding.vocabulary import Vocabulary
from protos.limits import PASSWORD_CHARACTERS_MIN

PASSPHRASE_WORDS = range(3, 7)
FREQUENT_WORDS = 200
_CODE = re.compile(r"\w\(.*\)|\w\[.*\]|(?i:error|exception)|^https?://|^[A-Z_.]+$")
_NUMBERS = re.compile(r"\d+(?:[-.,:/]\d+)+")
"""Such as a mistyped date."""


def has_form_of_password(sentence: Sentence) -> bool:
    """One long word with digits or symbols, which is not code, a date or a name such as "homework1"."""
    line = sentence.text
    if not _may_be_password(line) or len(line.split()) > 1 or _NUMBERS.fullmatch(line):
        return False
    is_name = len(sentence.tokens) == 1 and any(not each.hidden for each in sentence.mentions)
    has_letters = any(character.isalnum() for character in line)
    return has_letters and not is_name and re.search(r"[\d@#$%^&*+~]|!\w", line) is not None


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


def _may_be_password(line: str) -> bool:
    return len(line) >= PASSWORD_CHARACTERS_MIN and not line.endswith("?") and not _CODE.search(line)
