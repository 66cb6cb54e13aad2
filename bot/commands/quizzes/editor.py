"""The browser's editor of quizzes: it reads a quiz, previews the edits, and saves them."""

import asyncio
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Annotated, ClassVar

from bot import arguments
from bot.arguments.weeks import parse_week_id
from bot.chat import Chat
from bot.client import (
    Assignment,
    ChangedAssignment,
    File,
    LmsError,
    QuestionGroup,
    Quiz,
    QuizQuestion,
    Rescoring,
)
from bot.client.coursework import with_rescoring
from bot.commands.assignments import rescoring
from bot.commands.assignments.assignments import ASSIGNMENT, find_quiz, require_not_withdrawn
from bot.commands.quizzes import router
from bot.commands.quizzes.new_quiz import (
    QuizPlan,
    change_request,
    describe_correction,
    describe_new,
    likely_group,
    publish,
    quiz_size,
)
from bot.content.quiz_formats.display import with_key
from bot.content.quiz_formats.edited import EditedPicture, EditedQuestion, edited_from, question_from
from bot.content.quiz_formats.groups import describe_groups, group_name, more_than, problem_of, too_many
from bot.content.quiz_formats.pictures import Pictures, described, upload_pictures
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.errors import BadArgument
from bot.core.i18n import _
from bot.core.messages import MB, FileUnavailable
from bot.core.previews.effects import Preview, collecting_previews
from bot.core.previews.score_changes import describe_score_changes
from bot.core.richtext import Content, Text, lines
from bot.replies import total_group
from bot.settings.assignments import ASSIGNMENT_SETTINGS
from bot.settings.quizzes import NO_QUIZ, QUIZ_SETTINGS, describe_settings
from protos.limits import (
    QUIZ_CHOICES_MAX,
    QUIZ_ESSAYS_MAX,
    QUIZ_PICTURES_MAX,
    QUIZ_POOL_MAX,
    QUIZ_QUESTIONS_MAX,
    QUIZ_TEXTS_MAX,
)


@dataclass(frozen=True, slots=True)
class EditedGroup:
    key: str
    name: str
    draw: str


@dataclass(frozen=True, slots=True)
class EditedSettings:
    """Numbers and dates are as they were typed."""

    title: str
    minutes: str
    shuffle_questions: bool
    shuffle_choices: bool
    hold_scores: bool | None
    tutor_allowed: bool
    closes: str = ""
    """This and the following are only for a new quiz. /changeassignment changes them."""
    opens: str = ""
    attempts: str = ""
    best: bool = False
    practice: bool = False
    group: str = ""
    """In the course total. Empty: the preview proposes one."""


@dataclass(frozen=True, slots=True)
class EditedQuiz:
    settings: EditedSettings
    groups: tuple[EditedGroup, ...]
    questions: tuple[EditedQuestion, ...]


@dataclass(frozen=True, slots=True)
class WhichQuiz:
    assignment: Annotated[str, ASSIGNMENT.parse] | None
    """None for a new one."""


@dataclass(frozen=True, slots=True)
class QuizEdits(WhichQuiz):
    BYTES_MAX: ClassVar[int] = 2 * MB

    version: int
    """The nodes refuse the edits if the assignment has another one."""
    quiz: EditedQuiz
    sets_settings: bool
    """False if the user has changed no setting. The request then leaves the stored ones as they are."""
    rescoring: Rescoring | None = None
    week: Annotated[str, parse_week_id] | None = None
    """A new quiz is added to this week, unpublished."""
    group: str = ""
    """QuizPreview.group."""
    unpublished: bool = False
    """For a new quiz."""

    @property
    def uploads(self) -> set[str]:
        questions = self.quiz.questions[:QUIZ_POOL_MAX]
        return {each.upload for question in questions for each in question.pictures[:QUIZ_PICTURES_MAX]}


