"""Handles answers to the open dialog: typed ones, pressed buttons, and files."""

import re
from dataclasses import replace

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg, SecretArg
from bot.core.declarations.args import Arg
from bot.core.declarations.collecting import DraftCollector
from bot.core.declarations.confirmation import AMEND, AMENDMENTS, AmendableConfirmation
from bot.core.declarations.naming import UnclearName
from bot.core.dialogs import unknown_options
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.drafts import draft_questions, draft_versions
from bot.core.drafts.drafts import Drafts, without_last
from bot.core.errors import LmsError
from bot.core.i18n import N_, _, megabytes
from bot.core.messages import FileRef, file_too_large
from bot.core.parsing import parser
from bot.core.parsing.grader_words import DEDUCTION, is_for_bot
from bot.core.parsing.vocabulary import (
    DONE_WORDS,
    cancels,
    confirms,
    corrects_number,
    is_button_word,
    is_cancel_label,
)
from bot.core.phrases import shorten
from bot.core.previews.effects import STAMP, digest_in
from bot.core.sentences import joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn import form_rows
from bot.core.turn.conversation import ChatConversation

_FILE_WANTED = N_("Please send a file.")
_NO_FEEDBACK = N_("That seems to be meant for me, so I did not use it as feedback. To go back, use /cancel.")
UNREADABLE = N_("I can only read plain text, photos and files.")
OLD_BUTTON = N_("This button no longer works. Use a newer message, or enter the command again.")
_BEFORE_REMARK = re.compile(r"[,;:.!]\s+|\s[-–—]\s|\s(?=(?:because|weil)\b)", re.IGNORECASE)
_VALUE_CHARACTERS_MAX = 60
_DECISIONS = frozenset({"confirm", "anyway", "cancel", "remove"})


def with_sent_files(conversation: ChatConversation, command: Command, dialog: Dialog) -> tuple[Dialog, str]:
    """Adds the files of the message, if the command takes any. Returns also why some were left out."""
    arg, incoming = steps.files_arg(command), conversation.incoming
    if arg is None:
        return dialog, ""
    sent = [replace(parser.safe_file(file), message=incoming.message) for file in incoming.files]
    problems = [_size_problem(conversation, file, arg) for file in sent]
    fitting = [file for file, problem in zip(sent, problems, strict=True) if not problem]
    dialog, surplus = steps.add_files(dialog, arg, fitting)
    return dialog, "\n".join(filter(None, [*problems, surplus]))


def _is_ready_for_card(command: Command, dialog: Dialog) -> bool:
    """Whether one message has brought a text with files, a sentence its files, or all but a text that the
    card takes."""
    if command.collects or not command.always_confirms:
        return False
    if (text := steps.text_arg(command)) is None:
        files = steps.files_arg(command)
        return bool(dialog.intent and dialog.files and files and files.unasked)
    is_complete = all(arg.name in dialog.words for arg in command.args if arg.required)
    is_whole_sentence = bool(dialog.intent) and is_complete and text is command.text_on_card
    return is_whole_sentence or (bool(dialog.files) and text.name in dialog.words)


def _leaves(command: Command, dialog: Dialog, asked: Arg, line: str) -> bool:
    """ "Cancel" is an answer only where a typed command asks for free text, and not for teams or groups."""
    answered = asked
    if isinstance(asked, FilesArg):
        answered = steps.text_arg(command) or steps.message_arg(command) or asked
    has_form = answered.meaning or answered.declared_input.meaning or answered.people or answered.parts
    is_free_text = not (has_form or dialog.intent)
    return is_cancel_label(line) and not (is_free_text or isinstance(asked, SecretArg) or command.collects)


