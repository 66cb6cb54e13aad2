"""Handles a plain message while no dialog is open: passes it to a lasting question, or follows its meaning.

The first line below a person's answer (LineBelow.INVITED) gets the card of a reply to that thread, and the
tutor is offered as a button. A request is followed as usual, and the reply is
offered.
"""

import asyncio
from contextlib import suppress
from dataclasses import dataclass

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog
from bot.core.declarations.listeners import AnswerListener, MayBeAnswer
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs.answers import UNREADABLE
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dispatch.corrections import read_after_last
from bot.core.dispatch.ended_prompts import leave_ended_prompts, why_ended
from bot.core.dispatch.guesses import Guesses
from bot.core.dispatch.readings import (
    SURE,
    WORK_CHARACTERS_MIN,
    may_be_work,
    read,
    stands_alone,
)
from bot.core.dispatch.sent_files import EXPIRED, SentFiles, commands_with_files
from bot.core.dispatch.starter import CommandStarter
from bot.core.drafts import draft_questions
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.parsing import parser
from bot.core.parsing.vocabulary import cancels, is_short
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.passwords import hide_passwords

LATE_ANSWER_SECONDS = 3600.0
"""For so long after a dialog expired, a text without a question mark may be meant for it."""
WRITING_SECONDS = 1800.0
"""After a longer break, a line may no longer be meant as the free text of a lasting question."""
PROSE_QUESTION_CHARACTERS_MAX = 2_000
"""A longer message without code, a traceback or a final question mark is taken for work."""
NOTE_SECONDS = 5.0
"""In an outage, the buttons below a held message wait so long for its note."""


@dataclass(eq=False, repr=False)
class PlainMessages:
    conversation: ChatConversation
    runner: DialogRunner
    starter: CommandStarter
    now: float

    def __post_init__(self) -> None:
        self._registry = self.conversation.registry
        self._incoming = self.conversation.incoming
        self.guesses = Guesses(self.conversation, self.runner, self.starter)

    async def handle(self, line: str, expired: Dialog | None = None) -> None:
        """Handles a message for which no dialog waits."""
        if self._incoming.unreadable:
            await self.runner.refuse(UNREADABLE)
            return
        if self._incoming.files:
            await SentFiles(self.conversation, self.runner, self.starter, self.guesses).handle(line, expired)
            return
        await leave_ended_prompts(self.conversation)
        refusal, expected = "", self.conversation.expected
        if expired is not None:
            refusal = str(EXPIRED)
        elif expected and line:
            refusal = await self._answer_expected(line)
            if not refusal:
                return
        reading = await read_after_last(self.conversation, self.starter, line)
        call, unchecked = "", None
        if reading and (
            expired or not expected or stands_alone(self._incoming, reading, line, takes_text=False)
        ):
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
        collector = next((each for each in commands_with_files(self.conversation) if each.collects), None)
        is_long = len(line) >= WORK_CHARACTERS_MIN and not self._is_for_a_command(reading, line)
        is_code = reading is not None and reading.is_code
        is_work = is_long and not self._incoming.ends_with_question_mark
        is_too_long = len(line) > PROSE_QUESTION_CHARACTERS_MAX
        is_long_after = expired is not None and not takes_text
        is_new_request = is_long_after and bool(reading and reading.sense is Sense.COMMAND and " " in line)
        if refusal and not (
            is_new_request or (reading and stands_alone(self._incoming, reading, line, takes_text))
        ):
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
        return may_be_work(self._incoming, line) or not await why_ended(
            self.conversation, command, draft.words
        )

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
        reading = None if line.endswith(".") else await read(self.conversation, line)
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

    async def _ask_whether_answer(self, doubt: MayBeAnswer, line: str) -> None:
        """Asks whether the line is an answer. A second button offers it as a request or a question."""
        readings = []
        if doubt.label:
            call = parser.parse_reply(doubt.on_reply, line, self._registry.arg_names(doubt.on_reply))
            words = parser.parse_arguments(call.body, self._registry.commands[call.name].args).words
            readings.append(Reading(Sense.COMMAND, 1, label=doubt.label, command=call.name, words=words))
        other = await read(self.conversation, line)
        if other and other.command and stands_alone(self._incoming, other, line, takes_text=False):
            readings.append(other)
        await self.runner.send(str(doubt), *map(self.guesses.button, readings), refused=not doubt.label)