@dataclass(frozen=True, slots=True)
class QuizToEdit:
    quiz: EditedQuiz
    version: int
    changed_by: str
    has_answers: bool
    shown: Sequence[Text]
    """Each question with its right answers."""
    summary: Sequence[str]
    total_groups: Sequence[str] = ()
    """The groups of the course total that a new quiz can join."""
    questions_max: int = QUIZ_POOL_MAX
    choices_max: int = QUIZ_CHOICES_MAX
    texts_max: int = QUIZ_TEXTS_MAX
    pictures_max: int = QUIZ_PICTURES_MAX


@dataclass(frozen=True, slots=True)
class EditorProblem:
    field: str
    """A field of the settings, "questions", "question-0" or "group-0"."""
    text: str


@dataclass(frozen=True, slots=True)
class PreviewedQuestion:
    place: int
    text: Text


@dataclass(frozen=True, slots=True)
class RescoringChoice:
    label: str
    method: Rescoring


@dataclass(frozen=True, slots=True)
class QuizPreview:
    problems: Sequence[EditorProblem]
    """If there are any, the other fields are empty."""
    text: Text
    questions: Sequence[PreviewedQuestion] = ()
    """Those that change."""
    effects: str = "0"
    rescoring: Rescoring | None = None
    """The method that the text names, which Save has to send."""
    rescorings: Sequence[RescoringChoice] = ()
    """What else can happen to graded essays whose maximum changes."""
    group: str = ""
    """The group that the text names for a new quiz, which Save has to send."""


@router.query("quiz_to_edit", MAY_ASSIGN)
async def quiz_to_edit(chat: Chat, request: WhichQuiz) -> QuizToEdit:
    quiz, version, author = NO_QUIZ, 0, ""
    if request.assignment:
        # The version is read first. A change between the two reads then makes the save fail.
        assignment = await find_quiz(chat, request.assignment)
        require_not_withdrawn(assignment, assignment.label)
        quiz, version = await chat.lms.get(Quiz, assignment.id), assignment.version
        authors = [each.author for each in assignment.changes if {"quiz", "title"} & set(each.fields)]
        author = authors[-1] if authors else ""
    settings = EditedSettings(
        quiz.title,
        str(quiz.settings.limit_minutes or ""),
        quiz.settings.shuffle_questions,
        quiz.settings.shuffle_choices,
        quiz.settings.hold_scores,
        quiz.settings.tutor_allowed,
        practice=quiz.practice,
    )
    groups = tuple(EditedGroup(each.name, each.name, str(each.draw)) for each in quiz.groups)
    return QuizToEdit(
        EditedQuiz(settings, groups, tuple(map(edited_from, quiz.questions))),
        version,
        author,
        any(each.answers for each in quiz.results),
        list(map(with_key, quiz.questions)),
        [
            quiz.title,
            quiz_size(quiz),
            *describe_settings(quiz, chat.calendar),
            *describe_groups(quiz.groups, quiz.questions),
        ],
        [] if request.assignment else [each.value for each in await total_group.group_choices(chat)],
    )


@router.query("preview_quiz", MAY_ASSIGN)
async def preview_edits(chat: Chat, request: QuizEdits) -> QuizPreview:
    reader = await _Reader.of(chat, request)
    before, after, plan = reader.before, await reader.quiz(), reader.plan(is_preview=True)
    if reader.problems:
        return QuizPreview(reader.problems, Text())
    said: list[Content]
    method, choices, group = None, [], ""
    with collecting_previews() as previews:
        if plan:
            try:
                chosen = await total_group.choose(chat, plan["group"], await likely_group(chat, plan))
            except BadArgument as error:
                return QuizPreview([EditorProblem("group", str(error.message))], Text())
            group = chosen.name
            said = [*describe_new(chat, after, plan, group), *chosen.notes]
        else:
            effects = (await _preview_change(chat, request, after)).effects
            said = [f"{before.title} → {after.title}"] if before.title != after.title else []
            said += describe_correction(before, after, effects, chat.calendar)
            method = effects.rescoring
            choices = [
                RescoringChoice(str(rescoring.LABELS[each]), each) for each in effects.other_rescorings
            ]
    preview = Preview.sum_of(previews)
    said += [
        *(str(each.text) for each in preview.effects if each.listed),
        *describe_score_changes(preview.scores),
    ]
    changed = [
        PreviewedQuestion(place, with_key(question))
        for place, question in enumerate(after.questions)
        if question not in before.questions[place : place + 1]
    ]
    return QuizPreview((), lines(*said), changed, f"{preview.digest:x}", method, choices, group)


