"""The assignments and quizzes of a folder."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial

from bot import arguments
from bot.arguments.weeks import Weeks, week_in
from bot.client import (
    AssignmentContent,
    AssignmentRules,
    File,
    QuestionGroup,
    QuizQuestion,
    QuizSettings,
    drawn_points,
)
from bot.content.course_folder.chosen_tasks import ChosenTask
from bot.content.course_folder.course_file import ENTRIES_MAX, CourseFile, Table, text_of, too_many_entries
from bot.content.course_folder.entries import (
    by_file,
    default_opening,
    default_title,
    described,
    existing,
    id_of,
    is_for_another_week,
    named_by,
    published_of,
    split_heading,
    week_of,
    weeks_by_number,
)
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.folder_tests import TEST_KEYS, FolderTests, tests_of
from bot.content.course_folder.screening import Screening, is_meant_by
from bot.content.course_folder.staff_files import personal_or_secret
from bot.content.quiz_formats.pictures import Pictures
from bot.content.quiz_formats.quiz_files import XML_BYTES_MAX, picture_path, read_quiz_file
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from bot.core.messages import file_too_large
from bot.core.phrases import quoted
from bot.settings.assignments import ASSIGNMENT_SETTINGS, SHARED_WITH_QUIZZES
from bot.settings.kinds import FileDates
from bot.settings.quizzes import NO_QUIZ, QUIZ_SETTINGS
from bot.settings.setting import NONE
from bot.settings.table import SettingTable
from documents.file_names import is_private
from documents.formats import Format, format_of
from documents.student_copy import student_text
from protos.limits import (
    FILES_MAX,
    TEXT_CHARACTERS_MAX,
)

_SHARED_KEYS = ("file", "files", "week", "id", "published")
_KEYS = {
    "assignment": (*_SHARED_KEYS, *ASSIGNMENT_SETTINGS.file_keys, "tests", *TEST_KEYS),
    "quiz": (*_SHARED_KEYS, *SHARED_WITH_QUIZZES.file_keys, *QUIZ_SETTINGS.file_keys),
}
_INSTRUCTIONS = arguments.bounded(TEXT_CHARACTERS_MAX)


@dataclass(frozen=True, slots=True)
class FolderAssignment:
    content: AssignmentContent
    attachments: tuple[FolderFile, ...]
    """The files of `content`."""
    source: FolderFile | None
    place: str
    """Its path, or else its line in the course file."""
    entry_id: str
    group: str | None
    """NONE if it does not count, and empty or None if the folder does not say. The step for the weights sets
    it, so `content` has none."""
    week: int | None
    questions: tuple[QuizQuestion, ...] = ()
    practice: bool = False
    question_groups: tuple[QuestionGroup, ...] = ()
    quiz_settings: QuizSettings = field(default_factory=QuizSettings)
    pictures: Mapping[str, bytes] = field(default_factory=dict)
    """Those of the questions, by their digests."""
    remarks: tuple[str, ...] = ()
    """How the questions were read from their file, or that `tests` has found nothing."""
    tests: FolderTests | None = None
    typed: str = ""
    """The part of the instructions that is in the course file, and so was not screened as a file."""
    published: bool | None = None


@dataclass(eq=False, repr=False)
class AssignmentReader:
    whole: Folder
    """It also has the tests, and the files that course.toml ignores."""
    folder: Folder
    file: CourseFile
    weeks: Weeks
    screening: Screening
    attached: Mapping[str, Sequence[File]]
    """The files that the course's assignments have, by the path of their task."""

    def __post_init__(self) -> None:
        self._numbered = weeks_by_number(
            self.folder, [each for kind in _KEYS for each in self.file.entries(kind)]
        )
        self._ids: dict[str, str] = {}
        self._materials = named_by(self.folder, self.file.entries("material"), is_meant_by)
        self._quizzes = set(by_file(self.folder, self.file.entries("quiz")))
        self._by_path = {str(path): file for path, file in self.whole.files.items()}
        self.used = set(self._quizzes)
        """The files of assignments and quizzes, also those that are held back."""

    def read(self, groups: Collection[str], chosen: Sequence[ChosenTask]) -> list[FolderAssignment]:
        """The assignments and quizzes, ordered by due date. Entries with the same title need ids."""
        found: dict[tuple[str, str], FolderAssignment] = {}
        # The quizzes are read first, so that no pattern attaches their pictures to an assignment.
        quizzes = [(self._quiz(source, table), table) for source, table in self._entries("quiz")]
        others = [(self._assignment(source, table), table) for source, table in self._entries("assignment")]
        for task, table in [*others, *quizzes]:
            if task is None:
                continue
            if task.group and task.group not in {*groups, NONE}:
                table.wrong(
                    "group", _("There is no [[group]] with the name {name}.", name=quoted(task.group))
                )
            title = task.content.title
            if (first := found.setdefault((title.casefold(), task.entry_id), task)) is not task:
                why = _("{title} is also the title of {other}.", title=quoted(title), other=first.place)
                table.problems.add(task.place, why)
        tasks = [*found.values(), *filter(None, map(self._chosen, chosen))]
        return sorted(tasks, key=lambda each: each.content.due)

    def _chosen(self, task: ChosenTask) -> FolderAssignment | None:
        """Reads a file that an answer has made an assignment. An entry of course.toml goes first."""
        source, old = task.source, task.existing
        if source.path in self.used or task.entry_id in self._ids:
            if old is None:
                self.screening.leave_out(source.path, _("course.toml uses it already."), decides_points=True)
            return None
        self._ids[task.entry_id] = str(source.path)
        self.screening.tasks.append(source)
        if old is None and source.size <= self.screening.bytes_max:
            self.screening.brought_along[source.path] = personal_or_secret(source)
        if not (0 < source.size <= self.screening.bytes_max and self._admits(source, is_meant=False)):
            return None
        week = week_in(source.path)
        try:
            rules = old.rules if old else AssignmentRules(opens=self._opening(week, task.due))
        except BadValue as bad:
            self.screening.leave_out(source.path, str(bad), decides_points=True)
            return None
        title, text = default_title(source), ""
        if format_of(source.path.name) in {Format.MARKDOWN, Format.TEXT}:
            with suppress(BadValue):  # then it is attached
                text = _INSTRUCTIONS(_with_task(title, "", text_of(source)))
        attachments = () if text else (source,)
        rules = replace(rules, files=tuple(map(described, attachments)))
        content = AssignmentContent(title, text, task.points, task.due, rules)
        is_early = old is None and rules.opens is None and is_private(str(source.path))
        remarks = (_("Students see it right away."),) if is_early else ()
        return FolderAssignment(
            content, attachments, source, str(source.path), task.entry_id, None, week, remarks=remarks
        )

    def _opening(self, week: int | None, due: datetime) -> datetime | None:
        """Raises BadValue."""
        opens = None if week is None else self.weeks.opening("", week)
        if opens is not None and opens >= due:
            raise BadValue(_("It would be due before its week begins."))
        return opens

    def _entries(self, kind: str) -> list[tuple[FolderFile | None, Table]]:
        """The entries with their files, except those held back. Students never get the file of a quiz."""
        folder, tables = self.folder, self.file.entries(kind)
        for table in tables:
            table.allow(_KEYS[kind])
        by_path = by_file(folder, tables)
        entries: list[tuple[FolderFile | None, Table]] = [
            (folder.files[path], table) for path, table in by_path.items()
        ]
        entries += [(None, table) for table in tables if "file" not in table.values]
        if len(entries) > ENTRIES_MAX[kind]:
            self.file.top.wrong(kind, too_many_entries(len(entries), ENTRIES_MAX[kind]))
            return []
        meant = set(by_path) if kind == "quiz" else named_by(folder, tables, is_meant_by)
        files = [folder.files[path] for path in by_path if path not in meant]
        for source, table in entries:
            files += [file for file, is_meant in self._files_to_attach(source, table).items() if not is_meant]
        self.screening.examine(files)
        admitted = []
        for source, table in entries:
            if source is None or kind == "quiz" or self._admits(source, is_meant=source.path in meant):
                admitted.append((source, table))
            else:
                self.used |= {file.path for file in self._files_to_attach(source, table)} - self._materials
        return admitted

    def _assignment(self, source: FolderFile | None, table: Table) -> FolderAssignment | None:
        """Reads an assignment. A text file becomes its instructions, and any other file is attached."""
        table.require(*([] if source else ["title"]), *([] if "rubric" in table.values else ["points"]))
        is_text = source is not None and format_of(source.path.name) in {Format.MARKDOWN, Format.TEXT}
        task = self._task(ASSIGNMENT_SETTINGS, source, table, [source] if source and not is_text else [])
        if task is None:
            return None
        rubric = task.content.rules.rubric
        points = table.get("points", ASSIGNMENT_SETTINGS["points"].from_file)
        total = sum(each.points for each in rubric)
        if rubric and points not in {None, total}:
            table.wrong(
                "rubric", _("must add up to {points} points, you sent {total}", points=points, total=total)
            )
        is_exam = task.content.rules.on_paper or (source and is_private(source.path.name))
        if is_exam and (source or task.attachments):
            # Otherwise students would get the exam at once, or at the start of its week.
            table.require("opens")
        content = replace(task.content, points=points or total)
        if source and is_text:
            with table.problems.at(source.path):
                text = _with_task(content.title, content.instructions, text_of(source))
                content = replace(content, instructions=text and _INSTRUCTIONS(text))
        tests = tests_of(self.whole, source, table)
        if tests and tests.settings.criterion not in {"", *(each.criterion for each in rubric)}:
            table.wrong("test_criterion", _("The rubric has no such criterion."))
        if tests is None and "tests" in table.values:
            task = replace(task, remarks=(_("There are no tests yet."),))
        return replace(task, content=content, tests=tests)

    def _quiz(self, source: FolderFile | None, table: Table) -> FolderAssignment | None:
        """Reads a quiz. As with /newquiz, it closes when due, and has one attempt unless for practice."""
        table.require("file")
        task = self._task(SHARED_WITH_QUIZZES, source, table, [])
        if source is None or task is None:
            return None
        options = table.settings(QUIZ_SETTINGS)
        practice = bool(options.get("practice"))
        content, rules = task.content, task.content.rules
        attempts = rules.attempts_max if "attempts" in table.values or practice else 1
        rules = replace(rules, cutoff=rules.cutoff or content.due, attempts_max=attempts)
        pictures = Pictures(partial(self._picture, source))
        with table.problems.at(source.path):
            if source.size > XML_BYTES_MAX:
                raise BadValue(file_too_large(source.path.name, XML_BYTES_MAX))
            quiz = read_quiz_file(source.path.name, source.read(), title=content.title, pictures=pictures)
            for line in quiz.left_out:
                self.screening.leave_out(_("Lines of {path}", path=source.path), line, decides_points=True)
            points, hundredths = divmod(sum(drawn_points(quiz.questions, quiz.groups)), 100)
            content = replace(content, points=points, hundredths=hundredths, rules=rules)
            return replace(
                task,
                content=content,
                questions=quiz.questions,
                practice=practice,
                remarks=quiz.remarks,
                question_groups=quiz.groups,
                quiz_settings=QUIZ_SETTINGS.with_values(NO_QUIZ, {**quiz.options, **options}).settings,
                pictures=pictures.contents,
            )
        return None

    def _picture(self, quiz: FolderFile, address: str) -> bytes | None:
        """Like the quiz's file, it is not published in another way unless an entry names it."""
        file = self._by_path.get(picture_path(address, str(quiz.path.parent), self._by_path))
        if file is None:
            return None
        self._quizzes.add(file.path)
        self.used.add(file.path)
        return file.read()

    def _task(
        self, declared: SettingTable, source: FolderFile | None, table: Table, attached: Sequence[FolderFile]
    ) -> FolderAssignment | None:
        """Reads the settings and files of an assignment or quiz. Returns None without a valid due date."""
        table.require("due")
        path = source.path if source else None
        week, place = week_of(table, path), str(path or table.place())
        if week is None and path is not None:
            week = self._numbered.get(path)
        content = _content(declared, table, FileDates(self.weeks, week))
        attachments = (*attached, *self._attachments(source, table))
        if len(attachments) > FILES_MAX:
            table.wrong(
                "files", _("At most {count} files can be attached. Pack them as a zip.", count=FILES_MAX)
            )
        for each in attachments:
            if each.size > self.screening.bytes_max:
                table.problems.add(each.path, file_too_large(each.path.name, self.screening.bytes_max))
        if content is None:
            return None
        files = tuple(
            described(each) for each in attachments[:FILES_MAX] if each.size <= self.screening.bytes_max
        )
        title = content.title or (default_title(source) if source else "")
        return FolderAssignment(
            replace(content, title=title, rules=replace(content.rules, files=files, group="")),
            attachments,
            source,
            place,
            id_of(table, place, self._ids),
            content.rules.group.strip(),
            week,
            typed=content.instructions,
            published=published_of(table),
        )

    def _files_to_attach(self, source: FolderFile | None, table: Table) -> dict[FolderFile, bool]:
        """The files that `files` finds, and whether a pattern means that very file. Paths count from the
        assignment's own folder, or else from the course's. A `*` need not match in every week."""
        found: dict[FolderFile, bool] = {}
        attached = self.attached.get(str(source.path), ()) if source else ()

        def add(pattern: str) -> None:
            beside = self.folder.matching(pattern, source.path.parent) if source else []
            may_lack = source is not None and "*" in pattern and "/" not in pattern
            matches = beside if beside or may_lack else existing(self.folder, pattern, source)
            names = Counter(file.path.name for file in matches)
            for file in matches:
                # Release 0.4.0 attached the files of all weeks, and students may need them.
                is_attached = _is_among(file, attached, names[file.path.name])
                if not is_attached and is_for_another_week(file, pattern, source, table.file_for("files")):
                    self.used.add(file.path)
                elif file is not source:
                    found[file] = found.get(file) or is_meant_by(pattern, file.path)

        table.all("files", add)
        return found

    def _attachments(self, source: FolderFile | None, table: Table) -> Iterator[FolderFile]:
        for file, is_meant in self._files_to_attach(source, table).items():
            if not file.size:
                self.screening.leave_out(file.path, _("It is empty."))
            elif self._admits(file, is_meant=is_meant):
                yield file

    def _admits(self, file: FolderFile, *, is_meant: bool) -> bool:
        """Whether students get the file with the task. A solution with a [[material]] entry opens as that
        entry says, and the file of a quiz has the answers."""
        if not is_meant and file.path in self._quizzes:
            return False
        if not is_meant and file.path in self._materials and self.screening.doubt_about(file):
            return False
        self.used.add(file.path)
        is_unusual = file is self.folder.course_file or self.folder.is_auxiliary(file.path)
        unusual = _("Files of this kind are not published by default.") if is_unusual and not is_meant else ""
        may_be_old = str(file.path) not in self.screening.ticked
        return self.screening.admits(file, is_meant=is_meant, unusual=unusual, may_be_old=may_be_old)


