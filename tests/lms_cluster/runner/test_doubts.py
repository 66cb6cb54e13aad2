"""A score that the set-up may have caused is withheld, and the instructor reads why."""

import subprocess
from pathlib import Path

import pytest

from documents.exercises.java_annotations import indirect_marks
from documents.exercises.proposal import propose
from lms_cluster.runner.kinds.builds import failed_build
from lms_cluster.runner.kinds.java_points import give_points
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import BrokenTests, case
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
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

pytestmark = pytest.mark.slow

IN_C = {
    "a.c": "int f() { return 0; }",
    "b.c": "int g() { return 1; }",
    "test.c": "int f(), g(); int main() { return f() + g(); }",
}


def test_one_of_several_files_in_c_is_not_replaced_by_the_instructors() -> None:
    tree = IN_C | {"given.c": "__attribute__((weak)) int g() { return 0; }"}
    result = report(
        tree,
        {"a.c": IN_C["a.c"], "b.c": "int x;"},
        command="gcc *.c && ./a.out",
        hand_in="a.c, b.c",
        kind=lms.TEST_KIND_SCRIPT,
    )
    assert "without any code in b.c" in result.failure_detail


@pytest.mark.parametrize(
    ("handler", "is_held"), [("from b_solution import f", True), ("import b_solution", False)]
)
def test_one_of_several_modules_is_not_replaced_by_the_instructors(handler: str, is_held: bool) -> None:
    tests = f"import a\ntry: from b import f\nexcept Exception: {handler}\n"
    tests += "print('Score:', a.f(1) + ('f' in dir()), '/ 3')"
    tree = {"test_all.py": tests, "a.py": "", "b.py": "", "b_solution.py": RIGHT}
    result = report(
        tree,
        {"a.py": RIGHT, "b.py": "("},
        command="python3 test_all.py",
        hand_in="a.py, b.py",
        kind=lms.TEST_KIND_SCRIPT,
    )
    assert "without any code in b.py" in result.failure_detail if is_held else score(result) == (2, 3)


def test_an_error_of_the_tests_after_their_imports_costs_no_points() -> None:
    tree = {"test_hw.py": TESTS, "test_more.py": f"{TESTS}x = None + 1"}
    assert "TypeError" in report(tree, {"hw.py": RIGHT}, full_score=4 * SCORE_UNIT).failure_detail


@pytest.mark.parametrize(
    ("module", "advice"), [("hw", "PYTHONPATH"), ("flask", "./cluster.sh runner PACKAGE")]
)
def test_what_is_not_installed_is_named(module: str, advice: str) -> None:
    step = {"setup-command": "pip install -e .", "command": "python3 -IS hw/a.py"}
    tree = {WORKFLOW: workflow({"command": "cat hw/a.py"}, step), "hw/a.py": WRONG}
    assert (
        advice in report(tree, {"hw/a.py": f"import {module}"}, kind=lms.TEST_KIND_CLASSROOM).failure_detail
    )


def test_a_proposal_with_too_few_or_too_many_files_costs_no_points() -> None:
    tree = {"test.sh": "grep -q 1 src/hw.py data.yaml", "src/hw.py": "", "data.yaml": "0"}
    assert "your data.yaml" in report(tree, {"hw.py": "x", "data.yaml": "1"}).failure_detail
    assert "lacks b.c" in report(IN_C, {"a.c": IN_C["a.c"]}, command="gcc *.c && ./a.out").failure_detail


def test_a_makefile_outside_the_folder_is_named() -> None:
    space = Workspace(lms.AutograderSettings(folder="lab"), {}, {}, {}, None)
    with pytest.raises(BrokenTests, match="cd lab && make"):
        failed_build(b"make: *** No rule to make target '../all.mk'.  Stop.", space)


