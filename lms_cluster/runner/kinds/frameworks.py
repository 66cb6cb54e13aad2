"""Reads the results of Jest and Catch2, whichever command starts them.

Their summaries show which tests the command has run. Their JSON and XML add the result of each test.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Final
from xml.etree.ElementTree import Element

from documents.exercises.frameworks import catch_tests, jest_tests
from documents.exercises.trees import Files
from lms_cluster.runner.junit import RESULTS, WORK, parsed_xml
from lms_cluster.runner.kinds import verdicts
from lms_cluster.runner.kinds.workspace import SCRIPT, Workspace
from lms_cluster.runner.reports import BrokenTests, case, finding, require_few_enough, total
from protos import lms_pb2 as lms

LOG: Final = f"{RESULTS}/log"
_JEST: Final = f"{RESULTS}/jest-"
_CATCH: Final = f"{RESULTS}/catch-"
_BEFORE_JEST: Final = rf"""
cat >/autograder/jest.cjs <<'END'
const lacks = (option) => !process.argv.some((word) => option.test(word));
if (/bin\/jest(\.js)?$/.test(process.argv[1])) {{
  const report = "{_JEST}" + process.pid;
  process.argv = process.argv.filter((word) => !/^--watch(All)?$/.test(word));
  if (lacks(/^(-[iw]|--runInBand|--max-?workers)/i)) process.argv.splice(2, 0, "--runInBand=true");
  if (lacks(/^--(json|outputFile|version|listTests|clearCache)/)) {{
    require("fs").writeFileSync(report, "");
    process.argv.splice(2, 0, "--json", "--outputFile=" + report);
  }}
}}
END
export NODE_OPTIONS="--require /autograder/jest.cjs"
[ -e node_modules ] || [ ! -e /node_modules ] || ln -s /node_modules
"""
"""Jest would start a worker for each CPU of the machine, whatever the run's limits are."""
_AFTER_CATCH: Final = f"""
grep -aq 'test case' {LOG} && find . -type f -executable -newer {SCRIPT} | while read -r program; do
  grep -q N5Catch "$program" && timeout 5 "$program" --order decl -r xml -o {_CATCH}$((++number)) </dev/null
done &>/dev/null
"""
"""Catch2 2 takes its reporter only from its arguments, which can be in a Makefile. So it runs again."""
_SUMMARY: Final = re.compile(
    r"^(?:Tests: +(?:\d{1,6} \w+, ){0,4}\d{1,6} total|test cases: +\d{1,6} \|.{1,200}"
    r"|All tests passed \(\d+ assertions? in (\d{1,6}) test cases?\))$",
    re.MULTILINE,
)
_PYTHON_SUCCESS: Final = re.compile(
    r"^(?:=* ?\d{1,6} passed(?:, \d{1,6} \w+){0,5} in \d|Ran [1-9]\d{0,5} tests? in \S+\n\nOK\b)",
    re.MULTILINE,
)
"""The summaries of pytest and unittest."""
_COUNT: Final = re.compile(r"(\d{1,6}) (passed|failed as expected|failed|skipped|todo)")
_CATCH_CRASH: Final = re.compile(r"(?:due to a fatal error condition:|<FatalErrorCondition .{0,300}>)\s+(.*)")
_STATUSES: Final = {
    "passed": lms.TEST_STATUS_PASSED,
    "failed as expected": lms.TEST_STATUS_PASSED,
    "failed": lms.TEST_STATUS_FAILED,
}
_NOT_LOADED: Final = "Test suite failed to run"


def with_reporters(script: str, files: Files) -> str:
    """Returns a script that also leaves the frameworks' reports among the results."""
    before, after = _BEFORE_JEST if jest_tests(files) else "", _AFTER_CATCH if catch_tests(files) else ""
    return f"{before}{script}; status=$?\n{after}exit $status"


def has_unfinished_jest(space: Workspace) -> bool:
    return not all(_written(_JEST, space))


def has_unfinished_catch(printed: str) -> bool:
    """Catch2 names itself before its first failure. Without a summary, only the failures would be read."""
    return len(re.findall(r"is a Catch2? v\S{1,30} host", printed)) > len(_SUMMARY.findall(printed))


def _after_summaries(printed: str) -> verdicts.Verdicts:
    end = max((each.end() for each in _SUMMARY.finditer(printed)), default=len(printed))
    return verdicts.read(re.sub(r"(?m)^(?:assertions|Snapshots):.*", "", printed[end:]), 0)


def own_score(printed: str) -> lms.TestReport | None:
    """Returns the score that the command prints after a framework's summary. Raises BrokenTests."""
    if (own := _after_summaries(printed).total) and "score" in own.line.lower() and own.reached <= own.most:
        return lms.TestReport(tests=[total(*own, printed)], is_whole=True)
    return None


def reports_success(printed: str) -> bool:
    """Tells whether tests have run to their summary, and none has failed. Raises BrokenTests."""
    if counts := _counts(list(_SUMMARY.finditer(printed))):
        return bool(counts[lms.TEST_STATUS_PASSED]) and not counts[lms.TEST_STATUS_FAILED]
    if _PYTHON_SUCCESS.search(printed):
        return True
    tests, announced = verdicts.protocol_tests(printed)
    if tests:
        return len(tests) == sum(announced) and all(each.status != lms.TEST_STATUS_FAILED for each in tests)
    found = verdicts.read(printed, 0)
    return (
        all(each.reached == each.most for each in found.totals) if found.totals else found.ends_with_success
    )


