"""Grades from peer reviews, ratings and attendance follow their sources."""

import pytest

from lms_cluster.classroom.gradebook.calculations import QUIET_MS
from lms_cluster.classroom.scheduled_work import scheduled_commands
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.peer_review.essay import A1, DAY_MS, Essay
from tests.lms_cluster.classroom.polls import ask, lecture, vote
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.teams import ratings
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow

ATTENDANCE = {"title": "Attendance", "points": 10}


def grades(course: Course, assignment: str = "A1", reader: str = "grace") -> dict[str, lms.Grade]:
    items = course.get(reader, lms.KIND_GRADE, filter={"assignment_id": assignment}).items
    return {each.grade.student: each.grade for each in items}


def points(course: Course, assignment: str = "A1", reader: str = "grace") -> dict[str, float | None]:
    found = grades(course, assignment, reader).items()
    return {
        name: None if each.excused else (100 * each.points + each.hundredths) / 100 for name, each in found
    }


def drafts(course: Course, assignment: str = "A1") -> list[str]:
    return sorted(name for name, each in grades(course, assignment).items() if not each.released)


def run_leader(course: Course) -> bool:
    """Lets the quiet time pass. Returns whether an update was due."""
    course.now_ms += QUIET_MS
    with course.classroom.reading():
        is_due = any(each.HasField("update_calculated_grades") for each in scheduled_commands(course.now_ms))
    if is_due:
        course.accepted("", update_calculated_grades={})
    return is_due


def hide(course: Course, review: str, *, hidden: bool = True) -> None:
    course.accepted("grace", hide_review={"id": review, "hidden": hidden})


@pytest.fixture
def essay(course: Course) -> Essay:
    """Ann has given 4 points to Bob's work, which is S2."""
    essay = Essay(course, "ann bob", reviews=1)
    essay.review("ann", 4)
    course.accepted("grace", grade_reviews=A1)
    return essay


@pytest.fixture
def team(course: Course) -> Course:
    """The team's 80 points are multiplied to 88, 88 and 48."""
    ratings.begin(course, ratings.THREE)
    ratings.rate(course, **dict.fromkeys(ratings.THREE, (4, 4, 2)))
    ratings.grade_team(course)
    ratings.multiply(course)
    course.now_ms += 1
    return course


def grade_team(course: Course, **grade: object) -> lms.PostResponse:
    replaces = [
        {"submission_id": each.submission_id, "version": each.version} for each in grades(course).values()
    ]
    return course.accepted(
        "grace", grade_team={"grade": {"submission_id": "S1", **grade}, "replaces": replaces}
    )


def test_a_hidden_review_decides_nothing(course: Course, essay: Essay) -> None:
    hide(course, "B1")
    course.release("A1")
    assert points(course, reader="bob") == {}
    assert "bob" not in points(course)
    hide(course, "B1", hidden=False)
    assert points(course)["bob"] == 4


def test_a_released_median_goes_with_its_last_review_and_its_feedback_waits(
    course: Course, essay: Essay
) -> None:
    course.accepted("grace", grade={"submission_id": "S2", "feedback_only": True, "feedback": "See me."})
    course.release("A1")
    hide(course, "B1")
    assert points(course, reader="bob") == {}
    assert course.accepted("grace", claim={"submission_id": "S2"}).piece.own_feedback == "See me."


def test_a_median_without_a_review_waits_for_the_answer_to_a_regrade_request(
    course: Course, essay: Essay
) -> None:
    course.release("A1")
    request = course.accepted("bob", request_regrade={**A1, "reason": "Unfair."}).item.id
    hide(course, "B1")
    assert points(course, reader="bob") == {"bob": 4}
    course.accepted("grace", reply_regrade={"regrade_id": request, "text": "Right.", "resolve": True})
    assert points(course, reader="bob") == {}
    assert course.ids("bob", lms.KIND_REGRADE) == [request]


def test_a_release_has_the_review_that_came_just_before_it(course: Course, essay: Essay) -> None:
    course.accepted("ann", write_review={"id": "B1", "earned": 1_800, "feedback": "Better."})
    course.release("A1")
    assert points(course, reader="bob") == {"bob": 18}


