"""Finds the feedback in the archives that an instructor returns, and the submissions that it is for."""

import asyncio
import hashlib
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, field

from bot.arguments.titles import original_id
from bot.chat import Chat
from bot.client import Grade, LmsClient, LmsError, Submission
from bot.content.files.archives import NamesInFolder, PackedFile, ReceivedArchive, portable_name
from bot.content.submission_archives.submission_folders import Work, works_of
from bot.core import phrases
from bot.core.files.file_content import digest_of, part_of
from bot.core.i18n import _
from bot.core.messages import FileRef, Role, file_too_large
from documents.large_files import Content
from protos.limits import FILE_BYTES_MAX, FILES_MAX

_FOLDER = re.compile(r"\(([a-z0-9._-]{2,32})\) (S[1-9]\d{0,8})(?!\d)")
"""The end of `Folder.name`. Systems append "(2)" or "copy" to the names of copies."""
_SHEETS = (".csv", ".xlsx")


@dataclass(frozen=True, slots=True)
class FeedbackFile:
    name: str
    sha256: str
    archive: int
    """The place of the archive among those that were sent."""
    packed: PackedFile


@dataclass(slots=True)
class Contents:
    """The files in all archives."""

    folders: dict[str, list[FeedbackFile]] = field(default_factory=dict)
    """The files in each student's folder, by submission id. They can include the student's own files."""
    sheets: list[bytes] = field(default_factory=list)
    """CSV files and workbooks outside of the students' folders."""
    others: list[str] = field(default_factory=list)
    """The names of other files outside of these folders."""
    names: dict[str, NamesInFolder] = field(default_factory=dict)
    """The file names that are in use in each folder, by submission id."""
    students: set[str] = field(default_factory=set)
    """The user names in the names of the folders. They may have changed since the download."""

    def add(self, place: int, archive: ReceivedArchive) -> None:
        """Reads all files, which takes a while for a large archive. Raises BadFiles."""
        for packed in archive.files:
            student, submission_id = _owner_of(packed.folders)
            if submission_id:
                self.students.add(student)
                sha256 = digest_of(archive.content(packed))
                names = self.names.setdefault(submission_id, NamesInFolder())
                file = FeedbackFile(names.unique(portable_name(packed.name)), sha256, place, packed)
                self.folders.setdefault(submission_id, []).append(file)
            elif not packed.name.lower().endswith(_SHEETS):
                self.others.append(packed.name)
        self.sheets += _sheets_in(archive)


def _sheets_in(archive: ReceivedArchive) -> list[bytes]:
    return [
        part_of(archive.content(packed), 0, FILE_BYTES_MAX)
        for packed in archive.files
        if packed.name.lower().endswith(_SHEETS) and not _owner_of(packed.folders)[1]
    ]


class ReturnedArchives:
    """The archives of one message. Only one is open at a time. The methods raise BadFiles."""

    def __init__(self, chat: Chat, files: Sequence[FileRef]) -> None:
        self._chat = chat
        self._files = files
        self._open: tuple[int, ReceivedArchive] | None = None
        self._digests: dict[int, str] = {}

    async def contents(self) -> Contents:
        contents = Contents()
        for place in range(len(self._files)):
            await asyncio.to_thread(contents.add, place, await self._archive(place))
        return contents

    async def sheets(self) -> list[bytes]:
        """Returns those of `contents`, without reading the other files."""
        sheets = []
        for file in self._files:
            archive = ReceivedArchive(file.name, await self._chat.content_of(file))
            sheets += await asyncio.to_thread(_sheets_in, archive)
        return sheets

    @property
    def digest(self) -> str:
        """A hash of the archives. Call `contents` first."""
        return hashlib.sha256(" ".join(self._digests.values()).encode()).hexdigest()[:16]

    async def read(self, file: FeedbackFile) -> Content:
        return (await self._archive(file.archive)).content(file.packed)

    async def _archive(self, place: int) -> ReceivedArchive:
        if self._open is None or self._open[0] != place:
            self._open = None
            content = await self._chat.content_of(self._files[place])
            self._digests[place] = await asyncio.to_thread(digest_of, content)
            self._open = place, ReceivedArchive(self._files[place].name, content)
        return self._open[1]


@dataclass(slots=True)
class Matched:
    feedback: dict[str, tuple[Work, Sequence[FeedbackFile]]] = field(default_factory=dict)
    """New feedback by submission id."""
    ungraded: list[str] = field(default_factory=list)
    """Students with feedback but without a grade, to which it could be attached."""
    skipped: list[str] = field(default_factory=list)
    """Other files that cannot be attached, with the reason."""
    submitted: int = 0
    """The number of unchanged files of students."""
    attached: int = 0
    """The number of files that were attached before."""


def _owner_of(folders: Sequence[str]) -> tuple[str, str]:
    """The user name and the id in the name of the outermost folder that has them, or else empty texts."""
    return next((found[-1] for folder in folders if (found := _FOLDER.findall(folder))), ("", ""))


