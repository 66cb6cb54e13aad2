"""The credit that a student earns at each meeting, by presence and by right answers."""

from collections import Counter, defaultdict
from collections.abc import Collection
from dataclasses import dataclass, field
from math import lcm

from peewee import fn

from lms_cluster.classroom.polls.lectures import ANSWERED, POLLS, PRESENCE
from lms_cluster.classroom.polls.section_moves import SectionMoves
from lms_cluster.classroom.quiz_content.quiz_questions import has_right_answer, is_right
from protos import lms_pb2 as lms
from storage.state.models.attempts import Attempt, Entry
from storage.state.models.polls import Attendance, Lecture, Poll
from storage.state.sets import among, grouped, tuples


@dataclass(slots=True)
class Record:
    """One student's meetings in a register."""

    full_credit: int
    expected: int = 0
    """The number of meetings, without excused ones and visits to other sections."""
    credits: list[int] = field(default_factory=list)

    def earned(self, maximum: int, free_absences: int) -> int:
        """Returns the share of `maximum` that the best meetings earn, rounded half up."""
        needed = self.expected - free_absences
        if needed <= 0:
            return maximum
        best, possible = sum(sorted(self.credits)[-needed:]), needed * self.full_credit
        return (2 * maximum * best + possible) // (2 * possible)


def records_at(
    lectures: list[int], polls_percent: int, right_percent: int, students: Collection[str]
) -> defaultdict[str, Record]:
    """Returns the records of these students by username."""
    polls = _graded_polls(lectures) if right_percent else {}
    asked, right = Counter(poll.lecture_id for poll in polls.values()), _right_answers(polls, students)
    one_percent = lcm(*asked.values())  # so that every credit is a whole number
    has_credit = PRESENCE == lms.PRESENCE_PRESENT
    if polls_percent:
        has_credit &= (Attendance.correction > 0) | (polls_percent * POLLS <= 100 * ANSWERED)
    moves = SectionMoves(lectures)
    is_expected = ~moves.is_guest & (Attendance.correction != lms.PRESENCE_EXCUSED)
    seats = Attendance.select(
        Attendance.student, Attendance.lecture, Attendance.is_guest, is_expected, has_credit
    )
    records = defaultdict[str, Record](lambda: Record(100 * one_percent))
    seats = seats.join(Lecture).where(moves.counts, among(Attendance.student, students))
    for student, lecture, is_guest, was_expected, was_present in tuples(seats):
        record = records[student]
        record.expected += was_expected
        if not was_present:
            continue
        credit = record.full_credit
        if lecture in asked and not is_guest:  # a guest does not get the section's polls
            missed = asked[lecture] - right[student, lecture]
            credit -= right_percent * one_percent * missed // asked[lecture]
        record.credits.append(credit)
    return records


def _graded_polls(lectures: list[int]) -> dict[int, Poll]:
    """Returns the polls by number. Of a question that a meeting has repeated, the last round counts."""
    has_votes = fn.EXISTS(Entry.select(Entry.poll).where(Entry.poll == Poll.number))
    rounds = Poll.select().where(among(Poll.lecture, lectures), Poll.is_graded, has_votes)
    last = {(poll.lecture_id, bytes(poll.content)): poll for poll in rounds.order_by(Poll.number)}
    return {poll.number: poll for poll in last.values() if has_right_answer(poll.question)}


def _right_answers(polls: dict[int, Poll], students: Collection[str]) -> Counter[tuple[str, int | None]]:
    """Counts the right answers by student and lecture."""
    votes = Entry.select(Entry.poll, Entry.answer.concat(Entry.text), Attempt.student).join(Attempt)
    rows = tuples(votes.where(among(Entry.poll, polls), among(Attempt.student, students)))
    voters = grouped(((number, answer), student) for number, answer, student in rows)
    right = Counter[tuple[str, int | None]]()
    for (number, answer), names in voters.items():
        if is_right(polls[number].question, answer, polls[number].marking_rules):
            right.update((student, polls[number].lecture_id) for student in names)
    return right
