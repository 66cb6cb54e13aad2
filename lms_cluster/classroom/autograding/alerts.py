"""Notifies the instructors when work gets no points from the tests: once a day for each kind of cause."""

from enum import IntFlag

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.autograding import Autograder

declare_event(
    lms.EVENT_KIND_TESTS_BLOCKED,
    of=lms.KIND_AUTOGRADER,
    mail=MailText(en="Tests need your attention", de="Tests brauchen deine Aufmerksamkeit"),
)


class Cause(IntFlag):
    FAILED = 1
    STOPPED = 2
    ZEROS_WAIT = 4
    NO_RUNNER = 8
    NO_FULL_SCORE = 16
    HELD = 32
    FAILED_CHECK = 64


def alert(autograder: Autograder, cause: Cause, context: ApplyContext) -> None:
    known = autograder.alerts if context.now_ms < autograder.alerted_ms + DAY_MS else 0
    if not known & cause:
        autograder.alerts, autograder.alerted_ms = known | cause.value, context.now_ms
        autograder.save()
        id_ = ids.ASSIGNMENT.id(autograder.assignment_id)
        context.notify(lms.EVENT_KIND_TESTS_BLOCKED, id_, Audience.INSTRUCTORS_ONLY, "")
