"""The results of a quiz, for staff: how many students have given each answer."""

from bot.chat import Chat
from bot.client import Assignment, QuestionResults, Quiz, QuizQuestion
from bot.commands.assignments import sent_earlier
from bot.content.quiz_formats.display import (
    fill_in,
    in_a_row,
    marked_choices,
    question_excerpt,
    right_answer,
)
from bot.content.quiz_formats.groups import describe_groups
from bot.content.quiz_formats.pictures import numbered_pictures
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.i18n import _, decimal, ngettext, percentage
from bot.core.messages import Reply
from bot.core.richtext import Text, lines
from bot.replies import button, card
from bot.replies.quiz_rules import writers_button


async def results_card(chat: Chat, assignment: Assignment, quiz: Quiz) -> Reply:
    rows = [
        _question_row(number, question, results)
        for number, (question, results) in enumerate(zip(quiz.questions, quiz.results, strict=True), start=1)
    ]
    has_essay = any(question.essay for question in quiz.questions)
    delayed, to_delayed = await sent_earlier.waiting(chat, assignment.id)
    # Other chats would get all files with each look at the results. They have Student view.
    pictured = quiz.questions if chat.incoming.draws_blocks else ()
    return card(
        _("Results of {quiz}", quiz=assignment.label),
        ngettext("Finished by {count} student", "Finished by {count} students", assignment.submissions),
        *delayed,
        *(
            [_("Students get their scores when the quiz has closed for everybody.")]
            if assignment.scores_held
            else []
        ),
        *describe_groups(quiz.groups, quiz.questions),
        Listing(rows),
        buttons=[
            *(
                [writers_button(assignment.id)]
                if assignment.limit_minutes and chat.roles & MAY_EXTEND
                else []
            ),
            *to_delayed,
            *([button(_("Read the essays"), "submissions", assignment.id).primary] if has_essay else []),
            *([button(_("Ask in the lecture"), "poll", f"quiz={assignment.id}")] if quiz.practice else []),
            button(_("Statistics"), "stats", assignment.id),
            button(_("Edit the questions"), "changequiz", assignment.id),
        ],
        files=numbered_pictures(chat.lms, assignment.id, pictured, inline=True),
    )


def _question_row(number: int, question: QuizQuestion, results: QuestionResults) -> Row:
    title, asked = _("Question {number}", number=number), question_excerpt(question)
    if question.group:
        title = f"{title} ({question.group})"
    if not results.answers:
        return Row(title, [_("No answers yet")], body=asked)
    body = lines(asked, *_counted_answers(question, results))
    if question.essay or question.opinion:
        return Row(title, [ngettext("{count} answer", "{count} answers", results.answers)], body=body)
    percent = round(100 * results.right / results.answers)
    count = _("{number} of {count}", number=results.right, count=results.answers)
    badge = Badge(_("{share} right", share=percentage(percent)), Tone.SCORE)
    return Row(title, [count], badge=badge, body=body)


def _counted_answers(question: QuizQuestion, results: QuestionResults) -> list[Text | str]:
    if question.essay:
        return []
    if question.choices:
        # The choices that fit no item have no count.
        counted = zip(marked_choices(question), results.matched or results.chosen, strict=False)
        return [fill_in(f"{{choice}}: {number}", choice=choice) for choice, number in counted]
    written = phrases.quoted if question.short_text else decimal
    numbers = ", ".join(f"{written(each.number)} ({each.answers})" for each in results.numbers)
    return [in_a_row("✓", right_answer(question)), _("Most frequent: {numbers}", numbers=numbers)]
