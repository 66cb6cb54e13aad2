"""Undoes changed rules of the course, and a student's extra late days."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.reversal import (
    Keys,
    Restorable,
    packed_field,
    reverse_of,
    run_request,
    set_packed_field,
)
from lms_cluster.classroom.standing.stored_rules import course_rules
from protos import lms_pb2 as lms
from storage.state.models.syllabus import ExtraLateDays
from storage.state.sets import among, tuples

Rules = Mapping[str, tuple[str, ...]]
_PARTS = {
    "late_days": ("late_days",),
    "regrade_days": ("regrade_days",),
    "late": ("late",),
    "scale": ("letters", "numbers"),
}
"""The fields of each rule. Letters and numbers replace each other."""


def _read(parts: Sequence[str]) -> Rules:
    rules = course_rules(0)
    return {part: tuple(packed_field(rules, name) for name in _PARTS[part]) for part in parts}


def _request(earlier: Rules) -> lms.NewCourseRules:
    rules, request = lms.CourseRules(), {}
    for part, values in earlier.items():
        for name, value in zip(_PARTS[part], values, strict=True):
            set_packed_field(rules, name, value)
            request[name] = getattr(rules, name)
    return lms.NewCourseRules(**request)


def _restore(earlier: Rules, context: ApplyContext) -> None:
    run_request("set_course_rules", _request(earlier), context)


def _describe(earlier: Rules) -> Iterator[Effect]:
    request = _request(earlier)
    if "late_days" in earlier:
        days = request.late_days.days
        yield Effect("RESTORES_LATE_DAYS", count=days) if days else Effect("REMOVES_LATE_DAYS")
    if "regrade_days" in earlier:
        days = request.regrade_days
        yield Effect("RESTORES_REGRADE_DAYS", count=days) if days else Effect("REMOVES_REGRADE_DAYS")
    if "late" in earlier:
        yield (
            Effect("RESTORES_DEFAULT_PENALTY") if any(earlier["late"]) else Effect("REMOVES_DEFAULT_PENALTY")
        )
    if "scale" in earlier:
        yield Effect("RESTORES_SCALE") if any(earlier["scale"]) else Effect("REMOVES_SCALE")


RULES = Restorable("course_rule", _read, _restore, _describe)


@reverse_of("set_course_rules")
def _set_course_rules_values(data: lms.NewCourseRules, context: ApplyContext) -> Iterator[Keys]:
    yield RULES.at(_PARTS)


def _read_extra(students: Sequence[str]) -> Mapping[str, int | None]:
    rows = ExtraLateDays.select(ExtraLateDays.student, ExtraLateDays.days)
    return dict(tuples(rows.where(ExtraLateDays.past_term == 0, among(ExtraLateDays.student, students))))


def _restore_extra(earlier: Mapping[str, int | None], context: ApplyContext) -> None:
    for student, days in earlier.items():
        run_request("grant_late_days", lms.NewExtraLateDays(student=student, days=days or 0), context)


def _describe_extra(earlier: Mapping[str, int | None]) -> Iterator[Effect]:
    for student, days in earlier.items():
        if days:
            yield Effect("RESTORES_EXTRA_LATE_DAYS", student=student, count=days)
        else:
            yield Effect("REMOVES_EXTRA_LATE_DAYS", student=student)


EXTRA_LATE_DAYS = Restorable("extra_late_days", _read_extra, _restore_extra, _describe_extra)


@reverse_of("grant_late_days")
def _grant_late_days_values(data: lms.NewExtraLateDays, context: ApplyContext) -> Iterator[Keys]:
    yield EXTRA_LATE_DAYS.at([data.student])
