"""Adds the tutor's short answers to the messages that already show its quotes."""

from dataclasses import replace

from bot.client import Thread
from bot.commands.questions.answers import adds_to_quotes, short_answers, tutor_text
from bot.commands.questions.ask import ASKS_ON
from bot.commands.routing import Notice
from bot.core.chat_state import ChatStore, using_locale
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Adapter, Delivery, Notifications, Refused, Reply
from bot.core.references import resolved
from bot.core.richtext import lines
from bot.notifications.event_messages import as_message
from protos.shared.logs import Logger

log = Logger(__name__)


def finished(reply: Reply, thread: Thread, calendar: Calendar) -> Reply:
    """The reply with the short answers, if the reply waits for those of this question. `brief` has only
    these, and is empty if they only repeat the quotes."""
    if reply.unfinished is None or reply.unfinished.item != thread.id:
        return reply
    answer = thread.tutor_answer
    if answer is None or answer.outdated or not (written := short_answers(thread.question.text, answer)):
        return replace(reply, unfinished=None)
    text = reply.text.replace(reply.unfinished.text, tutor_text(answer, calendar))
    if not adds_to_quotes(thread.question.text, answer):
        return replace(reply, text=text, unfinished=None)
    alone = Notice(_("The tutor adds to its answer to {query}", query=thread.label), lines(*written))
    return replace(reply, text=text, unfinished=None, brief=as_message(alone).text)


async def add_short_answers(
    adapter: Adapter,
    notifications: Notifications,
    store: ChatStore,
    chat: str,
    thread: Thread,
    calendar: Calendar,
) -> None:
    """Edits the messages. Where that is impossible, the short answers are a notification, unless they only
    repeat the quotes or the user has deleted the message. Idempotent; raises what the adapter raises, except
    Refused."""
    for messages, shown in store.unfinished(chat):
        with using_locale(store.load(chat)):
            reply = resolved(finished(shown, thread, calendar))
        if reply.unfinished:
            continue
        try:
            if reply.text != shown.text and adapter.capabilities.edits and len(messages) == 1:
                await adapter.edit(chat, messages[0], replace(reply, delivery=Delivery(finishes=True)))
            elif reply.brief:
                for message in await notifications.send(chat, Reply(reply.brief, is_notification=True)):
                    store.keep_on_reply(chat, message, ASKS_ON)
        except Refused as refusal:
            log.info("a chat gets no short answer", chat=chat, why=str(refusal))
        store.forget_unfinished(chat, messages)
