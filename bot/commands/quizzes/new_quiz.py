"""/newquiz and /changequiz."""

import asyncio
import re
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.arguments.timely_work import on_open_work
from bot.chat import Chat
from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentEffects,
    Quiz,
    Receipt,
    drawn_points,
    quiz_change,
)
from bot.commands.assignments.assignment_lines import open_button
from bot.commands.assignments.assignments import (
    ASSIGNMENT,
    find_assignment,
    find_quiz,
    require_not_withdrawn,
)
from bot.commands.assignments.change_assignment import send_change, try_change
from bot.commands.assignments.first_state import (
    IN_WEEK,
    PUBLISHED,
    FirstState,
    choose_state,
    created_lines,
    first_rules,
    label_in_week,
    next_button,
    saving_question,
    state_buttons,
)
from bot.commands.assignments.rescoring import (
    WithRescoring,
    choose_rescoring,
    chosen_rescoring,
    rescoring_buttons,
)
from bot.commands.quizzes import router
from bot.commands.quizzes.quiz import find_quizzes
from bot.content.quiz_formats.directives import without_stored_pictures
from bot.content.quiz_formats.display import describe
from bot.content.quiz_formats.groups import describe_groups, group_name
from bot.content.quiz_formats.pictures import Pictures, upload_pictures
from bot.content.quiz_formats.quiz_files import ALL, ReadQuiz, read_questions, read_quiz_file
from bot.content.quiz_formats.quiz_text import source
from bot.core.bad_values import BadFiles, BadValue
from bot.core.blocks import facts
from bot.core.command import Present
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import OptionalFiles, TextArg
from bot.core.declarations.args import Choice, Option, PartQuestion
from bot.core.declarations.confirmation import PREPARED, AmendableConfirmation, Card, Prepared
from bot.core.declarations.inputs import Column, Input, Kind, Rows
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument
from bot.core.i18n import N_, LazyTimeZone, _, ngettext, unless_zero
from bot.core.messages import FileRef, FileUnavailable, Reply
from bot.core.richtext import Content, bold
from bot.replies import button, card, saved_card, total_group
from bot.replies.assignment_changes import describe_effects, early_marks
from bot.settings.assignments import ASSIGNMENT_SETTINGS, SHARED_WITH_QUIZZES
from bot.settings.quizzes import (
    ATTEMPT_SETTINGS,
    NO_QUIZ,
    QUIZ_SETTINGS,
    describe_changed_settings,
    describe_settings,
    holds_scores,
)
from protos.limits import QUIZ_QUESTIONS_MAX

_SHARED_OPTIONS = SHARED_WITH_QUIZZES.without(
    "title", "instructions", "due", "cutoff", "late", "min", "latedays"
)
"""A new quiz closes when it is due. /changeassignment can allow late work."""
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
    "I also read GIFT, Aiken, text2qti, Blackboard, Moodle XML, Canvas QTI, Word and tables."
)


class QuizPlan(FirstState):
    title: str
    closes: datetime
    group: str | None
    opens: datetime | None
    attempts: int | None
    best: bool | None
    practice: bool | None


class QuestionSource(TypedDict):
    only: range | None
    questions: str | None
    files: tuple[FileRef, ...]


class NewQuizArgs(Prepared, QuizPlan, QuestionSource):
    pass


async def likely_group(chat: Chat, values: QuizPlan) -> str | None:
    return "" if values["practice"] else await total_group.by_title(chat, values["title"], is_quiz=True)


async def preview_quiz(chat: Chat, values: NewQuizArgs) -> Card:
    quiz, remarks = await _read_new(chat, values)
    if values["opens"] is not None and values["opens"] >= values["closes"]:
        why = _("must be before it closes ({when})", when=chat.calendar.deadline(values["closes"]))
        raise BadArgument("opens", f"opens: {why}")
    group = await total_group.choose(chat, values["group"], await likely_group(chat, values))
    shown = card(
        saving_question(values["title"], first_rules(values))
        or _("Publish the quiz “{title}”?", title=values["title"]),
        *describe_new(chat, quiz, values, group.name),
        *group.notes,
        *remarks,
        describe(quiz.questions),
        buttons=state_buttons(first_rules(values)),
    )
    return Card(shown, group.name)


def _checked_text(words: str) -> str:
    """The preview checks the number of questions, because that depends on `only`. A form's field can be
    emptied in favour of a file."""
    if words:
        read_questions(without_stored_pictures(words), ALL[:QUIZ_QUESTIONS_MAX])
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
    meaning=Meaning(Sort.RANGE),
)


async def _title_in_file(chat: Chat, values: QuestionSource) -> str | None:
    if values["files"]:
        with suppress(BadValue, BadFiles, FileUnavailable):  # the card reports it
            return group_name((await _read_questions(chat, values, Pictures())).title) or None
    return None


