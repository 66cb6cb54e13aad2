"""/quiz: its arguments, and what a message or a press means for the quiz. Instructors get the results."""

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, OpenQuestion, Quiz
from bot.commands.assignments.assignments import ASSIGNMENT, find_quiz
from bot.commands.quizzes import (
    review,
    router,
    text_answers,
    undecided_texts,
    writers,
)
from bot.commands.quizzes.attempt_steps import start_attempt, take_step
from bot.commands.quizzes.late_messages import Purpose, has_long_ended, purpose_of
from bot.commands.quizzes.next_reply import next_reply
from bot.commands.quizzes.practice import PRACTICE, Round, begin_practice, continue_practice
from bot.commands.quizzes.results import results_card
from bot.commands.quizzes.saving import (
    keep_text,
    may_be_in_time,
    parse_answer,
    press_below_text,
    save_answer,
    was_masked,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption, TextArg
from bot.core.declarations.args import Choice, Words
from bot.core.declarations.confirmation import PREPARED, Prepared
from bot.core.declarations.listeners import AnswerListener, Subject
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.declarations.understanding import Reading
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.messages import Button, Reply, Role
from bot.core.turn import repeatable
from bot.replies import button, card
from bot.replies.quiz_rules import WRITERS, own_quiz
from protos.limits import QUESTION_CHARACTERS_MAX

OFFERED_QUIZZES_MAX = 3

_QUESTION = re.compile(r"([1-9]\d?)/([1-9]\d{0,3})(?:/(\d{1,6}))?", re.ASCII)
_REVISION = re.compile(r"\d{1,15}", re.ASCII)
_PRACTICE_WORDS = words_in_all_languages(N_("practice practise"))


def _question_and_attempt(word: str) -> tuple[int, ...]:
    """Reads "2/1" as the index 1 and the attempt 1. Buttons add the version of the assignment."""
    match = _QUESTION.fullmatch(word.strip())
    if match is None:
        raise BadValue(_("Enter question and attempt as 2/1."))
    return int(match[1]) - 1, *(int(each) for each in match.groups()[1:] if each)


def _draft_step(word: str) -> str:
    if word.partition("-")[0] not in text_answers.STEPS:
        raise BadValue(_("Use the buttons below your text."))
    return word


def _step(word: str) -> str:
    if word.partition("-")[0] not in review.STEPS:
        raise BadValue(_("Use the buttons of the quiz."))
    return word


def _revision(word: str) -> int:
    if not _REVISION.fullmatch(word):
        raise BadValue(_("Use the buttons of the quiz."))
    return int(word)


def _quiz_or_practice(word: str) -> str:
    return (
        PRACTICE if word.strip().lower() in _PRACTICE_WORDS else arguments.never_text(ASSIGNMENT.parse)(word)
    )


async def _choices(chat: Chat, values: object) -> list[Choice]:
    return arguments.item_choices(await _quizzes(chat), _("There are no quizzes yet."))


async def _only_one(chat: Chat, values: object) -> str | None:
    quizzes = await _quizzes(chat)
    return quizzes[0].id if len(quizzes) == 1 else None


async def _name_of_question(chat: Chat, words: Mapping[str, str]) -> str:
    if "round" in words:
        return _("practice question {number}", number=Round.parse(words["round"]).answered + 1)
    if not {"assignment", "question"} <= words.keys():
        return ""
    number = words["question"].partition("/")[0]
    return _("question {number} of {quiz}", number=number, quiz=phrases.item_label(words["assignment"]))


class _QuizAnswers(AnswerListener):
    async def awaits_text(self, chat: Chat, reading: Reading) -> str:
        if chat.role is Role.STUDENT and undecided_texts.may_be_work(chat, reading):
            return await undecided_texts.open_question(chat, await find_quizzes(chat))
        return ""

    async def why_ended(self, chat: Chat, words: Words) -> str:
        if "question" not in words:
            return ""
        try:
            quiz = await own_quiz(chat, words["assignment"])
        except BadValue:
            # It may be published again, so the question stays open, and says why it takes no answer.
            return ""
        purpose = await purpose_of(
            chat,
            quiz,
            _question_and_attempt(words["question"])[1],
            chat.incoming.text.strip(),
            takes_text="ask" in words,
            sent_again=words.get("draft") == text_answers.AGAIN,
        )
        label = phrases.item_label(quiz.id, quiz.title)
        if purpose is Purpose.OTHER:
            return _("Your attempt at {quiz} has ended, so this message is not part of it.", quiz=label)
        if "ask" in words and not quiz.limit_seconds and undecided_texts.asks_something_else(chat):
            await undecided_texts.leave(chat, quiz)
            return _(
                "This message is not part of your answer to {quiz}. To continue, open /quiz.", quiz=label
            )
        return ""

    async def on_leave(self, chat: Chat, words: Words) -> None:
        if "question" in words:
            with suppress(BadValue):
                await undecided_texts.leave(chat, await own_quiz(chat, words["assignment"]))

    async def note_held(self, chat: Chat, line: str) -> None:
        if chat.role is Role.STUDENT:
            await undecided_texts.note_held(chat, await find_quizzes(chat), line)


class QuizArgs(Prepared):
    assignment: str
    question: tuple[int, ...] | None
    round: Round | None
    ask: bool | None
    draft: str | None
    step: str | None
    replaces: int | None
    answer: str | None


@router.command(
    "quiz",
    N_("answer a quiz, practise on the materials, or see results"),
    "/quiz A1",
    STUDENTS | STAFF,
    replace(
        ASSIGNMENT,
        prompt=N_("Which quiz?"),
        parse=_quiz_or_practice,
        choices=_choices,
        known=_only_one,
    ),
    ButtonOption("question", _question_and_attempt),
    ButtonOption("round", Round.parse),
    ButtonOption("ask", arguments.yes_or_no),
    ButtonOption("draft", _draft_step),
    ButtonOption("step", _step),
    ButtonOption("replaces", _revision),
    TextArg(
        "answer",
        N_("What is your answer to that question? After practice: which topic?"),
        required=False,
        meaning=Meaning(Sort.ITEM, letters="M"),
    ),
    subject=Subject(("question", "round", "ask", "replaces"), _name_of_question),
    listener=_QuizAnswers(),
    lists=("assignments",),
    title=N_("Quiz"),
)
async def take_quiz(chat: Chat, values: QuizArgs) -> Reply:
    if values["assignment"] == PRACTICE:
        return await _practise(
            chat, values["round"], values["answer"] or "", repeats=values["step"] == review.REVIEW
        )
    assignment = await find_quiz(chat, values["assignment"])
    if chat.role is not Role.INSTRUCTOR:
        return await _for_student(chat, assignment, values)
    if values["step"] == WRITERS:
        return await writers.writers_card(chat, assignment, values["answer"] or "")
    return await results_card(chat, assignment, await chat.lms.get(Quiz, assignment.id))


async def _for_student(chat: Chat, assignment: Assignment, values: QuizArgs) -> Reply:
    if values["step"] == review.START and values["question"]:
        return await start_attempt(chat, assignment.id, *values["question"][1:])
    try:
        quiz = await own_quiz(chat, assignment.id)
    except BadValue as unpublished:
        if values["answer"] is None:
            raise
        advice = _("This message is not saved. Send it again then.")
        raise BadValue(f"{unpublished} {advice}") from None
    if quiz.needs_start and values["question"] and values["question"][1] == quiz.attempt:
        return replace(await next_reply(chat, assignment, quiz, again=True), refused=bool(values["answer"]))
    if values["question"] is not None:
        return await _for_question(chat, assignment, quiz, values["question"], values)
    if values["draft"] != text_answers.AGAIN or not quiz.open_question:
        return await next_reply(chat, assignment, quiz)
    return await _ask_for_lost_text(chat, assignment, quiz, quiz.open_question)


async def _ask_for_lost_text(chat: Chat, assignment: Assignment, quiz: Quiz, shown: OpenQuestion) -> Reply:
    if not assignment.is_open:
        return undecided_texts.ask_again(assignment, shown)
    remark = _("I no longer have that message. If it is missing from your answer, send it again.")
    return await next_reply(chat, assignment, quiz, [remark], again=True)


async def _for_question(
    chat: Chat, assignment: Assignment, quiz: Quiz, asked: Sequence[int], values: QuizArgs
) -> Reply:
    if values["step"]:
        return await take_step(
            chat, assignment, quiz, asked, values["step"], replaces=values["replaces"] or 0
        )
    if values["draft"] and not values["ask"]:
        return await press_below_text(chat, assignment, quiz, asked, values["draft"])
    if values["answer"] is None:
        # Begins another attempt.
        return await next_reply(chat, assignment, quiz, again=asked[1] == quiz.attempt)
    if values["ask"] or values.get(PREPARED) == text_answers.SAVE:
        return await _plain_message(chat, assignment, quiz, asked, values)
    if confirmation := _confirm_if_late(chat, assignment, quiz, asked, values["answer"], values["replaces"]):
        return confirmation
    takes_text = any(each.takes_text for each in quiz.questions[asked[0] : asked[0] + 1])
    # What looks like a password can be the right answer, so the student must be able to correct the text.
    store = keep_text if takes_text and was_masked(chat, values["answer"]) else save_answer
    return await store(chat, assignment, quiz, asked, values["answer"], values["replaces"])


def _confirm_after_time_limit(chat: Chat, assignment: Assignment, quiz: Quiz, attempt: int) -> Reply | None:
    """Telegram drops presses while the bot is away, so a student must be able to repeat one."""
    if not (assignment.limit_minutes and has_long_ended(chat, quiz, attempt)):
        return None
    return card(
        _("Your time for {quiz} is up", quiz=assignment.label),
        _("This answer is not saved. Send it only if you gave it in time and it did not arrive."),
        buttons=repeatable.choices(chat, {text_answers.SAVE: _("Send it as a late answer")}, {}),
    )


def _confirm_if_late(
    chat: Chat, assignment: Assignment, quiz: Quiz, asked: Sequence[int], words: str, replaces: int | None
) -> Reply | None:
    if time_is_up := _confirm_after_time_limit(chat, assignment, quiz, asked[1]):
        return time_is_up
    is_new = all(each.question != asked[0] for each in quiz.answers)
    if (is_new or replaces) and _would_make_late(chat, assignment, quiz, asked, words):
        save = repeatable.choices(chat, {text_answers.SAVE: _("Save, and make the quiz late")}, {})
        return card(
            _("Not saved yet"),
            _("The due date has passed. A further answer makes the whole quiz late."),
            buttons=[*save, review.review_button(assignment, quiz)],
        )
    return None


def _would_make_late(
    chat: Chat, assignment: Assignment, quiz: Quiz, asked: Sequence[int], words: str
) -> bool:
    """An answer that was sent in time must not wait for a button. Raises BadValue if the words are none."""
    late_from = assignment.late_from
    is_delayed = late_from is not None and 0 < chat.incoming.sent_at < late_from.timestamp()
    if is_delayed or quiz.finished or not (assignment.past_due and assignment.can_hand_in):
        return False
    for question in quiz.questions[asked[0] : asked[0] + 1]:
        parse_answer(question, words)
    return text_answers.is_in_time(quiz)


async def _plain_message(
    chat: Chat, assignment: Assignment, quiz: Quiz, asked: Sequence[int], values: QuizArgs
) -> Reply:
    """Handles a message that may be an answer, and the button that says what it is."""
    choice, words = values.get(PREPARED), values["answer"] or ""
    sent_again, replaces = values["draft"] == text_answers.AGAIN, values["replaces"]
    shown = quiz.questions[asked[0] : asked[0] + 1]
    if choice == undecided_texts.USE and all(each.takes_text for each in shown):
        return await keep_text(chat, assignment, quiz, asked, words, replaces, sent_again=sent_again)
    if choice in {undecided_texts.USE, text_answers.SAVE}:
        return await save_answer(chat, assignment, quiz, asked, words, replaces)
    if choice:
        return await undecided_texts.use_otherwise(chat, quiz, asked, words, choice)
    purpose = await purpose_of(chat, quiz, asked[1], words, sent_again=sent_again)
    if purpose is not Purpose.ANSWER and (assignment.limit_minutes or sent_again):
        return await undecided_texts.ask(chat, quiz, asked, words)
    if values["draft"] == text_answers.UNDECIDED or (
        (sent_again or may_be_in_time(chat, assignment))
        and await undecided_texts.may_be_letter(chat, words, is_essay=any(each.essay for each in shown))
    ):
        return await undecided_texts.ask(chat, quiz, asked, words)
    return await keep_text(chat, assignment, quiz, asked, words, replaces, sent_again=sent_again)


async def _practise(chat: Chat, round_: Round | None, words: str, *, repeats: bool) -> Reply:
    """Without a topic, the unfinished quizzes of the course are offered too."""
    if round_ is not None:
        return await continue_practice(chat, round_, words)
    if len(words) > QUESTION_CHARACTERS_MAX:
        raise BadValue(phrases.too_long(len(words), QUESTION_CHARACTERS_MAX))
    graded: list[Button] = []
    for assignment in await find_quizzes(chat) if chat.role is Role.STUDENT and not words else ():
        if (
            assignment.can_hand_in
            and len(graded) < OFFERED_QUIZZES_MAX
            and not (await own_quiz(chat, assignment.id)).finished
        ):
            label = _("Graded quiz: {quiz}", quiz=assignment.title)
            graded.append(button(phrases.shorten(label), "quiz", assignment.id))
    try:
        reply = await begin_practice(chat, words, repeats=repeats)
    except BadValue as nothing:
        if not graded:
            raise
        return card(str(nothing), buttons=graded)
    return replace(reply, buttons=(*reply.buttons, *((each,) for each in graded)))


async def _quizzes(chat: Chat) -> list[Assignment]:
    """Returns the quizzes that a student can answer now, or all quizzes if there are none such."""
    found = await find_quizzes(chat)
    return [each for each in found if chat.role is Role.STUDENT and each.can_hand_in] or found


async def find_quizzes(chat: Chat) -> list[Assignment]:
    """Returns the quizzes that are not withdrawn, sorted by due date."""
    found = await chat.lms.get_all(Assignment, without_counts=True)
    return sorted(
        (each for each in found if each.questions and not each.withdrawn), key=lambda each: each.due
    )
