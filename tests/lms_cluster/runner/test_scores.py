"""An exercise gives the score that its author means, or none."""

import json
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest

from bot.content.autograder.differences import translated_message, translated_output
from bot.core.i18n import using_language
from lms_cluster.runner import causes, left_out
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.kinds.java_points import give_points
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import case
from lms_cluster.runner.sandbox import Sandbox
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason
from tests.documents.sample_texts import MARKED
from tests.lms_cluster.course_files import zipped
from tests.lms_cluster.runner.exercises import (
    RIGHT,
    TESTS,
    WORKFLOW,
    WRONG,
    needs_junit,
    report,
    score,
    seen,
    workflow,
)
from tests.sandboxes import require_sandbox

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("printed", "status", "starter", "points"),
    [
        ("", 0, "", (1, 1)),
        ("Testing f\nAll tests passed!", 0, "", (1, 1)),
        (
            "a.t .. ok\nAll tests successful.\nFiles=1, Tests=7,  1 wallclock secs\nResult: PASS",
            0,
            "",
            (1, 1),
        ),
        ("1/2 passed", 0, "", (1, 2)),
        ("Passed 3 out of 4 tests", 1, "", (3, 4)),
        ("Task 1: 4 / 5\nTOTAL = 58.00  / 60", 0, "", (58, 60)),
        ("Tests passed: 3\nTests failed: 1", 1, "", (3, 4)),
        ("Results: 3 passed, 1 failed", 1, "", (3, 4)),
        ("Tests run: 5, Failures: 1, Errors: 1", 1, "", (3, 5)),
        ("[FAIL] a\n[PASS] b fails\nc ... ok", 1, "", (2, 3)),
        ("Test 1 passed\nTest 2 did not pass", 0, "", (1, 2)),
        ("a: PASS\nb: FAIL\ngot 3", 1, "echo a: FAIL; echo b: FAIL; exit 1", (1, 2)),
        ("a passed\nAssertion `b' failed.", 134, "", (0, 1)),
        ("Done", 0, "echo AssertionError; exit 1", (1, 1)),
        ("Falhou", 0, "", None),
        ("Falhou", 0, "echo 'Traceback ('; exit 1", None),
        ("a: OK\nb: Falhou", 0, "", None),
        ("a: FAIL\nb: OK\nc: Falhou", 0, "", None),
        ("Result: nope", 0, "", None),
        ("3 tests passed", 0, "", None),
        ("Score: 7", 0, "", None),
        ("Not all tests passed", 0, "", None),
        ("expected 6, got 0", 0, "", None),
        ("a: PASS\nb: FAIL", 1, "echo a: FAIL; exit 1", (0, 1)),
        ("a: PASS\nb: FAIL", 1, "", None),
        ("Pass: a\nExpected 1", 1, "", (0, 1)),
        ("a: PASS", 139, "", None),
        ("a: 1/2 passed\nb: 3/3 passed", 0, "", None),
        ("a: FAIL\n2/2 passed", 0, "", None),
    ],
)
def test_a_script_gives_points_only_for_output_that_is_understood(
    printed: str, status: int, starter: str, points: tuple | None
) -> None:
    tree = {"test.sh": "bash hw.sh"} | ({"hw.sh": starter} if starter else {})
    work = {"hw.sh": f"cat <<'END'\n{printed}\nEND\nexit {status}"}
    result = report(tree, work, hand_in="hw.sh", kind=lms.TEST_KIND_SCRIPT)
    assert (score(result) if result.is_whole else None) == points
    result, has_no_end = report(tree, work, hand_in="hw.sh"), printed in ("", "Done") or "did not" in printed
    assert (score(result) if result.is_whole else None) == (None if has_no_end else points)


@pytest.mark.parametrize(
    ("solved", "printed"),
    [("All tests passed", " "), ("a: OK\nb: OK", "a: OK"), ("All sums ok\nAll products ok", "All sums ok")],
)
def test_the_solution_shows_that_a_script_has_ended_early(solved: str, printed: str) -> None:
    tree = {"test.sh": "cat hw.py", "solution/hw.py": solved}
    assert "lacks results" in report(tree, {"hw.py": printed}).failure_detail


