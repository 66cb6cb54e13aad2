"""Stored requests for more time: which of them wait, how they are closed, and how they are shown."""

from collections.abc import Mapping, Sequence

from peewee import ModelSelect

from lms_cluster.classroom import ids
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.times import timestamp, written
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment, Extension
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.teams import Team, TeamMember
from storage.state.models.threads import Post, Thread
from storage.state.sets import among, tuples

WAITING = lms.TIME_REQUEST_STATE_WAITING


def waiting_requests() -> ModelSelect[TimeRequest]:
    """Selects the numbers of the questions whose request waits for a decision."""
    is_given = Assignment.withdrawn_ms.is_null() & (Assignment.past_term == 0)
    undecided = TimeRequest.select(TimeRequest.thread).join(Assignment).where(TimeRequest.state == WAITING)
    return undecided.where(is_given)


def waiting_request(assignment: int, student: str) -> TimeRequest | None:
    """Returns the student's undecided request. There is at most one for each assignment."""
    undecided = (TimeRequest.assignment == assignment) & (TimeRequest.state == WAITING)
    return TimeRequest.select().join(Thread).where(undecided & (Thread.asker == student)).get_or_none()


def close_request(
    thread: int,
    state: lms.TimeRequestState.ValueType,
    decided_by: str | None = None,
    granted_due_ms: int | None = None,
) -> None:
    """Closes the request of the question with this number, if it has an undecided one. The question then no
    longer waits for an answer either."""
    undecided = (TimeRequest.thread == thread) & (TimeRequest.state == WAITING)
    closing = TimeRequest.update(state=state, decided_by=decided_by, granted_due_ms=granted_due_ms)
    if closing.where(undecided).execute():
        closed = Thread.answered if decided_by else Thread.resolved
        Thread.update({closed: True}).where(Thread.number == thread).execute()


def grant_fulfilled_request(extension: Extension) -> None:
    """An extension grants its student's request for that date or an earlier one."""
    request = waiting_request(extension.assignment_id, extension.student_id)
    if request is not None and request.requested_due_ms <= extension.due_ms:
        close_request(
            request.thread_id, lms.TIME_REQUEST_STATE_GRANTED, extension.author_id, extension.due_ms
        )


def time_requests_of(threads: Sequence[int]) -> Mapping[int, lms.TimeRequest]:
    """Maps question numbers to their requests for more time, and omits other questions."""
    found = TimeRequest.select(TimeRequest, Thread, Assignment).join(Thread).switch().join(Assignment)
    rows = list(found.where(among(TimeRequest.thread, threads)))
    if not rows:
        return {}
    assignments, students = {row.assignment_id for row in rows}, {row.thread.asker_id for row in rows}
    texts = dict(
        tuples(Post.select(Post.thread, Post.text).where(among(Post.thread, threads), Post.number == 0))
    )
    dates = Extensions.of(assignments, students)
    names = shown_names(row.decided_by_id for row in rows if row.decided_by_id)
    members = TeamMember.select(Team.assignment, TeamMember.student).join(Team)
    members = members.where(among(Team.assignment, assignments) & among(TeamMember.student, students))
    in_teams = set(tuples(members.where(TeamMember.joined)))
    return {
        row.thread_id: lms.TimeRequest(
            assignment_id=ids.ASSIGNMENT.id(row.assignment_id),
            assignment_title=row.assignment.title,
            text=texts[row.thread_id],
            requested_due=timestamp(row.requested_due_ms),
            current_due=timestamp(dates.due_ms(row.assignment, row.thread.asker_id)),
            state=_state(row),
            decided_by=names.get(row.decided_by_id or "", ""),
            granted_due=None if row.granted_due_ms is None else timestamp(row.granted_due_ms),
            in_team=(row.assignment_id, row.thread.asker_id) in in_teams,
            replaces=ids.QUERY.id(row.replaces) if row.replaces else "",
        )
        for row in rows
    }


def _state(row: TimeRequest) -> lms.TimeRequestState.ValueType:
    has_lapsed = row.state == WAITING and (
        row.assignment.withdrawn_ms is not None or row.assignment.past_term
    )
    return lms.TIME_REQUEST_STATE_LAPSED if has_lapsed else lms.TimeRequestState.ValueType(row.state)


def as_text(request: lms.TimeRequest) -> str:
    """The request in English, for clients that show only the text of a question."""
    due = written(request.requested_due.ToMilliseconds())
    state = lms.TimeRequestState.Name(request.state).removeprefix("TIME_REQUEST_STATE_").lower()
    line = f"More time for “{request.assignment_title}”, until {due} ({state})"
    return f"{line}\n\n{request.text}" if request.text else line


def grant_fulfilled_requests(assignment: int, students: Sequence[str], due_ms: int, author: str) -> None:
    """Does what `grant_fulfilled_request` does, for the same extension of many students."""
    waiting = TimeRequest.select(TimeRequest.thread, Thread.asker).join(Thread)
    waiting = waiting.where(
        TimeRequest.assignment == assignment,
        TimeRequest.state == WAITING,
        TimeRequest.requested_due_ms <= due_ms,
    )
    extended = set(students)
    numbers = [number for number, student in tuples(waiting) if student in extended]
    granting = TimeRequest.update(
        state=lms.TIME_REQUEST_STATE_GRANTED, decided_by=author, granted_due_ms=due_ms
    )
    granting.where(among(TimeRequest.thread, numbers)).execute()
    Thread.update(answered=True).where(among(Thread.number, numbers)).execute()
