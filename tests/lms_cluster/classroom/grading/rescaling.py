"""Changes the maximum of an assignment, and types points for its work."""

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.graders import edit, save
from tests.lms_cluster.course import Course

KEEP, SCALE, STAY = lms.RESCORING_KEEP_DEDUCTIONS, lms.RESCORING_SCALE, lms.RESCORING_KEEP_POINTS


def scale_to(course: Course, new: lms.NewAssignment, version: int = 0) -> None:
    scaled = {"assignment_id": "A1", "assignment": new, "rescoring": SCALE, "version": version}
    course.accepted("grace", change_assignment=scaled)


def type_points(course: Course, part: str, hundredths: int) -> None:
    typed = lms.NewGrade(points=hundredths // 100, hundredths=hundredths % 100)
    save(course, "alan", edit(course, "alan", part=part), grade=typed, stop=True)
