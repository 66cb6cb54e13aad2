"""The parts of a reply: cards, buttons, pages of a list, and attached files.

A name that is stored as "Gupta, Priya" reads "Priya Gupta" in a placeholder and in `names_together`, because
the client marks it as a `StoredName`. For a title that is only a name, call `as_spoken`. Sorted lists and
exports keep the stored order.

The web chat shows a command at the end of a clause as a button with its title, so "You can search in /users."
reads "You can search in Users." Word your sentences that way. tests/bot/web/test_wording.py fails if an
ordinary reply or place shows a command or an id.
"""

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from bot import arguments
from bot.chat import Chat
from bot.client import File, ListSlice, LmsError, Receipt, Window
from bot.client.uploads import described
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Attached, Search, row_buttons
from bot.core.declarations.arg_kinds import InPlaceOption
from bot.core.declarations.args import Arg, Option
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.errors import ignoring
from bot.core.files.file_content import spooled
from bot.core.i18n import N_, AnyText, _, ngettext
from bot.core.memory.listed_people import note_list
from bot.core.messages import (
    Button,
    Document,
    FileRef,
    FileUnavailable,
    OutgoingFile,
    Reply,
    Role,
    StoredFile,
    Subject,
    Turn,
)
from bot.core.previews.rehearsal import REHEARSING
from bot.core.references import is_item_id
from bot.core.richtext import Content, bold, lines
from bot.core.richtext import label as as_label
from documents import large_files
from documents.addresses import PHOTOS
from documents.model import DOUBTFUL
from protos.limits import DISPLAY_NAME_CHARACTERS_MAX, FILE_BYTES_MAX, FILES_MAX

COPY_SECONDS = 5.0
"""A card waits so long for a students' copy that the nodes are still making."""
ONLY_ABOUT_FILE = frozenset(
    {
        "BUCKET_DOWN",
        "FILE_NOT_CHECKED",
        "FILE_NOT_ANONYMOUS",
        "FILE_NOT_PREPARED",
        "NO_ROOM_FOR_COPY",
        "PREPARING_COPY",
    }
)

PAGE_ITEMS = 8
"""The items on a page of a list. Each has a button."""
PAGES_MAX = 9_999
WHOLE_LIST_PART = 100

PAGE = InPlaceOption("page", arguments.whole_number(1, PAGES_MAX))
NAME_SEARCH = Option(
    "search",
    N_("Whom do you look for? A part of the name."),
    parse=arguments.bounded(DISPLAY_NAME_CHARACTERS_MAX),
    meaning=Meaning(Sort.SEARCH),
)
WORD_SEARCH = replace(NAME_SEARCH, prompt=N_("What are you looking for?"), meaning=None)
FILE_NUMBER = Arg("file", N_("Which file? Its number."), arguments.whole_number(1, FILES_MAX), required=False)
SENT_TOGETHER_BYTES_MAX = 20 * 1024 * 1024


def card(
    headline: AnyText,
    *details: Content,
    buttons: Sequence[Button] = (),
    pager: Sequence[Button] = (),
    files: Sequence[OutgoingFile] = (),
    menu: frozenset[Role] | None = None,
    document: Document | None = None,
) -> Reply:
    """The buttons of the lists in `details` come first. `pager` are those for other pages, in one row below
    `buttons`."""
    text = lines(bold(headline), *details)
    rows = (*row_buttons(text.parts), *in_rows(buttons), *([tuple(pager)] if pager else []))
    return Reply(text, rows, tuple(files), menu=menu, document=document)


def saved_card(
    receipt: Receipt[Any],
    headline: AnyText,
    *details: Content,
    buttons: Sequence[Button] = (),
    files: Sequence[OutgoingFile] = (),
) -> Reply:
    """The card of a successful write."""
    return as_saved(card(headline, *details, buttons=buttons, files=files), receipt)


async def previewed[T](write: Awaitable[T]) -> T | None:
    """Awaits a write of `chat.lms.previewing`. None if it is refused: the write itself reports why."""
    try:
        return await write
    except LmsError as error:
        if error.code in {"UNAVAILABLE", "UNAUTHENTICATED"}:
            raise
        return None


def as_saved(reply: Reply, receipt: Receipt[Any]) -> Reply:
    return replace(reply, saved=True, entry=receipt.index)


def as_current_state(reply: Reply, receipt: Receipt[Any]) -> Reply:
    """For a result that says what holds now. It keeps its text if the write has changed nothing."""
    saved = as_saved(reply, receipt)
    return replace(saved, saved=False) if receipt.report.unchanged else saved


def button(label: AnyText, command: str, *words: str) -> Button:
    """A button that sends `/command word word`, and is about the ids among the words. Add people with
    `Button.about`. Raises ValueError if a word contains a colon."""
    data = ":".join((command, *words))
    if any(":" in word for word in words):
        raise ValueError(f"an argument of a button contains a colon: {data}")
    values = (word.rpartition("=")[2] for word in words)
    return Button(as_label(str(label)), data, subject=Subject(tuple(filter(is_item_id, values))))


