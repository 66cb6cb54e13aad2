"""/groupquiz: the questions of a practice quiz as polls in a group."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, NewPoll, Quiz, QuizQuestion
from bot.commands.assignments.assignments import ASSIGNMENT, find_quiz
from bot.commands.course.groups import instructor_in_group
from bot.commands.polls import router
from bot.commands.polls.voting import vote_buttons
from bot.content.quiz_formats.display import (
    explanation_lines,
    lettered_choices,
    numbered_items,
    question_text,
    right_answer,
)
from bot.content.quiz_formats.pictures import picture_files
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply, Role
from bot.core.richtext import Text, bold, join, lines, spoiler
from bot.replies import button, card
from bot.replies.several_messages import send_once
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
    title=N_("Group quiz"),
)
async def send_polls(chat: Chat, values: GroupQuizArgs) -> Reply:
    if chat.role is not Role.GROUP:
        raise BadValue(_("Type /groupquiz in the group that is linked to the course."))
    instructor = await instructor_in_group(chat)
    quiz = await find_quiz(chat, values["assignment"])
    title = phrases.item_label(quiz.id, quiz.title)
    if quiz.opens_later:
        raise BadValue(_("{quiz} has not opened yet.", quiz=title))
    content = await chat.client.as_user(instructor.token).get(Quiz, quiz.id)
    if not content.practice:
        raise BadValue(_("{quiz} is graded. In a group you can only ask practice quizzes.", quiz=title))
    is_secret = not content.answers_shown
    questions = [
        (number, each)
        for number, each in enumerate(content.questions, start=1)
        if not (is_secret and (each.group or quiz.limit_minutes))
    ]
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
    staff = chat.client.as_user(instructor.token)
    for place, (number, question) in enumerate(shown, start=first + 1):
        poll = None
        if question.choices and not question.items:
            new = NewPoll(assignment_id=quiz.id, question_number=number, in_group=True)
            poll = (await staff.post(f"{chat.request_id}-{number}", new)).item
        text = _ask(quiz, poll.question if poll else question, place, len(questions))
        files = await picture_files(staff, quiz.id, question)
        await send_once(chat, place - first, Reply(text, vote_buttons(poll) if poll else (), files))
    end = _end(quiz, len(questions[first + AT_ONCE :]), first + AT_ONCE + 1)
    if len(questions) < len(content.questions):
        return end.with_line(_("Questions that students draw are left out until the quiz has closed."))
    return end


def _ask(quiz: Assignment, question: QuizQuestion, place: int, count: int) -> Text:
    number = _("Question {number} of {count}", number=place, count=count)
    introduction = lines(phrases.item_label(quiz.id, quiz.title), bold(number))
    # Telegram cannot hide code, so this has the usual font.
    hidden = spoiler(lines(right_answer(question), *explanation_lines(question)).plain)
    asked = question_text(question)  # without the points
    answer = [join([_("Answer:"), hidden], " ")] if hidden.plain.strip() else []
    return lines(introduction, asked, *numbered_items(question), *lettered_choices(question), *answer)


def _end(quiz: Assignment, left: int, next_question: int) -> Reply:
    more = ngettext("{count} more question", "{count} more questions", left)
    return card(
        _("Nobody sees who chose what, and the answers do not count."),
        _("To answer all questions on your own, open the quiz in the private chat."),
        buttons=[
            *([button(more, "groupquiz", quiz.id, str(next_question))] if left else []),
            button(_("Open the quiz"), "quiz", quiz.id),
        ],
    )
