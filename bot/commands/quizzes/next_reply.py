"""Shows students where they are in a quiz: the start, the page, the next question, or the result."""

from collections.abc import Sequence
from dataclasses import replace

from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, Quiz
from bot.commands.quizzes import (
    quiz_clock,
    quiz_page,
    review,
    text_answers,
    undecided_texts,
)
from bot.commands.quizzes.answer_results import result_card
from bot.commands.quizzes.practice import PRACTICE
from bot.commands.quizzes.question_message import ask_question
from bot.content.quiz_formats.pictures import picture_files
from bot.core import phrases
from bot.core.blocks import Facts, facts
from bot.core.i18n import AnyText, _
from bot.core.messages import Reply
from bot.core.richtext import Text
from bot.replies import button, card
from bot.replies.quiz_rules import require_practice


async def next_reply(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    remarks: Sequence[Text | AnyText] = (),
    *,
    again: bool = False,
    chosen: int | None = None,
    after: int | None = None,
) -> Reply:
    """The page, the next question, the list of answers, or the result. `again`: begin the next attempt.
    `chosen`: the question that the student has asked for. `after`: skip the questions up to this one."""
    why_not = assignment_rules.refusal(assignment, chat.calendar)
    if (timed := quiz.timed_attempt) and not timed.left_ms and not assignment.withdrawn:
        return quiz_clock.time_up_card(timed, remarks)
    if quiz.practice and not timed:
        await require_practice(chat)
    if again and quiz.finished and not why_not:
        quiz = new_attempt(quiz)
    if quiz.finished or why_not:
        remarks = [*remarks, *([] if quiz.finished else [why_not])]
        if quiz.drafts:
            remarks.append(_("The text that you sent before is kept, and will be handed in."))
        elif quiz.answers and not (quiz.finished or assignment.withdrawn):
            remarks.append(_("Your saved answers are kept, and will be handed in."))
        return await result_card(chat, assignment, quiz, remarks)
    if quiz.needs_start:
        remarks = [*remarks, *_which_counts(assignment, quiz)]
        if quiz.settings.tutor_allowed:
            remarks.append(_("The forum is paused while your time runs."))
        else:
            remarks.append(_("The tutor, practice and the forum are paused while your time runs."))
        return quiz_clock.start_card(assignment, quiz, chat.calendar, _about(chat, assignment, quiz), remarks)
    if chat.began_plainly:
        return _offer(chat, assignment, quiz)
    return await _show_attempt(chat, assignment, quiz, remarks, chosen, after)


async def _show_attempt(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    remarks: Sequence[Text | AnyText],
    chosen: int | None,
    after: int | None,
) -> Reply:
    answered = {each.question for each in quiz.answers}
    unanswered = [place for place in range(len(quiz.questions)) if place not in answered]
    if assignment.past_due and text_answers.is_in_time(quiz) and not chat.incoming.draws_blocks:
        remarks = [*remarks, _("The due date has passed. A further answer makes the whole quiz late.")]
    chat.time_left_ms = quiz.timed_attempt.left_ms if quiz.timed_attempt else 0
    if chat.incoming.draws_blocks:
        chat.has_countdown = True
        for place in [each for each in unanswered if quiz.questions[each].essay][:1]:
            await undecided_texts.note_shown(chat, assignment, quiz, place, in_page=True)
        return quiz_page.page_card(
            assignment,
            quiz,
            quiz_clock.end_of(quiz.timed_attempt, chat.calendar),
            _about(chat, assignment, quiz),
            [*remarks, *_which_counts(assignment, quiz)],
        )
    if quiz.timed_attempt:
        remarks = [*remarks, quiz_clock.time_left(quiz.timed_attempt)]
    following = next((each for each in unanswered if after is None or each > after), None)
    if (asked := following if chosen is None else chosen) is None:
        return review.review_card(assignment, quiz, [*remarks, *_which_counts(assignment, quiz)])
    if not (quiz.answers or quiz.drafts or quiz.timed_attempt) and chosen is None:
        remarks = [*remarks, *_introduction(chat, assignment, quiz)]
    if quiz.questions[asked].takes_text and asked not in answered:
        await undecided_texts.note_shown(chat, assignment, quiz, asked)
    reply = ask_question(assignment, quiz, asked, remarks, is_chosen=chosen is not None)
    return replace(reply, files=await picture_files(chat.lms, assignment.id, quiz.questions[asked]))


def new_attempt(quiz: Quiz) -> Quiz:
    return replace(quiz, answers=(), finished=False)


def _about(chat: Chat, assignment: Assignment, quiz: Quiz) -> Facts:
    closes, attempts = assignment.closes or assignment.due, assignment.rules.attempts_max
    return facts(
        (_("Questions"), str(len(quiz.questions) or assignment.questions)),
        (_("Points"), phrases.format_points(assignment.maximum)),
        (_("Attempt"), _("{number} of {count}", number=quiz.attempt, count=attempts) if attempts else None),
        (_("Due"), chat.calendar.deadline(assignment.due) if closes > assignment.due else None),
        (_("Closes"), chat.calendar.deadline(closes)),
    )


def _offer(chat: Chat, assignment: Assignment, quiz: Quiz) -> Reply:
    """Asks whether to start. A plain message never opens a quiz, because the next message would count as an
    answer."""
    has_begun = quiz.answers or quiz.timed_attempt
    start = button(_("Continue") if has_begun else _("Start the quiz"), "quiz", assignment.id).primary
    return card(
        _("Continue {quiz}?", quiz=assignment.title)
        if has_begun
        else _("Start {quiz}?", quiz=assignment.title),
        _about(chat, assignment, quiz),
        buttons=[start, button(_("Practise instead"), "quiz", PRACTICE)],
    )


def _introduction(chat: Chat, assignment: Assignment, quiz: Quiz) -> list[str]:
    closes = assignment.closes or assignment.due
    late_period = [
        _("Due {when}", when=chat.calendar.until(assignment.due)),
        _("If you answer after the due date, the whole quiz counts as late."),
    ]
    return [
        _("{quiz} closes {when}", quiz=assignment.label, when=chat.calendar.until(closes)),
        *(late_period if closes > assignment.due else []),
        _("Each answer is saved at once, and cannot be changed.")
        if quiz.practice
        else _("Each answer is saved at once, and you can change it until you hand in."),
        _("To take a break, use /cancel. To continue later, open /quiz."),
        *_which_counts(assignment, quiz),
    ]


def _which_counts(assignment: Assignment, quiz: Quiz) -> list[str]:
    if quiz.attempt == 1:
        return []
    if assignment.rules.best_attempt:
        return [_("The best attempt counts, so this one cannot lower your grade.")]
    if assignment.limit_minutes:
        return [_("Once started, this attempt replaces the one before, even if it is worse.")]
    if any(question.essay and question.maximum for question in quiz.questions):
        return [
            _(
                "If you hand it in, this attempt replaces the one before, even if it is worse. "
                "Otherwise it is discarded, unless it is better even without its essays."
            )
        ]
    return [
        _(
            "If you hand it in, this attempt replaces your grade, even if it is worse. "
            "Otherwise the better one counts."
        )
    ]
