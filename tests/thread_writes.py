"""The requests for the usual steps in a thread that is not for the class."""

from collections.abc import Iterable
from typing import Any

from protos import lms_pb2 as lms

TUTOR_POST = 1
"""The tutor's answer follows the question, unless the student has written again before it."""


def personal_message(text: str = "", files: Iterable[lms.File] = (), **time_request: Any) -> lms.NewThread:
    """With `assignment_id` and `due`, it is a request for more time."""
    more_time = lms.NewTimeRequest(**time_request) if time_request else None
    audience = lms.THREAD_AUDIENCE_INSTRUCTORS
    return lms.NewThread(text=text, files=files, audience=audience, time_request=more_time)


def follow_up(
    thread_id: str, text: str = "", files: Iterable[lms.File] = (), with_earlier: bool = False
) -> lms.NewReply:
    """The asker's reply, which passes a question to the tutor on to the staff."""
    handover = lms.Handover(with_earlier=with_earlier)
    return lms.NewReply(thread_id=thread_id, text=text, files=files, handover=handover)


def correction(thread_id: str, text: str) -> lms.NewReply:
    return lms.NewReply(thread_id=thread_id, text=text, corrects_tutor=True)


def endorsement(thread_id: str, post: int = TUTOR_POST) -> lms.NewModeration:
    return lms.NewModeration(thread_id=thread_id, action=lms.MODERATION_ENDORSE, post=post)


def withdrawal(thread_id: str) -> lms.NewModeration:
    """Removes the thread's entry from the FAQ."""
    return lms.NewModeration(thread_id=thread_id, action=lms.MODERATION_UNPUBLISH)
