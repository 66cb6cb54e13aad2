"""The tutor's policy, the questions that wait for the tutor, and the passages it may quote."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import islice
from operator import itemgetter
from typing import Any

from peewee import JOIN, Expression, ModelSelect, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.deadline_minutes import first_ms
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import declare_event
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning, indexed_key
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import ADMINISTRATOR, INSTRUCTOR, READERS
from lms_cluster.classroom.questions.model_server import model_server_for
from lms_cluster.classroom.questions.visibility import is_quotable_to
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.times import timestamp, written
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.tutor_index import QUESTIONS_MAX, abridged
from protos.tutor_pb2 import Passage
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import Assignment, AssignmentFile, Extension
from storage.state.models.course import Announcement
from storage.state.models.faq import IS_ENTRYS_POST, KnownAnswer
from storage.state.models.materials import Material
from storage.state.models.sections import SectionDue, is_for_class
from storage.state.models.threads import (
    IS_ANSWER,
    IS_BY_TUTOR,
    IS_STUDENT_REPLY,
    Post,
    Thread,
    has_post,
    of_question,
)
from storage.state.models.tutor import StudyRequest, TutorAnswer, Tutoring, TutorTurn
from storage.state.search import (
    PassageMatch,
    Wording,
    first_passages,
    is_similar,
    numbered_passages,
    search_known_answers,
    search_passages,
    split_passages,
)
from storage.state.sets import values

POLICIES = {lms.TUTOR_POLICY_QUOTE: "quote", lms.TUTOR_POLICY_HINT: "hint", lms.TUTOR_POLICY_OFF: "off"}
SWITCHES = {"code_check_off": "code", "protection_off": "protect", "reuses_questions": "reuse"}
"""Each is a field of NewTutoring, of the item and of the table, with its name in the audit log."""
PASSAGES_BY_WORDS = 20
PASSAGES_BY_MEANING = 12
SURROUNDED = 2
"""So many of the best passages of each search are sent with their neighbours."""
NEIGHBOURS_MAX = 14
UNRELATED_PASSAGES = 3
"""Passages to send if none matches the question."""
KNOWN_ANSWERS_MAX = 2
"""The tutor gets so many entries of the FAQ by their words, and as many by their meaning."""
KNOWN_ANSWERS_TITLE = "FAQ"
ANNOUNCEMENTS_MAX = 2
ANNOUNCEMENTS_SEARCHED = 100
LOGISTICS_MODEL = "classroom"
"""The `model` of answers about logistics."""
TUTORING_ID = "tutor"
"""The id of the only item."""


_policy = CompiledSelect(Tutoring.select(Tutoring.policy))

declare_event(lms.EVENT_KIND_TUTOR_OFF, of=lms.KIND_QUERY, mail=None)


def tutor_policy() -> lms.TutorPolicy.ValueType:
    (policy,) = _policy.first() or (lms.TUTOR_POLICY_QUOTE,)
    return lms.TutorPolicy.ValueType(policy)


def unquotable_materials(now_ms: int) -> list[int]:
    """The numbers of withdrawn materials, and of those whose file is marked as unquotable in any upload, or
    belongs to an assignment that is still open for somebody."""
    return [number for (number,) in _unquotable().tuples(*3 * [first_ms(now_ms)])]


def before_last_deadline() -> Expression:
    """A condition on Assignment: somebody still has time for it. Its three parameters are `first_ms(now)`."""
    ends_ms = fn.COALESCE(Assignment.cutoff_ms, Assignment.due_ms)
    extended = Extension.select(Extension.assignment).where(Extension.due_ms >= PARAMETER)
    section_ends_ms = fn.COALESCE(SectionDue.cutoff_ms, SectionDue.due_ms)
    for_section = SectionDue.select(SectionDue.assignment).where(section_ends_ms >= PARAMETER)
    for_class: Expression = ends_ms >= PARAMETER
    return for_class | Assignment.number.in_(extended) | Assignment.number.in_(for_section)


@cache
def _unquotable() -> CompiledSelect[Material]:
    """Each parameter is `first_ms(now)`."""
    given_out = AssignmentFile.select(AssignmentFile.file).join(Assignment).where(before_last_deadline())
    marked = Material.select(Material.file).where(Material.unquotable)
    unquotable = Material.withdrawn | Material.file.in_(given_out) | Material.file.in_(marked)
    return CompiledSelect(Material.select(Material.number).where(unquotable))


@command(
    "set_tutoring",
    posted="tutoring",
    roles=INSTRUCTOR | ADMINISTRATOR,
    action="set the tutor's policy",
    label="the tutor's policy is changed",
    has_effects=False,
)
def set_tutoring(data: lms.NewTutoring, context: ApplyContext) -> lms.PostResponse:
    """While the tutor is off, its questions stay pending. Their askers are notified once."""
    switched = {field.name: value for field, value in data.ListFields() if field.name in SWITCHES}
    policy = tutor_policy() if switched and not data.policy else data.policy
    if policy not in POLICIES:
        raise invalid_field("policy", "UNKNOWN_TUTOR_POLICY")
    turned_off = data.policy == lms.TUTOR_POLICY_OFF and tutor_policy() != lms.TUTOR_POLICY_OFF
    switches = _switches(Tutoring.get_or_none()) | switched
    Tutoring.delete().execute()
    row = Tutoring.create(
        id=1, policy=policy, author=context.author.username, set_ms=context.now_ms, **switches
    )
    if turned_off:
        waiting = Thread.select().where(_pending() & ~handed_over()).order_by(Thread.number)
        events = [(ids.QUERY.id(thread.number), thread.asker_id) for thread in waiting]
        context.notify_each(lms.EVENT_KIND_TUTOR_OFF, events)
    changes = [
        f"{SWITCHES[switch]}={'off' if value == switch.endswith('_off') else 'on'}"
        for switch, value in switched.items()
    ]
    context.detail = " ".join([POLICIES[policy], *changes])
    return context.accepted(_tutoring_item(row))


def _read_settings(names: Sequence[str]) -> Mapping[str, Any]:
    settings = _tutoring_item(Tutoring.get_or_none()).tutoring
    return {name: getattr(settings, name) for name in names}


def _restore_settings(earlier: Mapping[str, Any], context: ApplyContext) -> None:
    set_tutoring(lms.NewTutoring(**earlier), context)


SETTINGS = Restorable("tutoring", _read_settings, _restore_settings, lambda _: [Effect("RESTORES_TUTORING")])


@reverse_of("set_tutoring")
def _set_tutoring_values(data: lms.NewTutoring, context: ApplyContext) -> Iterator[Keys]:
    yield SETTINGS.at(["policy", *SWITCHES])


def _switches(row: Tutoring | None) -> dict[str, Any]:
    return {} if row is None else {switch: getattr(row, switch) for switch in SWITCHES}


@collection(lms.KIND_TUTORING, noun="tutoring", see_all=READERS)
def find_tutoring(search: Search) -> list[lms.Item]:
    item = _tutoring_item(Tutoring.get_or_none())
    if server := model_server_for(search.principal):
        item.tutoring.model_server.CopyFrom(server)
    if quiz := quiz_without_help(search.principal.username, search.now_ms):
        item.tutoring.CopyFrom(lms.Tutoring(policy=lms.TUTOR_POLICY_OFF, code_check_off=True, paused_by=quiz))
    return [item] if search.includes(TUTORING_ID) else []


@dataclass(frozen=True, slots=True)
class PendingQuery:
    query_id: str
    text: str
    """With corrected spelling."""
    asked_ms: int
    delay_reported: bool
    """Whether the asker needs no notice of a delay: they have got one, or have asked the instructors."""
    asker: str
    study: int = 0
    """lms.Study."""


def pending_tutor_queries() -> list[PendingQuery]:
    """Unanswered questions to the tutor, oldest first; none while it is off. Includes questions that were
    handed to instructors, since the tutor's answer helps them."""
    if tutor_policy() == lms.TUTOR_POLICY_OFF:
        return []
    return [
        PendingQuery(ids.QUERY.id(number), text, asked_ms, bool(no_report), asker, study)
        for number, text, asked_ms, no_report, asker, study in _pending_queries().tuples()
    ]


