"""Handles a plain message while a dialog is open: as its answer, a correction, or another request."""

import re
from dataclasses import dataclass, replace

from bot.core.chat_state import OUT_OF_SIGHT, Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DecidingArg, FilesArg, SecretArg
from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Sort
from bot.core.declarations.roles import STUDENTS
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs.answers import AnswerHandler
from bot.core.dispatch import held_lines
from bot.core.dispatch.corrections import CHANGES, CORRECTIONS, only_changes, read_rows
from bot.core.dispatch.ended_prompts import why_ended
from bot.core.dispatch.plain_messages import PlainMessages
from bot.core.dispatch.prompts import DATE_STEP_SECONDS, NOTHING
from bot.core.dispatch.readings import (
    SURE,
    VERY_SURE,
    WORK_CHARACTERS_MIN,
    may_be_work,
    may_mean,
    read,
    stands_alone,
)
from bot.core.drafts.drafts import Drafts
from bot.core.i18n import N_, _
from bot.core.messages import UNDO
from bot.core.parsing.vocabulary import (
    begins_as_question,
    cancels,
    confirms,
    is_button_word,
    is_short,
    is_undo_label,
)
from bot.core.references import is_item_id
from bot.core.sentences import CommandName
from bot.core.turn import dialog_steps as steps
from documents.language.scripts import word_count

MAY_BE_REQUEST = N_("That could also be a new request, so I have not used it yet.")
_MAY_BE_TEXT = frozenset({Sense.COMMAND, Sense.QUESTION, Sense.UNCLEAR})


