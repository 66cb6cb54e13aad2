"""Polls and attendance."""

from protos import lms_pb2 as lms
from tests.secrecy.model import Content, Person, Task, is_staff, learns_in, runs_course
from tests.secrecy.story import Story, move


def _ask(story: Story, section: str = "") -> lms.Item:
    term, seen_by = story.term, {each for each in story.students if each.section == section}

    def is_asked(reader: Person) -> bool:
        if reader.section == section:
            seen_by.add(reader)
        return learns_in(reader, term) and (not section or reader in seen_by)

    text, *choices = (story.mark(is_staff, is_asked) for _ in range(3))
    return story.send("open_poll", text=text, choices=choices, sections=[section] if section else []).item


@move()
def open_poll(story: Story) -> None:
    _ask(story, story.pick(story.students).section)


@move()
def prepare_poll(story: Story) -> None:
    text, *choices = (story.mark(is_staff) for _ in range(3))
    story.send("prepare_poll", text=text, choices=choices)


@move()
def vote(story: Story) -> None:
    """A poll with choices stores no text. test_polls.py covers typed answers."""
    story.send("vote", poll_id=_ask(story).id, choices=[0], text=story.mark())


@move()
def change_poll(story: Story) -> None:
    story.send("change_poll", poll_id=story.pick(id_ for id_ in story.ids if id_.startswith("L")), close=True)


@move()
def correct_attendance(story: Story) -> None:
    lecture, student = _ask(story).live_poll.lecture_id, story.pick(story.students).username
    story.send("correct_attendance", lecture_id=lecture, student=student, presence=lms.PRESENCE_PRESENT)


@move()
def set_register(story: Story) -> None:
    """A register belongs to no term, so the students of every term can read its name."""
    name = story.mark(is_staff, lambda reader: reader.role == lms.ROLE_STUDENT)
    story.send("set_register", register_id="K1", name=name)


@move()
def take_attendance(story: Story) -> None:
    mark = {"student": story.pick(story.students).username, "presence": lms.PRESENCE_PRESENT}
    story.send("take_attendance", lecture_id=_ask(story).live_poll.lecture_id, statuses=[mark])


@move()
def grade_attendance(story: Story) -> None:
    """The column is withdrawn at once, because the other moves know no work on paper."""
    task = Task(f"A{len(story.tasks) + 1}", story.term, Content(is_quiz=False), 0, 0, is_running=False)
    story.send(
        "grade_attendance", title=story.mark(runs_course, lambda each: learns_in(each, task.term)), points=10
    )
    story.tasks.append(task)
    story.course.accepted(story.accepted[-1][0].username, withdraw_assignment={"assignment_id": task.id})
