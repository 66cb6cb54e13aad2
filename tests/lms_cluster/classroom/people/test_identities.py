"""Whatever the client, nobody gets a second account or that of somebody else."""

import pytest

from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from tests.lms_cluster.classroom.course.planning import start
from tests.lms_cluster.classroom.people.accounts import roster
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def siblings(course: Course) -> None:
    rows = roster("noor,Noor Müller,4711,Home@a.example", "sami,Sami Müller,,home@a.example")
    course.accepted("root", import_roster=rows)


@pytest.mark.parametrize(
    ("lines", "reason"),
    [
        (["noor,Noor Noor,999"], "OTHER_PERSON"),
        (["noor,Noor Khan,999"], "OTHER_PERSON"),
        (["noor,Noor Khan,,nk@a.example"], "OTHER_PERSON"),
        (["nm,Noor Mueller,,HOME@a.example"], "SECOND_ACCOUNT"),
        (["nm,Noor Müller,04711"], "SOURCED_ID_TAKEN"),
        (["hal,Hal,777", "ivy,Ivy,0777"], "SOURCED_ID_TAKEN"),
    ],
)
def test_a_doubtful_row_is_refused_but_replayed(course: Course, lines: list[str], reason: str) -> None:
    rows = roster(*lines)
    assert [each.reason for each in course.refused("root", import_roster=rows).violations] == [reason]
    course.accepted("root", version=THIRD_RULES_VERSION, import_roster=rows)
    assert course.accepted("root", import_roster=rows).unchanged == len(lines)


def test_a_past_student_returns_only_with_their_name_or_number(course: Course) -> None:
    start(course)
    (other,) = roster("sami,Sami Khan")["rows"]
    assert course.refused("root", add_user=other).violations[0].reason == "OTHER_PERSON"
    course.accepted("root", version=THIRD_RULES_VERSION, add_user=other)
    assert course.accepted("root", import_roster=roster("noor,Noor Khan,04711", "ann,Ann Lee")).changed == 2


def test_a_past_students_name_with_another_number_is_no_return(course: Course) -> None:
    start(course)
    rows = roster("noor,Noor Müller,999")
    assert course.refused("root", import_roster=rows).violations[0].reason == "OTHER_NUMBER"
    course.accepted("root", version=11, import_roster=rows)
