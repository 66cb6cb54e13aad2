"""Does what a plain message probably means, and offers its other meanings as buttons."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core.bad_values import BadValue
from bot.core.chat_state import Dialog, LaterRequest
from bot.core.command import Command
from bot.core.declarations.roles import STUDENTS
from bot.core.declarations.understanding import CREATED_BY, Reading, Sense
from bot.core.dialogs.answers import with_sent_files
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dialogs.failures import buttons_for
from bot.core.dialogs.unused_words import not_acted_on
from bot.core.dispatch.starter import CommandStarter
from bot.core.drafts.drafts import item_of
from bot.core.i18n import N_, _, ngettext
from bot.core.memory.known_passwords import MASK
from bot.core.messages import PERMISSIONS, Button, Reply
from bot.core.parsing.vocabulary import SHORT_WORDS_MAX, begins_as_question
from bot.core.phrases import shorten
from bot.core.richtext import plain
from bot.core.turn import dialog_steps as steps
from bot.core.turn import repeatable
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.deletion import delete_incoming
from bot.core.turn.passwords import without_passwords

NOT_UNDERSTOOD = N_("I did not understand that. To see what I can do, open /help.")
LOOKS_LIKE_PASSWORD = N_(
    "That looks like a password, so I did not keep it. If it was a question, send it again with a question "
    "mark."
)
BELOW_ANSWER_MIN = 0.95
"""Below a person's message, a statement must so surely be a request: "Thursday works for me." is none."""
_REPLY_INTENT = "reply"
_POST = "post"
_ASK_TUTOR = Reading(Sense.QUESTION, 1.0, "tutor", command="ask", words={"to": "tutor"})


