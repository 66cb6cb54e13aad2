"""Grades, their release and hiding, and attendance."""

from typing import Any

from protos import lms_pb2 as lms
from tests.undo.scenes import STUDENTS, Scene, Write, case

NEW_VERSION = ("Grade.version",)
RUBRIC = [{"criterion": "clarity", "points": 8}, {"criterion": "proof", "points": 12}]


def _handed_in(scene: Scene, **rules: Any) -> tuple[str, dict[str, str]]:
    """Returns an assignment, and each student's submission."""
    id_ = scene.assignment(rubric=RUBRIC, **rules).id
    return id_, {student: scene.course.submission(student, id_) for student in STUDENTS}


def _grade(scene: Scene, work: str, **more: Any) -> dict[str, Any]:
    scores = [{"criterion": each["criterion"], "points": scene.pick(2, 5, 8)} for each in RUBRIC]
    total = sum(each["points"] for each in scores)
    return {"submission_id": work, "points": total, "rubric": scores, "feedback": "See page 2.", **more}


def _graded(scene: Scene, **rules: Any) -> tuple[str, dict[str, str]]:
    """Ann has a released grade, bob a draft on top of one, cid a draft, and dan no grade."""
    id_, work = _handed_in(scene, **rules)
    file = scene.course.upload("grace", id_.encode(), "remarks.txt")
    scene.send(grade=_grade(scene, work["ann"], release=True, files=[file]))
    scene.send(grade=_grade(scene, work["bob"], release=True))
    scene.send(grade=_grade(scene, work["bob"], version=1, feedback="See page 3."))
    scene.send(grade=_grade(scene, work["cid"]))
    return id_, work


def _edits(scene: Scene, id_: str, value: int) -> list[dict[str, Any]]:
    grid = scene.course.get("grace", lms.KIND_GRADE_GRID, filter={"assignment_id": id_, "people": STUDENTS})
    edit = {"assignment_id": id_, "value": value, "seen_maximum": 2000}
    return [
        edit
        | {"student": row.student, "seen_value": row.cells[0].value, "seen_attempt": row.cells[0].attempt}
        for row in grid.items[0].grade_grid.rows
    ]


@case("grade")
def first_grade(scene: Scene) -> Write:
    _, work = _handed_in(scene, final_grade=True)
    return scene.by_staff(grade=_grade(scene, work["ann"], release=scene.pick(True, False)))


@case("grade")
def grade_without_a_submission(scene: Scene) -> Write:
    new = {"assignment_id": scene.assignment().id, "student": "ann", "points": 7}
    return scene.by_staff(grade={**new, "release": scene.pick(True, False)})


@case("grade", *NEW_VERSION)
def corrected_grade(scene: Scene) -> Write:
    _, work = _graded(scene)
    student, version = scene.pick(("ann", 1), ("bob", 2), ("cid", 1))
    new = {"submission_id": work[student], "points": 19, "feedback": "Better.", "version": version}
    return scene.by_staff(grade={**new, "release": scene.pick(True, False)})


@case("grade_team")
def grade_of_a_team(scene: Scene) -> Write:
    id_, members = scene.assignment(rubric=RUBRIC).id, scene.students(3)
    scene.send(set_teams={"assignment_id": id_, "teams": [{"members": members}]})
    work = scene.course.submission(members[0], id_)
    return scene.by_staff(grade_team={"grade": _grade(scene, work, release=scene.pick(True, False))})


@case("grade_piece", "Submission.claimed_by", "Submission.own_claim")
def saved_piece(scene: Scene) -> Write:
    _, work = _handed_in(scene)
    piece = {"submission_id": work["ann"], "part": scene.pick("", "proof")}
    comment = {"text": "Vague.", "deductions": [{"criterion": "proof", "amount": 200}]}
    earned = scene.send(claim={**piece, "mark": {"comment": comment}}).piece.earned
    return Write("grace", {"grade_piece": {**piece, "earned": earned, "stop": True}})


@case("grade_piece", *NEW_VERSION, "Submission.own_claim")
def corrected_piece(scene: Scene) -> Write:
    _, work = _graded(scene)
    typed = {"submission_id": work["ann"], "version": 1, "grade": {"points": 19}, "stop": True}
    return scene.by_staff(grade_piece=typed)


