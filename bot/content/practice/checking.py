"""Checks an answer in practice. The nodes never get it."""

from bot.client import QuizQuestion
from bot.content.quiz_formats.matching import parse_matches
from bot.content.quiz_formats.quiz_text import parse_choices
from bot.content.quiz_formats.typed_answers import parse_answer_number, parse_text, without_backticks
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from protos.rules.answer_keys import is_right_number, is_right_text


def is_right(question: QuizQuestion, words: str) -> bool:
    """Raises BadValue if the words are no answer to such a question."""
    if question.items:
        return parse_matches(question, words) == question.right
    if question.short_text:
        return _is_right_text(question, without_backticks(parse_text(words)))
    if words not in question.choices:
        words = words.rstrip("?! ") or words
    if question.choices:
        chosen = parse_choices(question, words)
        return chosen == question.right if question.choose_all else chosen[0] in question.right
    return is_right_number(question, parse_answer_number(words, question.unit))


def _is_right_text(question: QuizQuestion, typed: str) -> bool:
    """A student who is unsure may add a question mark."""
    if len(typed.split()) > 1 + max(len(each.split()) for each in question.texts):
        raise BadValue(_("Type only the answer, or ask for a hint."))
    return is_right_text(question, typed) or is_right_text(question, typed.rstrip("?! "))
