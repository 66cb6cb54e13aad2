"""The test run of a submission: on its receipt, on its cards, and as a whole report."""

from collections.abc import Sequence

from bot.arguments.titles import submission_label
from bot.chat import Chat
from bot.client import Assignment, Submission, TestReport, TestRun, TestRunState
from bot.content.autograder import reports
from bot.core.blocks import facts, in_panel
from bot.core.dates import Calendar
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Document, OutgoingFile, Reply, Role
from bot.core.richtext import Content, lines
from bot.replies import button, card
from bot.replies.grade_lines import out_of
from protos.rules.failure_reasons import FailureReason

TESTS = "tests"
"""The value of `about=` with which /submissions shows the report."""
WHOLE_CHARACTERS_MAX = 3_000
"""A longer report comes as a file, so that it fits one message in Telegram."""
FAILURES_ON_CARD = 3

_REASONS = {
    FailureReason.NO_REPORT.value: N_(
        "The tests ended without a report. Either they print none, or your program has ended them."
    ),
    FailureReason.INCOMPLETE_REPORT.value: N_(
        "The tests ended without all their results. Check whether your program exits while it is tested."
    ),
    FailureReason.MISSING_LIBRARY.value: N_("A library or tool is not installed where the tests run."),
    FailureReason.MISSING_NOTEBOOK.value: N_(
        "A notebook is missing. Hand it in as an .ipynb file with its original name."
    ),
    FailureReason.DAMAGED_NOTEBOOK.value: N_(
        "Your notebook is damaged, or given cells were copied or deleted. "
        "You can put your answers into a fresh copy and hand that in."
    ),
    FailureReason.UNFINISHED_NOTEBOOK.value: N_(
        "Your notebook did not run to its end. To check it, restart the kernel and run all cells."
    ),
}


def report_button(submission_id: str, label: str = "") -> Button:
    return button(label or _("Test report"), "submissions", submission_id, f"about={TESTS}")


def receipt_lines(run: TestRun | None, calendar: Calendar) -> list[str]:
    if run is None:
        return []
    if run.state is TestRunState.DEFERRED:
        return [_("Your test runs for today are used."), *waiting_lines(run, calendar, for_staff=False)]
    left = []
    if run.runs_left is not None:
        left = [ngettext("{count} test run left today.", "{count} test runs left today.", run.runs_left)]
    return [" ".join([_("Your work is being tested. The result follows here."), *left])]


def waiting_lines(run: TestRun, calendar: Calendar, *, for_staff: bool) -> list[str]:
    """Why the run has no result; empty if it has one."""
    match run.state:
        case TestRunState.QUEUED:
            return [_("The work waits for its tests.")]
        case TestRunState.DEFERRED if run.starts_at:
            return [_("This attempt counts, and is tested on {when}.", when=calendar.absolute(run.starts_at))]
        case TestRunState.SKIPPED:
            return [_("A later attempt is tested instead of this one.")]
        case TestRunState.FAILED if for_staff:
            return [_("The run has failed, so the work has no points yet.")]
        case TestRunState.FAILED:
            return [
                _("The tests gave no result. Your work is handed in, and your instructors are told."),
                *([str(_REASONS[run.failure_reason])] if run.failure_reason in _REASONS else []),
            ]
    return []


async def run_of(chat: Chat, submission: Submission, assignment: Assignment) -> TestRun | None:
    return await chat.lms.test_run(submission.id) if assignment.autograded else None


def card_lines(chat: Chat, run: TestRun | None, assignment: Assignment) -> Sequence[Content]:
    """The result on the card of a submission."""
    if run is None:
        return []
    waiting = waiting_lines(run, chat.calendar, for_staff=chat.role is Role.INSTRUCTOR)
    if run.report is None or run.report.failure:
        return waiting
    return [
        facts((_("Tests"), reports.outcome(run.report))),
        *reports.remarks(run.report),
        *reports.failed_tests(run.report, FAILURES_ON_CARD),
        *_points(run, assignment),
        *waiting,
    ]


def card_buttons(run: TestRun | None) -> list[Button]:
    return [report_button(run.submission_id)] if run and run.report else []


def _points(run: TestRun, assignment: Assignment) -> list[Content]:
    """Only staff get them."""
    if run.earned is None:
        return []
    most = {line.criterion: 100 * line.points for line in assignment.rules.rubric}
    maximum = most.get(assignment.test_criterion, assignment.maximum)
    is_unexplained = run.report is not None and reports.all_pass(run.report) and run.earned < maximum
    hint = _(
        "No test has failed, but points are missing. Check full_score, and whether the report lacks tests."
    )
    points, criterion = out_of(run.earned, maximum), assignment.test_criterion
    return [
        facts((_("Points from the tests"), f"{points} ({criterion})" if criterion else points)),
        *([hint] if is_unexplained else []),
        *([_("This is the result of earlier tests.")] if run.outdated else []),
    ]


async def run_card(
    chat: Chat, submission: Submission, assignment: Assignment, buttons: Sequence[Button]
) -> Reply:
    """The whole report."""
    run, for_staff = await run_of(chat, submission, assignment), chat.role is Role.INSTRUCTOR
    name = submission_label(submission, for_staff=for_staff)
    if run is None:
        return card(name, _("This work has no test run."), buttons=buttons)
    waiting = waiting_lines(run, chat.calendar, for_staff=for_staff)
    if run.report is None:
        return card(name, *waiting, buttons=buttons)
    document = Document(submission.id, version=f"{run.finished_at} {len(run.report.tests)}", at_report=True)
    notes = [*waiting, *_points(run, assignment)]
    if reports.all_pass(run.report) and not for_staff:
        notes.append(_("The grade can also depend on tests that you do not see."))
    return report_card(name, run.report, notes, buttons, document, for_staff=for_staff)


def report_card(
    name: str,
    report: TestReport,
    notes: Sequence[Content],
    buttons: Sequence[Button],
    document: Document,
    *,
    for_staff: bool,
) -> Reply:
    headline, details = f"{name}: {reports.outcome(report)}", reports.whole(report, for_staff=for_staff)
    text, files = lines(*details).plain, []
    if len(text) > WHOLE_CHARACTERS_MAX:
        details = [*reports.summary(report), _("The whole report is in the file.")]
        files = [OutgoingFile("test-report.txt", "text/plain", f"{text}\n".encode())]
    return card(headline, *notes, in_panel(*details), buttons=buttons, files=files, document=document)
