"""The grades that follow from what people have done. Points are in hundredths."""

from dataclasses import dataclass, field
from typing import NamedTuple


class Note(NamedTuple):
    """A comment. No two have the same text, so the text identifies it."""

    text: str
    amount: int
    """Negative for a deduction."""
    criterion: str


class Version(NamedTuple):
    points: int | None
    """None excuses the student."""
    notes: frozenset[Note] = frozenset()
    feedback: str = ""


@dataclass
class Work:
    id: str
    student: str
    time: int
    released: Version | None = None
    draft: Version | None = None
    has_own_total: bool = False
    """A grader has changed the total of its grade, which leaves the scores of the rubric as they are."""
    has_criteria: bool = False
    """It was first saved with a comment on a criterion, so its grade must have the rubric's scores."""

    @property
    def newest(self) -> Version | None:
        return self.draft or self.released


@dataclass
class UnsavedGrading:
    """What graders have chosen for a piece that is not saved as a whole yet."""

    notes: frozenset[Note] = frozenset()
    adjustment: int = 0
    feedback: str = ""
    saved_parts: set[str] = field(default_factory=set)
    was_left: bool = False
    """A grader has skipped it or stopped without saving."""


def _replaced(notes: frozenset[Note], old: Note, new: Note | None) -> frozenset[Note]:
    return frozenset(filter(None, (new if each == old else each for each in notes)))


@dataclass
class Model:
    rubric: dict[str, int]
    maximum: int
    best_attempt: bool
    works: dict[str, Work] = field(default_factory=dict)
    sheets: dict[str, UnsavedGrading] = field(default_factory=dict)
    """By the id of the work. The members of a team share one."""
    released_words: set[tuple[str, str]] = field(default_factory=set)
    """Each student with every text that was ever released to them."""

    def points(self, notes: frozenset[Note]) -> int:
        """Neither a criterion nor the total falls below 0."""

        def of(criterion: str) -> int:
            return sum(each.amount for each in notes if each.criterion == criterion)

        scores = [max(0, most + of(name)) for name, most in self.rubric.items()]
        return max(0, sum(scores or [self.maximum]) + of(""))

    def version(self, sheet: UnsavedGrading) -> Version:
        return Version(max(0, self.points(sheet.notes) + sheet.adjustment), sheet.notes, sheet.feedback)

    def with_change(self, own: Version, old: Version, sheet: UnsavedGrading) -> Version:
        """Returns a member's grade after a grader has changed `old` into the sheet."""
        new = self.version(sheet)
        notes = own.notes - (old.notes - new.notes) | (new.notes - old.notes)
        feedback = new.feedback if own.feedback == old.feedback else own.feedback
        if own.points is None or old.points is None or new.points is None:
            return Version(None, notes, feedback)
        if own == old:
            return new
        difference = (own.points - self.points(own.notes)) - (old.points - self.points(old.notes))
        most = max(self.maximum, own.points, new.points) if own.points or not old.points else 0
        return Version(min(most, max(0, self.points(notes) + sheet.adjustment + difference)), notes, feedback)

    def replace(self, old: Note, new: Note | None) -> None:
        """A grade keeps its adjustment, unless that gives it new extra credit."""
        for sheet in self.sheets.values():
            sheet.notes = _replaced(sheet.notes, old, new)
        for work in self.works.values():
            if (grade := work.newest) and old in grade.notes:
                notes, points = _replaced(grade.notes, old, new), grade.points
                if points is not None:
                    before, after = self.points(grade.notes), self.points(notes)
                    room_before, room = max(0, self.maximum - before), max(0, self.maximum - after)
                    adjustment = min(points - before, room + max(0, points - before - room_before))
                    points = max(0, after + adjustment)
                work.draft = Version(points, notes, grade.feedback)

    def raise_maximum(self, amount: int, *, keeps_points: bool) -> None:
        """Either every grade keeps its comments and its adjustment, or it keeps its points. Then the part has
        to be saved again in work without a grade."""
        before = Model(dict(self.rubric), self.maximum, self.best_attempt)
        self.maximum += amount
        if self.rubric:
            self.rubric["proof"] += amount

        def moved(grade: Version | None) -> Version | None:
            if grade is None or grade.points is None or (not grade.points and before.points(grade.notes)):
                return grade
            return grade._replace(points=grade.points + self.points(grade.notes) - before.points(grade.notes))

        if keeps_points:
            for sheet in self.sheets.values():
                sheet.saved_parts.discard("proof")
        else:
            for work in self.works.values():
                work.released, work.draft = moved(work.released), moved(work.draft)

    def can_count(self, *, graded: bool) -> list[Work]:
        """Returns the newest attempts or the newest graded ones. If the best one counts, it returns all."""
        works = [work for work in self.works.values() if work.newest or not graded]
        return works if self.best_attempt else list({work.student: work for work in works}.values())

    def release(self, work: Work) -> None:
        if grade := work.draft:
            work.released, work.draft = grade, None
            words = [grade.feedback, *(note.text for note in grade.notes)]
            self.released_words |= {(work.student, each) for each in words}