def test_a_change_after_the_release_is_a_draft_until_it_is_taken_back(course: Course, essay: Essay) -> None:
    course.release("A1")
    events = len(course.notifications("bob"))
    for earned, waiting in ((1_800, ["bob"]), (400, [])):
        course.accepted("ann", write_review={"id": "B1", "earned": earned, "feedback": "Changed."})
        assert run_leader(course) and not run_leader(course)
        assert (drafts(course), points(course, reader="bob")) == (waiting, {"bob": 4})
    assert len(course.notifications("bob")) == events


def test_typed_points_stay_until_they_are_undone(course: Course, essay: Essay) -> None:
    typed = course.accepted("grace", grade={"submission_id": "S2", "points": 11, "version": 1})
    hide(course, "B1")
    assert points(course) == {"bob": 11}
    course.accepted("grace", undo={"undo_ids": [typed.report.undo_id]})
    assert points(course) == {}


def test_points_for_reviewing_follow_reviews_excuses_and_due_dates(course: Course, essay: Essay) -> None:
    essay.extend("cem", 1)
    course.accepted("grace", grade_reviews={**A1, "points": 5, "title": "Reviews"})
    assert points(course, "A2") == {"ann": 5, "bob": 0, "dan": 0}
    essay.review("bob")
    hide(course, "B1")
    course.accepted("grace", grade={**A1, "student": "dan", "excused": True})
    assert points(course, "A2") == {"ann": 0, "bob": 5, "dan": None}
    course.now_ms += 2 * DAY_MS
    assert run_leader(course) and not run_leader(course)
    assert points(course, "A2")["cem"] == 0


def test_attendance_follows_meetings_corrections_and_excuses(course: Course) -> None:
    lecture(course, "ann", "bob")
    course.accepted("grace", grade_attendance=ATTENDANCE)
    course.release("A1")
    course.now_ms += DAY_MS
    poll = ask(course)
    vote(course, "ann", poll, 0)
    assert run_leader(course)
    assert (points(course), drafts(course)) == ({"ann": 10, "bob": 5}, ["bob"])
    excuse = {"lecture_id": "D2", "student": "bob", "presence": lms.PRESENCE_EXCUSED}
    corrected = course.accepted("grace", correct_attendance=excuse)
    assert (points(course), drafts(course)) == ({"ann": 10, "bob": 10}, [])
    assert course.accepted("grace", correct_attendance=excuse).report.unchanged
    course.accepted("grace", undo={"undo_ids": [corrected.report.undo_id]})
    assert points(course)["bob"] == 5
    course.accepted("grace", correct_attendance={"lecture_id": "D2", "counts": False})
    assert points(course)["bob"] == 10


def test_a_vote_writes_no_grade_and_survives_an_erasure_and_a_new_name(course: Course) -> None:
    course.add("cem", lms.ROLE_STUDENT)
    lecture(course, "cem")
    course.accepted("grace", grade_attendance=ATTENDANCE)
    before = grades(course)
    lecture(course, "ann", "bob")
    assert grades(course) == before
    erase(course, "ann")
    vote(course, "bob", "L2", 1)
    course.accepted("root", rename_user={"username": "bob", "new_username": "rob"})
    run_leader(course)
    assert points(course)["rob"] == 5


def test_the_student_reads_what_ratings_have_changed(team: Course) -> None:
    team.release("A1")
    own = grades(team, reader="cem")["cem"]
    assert (own.points, own.rating_adjustment, own.feedback) == (48, -3_200, "Firm.")


def test_a_changed_rating_changes_the_drafts_of_its_team(team: Course) -> None:
    ratings.rate(team, ann=(3, 3, 3), bob=(3, 3, 3))
    assert run_leader(team)
    assert points(team) == {"ann": 85.6, "bob": 85.6, "cem": 69.6}


