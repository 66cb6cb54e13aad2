"""Each student's own quiz. The students here know questions and choices only by their texts."""

from collections import Counter
from random import Random

import pytest

from lms_cluster.classroom.quiz_content.draws import new_draw
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, save
from tests.lms_cluster.classroom.quizzes.draws import (
    COUNT,
    MAXIMUM,
    POINTS,
    POOL,
    SHUFFLED,
    change,
    drawn,
    exported,
    paper,
)
from tests.lms_cluster.classroom.quizzes.quizzing import CLOSES, HOUR, like, new, seen
from tests.lms_cluster.classroom.quizzes.saved_answers import accept, held
from tests.lms_cluster.classroom.quizzes.timed import start, tick, wait
from tests.lms_cluster.course import Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow

STUDENTS = ("ann", "bob")


def answers(course: Course, student: str = "ann") -> dict[str, str]:
    quiz = seen(course, student)
    pairs = [(quiz.questions[each.question], each) for each in quiz.answers]
    return {asked.text: given.text or asked.choices[given.choices[0]] for asked, given in pairs}


def give(
    course: Course, shown, place: int, choice: int = 0, student: str = "ann", **fields
) -> dict[str, str]:
    text, choices = shown[place]
    given = {"choices": [choice]} if choices else {"text": f"On {text}"}
    course.accepted(
        student, answer_quiz={"assignment_id": "A1", "attempt": 1, "question": place, **given, **fields}
    )
    return {text: choices[choice] if choices else f"On {text}"}


def revisions(course: Course, student: str) -> list[int]:
    saved = {each.question: each.revision for each in seen(course, student).answers}
    return [saved.get(place, 0) for place in range(COUNT)]


def corrected(random: Random) -> list[lms.QuizQuestion]:
    """Questions and choices get another order, and other choices are right."""
    return [
        each if each.essay else like(each, choices=random.sample(list(each.choices), 4))
        for each in random.sample(POOL, len(POOL))
    ]


@pytest.mark.parametrize("seed", seeds(80, in_every_run=8))
def test_everything_is_right_for_each_students_own_questions(course: Course, seed: int) -> None:
    random, pools, version = Random(seed), [POOL], 0
    course.now_ms += seed
    settings = {name: random.random() < 0.7 for name in (*SHUFFLED, "hold_scores")} | {
        "limit_minutes": seed % 2
    }
    assert course.accepted("grace", create_assignment=drawn(**settings)).item.assignment.questions == COUNT
    for student in STUDENTS if seed % 2 else ():
        assert (paper(course, student), start(course, student)) == ([], "")
    first = {student: paper(course, student) for student in STUDENTS}

    def expected(student: str, version: int = -1) -> list[tuple[str, list[str]]]:
        """Choices that are not shuffled have the author's order."""
        written = {each.text: list(each.choices) for each in pools[version]}
        return [(text, own if settings["shuffle_choices"] else written[text]) for text, own in first[student]]

    given: dict[str, dict[str, str]] = {student: {} for student in STUDENTS}
    for student in STUDENTS * 8:
        if random.random() < 0.25:
            pools.append(pool := corrected(random))
            assert change(course, drawn(pool, **settings), version).HasField("accepted")
            version += 1
        place = random.randrange(COUNT)
        device = {"version": random.randint(0, version), "replaces": revisions(course, student)[place]}
        given[student] |= give(
            course, expected(student, device["version"]), place, random.randrange(4), student, **device
        )
        assert (paper(course, student), answers(course, student)) == (expected(student), given[student])
    course.accepted(
        "ann", hand_in_quiz={"assignment_id": "A1", "attempt": 1, "revisions": revisions(course, "ann")}
    )
    wait(course, 3)
    pools.append(pool := corrected(random))
    assert change(course, drawn(pool, **settings), version).HasField("accepted")
    course.now_ms = CLOSES + HOUR
    tick(course)
    for student in STUDENTS:
        assert (paper(course, student), answers(course, student)) == (expected(student), given[student])
        check_result(course, student, pool, given[student])
    counts = Counter(each for own in given.values() for each in own.values())
    for question, results in zip(pool, seen(course, "grace").results, strict=True):
        assert list(results.chosen) == [counts[each] for each in question.choices]
        assert results.answers == sum(question.text in own for own in given.values())


