"""`NewAnswer`, the answer to a `Query`. It is a reply of staff, whose response has the whole question."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.questions.answers import reply_as_staff
from lms_cluster.classroom.questions.query_items import question_item
from lms_cluster.classroom.questions.visibility import readable_question
from protos import lms_pb2 as lms


@command(
    "answer",
    posted="answer",
    roles=STAFF,
    action="answer questions",
    label="{author} answers a question",
    correctable=True,
)
def answer(data: lms.NewAnswer, context: ApplyContext) -> lms.PostResponse:
    thread = readable_question(data.query_id, context.author)
    reply_as_staff(thread, as_reply(data), context)
    return context.accepted(question_item(thread))


def as_reply(data: lms.NewAnswer) -> lms.NewReply:
    reply = lms.NewReply(text=data.text, files=data.files, endorse=data.publish)
    reply.gap.same_query_ids.extend(data.same_query_ids)
    reply.gap.wording = data.wording
    return reply
