"""An unfinished attempt in the chat: the buttons that go to another question, and the list of the answers
from which the student hands in."""

from collections.abc import Sequence

from bot.client import Assignment, Quiz
from bot.commands.quizzes.text_answers import answer_call, present_answers, tag_of
from bot.content.quiz_formats.display import given_answer, in_a_row, question_excerpt
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import AnyText, _, ngettext
from bot.core.messages import Button, Reply, Subject, Turn
from bot.core.richtext import Text, lines
from bot.replies import card, in_rows
from bot.replies.quiz_rules import WRITERS

SHOW, CLEAR, REVIEW, HAND_IN = "show", "clear", "review", "handin"
"""What a button does. That for HAND_IN adds the tag of the answers that its message shows."""
START = "start"
STEPS = frozenset({SHOW, CLEAR, REVIEW, HAND_IN, START, WRITERS})
NUMBERS_IN_A_ROW = 5


def revisions_tag(revisions: Sequence[int]) -> str:
    return tag_of(" ".join(map(str, revisions)))


def _step_button(label: str, assignment: Assignment, quiz: Quiz, place: int, step: str) -> Button:
    return Button(
        label,
        f"{answer_call(assignment, place, quiz.attempt)}:step={step}",
        subject=Subject((assignment.id,)),
    )


def review_button(assignment: Assignment, quiz: Quiz, place: int = 0) -> Button:
    return _step_button(_("Review"), assignment, quiz, place, REVIEW)


def is_last_answer(quiz: Quiz) -> bool:
    """Whether the answer to the next question hands the quiz in."""
    return not quiz.kept_open and len(quiz.answers) + 1 == len(quiz.questions)


def ways_from(
    assignment: Assignment, quiz: Quiz, place: int, *, is_chosen: bool
) -> tuple[tuple[Button, ...], ...]:
    """The rows of buttons below a question. `is_chosen`: the student has come to it with such a button."""
    if quiz.practice and not (quiz.kept_open or is_chosen):
        return ()
    moves, others = [], []
    if place and not quiz.is_final(place - 1):
        moves.append(_step_button(_("◀ Previous"), assignment, quiz, place - 1, SHOW).turning(Turn.STEP))
    if is_chosen and place + 1 < len(quiz.questions) and not quiz.is_final(place + 1):
        moves.append(_step_button(_("Next ▶"), assignment, quiz, place + 1, SHOW).turning(Turn.STEP))
    if any(each.question == place for each in quiz.answers):
        step = f"{CLEAR}:replaces={quiz.revisions[place]}"
        others.append(_step_button(_("Clear"), assignment, quiz, place, step))
    if quiz.answers or is_chosen or is_last_answer(quiz):
        others.append(review_button(assignment, quiz, place))
    return tuple(filter(None, (tuple(moves), tuple(others))))


def review_card(assignment: Assignment, quiz: Quiz, remarks: Sequence[Text | AnyText]) -> Reply:
    answers, places = present_answers(quiz), range(len(quiz.questions))
    rows = [
        Row(
            _("Question {number}", number=place + 1),
            badge=None if place in answers else Badge(_("No answer"), Tone.WARNING),
            body=lines(
                question_excerpt(question),
                *(
                    [in_a_row(_("Your answer:"), given_answer(question, answers[place]))]
                    if place in answers
                    else []
                ),
            ),
        )
        for place, question in enumerate(quiz.questions)
    ]
    notes = []
    if missing := [str(place + 1) for place in places if place not in answers]:
        notes.append(
            ngettext(
                "Question {numbers} has no answer.",
                "Questions {numbers} have no answer.",
                len(missing),
                numbers=", ".join(missing),
            )
        )
    if any(each.late for each in answers.values()):
        notes.append(_("An answer is from after the due date, so the whole quiz is late."))
    notes.append(
        _("Choose a number to go to that question. After “Hand in”, you cannot change your answers.")
    )
    numbers = [
        _step_button(str(place + 1), assignment, quiz, place, SHOW).as_choice
        for place in places
        if not (place in answers and quiz.is_final(place))
    ]
    hand_in = _step_button(_("Hand in"), assignment, quiz, 0, f"{HAND_IN}-{revisions_tag(quiz.revisions)}")
    reply = card(_("Your answers to {quiz}", quiz=assignment.label), Listing(rows), *notes)
    return Reply(
        lines(*remarks, *([""] if remarks else []), reply.text),
        (*in_rows(numbers, NUMBERS_IN_A_ROW), *([(hand_in.primary,)] if answers else [])),
    ).ending_question()
