"""A team project whose members rate each other."""

from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at

DAY = 86_400_000
FIVE = ("ann", "bob", "cem", "dora", "eve")
THREE = FIVE[:3]
PROJECT = {"title": "Bridge", "points": 100, "due": at(START_MS + DAY), "ratings_due": at(START_MS + 5 * DAY)}


def begin(course: Course, *teams: tuple[str, ...], **settings: Any) -> None:
    for name in FIVE[2:]:
        course.add(name, lms.ROLE_STUDENT)
    course.accepted("grace", create_assignment=PROJECT | settings)
    set_teams(course, *teams)


def set_teams(course: Course, *teams: tuple[str, ...]) -> None:
    course.accepted(
        "grace", set_teams={"assignment_id": "A1", "teams": [{"members": each} for each in teams]}
    )


def rating(scores: tuple[int, ...], of: tuple[str, ...] = FIVE, **more: Any) -> dict[str, Any]:
    given = [{"student": name, "score": score} for name, score in zip(of, scores, strict=False)]
    return {"assignment_id": "A1", "scores": given, **more}


def rate(course: Course, **scores: tuple[int, ...]) -> None:
    for rater, given in scores.items():
        course.accepted(rater, rate_team=rating(given))


def grade_team(course: Course, points: int = 80) -> None:
    work = course.submission("ann", "A1")
    course.accepted(
        "grace", grade_team={"grade": {"submission_id": work, "points": points, "feedback": "Firm."}}
    )


def multiply(course: Course, **settings: Any) -> lms.PostResponse:
    return course.accepted("grace", grade_ratings={"assignment_id": "A1", **settings})
