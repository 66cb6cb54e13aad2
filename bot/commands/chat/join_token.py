"""The token of a request to join that waits for approval. It then becomes the session's token."""

import secrets
from dataclasses import replace

from bot.chat import Chat

TOKEN_BYTES = 32


def begin_joining(chat: Chat) -> str:
    """Returns the token. A new one is stored at once, so that a message that is delivered again makes no
    second request."""
    if not chat.state.join_token:
        token = secrets.token_urlsafe(TOKEN_BYTES)
        chat.save_at_once(replace(chat.before, join_token=token))
        chat.state = replace(chat.state, join_token=token)
    return chat.state.join_token


def end_joining(chat: Chat) -> None:
    chat.state = replace(chat.state, join_token="")