@cache
def _pending_queries() -> CompiledSelect[Thread]:
    no_report = TutorTurn.delay_reported | handed_over()
    text = fn.COALESCE(fn.NULLIF(TutorTurn.corrected, ""), of_question(Post.text))
    pending = Thread.select(
        Thread.number,
        text,
        of_question(Post.posted_ms),
        no_report,
        Thread.asker,
        fn.COALESCE(StudyRequest.study, 0),
    )
    pending = pending.left_outer_join(TutorTurn).switch().left_outer_join(StudyRequest)
    return CompiledSelect(pending.where(_pending()).order_by(Thread.number))


def handed_over() -> Expression:
    """A condition on Thread: handed to the instructors."""
    return has_post(IS_STUDENT_REPLY)


def count_pending_tutor_queries() -> int:
    ((count,),) = _pending_count.tuples()
    return int(count)


def ahead_of(thread: Thread) -> int:
    """The number of earlier questions that wait for the tutor; 0 if this one does not."""
    if not Thread.select().where(_pending() & (Thread.number == thread.number)).exists():
        return 0
    return int(Thread.select().where(_pending() & (Thread.number < thread.number)).count())


def _pending() -> Expression:
    unanswered = (Thread.recipient == lms.RECIPIENT_TUTOR) & (Thread.answered == 0) & (Thread.resolved == 0)
    unanswered &= Thread.past_term == 0
    return unanswered & ~has_post(IS_ANSWER)


