"""One question of a quiz as a chat message, with buttons or as a Telegram poll."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.client import Assignment, Quiz, QuizQuestion
from bot.commands.quizzes import (
    review,
    text_answers,
)
from bot.commands.quizzes.text_answers import answer_call
from bot.content.quiz_formats.display import (
    OPINION,
    choice_buttons,
    explanation_lines,
    given_answer,
    has_code,
    heading,
    in_a_row,
    lettered_choices,
    to_answer,
)
from bot.core.declarations.understanding import Reading
from bot.core.i18n import AnyText, _
from bot.core.messages import Awaited, Poll, Reply
from bot.core.richtext import Text, bold, join, lines, units

QUESTION_UNITS_MAX = 300
OPTION_UNITS_MAX = 100
EXPLANATION_UNITS_MAX = 200
"""Telegram's limits for a poll. Longer questions are shown as text with buttons."""


def ask_question(
    assignment: Assignment,
    quiz: Quiz,
    place: int,
    remarks: Sequence[Text | AnyText],
    *,
    is_chosen: bool,
) -> Reply:
    """An answer to a question that the student has chosen replaces theirs, and does not hand in."""
    question = quiz.questions[place]
    number = _("Question {number} of {count}", number=place + 1, count=len(quiz.questions))
    introduction = lines(*remarks, *([""] if remarks else []), bold(number))
    if text_answers.messages(quiz, place):
        drafts = drafts_card(assignment, quiz, place, {})
        return replace(drafts, text=lines(introduction, to_answer(question, quiz.questions), "", drafts.text))
    answer = answer_call(assignment, place, quiz.attempt)
    if is_chosen:
        answer += f":replaces={quiz.revisions[place]}"
    elif not quiz.practice and review.is_last_answer(quiz):
        introduction = lines(
            introduction, _("This answer hands in the quiz. To check first, press “Review”.")
        )
    for given in (each for each in quiz.answers if each.question == place):
        introduction = lines(introduction, in_a_row(_("Your answer:"), given_answer(question, given)))
        if question.essay:
            introduction = lines(introduction, _("A message is added to it. To begin again, press “Clear”."))
    choices = () if question.choose_all or question.items else choice_buttons(question, answer)
    ways, poll = (
        review.ways_from(assignment, quiz, place, is_chosen=is_chosen),
        _poll_of(introduction, question),
    )
    return Reply(
        lines(introduction, to_answer(question, quiz.questions)),
        (choices, *ways) if choices else ways,
        poll=poll and replace(poll, buttons=ways),
        items=(assignment.id,),
    ).answered_by(
        text_answers.as_draft(answer, question) if question.takes_text else answer,
        on_reply=text_answers.as_draft(answer, question) if question.essay else answer,
        awaits=Awaited.ANYTHING if choices else Awaited.TEXT,
    )


def drafts_card(assignment: Assignment, quiz: Quiz, place: int, others: Mapping[str, Reading]) -> Reply:
    reply = text_answers.drafts_card(assignment, quiz, place, others)
    ways = review.ways_from(assignment, quiz, place, is_chosen=False)
    if ways and review.is_last_answer(quiz):
        reply = reply.with_line(_("Saving it hands in the quiz. To check first, press “Review”."))
    return replace(reply, buttons=(*reply.buttons, *ways))


def _poll_of(introduction: Text, question: QuizQuestion) -> Poll | None:
    """Returns None if the question is too long for a poll, or has code or pictures."""
    if has_code(join([heading(question), *lettered_choices(question), *explanation_lines(question)])):
        return None
    title = heading(question).plain
    longest = max(map(units, question.choices), default=0)
    if (
        not question.choices
        or question.items
        or question.pictures
        or "\n" in "".join([title, *question.choices])
    ):
        return None
    if units(title) > QUESTION_UNITS_MAX or longest > OPTION_UNITS_MAX:
        return None
    # A poll shows its right options, so there must not be others that were right as well.
    shows_right = question.choose_all or len(question.right) == 1
    right = question.right if shows_right else ()
    explanation = " ".join(question.explanation.split()) if right else ""
    return Poll(
        lines(introduction, OPINION) if question.opinion else introduction,
        title,
        question.choices,
        several=question.choose_all,
        right=right,
        explanation=explanation if units(explanation) <= EXPLANATION_UNITS_MAX else "",
    )
