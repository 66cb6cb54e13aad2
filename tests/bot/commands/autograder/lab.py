"""An assignment with tests, and a runner that reports what a test says."""

from uuid import uuid4

from bot.client import AutograderSettings, LmsClient, NewAutograder, RunLimits
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from tests.lms_cluster.course_files import zipped


def case(name: str, *, passes: bool = False, points: int = 1, **fields: object) -> lms.TestCase:
    status = lms.TEST_STATUS_PASSED if passes else lms.TEST_STATUS_FAILED
    most = points * SCORE_UNIT
    return lms.TestCase(name=name, status=status, score=most * passes, max_score=most, **fields)


async def add_tests(instructor: LmsClient, assignment_id: str, **settings) -> None:
    tests = await instructor.upload("tests.zip", "application/zip", zipped({"test_sort.py": "pass"}))
    new = AutograderSettings(tests=tests, limits=RunLimits(), **settings)
    await instructor.post(str(uuid4()), NewAutograder(assignment_id=assignment_id, settings=new))
