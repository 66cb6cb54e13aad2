"""Reads an answer to an earlier version of a quiz, and finds its question in the current one. The instructor
has changed the quiz without knowing of this answer, so the place of a question proves nothing."""

import re
from collections.abc import Sequence
from string import ascii_lowercase, digits

from lms_cluster.classroom.quiz_content.quiz_order import Move, whole_text
from lms_cluster.classroom.quiz_content.quiz_questions import NO_CHOICE, checked_answer, chosen, form_of
from lms_cluster.classroom.quiz_content.typed_answers import comparable
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms

_BETWEEN_LABELS = re.compile(r"and|und|[-–>→=:.,;&) ]")
_IN_NUMBERS = digits + "-−–+.,/ ex×*·^¼½¾²³"
_WITHOUT_UNIT = re.compile(r"[-−+0-9.,/ eEx×*^¼-¾]+")


def as_shown(data: lms.NewQuizAnswer, shown: lms.NewQuiz, rules: int) -> lms.NewQuizAnswer | None:
    """A client cannot read earlier questions, so it sends the typed words with each possible reading. Returns
    the request with the reading that fits the question, or None if none does."""
    question, read = shown.questions[data.question], _copy(data)
    if not question.choices:
        read.ClearField("choices")
    if question.essay or question.short_text:
        read.number = ""
        return read
    if not data.text:
        return data
    read.text, read.draft = "", False
    if not (question.choices or _WITHOUT_UNIT.fullmatch(data.text.removesuffix(question.unit))):
        return None
    has_letters = _is_valid(read, shown, rules)
    is_button = has_letters and data.text.endswith(")")
    if not (question.items or is_button) and (named := _named_choices(question, data.text, rules)):
        if len(named) > 1 or (has_letters and named != list(data.choices)):
            return None
        read.choices[:] = named
    return read if _is_valid(read, shown, rules) else None


def may_be_answer(data: lms.NewQuizAnswer, shown: lms.NewQuiz, rules: int) -> bool:
    """Judges words that fit no reading, such as "a and c". Anything but a choice or a number may be a
    password or a personal remark, which nobody must get."""
    question = shown.questions[data.question]
    typed = comparable(question, data.text, rules)
    if not question.choices:
        return bool(data.number) or set(typed) <= set(
            _IN_NUMBERS + comparable(question, question.unit, rules)
        )
    count = max(len(question.choices), len(question.items))
    labels = ascii_lowercase[:count] + "".join(map(str, range(1, count + 1)))
    has_only_labels = set(_BETWEEN_LABELS.sub("", typed)) <= set(labels)
    return has_only_labels or bool(_named_choices(question, data.text, rules))


def _named_choices(question: lms.QuizQuestion, words: str, rules: int) -> list[int]:
    if words in question.choices:
        return [list(question.choices).index(words)]
    typed, *choices = (
        comparable(question, each.replace("`", ""), rules) for each in (words, *question.choices)
    )
    return [at for at, each in enumerate(choices) if each == typed]


def _is_valid(data: lms.NewQuizAnswer, shown: lms.NewQuiz, rules: int) -> bool:
    try:
        stored_answer(data, shown, rules)
    except LmsError:
        return False
    return True


def stored_answer(data: lms.NewQuizAnswer, quiz: lms.NewQuiz, rules: int) -> str:
    """Returns a choice or a number as it is stored, or nothing for a text. Raises LmsError INVALID_FIELD."""
    if data.draft or data.text:
        return ""
    fields = Fields()
    answer = checked_answer(quiz, data.question, data, fields, rules)
    fields.done()
    return answer


def moved_request(
    data: lms.NewQuizAnswer, shown: lms.NewQuiz, quiz: lms.NewQuiz, rules: int
) -> lms.NewQuizAnswer | None:
    """Returns the request for the current questions, or None if it fits none of them. Raises LmsError
    INVALID_FIELD."""
    move = _move_of(data.question, shown.questions, quiz.questions)
    if move is None:
        return None
    moved = _copy(data)
    moved.ClearField("version")
    moved.question = move.question
    if move.choices and not data.clear:
        choices = move.of_answer(chosen(stored_answer(data, shown, rules)))
        moved.choices[:] = [each for each in choices if each != NO_CHOICE]
        moved.open_items[:] = [item for item, each in enumerate(choices) if each == NO_CHOICE]
    return moved


def _move_of(old: int, before: Sequence[lms.QuizQuestion], after: Sequence[lms.QuizQuestion]) -> Move | None:
    new = _recognized(old, [*map(whole_text, before)], [*map(whole_text, after)])
    if new is None:
        return None
    seen, now = before[old], after[new]
    if (form_of(seen), seen.unit) != (form_of(now), now.unit):
        return None
    choices, items = _all_recognized(seen.choices, now.choices), _all_recognized(seen.items, now.items)
    return None if choices is None or items is None else Move(new, choices, items)


def _all_recognized(before: Sequence[str], after: Sequence[str]) -> list[int] | None:
    places = [new for old in range(len(before)) if (new := _recognized(old, before, after)) is not None]
    return places if len(places) == len(before) else None


def _recognized(old: int, before: Sequence[str], after: Sequence[str]) -> int | None:
    """Returns the index in `after` of exactly the same text. One word, or a space in code, can change the
    right answer."""
    olds, news = ([at for at, each in enumerate(texts) if each == before[old]] for texts in (before, after))
    return news[olds.index(old)] if len(olds) == len(news) else None


def _copy(data: lms.NewQuizAnswer) -> lms.NewQuizAnswer:
    copy = lms.NewQuizAnswer()
    copy.CopyFrom(data)
    return copy
