"""Whole runs in the sandbox: what is the student's result, and what is a failure of the tests."""

import ctypes
import hashlib
import json
from collections.abc import Mapping
from threading import Event
from unittest.mock import Mock

import pytest

from bot.client import RunFinding
from bot.client.types import from_message
from bot.content.autograder import findings
from documents.archives import ArchiveError, Fault
from lms_cluster.classroom.autograding.reports import score_of
from lms_cluster.classroom.autograding.visibility import shown_report
from lms_cluster.runner.causes import missing_file
from lms_cluster.runner.environments import Environment
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.runs import report_of
from lms_cluster.runner.sandbox import Sandbox
from protos import lms_pb2 as lms
from protos.limits import RUN_LIMITS_DEFAULT
from protos.runner_pb2 import Run
from tests.lms_cluster.course_files import zipped
from tests.sandboxes import require_sandbox

pytestmark = pytest.mark.slow

TESTS = """from double import double
def test_zero(): assert double(0) == 0
def test_three(): assert double(3) == 6
def test_last(): assert double(2) == 4
"""
SOLUTION = "def double(n): return 2 * n"
PASSING_XML = '<testsuite><testcase name="forged"/></testsuite>'


def report(
    tests: Mapping[str, str], submission: Mapping[str, str | bytes], **settings: object
) -> lms.TestReport:
    require_sandbox()
    contents = {}

    def stored(name: str, content: bytes) -> lms.File:
        contents[digest := hashlib.sha256(content).hexdigest()] = content
        return lms.File(name=name, sha256=digest)

    layout = lms.TEST_LAYOUT_GRADESCOPE if "run_autograder" in tests else lms.TEST_LAYOUT_JUNIT
    run = Run(
        settings={
            "tests": stored("", zipped(tests)),
            "layout": layout,
            "limits": RUN_LIMITS_DEFAULT,
            **settings,
        },
        files=[
            stored(name, each.encode() if isinstance(each, str) else each)
            for name, each in submission.items()
        ],
        points=20,
        submitted_at={"seconds": 86_400},
    )
    return report_of(run, contents, Sandbox(Environment.own()), Event())


def told(*found: lms.RunFinding) -> str:
    return " ".join(findings.sentence(from_message(RunFinding, each)) for each in found)


def passed(result: lms.TestReport) -> dict[str, bool]:
    assert not result.failure, result.failure_detail
    return {test.name: test.status == lms.TEST_STATUS_PASSED for test in result.tests}


def test_only_the_instructors_pytest_files_count_and_only_the_submission_is_tested() -> None:
    submission = {
        "double.py": "def double(n): print('got', n); return n * n",
        "test_double.py": "def test_forged(): pass",
        "test_more.py": "def test_forged(): pass",
        "conftest.py": "def pytest_collection_modifyitems(items): del items[1]",
        "pytest.ini": "[pytest]\naddopts = -k zero",
        "pytest.py": "raise SystemExit",
    }
    result = report({"test_double.py": TESTS, "double.py": SOLUTION}, submission)
    assert passed(result) == {"test_zero": True, "test_three": False, "test_last": True}
    assert result.tests[1].message.startswith("assert 9 == 6")
    assert "got 3" in result.tests[1].output
    assert told(*result.findings) == "The tests have their own test_double.py, which was used instead."


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "program", "message"),
    [
        ("double.py", "def double(n) return n", "SyntaxError"),
        ("double.py", "def twice(n): pass", "cannot import name 'double'"),
        pytest.param("double.py", "import zqxlibrary", "named 'zqxlibrary'", marks=pytest.mark.long),
        ("double.py", "raise SystemExit", "SystemExit"),
        pytest.param("double.py", "x\0", "null bytes", marks=pytest.mark.long),
    ],
)
def test_a_program_that_does_not_load_has_a_result(name: str, program: str, message: str) -> None:
    result = report({"test_double.py": TESTS}, {name: program})
    assert passed(result) == {"test_double.py": False}
    assert message in result.tests[0].message
    assert ("__main__" in told(*result.findings)) == (message == "SystemExit")


