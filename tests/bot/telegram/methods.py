"""The methods of the Bot API: what each does, and what it refuses, in Telegram's words."""

import time
from collections.abc import Awaitable, Callable
from itertools import count
from string import ascii_lowercase
from typing import TYPE_CHECKING, Any

from tests.bot.telegram.protocol import (
    BOT,
    BotMessage,
    Json,
    MessageDraft,
    Refusal,
    checked_picture,
    formatted,
    message_json,
    rows_of,
    scope_of,
)

if TYPE_CHECKING:
    from tests.bot.telegram.server import BotApiServer

DOWNLOAD_BYTES_MAX = 20 * 1024 * 1024
TEXT_UNITS_MAX = 4096
CAPTION_UNITS_MAX = 1024

_album_ids, _poll_ids = count(1), count(1)


async def get_me(server: BotApiServer, parameters: Json) -> Json:
    me = {**BOT, "can_read_all_group_messages": not server.privacy_mode}
    return {key: value for key, value in me.items() if key not in server.lacks}


async def get_chat_member(server: BotApiServer, parameters: Json) -> Json:
    """Returns the bot's own membership, whichever user is named."""
    if _reachable(server, parameters) not in server.rights:
        return {"user": BOT, "status": "member"}
    granted = ("can_manage_chat", "can_delete_messages", "can_pin_messages", "can_manage_topics")
    withheld = (
        *("can_be_edited", "is_anonymous", "can_manage_video_chats", "can_restrict_members"),
        *("can_promote_members", "can_change_info", "can_invite_users"),
        *("can_post_stories", "can_edit_stories", "can_delete_stories"),
    )
    rights = dict.fromkeys(granted, True) | dict.fromkeys(withheld, False)
    return {"user": BOT, "status": "administrator", **rights}


async def get_my_description(server: BotApiServer, parameters: Json) -> Json:
    return {"description": server.descriptions.get(parameters.get("language_code", ""), "")}


async def set_my_description(server: BotApiServer, parameters: Json) -> bool:
    if len(parameters["description"]) > 512:
        raise Refusal(400, "Bad Request: BOT_DESCRIPTION_TOO_LONG")
    server.descriptions[parameters.get("language_code", "")] = parameters["description"]
    return True


async def get_my_short_description(server: BotApiServer, parameters: Json) -> Json:
    return {"short_description": server.summaries.get(parameters.get("language_code", ""), "")}


async def set_my_short_description(server: BotApiServer, parameters: Json) -> bool:
    if len(parameters["short_description"]) > 120:
        raise Refusal(400, "Bad Request: BOT_SHORT_DESCRIPTION_TOO_LONG")
    server.summaries[parameters.get("language_code", "")] = parameters["short_description"]
    return True


async def get_updates(server: BotApiServer, parameters: Json) -> list[Json]:
    return await server.delivery.get_updates(parameters)


async def set_webhook(server: BotApiServer, parameters: Json) -> bool:
    return await server.delivery.set_webhook(parameters)


async def get_webhook_info(server: BotApiServer, parameters: Json) -> Json:
    return server.delivery.webhook_info()


async def delete_webhook(server: BotApiServer, parameters: Json) -> bool:
    return await server.delivery.delete_webhook(parameters)


# --- saying ---


async def send_message(server: BotApiServer, parameters: Json) -> Json:
    message = _composed(server, parameters, "text", TEXT_UNITS_MAX)
    if not message.text:
        raise Refusal(400, "Bad Request: message text is empty")
    return _say(server, message, parameters)


async def send_document(server: BotApiServer, parameters: Json) -> Json:
    message = _composed(server, parameters, "caption", CAPTION_UNITS_MAX)
    _attach(server, message, parameters["document"])
    return _say(server, message, parameters)


async def send_photo(server: BotApiServer, parameters: Json) -> Json:
    message = _composed(server, parameters, "caption", CAPTION_UNITS_MAX)
    message.picture = True
    _attach(server, message, parameters["photo"])
    checked_picture(message.content)
    return _say(server, message, parameters)


async def send_video(server: BotApiServer, parameters: Json) -> Json:
    message = _composed(server, parameters, "caption", CAPTION_UNITS_MAX)
    message.video = True
    _attach(server, message, parameters["video"])
    return _say(server, message, parameters)


