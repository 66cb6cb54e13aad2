"""Requests for more time wait until they are decided, and granting one is an ordinary extension."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

DAY_MS = 86_400_000


def day(number: float) -> Any:
    return at(START_MS + int(number * DAY_MS))


@pytest.fixture
def asked(course: Course) -> Course:
    """A1 is due on day 1, and Ann asks for day 3 in Q1."""
    course.assignment(due_ms=START_MS + DAY_MS)
    ask(course, 3)
    return course


def ask(course: Course, until: int, student: str = "ann") -> str:
    request = {"text": "I have the flu.", "assignment_id": "A1", "due": day(until)}
    return course.accepted(student, start_thread=thread_writes.personal_message(**request)).item.id


def request_of(course: Course, id_: str = "Q1") -> lms.TimeRequest:
    return course.one("grace", lms.KIND_QUERY, id_).query.time_request


def inbox(course: Course) -> list[str]:
    window = {"longest_waiting_first": True}
    return course.ids("grace", lms.KIND_QUERY, filter={"pending": True}, window=window)


def news(course: Course, student: str = "ann") -> list[int]:
    return [each.kind for each in course.events(student) if each.kind != lms.EVENT_KIND_ASSIGNMENT_PUBLISHED]


def test_one_command_extends_closes_and_notifies_once(asked: Course) -> None:
    assert inbox(asked) == ["Q1"]
    response = asked.accepted("grace", decide_time_request={"query_id": "Q1", "grant": True})
    assert response.items[0].extension.due == day(3)
    assert asked.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.extended_due == day(3)
    request = response.item.query.time_request
    assert (request.state, request.decided_by) == (lms.TIME_REQUEST_STATE_GRANTED, "Grace")
    assert inbox(asked) == []
    assert news(asked) == [lms.EVENT_KIND_EXTENSION_GRANTED]
    assert asked.events("ann")[-1].item.extension.assignment_title == "Elections"


def test_a_client_that_knows_no_requests_reads_the_name_the_assignment_and_the_date(asked: Course) -> None:
    query = asked.one("grace", lms.KIND_QUERY, "Q1").query
    assert query.pseudonym == "Ann"
    assert query.text == "More time for “Elections”, until 2027-01-18 08:00 UTC (waiting)\n\nI have the flu."
    assert query.time_request.text == "I have the flu."


@pytest.mark.parametrize("first", [True, False])
@pytest.mark.parametrize("second", [True, False])
def test_only_the_first_decision_counts(asked: Course, first: bool, second: bool) -> None:
    asked.accepted("grace", decide_time_request={"query_id": "Q1", "grant": first})
    refusal = asked.refused("alan", decide_time_request={"query_id": "Q1", "grant": second})
    assert refusal.message == f"Grace has already {'granted' if first else 'declined'} this request."
    assert len(asked.ids("grace", lms.KIND_EXTENSION)) == first
    assert len(news(asked)) == 1


def test_another_date_may_be_earlier_than_the_requested_one_but_must_give_time(asked: Course) -> None:
    for wrong in ({"grant": True, "due": day(1)}, {"due": day(2)}):
        assert (
            asked.refused("grace", decide_time_request={"query_id": "Q1", **wrong}).reason == "INVALID_FIELD"
        )
    asked.accepted("grace", decide_time_request={"query_id": "Q1", "grant": True, "due": day(2)})
    assert (request_of(asked).granted_due, request_of(asked).current_due, inbox(asked)) == (
        day(2),
        day(2),
        [],
    )


def test_granting_never_takes_away_a_later_date(asked: Course) -> None:
    later = {"title": "Elections", "points": 20, "due": day(5)}
    asked.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": later})
    assert not asked.accepted("grace", decide_time_request={"query_id": "Q1", "grant": True}).items
    assert (request_of(asked).granted_due, asked.ids("grace", lms.KIND_EXTENSION)) == (day(5), [])
    assert news(asked)[-1] == lms.EVENT_KIND_TIME_REQUEST_DECIDED


def test_a_date_that_has_passed_excuses_the_work_until_then(asked: Course) -> None:
    asked.now_ms += 2 * DAY_MS
    submission = asked.submission("ann", "A1")
    asked.now_ms += 2 * DAY_MS
    assert asked.one("grace", lms.KIND_SUBMISSION, submission).submission.late
    asked.accepted("grace", decide_time_request={"query_id": "Q1", "grant": True})
    assert not asked.one("grace", lms.KIND_SUBMISSION, submission).submission.late


@pytest.mark.parametrize(("now", "until"), [(0, 0.5), (0, 1), (4, 2)])
def test_a_request_is_for_a_future_date_after_the_own_one(asked: Course, now: int, until: float) -> None:
    asked.now_ms += now * DAY_MS
    refusal = asked.refused(
        "ann", start_thread=thread_writes.personal_message(assignment_id="A1", due=day(until))
    )
    assert refusal.reason == "INVALID_FIELD"
    assert inbox(asked) == asked.ids("grace", lms.KIND_QUERY) == ["Q1"]


@pytest.mark.parametrize("command", ["grant_extension", "allow_attempt"])
@pytest.mark.parametrize(("until", "waiting"), [(2, ["Q1"]), (3, []), (4, [])])
def test_any_extension_to_the_requested_date_closes_the_request(
    asked: Course, command: str, until: int, waiting: list[str]
) -> None:
    extension: dict[str, Any] = {command: {"assignment_id": "A1", "student": "ann", "due": day(until)}}
    asked.accepted("alan", **extension)
    assert inbox(asked) == waiting
    assert request_of(asked).decided_by == ("" if waiting else "Alan")
    assert len(news(asked)) == 1


def test_the_team_gets_the_time_but_not_the_message(asked: Course) -> None:
    asked.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    own = ask(asked, 2, "bob")
    assert request_of(asked).in_team
    asked.accepted("grace", decide_time_request={"query_id": "Q1", "grant": True})
    assert (request_of(asked, own).granted_due, inbox(asked)) == (day(3), [])
    assert news(asked, "bob").count(lms.EVENT_KIND_EXTENSION_GRANTED) == 1
    assert asked.ids("bob", lms.KIND_QUERY) == [own]


def test_an_answer_in_words_decides_nothing(asked: Course) -> None:
    answered = asked.accepted("grace", answer={"query_id": "Q1", "text": "Of course."}).item.query
    assert answered.state == lms.QUERY_STATE_PENDING
    assert inbox(asked) == asked.ids("ann", lms.KIND_QUERY, filter={"pending": True}) == ["Q1"]
    assert asked.refused("grace", resolve={"query_id": "Q1"}).reason == "TIME_REQUEST_WAITS"


def test_a_follow_up_after_the_decision_waits_for_an_answer_from_then_on(asked: Course) -> None:
    asked.accepted("grace", decide_time_request={"query_id": "Q1"})
    asked.now_ms += DAY_MS
    asked.accepted("ann", reply_in_thread=thread_writes.follow_up("Q1", text="Why not?"))
    (waiting,) = asked.get("grace", lms.KIND_QUERY, filter={"pending": True}).items
    assert waiting.query.waiting_since == day(1)
    assert waiting.query.time_request.state == lms.TIME_REQUEST_STATE_DECLINED


def test_a_replaced_or_withdrawn_request_cannot_be_granted(asked: Course) -> None:
    second = ask(asked, 5)
    assert (inbox(asked), request_of(asked, second).replaces) == ([second], "Q1")
    asked.accepted("ann", resolve={"query_id": second})
    assert inbox(asked) == []
    for id_, reason in (("Q1", "TIME_REQUEST_REPLACED"), (second, "TIME_REQUEST_WITHDRAWN")):
        assert asked.refused("grace", decide_time_request={"query_id": id_, "grant": True}).reason == reason
    anonymous = asked.question("ann")
    assert asked.refused("grace", decide_time_request={"query_id": anonymous}).reason == "NO_TIME_REQUEST"


def test_a_request_lapses_with_its_assignment_but_stays_in_the_inbox(asked: Course) -> None:
    asked.accepted("grace", withdraw_assignment={"assignment_id": "A1"})
    assert (request_of(asked).state, inbox(asked)) == (lms.TIME_REQUEST_STATE_LAPSED, ["Q1"])
    assert asked.refused("grace", decide_time_request={"query_id": "Q1", "grant": True}).reason == "WITHDRAWN"
    assert (
        asked.refused(
            "bob", start_thread=thread_writes.personal_message(assignment_id="A1", due=day(3))
        ).reason
        == "WITHDRAWN"
    )
    asked.accepted("grace", resolve={"query_id": "Q1"})
    assert (request_of(asked).state, inbox(asked)) == (lms.TIME_REQUEST_STATE_LAPSED, [])


def test_a_request_stays_with_its_term(asked: Course) -> None:
    term = {"name": "Next", "starts": day(9), "assignments": [{"assignment_id": "A1", "due": day(20)}]}
    assert asked.accepted("grace", start_term=term).term_effects.unanswered == 1
    assert (request_of(asked).state, inbox(asked)) == (lms.TIME_REQUEST_STATE_LAPSED, [])
    assert asked.refused("grace", decide_time_request={"query_id": "Q1", "grant": True}).reason == "PAST_TERM"


def test_the_audit_log_does_not_tell_a_granted_request_from_a_declined_one(asked: Course) -> None:
    records = []
    for id_, grant in (("Q1", True), (ask(asked, 3, "bob"), False)):
        asked.accepted("grace", decide_time_request={"query_id": id_, "grant": grant})
        about = asked.get("root", lms.KIND_AUDIT, filter={"object": id_}).items
        (record,) = (each.audit for each in about if each.audit.username == "grace")
        records.append((record.deed, record.command, record.detail))
    assert records[0] == records[1]
