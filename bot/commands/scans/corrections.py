"""Turns, moves and deletes pages. Only the papers concerned get a new PDF."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated

from bot.chat import Chat
from bot.client import Paper
from bot.commands.scans import router
from bot.commands.scans.paper_files import cut, upload
from bot.content.files.stored_content import stored_content
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import STAFF
from bot.core.errors import ignoring
from bot.core.i18n import _
from documents.errors import ExtractionError
from documents.scans.model import Cut
from protos import lms_pb2
from protos.limits import PAPER_PAGES_MAX, PAPERS_AT_ONCE


@dataclass(frozen=True, slots=True)
class PageChoice:
    paper: str
    """One of the papers in the request."""
    index: int
    turns: Annotated[int, range(4)] = 0
    is_placed: bool = False
    """A person has put it here, which ends its finding."""


@dataclass(frozen=True, slots=True)
class ArrangedPaper:
    paper: str
    """Empty for a new one."""
    sha256: str
    pages: tuple[PageChoice | None, ...]
    """None is a missing page. A paper without any page is deleted."""
    is_checked: bool = False


@dataclass(frozen=True, slots=True)
class PaperArrangement:
    papers: tuple[ArrangedPaper, ...]


@router.action("arrange_papers", STAFF)
async def arrange_papers(chat: Chat, request: PaperArrangement) -> Nothing:
    if len(request.papers) > PAPERS_AT_ONCE or any(
        len(each.pages) > PAPER_PAGES_MAX for each in request.papers
    ):
        raise BadValue(_("A paper can have at most {max} pages.", max=PAPER_PAGES_MAX))
    with ignoring("NOT_FOUND"):
        await chat.lms.change_papers(chat.request_id, await _changes(chat, request.papers))
        return Nothing()
    # Also for a repetition, whose first attempt has replaced the files.
    raise BadValue(_("This paper has just changed. Please look at it again."))


async def _changes(chat: Chat, wanted: Sequence[ArrangedPaper]) -> list[lms_pb2.NewPaper]:
    stored = {each.paper: await chat.lms.paper(each.paper) for each in wanted if each.paper}
    sources = [await stored_content(chat.lms, each.paper, each.sha256) for each in wanted if each.paper]
    chosen = [(page.paper, page.index) for each in wanted for page in each.pages if page]
    existing = {
        (key, at) for key, paper in stored.items() for at, page in enumerate(paper.pages) if page.scan
    }
    if len(existing.intersection(chosen)) < len(chosen) or len(sources) > len(stored):
        raise BadValue(_("The page sent a request that I cannot read. Please reload it."))
    changes = []
    for each in wanted:
        changes.append(
            new := lms_pb2.NewPaper(id=each.paper, seen_sha256=each.sha256, checked=each.is_checked)
        )
        if not any(each.pages):
            continue
        new.pages.extend(_page(page, each.paper, stored) for page in each.pages)
        new.sha256 = each.sha256
        if not each.paper or each.pages != _unchanged(stored[each.paper]):
            cuts = [
                Cut(page.index, page.turns, list(stored).index(page.paper)) if page else None
                for page in each.pages
            ]
            try:
                new.sha256 = await upload(chat.lms, *await cut(sources, [cuts]))
            except ExtractionError as error:
                raise BadValue(_("This paper cannot be read. Scan it again.")) from error
    return changes


def _unchanged(paper: Paper) -> tuple[PageChoice | None, ...]:
    return tuple(PageChoice(paper.id, at) if page.scan else None for at, page in enumerate(paper.pages))


def _page(choice: PageChoice | None, paper_id: str, stored: dict[str, Paper]) -> lms_pb2.NewPaperPage:
    if choice is None:
        return lms_pb2.NewPaperPage()
    page = stored[choice.paper].pages[choice.index]
    new = lms_pb2.NewPaperPage(scan=page.scan, exam_page=page.exam_page, turns=choice.turns)
    if choice.paper == paper_id:
        new.earlier_page = choice.index + 1
    if page.finding and not choice.is_placed:
        new.finding = lms_pb2.PageFinding.Value(f"PAGE_FINDING_{page.finding.name}")
    return new
