"""What a tutor with a model server needs to explain in its own words.

All of it may go into a prompt, so it has only the asker's own messages and the replies that they have got.
"""

from collections.abc import Collection, Sequence
from itertools import accumulate, groupby

from peewee import ModelSelect, fn

from documents.model import DOUBTFUL
from lms_cluster.classroom import ids
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.questions.conversations import (
    PAUSE_MS_MAX,
    previous_turn,
    turns_before,
    turns_until,
)
from lms_cluster.classroom.questions.explained_tasks import open_work, task_in_question
from lms_cluster.classroom.questions.explanation_requests import Notice, is_still_allowed
from lms_cluster.classroom.questions.highlights import marks_of
from lms_cluster.classroom.questions.opened_items import opened_passages
from lms_cluster.classroom.questions.turns import text_for_tutor, turn_of, tutor_answer
from lms_cluster.classroom.questions.tutoring import (
    before_last_deadline,
    material_passage,
    unquotable_materials,
)
from lms_cluster.classroom.questions.visibility import is_about_feedback
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.standing.stored_rules import course_rules
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from protos.tutor_index import QUERY_CHARS_MAX, abridged
from protos.tutor_pb2 import Context, Exchange, Explaining, ExplainRequest, Passage
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.explanations import Explanation
from storage.state.models.syllabus import ExtraLateDays
from storage.state.models.threads import Post, Thread
from storage.state.models.tutor import IS_TUTORS_POST, AnswerCitation, TutorAnswer, Tutoring
from storage.state.search import passages_around, search_passages
from storage.state.sets import among

PASSAGES_MAX = 16
LATEST_TURNS = 3
HIGHLIGHTS_CHARACTERS_MAX = 400
SECTION_REACH, SECTION_CHARACTERS_MAX = 10, 4_500
"""The section leaves room for the rest in a prompt of the default length."""
PASSAGES_BY_WORDS = 5
"""The model gets so many besides the quoted ones, which may have missed the answer."""

_protected_assignments = CompiledSelect(
    Assignment.select(Assignment.number).where(
        Assignment.past_term == 0,
        Assignment.withdrawn_ms.is_null(),
        IS_PUBLISHED,
        Assignment.on_paper == 0,
        Assignment.opens_ms.is_null() | (Assignment.opens_ms <= PARAMETER),
        before_last_deadline(),
        ~fn.EXISTS(Tutoring.select().where(Tutoring.protection_off)),
    )
)
"""Selects the open assignments, unless the instructors allow solutions. The parameters are the time, and
those of `before_last_deadline`."""


def explaining_for(query_id: str, now_ms: int) -> Explaining:
    thread = Thread.get_by_id(ids.QUERY.number(query_id))
    explaining = Explaining(
        message=thread.question.text,
        hints_only=_is_work_open(now_ms),
        with_opened=not is_about_feedback(thread),
    )
    if (previous := previous_turn(thread)) is not None:
        turns = turns_until(previous)
        written = _explanations([each.number for each in turns], now_ms)
        explaining.earlier.extend(
            Exchange(message=each.question.text, explanation=written.get(each.number, "")) for each in turns
        )
    return explaining


def explain_request(row: Explanation, now_ms: int) -> ExplainRequest | None:
    """The request for an explanation of the tutor's answer; None if that is no longer allowed."""
    if not is_still_allowed(row, now_ms):
        return None
    thread, unquotable = row.thread, unquotable_materials(now_ms)
    earlier = _latest_turns(thread, row.notice)
    numbers = [each.number for each in earlier]
    outdated = Post.select(Post.thread).where(among(Post.thread, numbers), Post.outdated != 0)
    usable = Explanation.select().where(
        among(Explanation.thread, numbers),
        Explanation.thread.not_in(outdated),
        Explanation.thread.not_in(_with_unquotable_source(numbers, now_ms)),
    )
    texts = {each.thread_id: each.text for each in usable}
    turns, protected = [thread, *reversed(earlier)], _open_assignments(now_ms)
    explaining = Explaining(
        message=abridged(thread.question.text),
        hints_only=bool(protected),
        open_work=open_work(thread, protected, now_ms),
        task=task_in_question(turns, now_ms),
    )
    for each in earlier:
        explaining.earlier.add(
            message=abridged(each.question.text),
            explanation=texts.get(each.number, ""),
            quoted=_highlights(each, unquotable),
        )
    passages = _passages_to_explain(turns, now_ms)
    return ExplainRequest(server_id=row.server_id, explaining=explaining, context=Context(passages=passages))


