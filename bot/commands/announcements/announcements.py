"""/announce and /announcements."""

from __future__ import annotations

from functools import partial

from bot.client import Announcement, LmsClient, Part, current_term
from bot.commands.common import arguments
from bot.core.dates import Calendar
from bot.commands.common.replies import PAGE, button, card, menu_button, read_page, saved_card
from bot.commands.common.text_edits import describe_edits
from bot.core import phrases
from bot.core.command import GROUP, INSTRUCTORS, STUDENTS, Arg, Command, Conversation, Values
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Button, Reply, Role
from bot.core.richtext import Text, bold, lines, quote

EXCERPT_CHARACTERS = 300
"""For each announcement in a list, so that a page fits one Telegram message."""


class Announcements:
    def __init__(self, client: LmsClient, calendar: Calendar) -> None:
        self._client = client
        self._calendar = calendar

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "announcements",
                N_("list announcements, newest first"),
                "/announcements N1",
                self.read,
                STUDENTS | INSTRUCTORS | GROUP,
                (
                    PAGE,
                    Arg(
                        "announcement",
                        N_("Which announcement? Its id, for example N1."),
                        parse=arguments.item_id("N"),
                        required=False,
                    ),
                ),
                aside=True,
                lists=("announcements",),
            ),
        )

    async def read(self, conversation: Conversation, values: Values) -> Reply:
        if values["announcement"] is not None:
            announcement = await self._client.announcement(conversation.token, values["announcement"])
            return self._show(announcement, conversation.role)
        fetch = partial(self._client.announcements_part, conversation.token)
        page = await read_page(fetch, values["page"], "announcements", newest_first=True)
        if not page.total:
            step = menu_button("assignments")
            return card(_("There are no announcements yet."), buttons=[step])
        return card(
            ngettext("{count} announcement", "{count} announcements", page.total),
            *(self._excerpt(each) for each in page.items),
            *page.place,
            buttons=[
                button(phrases.open_item(each.id), "announcements", each.id)
                for each in page.items
                if _excerpt_of(each) != each.text.strip()
            ],
            pager=page.pager,
        )

    def _show(self, announcement: Announcement, role: Role) -> Reply:
        return card(
            self._headline(announcement),
            quote(announcement.text),
            *describe_edits(announcement.edits, self._calendar),
            buttons=[
                *([_edit_button(announcement)] if role is Role.INSTRUCTOR else []),
                menu_button("announcements"),
            ],
        )

    def _excerpt(self, announcement: Announcement) -> Text:
        return lines(
            bold(self._headline(announcement)),
            quote(_excerpt_of(announcement)),
            *describe_edits(announcement.edits, self._calendar),
        )

    def _headline(self, announcement: Announcement) -> str:
        when = self._calendar.absolute(announcement.announced_at)
        return _(
            "Announcement {item} by {author}, {when}",
            item=announcement.id,
            author=announcement.author,
            when=when,
        )


def _edit_button(announcement: Announcement) -> Button:
    return button(_("Correct it"), "edit", announcement.id)


def _excerpt_of(announcement: Announcement) -> str:
    return phrases.excerpt(announcement.text, EXCERPT_CHARACTERS)


class AnnounceCommand:
    def __init__(self, client: LmsClient) -> None:
        self._client = client

    def commands(self) -> tuple[Command, ...]:
        return (
            Command(
                "announce",
                N_("send an announcement to the whole course"),
                "/announce The lecture on Friday starts at 10:15.",
                self.announce,
                INSTRUCTORS,
                (
                    Arg(
                        "text",
                        N_("What is the announcement?"),
                        parse=arguments.bounded(arguments.TEXT_CHARACTERS_MAX),
                        rest=True,
                    ),
                ),
                confirm=self.preview,
            ),
        )

    async def preview(self, conversation: Conversation, values: Values) -> Reply:
        with current_term():
            students, instructors = [
                (await self._client.enabled_users(conversation.token, role.value, Part(0, 1))).total
                for role in (Role.STUDENT, Role.INSTRUCTOR)
            ]
        return card(
            _("Send this announcement to the whole course?"),
            quote(values["text"]),
            ngettext(
                "It goes to {count} person (students: {students})",
                "It goes to {count} people (students: {students})",
                students + instructors - 1,  # without the author
                students=students,
            ),
        )

    async def announce(self, conversation: Conversation, values: Values) -> Reply:
        receipt = await self._client.announce(conversation.token, conversation.request_id, values["text"])
        title = _("Sent announcement {item}", item=receipt.item.id)
        return saved_card(receipt, title, buttons=[_edit_button(receipt.item), menu_button("inbox")])
