"""What a node says that a student may do is what it then accepts."""

from random import Random
from typing import Any

import pytest

from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow

HOUR = 3_600_000
STUDENTS = ("ann", "bob")
STATE = ("access", "past_due", "late_from", "closes", "closed_since", "attempts_left", "submissions", "duty")


def _publish(course: Course, random: Random, kind: str) -> str:
    due = course.now_ms + 2 * HOUR + random.randrange(HOUR)
    new: dict[str, Any] = {"title": kind, "points": 1, "due": at(due), "opens": at(due - HOUR)}
    if kind == "paper":
        new["on_paper"] = True
    else:
        new["attempts_max"] = random.randrange(3)
    if kind in {"quiz", "closing"}:
        new["cutoff"] = at(due + random.choice((0, HOUR)))
    if kind == "quiz":
        new["quiz"] = {"questions": [{"text": "Why?", "points": 1, "essay": True}]}
    return course.accepted("grace", create_assignment=new).item.id


def _change_something(course: Course, random: Random, id_: str) -> None:
    student, due = random.choice(STUDENTS), at(course.now_ms + random.randrange(-HOUR, 3 * HOUR))
    commands = [
        {"grant_extension": {"assignment_id": id_, "student": student, "due": due}},
        {"allow_attempt": {"assignment_id": id_, "student": student}},
        {"set_section_due": {"assignment_id": id_, "sections": ["Red"], "due": due}},
        {"set_sections": {"usernames": [student], "sections": [random.choice(("Red", "Blue"))]}},
        {"set_teams": {"assignment_id": id_, "teams": [{"members": STUDENTS}]}},
    ]
    course.outcome("grace", **random.choice(commands))


def _go_to_next_edge(course: Course, state: lms.Assignment) -> None:
    closes_ms = state.closes.ToMilliseconds() // 60_000 * 60_000 + 60_000
    edges = (state.opens.ToMilliseconds(), state.late_from.ToMilliseconds(), closes_ms)
    times = [ms for edge in edges for ms in (edge - 1, edge) if ms > course.now_ms]
    course.now_ms = min(times, default=course.now_ms + 1)


def _hand_in(course: Course, student: str, id_: str) -> int:
    """Compares the outcome with the state, and returns the access."""
    state = course.one(student, lms.KIND_ASSIGNMENT, id_).assignment
    (for_staff,) = course.get(
        "grace", lms.KIND_ASSIGNMENT, filter={"assignment_id": id_, "state_of": student}
    ).items
    listed = [each for each in course.get(student, lms.KIND_ASSIGNMENT).items if each.id == id_]
    for other in (for_staff, *listed):
        assert [getattr(other.assignment, name) for name in STATE] == [getattr(state, name) for name in STATE]
    assert state.past_due == (course.now_ms >= state.late_from.ToMilliseconds())
    work = {"assignment_id": id_, "text": "Because."}
    if state.questions:
        outcome = course.outcome(student, answer_quiz={**work, "attempt": state.submissions + 1})
    else:
        outcome = course.outcome(student, submit=work)
    reason = LmsError.of(outcome).reason if outcome.HasField("refused") else "OPEN"
    assert f"ACCESS_{reason}" == lms.Access.Name(state.access)
    if state.access == lms.ACCESS_OPEN:
        assert outcome.accepted.item.submission.late == state.past_due
    if state.access == lms.ACCESS_CLOSED and not state.questions:
        has_attempts = state.attempts_left > 0 or not state.HasField("attempts_left")
        for earlier_ms, is_held in ((0, False), (1, has_attempts)):
            sent = at(state.closed_since.ToMilliseconds() - earlier_ms)
            outcome = course.outcome(student, submit={**work, "sent_at": sent})
            assert outcome.HasField("accepted") == outcome.accepted.item.submission.held == is_held
    return state.access


@pytest.mark.parametrize("seed", seeds(20, in_every_run=2))
def test_a_write_is_decided_as_the_read_before_it_has_said(course: Course, seed: int) -> None:
    random, seen, ids = Random(seed), set(), []
    for kind in ("paper", "endless", *["closing", "quiz"] * 4):
        ids.append(id_ := _publish(course, random, kind))
        for _step in range(12):
            student = random.choice(STUDENTS)
            if random.random() < 0.4:
                _change_something(course, random, id_)
            _go_to_next_edge(course, course.one(student, lms.KIND_ASSIGNMENT, id_).assignment)
            if random.random() < 0.7:
                seen.add(_hand_in(course, student, id_))
        course.now_ms += 5 * HOUR
    for id_ in random.sample(ids, 3):
        course.accepted("grace", withdraw_assignment={"assignment_id": id_})
        seen.add(_hand_in(course, "ann", id_))
    later = at(course.now_ms + HOUR)
    copies = [
        {"assignment_id": each.id, "due": later, "cutoff": later if each.assignment.questions else None}
        for each in course.get("ann", lms.KIND_ASSIGNMENT).items
    ]
    course.accepted("grace", start_term={"name": "Next", "starts": at(course.now_ms), "assignments": copies})
    # Whoever has left the class is refused for that reason, and reads no assignment that is open.
    assert {each.assignment.access for each in course.get("bob", lms.KIND_ASSIGNMENT).items} == {
        lms.ACCESS_PAST_TERM
    }
    row = {"username": "ann", "display_name": "Ann", "role": lms.ROLE_STUDENT}
    course.accepted("root", import_roster={"rows": [row]})
    seen |= {_hand_in(course, "ann", id_) for id_ in ids}
    assert seen == set(lms.Access.values()) - {lms.ACCESS_UNSPECIFIED}


@pytest.mark.parametrize("reader", ["bob", "root"])
@pytest.mark.parametrize("wanted", [{"state_of": "ann"}, {"assignment_id": "A1"}, {"lacks_zeros": True}])
def test_only_staff_read_the_state_of_somebody_else(course: Course, reader: str, wanted: Any) -> None:
    course.assignment()
    assert course.refusal(reader, lms.KIND_ASSIGNMENT, filter=wanted).reason == "INVALID_FIELD"


def test_the_attempts_of_the_class_are_not_those_of_an_instructor(course: Course) -> None:
    new = {"title": "Logs", "points": 1, "due": at(course.now_ms + HOUR), "attempts_max": 1}
    id_ = course.accepted("grace", create_assignment=new).item.id
    course.submission("ann", id_)
    assert course.one("ann", lms.KIND_ASSIGNMENT, id_).assignment.access == lms.ACCESS_ATTEMPTS_USED
    assert course.one("grace", lms.KIND_ASSIGNMENT, id_).assignment.access == lms.ACCESS_OPEN
