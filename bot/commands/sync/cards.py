"""The views of the card of /sync: the summary, a page of the full list, and a file as students get it."""

import math
import secrets
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from itertools import groupby, pairwise

from bot.commands.sync.review import Listed, Review
from bot.content.course_folder.answers import LIST, SHOW, SUMMARY, Target, Verb
from bot.content.course_folder.folder import COURSE_FILE
from bot.content.course_folder.tree import State
from bot.core.blocks import Listing, Row
from bot.core.declarations.confirmation import amendment_button
from bot.core.i18n import _
from bot.core.messages import ATTACHED, Button, Document, OutgoingFile, Reply
from bot.core.phrases import and_more
from bot.core.richtext import Block, Text, bold, lines
from bot.replies import card, in_rows

PAGE_LINES = 20
BUTTONS_IN_ROW = 3
VIEWS_IN_ROW = 4
NOTES_MAX = 50
"""The most lines of one section beside the tree."""


@dataclass(frozen=True, slots=True)
class FolderTree(Block):
    """The files with check boxes. A page sends the ticks as an amendment of the card."""

    summary: Text
    headline: str
    files: Sequence[tuple[str, str, str, int, int, bool, str]]
    """The first fields of each TreeFile."""
    notes: Sequence[Listing]
    folded: Sequence[str]
    """The headings of the notes that are closed at first."""
    hints: Sequence[str]
    start: str
    """The first day of week 1, if an answer can set it."""
    zone: str
    version: str
    viewed: str
    """The path of the file that is attached as students would get it."""
    replaces: Sequence[Button]
    """The buttons that the tree makes needless. A page amends the card with the tag of the first."""

    @property
    def text(self) -> Text:
        return self.summary


@dataclass(frozen=True, slots=True)
class Viewed:
    """A file as students would get it."""

    path: str
    remark: str
    file: OutgoingFile | None

    @property
    def title(self) -> str:
        return _("Student view of {path}", path=self.path)

    def attached_to(self, reply: Reply) -> Reply:
        if self.file is None:
            return reply
        document = Document(ATTACHED, secrets.token_hex(4), student_view=True)
        return replace(reply, files=(self.file, *reply.files), document=document)


def summary_card(review: Review, targets: Sequence[Target], zone: str, viewed: Viewed | None = None) -> Reply:
    """With `viewed`, the card stays in a page while the panel shows that file."""
    numbers = {each.key: each.number for each in targets if each.number}
    identities = {
        key: (
            amendment_button(_("{number} is the same", number=numbers[key]), f"{Verb.SAME} {numbers[key]}"),
            amendment_button(_("{number} is new", number=numbers[key]), f"{Verb.NEW} {numbers[key]}"),
        )
        for key in review.asked
    }

    def note(line: Listed) -> Row:
        same, new = identities.get(line.key, (None, None))
        actions = [replace(same, label=_("The same")), replace(new, label=_("New"))] if same and new else []
        return Row(line.name, line.details, actions=actions)

    everything = amendment_button(_("All files"), LIST)
    choices = [amendment_button(*each) for each in review.choices]
    weekly = [amendment_button(_("Open by week"), review.weekly)] if review.weekly else []
    # The core lists the scores only below a new plan.
    about_file = [*review.scores, f"{viewed.title}: {viewed.remark}"] if viewed else []
    tree = FolderTree(
        lines(bold(review.headline), *review.summary, *about_file),
        review.headline,
        [file[:7] for file in review.files],
        _listings(review.notes, note, NOTES_MAX),
        [*dict.fromkeys(line.heading for line in review.notes if line.is_outside)],
        [*review.hints, *about_file],
        review.start,
        zone,
        review.version,
        viewed.path if viewed and viewed.file else "",
        (everything, *choices),
    )
    reply = Reply(
        Text((tree,)),
        (*identities.values(), *in_rows(choices, BUTTONS_IN_ROW), (everything, *weekly)),
        (OutgoingFile(COURSE_FILE, "application/toml", review.draft.encode()),) if review.draft else (),
    )
    return viewed.attached_to(reply) if viewed else reply


def _listings(rows: Sequence[Listed], as_row: Callable[[Listed], Row], rows_max: int) -> list[Listing]:
    sections = ((title, list(found)) for title, found in groupby(rows, key=lambda row: row.heading))
    return [
        Listing([*map(as_row, found[:rows_max]), *map(Row, and_more(len(found) - rows_max))], title)
        for title, found in sections
    ]


def list_card(review: Review, targets: Sequence[Target], page: int) -> Reply:
    pages = max(1, math.ceil(len(review.rows) / PAGE_LINES))
    page = min(max(page, 1), pages)
    shown = review.rows[(page - 1) * PAGE_LINES : page * PAGE_LINES]
    numbers = {each.key: each.number for each in targets if each.number}

    def numbered(line: Listed) -> Row:
        return Row(f"{numbers[line.key]}. {line.name}" if line.key else line.name, line.details)

    files = {each.key: each.number for each in _files(targets)}
    viewable = dict.fromkeys(files[row.key] for row in shown if row.key in files)
    views = [amendment_button(_("View {number}", number=each), f"{SHOW} {each}") for each in viewable]
    pager = [amendment_button(_("◀ Previous"), f"{LIST} {page - 1}")] if page > 1 else []
    pager.append(amendment_button(_("Summary"), SUMMARY))
    pager += [amendment_button(_("Next ▶"), f"{LIST} {page + 1}")] if page < pages else []
    headline = _("All files, page {page} of {pages}", page=page, pages=pages)
    hints = [_("“View” opens a file as students would get it.")] if views else []
    has_joined = any(not row.key and row.name.endswith("/") for row in shown)
    listed = card(
        headline, *_listings(shown, numbered, PAGE_LINES), *hints, files=[_left_out(review)] * has_joined
    )
    return replace(listed, buttons=(*in_rows(views, VIEWS_IN_ROW), tuple(pager)))


def _left_out(review: Review) -> OutgoingFile:
    """Names the files that the list only counts."""
    counted = (each for each in review.files if each.state == State.PRIVATE or each.is_unchecked)
    private = (f"{each.path}: {each.detail}\n" for each in counted)
    return OutgoingFile("left-out.txt", "text/plain", "".join(private).encode())


def file_card(viewed: Viewed, targets: Sequence[Target], page: int) -> Reply:
    """`page` is that of the list to return to."""
    following = [after.number for before, after in pairwise(_files(targets)) if before.key == viewed.path]
    buttons = [amendment_button(_("All files"), f"{LIST} {page}"), amendment_button(_("Summary"), SUMMARY)]
    buttons += [amendment_button(_("Next file"), f"{SHOW} {number}") for number in following]
    about_confirming = _("Confirm makes the changes of the summary. Viewing a file does not publish it.")
    reply = card(viewed.title, viewed.remark, about_confirming)
    return viewed.attached_to(replace(reply, buttons=(tuple(buttons),)))


def _files(targets: Sequence[Target]) -> list[Target]:
    """The numbered lines that are files which students can get. The file of a quiz is none."""
    paths = {each.key for each in targets if each.is_file}
    return [each for each in targets if each.number and each.key in paths]
