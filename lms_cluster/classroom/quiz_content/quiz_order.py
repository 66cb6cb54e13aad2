"""Stored answers are indexes. When a quiz is changed, they move with their questions and choices."""

import re
from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache

from peewee import Case

from lms_cluster.classroom.quiz_content.corrections import is_correction
from lms_cluster.classroom.quiz_content.pictures import asked_in
from lms_cluster.classroom.quiz_content.quiz_questions import (
    NO_CHOICE,
    chosen,
    form_of,
    is_graded_by_staff,
    stored_choices,
)
from lms_cluster.classroom.rules_versions import (
    LINE_BREAKS_VERSION,
    NAMED_QUESTION_VERSION,
    SCORED_AS_ANSWERED_VERSION,
)
from lms_cluster.errors import LmsError, invalid_field
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.quizzes import QuizAnswer
from storage.state.sets import tuples, update_rows

SIMILARITY_MIN = 0.6
"""A reworded text must be so similar to its old version to be recognized in another place."""


@dataclass(frozen=True, slots=True)
class Move:
    question: int
    """The new index."""
    choices: Sequence[int]
    """The new index of each choice."""
    items: Sequence[int]
    """The new index of each item of a matching question."""

    @property
    def is_shuffled(self) -> bool:
        return any(list(places) != sorted(places) for places in (self.choices, self.items))

    def of_answer(self, choices: Sequence[int]) -> list[int]:
        moved = [NO_CHOICE if choice == NO_CHOICE else self.choices[choice] for choice in choices]
        return _in_order(moved, self.items) if self.items else sorted(moved)


def _in_order[Value](values: Sequence[Value], places: Sequence[int]) -> list[Value]:
    return [values[places.index(place)] for place in range(len(places))]


def move_answers(
    assignment: Assignment, before: lms.NewQuiz, after: lms.NewQuiz, version: int
) -> lms.NewQuiz:
    """Returns `before` in the order of `after`. Raises LmsError INVALID_FIELD if the answers do not fit."""
    of_quiz = QuizAnswer.assignment == assignment.number
    if not QuizAnswer.select().where(of_quiz).exists():
        return before
    moves = moves_between(before, after, version)
    if version >= SCORED_AS_ANSWERED_VERSION:
        _require_corrections(assignment, before, after, moves)
    shuffled = [old for old, move in enumerate(moves) if move.is_shuffled]
    if shuffled:
        new_answer = cache(lambda old, answer: stored_choices(moves[old].of_answer(chosen(answer))))
        given = QuizAnswer.select(QuizAnswer.question, QuizAnswer.answer, QuizAnswer.number)
        rows = tuples(given.where(of_quiz & QuizAnswer.question.in_(shuffled)))
        changed = [
            (new, number) for old, answer, number in rows if (new := new_answer(old, answer)) != answer
        ]
        update_rows([QuizAnswer.answer], [QuizAnswer.number], changed)
    if places := {old: move.question for old, move in enumerate(moves) if move.question != old}:
        moved = QuizAnswer.update(question=Case(QuizAnswer.question, list(places.items())))
        moved.where(of_quiz & QuizAnswer.question.in_(list(places))).execute()
    ordered = sorted(zip(moves, before.questions, strict=True), key=lambda each: each[0].question)
    return lms.NewQuiz(questions=[_moved(question, move) for move, question in ordered], groups=before.groups)


def _require_corrections(
    assignment: Assignment, before: lms.NewQuiz, after: lms.NewQuiz, moves: Sequence[Move]
) -> None:
    """Raises LmsError INVALID_FIELD if a question is replaced that has an answer, or that a finished attempt
    may have left open."""
    replaced = {
        old: move.question
        for old, move in enumerate(moves)
        if not is_correction(_moved(before.questions[old], move), after.questions[move.question])
    }
    answers = QuizAnswer.select().where(QuizAnswer.assignment == assignment.number)
    for old, new in replaced.items():
        if answers.where((QuizAnswer.question == old) | QuizAnswer.submission.is_null(False)).exists():
            raise invalid_field("quiz", "QUIZ_QUESTION_REPLACED", number=new + 1)


def moves_between(before: lms.NewQuiz, after: lms.NewQuiz, version: int) -> list[Move]:
    """Returns a move for each earlier question. Raises LmsError INVALID_FIELD if answers would not fit."""
    _require_same_forms(before.questions, after.questions, version)
    moves = _moves(before.questions, after.questions, version)
    if _groups(before, [each.question for each in moves]) != _groups(after, range(len(moves))):
        raise invalid_field("quiz", "QUIZ_GROUPS_ANSWERED")
    return moves


def _groups(quiz: lms.NewQuiz, places: Sequence[int]) -> list[tuple[int, list[int]]]:
    """How many are drawn from which of the `places`. A group can get another name."""
    return sorted(
        (group.draw, sorted(places[at] for at, each in enumerate(quiz.questions) if each.group == group.name))
        for group in quiz.groups
    )


def answered_in_other_units(
    assignment: Assignment, before: lms.NewQuiz, after: lms.NewQuiz, version: int
) -> list[int]:
    """Returns the new index of each question that has answers and gets another unit. Returns none if the
    change is refused anyway."""
    if not any(each.unit for each in (*before.questions, *after.questions)):
        return []
    given = QuizAnswer.select(QuizAnswer.question).where(QuizAnswer.assignment == assignment.number)
    answered = [place for (place,) in tuples(given.distinct())]
    try:
        _require_same_forms(before.questions, after.questions, version)
        moves = _moves(before.questions, after.questions, version) if answered else []
    except LmsError:
        return []
    places = ((old, moves[old].question) for old in answered)
    return sorted(new for old, new in places if before.questions[old].unit != after.questions[new].unit)


