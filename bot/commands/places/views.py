"""What a page asks of a place, and what it gets."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import Annotated

from bot.arguments.sections import (
    chosen_sections,
    listed,
    section_option,
    with_section_in_buttons,
)
from bot.chat import Chat
from bot.client import ListSlice, Section
from bot.commands.materials.outline import Outline
from bot.core.blocks import Badge, Blocks, Listing
from bot.core.i18n import _
from bot.core.messages import Button, Document, OutgoingFile, Reply, Role
from bot.core.richtext import Content, Text, lines
from bot.core.turn.conversation import ChatConversation, past_term_reminder
from bot.replies import PAGES_MAX, button
from bot.replies.item_content import ItemContent

PART_ROWS = 50
DOCUMENT_TAB = "document"
"""A link to a spot in the document of a place asks for this tab."""


def details(*parts: Content) -> Blocks:
    return Blocks(lines(*parts))


@dataclass(frozen=True, slots=True)
class PlaceRequest:
    item: str = ""
    """The id or the user name in the address. Empty for the list."""
    words: str = ""
    """The content of the search field."""
    section: str = ""
    """Empty for the user's own sections."""
    part: Annotated[int, range(PAGES_MAX)] = 0
    """A list that grows with the class is read in parts, as the user scrolls."""
    tab: str = ""
    chip: str = ""
    """The values of the chosen `ViewOption`s. Empty until the user chooses."""

    def rows(self) -> ListSlice:
        return ListSlice(self.part * PART_ROWS, PART_ROWS, by_family_name=True)


@dataclass(frozen=True, slots=True)
class PlaceFile:
    item: str
    sha256: str
    name: str
    size: int


@dataclass(frozen=True, slots=True)
class SectionChoice:
    value: str
    label: str
    is_chosen: bool


@dataclass(frozen=True, slots=True)
class ViewOption:
    """A tab, or a chip that filters the rows."""

    value: str
    label: str
    is_chosen: bool
    count: int | None = None
    link: str = ""
    """For a tab with an address of its own: the data of a button that leads there."""


@dataclass(frozen=True, slots=True)
class Empty:
    """What stands in place of the rows. Give it only while there are none."""

    title: str
    text: str = ""
    button: Button | None = None
    """The next step."""


@dataclass(frozen=True, slots=True)
class PlaceView:
    """Of a later part, the page uses only `groups` and `has_more`."""

    title: str
    details: Blocks = field(default_factory=details)
    buttons: Sequence[Button] = ()
    """The header shows the primary one and the first two plain ones. The others are in its menu."""
    parent: Button | None = None
    """Leads to the list that has this item."""
    badge: Badge | None = None
    facts: Sequence[str | Text] = ()
    """A few words each, in one line below the title. Only in a Text does a time count down."""
    tabs: Sequence[ViewOption] = ()
    chips: Sequence[ViewOption] = ()
    empty: Empty | None = None
    search: str = ""
    """The label of the search field. Empty if there is none."""
    sections: Sequence[SectionChoice] = ()
    groups: Sequence[Listing] = ()
    """If the first one has columns, all form one table."""
    has_more: bool = False
    related: Sequence[Button] = ()
    """They lead to other places, and stand below the rows."""
    files: Sequence[PlaceFile] = ()
    document: Document | None = None
    outline: Outline | None = None
    """For staff who may build weeks. The page shows it instead of `groups`."""
    can_be_kept: bool = False
    """It is a material that a device can keep for offline reading."""
    notes_look: bool = False
    """The page sends the action `note_look` when the user has opened it."""
    fresh_seconds: int = 0
    """The page reads the place again after this time. 0: only after a change."""
    report: Blocks | None = None
    """Charts and lists below the buttons. With a report, the chosen section applies to the whole place."""
    checklist: str = ""
    """The id of a meeting. The page shows its list to tick instead of the search and `groups`."""
    tries_scores: bool = False
    """The page offers the query `try_scores`."""
    subscribes: bool = False
    """The page offers the action `subscribe_calendar`."""


def name_term(chat: ChatConversation, reply: Reply) -> Reply:
    """Adds the reminder that lists show a past term."""
    view, reminder = reply.result, past_term_reminder(chat.state)
    if not (isinstance(view, PlaceView) and reminder):
        return reply
    if chat.role is not Role.STUDENT:  # a student may have left the course
        view = replace(view, buttons=[*view.buttons, button(_("Current term"), "term", "current")])
    return replace(reply, result=replace(view, details=details(view.details.content, reminder)))


def has_more(part: ListSlice, total: int) -> bool:
    return part.skip + part.size < total


def item_view(content: ItemContent, parent: Button) -> PlaceView:
    """Makes the place of an item. `bot.replies.item_content.item_card` makes its card."""
    actions = [*content.actions, *content.more_actions]
    return PlaceView(
        content.title,
        details(*content.details),
        [action for action in actions if action.for_page is not False],
        parent,
        files=place_files(content.files),
        document=content.document,
    )


def place_files(files: Sequence[OutgoingFile]) -> list[PlaceFile]:
    """Lists the files that the page can download from the classroom."""
    return [
        PlaceFile(file.stored.item, file.stored.sha256, file.name, file.size) for file in files if file.stored
    ]


async def in_sections(
    chat: Chat, request: PlaceRequest, read: Callable[[Chat, PlaceRequest], Awaitable[PlaceView]]
) -> PlaceView:
    """Limits the list and its buttons to the chosen sections, and offers the others. Raises BadValue."""
    chosen = await chosen_sections(chat, request.section or None)
    view = await read(chat.in_sections(chosen), request)
    if request.section:
        view = with_section_in_buttons(view, chosen)
    if request.part or chat.role is Role.STUDENT:
        return view
    return replace(view, sections=await section_choices(chat, chosen))


async def section_choices(chat: Chat, chosen: tuple[str, ...]) -> list[SectionChoice]:
    if not (found := await chat.lms.get_all(Section)):
        return []
    offered = dict.fromkeys([(), await chosen_sections(chat, None), *((each.id,) for each in found), chosen])
    return [
        SectionChoice(section_option(names), listed(names) or _("All sections"), names == chosen)
        for names in offered
    ]
