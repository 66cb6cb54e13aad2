"""/announce and /announcements."""

from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import TypedDict

from bot import arguments
from bot.arguments.assignment_rules import refusal
from bot.arguments.sections import SECTION, by_section, describe_sections
from bot.chat import Chat
from bot.client import (
    Announcement,
    ListSlice,
    NewAnnouncement,
    NewScheduledAnnouncement,
    PublicationState,
    User,
)
from bot.commands.announcements import router
from bot.commands.assignments.assignments import find_changeable
from bot.commands.materials.scheduled_cards import scheduled_card
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Listing, Row
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import GROUP, STAFF, STUDENTS
from bot.core.declarations.understanding import Addressee
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Content, quote
from bot.replies import PAGE, WORD_SEARCH, button, card, paginate, read_page, saved_card, searched
from bot.replies.item_content import ItemContent, item_card
from bot.replies.publication import hidden_until, publication_buttons, state_badge
from bot.replies.text_edits import describe_edits
from bot.settings.materials import MATERIAL_SETTINGS
from documents.language.name_order import name_list
from protos.limits import TEXT_CHARACTERS_MAX

NAMES_SHOWN = 30
EXCERPT_CHARACTERS = 300
"""For each announcement in a list, so that a page fits one Telegram message."""


async def show_announcement(chat: Chat, announcement_id: str) -> Reply:
    return item_card(await announcement_content(chat, announcement_id))


async def announcement_content(chat: Chat, announcement_id: str) -> ItemContent:
    announcement = await chat.lms.get(Announcement, announcement_id)
    when = chat.calendar.absolute(announcement.announced_at)
    details: list[Content] = [*describe_readers(chat, announcement)]
    if announcement.unpublished:
        details.append(hidden_until(chat, announcement.publish_at))
    details.append(quote(announcement.text))
    details += describe_edits(announcement.edits, chat.calendar)
    return ItemContent(
        _("Announcement by {author}, {when}", author=announcement.author, when=when),
        details,
        actions=[_edit_button(announcement)] if chat.role is Role.INSTRUCTOR else [],
        back=menu_button("announcements"),
        more_actions=publication_buttons(chat, announcement.id, _state(announcement)),
    )


class AnnouncementsArgs(TypedDict):
    page: int | None
    announcement: str | None
    search: str | None


@router.command(
    "announcements",
    N_("list announcements, newest first"),
    "/announcements N1",
    STUDENTS | STAFF | GROUP,
    PAGE,
    Arg(
        "announcement",
        N_("Which announcement?"),
        parse=arguments.item_id("N"),
        required=False,
    ),
    WORD_SEARCH,
    aside=True,
    lists=("announcements",),
    label=N_("Announcements"),
)
async def list_announcements(chat: Chat, values: AnnouncementsArgs) -> Reply:
    if values["announcement"] is not None:
        return await show_announcement(chat, values["announcement"])
    if words := values["search"] or "":
        everything = reversed(await chat.lms.get_all(Announcement))
        found = [each for each in everything if arguments.has_words(words, each.text, each.author)]
        page = paginate(found, values["page"], "announcements", *searched(words))
    else:
        fetch = partial(chat.lms.get_part, Announcement)
        page = await read_page(fetch, values["page"], "announcements", newest_first=True)
    if not (page.total or words):
        return card(_("There are no announcements yet."), buttons=[menu_button("assignments")])
    return page.card(
        ngettext("{count} announcement", "{count} announcements", page.total)
        if page.total
        else _("No announcement matches “{words}”.", words=phrases.shorten(words)),
        *page.option_search(_("Search the announcements"), words),
        Listing([_row(chat, each) for each in page.items]),
        buttons=[menu_button("announcements")] if words else [],
    )


def _row(chat: Chat, announcement: Announcement) -> Row:
    """It opens only if there is more to read or to do."""
    excerpt = _excerpt_of(announcement)
    has_more = chat.role is Role.INSTRUCTOR or excerpt != announcement.text.strip()
    opens = button(phrases.open_item(announcement.id, announcement.text), "announcements", announcement.id)
    return Row(
        announcement.author,
        describe_readers(chat, announcement),
        chat.calendar.when(announcement.announced_at),
        state_badge(_state(announcement)) or (Badge(_("Edited")) if announcement.edits else None),
        quote(excerpt),
        opens if has_more else None,
    )


def whole_row(chat: Chat, announcement: Announcement) -> Row:
    """For the place, which has room for all of the text."""
    changes = [_edit_button(announcement), *publication_buttons(chat, announcement.id, _state(announcement))]
    menu = changes if chat.role is Role.INSTRUCTOR else []
    row = _row(chat, announcement)
    opens = row.button if announcement.edits else None
    return replace(row, body=quote(announcement.text), button=opens, menu=menu, picture="avatar")


