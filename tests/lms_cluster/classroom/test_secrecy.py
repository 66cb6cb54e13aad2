"""Whatever happens in a course, nobody reads through versions, the audit log, events, searches or downloads
what is not for them."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from random import Random

import pytest

from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, ReplaceMaterial, Section
from tests.lms_cluster.classroom.course.test_terms import start
from tests.lms_cluster.course import START_MS, Course, at, token

CLOSES = at(START_MS + 3_600_000)
IDS = [f"{letter}{number}" for letter in "AMSQ" for number in range(1, 7)]


class Story:
    """Every text has a word of its own. `readers` has who may read it besides the instructors."""

    def __init__(self, course: Course, seed: int) -> None:
        self.course, self.random = course, Random(seed)
        self.readers: dict[str, set[str]] = {}
        self.students = ["ann", "bob"]
        self.quiz, self.essay, self.version = "A1", "A2", 0
        course.accepted("grace", create_assignment=self._new_quiz())
        course.assignment()

    def secret(self, *readers: str) -> str:
        word = f"secret{len(self.readers)}x"
        self.readers[word] = set(readers)
        return word

    def for_class(self) -> str:
        """Later classes also get the materials and the FAQ."""
        return self.secret("root", "cem", *self.students)

    def _new_quiz(self) -> lms.NewAssignment:
        question = lms.QuizQuestion(text=self.secret(*self.students), points=1, number="1")
        question.explanation = self.secret()
        quiz = lms.NewQuiz(questions=[question])
        return lms.NewAssignment(title="Quiz", points=1, due=CLOSES, cutoff=CLOSES, quiz=quiz)

    def change_quiz(self) -> None:
        change = lms.NewAssignmentChange(assignment_id=self.quiz, version=self.version)
        change.assignment.CopyFrom(self._new_quiz())
        self.course.accepted("grace", change_assignment=change)
        self.version += 1

    def _material(self) -> PublishMaterial:
        word = self.for_class()
        file = self.course.upload("grace", word.encode(), f"{word}.txt")
        new = lms.NewMaterial(title=word, file=file, unquotable=self.random.random() < 0.5)
        return PublishMaterial(material=new, sections=[Section(place="page 1", text=f"Solution {word}")])

    def publish(self) -> None:
        self.course.accepted("grace", publish_material=self._material())

    def replace(self) -> None:
        new = ReplaceMaterial(material_id=f"M{self.random.randint(1, 3)}", version=self._material())
        self.course.outcome("grace", replace_material=new)

    def grade(self) -> None:
        student, release = self.random.choice(self.students), self.random.random() < 0.5
        submission = self.course.submission(student, self.essay, self.secret(student))
        feedback = self.secret(student) if release else self.secret()
        grade = lms.NewGrade(submission_id=submission, points=1, feedback=feedback, release=release)
        self.course.accepted("grace", grade=grade)

    def answer(self) -> None:
        student, publish = self.random.choice(self.students), self.random.random() < 0.5
        word = self.for_class() if publish else self.secret(student)
        question = self.course.question(student, text=f"Solution {word}")
        self.course.accepted("grace", answer=lms.NewAnswer(query_id=question, text=word, publish=publish))

    def play(self) -> None:
        for action in self.random.sample(2 * ["change_quiz", "publish", "replace", "grade", "answer"], 9):
            getattr(self, action)()

    def next_term(self) -> None:
        start(self.course, "A1", "A2")
        self.course.add("cem", lms.ROLE_STUDENT)
        self.students, self.quiz, self.version = ["cem"], "A3", 0
        self.essay = self.course.assignment()


def everything(course: Course, reader: str) -> Iterator[object]:
    yield course.events(reader)
    for kind in COLLECTIONS:
        for request in ({}, {"filter": {"words": "solution"}}, {"filter": {"past_term": 1}}):
            with suppress(LmsError):
                yield course.get(reader, kind, page_size=100, **request)
    for id_ in IDS:
        for kind in (
            kind for kind, collection in COLLECTIONS.items() if isinstance(collection.key(id_), int)
        ):
            with suppress(LmsError):
                yield course.get(reader, kind, id=id_)
        with suppress(LmsError), course.classroom.reading():
            yield file_of(principal_of(token(reader)), id_, "", course.now_ms)


@pytest.mark.parametrize("seed", range(3))
def test_nobody_reads_in_any_way_what_is_not_for_them(course: Course, seed: int) -> None:
    story = Story(course, seed)
    story.play()
    story.next_term()
    story.play()
    for reader in ("root", "ann", "cem"):
        read = set(re.findall(r"secret\d+x", str(list(everything(course, reader)))))
        assert read, reader
        assert {word for word in read if reader not in story.readers[word]} == set(), reader
