"""How the points from the tests become grades."""

from typing import Any

import pytest

from lms_cluster.classroom.autograding.reports import points_for, score_of
from lms_cluster.classroom.autograding.trials import TRIALS_KEPT
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from tests.lms_cluster.classroom.autograding.lab import DAY_MS, HOUR_MS, PYTEST, RUBRIC, Lab, passing
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

GRADESCOPE, JUNIT = lms.TEST_LAYOUT_GRADESCOPE, lms.TEST_LAYOUT_JUNIT
THIRD = {"score": 333_333, "max_score": 333_333}


@pytest.mark.parametrize(
    ("report", "settings", "earned"),
    [
        (passing(2, of=3), {"layout": JUNIT}, 667),
        (passing(3, of=3), {"layout": JUNIT, "full_score": 6 * SCORE_UNIT}, 500),
        (passing(3, of=3), {"layout": GRADESCOPE}, 300),
        (passing(10, of=20), {"layout": GRADESCOPE}, None),
        (passing(10, of=20), {"layout": GRADESCOPE, "full_score": 20 * SCORE_UNIT}, 500),
        (lms.TestReport(tests=[THIRD] * 30), {"layout": GRADESCOPE}, 1000),
        (
            lms.TestReport(tests=[{"score": 1_666_667, "max_score": 1_666_667}] * 6),
            {"layout": GRADESCOPE},
            1000,
        ),
        (passing(3, score=7 * SCORE_UNIT), {"layout": GRADESCOPE}, 700),
        (passing(3, score=99 * SCORE_UNIT), {"layout": GRADESCOPE}, 1000),
        (passing(3, score=-SCORE_UNIT), {"layout": GRADESCOPE}, 0),
        (passing(3, of=3, exceeded=lms.RUN_LIMIT_TIME), {"layout": JUNIT}, None),
        (passing(3, of=3, exceeded=lms.RUN_LIMIT_TIME), {"layout": GRADESCOPE}, 300),
        (lms.TestReport(exceeded=lms.RUN_LIMIT_MEMORY), {"layout": GRADESCOPE}, None),
        (passing(3, failure=lms.RUN_FAILURE_TESTS), {"layout": GRADESCOPE}, None),
    ],
    ids=range(14),
)
def test_a_report_earns_its_share_of_ten_points(
    report: lms.TestReport, settings: dict[str, Any], earned: int | None
) -> None:
    message = lms.AutograderSettings(**settings)
    assert points_for(score_of(report, message), message, 10, tried_score=0) == earned


@pytest.mark.parametrize(("passed", "count", "earned"), [(2, 3, 667), (2, 4, None), (4, 4, None)])
def test_a_command_that_reports_more_tests_than_for_the_solution_gives_no_points(
    passed: int, count: int, earned: int | None
) -> None:
    settings = lms.AutograderSettings(layout=JUNIT, command="make test")
    assert points_for(score_of(passing(passed, of=count), settings), settings, 10, 3 * SCORE_UNIT) == earned


@pytest.mark.parametrize(
    ("settings", "skipped"),
    [({"command": "make test"}, []), ({}, [{"name": "test_b.py"}]), ({"layout": GRADESCOPE}, [])],
    ids=["command", "importorskip", "gradescope"],
)
def test_tests_that_are_missing_from_a_report_never_raise_its_share(
    course: Course, settings: dict[str, Any], skipped: list[dict[str, str]]
) -> None:
    lab = Lab(course)
    lab.set_tests(tried=False, **settings)
    lab.finish(lab.hand_in("ann").submission_id, passing(12, of=12, tests=skipped))
    (alert,) = lab.events("alan", lms.EVENT_KIND_TESTS_BLOCKED)
    assert alert.autograder.without_full_score == 1
    lab.finish(lab.trial(assignment_id="A1"), passing(11, of=12))
    assert lab.points() == {}
    for count in (24, 12):
        lab.finish(lab.trial(assignment_id="A1"), passing(count, of=count))
        assert (lab.points(), lab.autograder().without_full_score) == ({"S1": 500}, 0)
    for _ in range(TRIALS_KEPT):
        lab.trial(assignment_id="A1")
    lab.set_tests(limits={"seconds": 5})
    assert lab.for_runner(lab.hand_in("bob").submission_id).settings.full_score == 24 * SCORE_UNIT
    lab.finish("S2", passing(6, of=6))
    assert lab.points() == {"S1": 500, "S2": 250}
    lab.set_tests(b"other tests", tried=False)
    assert not lab.for_runner(lab.hand_in("bob").submission_id).settings.full_score