def check_result(course: Course, student: str, pool: list[lms.QuizQuestion], given: dict[str, str]) -> None:
    quiz, export = seen(course, student), exported(course, student)
    own = [pool[place] for place in quiz.staff_places]
    assert [each.text for each in own] == [each.text for each in quiz.questions]
    assert Counter(each.group for each in own) == dict.fromkeys(POINTS, 2)
    assert [[each.choices[at] for at in each.right] for each in quiz.questions] == [
        each.choices[:1] for each in own
    ]
    right = [each for each in own if given.get(each.text) in each.choices[:1]]
    assert [own[each.question] for each in quiz.answers if each.right] == right
    work = course.one(student, lms.KIND_SUBMISSION, quiz.submission_id).submission
    read = str([quiz, export, work, course.one(student, lms.KIND_ASSIGNMENT, "A1"), course.events(student)])
    assert {each.text for each in pool if each.text in read} == {each.text for each in own}
    assert sorted(given.values(), key=work.text.index) == [
        given[each.text] for each in own if each.text in given
    ]
    assert "draw" not in export["attempt"][0]
    assert {row["question"]: row["answer"] for row in export["quiz_answer"] if row["answer"]} == {
        quiz.staff_places[each.question]: str(each.choices[0]) for each in quiz.answers if each.choices
    }
    earned, parts = sum(each.points for each in right), work.essay_attempt
    essays = {each.text: given[each.text] for each in own if each.essay and each.text in given}
    if not (essays or parts.unconfirmed):
        grade = course.one(student, lms.KIND_GRADE, quiz.submission_id).grade
        assert (grade.points, grade.points_max) == (earned, MAXIMUM)
        return
    assert [pool[place] for place in parts.unconfirmed] in (
        [],
        [each for each in own if each.text not in given][:1],
    )
    assert (parts.automatic, parts.automatic_max, parts.essays_max) == (
        100 * earned,
        100 * sum(each.points for each in own if not each.essay),
        500 * (len(essays) + len(parts.unconfirmed)),
    )
    piece = edit(course, "grace", quiz.submission_id)
    assert {each.question: each.answer for each in piece.parts if each.answer} == essays
    assert save(course, "grace", piece).item.grade.points == earned + parts.essays_max // 100


def test_draws_are_even_and_do_not_show_the_written_order_of_choices() -> None:
    quiz, turned = drawn().quiz, drawn([like(each, choices=each.choices[::-1]) for each in POOL]).quiz
    draws = [new_draw(quiz, str(seed)) for seed in range(1000)]
    places = Counter(place for draw in draws for place in draw.places)
    assert [places[at] for at in range(11)] == pytest.approx([1000] * 2 + [400] * 5 + [500] * 4, abs=60)
    assert list(Counter(draw.order_of(0)[0] for draw in draws).values()) == pytest.approx([250] * 4, abs=60)
    assert list(Counter(draw.places.index(0) for draw in draws).values()) == pytest.approx([167] * 6, abs=50)
    assert new_draw(turned, "0").orders == [[3 - at for at in order] for order in draws[0].orders]


@pytest.mark.parametrize("minutes", [0, 10])
def test_the_last_drawn_question_finishes_and_only_start_draws_again(course: Course, minutes: int) -> None:
    course.accepted("grace", create_assignment=drawn(limit_minutes=minutes))
    papers = []
    for attempt in (1, 2):
        if minutes:
            start(course, attempt=attempt)
        papers.append(paper(course))
        given = {}
        for place in range(COUNT):
            given |= give(course, papers[-1], place, attempt=attempt)
        assert (seen(course).finished, answers(course)) == (True, given)
    assert (papers[0] != papers[1]) == bool(minutes)


def test_a_draw_without_answers_survives_a_new_username_and_a_reworded_choice(course: Course) -> None:
    course.accepted("grace", create_assignment=drawn())
    before = paper(course)
    assert before != paper(course, "bob")
    course.accepted("root", rename_user={"username": "ann", "new_username": "anna"})
    change(course, drawn([like(each, choices=[f"{text}!" for text in each.choices]) for each in POOL]))
    assert paper(course) == [(text, [f"{each}!" for each in choices]) for text, choices in before]


