"""Runs an action or a query, and tells its result from a refusal and a question about effects."""

from dataclasses import dataclass, replace
from hashlib import sha256

from bot.core.bad_values import BadValue
from bot.core.call_options import PressTimes, sharing_reads
from bot.core.chat_state import using_locale
from bot.core.declarations.actions import Action, ActionRefused
from bot.core.dialogs.cards import Cards
from bot.core.errors import LmsError, labelled
from bot.core.i18n import N_
from bot.core.messages import Reply
from bot.core.previews.effects import EffectsChanged
from bot.core.previews.write_reports import collecting_writes
from bot.core.richtext import Text, plain
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.undoing import note_change

_UNDECIDED = frozenset({"UNAUTHENTICATED", "UNAVAILABLE", "UNKNOWN", "INTERNAL"})
_TYPED_FIELDS = {"title": N_("Title"), "text": N_("Text"), "points": N_("Points"), "feedback": N_("Feedback")}
"""The labels of the fields that many screens have. An action can name them more exactly."""


@dataclass(frozen=True, slots=True)
class ActionCall:
    action: Action
    request: object
    effects: int = 0
    """The digest of the effects to which the user has agreed."""
    first_sent: float = 0.0
    """Of a repetition. The nodes refuse it if they no longer know the outcomes of that time."""


@dataclass(frozen=True, slots=True)
class ActionOutcome:
    reply: Reply
    """It has the result. Its text is the refusal or the question."""
    reason: str = ""
    """Of a refusal by the nodes: a key of protos/errors/."""
    effects: int | None = None
    """Of a question: the digest with which the page can send the action again."""
    undo: str = ""
    """The data of the button that takes the action back, if that is possible."""


class ActionConversation(ChatConversation):
    @property
    def request_id(self) -> str:
        """It does not depend on the chat, because a page also repeats an action after a new sign-in."""
        return sha256(f"action {self.incoming.request_id}".encode()).hexdigest()[:32]


async def run_action(chat: ChatConversation, call: ActionCall) -> ActionOutcome:
    """Raises LmsError if the session has ended, or the nodes have not decided."""
    chat = chat.in_term(chat.state.past_term).agreed_to(call.effects)
    chat = chat.with_times(PressTimes(chat.incoming.sent_at, call.first_sent))
    with (
        using_locale(chat.state),
        sharing_reads(chat) as chat,
        collecting_writes() as writes,
    ):
        if call.action.writes:
            chat.options.shared_reads.stop()
        outcome = await _outcome(chat, call)
        undo = note_change(chat, call.action.name, writes)
        reply = call.action.adapt(chat, outcome.reply) if call.action.adapt else outcome.reply
        reply = chat.registry.without_forbidden(reply, chat.roles)
        if chat.registry.titles:
            reply = await chat.registry.titles.shown(chat, reply)
    return replace(outcome, reply=reply, undo=undo.data if undo else "")


async def _outcome(chat: ChatConversation, call: ActionCall) -> ActionOutcome:
    try:
        with labelled(**_TYPED_FIELDS):
            result = await call.action.perform(chat, call.request)
    except EffectsChanged as changed:
        question = Cards(chat, {}).question_about(changed.preview)
        return ActionOutcome(Reply(question), effects=changed.preview.digest_anyway)
    except ActionRefused as refused:
        return ActionOutcome(Reply(plain(str(refused)), refused=True, result=refused.result))
    except BadValue as bad:
        return ActionOutcome(Reply(plain(str(bad)), refused=True))
    except LmsError as error:
        # A busy node has not looked up whether an earlier attempt was saved.
        may_repeat = call.first_sent or call.action.is_field
        is_busy = error.code == "RESOURCE_EXHAUSTED" and error.retry_after and may_repeat
        if error.code in _UNDECIDED or is_busy or not str(error):
            raise
        return ActionOutcome(Reply(plain(error.explanation()), refused=True), error.reason)
    if call.action.writes:
        chat.outcome.saved_by.add(call.action.name)
    return ActionOutcome(Reply(Text(), result=result))
