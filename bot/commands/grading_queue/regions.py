"""The page reads and marks where all papers have the name and the answer to each question."""

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import Annotated

from bot.arguments import item_id
from bot.chat import Chat
from bot.client import Assignment, MarkPlace, NewRegion, Regions
from bot.commands.grading_queue import router
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from bot.core.messages import Button
from bot.replies import button


@dataclass(frozen=True, slots=True)
class Region:
    """The units are those of MarkPlace."""

    page: int
    x: int
    y: int
    width: int
    height: int

    @classmethod
    def of(cls, place: MarkPlace | None) -> Region | None:
        return cls(place.page, place.x, place.y, place.width, place.height) if place else None


@dataclass(frozen=True, slots=True)
class QuestionRegion:
    criterion: str
    region: Region | None


@dataclass(frozen=True, slots=True)
class MarkedRegions:
    name_field: Region | None
    name_on_every_page: bool
    questions: Sequence[QuestionRegion]
    add_questions: Button | None


@dataclass(frozen=True, slots=True)
class WhichRegions:
    assignment: Annotated[str, item_id("A")]


@dataclass(frozen=True, slots=True)
class SetRegion(WhichRegions):
    criterion: str
    """It is empty for the name field."""
    region: Region | None
    on_every_page: bool = False


@router.query("regions", STAFF)
async def read_regions(chat: Chat, request: WhichRegions) -> MarkedRegions:
    return await _marked(chat, request.assignment, await chat.lms.get(Regions, request.assignment))


@router.action("set_region", STAFF)
async def set_region(chat: Chat, request: SetRegion) -> MarkedRegions:
    place = MarkPlace(**asdict(request.region)) if request.region else None
    receipt = await chat.lms.post(
        chat.request_id,
        NewRegion(
            assignment_id=request.assignment,
            criterion=request.criterion,
            place=place,
            on_every_page=request.on_every_page,
        ),
    )
    return await _marked(chat, request.assignment, receipt.item)


async def _marked(chat: Chat, assignment_id: str, regions: Regions) -> MarkedRegions:
    places = {each.criterion: each.place for each in regions.answers}
    rubric = (await chat.lms.get(Assignment, assignment_id)).rules.rubric
    questions = [QuestionRegion(line.criterion, Region.of(places.get(line.criterion))) for line in rubric]
    add = None if rubric else button(_("Add the questions"), "changeassignment", assignment_id, "rubric")
    return MarkedRegions(Region.of(regions.name_field), regions.name_on_every_page, questions, add)
