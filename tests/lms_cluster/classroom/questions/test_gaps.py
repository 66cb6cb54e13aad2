"""Replies without a sure answer, and the gaps in the materials that they show."""

import pytest

from lms_cluster.classroom.questions.tutoring import passages_for
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer
from tests import thread_writes
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

TEXT = "A leader is elected by a majority."
CITED = lms.Citation(material_id="M1", material_title="Raft", quote=TEXT, end=len(TEXT))
SURE = lms.Answer(text=TEXT, citations=[CITED], model="small")
UNSURE = lms.Answer(text="Not sure.", citations=[CITED], abstained=True, model="small")
NOTHING = lms.Answer(text="Nothing.", abstained=True, model="small")
PARTLY = lms.Answer(
    text=TEXT,
    citations=[CITED],
    model="small",
    parts=[
        lms.AnswerPart(question="Who leads?", short_answer="The elected.", citation_count=1),
        lms.AnswerPart(question="Is lunch free?", abstained=True),
    ],
)


@pytest.fixture(autouse=True)
def material(course: Course) -> None:
    course.material("Raft", TEXT)


def asked(
    course: Course, text: str, answer: lms.Answer = NOTHING, student: str = "ann", private: bool = False
) -> str:
    query = course.question(student, TUTOR, text, private)
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=query, answer=answer))
    return query


def gaps(course: Course, **request: object) -> list[list[str]]:
    return [list(item.gap.query_ids) for item in course.get("grace", lms.KIND_GAP, **request).items]


def wrong(query: str) -> lms.NewRating:
    return lms.NewRating(query_id=query, rating=lms.RATING_WRONG)


def test_passages_that_may_help_can_be_rated_but_not_endorsed(course: Course) -> None:
    unsure, nothing = asked(course, "Who leads?", UNSURE), asked(course, "Is lunch free?")
    assert course.refused("ann", version=8, rate=wrong(unsure)).reason == "NOTHING_TO_RATE"
    assert course.refused("ann", rate=wrong(nothing)).reason == "NOTHING_TO_RATE"
    course.accepted("ann", rate=wrong(unsure))
    assert course.ids("grace", lms.KIND_QUERY, filter=lms.Filter(pending=True)) == [unsure]
    assert (
        course.refused("grace", moderate_thread=thread_writes.endorsement(unsure)).reason
        == "NOTHING_TO_ENDORSE"
    )


def test_passages_that_may_help_follow_the_policy_and_the_materials(course: Course) -> None:
    earlier = asked(course, "Who leads?", UNSURE)
    late = RecordTutorAnswer(query_id=course.question("ann", TUTOR), answer=UNSURE)
    course.accepted("grace", set_tutoring=lms.NewTutoring(policy=lms.TUTOR_POLICY_HINT))
    assert course.refused("", record_tutor_answer=late).reason == "TUTOR_HINTS_ONLY"
    course.accepted("grace", set_tutoring=lms.NewTutoring(policy=lms.TUTOR_POLICY_QUOTE))
    course.accepted("grace", withdraw_material=lms.NewMaterialWithdrawal(material_id="M1"))
    assert course.refused("", record_tutor_answer=late).reason == "ANSWER_OUTDATED"
    assert course.one("ann", lms.KIND_QUERY, earlier).query.answers[0].outdated == lms.OUTDATED_WITHDRAWN


def test_of_several_questions_those_without_an_answer_are_a_gap(course: Course) -> None:
    query = asked(course, "Hi! Who leads? Is lunch free?", PARTLY)
    assert course.one("ann", lms.KIND_QUERY, query).query.answers[0].parts == PARTLY.parts
    assert course.one("grace", lms.KIND_GAP, query).gap.examples[0].text == "Is lunch free?"
    assert (
        course.refused("grace", moderate_thread=thread_writes.endorsement(query)).reason == "PARTLY_ANSWERED"
    )


def test_gaps_are_grouped_counted_and_the_largest_comes_first(course: Course) -> None:
    asked(course, "Where do I park?", UNSURE)
    asked(course, "Is lunch free today?", private=True)
    asked(course, "Is the lunch free?", student="bob")
    course.accepted("ann", rate=wrong(asked(course, "Free lunch?", SURE)))
    asked(course, "Is A1 hard work?")
    asked(course, "Is A2 hard work?")
    expected = [["Q3", "Q4", "Q2"], ["Q6"], ["Q5"], ["Q1"]]
    assert gaps(course) == expected
    assert gaps(course, id="Q2") == expected[:1]
    assert course.one("grace", lms.KIND_GAP, "Q2").gap.rated_wrong == 1
    assert gaps(course, window=lms.Window(skip=1), page_size=2) == expected[1:3]
    token = course.get("grace", lms.KIND_GAP, page_size=3).next_page_token
    assert gaps(course, page_token=token) == expected[3:]


