"""Decides which prompt a line was written for.

A prompt gives a line without a command its meaning: a question or the card of the open dialog, or the latest
Reply.next_message. Another tab or device can replace it while the user writes. So the chat's state keeps its
latest prompts, and each message says what its writer saw (Incoming.view).

A line answers the open prompt if its writer saw that when they began, or had asked for it from the same tab.
The next piece of work, a quiz's next question, and a card that replaces another must also have appeared
before the line was sent. Otherwise:

- A "yes" that was typed before the card changed shows the card again.
- A text for a quiz's question is stored for the question that the writer saw, because the quiz may close
  before they could be asked.
- Any other line is held until the user chooses its prompt (`held_lines`).

Telegram says only where in the chat a line arrived, and when. So a line is also held there if it repeats the
last answer within READING_SECONDS, or if it is the first about other work after the grader has left some work
without a grade.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from hashlib import sha256

from bot.core.chat_state import NEXT_MESSAGE, ChatState, Dialog, Prompt, Shown
from bot.core.command import Command
from bot.core.declarations.confirmation import AMENDMENTS
from bot.core.drafts.drafts import item_of
from bot.core.messages import Incoming, Moment, View
from bot.core.parsing import parser
from bot.core.parsing.grader_words import is_for_bot
from bot.core.parsing.vocabulary import confirms, is_button_word
from bot.core.registry import Registry
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

PROMPTS_MAX = 8
SHOWN = "shown"
"""The argument of a Reply.next_message that has the digest of what its card shows."""
DATE_STEP_SECONDS = 1.0
"""Telegram's dates are whole seconds."""
READING_SECONDS = 2.0
"""Nobody reads and answers a question faster."""

NOTHING = Prompt()
"""A line is a new message."""
FORGOTTEN = Prompt("forgotten")
"""Any prompt before those that the state keeps."""


# --- the chat's prompts ---


def prompts_of(registry: Registry, state: ChatState, expected: str) -> tuple[Prompt, ...]:
    """The latest prompts, the open one last. `expected` is the latest Reply.next_message."""
    known, current = state.prompts or (NOTHING,), _open_prompt(registry, state, expected)
    # They differ after a move to another bot, and in the state of an earlier release.
    return known if known[-1].key == current.key else (current,)


def after_message(
    conversation: ChatConversation, before: ChatState, expected: str, request_id: str, now: float
) -> tuple[Prompt, ...]:
    """The prompts after the message with this request id has been handled."""
    known, incoming = conversation.prompts, conversation.incoming
    if conversation.state.username != before.username:
        known = tuple(replace(each, call="", work="") for each in known)
    last, new = known[-1], _open_prompt(conversation.registry, conversation.state, expected)
    is_command = bool(incoming.press) or parser.parse_call(incoming.text.strip()) is not None
    is_same = (new.key, new.version) == (last.key, last.version)
    # After a mistyped "/grade Essay bne", the points for Ben must not reach the piece that is still open.
    if is_same and not (new.work and is_command and conversation.outcome.has_refused):
        is_asked_again = new.call and not new.work and NEXT_MESSAGE in conversation.outcome.on_reply
        if new.content != last.content or is_asked_again:
            last = replace(last, content=new.content, changed_at=now, changed_by=request_id)
        return (*known[:-1], last)
    new = replace(new, message=conversation.outcome.last_shown, shown_at=now, cause=request_id)
    if new.is_card and last.is_card and new.content == last.content:
        new = replace(new, is_renewed=True)
    if is_same or new.call or (new.is_card and last.is_card and new.key != last.key):
        new = replace(new, must_be_seen=True)
    if new.call and last.call and not is_command and incoming.message:
        new = replace(new, echo=_echo(incoming))
    if new.work and (is_command or not conversation.outcome.has_saved):
        new = replace(new, rival=last.rival if new.work == last.work else _work_before(known, new))
    if last.work and last.work != new.work:
        last = replace(last, is_abandoned=not conversation.outcome.has_saved)
    return (*known[:-1], last, new)[-PROMPTS_MAX:]


def call_as_shown(prompt: Prompt) -> str:
    """The call with its card's digest. If the card has changed, it is unknown which version a writer saw."""
    return (
        f"{prompt.call}:{SHOWN}={prompt.content}" if prompt.content and not prompt.changed_at else prompt.call
    )


def words_of_call(command: Command, call: str) -> dict[str, str]:
    body = parser.parse_button(call, [arg.name for arg in command.args]).body
    return parser.parse_arguments(body, command.args).words


def _open_prompt(registry: Registry, state: ChatState, expected: str) -> Prompt:
    if state.dialog is not None and state.dialog.command in registry.commands:
        return _of_dialog(registry.commands[state.dialog.command], state.dialog)
    command = registry.command_of(expected)
    if command is None:
        return NOTHING
    call = expected
    if subject := command.subject:
        parts = (each.partition("=") for each in expected.split(":"))
        call = ":".join(name + sign + word for name, sign, word in parts if not sign or name in subject.args)
    words = words_of_call(command, expected)
    return Prompt(_digest(call), call=call, work=_work(command, words), content=words.get(SHOWN, ""))


