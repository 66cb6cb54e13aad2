"""The standing of all students as the API shows it."""

from dataclasses import dataclass, field
from typing import Any, NamedTuple

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.facts import HOUR, Facts, Term
from tests.lms_cluster.course import START_MS, Course

VIEWS = {False: "released", True: "with drafts"}

Lines = dict[str, Any]
"""Values by a description such as "ann, essay 2: late days". Zeros and empty values are left out."""


class Place(NamedTuple):
    """Where a student has one score."""

    assignment_id: str
    student: str


class Counting(NamedTuple):
    """The grade that counts."""

    score: tuple[int, int] | None
    """After the late penalty, with the maximum. None for an excuse."""
    released: bool


def hour_of(ms: int) -> float:
    return (ms - START_MS) / HOUR


def prefix(term: Term, student: str, title: str = "", attempt: int | None = None) -> str:
    """The start of the description of a line."""
    parts = [f"term {term.number}" if term.number else "", student, title]
    return ", ".join(filter(None, parts)) + ("" if attempt is None else f" {attempt}")


@dataclass
class Shown:
    lines: Lines = field(default_factory=dict)
    counting: dict[bool, dict[Place, Counting]] = field(default_factory=lambda: {False: {}, True: {}})
    """As the students see it, and with drafts as staff do. Without withdrawn assignments."""
    students: set[str] = field(default_factory=set)


def read(course: Course, facts: Facts, thorough: bool) -> Shown:
    """`thorough` adds the slow lists that repeat what others show."""
    shown = Shown()
    for term in facts.terms:
        reader = _Reader(course, facts, term, shown)
        if reader.students and term.tasks:
            reader.read(thorough)
    shown.lines = {line: value for line, value in shown.lines.items() if value}
    return shown


class _Reader:
    def __init__(self, course: Course, facts: Facts, term: Term, shown: Shown) -> None:
        self.course, self.term, self.shown = course, term, shown
        self.students = {facts.usernames[each]: each for each in facts.students(term)}
        self.titles = {task.id: title for title, task in term.tasks.items()}
        self.attempts: dict[str, tuple[Place, int]] = {}
        """By the id of the submission."""

    def read(self, thorough: bool) -> None:
        self.shown.students.update(self.students.values())
        self.submissions()
        self.grades("grace", drafts=True)
        self.totals("grace")
        for student in self.students.values():
            self.grades(student, drafts=False)
            self.assignments(student)
            if thorough:
                self.totals(student)
        if not self.term.number:
            self.late_days()
            self.missing()
            if thorough:
                self.statistics()

    def items(self, reader: str, kind: int) -> list[lms.Item]:
        page = self.course.get(reader, kind, filter={"past_term": self.term.number}, page_size=100)
        assert not page.next_page_token
        return list(page.items)

    def of_students(self, reader: str, kind: int, name: str) -> list[tuple[str, str, Any]]:
        """The id, the student and the content of each item."""
        contents = [(item.id, getattr(item, name)) for item in self.items(reader, kind)]
        return [(id_, self.students[c.student], c) for id_, c in contents if c.student in self.students]

    def note(self, what: str, value: Any, student: str, id_: str = "", attempt: int | None = None) -> None:
        self.shown.lines[f"{prefix(self.term, student, id_ and self.titles[id_], attempt)}: {what}"] = value

    def submissions(self) -> None:
        for id_, student, work in self.of_students("grace", lms.KIND_SUBMISSION, "submission"):
            self.attempts[id_] = Place(work.assignment_id, student), work.attempt
            where = student, work.assignment_id, work.attempt
            self.note("handed in", [hour_of(work.submitted_at.ToMilliseconds())], *where)
            if not self.term.tasks[self.titles[work.assignment_id]].withdrawn:
                self.note("late", work.late, *where)
                self.note("percent", work.late_percent, *where)
                self.note("late days", work.late_days, *where)

    def grades(self, reader: str, drafts: bool) -> None:
        grades = self.of_students(reader, lms.KIND_GRADE, "grade")
        for id_, student, grade in grades:
            if grade.recorded:
                self.attempts[id_] = Place(grade.assignment_id, student), 0
        for id_, student, grade in sorted(grades, key=lambda each: self.attempts[each[0]]):
            if grade.withdrawn:
                continue
            place, attempt = self.attempts[id_]
            score = 100 * grade.points + grade.hundredths - grade.deducted_hundredths
            maximum = 100 * grade.points_max + grade.hundredths_max
            text = "excused" if grade.excused else f"{score / 100} of {maximum / 100}"
            self.note(f"score {VIEWS[drafts]}", text, student, grade.assignment_id, attempt)
            if drafts:
                self.note("is a draft", not grade.released, student, grade.assignment_id, attempt)
            if not grade.outdone:
                self.note(f"attempt that counts {VIEWS[drafts]}", [attempt], student, grade.assignment_id)
                counting = Counting(None if grade.excused else (score, maximum), grade.released)
                self.shown.counting[drafts][place] = counting

    def assignments(self, student: str) -> None:
        for item in self.items(student, lms.KIND_ASSIGNMENT):
            task = item.assignment
            due = task.extended_due if task.HasField("extended_due") else task.due
            self.note("due", [hour_of(due.ToMilliseconds())], student, item.id)
            if not self.term.number:
                self.note("duty", lms.Duty.Name(task.duty), student, item.id)

    def totals(self, reader: str) -> None:
        for _, student, progress in self.of_students(reader, lms.KIND_PROGRESS, "progress"):
            values = {
                "points": (progress.score_hundredths, 100 * progress.points_max + progress.hundredths_max),
                "total released": _total(progress.total),
            }
            if reader == "grace":
                values["total with drafts"] = _total(progress.draft_total)
            for what, value in values.items():
                self.note(what if reader == "grace" else f"own {what}", value, student)

    def late_days(self) -> None:
        for _, student, days in self.of_students("grace", lms.KIND_LATE_DAYS, "late_days"):
            self.note("late days left", days.left, student)
            for each in days.spent:
                self.note("late days spent", each.days, student, each.assignment_id)

    def missing(self) -> None:
        (item,) = self.items("grace", lms.KIND_STUDENT_LIST)
        for row in item.student_list.rows:
            titles = [self.titles[each] for each in row.missing_ids]
            assert len(titles) == row.missing
            handed_in_here = [title for title in titles if not self.term.tasks[title].paper]
            self.note("missing", sorted(handed_in_here), self.students[row.username])

    def statistics(self) -> None:
        for item in self.items("grace", lms.KIND_STATISTICS):
            if not self.term.tasks[self.titles[item.id]].withdrawn:
                self.note("missing", item.statistics.missing, "the class", item.id)
                self.note("scores", list(item.statistics.scores_hundredths), "the class", item.id)


def _total(total: lms.CourseTotal) -> tuple[int, str] | None:
    return (total.percent_hundredths, total.letter) if total.HasField("percent_hundredths") else None