async def send_poll(server: BotApiServer, parameters: Json) -> Json:
    """The message's text is what a person sees, with a letter for each option."""
    chat = _reachable(server, parameters)
    _admit(server, chat, 1)
    question, options = parameters["question"], [option["text"] for option in parameters["options"]]
    parse_mode = parameters.get("description_parse_mode")
    description, entities = formatted({**parameters, "parse_mode": parse_mode}, "description", 1024)
    right = parameters.get("correct_option_ids", [])
    if not 1 <= len(question) <= 300:
        raise Refusal(400, "Bad Request: poll question length must not exceed 300")
    if not 2 <= len(options) <= 12:
        raise Refusal(400, "Bad Request: poll must have at least 2 option")
    if not all(1 <= len(option) <= 100 for option in options):
        raise Refusal(400, "Bad Request: poll options length must not exceed 100")
    if (parameters.get("type") == "quiz") != bool(right):
        raise Refusal(400, "Bad Request: quiz poll must have a correct option")
    seen = [f"{letter}) {option}" for letter, option in zip(ascii_lowercase, options, strict=False)]
    text = "\n".join([description, question, *seen])
    message = BotMessage(0, chat, text, entities, rows_of(parameters), versions=[text])
    message.poll = {
        "id": f"poll-{next(_poll_ids)}",
        "question": question,
        "options": [{"text": option, "voter_count": 0, "persistent_id": option} for option in options],
        "total_voter_count": 0,
        "is_closed": False,
        "is_anonymous": parameters.get("is_anonymous", "true") == "true",
        "type": parameters.get("type", "regular"),
        "allows_multiple_answers": parameters.get("allows_multiple_answers") == "true",
        "allows_revoting": parameters.get("allows_revoting") == "true",
        "members_only": False,
        "correct_option_ids": right,
    }
    return _say(server, message, parameters)


async def stop_poll(server: BotApiServer, parameters: Json) -> Json:
    message = server.message(int(parameters["chat_id"]), int(parameters["message_id"]))
    if message is None or message.deleted or not message.poll:
        raise Refusal(400, "Bad Request: message with poll to stop not found")
    if message.poll["is_closed"]:
        raise Refusal(400, "Bad Request: poll has already been closed")
    message.poll["is_closed"] = True
    return message.poll


async def send_media_group(server: BotApiServer, parameters: Json) -> list[Json]:
    chat = int(parameters["chat_id"])
    media = parameters["media"]
    _admit(server, chat, len(media))
    if not 2 <= len(media) <= 10:
        raise Refusal(400, "Bad Request: there must be 2 to 10 media to send")
    kinds = {one["type"] for one in media}
    if "document" in kinds and len(kinds) > 1:
        raise Refusal(400, "Bad Request: document can't be mixed with other media types")
    album, messages = f"album-{next(_album_ids)}", []
    for one in media:
        message = BotMessage(0, chat, "", (), [], album=album, versions=[""])
        message.picture, message.video = one["type"] == "photo", one["type"] == "video"
        _attach(server, message, parameters.get(one["media"].removeprefix("attach://"), one["media"]))
        if message.picture:
            checked_picture(message.content)
        messages.append(message)
    return [_say(server, message, parameters) for message in messages]


async def send_message_draft(server: BotApiServer, parameters: Json) -> bool:
    if not server.drafts_known:
        raise Refusal(404, "Not Found: method not found")
    chat = _reachable(server, parameters)
    if chat < 0:
        raise Refusal(400, "Bad Request: TEXTDRAFT_PEER_INVALID")
    draft_id = int(parameters["draft_id"])
    if draft_id == 0:
        raise Refusal(400, "Bad Request: draft identifier must be non-zero")
    text, entities = formatted(parameters, "text", TEXT_UNITS_MAX)
    now = time.monotonic()
    former = [draft for draft in server.drafts if (draft.chat, draft.id) == (chat, draft_id)]
    if former and now - former[-1].at > server.draft_seconds:
        server.drafts_lapsed += 1
    server.drafts.append(MessageDraft(chat, draft_id, text, entities, now))
    return True


def _composed(server: BotApiServer, parameters: Json, name: str, units_max: int) -> BotMessage:
    """A message that is not said yet."""
    chat = _reachable(server, parameters)
    _admit(server, chat, 1)
    if server.refuses_web_apps and "web_app" in str(parameters.get("reply_markup")):
        raise Refusal(400, "Bad Request: inline keyboard button Web App URL 'x' is invalid")
    text, entities = formatted(parameters, name, units_max)
    return BotMessage(0, chat, text, entities, rows_of(parameters), versions=[text])