async def match(lms: LmsClient, contents: Contents, graded: Collection[str]) -> Matched:
    """`graded` are submissions that get a grade before the feedback is attached."""
    result = Matched()
    bytes_max = await lms.file_bytes_max(Role.INSTRUCTOR)
    known = _LoadedWork(lms, contents.students)
    for submission_id, files in contents.folders.items():
        works = await known.works(submission_id)
        if not works:
            result.skipped.append(_("{submission}: there is no such submission", submission=submission_id))
            continue
        submitted = {digest for work in works for digest in _submitted_digests(work)}
        feedback = [file for file in files if file.sha256 not in submitted]
        result.submitted += len(files) - len(feedback)
        for work in works:
            grade = known.grades.get(work.newest.id)
            has_grade = grade is not None or work.newest.id in graded
            _match_student(
                result, submission_id, work, feedback, grade, has_grade=has_grade, bytes_max=bytes_max
            )
    result.skipped += [
        _("{file}: not in the folder of a student", file=phrases.shorten(name)) for name in contents.others
    ]
    return result


class _LoadedWork:
    """The submissions and grades of the students in an archive, and of their partners."""

    def __init__(self, lms: LmsClient, students: Collection[str]) -> None:
        self._lms = lms
        self._students = students
        self._read: dict[str, set[str]] = {}
        """The students whose work was read, by assignment."""
        self._works: dict[str, Work] = {}
        """The student's work, by the submission id of each attempt."""
        self.grades: dict[str, Grade] = {}
        """By submission id."""

    async def works(self, submission_id: str) -> list[Work]:
        """The work of everybody who shares this attempt, even if they have handed in again. Empty if there is
        no such submission."""
        if submission_id not in self._works:
            await self._read_with_others(submission_id)
        owner = self._works.get(submission_id)
        if owner is None:
            return []
        partners = [member.username for attempt in owner.attempts for member in attempt.team]
        await self._read_students(owner.newest.assignment_id, partners)
        original = next(original_id(each) for each in owner.attempts if each.id == submission_id)
        everybody = {work.newest.id: work for work in self._works.values()}.values()
        return [work for work in everybody if original in map(original_id, work.attempts)]

    async def _read_with_others(self, submission_id: str) -> None:
        try:
            submission = await self._lms.get(Submission, submission_id)
        except LmsError as error:
            if error.code != "NOT_FOUND":
                raise
            return
        attempts = await self._read_students(submission.assignment_id, [submission.student, *self._students])
        partners = [member.username for attempt in attempts for member in attempt.team]
        await self._read_students(submission.assignment_id, partners)

    async def _read_students(self, assignment_id: str, students: Iterable[str]) -> list[Submission]:
        """Returns the attempts of those who were not read before."""
        read = self._read.setdefault(assignment_id, set())
        new = set(students) - read
        read |= new
        attempts = await self._lms.get_for(Submission, new, assignment_id=assignment_id)
        for work in works_of(attempts):
            self._works |= dict.fromkeys((attempt.id for attempt in work.attempts), work)
        self.grades |= {
            grade.id: grade for grade in await self._lms.get_for(Grade, new, assignment_id=assignment_id)
        }
        return attempts


def _submitted_digests(work: Work) -> Iterator[str]:
    """The SHA-256 of everything that the student has handed in."""
    for attempt in work.attempts:
        if attempt.text:
            yield hashlib.sha256(attempt.text.encode()).hexdigest()
        yield from (file.sha256 for file in attempt.files)


def _match_student(
    result: Matched,
    submission_id: str,
    work: Work,
    feedback: Sequence[FeedbackFile],
    grade: Grade | None,
    *,
    has_grade: bool,
    bytes_max: int,
) -> None:
    # The name may have changed, for example if the same file comes in another archive.
    attached = [file.sha256 for file in grade.files] if grade else []
    new = [file for file in feedback if file.sha256 not in attached]
    result.attached += len(feedback) - len(new)
    if not new:
        return
    who = work.name
    problem = _problem(submission_id, work, new, len(attached), bytes_max)
    if problem:
        result.skipped.append(f"{who}: {problem}")
    elif has_grade:
        result.feedback[work.newest.id] = work, new
    else:
        result.ungraded.append(who)


def _problem(
    submission_id: str, work: Work, new: Sequence[FeedbackFile], attached: int, bytes_max: int
) -> str:
    """Why the files cannot be attached; empty if they can."""
    newest = work.newest
    if submission_id not in {newest.id, *(member.submission_id for member in newest.team)}:
        return _("there is a newer attempt. Use /feedback {submission}", submission=newest.id)
    if attached + len(new) > FILES_MAX:
        return _("more than {count} files", count=FILES_MAX)
    for file in new:
        if not file.packed.size:
            return _("{file} is empty.", file=file.name)
        if file.packed.size > bytes_max:
            return file_too_large(file.name, bytes_max)
    return ""
