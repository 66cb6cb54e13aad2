"""Reads the earlier turns of a conversation."""

from lms_cluster.classroom.questions.conversations import conversation_for
from protos.tutor_pb2 import Conversation
from tests.lms_cluster.course import TUTOR, Course


def before(course: Course, student: str = "ann") -> Conversation | None:
    """Asks a new question, and returns the conversation that the tutor gets with it."""
    query_id = course.question(student, TUTOR, "why?")
    with course.classroom.reading():
        return conversation_for(query_id, course.now_ms, [])
