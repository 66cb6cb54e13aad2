"""The people of a test, and what they do in their Telegram apps."""

from itertools import count

from bot.adapters.telegram import double_taps
from bot.adapters.telegram.keyboards import MORE
from bot.core.richtext import units
from tests.bot.telegram.apps import App, android, delivered
from tests.bot.telegram.protocol import BOT, BotMessage, Json, chat_json
from tests.bot.telegram.server import BotApiServer

# These people press a button as soon as it is there.
double_taps.DOUBLE_TAP_SECONDS = 0.0

_query_ids = count(1)


class Person:
    """Somebody in one chat with the bot; in a group when `group`, a negative number, says which."""

    def __init__(self, server: BotApiServer, number: int, group: int = 0, language: str = "en") -> None:
        self._server = server
        self._number = number
        self._language = language
        self.chat = group or number
        self.thread = 0
        """The topic of the group in which this person writes; 0 outside of topics."""
        self.app: App = android
        self._last: Json = {}
        self._read = 0
        self._versions_read = 0
        """Of the last message that was read."""

    # --- doing; each returns the update that the bot gets ---

    def say(
        self, text: str, reply_to: BotMessage | None = None, forwarded: bool = False, later: int = 0
    ) -> Json:
        """`later` by so many seconds than what was said before, as Telegram dates it."""
        message = self._message(**self._typed("text", text))
        message["date"] += later
        if forwarded:
            sender = {"type": "hidden_user", "date": 1_700_000_000, "sender_user_name": "Somebody"}
            message["forward_origin"] = sender
        if reply_to is not None:
            message["reply_to_message"] = {
                "message_id": reply_to.id,
                "date": 1_800_000_000,
                "chat": chat_json(self.chat),
                "from": BOT,
                "text": reply_to.text,
            }
        return self._deliver({"message": message})

    def say_with_link(self, before: str, words: str, url: str, after: str = "") -> Json:
        """`words` lead to `url`, which is not seen."""
        link = {"type": "text_link", "offset": units(before), "length": units(words), "url": url}
        return self._deliver({"message": self._message(text=before + words + after, entities=[link])})

    def send_file(
        self, name: str, content: bytes, caption: str = "", size: int | None = None, album: str = ""
    ) -> Json:
        """`size` is what Telegram says it is, when that is not so."""
        document = {
            "file_id": self._server.keep_file(content),
            "file_unique_id": f"unique-{name}",
            "file_name": name,
            "mime_type": "text/markdown" if name.endswith(".md") else "application/octet-stream",
            "file_size": len(content) if size is None else size,
        }
        return self._deliver({"message": self._captioned(caption, album, document=document)})

    def send_photo(self, content: bytes, caption: str = "", album: str = "") -> Json:
        """Telegram keeps a thumbnail beside it."""
        sizes = [
            {
                "file_id": self._server.keep_file(kept),
                "file_unique_id": f"unique-photo-{width}",
                "width": width,
                "height": width,
                "file_size": len(kept),
            }
            for width, kept in ((90, b"thumbnail"), (1280, content))
        ]
        return self._deliver({"message": self._captioned(caption, album, photo=sizes)})

    def send_nameless_file(self, content: bytes, caption: str = "") -> Json:
        """As some clients do: without a name, a type or a size."""
        document = {"file_id": self._server.keep_file(content), "file_unique_id": "unique-nameless"}
        return self._deliver({"message": self._captioned(caption, "", document=document)})

    def send_voice(self, content: bytes) -> Json:
        voice = {
            "file_id": self._server.keep_file(content),
            "file_unique_id": "unique-voice",
            "duration": 3,
            "mime_type": "audio/ogg",
            "file_size": len(content),
        }
        return self._deliver({"message": self._message(voice=voice)})

    def send_video_note(self, content: bytes) -> Json:
        note = {
            "file_id": self._server.keep_file(content),
            "file_unique_id": "unique-note",
            "length": 240,
            "duration": 3,
            "file_size": len(content),
        }
        return self._deliver({"message": self._message(video_note=note)})

    def send_sticker(self) -> Json:
        sticker = {
            "file_id": "sticker",
            "file_unique_id": "unique-sticker",
            "type": "regular",
            "width": 512,
            "height": 512,
            "is_animated": False,
            "is_video": False,
        }
        return self._deliver({"message": self._message(sticker=sticker)})

    def send_unknown_kind(self) -> Json:
        """A message that is newer than the bot's library."""
        return self._deliver({"message": self._message(hologram={"text": "My essay"})})

    def pin_something(self) -> Json:
        """What Telegram itself tells of a chat, in the place of a message."""
        return self._deliver({"message": self._message(new_chat_title="Raft, autumn")})

    def migrate(self, supergroup: int) -> Json:
        """The group becomes a supergroup with this id."""
        return self._deliver({"message": self._message(migrate_to_chat_id=supergroup)})

    def tap(self, message: BotMessage, label: str, expired: bool = False) -> Json:
        """`expired` when the tap reaches the bot too late to be answered."""
        data = next(data for row in message.rows for shown, data in row if shown == label)
        query_id = str(next(_query_ids))
        if expired:
            self._server.expired_queries.add(query_id)
        query = {
            "id": query_id,
            "from": self._self,
            "chat_instance": "1",
            "data": data,
            "message": {
                "message_id": message.id,
                "date": message.date,
                "chat": chat_json(self.chat),
                "from": BOT,
                "text": message.text,
                "reply_markup": {
                    "inline_keyboard": [
                        [{"text": shown, "callback_data": data} for shown, data in row]
                        for row in message.rows
                    ]
                },
            },
        }
        return self._deliver({"callback_query": query})

    async def unfold(self, message: BotMessage) -> None:
        """Presses More, if the message has that button, and waits for the others."""
        if more := [label for row in message.rows_now for label, data in row if data == MORE]:
            self.tap(message, more[0])
            await self._server.until(lambda: more[0] not in message.labels_now)

    def vote(self, message: BotMessage, *options: int) -> Json:
        """Choose options of a poll, which count from 0."""
        answer = {
            "poll_id": message.poll["id"],
            "user": self._self,
            "option_ids": list(options),
            "option_persistent_ids": [message.poll["options"][option]["persistent_id"] for option in options],
        }
        return self._deliver({"poll_answer": answer})

    def edit(self, update: Json, text: str) -> Json:
        """Change what was said in `update`: its text or, of a file, its caption."""
        changed = "text" if "text" in update["message"] else "caption"
        kept = {name: value for name, value in update["message"].items() if not name.endswith("entities")}
        message = {**kept, **self._typed(changed, text), "edit_date": int(self._server.clock())}
        return self._deliver({"edited_message": message})

    def replace_file(self, update: Json, name: str, content: bytes) -> Json:
        """Edit the message of `update`, so that it has another file."""
        file_id = self._server.keep_file(content)
        document = {"file_id": file_id, "file_unique_id": file_id, "file_name": name}
        message = {**update["message"], "document": document, "edit_date": int(self._server.clock())}
        return self._deliver({"edited_message": message})

    def redeliver(self) -> Json:
        """Telegram delivers the last update once more."""
        return self._server.deliver_again(self._last)

    def block(self) -> None:
        self._server.blocked.add(self.chat)

    # --- reading ---

    def messages(self) -> list[BotMessage]:
        """All that the bot has said here, oldest first."""
        return [message for message in self._server.said if message.chat == self.chat]

    async def hears(self, words: str) -> BotMessage:
        """The next unread message that contains `words`, in any version; all before it count as read. A
        later edit of the last one that was read is unread too."""

        def found() -> BotMessage | None:
            last = max(0, self._read - 1)
            for at, message in enumerate(self.messages()[last:], start=last):
                unread = message.versions[self._versions_read if at < self._read else 0 :]
                if any(words in version for version in unread):
                    self._read, self._versions_read = at + 1, len(message.versions)
                    return message
            return None

        try:
            return await self._server.until(found)
        except TimeoutError:
            unread = [message.text for message in self.messages()[self._read :]]
            raise AssertionError(f"did not hear {words!r} but {unread}") from None

    async def sees(self, message: BotMessage, words: str) -> str:
        """Returns the text of the message when it has been edited and contains `words`."""
        try:
            await self._server.until(lambda: words in message.text)
        except TimeoutError:
            raise AssertionError(f"did not see {words!r} but {message.text!r}") from None
        return message.text

    # --- making updates ---

    @property
    def _self(self) -> Json:
        return {
            "id": self._number,
            "is_bot": False,
            "first_name": f"Person {self._number}",
            "language_code": self._language,
        }

    def _message(self, **content: object) -> Json:
        return {
            "message_id": self._server.next_message_id(self.chat),
            "date": int(self._server.clock()),
            "chat": chat_json(self.chat),
            "from": self._self,
            **({"message_thread_id": self.thread, "is_topic_message": True} if self.thread else {}),
            **content,
        }

    def _typed(self, field: str, typed: str) -> Json:
        """The fields of a "text" or a "caption"."""
        text, entities = delivered(typed, self.app)
        name = "entities" if field == "text" else "caption_entities"
        return {field: text, **({name: entities} if entities else {})}

    def _captioned(self, caption: str, album: str, **content: object) -> Json:
        message = self._message(**content)
        if caption:
            message |= self._typed("caption", caption)
        if album:
            message["media_group_id"] = album
        return message

    def _deliver(self, update: Json) -> Json:
        self._last = self._server.deliver(update)
        return self._last
