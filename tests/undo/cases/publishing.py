"""Publishing, scheduling, unpublishing and withdrawing."""

from typing import Any

from protos import lms_pb2 as lms
from tests.undo.scenes import Scene, Write, case

PUBLISHED, SCHEDULED = lms.PUBLICATION_STATE_PUBLISHED, lms.PUBLICATION_STATE_SCHEDULED
UNPUBLISHED, WITHDRAWN = lms.PUBLICATION_STATE_UNPUBLISHED, lms.PUBLICATION_STATE_WITHDRAWN
DATES = ("Material.published_at", "Announcement.announced_at", "Assignment.created_at")
"""An unpublished item shows staff when it was last published."""
QUIZ = {"questions": [{"text": "Odd?", "points": 20, "choices": ["yes", "no"], "right": [0]}]}


def _version(scene: Scene, author: str = "grace") -> dict[str, Any]:
    text = f"A quorum is a majority, part {len(scene.course.log)}."
    file = scene.course.upload(author, text.encode(), "slides.txt")
    return {"material": {"title": "Slides", "file": file}, "sections": [{"place": "page 1", "text": text}]}


def _material(scene: Scene) -> str:
    id_ = scene.send(publish_material=_version(scene)).item.id
    scene.send("ann", read_material={"material_id": id_})
    return id_


def _graded_assignment(scene: Scene) -> str:
    id_ = scene.assignment().id
    scene.send(set_teams={"assignment_id": id_, "teams": [{"members": ["cid", "dan"]}]})
    scene.send(grant_extension={"assignment_id": id_, "student": "bob", "due": scene.hour(30)})
    scene.course.grade(scene.course.submission("ann", id_))
    scene.course.release(id_)
    return id_


def _week(scene: Scene) -> tuple[str, list[str]]:
    """A new week, with a published material and a published assignment."""
    week, items = (
        f"W{len(scene.course.ids('grace', lms.KIND_WEEK)) + 1}",
        [_material(scene), scene.assignment().id],
    )
    scene.send(change_week={"week_id": week, "title": "Elections", "item_ids": items})
    return week, items


def _states(scene: Scene, state: int, *item_ids: str) -> dict[str, Any]:
    at = scene.hour(scene.pick(2, 3, 5)) if state == SCHEDULED else None
    return {"items": [{"item_id": id_, "state": state, "at": at} for id_ in item_ids]}


def _one_of_each_kind(scene: Scene) -> list[str]:
    quiz = scene.assignment(quiz=QUIZ, cutoff=scene.hour(24)).id
    return [_material(scene), _graded_assignment(scene), quiz, scene.course.announcement()]


@case("set_publication")
def unpublished_items(scene: Scene) -> Write:
    items = _one_of_each_kind(scene)
    scene.wait(1)
    return scene.by_staff(set_publication=_states(scene, scene.pick(UNPUBLISHED, SCHEDULED), *items))


@case("set_publication", *DATES, "Scheduled.author")
def items_that_are_published_again(scene: Scene) -> Write:
    items = _one_of_each_kind(scene)
    scene.send(set_publication=_states(scene, scene.pick(UNPUBLISHED, SCHEDULED), *items))
    scene.wait(1)
    return scene.by_staff(set_publication=_states(scene, PUBLISHED, *items))


@case("set_publication")
def restored_items(scene: Scene) -> Write:
    items = _material(scene), _graded_assignment(scene)
    scene.send(set_publication=_states(scene, WITHDRAWN, *items))
    return scene.by_staff(set_publication=_states(scene, PUBLISHED, *items))


@case("set_publication")
def unpublished_week(scene: Scene) -> Write:
    week, _ = _week(scene)
    scene.send(set_publication=_states(scene, SCHEDULED, week))
    return scene.by_staff(set_publication=_states(scene, UNPUBLISHED, week))


