"""Each way in which a text reaches a student, and each way in which it is taken back.

A way is a generator. It prepares its item, yields, and then publishes it or takes it back. The ways are those
of the nodes: the page, the chat, a sync and the API all send these commands.
"""

from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

from protos import lms_pb2 as lms
from tests.lms_cluster.course import at
from tests.secrecy.model import Person
from tests.secrecy.story import MINUTE_MS, Story

PUBLISHED, UNPUBLISHED = lms.PUBLICATION_STATE_PUBLISHED, lms.PUBLICATION_STATE_UNPUBLISHED


class Room:
    """Bob may read the marked texts only while `is_shown`."""

    def __init__(self, story: Story, *, is_shown: bool) -> None:
        self.story, self.course, self.is_shown = story, story.course, is_shown
        self.people = {each.username: each for each in story.people}
        self.undo_id = ""
        """Of the last write."""

    def _may_read(self, reader: Person) -> bool:
        return self.is_shown or reader.username != "bob"

    def mark(self) -> str:
        return self.story.mark(self._may_read)

    def send(self, name: str, by: str = "grace", /, **fields: Any) -> str:
        """Returns the item's id. Without `by`, it is a command of the cluster."""
        response = self.story.send(name, self.people.get(by), **fields)
        self.undo_id = response.report.undo_id
        return response.item.id

    def in_minutes(self, minutes: int) -> object:
        return at(self.course.now_ms + minutes * MINUTE_MS)

    def material(self, title: str = "") -> dict[str, Any]:
        file = self.story.file(self.people["grace"], self._may_read)
        material = {"title": title or self.mark(), "file": file}
        return {"material": material, "sections": [{"text": f"A quorum is {self.mark()}."}]}

    def assignment(self, title: str = "", **more: Any) -> dict[str, Any]:
        texts = {"title": title or self.mark(), "instructions": self.mark()}
        return {**texts, "points": 1, "due": self.in_minutes(100_000), **more}

    def set_state(self, item_id: str, state: int, **more: Any) -> None:
        self.send("set_publication", items=[{"item_id": item_id, "state": state, **more}])

    def week(self) -> None:
        """Prepares W1, with a material and an assignment."""
        self.send("change_week", week_id="W1", title=self.mark())
        self.send("schedule_material", awaited_week_id="W1", version=self.material())
        self.send("create_assignment", awaited_week_id="W1", **self.assignment())

    def draft_grade(self) -> None:
        self.course.accepted("grace", create_assignment=_OLD_WORK | {"due": self.in_minutes(100_000)})
        work = self.send("submit", "bob", assignment_id="A1", text="Mine.")
        self.send("grade", submission_id=work, points=1, feedback=self.mark())

    def thread(self, author: str, text: str) -> str:
        return self.send("start_thread", author, text=text, audience=lms.THREAD_AUDIENCE_CLASS)

    def moderate(self, action: str, post: int = 0) -> None:
        self.send("moderate_thread", thread_id="Q1", action=f"MODERATION_{action}", post=post)

    def private_question(self) -> str:
        return self.send("ask", "ann", text=self.mark(), recipient=lms.RECIPIENT_INSTRUCTOR)


_OLD_WORK = {"title": "Essay", "instructions": "Write.", "points": 1, "uncounted": True}
Steps = Callable[[Room], Iterator[None]]


class Way(NamedTuple):
    steps: Steps
    commands: tuple[str, ...]
    notifies: bool
    """Whether the publication is mailed and pushed to Bob."""
    says: str = ""
    """What Bob's mail and push message still say after the taking back. Empty: he gets none."""


PUBLISHING: dict[str, Way] = {}
TAKING_BACK: dict[str, Way] = {}


def _declaring(ways: dict[str, Way]) -> Callable[..., Callable[[Steps], Steps]]:
    def with_commands(*commands: str, notifies: bool = True, says: str = "") -> Callable[[Steps], Steps]:
        def declare(steps: Steps) -> Steps:
            ways[steps.__name__] = Way(steps, commands, notifies, says)
            return steps

        return declare

    return with_commands


