"""When and where events are is found in what instructors announced, the newest first."""

import pytest

from lms_cluster.classroom.questions.logistics_statements import Statement, beginning, find_announced

WELCOME = Statement(
    "N1",
    "Welcome! Office hours are on Tuesdays, 14:00 to 15:00, in room 2.13. The final exam is on 12 February. "
    "See Dr. Ode.",
    1,
)
LECTURE = Statement("N2", "The lecture on Friday starts at 10:15.\nBring a pen to the tutorial.", 2)
CANCELLED = Statement("N3", "No office hours this week: they are cancelled.", 3)
MIDTERM = Statement("Q7", "On 3 December at 9:00.", 4, "When is the midterm?")
ALL = (MIDTERM, CANCELLED, LECTURE, WELCOME)
OFFICE_HOURS = "Office hours are on Tuesdays, 14:00 to 15:00, in room 2.13."


def found(question: str) -> list[tuple[str, str]]:
    return [(quote.statement.id, quote.text) for quote in find_announced(question, ALL)]


@pytest.mark.parametrize(
    "question",
    [
        "When are office hours?",
        "when are office hours",
        "office hours?",
        "what are your office hours",
        "when can I come to your office hours",
        "do you have office hours today?",
    ],
)
def test_office_hours_are_found_with_what_has_changed_since(question: str) -> None:
    assert found(question) == [("N3", CANCELLED.text), ("N1", OFFICE_HOURS)]


@pytest.mark.parametrize(
    ("question", "answer"),
    [
        ("Where do you hold office hours?", ("N1", OFFICE_HOURS)),
        ("When is the final exam?", ("N1", "The final exam is on 12 February.")),
        ("When's the midterm?", ("Q7", MIDTERM.text)),
        ("What time is the lecture on Friday?", ("N2", "The lecture on Friday starts at 10:15.")),
    ],
)
def test_an_event_is_found_by_its_name(question: str, answer: tuple[str, str]) -> None:
    assert found(question) == [answer]


@pytest.mark.parametrize(
    "question",
    [
        "Where is the final exam?",
        "When is the tutorial?",
        "When is the lecture on Raft?",
        "When is the final exam, and may I bring notes?",
        "When is a lecture worth it?",
        "What is an exam?",
        "When is a leader elected?",
        "",
    ],
)
def test_what_no_announcement_says_is_left_to_the_tutor(question: str) -> None:
    assert found(question) == []


def test_a_cancellation_alone_does_not_hide_the_usual_hour_in_the_materials() -> None:
    assert find_announced("When are office hours?", [CANCELLED, LECTURE]) == []


def test_many_exceptions_do_not_hide_the_usual_hour_either() -> None:
    weekly = [Statement(f"N{9 - week}", f"{week}: {CANCELLED.text}", 9 - week) for week in range(5)]
    quotes = find_announced("When are office hours?", [*weekly, WELCOME])
    assert [quote.statement.id for quote in quotes] == ["N9", "N8", "N1"]


def test_a_long_answer_is_quoted_up_to_the_end_of_a_sentence() -> None:
    assert beginning(WELCOME, 70).text == f"Welcome! {OFFICE_HOURS}"
    assert beginning(WELCOME, 3).text == "Wel"