def test_the_solution_shows_what_unknown_words_mean() -> None:
    tree = {"test.sh": "cat hw.py", "solution/hw.py": "Certo"}
    assert score(report(tree, {"hw.py": "Certo"}, kind=lms.TEST_KIND_SCRIPT)) == (1, 1)
    assert report(tree, {"hw.py": "Falhou"}, kind=lms.TEST_KIND_SCRIPT).failure


@pytest.mark.parametrize(
    ("tree", "command"),
    [
        (
            {
                "tests/hw.c": "int f() { return 0; }",
                "tests/test.c": '#include "hw.c"\nint main() { return f(); }',
            },
            "gcc -c hw.c && gcc tests/test.c && ./a.out",
        ),
        (
            {
                "given.c": "__attribute__((weak)) int f() { return 0; }",
                "test.c": "int f(); int main() { return f(); }",
            },
            "gcc *.c && ./a.out",
        ),
    ],
)
def test_the_instructors_code_in_c_earns_no_points(tree: dict, command: str) -> None:
    result = report(
        tree | {"hw.c": "int f() { return 1; }"},
        {"hw.c": "int g;"},
        command=command,
        hand_in="hw.c",
        kind=lms.TEST_KIND_SCRIPT,
    )
    assert "without any code" in result.failure_detail


def test_tests_may_compare_with_the_solution_but_not_fall_back_to_it() -> None:
    tree = {"hw.py": "", "hw_solution.py": RIGHT}
    falls_back = TESTS.replace(
        "from hw import f", "try: from hw import f\nexcept Exception:\n from hw_solution import f"
    )
    assert (
        "hw_solution.py instead" in report(tree | {"test_hw.py": falls_back}, {"hw.py": "("}).failure_detail
    )
    compares = "import hw_solution\n" + TESTS.replace("6", "hw_solution.f(3)")
    assert score(report(tree | {"test_hw.py": compares}, {"hw.py": WRONG})) == (1, 2)


def test_all_tests_of_a_missing_file_fail_and_those_outside_testpaths_do_not_run() -> None:
    tree = {
        "tests/test_hw.py": TESTS,
        "tests/test_b.py": TESTS.replace("hw", "b"),
        "hw.py": WRONG,
        "b.py": WRONG,
    }
    tree |= {"test_extra.py": TESTS, "pytest.ini": "[pytest]\ntestpaths = tests"}
    assert score(report(tree, {"hw.py": RIGHT})) == (2, 4)


def test_each_example_of_a_doctest_counts() -> None:
    stub = '"""\n>>> f(0)\n0\n>>> f(1)\n2\n>>> f(2)\n4\n>>> f(3) # doctest: +SKIP\n"""'
    assert score(report({"hw.py": stub}, {"hw.py": WRONG})) == (1, 3)


def test_the_steps_of_a_workflow_have_their_points_and_timeouts() -> None:
    steps = workflow(
        {"command": "cat hw.py", "expected-output": 6, "max-score": 2},
        {"command": "sleep infinity", "timeout": 0.001, "max-score": 3},
    )
    result = report({WORKFLOW: steps}, {"hw.py": "6"})
    assert (score(result), result.tests[1].message) == ((2, 5), "The test was stopped after 0.06 s.")


def test_a_difference_is_translated_and_the_output_is_not() -> None:
    tree = {"1.in": "", "1.out": "Expected: {a}"}
    test = report(tree, {"hw.sh": ""}, hand_in="hw.sh").tests[0]
    with using_language("de"):
        assert translated_message(test.message).splitlines() == [
            "Zeile 1 weicht ab.",
            "Erwartet: 'Expected: {a}'",
            "Die Ausgabe endet vor dieser Zeile.",
        ]
        assert translated_output(test.output) == "── Erwartete Ausgabe ──\nExpected: {a}"