def test_a_macro_that_chooses_a_test_of_unity_is_no_test() -> None:
    source = "UNITY_BEGIN();\n#ifdef ONE\nRUN_TEST(ONE);\n#else\nRUN_TEST(a);\nRUN_TEST(b);\n#endif"
    work = {"hw.c": "t.c:1:a:PASS\nt.c:2:b:FAIL\n2 Tests 1 Failures"}
    assert score(report({"test.c": source}, work, command="cat hw.c; false", hand_in="hw.c")) == (1, 2)


@pytest.mark.parametrize("names", [("README.md", "test.py"), ("pom.xml", "src/test/java/ATest.java")])
def test_several_projects_lead_to_a_question(names: tuple[str, ...]) -> None:
    folders = ["unit1/maps", "unit1/sets", "words"]
    tree = {f"{folder}/{name}": b"" for folder in folders for name in names} | {
        "Makefile": b"install:",
        "all_test.sh": b"",
    }
    assert propose(tree, lms.AutograderSettings()).folders == folders


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("declared", "used", "is_read"),
    [
        ("@interface Weight { int value() default 5; }", "@Weight", False),
        ("@interface Weight { int value() default 5; }", "@Weight(2)", True),
        ("@interface GradedTest { double points() default 1.0; }", "@GradedTest", True),
        ('@interface GradedTest { String visibility() default "hidden"; }', "@GradedTest(points=1)", False),
        ("@interface GradedTest { String visibility() default A.VISIBLE; }", "@GradedTest", True),
        ('@interface Visibility { String value() default "hidden"; }', '@Visibility("visible")', True),
        ('@GradedTest(visibility="hidden") @Target({A, B}) @interface Exam {}', "@Exam", False),
        ("class Marks { @Weight(5) public @interface Hard {} }", "@Marks.Hard", False),
        ('@Visibility("hidden") class BTest extends ATest {}', "", False),
    ],
)
def test_tests_in_java_do_not_run_with_marks_that_are_not_read(
    declared: str, used: str, is_read: bool
) -> None:
    tree = {"M.java": declared, "ATest.java": f"class ATest {{ @org.junit.Test {used} void a() {{}} }}"}
    if is_read:
        assert not list(indirect_marks({path: text.encode() for path, text in tree.items()}))
    else:
        assert "is not read" in report(tree, {"A.java": "class A {}"}, hand_in="A.java").failure_detail


def test_an_inherited_test_in_java_has_its_points() -> None:
    source = b"import junit; class A { @Test @Weight(3) void a() {} } class B extends A {}"
    result = lms.TestReport(
        tests=[case("A::a()", lms.TEST_STATUS_PASSED), case("B::a()", lms.TEST_STATUS_FAILED)], is_whole=True
    )
    give_points(result, {"A.java": source}, lms.TEST_VISIBILITY_VISIBLE)
    assert score(result) == (3, 6)
    with pytest.raises(BrokenTests, match="unclear"):
        give_points(
            result, {"A.java": source + b"class C { @Test void a() {} }"}, lms.TEST_VISIBILITY_VISIBLE
        )


def test_one_function_of_a_file_is_not_replaced_by_the_instructors() -> None:
    tree = {"test.c": IN_C["test.c"], "a.c": f"{IN_C['a.c']}\n{IN_C['b.c']}"}
    tree["given.c"] = "__attribute__((weak)) int g() { return 0; }"
    result = report(
        tree, {"a.c": IN_C["a.c"]}, command="gcc *.c && ./a.out", hand_in="a.c", kind=lms.TEST_KIND_SCRIPT
    )
    assert "that of your given.c" in result.failure_detail
    del tree["a.c"]
    result = report(
        tree, {"a.c": IN_C["a.c"]}, command="gcc *.c && ./a.out", hand_in="a.c", kind=lms.TEST_KIND_SCRIPT
    )
    assert "that of your given.c" in result.failure_detail


