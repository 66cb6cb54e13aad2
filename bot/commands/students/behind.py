"""/behind: the students who are falling behind, with the reasons."""

from dataclasses import replace
from typing import TypedDict

from bot import arguments
from bot.arguments import assignment_rules
from bot.arguments.sections import SECTION, by_section
from bot.arguments.selection import DAYS_MAX
from bot.chat import Chat
from bot.client import BehindLimits, Selection, StudentList
from bot.commands.students import router
from bot.commands.students.students import in_table
from bot.core.blocks import Listing
from bot.core.declarations.args import Option
from bot.core.declarations.meanings import Meaning, Sort, Unit
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.replies import NAME_SEARCH, PAGE, button, card, paginate, searched, student_rows
from bot.replies.people_lists import nobody_matches
from bot.replies.student_exports import list_buttons
from protos.limits import QUIET_DAYS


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
        "below",
        N_("Below which percentage is a total low? By default 60, or less if many are below that."),
        parse=assignment_rules.percent,
    ),
    replace(
        arguments.number_option(
            "quiet", N_("How many days without activity are too many? 14 by default."), 1, DAYS_MAX
        ),
        meaning=Meaning(Sort.NUMBER, Unit.DAYS),
    ),
    PAGE,
    NAME_SEARCH,
    aside=True,
    title=N_("Falling behind"),
)
@by_section("behind")
async def list_behind(chat: Chat, values: BehindArgs) -> Reply:
    limits = BehindLimits(below_percent=values["below"], quiet_days=values["quiet"] or QUIET_DAYS)
    words = values["search"] or ""
    selection = Selection(behind=limits, words=words)
    found = await chat.lms.get_only(StudentList, selection=selection)
    notes = student_rows.behind_notes(found)
    if not found.rows and not words:
        return card(_("Nobody is falling behind."), *notes, buttons=[button(_("Gradebook"), "gradebook")])
    options = [f"{name}={values[name]}" for name in ("below", "quiet") if values[name] is not None]
    shown = paginate(found.rows, values["page"], "behind", *options, *searched(words))
    headline = ngettext(
        "{count} student may be falling behind", "{count} students may be falling behind", shown.total
    )
    reply = shown.card(
        headline if found.rows else nobody_matches(words),
        *shown.name_search(words, *options),
        Listing(
            [
                student_rows.linked_row(student, student_rows.reasons(student, found))
                for student in shown.items
            ]
        ),
        *notes,
        buttons=list_buttons(chat, [student.username for student in found.rows], selection),
    )
    # The table has only the usual limits.
    return reply if options else in_table(reply, {"behind": "yes", "search": words})
