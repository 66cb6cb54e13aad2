"""Settings and dates of assignments, quizzes and the course."""

from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import LEADER
from tests.undo.cases.extensions import RECALCULATED
from tests.undo.scenes import Scene, Write, case

VERSIONS = ("Assignment.changes", "Assignment.version")
WEIGHTS_AUTHOR = ("GradeWeights.author", "GradeWeights.set_at")


def _changed(scene: Scene, old: dict[str, Any], new: dict[str, Any]) -> Write:
    content = {"title": "Essay", "instructions": "Why odd?", "points": 20, "due": scene.hour(24), **old}
    id_ = scene.assignment(**content).id
    return scene.by_staff(change_assignment={"assignment_id": id_, "assignment": content | new})


@case("change_assignment", *VERSIONS)
def several_settings(scene: Scene) -> Write:
    old = {"cutoff": scene.hour(60), "attempts_max": 2, "late": {"percent": 5, "interval_seconds": 3_600}}
    new = {
        "title": "Report",
        "instructions": "Why even?",
        "points": 30,
        "due": scene.hour(48),
        "opens": scene.hour(2),
        "cutoff": None,
        "attempts_max": 0,
        "late": {"steps": [{"after_minutes": 0, "percent": 10}]},
        "best_attempt": True,
        "pass_percent": 50,
        "late_days_max": 0,
    }
    return _changed(scene, old, dict(scene.random.sample(sorted(new.items()), 8)))


@case("change_assignment", *VERSIONS)
def opening_too_early(scene: Scene) -> Write:
    return _changed(scene, {"opens": scene.hour(2)}, {"opens": None})


@case("change_assignment", *VERSIONS)
def settings_of_a_quiz(scene: Scene) -> Write:
    quiz = {"questions": [LEADER], "settings": {"limit_minutes": 10}}
    old = {"points": LEADER.points, "cutoff": scene.hour(24), "quiz": quiz}
    settings = {"limit_minutes": scene.pick(0, 20), "shuffle_choices": True, "hold_scores": False}
    return _changed(scene, old, {"quiz": {**quiz, "settings": settings}})


@case("change_assignment", *VERSIONS, *RECALCULATED)
def due_date_of_graded_work(scene: Scene) -> Write:
    scene.send(set_course_rules={"late_days": {}})
    id_ = scene.late_work("bob")
    late = {"percent": 10, "interval_seconds": 86_400}
    new = {"title": "Essay", "instructions": "Why odd?", "points": 20, "due": scene.hour(5), "late": late}
    return scene.by_staff(change_assignment={"assignment_id": id_, "assignment": new})


def _groups(scene: Scene, first: int) -> list[dict[str, Any]]:
    return [
        {"name": name, "weight": weight, "assignment_ids": [scene.assignment().id]}
        for name, weight in (("Labs", first), ("Exams", 100 - first))
    ]


@case("change_assignment", *WEIGHTS_AUTHOR)
def group_in_the_total(scene: Scene) -> Write:
    groups = _groups(scene, 40)
    scene.send(set_grade_weights={"groups": groups})
    same = {"title": "Essay", "instructions": "Why odd?", "points": 20, "due": scene.hour(24)}
    change = {"assignment_id": groups[0]["assignment_ids"][0], "assignment": same}
    scene.send(set_course_rules={"late": {}})
    return scene.by_staff(change_assignment={**change, "group": scene.pick("Exams", "")})


@case("set_grade_weights", *WEIGHTS_AUTHOR)
def weights(scene: Scene) -> Write:
    scene.send(set_grade_weights={"groups": _groups(scene, 40)})
    return scene.by_staff(set_grade_weights={"groups": scene.pick(_groups(scene, 70), [])})


@case("set_course_rules", *RECALCULATED)
def rules_of_the_course(scene: Scene) -> Write:
    letters = {"letters": [{"name": "Pass", "from_hundredths": 5_000}, {"name": "Fail"}]}
    scene.send(set_course_rules={"late_days": {}, "regrade_days": 3, "letters": scene.pick(letters, {})})
    scene.late_work("cid")
    new = {"late_days": {"days": 2}, "regrade_days": 0, "late": {"percent": 20, "interval_seconds": 3_600}}
    return scene.by_staff(set_course_rules={**new, "letters": {"letters": [{"name": "Seen"}]}})


@case("set_forum_mode")
def forum_mode(scene: Scene) -> Write:
    scene.course.accepted("ann", start_thread={"text": "Why odd?", "audience": "THREAD_AUDIENCE_CLASS"})
    return Write("grace", {"set_forum_mode": {"mode": scene.pick(lms.FORUM_MODE_HELD, lms.FORUM_MODE_OFF)}})


@case("set_tutoring", "Tutoring.author", "Tutoring.set_at")
def policy_of_the_tutor(scene: Scene) -> Write:
    new = {"policy": scene.pick(lms.TUTOR_POLICY_HINT, lms.TUTOR_POLICY_OFF), "protection_off": True}
    return Write(scene.pick("grace", "root"), {"set_tutoring": new})


@case("set_course_details")
def course_details(scene: Scene) -> Write:
    scene.send(set_course_details=scene.pick({}, {"title": "Soils", "time_zone": "Asia/Tokyo"}))
    title, zone = {"title": "Rocks"}, {"time_zone": "Europe/Berlin"}
    return Write("grace", {"set_course_details": scene.pick(title, zone, title | zone)})


@case("set_support_contact")
def support_contact(scene: Scene) -> Write:
    scene.send(set_support_contact={"text": scene.pick("", "Call 123.")})
    return Write("grace", {"set_support_contact": {"text": "Call 456."}})
