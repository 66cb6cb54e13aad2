"""Shows staff the text and the files that students get, also before they open."""

from collections.abc import Sequence

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, File, Material, Quiz, Scheduled
from bot.content.files.hidden_parts import removed_from_assignment, removed_from_stored
from bot.content.quiz_formats.display import to_answer
from bot.content.quiz_formats.groups import describe_groups
from bot.content.quiz_formats.pictures import numbered_pictures
from bot.content.reading.display import Display, assignment_document, material_document, shown_instructions
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import in_panel
from bot.core.i18n import N_, _
from bot.core.messages import Button, OutgoingFile, Reply
from bot.core.richtext import Text, bold, lines
from bot.replies import SENT_TOGETHER_BYTES_MAX, button, card, download_file, paginate

PREVIEW = arguments.yes_no_option("preview", N_("As students get it? Type yes. Only for instructors."))
_YES = f"{PREVIEW.name}=yes"


def preview_button(command: str, item_id: str) -> Button:
    return button(_("Student view"), command, _YES, item_id)


async def preview_material(chat: Chat, item: Material | Scheduled, page: int | None) -> Reply:
    """The file comes with the first page. Raises BadValue for an announcement."""
    command, material = ("materials", item) if isinstance(item, Material) else ("scheduled", item.material)
    if material is None or material.file is None:
        raise BadValue(_("Only materials and assignments have a student view."))
    item_id, title, file = item.id, material.title, material.file
    (copy,) = await _copies(chat, item_id, [file])
    display = Display(chat, item)
    shown = paginate(await display.pages() or [[]], page, command, _YES, item_id, size=1)
    text = await display.show(shown.items[0])
    return card(
        _headline(item_id, title),
        *([] if page else await removed_from_stored(chat, item_id, file)),
        in_panel(*text.lines, *shown.place),
        buttons=[*text.links, button(phrases.open_item(item_id), command, item_id)],
        pager=shown.pager,
        files=[*text.pictures, *([] if page else [copy])],
        document=material_document(item, student_view=True),
    )


async def preview_assignment(chat: Chat, assignment: Assignment, page: int | None) -> Reply:
    """Files that are too large together have a page each."""
    files, instructions = assignment.rules.files, await shown_instructions(chat, assignment)
    fit_together = sum(file.size for file in files) <= SENT_TOGETHER_BYTES_MAX
    groups = [files] if fit_together else [(file,) for file in files]
    shown = paginate(groups, page, "assignments", _YES, assignment.id, size=1)
    questions = await _questions(chat, assignment)
    pictured = (await chat.lms.get(Quiz, assignment.id)).questions if questions and not page else ()
    return card(
        _headline(assignment.id, assignment.title),
        *await removed_from_assignment(chat, assignment),
        in_panel(*instructions.lines),
        *questions,
        *([] if questions or instructions.lines else [_("No instructions.")]),
        *shown.place,
        buttons=[button(phrases.open_item(assignment.id), "assignments", assignment.id)],
        pager=shown.pager,
        files=[
            *instructions.pictures,
            *numbered_pictures(chat.lms, assignment.id, pictured, inline=chat.has_history),
            *await _copies(chat, assignment.id, shown.items[0]),
        ],
        document=assignment_document(assignment, student_view=True),
    )


async def _questions(chat: Chat, assignment: Assignment) -> list[Text]:
    if not assignment.questions:
        return []
    quiz = await chat.lms.get(Quiz, assignment.id)
    questions, shown = quiz.questions, [lines(each) for each in describe_groups(quiz.groups, quiz.questions)]
    for number, question in enumerate(questions, start=1):
        label = _("Question {number} of {count}", number=number, count=len(questions))
        label += f" ({question.group})" if question.group else ""
        shown.append(lines("", bold(label), to_answer(question, questions)))
    return shown


def _headline(item_id: str, title: str) -> str:
    return _("Student view of {item}", item=phrases.item_label(item_id, title))


async def _copies(chat: Chat, item_id: str, files: Sequence[File]) -> list[OutgoingFile]:
    return [await download_file(chat, item_id, file, as_student=True) for file in files]
