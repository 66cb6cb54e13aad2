"""/newquiz and /changequiz."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.arguments.assignment_rules import BEST
from bot.chat import Chat
from bot.client import (
    AssignmentEffects,
    AssignmentRules,
    QuizQuestion,
    quiz_change,
)
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    find_assignment,
    find_quiz,
    require_not_withdrawn,
)
from bot.commands.assignments.change_assignment import send_change
from bot.commands.assignments.new_assignment import TITLE, new_in_no_group, opens_arg, opens_at_night
from bot.commands.quizzes import router
from bot.commands.quizzes.quiz import find_quizzes
from bot.content.quiz_formats.display import describe
from bot.content.quiz_formats.quiz_files import ALL, ReadQuiz, read_questions, read_quiz_file
from bot.content.quiz_formats.quiz_text import source
from bot.core import phrases
from bot.core.blocks import facts
from bot.core.command import (
    MAY_ASSIGN,
    PREPARED,
    Arg,
    BadFiles,
    BadValue,
    Card,
    Choice,
    Option,
    OptionalFiles,
    Part,
    Prepared,
    Present,
)
from bot.core.dates import date_arg
from bot.core.errors import BadArgument
from bot.core.i18n import N_, LazyTimeZone, _, ngettext, unless_zero
from bot.core.inputs import Column, Input, Kind, Rows
from bot.core.messages import FileRef, Reply
from bot.core.richtext import Content
from bot.replies import button, card, saved_card
from bot.replies.assignment_changes import early_marks
from protos.limits import ATTEMPTS_MAX, QUIZ_QUESTIONS_MAX

_FORMAT = N_(
    "Send the questions as text or as a file. For example:\n"
    "\n"
    "Who elects a leader?\n"
    "- the client\n"
    "* a majority of the servers\n"
    "\n"
    "How many of 5 servers can fail?\n"
    "= 2\n"
    "\n"
    "* marks the right choice, = a number or a short text. A line [essay] asks for a text that you grade. "
    "I also read GIFT, Aiken, text2qti, Moodle XML, Canvas QTI, Word and tables."
)


class NewQuizArgs(TypedDict):
    title: str
    closes: datetime
    opens: datetime | None
    attempts: int | None
    best: bool | None
    practice: bool | None
    only: range | None
    questions: str | None
    files: tuple[FileRef, ...]


async def preview_quiz(chat: Chat, values: NewQuizArgs) -> Reply:
    read = await _read(chat, values)
    if values["opens"] is not None and values["opens"] >= values["closes"]:
        why = _("must be before it closes ({when})", when=chat.calendar.deadline(values["closes"]))
        raise BadArgument("opens", f"opens: {why}")
    return card(
        _("Publish the quiz “{title}”?", title=values["title"]),
        *_described(chat, read.questions, values),
        *read.left_out,
        *read.remarks,
        describe(read.questions),
    )


def _checked_text(words: str) -> str:
    """The preview checks the number of questions, because that depends on `only`. A form's field can be
    emptied in favour of a file."""
    if words:
        read_questions(words, ALL[:QUIZ_QUESTIONS_MAX])
    return words


def _places(word: str) -> range:
    """Reads "11-20". Raises BadValue."""
    match = re.fullmatch(r"([1-9]\d{0,3}) ?[-–] ?([1-9]\d{0,3})", word.strip())
    if match is None or int(match[1]) > int(match[2]):
        raise BadValue(_("Enter the first and the last question as 11-20."))
    return range(int(match[1]), int(match[2]) + 1)


_PLACE = arguments.whole_number(1, 9999)
_PLACES_ROW = Rows(
    (Column(N_("From number"), Kind.NUMBER, _PLACE), Column(N_("To number"), Kind.NUMBER, _PLACE)),
    lambda word: [(str(_places(word)[0]), str(_places(word)[-1]))],
    lambda rows: "-".join(map(str, sorted(map(int, rows[0])))),
)
_ONLY = Option(
    "only",
    N_("Which questions of the file? For example 11-20."),
    parse=_places,
    label=N_("Only these questions"),
    input=Input(Kind.LINE, rows=_PLACES_ROW),
)


@router.command(
    "newquiz",
    N_("create a quiz"),
    '/newquiz "Raft basics" fri 18:00',
    MAY_ASSIGN,
    TITLE,
    lambda calendar: date_arg(
        calendar,
        "closes",
        N_(
            "When does it close ({zone})? For example 30 nov 18:00, fri 18:00 or +2h.",
            zone=LazyTimeZone(calendar.course_zone),
        ),
        label=N_("Closes"),
    ),
    opens_arg,
    arguments.number_option(
        "attempts",
        N_("How many attempts does a student have? One by default."),
        1,
        ATTEMPTS_MAX,
        N_("Attempts"),
    ),
    BEST,
    arguments.switch(
        "practice",
        N_("Show the right answer after each question? Then attempts are unlimited by default."),
        N_("For practice"),
        N_("It shows the right answer after each question, and has unlimited attempts by default."),
    ),
    _ONLY,
    Arg(
        "questions",
        N_("What are the questions?"),
        parse=_checked_text,
        required=False,
        rest=True,
        label=N_("Questions"),
        hint=N_(
            "Leave an empty line between questions. Below each, begin the right choice with * and wrong ones "
            "with -, or a number or short answer with =. A line [essay] asks for a text that you grade."
        ),
    ),
    OptionalFiles(
        "files",
        _FORMAT,
        files_max=1,
        label=N_("Or a file with the questions"),
        hint=N_("Also GIFT, Aiken, text2qti, Moodle XML, Canvas QTI, Word or a table."),
    ),
    confirm=preview_quiz,
    label=N_("New quiz"),
)
async def create_quiz(chat: Chat, values: NewQuizArgs) -> Reply:
    questions = (await _read(chat, values)).questions
    receipt = await chat.lms.add_quiz(
        chat.request_id,
        values["title"],
        "",
        values["closes"],
        AssignmentRules(
            opens=values["opens"],
            cutoff=values["closes"],
            attempts_max=_attempts(values),
            best_attempt=bool(values["best"]),
        ),
        questions,
        practice=bool(values["practice"]),
    )
    quiz = receipt.item
    return saved_card(
        receipt,
        phrases.published(quiz.id, quiz.title),
        *_described(chat, questions, values),
        *await new_in_no_group(chat),
        buttons=[open_button(quiz), button(_("Results"), "quiz", quiz.id)],
    )


class ChangeQuizArgs(Prepared):
    assignment: str
    only: range | None
    questions: str | None
    files: tuple[FileRef, ...]


async def preview_change(chat: Chat, values: ChangeQuizArgs) -> Card:
    assignment = await find_assignment(chat, values["assignment"])
    quiz = await chat.lms.quiz(assignment.id)
    read = await _read(chat, values)
    prepared = quiz_change(assignment, read.questions, practice=quiz.practice)
    changed = await send_change(chat, prepared, "questions")
    reply = card(
        _("Change {assignment}?", assignment=assignment.label),
        *_effects(changed.item.effects),
        *read.left_out,
        *read.remarks,
        describe(read.questions, before=quiz.questions),
    )
    return Card(reply, prepared)


async def _quizzes(chat: Chat, values: object) -> list[Choice]:
    return arguments.item_choices(await find_quizzes(chat), _("There are no quizzes yet."))


async def _require_quiz(chat: Chat, assignment_id: str) -> None:
    quiz = await find_quiz(chat, assignment_id)
    require_not_withdrawn(quiz, quiz.label)


async def _present(chat: Chat, values: ChangeQuizArgs) -> Present:
    quiz = await chat.lms.quiz(values["assignment"])
    return Present({"questions": source(quiz.questions), "files": ""})


async def _current_questions(chat: Chat, values: ChangeQuizArgs) -> Part | None:
    """Asks for the new questions, and shows the current ones to copy."""
    if values["questions"] or values["files"]:
        return None
    quiz = await chat.lms.quiz(values["assignment"])
    prompt = _("Copy the questions, correct them, and send all of them again, as text or as a file:")
    return Part(f"{prompt}\n\n{source(quiz.questions)}", _checked_text, whole=True)


@router.command(
    "changequiz",
    N_("correct the questions of a quiz"),
    "/changequiz A1",
    MAY_ASSIGN,
    replace(
        ASSIGNMENT,
        prompt=N_("Which quiz?"),
        parse=arguments.never_text(ASSIGNMENT.parse),
        choices=_quizzes,
        check=_require_quiz,
    ),
    _ONLY,
    Arg(
        "questions",
        N_("Send all questions again, with your corrections."),
        parse=_checked_text,
        required=False,
        rest=True,
        parts=_current_questions,
        after_files=True,
        label=N_("Questions"),
    ),
    OptionalFiles(
        "files",
        N_("Send the questions as a file."),
        files_max=1,
        unasked=True,
        label=N_("Or a file with the questions"),
    ),
    present=_present,
    confirm=preview_change,
)
async def change_quiz(chat: Chat, values: ChangeQuizArgs) -> Reply:
    receipt = await send_change(chat, values[PREPARED], "questions")
    quiz = receipt.item.assignment
    return saved_card(
        receipt,
        _("Changed {assignment}", assignment=quiz.label),
        *_effects(receipt.item.effects),
        buttons=[open_button(quiz), button(_("Results"), "quiz", quiz.id)],
    )


def _described(chat: Chat, questions: Sequence[QuizQuestion], values: NewQuizArgs) -> list[Content]:
    opens = values["opens"]
    if values["practice"]:
        right_answers = _("Practice: students see the right answer after each question, and can tell others.")
    else:
        right_answers = _(
            "Students get their points at once, and the right answers when it has closed for everybody."
        )
    if any(each.essay and each.maximum for each in questions) and not values["practice"]:
        right_answers = _(
            "Students get their grade when you have graded their essays with /gradenext and released it. "
            "They get the points for other questions at once, and the right answers when it has closed for "
            "everybody."
        )
    attempts = _attempts(values)
    count = ngettext("{count} question", "{count} questions", len(questions))
    points = ngettext("{count} point", "{count} points", sum(each.maximum for each in questions) / 100)
    about = facts(
        (_("Opens"), chat.calendar.due(opens) if opens else None),
        (_("Closes"), chat.calendar.due(values["closes"])),
        (_("Attempts"), str(attempts) if attempts else _("any number")),
    )
    return [
        f"{count}, {points}",
        about,
        *opens_at_night(opens, chat.calendar),
        *([_("The best attempt counts")] if values["best"] else []),
        right_answers,
        *([] if values["practice"] else early_marks(attempts)),
    ]


def _effects(effects: AssignmentEffects) -> list[str]:
    lines = unless_zero("{count} attempt is regraded.", "{count} attempts are regraded.", effects.quiz_grades)
    if effects.notified:
        lines.append(_("The class is notified of the correction."))
    return lines


def _attempts(values: NewQuizArgs) -> int:
    """Returns the limit of attempts, or 0 for no limit."""
    default = 0 if values["practice"] else 1
    return values["attempts"] or default


class QuestionSource(TypedDict):
    only: range | None
    questions: str | None
    files: tuple[FileRef, ...]


async def _read(chat: Chat, values: QuestionSource) -> ReadQuiz:
    """Reads the questions from either the file or the text. Raises BadFiles or BadArgument."""
    places = values["only"] or ALL
    if not values["files"]:
        if not values["questions"]:
            raise BadFiles(_("Please send the questions."))
        try:
            return read_questions(values["questions"], places)
        except BadValue as bad:
            raise BadArgument("questions", str(bad)) from bad
    file = values["files"][0]
    if values["questions"]:
        raise BadFiles(
            _(
                "I did not use {name}, because you have also typed questions. Go on with those, or start "
                "again with only the file.",
                name=file.name,
            )
        )
    content = await chat.fetch(file)
    try:
        return await asyncio.to_thread(read_quiz_file, file.name, content, places)
    except BadValue as bad:
        raise BadFiles(str(bad)) from bad