def describe_readers(chat: Chat, announcement: Announcement) -> list[str]:
    """Nothing if it is for the whole course."""
    if not announcement.recipients:
        return describe_sections(announcement.sections)
    if chat.role is Role.STUDENT:
        return [_("For those who had not handed in")]
    return [
        ngettext(
            "For {count} student who had not handed in",
            "For {count} students who had not handed in",
            announcement.recipients,
        )
    ]


def _state(announcement: Announcement) -> PublicationState:
    if not announcement.unpublished:
        return PublicationState.PUBLISHED
    return PublicationState.SCHEDULED if announcement.publish_at else PublicationState.UNPUBLISHED


def _edit_button(announcement: Announcement) -> Button:
    return button(_("Edit"), "edit", announcement.id)


def _excerpt_of(announcement: Announcement) -> str:
    return phrases.excerpt(announcement.text, EXCERPT_CHARACTERS)


class AnnounceArgs(TypedDict):
    text: str
    section: str | None
    at: datetime | None
    outstanding: str | None


def _request(chat: Chat, values: AnnounceArgs) -> NewAnnouncement | NewScheduledAnnouncement:
    announcement = NewAnnouncement(
        text=values["text"], sections=chat.options.sections, without_work=values["outstanding"] or ""
    )
    if values["at"]:
        return NewScheduledAnnouncement(at=values["at"], announcement=announcement)
    return announcement


@by_section("announce")
async def preview_announcement(chat: Chat, values: AnnounceArgs) -> Reply:
    """Shows the text, and who would get it."""
    await chat.lms.previewing.post(chat.request_id, _request(chat, values))  # raises the nodes' refusal
    if values["outstanding"]:
        return await _card_for_missing_work(chat, values["outstanding"], values["text"])
    students = await _count_users(chat, Role.STUDENT)
    details: list[Content] = [quote(values["text"])]
    if chat.options.sections:
        question = ngettext(
            "Send this announcement to {count} student?",
            "Send this announcement to {count} students?",
            students,
        )
    else:
        question = _("Send this announcement to the whole course?")
        other_instructors = await _count_users(chat, Role.INSTRUCTOR) - 1
        readers = ngettext(
            "It goes to {count} person (students: {students})",
            "It goes to {count} people (students: {students})",
            students + other_instructors,
            students=students,
        )
        details.append(readers)
    if values["at"]:
        details.append(_("It will be sent {when}.", when=chat.calendar.due(values["at"])))
    return card(question, *details)


async def _count_users(chat: Chat, role: Role) -> int:
    first = await chat.lms.in_current_term().get_part(User, ListSlice(0, 1), enabled_role=role.value)
    return first.total


async def _card_for_missing_work(chat: Chat, assignment_id: str, text: str) -> Reply:
    assignment = await find_changeable(chat, assignment_id)
    if assignment.rules.on_paper or assignment.opens_later:
        raise BadValue(refusal(assignment, chat.calendar))
    missing = await chat.lms.in_current_term().get_all(
        User, enabled_role="student", without_work=assignment.id, with_zeros=True
    )
    return card(
        ngettext(
            "Send this to {count} student who has not handed in {assignment}?",
            "Send this to {count} students who have not handed in {assignment}?",
            len(missing),
            assignment=assignment.label,
        ),
        quote(text),
        name_list(phrases.first_lines((student.name for student in missing), NAMES_SHOWN)),
        _("They do not see who else gets it. Those who hand in before you confirm do not get it."),
    )


@router.command(
    "announce",
    N_("send an announcement to the course or a section"),
    "/announce The lecture on Friday starts at 10:15.",
    STAFF,
    arguments.text_arg(
        "text", N_("What is the announcement?"), TEXT_CHARACTERS_MAX, label=N_("Announcement")
    ),
    SECTION,
    MATERIAL_SETTINGS["at"].arg(),
    ButtonOption("outstanding", arguments.item_id("A")),  # released; lists now lead to /message
    confirm=Confirmation(preview_announcement),
    recipient=lambda words, item: _("Announcement"),
    title=N_("Announcement"),
    writes_to=Addressee.STUDENTS,
)
@by_section("announce")
async def announce(chat: Chat, values: AnnounceArgs) -> Reply:
    request = _request(chat, values)
    if isinstance(request, NewScheduledAnnouncement):
        return scheduled_card(chat, await chat.lms.post(chat.request_id, request))
    receipt = await chat.lms.post(chat.request_id, request)
    title = _("Sent announcement {item}", item=phrases.item_label(receipt.item.id, receipt.item.text))
    return saved_card(receipt, title, buttons=[_edit_button(receipt.item), menu_button("inbox")])
