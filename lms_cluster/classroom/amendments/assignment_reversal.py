"""Undoes changed settings and dates of an assignment or a quiz. Each field is a value of its own, so a
colleague's change of another one stays."""

from collections.abc import Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Any

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom import ids
from lms_cluster.classroom.amendments.assignment_changes import late_with_due, restore_content
from lms_cluster.classroom.assignments.assignment_versions import (
    CONTENT_FIELDS,
    changed_fields,
    current_version,
)
from lms_cluster.classroom.assignments.assignments import editable_assignment, existing_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.gradebook.weights_reversal import weights_value
from lms_cluster.classroom.reversal import (
    Keys,
    Restorable,
    earlier_values,
    packed_field,
    reverse_of,
    set_packed_field,
)
from lms_cluster.classroom.rules_versions import REPLACED_FILES_VERSION
from lms_cluster.classroom.standing.ended_zeros import zeros_that_may_end
from lms_cluster.classroom.times import instant_ms, utc
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission
from storage.state.sets import grouped, rows_by_key

Setting = tuple[int, str]
"""An assignment, and the path of a field in NewAssignment."""

_PATHS = (
    *(name for name in CONTENT_FIELDS if name not in {"quiz", "rubric"}),
    "quiz.practice",
    *(f"quiz.settings.{name}" for name in lms.QuizSettings.DESCRIPTOR.fields_by_name),
)
_SENTENCES = {
    "due": ("RESTORES_DUE",),
    "opens": ("RESTORES_OPENING", "REMOVES_OPENING"),
    "cutoff": ("RESTORES_CUTOFF", "REMOVES_CUTOFF"),
    "title": ("RESTORES_TITLE",),
    "instructions": ("RESTORES_INSTRUCTIONS",),
    "files": ("RESTORES_FILES", "REMOVES_FILES"),
    "points": ("RESTORES_MAXIMUM",),
    "late": ("RESTORES_LATE_PENALTY",),
    "attempts_max": ("RESTORES_ATTEMPTS", "REMOVES_ATTEMPTS"),
    "quiz.settings.limit_minutes": ("RESTORES_TIME_LIMIT", "REMOVES_TIME_LIMIT"),
}
"""The sentence for a setting, and the one for its default. The other settings share one."""


def _read(keys: Sequence[Setting]) -> Mapping[Setting, str]:
    contents = _contents_of({number for number, _ in keys})
    return {(number, path): packed_field(contents[number], path) for number, path in keys}


def _contents_of(numbers: set[int]) -> Mapping[int, lms.NewAssignment]:
    return {number: current_version(row) for number, row in rows_by_key(Assignment, numbers).items()}


def _with(settings: Mapping[Setting, str]) -> Mapping[int, lms.NewAssignment]:
    """The current assignments with these values."""
    contents = _contents_of({number for number, _ in settings})
    for (number, path), value in settings.items():
        set_packed_field(contents[number], path, value)
    return contents


def _restore(earlier: Mapping[Setting, str], context: ApplyContext) -> None:
    for number, content in _with(earlier).items():
        restore_content(editable_assignment(ids.ASSIGNMENT.id(number)), content, context)


def _describe(earlier: Mapping[Setting, str]) -> Iterator[Effect]:
    contents = _with(earlier)
    for number, paths in grouped(earlier).items():
        effects = (_sentence(ids.ASSIGNMENT.id(number), contents[number], path) for path in paths)
        yield from {each.digest: each for each in effects}.values()


def _sentence(id_: str, content: lms.NewAssignment, path: str) -> Effect:
    value: Any = attrgetter(path)(content)
    if path not in _SENTENCES:
        return Effect("RESTORES_SETTINGS", assignment=id_)
    reason = _SENTENCES[path][0 if packed_field(content, path) else -1]
    if isinstance(value, Timestamp):
        return Effect(reason, assignment=id_, when=utc(instant_ms(value) or 0))
    return Effect(reason, assignment=id_, value="" if path == "files" else str(value))


def _warn(earlier: Mapping[Setting, str], context: ApplyContext) -> Iterator[Effect]:
    for number, content in _with(earlier).items():
        row = Assignment.get_by_id(number)
        if (due_ms := instant_ms(content.due) or 0) < row.due_ms:
            for student in sorted(late_with_due(row, due_ms) - late_with_due(row, row.due_ms)):
                yield Effect("UNDO_MAKES_LATE", number, student=student)


SETTINGS = Restorable("assignment_setting", _read, _restore, _describe, _warn)


def assignments_by_undo(undo: lms.NewUndo, author: str) -> Iterator[lms.NewAssignmentChange]:
    """The settings that the undo restores, as the requests that would set them."""
    for number, content in _with(earlier_values(SETTINGS, undo.undo_ids, author)).items():
        yield lms.NewAssignmentChange(assignment_id=ids.ASSIGNMENT.id(number), assignment=content)


@reverse_of("change_assignment")
def _change_assignment_values(data: lms.NewAssignmentChange, context: ApplyContext) -> Iterator[Keys]:
    assignment = existing_assignment(data.assignment_id)
    if _changes_only_settings(assignment, data.assignment, context):
        yield SETTINGS.at((assignment.number, path) for path in _PATHS)
        if data.HasField("group"):
            yield weights_value()
        yield zeros_that_may_end(assignment.number)


def _changes_only_settings(assignment: Assignment, new: lms.NewAssignment, context: ApplyContext) -> bool:
    """Answers, comments and grades follow new questions, criteria or points, and would not move back
    exactly."""
    old = current_version(assignment)
    fields = changed_fields(old, new)
    has_work = Submission.select().where(Submission.assignment == assignment.number).exists
    if "files" in fields and context.version < REPLACED_FILES_VERSION:
        return False
    if "rubric" in fields or (new.points != old.points and has_work()):
        return False
    return not new.HasField("quiz") or (
        new.quiz.questions == old.quiz.questions and new.quiz.groups == old.quiz.groups
    )