def test_a_result_that_relied_on_a_full_score_does_not_count_without_it(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests(tried=False, full_score=20 * SCORE_UNIT)
    lab.hand_in("ann", 10)
    lab.hand_in("bob")
    under_way = lab.waiting()["S2"]
    assert lab.points() == {"S1": 500}
    lab.set_tests(full_score=0)
    lab.finish(under_way, passing(10))
    assert (lab.points(), list(lab.waiting())) == ({}, ["S2"])


def test_the_result_of_earlier_tests_keeps_its_share_when_the_points_change(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 8)
    lab.set_tests(b"other tests")
    for points in (5, 20):
        lab.change(points=points)
        assert lab.points() == {"S1": 80 * points}


@pytest.mark.parametrize("best", [False, True])
@pytest.mark.parametrize(
    ("given", "is_drafted"), [({"excused": True}, False), ({"points": 9}, False), ({"points": 0}, True)]
)
def test_a_teammates_work_replaces_a_zero_but_no_excuse_and_no_points_of_a_person(
    course: Course, given: dict[str, Any], is_drafted: bool, best: bool
) -> None:
    lab = Lab(course, best_attempt=best)
    lab.set_tests()
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    course.now_ms = lab.due_ms + HOUR_MS
    course.accepted("grace", grade={"assignment_id": "A1", "student": "bob", **given})
    lab.hand_in("ann", 4)
    assert ("S3" in lab.points(), lab.points()["S2"]) == (is_drafted, 400)
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == ["S3"] * (not is_drafted)


def test_a_new_member_gets_no_points_that_a_person_has_overridden_for_the_team(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 10)
    course.grade("S1", points=2, version=1)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    assert lab.points() == {"S1": 200}
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == ["S2"]


@pytest.mark.parametrize("is_tested", [False, True])
@pytest.mark.parametrize(("row", "points"), [({"points": 3}, 300), ({"excused": True}, 0)])
def test_an_imported_grade_wins_before_and_after_the_result(
    course: Course, row: dict[str, Any], points: int, is_tested: bool
) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 8 if is_tested else None)
    grades = [{"assignment_id": "A1", "student": "ann", "version": int(is_tested), **row}]
    course.accepted("grace", import_grades={"grades": grades})
    lab.rerun()
    lab.finish("S1", passing(9))
    assert lab.points() == {"S1": points}


def test_a_release_never_has_the_draft_of_a_replaced_attempt(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 4)
    lab.hand_in("ann")
    assert course.release("A1").released == 0
    lab.change(best_attempt=True)
    lab.finish("S2", passing(3))
    assert lab.points() == {"S1": 400, "S2": 300}
    assert course.one("grace", lms.KIND_GRADE, "S2").grade.outdone


def test_each_member_of_a_team_gets_the_result_with_their_own_penalty(course: Course) -> None:
    lab = Lab(course, late={"percent": 10, "interval_seconds": 86_400})
    lab.set_tests()
    course.accepted(
        "grace", grant_extension={"assignment_id": "A1", "student": "bob", "due": at(lab.due_ms + DAY_MS)}
    )
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    course.now_ms = lab.due_ms + DAY_MS + HOUR_MS
    lab.hand_in("ann")
    assert list(lab.waiting()) == ["S1"]
    lab.finish("S1", passing(8))
    penalties = [
        course.one("grace", lms.KIND_SUBMISSION, id_).submission.late_percent for id_ in ("S1", "S2")
    ]
    assert min(penalties) > 0
    assert list(lab.points().values()) == [800 - 10 * percent for percent in penalties]
    assert [item.id for item in lab.events("bob", lms.EVENT_KIND_TEST_RUN_FINISHED)] == ["S2"]


def test_a_new_member_of_a_team_gets_its_result_without_another_run(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 8)
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    assert (lab.points(), lab.waiting()) == ({"S1": 800, "S2": 800}, {})
    assert lab.run("bob", "S2").report == passing(8)


