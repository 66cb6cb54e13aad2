"""Reads polls and counts their votes."""

from collections import Counter

from peewee import ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.attempts import entries_of
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.events import declare_event
from lms_cluster.classroom.operations import ItemFiles, collection
from lms_cluster.classroom.permissions import STAFF, STUDENT, Principal
from lms_cluster.classroom.polls.lectures import LECTURE, Seat, seat_of
from lms_cluster.classroom.quiz_content.quiz_questions import (
    answer_message,
    chosen,
    has_right_answer,
    is_right,
    without_right_answers,
)
from lms_cluster.classroom.quizzes.forum_pause import forum_pause
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.attempts import Attempt, Entry
from storage.state.models.polls import Lecture, Poll
from storage.state.models.sections import SectionMember
from storage.state.sets import rows_by_key

POLL = ids.IdKind("L", "poll")
TYPED_BARS_MAX = 8

_GIVEN = Entry.answer.concat(Entry.text)
_attempt = CompiledSelect(
    Attempt.select(Attempt.number)
    .where(Attempt.student == PARAMETER, Attempt.lecture >> PARAMETER)  # IS, which also compares nulls
    .where(Attempt.key == "", Attempt.ordinal == 0)
)
_count = CompiledSelect(Entry.select(fn.COUNT(Entry.poll)).where(Entry.poll == PARAMETER))
_tally = CompiledSelect(
    Entry.select(_GIVEN, fn.COUNT(Entry.poll)).where(Entry.poll == PARAMETER).group_by(_GIVEN)
)


def lecture_of(poll: Poll) -> Lecture | None:
    return rows_by_key(Lecture, [poll.lecture_id])[poll.lecture_id] if poll.lecture_id else None


def attempt_at(poll: Poll, student: str) -> int:
    """The number of the student's attempt at the poll's lecture, or at polls in groups. 0 without one."""
    (number,) = _attempt.first(student, poll.lecture_id) or (0,)
    return int(number)


def vote_of(poll: Poll, student: str) -> str:
    """The stored answer; empty if there is none."""
    entries = entries_of(attempt_at(poll, student), POLL.id(poll.number))
    return "".join(each.answer + each.text for each in entries.values())


@collection(
    lms.KIND_LIVE_POLL,
    ids=POLL,
    see_all=STAFF,
    see_own=STUDENT,
    action="see polls",
    filters=["sections"],
    windows=True,
    files=lambda item, search: ItemFiles((), embedded=item.live_poll.question.pictures),
)
def find_polls(search: Search) -> list[lms.Item]:
    return [_read_item(row, search.principal, search) for row in _rows(search)]


def _find_for_class(search: Search) -> list[lms.Item]:
    return [_read_item(row, None, search) for row in _rows(search)]


def _read_item(row: Poll, reader: Principal | None, search: Search) -> lms.Item:
    """While a student's time limit runs, they do not get what classmates have typed."""
    item = poll_item(row, reader, search.now_ms)
    has_typed_answers = item.live_poll.bars and not row.question.choices
    if has_typed_answers and forum_pause(search.principal.username, search.now_ms):
        del item.live_poll.bars[:]
    return item


declare_event(lms.EVENT_KIND_POLL_CHANGED, of=lms.KIND_LIVE_POLL, mail=None, find=_find_for_class)
declare_event(lms.EVENT_KIND_POLL_OPENED, of=lms.KIND_LIVE_POLL, mail=None, find=_find_for_class)


def lectures_of(student: str) -> ModelSelect[Lecture]:
    """Selects the numbers of the meetings of the whole class and of the student's sections."""
    own = SectionMember.select(SectionMember.section).where(
        SectionMember.user == student, SectionMember.past_term == Lecture.past_term
    )
    return Lecture.select(Lecture.number).where((Lecture.section == "") | Lecture.section.in_(own))


def _rows(search: Search) -> list[Poll]:
    lectures = lectures_of(search.principal.username) if search.own else Lecture.select(Lecture.number)
    if search.filter.sections:
        lectures = lectures.where(Lecture.section.in_(list(search.filter.sections)))
    is_shown = Poll.lecture.in_(lectures)
    if search.keys is not None:
        is_shown |= Poll.lecture.is_null()
    return list(search.page(Poll.select().where(is_shown), Poll.number))


def poll_item(row: Poll, reader: Principal | None, now_ms: int) -> lms.Item:
    """Without a reader, it has only what every student gets."""
    question, lecture = row.question, lecture_of(row)
    data = lms.LivePoll(
        question=question if row.shows_answer else without_right_answers(question),
        closes_at=timestamp(row.closes_ms),
        open=row.is_open(now_ms),
        revision=row.revision,
        graded=row.is_graded,
        votes=_count.tuples(row.number).fetchall()[0][0],
    )
    if lecture:
        data.lecture_id, data.section = LECTURE.id(lecture.number), lecture.section
        data.has_code = lecture.has_code
    if not (lecture and data.open):
        data.bars.extend(_bars(row))
        data.earlier_votes = _count.tuples(row.repeats).fetchall()[0][0]
    if reader and reader.is_staff:
        data.code = lecture.code if lecture and lecture.has_code else ""
        data.hides_answer = has_right_answer(question) and not row.shows_answer
        data.assignment_id = ids.ASSIGNMENT.id(row.quiz_id) if row.quiz_id else ""
        data.next_question = row.next_question
    elif reader:
        data.own.CopyFrom(_own_vote(row, lecture, reader.username))
    return lms.Item(id=POLL.id(row.number), live_poll=data)


def _own_vote(row: Poll, lecture: Lecture | None, student: str) -> lms.OwnVote:
    own = lms.OwnVote()
    if given := vote_of(row, student):
        own.answer.CopyFrom(
            answer_message(0, row.question, given, row.marking_rules, graded=row.shows_answer)
        )
    if lecture:
        seat = seat_of(lecture, student) or Seat()
        own.present = seat.presence == lms.PRESENCE_PRESENT
        own.needs_code = lecture.has_code and not (seat.knows_code or seat.correction)
    return own


def _bars(row: Poll) -> list[lms.PollBar]:
    question = row.question
    votes, earlier = _counted(row.number, question), _counted(row.repeats, question)
    if question.choices:
        shown = [(str(at), choice, at in question.right) for at, choice in enumerate(question.choices)]
    else:
        both = votes + earlier
        frequent = sorted(both, key=lambda each: (-both[each], each))[:TYPED_BARS_MAX]
        shown = [(each, each, is_right(question, each, row.marking_rules)) for each in frequent]
    return [
        lms.PollBar(
            answer=answer, votes=votes[key], earlier_votes=earlier[key], right=right and row.shows_answer
        )
        for key, answer, right in shown
    ]


def _counted(poll: int, question: lms.QuizQuestion) -> Counter[str]:
    """The votes for each index of a choice, or for each typed answer."""
    counts = Counter[str]()
    for given, count in _tally.tuples(poll):
        if question.choices:
            counts.update({str(choice): count for choice in chosen(given)})
        else:
            counts[given if question.match_case else fixed_unicode.lower(given)] += count
    return counts
