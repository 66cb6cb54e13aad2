"""Keeps the grades that are calculated from attendance, peer reviews or ratings up to date.

Triggers record whose source a command has changed (`storage/state/touched.py`). A write by staff updates
these grades at once. Any other write only notes the students, so that a vote stays cheap. Their grades are
updated before staff next write or read grades, or else by the leader.
"""

from collections.abc import Callable, Collection, Mapping
from itertools import groupby
from operator import attrgetter
from typing import NamedTuple

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.grading.grades import find_grades
from lms_cluster.classroom.operations import command, register
from lms_cluster.classroom.people.accounts import class_list, is_in_class
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.rules_versions import CALCULATIONS_VERSION
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.standing.stored_grades import newest_grades
from protos import lms_pb2 as lms
from protos.command_pb2 import UpdateCalculatedGrades
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.calculated_grades import Calculation, ChangedSource, Source
from storage.state.models.grading import GradeVersion
from storage.state.models.people import User
from storage.state.models.submissions import Submission
from storage.state.sets import among, delete_rows, grouped, insert_rows, tuples, update_rows, values
from storage.state.touched import Touched

QUIET_MS = 15_000
"""The leader waits so long after the last change, so that the votes of one poll cause one update."""

Students = Collection[str] | None
"""None stands for the whole class."""


class Updated(NamedTuple):
    submissions: Collection[int] = ()
    """Those whose grade has changed."""
    expires_ms: int | None = None
    """When the passing of time can next change a grade."""


class Calculator(NamedTuple):
    update: Callable[[Calculation, Collection[str], ApplyContext], Updated]
    """Writes the grades of these students of the class."""
    basis: Callable[[Calculation], str] = lambda calculation: ""
    """Describes facts that one student can change for all. If they differ, the whole class is updated."""


_CALCULATORS: dict[int, Calculator] = {}

_in_class = CompiledSelect(User.select(User.username).where(User.username.in_(LIST_PARAMETER), is_in_class()))
_outdated_targets = CompiledSelect(
    Calculation.select(Calculation.target).where(Calculation.expires_ms <= PARAMETER)
)
_any_change = CompiledSelect(ChangedSource.select(ChangedSource.target).limit(1))


def declare_calculator(source: Source, calculator: Calculator) -> None:
    register(_CALCULATORS, source, calculator)


def follow_source(target: Assignment, source: Source, origin: int) -> None:
    """From now on, the grades of `target` follow the source. They are compared after the command."""
    row = Calculation.insert(target=target, source=int(source), origin=origin)
    row.on_conflict_replace().execute()


def is_in_use(assignment: Assignment) -> bool:
    """The grades of other assignments stay as they are."""
    return not assignment.past_term and assignment.withdrawn_ms is None and is_published(assignment)


def has_outdated_grades(now_ms: int) -> bool:
    return bool(_any_change.tuples().fetchall() or _outdated_targets.tuples(now_ms).fetchall())


def update_outdated_grades(context: ApplyContext) -> None:
    changes: dict[int, Students] = {
        **grouped(sorted(tuples(ChangedSource.select(ChangedSource.target, ChangedSource.student))))
    }
    changes |= {target: None for (target,) in _outdated_targets.tuples(context.now_ms)}
    ChangedSource.delete().execute()
    _update(changes, context)


def follow_changes(touched: Touched, response: lms.PostResponse, context: ApplyContext) -> None:
    """Runs after each command that has changed a source."""
    # The triggers go on recording while grades are written.
    changes = {
        target: None if None in names else set(filter(None, names))
        for target, names in touched.sources.items()
    }
    released = set(touched.released)
    if context.signed_in is None or not context.signed_in.is_staff:
        _note(changes, context.now_ms)
    elif changed := _update(changes, context):
        if context.releases_drafts:
            _move_releases({each for each in released if each[0] in changed})
        _refresh_grades(response, changed, context)


def _members(students: Students) -> list[str]:
    if students is None:
        return sorted(values(class_list()))
    return sorted(name for (name,) in _in_class.tuples(list(students)))


