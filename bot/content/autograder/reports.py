"""The report of a test run, for the chat and the web panel. The nodes have left out what the reader may not
see. A program wrote every text in it, so none becomes markup."""

from collections.abc import Sequence
from dataclasses import dataclass

from bot.client import RunFailure, RunLimit, TestCase, TestReport, TestStatus, TestVisibility
from bot.content.autograder.differences import translated_message, translated_output
from bot.content.autograder.findings import sentence
from bot.content.autograder.options import VISIBILITIES, format_score
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.i18n import N_, _, ngettext
from bot.core.richtext import Content, Text, code, label, lines, without_control_characters
from bot.replies.people_lists import first_rows
from protos.limits import SCORE_UNIT

TESTS_SHOWN = 10
NAME_CHARACTERS_SHOWN = 100
EXPECTED_LINES_SHOWN = 8
EXPECTED_CHARACTERS_SHOWN = 500

_BADGES = {
    TestStatus.PASSED: (N_("Passed"), Tone.GOOD),
    TestStatus.FAILED: (N_("Failed"), Tone.BAD),
    TestStatus.SKIPPED: (N_("Skipped"), Tone.NEUTRAL),
}
_LIMITS = {
    RunLimit.TIME: N_("The run took too long and was stopped. Look for a loop that never ends."),
    RunLimit.MEMORY: N_("The run used too much memory and was stopped."),
    RunLimit.PROCESSES: N_("The run started too many processes and was stopped."),
    RunLimit.DISK: N_("The run wrote too much to files and was stopped."),
    RunLimit.OUTPUT: N_("The run printed too much and was stopped."),
}


@dataclass(frozen=True, slots=True)
class Entry:
    """A part of the whole report: a test, or a text about the run."""

    title: str
    texts: tuple[str, ...]
    status: TestStatus | None = None
    remark: str = ""


def outcome(report: TestReport) -> str:
    """A few words for a headline."""
    if report.failure:
        return _("not tested")
    passed = sum(each.status is TestStatus.PASSED for each in report.tests)
    count = passed + len(_failed(report))
    if not count:
        return _("stopped") if report.exceeded else _("tested")
    if passed == count > 1:
        return _("all {count} tests pass", count=count)
    return ngettext("{passed} of {count} test passes", "{passed} of {count} tests pass", count, passed=passed)


def all_pass(report: TestReport) -> bool:
    return bool(report.tests) and not (report.exceeded or _failed(report))


def remarks(report: TestReport) -> list[str]:
    """Why the report is incomplete, and what the runner has found."""
    if report.failure:
        why = (
            _("The tests gave no result that can be used.")
            if report.failure is RunFailure.TESTS
            else _("The runner has failed.")
        )
        return [why, *filter(None, [_as_text(report.failure_detail)])]
    found = [sentence(each) for each in report.findings]
    if report.exceeded:
        return [str(_LIMITS[report.exceeded]), *found]
    return (
        found if found or report.tests or report.output or report.stdout else [_("The results are hidden.")]
    )


def summary(report: TestReport) -> list[Content]:
    """Which tests pass, and what the first failure with a text expected."""
    failed = _failed(report)
    # Of many tests, the headline counts those that pass.
    listed = failed if len(report.tests) > TESTS_SHOWN else list(report.tests)
    explained = next((each for each in failed if _texts(each.message, each.output)), None)
    rows = [
        _row(each, _beginning(translated_message(each.message) or each.output) if each is explained else ())
        for each in listed
    ]
    return [*remarks(report), *first_rows(rows, TESTS_SHOWN), *_beginning(_message(report))]


def _message(report: TestReport) -> str:
    """In a failure, this field has only the code of the reason that the student reads."""
    return "" if report.failure else report.output


def failed_tests(report: TestReport, count: int) -> list[Content]:
    return first_rows([*map(_row, _failed(report))], count)


def _row(test: TestCase, texts: Sequence[Text] = ()) -> Row:
    return Row(short_name(test.name), badge=_badge(test.status), body=lines(*texts) if texts else None)


def _badge(status: TestStatus) -> Badge:
    words, tone = _BADGES[status]
    return Badge(str(words), tone)


def short_name(name: str) -> str:
    return phrases.shorten(label(name), NAME_CHARACTERS_SHOWN)


def entries(report: TestReport, *, for_staff: bool) -> list[Entry]:
    """Everything in the report. Staff also read which tests students do not see yet."""
    has_scores = any(each.max_score not in {0, SCORE_UNIT} for each in report.tests)
    found = [Entry(_("Message of the tests"), texts)] if (texts := _texts(_message(report))) else []
    for test in report.tests:
        score = f"{format_score(test.score)} / {format_score(test.max_score)}"
        is_adjustment = test.score and not test.max_score
        notes = [score] if (has_scores and test.max_score) or is_adjustment else []
        visibility = test.visibility or report.visibility
        notes += [str(VISIBILITIES[visibility])] if for_staff and visibility in VISIBILITIES else []
        is_repeated = all(line.strip() in test.output for line in test.message.splitlines())
        texts = _texts(
            *([] if is_repeated else [translated_message(test.message)]), translated_output(test.output)
        )
        found.append(Entry(label(test.name), texts, test.status, ", ".join(notes)))
    if report.stdout.strip():
        when = VISIBILITIES.get(report.stdout_visibility or TestVisibility.HIDDEN) if for_staff else None
        found.append(Entry(_("Output"), _texts(report.stdout), remark=str(when or "")))
    return found


def whole(report: TestReport, *, for_staff: bool) -> list[Content]:
    rows = [
        Row(
            each.title,
            [each.remark],
            badge=_badge(each.status) if each.status else None,
            body=lines(*map(code, each.texts)) if each.texts else None,
        )
        for each in entries(report, for_staff=for_staff)
    ]
    return [*remarks(report), Listing(rows)]


def _failed(report: TestReport) -> list[TestCase]:
    return [each for each in report.tests if each.status is TestStatus.FAILED]


def _texts(*texts: str) -> tuple[str, ...]:
    return tuple(filter(None, map(_as_text, texts)))


def _as_text(output: str) -> str:
    return without_control_characters(output.replace("\r\n", "\n").replace("\r", "\n")).rstrip().lstrip("\n")


def _beginning(output: str) -> Sequence[Text]:
    text = _as_text(output)
    shown = "\n".join(text.split("\n")[:EXPECTED_LINES_SHOWN])[:EXPECTED_CHARACTERS_SHOWN]
    return [code(shown if shown == text else f"{shown.rstrip()} …")] if text else []
