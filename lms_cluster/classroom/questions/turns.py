"""Reads and changes what a thread has as a turn of a conversation with the tutor."""

from storage.state.models.threads import Thread
from storage.state.models.tutor import StudyRequest, TutorAnswer, TutorTurn


def turn_of(thread: Thread) -> TutorTurn:
    """A thread that has not begun with the tutor gets the defaults."""
    return TutorTurn.get_or_none(TutorTurn.thread == thread.number) or TutorTurn()


def change_turn(thread: Thread, **columns: object) -> None:
    TutorTurn.update(**columns).where(TutorTurn.thread == thread.number).execute()


def study_request_of(thread: Thread) -> StudyRequest:
    """A plain question gets the defaults."""
    return StudyRequest.get_or_none(StudyRequest.thread == thread.number) or StudyRequest()


def text_for_tutor(thread: Thread) -> str:
    return turn_of(thread).corrected or thread.question.text


def tutor_answer(thread: Thread) -> TutorAnswer | None:
    return TutorAnswer.get_or_none(TutorAnswer.thread == thread.number)
