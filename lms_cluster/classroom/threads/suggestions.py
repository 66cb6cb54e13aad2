"""What somebody sees before they post: similar threads, and the tutor's passage.

Only questions that the whole class reads are compared, also for staff.
"""

from typing import Any, Final

from peewee import JOIN

from lms_cluster.classroom.context import Search
from lms_cluster.classroom.meaning import WORDS_ALONE
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.questions.outdated_answers import require_current
from lms_cluster.classroom.questions.tutoring import tutor_policy
from lms_cluster.classroom.questions.visibility import is_public, reads_entry, reads_thread
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.tutor_index import RELATED_QUESTIONS_MAX
from storage.state.models.faq import KnownAnswer, KnownAnswerIndex
from storage.state.models.forum import ThreadIndex
from storage.state.models.threads import Post, Thread, of_question
from storage.state.search import SIMILAR_WORDS, Wording, match_any, terms_in_any_script
from storage.state.sets import among, tuples

SUGGESTIONS: Final = 3
BY_WORDS: Final = 100
NEWEST: Final = 400
"""The tutor compares so many threads of each kind, and as many entries of the FAQ."""


def questions_after(number: int) -> dict[int, str]:
    """The next class threads of this term, by number."""
    threads = Thread.select(Thread.number, of_question(Post.text)).where(
        is_public(), Thread.past_term == 0, of_question(Post.text) != ""
    )
    return dict(tuples(threads.where(Thread.number > number).order_by(Thread.number).limit(BY_WORDS)))


def compared_questions(search: Search) -> dict[int, str]:
    """The questions by number: those with the most similar words, the best first, and then the newest."""
    sources: list[tuple[Any, ...]] = [
        (
            ThreadIndex,
            Thread.number,
            of_question(Post.text),
            is_public()
            & reads_thread(search.principal, search.now_ms)
            & (Thread.past_term == search.past_term),
        ),
        (
            KnownAnswerIndex,
            KnownAnswer.thread,
            KnownAnswer.question,
            reads_entry(search.principal, search.now_ms),
        ),
    ]
    words = f"question : ({match_any(terms_in_any_script(search.filter.words) or [''])})"
    by_words, newest = [], []
    for index, key, text, readable in sources:
        matches = index.select(key, text, index.bm25()).join(key.model, JOIN.CROSS)
        matches = matches.where(index.match(words), key == index.rowid, readable)
        by_words += tuples(matches.order_by(index.bm25()).limit(BY_WORDS))
        newest += tuples(key.model.select(key, text).where(readable).order_by(key.desc()).limit(NEWEST))
    return {number: text for number, text, *_ in (*sorted(by_words, key=lambda row: row[2]), *newest) if text}


def similar_threads(search: Search) -> list[int]:
    """Without the tutor, the words decide. A merged thread stands for the one that continues it."""
    questions, asked = compared_questions(search), Wording.of(search.filter.words)
    if search.meaning is WORDS_ALONE:
        enough = max(1, min(SIMILAR_WORDS, len(asked.stems)))
        found = [
            each
            for each in list(questions)[:RELATED_QUESTIONS_MAX]
            if _shared(asked, questions[each]) >= enough
        ]
    else:
        ranks = {text: rank for rank, text in enumerate(search.meaning.similar_to(search.filter.words))}
        found = [number for number, text in questions.items() if text in ranks]
        found.sort(key=lambda number: ranks[questions[number]])
    merged = Thread.select(Thread.number, Thread.merged_into).where(among(Thread.number, found), is_public())
    targets = dict(tuples(merged.where(Thread.past_term == search.past_term)))
    return list(dict.fromkeys(targets.get(number) or number for number in found))[:SUGGESTIONS]


def _shared(asked: Wording, question: str) -> int:
    other = Wording.of(question)
    return 0 if asked.names_other_assignments(other) else len(asked.stems & other.stems)


def passage_policy(search: Search) -> lms.TutorPolicy.ValueType:
    """A student gets no more than the tutor would answer them."""
    reader, policy = search.principal, tutor_policy()
    if (
        policy == lms.TUTOR_POLICY_OFF
        or reader.left_term
        or quiz_without_help(reader.username, search.now_ms)
    ):
        return lms.TUTOR_POLICY_OFF
    return lms.TUTOR_POLICY_QUOTE if reader.is_staff else policy


@collection(
    lms.KIND_PASSAGE, noun="passage", see_all=STAFF | STUDENT, action="see threads", filters=["words"]
)
def find_passage(search: Search) -> list[lms.Item]:
    """The policy and the sources may have changed while the tutor was reading."""
    passage, policy = search.meaning.passage, passage_policy(search)
    if passage is None or not passage.citations or policy == lms.TUTOR_POLICY_OFF:
        return []
    if policy == lms.TUTOR_POLICY_HINT and any(each.quote for each in passage.citations):
        return []
    try:
        require_current(lms.Answer(citations=passage.citations))
    except LmsError:
        return []
    return [lms.Item(id="passage", tutor_passage=passage)]
