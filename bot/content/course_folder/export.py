"""The course as a folder. Reading it again changes nothing, and another `start` moves all its dates."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from itertools import count
from pathlib import PurePosixPath
from typing import Any

import tomli_w

from bot.arguments.total_rules import rule_text
from bot.arguments.weeks import WEEK, Weeks, week_in
from bot.client import (
    Announcement,
    Assignment,
    Autograder,
    AutograderSettings,
    File,
    LmsClient,
    Material,
    NewMaterial,
    Origin,
    Placement,
    Quiz,
    Scheduled,
    Week,
)
from bot.content.autograder.options import OPTIONS
from bot.content.autograder.packing import ARCHIVE_NAME
from bot.content.course_folder.choices import MATERIALS
from bot.content.course_folder.folder import COURSE_FILE, folder_name
from bot.content.course_folder.folder_tests import TEST_KEYS
from bot.content.course_folder.folder_weights import names_in_file
from bot.content.course_folder.origins import digest
from bot.content.course_folder.plan_assignments import existing_assignments
from bot.content.files.archives import portable_name
from bot.content.quiz_formats.pictures import address_of
from bot.content.quiz_formats.quiz_text import source
from bot.content.reading.reading import WITH_PICTURES
from bot.core.dates import Calendar
from bot.core.errors import ignoring
from bot.core.messages import ArchiveMember, StoredFile
from bot.settings import default_penalty
from bot.settings.assignments import ASSIGNMENT_SETTINGS, SHARED_WITH_QUIZZES
from bot.settings.course import COURSE_GROUPS
from bot.settings.materials import MATERIAL_SETTINGS, Publication, content_of
from bot.settings.quizzes import QUIZ_SETTINGS
from bot.settings.setting import NONE
from documents.formats import Format, format_of

READS_MAX = 3


@dataclass(frozen=True, slots=True)
class _Stored:
    item_id: str
    file: File


@dataclass(frozen=True, slots=True)
class _Placed:
    path: str
    placement: Placement
    is_unpublished: bool


async def exported_files(lms: LmsClient, calendar: Calendar) -> list[ArchiveMember]:
    """The course file comes first. Raises LmsError."""
    export = await _read_with_retries(lms.in_current_term(), calendar)
    now = calendar.now().astimezone(calendar.zone)
    return [
        ArchiveMember(path, now, file)
        if isinstance(file, bytes)
        else ArchiveMember(path, now, StoredFile(file.item_id, file.file.sha256), file.file.size)
        for path, file in {COURSE_FILE: "\n".join(export.tables).encode(), **export.files}.items()
    ]


async def _read_with_retries(lms: LmsClient, calendar: Calendar) -> _Export:
    """Starts again if a listed item is gone, as a scheduled one is when it opens."""
    for _attempt in range(READS_MAX - 1):
        with ignoring("NO_SUCH_ITEM"):
            return await _read(lms, calendar)
    return await _read(lms, calendar)


async def _read(lms: LmsClient, calendar: Calendar) -> _Export:
    scheduled = await lms.get_all(Scheduled)
    materials = await lms.get_all(Material)
    announcements = [each for each in await lms.get_all(Announcement) if not each.recipients]
    assignments = [(each, quiz) for each, quiz in await existing_assignments(lms) if not each.withdrawn]
    weights = await lms.grade_weights()
    groups = weights.groups if weights else ()
    dates = [each.at for each in scheduled if each.at and not each.awaits_week] + [
        each.announced_at for each in announcements
    ]
    dates += [each.rules.opens or each.everybodys_due for each, _quiz in assignments]
    first = min(dates, default=calendar.now()).astimezone(calendar.course_zone).date()
    start = first - timedelta(first.weekday())
    placements = [each.placement for items in (scheduled, materials) for each in items]
    placements += [each.placement for each, _quiz in assignments]
    if known := [(each.week, each.week_start) for each in placements if each.week and each.week_start]:
        week, beginning = min(known)
        start = beginning.astimezone(calendar.course_zone).date() - (week - 1) * WEEK
    entry_ids = await _entry_ids(lms, [each for each, _quiz in assignments])
    weeks = Weeks(calendar.course_zone, start)
    export = _Export(weeks, await _course_settings(lms, weeks), entry_ids)
    if weights and weights.rules:
        tasks = [(each.id, each.title, entry_ids.get(each.id, "")) for each, _quiz in assignments]
        names = names_in_file(groups, tasks)
        export.tables.append(tomli_w.dumps({"rules": [rule_text(each, names) for each in weights.rules]}))
    for group in groups:
        weight = group.weight + group.weight_hundredths / 100 if group.weight_hundredths else group.weight
        export.add(
            "group",
            name=group.name,
            weight=weight,
            drop=group.drop_lowest or None,
            extra_credit=group.extra_credit or None,
        )
    for each in materials:
        if each.file and not each.withdrawn:
            in_full = await lms.get(Material, each.id) if format_of(each.file.name) in WITH_PICTURES else each
            export.add_material(each.id, content_of(each), each.published_at, in_full.placement)
    for waiting in scheduled:
        if waiting.material and waiting.at:
            placement = (await lms.get(Scheduled, waiting.id)).placement
            at = None if waiting.awaits_week else waiting.at
            export.add_material(waiting.id, waiting.material, at, placement, waiting.material_id)
    default_late = await default_penalty.read(lms)
    for assignment, quiz in assignments:
        rules = default_penalty.for_request(assignment.content, default_late).rules
        tests = (await lms.get(Autograder, assignment.id)).settings if assignment.autograded else None
        export.add_assignment(replace(assignment, rules=rules), quiz, tests)
    export.add_weeks(await lms.get_all(Week))
    texts = [(each.announced_at, each.text, each.sections, each.unpublished) for each in announcements]
    texts += [
        (
            calendar.now() if each.awaits_week else each.at,
            each.announcement.text,
            each.announcement.sections,
            each.awaits_week,
        )
        for each in scheduled
        if each.announcement and each.at
    ]
    for at, text, sections, is_unpublished in sorted(texts):
        export.add(
            "announcement",
            at=export.weeks.written(at),
            sections=list(sections) or None,
            text=text,
            published=False if is_unpublished else None,
        )
    return export


async def _course_settings(lms: LmsClient, weeks: Weeks) -> dict[str, object]:
    settings: dict[str, object] = {}
    for group in COURSE_GROUPS:
        settings |= group.table.to_file(await group.source.read(lms), weeks)
    return settings


async def _entry_ids(lms: LmsClient, assignments: Sequence[Assignment]) -> dict[str, str]:
    """Maps items to the ids that a course file gave them. Assignments that share a title get new ones."""
    titles = Counter(each.title.strip().casefold() for each in assignments)
    new = {
        each.id: digest((each.id, each.created_at))
        for each in assignments
        if titles[each.title.strip().casefold()] > 1
    }
    origins = await lms.get_all(Origin)
    return new | {each.item_id: each.entry_id for each in origins if each.entry_id}


class _Export:
    def __init__(self, weeks: Weeks, settings: Mapping[str, object], entry_ids: Mapping[str, str]) -> None:
        self._entry_ids = entry_ids
        self._placed: list[_Placed] = []
        self.weeks = weeks
        self.tables = [tomli_w.dumps({"start": weeks.start, **settings})]
        self.files: dict[str, _Stored | bytes] = {}

    def add(self, kind: str, /, **values: Any) -> None:
        given = {key: value for key, value in values.items() if value is not None}
        self.tables.append(f"[[{kind}]]\n{tomli_w.dumps(given, multiline_strings=True)}")

    def add_material(
        self,
        item_id: str,
        content: NewMaterial,
        at: datetime | None,
        placement: Placement,
        material_id: str = "",
    ) -> None:
        """A synced material keeps its path, because links and pictures depend on that. Without `at`, it
        is unpublished."""
        week = week_in(PurePosixPath(content.topic)) if placement.week is None else placement.week
        default_folder = _week_folder(week) or MATERIALS
        folder = _folder_of(placement.path) if placement.path else default_folder
        self._store_embedded(item_id, placement)
        publication = Publication(content, at if at and self._is_after_start(at) else None)
        path = self._store(folder, content.file.name, _Stored(item_id, content.file))
        if content.captions:
            self._store_captions(PurePosixPath(path), _Stored(item_id, content.captions))
        self._placed.append(_Placed(path, placement, is_unpublished=at is None))
        self.add(
            "material",
            file=path,
            id=self._entry_ids.get(material_id or item_id),
            week=placement.week,
            published=_published_key(self._placed[-1]),
            **MATERIAL_SETTINGS.to_file(publication, self.weeks),
        )

    def add_assignment(
        self,
        item: Assignment,
        quiz: Quiz | None,
        tests: AutograderSettings | None,
    ) -> None:
        rules = item.rules
        folder = f"{_week_folder(item.placement.week) or 'assignments'}/{folder_name(item.title)}"
        source_path = PurePosixPath(item.placement.path)
        # The addresses in the instructions count from the folder of the file.
        was_synced = item.placement.path or item.placement.embedded
        own_folder = _folder_of(item.placement.path) if was_synced else folder
        self._store_embedded(item.id, item.placement)
        if quiz:
            name = f"{source_path.stem or 'questions'}.txt"
            path = self._store(own_folder, name, source(quiz.questions, quiz.groups).encode())
            for picture in (each for question in quiz.questions for each in question.pictures):
                self.files[str(PurePosixPath(path).parent / address_of(picture))] = _Stored(item.id, picture)
            settings = SHARED_WITH_QUIZZES.to_file(item.content, self.weeks)
            settings["attempts"] = rules.attempts_max  # without the key, a quiz has one attempt
            settings |= QUIZ_SETTINGS.to_file(quiz, self.weeks)
        else:
            # Markdown would drop a # at the end of the heading.
            heading = f"# {item.title} #" if item.title.endswith("#") else f"# {item.title}"
            is_markdown = format_of(source_path.name) is Format.MARKDOWN
            name = source_path.name if is_markdown else f"{source_path.stem or 'task'}.md"
            path = self._store(own_folder, name, f"{heading}\n\n{item.instructions.strip()}\n".encode())
            settings = ASSIGNMENT_SETTINGS.without("instructions").to_file(item.content, self.weeks)
        if rules.uncounted:
            settings["group"] = NONE
        self._placed.append(_Placed(path, item.placement, is_unpublished=not item.is_published))
        self.add(
            "quiz" if quiz else "assignment",
            file=path,
            id=self._entry_ids.get(item.id),
            week=item.placement.week,
            published=_published_key(self._placed[-1]),
            **settings,
            files=[self._store(folder, file.name, _Stored(item.id, file)) for file in rules.files] or None,
            **(self._tests(folder, item.id, tests) if tests else {}),
        )

    def add_weeks(self, weeks: Sequence[Week]) -> None:
        """Call it after all materials and assignments were added."""
        placed = sorted(self._placed, key=lambda each: each.placement.position)
        for week in sorted(weeks, key=lambda each: (each.position, each.number)):
            items = [
                each for each in placed if each.placement.week == week.number and each.placement.position
            ]
            self.add(
                "week",
                number=week.number,
                title=week.title or None,
                items=[each.path for each in items] or None,
                unpublished=[each.path for each in items if each.is_unpublished] or None,
                publish=self.weeks.written(week.publish_at) if week.publish_at else None,
            )

    def _tests(self, folder: str, item_id: str, settings: AutograderSettings) -> dict[str, object]:
        values = {key: (OPTIONS[name], OPTIONS[name].of(settings)) for key, name in TEST_KEYS.items()}
        return {"tests": self._store(folder, ARCHIVE_NAME, _Stored(item_id, settings.tests))} | {
            key: option.written(value) for key, (option, value) in values.items() if value != option.default
        }

    def _is_after_start(self, at: datetime) -> bool:
        return self.weeks.start is None or at.astimezone(self.weeks.zone).date() >= self.weeks.start

    def _store_embedded(self, item_id: str, placement: Placement) -> None:
        for each in placement.embedded:
            path = PurePosixPath(_folder_of(each.path), portable_name(each.file.name))
            self.files.setdefault(str(path), _Stored(item_id, each.file))

    def _store_captions(self, recording: PurePosixPath, captions: _Stored) -> None:
        """They get the recording's name, so that a sync joins them again."""
        path = recording.with_suffix(PurePosixPath(captions.file.name).suffix)
        other = self.files.get(str(path))
        if other is None:
            self.files[str(path)] = captions
        elif isinstance(other, bytes) or other.file.sha256 != captions.file.sha256 or self._is_placed(path):
            self._store(str(path.parent), f"{path.stem}.captions{path.suffix}", captions)

    def _is_placed(self, path: PurePosixPath) -> bool:
        return any(each.path == str(path) for each in self._placed)

    def _store(self, folder: str, name: str, file: _Stored | bytes) -> str:
        """Adds a file and returns its path. If the path is in use, the file goes into a numbered folder."""
        used, name = {path.casefold() for path in (COURSE_FILE, *self.files)}, portable_name(name)
        paths = (str(PurePosixPath(folder, str(number) if number > 1 else "", name)) for number in count(1))
        path = next(path for path in paths if path.casefold() not in used)
        self.files[path] = file
        return path


def _published_key(item: _Placed) -> bool | None:
    """An item that has a position in a week is among that week's `unpublished` instead."""
    return False if item.is_unpublished and not item.placement.position else None


def _folder_of(path: str) -> str:
    """The folder of the path, changed so that it cannot lead out of the export."""
    return "/".join(map(folder_name, PurePosixPath(path.lstrip("/")).parent.parts))


def _week_folder(week: int | None) -> str:
    return "" if week is None else f"week{week:02}"
