"""The folders and the CSV file in which instructors get submissions and return feedback."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from operator import itemgetter

from bot.arguments import number_of
from bot.arguments.titles import original_id
from bot.client import Assignment, File, Grade, Submission, User
from bot.content.files.archives import NamesInFolder, portable_name
from bot.content.tables.grade_export import GRADE_COLUMNS, SUBMISSION_COLUMNS
from bot.content.tables.rubric_columns import column_name, score_cells
from bot.core import phrases
from bot.core.dates import Calendar
from bot.replies.people_lists import in_name_order

TEXT_NAME = "text.txt"
"""The file with the text of a submission."""
NAMES_BYTES_MAX = 50
"""The limit for the students' names in the name of a folder."""

_FOLDER, *_SUBMITTED = SUBMISSION_COLUMNS
_GRADE = ("points", "version", "feedback")
_STUDENT_AND_WORK = (_FOLDER, "name", "username", "assignment", "submission", *_SUBMITTED)


@dataclass(frozen=True, slots=True)
class Work:
    """All attempts of one student at an assignment."""

    student: str
    name: str
    attempts: Sequence[Submission]
    """The oldest first."""

    @property
    def newest(self) -> Submission:
        return self.attempts[-1]


@dataclass(frozen=True, slots=True)
class SubmittedFile:
    path: str
    submission: Submission
    file: File | None
    """None for the text of the submission."""

    @property
    def size(self) -> int:
        return self.file.size if self.file else len(self.submission.text.encode())


@dataclass(frozen=True, slots=True)
class Folder:
    """The work of one student, or of a team."""

    works: Sequence[Work]
    """The work of each member who shares this attempt. The member who handed it in is first."""

    @property
    def name(self) -> str:
        """Ends with the id of the newest attempt, by which feedback is matched."""
        names = portable_name(", ".join(work.name for work in self.works), NAMES_BYTES_MAX)
        first = self.works[0]
        return f"{phrases.name_and_username(names, first.student)} {first.newest.id}"

    def files(self, *, all_attempts: bool) -> Iterator[SubmittedFile]:
        """Earlier attempts are in folders of their own."""
        first = self.works[0]
        for attempt in first.attempts if all_attempts else [first.newest]:
            folder = self.name
            if attempt is not first.newest:
                folder = f"{folder}/attempt {attempt.attempt} ({attempt.id})"
            names = NamesInFolder()
            if attempt.text:
                yield SubmittedFile(f"{folder}/{names.unique(TEXT_NAME)}", attempt, None)
            for file in attempt.files:
                yield SubmittedFile(f"{folder}/{names.unique(portable_name(file.name))}", attempt, file)


def works_of(submissions: Iterable[Submission]) -> list[Work]:
    """Groups the submissions for one assignment by student. They must be sorted, the oldest first."""
    attempts: dict[str, list[Submission]] = {}
    for each in submissions:
        attempts.setdefault(each.student, []).append(each)
    return [Work(student, theirs[-1].student_name, theirs) for student, theirs in attempts.items()]


def folders_of(works: Sequence[Work]) -> list[Folder]:
    """Returns a folder for each student or team, sorted by the family name with which it begins."""
    together: dict[str, list[Work]] = {}
    for work in sorted(works, key=lambda work: number_of(work.newest.id)):
        together.setdefault(original_id(work.newest), []).append(work)
    return in_name_order(
        map(Folder, together.values()), lambda each: (each.works[0].name, each.works[0].student)
    )


def sheet_rows(
    assignment: Assignment,
    folders: Sequence[Folder],
    missing: Sequence[User],
    grades: Mapping[str, Grade],
    calendar: Calendar,
) -> list[list[str]]:
    """The rows of the CSV file, with the current grades, as /importgrades accepts them. `missing` are
    students who have not handed in here, but may have a grade. `grades` are by submission id."""
    assignment_id, rubric = assignment.id, assignment.rules.rubric
    rows = []
    for folder in folders:
        for work in folder.works:
            newest = work.newest
            submitted = [
                *(folder.name, work.name, work.student, assignment_id, newest.id, str(newest.attempt)),
                *(calendar.on_clock(newest.submitted_at), "yes" if newest.late else "no"),
            ]
            grade = grades.get(newest.id)
            rows.append([*submitted, *score_cells(grade, rubric), *_grade_cells(grade)])
    recorded = {grade.student: grade for grade in grades.values() if grade.recorded}
    for user in missing:
        grade = recorded.get(user.username)
        graded = ["" if grade is None else grade.id, "", "", "", *score_cells(grade, rubric)]
        rows.append(["", user.display_name, user.username, assignment_id, *graded, *_grade_cells(grade)])
    head = [*_STUDENT_AND_WORK, *map(column_name, rubric), *_GRADE]
    return [head, *in_name_order(rows, itemgetter(head.index("name"), head.index("username")))]


def _grade_cells(grade: Grade | None) -> list[str]:
    """Version 0 means that there was no grade, so that a later one is not overwritten."""
    return ["", "0", ""] if grade is None else [GRADE_COLUMNS[name](grade) for name in _GRADE]