def passages_for(
    question: str, now_ms: int, meaning: Meaning = WORDS_ALONE, asker: str = ""
) -> list[Passage]:
    """Passages for the tutor: FAQ, announcements, then materials by words and by meaning, each best first.
    The tutor may quote them to everybody, so there are none of private questions, assignments and unquotable
    materials. If nothing matches, a few passages show the language of the course."""
    unquotable = unquotable_materials(now_ms)
    matches = search_passages(question, PASSAGES_BY_WORDS, without=unquotable)
    by_words = {found.number for found in matches}
    meant = passages_meant(meaning, unquotable)
    best_matches = [*matches[:SURROUNDED], *meant[:SURROUNDED]]
    matches += [found for found in meant if found.number not in by_words]
    matches += _neighbours(matches, best_matches, unquotable)
    matches = matches or first_passages(UNRELATED_PASSAGES, without=unquotable)
    # Scores of different indexes are not comparable, so instructors' answers get the best score.
    best = max((found.score for found in matches), default=1.0)
    from_faq = _quotable_to(asker, _faq_passages(question, best, meaning), now_ms)
    return [*from_faq, *_announcement_passages(question, best, meaning), *map(material_passage, matches)]


def _quotable_to(asker: str, from_faq: Sequence[Passage], now_ms: int) -> list[Passage]:
    if not from_faq:
        return []
    numbers = [ids.QUERY.number(each.material_id) for each in from_faq]
    entries = KnownAnswer.select(KnownAnswer.thread).where(KnownAnswer.thread.in_(numbers))
    quotable = set(values(entries.where(is_quotable_to(asker, now_ms))))
    return [each for number, each in zip(numbers, from_faq, strict=True) if number in quotable]


def _neighbours(
    matches: Sequence[PassageMatch], best: Sequence[PassageMatch], without: Sequence[int]
) -> list[PassageMatch]:
    """The passages around the best matches, where an argument goes on or has its example, and those after an
    introduction or a heading, which is never quoted alone."""
    known = {each.number for each in matches}
    introducing = [
        each for each in matches if each.text.endswith((":", "：")) or each.heading.endswith(each.text)
    ]
    materials = {
        each.number + distance: each.material
        for distance, some in ((1, best), (1, introducing), (-1, best), (2, best))
        for each in some
    }
    missing = [number for number in materials if number not in known][:NEIGHBOURS_MAX]
    return [each for each in numbered_passages(missing, without) if each.material == materials[each.number]]


def material_passage(found: PassageMatch) -> Passage:
    return Passage(
        material_id=ids.MATERIAL.id(found.material),
        material_title=found.material_title,
        place=found.place,
        heading=found.heading,
        text=found.text,
        score=found.score,
        offset=found.offset,
    )


def passages_meant(meaning: Meaning, without: Sequence[int]) -> list[PassageMatch]:
    """The passages that were found by meaning, if they still have the same text."""
    found = numbered_passages(list(meaning.passages), without)
    return [each for each in found if indexed_key(each.heading, each.text) == meaning.passages[each.number]]


