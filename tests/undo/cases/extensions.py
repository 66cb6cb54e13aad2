"""More time for students and sections."""

from tests import thread_writes
from tests.undo.scenes import Scene, Write, case

RECALCULATED = ("Grade.version", "Grade.released_at", "Grade.graded_at", "Grade.regrade_until")
"""A recalculated score is released anew."""


@case("grant_extension")
def first_extension(scene: Scene) -> Write:
    [student] = scene.students(1)
    new = {"assignment_id": scene.assignment().id, "student": student, "due": scene.hour(48)}
    return scene.by_staff(grant_extension=new)


@case("grant_extension")
def changed_extension_of_a_team(scene: Scene) -> Write:
    id_, members = scene.assignment().id, scene.students(2)
    scene.send(set_teams={"assignment_id": id_, "teams": [{"members": members}]})
    new = {"assignment_id": id_, "student": members[0], "due": scene.hour(48)}
    scene.send(grant_extension=new)
    return scene.by_staff(grant_extension={**new, "due": scene.hour(scene.pick(24, 30, 72))})


@case("grant_extension", *RECALCULATED)
def extension_that_ends_a_penalty(scene: Scene) -> Write:
    scene.send(set_course_rules={"late_days": {}})
    new = {"assignment_id": scene.late_work("ann"), "student": "ann", "due": scene.hour(1)}
    return scene.by_staff(grant_extension=new)


@case("grant_extension")
def extension_that_ends_a_zero(scene: Scene) -> Write:
    id_ = scene.assignment(due=scene.hour(1)).id
    scene.wait(2)
    scene.send(import_grades={"grades": [{"assignment_id": id_, "student": "bob", "recorded": True}]})
    scene.course.release(id_)
    return scene.by_staff(grant_extension={"assignment_id": id_, "student": "bob", "due": scene.hour(9)})


@case("grant_extensions")
def extensions_that_grant_a_request(scene: Scene) -> Write:
    id_, students = scene.assignment().id, scene.students(3)
    scene.send(
        students[0], start_thread=thread_writes.personal_message(assignment_id=id_, due=scene.hour(30))
    )
    return scene.by_staff(
        grant_extensions={"assignment_id": id_, "usernames": students, "due": scene.hour(48)}
    )


@case("set_section_due")
def date_of_sections(scene: Scene) -> Write:
    id_ = scene.assignment(cutoff=scene.hour(30)).id
    for student, section in zip(scene.students(2), ("Red", "Blue"), strict=True):
        scene.send(set_sections={"usernames": [student], "sections": [section]})
    new = {"assignment_id": id_, "sections": ["Red"], "due": scene.hour(40), "cutoff": scene.hour(50)}
    scene.send(set_section_due=new)
    return scene.by_staff(set_section_due={**new, "sections": ["Red", "Blue"], "due": scene.hour(45)})


@case("set_extra_time")
def extra_time(scene: Scene) -> Write:
    scene.send(set_extra_time={"student": "ann", "percent": scene.pick(100, 125)})
    return scene.by_staff(set_extra_time={"student": "ann", "percent": 200})


@case("grant_late_days", *RECALCULATED)
def extra_late_days(scene: Scene) -> Write:
    scene.send(set_course_rules={"late_days": {"days": 1}})
    scene.late_work("ann")
    scene.late_work("ann")
    return scene.by_staff(grant_late_days={"student": "ann", "days": 3})