def _latest_turns(thread: Thread, notice: int) -> list[Thread]:
    """The asker's last messages to the tutor, oldest first, after the one that began the conversation. The
    tutor's guess that a message begins a new subject is too often wrong to withhold them. But a request
    from before or during an upgrade has the student's agreement only for its conversation."""
    latest = (
        Thread.select()
        .where(Thread.asker == thread.asker_id, Thread.number < thread.number, Thread.past_term == 0)
        .where(Thread.recipient == lms.RECIPIENT_TUTOR)
        .order_by(Thread.number.desc())
        .limit(LATEST_TURNS)
    )
    since_ms = thread.question.posted_ms - PAUSE_MS_MAX
    recent = [
        each for each in latest if notice >= Notice.LATEST_TURNS and each.question.posted_ms >= since_ms
    ]
    linked = turns_before(thread) if turn_of(thread).conversation else []
    turns = {each.number: each for each in (*linked, *recent) if not is_about_feedback(each)}
    kept = {*(each.number for each in linked[:1]), *sorted(turns)[-LATEST_TURNS:]}
    return [turns[number] for number in sorted(kept & turns.keys())]


def _current_citations(turn: Thread) -> list[AnswerCitation]:
    if (answer := tutor_answer(turn)) is None or answer.post.outdated:
        return []
    return list(AnswerCitation.select().where(AnswerCitation.thread == turn).order_by(AnswerCitation.place))


def _highlights(turn: Thread, unquotable: Collection[int]) -> str:
    """The best parts of the turn's quotes from materials that the tutor may still quote."""
    parts = [
        part
        for each in _current_citations(turn)
        if (material := ids.MATERIAL.number(each.material_id)) and material not in unquotable
        for part in [each.quote[mark.start : mark.end] for mark in marks_of(each)] or [each.quote]
    ]
    return " … ".join(each for each in parts if each and DOUBTFUL not in each)[:HIGHLIGHTS_CHARACTERS_MAX]


def _passages_to_explain(turns: Sequence[Thread], now_ms: int) -> list[Passage]:
    """Returns the section of the best quote, the passages that these turns have quoted, then related ones.
    `turns` begins with the latest. Materials and assignments are read again, because the tutor may no longer
    quote them."""
    unquotable, latest = unquotable_materials(now_ms), turns[0]
    opened = opened_passages(ids.QUERY.id(latest.number), now_ms, ())
    citations = [each for turn in turns for each in _current_citations(turn)][:PASSAGES_MAX]
    quoted, around = list[Passage](), list[Passage]()
    for cited in citations:
        if material := ids.MATERIAL.number(cited.material_id):
            near = [*map(material_passage, passages_around(material, cited.quote_start, 1, 2, unquotable))]
        elif ids.ANNOUNCEMENT.number(cited.material_id):
            near = [Passage(material_id=cited.material_id, text=cited.quote, offset=cited.quote_start)]
        else:
            near = [each for each in opened if each.material_id == cited.material_id]
        quoted += [
            each for each in near if cited.quote_start - len(each.text) < each.offset < cited.quote_end
        ]
        around += near
    found = _found_by_words(latest, unquotable)
    # A title or a question has the words, and the following slides have the answer.
    following = [
        material_passage(each)
        for hit in found
        for each in passages_around(ids.MATERIAL.number(hit.material_id) or 0, hit.offset, 0, 2, unquotable)
    ]
    own = sum(each.thread_id == latest.number for each in citations)
    section = _section_of(citations[0], unquotable) if citations else []
    unique = {
        (each.material_id, each.offset): each
        for each in (*quoted[:own], *found[:1], *quoted, *found, *following, *around)
    }
    for each in section:
        unique.pop((each.material_id, each.offset), None)
    if section:
        section[0].text = "\n\n".join(each.text for each in section)
    return [*section[:1], *unique.values()][:PASSAGES_MAX]


