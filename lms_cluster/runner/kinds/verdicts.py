"""Reads the results that a test program prints: a line for each test, or a total."""

import re
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from lms_cluster.runner.reports import case, require_few_enough
from protos import lms_pb2 as lms

_UNITY: Final = re.compile(r"\.c(?:pp)?:\d{1,6}:([^:\n]{1,300}):(PASS|FAIL|IGNORE)\b:?(.*)")
_TAP: Final = re.compile(r"^(not )?ok (\d.*)", re.MULTILINE)
_COUNT: Final = re.compile(r"^(?:(\d{1,6}) Tests \d+ Failures|1\.\.(\d{1,6})$)", re.MULTILINE)
_STATUSES: Final = {"PASS": lms.TEST_STATUS_PASSED, "IGNORE": lms.TEST_STATUS_SKIPPED}

_GOOD: Final = r"(?:pass(?:e[ds]|ing)?|ok|succe(?:ss(?:ful(?:ly)?)?|eded)|correct)"
_BAD: Final = rf"(?:fail(?:s|ed|ing|ures?)?|incorrect|wrong|mismatch|(?:not|\w+n't) {_GOOD})"
_NUMBER: Final = r"(\d{1,5}(?:\.\d{1,20})?)"
_PASSED: Final = re.compile(rf"^\W*{_GOOD}\b|\b{_GOOD}\W*(?:\(.*\))?$|^test\w*[ #]*\d*\W+{_GOOD}\b|[✓✔✅]")
_FAILED: Final = re.compile(rf"^\W*{_BAD}\b|\b{_BAD}(?:\W*$| ?[:(!,.\]-])|^test\w*[ #]*\d*\W+{_BAD}\b|[✗✘❌]")
_NO_FAILURE: Final = re.compile(r"(?:^|[,:;(] ?|with )(?:0|no) (?:\w+ )?fail\w*|\bfail\w*[ :=]+0\W*$")
_ALL_PASSED: Final = re.compile(
    rf"(?<!not )\ball (?:(?!not)\w+ ){{0,3}}{_GOOD}\b|^ok \(\d+ tests?\)|^passed all\b"
)
_SUMMARY: Final = re.compile(
    rf"\b(?:tests|test\(s\)|cases|checks) (?:\w+ )?(?:{_GOOD}|{_BAD})"
    rf"|^\W*(?:overall|result|summary|failures)\b"
)
_NUMBERED: Final = re.compile(r"\W*(?:running )?(?:test\w??|case|test ?case)[ #_]*(\d[\w.]*?)\.?(?![\w.])")
_SHARE: Final = re.compile(
    rf"(?<![\w./\[-])(?<!test )(?<!case ){_NUMBER} ?(?:/|(?:out )?of) ?{_NUMBER}(?![\w/])"
)
_COUNTED: Final = {
    "passed": r"pass(?:ed|ing|es)",
    "failed": r"fail(?:ed|ing|ures?)",
    "errors": r"errors?",
    "all": r"(?:tests run|total(?: tests)?|checks|tested)",
}
_OF_BUILD: Final = re.compile(
    r"(?:make\S*:|g?cc|[gc]\+\+|clang|javac?|python3?|rm|mkdir|ar|bash|sh|cd|diff|cmp) "
    r"|files=\d+, tests=\d+, "  # Perl's prove prints its times after its verdict.
    r"|\./[\w./-]+(?:$| [<>|-])"
    r"|\S+: (?:in function|warning:|note:)|\d+ \| |\| [ ~^|]*[~^|]|[-=*_# ]*$"
)
CRASH: Final = re.compile(
    r"Segmentation fault|Aborted|Bus error|point exception|Traceback \(|Exception in thread|Sanitizer"
)
_ASSERTION: Final = re.compile(r"Assertion `.{0,500}' failed|AssertionError")
_LINE_CHARACTERS_MAX: Final = 300


class Total(NamedTuple):
    line: str
    reached: float
    most: float


@dataclass
class Verdicts:
    status: int
    has_crashed: bool
    has_failed_assertion: bool
    tests: list[lms.TestCase] = field(default_factory=list)
    totals: list[Total] = field(default_factory=list)
    unclear: list[str] = field(default_factory=list)
    """These lines are neither results nor from the build."""
    has_open_test: bool = False
    """A numbered test has no known verdict."""
    ends_with_success: bool = False
    successes: int = 0
    """This counts lines such as "All tests passed"."""
    speaks_of_failure: bool = False

    @property
    def has_failed_test(self) -> bool:
        return not all(test.score for test in self.tests)

    @property
    def has_all_tests(self) -> bool:
        """Tells whether the program evidently goes on to its end after a failure."""
        goes_on = not all(test.score for test in self.tests[:-1]) or (
            self.has_failed_test and not self.status
        )
        return goes_on and not (self.has_crashed or self.has_open_test)

    @property
    def has_given_up(self) -> bool:
        """Tells whether the program has exited at its first failed test."""
        is_last = self.has_failed_test and all(test.score for test in self.tests[:-1])
        return is_last and bool(self.status) and not self.has_crashed

    @property
    def total(self) -> Total | None:
        """Of several totals, the last counts if it is their sum or the only one that is named as final."""
        if not self.totals:
            return None
        *parts, last = self.totals
        is_sum = (sum(each.reached for each in parts), sum(each.most for each in parts)) == last[1:]
        final = [each for each in self.totals if re.search("(?i)total|final|overall|score", each.line)]
        return last if not parts or is_sum or final == [last] else None


