"""The nodes check the marks of a quote, and never show them on other words."""

import pytest

from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer
from tests.lms_cluster.classroom.materials.versions import outdated, replace
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.questions.conversations import before
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

QUOTE = "Ask zqxbrother. It is in room 204. Bring a pen."
ROOM = (16, 34)


def answer(course: Course, *ranges: tuple[int, int], quote: str = QUOTE) -> None:
    course.material("Syllabus", f"Exam {quote}")
    marks = [lms.QuoteMark(start=start, end=end) for start, end in ranges]
    cited = lms.Citation(material_id="M1", quote=quote, start=5, end=5 + len(quote), marks=marks)
    record = RecordTutorAnswer(
        query_id=course.question("ann", TUTOR, "Where?"), answer=lms.Answer(text=quote, citations=[cited])
    )
    course.accepted("", record_tutor_answer=record)


def marked(course: Course) -> list[str]:
    (cited,) = course.one("ann", lms.KIND_QUERY, "Q1").query.answers[0].citations
    return [cited.quote[each.start : each.end] for each in cited.marks]


def test_empty_blank_reversed_overlapping_and_overlong_marks_are_dropped(course: Course) -> None:
    answer(course, (0, 0), (3, 4), (9, 5), ROOM, (20, 40), (0, 3), (35, 2**32 - 1), (34, 41))
    assert marked(course) == ["It is in room 204.", "Bring"]


def test_a_wide_table_keeps_the_mark_in_its_last_row(course: Course) -> None:
    answer(course, (3001, 3005), quote="-" * 3000 + "\nExam")
    assert marked(course) == ["Exam"]


@pytest.mark.parametrize(("marks", "sent"), [([ROOM], (21, 39)), ([], (5, 5 + len(QUOTE)))])
def test_the_tutor_gets_marks_back_as_places(
    course: Course, marks: list[tuple[int, int]], sent: tuple[int, int]
) -> None:
    answer(course, *marks)
    conversation = before(course)
    assert conversation is not None
    assert [(each.start, each.end) for each in conversation.turns[0].marked] == [sent]


def test_marks_follow_their_words_into_a_version_with_other_line_breaks(course: Course) -> None:
    answer(course, ROOM)
    replace(course, "M1", QUOTE.replace(". ", ".\n\n"))
    assert marked(course) == ["It is in room 204."]


def test_a_quote_loses_its_marks_with_an_erased_name(course: Course) -> None:
    course.add("zq.brother", lms.ROLE_STUDENT)
    answer(course, ROOM, quote=QUOTE.replace("zqx", "zq."))
    erase(course, "zq.brother")
    assert marked(course) == []


@pytest.mark.parametrize(("changed", "expected"), [("204", lms.OUTDATED_REPLACED), ("pen", 0)])
def test_an_instructors_copy_of_a_marked_sentence_is_outdated_only_with_that_sentence(
    course: Course, changed: str, expected: int
) -> None:
    answer(course, ROOM)
    course.accepted("grace", answer={"query_id": "Q1", "text": "Yes. It is in room 204."})
    replace(course, "M1", QUOTE.replace(changed, "7"))
    assert outdated(course, "Q1") == [lms.OUTDATED_REPLACED, expected]
