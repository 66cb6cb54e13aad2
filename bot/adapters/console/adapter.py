"""The adapter between the console's lines and the core. Each name that is used with `:as` has its own
chat."""

import asyncio
import os
import re
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace
from itertools import dropwhile
from pathlib import Path

from bot.adapters import local
from bot.adapters.console.input import (
    DIRECTIVES,
    EndOfInput,
    LineSource,
    complete_directive,
    file_line,
    paths_of_files,
)
from bot.adapters.console.output import (
    PrintedReply,
    Printer,
    SavedFile,
    beginning,
    button_rows,
    render,
)
from bot.adapters.transcript import Action, Line, Press, ReplyTo, SendFiles, parse_action
from bot.core.context import PROGRESS_LINE, using
from bot.core.dispatch.completion import Suggestion
from bot.core.errors import LmsError
from bot.core.i18n import _, set_language, using_language
from bot.core.messages import (
    Awaited,
    ChatGone,
    FileUnavailable,
    Frontend,
    Handler,
    Incoming,
    OutgoingFile,
    Reply,
    StreamedReply,
)
from bot.core.richtext import Text

Completions = Callable[[str, str], Awaitable[Sequence[Suggestion]]]
"""Returns the completions of a line in a chat."""
Languages = Callable[[str], Sequence[str]]
"""Returns the languages of a chat, the preferred one first; they may be empty."""

_DIRECTIVE = re.compile(r":[a-z]+(\s|$)")
_NAME = re.compile(r"[\w.-]{1,32}")


async def no_completions(chat: str, line: str) -> Sequence[Suggestion]:
    return ()


