"""The tasks that a model is told about. They are read with the asker's rights, as the help with a task is, so
there are none of quizzes, exams and assignments that have not opened."""

import re
from collections.abc import Collection, Sequence

from documents.language.names_nouns import TASK_NOUN
from lms_cluster.classroom import ids
from lms_cluster.classroom.questions.opened_items import get_as_asker
from lms_cluster.classroom.questions.turns import study_request_of, text_for_tutor, turn_of
from protos import lms_pb2 as lms
from protos.limits import QUESTION_CHARACTERS_MAX
from protos.tutor_index import QUERY_CHARS_MAX
from storage.state.models.threads import Thread

OPEN_ASSIGNMENTS_MAX = 8
OPEN_WORK_CHARACTERS_MAX = QUERY_CHARS_MAX
UNKNOWN_TASKS = "its questions are not shown to you, so take any exercise or quiz question for one of them"

_TASK_NUMBER = re.compile(rf"\b{TASK_NOUN} (\d\d?)(?!\d)", re.IGNORECASE)


def task_in_question(turns: Sequence[Thread], now_ms: int) -> str:
    """The task of the latest turn that is about an assignment. `turns` begins with the latest."""
    for turn in turns:
        named = (*study_request_of(turn).item_ids.split(), turn_of(turn).opened_id)
        for id_ in filter(ids.ASSIGNMENT.number, named):
            number = _TASK_NUMBER.search(turn.question.text)
            sheet = _sheet(turn, id_, now_ms, text_for_tutor(turn), number[1] if number else "")
            if sheet and sheet.meant.text:
                return f"{sheet.title}\n{sheet.meant.text}"[:QUERY_CHARS_MAX]
    return ""


def open_work(thread: Thread, assignments: Collection[int], now_ms: int) -> list[str]:
    """A line for each assignment. Empty if they are too many, or one cannot be read: a rule that names only
    some would leave the others unprotected."""
    if len(assignments) > OPEN_ASSIGNMENTS_MAX:
        return []
    sheets = [_sheet(thread, ids.ASSIGNMENT.id(number), now_ms) for number in sorted(assignments)]
    if not all(sheets):
        return []
    named = [
        f"{each.title}: " + " ".join(f"({task.number}) {task.name}" for task in each.tasks)
        if each.tasks
        else f"{each.title}: {UNKNOWN_TASKS}"
        for each in filter(None, sheets)
    ]
    return named if sum(map(len, named)) <= OPEN_WORK_CHARACTERS_MAX else []


def _sheet(thread: Thread, id_: str, now_ms: int, words: str = "", task: str = "") -> lms.Sheet | None:
    wanted = lms.Filter(subject_id=id_, words=words[:QUESTION_CHARACTERS_MAX], task=task)
    item = get_as_asker(thread, lms.GetRequest(kind=lms.KIND_SHEET, filter=wanted), now_ms)
    return item.sheet if item else None