def maximum_as_script(printed: str, tests: int) -> int:
    """Returns the score that 0.6.0 gave for passing all `tests`, or 0 if that is unclear. It took a run of
    Catch2 as one test, and added Jest's totals unless they were equal."""
    files = [int(each) for each in re.findall(r"(?m)^Test Suites: .{0,99}\b(\d{1,6}) total$", printed)]
    if not re.search("(?m)^Tests: ", printed):
        return 1
    if len(files) > 1 or re.search("(?m)^Snapshots: +[1-9]", printed):
        return 0
    return tests if files == [tests] else tests + sum(files)


def read(printed: str, space: Workspace) -> lms.TestReport | None:
    """Returns None if the last run has no summary, or if its command prints further results.
    Raises BrokenTests."""
    summaries = list(_SUMMARY.finditer(printed))
    counts, further = _counts(summaries), _after_summaries(printed)
    if further.totals or (further.has_failed_test and not counts[lms.TEST_STATUS_FAILED]):
        return None
    files = [tests for each in _written(_JEST, space) for tests in jest_results(each)] if summaries else []
    tests = [test for each in files for test in each] or _catch_tests(printed, counts, space)
    passed, failed = counts[lms.TEST_STATUS_PASSED], counts[lms.TEST_STATUS_FAILED]
    if not (tests or passed or failed):
        return None
    summary = total(f"{passed} / {passed + failed}", passed, passed + failed, printed)
    report = lms.TestReport(tests=tests or [summary])
    if crash := _CATCH_CRASH.search(printed):
        report.findings.append(finding(lms.RUN_FINDING_KIND_CRASHED, text=crash[1]))
    # A command can choose some tests, but it can also stop before the others.
    lacks_files = len(files) < len(jest_tests(space.provided)) or _NOT_LOADED in printed
    lacks_cases = (len(tests) or counts.total()) < sum(catch_tests(space.provided).values())
    report.is_whole = not (crash or lacks_files or lacks_cases)
    return report


def _written(start: str, space: Workspace) -> list[bytes]:
    return [content for path, content in space.outcomes[-1].results.items() if path.startswith(start)]


def _counts(summaries: list[re.Match[str]]) -> Counter[int]:
    """Returns the number of tests with each status."""
    counts: Counter[int] = Counter()
    for line in summaries:
        for number, word in [(line[1], "passed")] if line[1] else _COUNT.findall(line[0]):
            counts[_STATUSES.get(word, lms.TEST_STATUS_SKIPPED)] += int(number)
    require_few_enough(counts.total())
    return counts


def jest_results(content: bytes) -> list[list[lms.TestCase]]:
    """Returns the tests of each file. A file that does not load is one failed test. Raises BrokenTests."""
    files, count = [], 0
    try:
        for file in json.loads(content)["testResults"]:
            require_few_enough(count := count + (len(file["assertionResults"]) or 1))
            path = file["name"].removeprefix(f"{WORK}/")
            tests = [
                _jest_test(each["fullName"], each["status"], "\n".join(each["failureMessages"] or ()))
                for each in file["assertionResults"]
            ]
            files.append(tests or [_jest_test(path, "failed", file["message"])])
    except ValueError, KeyError, TypeError, AttributeError, RecursionError:
        raise BrokenTests("Jest's report cannot be read. Grade the work yourself.") from None
    return files


def _jest_test(name: str, status: str, failure: str) -> lms.TestCase:
    """Leaves out Jest's own frames. The message also lacks the long advice before a syntax error."""
    lines = (line for line in failure.splitlines() if WORK in line or not line.lstrip().startswith("at "))
    text = "\n".join(lines).replace(f"{WORK}/", "")
    return case(name, _STATUSES.get(status, lms.TEST_STATUS_SKIPPED), text.rpartition("Details:")[2], text)


def _catch_tests(printed: str, counts: Counter[int], space: Workspace) -> list[lms.TestCase]:
    """The second run lacks the command's arguments, so it counts only if it agrees with the summaries.
    Without any, the command itself may have asked for XML."""
    with suppress(BrokenTests):
        if not counts:
            ends = ((each, re.search("</Catch(?:2TestRun)?>", each)) for each in printed.split("<?xml")[1:])
            own = (f"<?xml{text[: end.end()]}".encode() for text, end in ends if end)
            return [test for each in own for test in catch_results(each)]
        written = _written(_CATCH, space)
        tests = [test for each in written for test in catch_results(each)]
        # Newer versions shuffle the tests, so chance would decide how many of them run before a crash.
        has_crashed = _CATCH_CRASH.search(printed) and len(written) == 1 and b"<FatalError" in written[0]
        if Counter(test.status for test in tests) == +counts or (has_crashed and "Filters: " not in printed):
            return tests
    return []


def catch_results(content: bytes) -> list[lms.TestCase]:
    """Reads the XML of Catch2 2 or 3. A test case is one test, whatever its sections. Raises BrokenTests."""
    root, tests = parsed_xml(content), []
    for element in root.findall("TestCase") or root.findall("Group/TestCase"):
        if element.find("OverallResult[@success='true']") is None:
            status, text = lms.TEST_STATUS_FAILED, "\n".join(_catch_failures(element))
        else:
            status, text = (
                lms.TEST_STATUS_SKIPPED if element.findall(".//Skip") else lms.TEST_STATUS_PASSED,
                "",
            )
        tests.append(case(element.get("name", ""), status, text, text))
        require_few_enough(len(tests))
    return tests


def _catch_failures(test: Element) -> Iterator[str]:
    for each in test.iter():
        if each.tag == "Expression" and each.get("success") == "false":
            original, expanded = (each.findtext(name, "").strip() for name in ("Original", "Expanded"))
            yield f"{each.get('type', '')}( {original} )"
            yield from [f"  {expanded}"] if expanded != original else []
        elif each.tag in ("Info", "Exception", "Failure", "FatalErrorCondition"):
            yield (each.text or "").strip()
