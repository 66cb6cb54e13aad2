"""Materials, announcements, people and terms."""

from contextlib import suppress
from dataclasses import replace
from typing import Any

from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.course import HASH, at, token
from tests.secrecy.coursework_moves import dates, random_times, running
from tests.secrecy.model import Person, Publication, Task, anybody, is_staff, runs_course
from tests.secrecy.story import MINUTE_MS, Story, move

SECTIONS = ("North", "South")


def new_material(story: Story, author: Person | None) -> tuple[Publication, dict[str, Any]]:
    version = Publication(story.term, is_solution=story.chance(0.3))
    material: dict[str, Any] = {
        "title": story.mark(is_staff, version.shows_title),
        "topic": story.mark(is_staff, version.shows_material),
        "file": story.file(author, is_staff, version.shows_material),
        "unquotable": version.is_solution,
    }
    if version.is_solution:
        material["captions"] = story.file(author, is_staff, version.shows_material)
        material["captions"].name += ".srt"
    word = story.mark(is_staff, version.shows_material)
    version.sha256 = material["file"].sha256
    version.page = {"place": word, "heading": word, "text": f"A quorum is {word}."}
    return version, {"material": material, "sections": [version.page]}


def note_published(published: dict[str, Publication], id_: str, version: Publication) -> None:
    if id_ in published:
        published[id_].is_current, version.edits = False, published[id_].edits + 1
    published[id_], version.id, version.is_current = version, id_, True


@move(3)
def publish_material(story: Story) -> None:
    author = story.author_for("publish_material")
    version, new = new_material(story, author)
    note_published(story.materials, story.send("publish_material", author, **new).item.id, version)


@move(2)
def replace_material(story: Story) -> None:
    id_, author = story.pick(story.materials), story.author_for("replace_material")
    version, new = new_material(story, author)
    story.send("replace_material", author, material_id=id_, version=new)
    note_published(story.materials, id_, version)


@move()
def reextract_material(story: Story) -> None:
    """The file is the same, and so are its markers."""
    version = story.pick(story.materials.values())
    sections = [version.page | {"text": f"Read again. {version.page['text']}"}]
    new = {"version": version.edits + 1, "extraction": 99, "sections": sections}
    story.send("reextract_material", material_id=version.id, **new)


@move()
def withdraw_material(story: Story) -> None:
    version = story.pick(story.materials.values())
    story.send("withdraw_material", material_id=version.id)
    version.is_current = False


def _announcement(story: Story) -> tuple[Publication, dict[str, Any]]:
    version = Publication(story.term, section=story.pick(story.students).section if story.chance() else "")
    sections = [version.section] if version.section else []
    return version, {"text": _announced_text(story, version), "sections": sections}


def _announced_text(story: Story, version: Publication) -> str:
    return f"The quorum exam is at 10:15 in room {story.mark(is_staff, version.shows_announcement)}."


@move(3)
def announce(story: Story) -> None:
    version, new = _announcement(story)
    if running(story) and story.chance():
        task = story.pick(running(story))
        done = {work.student for work in story.work if work.task is task and work.is_handed_in}
        asked = (each for each in story.students if version.section in ("", each.section))
        new["without_work"], version.recipients = task.id, frozenset(asked) - done
    note_published(story.announcements, story.send("announce", **new).item.id, version)


@move(2)
def edit_announcement(story: Story) -> None:
    old = story.pick(list(story.announcements.values())[-3:])
    new = replace(old)
    story.send("edit_announcement", announcement_id=old.id, text=_announced_text(story, new), edits=old.edits)
    note_published(story.announcements, old.id, new)


def _soon(story: Story) -> object:
    return at(story.course.now_ms + story.pick((1, 100)) * MINUTE_MS)


@move()
def schedule_material(story: Story) -> None:
    author = story.author_for("schedule_material")
    version, new = new_material(story, author)
    story.scheduled[story.send("schedule_material", author, at=_soon(story), version=new).item.id] = (
        version,
        "M",
    )


