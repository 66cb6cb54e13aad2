"""What a student reads about their answers: after each one, and when the attempt is finished."""

from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment, Quiz, QuizAnswer, QuizQuestion, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.quizzes import undecided_texts
from bot.commands.routing import menu_button
from bot.commands.submissions.submissions import essays_wait, grade_of, receipt_line, with_proof
from bot.content.quiz_formats.display import (
    explanation_lines,
    fill_in,
    given_answer,
    in_a_row,
    question_excerpt,
    right_answer,
)
from bot.content.quiz_formats.pictures import numbered_pictures
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import AnyText, _, percentage
from bot.core.messages import Reply
from bot.core.richtext import Text, lines
from bot.replies import button, card
from bot.replies.grade_lines import OUTDONE, essay_points, grade_points


def answer_remark(quiz: Quiz, answer: QuizAnswer) -> Text:
    """What was stored and, in a practice quiz, whether it is right."""
    question = quiz.questions[answer.question]
    given = given_answer(question, answer)
    if not quiz.right_answers or answer.right is None:
        remark = fill_in(_("Saved: {answer}", answer="{answer}"), answer=given)
    elif answer.right:
        remark = fill_in(_("Right: {answer}", answer="{answer}"), answer=given)
    else:
        sentence = (
            _("Partly right: {answer}. Right: {right}", answer="{answer}", right="{right}")
            if answer.right_pairs or answer.percent
            else _("Wrong: {answer}. Right: {right}", answer="{answer}", right="{right}")
        )
        remark = fill_in(sentence, answer=given, right=right_answer(question))
    return lines(remark, *explanation_lines(question)) if quiz.is_final(answer.question) else remark


async def result_card(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    remarks: Sequence[Text | AnyText],
    handed_in: Submission | None = None,
) -> Reply:
    """Returns the result of an attempt, with the receipt if that has just been `handed_in`."""
    answers = {answer.question: answer for answer in (*quiz.drafts, *quiz.answers)}
    headline = assignment.label
    # An instructor may have changed it.
    grade = await grade_of(chat, quiz.submission_id) if quiz.finished else None
    if grade is not None:
        headline = f"{headline}, {grade_points(grade)}"
        remarks = [*remarks, *essay_points(grade), *([OUTDONE] if grade.outdone else [])]
    if quiz.finished and (grade is None or assignment.past_due):
        submission = await chat.lms.get(Submission, quiz.submission_id)
        remarks = [*remarks, *([] if grade else essays_wait(submission, for_staff=False))]
        remarks += sent_earlier.details(submission, chat.calendar) if submission.if_accepted else []
    shown = quiz.finished or quiz.right_answers
    reviewed = [_result_row(quiz, place, answers.get(place)) for place in range(len(quiz.questions)) if shown]
    hidden = _about_hidden_answers(assignment, quiz)
    buttons = [menu_button("grades"), menu_button("assignments")]
    if quiz.finished and assignment.can_hand_in:
        buttons.insert(0, button(_("Try again"), "quiz", assignment.id, f"question=1/{quiz.attempt}"))
    if quiz.open_question and not assignment.is_open:
        buttons.append(undecided_texts.again_button(quiz))
    reply = card(headline, *remarks, Listing(reviewed), *hidden, buttons=buttons)
    if handed_in is not None:
        reply = with_proof(reply.with_line(receipt_line(handed_in)), handed_in, headline)
    # Other chats still have the messages with the pictures.
    pictured = quiz.questions if quiz.right_answers and chat.incoming.draws_blocks else ()
    return replace(
        reply.ending_question(), files=numbered_pictures(chat.lms, assignment.id, pictured, inline=True)
    )


def _about_hidden_answers(assignment: Assignment, quiz: Quiz) -> list[str]:
    if quiz.right_answers or all(each.essay or each.opinion for each in quiz.questions):
        return []
    if quiz.finished:
        return [_("You will see the correct answers once the quiz has closed for everyone.")]
    has_missed = assignment.closed_since and not (quiz.answers or quiz.drafts)
    return [_("You have not taken this quiz, so you do not see its correct answers.")] if has_missed else []


def _result_row(quiz: Quiz, place: int, answer: QuizAnswer | None) -> Row:
    """One question with the student's answer and, if it is shown, the right one."""
    question = quiz.questions[place]
    body = [question_excerpt(question)]
    if answer is not None:
        body.append(in_a_row(_("Your answer:"), given_answer(question, answer)))
    if (right := right_answer(question)).plain and not (answer and answer.right):
        body.append(in_a_row(_("Right answer:"), right))
    title = _("Question {number}", number=place + 1)
    known_as = quiz.staff_places[place] if quiz.staff_places and question.essay else place
    details = [_("Question {number} in feedback", number=known_as + 1)] if known_as != place else []
    return Row(
        title, details, badge=result_badge(question, answer), body=lines(*body, *explanation_lines(question))
    )


def result_badge(question: QuizQuestion, answer: QuizAnswer | None) -> Badge | None:
    if answer is None:
        return Badge(_("No answer"), Tone.WARNING)
    if answer.right is None:
        return None
    if answer.right:
        return Badge(_("Right"), Tone.GOOD)
    if answer.right_pairs:
        share = _("{right} of {count} pairs", right=answer.right_pairs, count=len(question.items))
        return Badge(share, Tone.WARNING)
    if answer.percent:
        return Badge(_("{percent} of the points", percent=percentage(answer.percent)), Tone.WARNING)
    return Badge(_("Wrong"), Tone.BAD)
