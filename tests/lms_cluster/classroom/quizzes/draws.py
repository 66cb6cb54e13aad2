"""A quiz that draws its questions from a pool."""

import json

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import new, seen
from tests.lms_cluster.course import Course, token

POINTS = {"": 1, "easy": 2, "hard": 5}
COUNT, MAXIMUM = 6, 16
POOL = [
    lms.QuizQuestion(
        text=f"<{name}>",
        group=group,
        points=POINTS[group],
        **(
            {"essay": True}
            if name in "jk"
            else {"choices": [f"<{name}>{at}" for at in range(4)], "right": [0]}
        ),
    )
    for group, names in {"": "ab", "easy": "cdefg", "hard": "hijk"}.items()
    for name in names
]
SHUFFLED = {"shuffle_questions": True, "shuffle_choices": True}


def drawn(questions=POOL, easy: int = 2, **settings) -> lms.NewAssignment:
    groups = [{"name": "easy", "draw": easy}, {"name": "hard", "draw": 2}]
    quiz = lms.NewQuiz(questions=questions, groups=groups, settings=SHUFFLED | settings)
    return new(quiz=quiz, points=12 + 2 * easy, attempts_max=3)


def change(course: Course, assignment: lms.NewAssignment, version: int = 0):
    return course.outcome(
        "grace", change_assignment={"assignment_id": "A1", "version": version, "assignment": assignment}
    )


def exported(course: Course, student: str = "ann") -> dict:
    with course.classroom.reading():
        return json.loads(own_data(principal_of(token(student)), course.now_ms))


def paper(course: Course, student: str = "ann") -> list[tuple[str, list[str]]]:
    return [(each.text, list(each.choices)) for each in seen(course, student).questions]
