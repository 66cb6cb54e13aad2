"""What a page needs to show a request in the place where it began. DESIGN.md explains tasks."""

from dataclasses import dataclass

from bot.core.chat_state import ChatState, Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg, FilesArg
from bot.core.declarations.inputs import Kind
from bot.core.dispatch import dispatcher
from bot.core.messages import Incoming, Reply
from bot.core.registry import Registry
from bot.core.turn import dialog_steps as steps
from bot.state.history import Json, Message


@dataclass(frozen=True, slots=True)
class Step:
    """One request of a task."""

    task: str
    number: int
    """Larger than that of the task's earlier steps."""
    command: Command | None
    cancels: bool

    def stamp(self, reply: Reply | None = None) -> Json:
        """Returns Message.task for a reply, or for the user's own message."""
        return {
            "id": self.task,
            "step": self.number,
            "title": self.command.page_title if self.command and reply else "",
            "isCancelled": bool(self.cancels and reply and not reply.buttons),
        }


def step_of(registry: Registry, state: ChatState, incoming: Incoming, task: str, number: int) -> Step:
    call = dispatcher.parse_command(incoming.text.strip())
    name = call.name if call else incoming.press.partition(":")[0]
    cancels = name == "cancel"
    if cancels or name not in registry.commands:
        name = state.dialog.command if state.dialog else ""
    return Step(task, number, registry.commands.get(name), cancels)


def shows_draft(message: Message) -> bool:
    return any(block["kind"] == "Sheet" for block in message.blocks)


def open_prompt(registry: Registry, state: ChatState, now: float) -> Json | None:
    """Says which message has the open question or card, and which fields answer it."""
    dialog = state.dialog
    last_shown = state.prompts[-1].message if state.prompts else 0
    if dialog is None:
        if not (state.prompts and state.prompts[-1].call):
            return None
        message = _number(state.open_question[-1]) if state.open_question else last_shown
        return {
            "message": message,
            "cancel": "",
            "text": Kind.LINE.value,
            "files": False,
            "adds": False,
            "label": "",
        }
    command = registry.commands.get(dialog.command)
    if command is None or now >= steps.lasts_until(dialog):
        return None
    asked = command.arg(dialog.asking)
    takes_files = asked.takes_content if asked else command.collects
    return {
        "message": _number(dialog.shown.card) or last_shown,
        "cancel": "" if command.collects else f"cancel:{steps.tag(dialog)}",
        "text": _text_field(command, dialog),
        "files": takes_files and steps.files_arg(command) is not None,
        "adds": asked is None or (isinstance(asked, FilesArg) and command.collects),
        "label": str(asked.label or "") if asked and not isinstance(asked, FilesArg) else "",
    }


def _text_field(command: Command, dialog: Dialog) -> str:
    """Returns "line" or "text", or nothing if only buttons and files answer."""
    asked = command.arg(dialog.asking)
    if asked is None and command.takes_amendments:
        return Kind.LINE.value
    if asked is None and command.has_form:
        return ""
    if asked is None or isinstance(asked, FilesArg):
        asked = steps.text_arg(command)
    if asked is None or isinstance(asked, DecidingArg):
        return ""
    return Kind.TEXT.value if asked.kind is Kind.TEXT else Kind.LINE.value


def _number(message: str) -> int:
    return int(message) if message.isdecimal() else 0
