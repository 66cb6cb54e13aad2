"""Gaps in the materials: groups of questions for which the tutor had no sure answer, or a wrong one.

Questions are counted, not askers: the number of askers would show which questions come from the same student.
"""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF
from lms_cluster.classroom.questions.tutoring import LOGISTICS_MODEL
from lms_cluster.classroom.questions.visibility import is_shared
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import QUESTION_CHARACTERS_MAX
from protos.tutor_index import QUESTIONS_MAX
from storage.state.models.threads import IS_STAFF_REPLY, NO_TERM, Post, Thread, has_post, of_question
from storage.state.models.tutor import (
    AnswerCitation,
    AnswerPart,
    AnswerRating,
    DismissedGap,
    Endorsement,
    TutorAnswer,
    TutorTurn,
)
from storage.state.search import Wording
from storage.state.sets import among, grouped, insert_rows, tuples

EXAMPLES_MAX = 5


@dataclass(frozen=True, slots=True)
class OpenQuestion:
    number: int
    text: str
    """If the message has several questions, only those that got no sure answer."""
    private: bool
    rated_wrong: bool


def open_questions(search: Search) -> list[OpenQuestion]:
    """The newest QUESTIONS_MAX questions of all gaps of the term, oldest first. With `keys`, the term is that
    of the question."""
    past_term = search.past_term
    if search.keys is not None:
        past_term = Thread.select(Thread.past_term).where(Thread.number.in_(search.keys)).scalar() or 0
    wrong = Thread.number.in_(
        AnswerRating.select(AnswerRating.thread).where(AnswerRating.rating == lms.RATING_WRONG)
    )
    # "There is no assignment A9" is a sure answer.
    unsure = TutorAnswer.select(TutorAnswer.thread).where(
        TutorAnswer.abstained & (TutorAnswer.model != LOGISTICS_MODEL)
    )
    # A belief has its sentences, and "I don't understand" names no subject.
    is_cited = TutorAnswer.thread.in_(AnswerCitation.select(AnswerCitation.thread))
    unsure = unsure.where(
        TutorAnswer.study != lms.STUDY_UNCLEAR, ~((TutorAnswer.study == lms.STUDY_BELIEF) & is_cited)
    )
    partly = AnswerPart.select(AnswerPart.thread).where(AnswerPart.abstained)
    rows = tuples(
        Thread.select(Thread.number, of_question(Post.text), Thread.private, wrong)
        .where((Thread.past_term == past_term) & ~Thread.resolved & is_shared())
        .where(wrong | Thread.number.in_(unsure) | Thread.number.in_(partly))
        .where(~has_post(IS_STAFF_REPLY), Thread.number.not_in(DismissedGap.select(DismissedGap.thread)))
        .where(Thread.number.not_in(Endorsement.select(Endorsement.thread)))
        .order_by(Thread.number.desc())
        .limit(QUESTIONS_MAX)
    )
    unanswered = _unanswered_parts([number for number, _, _, rated_wrong in rows if not rated_wrong])
    return [
        OpenQuestion(number, unanswered.get(number, text), bool(private), bool(rated_wrong))
        for number, text, private, rated_wrong in reversed(rows)
    ]


def _unanswered_parts(threads: Sequence[int]) -> Mapping[int, str]:
    """Returns the unanswered parts of each message, by its number. Messages with corrected spelling are left
    out, because their parts are not the typed words."""
    parts = (
        AnswerPart.select()
        .join(TutorTurn, on=TutorTurn.thread == AnswerPart.thread)
        .order_by(AnswerPart.thread, AnswerPart.place)
    )
    parts = parts.where(TutorTurn.corrected == "", AnswerPart.thread.in_(threads) & AnswerPart.abstained)
    found = grouped((row.thread_id, row.question) for row in parts)
    return {number: " ".join(questions)[:QUESTION_CHARACTERS_MAX] for number, questions in found.items()}


