"""Authors and reviewers do not learn who the other is, in any list, file name, notification or export."""

from contextlib import closing, suppress
from pathlib import Path

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.peer_review.essay import A1, Essay
from tests.lms_cluster.course import Course, token
from tests.secrecy import reads
from tests.secrecy.model import Person, is_staff, runs_course
from tests.secrecy.story import Story

pytestmark = pytest.mark.slow


def test_a_reviewer_reads_only_the_dealt_work_and_nobody_reads_a_hidden_name(tmp_path: Path) -> None:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        story = Story(course, 1)
        essay, dealt, files, work = Essay(course, "", reviews=1), {}, {}, {}

        def hand_in() -> str:
            """The student's username is a marker, and so is their name."""
            own = is_staff, lambda reader: reader.username == student
            student = story.mark(runs_course, *own)
            course.add(student, lms.ROLE_STUDENT)
            course.accepted(
                "root", rename_user={"username": student, "new_username": student, "display_name": student}
            )
            files[student] = course.upload(student, student.encode(), f"{student}.{student}")
            text = story.mark(*own, lambda reader: dealt.get(reader.username) == student)
            work[student] = course.accepted(
                student, submit={**A1, "text": text, "files": [files[student]]}
            ).item.id
            course.accepted(
                "grace", grade={"submission_id": work[student], "feedback": story.mark(*own), "release": True}
            )
            return student

        reviews = {student: essay.review(student) for student in [hand_in() for _ in range(3)]}
        dealt |= {student: essay.read("grace", id_).author_names[0] for student, id_ in reviews.items()}
        story.ids += ["A1", *work.values(), *reviews.values()]
        course.accepted("grace", grade_reviews={**A1, "points": 1, "title": "Reviews"})
        course.release("A2")
        reader = Person(min(work), lms.ROLE_STUDENT)
        for person in (reader, story.students[0], story.people[0]):
            reads.read_everything(story, person)

        name, allowed = reader.username, set()
        for other in work:
            seen = course.get(name, lms.KIND_PEER_REVIEW, filter={"student": other}).items
            assert [each.peer_review.submission_id for each in seen] == ["", ""]
            for id_ in story.ids:
                with course.classroom.reading(), suppress(LmsError):
                    file = file_of(principal_of(token(name)), id_, files[other].sha256, course.now_ms)
                    allowed.add((id_, other, file.name))
        assert allowed == {(work[name], name, files[name].name), (reviews[name], dealt[name], "file-1")}
        assert not {*reviews.values()} & {
            each.audit.object for each in course.get("root", lms.KIND_AUDIT).items
        }
