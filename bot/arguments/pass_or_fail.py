"""Assignments that are pass or fail: their setting, and their results as people type and read them."""

from bot import arguments
from bot.client import Assignment
from bot.core.bad_values import BadValue
from bot.core.i18n import N_, _, words_in_all_languages
from bot.core.phrases import format_points
from protos.rules.pass_marks import DEFAULT_PASS_PERCENT, passes

PASS, FAIL = "pass", "fail"
_PASS_WORDS = words_in_all_languages(N_("pass passed"))
_FAIL_WORDS = words_in_all_languages(N_("fail failed"))


def parse_pass_percent(words: str) -> int:
    """Reads "60%", "yes" and "no". Raises BadValue."""
    if words.strip()[:1].isdigit():
        return arguments.whole_number(0, 100)(words.strip().removesuffix("%").strip())
    return DEFAULT_PASS_PERCENT if arguments.yes_or_no(words) else 0


def read_result(words: str) -> bool | None:
    """True for a pass, False for a fail, and None for other words."""
    typed = words.strip().rstrip(".,:!").casefold()
    if typed == _("not passed"):
        return False
    return typed in _PASS_WORDS if typed in _PASS_WORDS | _FAIL_WORDS else None


def points_for_result(assignment: Assignment, *, passed: bool) -> int:
    """In hundredths. Raises BadValue."""
    if not assignment.rules.pass_percent:
        raise BadValue(
            _("{assignment} is not pass or fail, so type its points.", assignment=assignment.label)
        )
    return assignment.maximum if passed else 0


def result_word(score: int, maximum: int, pass_percent: int) -> str:
    return _("passed") if passes(score, maximum, pass_percent) else _("not passed")


def score_or_result(score: int, maximum: int, pass_percent: int) -> str:
    """ "7 / 10", or for pass or fail "passed". Partial credit counts in totals, so it is named too."""
    points = f"{format_points(score)} / {format_points(maximum)}"
    if not pass_percent:
        return points
    result = result_word(score, maximum, pass_percent)
    return result if score in {0, maximum} else f"{result} ({points})"