publishes, takes_back = _declaring(PUBLISHING), _declaring(TAKING_BACK)


# --- publishing ---


@publishes("publish_material")
def upload(room: Room) -> Iterator[None]:
    material = room.material()
    yield
    room.send("publish_material", **material)


@publishes("replace_material")
def new_version(room: Room) -> Iterator[None]:
    room.course.material("Notes", "Old.")
    material = room.material()
    yield
    room.send("replace_material", material_id="M1", version=material)


@publishes("create_assignment", "grade_attendance", "grade_reviews", "grade_ratings")
def new_assignment(room: Room) -> Iterator[None]:
    """A column with calculated grades is a new assignment too."""
    yield
    room.send("create_assignment", **room.assignment())


@publishes("announce_opening")
def opening(room: Room) -> Iterator[None]:
    room.send("create_assignment", **room.assignment("Essay", opens=room.in_minutes(600)))
    yield
    room.story.advance(minutes=600)
    room.send("announce_opening", "", assignment_id="A1")


@publishes("change_assignment")
def earlier_opening(room: Room) -> Iterator[None]:
    new = room.assignment("Essay")
    room.send("create_assignment", opens=room.in_minutes(600), **new)
    yield
    room.send("change_assignment", assignment_id="A1", assignment=new)


@publishes("announce")
def announcement(room: Room) -> Iterator[None]:
    yield
    room.send("announce", text=room.mark())


@publishes("publish_week")
def week_now(room: Room) -> Iterator[None]:
    room.week()
    yield
    room.send("publish_week", week_id="W1", now=True)


@publishes("publish_scheduled_week")
def scheduled_week(room: Room) -> Iterator[None]:
    room.week()
    room.send("publish_week", week_id="W1", at=room.in_minutes(600))
    yield
    room.story.advance(minutes=600)
    room.send("publish_scheduled_week", "", week_id="W1")


@publishes("schedule_material", "publish_week")
def files_added_to_a_published_week(room: Room) -> Iterator[None]:
    room.course.material("Notes", "Old.")
    room.send("change_week", week_id="W1", title="Basics", item_ids=["M1"])
    room.send("schedule_material", awaited_week_id="W1", version=room.material())
    yield
    room.send("publish_week", week_id="W1", now=True)


@publishes("publish_scheduled")
def scheduled_material(room: Room) -> Iterator[None]:
    id_ = room.send("schedule_material", at=room.in_minutes(600), version=room.material())
    yield
    room.story.advance(minutes=600)
    room.send("publish_scheduled", "", scheduled_id=id_)


@publishes("publish_scheduled")
def scheduled_announcement(room: Room) -> Iterator[None]:
    id_ = room.send("schedule_announcement", at=room.in_minutes(600), announcement={"text": room.mark()})
    yield
    room.story.advance(minutes=600)
    room.send("publish_scheduled", "", scheduled_id=id_)


@publishes("record_sync", "set_publication")
def synced_material(room: Room) -> Iterator[None]:
    id_ = room.send("schedule_material", unpublished=True, version=room.material())
    room.send("record_sync", origins=[{"item_id": id_, "path": f"{room.mark()}.md"}])
    yield
    room.set_state(id_, PUBLISHED)


@publishes("set_publication")
def restored_material(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material("Notes"))
    room.send("withdraw_material", material_id="M1")
    yield
    room.set_state("M1", PUBLISHED)


@publishes("undo", notifies=False)
def undone_unpublishing(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material())
    room.set_state("M1", UNPUBLISHED)
    yield
    room.send("undo", undo_ids=[room.undo_id])


@publishes("release", "grade", "import_grades", "enter_scores")
def release(room: Room) -> Iterator[None]:
    room.draft_grade()
    yield
    room.send("release", assignment_id="A1")


@publishes("set_sections")
def move_into_a_section(room: Room) -> Iterator[None]:
    room.send("set_sections", usernames=["ann"], sections=["North"])
    room.send("announce", text=room.mark(), sections=["North"])
    yield
    room.send("set_sections", usernames=["bob"], sections=["North"])


