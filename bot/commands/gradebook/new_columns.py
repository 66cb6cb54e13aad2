"""The step of /importgrades that creates assignments for columns, such as those of an exercise platform."""

import json
import re
from collections.abc import Sequence
from datetime import datetime

from bot import arguments
from bot.chat import Chat
from bot.client import AssignmentRules
from bot.content.tables.grade_columns import NEW, POINTS
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing, Row
from bot.core.call_options import long_work
from bot.core.declarations.args import PartQuestion
from bot.core.declarations.confirmation import Card
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.core.turn import repeatable
from bot.replies import card, saved_card, total_group
from protos.limits import POINTS_MAX


def ask_for_points(titles: Sequence[str], chosen: str) -> PartQuestion:
    """`chosen` names the columns, as the user did."""

    def keep(answer: str) -> str:
        _points(answer, len(titles))
        return f"{NEW}: {chosen}, {POINTS}: {answer}"

    question = ngettext(
        "How many points is {titles} worth? For percentages, choose 100.",
        "How many points are these worth: {titles}? Type one number for all, or one for each. "
        "For percentages, choose 100.",
        len(titles),
        titles=", ".join(map(phrases.shorten, titles)),
    )
    return PartQuestion(question, keep)


async def preview(chat: Chat, titles: Sequence[str], points: str) -> Card:
    planned = list(zip(titles, _points(points, len(titles)), strict=True))
    groups = [await total_group.by_title(chat, title) for title in titles]
    has_total = await chat.lms.grade_weights() is not None
    rows = [
        Row(
            title,
            [
                ngettext("{count} point", "{count} points", most),
                *([total_group.detail(group)] if has_total else []),
            ],
        )
        for (title, most), group in zip(planned, groups, strict=True)
    ]
    reply = card(
        ngettext(
            "Import {count} column as a new assignment?",
            "Import {count} columns as new assignments?",
            len(planned),
        ),
        Listing(rows),
        _("Students are notified, and hand in nothing here. You check the grades in the next step."),
    )
    today = chat.calendar.now().astimezone(chat.calendar.zone)
    due = today.replace(hour=0, minute=0, second=0, microsecond=0)
    return Card(
        reply,
        json.dumps(
            [due.isoformat(), [[*each, group or ""] for each, group in zip(planned, groups, strict=True)]]
        ),
    )


async def create(chat: Chat, prepared: str) -> Reply:
    """Each assignment has its own request id, so a retry creates only the missing ones."""
    due, planned = json.loads(prepared)
    tasks = [(title, points, AssignmentRules(on_paper=True, group=group)) for title, points, group in planned]
    with long_work(chat.lms) as lms:
        receipts = [
            await lms.add_assignment(
                f"{chat.request_id}-{number}", title, "", points, datetime.fromisoformat(due), rules
            )
            for number, (title, points, rules) in enumerate(tasks)
        ]
    return saved_card(
        receipts[-1],
        ngettext("Created {count} assignment", "Created {count} assignments", len(receipts)),
        _("The grades are not imported yet."),
        buttons=[repeatable.instead(chat, _("Check the grades"), "importgrades", {}).primary],
    )


def _points(words: str, count: int) -> list[int]:
    """The points of `count` assignments. Raises BadValue."""
    points = [*map(arguments.whole_number(0, POINTS_MAX), re.split(r",?\s+", words.strip()))]
    if len(points) not in {1, count}:
        raise BadValue(_("Type one number for all columns, or one for each."))
    return points * count if len(points) == 1 else points
