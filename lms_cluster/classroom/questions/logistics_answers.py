"""Answers questions about due dates, points and office hours from assignments and announcements, by rules:
these are exact, and work without the tutor.

The recorded answer holds for everybody. It is recomputed whenever it is read, with the reader's own extension
and attempts.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import chain, islice, product

from documents.language.names import Form, Item
from documents.language.names_nouns import NOUNS
from documents.student_copy import student_text
from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignment_versions import rubrics_of
from lms_cluster.classroom.deadline_minutes import last_ms
from lms_cluster.classroom.deadlines.due_dates import DueDates, Extensions
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.questions.logistics_facts import AssignmentFacts
from lms_cluster.classroom.questions.logistics_questions import (
    AssignmentQuestion,
    Fact,
    named_in,
    parse_question,
)
from lms_cluster.classroom.questions.logistics_statements import (
    ASKS_WHEN,
    ASKS_WHERE,
    SMALL_TALK,
    Quote,
    Statement,
    beginning,
    find_announced,
    sentences,
)
from lms_cluster.classroom.questions.tutoring import LOGISTICS_MODEL, logistics_faq, tutor_policy
from lms_cluster.classroom.questions.visibility import is_quotable_to
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.times import written
from lms_cluster.errors import translatable
from protos import lms_pb2 as lms
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.course import Announcement
from storage.state.models.faq import KnownAnswer
from storage.state.models.quizzes import Quiz
from storage.state.models.sections import is_for_class
from storage.state.models.submissions import Submission
from storage.state.models.threads import Thread
from storage.state.search import is_in_materials
from storage.state.sets import values

NEXT_MAX = 5
"""An answer lists at most so many assignments if the question names none, or only their kind."""
STATEMENTS_MAX = 100
"""The newest announcements and FAQ answers that are searched."""
CHANGES_MAX = 2
WHOLE_ANSWER_MAX = 500
"""Longer FAQ answers are cut at the end of a sentence."""

_CHANGES = re.compile(
    r"\b(?:moved?|moves|extend\w*|postpone\w*|chang\w*|instead|new|now|later|correct\w*|wrong|not"
    r"|verschoben|verlängert|geändert|neue\w?|jetzt|statt|nicht)\b",
    re.IGNORECASE,
)


class LogisticsAnswers:
    """Answers for one student, or for everybody. Valid within one snapshot."""

    def __init__(
        self, now_ms: int, principal: Principal | None = None, past_term: int = 0, asker: str = ""
    ) -> None:
        """Without a `principal`, the answers have the dates of the class, and quote what `asker` may read."""
        self._now_ms = now_ms
        self._asker = principal.username if principal else asker
        # A student who has left never gets the dates and announcements of the current term.
        self._past_term = past_term or (principal.left_term if principal else 0)
        self._student = principal.username if principal and principal.role == lms.ROLE_STUDENT else None

    def answer(self, question: str, query_id: str = "") -> lms.Answer | None:
        """Returns None if the question is about something else or has no answer here. The FAQ entry of the
        question itself, `query_id`, is not used."""
        asked = parse_question(question, self._candidates, is_in_materials) or self._exam_date(question)
        if asked is not None and asked.form is Form.NEAREST and asked.only_next and Fact.OPEN in asked.facts:
            unopened = [
                item for item, each in zip(self._candidates, self._facts, strict=True) if not each.has_opened
            ]
            to_open = parse_question(question, unopened, is_in_materials)
            asked = to_open if to_open is not None and to_open.assignments else asked
        statements = [each for each in self._statements if each.id != query_id]
        found = [] if asked is None else self._assignments_meant(asked)
        if asked is None or not found:
            from_statements = _answer([_citation(quote) for quote in find_announced(question, statements)])
            if from_statements is not None or asked is None:
                return from_statements
            # The syllabus may have work that is not handed in here.
            is_in_syllabus = any(is_in_materials([name]) for name in asked.names)
            return None if is_in_syllabus else self._nothing_found(asked)
        has_rule = any(each.is_set(fact) for each, fact in product(found, asked.facts))
        is_known = asked.form is Form.ID or has_rule
        if not is_known and any(map(is_in_materials, product(asked.names, asked.fact_words))):
            return None
        given = [
            lms.Citation(
                material_id=each.id,
                material_title=each.assignment.title,
                heading=each.assignment.title,
                quote=each.text(asked.facts),
                facts=each.sentences(asked.facts),
            )
            for each in found
        ]
        asked = replace(asked, assignments=tuple(each.id for each in found))
        changes = (_citation(quote) for each in statements for quote in self._announced_changes(asked, each))
        is_exam = any(each.assignment.on_paper for each in found)
        announced = map(_citation, find_announced(question, statements) if is_exam else ())
        return _answer([*given, *islice(chain(changes, announced), CHANGES_MAX)])

    def refresh(self, item: lms.Item, question: str) -> None:
        """Recomputes a logistics answer from the `question` as the tutor read it. One that found no
        assignment keeps its text."""
        for answer in item.query.answers:
            if answer.model != LOGISTICS_MODEL or answer.hint:
                continue
            if answer.abstained:
                asked = parse_question(question, self._candidates, is_in_materials)
                nothing = None if asked is None else self._nothing_found(asked)
                if nothing is not None and nothing.text == answer.text:
                    answer.no_assignment.CopyFrom(nothing.no_assignment)
            elif (current := self.answer(question, item.id)) is not None:
                del answer.citations[:]
                answer.outdated = lms.OUTDATED_UNSPECIFIED
                answer.MergeFrom(current)

    def _exam_date(self, question: str) -> AssignmentQuestion | None:
        """Parses "When is the midterm?" if that is an exam on paper. Its date is no deadline."""
        asked = question.lower()
        if not ASKS_WHEN.search(asked) or ASKS_WHERE.search(asked):
            return None
        names, others = named_in(question, self._candidates, lambda word: word in SMALL_TALK or word in NOUNS)
        named = tuple(id_ for each in names for id_ in each.ids)
        exams = tuple(each.id for each in self._candidates if each.on_paper and each.id in named)
        if not exams or others:
            return None
        return AssignmentQuestion((Fact.DUE,), named, form=names[0].form)

    def _assignments_meant(self, asked: AssignmentQuestion) -> list[AssignmentFacts]:
        """The named assignments, or those that are due next, or those that will open."""
        named = [each for each in self._facts if each.id in (asked.assignments or ())]
        if asked.assignments is not None:
            if asked.form is not Form.ID and len(named) < len(set(asked.assignments)):
                return []  # the name may mean a withdrawn one
            if asked.form is not Form.KIND or len(named) <= NEXT_MAX:
                return named
        ahead = [each for each in named or self._facts if not each.dates.is_late(self._now_ms)]
        ahead = ahead or named[-NEXT_MAX:]
        to_open = asked.only_next and Fact.OPEN in asked.facts
        found = [each for each in ahead if each.has_opened != to_open] or ahead
        return sorted(found, key=lambda each: each.dates.due_ms)[: 1 if asked.only_next else NEXT_MAX]

    def _nothing_found(self, asked: AssignmentQuestion) -> lms.Answer | None:
        """Says that no assignment fits. Returns None if the course has none at all: the materials may have
        the dates."""
        if asked.assignments and asked.form is Form.ID:
            text = translatable("NO_SUCH_ASSIGNMENT", assignment=asked.assignments[0])
        elif not self._facts or asked.assignments:
            return None
        else:
            text = translatable("NOTHING_DUE" if asked.assignments is None else "NO_ASSIGNMENT_FITS")
        return lms.Answer(
            text=text.english, by_tutor=True, model=LOGISTICS_MODEL, abstained=True, no_assignment=text
        )

    def _announced_changes(self, asked: AssignmentQuestion, statement: Statement) -> Iterator[Quote]:
        """Yields the parts of the statement that change or correct the facts in the question."""
        if statement.question:
            if self._is_about(asked, statement.question):
                yield beginning(statement, WHOLE_ANSWER_MAX)
            return
        for quote in sentences(statement):
            if _CHANGES.search(quote.text) and self._is_about(asked, quote.text):
                yield quote

    def _is_about(self, asked: AssignmentQuestion, text: str) -> bool:
        stated = parse_question(text, self._candidates, lambda words: False)
        # "The next quiz" was another one when the statement was made.
        if stated is None or stated.form is Form.NEAREST:
            return False
        if set(stated.assignments or ()).isdisjoint(asked.assignments or ()):
            return False
        return not set(stated.facts).isdisjoint(asked.facts)

    @cached_property
    def _facts(self) -> list[AssignmentFacts]:
        given = Assignment.select().where(
            Assignment.withdrawn_ms.is_null() & (Assignment.past_term == self._past_term) & IS_PUBLISHED
        )
        rows = list(given.order_by(Assignment.number))
        numbers = [row.number for row in rows]
        rubrics = rubrics_of(numbers)
        dates = {row.number: DueDates(row.due_ms, row.cutoff_ms) for row in rows}
        attempts: Counter[int] | None = None
        if self._student is not None:
            extensions = Extensions(numbers, self._student)
            dates = {row.number: extensions.dates(row, self._student) for row in rows}
            handed_in = Submission.select(Submission.assignment)
            handed_in = handed_in.where((Submission.student == self._student) & (Submission.attempt > 0))
            attempts = Counter(values(handed_in))
        late_days = load_late_days(self._past_term, [] if self._student is None else [self._student])
        return [
            AssignmentFacts(
                row,
                rubrics.get(row.number, ()),
                self._now_ms,
                dates[row.number],
                None if attempts is None else attempts[row.number],
                late_days,
                self._student,
            )
            for row in rows
        ]

    @cached_property
    def _candidates(self) -> list[Item]:
        quizzes = {row.assignment_id for row in Quiz.select(Quiz.assignment)}
        return [
            Item(
                each.id,
                each.assignment.title,
                each.assignment.number in quizzes,
                (last_ms(each.dates.due_ms) - self._now_ms) / 1000,
                each.assignment.on_paper,
                student_text(each.assignment.instructions) if each.has_opened else "",
            )
            for each in self._facts
        ]

    @cached_property
    def _statements(self) -> list[Statement]:
        """Announcements and FAQ answers of the term, newest first."""
        announcements = Announcement.select().where(
            (Announcement.past_term == self._past_term) & is_for_class()
        )
        announcements = announcements.order_by(Announcement.number.desc()).limit(STATEMENTS_MAX)
        known = KnownAnswer.select().join(Thread).where(Thread.past_term == self._past_term)
        known = known.where(
            KnownAnswer.thread.not_in(logistics_faq()), is_quotable_to(self._asker, self._now_ms)
        )
        statements = [
            Statement(ids.ANNOUNCEMENT.id(row.number), row.text, row.announced_ms) for row in announcements
        ]
        statements += [
            Statement(ids.QUERY.id(row.thread_id), row.answer, row.known_ms, row.question)
            for row in known.order_by(KnownAnswer.known_ms.desc()).limit(STATEMENTS_MAX)
        ]
        return sorted(statements, key=lambda each: each.made_ms, reverse=True)


def answer_logistics(
    question: str, now_ms: int, reader: Principal | None = None, asker: str = ""
) -> lms.Answer | None:
    """The answer for the reader, or else for everybody, as far as the tutor's policy allows."""
    answer = LogisticsAnswers(now_ms, reader, asker=asker).answer(question)
    return _as_hint(answer) if answer is not None and tutor_policy() == lms.TUTOR_POLICY_HINT else answer