def _attach(server: BotApiServer, message: BotMessage, file: Json | str) -> None:
    """A file that is uploaded, or one of the same kind that was sent before, by its id."""
    if isinstance(file, str):
        named = server.sent_files.get(file)
        if named is None or (named.picture, named.video) != (message.picture, message.video):
            raise Refusal(400, "Bad Request: wrong file identifier/HTTP URL specified")
        message.file_name, message.content, message.file_id = named.file_name, named.content, file
        return
    if not file["content"]:
        raise Refusal(400, "Bad Request: file must be non-empty")
    message.file_name, message.content = file["name"], file["content"]
    message.file_id = f"sent-{len(server.sent_files) + 1}"
    server.sent_files[message.file_id] = message


def _thread_of(server: BotApiServer, parameters: Json) -> int:
    thread = int(parameters.get("message_thread_id", 0))
    if thread and (int(parameters["chat_id"]), thread) not in server.topics:
        raise Refusal(400, "Bad Request: message thread not found")
    return thread


def _say(server: BotApiServer, message: BotMessage, parameters: Json) -> Json:
    message.thread = _thread_of(server, parameters)
    message.id = server.next_message_id(message.chat)
    message.date = int(server.clock())
    server.said.append(message)
    server.other_bot_wrote_last.discard(message.chat)
    server.on_said(message)
    return message_json(message)


# --- changing what was said ---


async def edit_message_text(server: BotApiServer, parameters: Json) -> Json:
    chat = _reachable(server, parameters)
    _admit(server, chat, 1)
    message = server.message(chat, int(parameters["message_id"]))
    if message is None or message.deleted or message.file_name or message.poll:
        raise Refusal(400, "Bad Request: message to edit not found")
    text, entities = formatted(parameters, "text", TEXT_UNITS_MAX)
    rows = rows_of(parameters)
    if (text, entities, rows) == (message.text, message.entities, message.rows_now):
        raise Refusal(
            400,
            "Bad Request: message is not modified: specified new message content and reply markup are "
            "exactly the same as a current content and reply markup of the message",
        )
    message.text, message.entities, message.rows = text, entities, rows
    message.rows_left = None
    message.versions.append(text)
    server.on_edited(message)
    return message_json(message)


async def pin_chat_message(server: BotApiServer, parameters: Json) -> bool:
    chat = _reachable(server, parameters)
    message = server.message(chat, int(parameters["message_id"]))
    if chat < 0 and chat not in server.rights:
        raise Refusal(400, "Bad Request: not enough rights to manage pinned messages in the chat")
    if message is None:
        raise Refusal(400, "Bad Request: message to pin not found")
    message.pinned = True
    return True


async def create_forum_topic(server: BotApiServer, parameters: Json) -> Json:
    chat = _reachable(server, parameters)
    if chat not in server.forums:
        raise Refusal(400, "Bad Request: the chat is not a forum")
    if chat not in server.rights:
        raise Refusal(400, "Bad Request: not enough rights to create a topic")
    if not 1 <= len(parameters["name"]) <= 128:
        raise Refusal(400, "Bad Request: TOPIC_TITLE_INVALID")
    thread = server.next_message_id(chat)
    server.topics[chat, thread] = parameters["name"]
    return {"message_thread_id": thread, "name": parameters["name"], "icon_color": 7322096}


async def delete_message(server: BotApiServer, parameters: Json) -> bool:
    place = (int(parameters["chat_id"]), int(parameters["message_id"]))
    if place in server.deleted:
        raise Refusal(400, "Bad Request: message to delete not found")
    if place[0] < 0 and place[0] not in server.rights:
        raise Refusal(400, "Bad Request: message can't be deleted")
    message = server.message(*place)
    if message is not None:
        message.deleted = True
    server.deleted.append(place)
    return True


async def set_message_reaction(server: BotApiServer, parameters: Json) -> bool:
    chat, message_id = _reachable(server, parameters), int(parameters["message_id"])
    if (chat, message_id) in server.deleted:
        raise Refusal(400, "Bad Request: message to react not found")
    # A bot can set one reaction at most.
    (reaction,) = parameters.get("reaction") or [{"emoji": ""}]
    server.reactions.append((chat, message_id, reaction["emoji"]))
    return True


# --- around it ---