@collection(
    lms.KIND_GAP,
    ids=ids.QUERY,
    noun="gap",
    see_all=STAFF,
    action="see gaps in the materials",
    windows=True,
)
def find_gaps(search: Search) -> list[lms.Item]:
    """Returns the largest gap first, and of two equally large ones that with the newer question."""
    gaps = _grouped(open_questions(search), search.meaning.groups)
    gaps.sort(key=lambda gap: (-len(gap), -max(each.number for each in gap)))
    start = 0
    if search.keys is not None:
        gaps = [gap for gap in gaps if any(each.number in search.keys for each in gap)]
    elif search.window is not None:
        search.totals.append(len(gaps))
        start = search.window.skip
    elif search.after is not None:
        last = (place for place, gap in enumerate(gaps) if any(each.number == search.after for each in gap))
        start = next(last, -1) + 1
    return [_gap_item(gap) for gap in gaps[start : start + search.limit]]


def _grouped(questions: Sequence[OpenQuestion], by_meaning: Mapping[str, str]) -> list[list[OpenQuestion]]:
    """Questions that the tutor has not grouped join the first group with similar words."""
    groups: dict[str, list[OpenQuestion]] = defaultdict(list)
    wordings = {text: Wording.of(text) for text in by_meaning.values()}
    for question in questions:
        typical, own = by_meaning.get(question.text), Wording.of(question.text)
        if typical is None or own.names_other_assignments(wordings[typical]):
            alike = (
                text for text, its in wordings.items() if own.is_mostly_in(its) and its.is_mostly_in(own)
            )
            typical = next(alike, question.text)
            wordings.setdefault(typical, own)
        groups[typical].append(question)
    return [_in_order(group, typical) for typical, group in groups.items()]


def _in_order(group: Sequence[OpenQuestion], typical: str) -> list[OpenQuestion]:
    """Puts the question first that is best for the FAQ: a public and typical one."""
    return sorted(group, key=lambda each: (each.private, each.text != typical))


def _gap_item(gap: Sequence[OpenQuestion]) -> lms.Item:
    data = lms.Gap(
        query_ids=[ids.QUERY.id(each.number) for each in gap],
        examples=[
            lms.GapQuestion(query_id=ids.QUERY.id(each.number), text=each.text, private=each.private)
            for each in gap[:EXAMPLES_MAX]
        ],
        rated_wrong=sum(each.rated_wrong for each in gap),
    )
    return lms.Item(id=data.query_ids[0], gap=data)


def dismiss(data: lms.NewResolution, context: ApplyContext) -> lms.PostResponse:
    """Removes questions from the gaps. Those that wait for an instructor stay in the inbox."""
    if not context.author.is_staff:
        raise lms_error("WRONG_ROLE", roles="instructor", action="dismiss_gap")
    if data.query_id:
        raise invalid_field("query_id", "NOT_WITH_DISMISSED")
    numbers = [each.number for each in named_questions("dismissed_ids", data.dismissed_ids)]
    DismissedGap.delete().where(among(DismissedGap.thread, numbers)).execute()
    insert_rows([DismissedGap.thread], [(number,) for number in numbers])
    context.detail = ", ".join(map(ids.QUERY.id, numbers))
    return context.accepted()


def named_questions(field: str, query_ids: Sequence[str]) -> list[Thread]:
    """Returns each question once, ordered by number. Raises LmsError INVALID_FIELD, NO_SUCH_ITEM."""
    if len(query_ids) > QUESTIONS_MAX:
        raise invalid_field(field, "TOO_MANY", max=QUESTIONS_MAX, sent=len(query_ids))
    numbers = [ids.QUERY.number(each) for each in query_ids]
    readable = (Thread.past_term != NO_TERM) & is_shared()
    rows = list(Thread.select().where(Thread.number.in_(numbers) & readable).order_by(Thread.number))
    known = {row.number for row in rows}
    for id_, number in zip(query_ids, numbers, strict=True):
        if number not in known:
            raise ids.QUERY.unknown(id_)
    return rows