def in_rows(buttons: Sequence[Button], width: int = 1) -> tuple[tuple[Button, ...], ...]:
    return tuple(tuple(buttons[at : at + width]) for at in range(0, len(buttons), width))


@dataclass(frozen=True, slots=True)
class ListPage[T]:
    items: Sequence[T]
    """The items of this page."""
    total: int
    """The length of the whole list."""
    place: tuple[str, ...]
    """The line "Page 1 of 3", or nothing for a single page."""
    pager: tuple[Button, ...]
    command: str

    def search(self, label: str, words: str | None, *options: str) -> list[Search]:
        """A field for a list that has pages, or has been searched for `words`. The result replaces the list.
        `options` are the command's other arguments, as for a button."""
        call = ":".join((self.command, f"{PAGE.name}=1", *options))
        return [Search(call, label, words or "")] if words or self.place else []

    def name_search(self, words: str | None, *options: str) -> list[Search]:
        """The field of a list of people, for a command with NAME_SEARCH."""
        return self.option_search(_("Search by name"), words, *options)

    def option_search(self, label: str, words: str | None, *options: str) -> list[Search]:
        """Like `search`, for a command with WORD_SEARCH or NAME_SEARCH."""
        return [replace(each, option=NAME_SEARCH.name) for each in self.search(label, words, *options)]

    def card(self, headline: AnyText, *details: Content, buttons: Sequence[Button] = ()) -> Reply:
        """A card that ends with the page's number and the buttons for other pages."""
        return card(headline, *details, *self.place, buttons=buttons, pager=self.pager)


def paginate[T](
    items: Sequence[T], page: int | None, command: str, *words: str, size: int = PAGE_ITEMS
) -> ListPage[T]:
    """One page of the items that `/command word word` lists. Too high a number gives the last page."""
    note_list(items, names_people=len(items) > size)
    pages = _count_pages(len(items), size)
    number = min(page or 1, pages)
    return _list_page(items[(number - 1) * size : number * size], len(items), number, pages, command, *words)


async def read_page[T](
    fetch: Callable[[ListSlice], Awaitable[Window[T]]],
    page: int | None,
    command: str,
    *words: str,
    size: int = PAGE_ITEMS,
    newest_first: bool = False,
    one_per_team: bool = False,
    by_family_name: bool = False,
) -> ListPage[T]:
    """Reads only the items of one page of a list, and returns the page as `paginate` does."""

    def part(number: int) -> ListSlice:
        return ListSlice((number - 1) * size, size, newest_first, one_per_team, by_family_name=by_family_name)

    async def read_all() -> list[T]:
        items: list[T] = []
        while more := (await fetch(replace(part(1), skip=len(items), size=WHOLE_LIST_PART))).items:
            items += more
        return items

    number = page or 1
    window = await fetch(part(number))
    pages = _count_pages(window.total, size)
    if number > pages:
        number = pages
        window = await fetch(part(number))
    note_list(window.items, read_all if pages > 1 else None, names_people=pages > 1)
    return _list_page(window.items, window.total, number, pages, command, *words)


def searched(words: str | None) -> list[str]:
    """The value of NAME_SEARCH, for the buttons to other pages."""
    return [f"{NAME_SEARCH.name}={words}"] if words else []


def nothing_matches(words: str) -> str:
    return _("Nothing in this list matches “{words}”.", words=phrases.shorten(words))


