"""The assignments and quizzes of a folder."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import PurePosixPath

from bot.client import AssignmentContent, AssignmentRules, QuizQuestion
from bot.commands.assignments import assignment_rules
from bot.commands.common import arguments
from bot.commands.quizzes.quiz_files import XML_BYTES_MAX, read_quiz_file
from bot.commands.sync.course_file import CourseFile, Table, text_of
from bot.commands.sync.entries import (
    by_file,
    default_title,
    described,
    existing,
    is_private,
    is_solution,
    opening_of,
    split_heading,
    week_of,
)
from bot.commands.sync.folder import Folder, FolderFile
from bot.commands.sync.weeks import Weeks
from bot.core.command import BadValue
from bot.core.i18n import _
from bot.core.messages import file_too_large
from bot.core.phrases import quoted
from protos.limits import (
    ATTEMPTS_MAX,
    FILE_BYTES_MAX,
    FILES_MAX,
    LATE_DAYS_MAX,
    POINTS_MAX,
    TEXT_CHARACTERS_MAX,
    TITLE_CHARACTERS_MAX,
)
from protos.material_formats import Format, format_of

_SHARED_KEYS = (
    *("file", "title", "instructions", "files", "week", "opens", "due", "cutoff", "attempts", "late", "min"),
    *("group", "best", "late_days"),
)
_KEYS = {"assignment": (*_SHARED_KEYS, "points", "rubric", "paper"), "quiz": (*_SHARED_KEYS, "practice")}
_INSTRUCTIONS = arguments.bounded(TEXT_CHARACTERS_MAX)


@dataclass(frozen=True, slots=True)
class FolderAssignment:
    content: AssignmentContent
    attachments: tuple[FolderFile, ...]
    """The files of `content`."""
    paths: tuple[PurePosixPath, ...]
    """All files that it uses."""
    place: str
    group: str
    questions: tuple[QuizQuestion, ...] = ()
    practice: bool = False


def read_assignments(
    folder: Folder, file: CourseFile, weeks: Weeks, groups: Collection[str], left_out: list[str]
) -> list[FolderAssignment]:
    """In the order of their due dates. Adds what quiz files have besides questions to `left_out`."""
    found: dict[str, FolderAssignment] = {}
    for kind, keys in _KEYS.items():
        tables = file.entries(kind)
        for table in tables:
            table.allow(keys)
        entries = [(folder.files[path], table) for path, table in by_file(folder, tables).items()]
        for source, table in [*entries, *((None, each) for each in tables if "file" not in each.values)]:
            read = (
                _quiz(source, table, folder, weeks, left_out)
                if kind == "quiz"
                else _assignment(source, table, folder, weeks)
            )
            if read is None:
                continue
            if read.group and read.group not in groups:
                table.wrong(
                    "group", _("There is no [[group]] with the name {name}.", name=quoted(read.group))
                )
            title = read.content.title
            if (first := found.setdefault(title.casefold(), read)) is not read:
                why = _("{title} is also the title of {other}.", title=quoted(title), other=first.place)
                table.problems.add(read.place, why)
    return sorted(found.values(), key=lambda each: each.content.due)


def _assignment(
    source: FolderFile | None, table: Table, folder: Folder, weeks: Weeks
) -> FolderAssignment | None:
    """A text file has the instructions. Any other is attached."""
    table.require(*([] if source else ["title"]), *([] if "rubric" in table.values else ["points"]))
    is_text = source is not None and format_of(source.path.name) in {Format.MARKDOWN, Format.TEXT}
    read = _common(source, table, folder, weeks, [source] if source and not is_text else [])
    rubric = table.get("rubric", assignment_rules.rubric) or ()
    points, total = (
        table.get("points", arguments.whole_number(0, POINTS_MAX)),
        sum(each.points for each in rubric),
    )
    if rubric and points not in {None, total}:
        table.wrong(
            "rubric", _("must add up to {points} points, you sent {total}", points=points, total=total)
        )
    if read is None:
        return None
    if read.paths and (read.content.rules.on_paper or (source and is_private(source.path.name))):
        # Otherwise students would get the exam at once, or at the start of its week.
        table.require("opens")
    content = replace(read.content, points=points or total, rules=replace(read.content.rules, rubric=rubric))
    if source and is_text:
        with table.problems.at(source.path):
            heading, rest = split_heading(text := text_of(source))
            text = f"{content.instructions}\n\n{(rest if heading == content.title else text).strip()}".strip()
            content = replace(content, instructions=text and _INSTRUCTIONS(text))
    return replace(read, content=content)


def _quiz(
    source: FolderFile | None, table: Table, folder: Folder, weeks: Weeks, left_out: list[str]
) -> FolderAssignment | None:
    """As /newquiz: it closes when it is due, and has one attempt unless it is for practice."""
    table.require("file")
    read = _common(source, table, folder, weeks, [])
    if source is None or read is None:
        return None
    practice = bool(table.get("practice", arguments.yes_or_no))
    content, rules = read.content, read.content.rules
    attempts = rules.attempts_max if "attempts" in table.values or practice else 1
    rules = replace(rules, cutoff=rules.cutoff or content.due, attempts_max=attempts)
    with table.problems.at(source.path):
        if source.size > XML_BYTES_MAX:
            raise BadValue(file_too_large(source.path.name, XML_BYTES_MAX))
        quiz = read_quiz_file(source.path.name, source.read())
        left_out += [f"{source.path}: {line}" for line in quiz.left_out if content.title not in line]
        left_out += [f"{source.path}: {remark}" for remark in quiz.remarks]
        points, hundredths = divmod(sum(question.maximum for question in quiz.questions), 100)
        content = replace(content, points=points, hundredths=hundredths, rules=rules)
        return replace(read, content=content, questions=quiz.questions, practice=practice)
    return None


def _common(
    source: FolderFile | None, table: Table, folder: Folder, weeks: Weeks, attached: Sequence[FolderFile]
) -> FolderAssignment | None:
    """Without points. None if it has no due date."""
    table.require("due")
    path = source.path if source else None
    week = week_of(table, path)
    title = table.get("title", arguments.bounded(TITLE_CHARACTERS_MAX)) or (
        default_title(source) if source else ""
    )
    due = table.get("due", lambda words: weeks.due(words, week))
    attachments = (*attached, *(each for each in _attachments(table, folder, path) if each is not source))
    if len(attachments) > FILES_MAX:
        table.wrong("files", _("At most {count} files can be attached. Pack them as a zip.", count=FILES_MAX))
    for each in attachments:
        if each.size > FILE_BYTES_MAX:
            table.problems.add(each.path, file_too_large(each.path.name, FILE_BYTES_MAX))
    if due is None:
        return None
    files = tuple(described(each) for each in attachments[:FILES_MAX] if each.size <= FILE_BYTES_MAX)
    rules = replace(_rules(table, week, due, weeks), files=files)
    instructions = table.get("instructions", lambda words: words and _INSTRUCTIONS(words)) or ""
    return FolderAssignment(
        AssignmentContent(title, instructions, 0, due, rules),
        attachments,
        (*([path] if path else []), *(each.path for each in attachments)),
        str(path or table.place()),
        table.get("group", str.strip) or "",
    )


def _attachments(table: Table, folder: Folder, path: PurePosixPath | None) -> list[FolderFile]:
    """Paths count from the assignment's own folder, or else from the course's. A pattern with `*` need not
    match in every week, and finds nothing private unless it says so. Empty files cannot be uploaded."""

    def named(pattern: str) -> list[FolderFile]:
        beside = folder.matching(pattern, path.parent) if path else []
        may_lack = path is not None and "*" in pattern and "/" not in pattern
        found = beside if beside or may_lack else existing(folder, pattern)
        # The name of the assignment's own folder, such as "exam", says nothing about its files.
        depth = len(path.parent.parts) if path and beside else 0
        return [each for each in found if _is_meant("/".join(each.path.parts[depth:]), pattern)]

    return list(dict.fromkeys(file for files in table.all("files", named) for file in files if file.size))


def _is_meant(path: str, pattern: str) -> bool:
    return all(check(pattern) or not check(path) for check in (is_private, is_solution))


def _rules(table: Table, week: int | None, due: datetime, weeks: Weeks) -> AssignmentRules:
    opens = opening_of(table, week, weeks)
    cutoff = table.get("cutoff", lambda words: weeks.cutoff(words, week, due))
    late, minimum = table.get("late", assignment_rules.late), table.get("min", assignment_rules.percent)
    if opens is not None and opens >= due:
        table.wrong("due", _("It must be after the assignment opens."))
    if cutoff is not None and cutoff < due:
        table.wrong("cutoff", _("It must not be before the due date."))
    if minimum is not None:
        table.require("late")
    return AssignmentRules(
        opens=opens,
        cutoff=cutoff,
        attempts_max=table.get("attempts", arguments.whole_number(0, ATTEMPTS_MAX)) or 0,
        late=None if late is None else replace(late, minimum_percent=minimum or 0),
        on_paper=bool(table.get("paper", arguments.yes_or_no)),
        best_attempt=bool(table.get("best", arguments.yes_or_no)),
        late_days_max=table.get("late_days", arguments.whole_number(0, LATE_DAYS_MAX)),
    )
