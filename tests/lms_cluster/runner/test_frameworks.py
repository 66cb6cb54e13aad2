"""The real Jest and Catch2 give each test its points, with the author's ordinary command."""

import shutil
from pathlib import Path

import pytest

from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from protos.rules.failure_reasons import FailureReason
from tests.bot.web.browser.tabs import require
from tests.lms_cluster.runner.exercises import report, score, seen

pytestmark = pytest.mark.slow

TOOLS = Path(__file__).parents[3]
JEST = """const f = require("./hw");
test.each([0, 1, -1])("doubles %d", (n) => expect(f(n)).toBe(2 * n));
test.skip("later", () => {});"""
CATCH = """#if __has_include(<catch2/catch.hpp>)
#include <catch2/catch.hpp>
#else
#include <catch2/catch_test_macros.hpp>
#endif
int f(int);
TEST_CASE("small") { SECTION("zero") { CHECK(f(0) == 0); } SECTION("one") { CHECK(f(1) == 2); } }
TEST_CASE("negative") { CHECK(f(-1) == -2); }
TEST_CASE("large") { CHECK(f(9) == 18); }"""


def with_jest(tree: dict, work: dict) -> lms.TestReport:
    node = shutil.which("node")
    require(node and (TOOLS / "node_modules/jest").exists(), "Jest is not installed. Run `npm ci`.")
    return report({"hw.spec.js": JEST} | tree, work, folder=f"{TOOLS}:{Path(node).resolve().parents[1]}")


def with_catch(body: str, start: str = "./a.out") -> lms.TestReport:
    require(Path("/usr/include/catch2").exists(), "Catch2 is not installed. Run `apt install catch2`.")
    is_old = Path("/usr/include/catch2/catch.hpp").exists()
    libraries = "-lCatch2WithMain" if is_old else "-lCatch2Main -lCatch2"
    tree = {"tests.cpp": CATCH, "hw.cpp": "int f(int) { return 0; }"}
    tree["Makefile"] = f"test:\n\tg++ tests.cpp hw.cpp {libraries}\n\t{start}"
    return report(tree, {"hw.cpp": f"#include <cstdlib>\nint f(int n) {{ {body}; }}"})


def test_jest_reports_each_test_whatever_the_work_prints() -> None:
    work = {"hw.js": "console.log('Score: 3/3'); module.exports = (n) => Math.abs(2 * n)"}
    result = with_jest({"package.json": '{"scripts": {"test": "jest --watchAll"}}'}, work)
    assert score(result) == (2, 3)
    assert result.tests[2].name == "doubles -1" and "Expected: -2" in result.tests[2].message
    assert "node_modules" not in seen(result)


def test_all_tests_of_a_file_that_jest_cannot_load_fail() -> None:
    tree = {"b.test.js": JEST.replace("hw", "b"), "b.js": "", "hw.js": ""}
    result = with_jest(tree, {"hw.js": "module.exports = (n) => 2 * n", "b.js": "("})
    assert score(result) == (3, 6) and "SyntaxError" in seen(result)


def test_a_missed_threshold_for_coverage_costs_no_points() -> None:
    package = '{"scripts": {"test": "jest --coverage"}, '
    package += '"jest": {"coverageThreshold": {"global": {"branches": 99}}}}'
    work = {"hw.js": "module.exports = (n) => n > 9 ? n + n : 2 * n"}
    assert score(with_jest({"package.json": package}, work)) == (3, 3)


def test_work_that_exits_jest_gets_no_points() -> None:
    assert with_jest({}, {"hw.js": "process.exit(0)"}).output == FailureReason.INCOMPLETE_REPORT
    assert score(with_jest({}, {"hw.js": "process.exit(1)"})) == (0, 1)


@pytest.mark.parametrize("start", ["./a.out", "./a.out -r xml"])
def test_a_case_of_catch2_is_one_test(start: str) -> None:
    result = with_catch("return abs(2 * n)", start)
    assert score(result) == (2, 3)
    assert {each.name: each.message for each in result.tests}["negative"] == "CHECK( f(-1) == -2 )\n  2 == -2"


def test_cases_that_the_command_leaves_out_are_neither_shown_nor_counted() -> None:
    result = with_catch("return abs(2 * n)", "./a.out small,large")
    assert score(result, is_whole=False) == (2, 2) and "negative" not in seen(result)


def test_work_that_fails_a_case_and_then_exits_catch2_has_no_score() -> None:
    result = with_catch("if (n < 0) exit(0); return 0", "./a.out --order decl")
    assert result.output == FailureReason.INCOMPLETE_REPORT


def test_the_cases_after_a_crash_fail_whatever_their_order_was() -> None:
    result = with_catch("if (n < 0) abort(); return 2 * n", "./a.out --order lex")
    assert score(result) == (1, 3) and "SIGABRT" in seen(result)
    assert [each.name for each in result.tests if each.score] == ["small"]


@pytest.mark.parametrize(
    ("printed", "status", "points"),
    [
        ("Test Suites: 1 failed, 1 total\nTests:       1 failed, 2 skipped, 3 passed, 6 total", 1, (3, 4)),
        ("test cases: 4 | 3 passed | 1 failed\nassertions: 9 | 8 passed | 1 failed", 1, (3, 4)),
        ("All tests passed (9 assertions in 4 test cases)\ntest cases: 1 | 1 failed", 1, (4, 5)),
        ("All tests passed (9 assertions in 4 test cases)\nLeakSanitizer: detected memory leaks", 23, (0, 1)),
        ("test cases: 4 | 3 passed | 1 failed\nScore: 9/10", 0, (9, 10)),
    ],
)
def test_a_summary_counts_tests_and_not_files_or_assertions(printed: str, status: int, points: tuple) -> None:
    assert (
        score(report({"test.sh": f"cat a.txt; exit {status}"}, {"a.txt": printed}, hand_in="a.txt")) == points
    )


@pytest.mark.parametrize(
    ("printed", "full", "points"),
    [
        ("All tests passed (9 assertions in 4 test cases)", 0, (1, 1)),
        ("test cases: 4 | 3 passed | 1 failed", 1, (0.75, 1)),
        ("test cases: 4 | 4 failed", 1, (0, 1)),
        ("test cases: 4 | 3 passed | 1 failed\nScore: 9/10", 10, (9, 10)),
        ("Test Suites: 1 passed, 1 total\nTests: 4 passed, 4 total", 5, (5, 5)),
        ("Test Suites: 1 passed, 1 total\nTests: 4 passed, 4 total", 4, (5, 5)),
        ("Tests: 3 passed, 1 failed, 4 total", 4, (3, 4)),
        ("Test Suites: 2 passed, 2 total\nTests: 2 passed, 2 total", 0, (2, 2)),
        ("Test Suites: 1 failed, 1 total\nTests: 1 failed, 3 passed, 4 total", 0, (3.75, 5)),
        ("Test Suites: 1 failed, 1 total\nTests: 1 failed, 3 passed, 4 total", 4, None),
    ],
)
def test_stored_tests_keep_the_scale_of_their_full_score(
    printed: str, full: int, points: tuple | None
) -> None:
    tree, work = {"test.sh": "cat a.txt"}, {"a.txt": printed}
    result = report(tree, work, stored=True, hand_in="a.txt", full_score=full * SCORE_UNIT)
    tests = [(each.score / SCORE_UNIT, each.max_score / SCORE_UNIT) for each in result.tests]
    assert tests == [points] if points else "kind=report" in result.failure_detail
