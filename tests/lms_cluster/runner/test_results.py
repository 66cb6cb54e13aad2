"""Reading what a run has left, and unpacking what it gets. All of it is untrusted."""

import json

import pytest

from lms_cluster.runner import gradescope, junit
from lms_cluster.runner.inputs import Suite, unpack_submission, unpack_tests
from lms_cluster.runner.plain_pytest import Progress
from lms_cluster.runner.reports import BrokenTests, case, plain, shorten
from protos import limits
from protos import lms_pb2 as lms
from tests.lms_cluster.course_files import zipped

PASSED, FAILED, SKIPPED = lms.TEST_STATUS_PASSED, lms.TEST_STATUS_FAILED, lms.TEST_STATUS_SKIPPED


def from_json(**results: object) -> lms.TestReport:
    return gradescope.read_results(json.dumps(results).encode())


def test_gradescope_results_keep_scores_statuses_and_visibilities() -> None:
    tests = [
        {"name": "a", "number": "1.1", "score": 2, "max_score": 2, "visibility": "visible"},
        {"score": 1 / 3, "max_score": "1", "output": "x\nTest Failed: 1 != 2\n", "visibility": "hidden"},
        {"name": "c", "score": -1, "status": "passed", "visibility": "after_published"},
        {"name": "<b>d</b>", "name_format": "html", "status": "failed", "output": "<b>"},
    ]
    report = from_json(tests=tests, score=0, visibility="after_due_date", stdout_visibility="visible")
    assert [(t.name, t.status, t.score, t.max_score, t.message, t.visibility) for t in report.tests] == [
        ("1.1 a", PASSED, 2_000_000, 2_000_000, "", lms.TEST_VISIBILITY_VISIBLE),
        ("Test 2", FAILED, 333_333, 1_000_000, "1 != 2", lms.TEST_VISIBILITY_HIDDEN),
        ("c", PASSED, -1_000_000, 0, "", lms.TEST_VISIBILITY_AFTER_PUBLISHED),
        ("d", FAILED, 0, 0, "<b>", lms.TEST_VISIBILITY_UNSPECIFIED),
    ]
    assert report.HasField("score")
    assert not from_json(tests=tests).HasField("score")
    assert report.visibility == lms.TEST_VISIBILITY_AFTER_DUE_DATE
    assert report.stdout_visibility == lms.TEST_VISIBILITY_VISIBLE


@pytest.mark.parametrize(
    "content",
    [
        *("{", "[]", "{}", '{"tests": 1}', '{"tests": [1]}', '{"tests": [{"name": "a"}]}'),
        *(f'{{"score": {each}}}' for each in ("NaN", "1e999", '"1e999999999"', '"two"', "true", "[]", "2e6")),
        '{"tests": [{"score": 1, "max_score": -1}]}',
        '{"tests": [{"score": 1, "visibility": "hiden"}]}',
        '{"score": 1, "visibility": []}',
        pytest.param("[" * 100_000, id="deep"),
        pytest.param('{"score": ' + "9" * 5000 + "}", id="digits"),
        pytest.param(json.dumps({"tests": [{"score": 1}] * 1001}), id="many"),
    ],
)
def test_gradescope_results_that_are_not_understood_are_no_score(content: str) -> None:
    with pytest.raises(BrokenTests):
        gradescope.read_results(content.encode())


def test_output_is_text() -> None:
    assert plain(b"\x1b[31mred\x1b[0m\r\n\x00\xff\x1b]0;\t\xe2\x80\xae") == "red\n���]0;\t�"
    report = gradescope.read_results(b'{"score": 1, "output": "\\ud800\xff\x07"}')
    assert report.output == "���"
    assert from_json(score=1, output="<p>a &lt; b</p>&#27;<script>", output_format="html").output == "a < b\n"


def test_junit_xml_counts_each_test_once_and_skipped_ones_not_at_all() -> None:
    first = b"""<?xml version="1.0" encoding="UTF-8"?><testsuites><testsuite>
        <testcase classname="A" name="one"><system-out>\x1b[0m\x00\xff&#27;&#x0;&#10;!</system-out></testcase>
        <testcase classname="A" name="two"><failure message="1 != 2">trace</failure></testcase>
        </testsuite></testsuites>"""
    second = b"""<testsuite><testcase classname="B" name="one"><error>boom</error></testcase>
        <testcase classname="B" name="two"><skipped/></testcase></testsuite>"""
    report = junit.read_results([first, second])
    assert [(t.name, t.status, t.score, t.max_score, t.message, t.output) for t in report.tests] == [
        ("A.one", PASSED, 1_000_000, 1_000_000, "", "����\n!"),
        ("A.two", FAILED, 0, 1_000_000, "1 != 2", "trace"),
        ("B.one", FAILED, 0, 1_000_000, "boom", "boom"),
        ("B.two", SKIPPED, 0, 0, "", ""),
    ]


