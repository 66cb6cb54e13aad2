"""What the nodes store about the items that are taken back."""

from storage.state.models.log import Retraction
from tests.lms_cluster.course import Course


def test_an_undo_stores_no_username(course: Course) -> None:
    moved = course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["North"]})
    assert course.events("ann")[-1].item.id == "ann"
    course.accepted("grace", undo={"undo_ids": [moved.report.undo_id]})
    with course.classroom.reading():
        assert [each.item_id for each in Retraction.select()] == []