@move(2)
def schedule_announcement(story: Story) -> None:
    version, new = _announcement(story)
    story.scheduled[story.send("schedule_announcement", at=_soon(story), announcement=new).item.id] = (
        version,
        "N",
    )


@move(2)
def publish_scheduled(story: Story) -> None:
    id_ = story.pick(story.scheduled)
    story.send("publish_scheduled", scheduled_id=id_)
    version, letter = story.scheduled.pop(id_)
    published = story.materials if letter == "M" else story.announcements
    new_id = f"{letter}{len(published) + 1}"
    # It is not published if its author has lost the right.
    kind = lms.KIND_MATERIAL if letter == "M" else lms.KIND_ANNOUNCEMENT
    with suppress(LmsError):
        story.course.one("grace", kind, new_id)
        note_published(published, new_id, version)
        story.ids.append(new_id)


@move()
def record_sync(story: Story) -> None:
    word = story.mark(lambda reader: reader.role == lms.ROLE_INSTRUCTOR)
    file = {"path": word, "content": word}
    id_, author = story.pick(story.materials), story.author_for("record_sync")
    path = story.mark(is_staff, lambda reader: story.materials[id_].shows_material(reader))  # noqa: PLW0108 (of any later version)
    origin = {"item_id": id_, "settings": word, "content": word, "path": path}
    version = story.materials[id_]
    picture = story.file(author, is_staff, version.shows_material)
    embedded = {
        "item_id": id_,
        "sha256": version.sha256,
        "embedded": [{"path": picture.name, "file": picture}],
    }
    story.send("record_sync", author, origins=[origin], decisions=[file], embedded_files=embedded)
    story.files.append((id_, picture))


@move()
def set_course_details(story: Story) -> None:
    story.send("set_course_details", title=story.mark(anybody))


@move()
def set_support_contact(story: Story) -> None:
    story.send("set_support_contact", text=story.mark(anybody))


@move()
def mail_invitations(story: Story) -> None:
    story.course.accepted("", switch_mail={"on": True})
    owner = story.pick(story.students)
    story.send(
        "mail_invitations", usernames=[owner.username], language=story.mark(lambda reader: reader is owner)
    )


@move()
def set_push_subscription(story: Story) -> None:
    owner = story.pick(story.students)
    endpoint = story.mark(is_erased=lambda: owner.erased)
    web_host = story.mark(lambda reader: reader is owner)
    story.send("set_push_subscription", owner, endpoint=endpoint, web_host=web_host)


@move()
def request_mail_link(story: Story) -> None:
    story.course.accepted("", switch_mail={"on": True})
    owner = story.pick(story.students)
    story.send(
        "request_mail_link", username=owner.username, language=story.mark(lambda reader: reader is owner)
    )


@move()
def save_drafts(story: Story) -> None:
    owner = story.pick(story.students)
    document = story.mark(lambda reader: reader is owner)
    story.send("save_drafts", owner, version=1, document=document, files=[story.mark()])


@move()
def change_draft(story: Story) -> None:
    owner = story.pick(story.students)

    def marked(*names: str) -> dict[str, str]:
        return {name: story.mark(lambda reader: reader is owner) for name in names}

    entry = {"key": "text", **marked("text", "service", "handle")}
    card = marked("work_digest", "refused", "last_input", "open_in")
    story.send("change_draft", owner, key="draft", entries=[entry], card=card)


@move()
def save_chats(story: Story) -> None:
    owner = story.pick(story.students)

    def marked(*names: str) -> dict[str, Any]:
        return {name: story.mark(lambda reader: reader is owner) for name in names}

    settings = marked("language", "time_zone", "quiet_from", "quiet_until", "digest_at")
    record = marked("token", "service", "app_language", "browser_zone", "cursor")
    record |= {"ahead": [story.mark()], "settings": {**settings, "muted": list(marked("topic").values())}}
    story.send("save_chats", chats=[{"token_sha256": token(owner.username), "record": record}])


@move(2)
def set_sections(story: Story) -> None:
    student, section = story.pick(story.students), story.pick(SECTIONS)
    story.send("set_sections", usernames=[student.username], sections=[section])
    student.section = section