def _as_hint(answer: lms.Answer) -> lms.Answer:
    """Names the source without quoting it."""
    if answer.abstained:
        return answer
    cited = {each.material_id: each for each in answer.citations}
    named = [f"“{each.heading}” ({id_})" if each.heading else id_ for id_, each in cited.items()]
    return lms.Answer(
        text=f"This is answered in {'; '.join(named)}.",
        by_tutor=True,
        citations=[
            lms.Citation(
                material_id=id_, material_title=each.material_title, place=each.place, heading=each.heading
            )
            for id_, each in cited.items()
        ],
        model=LOGISTICS_MODEL,
        hint=True,
    )


def _citation(quote: Quote) -> lms.Citation:
    """The citation of an announcement has its time, since it may say "tomorrow"."""
    statement = quote.statement
    return lms.Citation(
        material_id=statement.id,
        place="" if statement.question else written(statement.made_ms),
        heading=statement.question,
        quote=quote.text,
        start=quote.start,
        end=quote.end,
    )


def _answer(citations: Sequence[lms.Citation]) -> lms.Answer | None:
    """Joins the quotes into an answer, each once. Returns None if there are none."""
    cited: dict[str, lms.Citation] = {}
    for each in citations:
        cited.setdefault(each.quote, each)
    if not cited:
        return None
    return lms.Answer(text="\n".join(cited), by_tutor=True, citations=cited.values(), model=LOGISTICS_MODEL)
