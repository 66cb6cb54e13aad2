"""A run of JUnit has no test that an annotation shows later."""

import pytest

from documents.exercises.hidden_tests import by_visibility
from documents.exercises.proposal import propose
from protos import lms_pb2 as lms

MARKED = {
    "Calc.java": "class Calc {}",
    "GradedTest.java": '@interface GradedTest { double points() default 1; String visibility() default ""; }',
    "data/Cases.java": "package data; public class Cases { public static int SECRET = 1; }",
    "CalcTest.java": r'''import org.junit.jupiter.api.*;
import data.Cases;
class CalcTest {
    int one = 1, zero = 0;
    java.util.Map<String, Integer> map = java.util.Map.of("SECRET", 1);
    int[] values = {Cases.SECRET, '}', '"', '\''};
    int helper() { return values[0] * map.size(); /* SECRET */ }
    // SECRET
    @Test @GradedTest(points = 5, visibility = "hidden")
    void SECRET1() throws Exception { assert Calc.f(helper()) == one : """
        } " SECRET"""; } // SECRET
    @Test @GradedTest(points = 2) void shown() throws Exception { Calc.f(zero); new String("}"); }
    @Nested class Inner { @GradedTest(visibility = "hidden") @Test void SECRET2() {} }
}''',
}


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
