"""What instructors read about an assignment's tests: the work that waits, and the changes of a rerun."""

from collections.abc import Sequence

from bot.client import Autograder, AutograderSettings, Rerun, RerunChange, SetupCheck, TestKind
from bot.content.autograder.exercises import kind_of
from bot.content.autograder.runs import report_button
from bot.core import phrases
from bot.core.blocks import Badge, Row
from bot.core.i18n import _, ngettext, unless_zero
from bot.core.messages import Button
from bot.replies import button
from documents.language.name_order import by_family_name

COMMAND = "tests"
SET, TRY, ACCEPT, RERUN, CHANGES, REPORT, DOWNLOAD, REMOVE = ACTIONS = (
    *("set", "try", "accept", "rerun", "changes", "report", "download", "remove"),
)
BLOCKED_BUTTONS_MAX = 3
NAMED_MAX = 10


def action_button(label: str, assignment_id: str, *words: str) -> Button:
    return button(label, COMMAND, assignment_id, *words)


def rerun_button(assignment_id: str) -> Button:
    return action_button(_("Test all work again"), assignment_id, RERUN)


def try_button(assignment_id: str) -> Button:
    return action_button(_("Try them on a solution"), assignment_id, TRY)


def accept_button(assignment_id: str) -> Button:
    return action_button(_("Let the tests count"), assignment_id, ACCEPT)


def status_button(assignment_id: str, settings: AutograderSettings, *words: str) -> Button:
    kind = "classroom" if kind_of(settings) is TestKind.CLASSROOM else "script"
    return action_button(_("Count the exit status"), assignment_id, f"kind={kind}", *words)


def failed_check_lines(tests: Autograder) -> list[str]:
    sentences = {
        SetupCheck.STARTER: _(
            "The tests give no points until you decide, because the starter files earn all points."
        ),
        SetupCheck.SOLUTION: _(
            "The tests give no points until you decide, because your solution does not pass them."
        ),
        SetupCheck.PASSABLE: _(
            "The tests give no points yet, because no work has shown that all of them can pass here. "
            "Try them on a solution, or read the reports and let them count."
        ),
    }
    return [sentences[check] for check in tests.failed_checks]


def title(tests: Autograder) -> str:
    return phrases.item_label(tests.id, tests.assignment_title)


def points_line(tests: Autograder) -> str:
    if criterion := tests.settings.criterion:
        return ngettext(
            "The tests give the {count} point for {criterion}, as a draft grade.",
            "The tests give the {count} points for {criterion}, as a draft grade.",
            tests.points,
            criterion=phrases.quoted(criterion),
        )
    return ngettext(
        "The tests give the {count} point, as a draft grade.",
        "The tests give all {count} points, as a draft grade.",
        tests.points,
    )


def outdated_lines(tests: Autograder) -> list[str]:
    return unless_zero(
        "{count} submission keeps the result of earlier tests until you test it again.",
        "{count} submissions keep the results of earlier tests until you test them again.",
        tests.outdated,
    )


def blocked_lines(tests: Autograder) -> list[str]:
    """The work that has no points, and what helps it."""
    lines = failed_check_lines(tests)
    if tests.no_runner:
        lines.append(
            ngettext(
                "{count} submission waits for a runner with the environment {name}. "
                "Run ./cluster.sh runner on the server, or ask your IT support.",
                "{count} submissions wait for a runner with the environment {name}. "
                "Run ./cluster.sh runner on the server, or ask your IT support.",
                tests.waiting,
                name=phrases.quoted(tests.settings.environment),
            )
        )
    lines += unless_zero(
        "The run of {count} submission gave no result. Correct the tests, or grade it yourself.",
        "The runs of {count} submissions gave no result. Correct the tests, or grade them yourself.",
        tests.failed,
    )
    if tests.lacks_report:
        lines.append(
            _("A run ended with status 0 and no report. If your tests print no total, count the exit status.")
        )
    lines += unless_zero(
        "{count} submission has scored 0, which counts once these tests have given points to any "
        "work. Try them on a solution.",
        "{count} submissions have scored 0, which counts once these tests have given points to any "
        "work. Try them on a solution.",
        tests.zeros_wait,
    )
    lines += unless_zero(
        "{count} submission has no points, because its report may have too few or too many tests. "
        "Try the tests on a solution that passes them all, set full_score, or grade it yourself.",
        "{count} submissions have no points, because their reports may have too few or too many "
        "tests. Try the tests on a solution that passes them all, set full_score, or grade them "
        "yourself.",
        tests.without_full_score,
    )
    lines += unless_zero(
        "A limit stopped {count} submission before it had a score. Raise it, or grade the work.",
        "A limit stopped {count} submissions before they had a score. Raise it, or grade the work.",
        tests.stopped,
    )
    lines += unless_zero(
        "The result of {count} submission would replace the grade that a person gave another attempt. "
        "Grade it yourself.",
        "The results of {count} submissions would replace the grades that a person gave other attempts. "
        "Grade them yourself.",
        tests.held,
    )
    return lines


def release_warnings(tests: Autograder) -> list[str]:
    """The work whose points are missing, or can still change."""
    waiting = unless_zero(
        "{count} submission still waits for its tests. Release again after its result.",
        "{count} submissions still wait for their tests. Release again after their results.",
        tests.waiting,
    )
    shown = shown_tests_lines(tests.after_shown_ids)
    return [*waiting, *outdated_lines(tests), *blocked_lines(tests), *shown]


def shown_tests_lines(ids: Sequence[str]) -> list[str]:
    if not ids:
        return []
    names = [", ".join(map(phrases.item_label, ids[:NAMED_MAX])), *phrases.and_more(len(ids) - NAMED_MAX)]
    return [
        _(
            "This work was handed in after a release had shown further tests, so check it first: {work}",
            work=" ".join(names),
        )
    ]


def blocked_buttons(tests: Autograder) -> list[Button]:
    ids = [*tests.failed_ids, *tests.stopped_ids, *tests.held_ids][:BLOCKED_BUTTONS_MAX]
    accept = [accept_button(tests.id)] if tests.failed_checks else []
    status = [status_button(tests.id, tests.settings)] if tests.lacks_report else []
    reports = [report_button(each, _("Report: {work}", work=phrases.item_label(each))) for each in ids]
    return [*status, *accept, *reports]


def changed_line(rerun: Rerun) -> str:
    if not rerun.changed:
        return _("Nobody's points change.")
    return ngettext(
        "The points of {count} student change:", "The points of {count} students change:", rerun.changed
    )


def changes_by_name(rerun: Rerun) -> list[Row]:
    return [*map(_change_row, sorted(rerun.changes, key=lambda each: by_family_name(each.student_name)))]


def _change_row(change: RerunChange) -> Row:
    before, after = (
        _("no points") if each is None else phrases.format_points(each)
        for each in (change.before, change.after)
    )
    details = [_("attempt {number}", number=change.attempt)] if change.attempt else []
    if change.overridden:
        details.append(_("but the grade that a person gave stays"))
    elif change.released:
        details.append(_("after you release it again"))
    return Row(change.student_name, details, badge=Badge(f"{before} → {after}"))


def next_buttons(tests: Autograder) -> list[Button]:
    """What follows a rerun that has changed points."""
    label = _("Release {assignment}", assignment=title(tests))
    changes = tests.rerun.changes if tests.rerun else ()
    return (
        [button(label, "release", tests.id).primary] if any(not each.overridden for each in changes) else []
    )
