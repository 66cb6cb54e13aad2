"""Changes a student's draft."""

from typing import Any

from tests.lms_cluster.course import Course


def change(course: Course, added: str = "", **fields: Any) -> int:
    """Each letter is an entry. Returns the index in the log."""
    entries = [{"key": each, "text": each} for each in added]
    return course.accepted("ann", change_draft={"key": "draft", "entries": entries, **fields}).index