def test_a_team_grade_that_is_released_at_once_has_its_factors(team: Course) -> None:
    response = grade_team(team, points=50, release=True)
    assert [(each.grade.points, each.grade.released) for each in response.items] == [
        (55, True),
        (55, True),
        (30, True),
    ]
    assert (points(team, reader="cem"), drafts(team)) == ({"cem": 30}, [])
    assert team.refused("ann", rate_team=ratings.rating((1,))).reason == "RATINGS_CLOSED"


def test_an_undone_team_grade_follows_the_ratings_as_before(team: Course) -> None:
    team.accepted("grace", undo={"undo_ids": [grade_team(team, points=50).report.undo_id]})
    assert points(team) == {"ann": 88, "bob": 88, "cem": 48}
    ratings.rate(team, ann=(3, 3, 3), bob=(3, 3, 3))
    run_leader(team)
    assert points(team)["cem"] == 69.6


@pytest.mark.parametrize(("alone", "expected"), [(False, [99, 99, 54]), (True, [88, 88, 58])])
def test_a_change_at_the_desk_is_multiplied_if_it_is_for_the_team(
    team: Course, alone: bool, expected: list[int]
) -> None:
    change = {"submission_id": "S3", "version": 2, "grade": {"points": 58}, "alone": alone}
    team.accepted("grace", grade_piece=change)
    assert list(points(team).values()) == expected


def test_a_scaled_maximum_scales_the_teams_grade(team: Course) -> None:
    change = {**A1, "assignment": ratings.PROJECT | {"points": 50}, "rescoring": lms.RESCORING_SCALE}
    team.accepted("grace", change_assignment=change)
    assert points(team) == {"ann": 44, "bob": 44, "cem": 24}


def test_a_released_factor_stays_when_a_member_leaves(course: Course) -> None:
    """The difference between two factors would reveal Dora's rating."""
    ratings.begin(course, ratings.FIVE[:4])
    ratings.rate(course, ann=(3, 3, 3, 3), bob=(3, 3, 3, 3), cem=(3, 3, 3, 3), dora=(0, 4, 4, 4))
    ratings.multiply(course, column_points=10, title="Teamwork")
    course.release("A2")
    ratings.set_teams(course, ratings.THREE, ratings.FIVE[3:])
    assert (points(course, "A2")["ann"], drafts(course, "A2")) == (7.5, ["eve"])


def test_a_median_of_an_earlier_release_stays_but_is_not_released_without_its_review(course: Course) -> None:
    Essay(course, "ann bob", reviews=1).review("ann", 4)
    course.accepted("grace", grade_reviews=A1, version=15)
    course.accepted("grace", hide_review={"id": "B1", "hidden": True}, version=15)
    course.announcement()
    assert not run_leader(course)
    assert points(course) == {"bob": 4}
    course.release("A1")
    assert points(course, reader="bob") == {}


def test_multiplied_grades_of_an_earlier_release_follow_the_next_rating(course: Course) -> None:
    ratings.begin(course, ratings.THREE)
    ratings.rate(course, **dict.fromkeys(ratings.THREE, (4, 4, 2)))
    ratings.grade_team(course)
    course.accepted("grace", grade_ratings=A1, version=15)
    course.accepted("grace", grade={"submission_id": "S2", "points": 95, "version": 2}, version=15)
    course.announcement()
    assert points(course) == {"ann": 88, "bob": 95, "cem": 48}
    ratings.rate(course, ann=(3, 3, 3), bob=(3, 3, 3))
    run_leader(course)
    assert points(course) == {"ann": 85.6, "bob": 95, "cem": 69.6}


def test_a_student_without_teammates_is_excused_from_the_column_for_ratings(course: Course) -> None:
    """Without any grade there, they would never get a letter."""
    ratings.begin(course, ratings.THREE)
    ratings.multiply(course, column_points=10, title="Teamwork")
    assert points(course, "A2") == {"ann": 10, "bob": 10, "cem": 10, "dora": None, "eve": None}
    ratings.set_teams(course, ratings.THREE, ("dora", "eve"))
    assert set(points(course, "A2").values()) == {10}