def test_groups_can_change_until_the_first_answer(course: Course) -> None:
    course.accepted("grace", create_assignment=drawn(limit_minutes=10))
    start(course)
    change(course, drawn(easy=3, limit_minutes=10))
    give(course, paper(course), COUNT)
    assert "QUIZ_GROUPS_ANSWERED" in str(change(course, drawn(), 1))


@pytest.mark.parametrize("is_on", [False, True])
def test_an_answer_means_what_was_shown_before_shuffling_was_switched(course: Course, is_on: bool) -> None:
    def plain(shuffles: bool) -> lms.NewAssignment:
        return new(quiz=lms.NewQuiz(questions=POOL[:2], settings=dict.fromkeys(SHUFFLED, shuffles)), points=2)

    course.accepted("grace", create_assignment=plain(is_on))
    shown = paper(course)
    change(course, plain(not is_on))
    delayed = {"version": 0, "replaces": 0, "was_offline": True}
    assert give(course, shown, 0, **delayed) | give(course, shown, 1, 2, **delayed) == answers(course)
    assert paper(course) != shown


def test_a_delayed_answer_belongs_to_the_draw_of_its_attempt(course: Course) -> None:
    course.accepted("grace", create_assignment=drawn(limit_minutes=1))
    start(course)
    shown, typed, given = paper(course), at(course.now_ms), {}
    wait(course, 3)
    change(course, drawn(corrected(Random(1)), limit_minutes=1))
    for place in range(COUNT):
        if shown[place][1]:
            given |= give(course, shown, place, 1, version=0, replaces=0, typed_at=typed)
    assert {tuple(row["request"]["choices"]) for row in exported(course)["late_answer"]} == {(1,)}
    course.now_ms = CLOSES + HOUR
    accept(course)
    assert (paper(course), answers(course)) == (shown, given)


def test_staff_read_an_answer_to_a_reworded_question_with_the_students_letters(course: Course) -> None:
    course.accepted("grace", create_assignment=drawn(shuffle_questions=False))
    shown, typed = paper(course), at(course.now_ms)
    change(course, drawn([like(POOL[0], text="Not <a>"), *POOL[1:]], shuffle_questions=False))
    course.now_ms = CLOSES + HOUR
    give(course, shown, 0, 1, version=0, replaces=0, typed_at=typed)
    text = course.one("grace", lms.KIND_SUBMISSION, held(course)[0]).submission.text
    assert "Answer: b)" in text
    assert "a) {}\nb) {}\nc) {}\nd) {}".format(*shown[0][1]) in text


def test_errors_have_the_students_numbers(course: Course) -> None:
    course.accepted("grace", create_assignment=drawn())
    request = {"assignment_id": "A1", "attempt": 1, "choices": [1], "text": "Other", "replaces": 0}
    for place in range(COUNT):
        give(course, paper(course), place, replaces=0)
        own = request | ({"text": ""} if paper(course)[place][1] else {})
        assert (
            f"question {place + 1}"
            in course.refused("ann", answer_quiz={**own, "question": place}).message.lower()
        )
    assert "UNKNOWN_QUESTION" in str(course.outcome("ann", answer_quiz={**request, "question": COUNT}))


@pytest.mark.parametrize(
    ("assignment", "reason"),
    [
        (drawn(easy=0), "QUIZ_DRAW"),
        (drawn(easy=6), "QUIZ_DRAW"),
        (drawn(POOL[:7]), "QUIZ_GROUPS"),
        (drawn([*POOL, like(POOL[0], group="other")]), "QUIZ_GROUPS"),
        (drawn([*POOL, like(POOL[0], group="easy")]), "QUIZ_GROUP_POINTS"),
        (drawn(POOL[1:]), "QUIZ_TOTAL"),
        (drawn(POOL + 189 * [POOL[2]], easy=47), "QUIZ_DRAWN"),
        (drawn(POOL + 190 * [POOL[2]]), "COUNT_OUT_OF_RANGE"),
    ],
)
def test_every_draw_must_have_the_points_of_the_quiz(course: Course, assignment, reason: str) -> None:
    assert reason in str(course.outcome("grace", create_assignment=assignment))