@case("enter_scores", *NEW_VERSION)
def scores_in_the_grid(scene: Scene) -> Write:
    return scene.by_staff(enter_scores={"edits": _edits(scene, _graded(scene)[0], 1950)})


@case("enter_scores", *NEW_VERSION)
def excuses(scene: Scene) -> Write:
    id_ = scene.pick(_graded(scene)[0], scene.assignment().id)
    return scene.by_staff(enter_scores={"edits": _edits(scene, id_, -2)})


@case("import_grades")
def zeros_for_missing_work(scene: Scene) -> Write:
    id_ = scene.assignment(due=scene.hour(1)).id
    scene.wait(2)
    zeros = [{"assignment_id": id_, "student": each, "recorded": True} for each in scene.students(3)]
    return scene.by_staff(import_grades={"grades": zeros, "missing_work": True})


@case("import_grades", *NEW_VERSION)
def imported_grades(scene: Scene) -> Write:
    id_, _ = _graded(scene, best_attempt=scene.pick(True, False))
    versions = zip(STUDENTS, (1, 2, 1, 0), strict=True)
    rows = [{"assignment_id": id_, "student": name, "version": each, "points": 19} for name, each in versions]
    return scene.by_staff(import_grades={"grades": rows})


@case("release")
def release_of_an_assignment(scene: Scene) -> Write:
    return scene.by_staff(release={"assignment_id": _graded(scene, final_grade=True)[0]})


@case("release")
def release_of_one_grade(scene: Scene) -> Write:
    return scene.by_staff(release={"submission_id": _graded(scene)[1][scene.pick("bob", "cid")]})


@case("hide_grades")
def hidden_grades(scene: Scene) -> Write:
    id_, _ = _graded(scene)
    scene.send("bob", request_regrade={"assignment_id": id_, "reason": "Page 2 was not read."})
    return scene.by_staff(hide_grades={"assignment_id": id_, "students": scene.pick([], ["bob"])})


@case("count_attempt")
def earlier_attempt(scene: Scene) -> Write:
    id_, work = _graded(scene)
    student = scene.pick("ann", "cid", "dan")
    scene.course.submission(student, id_)
    return Write("grace", {"count_attempt": {"submission_id": work[student]}})


@case("set_final_grade")
def final_grade(scene: Scene) -> Write:
    group = {"name": "All", "weight": 100, "assignment_ids": [scene.assignment().id]}
    scene.send(set_grade_weights={"groups": [group]})
    earlier = scene.pick({}, {"percent_hundredths": 7000, "reason": "An oral exam."})
    scene.send(set_final_grade={"student": "ann", "grade": earlier})
    new = {"student": "ann", "grade": {"percent_hundredths": 9000, "reason": "A typo."}}
    return Write("grace", {"set_final_grade": new})


def _meeting(scene: Scene) -> str:
    scene.wait(30)
    absent = [{"student": "ann", "presence": lms.PRESENCE_ABSENT}]
    return scene.send(take_attendance={"day": scene.hour(-1), "statuses": absent}).item.id


def _excused(*students: str) -> list[dict[str, Any]]:
    return [{"student": each, "presence": lms.PRESENCE_EXCUSED} for each in students]


@case("take_attendance")
def excuses_on_a_list(scene: Scene) -> Write:
    new = {"lecture_id": _meeting(scene), "statuses": _excused("ann", "bob")}
    return scene.by_staff(take_attendance={**new, "rest_present": scene.pick(True, False)})


@case("take_attendance")
def excuses_in_advance(scene: Scene) -> Write:
    _meeting(scene)
    day = {"day": scene.hour(scene.pick(-1, 48)), "in_advance": True}
    scene.send(take_attendance={**day, "statuses": _excused("cid")})
    return scene.by_staff(take_attendance={**day, "statuses": [*_excused("bob"), {"student": "cid"}]})


@case("correct_attendance")
def excuse_from_a_meeting(scene: Scene) -> Write:
    return scene.by_staff(
        correct_attendance={"lecture_id": _meeting(scene), **_excused(scene.pick("ann", "bob"))[0]}
    )
