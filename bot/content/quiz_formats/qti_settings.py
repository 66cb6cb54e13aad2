"""The settings of a quiz in QTI, and in the file that Canvas puts beside it."""

import math
import re

from bot.content.quiz_formats.markup import Element
from bot.core.i18n import N_, _
from protos.limits import QUIZ_MINUTES_MAX

_LEFT_OUT = (
    (("description",), N_("the description")),
    (("due_at", "lock_at", "unlock_at"), N_("the dates")),
    (("allowed_attempts", "cc_maxattempts"), N_("the number of attempts")),
    (("access_code", "ip_filter", "require_lockdown_browser"), N_("the restrictions of access")),
    (("one_question_at_a_time", "cant_go_back"), N_("one question at a time")),
    (("hides_answers", "show_correct_answers_at", "one_time_results"), N_("when right answers are shown")),
    (("is_practice",), N_("that it is for practice")),
    (("unread_limit",), N_("the time limit")),
)
_DURATION = re.compile(r"PT(?:([0-9]{1,4})H)?(?:([0-9]{1,5})M)?(?:([0-9]{1,7})S)?")


def read_settings(root: Element, beside: Element | None) -> tuple[dict[str, int], list[str]]:
    """Returns the options, and a remark that names the other settings."""
    values = {
        field.findtext("fieldlabel", "").strip(): field.findtext("fieldentry", "").strip()
        for field in root.xpath("assessment/qtimetadata/qtimetadatafield")
    }
    values |= {str(each.tag): (each.text or "").strip() for each in (() if beside is None else beside)}
    limit = (
        values.get("time_limit") or values.get("qmd_timelimit") or root.findtext("assessment/duration", "")
    )
    minutes = _minutes(limit.strip())
    options = {
        "minutes": minutes or 0,
        "shuffle": values.get("shuffle_questions") == "true"
        or bool(root.xpath("assessment/section/selection_ordering/order[@order_type = 'Random']")),
        "shufflechoices": values.get("shuffle_answers") == "true"
        or bool(root.xpath(".//render_choice[@shuffle = 'Yes']")),
        "hold": bool(values.get("hide_results")),
    }
    is_set = {name: value not in {"", "false", "1"} for name, value in values.items()} | {
        "hides_answers": values.get("show_correct_answers") == "false",
        "is_practice": values.get("quiz_type") == "practice_quiz",
        "unread_limit": minutes is None,
    }
    lost = ", ".join(str(words) for names, words in _LEFT_OUT if any(map(is_set.get, names)))
    remarks = [_("These settings of the file are left out: {settings}.", settings=lost)] if lost else []
    return {name: value for name, value in options.items() if value}, remarks


def _minutes(limit: str) -> int | None:
    """None if no quiz can have this limit."""
    if found := _DURATION.fullmatch(limit):
        hours, minutes, seconds = map(int, found.groups("0"))
        minutes += 60 * hours + math.ceil(seconds / 60)
    elif re.fullmatch(r"[0-9]{0,6}(?:\.[0-9]{1,9})?", limit):
        minutes = math.ceil(float(limit or 0))
    else:
        return None
    return minutes if minutes <= QUIZ_MINUTES_MAX else None