def test_a_rerun_lists_the_changes_and_changes_no_released_grade(course: Course) -> None:
    lab = Lab(course)
    course.add("cem", lms.ROLE_STUDENT)
    lab.set_tests()
    for student in ("ann", "bob", "cem"):
        lab.hand_in(student, 5)
    course.grade("S2", points=7, version=1)
    course.release("A1")
    assert (lab.set_tests(b"better tests").outdated, lab.waiting()) == (3, {})
    lab.rerun()
    lab.finish("S1", passing(9))
    assert lab.rerun().rerun.waiting == 3
    for id_, passed in (("S1", 9), ("S2", 2), ("S3", 5)):
        assert not lab.events("grace", lms.EVENT_KIND_RERUN_FINISHED)
        lab.finish(id_, passing(passed))
    (item,) = lab.events("grace", lms.EVENT_KIND_RERUN_FINISHED)
    changes = [
        (c.student, c.before, c.after, c.released, c.overridden) for c in item.autograder.rerun.changes
    ]
    assert changes == [("ann", 500, 900, True, False), ("bob", 500, 200, True, True)]
    assert (lab.points(), lab.points("ann")) == ({"S1": 900, "S2": 700, "S3": 500}, {"S1": 500})
    assert len(lab.events("ann", lms.EVENT_KIND_TEST_RUN_FINISHED)) == 1
    assert (course.release("A1").released, lab.points("ann")) == (1, {"S1": 900})
    failed = [(each.name, each.failed, each.students) for each in lab.autograder().failed_tests]
    assert failed[:2] == [("test_9", 3, 3), ("test_5", 2, 3)]


def test_the_tests_fill_their_criterion_unless_a_person_gives_other_points(course: Course) -> None:
    lab = Lab(course, rubric=RUBRIC)
    lab.set_tests(criterion="tests")
    style = {"points": 3, "rubric": [{"criterion": "style", "points": 3}], "feedback": "Tidy."}
    lab.hand_in("ann")
    assert course.refused("grace", grade={"submission_id": "S1", **style}).reason == "NOT_TESTED"
    assert course.refused("grace", grade_piece={"submission_id": "S1", "earned": 400}).reason == "NOT_TESTED"
    lab.finish("S1", passing(5))
    lab.hand_in("bob", 5)
    assert lab.points() == {}
    assert course.accepted("grace", claim={"submission_id": "S1"}).piece.earned == 700
    course.accepted("alan", grade={"submission_id": "S1", **style})
    own = [*style["rubric"], {"criterion": "tests", "points": 1}]
    course.accepted("alan", grade={"submission_id": "S2", "points": 4, "rubric": own})
    assert lab.points() == {"S1": 600, "S2": 400}
    lab.rerun()
    for id_ in ("S1", "S2"):
        lab.finish(id_, passing(10))
    grade = course.one("grace", lms.KIND_GRADE, "S1").grade
    assert (lab.points(), grade.feedback, grade.grader) == ({"S1": 900, "S2": 400}, "Tidy.", "Alan")
    assert [score.points for score in grade.rubric] == [6, 3]
    for criterion in ("style", ""):
        lab.set_tests(criterion=criterion)
        assert lab.points() == {"S1": 900, "S2": 400}


STYLE = {"criterion": "style", "points": 3}


@pytest.mark.parametrize(
    ("given", "after_rerun"),
    [
        ({"earned": 700}, 1000),
        ({"grade": {"points": 3, "rubric": [STYLE], "feedback": "Long lines."}}, 900),
        ({"grade": {"points": 6, "rubric": [STYLE, {"criterion": "tests", "points": 3}]}}, 600),
    ],
)
def test_typed_points_stay_even_if_the_tests_gave_the_same(
    course: Course, given: dict[str, object], after_rerun: int
) -> None:
    lab = Lab(course, rubric=RUBRIC)
    lab.set_tests(criterion="tests")
    lab.hand_in("ann", 5)
    course.accepted("grace", grade_piece={"submission_id": "S1", **given})
    lab.rerun()
    lab.finish("S1", passing(10))
    assert lab.points() == {"S1": after_rerun}


