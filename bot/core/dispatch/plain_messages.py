"""Handles a message that is no command: passes it to the open dialog or quiz, or has its meaning followed.

The first line below a person's answer (LineBelow.INVITED) gets the card of a reply to that thread, and the
tutor is offered as a button. A request is followed as usual, and the reply is
offered.
"""

import asyncio
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import PurePosixPath

from bot.core.bad_values import BadValue
from bot.core.chat_state import NEXT_MESSAGE, OUT_OF_SIGHT, Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg, FilesArg, SecretArg
from bot.core.declarations.args import Arg
from bot.core.declarations.listeners import AnswerListener, MayBeAnswer
from bot.core.declarations.meanings import Sort
from bot.core.declarations.roles import ADMINISTRATORS, STUDENTS
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs.answers import UNREADABLE, AnswerHandler
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dispatch.corrections import CHANGES, Rows, corrected_rows, only_changes
from bot.core.dispatch.guesses import Guesses
from bot.core.dispatch.prompts import DATE_STEP_SECONDS, words_of_call
from bot.core.dispatch.starter import CommandStarter
from bot.core.drafts import draft_questions
from bot.core.drafts.drafts import Drafts
from bot.core.errors import LmsError
from bot.core.i18n import N_, _
from bot.core.memory.last_message import AwaitedFiles
from bot.core.messages import UNDO, FileRef
from bot.core.parsing import parser
from bot.core.parsing.parser import Call
from bot.core.parsing.vocabulary import cancels, confirms, is_button_word, is_short, is_undo_label
from bot.core.sentences import CommandName, joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.passwords import hide_passwords
from bot.core.turn.recent import needs_whole_list, with_whole_list
from documents.language.scripts import word_count

EXPIRED = N_("Your last command has expired. Please start again.")
NO_UNDO = N_(
    "This cannot be undone. To replace a submission, hand in again. For anything else, ask your instructor."
)

SURE = 0.7
"""A reading needs this probability to interrupt a dialog or a quiz."""
VERY_SURE = 0.9
"""A reading needs this probability if the message may be a part of the user's work."""
LATE_ANSWER_SECONDS = 3600.0
"""For so long after a dialog expired, a text without a question mark may be meant for it."""
WRITING_SECONDS = 1800.0
"""After a longer break, a line may no longer be meant as the free text of a lasting question."""
WORK_CHARACTERS_MIN = 1_000
"""A longer message may be work to hand in."""
PROSE_QUESTION_CHARACTERS_MAX = 2_000
"""A longer message without code, a traceback or a final question mark is taken for work."""
NOTE_SECONDS = 5.0
"""In an outage, the buttons below a held message wait so long for its note."""
END_CHECK_SECONDS = 5.0
"""In an outage, a message waits so long to learn whether its prompt has ended, or what its files are for."""
_TABLE_ENDINGS = frozenset({"", ".csv", ".tsv", ".tab", ".txt", ".xls", ".xlsx", ".xlsm", ".ods", ".zip"})
_CORRECTIONS = frozenset({Sense.WRONG_ITEM, Sense.WRONG_COMMAND})


