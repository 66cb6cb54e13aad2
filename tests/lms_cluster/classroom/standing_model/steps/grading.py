"""Steps that give, import and release grades. Points of None excuse the student."""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random
from typing import Any

from lms_cluster.classroom.gradebook.cells import EXCUSED, NO_GRADE
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.facts import Grade, Task, Term, Work
from tests.lms_cluster.classroom.standing_model.model import Standing, due_date, note_reason
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped, Step
from tests.lms_cluster.classroom.standing_model.shown import Place
from tests.lms_cluster.classroom.standing_model.steps.choices import (
    a_student,
    a_task,
    is_written,
    one_of,
    some_points,
)
from tests.lms_cluster.classroom.standing_model.steps.teams import SetTeam
from tests.lms_cluster.classroom.standing_model.steps.work import HandIn


def _hundredths(points: float | None) -> int | None:
    return None if points is None else round(100 * points)


def _fields(points: float | None, task: Task) -> dict[str, Any]:
    """The fields of NewGrade and ImportedGrade."""
    whole, rest = divmod(_hundredths(points) or 0, 100)
    return {"points": whole, "hundredths": rest, "excused": points is None, "bonus": whole > task.points}


def _work(run: Run, term: Term, student: str, title: str, attempt: int | None = None) -> Work:
    """By default the newest attempt, or new work that was not handed in here."""
    run.username(student, term)
    attempts = term.attempts(student, title) or [Work(student, title, 0)]
    work = attempts[-1] if attempt is None else term.work(student, title, attempt)
    if work is None:
        raise Skipped
    return work


def _graded(run: Run, term: Term, work: Work) -> dict[str, Any]:
    """The fields that name the grade to replace."""
    id_, version = run.grade_of(work, term)
    return {"submission_id": id_, "version": version}


def _give(run: Run, term: Term, work: Work, grade: Grade, release: bool = False) -> None:
    if work not in term.works:
        term.works.append(work)
    work.draft = grade if work.attempt else grade._replace(time=run.facts.now)
    note_reason(term, work)
    run.graded.add(Place(term.tasks[work.title].id, work.student))
    if release:
        _release(run, term, work)


def _release(run: Run, term: Term, work: Work) -> None:
    if work.draft:
        work.released, work.draft = work.draft, None
        note_reason(term, work)
        run.graded.add(Place(term.tasks[work.title].id, work.student))
        for earlier in () if term.tasks[work.title].best else term.attempts(work.student, work.title):
            if earlier.attempt < work.attempt and earlier.was_hidden and not earlier.released:
                _release(run, term, earlier)


def _team(term: Term, work: Work) -> list[Work]:
    """The same work of all members who can be graded for it."""
    same = [each for each in term.works if work.origin and each.origin == work.origin] or [work]
    best = term.tasks[work.title].best
    return [each for each in same if best or each is term.attempts(each.student, each.title)[-1]]


def _some_work(random: Random, run: Run, term: Term) -> Work:
    """Mostly one that waits for a grade."""
    works = [
        work
        for work in term.works
        if work.student in run.facts.students(term)
        and not term.tasks[work.title].withdrawn
        and work in _team(term, work)
    ]
    return one_of(random, works + 5 * [work for work in works if not work.grade(drafts=True)])


@dataclass(repr=False)
class Give(Step):
    student: str
    title: str
    points: float | None
    attempt: int | None = None
    """None names the student instead of a submission."""
    release: bool = False
    past: bool = False
    """In the first term."""
    commands = ("grade",)
    weight = 6

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        release, term = random.random() < 0.7, random.choice(run.facts.terms)
        if not term.number and random.random() < 0.5:
            student, task = a_student(random, run), a_task(random, run, is_written)
            yield HandIn(student, task.title)
            yield cls(student, task.title, some_points(random, task), release=release)
        elif random.random() < 0.3 or not term.works:
            task = a_task(random, run)
            yield cls(a_student(random, run), task.title, some_points(random, task), release=release)
        else:
            work = _some_work(random, run, term)
            points = some_points(random, term.tasks[work.title])
            yield cls(work.student, work.title, points, work.attempt, release, past=bool(term.number))

    def play(self, run: Run) -> None:
        term = run.facts.terms[0 if self.past else -1]
        task, work = run.task(self.title, term), _work(run, term, self.student, self.title, self.attempt)
        new = lms.NewGrade(release=self.release, **_graded(run, term, work), **_fields(self.points, task))
        if self.attempt is None:
            new.submission_id, new.assignment_id, new.student = "", task.id, run.username(self.student, term)
        run.post("grace", grade=new)
        _give(run, term, work, Grade(_hundredths(self.points)), self.release)


