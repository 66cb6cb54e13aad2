"""A grader goes through their share with /gradenext, while others do the same."""

from collections.abc import AsyncIterator
from fractions import Fraction

from tests.classday.chat import Person, buttons_of
from tests.classday.checks import mark
from tests.classday.course import Course, id_in

DEDUCTION = Fraction(3, 2)
COMMENT = "1.5: The unit is missing."


async def grade_in_a_row(course: Course, grader: Person, assignment_id: str) -> AsyncIterator[str]:
    """Alternates between a comment that all graders share and typed points. Yields the graded students."""
    maximum = course.model.assignments[assignment_id].points
    card = await grader.do(f"/gradenext {assignment_id}")
    for turn in range(len(course.students)):
        if "Skip" not in buttons_of(card):
            return
        submission_id = id_in(card, "S")
        (student,) = course.model.submissions[submission_id].students
        if submission_id not in course.model.ungraded(assignment_id):
            course.wrong.append(f"{grader.username} got {submission_id}, which is graded")
        if turn % 2:
            points = maximum - turn % maximum
            card = await grader.do(f"{points}/{maximum}: {mark('feedback', student)}")
        else:
            points = maximum - DEDUCTION
            is_known = f"−{COMMENT}" in buttons_of(card)
            card = await (grader.press(card, f"−{COMMENT}") if is_known else grader.do(f"-{COMMENT}"))
            card = await grader.press(card, f"Save {float(points)} / {maximum}")
        course.model.graded(submission_id, points)
        yield student