@dataclass(eq=False, repr=False)
class PlainMessages:
    conversation: ChatConversation
    runner: DialogRunner
    answers: AnswerHandler
    starter: CommandStarter
    now: float

    def __post_init__(self) -> None:
        self._registry = self.conversation.registry
        self._incoming = self.conversation.incoming
        self.guesses = Guesses(self.conversation, self.runner, self.starter)

    async def read(self, line: str, dialog: Dialog | None = None) -> Reading | None:
        chat, understanding = self.conversation, self._registry.understanding
        if not (understanding and line):
            return None
        if is_undo_label(line) and chat.signed_in:
            return self._undo_reading()
        reading = await understanding.read(chat, line, dialog)
        if reading and needs_whole_list(chat.memory, reading):
            chat.memory = await with_whole_list(chat.memory, hides_names=chat.hides_names)
            return await understanding.read(chat, line, dialog)
        return reading

    def _undo_reading(self) -> Reading:
        """The word on the button needs no model, also not for a user who has no such button."""
        if self.conversation.roles & self._registry.commands[UNDO].roles:
            return Reading(Sense.COMMAND, 1.0, UNDO, _("Undo"), UNDO)
        return Reading(Sense.REMARK, 1.0, UNDO, str(NO_UNDO))

    async def handle(self, line: str, expired: Dialog | None = None) -> None:
        """Handles a message for which no dialog waits."""
        if self._incoming.unreadable:
            await self.runner.refuse(UNREADABLE)
            return
        if self._incoming.files:
            await self._files(line, expired)
            return
        await self._leave_ended_prompts()
        refusal, expected = "", self.conversation.expected
        if expired is not None:
            refusal = str(EXPIRED)
        elif expected and line:
            refusal = await self._answer_expected(line)
            if not refusal:
                return
        reading = await self._read_after_last(line)
        call, unchecked = "", None
        if reading and (expired or not expected or self._stands_alone(reading, line, takes_text=False)):
            try:
                call = await self._awaited_elsewhere(reading)
            except LmsError as error:
                unchecked = error
        elif reading is None and not refusal:
            call = await self._claimed(line)
        if call:
            await self.starter.answer(call, line)
        else:
            await self._follow(reading, line, expired, refusal, unchecked)

    async def _leave_ended_prompts(self) -> None:
        chat = self.conversation
        if reason := await self._why_call_ended(chat.expected):
            chat.expected = chat.outcome.on_reply[NEXT_MESSAGE] = ""
            chat.state = replace(chat.state, open_question=())
            chat.line_below = chat.line_below or reason
        if reason := await self._why_call_ended(chat.invited):
            chat.note_invitation("")
            chat.line_below = chat.line_below or reason

    async def _why_call_ended(self, call: str) -> str:
        command = self._registry.command_of(call)
        return await self._why_ended(command, words_of_call(command, call)) if command else ""

    async def _why_ended(self, command: Command, words: Mapping[str, str]) -> str:
        """Returns "" if the nodes do not answer, so that work is still kept in an outage."""
        if command.listener:
            with suppress(LmsError, TimeoutError):
                return await asyncio.wait_for(
                    command.listener.why_ended(self.conversation, words), END_CHECK_SECONDS
                )
        return ""

    async def _follow(
        self,
        reading: Reading | None,
        line: str,
        expired: Dialog | None,
        refusal: str,
        unchecked: LmsError | None,
    ) -> None:
        """Handles a line as a request, a question or work. The refusal says why it was no answer, and
        `unchecked` why it is unknown whether a command awaits it."""
        takes_text = expired is not None and self.now < expired.expires_at + LATE_ANSWER_SECONDS
        collector = next((each for each in self._commands_with_files() if each.collects), None)
        is_long = len(line) >= WORK_CHARACTERS_MIN and not self._is_for_a_command(reading, line)
        is_code = reading is not None and reading.is_code
        is_work = is_long and not self._incoming.ends_with_question_mark
        is_too_long = len(line) > PROSE_QUESTION_CHARACTERS_MAX
        is_long_after = expired is not None and not takes_text
        is_new_request = is_long_after and bool(reading and reading.sense is Sense.COMMAND and " " in line)
        if refusal and not (is_new_request or (reading and self._stands_alone(reading, line, takes_text))):
            if collector and is_long:
                self.guesses.offer_as_work(_("Hand in"), self.starter.new_dialog(collector), line)
            await self.runner.refuse(refusal)
        elif reading and await self._may_continue_draft(reading, line):
            meant = [reading, *reading.others] if reading.command else reading.others
            others = map(self.guesses.button, [*self.guesses.as_reply(line), *meant])
            await self.conversation.send(
                draft_questions.whether_work(self.conversation, line, self.now, *others)
            )
        elif collector and is_work and is_too_long and not (is_code or self._incoming.has_traceback):
            await self.guesses.offer_long_text(collector, line, reading)
        elif collector and (is_code or is_work):
            await self.guesses.ask_whether_work(collector, line, reading)
        elif unchecked and reading and reading.sense is Sense.QUESTION:
            await self.runner.failures.refuse_unread(unchecked)
        else:
            if collector and is_long and is_too_long:  # an essay can end with a question
                self.guesses.offer_as_work(_("Hand in"), self.starter.new_dialog(collector), line)
            await self.guesses.follow(self.guesses.after_answer(reading, line), expired)

    async def _may_continue_draft(self, reading: Reading, line: str) -> bool:
        """While a draft waits, only a short question goes to the tutor unasked."""
        is_question = is_short(line) and self._incoming.ends_with_question_mark
        is_text = (
            reading.sense in {Sense.QUESTION, Sense.UNCLEAR} and len(line) <= PROSE_QUESTION_CHARACTERS_MAX
        )
        if is_question or not (self.conversation.drafts and is_text):
            return False
        draft = self.conversation.drafts[-1]
        command = self._registry.commands[draft.command]
        # After its end a draft can still get an extension, so the student may want to add to it.
        return self._may_be_work(line) or not await self._why_ended(command, draft.words)

    def _may_be_work(self, line: str) -> bool:
        """Whether the line is a sentence, or a long text that is no question."""
        return line.endswith(".") or not (is_short(line) or self._incoming.ends_with_question_mark)

    def _is_for_a_command(self, reading: Reading | None, line: str) -> bool:
        return reading is not None and reading.sense is Sense.COMMAND and self.guesses.carries(reading, line)

    async def _answer_expected(self, line: str) -> str:
        """Passes the line to the latest Reply.next_message. Returns why it is no answer; empty if it was
        handled."""
        call = self.conversation.expected
        bad: BadValue | None = await self.starter.doubt_about_text(call)
        if bad is None or not await self._may_mean_something_else(call, line):
            bad = await self.starter.try_answer(call, line)
        if isinstance(bad, MayBeAnswer):
            await self._ask_whether_answer(bad, line)
        return "" if bad is None or isinstance(bad, MayBeAnswer) else str(bad)

    async def _may_mean_something_else(self, call: str, line: str) -> bool:
        """Whether a line that the call would take as its free text may be a question or a request.
        The user then decides, so that a confidential text never reaches the tutor unasked."""
        chat, incoming, command = self.conversation, self._incoming, self._registry.command_of(call)
        text = steps.text_arg(command) if command else None
        if incoming.press or incoming.chosen_prompt or cancels(line) or not (text and text.takes(line)):
            return False
        if incoming.ends_with_question_mark or self.now > chat.before.active_at + WRITING_SECONDS:
            return True
        reading = None if line.endswith(".") else await self.read(line)
        if reading is None or reading.sense not in {Sense.COMMAND, Sense.CANCEL, Sense.REMARK}:
            return False
        return reading.probability >= SURE and line not in reading.words.values()

    async def _awaited_elsewhere(self, reading: Reading) -> str:
        """The call for a text that may be work which this chat has not asked for."""
        for command in self._registry.for_roles(self.conversation.roles):
            if isinstance(command.listener, AnswerListener) and (
                call := await command.listener.awaits_text(self.conversation, reading)
            ):
                return call
        return ""

    async def _claimed(self, line: str) -> str:
        for command in self._registry.for_roles(self.conversation.roles):
            if command.listener and (call := await command.listener.claims_line(self.conversation, line)):
                return call
        return ""

    async def note_held(self, line: str) -> None:
        """A held line may be work with a deadline."""
        conversation = self.conversation
        line = await hide_passwords(
            conversation, conversation.host.passwords.masked(self._incoming.chat, line)
        )
        for command in self._registry.for_roles(conversation.roles):
            if line and isinstance(command.listener, AnswerListener):
                with suppress(LmsError, TimeoutError):  # the message has its reply
                    await asyncio.wait_for(command.listener.note_held(conversation, line), NOTE_SECONDS)

    async def takes_with_slash(self, line: str) -> bool:
        """Whether a line that begins with a slash, and is no known command, was handled as an answer. A quiz
        takes "/etc". Other commands take only what cannot be a mistyped command, such as "/2.5"."""
        command = self._registry.command_of(self.conversation.expected)
        if command is None or self._incoming.files or self.conversation.state.dialog is not None:
            return False
        may_be_text = command.takes_any_text or parser.parse_call(line) is None
        return may_be_text and not await self._answer_expected(line)

    async def _read_after_last(self, line: str) -> Reading | None:
        """The line may repeat the last request with other values: "and for hw3?"."""
        chat = self.conversation
        recent = chat.recent
        if (last := recent.request) is None:
            return await self.read(line)
        command = self._registry.commands[last.command]
        ended = steps.with_notes(self.starter.new_dialog(command, last.intent), last)
        ended = replace(ended, words=dict(last.rows[-1]), confirmed=True)
        reading = await self.read(line, ended)
        if reading is None or reading.sense not in {Sense.ANSWER, *_CORRECTIONS}:
            return reading
        if reading.sense is Sense.WRONG_COMMAND:
            return last.question or await self.read(line)
        rows = await self._corrected_rows(ended, last.rows, line, reading)
        if recent.is_saved:
            rows = [row for row in rows if row not in last.rows]
        if not rows and last.more_rows:  # a further target gets only what all rows have had
            differing = steps.differing(command, last.rows)
            shared = {name: word for name, word in last.words.items() if name not in differing}
            rows = corrected_rows(command, [shared], [only_changes(reading, ended)])
        if not rows:
            return await self.read(line)
        if recent.is_saved:
            chat.line_below = chat.line_below or _("Your last request is saved already. This is a new one.")
        intent = last.intent or (steps.INSTEAD if recent.is_saved else steps.FOLLOW_UP)
        return replace(
            last,
            intent=intent,
            words=rows[0],
            more_rows=tuple(rows[1:]),
            unused=reading.unused,
            rest=reading.rest,
            differences=reading.differences,
            suggested=reading.suggested,
        )

    async def _corrected_rows(self, dialog: Dialog, rows: Rows, line: str, reading: Reading) -> Rows:
        """`reading` is the line as a correction of `dialog`."""
        readings = [only_changes(reading, dialog)]
        if len(rows) > 1:
            readings = [await self.read(line, replace(dialog, words=dict(row))) or reading for row in rows]
        return corrected_rows(self._registry.commands[dialog.command], rows, readings)

    async def _change(self, dialog: Dialog, correction: Reading, line: str) -> None:
        """Changes the values that the line names. The new request has a card, even if it was typed."""
        command = self._registry.commands[dialog.command]
        dialog = steps.with_notes(steps.with_unused(dialog, correction.unused), correction)
        if dialog.batch or ((correction.more_rows or correction.adds_rows) and not command.collects):
            if rows := await self._corrected_rows(dialog, steps.rows_of(command, dialog), line, correction):
                first = steps.with_rows(command, steps.next_row(dialog, None), rows)
                await self.answers.fill(command, first, dict(rows[0]))
            else:
                why = _("Which of these do you mean? Name it with its new value, or cancel and start again.")
                await self.runner.show_again(dialog, why)
            return
        words, kept = correction.words, steps.repeatable_words(command, dialog)
        is_other_target = any(arg.name in words for arg in command.args[:1])
        for arg in command.args:
            if words.get(arg.name) == "" or (
                is_other_target and isinstance(arg, DecidingArg) and arg.name not in kept
            ):
                dialog = steps.without(dialog, arg)
        if not (dialog.intent or command.collects):
            dialog = replace(dialog, intent=steps.FOLLOW_UP if dialog.asking else steps.INSTEAD)
        given = {name: word for name, word in words.items() if word}
        await self.answers.fill(command, steps.without_prepared(dialog), given)

    async def _ask_whether_answer(self, doubt: MayBeAnswer, line: str) -> None:
        """Asks whether the line is an answer. A second button offers it as a request or a question."""
        readings = []
        if doubt.label:
            call = parser.parse_reply(doubt.on_reply, line, self._registry.arg_names(doubt.on_reply))
            words = parser.parse_arguments(call.body, self._registry.commands[call.name].args).words
            readings.append(Reading(Sense.COMMAND, 1, label=doubt.label, command=call.name, words=words))
        other = await self.read(line)
        if other and other.command and self._stands_alone(other, line, takes_text=False):
            readings.append(other)
        await self.runner.send(str(doubt), *map(self.guesses.button, readings), refused=not doubt.label)

    async def during(self, dialog: Dialog, line: str) -> None:
        """The message answers the open dialog, unless it clearly means something else. The dialog stays open
        then, as it does after another command."""
        if await self.answers.amends(dialog, line):
            return
        command = self._registry.commands[dialog.command]
        asked = command.arg(dialog.asking)
        is_addition = self._incoming.is_addition and line and not self._incoming.files
        if is_addition and (text := steps.growing_text(command, dialog)):
            longer = dialog if command.collects else steps.without_prepared(dialog)
            await self.answers.add_paragraph(longer, text, line)
            return
        if self._incoming.files and command.collects and self._incoming.ends_with_question_mark:
            self.guesses.offer_help(await self.read(line))
        is_press = is_button_word(line) or (asked is None and confirms(line, command))
        is_plain = not (self._incoming.files or dialog.doubtful or is_press)
        if is_plain and asked and await self._is_about_card(dialog, asked, line):
            dialog, asked = steps.without_card(dialog), None
        is_plain = is_plain and not isinstance(asked, SecretArg)
        best = await self._read_during(dialog, line) if is_plain else None
        is_yes_or_no = (confirms(line, command) or cancels(line)) and not self._incoming.files
        decides = is_yes_or_no or (best is not None and _surely_cancels(best))
        agrees = is_short(line) and confirms(line.partition(" ")[0].rstrip(","), command)  # "yes, send it"
        if decides and (question := self._question_before_deciding(dialog)):
            await self.runner.show_again(dialog, question)
        elif best is None:
            await self.answers.handle(dialog, line)
        elif asked is None and (text := self._continued_text(command, best, line)):
            if agrees:
                await self.answers.handle(dialog, line)
            else:
                await self.answers.add_paragraph(steps.without_prepared(dialog), text, line)
        elif not (asked or decides or agrees or command.collects) and _changes_nothing(dialog, best):
            why = _("I could not tell what to change. Send only the new value, or confirm or cancel.")
            if word_count(line) == 1:  # the same reply, however "maybe" was read
                why = _("Please confirm or cancel first.")
            await self.runner.show_again(dialog, why)
        else:
            await self._follow_during(dialog, line, only_changes(best, dialog))

    async def _read_during(self, dialog: Dialog, line: str) -> Reading | None:
        """The user's last step is the dialog, so "undo" cancels that. It deletes no draft."""
        reading = await self.read(line, dialog)
        is_undo = reading is not None and reading.intent == UNDO
        return Reading(Sense.CANCEL, 1.0) if is_undo and not dialog.origin else reading

    async def _is_about_card(self, dialog: Dialog, asked: Arg, line: str) -> bool:
        """Whether the line may correct the card that the question includes, as "no, 14" does."""
        if not dialog.asks_on_card or confirms(line, self._registry.commands[dialog.command]):
            return False
        return not (any(map(str.isalpha, line)) and await self.runner.checks.accepts(dialog, asked, line))

    def _question_before_deciding(self, dialog: Dialog) -> str:
        """What to ask if a "yes" or "no" may not be meant for the card: it may answer what the bot has said
        since then, or be somebody else's. Empty if there is no doubt."""
        is_reply = bool(dialog.shown.card) and self._incoming.reply_to == dialog.shown.card
        is_last = dialog.shown.below < OUT_OF_SIGHT and not self._follows_notification(dialog)
        if (is_reply or is_last) and not self._incoming.forwarded:
            return ""
        if dialog in Drafts(self.conversation):
            return _("Did you mean this draft? It is not handed in yet.")
        if dialog.asking and not dialog.on_yes:
            return ""
        return _(
            "Did you mean {command}? Please confirm or cancel it.", command=CommandName(f"/{dialog.command}")
        )

    def _follows_notification(self, dialog: Dialog) -> bool:
        """Whether a notification stood below the card when the user sent the message."""
        incoming = self._incoming
        was_earlier = 0 < incoming.sent_at <= dialog.shown.pushed_at - DATE_STEP_SECONDS
        return bool(dialog.shown.pushed_at) and not (was_earlier or incoming.typed_ahead)

    async def _follow_during(self, dialog: Dialog, line: str, best: Reading) -> None:
        command = self._registry.commands[dialog.command]
        asked = command.arg(dialog.asking)
        is_valid_answer = asked is not None and await self._takes(dialog, asked, line, best)
        # A dialog that a command began takes its answers literally.
        may_interpret = not is_valid_answer or bool(dialog.intent)
        is_doubtful = best.sense is Sense.CANCEL or not line.strip("?")
        # A sentence or a long text can be a part of the work even before its assignment is chosen.
        is_prose = command.collects and best.sense is Sense.COMMAND and self._may_be_work(line)
        may_be_points = _takes_points(asked) and line[:1].isdigit()
        # A list that asks about an unclear name gives way to another request for it.
        is_repeated = best.command == command.name and not (command.aside and dialog.unclear)
        # Without the reason, the user may think that the card has taken a short correction: "except Ken".
        is_refused = asked is None and best.sense is Sense.UNCLEAR and best.probability == 1
        if _surely_cancels(best) and may_interpret:
            await self.runner.cancel(dialog)
        elif is_doubtful and asked and asked.rest and not (may_interpret or command.collects):
            # "Never mind" or "?" may not be the text. With an intent, the dialog shows a card first.
            await self.answers.handle(replace(dialog, intent=steps.INSTEAD), line)
        elif best.sense in _CORRECTIONS and is_short(line) and (command.collects or not is_valid_answer):
            await self._correct(dialog, best, line)
        elif command.collects and (
            asked is None or isinstance(asked, FilesArg) or len(line) >= WORK_CHARACTERS_MIN
        ):
            await self._while_collecting(dialog, line, best)
        elif _changes_values(dialog, best) and not is_valid_answer:
            await self._change(dialog, best, line)
        elif best.sense is Sense.ANSWER and asked and asked.name in best.words and may_interpret:
            await self._answer_as_read(dialog, asked, line, best)
        elif is_valid_answer and asked and asked.rest and self._belongs_elsewhere(dialog, best):
            self.conversation.state = replace(self.conversation.state, dialog=None)
            await self.guesses.follow(best)
        elif is_valid_answer or best.sense is Sense.REMARK:
            await self.answers.handle(dialog, line)
        elif asked and await self.answers.takes_with_remark(dialog, asked, line):
            return
        elif is_prose or may_be_points or is_repeated or (asked and _may_mean(best, command)):
            await self.answers.handle(dialog, line)
        elif is_refused or self._stands_alone(best, line, _lacks_text(command, dialog)):
            await self.guesses.follow(best)
        else:
            await self.answers.handle(dialog, line)

    def _continued_text(self, command: Command, reading: Reading, line: str) -> Arg | None:
        """The text on the card that the line adds to. Only a question mark sends it to the tutor instead."""
        if reading.sense is Sense.COMMAND:
            is_other = reading.command != command.name and reading.probability >= SURE
        else:
            is_other = reading.sense not in {Sense.QUESTION, Sense.UNCLEAR}
        if is_other or self._incoming.ends_with_question_mark or word_count(line) <= 2:
            return None
        return command.text_on_card

    async def _answer_as_read(self, dialog: Dialog, asked: Arg, line: str, reading: Reading) -> None:
        others = {name: word for name, word in reading.words.items() if name != asked.name}
        # Whether the model has recognised the answer must not decide what becomes of a remark.
        command = self._registry.commands[dialog.command]
        is_only_remark = all(arg.rest for arg in command.args if arg.name in others)
        if is_only_remark and await self.answers.takes_with_remark(dialog, asked, line):
            return
        if _takes_points(asked) and (asked.takes_all(line) or any(map(str.isdigit, "".join(reading.unused)))):
            # The model must not choose among the numbers of a grade.
            await self.runner.answer(dialog, asked, line)
            return
        if others or reading.unused:
            # The user has to see how the sentence was divided. With an intent, there is a card.
            dialog = replace(dialog, intent=dialog.intent or steps.INSTEAD)
        elif self.conversation.roles.isdisjoint(STUDENTS):
            # The model has read the answer, so staff get a card before the command saves something.
            dialog = replace(dialog, intent=dialog.intent or steps.FOLLOW_UP)
        dialog = steps.with_reading(command, dialog, replace(reading, words=others), self._incoming.message)
        await self.runner.answer(dialog, asked, reading.words[asked.name])

    def _belongs_elsewhere(self, dialog: Dialog, reading: Reading) -> bool:
        """Whether the text for a dialog asks for a variant of its intent with another command, as a personal
        matter does after "I have a question for the instructor"."""
        return reading.intent.startswith(f"{dialog.intent}.") and reading.command != dialog.command

    async def _correct(self, dialog: Dialog, correction: Reading, line: str) -> None:
        """The texts and files of the dialog are kept: for the right item, or as a draft."""
        command = self._registry.commands[dialog.command]
        if command.collects:
            self.guesses.offer_as_work(_("That was a part of my work"), dialog, line)
        if correction.sense is Sense.WRONG_ITEM:
            await self._change(dialog, correction, line)
        elif correction.command:
            self.conversation.state = replace(self.conversation.state, dialog=None)
            await self.starter.start_reading(correction, None)
        else:
            await self.runner.cancel(dialog)

    async def _takes(self, dialog: Dialog, asked: Arg, line: str, reading: Reading) -> bool:
        if isinstance(asked, FilesArg):
            text = steps.text_arg(self._registry.commands[dialog.command])
            # In place of names, the line can give an option: "random teams of 3".
            has_option = text and text.people and text.name not in reading.words
            return text is not None and not (has_option and _changes_values(dialog, reading))
        # Any word has the form of a name, but only "tutor" and a few others have that of a recipient.
        is_known_word = asked.takes(line) and not asked.takes(f"{line}x")
        is_request = reading.sense in {Sense.COMMAND, Sense.CANCEL} and not is_known_word
        if is_request and asked.check and await self.runner.checks.rules_out(dialog, asked, line):
            return False
        return await self.runner.checks.accepts(dialog, asked, line)

    async def _while_collecting(self, dialog: Dialog, line: str, reading: Reading) -> None:
        """Any text can be a part of the work, so only a short and clear message counts as something else."""
        if self._incoming.ends_with_question_mark:
            is_aside = reading.sense in {Sense.QUESTION, Sense.COMMAND, Sense.UNCLEAR}
        elif reading.sense is Sense.COMMAND:
            is_aside = reading.probability >= VERY_SURE and " " in line and not line.endswith(".")
        else:
            is_aside = reading.sense is Sense.REMARK and reading.probability >= VERY_SURE
        if reason := await self._why_not_collected(dialog, line, reading):
            self.conversation.state = replace(self.conversation.state, dialog=None)
            self.conversation.line_below = self.conversation.line_below or reason
            await self.handle(line)
        elif is_undo_label(line):
            await self.runner.show_again(dialog, _("Nothing is handed in yet. You can still change this."))
        elif not (is_short(line) and is_aside):
            await self.answers.handle(dialog, line)
        elif reading.command == dialog.command and reading.words.items() <= dialog.words.items():
            # "Hand it in" shows the button for that.
            await self.runner.advance(dialog)
        else:
            await self.guesses.follow(reading)

    async def _why_not_collected(self, dialog: Dialog, line: str, reading: Reading) -> str:
        """Work right below the card stays in the draft, because it may have been begun in time."""
        goes_on = self._may_be_work(line) and dialog.shown.below < OUT_OF_SIGHT
        if goes_on or len(line) >= WORK_CHARACTERS_MIN or reading.command == dialog.command:
            return ""
        return await self._why_ended(self._registry.commands[dialog.command], dialog.words)

    def _stands_alone(self, reading: Reading, line: str, takes_text: bool) -> bool:
        """Whether the line is a request of its own, not a wrong answer. With `takes_text`, any sentence could
        be an answer."""
        if reading.sense in {Sense.QUESTION, Sense.UNCLEAR}:
            is_likely = reading.probability >= 0.5 and word_count(line) > 2 and not takes_text
            return self._incoming.ends_with_question_mark or is_likely
        if reading.sense is Sense.COMMAND:
            is_sure = reading.probability >= SURE or self._incoming.ends_with_question_mark
            return bool(reading.intent) and is_sure and (" " in line or line.isalpha())
        return reading.sense not in {Sense.ANSWER, *_CORRECTIONS} and reading.probability >= SURE

    def _commands_with_files(self) -> list[Command]:
        allowed = self._registry.for_roles(self.conversation.roles)
        return [each for each in allowed if (files := steps.files_arg(each)) and files.is_offered]

    async def _files(self, caption: str, expired: Dialog | None) -> None:
        """Files are for the command that the caption asks for, or else for the only one that takes files."""
        commands, reading = self._commands_with_files(), await self.read(caption)
        may_reply = self.conversation.is_reply_likely
        if not caption and len(self._incoming.files) == 1:
            name = self._incoming.files[0].name.lower()
            owners = [each for each in commands if (arg := steps.files_arg(each)) and arg.claims(name)]
            commands = owners or commands
        item = await self._named_item(commands, caption)
        if item and reading and _is_likely_offer(reading, commands[0]):
            reading = reading.others[0]  # the files settle the doubt
        if reading and (
            any(each.name == reading.command for each in commands) or _wants_files(self.conversation, reading)
        ):
            await self.starter.start_reading(replace(reading, words={**item, **reading.words}), expired)
        elif isinstance(last := self.conversation.last, AwaitedFiles) and not caption:
            await self.starter.start(
                parser.parse_button(last.call, self._registry.arg_names(last.call)), expired
            )
        elif self.conversation.roles == ADMINISTRATORS and not may_be_table(self._incoming.files):
            why = _(
                "I import people only from a CSV file or Excel workbook. Only instructors can publish "
                "materials."
            )
            hint = _("To become an instructor as well, choose /teach.")
            await self.runner.refuse(joined((why, hint), " "), *self.starter.teach_buttons())
        elif len(commands) == 1 and await self._only_names_item(commands[0], caption):
            await self.starter.start(Call(commands[0].name, "".join(item.values()) or caption), expired)
        elif (
            len(commands) == 1
            and commands[0].collects
            and (may_reply or self._may_want_help(commands[0], caption, reading))
        ):
            await self.guesses.ask_whether_work(commands[0], caption, reading, item)
        elif len(commands) == 1:
            await self.starter.start(_call_with_caption(commands[0], caption, item), expired)
        elif expired:
            await self.runner.refuse(EXPIRED)
        elif (
            reading
            and any(_may_mean(reading, each) for each in commands)
            and reading.others[0].probability > 1 / 2
        ):
            await self.starter.start_reading(reading.others[0], None)  # the file settles the doubt
        elif commands:
            await self.guesses.ask_what_files_are_for(commands)
        else:
            hint = _("I do not know what this file is for. Please tell me first, or look in /help.")
            await self.runner.refuse(hint, *self.guesses.first_steps())

    async def _named_item(self, commands: Sequence[Command], caption: str) -> dict[str, str]:
        """What the message says its files are for, by argument. They may also belong to a waiting draft."""
        collector = commands[0].collector if len(commands) == 1 else None
        if collector is None or self.conversation.drafts:
            return {}
        naming = collector.item_of(self.conversation, caption, [file.name for file in self._incoming.files])
        with suppress(LmsError, TimeoutError):  # the dialog keeps the files, and asks
            if named := await asyncio.wait_for(naming, END_CHECK_SECONDS):
                return {commands[0].args[0].name: named}
        return {}

    async def _only_names_item(self, command: Command, caption: str) -> bool:
        """Whether the caption says what the work is for, and nothing else: "hw2"."""
        if not (command.collects and caption):
            return False
        try:
            given = await self.conversation.arguments(command, caption)
        except parser.BadLine:
            return False
        return not given.surplus and given.words.keys() <= {command.args[0].name}

    def _may_want_help(self, collector: Command, caption: str, reading: Reading | None) -> bool:
        """A voice note is more often a question than work."""
        if not caption:
            is_spoken = any(file.media_type.startswith("audio/") for file in self._incoming.files)
            return is_spoken and self._registry.understanding is not None
        return bool(reading and reading.question) and not collector.args[0].takes(caption)


