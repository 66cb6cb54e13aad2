"""The checks after all faults are over."""

import hashlib
from collections import Counter
from collections.abc import Sequence
from datetime import UTC, datetime, timedelta

from bot.client import LmsClient, Submission
from tests.chaos.classroom import GRADERS, Classroom
from tests.chaos.grades import GradeModel
from tests.chaos.record import Record
from tests.simulation.linearizability import Operation, check

CLOCK_TOLERANCE = timedelta(seconds=10)
"""Twice as much as a node accepts of its own clock."""


async def judge(record: Record, client: LmsClient, classroom: Classroom) -> list[str]:
    """Returns the violations that were not noticed during the run. Raises LmsError."""
    instructor = classroom.tokens[GRADERS[0]]  # who sees everything
    submissions = await all_submissions(client, instructor, classroom.texts_assignment)
    return [
        *judge_texts(record, Counter(submission.text for submission in submissions)),
        *judge_times(submissions, classroom.opened_at),
        *await _judge_files(record, client, instructor),
        *judge_grades(record.history),
    ]


def judge_texts(record: Record, found: Counter[str]) -> list[str]:
    """`found` contains how often each text was handed in."""
    acknowledged, unknown = record.acknowledged_texts.keys(), record.unknown_texts
    wrong = {
        "acknowledged, and lost": acknowledged - found.keys(),
        "applied twice": {text for text, times in found.items() if times > 1},
        "denied, and applied": record.denied_texts & found.keys(),
        "never handed in": found.keys() - acknowledged - unknown - record.denied_texts,
    }
    return [f"{what}: {text}" for what, texts in wrong.items() for text in sorted(texts)]


def judge_grades(history: Sequence[Operation]) -> list[str]:
    """Returns one violation for each submission whose history is not linearizable."""
    model = GradeModel()
    by_submission: dict[str, list[Operation]] = {}
    for operation in history:
        by_submission.setdefault(model.key(operation.input), []).append(operation)
    found = (check(operations, model) for operations in by_submission.values())
    return [str(violation) for violation in found if violation is not None]


async def _judge_files(record: Record, client: LmsClient, instructor: str) -> list[str]:
    violations = []
    for submission, sha256 in record.files.items():
        _, content = await client.as_user(instructor).download(submission)
        if hashlib.sha256(content).hexdigest() != sha256:
            violations.append(f"not the file that was handed in: {submission}")
    return violations


def judge_times(submissions: Sequence[Submission], opened_at: datetime) -> list[str]:
    earliest, latest = opened_at - CLOCK_TOLERANCE, datetime.now(UTC) + CLOCK_TOLERANCE
    return [
        f"the time of {submission.id} is {submission.submitted_at}, late: {submission.late}"
        for submission in submissions
        if submission.late or not earliest <= submission.submitted_at <= latest
    ]


async def all_submissions(client: LmsClient, instructor: str, assignment: str) -> list[Submission]:
    return await client.as_user(instructor).get_all(Submission, assignment_id=assignment)