class Guesses:
    def __init__(self, conversation: ChatConversation, runner: DialogRunner, starter: CommandStarter) -> None:
        self._registry = conversation.registry
        self._conversation = conversation
        self._runner = runner
        self._starter = starter

    async def follow(self, reading: Reading | None, expired: Dialog | None = None) -> None:
        if reading is None:
            await self._runner.refuse(NOT_UNDERSTOOD, *self.first_steps())
        elif reading.sense is Sense.SECRET:
            await self.refuse_password()
        elif reading.sense is Sense.REMARK:
            first_steps = self.first_steps() if reading.intent == "greeting" else ()
            text = "\n".join([reading.label, *not_acted_on(reading.unused)])
            await self._runner.send(text, *first_steps, *map(self.button, reading.others))
            if reading.rest is not None:
                await self._offer_rest(reading.rest, "/rest")
        elif reading.sense is Sense.UNCLEAR:
            # The answers to a question about one request share an intent, and so would their request ids.
            suffixes = (f"/{number}" if reading.intent else "" for number in range(len(reading.others)))
            await self._runner.send(reading.label, *map(self.button, reading.others, suffixes, strict=False))
        elif reading.sense is Sense.QUESTION and (error := self._error_in(reading)):
            # No dialog is opened, because it would take the next message for the question.
            await self._runner.refuse(error)
        else:
            await self._start_in_turn(reading, expired)

    async def _start_in_turn(self, reading: Reading, expired: Dialog | None) -> None:
        """A part that is not surely a request is only offered."""
        chat, earlier = self._conversation, self._conversation.state.later
        requests = [self._later(part) for part in reading.later_parts if part.sense is Sense.COMMAND]
        chat.state = replace(chat.state, later=tuple(requests) or earlier)
        waits = await self._start(reading, expired)
        if requests and not (waits or await self.start_later()):
            chat.state = replace(chat.state, later=earlier)
        for number, part in enumerate(reading.later_parts, 1):
            if part.sense is not Sense.COMMAND:
                chat.running = None
                await self._offer_rest(part, "/rest" * number)

    def _later(self, part: Reading) -> LaterRequest:
        username, rows = self._conversation.state.username, tuple(map(dict, part.rows))
        words = part.part or part.label
        return LaterRequest(
            username, part.command, part.intent, rows, part.unused, words, part.suggested, part.only_notifies
        )

    def _with_created(self, later: LaterRequest) -> LaterRequest | None:
        """None if the request is about an assignment that the user has not created after all."""
        sight, created = self._conversation.outcome.sight, {}
        assignments = [each for each in sight.ids if each.startswith("A")] if sight else []
        if sight and sight.saved_by and sight.request and assignments:
            created[CREATED_BY + sight.request.command] = assignments[0]
        rows = tuple({name: created.get(word, word) for name, word in row.items()} for row in later.rows)
        is_missing = any(word.startswith(CREATED_BY) for row in rows for word in row.values())
        return None if is_missing else replace(later, rows=rows)

    async def start_later(self) -> bool:
        """Starts the later requests until one waits for the user. Returns whether one does."""
        chat = self._conversation
        if chat.state.waiting is None:
            later = tuple(filter(None, map(self._with_created, chat.state.later)))
            chat.state = replace(chat.state, later=later)
        is_refused = chat.outcome.is_last_refused and not chat.outcome.has_saved
        if is_refused and chat.state.waiting is None and (dropped := self._runner.drop_later()):
            chat.running = None
            await self._runner.send("\n".join(dropped))
        while chat.state.later and chat.state.waiting is None:
            first, *others = chat.state.later
            chat.state, chat.running = replace(chat.state, later=tuple(others)), None
            if first.username != chat.state.username or first.command not in self._registry.commands:
                continue
            reading = Reading(Sense.COMMAND, 1.0, first.intent, command=first.command, unused=first.unused)
            reading = replace(
                reading, words=first.rows[0], more_rows=first.rows[1:], suggested=first.suggested
            )
            if await self._start(reading, None, f"/later{len(others)}"):
                return True
        return bool(chat.state.later)

    def as_reply(self, text: str) -> list[Reading]:
        """The message as a reply to the answer above it; nothing if there is no such answer."""
        call = self._conversation.invited
        command = self._registry.command_of(call)
        if command is None or not command.roles & self._conversation.roles:
            return []
        words = {command.args[0].name: call.partition(":")[2], **({"text": text} if text else {})}
        return [Reading(Sense.COMMAND, 1.0, _REPLY_INTENT, _("Send as a reply"), command.name, words)]

    def after_answer(self, reading: Reading | None, line: str) -> Reading | None:
        """Right below a person's answer, a line that asks for no command gets the card of a reply. For other
        lines, and for a question below a thread that only allows a reply, it is a button."""
        if reading is None or not (replies := self.as_reply(line)) or self._error_in(replies[0]):
            return reading
        if reading.sense is Sense.REMARK and not self._conversation.is_reply_likely:
            return reading
        is_doubtful = reading.sense is Sense.COMMAND and reading.probability < BELOW_ANSWER_MIN
        is_doubtful = is_doubtful and self._conversation.is_reply_likely and line.endswith(".")
        is_request = reading.sense not in {Sense.QUESTION, Sense.UNCLEAR} and not is_doubtful
        if _is_for_tutor(self._conversation, line) or is_request:
            return replace(reading, others=[*reading.others, *replies])
        return replace(replies[0], others=[each for each in (reading, *reading.others) if each.command])

    async def follow_after_command(self, reading: Reading) -> None:
        self._conversation.running = None
        await self._start(reading, None, "/after")

    async def _start(self, reading: Reading, expired: Dialog | None, suffix: str = "") -> bool:
        """Returns whether the command waits for the user."""
        conversation, before = self._conversation, self._conversation.state.dialog
        guessed = self._starter.new_dialog(self._registry.commands[reading.command], suffix=suffix)
        self._runner.offers = [
            repeatable.replacing_button(
                conversation,
                each.label,
                guessed,
                self._dialog(each, f"{suffix}/{number}" if each.intent == reading.intent else suffix),
            )
            for number, each in enumerate(reading.others)
        ]
        await self._starter.start_reading(reading, expired, suffix)
        self._runner.offers = []
        after, sight = conversation.state.dialog, conversation.outcome.sight
        if sight and sight.request and reading.question:  # for "no, I want help with it"
            conversation.outcome.sight = replace(
                sight, request=replace(sight.request, others=[reading.question])
            )
        return after is not None and (before is None or after.request_id != before.request_id)

    async def _offer_rest(self, rest: Reading, suffix: str) -> None:
        text = _("You also wrote “{words}”. For that, tap the button.", words=shorten(rest.part))
        await self._runner.send(
            text, repeatable.button(self._conversation, rest.label, self._dialog(rest, suffix))
        )

    def offer_help(self, reading: Reading | None) -> None:
        """Adds a button to the next reply that sends the message to the tutor."""
        if reading is not None and reading.question is not None:
            self._runner.offers = [self.button(replace(reading.question, label=_("Get help")))]

    def offer_as_work(self, label: str, hand_in: Dialog, text: str) -> None:
        """Below the next reply: a button that adds the text to the draft after all."""
        collector = self._registry.commands[hand_in.command]
        work = self._work(collector, item_of(collector, hand_in), text)
        self._runner.offers = [repeatable.button(self._conversation, label, work)]

    def _work(self, collector: Command, item: Mapping[str, str], text: str) -> Dialog:
        text_arg = steps.text_arg(collector)
        words = {**item, text_arg.name: text} if text and text_arg else item
        return self._dialog(Reading(Sense.COMMAND, 1.0, collector.name, command=collector.name, words=words))

    async def ask_whether_work(
        self, collector: Command, text: str, reading: Reading | None, item: Mapping[str, str] | None = None
    ) -> None:
        """Asks whether code or files are work for the command `collector`. `reading` is that of the text."""
        incoming = self._conversation.incoming
        work, left_out = with_sent_files(
            self._conversation, collector, self._work(collector, item or {}, text)
        )
        question = (reading and reading.question) or _ASK_TUTOR
        buttons = [repeatable.button(self._conversation, _("Hand in"), steps.with_time(work, incoming))]
        buttons += map(self.button, self.as_reply(text))
        if text:
            buttons.append(self.button(replace(question, label=_("Get help"))))
        if incoming.files:
            words = {**question.words, "to": "instructor"}
            label = _("Ask the instructor")
            buttons.append(self.button(replace(question, intent=steps.INSTEAD, label=label, words=words)))
        meant = []
        if reading is not None and reading.sense is not Sense.QUESTION:
            meant = [reading] if reading.command else [*reading.others]
        if all(each.command != _POST for each in meant):
            meant += _as_post_with_files(self._conversation, text)
        # A second button for the collector would replace the dialog of the first, which has the files.
        meant = [each for each in meant if each.command != collector.name]
        buttons += [self.button(each) for each in meant if each.sense is Sense.COMMAND]
        lines = (left_out, _("Hand in, or get help?"))
        await self._runner.send("\n".join(filter(None, lines)), *buttons)

    async def ask_what_files_are_for(self, commands: Sequence[Command]) -> None:
        """Offers the commands that can take all files of the message. If none can, the others are offered,
        and ask for their files."""
        conversation, buttons, fitting = self._conversation, [], []
        for command in commands:
            (plain,) = buttons_for(self._registry, [command.name], conversation.roles)
            empty = self._starter.new_dialog(command, command.name, f"/{command.name}")
            dialog, left_out = with_sent_files(conversation, command, empty)
            if not left_out:
                fitting.append(repeatable.button(conversation, plain.label, dialog))
            buttons.append(plain if left_out else fitting[-1])
        question, offered = _question_about_files(conversation, buttons, fitting)
        await self._runner.send(question, *offered)

    async def offer_long_text(self, collector: Command, text: str, reading: Reading | None) -> None:
        """Begins a draft with the text, so that the next messages are added to it: a chat service may have
        split the text. A command that sends the text to a person is offered as a button."""
        text_arg = steps.text_arg(collector)
        meant = [reading, *reading.others] if reading else []
        others = [each for each in meant if self.carries(each, text)]
        words = {text_arg.name: text} if text_arg else {}
        await self._runner.send(_("That is very long for a question, so I take it for work to hand in."))
        await self._start(
            Reading(Sense.COMMAND, 1.0, command=collector.name, words=words, others=others), None
        )

    def carries(self, reading: Reading, text: str) -> bool:
        """Whether the reading's command takes most of the text as one of its values."""
        has_most = any(2 * len(word) > len(text) for word in reading.words.values())
        return has_most and not self._error_in(reading)

    async def refuse_password(self) -> None:
        incoming = self._conversation.incoming
        is_known = self._conversation.host.passwords.occurs_in(incoming.chat, incoming.text.strip())
        if await self.return_other_words():
            await delete_incoming(self._conversation)
        elif len(incoming.text.split()) <= SHORT_WORDS_MAX or is_known:
            await delete_incoming(self._conversation)
            await self._runner.refuse(LOOKS_LIKE_PASSWORD)
        else:  # the chat has the only copy, and nothing says which word to hide
            text = _(
                "I have not used that message, because it may have a password. If so, change the password."
            )
            await self._conversation.send(Reply(plain(text), refused=True, transient=True))
        if incoming.files:
            await self._runner.refuse(_("Please send the files of that message again."))

    async def return_other_words(self) -> bool:
        """Sends the message back without its password, and returns whether it did. It may have a second
        password, so no history stores it, and a short one is sent back only during a hand-in."""
        conversation, text = self._conversation, self._conversation.incoming.text.strip()
        rest = without_passwords(conversation, text)
        dialog = conversation.state.dialog
        if rest in {MASK, text} or (len(text.split()) <= SHORT_WORDS_MAX and not (dialog and dialog.origin)):
            return False
        await self._runner.refuse(
            _("Your message has a password in it, and is not saved. Here is the rest, to send again:")
        )
        await conversation.send(Reply(plain(rest), transient=True))
        return True

    def button(self, reading: Reading, suffix: str = "") -> Button:
        return repeatable.button(self._conversation, reading.label, self._dialog(reading, suffix))

    def first_steps(self) -> list[Button]:
        roles = self._conversation.roles
        return buttons_for(self._registry, self._registry.first_steps.get(roles - PERMISSIONS, ()), roles)

    def _dialog(self, reading: Reading, suffix: str = "") -> Dialog:
        """The reading's command with the valid ones of its values, and the attachments of a message."""
        command = self._registry.commands[reading.command]
        dialog = self._starter.new_dialog(command, reading.intent, f"{suffix}/{reading.intent}")
        dialog = steps.with_reading(command, dialog, reading, self._conversation.incoming.message)
        dialog = steps.with_rows(command, dialog, reading.rows)
        if steps.message_arg(command) or self._conversation.roles.isdisjoint(STUDENTS):
            dialog, _left_out = with_sent_files(self._conversation, command, dialog)
        return dialog

    def _error_in(self, reading: Reading) -> str:
        try:
            for arg in self._registry.commands[reading.command].args:
                if arg.name in reading.words:
                    arg.parse(reading.words[arg.name])
        except BadValue as bad:
            return str(bad)
        return ""


def _is_for_tutor(chat: ChatConversation, line: str) -> bool:
    """Whether a line below a message that takes replies is a question for the tutor, and no reply."""
    return not chat.is_reply_likely and (chat.incoming.ends_with_question_mark or begins_as_question(line))


def _as_post_with_files(chat: ChatConversation, text: str) -> list[Reading]:
    """The message as a post to the class, if it has both a text and files."""
    if not (chat.incoming.files and text and _POST in chat.registry.commands):
        return []
    return [Reading(Sense.COMMAND, 1.0, _POST, _("Post to the class"), _POST, {"text": text})]


def _question_about_files(
    chat: ChatConversation, buttons: Sequence[Button], fitting: Sequence[Button]
) -> tuple[str, Sequence[Button]]:
    """Returns the question and its buttons. `fitting` are the `buttons` whose command takes all files."""
    count = len(chat.incoming.files)
    question = ngettext("What is this file for?", "What are these {count} files for?", count)
    if count > 1 and 0 < len(fitting) < len(buttons):
        hint = _("For other choices, such as an import, send one file at a time.")
        return f"{question}\n{hint}", fitting
    return question, buttons