def may_be_table(files: Sequence[FileRef]) -> bool:
    """By their names. An archive may be the export of another system."""
    return all(PurePosixPath(file.name).suffix.lower() in _TABLE_ENDINGS for file in files)


def _lacks_text(command: Command, dialog: Dialog) -> bool:
    """An optional text counts once it is asked for."""
    optional = steps.text_arg(command)
    return bool(steps.missing_text(command, dialog) or (optional and optional.name == dialog.asking))


def _may_mean(reading: Reading, command: Command) -> bool:
    """Whether an unclear message most likely means the command, whose button would replace the dialog."""
    return reading.sense is Sense.UNCLEAR and [each.command for each in reading.others[:1]] == [command.name]


def _is_likely_offer(reading: Reading, command: Command) -> bool:
    is_open = reading.sense in {Sense.QUESTION, Sense.UNCLEAR}
    return is_open and any(
        each.command == command.name and each.probability > 1 / 2 for each in reading.others[:1]
    )


def _changes_values(dialog: Dialog, reading: Reading) -> bool:
    """Whether it has values for the dialog, and is not simply the answer to its question."""
    if reading.sense not in CHANGES:
        return False
    if reading.more_rows or (dialog.batch and not dialog.asking):
        return True
    return bool(reading.words) and dialog.asking not in reading.words


