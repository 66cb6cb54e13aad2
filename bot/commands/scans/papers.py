"""Shows the papers of an exam, and gives them to students."""

from base64 import b64encode
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from typing import Annotated

from bot.arguments import item_id
from bot.chat import Chat
from bot.client import Assignment, NewPaperMatch, Paper, Stack, User
from bot.commands.scans import router
from bot.commands.scans.paper_files import in_worker
from bot.commands.scans.uploads import READINGS, StackReading
from bot.content.files.stored_content import stored_content
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from documents.errors import ExtractionError
from documents.language.name_order import by_family_name
from documents.scans.drawing import pictures
from protos.limits import PAPER_PAGES_MAX

THUMBNAIL_PIXELS = 280
PAGE_PIXELS = 1_600


@dataclass(frozen=True, slots=True)
class OfExam:
    assignment: Annotated[str, item_id("A")]


@dataclass(frozen=True, slots=True)
class Candidate:
    username: str
    name: str
    number: str


@dataclass(frozen=True, slots=True)
class PaperExam:
    title: str
    students: Sequence[Candidate]


@router.query("paper_exam", STAFF)
async def paper_exam(chat: Chat, request: OfExam) -> PaperExam:
    assignment = await chat.lms.get(Assignment, request.assignment)
    if not assignment.rules.on_paper:
        raise BadValue(_("{assignment} is not on paper, so it takes no scans.", assignment=assignment.label))
    students = [
        Candidate(each.username, each.display_name, each.sourced_id)
        for each in await chat.lms.get_all(User, enabled_role="student")
    ]
    return PaperExam(assignment.title, sorted(students, key=lambda each: by_family_name(each.name)))


@dataclass(frozen=True, slots=True)
class Scans:
    readings: Sequence[StackReading]
    papers: Sequence[Paper]
    stacks: Sequence[Stack]


@router.query("scans", STAFF)
async def scans(chat: Chat, request: OfExam) -> Scans:
    """The readings come first: if none is left, the papers are complete."""
    readings = READINGS.of(chat.token, request.assignment)
    return Scans(
        readings,
        await chat.lms.papers(request.assignment),
        await chat.lms.get_all(Stack, assignment_id=request.assignment),
    )


@dataclass(frozen=True, slots=True)
class WantedPages:
    paper: str
    sha256: str
    page: Annotated[int, range(PAPER_PAGES_MAX + 1)] = 0
    """From 1. Without it, thumbnails of all pages."""


@dataclass(frozen=True, slots=True)
class PaperPictures:
    pictures: Sequence[str]


@router.query("paper_pictures", STAFF)
async def paper_pictures(chat: Chat, request: WantedPages) -> PaperPictures:
    paper = await chat.lms.paper(request.paper)
    content = await stored_content(chat.lms, paper.id, request.sha256)
    wanted = (
        ([request.page - 1], PAGE_PIXELS) if request.page else (range(len(paper.pages)), THUMBNAIL_PIXELS)
    )
    try:
        jpegs = await in_worker(partial(pictures, content, *wanted))
    except ExtractionError as error:
        raise BadValue(_("This paper cannot be read. Scan it again.")) from error
    return PaperPictures([f"data:image/jpeg;base64,{b64encode(each).decode()}" for each in jpegs])


@dataclass(frozen=True, slots=True)
class PaperMatch:
    paper: str
    sha256: str
    student: str
    """Empty takes the paper from its student."""
    seen_student: str = ""


@dataclass(frozen=True, slots=True)
class Matched:
    is_new: bool
    """False if a colleague was faster."""


@router.action("match_paper", STAFF)
async def match_paper(chat: Chat, request: PaperMatch) -> Matched:
    match = NewPaperMatch(
        id=request.paper,
        seen_sha256=request.sha256,
        student=request.student,
        seen_student=request.seen_student,
    )
    return Matched(bool((await chat.lms.post(chat.request_id, match)).changed))


@dataclass(frozen=True, slots=True)
class OfStack:
    stack: str


@router.action("remove_stack", STAFF)
async def remove_stack(chat: Chat, request: OfStack) -> Nothing:
    await chat.lms.remove_stack(chat.request_id, request.stack)
    return Nothing()