def _count_pages(total: int, size: int) -> int:
    return max(1, -(-total // size))


def _list_page[T](
    shown: Sequence[T], total: int, number: int, pages: int, command: str, *words: str
) -> ListPage[T]:
    if pages == 1:
        return ListPage(shown, total, (), (), command)
    pager = pager_buttons(number, number < pages, command, *words)
    place = _("Page {page} of {pages}", page=number, pages=pages)
    if not pager:
        place = _(
            "Page {page} of {pages}. For the next page, add page={next} before the search words.",
            page=number,
            pages=pages,
            next=number % pages + 1,
        )
    return ListPage(shown, total, (place,), pager, command)


def pager_buttons(
    number: int, has_more: bool, command: str, *words: str, arg: str = PAGE.name
) -> tuple[Button, ...]:
    """The buttons for the previous and the next page, or none if a word contains a colon. `arg` is the
    argument with the page."""
    pages = [(_("◀ Previous"), number - 1)] if number > 1 else []
    pages += [(_("Next ▶"), number + 1)] if has_more else []
    try:
        return tuple(
            button(label, command, f"{arg}={page}", *words).as_choice.turning(Turn.PAGE)
            for label, page in pages
        )
    except ValueError:
        return ()


class ReadyFile(NamedTuple):
    """A file whose digest is known. It needs little memory while it waits for its upload."""

    file: File
    content: large_files.Content
    reference: FileRef | None
    """None if it is made of several files."""


async def upload_files(chat: Chat, references: Sequence[FileRef]) -> tuple[File, ...]:
    """Uploads files from the chat to the cluster. Raises LmsError and FileUnavailable."""
    if REHEARSING.get():  # no effect depends on the content of a file
        return tuple(File(name=each.name, media_type=each.media_type) for each in references)
    return await upload_ready(chat, [await ready_file(chat, each) for each in references])


async def ready_file(chat: Chat, reference: FileRef) -> ReadyFile:
    """Raises LmsError and FileUnavailable."""
    async with chat.lms.room_for(min(reference.size, FILE_BYTES_MAX)):
        content = await spooled(await chat.content_of(reference))
    with _refusing_only(reference):
        return ReadyFile(await described(reference.name, reference.media_type, content), content, reference)


async def upload_ready(chat: Chat, files: Sequence[ReadyFile]) -> tuple[File, ...]:
    """Raises LmsError and FileUnavailable."""
    for file, content, reference in files:
        with _refusing_only(reference):
            await chat.lms.upload(file.name, file.media_type, content)
    return tuple(each.file for each in files)


@contextmanager
def _refusing_only(reference: FileRef | None) -> Iterator[None]:
    """An invalid file must not discard the others."""
    try:
        yield
    except LmsError as error:
        if error.code != "INVALID_ARGUMENT":
            raise
        raise FileUnavailable(str(error.message), reference) from error


async def attached_files(
    chat: Chat, item_id: str, files: Sequence[File], *, with_content: bool = False
) -> list[OutgoingFile]:
    """The files to send with the item's card; none if they are too large together."""
    if not _fit_together(files):
        # A page only lists them.
        return [await download_file(chat, item_id, file) for file in files if chat.incoming.draws_blocks]
    return [await download_file(chat, item_id, file, with_content=with_content) for file in files]


async def files_or_buttons(
    chat: Chat, command: str, word: str, item_id: str, files: Sequence[File]
) -> tuple[list[OutgoingFile], list[Button]]:
    """For a card that is of use without its files. If they cannot come with it, each has a button, which
    sends it or says why not. `command` and `word` open the card."""
    sent = []
    # A file has no size while the nodes are making its students' copy. A script cannot press a button later.
    waits = all(file.size for file in files) or chat.incoming.cannot_be_asked
    try:
        with suppress(TimeoutError):
            async with asyncio.timeout(None if waits else COPY_SECONDS):
                sent = await attached_files(chat, item_id, files)
    except LmsError as error:
        if error.reason not in ONLY_ABOUT_FILE:
            raise
    buttons = _buttons_for(command, word, files)
    if not sent:
        return [], buttons
    if not chat.adapter.capabilities.shrinks_pictures:
        return sent, []
    # A task can need the exact pixels, so a button sends the original of each picture.
    sent = [replace(file, picture=file.name.lower().endswith(PHOTOS)) for file in sent]
    return sent, [original for original, file in zip(buttons, sent, strict=True) if file.picture]


async def download_file(
    chat: Chat, item_id: str, file: File, *, as_student: bool = False, with_content: bool = False
) -> OutgoingFile:
    """A file of the classroom, to attach. A large one is a stream. So is any other for a history, which keeps
    no copy, unless it is needed `with_content`."""
    stored = StoredFile(item_id, file.sha256, as_student)
    if with_content or not chat.has_history:
        with ignoring("TOO_LARGE"):  # `file.size` may not be that of this user's copy
            header, content = await chat.lms.download(
                item_id, file.sha256, as_student=as_student, bytes_max=FILE_BYTES_MAX
            )
            return OutgoingFile(file.name, header.media_type, content, stored=stored)
    return replace(await chat.lms.streamed_file(stored), name=file.name, media_type=file.media_type)


async def file_card(chat: Chat, item_id: str, files: Sequence[File], number: int, back: Button) -> Reply:
    """One file of the item, counted from 1. Raises BadValue for an invalid number."""
    if number > len(files):
        raise BadValue(
            ngettext(
                "{item} has {count} file.",
                "{item} has {count} files.",
                len(files),
                item=phrases.item_label(item_id),
            )
        )
    file = await download_file(chat, item_id, files[number - 1])
    name = Attached([phrases.file_line(file.name, file.size)])
    return card(phrases.item_label(item_id), name, buttons=[back], files=[file])


def file_buttons(chat: Chat, command: str, item_id: str, files: Sequence[File]) -> list[Button]:
    """A button for each file, if they are too large to come with the card."""
    return [] if _fit_together(files) or chat.incoming.draws_blocks else _buttons_for(command, item_id, files)


def _buttons_for(command: str, word: str, files: Sequence[File]) -> list[Button]:
    labels = (phrases.file_line(file.name, file.size) if file.size else file.name for file in files)
    return [
        button(label, command, word, str(number)).as_choice for number, label in enumerate(labels, start=1)
    ]


def _fit_together(files: Sequence[File]) -> bool:
    return sum(file.size for file in files) <= SENT_TOGETHER_BYTES_MAX


def doubtful_notes(shown: str) -> list[str]:
    """Explains the mark of a doubtful formula, if the text has one."""
    if DOUBTFUL not in shown:
        return []
    return [_("A formula with {mark} may be wrong here. Check it in the original.", mark=DOUBTFUL)]
