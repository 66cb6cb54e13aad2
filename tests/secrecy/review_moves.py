"""Peer review. test_reviewers.py checks the names of authors and reviewers."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from tests.lms_cluster.course import at
from tests.secrecy import reads
from tests.secrecy.model import Content, Person, Task, is_staff, learns_in, runs_course
from tests.secrecy.story import MINUTE_MS, Story, move


@dataclass
class Review:
    task: Task
    author: Person
    reviewer: Person
    id: str = ""
    is_hidden: bool = False


@contextmanager
def _own_task(story: Story) -> Iterator[Task]:
    """Stands for the newest assignment. It is then withdrawn, because the other moves know no reviews."""
    task = Task(f"A{len(story.tasks) + 1}", story.term, Content(is_quiz=False), 0, 0)
    story.tasks.append(task)
    try:
        yield task
    finally:
        task.is_running = False
        story.course.accepted(story.people[1].username, withdraw_assignment={"assignment_id": task.id})


@contextmanager
def _dealt(story: Story) -> Iterator[Review]:
    """Two students hand in. The reviewer reads the work, but neither its file's name nor its grade."""
    author = story.pick(story.students)
    reviewer, instructor = story.pick(each for each in story.students if each is not author), story.people[1]
    new = {"title": "Reviewed", "points": 3, "reviews": 1, "due": at(story.course.now_ms + MINUTE_MS)}
    story.send("create_assignment", instructor, uncounted=True, **new)
    with _own_task(story) as task:
        review = Review(task, author, reviewer)
        own = is_staff, lambda reader: reader is author
        text = story.mark(*own, lambda reader: reader is reviewer and review.id and task.is_running)
        file = story.file(author, *own)
        work = story.send("submit", author, assignment_id=task.id, text=text, files=[file]).item.id
        story.send("submit", reviewer, assignment_id=task.id, text="Mine.")
        story.send("grade", instructor, submission_id=work, feedback=story.mark(*own), release=True)
        story.advance(minutes=2)
        review.id = story.send("claim_review", reviewer, assignment_id=task.id).item.id
        yield review
        for reader in story.people:
            reads.read_items(story, reader, [review.id])
        reads.read_items(story, reviewer, [work])


def _write(story: Story, review: Review) -> None:
    text = story.mark(
        is_staff,
        lambda reader: reader is review.reviewer or (reader is review.author and not review.is_hidden),
        is_erased=lambda: review.author.erased or review.reviewer.erased,
    )
    story.send("write_review", review.reviewer, id=review.id, earned=200, feedback=text)


@move(0)
def claim_review(story: Story) -> None:
    """The moves for hiding and grading include this one and the next."""
    with _dealt(story):
        pass


@move(0)
def write_review(story: Story) -> None:
    with _dealt(story) as review:
        _write(story, review)


@move()
def hide_review(story: Story) -> None:
    with _dealt(story) as review:
        _write(story, review)
        story.send("hide_review", id=review.id, hidden=True)
        review.is_hidden = True


@move()
def grade_reviews(story: Story) -> None:
    with _dealt(story) as review:
        _write(story, review)
        title = story.mark(runs_course, lambda reader: learns_in(reader, review.task.term))
        story.send("grade_reviews", assignment_id=review.task.id, points=2, title=title)
        with _own_task(story):
            pass


@move()
def add_reviewer(story: Story) -> None:
    """The reviewer gets the late work of a third student."""
    with _dealt(story) as review:
        others = [each for each in story.students if each not in (review.author, review.reviewer)]
        late = story.pick(others)
        text = story.mark(
            is_staff, lambda reader: reader is late or (reader is review.reviewer and review.task.is_running)
        )
        work = story.send("submit", late, assignment_id=review.task.id, text=text).item.id
        requested = story.send("add_reviewer", submission_id=work).item.id
        for reader in story.people:
            reads.read_items(story, reader, [requested, work])
