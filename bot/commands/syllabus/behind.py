"""/behind: students with missing work, a low total, or no activity."""

from __future__ import annotations

from typing import TypedDict

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.letter_scales import exact_percent
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import Behind
from bot.commands.syllabus import router
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Tone
from bot.core.command import STAFF, Option
from bot.core.i18n import N_, _, ngettext, percentage
from bot.core.messages import Reply
from bot.replies import NAME_SEARCH, PAGE, button, card, paginate, searched
from bot.replies.people_lists import in_name_order, nobody_matches
from protos.limits import LOW_TOTAL_PERCENT, QUIET_DAYS

TITLES_SHOWN = 3
QUIET_DAYS_MAX = 365


class BehindArgs(TypedDict):
    section: str | None
    below: int | None
    quiet: int | None
    page: int | None
    search: str | None


@router.command(
    "behind",
    N_("list the students who are falling behind"),
    "/behind below=70 quiet=10",
    STAFF,
    SECTION,
    Option(
        "below", N_("Below which percentage is a total low? 60 by default."), parse=assignment_rules.percent
    ),
    arguments.number_option(
        "quiet", N_("How many days without activity are too many? 14 by default."), 1, QUIET_DAYS_MAX
    ),
    PAGE,
    NAME_SEARCH,
    aside=True,
    title=N_("Falling behind"),
)
@by_section("behind")
async def list_behind(chat: Chat, values: BehindArgs) -> Reply:
    below = LOW_TOTAL_PERCENT if values["below"] is None else values["below"]
    quiet = values["quiet"] or QUIET_DAYS
    students = await chat.lms.behind(below, quiet)
    rule = ngettext(
        "Looked for missing work, a total below {percent} with drafts, and {count} day without activity.",
        "Looked for missing work, a total below {percent} with drafts, and {count} days without activity.",
        quiet,
        percent=percentage(below),
    )
    if not students:
        return card(_("Nobody is falling behind."), rule, buttons=[button(_("Gradebook"), "gradebook")])
    options = [f"{name}={values[name]}" for name in ("below", "quiet") if values[name] is not None]
    words = values["search"] or ""
    found = in_name_order(students, lambda each: (each.student_name, each.student), words)
    shown = paginate(sorted(found, key=_urgency), values["page"], "behind", *options, *searched(words))
    return shown.card(
        ngettext(
            "{count} student may be falling behind", "{count} students may be falling behind", len(students)
        ),
        *shown.name_search(words, *options),
        Listing([_row(chat, each) for each in shown.items]),
        *([] if found else [nobody_matches(words)]),
        rule,
    )


def _urgency(behind: Behind) -> tuple[int, int, int]:
    """A sort key that puts the students with the most reasons first."""
    reasons = bool(behind.missing) + behind.low + behind.quiet
    return -reasons, -len(behind.missing), behind.percent_hundredths or 0


def _row(chat: Chat, behind: Behind) -> Row:
    """The first reason is the badge."""
    reasons = []
    if behind.missing:
        reasons.append(ngettext("{count} missing", "{count} missing", len(behind.missing)))
        reasons.append(", ".join(phrases.first_lines(map(phrases.quoted, behind.missing), TITLES_SHOWN)))
    if behind.low:
        reasons.append(_("total {percent}", percent=exact_percent(behind.percent_hundredths or 0)))
    if behind.quiet and behind.active_at is None:
        reasons.append(_("no activity yet"))
    elif behind.quiet and behind.active_at is not None:
        days = (chat.calendar.now() - behind.active_at).days
        reasons.append(ngettext("no activity for {count} day", "no activity for {count} days", days))
    badge = Badge(reasons[0], Tone.BAD if behind.missing else Tone.WARNING)
    opening = button(behind.student_name, "progress", behind.student)
    return Row(behind.student_name, reasons[1:], badge=badge, button=opening)
