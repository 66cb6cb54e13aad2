"""A run of JUnit has no test that an annotation shows later."""

import pytest

from documents.exercises.hidden_tests import by_visibility
from documents.exercises.proposal import propose
from protos import lms_pb2 as lms
from tests.documents.sample_texts import MARKED


@pytest.mark.parametrize(
    ("value", "level"),
    [
        ('"hidden"', lms.TEST_VISIBILITY_HIDDEN),
        ('"after_published"', lms.TEST_VISIBILITY_AFTER_PUBLISHED),
        ("GradedTestResult.AFTER_DUE_DATE", lms.TEST_VISIBILITY_AFTER_DUE_DATE),
        ("MODE", lms.TEST_VISIBILITY_HIDDEN),
        ("(EXAM) ? A.HIDDEN : A.VISIBLE", lms.TEST_VISIBILITY_HIDDEN),
    ],
)
def test_a_later_method_is_removed_with_what_only_it_uses(value: str, level: int) -> None:
    tree = {path: text.replace('"hidden"', value).encode() for path, text in MARKED.items()}
    exercise = propose(tree, lms.AutograderSettings(hand_in="Calc.java"))
    runs = by_visibility(tree, exercise, lms.TEST_VISIBILITY_VISIBLE, {})
    assert list(runs) == [0, level] and exercise.has_hidden_tests and exercise.has_mixed_file
    assert b"SECRET" not in b"".join(runs[0].values())
    lines = runs[0]["CalcTest.java"].splitlines()
    assert b"zero = 0" in lines[3] and b"void shown" in lines[11]
