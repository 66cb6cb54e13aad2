"""Sends the messages of a command that replies with several."""

from dataclasses import replace

from bot.chat import Chat
from bot.core.messages import Reply


async def send_once(chat: Chat, number: int, reply: Reply) -> None:
    """`number` counts the command's messages from 1. If the bot stops between them and the command runs
    again, those that were sent are left out."""
    if number > chat.before.sent_once.get(chat.request_id, 0):
        await chat.send(reply)
        chat.save_at_once(replace(chat.before, sent_once={chat.request_id: number}))
