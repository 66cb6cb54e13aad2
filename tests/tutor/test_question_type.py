"""Parsing questions: names, comparisons and requests."""

import pytest

from tutor.question_type import compared, example_asked, is_yes_no, proper_names, subject_to_explain


@pytest.mark.parametrize(
    ("query", "found"),
    [
        ("Who designed the Zab protocol?", {"zab"}),
        ("How does gRPC use HTTP/2?", {"grpc", "http", "2"}),
        ("What is two-phase commit?", set()),
        ("Define quorum.", set()),
        ("Where does Darcy's law hold, and who's Ann’s heir?", {"darc", "ann"}),
        ("In the 17th century I'll need 1950s data", set()),
    ],
)
def test_proper_names_have_capitals_or_digits(query: str, found: set[str]) -> None:
    assert proper_names(query) == found


@pytest.mark.parametrize(
    "query",
    [
        "What is a term?",
        "What are terms?",
        "Why does a term end?",
        "How does a term end?",
        "How do I work out the quorum size?",
        "Which server wins?",
        "What happens when a term ends?",
        "What does a vote do?",
        "Did Galileo explain the tides?",
        "If a leader and a follower disagree, which one wins?",
        "Is a split vote an example of bad luck?",
        "explain",
        "",
    ],
)
def test_other_questions_are_plain(query: str) -> None:
    assert not (compared(query) or example_asked(query) or subject_to_explain(query))


@pytest.mark.parametrize(
    ("question", "asks"),
    [
        ("Can it deadlock?", True),
        ("If the leader dies, is my write lost or not", True),
        ("Is it a leader or a follower?", False),
        ("Why does it grow, is it a bug?", False),
        ("What is a term?", False),
    ],
)
def test_recognises_questions_for_yes_or_no(question: str, asks: bool) -> None:
    assert is_yes_no(question) == asks


@pytest.mark.parametrize(
    ("query", "sides"),
    [
        ("difference between a term and an epoch", ("term", "epoch")),
        ("Terms vs. epochs", ("Terms", "epochs")),
        ("Terms and epochs, how do they differ?", ("Terms", "epochs")),
        ("How is a term different from an epoch in Raft?", ("term", "epoch in Raft")),
    ],
)
def test_recognises_the_sides_of_a_comparison(query: str, sides: tuple[str, str]) -> None:
    assert compared(query) == sides


def test_recognises_the_subject_of_a_request() -> None:
    assert subject_to_explain("Explain how a term ends") == "how a term ends"
    assert subject_to_explain("hi, can you explain terms to me please?") == "terms"
    assert example_asked("give me an example of a split vote") == "a split vote"
