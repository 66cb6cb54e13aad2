"""Sections, teams and accounts."""

from protos import lms_pb2 as lms
from tests.undo.scenes import Scene, Write, case


@case("set_sections")
def first_section(scene: Scene) -> Write:
    scene.send(set_sections={"usernames": ["ann", "bob"]})
    return Write(
        scene.pick("grace", "root"), {"set_sections": {"usernames": ["ann", "bob"], "sections": ["Red"]}}
    )


@case("set_sections")
def move_that_keeps_a_passed_date(scene: Scene) -> Write:
    id_, [student, other] = scene.assignment(due=scene.hour(1)).id, scene.students(2)
    scene.send(set_sections={"usernames": [student], "sections": ["Red"]})
    scene.send(set_sections={"usernames": [other], "sections": ["Blue"]})
    scene.send(set_section_due={"assignment_id": id_, "sections": ["Red"], "due": scene.hour(9)})
    scene.wait(2)
    scene.course.submission(student, id_)
    return Write("grace", {"set_sections": {"usernames": [student], "sections": ["Blue"]}})


@case("set_teams")
def move_between_teams(scene: Scene) -> Write:
    id_, students = scene.assignment().id, scene.students(4)
    scene.send(
        set_teams={"assignment_id": id_, "teams": [{"members": students[:2]}, {"members": students[2:]}]}
    )
    return scene.by_staff(set_teams={"assignment_id": id_, "teams": [{"members": students[1:]}]})


@case("set_teams")
def end_of_the_students_own_teams(scene: Scene) -> Write:
    id_, students = scene.assignment().id, scene.students(3)
    scene.send(set_teams={"assignment_id": id_, "team_max": 3})
    team = scene.send(
        students[0], change_team_membership={"assignment_id": id_, "invited": students[1:]}
    ).item
    scene.send(students[1], change_team_membership={"team_id": team.id})
    return scene.by_staff(set_teams={"assignment_id": id_, "team_max": 1})


@case("set_teams")
def first_teams(scene: Scene) -> Write:
    new = {"assignment_id": scene.assignment().id, "teams": [{"members": scene.students(2)}], "team_max": 2}
    return scene.by_staff(set_teams=new)


def _new_student(scene: Scene) -> str:
    """Disabling ends a student's sessions, which other cases need."""
    username = f"eve{len(scene.course.log)}"
    scene.course.add(username, lms.ROLE_STUDENT)
    scene.course.submission(username, scene.assignment().id)
    return username


@case("set_disabled")
def disabling(scene: Scene) -> Write:
    return Write("root", {"set_disabled": {"username": _new_student(scene), "disabled": True}})


@case("set_disabled")
def enabling(scene: Scene) -> Write:
    username = _new_student(scene)
    scene.send("root", set_disabled={"username": username, "disabled": True})
    return Write("root", {"set_disabled": {"username": username}})


@case("import_roster")
def dropped_student(scene: Scene) -> Write:
    return Write("root", {"import_roster": {"dropped": [{"username": _new_student(scene)}]}})
