"""Reads a copier's file in parts. The nodes get each part at once, and know where to continue."""

import asyncio
from collections.abc import AsyncIterator, Sequence
from functools import partial
from secrets import token_hex

from bot.client import LmsClient, Stack
from bot.commands.scans.paper_files import cut, in_worker, upload
from bot.content.files.stored_content import stored_content
from bot.core.bad_values import BadValue
from bot.core.files.file_content import digest_of
from bot.core.i18n import _
from documents.errors import ExtractionError
from documents.large_files import Content
from documents.scans.drawing import Sketch, page_count, sketches
from documents.scans.model import Cut
from protos import lms_pb2
from protos.limits import PAPER_PAGES_MAX, PAPERS_AT_ONCE, STACK_PAGES_MAX
lazy from documents.scans.recognition import learn_exam, split

SAMPLE_PAPERS = 8
"""The exam's pages are learnt from so many."""
KNOWN_PAPERS = 3
PART_PAGES = 240
OPEN_PAPERS = 2
"""The last papers of a part wait for the next one, which can show where they end."""


async def read_stack(
    lms: LmsClient, assignment_id: str, name: str, content: Content, exam_pages: int, blank: Content | None
) -> None:
    """Raises BadValue, ExtractionError, LmsError and OSError."""
    sha256 = await asyncio.to_thread(digest_of, content)
    stack = next(
        (each for each in await lms.get_all(Stack, assignment_id=assignment_id) if each.sha256 == sha256),
        None,
    )
    if stack is None:
        if (count := await in_worker(partial(page_count, content))) > STACK_PAGES_MAX:
            raise ExtractionError("TOO_MANY_PAGES", max=STACK_PAGES_MAX)
        stack = Stack(id="", sha256=sha256, name=name, page_count=count, exam_pages=exam_pages)
    elif stack.pages_read == stack.page_count:
        raise BadValue(
            _("{name} was uploaded before, as {earlier}. Nothing was added.", name=name, earlier=stack.name)
        )
    parts = _parts(lms, assignment_id, stack, content, blank if stack.exam_pages == exam_pages else None)
    ahead = asyncio.ensure_future(anext(parts, None))
    try:
        while part := await ahead:
            ahead = asyncio.ensure_future(anext(parts, None))
            for start in range(0, len(part), PAPERS_AT_ONCE):
                papers = [
                    lms_pb2.NewPaper(sha256=await upload(lms, pdf), pages=map(_page, cuts))
                    for cuts, pdf in part[start : start + PAPERS_AT_ONCE]
                ]
                stack = await lms.add_papers(token_hex(16), assignment_id, stack, papers)
    finally:
        ahead.cancel()


async def _parts(
    lms: LmsClient, assignment_id: str, stack: Stack, content: Content, blank: Content | None
) -> AsyncIterator[list[tuple[Sequence[Cut | None], Content]]]:
    """Yields papers with their PDFs."""
    first, pages = stack.pages_read, stack.exam_pages
    end = min(stack.page_count, first + SAMPLE_PAPERS * pages)
    scans, earlier = await _sketches(content, first, end), await _earlier_papers(lms, assignment_id, pages)
    known = earlier[:pages] if blank is None else await _sketches(blank, 0, pages)
    exam = await asyncio.to_thread(learn_exam, [*earlier, *scans], pages, known)
    while True:
        is_whole = end == stack.page_count
        papers = await asyncio.to_thread(split, scans, exam, first, is_whole=is_whole)
        papers = [
            paper[start : start + PAPER_PAGES_MAX]
            for paper in (papers if is_whole else papers[:-OPEN_PAPERS] or papers[:1])
            for start in range(0, len(paper), PAPER_PAGES_MAX)
        ]
        yield list(zip(papers, await cut([content], papers), strict=True))
        if is_whole:
            return
        used = sum(each is not None for paper in papers for each in paper)
        first, start, end = first + used, end, min(stack.page_count, end + PART_PAGES)
        scans = scans[used:] + await _sketches(content, start, end)


async def _sketches(content: Content, start: int, end: int) -> list[Sketch]:
    return await in_worker(partial(sketches, content, start, end))


async def _earlier_papers(lms: LmsClient, assignment_id: str, pages: int) -> list[Sketch]:
    """The pages of a few papers that are in order, by which even a single sheet is recognised."""
    stacks = {
        each.id for each in await lms.get_all(Stack, assignment_id=assignment_id) if each.exam_pages == pages
    }
    regular = [
        paper
        for paper in await lms.papers(assignment_id)
        if paper.stack_id in stacks
        and sum(bool(each.scan and not each.finding) for each in paper.pages[:pages]) == pages
    ]
    found = []
    for paper in regular[:KNOWN_PAPERS]:
        found += await _sketches(await stored_content(lms, paper.id, paper.file.sha256), 0, pages)
    return found


def _page(page: Cut | None) -> lms_pb2.NewPaperPage:
    if page is None:
        return lms_pb2.NewPaperPage()
    finding = lms_pb2.PageFinding.Value(
        f"PAGE_FINDING_{page.finding.name if page.finding else 'UNSPECIFIED'}"
    )
    return lms_pb2.NewPaperPage(scan=page.index + 1, exam_page=page.exam_page, finding=finding)