@router.action("save_quiz", MAY_ASSIGN)
async def save_edits(chat: Chat, request: QuizEdits) -> WhichQuiz:
    reader = await _Reader.of(chat, request)
    after, plan = await reader.quiz(), reader.plan(is_preview=False)
    if reader.problems:
        raise BadValue(reader.problems[0].text)
    if plan:
        return WhichQuiz((await publish(chat, after, plan, request.group)).item.id)
    with _refusals_explained():
        await chat.lms.change_assignment(chat.request_id, await _change(chat, request, after))
    return WhichQuiz(request.assignment)


async def _change(chat: Chat, request: QuizEdits, after: Quiz) -> str:
    assignment = await chat.lms.get(Assignment, request.assignment or "")
    assignment = replace(assignment, title=after.title, version=request.version)
    change = change_request(assignment, after, sets_settings=request.sets_settings)
    return with_rescoring(change, request.rescoring)


async def _preview_change(chat: Chat, request: QuizEdits, after: Quiz) -> ChangedAssignment:
    lms, change = chat.lms.previewing, await _change(chat, request, after)
    with _refusals_explained():
        try:
            return (await lms.change_assignment(chat.request_id, change)).item
        except LmsError as error:
            if "points" not in error.violations or request.rescoring is not None:
                raise
        # If the points that were given exceed the new maximum, the preview offers to scale them.
        return (await lms.change_assignment(chat.request_id, with_rescoring(change, Rescoring.SCALE))).item


@contextmanager
def _refusals_explained() -> Iterator[None]:
    try:
        yield
    except LmsError as error:
        if error.reason == "ASSIGNMENT_CHANGED":
            raise BadValue(str(error.message)) from error
        if why := error.violations.get("quiz"):
            raise BadValue(_("The quiz {why}.", why=why)) from error
        raise


