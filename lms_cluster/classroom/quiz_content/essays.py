"""Attempts with an essay. They get no automatic grade: staff grade the whole attempt, as any other work.
A short text that was still a draft at the close is graded like an essay."""

from collections.abc import Collection, Iterable, Mapping

from peewee import Negated, fn

from lms_cluster.classroom.points import hundredths_of
from lms_cluster.classroom.quiz_content.draws import Draw, places_of
from lms_cluster.classroom.quiz_content.quiz_questions import is_graded_by_staff, points_for, quizzes_of
from lms_cluster.classroom.quiz_content.stored_draws import draws_of_work
from protos import lms_pb2 as lms
from storage.state.models.quizzes import Quiz, QuizAnswer
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples, values


def essays_max(quiz: lms.NewQuiz, answered: Iterable[int], drafts: Collection[int]) -> int:
    """The hundredths of a point that staff have to decide on, if these questions are answered."""
    questions = quiz.questions
    return sum(
        hundredths_of(questions[place]) for place in answered if questions[place].essay or place in drafts
    )


def attempt_parts(
    quiz: lms.NewQuiz, answered: Iterable[int], drafts: Collection[int], automatic: int, draw: Draw | None
) -> lms.EssayAttempt:
    confirmed = (quiz.questions[place] for place in places_of(quiz, draw) if place not in drafts)
    marked = (each for each in confirmed if not each.essay)
    return lms.EssayAttempt(
        automatic=automatic,
        automatic_max=sum(map(hundredths_of, marked)),
        essays_max=essays_max(quiz, answered, drafts),
        unconfirmed=sorted(drafts),
    )


def is_not_held() -> Negated:
    """The condition for answers that belong to an attempt, finished or not."""
    held = Submission.select(Submission.number).where(
        Submission.number == QuizAnswer.submission, Submission.attempt < 0
    )
    return ~fn.EXISTS(held)


def essay_name(place: int) -> str:
    """Returns what comments and graders call the question at this place of the quiz."""
    return f"Question {place + 1}"


def essay_attempts(assignments: Mapping[int, int]) -> Mapping[int, lms.EssayAttempt]:
    """`assignments` maps the numbers of submissions to those of their assignments. The result omits the
    submissions that have no essay to grade."""
    return {number: attempt for number, (attempt, _) in essays_of(assignments).items()}


def essays_of(assignments: Mapping[int, int]) -> Mapping[int, tuple[lms.EssayAttempt, Mapping[str, int]]]:
    """Returns the attempts of `essay_attempts`, each with the maximum of its essays by their names."""
    quizzes = quizzes_of(sorted(set(assignments.values())))
    with_essay = {key for key, quiz in quizzes.items() if any(map(is_graded_by_staff, quiz.questions))}
    with_text = {key for key, quiz in quizzes.items() if any(each.short_text for each in quiz.questions)}
    numbers = [key for key, each in assignments.items() if each in with_essay]
    if others := [key for key, each in assignments.items() if each in with_text and each not in with_essay]:
        unconfirmed = QuizAnswer.select(QuizAnswer.submission).where(QuizAnswer.is_draft)
        numbers += values(unconfirmed.where(among(QuizAnswer.submission, others)))
    if not numbers:
        return {}
    given = QuizAnswer.answer.concat(QuizAnswer.text)
    rows = (
        QuizAnswer.select(
            QuizAnswer.submission, QuizAnswer.question, given, QuizAnswer.is_draft, Quiz.marking_rules
        )
        .join(Quiz, on=(Quiz.assignment == QuizAnswer.assignment))
        .where(among(QuizAnswer.submission, numbers))
    )
    points: dict[int, dict[int, int]] = {}
    drafts: dict[int, list[int]] = {}
    for number, place, answer, is_draft, rules in tuples(rows):
        question = quizzes[assignments[number]].questions[place]
        points.setdefault(number, {})[place] = 0 if is_draft else points_for(question, answer, rules)
        if is_draft:
            drafts.setdefault(number, []).append(place)
    attempts = {}
    draws = draws_of_work([number for number in points if quizzes[assignments[number]].groups])
    for number, own in points.items():
        quiz, unconfirmed_places = quizzes[assignments[number]], drafts.get(number, ())
        most = {place: essays_max(quiz, [place], unconfirmed_places) for place in sorted(own)}
        if essays := {essay_name(place): each for place, each in most.items() if each}:
            parts = attempt_parts(quiz, own, unconfirmed_places, sum(own.values()), draws.get(number))
            attempts[number] = parts, essays
    return attempts
