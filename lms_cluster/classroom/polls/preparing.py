"""Polls that staff write before the lecture. They have their own table, which no student's read touches."""

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import STAFF, Principal
from lms_cluster.classroom.quiz_content.quiz_questions import check_question
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.polls import Lecture, Poll, PreparedPoll

PREPARED_POLL = ids.IdKind("F", "poll")


def existing_prepared_poll(prepared_id: str) -> PreparedPoll:
    """Raises LmsError NO_SUCH_ITEM."""
    row = PREPARED_POLL.existing(PreparedPoll, prepared_id)
    if row.is_removed:
        raise PREPARED_POLL.unknown(prepared_id)
    return row


@command(
    "prepare_poll",
    posted="prepared_poll",
    roles=STAFF,
    action="prepare polls",
    label="{author} prepares a poll",
    correctable=True,
    has_effects=False,
)
def prepare_poll(data: lms.NewPreparedPoll, context: ApplyContext) -> lms.PostResponse:
    if data.prepared_poll_id or data.removed:
        row = existing_prepared_poll(data.prepared_poll_id)
    else:
        row = PreparedPoll(author=context.author.username, content=b"")
    if not _may_change(row, context.author):
        raise lms_error("NOT_OWN_POLL")
    if data.removed:
        row.is_removed, row.content = True, b""
    else:
        stored, fields = row.question, Fields()
        question = lms.QuizQuestion(
            text=data.text or stored.text, choices=data.choices or stored.choices, opinion=True
        )
        check_question("prepared_poll", question, fields, context.version)
        fields.done()
        row.content = question.SerializeToString(deterministic=True)
    row.save()
    return context.accepted(_item(row, context.author))


@collection(
    lms.KIND_PREPARED_POLL,
    ids=PREPARED_POLL,
    see_all=STAFF,
    action="see prepared polls",
    filters=["sections"],
    windows=True,
)
def find_prepared_polls(search: Search) -> list[lms.Item]:
    query = PreparedPoll.select().where(~PreparedPoll.is_removed)
    if search.keys is None:
        sections = sorted(set(search.filter.sections))
        asked = Poll.select(Poll.prepared).join(Lecture).where(Poll.past_term == 0)
        in_class = asked.where(Lecture.section == "")
        in_each_section = (
            asked.where(Lecture.section.in_(sections))
            .group_by(Poll.prepared)
            .having(fn.COUNT(Lecture.section.distinct()) == len(sections))
        )
        query = query.where(PreparedPoll.number.not_in(in_class), PreparedPoll.number.not_in(in_each_section))
    return [_item(row, search.principal) for row in search.page(query, PreparedPoll.number)]


def _may_change(row: PreparedPoll, user: Principal) -> bool:
    return row.author_id == user.username or user.may(lms.PERMISSION_ANNOUNCEMENTS)


def _item(row: PreparedPoll, reader: Principal) -> lms.Item:
    data = lms.PreparedPoll(question=row.question, changeable=_may_change(row, reader))
    return lms.Item(id=PREPARED_POLL.id(row.number), prepared_poll=data)
