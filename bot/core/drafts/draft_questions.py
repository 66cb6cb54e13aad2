"""Asks whether new work belongs to a draft that the user had left."""

from dataclasses import replace

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.drafts.draft_versions import delete_button, is_outdated, with_version
from bot.core.drafts.drafts import Drafts, item_of, text_of
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.core.phrases import excerpt, file_line, item_label
from bot.core.richtext import Text, bold, lines, quote
from bot.core.turn import dialog_steps as steps
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation

JOIN, DELETE = "join", "delete"
SHOWN_CHARACTERS = 300


def whether_to_join(command: Command, dialog: Dialog, other: Dialog) -> Reply:
    def button(label: str, answer: str) -> tuple[Button]:
        return (with_version(Button(label, f"pick:{steps.tag(dialog)}:{answer}:{steps.tag(other)}"), other),)

    text = lines(
        *_described(command, other),
        bold(_("Does this belong to it?")),
        *_contents(command, dialog),
    )
    discard = delete_button(_("Discard the new part"), dialog)
    return Reply(
        text, (button(_("Add to the draft"), JOIN), button(_("Replace the draft"), DELETE), (discard,))
    )


def is_answer(data: str) -> bool:
    """`data` is that of a button, after its kind and tag."""
    return data.partition(":")[0] in {JOIN, DELETE}


def answered(drafts: Drafts, dialog: Dialog, data: str) -> Dialog:
    """If the other draft has changed since the question, it is not deleted, and the question comes again."""
    answer, tag, *_version = *data.split(":"), ""
    if (other := drafts.find(tag)) and answer == DELETE and not is_outdated(data, other):
        drafts.discard(other)
    return replace(dialog, joins=other.origin if other and answer == JOIN else "")


def whether_work(conversation: ChatConversation, line: str, now: float, *others: Button) -> Reply:
    """For a text that may continue the newest draft. `others` offer its other meanings."""
    draft = conversation.drafts[-1]
    command, incoming = conversation.registry.commands[draft.command], conversation.incoming
    work = conversation.new_dialog(command, now, command.name, "/draft")
    work = replace(work, words=item_of(command, draft), joins=draft.origin)
    if text := steps.text_arg(command):
        line = steps.with_indentation(command, text, line, incoming)
        work = steps.with_time(steps.append_paragraph(work, text, line, incoming.message), incoming)
    add = repeatable.button(conversation, _("Add to the draft"), work)
    question = lines(*_described(command, draft), bold(_("Does your message belong to it?")))
    return Reply(question, tuple((each,) for each in (add, *others)))


def _described(command: Command, draft: Dialog) -> list[Text | str]:
    headline = _("You have a draft that is not handed in:")
    for item in item_of(command, draft).values():
        headline = _("You have a draft for {assignment} that is not handed in:", assignment=item_label(item))
    return [headline, *_contents(command, draft)]


def _contents(command: Command, draft: Dialog) -> list[Text | str]:
    words = text_of(command, draft)
    files = [file_line(file.name, file.size) for file in draft.files]
    return [*files, quote(excerpt(words, SHOWN_CHARACTERS))] if words else [*files]