def test_drafts_follow_the_assignments_points_and_the_criterion_must_stay(course: Course) -> None:
    lab = Lab(course)
    lab.set_tests()
    lab.hand_in("ann", 8)
    (change,) = lab.change(points=5).score_changes.changes
    assert (change.score_before, change.maximum_before, change.score, change.maximum) == (800, 1000, 400, 500)
    lab.change(points=10, rubric=RUBRIC)
    lab.set_tests(criterion="tests")
    assert (lab.points(), lab.run("grace", "S1").earned) == ({}, 480)
    without = {"assignment_id": "A1", "version": 2, "assignment": lab.assignment | {"rubric": []}}
    assert course.refused("grace", change_assignment=without).violations[0].reason == "CRITERION_HAS_TESTS"


@pytest.mark.parametrize("proof", ["trial", "submission"])
def test_a_zero_is_no_grade_until_the_tests_have_given_points_to_somebody(course: Course, proof: str) -> None:
    lab = Lab(course)
    lab.set_tests(tried=False)
    lab.hand_in("ann", 0)
    (alert,) = lab.events("alan", lms.EVENT_KIND_TESTS_BLOCKED)
    assert (lab.points(), alert.autograder.zeros_wait) == ({}, 1)
    run = lab.trial(assignment_id="A1") if proof == "trial" else lab.hand_in("bob").submission_id
    lab.finish(run, passing(1))
    assert (lab.points()["S1"], lab.autograder().zeros_wait) == (0, 0)


def test_tests_are_copied_into_a_new_term_and_their_removal_keeps_the_grades(course: Course) -> None:
    lab = Lab(course)
    lab.hand_in("ann")
    lab.set_tests(runs_per_day=3)
    lab.finish("S1", passing(8))
    second = course.assignment()
    tests = {"request": {"assignment_id": second, "settings": lab.settings}, "archive": PYTEST}
    settings = course.accepted("grace", set_autograder=tests).item.autograder.settings
    course.accepted("alan", set_autograder={"request": {"assignment_id": "A1", "remove": True}})
    assert (lab.points(), course.ids("ann", lms.KIND_TEST_RUN)) == ({"S1": 800}, [])
    copies = [{"assignment_id": id_, "due": at(lab.due_ms)} for id_ in ("A1", second)]
    course.accepted(
        "grace", start_term={"name": "Spring", "starts": at(course.now_ms), "assignments": copies}
    )
    assert [
        (item.id, item.autograder.settings) for item in course.get("alan", lms.KIND_AUTOGRADER).items
    ] == [("A4", settings)]


@pytest.mark.parametrize("layout", [JUNIT, GRADESCOPE])
@pytest.mark.parametrize(
    ("best", "order"),
    [
        (False, "S1 grade again S2"),
        (False, "grade again S2"),
        (True, "S1 grade again S2"),
        (True, "again S1 S2 grade"),
        (True, "again grade S2 S1"),
    ],
)
def test_a_result_that_would_replace_a_persons_grade_waits_for_the_staff(
    course: Course, best: bool, order: str, layout: int
) -> None:
    lab = Lab(course, best_attempt=best)
    lab.set_tests(layout=layout, tried=False)
    lab.hand_in("ann", files=[course.upload("ann", b"return 3", "add.py")])
    for step in order.split():
        if step == "grade":
            course.grade("S1", points=0, version=int("S1" in lab.points()))
        elif step == "again":
            lab.hand_in("ann", files=[course.upload("ann", b"return 3 # again", "add.py")])
        else:
            lab.finish(step, passing(10))
    lab.hand_in("bob", 10)
    assert lab.points() == {"S1": 0, "S3": 1000}
    assert course.ids("grace", lms.KIND_SUBMISSION, filter={"pending": True}) == ["S2"]
    (alert,) = lab.events("alan", lms.EVENT_KIND_TESTS_BLOCKED)
    assert alert.autograder.held_ids == ["S2"]
    course.grade("S2", points=9)
    assert (lab.points()["S2"], lab.autograder().held) == (900, 0)