def _of_dialog(command: Command, dialog: Dialog) -> Prompt:
    given = sorted(each for each in dialog.words.items() if command.arg(each[0]) or each[0] == AMENDMENTS)
    # A paragraph is for its draft, whatever else that has got meanwhile.
    place = item_of(command, dialog) if command.collects else (given, dialog.asking)
    return Prompt(
        _digest(command.name, place),
        dialog=steps.tag(dialog),
        work=_work(command, dialog.words),
        is_card=not dialog.asking,
        content=_digest(steps.tag(dialog) if command.collects else command.name, given, dialog.files),
        version=_digest(replace(dialog, expires_at=0, shown=Shown())),
    )


def _work(command: Command, words: Mapping[str, str]) -> str:
    named = words.get(command.subject.args[0]) if command.subject and command.grades else None
    return _digest([named]) if named else ""


def _work_before(known: Sequence[Prompt], new: Prompt) -> str:
    """The key of the last prompt about work to grade, if that is other work and was open recently."""
    left_at = new.shown_at
    for each in reversed(known):
        if each.work:
            is_recent = new.shown_at - left_at < steps.LIFETIME_SECONDS
            is_left = each is known[-1] or (is_recent and (each.is_abandoned or bool(new.dialog)))
            return each.key if is_left and each.work != new.work else ""
        left_at = each.shown_at
    return ""


def _echo(incoming: Incoming) -> str:
    return _digest(incoming.text.strip())[:4]


def _digest(*parts: object) -> str:
    return sha256(ascii(parts).encode()).hexdigest()[:10]


# --- what a line was written for ---


def decides(registry: Registry, state: ChatState, incoming: Incoming) -> bool:
    """Whether the message stands for a button of the open dialog, as "yes" does."""
    line, command = incoming.text.strip(), registry.commands.get(state.dialog.command if state.dialog else "")
    return command is not None and not incoming.files and (is_button_word(line) or confirms(line, command))


def other_prompt(
    registry: Registry, state: ChatState, known: Sequence[Prompt], incoming: Incoming
) -> Prompt | None:
    """The earlier prompt that the message may have been written for. None if it is for the open one."""
    view, current = incoming.view, known[-1]
    if view is None:
        return None
    if incoming.reply_to.isdecimal():
        if state.dialog is None:
            return None
        if incoming.reply_to != state.dialog.shown.card:
            replied = Moment(int(incoming.reply_to), view.sent.time)
            view = View(view.sent, began=replied, before=frozenset())
    is_decision = decides(registry, state, incoming)
    meant = _meant(known, view, is_decision=is_decision)
    if incoming.files and meant is not FORGOTTEN and not (meant.dialog or current.dialog):
        return None  # a Reply.next_message gets no files
    if meant.key != current.key or (is_decision and meant.version != current.version):
        return meant
    return _rival(known, incoming) if view.began is None and not incoming.reply_to else None


def _meant(known: Sequence[Prompt], view: View, *, is_decision: bool) -> Prompt:
    """The last prompt that the writer saw when they began, or could expect after their own messages."""
    meant, has_missed_card = FORGOTTEN, False
    for each in known:
        if _was_shown(each, view.began or view.sent):
            meant, has_missed_card = each, False
            continue
        is_own = view.before is None or each.cause in view.before
        has_missed_card |= is_decision and each.key == known[-1].key and (each.is_renewed or not is_own)
        if has_missed_card:
            continue
        if is_own and (not each.must_be_seen or _was_shown(each, view.sent)):
            meant = each
        elif is_own and each.key == meant.key:
            meant = FORGOTTEN  # their command has failed to replace it
        elif each.cause in view.meanwhile and each.dialog and (not meant.key or meant.dialog == each.dialog):
            meant = each  # they wrote first, and then pressed the button that asks for it
    return meant


def _was_shown(prompt: Prompt, moment: Moment) -> bool:
    return prompt.message <= moment.message if prompt.message else prompt.shown_at <= moment.time


def _rival(known: Sequence[Prompt], incoming: Incoming) -> Prompt | None:
    """For a service that does not say when a line was begun, or on which device."""
    current = known[-1]
    if current.work and is_for_bot(incoming.text):
        return None
    seconds = max(0.0, incoming.sent_at - current.shown_at)
    if current.echo == _echo(incoming) and seconds < READING_SECONDS:
        return known[-2]
    if not current.rival:
        return None
    rival = next((each for each in reversed(known) if each.key == current.rival), FORGOTTEN)
    # Without a dialog, the command itself asks before it saves a grade: see `may_be_unseen`.
    return rival if rival.is_abandoned or current.dialog or rival is FORGOTTEN else None


def may_be_unseen(known: Sequence[Prompt], incoming: Incoming) -> bool:
    """Whether the line may have been begun at other work, or before another tab changed the open work's card.
    Such a line can change that card, but must not save a grade."""
    view, current = incoming.view, known[-1]
    if view is None or incoming.reply_to or incoming.chosen_prompt is not None:
        return False
    if view.began is None:
        return len(known) == PROMPTS_MAX or any(each.work not in {"", current.work} for each in known)
    is_own_change = view.before is None or current.changed_by in view.before | view.meanwhile
    if current.changed_at > view.began.time and not is_own_change:
        return True
    seen = next((each for each in reversed(known) if _was_shown(each, view.began)), FORGOTTEN)
    return seen.key != current.key and any(
        each.work not in {"", current.work} for each in (seen, *known[-2:])
    )