def _note(changes: Mapping[int, Students], now_ms: int) -> None:
    for target, students in sorted(changes.items()):
        if students is None:
            is_current = Calculation.expires_ms.is_null() | (Calculation.expires_ms > now_ms)
            Calculation.update(expires_ms=now_ms).where(Calculation.target == target, is_current).execute()
        else:
            keys = [(target, student) for student in _members(students)]
            delete_rows([ChangedSource.target, ChangedSource.student], keys)
            insert_rows(ChangedSource._meta.sorted_fields, [(*key, now_ms) for key in keys])


def _update(changes: Mapping[int, Students], context: ApplyContext) -> set[int]:
    """Returns the numbers of the submissions whose grade has changed."""
    rows = Calculation.select().where(among(Calculation.target, changes))
    changed: set[int] = set()
    ordered = list(rows.order_by(Calculation.target, Calculation.source))
    for target, calculations in groupby(ordered, attrgetter("target_id")):
        students = changes[target]
        for calculation in calculations:
            calculator, basis, updated = _CALCULATORS[calculation.source], calculation.basis, Updated()
            if is_in_use(calculation.target):
                if (basis := calculator.basis(calculation)) != calculation.basis:
                    students = None
                updated = calculator.update(calculation, _members(students), context)
            changed.update(updated.submissions)
            _store_state(
                calculation, basis, updated.expires_ms if students is None else calculation.expires_ms
            )
    return changed


def _store_state(calculation: Calculation, basis: str, expires_ms: int | None) -> None:
    """Writes only a difference, because a report says whether any row has changed."""
    if (basis, expires_ms) != (calculation.basis, calculation.expires_ms):
        row = basis, expires_ms, calculation.target_id, calculation.source
        update_rows(
            [Calculation.basis, Calculation.expires_ms], [Calculation.target, Calculation.source], [row]
        )


def _move_releases(outdated: set[tuple[int, int]]) -> None:
    """The command has released these versions, such as a team's grade before its factors. The students get
    the updated ones instead."""
    numbers = {number for number, _ in outdated}
    newest = newest_grades(among(Submission.number, numbers))
    times = GradeVersion.select(GradeVersion.submission, GradeVersion.version, GradeVersion.released_ms)
    rows: list[tuple[int | None, int, int]] = []
    for number, version, released_ms in sorted(tuples(times.where(among(GradeVersion.submission, numbers)))):
        if (number, version) in outdated:
            rows += [(None, number, version), (released_ms, number, newest[number].version)]
    update_rows([GradeVersion.released_ms], [GradeVersion.submission, GradeVersion.version], rows)


def _refresh_grades(response: lms.PostResponse, changed: set[int], context: ApplyContext) -> None:
    """Replaces the grades in the response that the update has made outdated."""
    grades = (each for each in (response.item, *response.items) if each.HasField("grade"))
    items = [each for each in grades if ids.SUBMISSION.number(each.id) in changed]
    if numbers := tuple(sorted({ids.SUBMISSION.number(each.id) or 0 for each in items})):
        search = Search(context.author, False, context.now_ms, numbers, limit=len(numbers))
        current = {each.id: each for each in find_grades(search)}
        for item in items:
            if item.id in current:
                item.CopyFrom(current[item.id])


@when_due("update_calculated_grades", Stage.GRADE)
def _due_updates(now_ms: int) -> list[UpdateCalculatedGrades]:
    last_change_ms = ChangedSource.select(fn.MAX(ChangedSource.changed_ms)).scalar()
    is_quiet = last_change_ms is not None and last_change_ms <= now_ms - QUIET_MS
    is_due = is_quiet or _outdated_targets.tuples(now_ms - QUIET_MS).fetchall()
    return [UpdateCalculatedGrades()] if is_due else []


@command(
    "update_calculated_grades",
    roles=CLUSTER,
    action="update calculated grades",
    label="calculated grades are updated",
    once=False,
    since=CALCULATIONS_VERSION,
)
def update_calculated_grades(data: UpdateCalculatedGrades, context: ApplyContext) -> lms.PostResponse:
    """The state machine has updated them before this runs."""
    return context.accepted()
