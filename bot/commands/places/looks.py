"""Notes that a student has opened a place, which a query cannot do."""

from dataclasses import dataclass

from bot.arguments import is_item_id
from bot.client import Grade, NewReading
from bot.commands.grading.grades import counting_grades
from bot.commands.overview.source import ITEM_ARGS
from bot.commands.places import router
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import STUDENTS
from bot.core.errors import unless_failed
from bot.core.turn.conversation import ChatConversation


@dataclass(frozen=True, slots=True)
class Look:
    place: str
    item: str = ""


@router.action("note_look", STUDENTS)
async def note_look(chat: ChatConversation, request: Look) -> Nothing:
    """The item is no longer new, a material counts as read, and a question to the tutor can refer to it.
    Errors are ignored, because the student's messages wait behind this action."""
    place, item = request.place, request.item
    if place in ITEM_ARGS:
        chat.outcome.calls.append((place, {ITEM_ARGS[place]: item}))
    if place == "grades" and item:
        grade = counting_grades(await unless_failed(chat.lms.get_all(Grade, assignment_id=item)) or ()).get(
            item
        )
        chat.opened_id = grade.id if grade else ""
    elif is_item_id(item, "A", "M"):
        chat.opened_id = item
    if is_item_id(item, "M"):
        await unless_failed(chat.lms.post(chat.request_id, NewReading(material_id=item)))
    return Nothing()
