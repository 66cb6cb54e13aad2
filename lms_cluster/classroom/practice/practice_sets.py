"""Which of the instructors' questions a student gets for practice.

The result depends only on what the student can already read. Otherwise a question that disappears from
practice would reveal that an exam has it.
"""

from collections.abc import Iterable, Iterator, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.deadlines.due_dates import Extensions
from lms_cluster.classroom.deadlines.opening import has_opened
from lms_cluster.classroom.operations import collection
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.polls.poll_items import POLL, lectures_of
from lms_cluster.classroom.quiz_content.quiz_questions import quizzes_of
from lms_cluster.classroom.quizzes.answer_times import has_closed
from lms_cluster.classroom.quizzes.attempt_rows import quiz_without_help
from lms_cluster.classroom.quizzes.quiz_items import quiz_for_student
from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.polls import Poll
from storage.state.models.quizzes import Quiz
from storage.state.models.tutor import Tutoring

SAME_WORDS_PERCENT = 60
"""Two questions that share so many of their words count as one, so that a small edit changes nothing."""


@collection(lms.KIND_PRACTICE_SET, noun="quiz", see_own=STAFF | STUDENT, action="see quizzes")
def find_practice_sets(search: Search) -> list[lms.Item]:
    if search.past_term or quiz_without_help(search.principal.username, search.now_ms):
        return []
    items = (item for item in _practice_sets(search) if item.practice_set.questions)
    return sorted(items, key=lambda item: item.id)[: search.limit]


def _practice_sets(search: Search) -> Iterator[lms.Item]:
    student, now_ms = search.principal.username, search.now_ms
    of_term = Assignment.select().join(Quiz).where(Assignment.past_term == 0)
    opened = {row.number: row for row in of_term if row.withdrawn_ms is None and has_opened(row, now_ms)}
    quizzes, extensions = quizzes_of(list(opened)), Extensions(opened)
    for_practice = {number for number, row in opened.items() if _is_free_practice(row, quizzes[number])}
    running = {
        number
        for number, row in opened.items()
        if number not in for_practice and not has_closed(row, extensions.of_class(row), now_ms)
    }
    if any(opened[number].limit_minutes or quizzes[number].groups for number in running):
        return  # Its questions are secret, so leaving out only those would name them.
    polls = list(Poll.select().where(Poll.past_term == 0, Poll.lecture.in_(lectures_of(student))))
    in_use = [_words(question) for number in running for question in quizzes[number].questions]
    in_use += [_words(poll.question) for poll in polls if poll.is_open(now_ms)]
    may_reuse = Tutoring.select().where(Tutoring.reuses_questions).exists()
    for number in opened.keys() - running if may_reuse else for_practice:
        if search.includes(quiz_id := ids.ASSIGNMENT.id(number)):
            quiz = quiz_for_student(opened[number], quizzes[number], student, now_ms)
            data = lms.PracticeSet(title=quiz.title, questions=_offered(quiz.questions, in_use))
            yield lms.Item(id=quiz_id, practice_set=data)
    excluded = running | {
        row.number for row in of_term if row.withdrawn_ms is not None or not is_published(row)
    }
    for poll in polls if may_reuse else ():
        if poll.shows_answer and poll.quiz_id not in excluded and search.includes(POLL.id(poll.number)):
            data = lms.PracticeSet(questions=_offered([poll.question], in_use))
            yield lms.Item(id=POLL.id(poll.number), practice_set=data)


def _is_free_practice(assignment: Assignment, quiz: lms.NewQuiz) -> bool:
    """With a limit on attempts or time, a practice quiz keeps its right answers secret at first."""
    return quiz.practice and not (assignment.attempts_max or assignment.limit_minutes)


def _offered(questions: Iterable[lms.QuizQuestion], in_use: Sequence[set[str]]) -> Iterator[lms.QuizQuestion]:
    for question in questions:
        words = _words(question)
        is_in_use = any(
            100 * len(words & other) >= SAME_WORDS_PERCENT * len(words | other) for other in in_use
        )
        if (question.right or question.number or question.texts) and not is_in_use:
            yield question


def _words(question: lms.QuizQuestion) -> set[str]:
    return {word.strip(".,:;?!*`\"'()") for word in fixed_unicode.lower(question.text).split()}