@case("publish_week", "Scheduled.author")
def published_week(scene: Scene) -> Write:
    week, _ = _week(scene)
    scene.send(set_publication=_states(scene, UNPUBLISHED, week))
    return scene.by_staff(publish_week={"week_id": week, **scene.pick({"now": True}, {"at": scene.hour(2)})})


@case("withdraw_material")
def withdrawn_material(scene: Scene) -> Write:
    return scene.by_staff(withdraw_material={"material_id": _material(scene)})


@case("withdraw_assignment")
def withdrawn_assignment(scene: Scene) -> Write:
    return scene.by_staff(withdraw_assignment={"assignment_id": _graded_assignment(scene)})


@case("change_schedule")
def moved_announcement(scene: Scene) -> Write:
    new = {"at": scene.hour(200), "announcement": {"text": "No lab today."}}
    id_ = scene.send(schedule_announcement=new).item.id
    return scene.by_staff(change_schedule={"scheduled_id": id_, "at": scene.hour(300)})


@case("publish_material", leaves_item=True)
def new_material(scene: Scene) -> Write:
    return Write("grace", {"publish_material": _version(scene)})


@case("create_assignment", leaves_item=True)
def new_assignment_or_quiz(scene: Scene) -> Write:
    quiz = scene.pick({}, {"quiz": QUIZ, "cutoff": scene.hour(24)})
    return scene.by_staff(create_assignment={"title": "Essay", "points": 20, "due": scene.hour(24), **quiz})


@case("announce", leaves_item=True)
def new_announcement(scene: Scene) -> Write:
    return scene.by_staff(announce={"text": "The exam is in room 4."})


@case("schedule_material", leaves_item=True)
def scheduled_material(scene: Scene) -> Write:
    return Write("grace", {"schedule_material": {"at": scene.hour(2), "version": _version(scene)}})


@case("schedule_announcement", leaves_item=True)
def scheduled_announcement(scene: Scene) -> Write:
    return scene.by_staff(schedule_announcement={"at": scene.hour(2), "announcement": {"text": "No lab."}})


VERSIONS = ("Material.published_at", "Material.earlier_versions", "Material.author", "Scheduled.author")


def _long_version(scene: Scene) -> dict[str, Any]:
    pages = [("page 1", "Votes", "  One vote.\n\n" + "Each term has one. " * 80), ("page 2", "", "Logs.")]
    sections = [{"place": place, "heading": heading, "text": text} for place, heading, text in pages]
    return _version(scene) | {"sections": sections}


@case("replace_material", *VERSIONS)
def replaced_material(scene: Scene) -> Write:
    id_, author = scene.send(publish_material=_long_version(scene)).item.id, scene.pick("grace", "tom")
    scene.send(set_publication=_states(scene, scene.pick(PUBLISHED, UNPUBLISHED, SCHEDULED), id_))
    return Write(author, {"replace_material": {"material_id": id_, "version": _version(scene, author)}})


@case("schedule_material", *VERSIONS)
def replaced_waiting_material(scene: Scene) -> Write:
    def when() -> dict[str, Any]:
        return scene.pick({"at": scene.hour(200)}, {"at": scene.hour(300)}, {"unpublished": True})

    id_ = scene.send(schedule_material={"version": _long_version(scene), **when()}).item.id
    new = {"scheduled_id": id_, "version": _version(scene, "tom"), **when()}
    return Write("tom", {"schedule_material": new})


@case("change_assignment", "Assignment.changes", "Assignment.version", "Assignment.earlier_files")
def replaced_files_of_a_colleague(scene: Scene) -> Write:
    old = scene.pick([], [scene.course.upload("grace", b"Count the votes.", "task.txt")])
    content = {"title": "Essay", "instructions": "Why odd?", "points": 20, "due": scene.hour(24)}
    id_ = scene.assignment(**content, files=old).id
    content["files"] = [scene.course.upload("tom", b"Count the terms.", "task.txt")]
    return Write("tom", {"change_assignment": {"assignment_id": id_, "assignment": content}})
