"""/groupquiz: the questions of a practice quiz as anonymous polls in a group."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from random import Random
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, QuizQuestion
from bot.commands.assignments.assignments import ASSIGNMENT, find_quiz
from bot.commands.course.groups import instructor_in_group
from bot.commands.quizzes import router
from bot.commands.quizzes.quiz import poll_of
from bot.content.quiz_formats.display import (
    explanation_lines,
    lettered_choices,
    numbered_items,
    question_text,
    right_answer,
)
from bot.content.quiz_formats.pictures import picture_files
from bot.core import phrases
from bot.core.command import STAFF, Arg, BadValue
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply, Role
from bot.core.richtext import bold, join, lines, spoiler
from bot.replies import button, card
from protos.limits import QUIZ_POOL_MAX

AT_ONCE = 10
"""Telegram allows twenty messages per minute in a group."""


class GroupQuizArgs(TypedDict):
    assignment: str
    first: int | None


@router.command(
    "groupquiz",
    N_("ask a practice quiz in a group, as polls"),
    "/groupquiz A1",
    STAFF,
    replace(ASSIGNMENT, prompt=N_("Which practice quiz?")),
    Arg(
        "first",
        N_("With which question do you want to start? Its number."),
        parse=arguments.whole_number(1, QUIZ_POOL_MAX),
        required=False,
    ),
    for_sender=True,
)
async def send_polls(chat: Chat, values: GroupQuizArgs) -> Reply:
    if chat.role is not Role.GROUP:
        raise BadValue(_("Type /groupquiz in the group that is linked to the course."))
    instructor = await instructor_in_group(chat)
    quiz = await find_quiz(chat, values["assignment"])
    title = phrases.item_label(quiz.id, quiz.title)
    if quiz.opens_later:
        raise BadValue(_("{quiz} has not opened yet.", quiz=title))
    content = await chat.client.as_user(instructor.token).quiz(quiz.id)
    if not content.practice:
        raise BadValue(_("{quiz} is graded. In a group you can only ask practice quizzes.", quiz=title))
    is_secret = not content.answers_shown
    questions = [each for each in content.questions if not (is_secret and (each.group or quiz.limit_minutes))]
    if not questions:
        raise BadValue(
            _(
                "{quiz} has a time limit or draws its questions. You can ask them here after its close.",
                quiz=title,
            )
        )
    first = (values["first"] or 1) - 1
    shown = questions[first : first + AT_ONCE]
    if not shown:
        raise BadValue(_("{assignment} has no such question.", assignment=title))
    for place, question in enumerate(shown, start=first + 1):
        asked = _shuffled(question) if content.settings.shuffle_choices else question
        files = await picture_files(chat.client.as_user(instructor.token), quiz.id, question)
        await chat.send_once(replace(_ask(quiz, asked, place, len(questions)), files=files))
    end = _end(quiz, questions[first + AT_ONCE :], first + AT_ONCE + 1)
    if len(questions) < len(content.questions):
        return end.with_line(_("Questions that students draw are left out until the quiz has closed."))
    return end


def _shuffled(question: QuizQuestion) -> QuizQuestion:
    """An author who relies on shuffling may have written every right choice first."""
    if question.fixed_choices or question.opinion or question.items:
        return question
    choices = sorted(question.choices)
    Random(question.text).shuffle(choices)  # noqa: S311
    right = sorted(choices.index(question.choices[at]) for at in question.right)
    return replace(question, choices=tuple(choices), right=tuple(right))


def _ask(quiz: Assignment, question: QuizQuestion, place: int, count: int) -> Reply:
    number = _("Question {number} of {count}", number=place, count=count)
    introduction = lines(phrases.item_label(quiz.id, quiz.title), bold(number))
    poll = poll_of(introduction, question)
    # Telegram cannot hide code, so this has the usual font.
    hidden = spoiler(lines(right_answer(question), *explanation_lines(question)).plain)
    asked = question_text(question)  # without the points
    answer = [join([_("Answer:"), hidden], " ")] if hidden.plain.strip() else []
    is_poll = poll and (poll.right or question.opinion)
    return Reply(
        lines(introduction, asked, *numbered_items(question), *lettered_choices(question), *answer),
        poll=replace(poll, description=introduction, question=asked.plain, anonymous=True)
        if poll and is_poll
        else None,
    )


def _end(quiz: Assignment, left: Sequence[QuizQuestion], next_question: int) -> Reply:
    more = ngettext("{count} more question", "{count} more questions", len(left))
    return card(
        _("Nobody sees who chose what, and the answers do not count."),
        _("To answer all questions on your own, open the quiz in the private chat."),
        buttons=[
            *([button(more, "groupquiz", quiz.id, str(next_question))] if left else []),
            button(_("Open the quiz"), "quiz", quiz.id),
        ],
    )
