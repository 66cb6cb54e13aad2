"""Turns the notifications of this browser on and off. The nodes send them."""

from bot.chat import Chat
from bot.client import BrowserSubscription, PushState
from bot.commands.places import router
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import SIGNED_IN


@router.query("push_state", SIGNED_IN)
async def push_state(chat: Chat, request: Nothing) -> PushState:
    return await chat.lms.push_state()


@router.action("set_push", SIGNED_IN)
async def set_push(chat: Chat, request: BrowserSubscription) -> Nothing:
    await chat.lms.set_push_subscription(chat.request_id, request)
    return Nothing()
