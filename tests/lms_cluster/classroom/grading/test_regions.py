"""The regions of an assignment's papers."""

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.marking import task
from tests.lms_cluster.course import Course

BOX = {"page": 2, "x": 100, "y": 200, "width": 300, "height": 400}


def test_a_region_is_replaced_only_by_a_valid_one_and_follows_its_criterion(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    for name in ("", "proof", "clarity"):
        course.accepted("alan", set_region={"assignment_id": "A1", "criterion": name, "place": BOX})
    for wrong in ({"page": 0}, {"width": 0}, {"y": 9_700}):
        assert course.refused("alan", set_region={"assignment_id": "A1", "place": BOX | wrong}).violations
    assert course.refused(
        "alan", set_region={"assignment_id": "A1", "criterion": "x", "place": BOX}
    ).violations
    course.accepted("alan", set_region={"assignment_id": "A1", "criterion": "clarity"})
    course.accepted(
        "grace", change_assignment={"assignment_id": "A1", "assignment": task({"clarity": 8, "logic": 12})}
    )
    place = lms.MarkPlace(page=2, x=100, y=200, width=300, height=400)
    expected = lms.Regions(name_field=place, answers=[lms.AnswerPlace(criterion="logic", place=place)])
    assert course.one("alan", lms.KIND_REGIONS, "A1").regions == expected