def _changes_nothing(dialog: Dialog, reading: Reading) -> bool:
    changes = only_changes(reading, dialog)
    return reading.sense is Sense.ANSWER and not (reading.words and _changes_values(dialog, changes))


def _takes_points(arg: Arg | None) -> bool:
    return bool(arg and arg.meaning and arg.meaning.sort is Sort.MARKS)


def _surely_cancels(reading: Reading) -> bool:
    return reading.sense is Sense.CANCEL and reading.probability >= VERY_SURE


def _call_with_caption(command: Command, caption: str, item: Mapping[str, str]) -> Call:
    """The caption of files is the command's first argument if that accepts it, or else its text."""
    words, text = dict(item), steps.text_arg(command)
    if text and caption:
        words.setdefault((command.args[0] if command.args[0].takes(caption) else text).name, caption)
    return Call(command.name, " ".join(f"{name}={parser.quote(word)}" for name, word in words.items()))


def _wants_files(chat: ChatConversation, reading: Reading) -> bool:
    """Whether a caption by staff asks for a command that takes files without asking for them."""
    if reading.sense is not Sense.COMMAND:
        return False
    is_staff = chat.roles.isdisjoint(STUDENTS)
    return is_staff and steps.files_arg(chat.registry.commands[reading.command]) is not None
