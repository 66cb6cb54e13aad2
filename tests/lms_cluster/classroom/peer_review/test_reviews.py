"""Who reviews what and when, and the grades that follow."""

from itertools import permutations
from random import Random

import pytest

from lms_cluster.classroom.peer_review.spreading import Demand, least_reviewed
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.peer_review.essay import A1, DAY_MS, DUE_MS, HOUR_MS, Essay
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


def test_four_students_get_two_reviews_each_in_any_order_of_asking() -> None:
    random = Random(1)
    for order in sorted(set(permutations("00112233"))):
        loads, demands = dict.fromkeys(range(4), 0), {each: Demand(2, {int(each)}) for each in "0123"}
        for student in order:
            piece = least_reviewed(dict(random.sample([*loads.items()], 4)), demands, student)
            loads[piece] += 1
            demands[student] = Demand(demands[student].reviews - 1, demands[student].barred | {piece})
        assert set(loads.values()) == {2}, order


def test_a_student_reviews_between_their_own_due_date_and_their_own_end(course: Course) -> None:
    essay = Essay(course, "ann bob cem")
    essay.extend("cem", 10)
    assert (essay.why_not("cem"), essay.why_not("dan")) == ("REVIEWS_NOT_BEGUN", "REVIEW_NEEDS_WORK")
    assert essay.read("ann", essay.review("ann")).text == "bob"
    assert essay.why_not("ann") == "NOTHING_TO_REVIEW"
    course.now_ms += 11 * DAY_MS
    assert essay.why_not("ann") == "REVIEWS_ENDED"
    assert not essay.read("ann", "B1").text
    assert [essay.read("cem", essay.review("cem")).text for _ in range(2)] == ["ann", "bob"]
    assert essay.why_not("cem") == "REVIEWS_DONE"


@pytest.mark.parametrize("settings", [{}, {"cutoff": at(DUE_MS)}, {"attempts_max": 3}])
def test_no_later_date_or_higher_limit_reopens_the_work_of_a_reviewer(course: Course, settings: dict) -> None:
    essay = Essay(course, **settings)
    essay.team("ann", "bob")
    essay.claim("ann")
    assert course.refused("ann", submit={**A1, "text": "Copied.", "sent_at": at(DUE_MS - 1)})
    essay.extend("ann", 2)
    essay.change(due=at(DUE_MS + DAY_MS), cutoff=None, attempts_max=9)
    assert [essay.can_hand_in(each) for each in ("ann", "bob", "cem")] == [False, False, True]
    assert essay.why_not("cem") == "REVIEWS_NOT_BEGUN"
    assert essay.read("ann", "B1").text in {"cem", "dan"}


def test_only_a_claim_that_ends_attempts_needs_a_confirmation(course: Course) -> None:
    essay = Essay(course)
    assert course.refused("ann", claim_review=A1, effects_digest=0).reason == "EFFECTS_CHANGED"
    essay.review("ann")
    course.accepted("ann", claim_review=A1, effects_digest=0)


def test_another_attempt_closes_the_dealt_work_until_it_is_used(course: Course) -> None:
    essay = Essay(course)
    essay.claim("ann")
    course.accepted("grace", allow_attempt={**A1, "student": "ann"})
    assert not essay.read("ann", "B1").text
    assert course.refused("ann", write_review={"id": "B1", "feedback": "Hm."}).reason == "REVIEW_PAUSED"
    assert [essay.can_hand_in("ann") for _ in range(2)] == [True, False]
    assert essay.read("ann", "B1").text


def test_a_teammate_with_more_time_keeps_it(course: Course) -> None:
    essay = Essay(course)
    essay.extend("bob", 1)
    essay.team("ann", "bob")
    assert essay.why_not("ann") == "TEAMMATE_HAS_TIME"


