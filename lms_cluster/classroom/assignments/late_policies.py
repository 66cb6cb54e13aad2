"""The late policy in a request: its checks, its stored form, and the course's default.

A new assignment gets a copy of the default, so changing the default changes no score.
"""

from itertools import pairwise

from lms_cluster.classroom.rules_versions import LATE_STEPS_VERSION
from lms_cluster.classroom.standing.stored_rules import course_rules
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import LATE_INTERVAL_SECONDS_MAX, LATE_INTERVAL_SECONDS_MIN, LATE_STEPS_MAX


def check_policy(late: lms.LatePolicy, fields: Fields) -> None:
    """`late` comes from `stored_policy`."""
    least, most = LATE_INTERVAL_SECONDS_MIN, LATE_INTERVAL_SECONDS_MAX
    if late.steps:
        _check_steps(late, fields)
    else:
        fields.between("late.percent", late.percent, 1, 100)
        fields.between("late.interval_seconds", late.interval_seconds, least, most, "SECONDS_OUT_OF_RANGE")
    fields.between("late.minimum_percent", late.minimum_percent, 0, 100)


def _check_steps(late: lms.LatePolicy, fields: Fields) -> None:
    if late.interval_seconds != LATE_INTERVAL_SECONDS_MAX:
        fields.wrong("late.steps", "STEPS_WITH_INTERVAL")
    fields.at_most("late.steps", len(late.steps), LATE_STEPS_MAX)
    for step in late.steps[:LATE_STEPS_MAX]:
        fields.between("late.steps.percent", step.percent, 1, 100)
        fields.between("late.steps.after_minutes", step.after_minutes, 0, LATE_INTERVAL_SECONDS_MAX // 60)
    # Free late days and the times on cards are found by bisection, so waiting must never cost less.
    if any(
        later.after_minutes <= earlier.after_minutes or later.percent <= earlier.percent
        for earlier, later in pairwise(late.steps)
    ):
        fields.wrong("late.steps", "STEPS_NOT_RISING")


def stored_policy(late: lms.LatePolicy) -> lms.LatePolicy | None:
    """Returns None for an empty policy. Steps get a rate beside them, in which a client that does not know
    steps reads the most that lateness can cost."""
    if not late.steps:
        return late if late.ListFields() else None
    return lms.LatePolicy(
        percent=late.steps[-1].percent,
        interval_seconds=late.interval_seconds or LATE_INTERVAL_SECONDS_MAX,
        minimum_percent=late.minimum_percent,
        steps=late.steps,
    )


def with_first_policy(data: lms.NewAssignment, version: int) -> lms.NewAssignment:
    """Returns a new assignment with its own policy, or else with a copy of the course's default."""
    if version < LATE_STEPS_VERSION:
        return data
    return _with_policy(data, course_rules(0).late if takes_default(data) else data.late)


def takes_default(data: lms.NewAssignment) -> bool:
    closes_when_due = data.HasField("cutoff") and data.cutoff == data.due
    return not (data.HasField("late") or data.on_paper or closes_when_due)


def with_changed_policy(data: lms.NewAssignment, before: lms.LatePolicy, version: int) -> lms.NewAssignment:
    """Returns a changed assignment with the policy that its client means. One that does not know steps drops
    them or returns them unread, so only the rate shows whether it wants another policy."""
    if version < LATE_STEPS_VERSION:
        return data
    late = lms.LatePolicy()
    late.CopyFrom(data.late)
    has_same_rate = (late.percent, late.interval_seconds) == (before.percent, before.interval_seconds)
    if has_same_rate and not late.steps:
        late.steps.extend(before.steps)
    elif late.percent and not has_same_rate and late.steps == before.steps:
        late.ClearField("steps")
    return _with_policy(data, late)


def _with_policy(data: lms.NewAssignment, late: lms.LatePolicy) -> lms.NewAssignment:
    copy = lms.NewAssignment()
    copy.CopyFrom(data)
    copy.ClearField("late")
    if (stored := stored_policy(late)) is not None:
        copy.late.CopyFrom(stored)
    return copy