@dataclass(repr=False)
class GiveZero(Give):
    """Gives 0 points to a student whose work is missing."""

    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        missing = [
            (student, title)
            for student in run.facts.students(run.term)
            for title in run.term.tasks
            if Standing(run.term, student, run.facts.now).is_missing(title, drafts=True)
        ]
        yield cls(*one_of(random, missing), 0, release=random.random() < 0.7)


@dataclass(repr=False)
class Feedback(Step):
    student: str
    title: str
    commands = ("grade",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        work = one_of(random, (work for work in run.term.works if work.grade(drafts=True)))
        yield cls(work.student, work.title)

    def play(self, run: Run) -> None:
        work = _work(run, run.term, self.student, self.title)
        new = _graded(run, run.term, work)
        run.post("grace", grade={**new, "feedback_only": True, "feedback": f"Note {len(run.course.log)}"})
        work.draft = work.grade(drafts=True)
        note_reason(run.term, work)


@dataclass(repr=False)
class GiveTeam(Step):
    student: str
    title: str
    points: float | None
    release: bool = False
    commands = ("grade_team",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        task = a_task(random, run, is_written)
        if not any(len(team) > 1 for team in task.teams):
            yield SetTeam(task.title, tuple(run.facts.students(run.term)[:2]))
        student = one_of(random, sorted(each for team in task.teams for each in team))
        yield HandIn(student, task.title)
        yield cls(student, task.title, some_points(random, task), release=random.random() < 0.7)

    def play(self, run: Run) -> None:
        task, work = run.task(self.title), _work(run, run.term, self.student, self.title)
        if not work.attempt:
            raise Skipped
        team = [each for each in _team(run.term, work) if each.student in run.facts.students(run.term)]
        grade = {
            "submission_id": work.id,
            "release": self.release,
            **_fields(self.points, task),
        }
        replaces = [_graded(run, run.term, each) for each in team]
        run.post("grace", grade_team={"grade": grade, "replaces": replaces})
        for each in team:
            _give(run, run.term, each, Grade(_hundredths(self.points)), self.release)


@dataclass(repr=False)
class GivePiece(Step):
    """Claims ungraded work, and grades it as in a row."""

    student: str
    title: str
    points: float | None
    commands = ("grade_piece",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        student, task = a_student(random, run), a_task(random, run, is_written)
        yield HandIn(student, task.title)
        yield cls(student, task.title, some_points(random, task))

    def play(self, run: Run) -> None:
        task, work = run.task(self.title), _work(run, run.term, self.student, self.title)
        if not work.attempt:
            raise Skipped
        piece = run.post("grace", claim={"submission_id": work.id}).piece
        new = {"submission_id": piece.submission_id, "grade": _fields(self.points, task)}
        response = run.post("grace", grade_piece=new)
        graded = {run.facts.student(item.grade.student) for item in (response.item, *response.items)}
        for each in _team(run.term, work):
            if each.student in graded:
                _give(run, run.term, each, Grade(_hundredths(self.points)))


@dataclass(repr=False)
class Import(Step):
    title: str
    points: dict[str, float | None]
    names_attempts: bool = False
    commands = ("import_grades",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        task = a_task(random, run)
        points = {a_student(random, run): some_points(random, task) for _ in range(2)}
        yield cls(task.title, points, names_attempts=random.random() < 0.3)

    def play(self, run: Run) -> None:
        task, term = run.task(self.title), run.term
        works = [_work(run, term, student, self.title) for student in self.points]
        rows = [
            lms.ImportedGrade(
                assignment_id=task.id,
                student=run.username(work.student),
                submission_id=id_ if self.names_attempts else "",
                version=version,
                recorded=work not in term.works,
                **_fields(self.points[work.student], task),
            )
            for work in works
            for id_, version in [run.grade_of(work)]
        ]
        run.post("grace", import_grades={"grades": rows})
        for work, row in zip(works, rows, strict=True):
            old, points = work.grade(drafts=True), _hundredths(self.points[work.student])
            outdone = (
                Standing(term, work.student, run.facts.now).counting(self.title, drafts=True) is not work
            )
            if old is None or old.points != points or (outdone and not row.submission_id):
                _give(run, term, work, Grade(points, for_student=not row.submission_id))


@dataclass(repr=False)
class TypeInGrid(Step):
    """Types into a cell of an assignment whose newest attempt counts."""

    student: str
    title: str
    points: float | None
    commands = ("enter_scores",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        task = a_task(random, run)
        yield cls(a_student(random, run), task.title, some_points(random, task))

    def play(self, run: Run) -> None:
        task, work = run.task(self.title), _work(run, run.term, self.student, self.title)
        points, old = _hundredths(self.points), work.grade(drafts=True)
        if task.best or any(each and each.points == points for each in (old, work.released)):
            raise Skipped
        counting = Standing(run.term, self.student, run.facts.now).counting(self.title, drafts=True)
        seen = counting.grade(drafts=True) if counting else None
        edit = lms.ScoreEdit(
            assignment_id=task.id,
            student=run.username(self.student),
            value=EXCUSED if points is None else points,
            seen_value=NO_GRADE if seen is None else EXCUSED if seen.points is None else seen.points,
            seen_attempt=work.attempt,
            seen_maximum=round(100 * task.points),
        )
        run.post("grace", enter_scores={"edits": [edit], "bonus": True})
        _give(run, run.term, work, Grade(points, for_student=bool(old and old.for_student)))


@dataclass(repr=False)
class Release(Step):
    """Releases the grades of an assignment, or the newest one of a student."""

    title: str
    student: str = ""
    past: bool = False
    commands = ("release",)
    weight = 3

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        term = random.choice(run.facts.terms)
        work = one_of(random, (work for work in term.works if work.draft))
        yield cls(work.title, random.choice(("", work.student)), past=bool(term.number))

    def play(self, run: Run) -> None:
        term = run.facts.terms[0 if self.past else -1]
        task = run.task(self.title, term)
        if self.student:
            work = _work(run, term, self.student, self.title)
            run.post("grace", release={"submission_id": run.grade_of(work, term)[0]})
            _release(run, term, work)
            return
        run.post("grace", release={"assignment_id": task.id})
        for student in run.facts.students(term):
            graded = [work for work in term.attempts(student, self.title) if work.grade(drafts=True)]
            for work in graded if task.best else graded[-1:]:
                _release(run, term, work)
        for student in _without_work(run, term, task):
            work = Work(student, task.title, 0)
            _give(run, term, work, Grade(0, for_student=True), release=True)
            work.missed_due = due_date(term, task, student)


def _without_work(run: Run, term: Term, task: Task) -> list[str]:
    """The students who get a zero with a release."""
    standings = [Standing(term, student, run.facts.now) for student in run.facts.students(term)]
    absent = [
        each.student
        for each in standings
        if each.lacks_work(task.title) and not term.attempts(each.student, task.title)
        if not each.has_held_work(task.title) and each.student not in task.unfinished
    ]
    if not task.paper:
        return absent

    def sitting(student: str) -> tuple[int, set[str]]:
        return due_date(term, task, student), term.sections[student]

    graded = (work for work in term.works if work.title == task.title and work.missed_due is None)
    sat = [sitting(work.student) for work in graded if work.grade(drafts=True).points is not None]
    # The classes are so small that a sitting with two absent students counts as incomplete.
    return [
        each for each in absent if sitting(each) in sat and [*map(sitting, absent)].count(sitting(each)) == 1
    ]


@dataclass(repr=False)
class Hide(Step):
    """Hides the grades of an assignment that is no quiz, or those of one student and their team."""

    title: str
    student: str = ""
    commands = ("hide_grades",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        work = one_of(
            random, (each for each in run.term.works if each.released and not run.task(each.title).key)
        )
        is_in_class = work.student in run.facts.students(run.term)
        yield cls(work.title, random.choice(("", work.student)) if is_in_class else "")

    def play(self, run: Run) -> None:
        task, named = run.task(self.title), [self.student] if self.student else []
        run.post("grace", hide_grades={"assignment_id": task.id, "students": [*map(run.username, named)]})
        origins = {work.origin for work in run.term.attempts(self.student, self.title)} - {""}
        sharing = {work.student for work in run.term.works if work.origin in origins}
        for student in {
            *named,
            *(each for each in run.facts.students(run.term) if each in sharing or not named),
        }:
            shown = [work for work in run.term.attempts(student, self.title) if work.released]
            if shown and shown[-1].released.points is None and student not in named:
                continue
            for work in shown:
                work.released, work.draft, work.was_hidden = None, work.grade(drafts=True), True
                note_reason(run.term, work)
                run.graded.add(Place(task.id, student))