@publishes("start_thread", notifies=False)
def post(room: Room) -> Iterator[None]:
    yield
    room.thread("ann", room.mark())


@publishes("reply_in_thread", "moderate_thread")
def approved_reply(room: Room) -> Iterator[None]:
    room.thread("bob", "Why?")
    room.send("set_forum_mode", mode=lms.FORUM_MODE_HELD)
    room.send("reply_in_thread", "ann", thread_id="Q1", text=room.mark())
    yield
    room.moderate("SHOW", 1)


@publishes("answer", "reword_question", notifies=False)
def faq_entry(room: Room) -> Iterator[None]:
    room.send("answer", query_id=room.private_question(), text=room.mark())
    yield
    room.send("answer", query_id="Q1", publish=True)


@publishes("message_students")
def message(room: Room) -> Iterator[None]:
    yield
    room.send("message_students", usernames=["bob"], text=room.mark())


# --- taking back ---


@takes_back("set_publication")
def unpublished_material(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material())
    yield
    room.set_state("M1", UNPUBLISHED)


@takes_back("set_publication")
def unpublished_assignment(room: Room) -> Iterator[None]:
    room.send("create_assignment", **room.assignment())
    room.send("grant_extension", assignment_id="A1", student="bob", due=room.in_minutes(200_000))
    yield
    room.set_state("A1", UNPUBLISHED)


@takes_back("set_publication")
def unpublished_announcement(room: Room) -> Iterator[None]:
    room.send("announce", text=room.mark())
    yield
    room.set_state("N1", UNPUBLISHED)


@takes_back("set_publication")
def unpublished_week(room: Room) -> Iterator[None]:
    room.week()
    room.send("publish_week", week_id="W1", now=True)
    yield
    room.set_state("W1", UNPUBLISHED)


@takes_back("set_publication")
def postponed_material(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material())
    yield
    room.set_state("M1", lms.PUBLICATION_STATE_SCHEDULED, at=room.in_minutes(600))


@takes_back("change_week")
def move_into_a_scheduled_week(room: Room) -> Iterator[None]:
    room.week()
    room.send("publish_week", week_id="W1", at=room.in_minutes(600))
    room.send("publish_material", **room.material())
    yield
    room.send("change_week", week_id="W1", item_ids=["M1"])


@takes_back("withdraw_material", says="withdrawn")
def withdrawn_material(room: Room) -> Iterator[None]:
    """Students can still read the title of what is withdrawn."""
    room.send("publish_material", **room.material("Notes"))
    yield
    room.send("withdraw_material", material_id="M1")


@takes_back("withdraw_assignment", notifies=False)
def withdrawn_before_its_opening(room: Room) -> Iterator[None]:
    room.send("create_assignment", **room.assignment("Essay", opens=room.in_minutes(600)))
    yield
    room.send("withdraw_assignment", assignment_id="A1")
    room.story.advance(minutes=600)


@takes_back("undo")
def undone_upload(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material())
    yield
    room.send("undo", undo_ids=[room.undo_id])


@takes_back("undo")
def undone_announcement(room: Room) -> Iterator[None]:
    room.send("announce", text=room.mark())
    yield
    room.send("undo", undo_ids=[room.undo_id])


@takes_back("undo")
def undone_week(room: Room) -> Iterator[None]:
    room.week()
    room.send("publish_week", week_id="W1", now=True)
    yield
    room.send("undo", undo_ids=[room.undo_id])


@takes_back("undo", says="New assignment")
def undone_release(room: Room) -> Iterator[None]:
    room.draft_grade()
    room.send("release", assignment_id="A1")
    yield
    room.send("undo", undo_ids=[room.undo_id])


@takes_back("replace_material", says="“Notes”")
def replaced_file(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material())
    yield
    file = room.course.upload("grace", b"New.", "notes.txt")
    room.send("replace_material", material_id="M1", version={"material": {"title": "Notes", "file": file}})