@pytest.mark.parametrize(
    "content",
    [
        "<testsuite><testcase>",
        "<testsuite/>",
        "<testsuite><testcase><skipped/></testcase></testsuite>",
        '<!DOCTYPE a [<!ENTITY e "x">]><testsuite><testcase name="&e;"/></testsuite>',
        '<!DOCTYPE a [<!EN\x1b[0mTITY e "x">]><testsuite><testcase name="&e;"/></testsuite>',
        pytest.param("<testsuite>" + "<testcase/>" * 1001 + "</testsuite>", id="many"),
    ],
)
def test_junit_xml_that_is_not_understood_is_no_score(content: str) -> None:
    with pytest.raises(BrokenTests):
        junit.read_results([content.encode()])


@pytest.mark.parametrize("content", [b"", b"\xff", b"[1,2,3,4]\n", b'["collected","a","",""]\n["pass'])
def test_pytest_events_without_a_result_are_no_score(content: bytes) -> None:
    with pytest.raises(BrokenTests):
        Progress.read(content).report(0)


@pytest.mark.parametrize(("count", "letter"), [(1, "a"), (30, "a"), (1000, "\U0001f600")])
def test_a_report_is_cut_to_the_limits_and_keeps_its_scores_and_first_failure(
    count: int, letter: str
) -> None:
    text = letter * (11_000 if count < 100 else 400)
    report = lms.TestReport(tests=[case(text, FAILED, text, text)] * count, stdout=text, output=text)
    shorten(report)
    assert report.ByteSize() <= limits.REPORT_BYTES_MAX
    assert [test.max_score for test in report.tests] == [limits.SCORE_UNIT] * count
    first = report.tests[0]
    assert 400 <= len(first.message) <= limits.TEST_MESSAGE_CHARACTERS_MAX
    assert len(first.name) <= limits.TEST_NAME_CHARACTERS_MAX
    assert max(map(len, (first.output, report.output, report.stdout))) <= limits.TEST_OUTPUT_CHARACTERS_MAX


@pytest.mark.parametrize(
    ("paths", "expected"),
    [
        (["hw/a.py", "hw/b/c.py", "__MACOSX/hw/._a.py", "hw/__pycache__/a.pyc"], ["a.py", "b/c.py"]),
        (["shop/__init__.py"], ["shop/__init__.py"]),
        (["src/Main.java"], ["src/Main.java"]),
        (["a", "../b", "/c", "d/../../e", "a/f", "g/h", "g", "i" * 256], ["a", "g/h"]),
    ],
)
def test_a_submitted_zip_is_unpacked_inside_its_folder(paths: list[str], expected: list[str]) -> None:
    assert (
        list(unpack_submission([("a.ZIP", zipped(dict.fromkeys(paths, "")))], "", Suite({})).files)
        == expected
    )


def test_a_typed_program_becomes_the_module_that_the_tests_are_named_after() -> None:
    suite = unpack_tests(zipped({"tests/test_leap.py": "import os, leap"}))
    assert unpack_submission([], "x = 1", suite).files == {"leap.py": b"x = 1"}
    assert unpack_submission([("leap.py", b"")], "Hi", suite).files == {
        "leap.py": b"",
        "submission.txt": b"Hi",
    }


def test_tests_with_one_name_are_named_with_their_suites() -> None:
    suites = "".join(f'<testsuite name="{name}"><testcase name="works"/></testsuite>' for name in "ab")
    report = junit.read_results([f"<testsuites>{suites}</testsuites>".encode()])
    assert [test.name for test in report.tests] == ["a.works", "b.works"]


def test_a_file_is_repeated_if_its_contents_differ() -> None:
    uploads = [("a.py", b"1"), ("b.py", b"1"), ("w.zip", zipped({"a.py": "2", "b.py": "1"}))]
    assert unpack_submission(uploads, "", Suite({})).repeated == {"a.py": "w.zip"}


@pytest.mark.parametrize(
    ("given", "own", "program", "stays"),
    [
        ("test_a.py", "tests/test_mine.py", "def test_mine(): pass", False),
        ("test_a.py", "prime_test.py", "import prime_test", True),
        ("test_a.py", "even_test.py", "import odd_test", True),
        ("test_a.py", "even_test.py", "", False),
        ("test_a.py", "test_asked.py", "", True),
        ("check.sh", "test_mine.py", "", True),
        ("src/ATest.java", "src/MyTest.java", "", False),
        ("a.test.js", "my.test.js", "", False),
    ],
)
def test_a_command_does_not_find_a_students_tests(given: str, own: str, program: str, stays: bool) -> None:
    submission = {own: b"", "a.py": program.encode(), "odd_test.py": b"import even_test"}
    tests = junit.own_tests("check test_asked.py", Suite({given: b""}), submission)
    assert (own in junit.without_unused(tests, submission)) == stays


@pytest.mark.parametrize("folder", ["tests/.ipynb_checkpoints", ".history", "venv/lib/site-packages/numpy"])
def test_copies_and_libraries_among_the_tests_do_not_run(folder: str) -> None:
    assert Suite({"tests/test_a.py": b"", f"{folder}/test_a.py": b""}).pytest_files == ["tests/test_a.py"]