def _faq_passages(question: str, score: float, meaning: Meaning) -> list[Passage]:
    out_of_date = {number for (number,) in _logistics_faq.tuples()}
    by_words = {
        row.thread_id: row
        for row in search_known_answers(question, KNOWN_ANSWERS_MAX)
        if row.thread_id not in out_of_date and is_similar(question, row.question)
    }
    by_meaning = faq_meant(question, meaning, quotable_faq())[:KNOWN_ANSWERS_MAX]
    return [
        Passage(
            material_id=ids.QUERY.id(row.thread_id),
            material_title=KNOWN_ANSWERS_TITLE,
            heading=abridged(row.question),
            text=row.answer,
            score=score if row.thread_id in by_words else 0.0,
            endorsed=True,
        )
        for row in ({row.thread_id: row for row in by_meaning} | by_words).values()
    ]


def faq_meant(question: str, meaning: Meaning, entries: Iterable[KnownAnswer]) -> list[KnownAnswer]:
    """Returns the entries that ask nearly the same, then those that are related."""
    if not (meaning.questions or meaning.statements):
        return []
    ranks = {each: rank for rank, each in enumerate((*meaning.questions, *meaning.statements))}
    asked = Wording.of(question)
    found = []
    for row in entries:
        rank = ranks.get(row.question, ranks.get(indexed_key(row.question, row.answer)))
        if rank is not None and not asked.names_other_assignments(Wording.of(row.question)):
            found.append((rank, row))
    return [row for _, row in sorted(found, key=itemgetter(0))]


def newest_faq() -> ModelSelect[KnownAnswer]:
    """Selects the entries that are searched by meaning."""
    return KnownAnswer.select().order_by(KnownAnswer.thread.desc()).limit(QUESTIONS_MAX)


def quotable_faq() -> Iterator[KnownAnswer]:
    """Yields the newest entries of the FAQ, except logistics answers, which may be outdated."""
    yield from _quotable_faq.rows()


def _announcement_passages(question: str, score: float, meaning: Meaning) -> list[Passage]:
    asked, announced = Wording.of(question), list(announced_passages())
    similar = (each for each in announced if asked.is_mostly_in(Wording.of(each[2])))
    by_words = list(islice(similar, ANNOUNCEMENTS_MAX))
    by_key = {indexed_key("", each[2]): each for each in reversed(announced)} if meaning.statements else {}
    by_meaning = [by_key[key] for key in meaning.statements if key in by_key][:ANNOUNCEMENTS_MAX]
    return [
        Passage(
            material_id=ids.ANNOUNCEMENT.id(row.number),
            place=written(row.announced_ms),
            text=text,
            score=score if (row, offset, text) in by_words else 0.0,
            offset=offset,
        )
        for row, offset, text in dict.fromkeys((*by_words, *by_meaning))
    ]


def announced_passages() -> Iterator[tuple[Announcement, int, str]]:
    """The passages of the newest announcements with their offsets, newest first."""
    for row in _newest_announcements.rows():
        for offset, text in split_passages(row.text):
            yield row, offset, text


def logistics_faq() -> ModelSelect[KnownAnswer]:
    """Selects the questions of FAQ entries whose answers are about logistics."""
    # CROSS JOIN makes SQLite begin with the entries, which are far fewer than the tutor's answers.
    entries = KnownAnswer.select(KnownAnswer.thread).join(TutorAnswer, JOIN.CROSS).join(Post, JOIN.CROSS)
    return entries.where(
        TutorAnswer.thread == KnownAnswer.thread,
        TutorAnswer.model == LOGISTICS_MODEL,
        IS_ENTRYS_POST,
        IS_BY_TUTOR,
    )


_pending_count = CompiledSelect(Thread.select(fn.COUNT(Thread.number)).where(_pending()))
_logistics_faq = CompiledSelect(logistics_faq())
_quotable_faq = CompiledSelect(newest_faq().where(KnownAnswer.thread.not_in(logistics_faq())))
_newest_announcements = CompiledSelect(
    Announcement.select()
    .where((Announcement.past_term == 0) & is_for_class())
    .order_by(Announcement.number.desc())
    .limit(ANNOUNCEMENTS_SEARCHED)
)


def _tutoring_item(row: Tutoring | None) -> lms.Item:
    """Without a row, the default policy applies."""
    data = lms.Tutoring(policy=lms.TUTOR_POLICY_QUOTE, **_switches(row))
    if row is not None:
        data.policy = lms.TutorPolicy.ValueType(row.policy)
        data.author = shown_name(row.author)
        data.set_at.CopyFrom(timestamp(row.set_ms))
    return lms.Item(id=TUTORING_ID, tutoring=data)
