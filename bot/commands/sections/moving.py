"""/move: puts students into a section, after a card that names them."""

from bot import arguments
from bot.arguments.people import named_users
from bot.arguments.sections import find_section, handle, listed, sections_called
from bot.arguments.student_lists import STUDENT_LIST, names_of
from bot.chat import Chat
from bot.client import NewSections, Section
from bot.commands.sections import router
from bot.commands.sections.move_sentences import with_implied_moves
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Choice
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import button, card, saved_card
from bot.replies.student_actions import name_lines, name_or_count
from protos.limits import SECTION_CHARACTERS_MAX


class MoveArgs(Prepared):
    students: list[str]
    section: str


class _AnySection(TextArg):
    @property
    def kind(self) -> Kind:
        """The choices are only suggestions, so the field also takes a new name."""
        return Kind.LINE


async def _sections_as_choices(chat: Chat, values: object) -> list[Choice]:
    return [Choice(section.id, section.id) for section in await chat.lms.get_all(Section)]


async def preview_move(chat: Chat, values: MoveArgs) -> Card:
    names = await names_of(chat, values["students"])
    existing = [section.id for section in await chat.lms.get_all(Section)]
    section, notes = values["section"], []
    if sections_called(section, existing):
        with arguments.blaming("section"):
            section = find_section(section, existing)
    else:
        notes.append(_("This creates the section."))
    users = await named_users(chat.lms, names)
    if left := {name for user in users.values() for name in user.sections} - {section}:
        notes.append(_("They leave {sections}.", sections=listed(sorted(left))))
    question = _("Move {students} to {section}?", students=name_or_count(names), section=section)
    return Card(card(question, *name_lines(names), *notes), section, only_repeats_input=True)


@router.command(
    "move",
    N_("move students to a section"),
    "/move ada,linus Lab A",
    INSTRUCTORS | ADMINISTRATORS,
    STUDENT_LIST,
    _AnySection(
        "section",
        N_("Which section?"),
        arguments.bounded(SECTION_CHARACTERS_MAX),
        label=N_("Section"),
        hint=N_("A new name creates a section."),
        choices=_sections_as_choices,
        input=Input(Kind.LINE, meaning=Meaning(Sort.SECTION)),
    ),
    confirm=Confirmation(preview_move),
    sentence_tags=with_implied_moves,
    submit_label=N_("Move"),
    title=N_("Move to a section"),
)
async def move(chat: Chat, values: MoveArgs) -> Reply:
    names, section = await names_of(chat, values["students"]), values[PREPARED]
    receipt = await chat.lms.post(
        chat.request_id, NewSections(usernames=values["students"], sections=[section])
    )
    return saved_card(
        receipt,
        _("Moved {students} to {section}", students=name_or_count(names), section=section),
        buttons=[button(section, "sections", f"section={handle(section)}")],
    )