def _is_among(file: FolderFile, attached: Sequence[File], namesakes: int) -> bool:
    """`namesakes` files of the folder have its name. If each week has a data.csv, the name proves nothing."""
    digests = [each.sha256 for each in attached if each.name == file.path.name]
    return len(digests) >= namesakes or (len(digests) > 1 and described(file).sha256 in digests)


def _content(declared: SettingTable, table: Table, dates: FileDates) -> AssignmentContent | None:
    """Returns None without a valid due date, from which the cut-off can count."""
    due = table.get("due", partial(declared["due"].from_file, dates=dates))
    if due is None:
        table.settings(declared.without("opens", "cutoff"), dates)  # reports the other problems too
        return None
    rules = AssignmentRules(opens=default_opening(table, dates.week, dates.weeks))
    values = table.settings(declared, replace(dates, due=due))
    content = declared.with_values(AssignmentContent("", "", 0, due, rules), values)
    opens, cutoff = content.rules.opens, content.rules.cutoff
    if opens is not None and opens >= due:
        table.wrong("due", _("It must be after the assignment opens."))
    if content.rules.ratings_due is not None and content.rules.ratings_due < due:
        table.wrong("ratings", _("It must not be before the due date."))
    if cutoff is not None and cutoff < due:
        table.wrong("cutoff", _("It must not be before the due date."))
    return content


def _with_task(title: str, instructions: str, file_text: str) -> str:
    """Appends the task's file to the instructions. Its front matter is lost on the way, so the parts that
    only the front matter hides are removed here instead of by the nodes."""

    def joined(text: str) -> str:
        heading, rest = split_heading(text)
        task = rest if heading == title else text
        return f"{instructions}\n\n{task.strip()}".strip()

    whole, filtered = joined(file_text), joined(student_text(file_text))
    shown, intended = (split_heading(student_text(text))[1].split() for text in (whole, filtered))
    return whole if shown == intended else filtered