def test_only_higher_results_wait_if_the_best_attempt_counts(course: Course) -> None:
    lab = Lab(course, best_attempt=True)
    lab.set_tests()
    for passed in (3, 7, 8, 10):
        lab.hand_in("ann", passed)
    course.grade("S4", points=3, version=1)
    assert (lab.points(), lab.autograder().held_ids) == ({"S1": 300, "S4": 300}, ["S2", "S3"])
    assert course.accepted("grace", claim={"submission_id": "S3"}).piece.earned == 800
    course.grade("S3", points=8)
    assert (lab.points()["S2"], lab.autograder().held) == (700, 0)


def test_a_rerun_raises_no_released_attempt_above_a_persons_grade(course: Course) -> None:
    lab = Lab(course, best_attempt=True)
    lab.set_tests()
    for passed in (3, 4):
        lab.hand_in("ann", passed)
    course.grade("S2", points=5, version=1)
    course.release("A1")
    lab.rerun()
    lab.finish("S1", passing(10))
    assert (lab.points(), lab.autograder().held_ids) == ({"S1": 300, "S2": 500}, ["S1"])
    assert lab.autograder().rerun.changes[0].overridden


@pytest.mark.parametrize(("rules", "held"), [(11, 0), (12, 1)])
def test_the_stored_outcome_of_earlier_rules_has_no_held_result(
    course: Course, rules: int, held: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("tests.lms_cluster.course.RULES_VERSION", rules)
    lab = Lab(course)
    lab.set_tests()
    for given in ({"points": 3}, {"excused": True}):
        course.accepted("grace", grade={"submission_id": lab.hand_in("ann").submission_id, **given})
    lab.hand_in("ann", 9)
    assert (lab.set_tests(runs_per_day=9).held, lab.rerun().held) == (held, held)


def with_checked_exercise(course: Course, solution: lms.TestReport) -> Lab:
    lab = Lab(course)
    files = {"student_files": ["a.c"], "solution_files": ["solution/a.c"]}
    lab.archive = lab.archive | {"exercise": {"kind": lms.TEST_KIND_SCRIPT, "command": "make test", **files}}
    lab.set_tests(tried=False)
    lab.finish(*lab.waiting(), solution)
    return lab


def accepting(settings: lms.AutograderSettings, *checks: int) -> dict:
    return {"request": {"assignment_id": "A1", "settings": settings, "accepted_checks": checks}}


@pytest.mark.parametrize("kind", [lms.TEST_KIND_PYTEST, lms.TEST_KIND_GRADESCOPE, lms.TEST_KIND_NBGRADER])
@pytest.mark.parametrize(
    ("starter", "solution", "failed"),
    [(9, 10, ""), (10, 10, "STARTER"), (0, 9, "SOLUTION"), (10, None, "STARTER SOLUTION")],
)
def test_tests_count_only_after_each_failed_check_is_accepted(
    course: Course, kind: int, starter: int, solution: int | None, failed: str
) -> None:
    lab = Lab(course)
    files = {"student_files": ["a.c"], "solution_files": ["solution/a.c"], "has_starter": True}
    lab.archive = lab.archive | {"exercise": {"kind": kind, **files}}
    settings = lab.set_tests(tried=False).settings
    lab.finish("V1", passing(starter, is_whole=True))
    lab.finish("V2", passing(solution, is_whole=True) if solution else lms.TestReport())
    for student, passed in (("ann", 8), ("bob", 10)):
        lab.finish(lab.hand_in(student).submission_id, passing(passed, is_whole=True))
    assert len(lab.events("alan", lms.EVENT_KIND_TESTS_BLOCKED)) == bool(failed)
    lab.set_tests(full_score=10 * SCORE_UNIT)
    for name in failed.split():
        assert lab.points() == {}
        course.accepted(
            "alan", set_autograder=accepting(settings, lms.SetupCheck.Value(f"SETUP_CHECK_{name}"))
        )
    assert lab.points() == {"S1": 800, "S2": 1000}


def test_a_decision_holds_only_for_the_tests_that_were_checked(course: Course) -> None:
    lab = with_checked_exercise(course, passing(8, is_whole=True))
    decision = accepting(lab.autograder().settings, lms.SETUP_CHECK_SOLUTION)
    course.accepted("grace", set_autograder=decision)
    lab.set_tests(b"other tests", tried=False)
    lab.finish(*lab.waiting(), passing(8, is_whole=True))
    assert "have changed" in str(course.refused("grace", set_autograder=decision))
    assert lab.autograder().failed_checks == [lms.SETUP_CHECK_SOLUTION]
    lab.finish(lab.trial(assignment_id="A1"), passing(10, is_whole=True))
    assert not lab.autograder().failed_checks


def test_further_tests_in_an_exercise_with_a_proposed_command_give_no_points(course: Course) -> None:
    lab = with_checked_exercise(course, passing(1, of=1, is_whole=True))
    lab.finish(lab.hand_in("ann").submission_id, passing(3, of=4))
    assert lab.points() == {}


def test_the_solution_of_an_exercise_may_fail_a_test_without_points(course: Course) -> None:
    remark = lms.TestCase(name="style", status=lms.TEST_STATUS_FAILED)
    lab = with_checked_exercise(course, passing(10, is_whole=True, tests=[remark]))
    lab.hand_in("ann", 8)
    assert lab.points() == {"S1": 800}


def test_the_points_of_nbgrader_are_not_scaled_up(course: Course) -> None:
    lab = Lab(course)
    lab.archive = lab.archive | {"exercise": {"kind": lms.TEST_KIND_NBGRADER, "student_files": ["a.ipynb"]}}
    lab.set_tests(tried=False)
    lab.finish(lab.hand_in("ann").submission_id, passing(3, of=3, is_whole=True))
    assert lab.points() == {"S1": 300}


@pytest.mark.parametrize("full_score", [0, 10 * SCORE_UNIT, 5 * SCORE_UNIT])
@pytest.mark.parametrize("proof", ["trial", "submission", "decision"])
def test_lost_points_are_no_grade_until_all_tests_are_known_to_work(
    course: Course, proof: str, full_score: int
) -> None:
    lab = Lab(course)
    lab.archive = lab.archive | {"exercise": {"kind": lms.TEST_KIND_CLASSROOM, "student_files": ["a.py"]}}
    settings = lab.set_tests(tried=False, full_score=full_score).settings
    lab.finish(lab.trial(assignment_id="A1"), passing(9, is_whole=True))
    lab.finish(lab.hand_in("ann").submission_id, passing(2, is_whole=True))
    lab.finish(lab.hand_in("bob").submission_id, passing(2, of=2))
    (alert,) = lab.events("alan", lms.EVENT_KIND_TESTS_BLOCKED)
    assert (lab.points(), alert.autograder.failed_checks) == ({}, [lms.SETUP_CHECK_PASSABLE])
    if proof == "decision":
        course.accepted("grace", set_autograder=accepting(settings, lms.SETUP_CHECK_PASSABLE))
    else:
        run = lab.trial(assignment_id="A1") if proof == "trial" else lab.hand_in("bob").submission_id
        lab.finish(run, passing(10, is_whole=True))
    earned = 400 if full_score == 5 * SCORE_UNIT else 200
    assert (lab.points()["S1"], lab.autograder().failed_checks) == (earned, [])


@pytest.mark.parametrize("is_skipped", [False, True])
def test_a_solution_that_only_reaches_a_low_full_score_lifts_no_hold(
    course: Course, is_skipped: bool
) -> None:
    lab = Lab(course)
    files = {"student_files": ["a.py"], "solution_files": ["solution/a.py"]}
    lab.archive = lab.archive | {"exercise": {"kind": lms.TEST_KIND_PYTEST, **files}}
    lab.set_tests(tried=False, full_score=5 * SCORE_UNIT)
    skipped = lms.TestCase(name="test_b.py", status=lms.TEST_STATUS_SKIPPED)
    lab.finish("V1", passing(6, of=6, tests=[skipped]) if is_skipped else passing(6, is_whole=True))
    lab.finish(lab.hand_in("ann").submission_id, passing(2, is_whole=True))
    lab.set_tests(tried=False, full_score=10 * SCORE_UNIT)
    lab.finish(lab.trial(assignment_id="A1"), passing(1, is_whole=True))
    assert (lab.points(), lab.autograder().failed_checks) == ({}, [lms.SETUP_CHECK_PASSABLE])
