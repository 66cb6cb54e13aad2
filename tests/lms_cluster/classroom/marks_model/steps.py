"""What people do, in the classroom and in the model.

The model takes from the classroom the ids, the due dates, and which members of a team get work and its grade.
The model of standings checks those.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from itertools import count
from random import Random
from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.marking import DAY_MS, DUE_MS, RUBRIC, comment, task
from tests.lms_cluster.classroom.marks_model.model import Model, Note, UnsavedGrading, Version, Work
from tests.lms_cluster.course import Course, at

STUDENTS = ("ann", "bob", "cy")


def notes_in(marks: Iterable[lms.Mark]) -> list[Note]:
    return sorted(_note(mark.comment) for mark in marks)


def _note(shown: lms.Comment) -> Note:
    (points,) = [*shown.deductions, *shown.bonuses] or [lms.Deduction()]
    return Note(shown.text, points.amount if shown.bonuses else -points.amount, points.criterion)


def _points(points: int | None) -> dict[str, Any]:
    """Returns the fields of NewGrade and ImportedGrade."""
    whole, rest = divmod(points or 0, 100)
    return {"points": whole, "hundredths": rest, "excused": points is None, "bonus": True}


class Run:
    def __init__(self, course: Course, seed: int) -> None:
        self.course, self.random, self._numbers = course, Random(seed), count()
        self._rubric, self._due, self._changes = {} if seed % 3 == 2 else dict(RUBRIC), DUE_MS, count()
        self.model = Model({name: 100 * each for name, each in self._rubric.items()}, 2000, seed % 2 == 1)
        course.add("cy", lms.ROLE_STUDENT)
        course.accepted("grace", create_assignment=task(self._rubric, best_attempt=self.model.best_attempt))
        course.now_ms += 3 * DAY_MS

    def steps(self) -> list[Callable[[], None]]:
        weights = {self.mark: 22, self.change_comment: 14, self.release: 8, self.hand_in: 7}
        weights |= {self.change_assignment: 6, self.type_grade: 5, self.import_grades: 3}
        weights |= {self.change_teams: 3, self.extend: 2}
        deck: list[Callable[[], None]] = [step for step, weight in weights.items() for _ in range(weight)]
        self.random.shuffle(deck)
        return [self.hand_in, *deck]

    def grades(self, reader: str, **wanted: str) -> dict[str, lms.Grade]:
        """Leaves out the zeros for missing work, which the model of standings checks."""
        items = self._items(reader, lms.KIND_GRADE, **wanted)
        return {item.id: item.grade for item in items if not item.grade.recorded}

    def due(self, student: str) -> int:
        shown = self.course.one(student, lms.KIND_ASSIGNMENT, "A1").assignment
        return max(shown.extended_due.ToMilliseconds(), self._due)

    def _items(self, reader: str, kind: int, **wanted: str) -> Sequence[lms.Item]:
        return self.course.get(reader, kind, filter={"assignment_id": "A1", **wanted}, page_size=100).items

    def _offered(self) -> dict[Note, str]:
        return {_note(item.comment): item.id for item in self._items("grace", lms.KIND_COMMENT)}

    def _chance(self, share: float) -> bool:
        return self.random.random() < share

    def _word(self) -> str:
        return f"word{next(self._numbers)}"

    def _new_note(self, part: str = "") -> Note:
        amount = self.random.choice((-800, -800, -700, -250, -100, -25, 0, 50, 300))
        criterion = part or self.random.choice(["", *self._rubric, *self._rubric])
        return Note(self._word(), amount, criterion if amount else "")

    def _learn_work(self) -> None:
        for item in sorted(self._items("grace", lms.KIND_SUBMISSION), key=lambda each: int(each.id[1:])):
            found = item.submission
            work = Work(item.id, found.student, found.submitted_at.ToMilliseconds())
            self.model.works.setdefault(item.id, work)

    def hand_in(self) -> None:
        self.course.now_ms += self.random.choice((0, DAY_MS // 2))
        self.course.submission(self.random.choice(STUDENTS), "A1")
        self._learn_work()

    def change_teams(self) -> None:
        team = {"members": self.random.sample(STUDENTS, 2)}
        self.course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [team]})
        self._learn_work()

    def extend(self) -> None:
        student = self.random.choice(STUDENTS)
        new = {"assignment_id": "A1", "student": student, "due": at(self.due(student) + DAY_MS)}
        self.course.accepted("grace", grant_extension=new)

    def change_assignment(self) -> None:
        """Moves the due date, and sometimes raises the maximum or changes which attempt counts."""
        model = self.model
        self._due = self.random.choice(sorted({DUE_MS + days * DAY_MS for days in (-1, 0, 1)} - {self._due}))
        model.best_attempt ^= self._chance(0.2)
        keeps_points = self._due == DUE_MS
        if self._chance(0.2):
            model.raise_maximum(500, keeps_points=keeps_points)
            if self._rubric:
                self._rubric["proof"] += 5
        new = task(
            self._rubric, due=at(self._due), points=model.maximum // 100, best_attempt=model.best_attempt
        )
        change = {"assignment_id": "A1", "version": next(self._changes), "assignment": new}
        change["rescoring"] = lms.RESCORING_KEEP_POINTS if keeps_points else lms.RESCORING_KEEP_DEDUCTIONS
        self.course.accepted("grace", change_assignment=change)

    def mark(self) -> None:
        works = self.model.can_count(graded=False)
        work = self.random.choice(works + 5 * [each for each in works if not each.newest])
        if work.newest:
            self._reopen(work, work.newest)
        else:
            self._grade_piece(work)

    def _grade_piece(self, work: Work) -> None:
        """Marks the work or one of its parts. Work that is left unsaved is later finished as a whole."""
        model = self.model
        members = self.course.accepted("alan", claim={"submission_id": work.id}).piece.submission_ids
        sheet = next((model.sheets[each] for each in members if each in model.sheets), UnsavedGrading())
        sheet = replace(sheet, saved_parts=set(sheet.saved_parts))
        model.sheets |= dict.fromkeys(members, sheet)
        open_parts = [] if sheet.was_left else sorted(model.rubric.keys() - sheet.saved_parts)
        part = self.random.choice(["", *open_parts, *open_parts])
        claim = {"submission_id": work.id, "part": part}
        piece = self._choose_some(sheet, claim)
        if self._chance(0.2):
            self.course.accepted("alan", claim={**claim, self.random.choice(("skip", "stop")): True})
            sheet.was_left = True
            return
        self.course.accepted("alan", grade_piece={**claim, "earned": piece.earned})
        sheet.saved_parts.add(part)
        if not part or sheet.saved_parts == model.rubric.keys():
            for id_ in members:
                model.works[id_].draft = model.version(sheet)
                model.works[id_].has_criteria = any(note.criterion for note in sheet.notes)

    def _reopen(self, work: Work, old: Version) -> None:
        """An excuse stays one, and a grade that is saved as it was stays released."""
        claim = {"submission_id": work.id, "reopen": True}
        self.course.accepted("alan", claim=claim | {"discard": True})
        sheet = UnsavedGrading(old.notes, (old.points or 0) - self.model.points(old.notes), old.feedback)
        piece = self._choose_some(sheet, claim)
        save = {"submission_id": work.id, "earned": piece.earned, "version": piece.version}
        self.course.accepted("alan", grade_piece=save)
        new = self.model.version(sheet)
        new = new._replace(points=None) if old.points is None else new
        for id_ in piece.submission_ids:
            self.model.works[id_].has_own_total |= piece.earned != sum(part.earned for part in piece.parts)
        teammates = [self.model.works[id_] for id_ in piece.submission_ids[1:]]
        points = [old.points, *(each.newest.points for each in teammates if each.newest)]
        has_rival = any(points.count(each) >= points.count(old.points) for each in {*points} - {old.points})
        is_alone = has_rival and new.notes == old.notes
        assert piece.alone == is_alone
        for each in [work] if is_alone else [work, *teammates]:
            assert each.newest
            changed = self.model.with_change(each.newest, old, sheet)
            if changed != each.newest:
                each.draft = changed

    def _choose_some(self, sheet: UnsavedGrading, claim: dict[str, Any]) -> lms.Piece:
        piece = self.course.accepted("alan", claim=claim).piece
        for _ in range(self.random.randint(1, 3)):
            piece = self.course.accepted("alan", claim=claim | self._choose(sheet, piece)).piece
        return piece

    def _choose(self, sheet: UnsavedGrading, piece: lms.Piece) -> dict[str, Any]:
        """Changes the sheet, and returns that change as fields of NewClaim."""
        if not piece.part and not piece.excused and self._chance(0.15):
            sheet.adjustment = max(self.random.choice((-150, 0, 100)), -self.model.points(sheet.notes))
            return {"adjustment": sheet.adjustment}
        if not piece.part and self._chance(0.1):
            sheet.feedback = self._word()
            return {"own_feedback": sheet.feedback}
        ids = self._offered() | {_note(mark.comment): mark.id for mark in piece.marks}
        known = [note for note in ids if piece.part in ("", note.criterion)]
        if known and self._chance(0.55):
            note = self.random.choice(known)
            sheet.notes ^= {note}
            return {"add" if note in sheet.notes else "remove": ids[note]}
        note = self._new_note(piece.part)
        sheet.notes |= {note}
        return {"mark": {"comment": comment(*note), "only_here": self._chance(0.2)}}

    def change_comment(self) -> None:
        if not (ids := self._offered()):
            return
        old, other = self.random.choices(list(ids), k=2)
        having = {
            each.id for each in self.model.can_count(graded=True) if each.newest and old in each.newest.notes
        }
        assert self.grades("grace", comment_id=ids[old]).keys() == having
        drawn = self._new_note()
        options = [None, other, drawn, old._replace(text=drawn.text), *2 * [drawn._replace(text=old.text)]]
        new = self.random.choice([each for each in options if each != old])
        change: dict[str, Any] = {"delete": True}
        if new is not None:
            change = {"merge_into": ids[new]} if new in ids else {"replacement": comment(*new)}
        self.course.accepted("grace", change_comment={"comment_id": ids[old], **change})
        self.model.replace(old, new)

    def _typed(self, work: Work, shown: lms.Grade) -> tuple[Version, dict[str, Any]]:
        """Draws points and feedback as from somebody who knows no marks. They may repeat what they read."""
        old = work.newest or Version(1000)
        new = old._replace(points=self.random.choice((old.points, old.points, None, 0, 725, 2000, 2100)))
        feedback = self.random.choice(("", shown.feedback))
        if self._chance(0.4):
            new = new._replace(feedback=self._word())
            feedback = f"{feedback.removesuffix(old.feedback)}\n{new.feedback}".strip()
        return new, {"submission_id": work.id, "version": shown.version, "feedback": feedback}

    def type_grade(self) -> None:
        work = self.random.choice(self.model.can_count(graded=False))
        new, fields = self._typed(work, self.grades("grace").get(work.id, lms.Grade()))
        only_feedback = work.newest and work.newest.points == new.points and fields["feedback"]
        fields |= {"feedback_only": True} if only_feedback else _points(new.points)
        self.course.accepted("grace", grade=fields)
        work.draft = new

    def import_grades(self) -> None:
        shown, rows = self.grades("grace"), []
        for work in {each.student: each for each in self.model.works.values()}.values():
            new, fields = self._typed(work, shown.get(work.id, lms.Grade()))
            rows.append({"assignment_id": "A1", "student": work.student} | fields | _points(new.points))
            if new != work.newest:
                work.draft = new
        self.course.accepted("grace", import_grades={"grades": rows})

    def release(self) -> None:
        works = self.model.can_count(graded=True)
        if works and self._chance(0.3):
            works = [self.random.choice(works)]
            self.course.accepted("grace", release={"submission_id": works[0].id})
        else:
            self.course.release("A1")
        for work in works:
            self.model.release(work)
