"""How a script's lines and files without a command are read."""

from collections.abc import Sequence

from bot.chat import Chat
from bot.commands.for_scripts import scripts
from bot.core.chat_state import OUT_OF_SIGHT, Dialog
from bot.core.declarations.roles import STUDENTS
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dispatch.guesses import as_post_with_files, is_for_tutor, question_about_files
from bot.core.dispatch.plain_messages import (
    after_interpreted_answer,
    may_be_no_answer,
    may_correct_card,
    wants_files,
)
from bot.core.messages import Button
from bot.core.turn.conversation import ChatConversation
from bot.understanding.reported_speech import says_to_tell, with_own_words
from bot.understanding.stored_grades import stored_points


@scripts.instead_of(stored_points)
async def _ask_for_the_points(chat: Chat, work: str) -> str:
    """After "two more points", a script answers the question for the new grade."""
    return ""


@scripts.instead_of(with_own_words)
def _take_the_text_as_it_is(chat: Chat, reading: Reading, message: str) -> Reading:
    """A script's next line confirms the card."""
    return reading


@scripts.instead_of(says_to_tell)
def _keep_the_second_request(chat: Chat, text: str) -> bool:
    """A script's next line is the text of its message."""
    return False


@scripts.instead_of(may_correct_card)
def _typed_command_takes_answers_literally(chat: ChatConversation, dialog: Dialog, line: str) -> bool:
    return bool(dialog.intent) and may_correct_card.for_people(chat, dialog, line)


@scripts.instead_of(may_be_no_answer)
def _late_question_may_be_for_tutor(
    chat: ChatConversation, dialog: Dialog, line: str, reading: Reading
) -> bool:
    """A script's dialog outlasts other commands, and no message box names it."""
    command = chat.registry.commands[dialog.command]
    has_moved_on = dialog.shown.below >= OUT_OF_SIGHT
    is_question = reading.sense is Sense.QUESTION and chat.incoming.ends_with_question_mark
    is_request = command.roles == STUDENTS and not (command.begun_by_question or command.confirm)
    return (has_moved_on and is_question and is_request) or may_be_no_answer.for_people(
        chat, dialog, line, reading
    )


@scripts.instead_of(after_interpreted_answer)
def _no_card_for_interpreted_answer(chat: ChatConversation, dialog: Dialog) -> Dialog:
    return dialog


@scripts.instead_of(is_for_tutor)
def _question_is_never_a_reply(chat: ChatConversation, line: str) -> bool:
    """A line with a question mark is for the tutor even right below an instructor's answer."""
    return chat.incoming.ends_with_question_mark or is_for_tutor.for_people(chat, line)


@scripts.instead_of(wants_files)
def _caption_starts_only_commands_that_ask_for_files(chat: ChatConversation, reading: Reading) -> bool:
    return False


@scripts.instead_of(as_post_with_files)
def _no_button_to_post(chat: ChatConversation, text: str) -> list[Reading]:
    return []


@scripts.instead_of(question_about_files)
def _offer_every_command(
    chat: ChatConversation, buttons: Sequence[Button], fitting: Sequence[Button]
) -> tuple[str, Sequence[Button]]:
    return question_about_files.for_people(chat, buttons, fitting=buttons)