@takes_back("edit_announcement", says="An announcement")
def corrected_announcement(room: Room) -> Iterator[None]:
    room.send("announce", text=room.mark())
    yield
    room.send("edit_announcement", announcement_id="N1", text="Nothing.")


@takes_back("change_assignment", says="“Essay”")
def later_opening(room: Room) -> Iterator[None]:
    new = room.assignment("Essay")
    room.send("create_assignment", **new)
    yield
    room.send("change_assignment", assignment_id="A1", assignment={**new, "opens": room.in_minutes(600)})


@takes_back("hide_grades", says="New assignment")
def hidden_grade(room: Room) -> Iterator[None]:
    """The notification of the assignment stays."""
    room.draft_grade()
    room.send("release", assignment_id="A1")
    yield
    room.send("hide_grades", assignment_id="A1")


@takes_back("moderate_thread")
def hidden_reply(room: Room) -> Iterator[None]:
    room.send("reply_in_thread", "ann", thread_id=room.thread("bob", "Why?"), text=room.mark())
    yield
    room.moderate("HIDE", 1)


@takes_back("moderate_thread")
def thread_made_private(room: Room) -> Iterator[None]:
    room.send("mark_thread", "bob", thread_id=room.thread("ann", room.mark()), follow=True)
    room.send("reply_in_thread", "cem", thread_id="Q1", text=room.mark())
    yield
    room.moderate("HIDE")


@takes_back("delete_posts")
def deleted_reply(room: Room) -> Iterator[None]:
    room.send("reply_in_thread", "ann", thread_id=room.thread("bob", "Why?"), text=room.mark())
    yield
    room.send("delete_posts", "ann", thread_id="Q1")


@takes_back("edit_post", says="A reply for you")
def edited_reply(room: Room) -> Iterator[None]:
    room.send("reply_in_thread", "ann", thread_id=room.thread("bob", "Why?"), text=room.mark())
    yield
    room.send("edit_post", "ann", thread_id="Q1", post=1, text="Never mind.")


@takes_back("reply_in_thread", "correct", notifies=False)
def corrected_faq_entry(room: Room) -> Iterator[None]:
    question = room.send("ask", "ann", text=room.mark(), recipient=lms.RECIPIENT_TUTOR)
    room.send("record_tutor_answer", "", query_id=question, answer={"text": room.mark()})
    room.send("endorse", query_id=question)
    room.moderate("PUBLISH")
    yield
    room.send("reply_in_thread", thread_id=question, text="It is more than half.", corrects_tutor=True)


@takes_back("withdraw", notifies=False)
def removed_faq_entry(room: Room) -> Iterator[None]:
    room.send("answer", query_id=room.private_question(), text=room.mark(), publish=True)
    yield
    room.send("withdraw", query_id="Q1")


@takes_back("erase")
def erased_classmate(room: Room) -> Iterator[None]:
    room.send("reply_in_thread", "ann", thread_id=room.thread("bob", "Why?"), text=room.mark())
    yield
    (preview,) = room.course.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items
    room.send("erase", "root", people_sha256=preview.erasure.request.people_sha256)


@takes_back("set_sections", says="Your sections")
def move_out_of_a_section(room: Room) -> Iterator[None]:
    room.send("set_sections", usernames=["ann", "bob"], sections=["North"])
    room.send("announce", text=room.mark(), sections=["North"])
    yield
    room.send("set_sections", usernames=["bob"], sections=["South"])


@takes_back("set_disabled")
def disabled_student(room: Room) -> Iterator[None]:
    room.send("publish_material", **room.material())
    yield
    room.send("set_disabled", "root", username="bob", disabled=True)


@takes_back("start_term", says="The term has ended")
def new_term(room: Room) -> Iterator[None]:
    """Bob has left, so he gets nothing that is published for the next class."""
    room.course.material("Notes", "Old.")
    yield
    room.send("start_term", "root", name="Next", starts=room.in_minutes(0))
    room.send("publish_material", **room.material())
