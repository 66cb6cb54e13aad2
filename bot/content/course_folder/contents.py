"""What a folder says that the course contains."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta

from bot import arguments
from bot.arguments.weeks import Weeks, week_in
from bot.client import Assignment, File, FileDecision, NewAnnouncement, Origin
from bot.content.course_folder.answers import Answer, Verb
from bot.content.course_folder.choices import Choices, about_files
from bot.content.course_folder.chosen_tasks import chosen_tasks
from bot.content.course_folder.course_file import TEXT_BYTES_MAX, CourseFile, Problems, Table
from bot.content.course_folder.embedding import Embedder
from bot.content.course_folder.entries import published_of, week_of
from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.folder_assignments import AssignmentReader, FolderAssignment
from bot.content.course_folder.folder_materials import FolderMaterial, read_materials
from bot.content.course_folder.folder_settings import SETTING_KEYS, FolderPart, read_settings
from bot.content.course_folder.folder_tests import secret_tests
from bot.content.course_folder.folder_weeks import FolderWeek, read_weeks
from bot.content.course_folder.folder_weights import WEIGHT_KEYS, FolderWeights, read_weights, with_rules
from bot.content.course_folder.platforms import with_exports_read
from bot.content.course_folder.screening import Screening
from bot.content.course_folder.staff_files import named_in_lessons
from bot.content.course_folder.suggested_course_file import SuggestedCourseFile
from bot.content.course_folder.upgrade import Upgrade
from bot.content.files.code_pages import about_several, is_text_format, names_remark
from bot.core.bad_values import BadFiles
from bot.core.date_reader import read_iso_day
from bot.core.dates import Calendar
from bot.core.i18n import _
from protos.limits import FILE_BYTES_MAX, TEXT_CHARACTERS_MAX

_KEYS = ("start", "breaks", "opens", "ignore", "material", "assignment", "quiz", "announcement", "week")


@dataclass(frozen=True, slots=True)
class TimedAnnouncement:
    at: datetime
    content: NewAnnouncement
    place: str = ""
    """Its line in the course file, if it comes from there."""
    published: bool | None = None


@dataclass(frozen=True, slots=True)
class Contents:
    materials: list[FolderMaterial]
    assignments: list[FolderAssignment]
    announcements: list[TimedAnnouncement]
    weights: FolderWeights
    settings: list[FolderPart]
    screening: Screening
    """Lists the files that are left out or held back."""
    choices: Choices
    embedder: Embedder
    weeks: Weeks
    draft: str
    """A course.toml to suggest, if the folder needs one."""
    exports: Sequence[str]
    """Says what is taken from an export of Canvas or Moodle."""
    week_entries: Sequence[FolderWeek]
    encodings: Sequence[str]
    """Names the files whose encoding was guessed."""

    def awaited_week(self, path: str) -> int | None:
        """The week that has this file among its unpublished items, if any."""
        return next((week.number for week in self.week_entries if path in week.unpublished), None)


@dataclass(frozen=True, slots=True)
class Earlier:
    """What the course has from earlier runs."""

    decisions: Sequence[FileDecision] = ()
    origins: Sequence[Origin] = ()
    files: frozenset[str] = frozenset()
    """The SHA-256 of its materials and attached files."""
    attached: Mapping[str, Sequence[File]] = field(default_factory=dict)
    """By the path of their task."""
    chosen_tasks: Sequence[tuple[Origin, Assignment]] = ()
    scheduled: Sequence[File] = ()
    file_bytes_max: int = FILE_BYTES_MAX
    groups: Sequence[str] = ()
    """Those of the course total, which a course file without groups of its own can name."""


def read_contents(
    folder: Folder,
    calendar: Calendar,
    earlier: Earlier | None = None,
    answers: Sequence[Answer] = (),
    *,
    asks: bool = False,
) -> Contents:
    """Raises BadFiles, which names all problems with their files and lines."""
    about_names = names_remark(folder.code_page)
    folder, exports = with_exports_read(folder)
    if not folder.files:
        why = _("It has no pages or files.") if exports else _("The folder has no files.")
        raise BadFiles(" ".join([*exports, why]))
    problems = Problems()
    file = CourseFile(folder.course_file, problems)
    file.top.allow((*_KEYS, *WEIGHT_KEYS, *SETTING_KEYS))
    weeks = _weeks(file.top, calendar)
    # Every date would be wrong as well.
    problems.done()
    # It sees the ignored files too: a task says something about the solution beside it.
    earlier = earlier or Earlier()
    upgrade = Upgrade(folder, earlier.decisions, earlier.origins)
    screening = Screening(folder, about_files(earlier.decisions), answers, upgrade, earlier.file_bytes_max)
    screening.in_course |= earlier.files
    screening.scheduled |= {(each.sha256, each.name) for each in earlier.scheduled}
    for omitted, reason in folder.omitted:
        screening.leave_out(omitted, reason)
    ignored = {each.path for found in file.top.all("ignore", folder.matching) for each in found}
    tests = secret_tests(folder, file.entries("assignment"))
    screening.keep_secret(tests)
    usable = folder.files.keys() - ignored - {each.path for each in tests}
    whole, folder = folder, Folder((folder.files[path] for path in usable), secret=tests)
    choices = Choices(folder, earlier.decisions, earlier.origins, answers, asks=asks)
    has_start = weeks.start is not None
    if not has_start:
        # A script must not move the dates of items that exist.
        may_suggest = (asks or not choices.origins) and not whole.course_file
        may_suggest = may_suggest or any(each.verb == Verb.WEEKLY for each in answers)
        weeks = replace(
            weeks, start=choices.known_start() or (_next_monday(calendar) if may_suggest else None)
        )
    embedder = Embedder(whole, folder, weeks, screening, choices)
    suggested = SuggestedCourseFile(whole)
    synced = {each.path for each in earlier.origins}
    likely_tests = {whole.files[path] for path in suggested.tests if str(path) not in synced}
    for test in likely_tests - named_in_lessons(likely_tests, folder.files.values()):
        if not choices.has_published(test):
            screening.brought_along[test.path] = _("It may have the tests of an assignment.")
    weights, settings = read_weights(file), read_settings(file.top)
    reader = AssignmentReader(whole, folder, file, weeks, screening, earlier.attached)
    chosen = chosen_tasks(folder, earlier.chosen_tasks, earlier.decisions, answers, calendar)
    assignments = reader.read([group.name for group in weights.groups] or earlier.groups, chosen)
    weights = with_rules(weights, file.top, assignments)
    embedder.assignment_paths = reader.used
    materials = read_materials(folder, file, weeks, embedder, screening, choices)
    has_weeks = any(each.week is not None for each in materials)
    has_weeks = has_weeks or any(week_in(each.path) is not None for each in screening.tasks)
    if not has_start and (choices.known_start() or has_weeks):
        choices.start = weeks.start
    embedder.material_paths = {each.source.path for each in materials}
    announcements = [
        found for table in file.entries("announcement") if (found := _announcement(table, weeks))
    ]
    week_entries = read_weeks(whole, file, weeks)
    problems.done()
    return Contents(
        materials,
        assignments,
        announcements,
        weights,
        settings,
        screening,
        choices,
        embedder,
        weeks,
        "" if exports else suggested.text(weeks.start),
        exports,
        week_entries,
        [*_guessed_encodings([whole.course_file, *folder.files.values()]), *filter(None, [about_names])],
    )


def _guessed_encodings(files: Iterable[FolderFile | None]) -> list[str]:
    texts = (
        each for each in files if each and (each.path.suffix == ".toml" or is_text_format(each.path.name))
    )
    by_path = {str(each.path): each for each in texts if each.size <= TEXT_BYTES_MAX}
    return about_several((path, each.read()) for path, each in by_path.items())


def _next_monday(calendar: Calendar) -> date:
    today = calendar.now().astimezone(calendar.course_zone).date()
    return today + timedelta(7 - today.weekday())


def _weeks(top: Table, calendar: Calendar) -> Weeks:
    def day(words: str) -> date:
        if words == "today":
            return calendar.now().astimezone(calendar.course_zone).date()
        return read_iso_day(words)

    start, breaks = top.get("start", day), tuple(top.all("breaks", day))
    weeks = Weeks(calendar.course_zone, start, breaks, top.get("opens", str) or "")
    if start or "start" not in top.values:
        top.get("opens", lambda words: weeks.opening(words, 1))
    return weeks


def _announcement(table: Table, weeks: Weeks) -> TimedAnnouncement | None:
    table.allow(("at", "week", "text", "sections", "published"))
    table.require("text", *([] if "week" in table.values else ["at"]))
    week = week_of(table, None)
    text = table.get("text", arguments.bounded(TEXT_CHARACTERS_MAX))
    with table.problems.at(table.place("at")):
        at = weeks.opening(table.get("at", str) or "", week)
        content = NewAnnouncement(text=text or "", sections=tuple(table.all("sections", str.strip)))
        return TimedAnnouncement(at, content, table.place(), published_of(table))
    return None
