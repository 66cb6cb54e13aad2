"""The results of a quiz, for staff: how many students have given each answer."""

from __future__ import annotations

from bot.client import Assignment, QuestionResults, Quiz, QuizQuestion
from bot.core import phrases
from bot.core.i18n import AnyText, _, decimal, ngettext, percentage
from bot.core.messages import Reply
from bot.core.richtext import Text
from bot.quiz_formats.display import (
    fill_in,
    in_a_row,
    marked_choices,
    question_excerpt,
    right_answer,
)
from bot.replies import button, card


def results_card(assignment: Assignment, quiz: Quiz) -> Reply:
    headline = _("Results of {quiz}", quiz=assignment.label)
    details: list[Text | AnyText] = [
        ngettext("Finished by {count} student", "Finished by {count} students", assignment.submissions)
    ]
    for place, (question, results) in enumerate(zip(quiz.questions, quiz.results, strict=True), start=1):
        details += [
            "",
            in_a_row(f"{place}.", question_excerpt(question)),
            *_question_results(question, results),
        ]
    has_essay = any(question.essay for question in quiz.questions)
    return card(
        headline,
        *details,
        buttons=[
            *([button(_("Read the essays"), "submissions", assignment.id)] if has_essay else []),
            button(_("Statistics"), "stats", assignment.id),
            button(_("Correct the questions"), "changequiz", assignment.id),
        ],
    )


def _question_results(question: QuizQuestion, results: QuestionResults) -> list[Text | str]:
    if not results.answers:
        return [_("No answers yet.")]
    count = ngettext("{count} answer", "{count} answers", results.answers)
    if question.essay:
        return [count]
    share = percentage(round(100 * results.right / results.answers))
    summary = _(
        "{share} right: {right} of {answers}", share=share, right=results.right, answers=results.answers
    )
    if question.choices:
        # The choices that fit no item have no count.
        counted = zip(marked_choices(question), results.matched or results.chosen, strict=False)
        shown = [fill_in(f"{{choice}}: {number}", choice=choice) for choice, number in counted]
        return [count if question.opinion else summary, *shown]
    written = phrases.quoted if question.short_text else decimal
    numbers = ", ".join(f"{written(each.number)} ({each.answers})" for each in results.numbers)
    return [summary, in_a_row("✓", right_answer(question)), _("Most frequent: {numbers}", numbers=numbers)]
