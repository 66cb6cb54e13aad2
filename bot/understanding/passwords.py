"""Guesses whether a message is a password, so that it is not stored as a question."""

import re

from bot.arguments import spelling
from bot.client import LmsError, Material
from bot.core.chat_state import Dialog
from bot.core.date_reader import is_date
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.understanding import Reading, Sense
from bot.core.parsing.formulas import is_formula
from bot.core.parsing.stated_passwords import names_password
from bot.core.turn.passwords import may_get_unseen_password
from bot.understanding.course_words import Likeness
from bot.understanding.foreign_questions import has_question_word
from bot.understanding.guess import PERSONAL_MIN, SECRET, Guess
from bot.understanding.intents import CORRECTION
from bot.understanding.message import OFFERED_MIN, Message
from bot.understanding.wording import everyday_words, frequent_words, is_known, resembles_wording
from documents.language.languages import ENGLISH, GERMAN, OTHER, language_of
from documents.language.names_nouns import KINDS
from documents.language.scripts import word_count
from documents.language.typed_text import ends_with_question_mark
from protos.limits import PASSWORD_CHARACTERS_MIN

PASSPHRASE_WORDS = range(3, 7)
FOREIGN_PASSPHRASE_WORDS_MAX = 8
SECRET_MIN = 0.5
_CODE = re.compile(r"\w\(.*\)|\w\[.*\]|(?i:error|exception)|^https?://|^[A-Z_.]+$")
_ASCII_WORD = re.compile("[!-~]+")
_SIGN = re.compile(r"[\d@#$%^&*+~]|!\w")
_ADDED_SIGNS = re.compile(r"(?:\d\d|[!@$%^&*~])$")
_NUMBERS = re.compile(r"\d+(?:[-.,:/]\d+)+|\w+:[\d.]+(?:,\w+:[\d.]+)+")
"""Such as a mistyped date or rubric."""


async def is_password(message: Message, whole: Guess, dialog: Dialog | None) -> bool:
    if _is_expected_formula(message, dialog) or _is_value(message):
        return False
    if _has_form_of_password(message.text) or tells_password(whole):
        return True
    if not may_get_unseen_password(message.chat):
        return False
    # The tagger can be sure of nonsense.
    has_wording = any(
        resembles_wording(word.text) for word in message.tagged.inputs.words if word.text.isalpha()
    )
    is_request = whole.is_sure and has_wording and (dialog is not None or whole.family != CORRECTION)
    return not is_request and await _may_be_passphrase(message)


def tells_password(guess: Guess) -> bool:
    is_about_password = guess.probability_of(SECRET, "password", "login") >= SECRET_MIN
    return is_about_password and guess.probability_of(SECRET) >= PERSONAL_MIN


def leaves_password(message: Message, whole: Guess, reading: Reading) -> bool:
    """Whether the unused words, which are stored, may have one: "reset Ada's password to …"."""
    meant = reading.others if reading.sense is Sense.UNCLEAR else (reading, *reading.later_parts)
    unused = [word for each in meant for words in each.unused for word in words.split()]
    if not (unused and names_password(message.text)):
        return False
    return whole.probability_of(SECRET) >= OFFERED_MIN or any(map(_has_form_of_password, unused))


def may_be_secret(message: Message, dialog: Dialog | None) -> bool:
    """Whether to believe the tagger, to which a language that it has not learned looks like a password."""
    chat, text = message.chat, message.text
    if is_unlearned(text):
        return not is_no_password(text) and (may_get_unseen_password(chat) or not chat.signed_in)
    is_question = ends_with_question_mark(text) and is_no_password(text)
    return not (is_question or _is_expected_formula(message, dialog) or _is_value(message))


def is_unlearned(line: str) -> bool:
    return is_foreign_sentence(line) and language_of(line) != GERMAN


def _is_expected_formula(message: Message, dialog: Dialog | None) -> bool:
    """Whether the text is a formula between dollar signs, or in the dialog of a command with formulas."""
    text, args = message.text, message.chat.registry.commands[dialog.command].args if dialog else ()
    is_marked = text.startswith("$") and text.endswith("$")
    is_expected = any(isinstance(arg, TextArg) and arg.has_formulas for arg in args)
    return (is_marked or is_expected) and is_formula(text)


def _is_value(message: Message) -> bool:
    """Whether the message is only a date, a name of the course, or one such as "homework1"."""
    words = [word for word in message.tagged.inputs.words if word.text[0].isalnum()]
    if len(words) > PASSPHRASE_WORDS.stop:
        return False
    is_numbered = len(words) == 2 and words[0].text in KINDS and len(words[1].text) <= 2
    is_name = all(Likeness.PHRASE in found.values() for found in message.course.words.matches(words))
    is_plain = message.text[-1].isalnum()
    return (
        (is_plain and (is_numbered or is_name))
        or bool(_NUMBERS.fullmatch(message.text))
        or is_date(message.text)
    )


def _has_form_of_password(line: str) -> bool:
    """One long word with digits or symbols, which is not code."""
    is_one_word = len(line.split()) == 1 and any(map(str.isalnum, line))
    return is_one_word and _may_be_password(line) and _SIGN.search(line) is not None


async def _may_be_passphrase(message: Message) -> bool:
    """An unknown word, or a few words that are no sentence, which the materials do not contain."""
    chat, tokens = message.chat, message.tagged.inputs.words
    words = [token.text for token in tokens if token.text.isalpha()]
    if not (chat.signed_in and _may_be_password(message.text) and words):
        return False
    if len(tokens) == 1:
        is_odd = not is_known(words[0])
    else:
        is_sentence = not frequent_words().isdisjoint(words)
        is_familiar = 2 * sum(everyday_words()[word] > 1 for word in words) > len(words)
        is_odd = len(words) in PASSPHRASE_WORDS and not (is_sentence or is_familiar)
    if not is_odd:
        return False
    try:
        return not await chat.lms.get_all(
            Material, words=(await spelling.corrected(chat.lms, message.text)).text, limit=1
        )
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