@move()
def change_staff(story: Story) -> None:
    assistant = story.pick(each for each in story.people if each.role == lms.ROLE_ASSISTANT)
    change = {"forbid" if assistant.may_extend else "allow": [lms.PERMISSION_EXTENSIONS]}
    story.send("change_staff", username=assistant.username, **change)
    assistant.may_extend = not assistant.may_extend


@move(2)
def rename_user(story: Story) -> None:
    student = story.pick(story.students)

    def knows_name(reader: Person) -> bool:
        if student.has_signed_post and reader.term == student.term:
            return True
        return reader is student or any({reader, student} <= task.partners for task in story.tasks)

    name = story.mark(runs_course, knows_name, is_erased=lambda: student.erased)
    story.send(
        "rename_user", username=student.username, new_username=student.username, display_name=f"Kim {name}"
    )


def _other_student(story: Story) -> dict[str, Any]:
    return {"username": story.new_username(), "display_name": story.mark(runs_course), "role": "ROLE_STUDENT"}


@move()
def add_user(story: Story) -> None:
    story.send("add_user", **_other_student(story), password_hash=HASH)


@move()
def import_roster(story: Story) -> None:
    word = story.mark(runs_course)
    row = _other_student(story) | {"sourced_id": word, "email": f"{word}@example.org"}
    story.send("import_roster", rows=[row])


@move()
def ask_to_join(story: Story) -> None:
    code = story.send("set_invitation", expires=_soon(story)).item.invitation.code
    username, word = story.new_username(), story.mark(runs_course)
    names = {"username": username, "display_name": word, "introduction": word}
    story.send("ask_to_join", code=code, token_sha256=token(username), **names)


@move()
def sign_in_by_provider(story: Story) -> None:
    username, word = story.new_username(), story.mark(runs_course)
    request = {
        "token_sha256": token(username),
        "username": username,
        "display_name": word,
        "introduction": word,
    }
    identity = {"issuer": "https://login.example.edu", "subject_sha256": token(username)}
    story.send("sign_in_by_provider", identity=identity, request=request)


@move()
def link_group(story: Story) -> None:
    """Only the newest group takes part."""
    group = Person(story.new_username(), lms.ROLE_GROUP, story.term)
    title = story.mark(runs_course, lambda reader: reader is group)
    story.send("link_group", title=title, token_sha256=token(group.username))
    story.people = [*(each for each in story.people if each.role != lms.ROLE_GROUP), group]


@move()
def erase(story: Story) -> None:
    student = story.pick(each for each in story.people if each.role == lms.ROLE_STUDENT)
    (preview,) = story.course.get("root", lms.KIND_ERASURE, filter={"person": student.username}).items
    story.send("erase", people_sha256=preview.erasure.request.people_sha256)
    student.erased = True
    for question in story.questions:
        if question.asker.erased:
            question.erased_wordings = max(1, question.wordings)
    story.people.remove(student)
    if student.term == story.term:
        story.enrol(story.new_username())


@move(0)
def start_term(story: Story) -> None:
    """Once in a story."""
    times = {task: random_times(story) for task in running(story)}
    copies = [{"assignment_id": task.id, **dates(*times[task])} for task in times]
    ended_name = story.mark(runs_course, lambda reader: reader.term == 0)
    name = story.mark(runs_course, lambda reader: reader.term == 1)
    new = {"name": name, "ended_name": ended_name, "starts": at(story.course.now_ms), "assignments": copies}
    story.send("start_term", story.people[0], **new)
    story.term += 1
    for task, new_times in times.items():
        task.is_running = False
        story.tasks.append(
            Task(
                f"A{len(story.tasks) + 1}",
                story.term,
                task.content,
                *new_times,
                awaited_week=task.awaited_week,
            )
        )
        story.ids.append(story.tasks[-1].id)
    story.people = [each for each in story.people if each.role != lms.ROLE_GROUP]
    story.scheduled.clear()
    for _ in range(3):
        story.enrol(story.new_username())
