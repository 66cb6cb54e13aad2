"""Compares calculated points with the stored grades of an assignment, and writes the drafts that differ."""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.grading.hiding import GRADE_EVENTS, notified_students
from lms_cluster.classroom.grading.typed_totals import adjust_wholes
from lms_cluster.classroom.grading.working_copies import keep_as_unsaved
from lms_cluster.classroom.standing.former_releases import take_back
from lms_cluster.classroom.standing.grade_versions import LINE_SCORE
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    StoredGrade,
    delete_grades,
    parts_by_version,
    stored_grades,
    stored_marks,
    write_versions,
)
from lms_cluster.classroom.submissions.stored_work import NewWork, add_work, load_attempts
from storage.state.events import drop_events
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FeedbackFile, GradeVersion, HiddenFor, Regrade, RubricScore
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, update_rows, values


class Draft(NamedTuple):
    student: str
    submission: int
    """0 if the student has none yet."""
    earned: int
    excused: bool = False
    rating_adjustment: int | None = None


class CalculatedDrafts:
    """Collects the changes for some students. Only `write` changes rows. Points are in hundredths."""

    def __init__(self, target: Assignment | None, students: Collection[str]) -> None:
        """`target` is None for a column that does not exist yet."""
        of_students = Submission.assignment == (target.number if target else 0)
        of_students &= among(Submission.student, students)
        self._versions = grouped((each.submission, each) for each in stored_grades(of_students))
        self._attempts = load_attempts(of_students)
        self._numbers = grouped((each.student, each.number) for each in self._attempts.values())
        self.drafts: list[Draft] = []
        self.lost: list[StoredGrade] = []
        """The calculated grades that have no source any more."""
        self.kept: list[str] = []
        """The students whose grade differs, because a person has entered it."""
        self._unchanged_by_ratings: list[StoredGrade] = []

    def attempts_of(self, student: str) -> list[int]:
        """Returns the numbers of the student's submissions, the oldest first."""
        return self._numbers[student]

    def grade_of(self, submission: int) -> StoredGrade | None:
        return versions[-1] if (versions := self._versions[submission]) else None

    def was_rated(self, submission: int) -> bool:
        return any(each.rating_adjustment is not None for each in self._versions[submission])

    def _last_grade(self, student: str) -> StoredGrade | None:
        return next(filter(None, map(self.grade_of, reversed(self._numbers[student]))), None)

    def give(self, student: str, earned: int, *, excused: bool = False, submission: int = 0) -> bool:
        """By default the points are for the student's newest submission. Returns False if a person's grade
        stays instead."""
        submission = submission or max(self._numbers[student], default=0)
        old, last = self.grade_of(submission), self._last_grade(student)
        is_same = old is not None and (old.before_ratings, old.excused) == (earned, excused)
        is_by_person = any(each and not each.calculated for each in (old, last))
        if is_by_person and not is_same:
            self.kept.append(student)
        elif not is_same:
            self.drafts.append(Draft(student, submission, earned, excused))
        return not is_by_person

    def remove(self, student: str, submission: int = 0) -> None:
        """Says that there is nothing to calculate the grade from."""
        old = self.grade_of(submission or max(self._numbers[student], default=0))
        if old and old.calculated:
            self.lost.append(old)

    def apply_ratings(self, grade: StoredGrade, earned: int) -> None:
        if earned != grade.earned:
            adjustment = earned - grade.before_ratings
            self.drafts.append(Draft(grade.student, grade.submission, earned, rating_adjustment=adjustment))
        elif grade.rating_adjustment is None:
            self._unchanged_by_ratings.append(grade)

    @property
    def changed_students(self) -> set[str]:
        return {each.student for each in self.drafts} | {each.student for each in self.lost}

    def count_effect(self, *settings: int) -> Effect:
        points = [(each.student, each.earned, each.excused) for each in self.drafts]
        return Effect("GRADES_ATTENDANCE", points, settings, count=len(points))

    def kept_effects(self) -> Iterator[Effect]:
        if self.kept:
            yield Effect("KEEPS_ATTENDANCE_GRADES", students=sorted(set(self.kept)))

    def write(self, target: Assignment, grader: str, context: ApplyContext) -> set[int]:
        """Returns the numbers of the submissions whose grade has changed."""
        key = GradeVersion.submission, GradeVersion.version
        unchanged = [(0, each.submission, each.version) for each in self._unchanged_by_ratings]
        update_rows([GradeVersion.rating_adjustment], key, unchanged)
        changed = self._delete_lost(context)
        if not self.drafts:
            return changed
        drafts = self._with_recorded_work(target)
        penalties = Penalties([target.number], {each.student for each in drafts})
        rows = [self._new_version(each, target, penalties, grader, context.now_ms) for each in drafts]
        write_versions(self._without_needless_drafts(rows))
        earlier = {row.submission: old.earned for row in rows if (old := self.grade_of(row.submission))}
        totals = {row.submission: row.scoring.earned for row in rows}
        adjust_wholes({number: totals[number] - earned for number, earned in earlier.items()})
        return changed | totals.keys()

    def _with_recorded_work(self, target: Assignment) -> list[Draft]:
        """Records a submission for each draft that has none."""
        new = [each for each in self.drafts if not each.submission]
        numbers = add_work([NewWork(target.number, each.student) for each in new])
        numbered = [each._replace(submission=number) for each, number in zip(new, numbers, strict=True)]
        return [*(each for each in self.drafts if each.submission), *numbered]

    def _new_version(
        self, draft: Draft, target: Assignment, penalties: Penalties, grader: str, now_ms: int
    ) -> NewVersion:
        """It keeps the feedback, comments, files and criteria of the version before it."""
        old, attempt = self.grade_of(draft.submission), self._attempts.get(draft.submission)
        scoring = Scoring(0, grader, now_ms, excused=True, calculated=True)
        if not draft.excused:
            penalty = penalties.of(
                target, draft.student, attempt.submitted_ms if attempt else 0, draft.earned
            )
            scoring = Scoring(draft.earned, grader, now_ms, *penalty, calculated=True)
        if old is None:
            return NewVersion(draft.submission, 1, scoring)
        if draft.rating_adjustment is not None:
            scoring = scoring._replace(
                grader=old.grader,
                for_student=old.for_student,
                by_tests=old.by_tests,
                calculated=old.calculated,
                rating_adjustment=draft.rating_adjustment,
            )
        row = NewVersion(draft.submission, old.version + 1, scoring, old.feedback)
        return row._replace(scores_from=old.version, files_from=old.version)

    def _without_needless_drafts(self, rows: list[NewVersion]) -> list[NewVersion]:
        """A grade that returns to what its student already has is released again, without a notification."""
        shown = {}
        for row in rows:
            released = [each for each in self._versions[row.submission] if each.released_ms is not None]
            points = row.scoring.earned, row.scoring.excused, row.feedback
            if released and (released[-1].earned, released[-1].excused, released[-1].feedback) == points:
                shown[row.submission] = released[-1]
        scores = parts_by_version(shown, RubricScore.place, LINE_SCORE)
        files = parts_by_version(shown, FeedbackFile.place, FeedbackFile.file)
        marks = stored_marks((number, each.version) for number in shown for each in self._versions[number])

        def details(submission: int, version: int) -> object:
            return scores[submission, version], files[submission, version], marks.get((submission, version))

        def as_released(row: NewVersion) -> NewVersion:
            grade = shown.get(row.submission)
            if grade is None or details(row.submission, grade.version) != details(
                row.submission, row.files_from
            ):
                return row
            scoring = grade.scoring._replace(
                calculated=row.scoring.calculated, rating_adjustment=row.scoring.rating_adjustment
            )
            return row._replace(scoring=scoring, released_ms=grade.released_ms)

        return list(map(as_released, rows))

    def _delete_lost(self, context: ApplyContext) -> set[int]:
        """No draft can say "no grade", so a released grade goes too. One with an open regrade request waits
        for the answer."""
        if not self.lost:
            return set()
        requests = Regrade.select(Regrade.submission).where(~Regrade.resolved)
        disputed = set(values(requests.where(among(Regrade.submission, self._versions))))
        lost = [each for each in self.lost if each.submission not in disputed]
        versions = (version for each in lost for version in self._versions[each.submission])
        if released := [each for each in versions if each.released_ms is not None]:
            take_back(released, HiddenFor.NOBODY, notified_students(released), context)
            grade_ids = sorted({ids.SUBMISSION.id(each.submission) for each in released})
            drop_events(grade_ids, GRADE_EVENTS)
            context.take_back(*grade_ids)
        keep_as_unsaved(lost)
        delete_grades(lost)
        return {each.submission for each in lost}
