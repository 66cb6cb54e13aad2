"""The title and the time zone of the course, which /course changes."""

from typing import TypedDict

from bot import arguments
from bot.arguments.time_zones import zone_or_city
from bot.chat import Chat
from bot.client import Assignment, NewCourseDetails
from bot.commands.routing import menu_button
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS
from bot.core.i18n import N_, _, using_time_zone
from bot.core.messages import Reply
from bot.core.richtext import Text, bold
from bot.replies import card, saved_card
from bot.settings.table import change_line
from protos.limits import COURSE_TITLE_CHARACTERS_MAX

MAY_CHANGE = INSTRUCTORS | ADMINISTRATORS
TITLE_LABEL = N_("Title")
ZONE_LABEL = N_("Time zone")


def _is_no_option(value: str, words: str) -> bool:
    return "=" not in words


TITLE = ButtonOption(
    "title",
    arguments.bounded(COURSE_TITLE_CHARACTERS_MAX),
    prompt=N_("What is the title of the course?"),
    goes_on=_is_no_option,
    label=TITLE_LABEL,
    input=Input(Kind.LINE),
)
ZONE = ButtonOption(
    "zone",
    zone_or_city,
    prompt=N_("Which time zone does the course have?"),
    goes_on=_is_no_option,
    label=ZONE_LABEL,
    meaning=Meaning(Sort.ZONE),
    hint=N_("For example Berlin or America/New_York."),
)


class DetailArgs(TypedDict):
    title: str | None
    zone: str | None
    change: str | None


def is_change(values: DetailArgs) -> bool:
    return values["title"] is not None or values["zone"] is not None


def current_details(chat: Chat) -> dict[str, str]:
    return {TITLE.name: chat.services.course_title, ZONE.name: chat.calendar.course_zone.key}


async def present_details(chat: Chat, values: DetailArgs) -> Present | None:
    """The list of all settings has no form."""
    if not (chat.roles & MAY_CHANGE and (is_change(values) or values["change"])):
        return None
    return Present(current_details(chat), given=current_details(chat))


async def preview_details(chat: Chat, values: DetailArgs) -> Reply | None:
    if not is_change(values):
        return None
    # The response also brings a colleague's latest change.
    await chat.lms.previewing.post(chat.request_id, _request(values))
    title, zone = values["title"], values["zone"]
    before = current_details(chat)
    lines: list[Text | str] = []
    if title not in (None, before["title"]):
        lines.append(change_line(TITLE_LABEL, before["title"], title))
    if zone in (None, before["zone"]):
        return card(_("Change the course's title?"), *lines) if lines else None
    return card(
        _("Change the course's time zone?"),
        *lines,
        change_line(ZONE_LABEL, before["zone"], zone),
        bold(_("No deadline moves, and nobody is notified.")),
        await _example(chat, before["zone"], zone),
        _(
            "Quiet hours, daily digests and the dates that people type follow the new zone. Those who have "
            "set their own zone, or use a browser, keep their clock."
        ),
        _("Late penalties and late days so far stay. From now on, the new zone's summer time counts."),
        _("If you sync a course.toml, its dates will be read in the new zone."),
    )


async def _example(chat: Chat, old_zone: str, new_zone: str) -> str:
    """The next deadline on both clocks, or else the present time."""
    now, assignments = chat.calendar.now(), []
    if chat.roles & INSTRUCTORS:
        assignments = await chat.lms.in_current_term().get_all(Assignment)
    coming = [each for each in assignments if not (each.withdrawn or each.past_due)]
    first = min(coming, key=lambda each: each.everybodys_due, default=None)

    def shown(zone: str) -> str:
        with using_time_zone(zone):
            return chat.calendar.absolute(first.everybodys_due if first else now)

    old, new = shown(old_zone), shown(new_zone)
    if first is None:
        return _("Students will read {new} instead of {old}.", new=new, old=old)
    return _(
        "Students will read that “{title}” is due {new} instead of {old}.",
        title=first.title,
        new=new,
        old=old,
    )


async def change_details(chat: Chat, values: DetailArgs) -> Reply:
    receipt = await chat.lms.post(chat.request_id, _request(values))
    lines = []
    if values["title"] is not None:
        lines.append(_("The course is now called “{title}”.", title=values["title"]))
    if values["zone"] is not None:
        lines.append(_("The course's time zone is now {zone}.", zone=values["zone"]))
    return saved_card(receipt, *lines, buttons=[menu_button("course")])


def _request(values: DetailArgs) -> NewCourseDetails:
    return NewCourseDetails(title=values["title"], time_zone=values["zone"])
