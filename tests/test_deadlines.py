"""A deadline is a whole minute, and only one module compares a time with it."""

import ast
import re
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.core.dates import Calendar
from lms_cluster.classroom.deadline_minutes import has_passed_ms

ROOT = Path(__file__).parents[1]
_DEADLINE = re.compile(r"(?<![a-z])(due|cutoff|closes)(_ms)?\b")
_TIME = re.compile(r"\bnow\b|now_ms|time_ms|submitted_|answered_ms|\bsent(_ms|_at)?\b|received_ms|arrived_")
_ROUNDED = re.compile(r"\b(first|last)_ms\(")
EXACT = {
    "lms_cluster/classroom/old_logs/scores_before_rules_10.py": "applies old entries",
    "lms_cluster/classroom/course/reminders.py": "nobody is reminded in the last minute",
    "lms_cluster/classroom/polls/asking.py": "a poll closes at a press, not with a minute",
    "lms_cluster/classroom/polls/voting.py": "a poll closes at a press, not with a minute",
    "bot/commands/assignments/new_assignment.py": "a new date must be in the future",
    "bot/commands/questions/more_time.py": "a new date must be in the future",
    "bot/content/course_folder/plan_assignments.py": "a new date must be in the future",
    "bot/notifications/draft_reminders.py": "compares the time of a reminder",
    "bot/notifications/event_messages.py": "decides only how urgent a notification is",
    "bot/notifications/notifier.py": "`due` is the time of a notification",
}
PRESELECTIONS = {
    "without_index(Submission.submitted_ms) > without_index(Assignment.due_ms)",
    "Submission.submitted_ms > Assignment.due_ms",
}
"""These SQL conditions find all work that can be late. The rule then decides."""


def _own_comparisons(source: str) -> list[str]:
    """The expressions that compare a deadline with a time, or subtract one from the other."""
    found = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Compare) and isinstance(node.ops[0], ast.Lt | ast.LtE | ast.Gt | ast.GtE):
            sides = [node.left, *node.comparators[:1]]
        elif isinstance(node, ast.BinOp) and isinstance(node.op, ast.Sub):
            sides = [node.left, node.right]
        else:
            continue
        left, right = map(ast.unparse, sides)
        is_mixed = any(_DEADLINE.search(a) and _TIME.search(b) for a, b in ((left, right), (right, left)))
        if is_mixed and not _ROUNDED.search(f"{left} {right}"):
            found.append(ast.unparse(node))
    return found


@pytest.mark.slow
def test_no_code_compares_a_time_with_a_deadline_by_itself():
    """If this fails, use deadline_minutes.py in a node, and the state of the Assignment in the bot."""
    assert (
        len(_own_comparisons("now > a.due; row.cutoff_ms < search.now_ms; a.due < b.due; now - a.due")) == 3
    )
    found = []
    for path in sorted([*ROOT.glob("bot/**/*.py"), *ROOT.glob("lms_cluster/classroom/**/*.py")]):
        name, source = path.relative_to(ROOT).as_posix(), path.read_text(encoding="utf-8")
        if name not in EXACT and _DEADLINE.search(source) and _TIME.search(source):
            found += [f"{name}: {each}" for each in _own_comparisons(source) if each not in PRESELECTIONS]
    assert not found, "\n".join(found)


def test_the_bot_does_not_work_out_the_state_of_an_assignment():
    """If this fails, use `access`, `past_due` or `attempts_left`, or let `describe_access` say more."""
    own_rule = re.compile(
        r"is_past\((?!change\.after)[\w.]+\.(\w*due|closes|cutoff)\b"
        r"|max\([^()]*\.(cutoff|extended_due|everybodys_due)\b"
        r"|\.submissions [<>]=? [\w.]*attempts_max|attempts_max [-<>]=? [\w.]*\.submissions"
    )
    samples = "calendar.is_past(a.due)", "max(a.rules.cutoff, due)", "a.submissions >= a.rules.attempts_max"
    assert all(map(own_rule.search, samples))
    found = [path.name for path in ROOT.glob("bot/**/*.py") if own_rule.search(path.read_text("utf-8"))]
    assert found == []


@pytest.mark.parametrize("due_second", [0, 30, 59.999])
@pytest.mark.parametrize(("second", "is_late"), [(-1, False), (0, False), (59.999, False), (60, True)])
def test_a_deadline_ends_with_its_minute(due_second, second, is_late):
    minute = datetime(2027, 1, 15, 23, 59, tzinfo=UTC)
    due, time = minute + timedelta(seconds=due_second), minute + timedelta(seconds=second)
    assert Calendar(lambda: time, ZoneInfo("UTC")).is_past(due) == is_late
    assert has_passed_ms(round(1000 * due.timestamp()), round(1000 * time.timestamp())) == is_late
