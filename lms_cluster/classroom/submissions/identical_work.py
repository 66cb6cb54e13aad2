"""Finds students who have handed in the same text or file, byte for byte."""

import hashlib
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence

from peewee import fn

from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.submissions.claims import PIECE
from storage.state.models.assignments import AssignmentFile, AssignmentVersionFile
from storage.state.models.files import StoredFile
from storage.state.models.grading import GradeVersion
from storage.state.models.materials import Material
from storage.state.models.submissions import Submission, SubmissionFile
from storage.state.models.teams import Team, TeamMember
from storage.state.sets import among, grouped, tuples, values

FILE_BYTES_MIN = 100
TEXT_CHARACTERS_MIN = 200
"""Shorter work can be the same by chance."""
SHARERS_MAX, SHARERS_PERCENT_MAX = 3, 10
"""A file that more authors have beside their own work was given to them, for example in a zip."""


def identical_work(submissions: Sequence[int]) -> list[tuple[str, ...]]:
    """Returns the sorted groups of students who have the same work as one of these submissions, which belong
    to one assignment. A submission that has had a released grade was compared then."""
    released = GradeVersion.select().where(
        GradeVersion.submission == Submission.number, GradeVersion.released_ms.is_null(False)
    )
    new = Submission.select(Submission.number, Submission.assignment).where(
        among(Submission.number, submissions), Submission.submitted_ms > 0, ~fn.EXISTS(released)
    )
    assignments = dict(tuples(new))
    if not assignments or quizzes_of([assignment := min(assignments.values())]):
        return []
    work = _Work(assignment)
    groups = {group for group in work.with_same_content() if not assignments.keys().isdisjoint(group)}
    names = {frozenset(work.students[number] for number in group) for group in groups}
    return sorted(tuple(sorted(group)) for group in names)


class _Work:
    """The attempts at one assignment."""

    def __init__(self, assignment: int) -> None:
        rows = Submission.select(Submission.number, Submission.student, PIECE)
        attempts = tuples(rows.where(Submission.assignment == assignment, Submission.attempt > 0))
        self.students: dict[int, str] = {number: student for number, student, _ in attempts}
        self._contents = _contents(assignment)
        members = TeamMember.select(TeamMember.team, TeamMember.student).join(Team)
        teams = grouped(tuples(members.where(Team.assignment == assignment, TeamMember.joined)))
        with_same_piece = grouped((piece, student) for _, student, piece in attempts)
        self._author = _authors([*teams.values(), *with_same_piece.values()])

    def with_same_content(self) -> Iterator[tuple[int, ...]]:
        """Yields the submissions of several authors that are all the same, or share a part that few have."""
        whole = grouped((frozenset(parts), number) for number, parts in self._contents.items())
        for numbers in whole.values():
            if self._count_authors(numbers) > 1:
                yield tuple(numbers)
        everybody = self._count_authors(self.students)
        few = min(everybody - 1, max(SHARERS_MAX, everybody * SHARERS_PERCENT_MAX // 100))
        by_part = grouped((part, number) for number, parts in self._contents.items() for part in parts)
        for numbers in by_part.values():
            if 1 < self._count_authors(numbers) <= few:
                yield tuple(numbers)

    def _count_authors(self, submissions: Collection[int]) -> int:
        return len({self._author[self.students[number]] for number in submissions})


def _contents(assignment: int) -> Mapping[int, set[str]]:
    """The SHA-256 of each attempt's text and files, unless they are short or staff have given them out."""
    is_attempt = (Submission.assignment == assignment) & (Submission.attempt > 0)
    given_out = set(values(Material.select(Material.file)))
    for table in (AssignmentFile, AssignmentVersionFile):
        given_out.update(values(table.select(table.file).where(table.assignment == assignment)))
    contents: dict[int, set[str]] = defaultdict(set)
    files = SubmissionFile.select(SubmissionFile.submission, SubmissionFile.file).join(Submission)
    files = files.switch(SubmissionFile).join(StoredFile).where(is_attempt, StoredFile.size >= FILE_BYTES_MIN)
    for number, digest in tuples(files):
        if digest not in given_out:
            contents[number].add(digest)
    texts = Submission.select(Submission.number, Submission.text)
    for number, text in tuples(texts.where(is_attempt, fn.LENGTH(Submission.text) >= TEXT_CHARACTERS_MIN)):
        contents[number].add(hashlib.sha256(text.encode()).hexdigest())
    return contents


def _authors(teams: Sequence[Sequence[str]]) -> dict[str, str]:
    """Maps the students to one username for all who have worked together."""
    parents = {student: student for team in teams for student in team}

    def root(student: str) -> str:
        while parents[student] != student:
            parents[student] = parents[parents[student]]
            student = parents[student]
        return student

    for first, *others in teams:
        for other in others:
            parents[root(other)] = root(first)
    return {student: root(student) for student in parents}
