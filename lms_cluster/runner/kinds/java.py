"""Tests for JUnit 4 and 5. They run without Maven and Gradle, which would need the network."""

import re
import shlex
from typing import Final

from documents.exercises.roles import java_package, java_tests, own_files
from documents.exercises.trees import stem_of
from lms_cluster.runner import junit
from lms_cluster.runner.kinds.builds import failed_build
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import BrokenTests
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason

_SCRIPT: Final = r"""
shopt -s nullglob
jars=()
for folder in ${PATH//:/ }
do [[ $folder = /usr/* || $folder = /bin ]] || jars+=("${folder%/bin}"/*.jar); done
[[ "${jars[*]} $own" = *console-standalone* ]] ||
for jar in /usr/share/java/{junit-jupiter-{api,engine,params},\
junit-platform-{commons,console,engine,launcher,reporting},junit-vintage-engine,junit4,hamcrest,assertj-core,\
opentest4j{,-reporting-{events,schema}},apiguardian-api,picocli,univocity-parsers,byte-buddy}.jar
do [ -e $jar ] && jars+=($jar); done
path=$(IFS=:; echo "${jars[*]}"):$own
[[ $path = *junit-platform-console* ]] && type javac &>/dev/null || exit 127
javac -J-XX:TieredStopAtLevel=1 -encoding UTF-8 -proc:none -nowarn -g -d /tmp/classes -cp "$path" "$@" || exit
echo "$started"
java -ea -cp "/tmp/classes:$path" org.junit.platform.console.ConsoleLauncher --scan-classpath /tmp/classes \
    --include-classname "$classes" --details=summary --disable-banner --reports-dir /autograder/results
"""
_STARTED: Final = "JUnit starts."
_NOT_INSTALLED: Final = 127
_FOREIGN_FRAME: Final = re.compile(r"^(?:\tat (?:org\.junit|java\.base)|unique-id:|display-name:).*\n?", re.M)


def run_junit(space: Workspace) -> lms.TestReport:
    """Only the instructor's classes are searched for tests. Raises BrokenTests, Stopped."""
    files, tests = space.files, java_tests(space.provided)
    sources = [f"./{path}" for path in own_files(files, ".java") if stem_of(path) != "module-info"]
    names = (f"{java_package(files[path])}.{stem_of(path)}".lstrip(".") for path in tests)
    resources = {found[0] for path in files if (found := re.match(r"(?:.*/)?resources/", path))}
    variables = {
        "own": ":".join([*own_files(space.provided, ".jar"), *sorted(resources)]),
        "classes": rf"({'|'.join(map(re.escape, names))})(\$.*)?",
        "started": _STARTED,
    }
    settings = "".join(f"{name}={shlex.quote(value)}\n" for name, value in variables.items())
    outcome = space.shell(f"{settings}set -- {shlex.join(sources)}{_SCRIPT}", files)
    if _STARTED.encode() not in outcome.output:
        if outcome.exit_status == _NOT_INSTALLED:
            raise BrokenTests(
                "The environment lacks Java or JUnit. "
                "Run sudo apt install default-jdk-headless junit5 on the runner, or ask your IT support.",
                FailureReason.MISSING_LIBRARY,
            )
        if not (report := failed_build(outcome.output, space)):
            raise BrokenTests("javac has failed.")
        return report
    if not (written := junit.reports_among(outcome.results)) or b"Test run finished" not in outcome.output:
        raise BrokenTests(
            "JUnit has not reported any test. The program may have called System.exit.",
            FailureReason.INCOMPLETE_REPORT,
        )
    report = junit.read_results(written, separator="::")
    for test in report.tests:
        test.output = _FOREIGN_FRAME.sub("", test.output).strip()
    # A class that fails before its tests, or an assumption, can hide tests. @Disabled is the same for all.
    is_cut = re.search(rb"\[ +[1-9]\d* (?:containers failed|\w+ aborted)", outcome.output)
    report.is_whole = not is_cut and not any(b"AssumptionViolated" in each for each in written)
    return report
