"""Random groups and grades. This module also runs with release 0.6.0, to record its totals."""

import hashlib
from random import Random

from lms_cluster.classroom.gradebook.course_total import Result, course_total
from protos import lms_pb2 as lms

BORDERS = {"A": 9_000, "B": 8_000, "C": 7_000, "D": 5_000, "F": 0}
SCALE = lms.LetterScale(letters=[lms.Letter(name=name, from_hundredths=at) for name, at in BORDERS.items()])


def random_course(random: Random) -> tuple[list[lms.GradeGroup], dict[int, Result], dict[int, int]]:
    """Returns the groups G0 to G3, the results, and the maxima of the extra credit. A13 is in no group."""
    groups = [
        lms.GradeGroup(
            name=f"G{place}",
            weight=random.randint(1, 50),
            weight_hundredths=random.choice((0, 33)),
            assignment_ids=[f"A{3 * place + each}" for each in (1, 2, 3)],
            drop_lowest=random.choice((0, 0, 1, 2)),
            extra_credit=place == 3,
        )
        for place in range(4)
    ]
    maxima = {number: random.choice((0, 250, 1_000, 1_000, 3_000, 10_000)) for number in range(1, 14)}
    results = {}
    for number, maximum in maxima.items():
        earned = random.choice((0, maximum, *(random.randint(0, maximum + 100) for _ in range(4))))
        if random.random() < 0.85:
            results[number] = Result(
                earned, random.choice((0, 0, earned // 3)), maximum, random.random() < 0.15
            )
    return groups, results, {number: maxima[number] for number in (10, 11, 12)}


def digest_of_totals(count: int) -> str:
    digest = hashlib.sha256()
    for seed in range(count):
        groups, results, extra = random_course(Random(seed))
        digest.update(course_total(groups, results, extra_credit=extra, scale=SCALE).SerializeToString())
    return digest.hexdigest()[:16]
