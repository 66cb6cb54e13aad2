"""The part of /course that connects the university's LMS."""

import secrets
from dataclasses import replace
from hashlib import sha256
from typing import TypedDict, cast

from bot import arguments
from bot.chat import Chat
from bot.client import (
    LtiConnection,
    LtiPlatform,
    NewLtiCourse,
    NewLtiDisconnection,
    NewLtiPlatform,
    NewLtiRegistration,
)
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.blocks import Row
from bot.core.command import Present
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, LazyText, _
from bot.core.messages import Reply
from bot.core.richtext import code, join
from bot.replies import button, card, saved_card
from bot.replies.lms_course import offer_card
from bot.replies.setting_buttons import change_button
from protos.limits import LTI_REGISTRATION_DAYS, NAME_CHARACTERS_MAX
from protos.rules.lti import KEYS_PATH, LOGIN_PATH, REGISTRATION_PATH

CODE_BYTES = 24
_OPEN_LINK = N_("Add Homeroom to your course in the LMS. Then open it from that course, in this browser.")
STEP = ButtonOption("lms")
"""Its value is "show", "register", "disconnect", or the number of the course to connect."""


def _field(name: str, label: LazyText) -> ButtonOption:
    parse = arguments.bounded(NAME_CHARACTERS_MAX)
    return ButtonOption(name, parse, prompt=label, label=label, input=Input(Kind.LINE), is_prominent=True)


FIELDS = (
    _field("issuer", N_("Platform ID (issuer)")),
    _field("client", N_("Client ID")),
    _field("authorization", N_("Authentication request URL")),
    _field("token", N_("Access token URL")),
    _field("keys", N_("Public keyset URL")),
)


class LmsArgs(TypedDict):
    lms: str | None
    issuer: str | None
    client: str | None
    authorization: str | None
    token: str | None
    keys: str | None
    change: str | None


def _entered(values: LmsArgs) -> dict[str, str]:
    return {each.name: word for each in FIELDS if (word := cast("str", values.get(each.name)))}


def is_meant(values: LmsArgs) -> bool:
    return bool(values["lms"] or _entered(values) or values["change"] == FIELDS[0].name)


async def rows(chat: Chat) -> list[Row]:
    if chat.options.past_term:
        return []
    connection, label = await chat.lms.get_only(LtiConnection), _("Course in the LMS")
    shown = [connection.course.title if connection.course else _("not connected")]
    if not chat.roles & ADMINISTRATORS:
        return [Row(label, shown)]
    action_label = _("Edit") if connection.course else _("Connect")
    return [Row(label, shown, actions=[button(_("LMS"), "course", "lms=show")], action_label=action_label)]


def present(values: LmsArgs) -> Present | None:
    return None if values["lms"] else Present({each.name: "" for each in FIELDS})


async def preview(chat: Chat, values: LmsArgs) -> Reply | None:
    if values["lms"] != "disconnect" or not chat.roles & ADMINISTRATORS:
        return None
    await chat.lms.previewing.post(chat.request_id, NewLtiDisconnection())
    return card(_("Disconnect?"), _("All accounts and grades stay."))


async def run(chat: Chat, values: LmsArgs) -> Reply:
    if not chat.roles & ADMINISTRATORS:
        raise BadValue(_("Only administrators can connect an LMS."))
    if not chat.services.web_url:
        raise BadValue(_("An LMS needs the web chat, and this course has none."))
    step, back = values["lms"] or "", [menu_button("course")]
    if step == "register":
        return await _registration_address(chat)
    if step == "disconnect":
        receipt = await chat.lms.post(chat.request_id, NewLtiDisconnection())
        return saved_card(receipt, _("Disconnected"), buttons=back)
    if step.isdecimal() and len(step) < 19:
        await chat.lms.post(chat.request_id, NewLtiCourse(number=int(step)))
    elif entered := _entered(values):
        await chat.lms.post(chat.request_id, NewLtiPlatform(platform=_platform(entered)))
    return await _next_step(chat)


def _platform(entered: dict[str, str]) -> LtiPlatform:
    """Raises BadValue."""
    if missing := [f"{each.label} ({each.name}=)" for each in FIELDS if each.name not in entered]:
        raise BadValue(_("These are missing: {fields}", fields=", ".join(missing)))
    return LtiPlatform(
        issuer=entered["issuer"],
        client_id=entered["client"],
        authorization_url=entered["authorization"],
        token_url=entered["token"],
        keys_url=entered["keys"],
    )


async def _next_step(chat: Chat) -> Reply:
    connection, url = await chat.lms.get_only(LtiConnection), chat.services.web_url
    buttons = [menu_button("course"), button(_("Disconnect"), "course", "lms=disconnect")]
    if connection.course:
        headline = _("“{title}” is connected", title=connection.course.title)
        return card(headline, _("Its members sign in with the link there."), buttons=buttons)
    if connection.offered:
        return offer_card(connection.offered)
    if connection.platform:
        return card(
            _("Now open Homeroom from your course"),
            _("{issuer} is registered.", issuer=connection.platform.issuer),
            _OPEN_LINK,
            buttons=buttons,
        )
    addresses = {
        _("Tool and redirect URL:"): url,
        _("Login URL:"): url + LOGIN_PATH,
        _("Keyset URL of the tool:"): url + KEYS_PATH,
    }
    return card(
        _("Connect your LMS"),
        _("For Canvas and Moodle, create a registration address, and give it to the LMS's administrator."),
        _("For another LMS, enter these addresses there, and then its details here:"),
        *(join((label, code(address)), " ") for label, address in addresses.items()),
        buttons=[
            button(_("Create the address"), "course", "lms=register").primary,
            change_button(_("Enter the details"), "course", FIELDS[0].name).in_page,
        ],
    )


async def _registration_address(chat: Chat) -> Reply:
    secret = secrets.token_urlsafe(CODE_BYTES)
    await chat.lms.post(chat.request_id, NewLtiRegistration(code_sha256=sha256(secret.encode()).hexdigest()))
    reply = card(
        _("Give this address to the LMS's administrator"),
        code(f"{chat.services.web_url}{REGISTRATION_PATH}{secret}"),
        _("It works once, within {days} days. Keep it private.", days=LTI_REGISTRATION_DAYS),
        _OPEN_LINK,
    )
    return replace(reply, transient=True)
