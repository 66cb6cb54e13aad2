"""Topics, pinned messages and the privacy mode of groups. The bot does without the rights that it lacks."""

from typing import Protocol

from telegram import Bot, ChatMember
from telegram.error import BadRequest, TelegramError

from bot.adapters.telegram.api_calls import PLACE, ChatCalls, Place, sendable, topic_in
from bot.core.messages import ChatGone, Topic
from protos.shared.logs import Logger

log = Logger(__name__)

TITLE_CHARACTERS_MAX = 128


class KnownTopics(Protocol):
    """Stores the ids of topics that the bot has created."""

    def topic(self, chat: str, topic_id: str) -> int | None: ...
    def keep_topic(self, chat: str, topic_id: str, thread: int) -> None: ...


class GroupFeatures:
    def __init__(self, bot: Bot, calls: ChatCalls, topics: KnownTopics) -> None:
        self._bot = bot
        self._calls = calls
        self._topics = topics

    async def enter(self, chat: str, topic: Topic) -> None:
        """Messages to the group are sent to the topic from now on, within the current task."""
        thread = self._topics.topic(chat, topic.id)
        if thread is None and topic.title:
            thread = await self._create(chat, topic)
        elif thread is not None and topic.title:
            # Only the latest topics are kept, and this one must not be created again.
            self._topics.keep_topic(chat, topic.id, thread)
        PLACE.set(Place(int(chat), thread))

    def remember(self, chat: str, topic: Topic) -> None:
        """Later messages with this topic are sent where the bot writes now."""
        thread = topic_in(int(chat))
        if thread is not None:
            self._topics.keep_topic(chat, topic.id, thread)

    async def pin(self, chat: str, message: str) -> bool:
        """Returns False without the right to pin messages."""
        try:
            await self._calls.with_retry(
                chat, lambda to: self._bot.pin_chat_message(to, int(message), disable_notification=True)
            )
        except (TelegramError, ChatGone) as refusal:
            log.info("a message in a chat was not pinned", chat=chat, why=str(refusal))
            return False
        return True

    async def gets_all_messages(self, chat: str) -> bool:
        """In privacy mode, which is the default, a bot that is no administrator gets a command without its
        name only if no other bot has written since it did, and no message that only mentions it."""
        if self._bot.can_read_all_group_messages:
            return True
        try:
            member = await self._calls.with_retry(
                chat, lambda to: self._bot.get_chat_member(to, self._bot.id)
            )
        except (TelegramError, ChatGone) as refusal:
            log.info("the rights in a chat are unknown", chat=chat, error=type(refusal).__name__)
            return False
        return member.status == ChatMember.ADMINISTRATOR

    async def _create(self, chat: str, topic: Topic) -> int | None:
        title = sendable(topic.title)[:TITLE_CHARACTERS_MAX]
        try:
            created = await self._calls.with_retry(chat, lambda to: self._bot.create_forum_topic(to, title))
        except (BadRequest, ChatGone) as refusal:
            log.info("a chat gets no topics", chat=chat, why=str(refusal))
            return None
        self._topics.keep_topic(chat, topic.id, created.message_thread_id)
        return created.message_thread_id
