"""The link in a mail that turns off notifications by e-mail (RFC 8058).

Mail programs POST to it, without a cookie. GET only shows a button, because scanners open every link.
"""

from html import escape

from aiohttp import web

from bot.adapters.web.responses import text_page
from bot.adapters.web.visitors import ADAPTER
from bot.client import LmsError
from bot.core.i18n import _

_PATH = "/unsubscribe/{code:[0-9a-f]{32}}"
_FORM = """<form method="post">
<button class="button primary" name="List-Unsubscribe" value="One-Click">{label}</button>
</form>"""


def add_routes(routes: web.RouteTableDef) -> None:
    routes.get(_PATH)(_ask)
    routes.post(_PATH)(_unsubscribe)


async def _ask(request: web.Request) -> web.Response:
    return _page(_("Stop notifications by e-mail?"), _("You still get them in the chat."), _("Unsubscribe"))


async def _unsubscribe(request: web.Request) -> web.Response:
    try:
        await request.app[ADAPTER].client.unsubscribe(request.match_info["code"])
    except LmsError as error:
        if error.code == "NOT_FOUND":
            return _page(_("Nothing was changed"), str(error), status=404)
        text = _("The course servers are not available right now. Please try again in a moment.")
        return _page(_("Stop notifications by e-mail?"), text, _("Unsubscribe"), status=503)
    again = _("To get them again, send /settings mail=on in the chat.")
    return _page(_("You get no more notifications by e-mail"), again)


def _page(title: str, text: str, label: str = "", status: int = 200) -> web.Response:
    return text_page(title, text, status, form=_FORM.format(label=escape(label)) if label else "")