class AnswerHandler:
    def __init__(self, conversation: ChatConversation, runner: DialogRunner, secrets: dict[str, str]) -> None:
        self._commands = conversation.registry.commands
        self._conversation = conversation
        self._incoming = conversation.incoming
        self._runner = runner
        self._secrets = secrets

    async def handle(self, dialog: Dialog, line: str) -> None:
        command = self._commands[dialog.command]
        files_before = dialog.files
        dialog, error = await self.add_files(command, dialog, bool(line))
        asked = command.arg(dialog.asking)
        is_left = asked and not self._incoming.files and _leaves(command, dialog, asked, line)
        if is_left or (dialog.doubtful and cancels(line)):
            await self._runner.cancel(dialog)
        elif dialog.doubtful:
            # "Yes" could mean either.
            await self._runner.advance(
                dialog, error or (_("Please choose one of the options first.") if line else "")
            )
        elif self._incoming.unreadable:
            await self._runner.advance(dialog, UNREADABLE, asked)
        elif line and not error and await self._runner.checks.repeats_item(dialog, line):
            await self._runner.advance(dialog)
        elif asked and command.grades and asked.takes_content and self._is_order(line):
            await self._runner.advance(dialog, _NO_FEEDBACK, asked)
        elif asked is None and not self._incoming.files:
            await self._answer_card(command, dialog, line)
        elif error and dialog.files == files_before:
            # The caption is sent again with other files.
            await self._runner.advance(dialog, error)
        elif (
            asked is None
            or isinstance(asked, FilesArg)
            or (line and self._incoming.files and not asked.takes(line))
        ):
            await self._answer_files(command, dialog, line, error)
        elif error or not line:
            await self._runner.advance(dialog, error)
        elif cancels(line) and (asked.people or not (isinstance(asked, SecretArg) or asked.takes(line))):
            await self._runner.cancel(dialog)
        elif confirms(line, command) and (suggested := steps.suggestion_for(dialog, asked)):
            await self._runner.answer(dialog, asked, suggested)
        else:
            await self._runner.answer(dialog, asked, line)

    def _is_order(self, line: str) -> bool:
        return is_for_bot(line) and not (is_button_word(line) or self._incoming.files)

    async def takes_with_remark(self, dialog: Dialog, asked: Arg, line: str) -> bool:
        """Whether the line was handled as points or a date, followed by the command's text: "12, well done".
        A card shows both before anything is saved."""
        text = steps.text_arg(self._commands[dialog.command])
        if text is None or asked.goes_on is None or corrects_number(line):
            return False
        for cut in reversed([*_BEFORE_REMARK.finditer(line, endpos=_VALUE_CHARACTERS_MAX)]):
            value, remark = line[: cut.start()].strip(), line[cut.end() :].strip()
            if not (remark and await self._runner.checks.accepts(dialog, asked, value)):
                continue
            first, *others = remark.split()[:2]
            # "Friday, at 5" and "12, or 13" have a further part of the value.
            has_number = re.search(r"\d", " ".join([first, *others])) and not DEDUCTION.match(remark)
            if asked.goes_on(value, first) or has_number:
                return False
            try:
                longer = steps.append_paragraph(dialog, text, remark, self._incoming.message)
            except BadValue:
                return False
            await self._runner.answer(replace(longer, intent=dialog.intent or steps.INSTEAD), asked, value)
            return True
        return False

    async def amends(self, dialog: Dialog, line: str) -> bool:
        """Whether the line was handled as a change of the open card."""
        command = self._commands[dialog.command]
        if command.collector and not (dialog.doubtful or self._incoming.files or self._incoming.forwarded):
            return await self._arranges(command.collector, dialog, line)
        is_at_card = not (dialog.asking or dialog.doubtful or self._incoming.files)
        if not (is_at_card and isinstance(command.confirm, AmendableConfirmation)):
            return False
        try:
            amendments = command.confirm.amend(steps.values(command, dialog, self._secrets), line)
        except BadValue as bad:
            if self._incoming.press:  # its card loses the buttons
                await self._runner.show_again(dialog, str(bad))
            else:
                await self._runner.refuse(str(bad))
            return True
        if amendments is not None:
            # A new request, so that the button of the earlier card does not confirm this one.
            words = {**dialog.words, AMENDMENTS: amendments}
            await self._runner.advance(replace(steps.new_request(dialog), words=words))
        return amendments is not None

    async def _arranges(self, collector: DraftCollector, draft: Dialog, line: str) -> bool:
        try:
            changed = await collector.arrange(self._conversation, draft, line)
        except (BadValue, LmsError) as error:
            await self._runner.advance(draft, error.message if isinstance(error, LmsError) else str(error))
            return True
        if changed and not self._incoming.press and draft_versions.precedes_reopening(self._incoming, draft):
            await self._runner.show_other_version(draft)  # its number may mean another file now
        elif changed:
            await self._runner.advance(changed)
        return changed is not None

    async def fill(self, command: Command, dialog: Dialog, words: dict[str, str]) -> None:
        """Use the words and files that came with the command, and ask again for invalid ones."""
        errors: list[tuple[str, Arg | None]] = []
        given = []
        for arg in command.args:
            if arg.name in words:
                try:
                    words[arg.name] = form_rows.as_typed(arg, words[arg.name])
                    word = steps.without_formatting(arg, words[arg.name], self._incoming)
                    word = steps.with_indentation(command, arg, word, self._incoming)
                    word = await self._conversation.with_ids(command, arg, word)
                    dialog = steps.fill(dialog, arg, word, self._secrets, self._incoming.message)
                    given.append(arg)
                except UnclearName as unclear:
                    dialog = steps.with_name_question(dialog, arg, unclear.question)
                    self._runner.forms.reject(arg, words[arg.name], unclear.question.text)
                except BadValue as bad:
                    self._runner.forms.reject(arg, words[arg.name], str(bad))
                    errors.append((str(bad), None if isinstance(arg, SecretArg) else arg))
        for why, arg in await self._runner.forms.reject_outdated(command, dialog, words):
            dialog, given = steps.without_rejected(dialog, arg), [each for each in given if each is not arg]
            errors.append((why, arg))
        dialog, file_error = await self.add_files(command, dialog, bool(words))
        if file_error:
            errors.append((file_error, None))
            self._runner.forms.reject(steps.files_arg(command), None, file_error)
        elif (form := self._incoming.form) and (files := steps.files_arg(command)):
            only_names_item = command.present and not (form.present or files.unasked)
            dialog = replace(dialog, files_done=bool(dialog.files) or not (files.required or only_names_item))
        elif _is_ready_for_card(command, dialog):
            dialog = replace(dialog, files_done=True)  # the card takes more files
        error = "\n".join(dict.fromkeys(why for why, _arg in errors))
        again = errors[0][1] if errors else None
        text = next((dialog.words.get(arg.name) for arg in command.args if arg.rest), None)
        if again is not None and not (again.named or again.rest) and text:
            # The invalid word may have been the first one of the text.
            error += "\n" + _("Without it, your text is “{text}”.", text=shorten(text))
        await self._runner.advance(dialog, error, again, given)

    async def press(self, dialog: Dialog, kind: str, rest: str) -> None:
        """`rest` is the data of the button after its kind and tag."""
        if kind in _DECISIONS and dialog.origin and draft_versions.is_outdated(f":{rest}", dialog):
            await self._runner.show_other_version(dialog)
        elif kind == "cancel" and rest.startswith(draft_versions.DISCARD):
            await self._runner.discard(dialog)
        elif kind == "cancel":
            await self._runner.cancel(dialog)
        elif kind == "pick" and dialog.doubtful:
            await self._answer_about_options(dialog, rest)
        elif kind == "pick" and draft_questions.is_answer(rest):
            await self._runner.advance(draft_questions.answered(Drafts(self._conversation), dialog, rest))
        elif kind == "pick":
            place, _colon, value = STAMP.sub("", rest).partition(":")
            await self.pick(dialog, place, value)
        elif kind == "done":
            await self.files_done(dialog)
        elif kind == "remove":
            what = rest.partition(":")[0]
            await self._runner.advance(without_last(self._commands[dialog.command], dialog, what))
        elif kind == AMEND:
            if not await self.amends(dialog, rest):
                await self._runner.refuse_press(OLD_BUTTON)
        elif dialog.asking or dialog.doubtful:
            # Something was added after the card was shown: there will be a new card.
            await self._runner.refuse_press(OLD_BUTTON)
        else:
            # The press can be on an earlier version of the card.
            await self._runner.advance(replace(dialog, confirmed=True, effects=digest_in(f":{rest}")))

    async def files_done(self, dialog: Dialog) -> None:
        arg = steps.files_arg(self._commands[dialog.command])
        if arg is not None and arg.required and not dialog.files:
            await self._runner.advance(dialog, _FILE_WANTED, arg)
        else:
            if dialog.origin:
                dialog = await Drafts(self._conversation).hide(dialog)
            await self._runner.advance(replace(dialog, files_done=True))

    async def pick(self, dialog: Dialog, place: str, value: str) -> None:
        """`place` is the argument's index."""
        args = self._commands[dialog.command].args
        arg = next((arg for index, arg in enumerate(args) if str(index) == place), None)
        if arg is None or (isinstance(arg, SecretArg) and arg.choices is None) or arg.name != dialog.asking:
            await self._runner.refuse_press(OLD_BUTTON)
        else:
            suggested = steps.suggestion_for(dialog, arg) if value == steps.AS_SUGGESTED else ""
            await self._runner.answer(dialog, arg, suggested or value)

    async def add_files(self, command: Command, dialog: Dialog, has_words: bool) -> tuple[Dialog, str]:
        """Adds the files of the message to the dialog. Returns also why some were left out.

        A command without files continues if it has a required text, and `has_words`: the files are ignored
        then.
        """
        if steps.files_arg(command) is not None:
            return with_sent_files(self._conversation, command, dialog)
        if not self._incoming.files:
            return dialog, ""
        error = _("/{command} takes no files, so I ignored yours.", command=command.name)
        if has_words and any(arg.rest and arg.required for arg in command.args):
            await self._runner.send(error)
            return dialog, ""
        return dialog, error

    async def add_paragraph(self, dialog: Dialog, text: Arg, line: str, error: str = "") -> None:
        command = self._commands[dialog.command]
        line = steps.with_indentation(command, text, line, self._incoming)
        try:
            longer = steps.append_paragraph(dialog, text, line, self._incoming.message)
        except BadValue as bad:
            not_added = _("I did not add that to your text.")
            error = joined((error, joined((not_added, bad), " ")), "\n")
            await self._runner.advance(dialog, error, steps.files_arg(command))
        else:
            await self._runner.advance(longer, error, given=(text,))

    async def _answer_files(self, command: Command, dialog: Dialog, line: str, error: str) -> None:
        """While the bot collects files, lines are added to the text that comes with them."""
        text = steps.text_arg(command) or steps.message_arg(command)
        done = line.lower() in DONE_WORDS
        if done and not error:
            await self.files_done(dialog)
        elif cancels(line) and not self._incoming.files and (command.collects or text is None):
            await self._runner.cancel(dialog)
        elif line and not done and text is not None and text.people and text.name not in dialog.words:
            await self._runner.answer(dialog, text, line)  # it looks the names up
        elif line and not done and text is not None:
            await self.add_paragraph(dialog, text, line, error)
        elif line and not self._incoming.files:
            await self._runner.advance(dialog, _FILE_WANTED, steps.files_arg(command))
        else:
            await self._runner.advance(dialog, error)

    async def _answer_about_options(self, dialog: Dialog, answer: str) -> None:
        command = self._commands[dialog.command]
        if answer == unknown_options.KEEP:
            await self._runner.advance(replace(dialog, doubtful=()))
        elif answer == unknown_options.LEAVE_OUT:
            await self.fill(command, *unknown_options.left_out(command, dialog))
        else:
            await self._runner.refuse_press(OLD_BUTTON)

    async def _answer_card(self, command: Command, dialog: Dialog, line: str) -> None:
        is_decision = confirms(line, command) or cancels(line)
        if is_decision and draft_versions.precedes_reopening(self._incoming, dialog):
            await self._runner.show_other_version(dialog)
        elif confirms(line, command):
            await self._runner.advance(replace(dialog, confirmed=True))
        elif cancels(line):
            await self._runner.cancel(dialog)
        elif command.collects:
            await self._answer_files(command, dialog, line, "")
        else:
            await self._runner.show_again(dialog, _("Please confirm or cancel first."))


def _size_problem(chat: ChatConversation, file: FileRef, arg: FilesArg) -> str:
    """Returns why a file of this message is too large, if it is."""
    of_course = None if arg.unpacked else chat.file_bytes_max
    of_service = chat.adapter.capabilities.download_bytes_max
    if of_service and file.size > of_service and not (of_course and of_course <= of_service):
        why = file_too_large(file.name, of_service)
        url = chat.registry.services.web_url if chat.registry.services else ""
        if not url:
            return why
        if of_course and file.size > of_course:
            size = megabytes(of_course)
            return f"{why} " + _("In the browser it is {size}: {url}", size=size, url=url)
        return f"{why} " + _("Send it in the browser: {url}", url=url)
    return file_too_large(file.name, of_course) if of_course and file.size > of_course else ""