def test_what_is_answered_closed_or_of_a_past_term_is_no_gap(course: Course) -> None:
    asked(course, "Sure?", SURE)
    asked(course, "When is A9 due?", lms.Answer(text="There is no A9.", abstained=True, model="classroom"))
    course.question("ann", TUTOR, "Still waiting?")
    course.question("ann")
    course.accepted("grace", answer=lms.NewAnswer(query_id=asked(course, "Answered?"), text="Yes."))
    course.accepted("ann", resolve=lms.NewResolution(query_id=asked(course, "Closed?")))
    doubted = asked(course, "Endorsed?", SURE)
    course.accepted("ann", rate=wrong(doubted))
    course.accepted("grace", moderate_thread=thread_writes.endorsement(doubted))
    last = asked(course, "Open?")
    assert gaps(course) == [[last]]
    new = lms.NewTerm(name="Next", ended_name="First")
    new.starts.FromMilliseconds(course.now_ms + 1_000)
    course.accepted("grace", start_term=new)
    assert gaps(course) == []
    assert gaps(course, filter=lms.Filter(past_term=1)) == gaps(course, id=last) == [[last]]


def test_one_entry_answers_the_group_and_teaches_the_tutor(course: Course) -> None:
    first, second = asked(course, "Is lunch free?"), asked(course, "Free lunch?", student="bob", private=True)
    new = lms.NewAnswer(query_id=first, same_query_ids=[second, first, second], text="Yes.", publish=True)
    for _ in range(2):
        index = course.accepted("grace", "the same request", answer=new).index
    for student, query in (("ann", first), ("bob", second)):
        assert [each.text for each in course.one(student, lms.KIND_QUERY, query).query.answers[1:]] == [
            "Yes."
        ]
        assert [each.item.id for each in course.events(student, f"{index}.0")] == [query]
    assert (gaps(course), course.ids("bob", lms.KIND_FAQ_ENTRY)) == ([], [first])
    with course.classroom.reading():
        assert passages_for("Is the lunch free?", course.now_ms)[0].text == "Yes."


def test_an_unknown_question_in_the_group_changes_nothing(course: Course) -> None:
    new = lms.NewAnswer(query_id=asked(course, "Is lunch free?"), same_query_ids=["Q9"], text="Yes.")
    assert course.refused("grace", answer=new).message == "There is no question Q9."
    assert gaps(course) == [["Q1"]]


@pytest.mark.parametrize("wording", ["Hi! Who leads? Is lunch free?", "is LUNCH free"])
def test_the_words_of_a_private_question_never_reach_the_faq(course: Course, wording: str) -> None:
    private = asked(course, "Hi! Who leads? Is lunch free?", PARTLY, private=True)
    public = asked(course, "Do we pay for food?")

    def answer(first: str, other: str, wording: str) -> lms.NewAnswer:
        return lms.NewAnswer(
            query_id=first, same_query_ids=[other], text="No.", publish=True, wording=wording
        )

    assert course.refused("grace", answer=answer(private, public, "")).reason == "QUESTION_PRIVATE"
    assert course.refused("grace", answer=answer(private, public, wording)).reason == "PRIVATE_WORDING"
    assert course.refused("grace", answer=answer(public, private, wording)).reason == "PRIVATE_WORDING"
    course.accepted("grace", answer=answer(private, public, "What do meals cost?"))
    back = lms.NewWording(query_id=private, text=wording)
    assert course.refused("grace", reword_question=back).reason == "PRIVATE_WORDING"
    course.accepted("grace", reply_in_thread=thread_writes.correction(private, text="Not for you."))
    entry = course.one("bob", lms.KIND_FAQ_ENTRY, private).faq_entry
    assert (entry.question, entry.answer.text) == ("What do meals cost?", "No.")


def test_a_dismissed_question_returns_only_when_it_is_rated_wrong(course: Course) -> None:
    query = asked(course, "Who leads?", UNSURE)
    before = course.one("ann", lms.KIND_QUERY, query), course.events("ann")
    dismissal = lms.NewResolution(dismissed_ids=[query])
    assert course.refused("ann", resolve=dismissal).reason == "WRONG_ROLE"
    course.accepted("grace", resolve=dismissal)
    assert gaps(course) == []
    assert (course.one("ann", lms.KIND_QUERY, query), course.events("ann")) == before
    course.accepted("ann", rate=wrong(query))
    assert gaps(course) == [[query]]