def test_a_review_of_a_new_teammate_is_replaced_or_does_not_count(course: Course) -> None:
    essay = Essay(course)
    reviewed, dealt = essay.read("ann", essay.review("ann")).text, essay.read("ann", essay.claim("ann")).text
    essay.team("ann", reviewed, dealt)
    assert {essay.read("ann", essay.claim("ann")).text} == {"bob", "cem", "dan"} - {reviewed, dealt}
    assert course.refused("ann", write_review={"id": "B2", "feedback": "Top."}).reason == "REVIEW_VOID"
    assert not any(work.earned for work in essay.report().works)
    assert essay.report().reviewers[0].written == 1


def test_abandoned_work_is_dealt_again_and_its_review_can_still_be_sent(course: Course) -> None:
    essay = Essay(course, "ann bob")
    assert essay.claim("ann") == essay.claim("ann")
    essay.review("bob")
    course.now_ms += 3 * HOUR_MS
    course.submission("cem", "A1")
    assert essay.read("cem", essay.claim("cem")).text == "bob"
    assert essay.review("ann") == "B1"


def test_a_new_attempt_needs_new_reviews(course: Course) -> None:
    essay = Essay(course, "ann bob")
    essay.review("ann")
    assert essay.can_hand_in("bob")
    assert essay.read("bob", "B1").replaced
    assert course.accepted("grace", grade_reviews=A1).changed == 0


def test_a_second_attempt_gets_its_own_median_and_no_zero(course: Course) -> None:
    essay = Essay(course, "ann bob cem")
    assert essay.can_hand_in("bob")
    for _ in range(2):
        essay.review("ann", 12)
    assert essay.can_hand_in("cem")
    course.accepted("grace", grade_reviews=A1)
    assert essay.grades() == {"bob": 12}


def test_an_author_gets_no_review_before_it_is_sent(course: Course) -> None:
    essay = Essay(course, "ann bob")
    id_ = essay.claim("ann")
    assert not course.ids("bob", lms.KIND_PEER_REVIEW)
    assert essay.review("ann") == id_
    assert course.ids("bob", lms.KIND_PEER_REVIEW) == [id_]


def test_invalid_reviews_and_settings_are_refused(course: Course) -> None:
    essay = Essay(course)
    good = {"id": essay.claim("ann"), "earned": 2_000, "feedback": "Good."}
    assert course.refused("bob", write_review=good).reason == "NO_SUCH_ITEM"
    for wrong in ({"earned": 2_001}, {"feedback": " "}, {"rubric": [{"criterion": "Style", "points": 20}]}):
        assert course.refused("ann", write_review=good | wrong).reason == "INVALID_FIELD"
    for wrong in ({"reviews": 11}, {"review_names": True}, {"reviews_until": at(DUE_MS)}, {"on_paper": True}):
        assert course.refused("grace", change_assignment=essay.changed(**wrong)).reason == "INVALID_FIELD"


def test_medians_follow_hidden_reviews_and_leave_the_grades_of_staff(course: Course) -> None:
    essay, ids = Essay(course, reviews=3), {}
    for student, points in (("ann", 2), ("bob", 15), ("cem", 16), ("dan", 18)):
        for id_ in (essay.review(student, points) for _ in range(3)):
            ids[student, essay.read(student, id_).text] = id_
    order = [(*work.author_names, work.disputed) for work in essay.report().works]
    assert order == [("Bob", True), ("Cem", True), ("Dan", True), ("Ann", False)]
    course.grade("S2", 7)
    course.now_ms += 1
    course.accepted("grace", grade_reviews=A1)
    assert essay.grades() == {"ann": 16, "bob": 7, "cem": 15, "dan": 15}
    course.accepted("grace", hide_review={"id": ids["ann", "cem"], "hidden": True})
    assert ids["ann", "cem"] not in course.ids("cem", lms.KIND_PEER_REVIEW)
    assert essay.grades()["cem"] == 16.5
    course.accepted("grace", grade_reviews={**A1, "points": 5, "title": "Reviews"})
    assert essay.grades("A2") == {"ann": 3.33, "bob": 5, "cem": 5, "dan": 5}