@dataclass(eq=False, repr=False)
class DialogLines:
    plain: PlainMessages
    answers: AnswerHandler

    def __post_init__(self) -> None:
        self.conversation, self.runner = self.plain.conversation, self.plain.runner
        self.guesses = self.plain.guesses
        self._registry = self.conversation.registry
        self._incoming = self.conversation.incoming

    async def handle(self, dialog: Dialog, line: str) -> None:
        """The message answers the open dialog, unless it clearly means something else. The dialog stays open
        then, as it does after another command."""
        if await self.answers.amends(dialog, line):
            return
        command = self._registry.commands[dialog.command]
        asked = command.arg(dialog.asking)
        if await self._is_for_other_command(dialog, line):
            return
        is_addition = self._incoming.is_addition and line and not self._incoming.files
        if is_addition and (text := steps.growing_text(command, dialog)):
            longer = dialog if command.collects else steps.without_prepared(dialog)
            await self.answers.add_paragraph(longer, text, line)
            return
        if self._incoming.files and command.collects and self._incoming.ends_with_question_mark:
            self.guesses.offer_help(await read(self.conversation, line))
        is_press = is_button_word(line) or (asked is None and confirms(line, command))
        is_plain = not (self._incoming.files or dialog.doubtful or is_press)
        if is_plain and asked and await self._is_about_card(dialog, asked, line):
            dialog, asked = steps.without_card(dialog), None
        is_plain = is_plain and not isinstance(asked, SecretArg)
        best = await self._read_during(dialog, line) if is_plain else None
        is_yes_or_no = (confirms(line, command) or cancels(line)) and not self._incoming.files
        decides = is_yes_or_no or (best is not None and _surely_cancels(best))
        if decides and (question := self._question_before_deciding(dialog)):
            await self.runner.show_again(dialog, question)
        elif best is None:
            await self.answers.handle(dialog, line)
        else:
            await self._follow(dialog, line, best)

    async def _is_for_other_command(self, dialog: Dialog, line: str) -> bool:
        """Whether files or a supposed password were handled as a request of their own."""
        chat, command = self.conversation, self._registry.commands[dialog.command]
        asked, chosen = command.arg(dialog.asking), self._incoming.chosen_prompt
        if self._incoming.files and not steps.files_arg(command):
            caption = await read(chat, line)
            if (
                caption
                and caption.sense is Sense.COMMAND
                and steps.files_arg(chat.registry.commands[caption.command])
            ):
                await self.plain.handle(line)
                return True
        # A page has a field for passwords.
        if not (isinstance(asked, SecretArg) and chat.signed_in) or self._incoming.draws_blocks or chosen:
            return False
        if chosen == NOTHING.key:
            self.runner.expect_secrets(0.0)
            self.runner.suspended.suspend()
            await self.runner.suspended.drop()
            await self.plain.handle(line)
        elif (reader := chat.registry.understanding) and await reader.is_request(chat, line, dialog):
            as_request = held_lines.hold(chat, _("Use it as a new message"), NOTHING)
            self.runner.offers = [
                as_request,
                held_lines.hold(chat, _("It is the password"), chat.prompts[-1]),
            ]
            await self.runner.advance(dialog, MAY_BE_REQUEST, asked)
        else:
            return False
        return True

    async def _read_during(self, dialog: Dialog, line: str) -> Reading | None:
        reading = await read(self.conversation, line, dialog)
        if reading and reading.intent == UNDO and not dialog.origin:
            return Reading(Sense.CANCEL, 1.0)  # the user's last step is the dialog
        if reading and reading.sense is Sense.ANSWER and (reading.unused or not reading.words):
            # Below a dialog the tagger expects a correction, but another request may take all the words.
            alone = await read(self.conversation, line)
            if alone and alone.words and _is_other_request(dialog, alone):
                is_better = alone.probability >= VERY_SURE and not alone.unused
                return alone if is_better else replace(reading, others=[alone])
        return reading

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

    async def _follow(self, dialog: Dialog, line: str, best: Reading) -> None:
        command, changes = self._registry.commands[dialog.command], only_changes(best, dialog)
        asked = command.arg(dialog.asking)
        is_valid = asked is not None and await self._takes(dialog, asked, line, changes)
        is_work = asked is None or isinstance(asked, FilesArg) or len(line) >= WORK_CHARACTERS_MIN
        if _surely_cancels(best) and (dialog.intent or not is_valid):
            await self.runner.cancel(dialog)
        elif best.sense in CORRECTIONS and is_short(line) and (command.collects or not is_valid):
            await self._correct(dialog, changes, line)
        elif command.collects and is_work:
            await self._while_collecting(dialog, line, changes)
        elif asked is None:
            await self._below_card(dialog, line, best)
        elif is_valid:
            await self._valid_answer(dialog, asked, line, changes)
        else:
            await self._invalid_answer(dialog, asked, line, changes)

    async def _below_card(self, dialog: Dialog, line: str, best: Reading) -> None:
        command, changes = self._registry.commands[dialog.command], only_changes(best, dialog)
        is_sentence = word_count(line) > 2 and not self._incoming.ends_with_question_mark
        text = command.text_on_card if is_sentence and best.sense in _MAY_BE_TEXT else None
        is_second_request = best.command == command.name and best.words.items() - dialog.words.items()
        # Without the reason, the user may think that the card has taken a short correction: "except Ken".
        is_refused = best.sense is Sense.UNCLEAR and best.probability == 1
        if best.words and _changes_values(dialog, changes):
            await self._change(dialog, changes, line)
        elif is_short(line) and confirms(line.partition(" ")[0].rstrip(","), command):  # "yes, send it"
            await self._answer(dialog, line, best)
        elif text and self._is_undecided(dialog, best):
            await self._ask_which(command, _("Add it to the text"), best)
        elif text:
            await self.answers.add_paragraph(steps.without_prepared(dialog), text, line)
        elif best.sense is Sense.ANSWER and word_count(line) > 1:
            self.runner.offers = [*map(self.guesses.button, best.others)]
            why = _("I could not tell what to change. Send only the new value, or confirm or cancel.")
            await self.runner.show_again(dialog, why)
        elif best.sense is Sense.REMARK or (best.command == command.name and not is_second_request):
            await self.answers.handle(dialog, line)
        elif is_refused or self._stands_alone(dialog, line, best):
            await self.guesses.follow(best)
        else:
            await self._answer(dialog, line, best)

    async def _valid_answer(self, dialog: Dialog, asked: Arg, line: str, best: Reading) -> None:
        """A dialog that a command began takes it literally."""
        is_doubtful = best.sense is Sense.CANCEL or not line.strip("?")
        is_labelled = not asked.takes_content and re.match(r"\w+: ", line)  # as in "new: Lab 3, Quiz 1"
        is_phrase = word_count(line) > (1 if asked.takes_content else 2) and not ("\n" in line or is_labelled)
        if is_doubtful and asked.rest and not dialog.origin:
            # "Never mind" or "?" may not be the text. With an intent, the dialog shows a card first.
            await self.answers.handle(replace(dialog, intent=dialog.intent or steps.INSTEAD), line)
        elif best.sense is Sense.ANSWER and asked.name in best.words and dialog.intent:
            await self._answer_as_read(dialog, asked, line, best)
        elif asked.rest and _belongs_elsewhere(dialog, best):
            self.conversation.state = replace(self.conversation.state, dialog=None)
            await self.guesses.follow(best)
        elif is_phrase and self._is_undecided(dialog, best):
            await self._ask_which(self._registry.commands[dialog.command], _("Use it as my answer"), best)
        else:
            await self.answers.handle(dialog, line)

    async def _invalid_answer(self, dialog: Dialog, asked: Arg, line: str, best: Reading) -> None:
        command = self._registry.commands[dialog.command]
        # A sentence or a long text can be a part of the work even before its assignment is chosen.
        is_prose = command.collects and best.sense is Sense.COMMAND and may_be_work(self._incoming, line)
        may_be_points = _takes_points(asked) and line[:1].isdigit()
        # A list that asks about an unclear name gives way to another request for it.
        is_repeated = best.command == command.name and not (command.aside and dialog.unclear)
        is_repeated = is_repeated and not steps.has_other_targets(command, dialog, best.words)
        is_for_dialog = is_prose or may_be_points or is_repeated or may_mean(best, command)
        if _changes_values(dialog, best):
            await self._change(dialog, best, line)
        elif best.sense is Sense.ANSWER and asked.name in best.words:
            await self._answer_as_read(dialog, asked, line, best)
        elif best.sense is Sense.REMARK:
            await self.answers.handle(dialog, line)
        elif await self.answers.takes_with_remark(dialog, asked, line):
            return
        elif not is_for_dialog and self._stands_alone(dialog, line, best):
            await self.guesses.follow(best)
        else:
            await self._answer(dialog, line, best)

    def _stands_alone(self, dialog: Dialog, line: str, best: Reading) -> bool:
        """For a line that is no answer. If it is a sentence, even an unsure request is likelier."""
        lacks_text = _lacks_text(self._registry.commands[dialog.command], dialog)
        is_worded_so = _is_other_request(dialog, best) or begins_as_question(line)
        is_sentence = is_worded_so and word_count(line) > 3 and best.sense in _MAY_BE_TEXT and not lacks_text
        return is_sentence or stands_alone(self._incoming, best, line, lacks_text)

    async def _answer(self, dialog: Dialog, line: str, best: Reading, floor: float = 0.0) -> None:
        """Gives the line to the dialog. If it may be another request, the reply has a button for that."""
        if _is_other_request(dialog, best, floor) and " " in line:
            self.runner.offers = [self.guesses.button(best)]
        await self.answers.handle(dialog, line)

    def _is_undecided(self, dialog: Dialog, reading: Reading) -> bool:
        """A request without an order, such as one whose text is the whole line, is no rival."""
        values = reading.words.values()
        has_order = any(word not in " ".join(values) for word in re.findall(r"\w+", self._incoming.text))
        is_clear = not reading.unused or (bool(values) and reading.probability >= VERY_SURE)
        is_request = is_clear and (has_order or any(map(is_item_id, values)))
        return is_request and _is_other_request(dialog, reading, SURE) and not self._incoming.chosen_prompt

    async def _ask_which(self, command: Command, label: str, request: Reading) -> None:
        """The dialog can take the line, but it is surely worded as a request. So one tap decides. A personal
        message comes first, because the request may have more readers."""
        as_answer = held_lines.hold(self.conversation, label, self.conversation.prompts[-1])
        buttons = [self.guesses.button(request), as_answer]
        await self.runner.send(MAY_BE_REQUEST, *reversed(buttons) if command.takes_any_text else buttons)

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

    async def _correct(self, dialog: Dialog, correction: Reading, line: str) -> None:
        """The texts and files of the dialog are kept: for the right item, or as a draft."""
        command = self._registry.commands[dialog.command]
        if command.collects:
            self.guesses.offer_as_work(_("That was a part of my work"), dialog, line)
        if correction.sense is Sense.WRONG_ITEM:
            await self._change(dialog, correction, line)
        elif correction.command:
            self.conversation.state = replace(self.conversation.state, dialog=None)
            await self.plain.starter.start_reading(correction, None)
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
            await self.plain.handle(line)
        elif is_undo_label(line):
            await self.runner.show_again(dialog, _("Nothing is handed in yet. You can still change this."))
        elif not (is_short(line) and is_aside):
            await self._answer(dialog, line, reading, VERY_SURE)
        elif reading.command == dialog.command and reading.words.items() <= dialog.words.items():
            # "Hand it in" shows the button for that.
            await self.runner.advance(dialog)
        else:
            await self.guesses.follow(reading)

    async def _why_not_collected(self, dialog: Dialog, line: str, reading: Reading) -> str:
        """Work right below the card stays in the draft, because it may have been begun in time."""
        goes_on = may_be_work(self._incoming, line) and dialog.shown.below < OUT_OF_SIGHT
        if goes_on or len(line) >= WORK_CHARACTERS_MIN or reading.command == dialog.command:
            return ""
        return await why_ended(self.conversation, self._registry.commands[dialog.command], dialog.words)

    async def _change(self, dialog: Dialog, correction: Reading, line: str) -> None:
        """Changes the values that the line names. The new request has a card, even if it was typed."""
        command = self._registry.commands[dialog.command]
        dialog = steps.with_notes(steps.with_unused(dialog, correction.unused), correction)
        if dialog.batch or ((correction.more_rows or correction.adds_rows) and not command.collects):
            if rows := await read_rows(
                self.conversation, dialog, steps.rows_of(command, dialog), line, correction
            ):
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


