"""The sessions of staff end with the browser, unless they call the device their own."""

import asyncio
from contextlib import suppress

from aiohttp import web

from bot.adapters.web import limits, retention
from bot.adapters.web.browsers import NO_END, access_of
from bot.adapters.web.responses import json_response
from bot.adapters.web.visitors import (
    ADAPTER,
    CHECK_SECONDS,
    browser_of,
    chat_cookie_name,
    marker_name,
    set_cookie,
    signed_in,
)
from bot.client import LmsError


async def stay_signed_in(request: web.Request) -> web.Response:
    """The user calls the device their own. Raises Refusal."""
    adapter, browser = request.app[ADAPTER], browser_of(request)
    if browser.issued_for != access_of(signed_in(request).state):
        raise limits.too_busy()  # the cookie from before the sign-in must not last
    cookie, response = request.cookies[chat_cookie_name(request)], json_response({})
    with adapter.store.transaction():
        adapter.browsers.set_end(browser.chat, NO_END)
        adapter.records.seal(browser.chat, cookie)
    set_cookie(request, response, cookie)
    adapter.timelines.reset(browser.chat)
    await adapter.records.keeper.save_briefly(browser.chat)
    return response


async def end_closed_session(request: web.Request) -> None:
    """For a request without a valid cookie. Ends the short session that this browser has lost, so that its
    user's next sign-in finds their history and drafts."""
    adapter, chat = request.app[ADAPTER], request.cookies.get(marker_name(request), "")
    was_closed = chat_cookie_name(request) not in request.cookies
    if adapter.browsers.is_short(chat) and (was_closed or adapter.browsers.has_reached_end(chat)):
        adapter.browsers.set_end(chat, adapter.clock())
        with suppress(LmsError, TimeoutError):  # the next sweep ends it
            async with asyncio.timeout(CHECK_SECONDS):
                await retention.close(adapter, chat)
