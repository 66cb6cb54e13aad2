"""An item of each kind was published, read and quoted. Once it is unpublished, no way of reading shows it."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.questions.opened_items import opened_passages
from lms_cluster.classroom.questions.tutoring import passages_for
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.course import TUTOR, Course, at
from tests.secrecy import reads
from tests.secrecy.coursework_moves import index_sheet
from tests.secrecy.model import Person, runs_course
from tests.secrecy.story import MINUTE_MS, Story, markers_in

pytestmark = pytest.mark.slow

ASKED = (
    "When is A1 due?",
    "What is the rubric of A1?",
    "When is A2 due?",
    "Where is the exam?",
    "What is due?",
)


class Items:
    """A week with a material, an assignment and a practice quiz, and an announcement. Ann has asked the tutor
    about them, and its answers are in the FAQ. Everybody may read the texts while `are_shown`."""

    def __init__(self, story: Story) -> None:
        self.story, self.are_shown = story, True
        self.grace, self.ann, self.bob = (self._person(name) for name in ("grace", "ann", "bob"))
        story.course.accepted("grace", set_tutoring={"reuses_questions": True})
        self._add_week()
        self.send("publish_week", week_id="W1", now=True)
        self.send("announce", text=f"The quorum exam is in room {self.mark()}.")
        story.ids += ["M1", "A1", "A2"]
        story.files += [("M1", file) for id_, file in story.files if id_ == "P1"]
        index_sheet(story)
        self.send("set_teams", assignment_id="A1", teams=[{"members": ["bob", "cem"]}])
        self.send("grant_extension", assignment_id="A1", student="bob", due=self._minutes(200))
        self._fill_faq()

    def _person(self, username: str) -> Person:
        return next(each for each in self.story.people if each.username == username)

    def _minutes(self, minutes: int) -> object:
        return at(self.story.course.now_ms + minutes * MINUTE_MS)

    def _may_read(self, reader: Person) -> bool:
        """Ann keeps the answers that she has got."""
        return self.are_shown or runs_course(reader) or reader is self.ann

    def mark(self) -> str:
        return self.story.mark(self._may_read)

    def send(self, name: str, **fields: Any) -> lms.PostResponse:
        return self.story.send(name, self.grace, **fields)

    def _add_week(self) -> None:
        self.send("change_week", week_id="W1", title=self.mark())
        material = {
            "title": self.mark(),
            "topic": self.mark(),
            "file": self.story.file(self.grace, self._may_read),
        }
        version = {
            "material": material,
            "sections": [{"heading": self.mark(), "text": f"A quorum is {self.mark()}."}],
        }
        self.send("schedule_material", awaited_week_id="W1", version=version)
        common = {"points": 1, "due": self._minutes(100), "awaited_week_id": "W1"}
        self.send(
            "create_assignment",
            title=self.mark(),
            instructions=f"Find a quorum of {self.mark()}.",
            rubric=[{"criterion": self.mark(), "points": 1}],
            files=[self.story.file(self.grace, self._may_read)],
            ratings_due=self._minutes(300),
            rating_criteria=self.mark(),
            **common,
        )
        question = {"text": self.mark(), "points": 1, "choices": [self.mark(), "no"], "right": [0]}
        quiz = {"practice": True, "questions": [question]}
        self.send("create_assignment", title=self.mark(), quiz=quiz, cutoff=self._minutes(100), **common)

    def _fill_faq(self) -> None:
        course = self.story.course
        with course.classroom.reading():
            quoted = {each.material_id: each for each in passages_for("What is a quorum", course.now_ms)}
            answers = [(ASKED[0], answer_logistics(ASKED[0], course.now_ms))]
        assert quoted.keys() == {"M1", "N1"}
        for id_, passage in quoted.items():
            citation = lms.Citation(
                material_id=id_, material_title=passage.material_title, quote=passage.text
            )
            answers.append(("What is a quorum?", lms.Answer(text=passage.text, citations=[citation])))
        for text, answer in answers:
            query = course.question("ann", TUTOR, text)
            course.accepted("", record_tutor_answer={"query_id": query, "answer": answer})
            course.accepted("grace", moderate_thread=thread_writes.endorsement(query))
            course.accepted("grace", answer={"query_id": query, "publish": True})
            self.story.ids.append(query)

    def for_tutor(self) -> Iterator[object]:
        """All that the tutor gets for Bob's questions."""
        course = self.story.course
        about_items = [
            course.outcome("bob", ask={"text": "What is a quorum?", "recipient": TUTOR, "opened_id": id_})
            for id_ in ("M1", "A1", "A2")
        ]
        with course.classroom.reading():
            passages = passages_for("What is a quorum", course.now_ms)
            logistics = [answer_logistics(text, course.now_ms) for text in ASKED]
            opened = [opened_passages(each.accepted.item.id, course.now_ms, passages) for each in about_items]
        yield from (about_items, passages, logistics, opened)


@pytest.mark.parametrize("way", ["one by one", "as a week", "until a time"])
def test_no_way_of_reading_shows_an_unpublished_item(tmp_path: Path, way: str) -> None:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        story, indexes = Story(course, 0), reads.Indexes()
        items = Items(story)
        indexes.check(story)
        faq = course.get("bob", lms.KIND_FAQ_ENTRY).items
        assert len(faq) == 3
        assert all(map(markers_in, faq))
        assert markers_in(course.get("bob", lms.KIND_PRACTICE_SET))
        state: dict[str, Any] = {"state": lms.PUBLICATION_STATE_UNPUBLISHED}
        if way == "until a time":
            state = {"state": lms.PUBLICATION_STATE_SCHEDULED, "at": at(course.now_ms + 50 * MINUTE_MS)}
        ids = ("W1", "N1") if way == "as a week" else ("M1", "A1", "A2", "N1")
        response = items.send("set_publication", items=[{"item_id": id_, **state} for id_ in ids])
        items.are_shown = False

        reads.read_everything(story, items.bob)
        assert [each.kind for each in course.events("bob")] == [lms.EVENT_KIND_TAKEN_BACK]
        indexes.check(story)
        story.check(items.bob, "what the tutor gets", list(items.for_tutor()))

        items.send("undo", undo_ids=[response.report.undo_id])
        assert course.get("bob", lms.KIND_FAQ_ENTRY).items == faq