def _lacks_text(command: Command, dialog: Dialog) -> bool:
    """An optional text counts once it is asked for."""
    optional = steps.text_arg(command)
    return bool(steps.missing_text(command, dialog) or (optional and optional.name == dialog.asking))


def _changes_values(dialog: Dialog, reading: Reading) -> bool:
    """Whether it has values for the dialog, and is not simply the answer to its question."""
    if reading.sense not in CHANGES:
        return False
    if reading.more_rows or (dialog.batch and not dialog.asking):
        return True
    return bool(reading.words) and dialog.asking not in reading.words


def _is_other_request(dialog: Dialog, reading: Reading, floor: float = 0.0) -> bool:
    is_request = reading.sense is Sense.COMMAND and bool(reading.intent) and reading.probability >= floor
    return is_request and reading.command != dialog.command


def _belongs_elsewhere(dialog: Dialog, reading: Reading) -> bool:
    """Whether the text for a dialog asks for a variant of its intent with another command, as a personal
    matter does after "I have a question for the instructor"."""
    return reading.intent.startswith(f"{dialog.intent}.") and reading.command != dialog.command


def _takes_points(arg: Arg | None) -> bool:
    return bool(arg and arg.meaning and arg.meaning.sort is Sort.MARKS)


def _surely_cancels(reading: Reading) -> bool:
    return reading.sense is Sense.CANCEL and reading.probability >= VERY_SURE