@pytest.mark.parametrize(
    ("path", "text", "points"),
    [
        (
            "ATest.java",
            'package p; import junit; class ATest { @Test @GradedTest(name="();", points=2.5) void a(){}'
            "@GradedTest void ab() {} }",
            (2.5, 3.5),
        ),
        (
            "ATest.java",
            "package p; import junit; class ATest { @GradedTest(name=(A), marks=4) void a() {}"
            "@GradedTest(3) void ab() {} class B { @Test @Weight(2) void a() {} } }",
            (4, 9),
        ),
        (
            WORKFLOW,
            workflow(
                {"command": "mvn test -Dtest=ATest#a", "max-score": 2},
                {"command": "gradle test --tests '*ATest'", "max-score": 5},
            ),
            (2, 7),
        ),
    ],
)
def test_tests_in_java_have_their_authors_points(path: str, text: str, points: tuple) -> None:
    statuses = {"a": lms.TEST_STATUS_PASSED, "ab": lms.TEST_STATUS_FAILED, "c": lms.TEST_STATUS_PASSED}
    result = lms.TestReport(
        tests=[case(f"p.ATest::{name}()", each) for name, each in statuses.items()], is_whole=True
    )
    result.tests.append(case("p.ATest$B::a()", lms.TEST_STATUS_FAILED))
    give_points(result, {path: text.encode()}, lms.TEST_VISIBILITY_VISIBLE)
    assert score(result) == points


@pytest.mark.long
@needs_junit
def test_another_copy_of_a_class_does_not_replace_the_work() -> None:
    source = "class Calc { static int f() { return 0; } }"
    tests = """@interface Weight { int value(); }
        class CalcTest { @Weight(3) @org.junit.jupiter.api.Test void a() { assert Calc.f() == 1; } }"""
    tree = {"CalcTest.java": tests, "src/Calc.java": source, "starter/Calc.java": source}
    assert score(report(tree, {"Calc.java": source.replace("0", "1")})) == (3, 3)


def test_stored_tests_still_score_if_make_lacks_a_program() -> None:
    causes.require_programs("make: clang: No such file or directory", Suite({"Makefile": b"clang"}), {})


@pytest.mark.parametrize("name", ["ATest::b()", "Compilation"])
def test_a_step_in_java_fails_and_hides_with_its_hidden_tests(name: str) -> None:
    result = lms.TestReport(
        tests=[case("ATest::a()", lms.TEST_STATUS_PASSED), case(name, lms.TEST_STATUS_FAILED)]
    )
    result.tests[0].visibility, hidden = lms.TEST_VISIBILITY_VISIBLE, lms.TEST_VISIBILITY_HIDDEN
    give_points(result, {WORKFLOW: workflow(*[{"command": "mvn test -Dtest=ATest"}] * 2).encode()}, hidden)
    assert (score(result, is_whole=False), seen(result, visibility=hidden)) == ((0, 2), "")


@pytest.mark.long
@needs_junit
def test_a_hidden_method_in_java_counts_and_can_neither_be_seen_nor_read() -> None:
    source = """class Calc { static int f(int n) throws Exception { if (n > 0) return n;
        throw new Error(java.nio.file.Files.readString(java.nio.file.Path.of("CalcTest.java"))); } }"""
    result = report(MARKED, {"Calc.java": source})
    assert score(result) == (6, 8)
    assert "void shown" in seen(result) and "SECRET" not in seen(result)


@pytest.mark.long
@needs_junit
def test_a_class_in_a_jar_earns_no_points(tmp_path: Path) -> None:
    (tmp_path / "A.java").write_text("class A {}")
    subprocess.run(["javac", "A.java"], cwd=tmp_path, check=True)
    tree = {
        "ATest.java": "class ATest { @org.junit.jupiter.api.Test void a() { new A(); new B(); } }",
        "lib/given.jar": zipped({"A.class": (tmp_path / "A.class").read_bytes()}),
    }
    assert (
        "given.jar instead" in report(tree, {"B.java": "class B {}"}, hand_in="A.java, B.java").failure_detail
    )


def test_a_stub_that_keeps_the_tests_from_loading_fails_them() -> None:
    stub = {"hw.py": "def f(n): pass"}
    assert score(report({"test_hw.py": f"{TESTS}x = f(1) + 1"}, stub)) == (0, 1)
    assert report({"test_hw.py": f"x = None + 1\n{TESTS}"}, stub).failure


@pytest.mark.parametrize("command", ["python3 hw.py", "python3 -m absent hw.py"])
def test_a_step_whose_package_is_not_installed_costs_no_points(command: str) -> None:
    steps = workflow({"command": "cat hw.py"}, {"setup-command": "pip install absent", "command": command})
    assert (
        "import absent"
        in report({WORKFLOW: steps}, {"hw.py": "import absent"}, kind=lms.TEST_KIND_CLASSROOM).failure_detail
    )


