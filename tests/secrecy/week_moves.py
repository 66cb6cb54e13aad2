"""Weeks, the items that wait for them, and items that are unpublished."""

from protos import lms_pb2 as lms
from tests.lms_cluster.course import at
from tests.secrecy import reads
from tests.secrecy.course_moves import new_material, note_published
from tests.secrecy.coursework_moves import dates, random_times, running, task_texts
from tests.secrecy.model import Content, Task, runs_course
from tests.secrecy.story import MINUTE_MS, Story, move


def _build(story: Story) -> str:
    """Names a week, and adds a material and a task to it."""
    week, author = f"W{story.random.randint(1, 12)}", story.author_for("change_week")
    title = story.mark(runs_course, lambda _reader: week in story.published_weeks)
    story.send("change_week", author, week_id=week, title=title)
    version, new = new_material(story, author)
    item = story.send("schedule_material", author, awaited_week_id=week, version=new).item
    story.unpublished[item.id] = version, week
    content, times = Content(is_quiz=story.chance()), random_times(story)
    task = task_texts(story, content, author) | dates(*times)
    item = story.send("create_assignment", author, awaited_week_id=week, **task).item
    story.tasks.append(Task(item.id, story.term, content, *times, awaited_week=week))
    return week


def _waiting(story: Story) -> set[str]:
    """Another move can give a material a time of its own."""
    return {
        each.id for each in story.course.get("grace", lms.KIND_SCHEDULED).items if each.scheduled.awaits_week
    }


def _note_publication(story: Story, week: str, waiting: set[str]) -> None:
    story.published_weeks.add(week)
    for id_, (version, awaited) in story.unpublished.items():
        if awaited == week and id_ in waiting:
            version.term = story.term
            note_published(story.materials, f"M{len(story.materials) + 1}", version)
            story.ids.append(version.id)
    for task in running(story):
        if task.awaited_week == week:
            task.awaited_week = ""


@move()
def change_week(story: Story) -> None:
    _build(story)


@move()
def publish_week(story: Story) -> None:
    waiting = _waiting(story)
    weeks = [week for id_, (_, week) in story.unpublished.items() if id_ in waiting]
    week = story.pick(weeks)
    if story.chance():
        story.send("publish_week", week_id=week, now=True)
        _note_publication(story, week, waiting)
    else:
        story.send("publish_week", week_id=week)


@move()
def publish_scheduled_week(story: Story) -> None:
    week, waiting = _build(story), _waiting(story)
    story.send("publish_week", week_id=week, at=at(story.course.now_ms + MINUTE_MS))
    story.advance(minutes=1)
    story.send("publish_scheduled_week", week_id=week)
    if not story.course.one("grace", lms.KIND_WEEK, week).week.stopped:
        _note_publication(story, week, waiting)


@move(2)
def set_publication(story: Story) -> None:
    """A student reads all items while an item is unpublished. The undo then restores what the model has."""
    publications = [*story.materials.values(), *story.announcements.values()]
    tasks = [task for task in running(story) if not task.awaited_week]
    current = [each for each in publications if each.is_current]
    item = story.pick(current) if story.chance() else story.pick(tasks)
    author = story.author_for("set_publication")
    new = {"item_id": item.id, "state": lms.PUBLICATION_STATE_UNPUBLISHED}
    undo_id = story.send("set_publication", author, items=[new]).report.undo_id
    flags = ("is_open", "is_closed") if isinstance(item, Task) else ("is_current",)
    earlier = {name: getattr(item, name) for name in flags}
    vars(item).update(dict.fromkeys(flags, False))
    reader = story.pick(story.students)
    reads.read_items(story, reader, story.ids)
    for event in story.course.events(reader.username, limit=10_000):
        story.check(reader, "an event", event)
    story.send("undo", author, undo_ids=[undo_id])
    vars(item).update(earlier)