async def answer_callback_query(server: BotApiServer, parameters: Json) -> bool:
    query = parameters["callback_query_id"]
    server.answered_queries.append(query)
    if query in server.expired_queries:
        raise Refusal(
            400, "Bad Request: query is too old and response timeout expired or query ID is invalid"
        )
    if len(parameters.get("text", "")) > 200:
        raise Refusal(400, "Bad Request: MESSAGE_TOO_LONG")
    server.notices.append((query, parameters.get("text", "")))
    return True


async def edit_message_reply_markup(server: BotApiServer, parameters: Json) -> Json:
    message = server.message(int(parameters["chat_id"]), int(parameters["message_id"]))
    if message is None or message.deleted:
        raise Refusal(400, "Bad Request: message to edit not found")
    rows = rows_of(parameters)
    if rows == message.rows_now:
        raise Refusal(400, "Bad Request: message is not modified")
    if all(label in message.labels for row in rows for label, _data in row):
        message.rows_left = rows
    else:
        message.rows, message.rows_left = rows, None
    return message_json(message)


async def set_my_commands(server: BotApiServer, parameters: Json) -> bool:
    commands = [(one["command"], one["description"]) for one in parameters["commands"]]
    if not all(0 < len(description) <= 256 for _, description in commands):
        raise Refusal(400, "Bad Request: BOT_COMMAND_DESCRIPTION_INVALID")
    server.menus[scope_of(parameters)] = commands
    return True


async def delete_my_commands(server: BotApiServer, parameters: Json) -> bool:
    server.menus.pop(scope_of(parameters), None)
    return True


async def send_chat_action(server: BotApiServer, parameters: Json) -> bool:
    _reachable(server, parameters)
    return True


async def get_file(server: BotApiServer, parameters: Json) -> Json:
    file_id = parameters["file_id"]
    if file_id not in server.files:
        raise Refusal(400, "Bad Request: wrong file_id or the file is temporarily unavailable")
    size = len(server.files[file_id])
    if size > DOWNLOAD_BYTES_MAX and server.local_folder is None:
        raise Refusal(400, "Bad Request: file is too big")
    path = f"documents/{file_id}"
    if server.local_folder is not None:
        path = str(server.local_folder / file_id)
        if server.local_folder.exists():
            (server.local_folder / file_id).write_bytes(server.files[file_id])
    return {
        "file_id": file_id,
        "file_unique_id": f"unique-{file_id}",
        "file_size": size,
        "file_path": path,
    }


def _reachable(server: BotApiServer, parameters: Json) -> int:
    """The chat. Raises Refusal when the bot can say nothing there."""
    chat = int(parameters["chat_id"])
    if chat in server.blocked:
        raise Refusal(403, "Forbidden: bot was blocked by the user")
    if chat in server.moved:
        raise Refusal(
            400,
            "Bad Request: group chat was upgraded to a supergroup chat",
            migrate_to_chat_id=server.moved[chat],
        )
    return chat


def _admit(server: BotApiServer, chat: int, messages: int) -> None:
    if server.flood is not None:
        server.flood.admit(chat, messages)


METHODS: dict[str, Callable[[BotApiServer, Json], Awaitable[Any]]] = {
    "answerCallbackQuery": answer_callback_query,
    "createForumTopic": create_forum_topic,
    "deleteMessage": delete_message,
    "deleteMyCommands": delete_my_commands,
    "deleteWebhook": delete_webhook,
    "editMessageReplyMarkup": edit_message_reply_markup,
    "editMessageText": edit_message_text,
    "getChatMember": get_chat_member,
    "getFile": get_file,
    "getMe": get_me,
    "getMyDescription": get_my_description,
    "getMyShortDescription": get_my_short_description,
    "getUpdates": get_updates,
    "getWebhookInfo": get_webhook_info,
    "pinChatMessage": pin_chat_message,
    "sendChatAction": send_chat_action,
    "sendDocument": send_document,
    "sendMediaGroup": send_media_group,
    "sendMessage": send_message,
    "sendMessageDraft": send_message_draft,
    "sendPhoto": send_photo,
    "sendPoll": send_poll,
    "sendVideo": send_video,
    "setMessageReaction": set_message_reaction,
    "setMyCommands": set_my_commands,
    "setMyDescription": set_my_description,
    "setMyShortDescription": set_my_short_description,
    "setWebhook": set_webhook,
    "stopPoll": stop_poll,
}