def test_a_random_test_beside_hidden_ones_keeps_its_visible_result() -> None:
    passed, failed = (
        lms.TestReport(tests=[case("a", each)]) for each in (lms.TEST_STATUS_PASSED, lms.TEST_STATUS_FAILED)
    )
    tree, results = {"test_hidden.py": b"x"}, iter([passed, failed, failed, passed, passed, passed])
    space = Workspace(lms.AutograderSettings(), tree, {}, {}, None, [SimpleNamespace(used=tree)])
    assert left_out.reports_of({0: {}, 4: tree}, space, lambda _: next(results)) == {0: failed, 4: passed}


@pytest.mark.parametrize(
    ("tree", "sandboxes"),
    [
        ({"test_hw.py": TESTS}, 1),
        ({"1.in": "", "1.out": "", "secret/1.in": "", "secret/1.out": "6"}, 2),
        ({"test.sh": "cksum hw.py a.jar; echo Score: 1/2", "a.jar": zipped({"org/hw.class": ""})}, 1),
    ],
)
def test_an_ordinary_run_needs_no_control_run(
    tree: dict, sandboxes: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    require_sandbox()
    started, run = [], Sandbox.run
    monkeypatch.setattr(Sandbox, "run", lambda *given, **named: started.append(1) or run(*given, **named))
    result = report(tree | {"hw.py": WRONG, "solution/hw.py": RIGHT}, {"hw.py": WRONG})
    assert (score(result), len(started)) == ((1, 2), sandboxes)


C_PROGRAM = {
    "test.c": "int f(int); int main() { return f(1) != 1; }",
    "Makefile": "test:\n\tgcc test.c hw.c\n\t./a.out",
}


@pytest.mark.parametrize(
    ("name", "command", "exits", "right"),
    [
        ("hw.py", "python3 -c 'import hw; assert hw.f; print(\"%s\")'", "exit()", "f = 1 or exit(0)"),
        ("hw.pl", 'perl -e \'require "./hw.pl"; f() or die; print "%s"\'', "exit;", "sub f { 1 or exit } 1;"),
        ("hw.sh", ". ./hw.sh; f && echo %s", "exit 0", "f() { true || exit 0; }"),
    ],
)
@pytest.mark.parametrize("end", ["Score: 1/1", "All tests passed"])
def test_work_may_have_an_exit_but_has_no_score_if_that_ends_the_tests(
    name: str, command: str, exits: str, right: str, end: str
) -> None:
    tree = {"test.sh": command % end}
    assert report(tree, {name: exits}, hand_in=name).output == FailureReason.NO_REPORT
    assert score(report(tree, {name: right}, hand_in=name)) == (1, 1)


@pytest.mark.parametrize("printed", ["1..3\nok 1 a", "a: PASS", "a: FAIL\nb: PASS"])
def test_the_first_lines_of_a_report_are_no_score(printed: str) -> None:
    assert report({"test.sh": "cat a.txt"}, {"a.txt": printed}, hand_in="a.txt").failure


def test_passed_lines_are_a_report_only_if_the_starter_shows_that_failures_are_printed() -> None:
    tree = {"hw.py": "def f(n): pass", "solution/hw.py": "f = abs"}
    silent = {"test.py": "from hw import f\nassert f(1) == 1\nprint('a: PASS')\nassert f(2) == 2"}
    exits = {"hw.py": "def f(n): return 1 if n == 1 else exit()"}
    assert report(tree | silent, exits).output == FailureReason.NO_REPORT
    tree["test.py"] = "from hw import f\nfor n in 1, 2: print(n, 'PASS' if f(n) == n else 'FAIL')"
    assert report(tree, exits, command="python3 test.py").output == FailureReason.INCOMPLETE_REPORT
    assert score(report(tree, {"hw.py": "f = int"}, command="python3 test.py")) == (2, 2)


def step(command: str) -> dict[str, str]:
    return {".github/classroom/autograding.json": json.dumps({"tests": [{"name": "a", "run": command}] * 2})}


@pytest.mark.parametrize(
    ("command", "name", "exits", "right"),
    [
        ("make test", "hw.c", "void exit(int); int f(int n) { exit(0); }", "int f(int n) { return n; }"),
        ("python3 -c 'import hw; hw.f'", "hw.py", "quit()", "f = 1"),
        (". ./hw.sh; f", "hw.sh", "exit 0", "f() { true; }"),
    ],
)
def test_the_status_of_a_classroom_step_counts_only_by_choice(
    command: str, name: str, exits: str, right: str
) -> None:
    tree = C_PROGRAM | step(command)
    assert report(tree, {name: exits}, hand_in=name).output == FailureReason.NO_REPORT
    assert score(report(tree, {name: "exit 1"}, hand_in=name)) == (0, 2)
    assert score(report(tree, {name: right}, hand_in=name, kind=lms.TEST_KIND_CLASSROOM)) == (2, 2)


@pytest.mark.slow
@pytest.mark.parametrize(
    "arguments",
    [
        "-m pytest",
        "-m pytest -q",
        "-m unittest",
        *(
            f'-uc \'import hw; print("{first}"); hw.f(); print("{last}")\''
            for first, last in [
                ("a: PASS", "All tests passed"),
                ("a: PASS", "Score: 2/2"),
                (r"1..2\nok 1", "ok 2"),
                ("PASS a.test.js", "Tests: 1 skipped, 2 passed, 3 total"),
            ]
        ),
    ],
)
def test_a_classroom_step_with_a_report_needs_no_choice(arguments: str) -> None:
    test = "import hw, unittest\nclass T(unittest.TestCase):\n  def test_f(self): hw.f()"
    tree = step(f"python3 {arguments}") | {"test_hw.py": test, "hw.py": ""}
    assert score(report(tree, {"hw.py": "f = int"})) == (2, 2)
    assert report(tree, {"hw.py": "import os\ndef f(): os._exit(0)"}).output == FailureReason.NO_REPORT


def test_an_exit_status_earns_points_only_where_the_instructor_has_chosen_that() -> None:
    right, wrong = ({"hw.c": f"int f(int n) {{ return {value}; }}"} for value in "n0")
    assert "kind=script" in report(C_PROGRAM, right).failure_detail
    assert report(C_PROGRAM, right, stored=True).output == FailureReason.NO_REPORT
    assert score(report(C_PROGRAM, right, kind=lms.TEST_KIND_SCRIPT)) == (1, 1)
    assert (
        score(report(C_PROGRAM, wrong))
        == score(report(C_PROGRAM, wrong, kind=lms.TEST_KIND_SCRIPT))
        == (0, 1)
    )


@pytest.mark.parametrize(
    ("work", "further", "points"),
    [
        ("read n; [ $n = 1 ] && echo a >'[ new'; cat '[ new'", {}, (1, 2)),
        ("mkdir .new && echo a >>.new/log; cat .new/log", {}, (2, 2)),
        ("cat data/given.csv; echo b >data/given.csv", {"data/given.csv": "a"}, (2, 2)),
        ("cat data/given.csv; rm -r data", {"data/given.csv": "a"}, (2, 2)),
        ("cat given.py; echo b >given.py", {"given.py": "a"}, (2, 2)),
        ("grep -q 2 2.in && echo a; mv 1.in 2.in", {}, (2, 2)),
        ("head -c1 big; echo b >big", {"big": "a" * 1_100_000}, (2, 2)),
        ("mkdir /tmp/new ~/.new && echo a", {}, (2, 2)),
        ("echo a | tee saved", {"2.run": "cat saved"}, (2, 2)),
        ("read n; echo a; [ $n = 1 ] || timeout 0.01 sleep infinity", {}, (1, 2)),
    ],
)
def test_neither_a_file_of_an_earlier_test_nor_a_timeout_gives_points(
    work: str, further: dict, points: tuple
) -> None:
    tree = {"1.in": "1\n", "1.out": "a\n", "2.in": "2\n", "2.out": "a\n"} | further
    assert score(report(tree, {"hw.sh": work}, hand_in="hw.sh", command="bash hw.sh")) == points


def test_each_test_gets_the_data_that_the_build_has_written() -> None:
    tree = {f"{number}.{end}": "a" for number in "123" for end in ("in", "out")}
    work = {"hw.sh": "cat made; echo b >>made"}
    assert score(report(tree, work, hand_in="hw.sh", command="echo a >made && bash hw.sh")) == (3, 3)


@pytest.mark.parametrize(
    ("work", "further", "points"),
    [
        ("print(nme)", {"solution/hw.py": "pass"}, 0),
        ("print(", {}, 0),
        ("exit('Error: not found')", {}, 1),
        ("raise ValueError", {"1.rc": "1"}, 1),
        ("raise ValueError", {"solution/hw.py": "exit(2)"}, 1),
    ],
)
def test_a_crash_passes_only_where_an_error_is_intended(work: str, further: dict, points: int) -> None:
    tree = {"1.in": "1", "1.out": "", "hw.py": "# TODO"} | further
    assert score(report(tree, {"hw.py": work})) == (points, 1)


def test_files_of_tests_can_have_one_name() -> None:
    hidden = "from hw import f\ndef test_zero(): assert f(771)"
    result = report({"public/test_hw.py": TESTS, "hidden/test_hw.py": hidden, "hw.py": ""}, {"hw.py": WRONG})
    assert score(result) == (1, 3)
    assert "771" not in seen(result)


def test_an_expected_failure_says_what_has_failed_unless_errors_are_hidden() -> None:
    tests = f"""{TESTS}import pytest
@pytest.mark.xfail
def test_shown(): assert f(123)
@pytest.mark.xfail
@pytest.mark.hide_errors("Try again")
def test_quiet(): assert f(771)
"""
    shown = seen(report({"test_hw.py": tests, "hw.py": ""}, {"hw.py": WRONG}))
    assert "f(123)" in shown and "771" not in shown


def test_gradescope_reports_a_test_whose_subtest_fails() -> None:
    tests = """import unittest, hw
from gradescope_utils.autograder_utils.decorators import weight
from gradescope_utils.autograder_utils.json_test_runner import JSONTestRunner
class T(unittest.TestCase):
    @weight(2)
    def test_zero(self):
        with self.subTest("zero"): assert hw.f(0) == 0
    @weight(3)
    def test_one(self):
        with self.subTest(n=1): assert hw.f(1) == 2
JSONTestRunner().run(unittest.defaultTestLoader.loadTestsFromTestCase(T))
"""
    script = "#!/bin/sh\nPYTHONPATH=submission python3 source/test_hw.py >results/results.json"
    result = report({"run_autograder": script, "test_hw.py": tests}, {"hw.py": WRONG})
    assert score(result, is_whole=False) == (2, 5)


def test_a_silent_crash_of_a_test_program_is_named() -> None:
    work = {"hw.c": "int f(int n) { return *(volatile int *)0; }"}
    assert "CRASHED" in seen(report({"test.c": C_PROGRAM["test.c"], "hw.c": ""}, work, hand_in="hw.c"))


@pytest.mark.parametrize("work", [WRONG, "raise ValueError(open('test_hw.py').read())"])
def test_a_hidden_test_that_was_not_separated_shows_nothing(work: str) -> None:
    hook = """import pytest
def pytest_collection_modifyitems(items): items[1].add_marker(pytest.mark.visibility("hidden"))"""
    result = report({"test_hw.py": TESTS, "conftest.py": hook, "hw.py": ""}, {"hw.py": work})
    assert "Write the mark at the test itself" in result.failure_detail and not seen(result)


@pytest.mark.parametrize("level", ["visible", "after_published"])
def test_the_output_of_run_autograder_appears_with_its_last_test(level: str) -> None:
    results = json.dumps({"stdout_visibility": "visible", "tests": [{"score": 1, "visibility": level}]})
    script = f"#!/bin/sh\ncat submission/hw.py; echo '{results}' >results/results.json"
    assert ("771" in seen(report({"run_autograder": script}, {"hw.py": "771"}))) == (level == "visible")


def test_a_run_without_the_total_of_the_solution_has_not_passed() -> None:
    tree = {"test.sh": "cat hw.py", "hw.py": "# TODO", "solution/hw.py": "Score: 2/2"}
    assert "lacks results of the solution" in report(tree, {"hw.py": "\n"}, hand_in="hw.py").failure_detail
