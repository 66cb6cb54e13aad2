"""Asks questions as one student does in the chat: each comes with the conversation that a node stores."""

from dataclasses import replace

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.questions.conversations import conversation_for
from lms_cluster.classroom.questions.posts import create_thread
from lms_cluster.classroom.questions.tutor_replies import record_tutor_answer
from lms_cluster.classroom.rules_versions import RULES_VERSION
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer
from storage.state.models.tutor import TutorTurn
from tutor.evaluation.course import AUTHOR, NOW_MS
from tutor.evaluation.systems import PipelineSystem, Response, request_for
from tutor.service import codec
from tutor.types import Answer, Mode, Question


class InARow(PipelineSystem):
    """Usable inside `open_course` only."""

    def respond(self, question: Question) -> Response:
        row = create_thread(
            AUTHOR, question.query, NOW_MS, audience=lms.THREAD_AUDIENCE_ASKER, recipient=lms.RECIPIENT_TUTOR
        )
        TutorTurn.create(thread=row)
        request = request_for(ids.QUERY.id(row.number), question)
        if conversation := conversation_for(request.query_id, NOW_MS, list(request.context.passages)):
            request.conversation.CopyFrom(conversation)
        asked = codec.question(request)
        answer, response = self.answered(asked)
        record = RecordTutorAnswer(
            query_id=request.query_id, answer=_stored(asked, answer), continues=answer.continues
        )
        record_tutor_answer(record, ApplyContext(row.number, 1, NOW_MS, None, b"", RULES_VERSION))
        return replace(response, continues=answer.continues)


def _stored(question: Question, answer: Answer) -> lms.Answer:
    """As much as a later turn needs."""
    citations = [
        lms.Citation(
            material_id=question.passages[each.passage].material_id,
            quote=each.text,
            start=each.start,
            end=each.end,
            marks=[lms.QuoteMark(start=start, end=end) for start, end in each.marks],
        )
        for each in answer.quotes
    ]
    return lms.Answer(text=answer.text, citations=citations, abstained=answer.mode is Mode.ABSTAINED)