def _moved(question: lms.QuizQuestion, move: Move) -> lms.QuizQuestion:
    moved = lms.QuizQuestion()
    moved.CopyFrom(question)
    moved.choices[:] = _in_order(question.choices, move.choices)
    moved.items[:] = _in_order(question.items, move.items)
    moved.right[:] = move.of_answer(question.right)
    return moved


def _require_same_forms(
    before: Sequence[lms.QuizQuestion], after: Sequence[lms.QuizQuestion], version: int
) -> None:
    added = Counter(map(form_of, after)) - Counter(map(form_of, before))
    if len(before) != len(after) or (added and version < NAMED_QUESTION_VERSION):
        raise invalid_field("quiz", "QUIZ_ANSWERED")
    if added:
        kept = {(each.text, form_of(each)) for each in before}
        # Of several questions with a new form, name one that was neither just moved nor just reworded.
        *_, place = min(
            ((each.text, form) in kept, form == form_of(before[place]), place)
            for place, each in enumerate(after)
            if (form := form_of(each)) in added
        )
        raise invalid_field("quiz", "QUIZ_QUESTION_ANSWERED", number=place + 1)


def _moves(before: Sequence[lms.QuizQuestion], after: Sequence[lms.QuizQuestion], version: int) -> list[Move]:
    old_texts, new_texts = ([whole_text(each) for each in questions] for questions in (before, after))
    old_forms, new_forms = ([form_of(each) for each in questions] for questions in (before, after))
    old_asked, new_asked = (
        [(each.text, list(each.pictures)) for each in questions] for questions in (before, after)
    )
    pairs = cache(_pairs)

    def similarity(old: int, new: int) -> float:
        if old_forms[old] != new_forms[new]:
            return 0
        (text, pictures), (new_text, new_pictures) = old_asked[old], new_asked[new]
        has_pictures = bool(pictures) and pictures == new_pictures
        shared = _similarity(pairs(old_texts[old]), pairs(new_texts[new]))
        return (text == new_text) + has_pictures + shared

    moves = []
    for old, new in enumerate(_new_places(old_texts, new_texts, similarity)):
        if form_of(before[old]) != form_of(after[new]):
            raise invalid_field("quiz", "QUIZ_MOVED_AND_REWORDED")
        if is_graded_by_staff(after[new]) and not is_graded_by_staff(before[old]):
            # The grades that students have would count this essay as 0.
            raise invalid_field("quiz", "QUIZ_QUESTION_ANSWERED", number=new + 1)
        is_sorted = bool(after[new].items)
        choices = _new_choices(before[old].choices, after[new].choices, version, is_sorted=is_sorted)
        moves.append(Move(new, choices, _new_choices(before[old].items, after[new].items, version)))
    return moves


def _new_choices(
    before: Sequence[str], after: Sequence[str], version: int, *, is_sorted: bool = False
) -> list[int]:
    """In a sorted list, a reworded text moves although nobody has changed the order."""
    if is_sorted and len(added := set(after) - set(before)) == 1:
        return [list(after).index(text if text in after else min(added)) for text in before]
    old_words, new_words = ([re.sub(r"[ \t\n]+", " ", text) for text in texts] for texts in (before, after))

    def similarity(old: int, new: int) -> float:
        has_same_words = version >= LINE_BREAKS_VERSION and old_words[old] == new_words[new]
        return has_same_words + _similarity(_pairs(before[old]), _pairs(after[new]))

    return _new_places(before, after, similarity, is_sorted=is_sorted)


def whole_text(question: lms.QuizQuestion) -> str:
    return "\n".join([asked_in(question), *sorted(question.choices), *sorted(question.items)])


def _new_places(
    before: Sequence[str],
    after: Sequence[str],
    similarity: Callable[[int, int], float],
    *,
    is_sorted: bool = False,
) -> list[int]:
    """The index in `after` of each text: of the same text, of the one that is clearly the most similar, or
    else of the new text in its place. Raises LmsError INVALID_FIELD if that place is taken, or
    if it means nothing because the texts are sorted."""
    places = {old: old for old, text in enumerate(before) if text == after[old]}
    free = [new for new in range(len(after)) if new not in places]
    for old, text in enumerate(before):
        same = [new for new in free if after[new] == text]
        if same and old not in places:
            places[old] = same[0]
            free.remove(same[0])
    reworded = [old for old in range(len(before)) if old not in places]
    scores = {(old, new): similarity(old, new) for old in reworded for new in free}
    for old in reworded:
        new = max(free, key=lambda new: scores[old, new])
        rivals = [scores[old, other] for other in free if other != new]
        rivals += [scores[other, new] for other in reworded if other != old]
        is_clear = scores[old, new] >= SIMILARITY_MIN and scores[old, new] > max(rivals, default=0)
        if is_sorted and not is_clear:
            raise invalid_field("quiz", "QUIZ_PAIRS_REWORDED")
        places[old] = new if is_clear else old
    if len(set(places.values())) < len(places):
        raise invalid_field("quiz", "QUIZ_MOVED_AND_REWORDED")
    return [places[old] for old in range(len(before))]


def _pairs(text: str) -> set[str]:
    return {first + second for first, second in zip(f" {text}", f"{text} ", strict=True)}


def _similarity(one: set[str], other: set[str]) -> float:
    """The Dice coefficient of two texts' pairs of characters, from 0 to 1."""
    return 2 * len(one & other) / (len(one) + len(other))
