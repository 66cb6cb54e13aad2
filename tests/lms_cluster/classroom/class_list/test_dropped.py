"""A roster that marks students as dropped."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.invitations.joining import ask, import_roster, invite, signed_in
from tests.lms_cluster.course import Course, token

pytestmark = pytest.mark.slow


def drop(course: Course, *dropped: dict[str, str], **more: object) -> list[str]:
    return [item.id for item in course.accepted("root", import_roster={"dropped": dropped, **more}).items]


def test_a_dropped_row_finds_its_student_and_nobody_else(course: Course) -> None:
    invite(course, admission=lms.ADMISSION_OPEN)
    ask(course, "phone", "Liz Wu")
    import_roster(course)
    others = [
        {"username": "cleo", "sourced_id": "999"},
        {"username": "dev", "display_name": "Other Person"},
        {"username": "grace"},
        {"username": "new", "display_name": "Never Here"},
    ]
    assert drop(course, *others) == []
    assert "new" not in course.ids("root", lms.KIND_USER)
    enrolled = {"username": "dev", "display_name": "Dev Rao", "role": lms.ROLE_STUDENT}
    assert drop(course, {"username": "dev"}, rows=[enrolled]) == []
    rows = [{"username": "cp1", "sourced_id": "47110"}, {"username": "lw2", "display_name": "Liz Wu"}]
    assert drop(course, *rows, {"username": "ann"}) == ["ann", "cleo", "liz.wu"]
    assert course.refusal("ann", lms.KIND_ACCOUNT).reason == "SESSION_ENDED"
    assert drop(course, *rows) == []


@pytest.mark.parametrize("way_back", ["undo", "enable"])
def test_only_an_undo_lets_a_student_without_a_password_in_from_the_same_chat(
    course: Course, way_back: str
) -> None:
    invite(course, admission=lms.ADMISSION_OPEN)
    ask(course, "phone", "Liz Wu")
    response = course.accepted("root", import_roster={"dropped": [{"username": "liz.wu"}]})
    again = {"link_code_sha256": token("phone"), "token_sha256": token("again")}
    assert course.refused("", create_session=again).reason == "ACCOUNT_DISABLED"
    if way_back == "enable":
        course.accepted("root", set_disabled={"username": "liz.wu"})
        assert course.refused("", create_session=again).reason == "LINK_USED"
    else:
        course.accepted("root", undo={"undo_ids": [response.report.undo_id]})
        course.accepted("", create_session=again)
        assert signed_in(course, "again") == "liz.wu"