def test_nobody_loses_points_for_reviews_that_they_could_not_write(course: Course) -> None:
    essay = Essay(course, "ann bob")
    essay.extend("cem", 1)
    essay.review("ann")
    course.accepted("grace", grade_reviews={**A1, "points": 4, "title": "Reviews"})
    assert essay.grades("A2") == {"ann": 4, "bob": 0, "dan": 0}


def test_reviews_outlast_their_rubric_and_do_not_reach_the_graders_desk(course: Course) -> None:
    essay = Essay(course, "ann bob", rubric=[{"criterion": "Style", "points": 20}])
    essay.review("ann", 15, rubric=[{"criterion": "Style", "points": 15}])
    unfinished = essay.claim("bob")
    pieces = [course.accepted("grace", claim={"submission_id": id_}).piece for id_ in ("S1", "S2")]
    assert pieces[0].earned == pieces[1].earned
    assert "Clear." not in str(pieces)
    essay.change(rubric=[], points=40)
    assert essay.review("bob", 40) == unfinished
    assert essay.read("bob", "B1").scores == [lms.ReviewScore(criterion="Style", earned=1_500, maximum=2_000)]
    assert [work.median for work in essay.report().works] == [4_000, 3_000]


def test_only_the_author_is_notified_and_only_once(course: Course) -> None:
    essay = Essay(course, "ann bob", review_names=True)
    course.accepted("ann", write_review={"id": essay.review("ann"), "feedback": "Changed."})
    notified = [
        (reader, event.item.peer_review.reviewer_name)
        for reader in ("ann", "bob", "cem", "grace")
        for event in course.events(reader)
        if event.kind == lms.EVENT_KIND_REVIEW_RECEIVED
    ]
    assert notified == [("bob", "Ann")]


def test_late_work_gets_a_reviewer_also_after_the_date_for_reviews(course: Course) -> None:
    essay = Essay(course, "ann bob", reviews=1)
    essay.review("ann")
    essay.review("bob")
    course.accepted("grace", grade_reviews=A1)
    course.now_ms += 10 * DAY_MS
    late = {"submission_id": course.submission("cem", "A1", "cem")}
    id_ = course.accepted("grace", add_reviewer=late).item.id
    reviewer = essay.read("grace", id_).reviewer_name.lower()
    assert course.events(reviewer)[-1].kind == lms.EVENT_KIND_REVIEW_REQUESTED
    assert course.one(reviewer, lms.KIND_ASSIGNMENT, "A1").assignment.reviews_left == 1
    assert [work.has_reviewer for work in essay.report().works] == [True, False, False]
    assert (essay.read(reviewer, id_).text, essay.review(reviewer, 12)) == ("cem", id_)
    assert not essay.read("cem", id_).reviewer_name and not essay.read("cem", id_).HasField("due")
    course.accepted("", update_calculated_grades={})
    assert essay.grades() == {"ann": 15, "bob": 15, "cem": 12}
    assert essay.why_not(reviewer) == "REVIEWS_ENDED"
    second = course.accepted("grace", add_reviewer=late).item.id
    assert course.refused("grace", add_reviewer=late).reason == "NO_REVIEWER"
    course.now_ms += 4 * DAY_MS
    other = essay.read("grace", second).reviewer_name.lower()
    assert course.refused(other, write_review={"id": second, "feedback": "Late."}).reason == "REVIEWS_ENDED"


def test_a_request_for_a_review_costs_nobody_an_attempt(course: Course) -> None:
    essay = Essay(course, "ann bob cem")
    essay.extend("cem", 1)
    assert course.refused("grace", add_reviewer={"submission_id": "S1"}).reason == "NO_REVIEWER"
    assert course.refused("grace", add_reviewer={"submission_id": "S3"}).reason == "AUTHOR_HAS_TIME"
    assert essay.can_hand_in("bob")
    assert course.refused("grace", add_reviewer={"submission_id": "S2"}).reason == "WORK_NOT_REVIEWED"
    assert course.refused("ann", add_reviewer={"submission_id": "S1"}).reason == "WRONG_ROLE"
