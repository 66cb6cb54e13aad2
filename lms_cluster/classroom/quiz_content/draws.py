"""A student's own quiz: which questions they get, and the order of questions and choices.

Stored rows have the quiz's indexes. All that a student reads or sends has those of their draw.
"""

from collections.abc import Sequence
from hashlib import sha256
from typing import NamedTuple

from lms_cluster.classroom.quiz_content.quiz_questions import answer_line, chosen, stored_choices
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.sets import grouped


class Draw(NamedTuple):
    places: Sequence[int]
    """The indexes of the drawn questions, in the student's order."""
    orders: Sequence[Sequence[int]]
    """For each of them, the indexes of its choices in the student's order. Empty if they are not shuffled."""

    def order_of(self, place: int) -> Sequence[int]:
        return self.orders[self.places.index(place)] if place in self.places else ()

    def shown_question(self, place: int, question: lms.QuizQuestion) -> lms.QuizQuestion:
        shown = lms.QuizQuestion()
        shown.CopyFrom(question)
        shown.group = ""
        if order := self.order_of(place):
            shown.choices[:] = [question.choices[at] for at in order]
            shown.right[:] = self.shown_choices(place, question.right)
        return shown

    def shown_choices(self, place: int, choices: Sequence[int]) -> list[int]:
        order = self.order_of(place)
        return sorted(order.index(at) if at in order else at for at in choices) if order else list(choices)

    def stored_request(self, data: lms.NewQuizAnswer) -> lms.NewQuizAnswer:
        """Raises LmsError INVALID_FIELD. An unknown choice stays unknown."""
        if data.question >= len(self.places):
            raise invalid_field("question", "UNKNOWN_QUESTION", count=len(self.places))
        stored, order = lms.NewQuizAnswer(), self.orders[data.question]
        stored.CopyFrom(data)
        stored.question = self.places[data.question]
        stored.choices[:] = [order[at] if at < len(order) else at for at in data.choices]
        return stored

    def answer_line(self, place: int, question: lms.QuizQuestion, answer: str | None, is_draft: bool) -> str:
        """The line has the student's number, and the one that staff know if that differs."""
        position = self.places.index(place)
        if answer and (order := self.orders[position]):
            answer = stored_choices(sorted(chosen(answer), key=order.index))
        line = answer_line(position, question, answer, is_draft)
        return line if position == place else line.replace(" ", f" [Question {place + 1}] ", 1)


def is_drawn(quiz: lms.NewQuiz) -> bool:
    return bool(quiz.groups) or quiz.settings.shuffle_questions or quiz.settings.shuffle_choices


def places_of(quiz: lms.NewQuiz, draw: Draw | None) -> Sequence[int]:
    """Without a draw, a student has all questions as they were written."""
    return draw.places if draw else range(len(quiz.questions))


def shuffles_choices(quiz: lms.NewQuiz, question: lms.QuizQuestion) -> bool:
    """Opinions are often a scale, and the choices of a matching question are sorted."""
    return quiz.settings.shuffle_choices and not (
        question.fixed_choices or question.opinion or question.items
    )


def new_draw(quiz: lms.NewQuiz, seed: str) -> Draw | None:
    """The seed is no secret, and many authors write the right choice first. So the order of choices follows
    from their texts, and not from their indexes."""
    if not is_drawn(quiz):
        return None

    def rank(*key: object) -> bytes:
        return sha256("/".join([seed, *map(str, key)]).encode()).digest()

    def order(place: int) -> list[int]:
        question = quiz.questions[place]
        choices = question.choices if shuffles_choices(quiz, question) else ()
        return sorted(range(len(choices)), key=lambda at: rank("choice", place, choices[at]))

    mixed = sorted(range(len(quiz.questions)), key=lambda place: rank("draw", place))
    members = grouped((quiz.questions[place].group, place) for place in mixed)
    places = members[""]
    for group in quiz.groups:
        places += members[group.name][: group.draw]
    places.sort(key=(lambda place: rank("order", place)) if quiz.settings.shuffle_questions else None)
    return Draw(places, [order(place) for place in places])
