"""The address from which a calendar app reads a person's due dates. It takes no cookie.

A failure is never an empty calendar, because the app would delete its events.
"""

import asyncio
from datetime import UTC, datetime

from aiohttp import web

from bot.adapters.web import limits
from bot.adapters.web.adapter import WebAdapter
from bot.core.i18n import set_language
from bot.replies.due_date_calendar import calendar_file, feed_path, subscription_links


class CalendarRoutes:
    def __init__(self, adapter: WebAdapter) -> None:
        self._adapter = adapter
        self._requests = limits.Concurrency(limits.CALENDAR_REQUESTS_MAX)

    def add_to(self, routes: web.RouteTableDef) -> None:
        routes.get("/" + feed_path("{code:[0-9a-f]{48}}"))(self._feed)

    async def _feed(self, request: web.Request) -> web.Response:
        adapter, services = self._adapter, self._adapter.registry.services
        name = services.course_title if services else ""
        # A link in a chat must begin with https, and so cannot name a device's calendar itself.
        links = subscription_links(adapter.settings.url + feed_path(request.match_info["code"]), name)
        if link := links.get(request.query.get("app", "")):
            return web.Response(status=303, headers={"Location": link})
        with self._requests.admitted():
            found = await adapter.client.subscribed_calendar(request.match_info["code"])
            set_language(found.language)
            now = datetime.fromtimestamp(adapter.clock(), UTC)
            file = await asyncio.to_thread(calendar_file, found.assignments, now, feed_name=name)
        return web.Response(
            body=file.content,
            content_type=file.media_type,
            charset="utf-8",
            headers={"X-Robots-Tag": "noindex"},
        )
