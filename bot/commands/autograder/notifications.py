"""Notifications about test runs, trials and reruns."""

from bot.client import Autograder, Event, SetupCheck, TestRun, TestRunState, Trial
from bot.commands.autograder import router
from bot.commands.routing import Notice, menu_button
from bot.content.autograder import overview, reports, trials
from bot.content.autograder.runs import report_button, waiting_lines
from bot.core import phrases
from bot.core.blocks import Listing
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.richtext import Content, lines
from bot.replies import button, in_rows
from protos import lms_pb2 as lms

CHANGES_SHOWN = 10


@router.notification(TestRun, lms.EVENT_KIND_TEST_RUN_FINISHED)
def finished(event: Event, run: TestRun, calendar: Calendar) -> Notice | None:
    if run.state is TestRunState.FAILED:
        headline = _("{work}: not tested yet", work=_work(run))
        return Notice(headline, lines(*waiting_lines(run, calendar, for_staff=False)))
    if run.report is None:
        return None  # It has failed, and runs again already.
    headline, details = f"{_work(run)}: {reports.outcome(run.report)}", reports.summary(run.report)
    buttons = [report_button(run.submission_id, _("Whole report"))]
    if reports.all_pass(run.report):
        details.append(_("Your grade follows. It can also depend on tests that you do not see."))
    elif run.report.tests or run.report.exceeded:
        buttons.append(button(_("Hand in again"), "submit", run.assignment_id).primary)
    return Notice(headline, lines(*details), in_rows(buttons))


@router.notification(TestRun, lms.EVENT_KIND_TEST_RUN_DELAYED)
def delayed(event: Event, run: TestRun, calendar: Calendar) -> Notice | None:
    if run.state is not TestRunState.QUEUED:
        return None
    details = _("The tests cannot run right now. Your work is handed in, and the result follows here.")
    return Notice(_("{work}: not tested yet", work=_work(run)), details)


@router.notification(Trial, lms.EVENT_KIND_TRIAL_FINISHED)
def trial_finished(event: Event, trial: Trial, calendar: Calendar) -> Notice:
    outcome = reports.outcome(trial.report) if trial.report else _("not tested")
    buttons = [*trials.whole_report_buttons(trial), *trials.use_buttons(trial), *trials.again_buttons(trial)]
    headline = f"{trials.trial_title(trial)}: {outcome}"
    return Notice(headline, lines(*trials.trial_lines(trial)), in_rows(buttons))


@router.notification(Autograder, lms.EVENT_KIND_RERUN_FINISHED)
def rerun_finished(event: Event, tests: Autograder, calendar: Calendar) -> Notice | None:
    rerun = tests.rerun
    if rerun is None or rerun.waiting:
        return None  # A later rerun has taken its place.
    hidden = max(rerun.changed, len(rerun.changes)) - CHANGES_SHOWN
    details: list[Content] = [
        overview.changed_line(rerun),
        Listing(overview.changes_by_name(rerun)[:CHANGES_SHOWN]),
        *phrases.and_more(hidden),
        *overview.blocked_lines(tests),
    ]
    more = [overview.action_button(_("All changes"), tests.id, overview.CHANGES)]
    buttons = [*(more if hidden > 0 else []), *overview.next_buttons(tests)]
    headline = _("All work for {assignment} was tested again", assignment=overview.title(tests))
    return Notice(headline, lines(*details), in_rows([*buttons, *overview.blocked_buttons(tests)]))


@router.notification(Autograder, lms.EVENT_KIND_TESTS_BLOCKED)
def blocked(event: Event, tests: Autograder, calendar: Calendar) -> Notice | None:
    if not (details := overview.blocked_lines(tests)):
        return None
    headline = _("Work for {assignment} waits without points", assignment=overview.title(tests))
    is_unproven = tests.zeros_wait or SetupCheck.PASSABLE in tests.failed_checks
    to_try = [overview.try_button(tests.id)] if is_unproven or tests.without_full_score else []
    buttons = [*overview.blocked_buttons(tests), *to_try, menu_button(overview.COMMAND, tests.id)]
    return Notice(headline, lines(*details), in_rows(buttons))


def _work(run: TestRun) -> str:
    title = phrases.item_label(run.assignment_id, run.assignment_title)
    return _("{work} (attempt {attempt})", work=title, attempt=run.attempt)
