"""The content of assignments as instructors posted it: current and earlier versions, and the changes between
them."""

import json
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Any

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadlines.due_dates import late_policy
from lms_cluster.classroom.deadlines.opening import was_open
from lms_cluster.classroom.files import files_of
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.times import instant_ms, timestamp
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.assignments import (
    Assignment,
    AssignmentFile,
    AssignmentVersion,
    AssignmentVersionFile,
    RubricLine,
    is_published,
)
from storage.state.models.people import User
from storage.state.sets import grouped

CONTENT_FIELDS = tuple(
    name
    for name in lms.NewAssignment.DESCRIPTOR.fields_by_name
    if name not in {"hundredths", "awaited_week_id", "unpublished", "group", "uncounted", "resit"}
)
"""The hundredths count as part of "points", a publication is no change, and the total says how the work
counts."""
_TEXTS = frozenset({"instructions", "files", "quiz"})
"""Fields whose values students do not get: an earlier version may contain a mistake such as the solution."""

_STORED_AS_POSTED = tuple(
    field for field in lms.NewAssignment.DESCRIPTOR.fields if field.name in Assignment._meta.fields
)
"""The fields that have a column of their name. They need no conversion, so no code lists them."""


def columns_of(data: lms.NewAssignment) -> dict[str, Any]:
    """The columns of Assignment that an instructor sets; None for an optional field that is not set. `data`
    is valid."""
    unset = {each.name for each in _STORED_AS_POSTED if each.has_presence}
    unset -= {each.name for each, _ in data.ListFields()}
    steps = [(step.after_minutes, step.percent) for step in data.late.steps]
    return {
        **{each.name: None if each.name in unset else getattr(data, each.name) for each in _STORED_AS_POSTED},
        "due_ms": instant_ms(data.due),
        "reviews_until_ms": instant_ms(data.reviews_until) if data.HasField("reviews_until") else None,
        "opens_ms": instant_ms(data.opens) if data.HasField("opens") else None,
        "cutoff_ms": instant_ms(data.cutoff) if data.HasField("cutoff") else None,
        "limit_minutes": data.quiz.settings.limit_minutes,
        "ratings_due_ms": instant_ms(data.ratings_due) if data.HasField("ratings_due") else None,
        "late_percent": data.late.percent,
        "late_interval_ms": data.late.interval_seconds * 1000,
        "late_minimum_percent": data.late.minimum_percent,
        "late_steps": json.dumps(steps) if steps else "",
    }


def fields_of(row: Assignment) -> dict[str, Any]:
    """The reverse of `columns_of`, for NewAssignment and for the item."""
    return {
        **{field.name: getattr(row, field.name) for field in _STORED_AS_POSTED},
        "unpublished": not (is_published(row) or row.awaited_week_id),
        "due": timestamp(row.due_ms),
        "reviews_until": None if row.reviews_until_ms is None else timestamp(row.reviews_until_ms),
        "opens": None if row.opens_ms is None else timestamp(row.opens_ms),
        "cutoff": None if row.cutoff_ms is None else timestamp(row.cutoff_ms),
        "late": _late_message(row) if row.late_percent else None,
        "ratings_due": None if row.ratings_due_ms is None else timestamp(row.ratings_due_ms),
    }


def _late_message(assignment: Assignment) -> lms.LatePolicy:
    steps = late_policy(assignment).steps
    return lms.LatePolicy(
        percent=assignment.late_percent,
        interval_seconds=assignment.late_interval_ms // 1000,
        minimum_percent=assignment.late_minimum_percent,
        steps=[lms.LateStep(after_minutes=minutes, percent=percent) for minutes, percent in steps],
    )


_rubric_lines = CompiledSelect(
    RubricLine.select()
    .where(RubricLine.assignment.in_(LIST_PARAMETER))
    .order_by(RubricLine.assignment, RubricLine.place)
)


_version = CompiledSelect(
    AssignmentVersion.select().where(
        (AssignmentVersion.assignment == PARAMETER) & (AssignmentVersion.version == PARAMETER)
    )
)


def rubrics_of(assignments: Sequence[int]) -> Mapping[int, list[lms.RubricLine]]:
    """Maps assignment numbers to the lines of their rubrics, in order."""
    rubrics: dict[int, list[lms.RubricLine]] = {}
    for row in _rubric_lines.rows(list(assignments)):
        line = lms.RubricLine(criterion=row.criterion, points=row.points)
        rubrics.setdefault(row.assignment_id, []).append(line)
    return rubrics


def current_version(assignment: Assignment) -> lms.NewAssignment:
    """Returns the assignment as the request that would create it."""
    number = assignment.number
    return lms.NewAssignment(
        **fields_of(assignment),
        rubric=rubrics_of([number]).get(number, ()),
        files=files_of(AssignmentFile.assignment, [number])[number],
        quiz=quizzes_of([number]).get(number),
    )


