"""Restores grades for an undo. An earlier grade comes back as a new version, so the history stays."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.gradebook.grade_values import GradeValue, Histories, Place, grade_values
from lms_cluster.classroom.grading.hiding import notified_students, undo_hiding
from lms_cluster.classroom.permissions import require_allowed
from lms_cluster.classroom.points import points_text
from lms_cluster.classroom.reversal import Restorable
from lms_cluster.classroom.standing.former_releases import take_back
from lms_cluster.classroom.standing.penalties import Penalties
from lms_cluster.classroom.standing.stored_grades import (
    NewVersion,
    Scoring,
    StoredGrade,
    delete_grades,
    write_versions,
)
from lms_cluster.classroom.standing.zeros import note_reasons
from lms_cluster.classroom.submissions.stored_work import NewWork, add_work
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FormerRelease, HiddenFor, Regrade
from storage.state.models.submissions import Submission
from storage.state.sets import among, grouped, rows_by_key, tuples

NAMED_MAX = 3
"""For more students, an undo says only their number."""

Earlier = Mapping[Place, GradeValue | None]


def _restore(stored: Earlier, context: ApplyContext) -> None:
    earlier = {place: value and GradeValue.of(value) for place, value in sorted(stored.items())}
    _restore_shown(earlier, context)
    graded = {place: value for place, value in earlier.items() if value}
    histories = Histories(earlier)
    _delete([histories.versions(place)[-1] for place in earlier if place not in graded])
    if cleared := [NewWork(*place[:2]) for place in graded if place not in histories.submissions]:
        add_work(cleared)
        histories = Histories(graded)
    write_versions([*_earlier_versions(graded, histories, context)])
    zeros = [histories.submissions[place] for place, value in graded.items() if value.is_missing_work]
    note_reasons(zeros, also_on_paper=True)


def _restore_shown(earlier: Earlier, context: ApplyContext) -> None:
    """Takes back what the write has released, or shows again what it has hidden."""
    histories, hidden = Histories(earlier), []
    for place, value in earlier.items():
        if value and value.shown and not histories.released(place):
            hidden.append(histories.submissions[place])
    released = _released_since(earlier, histories)
    if hidden or released:
        require_allowed(context.author, lms.PERMISSION_RELEASE, "release")
        take_back(released, HiddenFor.NOBODY, notified_students(released), context)
        undo_hiding(hidden, context)


def _released_since(earlier: Earlier, histories: Histories) -> list[StoredGrade]:
    """Also the copies that a new late penalty has made of the released version."""
    found: list[StoredGrade] = []
    for place, value in earlier.items():
        shown = value.shown if value else None
        for grade in reversed(histories.released(place)):
            if histories.decision(grade) == shown:
                break
            found.append(grade)
    return found


def _delete(newest: Sequence[StoredGrade]) -> None:
    """Raises LmsError UNDO_HAS_REGRADE."""
    requests = Regrade.select().where(among(Regrade.submission, [each.submission for each in newest]))
    if newest and requests.where(~Regrade.resolved).exists():
        raise lms_error("UNDO_HAS_REGRADE")
    delete_grades(newest)


def _earlier_versions(
    earlier: Mapping[Place, GradeValue], histories: Histories, context: ApplyContext
) -> Iterator[NewVersion]:
    """Raises LmsError UNDO_CHANGED if a version is gone, and its value does not say all about it."""
    assignments = rows_by_key(Assignment, {place[0] for place in earlier})
    penalties = Penalties(assignments, {place[1] for place in earlier})
    handed_in = Submission.select(Submission.number, Submission.submitted_ms)
    submitted = dict(tuples(handed_in.where(among(Submission.number, histories.submissions.values()))))
    for place, (decision, is_released, *_) in earlier.items():
        number, versions = histories.submissions[place], histories.versions(place)
        newest = versions[-1] if versions else None
        if newest and (histories.decision(newest), newest.released_ms is not None) == (decision, is_released):
            continue
        candidates = histories.released(place) if is_released else versions
        old = next((each for each in reversed(candidates) if histories.decision(each) == decision), None)
        if old is None and (decision.details or is_released):
            raise GRADES.changed_since()
        version = newest.version + 1 if newest else 1
        penalty = penalties.of(assignments[place[0]], place[1], submitted[number], decision.earned)
        given = decision.earned, decision.grader, old.graded_ms if old else context.now_ms
        scoring = Scoring(*given, excused=True) if decision.excused else Scoring(*given, *penalty)
        scoring = scoring._replace(for_student=decision.for_student, by_tests=decision.by_tests)
        if old is None:
            yield NewVersion(number, version, scoring, marks=())
            continue
        scoring = scoring._replace(
            calculated=old.calculated,
            rating_adjustment=old.rating_adjustment,
            automatic_zero=old.automatic_zero,
        )
        row = NewVersion(
            number, version, scoring, old.feedback, scores_from=old.version, files_from=old.version
        )
        yield row._replace(scoring=old.scoring, released_ms=old.released_ms) if is_released else row


def _describe(stored: Earlier) -> Iterator[Effect]:
    earlier = {place: value and GradeValue.of(value) for place, value in sorted(stored.items())}
    if count := len(_who_has_seen(earlier)):
        yield Effect("SAW_RELEASED_GRADES", count=count)
    by_state = grouped(((place[0], _state(value)), (place[1], value)) for place, value in earlier.items())
    for (number, state), grades in by_state.items():
        assignment = ids.ASSIGNMENT.id(number)
        if (count := len(newest := dict(grades))) > NAMED_MAX:
            yield Effect(f"RESTORES_{state}_GRADES", assignment=assignment, count=count)
            continue
        for student, value in newest.items():
            if value is None or value.newest.excused:
                reason = f"RESTORES_{state}_EXCUSE" if value else "RESTORES_NO_GRADE"
                yield Effect(reason, student=student, assignment=assignment)
            else:
                points = {
                    "points": points_text(value.newest.earned),
                    "points_max": points_text(value.maximum),
                }
                yield Effect(f"RESTORES_{state}_GRADE", student=student, assignment=assignment, **points)


def _state(value: GradeValue | None) -> str:
    return "NO" if value is None else "RELEASED" if value.is_released else "DRAFT"


def _who_has_seen(earlier: Earlier) -> set[str]:
    """Before the undo, the notifications tell who has seen a release. Afterwards only its rows do."""
    histories = Histories(earlier)
    if released := _released_since(earlier, histories):
        return notified_students(released)
    drafts = [place for place, value in earlier.items() if not (value and value.is_released)]
    seen = FormerRelease.select(FormerRelease.assignment, Submission.student).join(Submission)
    seen = seen.where(among(FormerRelease.assignment, {place[0] for place in drafts}))
    rows = tuples(seen.where(FormerRelease.hidden_for == HiddenFor.NOBODY, FormerRelease.was_seen))
    return {student for _, student in {place[:2] for place in drafts}.intersection(rows)}


GRADES = Restorable("grade", grade_values, _restore, _describe, way_on="grades")