@router.command(
    "newquiz",
    N_("create a quiz"),
    '/newquiz "Raft basics" fri 18:00',
    MAY_ASSIGN,
    ASSIGNMENT_SETTINGS["title"].arg(
        known=_title_in_file, hint=N_("With a QTI file, you can leave it empty.")
    ),
    replace(
        ASSIGNMENT_SETTINGS["due"],
        name="closes",
        label=N_("Closes"),
        question=lambda calendar: N_(
            "When does it close ({zone})? For example 30 nov 18:00, fri 18:00 or +2h.",
            zone=LazyTimeZone(lambda: calendar.zone),
        ),
    ).arg(),
    *_SHARED_OPTIONS.args(
        attempts=_SHARED_OPTIONS["attempts"].arg(
            prompt=N_("How many attempts does a student have? One by default.")
        ),
        group=total_group.arg(likely_group),
    ),
    *QUIZ_SETTINGS.args(),
    PUBLISHED,
    IN_WEEK,
    _ONLY,
    TextArg(
        "questions",
        N_("What are the questions?"),
        parse=_checked_text,
        required=False,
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
        hint=N_("Also GIFT, Aiken, text2qti, Blackboard, Moodle XML, Canvas QTI, Word or a table."),
    ),
    confirm=AmendableConfirmation(preview_quiz, amend=choose_state, by_buttons=True),
    submit_label=label_in_week,
    label=N_("New quiz"),
)
async def create_quiz(chat: Chat, values: NewQuizArgs) -> Reply:
    written, _remarks = await _read_new(chat, values)
    receipt = await publish(chat, written, values, values.get(PREPARED) or "")
    quiz = receipt.item
    return saved_card(
        receipt,
        *created_lines(quiz),
        *describe_new(chat, written, values, quiz.rules.group),
        buttons=[open_button(quiz), next_button(quiz) or button(_("Results"), "quiz", quiz.id)],
    )


def _content(plan: QuizPlan, group: str) -> AssignmentContent:
    rules = replace(first_rules(plan), cutoff=plan["closes"], attempts_max=_attempts(plan))
    content = AssignmentContent(plan["title"], "", 0, plan["closes"], rules)
    return total_group.put(_SHARED_OPTIONS.with_values(content, plan), group, uncounted=bool(plan["group"]))


async def publish(chat: Chat, quiz: Quiz, plan: QuizPlan, group: str) -> Receipt[Assignment]:
    return await chat.lms.add_quiz(
        chat.request_id,
        plan["title"],
        "",
        plan["closes"],
        _content(plan, group).rules,
        quiz.questions,
        practice=bool(plan["practice"]),
        groups=quiz.groups,
        settings=quiz.settings,
    )


class ChangeQuizArgs(Prepared, QuestionSource, WithRescoring):
    assignment: str


async def preview_change(chat: Chat, values: ChangeQuizArgs) -> Card:
    assignment = await find_assignment(chat, values["assignment"])
    before = await chat.lms.get(Quiz, assignment.id)
    if _has_settings(values) and not (values["questions"] or values["files"]):
        after, remarks = before, list[str]()
    else:
        after, remarks = await _read(chat, values, before)
    after = ATTEMPT_SETTINGS.with_words(after, values, chat.calendar)
    prepared = change_request(assignment, after, sets_settings=after.settings != before.settings)
    prepared, changed = await try_change(chat, prepared, chosen_rescoring(values), "questions")
    reply = card(
        _("Change {assignment}?", assignment=assignment.label),
        *describe_correction(before, after, changed.effects, chat.calendar),
        *map(bold, remarks),
        describe(after.questions, before=before.questions),
        buttons=rescoring_buttons(changed.effects),
    )
    return Card(reply, prepared)


def change_request(assignment: Assignment, quiz: Quiz, *, sets_settings: bool) -> str:
    settings = quiz.settings if sets_settings else None
    return quiz_change(
        assignment, quiz.questions, practice=quiz.practice, groups=quiz.groups, settings=settings
    )


def describe_correction(
    before: Quiz, after: Quiz, effects: AssignmentEffects, calendar: Calendar
) -> list[str]:
    old, new = (describe_groups(each.groups, each.questions) for each in (before, after))
    is_resized = old != new or len(before.questions) != len(after.questions)
    return [
        *_effects(effects),
        *([f"{quiz_size(before)} → {quiz_size(after)}"] if is_resized else []),
        *describe_changed_settings(before, after, calendar),
        *(line for line in new if line not in old),
    ]


def quiz_size(quiz: Quiz) -> str:
    points = drawn_points(quiz.questions, quiz.groups)
    count = ngettext("{count} question", "{count} questions", len(points))
    return ", ".join([count, ngettext("{count} point", "{count} points", sum(points) / 100)])


async def _quizzes(chat: Chat, values: object) -> list[Choice]:
    return arguments.item_choices(await find_quizzes(chat), _("There are no quizzes yet."))


async def _require_quiz(chat: Chat, assignment_id: str) -> None:
    quiz = await find_quiz(chat, assignment_id)
    require_not_withdrawn(quiz, quiz.label)