def changed_fields(before: lms.NewAssignment, after: lms.NewAssignment) -> list[str]:
    """Returns the names of the fields that differ, in the order of NewAssignment."""
    return [name for name in CONTENT_FIELDS if _only(before, [name]) != _only(after, [name])]


def count_changes(assignment: Assignment) -> int:
    return int(AssignmentVersion.select().where(AssignmentVersion.assignment == assignment.number).count())


def earlier_version(assignment: Assignment, version: int) -> lms.NewAssignment | None:
    """Returns None if `version` has not been replaced."""
    row = _version.row(assignment.number, version)
    return None if row is None else lms.NewAssignment.FromString(bytes(row.content))


def keep_version(
    assignment: Assignment, version: int, content: lms.NewAssignment, context: ApplyContext
) -> None:
    """Stores what the command is about to replace."""
    AssignmentVersion.create(
        assignment=assignment,
        version=version,
        content=content.SerializeToString(deterministic=True),
        author=context.author.username,
        replaced_ms=context.now_ms,
        log_index=context.index,
    )
    for place, file in enumerate(content.files):
        AssignmentVersionFile.create(assignment=assignment, version=version, place=place, file=file.sha256)


def earlier_files(assignment: int, current: Iterable[lms.File]) -> list[lms.EarlierFile]:
    """The files of earlier versions that are not among the current ones, the newest last."""
    replaced: dict[tuple[str, str], lms.EarlierFile] = {}
    rows = AssignmentVersion.select().where(AssignmentVersion.assignment == assignment)
    for row in rows.order_by(AssignmentVersion.version):
        for file in lms.NewAssignment.FromString(bytes(row.content)).files:
            key = file.sha256, file.name
            replaced.pop(key, None)
            replaced[key] = lms.EarlierFile(file=file, replaced_at=timestamp(row.replaced_ms))
    for file in current:
        replaced.pop((file.sha256, file.name), None)
    return list(replaced.values())


_versions_with_authors = CompiledSelect(
    AssignmentVersion.select(AssignmentVersion, User)
    .join(User)
    .where(AssignmentVersion.assignment.in_(LIST_PARAMETER))
    .order_by(AssignmentVersion.assignment, AssignmentVersion.version)
)


def changes_of(assignments: Sequence[int], reader: Principal) -> Mapping[int, list[lms.AssignmentChange]]:
    """Maps assignment numbers to their changes, the newest last, without values that `reader` may not see."""
    rows = _versions_with_authors.rows(list(assignments))
    changes = {}
    for number, versions in grouped((row.assignment_id, row) for row in rows).items():
        contents = [lms.NewAssignment.FromString(bytes(row.content)) for row in versions]
        contents.append(current_version(Assignment.get_by_id(number)))
        steps = zip(versions, pairwise(contents), strict=True)
        changes[number] = [_change(row, before, after, reader) for row, (before, after) in steps]
    return changes


def changes_by_entry(indexes: Collection[int], reader: Principal) -> Mapping[int, lms.AssignmentChange]:
    """Maps log indexes to the changes that their entries made, for the audit log."""
    rows = AssignmentVersion.select(
        AssignmentVersion.assignment, AssignmentVersion.version, AssignmentVersion.log_index
    ).where(AssignmentVersion.log_index.in_(list(indexes)))
    places = [(row.assignment_id, row.version, row.log_index) for row in rows]
    changes = changes_of(sorted({number for number, _, _ in places}), reader)
    return {index: changes[number][version] for number, version, index in places}


def _change(
    row: AssignmentVersion, before: lms.NewAssignment, after: lms.NewAssignment, reader: Principal
) -> lms.AssignmentChange:
    """`row` is joined with its author."""
    fields = changed_fields(before, after)
    hidden = frozenset(() if reader.is_staff else ("quiz",))
    if reader.sees_only_open:
        both_open = was_open(before, row.replaced_ms) and was_open(after, row.replaced_ms)
        hidden = _TEXTS if both_open else _TEXTS | {"rubric"}
        if before.awaited_week_id or before.unpublished:
            fields = []  # students never had that version
    shown = [name for name in fields if name not in hidden]
    return lms.AssignmentChange(
        changed_at=timestamp(row.replaced_ms),
        author=shown_name(row.author),
        fields=fields,
        before=_only(before, shown),
        after=_only(after, shown),
    )


def _only(content: lms.NewAssignment, fields: Iterable[str]) -> lms.NewAssignment:
    """Returns a copy that has only these fields."""
    kept = lms.NewAssignment()
    kept.CopyFrom(content)
    for name in set(CONTENT_FIELDS).difference(fields):
        kept.ClearField(name)  # type: ignore[arg-type]  # the stubs accept literals only
        if name == "points":
            kept.ClearField("hundredths")
    return kept