def protocol_tests(printed: str) -> tuple[list[lms.TestCase], list[int]]:
    """Returns the tests of Unity or TAP, and how many each program has announced. Raises BrokenTests."""
    lines = _UNITY.findall(printed) or [
        (name, "IGNORE" if re.search("(?i)# (?:skip|todo)", name) else "FAIL" if failed else "PASS", "")
        for failed, name in _TAP.findall(printed)
    ]
    require_few_enough(len(lines))
    tests = [case(name, _STATUSES.get(word, lms.TEST_STATUS_FAILED), text) for name, word, text in lines]
    return tests, [int(unity or tap) for unity, tap in _COUNT.findall(printed)]


def read(printed: str, status: int) -> Verdicts:
    """Reads the words of a program that follows no protocol. Raises BrokenTests."""
    has_crashed = status in range(129, 160) or bool(status and CRASH.search(printed))
    found = Verdicts(status, has_crashed, bool(_ASSERTION.search(printed)))
    counts: dict[str, int] = {}
    results: list[tuple[str, bool | None]] = []
    for whole in printed.splitlines():
        line = " ".join(whole.split())[:_LINE_CHARACTERS_MAX]
        if _OF_BUILD.match(line.lower()) or (has_crashed and _ASSERTION.search(line)):
            continue
        if not _read_summary(line, counts, found):
            _read_test(line, results, found)
            require_few_enough(len(results))
    _add_counts(counts, found)
    # If the exit status reports a failure and no line does, it is that of the tests without a verdict.
    are_failures = status and not has_crashed and all(passed is not False for _line, passed in results)
    for line, passed in results:
        if passed is None and not (are_failures and found.speaks_of_failure):
            found.has_open_test = True
            found.unclear.append(line)
        else:
            found.tests.append(case(line, lms.TEST_STATUS_PASSED if passed else lms.TEST_STATUS_FAILED))
    return found


def _read_summary(line: str, counts: dict[str, int], found: Verdicts) -> bool:
    """Returns whether the line is about several tests."""
    text = line.lower()
    shares = _SHARE.findall(text) if re.search("pass|score|points|total|grade|correct|marks", text) else []
    if shares and not re.search(rf"expect|^\W*(?:pass|fail)\b|^\D*{_BAD}|(?:/|of) ?\d+ (?:\w+ )?fail", text):
        found.totals += [Total(line, float(reached), float(most)) for reached, most in shares]
    elif numbers := _counts(text):
        if numbers.keys() & counts.keys():
            _add_counts(counts, found)
        counts.update(numbers)
        found.unclear.append(line)  # it is understood only as part of a total
        found.ends_with_success = counts.get("failed") == 0 and not counts.get("errors")
    elif _ALL_PASSED.search(text) or _NO_FAILURE.search(text):
        found.ends_with_success = True
        found.successes += 1
        found.speaks_of_failure |= bool(_FAILED.search(_NO_FAILURE.sub("", text)))
    elif _SUMMARY.search(text):
        found.speaks_of_failure |= bool(re.search(rf"\b(?:{_BAD}|not)\b", text))
        found.unclear.append(line)
    else:
        return False
    return True


def _counts(text: str) -> dict[str, int]:
    """Reads "Passed: 3, failed: 1" or "3 tests passed, 1 failed"."""
    if _NUMBERED.match(text) or "expect" in text:
        return {}
    for form in (
        r"\b{} ?[:=] ?(\d{{1,5}})(?=$|[,;.]| [|a-z])",
        r"(?:^\W*|[,:;|] )(\d{{1,5}}) (?:tests? )?{}\b",
    ):
        found = {name: re.search(form.format(words), text) for name, words in _COUNTED.items()}
        if numbers := {name: int(each[1]) for name, each in found.items() if each}:
            return numbers
    return {}


def _add_counts(counts: dict[str, int], found: Verdicts) -> None:
    failed = counts.get("failed", 0) + counts.get("errors", 0)
    found.speaks_of_failure |= failed > 0
    if len(counts.keys() - {"errors"}) > 1:
        most = counts.get("all") or counts.get("passed", 0) + failed
        passed = counts.get("passed", most - failed)
        found.totals.append(Total(f"{passed} / {most}", passed, most))
    counts.clear()


def _read_test(line: str, results: list[tuple[str, bool | None]], found: Verdicts) -> None:
    """A verdict belongs to the numbered test before it, if that has none yet."""
    text = line.lower()
    number = _NUMBERED.match(text)
    is_good = bool(_PASSED.search(text))
    is_bad = bool(_FAILED.search(text))
    if is_good and is_bad:  # the other word is part of the test's name
        is_bad = not re.search(r"(?<!NOT )(?<!not )\b(?:PASS(?:ED)?|OK)\b|[✓✔✅]", line) or "FAIL" in line
    passed = False if is_bad else True if is_good or (number and text.endswith("- completed")) else None
    found.ends_with_success = False
    if passed is None and not number:
        found.unclear.append(line)
        found.speaks_of_failure |= bool(re.search(rf"\b{_BAD}\b", text)) and not text.startswith(
            ("testing", "running")
        )
        return
    if results and results[-1][1] is None:
        before = _NUMBERED.match(results[-1][0].lower())
        if not number or (before and before[1] == number[1]):
            line = results.pop()[0]
    results.append((line, passed))
