"""Sets the classroom's time back, after a wrong clock has moved it ahead."""

from __future__ import annotations

from lms_cluster.classroom.context import ApplyContext
from protos import lms_pb2 as lms
from protos.command_pb2 import ResetTime
from storage.state.models import (
    Announcement,
    Answer,
    AnswerRating,
    Assignment,
    AssignmentVersion,
    Audit,
    CourseTerm,
    Endorsement,
    Event,
    Extension,
    ExtraAttempt,
    FollowUp,
    GradeVersion,
    GradeWeights,
    KnownAnswer,
    Material,
    MaterialVersion,
    Query,
    QuizAnswer,
    Reading,
    Regrade,
    RegradeMessage,
    Reminder,
    Session,
    Submission,
    TeamMember,
    TextVersion,
    Tutoring,
    User,
)

PAST = (
    Announcement.announced_ms,
    Answer.answered_ms,
    AnswerRating.rated_ms,
    Assignment.announced_ms,
    Assignment.created_ms,
    Assignment.withdrawn_ms,
    AssignmentVersion.replaced_ms,
    Audit.time_ms,
    CourseTerm.ended_ms,
    Endorsement.endorsed_ms,
    Event.time_ms,
    Extension.granted_ms,
    ExtraAttempt.allowed_ms,
    FollowUp.asked_ms,
    GradeVersion.graded_ms,
    GradeVersion.released_ms,
    GradeWeights.set_ms,
    KnownAnswer.known_ms,
    Material.published_ms,
    MaterialVersion.published_ms,
    Query.asked_ms,
    QuizAnswer.answered_ms,
    Reading.read_ms,
    Regrade.requested_ms,
    RegradeMessage.written_ms,
    Reminder.reminded_ms,
    Session.started_ms,
    Submission.arrived_ms,
    Submission.sent_ms,
    Submission.submitted_ms,
    TeamMember.since_ms,
    TextVersion.replaced_ms,
    Tutoring.set_ms,
    User.created_ms,
)
"""Columns with the time when something happened, which cannot be in the future."""


def reset_time(data: ResetTime, context: ApplyContext) -> lms.PostResponse:
    """Work that was submitted while the time was ahead counts as submitted now. Notifications that were sent
    too early are sent again at the right time."""
    now_ms = context.now_ms
    Reminder.delete().where(Reminder.reminded_ms > now_ms).execute()
    announced_early = (Assignment.announced_ms > now_ms) & (Assignment.opens_ms > now_ms)
    Assignment.update(announced_ms=None).where(announced_early).execute()
    for column in PAST:
        column.model.update({column: now_ms}).where(column > now_ms).execute()
    return context.accepted()
