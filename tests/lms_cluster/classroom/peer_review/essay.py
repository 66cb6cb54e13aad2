"""A course whose assignment A1 has peer review."""

from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS
DUE_MS = START_MS + HOUR_MS
A1 = {"assignment_id": "A1"}


class Essay:
    """Each student has handed in their username as the text."""

    def __init__(self, course: Course, students: str = "ann bob cem dan", **settings) -> None:
        self.course, self.version = course, 0
        self.content = {"title": "Essay", "points": 20, "due": at(DUE_MS), "reviews": 2, **settings}
        course.accepted("grace", create_assignment=self.content)
        for student in sorted({"cem", "dan"} - {*course.ids("root", lms.KIND_USER)}):
            course.add(student, lms.ROLE_STUDENT)
        for student in students.split():
            course.submission(student, "A1", student)
        course.now_ms = DUE_MS + HOUR_MS

    def changed(self, **settings) -> dict:
        return {**A1, "version": self.version, "assignment": self.content | settings}

    def change(self, **settings) -> None:
        self.course.accepted("grace", change_assignment=self.changed(**settings))
        self.content, self.version = self.content | settings, self.version + 1

    def extend(self, student: str, days: int) -> None:
        self.course.accepted(
            "grace", grant_extension={**A1, "student": student, "due": at(DUE_MS + days * DAY_MS)}
        )

    def team(self, *members: str) -> None:
        self.course.accepted("grace", set_teams={**A1, "teams": [{"members": members}]})

    def claim(self, student: str) -> str:
        return self.course.accepted(student, claim_review=A1).item.id

    def why_not(self, student: str) -> str:
        return self.course.refused(student, claim_review=A1).reason

    def read(self, reader: str, id_: str) -> lms.PeerReview:
        return self.course.one(reader, lms.KIND_PEER_REVIEW, id_).peer_review

    def review(self, student: str, points: int = 15, **more) -> str:
        new = {"id": self.claim(student), "earned": 100 * points, "feedback": "Clear.", **more}
        return self.course.accepted(student, write_review=new).item.id

    def can_hand_in(self, student: str) -> bool:
        return self.course.outcome(student, submit={**A1, "text": student}).HasField("accepted")

    def report(self) -> lms.ReviewReport:
        return self.course.one("grace", lms.KIND_REVIEW_REPORT, "A1").review_report

    def grades(self, assignment: str = "A1") -> dict[str, float]:
        found = self.course.get("grace", lms.KIND_GRADE, filter={"assignment_id": assignment}).items
        assert not any(each.grade.released for each in found)
        return {each.grade.student: each.grade.points + each.grade.hundredths / 100 for each in found}