@dataclass(eq=False, repr=False)
class ConsoleAdapter(local.LocalAdapter):
    """`strict` ends `run` at the first error. `opening` is the first message at a prompt; it may be empty,
    and None sends nothing. `language` is that of the terminal."""

    name = "console"

    chat: str
    lines: LineSource
    printer: Printer
    downloads: Path
    strict: bool = False
    opening: str | None = None
    completions: Completions = no_completions
    language: str = ""
    languages: Languages = lambda chat: ()
    at_terminal: bool = False
    clock: Callable[[], float] = time.time

    def __post_init__(self) -> None:
        super().__init__()
        self.on_saved: Callable[[str, Path], None] = lambda chat, path: None
        """Called with a chat and the file that was saved for it."""
        self._offered = ""
        """The path that the user typed, while the prompt offers to send the file."""
        self._asked_secret: dict[str, Reply] = {}
        """The question for a password that each chat has to answer next."""
        self._asked_for_files: dict[str, bool] = {}
        """Whether the last reply in each chat asks for files."""
        self._with_buttons: dict[str, Reply] = {}
        """The reply in each chat whose buttons the numbers mean."""
        self._has_explained_press = False
        self.refused = False
        """Whether there was an error."""

    async def run(self, handle: Handler) -> None:
        """Returns at the end of the input, or when the output is closed."""
        if self.opening is not None and self.lines.interactive:
            self._use_language()
            self._remark(
                _(
                    "Type a number to press that button, or a path to send that file.\n"
                    ":help lists more, and Ctrl-D ends the console."
                )
            )
            await self._handle(handle, replace(self._incoming(), text=self.opening))
        while not (self.printer.output.gone or (self.strict and self.refused)):
            self._use_language()
            question = self._asked_secret.pop(self.chat, None)
            offered, self._offered = self._offered, ""
            draft = file_line(paths_of_files(offered))
            try:
                line = await self.lines.read(self.chat, question is not None, self._suggestions, draft)
                incoming = (
                    self._parse(line, offered) if question is None else self._parse_answer(line, question)
                )
            except EndOfInput, ChatGone:
                return
            if incoming is not None and not (self.strict and self.refused):
                await self._handle(handle, replace(incoming, typed_ahead=self.lines.typed_ahead))

    def _use_language(self) -> None:
        """Sets the language of the console's own messages."""
        set_language(*self.languages(self.chat), self.language)

    async def _handle(self, handle: Handler, incoming: Incoming) -> None:
        try:
            with using(PROGRESS_LINE, local.show_in_terminal):
                await handle(incoming)
        except asyncio.CancelledError:
            if self.lines.interactive:
                self._remark(
                    _("Stopped. Your last command may have been executed: please check before you repeat it.")
                )
            raise

    # --- input ---

    def _parse(self, line: str, offered: str = "") -> Incoming | None:
        """Returns the line as a message, or None if it is a command of the console itself. Raises EndOfInput,
        ChatGone."""
        if not line.strip():
            return None
        word, _space, rest = line.strip().partition(" ")
        parsed = parse_action(line.strip())
        match parsed:
            case Line() if word == ":as" and _NAME.fullmatch(rest.strip()):
                self.chat = rest.strip()
                self._remark(_("This is {name}'s chat now. Each chat has its own /login.", name=self.chat))
            case Line() if word == ":more" and self.chat in self._with_buttons:
                self._remark("\n".join(button_rows(self._with_buttons[self.chat])))
            case Line() if word == ":quit":
                raise EndOfInput
            case Line() if word == ":help":
                self._remark("\n".join(f"{name:7} {meaning}" for name, meaning in DIRECTIVES))
            case Line() if _DIRECTIVE.match(line.strip()):
                self._refuse(
                    _("Unknown or incomplete: {word}. :help lists the commands of the console.", word=word)
                )
            case Line():
                return self._typed(line, offered)
            case _:
                return self._with_content(self._incoming(), parsed)
        return None

    def _typed(self, line: str, offered: str) -> Incoming | None:
        """At a prompt, a number presses a button, and a path offers to send the file; the `offered` path
        again is a text. A requested file is sent at once. A pipe sends every line as it is."""
        if self.lines.interactive:
            button = self._messages[self.chat].chosen(line)
            if button is not None:
                return replace(self._incoming(), press=button.data)
            paths = paths_of_files(line) if line != offered else []
            if paths and self.at_terminal and self._asked_for_files.get(self.chat):
                return self._with_content(self._incoming(), parse_action(file_line(paths).strip()))
            if paths:
                self._offered = line
                self._remark(
                    _(
                        "Press Enter to send {names}. You can add a command or a text, or clear the line "
                        "with Ctrl-C.",
                        names=", ".join(Path(path).name for path in paths),
                    )
                )
                return None
        # Not stripped: the core does that.
        return self._with_content(self._incoming(), Line(line))

    def _parse_answer(self, line: str, question: Reply) -> Incoming | None:
        """Parses the answer to a question for a password, which may start with a colon.

        Every line is a password, except `:press` if the question has buttons, and `:help` and `:quit`.
        """
        presses = bool(question.buttons) and isinstance(parse_action(line.strip()), Press)
        if not presses and line.strip() not in {":help", ":quit"}:
            return replace(self._incoming(), text=line)
        incoming = self._parse(line)
        if incoming is None:
            self._asked_secret[self.chat] = question
        return incoming

    def _with_content(self, incoming: Incoming, parsed: Action) -> Incoming | None:
        """Adds the action to the message. Returns None after an error, which the user has seen."""
        messages = self._messages[self.chat]
        match parsed:
            case Line():
                return replace(incoming, text=parsed.text, message=incoming.request_id)
            case Press():
                try:
                    button = messages.button(parsed, for_script=incoming.cannot_be_asked)
                    return replace(incoming, press=button.data)
                except local.NotPressed as error:
                    self._refuse(str(error))
            case SendFiles():
                return self._with_files(incoming, parsed)
            case ReplyTo():
                found = messages.replied_to(parsed)
                if found is not None:
                    if self.lines.interactive:
                        self._remark(_("(in reply to: {beginning})", beginning=beginning(found[1])))
                    return self._with_content(replace(incoming, reply_to=found[0]), parsed.content)
                if parsed.words:
                    self._refuse(_("No recent message contains “{words}”.", words=parsed.words))
                else:
                    self._refuse(_("There is no message to reply to yet."))
        return None

    def _with_files(self, incoming: Incoming, parsed: SendFiles) -> Incoming | None:
        try:
            # Path.expanduser() raises an error for an unknown user; this one leaves the path unchanged.
            paths = [Path(os.path.expanduser(path)) for path in parsed.paths]  # noqa: PTH111
            files = tuple(map(local.file_ref, paths))
        except FileUnavailable as unavailable:
            self._refuse(str(unavailable))
            return None
        return replace(incoming, text=parsed.caption, files=files, message=incoming.request_id)

    def _incoming(self) -> Incoming:
        frontend = Frontend.TERMINAL if self.at_terminal else Frontend.SCRIPT
        return Incoming(
            self.name,
            self.chat,
            self._new_id(),
            language=self.language,
            frontend=frontend,
            sent_at=self.clock(),
        )

    async def _suggestions(self, line: str) -> Sequence[Suggestion]:
        if line.startswith(":"):
            return await complete_directive(line, self._messages[self.chat].labels())
        return await self.completions(self.chat, line)

    # --- output ---

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        return await self._print(chat, reply, reply.text)

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        """Prints the new text, since the old one cannot be changed."""
        return await self._print(chat, reply, reply.brief or reply.text)

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        """At a prompt the text appears as it is written; a pipe gets the final reply."""
        printed = ""
        async for piece in reply.pieces:
            if self.lines.interactive and chat == self.chat:
                printed = self._print_change(printed, piece)
        final = reply.final
        if not printed:
            return await self._print(chat, final, final.text)
        self._print_change(printed, final.text)
        return await self._print(chat, final, Text())

    def _print_change(self, printed: str, text: Text) -> str:
        """Print what follows `printed` in `text`, or all lines from the first one that is new.

        Returns the text that is on the screen now."""
        words = render(text, styled=False)
        if words.startswith(printed):
            self.printer.stream(words[len(printed) :])
            return words
        on_screen = printed.split("\n")
        changed = list(dropwhile(lambda line: line in on_screen, words.split("\n")))
        if not changed:
            return printed
        self.printer.stream("\n" + "\n".join(changed))
        return words

    async def _print(self, chat: str, reply: Reply, text: Text) -> tuple[str, ...]:
        """`text` is the part of the reply's text that was not printed yet."""
        self.refused = self.refused or reply.refused
        message = self._new_id()
        self._messages[chat].add(message, reply)
        self._asked_for_files[chat] = reply.awaits is Awaited.FILES
        if reply.awaits is Awaited.SECRET:
            self._asked_secret[chat] = reply
        files = tuple([await self._save(chat, file) for file in reply.files])
        printed = PrintedReply(chat, message, replace(reply, text=text), files, other_chat=chat != self.chat)
        self.printer.reply(replace(printed, is_whole=not self.lines.interactive))
        if numbered := local.numbered_buttons(reply):
            self._with_buttons[chat] = reply
        labels = [button.label for row in reply.buttons for button in row if button not in numbered]
        if chat == self.chat and labels:
            self._explain_press(labels[0])
        return (message,)

    def _explain_press(self, label: str) -> None:
        """Undo and the buttons of a notification have no numbers. A person is told once how to press them."""
        if self.lines.interactive and not self._has_explained_press:
            self._has_explained_press = True
            with using_language(*self.languages(self.chat), self.language):
                self._remark(_("Press a button without a number like this: {line}", line=f":press {label}"))

    async def _save(self, chat: str, file: OutgoingFile) -> SavedFile:
        try:
            path = await local.save_file(self.downloads, file.name, local.with_progress(file))
        except OSError as error:
            return SavedFile(file, None, error.strerror or type(error).__name__)
        except LmsError as error:
            self.refused = True
            return SavedFile(file, None, str(error).rstrip("."))
        self.on_saved(chat, path)
        return SavedFile(file, path)

    def _remark(self, text: str) -> None:
        self.printer.remark(self.chat, text)

    def _refuse(self, text: str) -> None:
        self.refused = True
        self.printer.remark(self.chat, text, refused=True)