async def _present(chat: Chat, values: ChangeQuizArgs) -> Present:
    quiz = await chat.lms.get(Quiz, values["assignment"])
    settings = ATTEMPT_SETTINGS.words(quiz, chat.calendar)
    return Present({"questions": source(quiz.questions, quiz.groups), "files": "", **settings})


async def _current_questions(chat: Chat, values: ChangeQuizArgs) -> PartQuestion | None:
    """Asks for the new questions, and shows the current ones to copy."""
    if values["questions"] or values["files"] or _has_settings(values):
        return None
    quiz = await chat.lms.get(Quiz, values["assignment"])
    prompt = _("Copy the questions, correct them, and send all of them again, as text or as a file:")
    return PartQuestion(f"{prompt}\n\n{source(quiz.questions, quiz.groups)}", _checked_text, whole=True)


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
    *ATTEMPT_SETTINGS.change_options(),
    _ONLY,
    TextArg(
        "questions",
        N_("Send all questions again, with your corrections."),
        parse=_checked_text,
        required=False,
        parts=_current_questions,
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
    confirm=AmendableConfirmation(preview_change, amend=choose_rescoring, by_buttons=True),
    title=N_("Quiz questions"),
    sentence_fit=on_open_work,
)
async def change_quiz(chat: Chat, values: ChangeQuizArgs) -> Reply:
    receipt = await send_change(chat, chat.lms, values[PREPARED], "questions")
    quiz = receipt.item.assignment
    return saved_card(
        receipt,
        _("Changed {assignment}", assignment=quiz.label),
        *_effects(receipt.item.effects),
        buttons=[open_button(quiz), button(_("Results"), "quiz", quiz.id)],
    )


def describe_new(chat: Chat, quiz: Quiz, values: QuizPlan, group: str) -> list[Content]:
    opens, attempts = values["opens"], _attempts(values)
    is_held = holds_scores(quiz.settings)
    if values["practice"]:
        right_answers = _("Practice: students see the right answer after each question, and can tell others.")
    elif is_held:
        right_answers = _("Students get no points and no right answers before it has closed.")
    elif any(each.essay and each.maximum for each in quiz.questions):
        right_answers = _(
            "Students get their grade when you have graded their essays and released it. They see "
            "the points for other questions right away, and the correct answers once the quiz has "
            "closed for everyone."
        )
    else:
        right_answers = _(
            "Students see their points right away, and the correct answers once the quiz has closed "
            "for everyone."
        )
    about = facts(
        (_("Opens"), chat.calendar.due(opens) if opens else None),
        (_("Closes"), chat.calendar.due(values["closes"])),
        (_("Attempts"), str(attempts) if attempts else _("any number")),
        *_SHARED_OPTIONS.without("attempts").facts(_content(values, group), chat.calendar),
    )
    return [
        quiz_size(quiz),
        about,
        *describe_settings(
            QUIZ_SETTINGS["hold"].put(quiz, False), chat.calendar
        ),  # `right_answers` says that
        *describe_groups(quiz.groups, quiz.questions),
        *([_("The best attempt counts")] if values["best"] else []),
        right_answers,
        *([] if values["practice"] or is_held else early_marks(attempts)),
    ]


def _effects(effects: AssignmentEffects) -> list[str]:
    lines = unless_zero("{count} attempt is regraded.", "{count} attempts are regraded.", effects.quiz_grades)
    lines += describe_effects(effects)
    if effects.notified:
        lines.append(_("The class is notified of the correction."))
    return lines


def _attempts(values: QuizPlan) -> int:
    """Returns the limit of attempts, or 0 for no limit."""
    default = 0 if values["practice"] else 1
    return values["attempts"] or default


def _has_settings(values: QuestionSource) -> bool:
    return bool(ATTEMPT_SETTINGS.given(values))


async def _read_new(chat: Chat, values: NewQuizArgs) -> tuple[Quiz, list[str]]:
    """Options override the settings in the file."""
    quiz, remarks = await _read(chat, values, NO_QUIZ)
    return QUIZ_SETTINGS.with_values(quiz, values), remarks


async def _read(chat: Chat, values: QuestionSource, before: Quiz) -> tuple[Quiz, list[str]]:
    """Returns the quiz and the remarks on its file, and uploads its pictures."""
    pictures = Pictures(stored=before.questions)
    read = await _read_questions(chat, values, pictures)
    await upload_pictures(chat.lms, read.questions, pictures.contents)
    quiz = replace(before, questions=read.questions, groups=read.groups)
    return ATTEMPT_SETTINGS.with_values(quiz, read.options), [*read.left_out, *read.remarks]


async def _read_questions(chat: Chat, values: QuestionSource, pictures: Pictures) -> ReadQuiz:
    """Reads the questions from either the file or the text. Raises BadFiles or BadArgument."""
    places = values["only"] or ALL
    if not values["files"]:
        if not values["questions"]:
            raise BadFiles(_("Please send the questions."))
        try:
            return read_questions(values["questions"], places, pictures=pictures)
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
        return await asyncio.to_thread(read_quiz_file, file.name, content, places, pictures=pictures)
    except BadValue as bad:
        raise BadFiles(str(bad)) from bad