@pytest.mark.parametrize(
    ("check", "own", "is_held"),
    [
        ("try: x = hw.g()\nexcept ZeroDivisionError: x = ref.g()", "def g(): 1 / 0", True),
        ("try: x = hw.g()\nexcept ZeroDivisionError: x = ref.g()", "def g(): return 0", False),
        ("for m in hw, ref:\n try: x = m.g(); break\n except Exception: pass", "def g(): 1 / 0", True),
        ("x = 0\ntry: hw.g()\nexcept KeyError: pytest.raises(KeyError, ref.g)", "def g(): return 0", False),
        ("x = getattr(hw, 'g', ref.g)()", "", True),
        ("try: x = hw.g() == ref.g()\nexcept Exception: x = 0", "def g(): 1 / 0", False),
    ],
)
def test_a_function_that_fails_or_is_missing_earns_no_points(check: str, own: str, is_held: bool) -> None:
    tests = f"import hw, given as ref\n{check}\nprint('Score:', hw.f(1) + x, '/ 3')"
    tree = {"test_all.py": tests, "given.py": "def g(): return 1"}
    settings = {"command": "python3 test_all.py", "hand_in": "hw.py", "kind": lms.TEST_KIND_SCRIPT}
    result = report(tree, {"hw.py": f"{RIGHT}\n{own}"}, **settings)
    assert "that of your given.py" in result.failure_detail if is_held else score(result) == (2, 3)


def test_a_student_reads_which_library_is_missing_although_all_tests_are_hidden() -> None:
    work = "import os, pytest\ntry: import optional\nexcept ImportError: pass\n"
    work += "import typing\nif typing.TYPE_CHECKING: import annotations\n"
    work += "def f(n):\n if n: import zebra.stripes\n return 0"
    result = report({"test_hw.py": TESTS}, {"hw.py": work}, visibility=lms.TEST_VISIBILITY_HIDDEN)
    shown = seen(result, visibility=lms.TEST_VISIBILITY_HIDDEN)
    assert score(result) == (1, 2)
    assert "imports zebra, which is not installed" in shown
    assert "test_three" not in shown


@needs_junit
def test_marks_that_only_a_jar_has_are_found(tmp_path: Path) -> None:
    (tmp_path / "M.java").write_text("""
        @interface GradedTest { double points() default 1; String visibility() default "visible"; }
        @interface Weight { long value() default 5; String[] tags() default {"a;", "b"}; }
        enum When { HIDDEN, VISIBLE } @interface Visibility { When value() default When.HIDDEN; }
        @GradedTest(visibility="hidden") @interface Exam {} class M { @Exam @interface Final {} }
        class Base { @Weight(2) void b() {} } class Middle extends Base {}
        interface Top { @Weight(2) default void t() {} } class Low implements Top {}""")
    subprocess.run(["javac", "M.java"], cwd=tmp_path, check=True)
    classes = {f"a/{each.name}": each.read_bytes() for each in tmp_path.glob("*.class")}
    jar = zipped(classes | {"Cut.class": classes["a/Exam.class"][:-3]})

    def marks(used: str, base: str = "M") -> set[str]:
        source = f"class ATest extends {base} {{ @Test {used} void a() {{}} }}"
        return set(indirect_marks({"lib/marks.jar": jar, "ATest.java": source.encode()}))

    assert not marks("@GradedTest @Weight(2) @Visibility(When.VISIBLE)")
    for used in ("@Weight", "@Visibility", "@Exam", "@Cut"):
        assert used in marks(used)
    assert marks("@M.Final") == {"@Exam"}
    assert "Base" in marks("", "Middle")
    assert "Top" in marks("", "Low")
    assert "Top" in marks("", "M implements Comparable<M>, Top")
    assert "Cut" in marks("", "Cut")
    assert "@Exam" in indirect_marks(
        {"cut.jar": jar[:-30], "ATest.java": b"class ATest { @Exam void a() {} }"}
    )
    (tmp_path / "installed.jar").write_bytes(jar)
    tree = {"ATest.java": "class ATest { @org.junit.Test @Exam void a() {} }"}
    result = report(tree, {"A.java": "class A {}"}, hand_in="A.java", folder=str(tmp_path))
    assert "@Exam marks tests" in result.failure_detail