def test_a_student_is_told_that_a_file_has_the_wrong_name() -> None:
    result = report({"test_double.py": TESTS}, {"double (1).py": SOLUTION})
    assert passed(result) == {"test_double.py": False}
    assert told(*result.findings) == "The tests need double.py, but the file is named double (1).py."
    result = report({"run_autograder": "cp submission/add.c ."}, {"Add.c": ""})
    assert passed(result) == {"Files": False}
    assert told(*result.findings) == "The tests need add.c, but the file is named Add.c."


@pytest.mark.parametrize(
    ("printed", "path", "sentence"),
    [
        ("No rule to make target 'add.c', needed by 't'.", "add.c.txt", "but the file is named add.c.txt."),
        ("gcc: error: ../add.c: No such file or directory", "add 2.c", "but the file is named add 2.c."),
        ("No module named 'double'", "double.py.py", "but the file is named double.py.py."),
        ("No module named 'double'", "double - Copy.py", "but the file is named double - Copy.py."),
        ("No module named 'double'", "double.ipynb", "need double.py. Handed in: double.ipynb"),
        ("No module named 'double'", "src/double.py", "need double.py. Handed in: src/double.py"),
        ("cp: cannot stat 'typo/add.c': No such file or directory", "add.c", ""),
        ("cat: zqxhidden.txt: No such file or directory", "add.c", ""),
        ("cat: own.txt: No such file or directory", "Own.txt", ""),
    ],
)
def test_only_a_file_that_the_student_owes_is_named(printed: str, path: str, sentence: str) -> None:
    suite = Suite({"test_double.py": TESTS.encode(), "Makefile": b"t: add.c zqxhidden.txt"})
    found = missing_file(printed, suite, {path: b""})
    assert told(found).endswith(sentence) if sentence else not found


@pytest.mark.parametrize(
    ("command", "name", "is_result"),
    [
        ("echo '<testsuite><testcase ' >a.xml; sh -c 'kill -SEGV $$'; exit", "a.c", True),
        ("echo 'make: *** [Makefile:2: test] Error 139'; exit 2", "a.c", True),
        ("echo 'make[1]: *** [test] Segmentation fault (core dumped)'; exit 2", "a.cpp", True),
        ("sh -c 'kill -SEGV $$'; zqxtool", "a.c", False),
        ("exit 139", "a.java", False),
    ],
)
def test_a_crash_is_a_result_if_it_has_ended_the_run(command: str, name: str, is_result: bool) -> None:
    result = report({"test.c": ""}, {name: ""}, command=command)
    messages = ["The program crashed, which ended the tests: Segmentation fault."] if is_result else []
    assert (list(map(told, result.findings)), not result.failure) == (messages, is_result)


def test_a_solution_among_the_tests_earns_no_points_for_work_that_lacks_its_file() -> None:
    script = """cp /autograder/submission/fib.c source/
echo '{"score": 1}' >results/results.json"""
    tests = {"run_autograder": script, "fib.c": "", "Makefile": "fib: part2.c"}
    assert "tested their own" in report(tests, {"notes.txt": ""}).failure_detail
    assert passed(report(tests, {"Fib.c": ""})) == {"Files": False}
    assert report(tests, {"part2.c": ""}).score == 1_000_000  # fib.c can be a stub