def _found_by_words(turn: Thread, unquotable: Sequence[int]) -> list[Passage]:
    """One passage for each heading, since a deck can repeat its agenda before every part."""
    best: dict[tuple[str, object], Passage] = {}
    for each in map(
        material_passage, search_passages(abridged(text_for_tutor(turn)), PASSAGES_MAX, unquotable)
    ):
        best.setdefault((each.material_id, each.heading or each.offset), each)
    return list(best.values())[:PASSAGES_BY_WORDS]


def _section_of(cited: AnswerCitation, unquotable: Sequence[int]) -> list[Passage]:
    """The passages below the quote's heading, in order. Of a long section, those closest to the quote."""
    if (material := ids.MATERIAL.number(cited.material_id)) is None:
        return []
    near = passages_around(material, cited.quote_start, SECTION_REACH, SECTION_REACH, unquotable)
    runs = (list(run) for _, run in groupby(near, lambda each: each.heading))
    section = [each for each in runs if each[0].offset <= cited.quote_start][-1:]
    ordered = [each for run in section for each in run]
    ordered.sort(
        key=lambda each: max(
            each.offset - cited.quote_start, cited.quote_start - each.offset - len(each.text)
        )
    )
    sizes = accumulate(len(each.text) for each in ordered)
    kept = [each for each, size in zip(ordered, sizes, strict=True) if size <= SECTION_CHARACTERS_MAX]
    return [material_passage(each) for each in sorted(kept, key=lambda each: each.offset)]


def _with_unquotable_source(threads: Collection[int], now_ms: int) -> ModelSelect[AnswerCitation]:
    unquotable = map(ids.MATERIAL.id, unquotable_materials(now_ms))
    return AnswerCitation.select(AnswerCitation.thread).where(
        among(AnswerCitation.thread, threads), among(AnswerCitation.material_id, unquotable)
    )


def _is_work_open(now_ms: int) -> bool:
    """Every question asks this, so it reads the late days only if they decide."""
    return bool(_open_since(now_ms, 0) or _open_assignments(now_ms))


def _open_since(now_ms: int, days: int) -> set[int]:
    ends_ms = first_ms(now_ms - days * DAY_MS)
    return {number for (number,) in _protected_assignments.tuples(now_ms, *3 * [ends_ms])}


def _open_assignments(now_ms: int) -> set[int]:
    """Without a cut-off, an assignment stays open for as many free late days as anybody may spend on it."""
    if not (days := course_rules(0).late_days.days):
        return _open_since(now_ms, 0)
    days += ExtraLateDays.select(fn.MAX(ExtraLateDays.days)).where(ExtraLateDays.past_term == 0).scalar() or 0
    late_days = load_late_days(0, ())
    recent = Assignment.select().where(
        among(Assignment.number, _open_since(now_ms, days)), Assignment.cutoff_ms.is_null()
    )
    return _open_since(now_ms, 0) | {
        each.number
        for each in recent
        if (limit := late_days.limit(each)) is None or each.number in _open_since(now_ms, limit)
    }


def _explanations(threads: Collection[int], now_ms: int) -> dict[int, str]:
    """Returns the explanations that a model has written, by question number. Leaves out those with a source
    that the tutor may no longer use."""
    written = (
        Post.select()
        .join(TutorAnswer, on=IS_TUTORS_POST)
        .where(
            among(Post.thread, threads),
            TutorAnswer.generated & ~TutorAnswer.abstained,
            Post.outdated == 0,
            Post.thread.not_in(_with_unquotable_source(threads, now_ms)),
        )
    )
    return {each.thread_id: each.text[:QUERY_CHARS_MAX] for each in written}