class _Reader:
    """Converts the fields, and collects their problems."""

    def __init__(self, chat: Chat, request: QuizEdits, before: Quiz) -> None:
        self.before = before
        self._week, self._is_published = request.week, not request.unpublished
        self.problems: list[EditorProblem] = []
        self._chat, self._edited, self._pictures = chat, request.quiz, Pictures()
        self._untouched = {edited_from(each): each for each in before.questions}
        self._stored = {each.sha256: each for question in before.questions for each in question.pictures}

    @classmethod
    async def of(cls, chat: Chat, request: QuizEdits) -> _Reader:
        return cls(
            chat, request, await chat.lms.get(Quiz, request.assignment) if request.assignment else NO_QUIZ
        )

    @contextmanager
    def _at(self, field: str) -> Iterator[None]:
        try:
            yield
        except (BadValue, FileUnavailable) as bad:
            self.problems.append(EditorProblem(field, str(bad)))

    async def quiz(self) -> Quiz:
        """Uploads the new pictures, unless there is a problem."""
        typed, title, minutes, questions = self._edited.settings, "", 0, []
        with self._at("title"):
            title = ASSIGNMENT_SETTINGS["title"].parse(_required(typed.title), self._chat.calendar)
        with self._at("minutes"):
            minutes = QUIZ_SETTINGS["minutes"].parse(typed.minutes.strip() or "0", self._chat.calendar)
        with self._at("questions"):
            _check_counts(self._edited.questions)
        for place, edited in enumerate(self._edited.questions[:QUIZ_POOL_MAX]):
            with self._at(f"question-{place}"):
                questions.append(await self._question(edited))
        groups = self._groups(questions) if len(questions) == len(self._edited.questions) else ()
        with self._at("questions"):
            if not self.problems and (why := too_many(questions, groups)):
                raise BadValue(why)
        if not self.problems:
            await upload_pictures(self._chat.lms, questions, self._pictures.contents)
        settings = replace(
            self.before.settings,
            limit_minutes=minutes,
            shuffle_questions=typed.shuffle_questions,
            shuffle_choices=typed.shuffle_choices,
            hold_scores=typed.hold_scores,
            tutor_allowed=typed.tutor_allowed,
        )
        return replace(self.before, title=title, questions=tuple(questions), groups=groups, settings=settings)

    def plan(self, *, is_preview: bool) -> QuizPlan | None:
        """None unless the quiz is new. A date can pass between the preview and the save."""
        if self.before is not NO_QUIZ:
            return None
        typed, calendar = self._edited.settings, self._chat.calendar
        parse = calendar.parse if is_preview else calendar.parse_any
        parse_opening = calendar.parse_opening if is_preview else calendar.parse_any_opening
        closes, opens, attempts = None, None, None
        with self._at("closes"):
            closes = parse(_required(typed.closes))
        with self._at("opens"):
            opens = parse_opening(typed.opens) if typed.opens else None
            if opens and closes and opens >= closes:
                why = _("must be before it closes ({when})", when=calendar.deadline(closes))
                raise BadValue(phrases.capitalize(why))
        with self._at("attempts"):
            if typed.attempts.strip():
                attempts = ASSIGNMENT_SETTINGS["attempts"].parse(typed.attempts, calendar) or None
        if closes is None:
            return None
        return QuizPlan(
            week=self._week,
            published=self._is_published,
            title=typed.title.strip(),
            closes=closes,
            group=typed.group or None,
            opens=opens,
            attempts=attempts,
            best=typed.best,
            practice=typed.practice,
        )

    async def _question(self, edited: EditedQuestion) -> QuizQuestion:
        group = next((group_name(each.name) for each in self._edited.groups if each.key == edited.group), "")
        # Any difference in an untouched question, even in its spaces, would count as a correction.
        if untouched := self._untouched.get(edited):
            return replace(untouched, group=group)
        if len(edited.pictures) > QUIZ_PICTURES_MAX:
            raise BadValue(_("A question can have up to {count} pictures.", count=QUIZ_PICTURES_MAX))
        pictures = [await self._picture(each) for each in edited.pictures]
        return replace(question_from(edited), group=group, pictures=tuple(pictures))

    async def _picture(self, edited: EditedPicture) -> File:
        if stored := self._stored.get(edited.sha256):
            return described(stored, edited.description)
        for file in self._chat.incoming.files:
            if file.handle == edited.upload:
                content = await self._chat.fetch(file)
                return await asyncio.to_thread(self._pictures.add, content, edited.description)
        raise BadValue(_("I no longer have a picture of this question. Remove it, and add it again."))

    def _groups(self, questions: Sequence[QuizQuestion]) -> tuple[QuestionGroup, ...]:
        """Those with questions, in the order of these."""
        groups: dict[str, QuestionGroup] = {}
        used = {each.group for each in self._edited.questions}
        for place, edited in enumerate(self._edited.groups):
            if edited.key not in used:
                continue
            with self._at(f"group-{place}"):
                if not (name := group_name(edited.name)) or name in groups:
                    raise BadValue(_("Give each group a name of its own."))
                draw = arguments.whole_number(1, QUIZ_QUESTIONS_MAX)(_required(edited.draw))
                groups[name] = QuestionGroup(name=name, draw=draw)
                if why := problem_of(groups[name], questions):
                    raise BadValue(why)
        return tuple(dict.fromkeys(groups[each.group] for each in questions if each.group in groups))


def _required(words: str) -> str:
    if not words.strip():
        raise BadValue(_("Please fill this in."))
    return words.strip()


def _check_counts(questions: Sequence[EditedQuestion]) -> None:
    if not questions:
        raise BadValue(_("There are no questions."))
    if why := more_than(QUIZ_POOL_MAX, len(questions)):
        raise BadValue(why)
    if sum(each.kind == "essay" for each in questions) > QUIZ_ESSAYS_MAX:
        raise BadValue(_("A quiz has at most {count} essays.", count=QUIZ_ESSAYS_MAX))