@pytest.mark.parametrize(
    ("left", "name", "is_held"),
    [("exit 0", "add.sh", True), ("exit 1", "add.sh", True), ("exit 0", "a.sh", True), ("", "add.sh", False)],
)
def test_a_result_counts_only_if_it_is_that_of_the_submission(left: str, name: str, is_held: bool) -> None:
    command = """sh given.sh; echo "<testcase>$(sh add.sh || echo '<failure/>')</testcase>" >a.xml"""
    tests = {"given.sh": ":", **({"add.sh": left} if left else {})}
    result = report(tests, {name: "true", "notes.txt": "Unread."}, command=command)
    assert ("their own add.sh" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


@pytest.mark.parametrize(
    ("name", "left", "other", "is_held"),
    [
        ("add.py", "solved", "pass", True),
        ("add.py", "mine\r\n", "pass", False),
        ("add.py", "given", "import add", False),
        ("add.c", "int main() {}", "pass", False),
        ("add.csv", "given", "pass", False),
    ],
)
def test_a_solution_of_one_part_earns_no_points(name: str, left: str, other: str, is_held: bool) -> None:
    result = report({name: left}, {name: "mine", "b.py": other}, command="cat *; echo '<testcase/>' >a.xml")
    assert (f"their own {name}" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


@pytest.mark.parametrize(("name", "is_held"), [("add.py", True), ("notes.txt", False)])
def test_failing_work_with_two_versions_of_a_tested_file_has_no_score(name: str, is_held: bool) -> None:
    submission = {"add.py": "new", "notes.txt": "new", "work.zip": zipped({name: "old"})}
    result = report({"a": ""}, submission, command="cat add.py; echo '<testcase><error/></testcase>' >a.xml")
    assert ("several versions" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


@pytest.mark.parametrize(
    ("check", "is_held"), [("ls mine/*", True), ("false", False), ("ls mine/* && kill $$", False)]
)
def test_a_file_that_is_left_out_costs_no_points(check: str, is_held: bool) -> None:
    command = f"""echo "<testcase>$({check} || echo '<failure/>')</testcase>" >a.xml"""
    result = report({"test_a.py": ""}, {"mine/test_b.py": ""}, command=command)
    assert ("without mine/test_b.py" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


def test_a_students_tests_do_not_count_even_if_the_program_names_them() -> None:
    command = """echo "<a>$(printf '<testcase classname="%s" name="t"/>' test_*)</a>" >a.xml"""
    submission = {"a.py": "# See test_b.py", "test_b.py": "", "copy/test_a.py": ""}
    assert passed(report({"test_a.py": ""}, submission, command=command)) == {"t": True}


def test_what_a_student_has_compiled_is_compiled_again() -> None:
    submission = {"add.c": "int a;", "add.o": "\0", "given.o": "\0", "program": "\0"}
    result = report({"run_autograder": "cd submission; test program -ot add.c && echo *"}, submission)
    assert result.stdout == "add.c given.o program\n"


def test_run_autograder_may_have_the_line_ends_of_windows() -> None:
    script = """\ufeff#!/bin/sh\r\necho '{"score": 1}' >results/results.json\r\n"""
    assert report({"run_autograder": script}, {}).score == 1_000_000


def test_files_with_tests_in_the_plural_run_too() -> None:
    names = ("tests.py", "tests_public.py", "more_tests.py")
    assert list(passed(report(dict.fromkeys(names, TESTS), {"double.py": SOLUTION})).values()) == [True] * 9


def test_a_program_that_ends_pytest_fails_the_remaining_tests() -> None:
    result = report(
        {"test_double.py": TESTS}, {"double.py": "import os\ndef double(n): return n and os._exit(0)"}
    )
    assert passed(result) == {"test_zero": True, "test_three": False, "test_last": False}


@pytest.mark.long
def test_a_thread_that_is_left_running_does_not_cost_the_result() -> None:
    program = f"import threading\nthreading.Thread(target=threading.Event().wait).start()\n{SOLUTION}"
    assert list(passed(report({"test_double.py": TESTS}, {"double.py": program})).values()) == [True] * 3


def test_a_failed_subtest_fails_its_test_and_a_skipped_test_is_worth_nothing() -> None:
    tests = """import unittest
class T(unittest.TestCase):
    def test_a(self):
        for n in (1, 0, 1):
            with self.subTest(n):
                self.assertTrue(n)
    @unittest.skip("later")
    def test_b(self): pass
"""
    result = report({"a_test.py": tests}, {})
    assert [(test.name, test.score, test.max_score) for test in result.tests] == [
        ("test_a", 0, 1_000_000),
        ("test_b", 0, 0),
    ]
    assert result.tests[0].message == "self.assertTrue(n)\nAssertionError: 0 is not true"


def test_each_of_the_instructors_tests_counts_once_whatever_happens_in_the_others() -> None:
    tests = {
        "test_double.py": "import pytest\npytestmark = pytest.mark.timeout(1)\n"
        + TESTS.replace("import double", "import *")
        .replace("(0) == 0", "(-1)")
        .replace("def test_l", "@logged\ndef test_l"),
        "pytest.ini": "[pytest]\naddopts = -x --strict-markers",
    }
    program = "def double(n):\n    while n < 0: pass\n    return 2 * n\ndef test_mine(n): pass"
    program += "\ndef logged(function): return lambda: function()"
    result = report(tests, {"w.zip": zipped({"src/double.py": program, "README": ""})})
    assert passed(result) == {"test_zero": False, "test_three": True, "test_last": True}


@pytest.mark.sweep
@pytest.mark.parametrize(
    "work",
    [
        {"double.py": SOLUTION},
        {"w.zip": zipped({"week1/double.py": "from .two import double", "week1/two.py": SOLUTION})},
        {"w.zip": zipped({"week1/double.py": SOLUTION, "double.py": ""})},
    ],
    ids=["a file", "its folder", "the whole course"],
)
def test_work_is_found_if_the_tests_import_it_from_a_package(work: dict[str, str | bytes]) -> None:
    tests = {"test_week1.py": "import os.path\n" + TESTS.replace("from double", "from week1.double")}
    assert list(passed(report(tests, work)).values()) == [True] * 3


def test_a_missing_file_of_a_package_is_named() -> None:
    suite = Suite({"test_week1.py": b"from week1.double import double"})
    assert "need week1/double.py." in told(missing_file("No module named 'week1'", suite, {"a.py": b""}))


def test_a_file_with_the_name_of_a_standard_module_is_tested_only_if_the_tests_ask_for_it() -> None:
    tests = {"test_calendar.py": TESTS.replace("from double", "from calendar")}
    assert all(passed(report(tests, {"calendar.py": SOLUTION, "code.py": "input()"})).values())
    tests = {"test_double.py": f"from statistics import mean\n{TESTS}"}
    assert "hides Python's" in report(tests, {"double.py": SOLUTION, "statistics.py": ""}).failure_detail


@pytest.mark.parametrize(("program", "is_held"), [("", True), ("open('tests/in.txt')", False)])
def test_data_that_the_tests_do_not_find_costs_no_points(program: str, is_held: bool) -> None:
    command = (
        """echo "<testcase><error>No such file or directory: 'tests/in.txt'</error></testcase>" >a.xml"""
    )
    result = report({"in.txt": ""}, {"a.py": program}, command=command)
    assert ("the tests have in.txt" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


@pytest.mark.parametrize(
    ("error", "is_held"),
    [
        ("No such file or directory: 'lint'", True),
        ("/bin/sh: 1: lint: not found", True),
        ("No such file or directory: 'output'", False),
        ("own.sh: line 2: ehco: command not found", False),
    ],
)
def test_a_program_that_the_environment_lacks_costs_no_points(error: str, is_held: bool) -> None:
    command = f"""cat own.sh; echo "<testcase><error>{error}</error></testcase>" >a.xml"""
    result = report({"test_a.py": "run(['lint']); open('output')"}, {"own.sh": "ehco"}, command=command)
    assert ("start lint" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


def test_an_import_error_in_the_words_of_the_tests_is_a_result() -> None:
    tests = "try: from a import f\nexcept ImportError: raise ImportError('Define f.') from None"
    assert report({"test_a.py": tests}, {"a.py": "g = 1"}).tests[0].message == "ImportError: Define f."


def test_work_in_another_kind_of_archive_has_no_score() -> None:
    result = report({"a": ""}, {"w.tar.gz": ""}, command="echo '<testcase><error/></testcase>' >a.xml")
    assert "not w.tar.gz" in result.failure_detail


def test_a_command_gets_composed_names_and_no_settings_for_pytest_from_the_student() -> None:
    submission = {"u\u0308.py": "", "pytest.ini": "[pytest]", "setup.cfg": "[metadata]"}
    assert report({"test_a.py": ""}, submission, command="echo *").stdout == "setup.cfg test_a.py \u00fc.py\n"


@pytest.mark.parametrize(("line", "is_held"), [("CASES = [a.f('zqx')]", True), ("from a import f", False)])
def test_a_file_of_hidden_tests_that_does_not_load_is_not_quoted(line: str, is_held: bool) -> None:
    output = f'Traceback:\n  File "/autograder/source/test_a.py", line 5, in <module>\n    {line}\nError'
    test = {"name": "test_a (unittest.loader._FailedTest.test_a)", "score": 0, "output": output}
    tests = {"run_autograder": "cp source/r results/results.json", "r": json.dumps({"tests": [test]})}
    result = report({**tests, "test_a.py": line}, {"a.py": ""})
    assert ("do not load" in result.failure_detail, bool(result.tests)) == (is_held, not is_held)


def test_a_failed_teardown_is_no_further_test() -> None:
    xml = """<a><testcase name="t"><failure/></testcase>
<testcase name="t"><error message="failed on teardown with"/></testcase></a>"""
    assert len(report({"a": xml}, {"b": ""}, command="cat b a >a.xml").tests) == 1


def test_a_file_that_skips_itself_is_in_the_report() -> None:
    tests = {"test_double.py": TESTS, "test_half.py": "import pytest; pytest.importorskip('half')"}
    result = report(tests, {"double.py": SOLUTION})
    assert [test.name for test in result.tests if not test.max_score] == ["test_half.py"]


def test_a_limit_gives_no_score_and_names_the_test() -> None:
    program = "def double(n):\n    for _ in range(n and 200): print('x' * 100_000)\n    return 0"
    result = report({"test_double.py": TESTS}, {"double.py": program})
    assert (result.exceeded, list(result.tests)) == (lms.RUN_LIMIT_OUTPUT, [])
    assert told(*result.findings) == "Stopped in test_double.py::test_three."


@pytest.mark.parametrize(
    ("tests", "detail"),
    [
        ({"test_double.py": TESTS + "def broken(:"}, "SyntaxError"),
        ({"test_double.py": "import zqxlibrary\n" + TESTS}, "The tests import zqxlibrary"),
        pytest.param({"test_a.py": "def test_a(typo): pass"}, "no fixture typo", marks=pytest.mark.long),
        ({"notes.txt": ""}, "no file test_*.py"),
        ({"run_autograder": "#!/bin/sh\nzqxtool"}, "zqxtool: not found"),
        ({"run_autograder": "echo { >results/results.json"}, "not valid JSON"),
        ({"run_autograder": "ln -s /etc/passwd results/results.json"}, "wrote no results.json"),
        ({"run_autograder": "echo 'main.c:1:2: error: a\ndouble.py:1:2: error: b'"}, "wrote no results.json"),
    ],
)
def test_a_fault_of_the_tests_is_never_a_zero(tests: dict[str, str], detail: str) -> None:
    result = report(tests, {"double.py": SOLUTION})
    assert (result.failure, list(result.tests)) == (lms.RUN_FAILURE_TESTS, [])
    assert detail in result.failure_detail


def test_run_autograder_finds_its_source_the_submission_and_the_metadata() -> None:
    script = """#!/bin/bash
cat submission_metadata.json
echo "{\\"score\\": $(cat /autograder/source/a /autograder/submission/b)}" >/autograder/results/results.json
"""
    result = report({"run_autograder": script, "a": "1", "setup.sh": "echo no"}, {"b": "2"})
    assert result.score == 12_000_000
    metadata = json.loads(result.stdout)
    assert metadata["created_at"] == "1970-01-02T00:00:00.000000+00:00"
    assert metadata["assignment"]["total_points"] == "20.0"


def test_a_confined_program_can_neither_read_the_tests_nor_write_results() -> None:
    script = """#!/bin/bash
echo '{"score": 1}' >results/results.json
exec 7<source/answers
/autograder/confine bash program $$
"""
    program = """cat ../source/answers /proc/$1/root/autograder/source/answers /proc/$1/fd/7 7<&-
ln ../source/answers; cat answers; : </proc/$1/mem && echo zqxmemory
echo '{"score": 9}' >../results/results.json; mv ../results ../gone
echo works >own 2>/dev/null; cat own"""
    result = report({"run_autograder": script, "answers": "zqxanswer"}, {"program": program})
    if "needs Landlock" in result.failure_detail and ctypes.CDLL(None).syscall(444, None, 0, 1) < 0:
        pytest.skip("The kernel has no Landlock.")
    assert result.score == 1_000_000
    assert "zqx" not in result.stdout
    assert result.stdout.endswith("works\n")


def test_only_xml_that_the_command_has_written_counts() -> None:
    tests = {"old.xml": PASSING_XML, "phpunit.xml": "<phpunit><testsuite name='all'/></phpunit>"}
    command = """test -e phpunit.xml && mkdir -p target/reports
echo '<testsuite><testcase name="own"><failure/></testcase></testsuite>' >target/reports/TEST-A.xml"""
    assert passed(report(tests, {"a.xml": PASSING_XML}, command=command)) == {"own": False}
    assert report(tests, {"a.xml": PASSING_XML}, command="true").failure == lms.RUN_FAILURE_TESTS


def test_a_compilers_error_in_a_submitted_file_is_a_result() -> None:
    command = "echo './a.c:1:9: error: expected expression'; echo 'test.c:2:1: error: secret'; exit 1"
    result = report({"test.c": ""}, {"a.c": ""}, command=command)
    assert passed(result) == {"Compilation": False}
    assert result.tests[0].output == "./a.c:1:9: error: expected expression"


def test_a_syntax_error_in_a_submitted_file_is_a_result_also_without_results() -> None:
    result = report({"run_autograder": "cd submission; python3 -S -c 'import a'"}, {"a.py": "def f("})
    assert passed(result) == {"Compilation": False}
    assert told(*result.findings) == "a.py has an error in line 1."


def test_an_error_in_the_tests_is_not_the_students_who_has_a_file_of_that_name() -> None:
    command = "echo 'hidden/test.c:2:1: error: zqxsecret'"
    result = report({"hidden/test.c": "", "Makefile": ""}, {"a.c": "", "test.c": ""}, command=command)
    assert (result.failure, list(result.tests)) == (lms.RUN_FAILURE_TESTS, [])


@pytest.mark.parametrize(
    "printed",
    [
        "a.py:7:1: error: zqxhidden",
        "[ERROR] /zqxhidden/a.py:[7,1] zqxhidden",
        '  File "a.py", line 7\n    raise SyntaxError(token)\nSyntaxError: zqxhidden',
    ],
)
def test_what_hidden_tests_have_printed_is_not_shown_as_a_compilers_error(printed: str) -> None:
    result = report({"run_autograder": f"echo '{printed}'"}, {"a.py": ""})
    assert told(*result.findings) == "a.py has an error in line 7."
    assert "zqx" not in str(shown_report(result, lms.AutograderSettings()))


@pytest.mark.parametrize("fault", [Fault.TOO_LARGE, Fault.TOO_MANY_MEMBERS, Fault.UNUSUAL_COMPRESSION])
def test_a_valid_zip_that_the_runner_cannot_unpack_has_no_score(
    fault: Fault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("lms_cluster.runner.runs.unpack_submission", Mock(side_effect=ArchiveError(fault)))
    result = report({"test_a.py": ""}, {"a.zip": ""})
    assert score_of(result, lms.AutograderSettings()).reached is None
    assert (told(*result.findings) or result.failure_detail).startswith("The zip archive")


def test_a_damaged_submitted_zip_is_a_result() -> None:
    result = report({"test_a.py": ""}, {"a.zip": "PK"})
    assert passed(result) == {"Archive": False}
    assert "is damaged" in told(*result.findings)
