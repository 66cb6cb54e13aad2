"""The result of trying tests on a solution."""

from bot.client import SetupCheck, TestReport, TestStatus, Trial
from bot.content.autograder import reports
from bot.content.autograder.options import NONE, format_score
from bot.content.autograder.overview import (
    COMMAND,
    REPORT,
    SET,
    TRY,
    accept_button,
    action_button,
    status_button,
)
from bot.content.autograder.runs import report_card
from bot.core import phrases
from bot.core.i18n import _, unless_zero
from bot.core.messages import Button, Document, Reply
from bot.core.richtext import Content, bold
from bot.replies import button
from protos.rules.failure_reasons import FailureReason


def trial_title(trial: Trial) -> str:
    if not trial.assignment_id:
        return _("Trial")
    assignment = phrases.item_label(trial.assignment_id)
    if trial.setup_check is SetupCheck.STARTER:
        return _("Starter files of {assignment}", assignment=assignment)
    if trial.setup_check is SetupCheck.SOLUTION:
        return _("Solution of {assignment}", assignment=assignment)
    return _("Trial for {assignment}", assignment=assignment)


def _lacks_report(trial: Trial) -> bool:
    """Tests that print no report for the solution can give points only by their exit status."""
    return bool(trial.report and trial.report.failure and trial.report.output == FailureReason.NO_REPORT)


def _question(trial: Trial) -> list[str]:
    if not trial.needs_decision or _lacks_report(trial):
        return []
    cause = _(
        "Starter files should not pass. Either they are your solution, or the tests accept unfinished work."
    )
    question = _("Should these tests count? They give no points until you decide.")
    return [cause, question] if trial.setup_check is SetupCheck.STARTER else [question]


def _likely_cause(report: TestReport) -> str:
    if report.findings or not any(each.score for each in report.tests):
        return _(
            "Warning: points are missing. The students' files, the command or the environment may be wrong."
        )
    return _(
        "Warning: points are missing. The solution may be outdated, or a test may depend on your machine."
    )


def points_lines(trial: Trial) -> list[str]:
    if trial.earned is None or trial.report is None:
        return []
    if trial.setup_check is SetupCheck.STARTER:
        earned, out_of = map(phrases.format_points, (trial.earned, trial.earned_max))
        return [_("The starter files get {points} / {points_max}.", points=earned, points_max=out_of)]
    lines = [
        _(
            "The solution gets {points} / {points_max}.",
            points=phrases.format_points(trial.earned),
            points_max=phrases.format_points(trial.earned_max),
        )
    ]
    if (
        reports.all_pass(trial.report)
        and trial.earned < trial.earned_max
        and (most := _maximum(trial.report))
    ):
        hint = _("If that should be all points, set full_score={score}.", score=format_score(most))
        lines.append(hint)
    elif trial.setup_check and trial.earned < trial.earned_max:
        lines.append(_likely_cause(trial.report))
    return lines


def trial_lines(trial: Trial) -> list[Content]:
    """The points, and the message that a student would get."""
    report, seen = trial.report, trial.student_report
    if report is None:
        return [
            _(
                "No test runner has picked it up. "
                "Run ./cluster.sh runner on the server, or ask your IT support."
            )
        ]
    if report.failure or seen is None:
        return [*reports.remarks(report), *_question(trial)]
    if trial.setup_check:
        # A starter without any point can also mean that the tests do not start.
        is_expected = trial.setup_check is SetupCheck.STARTER and trial.earned
        details = reports.remarks if is_expected else reports.summary
        skipped = sum(each.status is TestStatus.SKIPPED for each in report.tests)
        return [
            *points_lines(trial),
            *unless_zero(
                "{count} test is skipped, and does not count.",
                "{count} tests are skipped, and do not count.",
                skipped,
            ),
            *(
                [_("To count all, remove marks such as TEST_IGNORE or skip, and send the tests again.")]
                if skipped
                else []
            ),
            *([] if reports.all_pass(report) else details(report)),
            *_question(trial),
        ]
    hidden = len(report.tests) - len(seen.tests)
    return [
        *points_lines(trial),
        *unless_zero("Students do not see {count} test.", "Students do not see {count} tests.", hidden),
        bold(_("A student would see: {outcome}", outcome=reports.outcome(seen))),
        *reports.summary(seen),
    ]


def _maximum(report: TestReport) -> int:
    return sum(each.max_score for each in report.tests)


def use_buttons(trial: Trial) -> list[Button]:
    """Without an assignment, the bot asks for one."""
    if trial.needs_decision:
        return [
            status_button(trial.assignment_id, trial.settings)
            if _lacks_report(trial)
            else accept_button(trial.assignment_id),
            action_button(_("Replace the tests"), trial.assignment_id, SET),
        ]
    if _lacks_report(trial) and trial.assignment_id and not trial.setup_check:
        return [status_button(trial.assignment_id, trial.settings, f"trial={trial.id}")]
    if trial.earned is None or trial.setup_check:
        return []
    assignment = [trial.assignment_id] if trial.assignment_id else []
    use = button(_("Use these tests"), COMMAND, *assignment, f"trial={trial.id}")
    return [use.primary if trial.earned == trial.earned_max else use]


def whole_report_buttons(trial: Trial) -> list[Button]:
    return [_action_button(_("Whole report"), trial, REPORT)] if trial.report else []


def again_buttons(trial: Trial) -> list[Button]:
    """The same tests with another solution, unless this one has passed."""
    if trial.setup_check:
        return []
    has_passed = trial.report is not None and reports.all_pass(trial.report)
    return [] if has_passed else [_action_button(_("Try again"), trial, TRY)]


def _action_button(label: str, trial: Trial, action: str) -> Button:
    return button(label, COMMAND, trial.assignment_id or NONE, action, f"trial={trial.id}")


def trial_card(trial: Trial, report: TestReport) -> Reply:
    document = Document(trial.id, at_report=True)
    return report_card(
        trial_title(trial), report, points_lines(trial), use_buttons(trial), document, for_staff=True
    )
