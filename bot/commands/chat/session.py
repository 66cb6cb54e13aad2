"""/start, /login, /logout, /password, /whoami and /cancel."""

import asyncio
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import TypedDict

from bot import arguments
from bot.arguments.piece_scope import Scope, submission_in
from bot.arguments.sections import describe_place, listed
from bot.chat import Chat
from bot.client import Assignment, FoundChat, JoinStatus, LmsError, LtiConnection, NewPassword, Session, User
from bot.commands.chat import provider, router
from bot.commands.chat.join_token import begin_joining, end_joining
from bot.commands.chat.mail_login import mail_buttons
from bot.commands.chat.own_data import EXPORT, export
from bot.commands.routing import menu_button
from bot.core import chat_state, phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import facts, rearranged
from bot.core.declarations.arg_kinds import LinkCodeArg, PasswordArg
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import PREPARED, Card, Confirmation, Prepared
from bot.core.declarations.listeners import AnswerListener
from bot.core.declarations.roles import (
    ADMINISTRATORS,
    ASSISTANTS,
    EVERYONE,
    GROUP,
    INSTRUCTORS,
    NOT_SIGNED_IN,
    SIGNED_IN,
    STUDENTS,
)
from bot.core.dispatch.prompts import words_of_call
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import (
    PERMISSIONS,
    Button,
    Frontend,
    MiniAppLaunch,
    Opens,
    ProviderResponse,
    Reply,
    Role,
)
from bot.core.richtext import Block, Text, lines
from bot.replies import button, card, in_rows, saved_card
from bot.replies.drafts import offer_to_delete
from bot.replies.links import also_in_browser
from bot.replies.lms_course import offer_card
from documents.language.name_order import as_spoken
from protos.errors import ERRORS
from protos.rules.mail_addresses import is_mailable

_NO_PASSWORD_YET = N_(
    "You have no password yet, and a sign-in link works only once. To sign in again later, use /password."
)
_CALENDAR_REVOKED = N_(
    "Your calendar's address is revoked too. For a new one, send /assignments subscribe=yes."
)
_DISCONNECTED = N_("Your university account is disconnected. To connect it again, type /whoami in a browser.")
_LINK_FIRST = N_("An instructor can link this group to the course with /linkgroup.")
_LEFT_CLASS = N_(
    "The term has ended, and you are not in the new class. You can still read your work, feedback and grades."
)
_LINK_ERRORS = {
    "LINK_USED": N_("This link was already used or replaced. Ask an administrator for a new one."),
    "LINK_EXPIRED": N_("This link has expired. Ask an administrator for a new one."),
}
_OPEN_LINK_AGAIN = {
    "NO_QUORUM": N_(
        "The course servers are not available right now, so you are not signed in. Open your link again in a "
        "moment."
    ),
    "NODES_OUTDATED": N_(
        "The course servers need an upgrade, so you are not signed in. Tell an administrator, and open your "
        "link again after the upgrade."
    ),
    "OUTCOME_UNKNOWN": N_(
        "I could not confirm that you were signed in. Open your link again. If it no longer works, ask an "
        "administrator for a new one."
    ),
}
_START_DETAILS = {
    NOT_SIGNED_IN: N_(
        "Open the link from your instructor, or sign in with your user name and password. If you "
        "have neither, ask your instructor for a link."
    ),
    STUDENTS: N_("Read materials, hand in work, see your grades, ask the tutor or an instructor."),
    INSTRUCTORS: N_("Publish materials and assignments, grade, release, answer, announce."),
    ASSISTANTS: N_("Grade, answer questions, and write to your sections."),
    ADMINISTRATORS: N_(
        "Add users and monitor the course servers. If you are also the instructor, choose /teach."
    ),
    GROUP: N_(
        "Here everybody can see due dates and materials, and ask the tutor. For your own work and your "
        "grades, open the private chat with me."
    ),
    INSTRUCTORS | ADMINISTRATORS: N_(
        "Publish materials and assignments, grade, answer, add users and monitor the course servers."
    ),
}

ACCOUNT_SECONDS = 3.0

_LINK_CODE = re.compile(r"[A-Za-z0-9_-]{20,64}")

FIRST_STEPS: dict[frozenset[Role], Sequence[str]] = {
    NOT_SIGNED_IN: ("login", "help"),
    STUDENTS: ("assignments", "materials", "ask", "help"),
    INSTRUCTORS: ("pending", "inbox", "sync", "help"),
    ASSISTANTS: ("pending", "inbox", "sections", "help"),
    ADMINISTRATORS: ("users", "adduser", "status", "teach", "help"),
    GROUP: ("assignments", "materials", "help"),
    INSTRUCTORS | ADMINISTRATORS: ("pending", "inbox", "sync", "users", "adduser", "help"),
}


@dataclass(frozen=True, slots=True)
class SignIn(Block):
    """The page's form with the user name and the password."""

    @property
    def text(self) -> Text:
        return Text()


def _link_code(word: str) -> str:
    code = word.strip()
    if not _LINK_CODE.fullmatch(code):
        raise BadValue(_("This is not a valid sign-in link. Open the complete link, or ask for a new one."))
    return code


class StartArgs(Prepared):
    code: str | None


async def _ask_before_link(chat: Chat, values: StartArgs) -> Card | None:
    """Anybody can send a link to their own account, and read what is handed in there. The page of the web
    chat asks by itself."""
    if (
        values["code"] is None
        or not (chat.adapter.capabilities.follows_links and chat.signed_in)
        or await _session_has_ended(chat)
    ):
        return None
    question = card(
        _("You opened a personal link"),
        _("It signs in the person for whom it was made. Use it only if it is yours."),
        _("You are signed in as {user}. The link may sign you out.", user=chat.username),
    )
    return Card(question, "link")


async def _session_has_ended(chat: Chat) -> bool:
    """False if the nodes do not answer."""
    try:
        await asyncio.wait_for(chat.lms.account(), ACCOUNT_SECONDS)
    except (LmsError, TimeoutError) as error:
        return isinstance(error, LmsError) and error.code == "UNAUTHENTICATED"
    return False


@router.command(
    "start",
    N_("start here"),
    "/start",
    EVERYONE | GROUP,
    LinkCodeArg(
        "code",
        N_("The code from a sign-in link, if you have one."),
        parse=_link_code,
        required=False,
        rest=True,
    ),
    confirm=Confirmation(
        _ask_before_link,
        when=N_("In Telegram, a sign-in link asks first if you are signed in."),
        label=N_("Sign in with this link"),
    ),
    title=N_("Welcome"),
)
async def start(chat: Chat, values: StartArgs) -> Reply:
    match chat.incoming.credential:
        case MiniAppLaunch(bot_label, init_data):
            await chat.host.before_sign_in()
            return await signed_in(chat, await chat.client.login_by_launch(bot_label, init_data))
        case ProviderResponse(query, is_launch=True):
            return await _sign_in_by_lms(chat, values["code"] or "", query)
        case ProviderResponse(query):
            return await _sign_in_by_provider(chat, values["code"] or "", query)
    if values["code"] is not None:
        return await _sign_in_by_link(chat, values["code"])
    if values.get(PREPARED):  # The code was only in the memory of the bot that asked.
        raise BadValue(_("The link was not used. Please open it again."))
    if chat.signed_in and chat.roles != GROUP and await _session_has_ended(chat):
        chat.note_session_ended()
    return await _continue_ended_session(chat) or await _welcome(chat)


async def _continue_ended_session(chat: Chat) -> Reply | None:
    """Returns None unless the session has ended because a student without a password was disabled."""
    if not chat.state.ended_token:
        return None
    try:
        await chat.host.before_sign_in()
        session = await chat.client.login_by_link(chat.state.ended_token)
    except LmsError as error:
        if error.reason != "ACCOUNT_DISABLED":
            return None
        return card(
            _("Your account is disabled"),
            _("If that is a mistake, ask your instructor to have it undone. Then you can continue here."),
            *([_("Before you leave a shared computer, sign out.")] if chat.has_history else []),
            buttons=[button(_("Try again"), "start").primary, button(_("Sign out"), "logout")],
        )
    return await signed_in(chat, session)


async def _welcome(chat: Chat) -> Reply:
    roles, welcome = chat.roles, _("Welcome to {course}", course=chat.services.course_title)
    if roles == GROUP and not chat.signed_in:
        return card(welcome, _LINK_FIRST)
    if roles == NOT_SIGNED_IN and chat.state.join_token:
        (status,) = await chat.client.join_statuses([chat.state.join_token])
        if status.id:
            return waiting_card(chat, status, welcome)
    buttons = [*mail_buttons(chat), *first_steps(roles)] if roles == NOT_SIGNED_IN else first_steps(roles)
    if roles == NOT_SIGNED_IN and chat.ways.provider:
        buttons = [*_ways_in(chat), menu_button("help"), *provider.leave_buttons(chat)]
        return _with_sign_in(chat, card(welcome, *provider.how_to_sign_in(chat), buttons=buttons, menu=roles))
    if roles == NOT_SIGNED_IN:
        details = rearranged(_START_DETAILS[roles], in_page=[])
        return _with_sign_in(chat, card(welcome, *_way_back(chat), details, buttons=buttons, menu=roles))
    if roles == GROUP:
        buttons = [*buttons, Button(_("Open the private chat"), "start", Opens.PRIVATE)]
    return card(welcome, _START_DETAILS[roles - PERMISSIONS], buttons=buttons, menu=roles)


def _way_back(chat: Chat) -> list[str]:
    """For somebody whose session has ended without a sign-out."""
    hint = _("You were signed out. If you have no password, ask your instructor for a new sign-in link.")
    return [hint] if chat.state.ended_token else []


def _with_sign_in(chat: Chat, reply: Reply) -> Reply:
    """In a page, the form replaces the button for /login, and joining stands beside it."""
    if chat.incoming.frontend is not Frontend.PAGE or not chat.ways.passwords:
        return reply
    others = [each for row in reply.buttons for each in row if each.data != "login"]
    others.insert(len(provider.sign_in_buttons(chat)), menu_button("join"))
    return replace(reply, text=lines(reply.text, SignIn()), buttons=in_rows(others))


def _other_ways(chat: Chat, values: object) -> list[Button]:
    as_before = [button(_("I have no password"), "start")] if chat.state.ended_token else []
    return [*provider.sign_in_buttons(chat), *mail_buttons(chat), *as_before]


class LoginArgs(TypedDict):
    username: str
    password: str


@router.command(
    "login",
    N_("sign in"),
    "/login ada",
    EVERYONE,
    Arg(
        "username",
        N_("What is your user name?"),
        parse=arguments.username,
        other_ways=_other_ways,
    ),
    PasswordArg("password", N_("What is your password?")),
    label=N_("Sign in"),
)
async def login(chat: Chat, values: LoginArgs) -> Reply:
    await chat.host.before_sign_in()
    session = await chat.client.login(values["username"], values["password"], chat.incoming.chat)
    return await signed_in(chat, session)


def _ways_in(chat: Chat) -> list[Button]:
    """The buttons for a visitor of a course with a provider."""
    return [
        *(provider.sign_in_buttons(chat) if chat.has_history else []),
        *([button(_("Sign in with a password"), "login")] if chat.ways.passwords else []),
        *mail_buttons(chat),
    ]


async def _sign_in_by_link(chat: Chat, code: str) -> Reply:
    """Signs in with a one-time link. The code is not stored, so that no button can repeat this."""
    try:
        await chat.host.before_sign_in()
        session = await chat.client.login_by_link(code)
    except LmsError as error:
        if error.reason in _OPEN_LINK_AGAIN:
            return replace(card(_OPEN_LINK_AGAIN[error.reason]), refused=True)
        if error.reason in _LINK_ERRORS and (buttons := mail_buttons(chat)):
            return replace(
                card(_("This link was already used, or has expired."), buttons=buttons), refused=True
            )
        if error.reason in _LINK_ERRORS:
            raise LmsError(error.code, error.reason, str(_LINK_ERRORS[error.reason])) from error
        raise
    before, user = chat.username if chat.signed_in else "", session.user
    welcome = await signed_in(chat, session)
    if not before or before in (user.username, *user.former_usernames):
        return welcome
    warning = _(
        "You are no longer signed in as {before}. If this link was not made for you, type /logout now: "
        "{username} can read what you send here.",
        before=before,
        username=user.username,
    )
    return welcome.with_line(warning)


async def _sign_in_by_provider(chat: Chat, secret: str, response: str) -> Reply:
    """After an unknown outcome, the token to join stays, and the check of approvals finds its session."""
    client = chat.lms if chat.signed_in else chat.client
    try:
        await chat.host.before_sign_in()
        done = await client.finish_provider_sign_in(secret, response, begin_joining(chat))
    except LmsError as error:
        is_outage = error.code in {"UNAVAILABLE", "UNKNOWN"}
        why = (
            _("The course servers are not available right now. Please try again in a moment.")
            if is_outage
            else error.message
        )
        buttons = [] if chat.signed_in else _ways_in(chat)
        if error.reason == "NOT_AUTHENTICATED_ANEW":
            buttons.insert(0, provider.sign_out_button(chat))
        return replace(card(why, buttons=buttons), refused=True)
    # Also while a request waits: somebody else may sit at this computer when it is approved.
    end_joining(chat)
    if (session := done.status.session) is None:
        if chat.signed_in:
            await _end_session(chat)
            chat.sign_out()
        return card(
            _("You have asked to join {course}", course=chat.services.course_title),
            _("Your university account is not connected to an account in this course."),
            _(
                "Your request has the number {id}. Sign in again when an instructor has approved it.",
                id=done.status.id,
            ),
            _confirmation_code(done.status),
            _(
                "If you have an account here already, sign in as before or with a link, "
                "and press Connect in /whoami."
            ),
            buttons=[*_ways_in(chat), provider.sign_out_button(chat)],
        )
    if done.connected:
        connected = _("From now on, you can sign in with {provider}.", provider=chat.ways.provider)
        return card(_("Connected"), connected, buttons=provider.account_buttons(chat, session.user))
    welcome = await signed_in(chat, session)
    if done.ended_others:
        ended = _("Your university account now replaces your password.")
        return welcome.with_line(ended)
    return welcome


async def _sign_in_by_lms(chat: Chat, secret: str, response: str) -> Reply:
    client = chat.lms if chat.signed_in else chat.client
    try:
        await chat.host.before_sign_in()
        session = await client.finish_lti_launch(secret, response, begin_joining(chat))
    except LmsError as error:
        if error.reason not in {"LTI_NO_COURSE", "LTI_ACCOUNT_UNPROVED"} or chat.signed_in:
            raise
        return _with_sign_in(chat, replace(card(error.message, buttons=_ways_in(chat)), refused=True))
    end_joining(chat)
    if session is not None:
        return await signed_in(chat, session)
    offered = (await chat.lms.get_only(LtiConnection)).offered
    return offer_card(offered) if offered else await _welcome(chat)


async def _end_session(chat: Chat) -> None:
    with suppress(LmsError):  # the new session matters more than ending the previous one
        await chat.client.as_user(chat.token).logout()


def _needs_password(chat: Chat, user: User) -> bool:
    return (
        user.without_password
        and not provider.signs_in_elsewhere(chat, user)
        and provider.may_have_password(chat, user)
    )


async def signed_in(chat: Chat, session: Session) -> Reply:
    if chat.role is not Role.ANYONE:
        await _end_session(chat)
    user, cursor = session.user, session.first_cursor
    if chat.has_history and (chat.role is Role.ANYONE or chat.username != user.username):
        cursor = await _continue_last_chat(chat, session)
    chat.sign_in(chat_state.Session.of(user, session.token, cursor))
    return card(
        _("Welcome, {name}", name=user.display_name),
        _signed_in_as(user),
        *describe_place(user),
        *([_LEFT_CLASS] if user.left else []),
        *([_why_a_password(chat)] if _needs_password(chat, user) else []),
        buttons=[
            *([menu_button("password").primary] if _needs_password(chat, user) else []),
            *provider.account_buttons(chat, user),
            *first_steps(chat.roles),
        ],
        menu=chat.roles,
    )


def _why_a_password(chat: Chat) -> str:
    if chat.has_history and chat.role is not Role.STUDENT:
        return _("You have no password yet. Choose one now, because closing this browser signs you out.")
    return str(_NO_PASSWORD_YET)


async def _continue_last_chat(chat: Chat, session: Session) -> str:
    """Takes the settings of the browser in which the user has last signed out, and returns its position in
    the notifications. Another process may have served it."""
    ended: Sequence[FoundChat] = ()
    with suppress(LmsError):
        ended = await chat.client.as_user(session.token).ended_chats(chat.incoming.adapter)
    if not ended:
        chat.change_settings(replace(chat.settings, changed_ms=0))
        return session.first_cursor
    settings = max((each.settings for each in reversed(ended)), key=lambda each: each.changed_ms)
    chat.change_settings(replace(settings, language=settings.language or chat.settings.language))
    return max(reversed(ended), key=lambda each: each.used_at).cursor or session.first_cursor


async def _no_password_yet(chat: Chat, values: object) -> str | None:
    """Raises BadValue, so that nobody types a password that the nodes will refuse."""
    user = await chat.lms.account()
    if not provider.may_have_password(chat, user):
        raise BadValue(_(ERRORS["PASSWORDS_OFF"][1]))
    return "" if user.without_password else None


class PasswordArgs(TypedDict):
    old_password: str
    new_password: str


@router.command(
    "password",
    N_("set or change your password"),
    "/password",
    SIGNED_IN,
    PasswordArg(
        "old_password",
        N_("What is your current password? If you have forgotten it, ask an administrator."),
        parse=arguments.password_or_none,
        known=_no_password_yet,
    ),
    PasswordArg("new_password", N_("What is your new password?"), parse=arguments.new_password),
    label=N_("Choose a password"),
)
async def change_password(chat: Chat, values: PasswordArgs) -> Reply:
    was_connected = bool(chat.ways.provider) and (await chat.lms.account()).connected
    try:
        receipt = await chat.lms.post(
            chat.request_id,
            NewPassword(old_password=values["old_password"], new_password=values["new_password"]),
        )
    except LmsError as error:
        raise _password_error(error) from error
    is_disconnected = was_connected and await _is_disconnected(chat)
    return saved_card(
        receipt,
        _("Password changed"),
        _("You have been signed out everywhere else."),
        *([_DISCONNECTED] if is_disconnected else []),
        *also_in_browser(chat),
        buttons=first_steps(chat.roles),
    )


async def _is_disconnected(chat: Chat) -> bool:
    """False if the nodes do not answer, because that must not hide the change of the password."""
    with suppress(LmsError):
        return not (await chat.lms.account()).connected
    return False


def _has_other_way(chat: Chat, user: User) -> bool:
    gets_links = chat.ways.mails_links and is_mailable(user.email) and Role.ADMINISTRATOR not in chat.roles
    return provider.signs_in_elsewhere(chat, user) or (gets_links and not user.email_unproved)


async def warn_without_password(chat: Chat, values: object) -> Reply | None:
    """People sign out as a matter of course."""
    if chat.incoming.delay.was_offline:
        return None  # The next person at the computer would get the question, and the account.
    if chat.incoming.cannot_be_asked:
        return None
    with suppress(LmsError, TimeoutError):
        async with asyncio.timeout(ACCOUNT_SECONDS):
            user = await chat.lms.account() if chat.signed_in else None
            if user is not None and user.without_password and not _has_other_way(chat, user):
                password = [menu_button("password")] if _needs_password(chat, user) else []
                return card(
                    _("Sign out without a password?"),
                    _("To sign in again, you would need a new link from an administrator."),
                    buttons=[*password, *provider.account_buttons(chat, user)],
                )
    return None


@router.command(
    "logout",
    N_("sign out"),
    "/logout",
    SIGNED_IN,
    confirm=Confirmation(
        warn_without_password, when=N_("Asks first if you have no password."), label=N_("Sign out")
    ),
    label=N_("Sign out"),
)
async def logout(chat: Chat, values: object) -> Reply:
    """Also works while the nodes are down: the chat forgets the token, and the bot ends the session
    later."""
    if not chat.signed_in:
        chat.state = replace(chat.state, ended_token="")
        if chat.state.join_token:
            return await _withdraw_request(chat)
        return _with_sign_in(chat, card(_("Signed out."), buttons=[menu_button("login")]))
    ended = _("Your session has ended on all course servers.")
    try:
        await chat.lms.logout()
    except LmsError as error:
        if error.code != "UNAUTHENTICATED":
            ended = _("The course servers did not answer, but nobody can use your session in this chat.")
    chat.sign_out()
    details, buttons = [ended], provider.sign_in_buttons(chat) or [menu_button("login")]
    if chat.ways.provider and chat.has_history:
        still_open = _(
            "If you signed in with {provider}, your session there is still open. On a shared computer, sign "
            "out there too, or the next person may get into your accounts.",
            provider=chat.ways.provider,
        )
        details, buttons = [ended, still_open], [provider.sign_out_button(chat), *buttons]
    return _with_sign_in(chat, card(_("Signed out."), *details, buttons=buttons, menu=NOT_SIGNED_IN))


async def _withdraw_request(chat: Chat) -> Reply:
    """The chat forgets the request even if the nodes are down: its approval would sign in the next person."""
    token = chat.state.join_token
    end_joining(chat)
    outcome = _("Your request to join is withdrawn. To ask again, open the invitation.")
    try:
        await chat.client.withdraw_join_request(token, chat.incoming.chat)
    except LmsError:
        outcome = _(
            "The course servers did not answer. Your request can no longer sign anybody in here. Ask your "
            "instructor to reject it, and open the invitation again."
        )
    return card(_("Signed out."), outcome)


async def _sign_out_elsewhere(chat: Chat) -> Reply:
    was_connected = bool(chat.ways.provider) and (await chat.lms.account()).connected
    had_calendar = bool(await chat.lms.calendar_code())
    await chat.lms.logout_others()
    user = await chat.lms.account()
    return card(
        _("You have been signed out everywhere else."),
        *([_DISCONNECTED] if was_connected and not user.connected else []),
        *([_CALENDAR_REVOKED] if had_calendar else []),
        buttons=provider.account_buttons(chat, user),
    )


class WhoamiArgs(TypedDict):
    export: str | None


@router.command(
    "whoami",
    N_("who is signed in here; with export, download all your data"),
    "/whoami export",
    EVERYONE,
    Arg(
        "export",
        N_("Type export to download all your data."),
        parse=arguments.one_of(EXPORT, provider.LINK, provider.UNLINK),
        required=False,
    ),
    aside=True,
    title=N_("Your account"),
)
async def whoami(chat: Chat, values: WhoamiArgs) -> Reply:
    if chat.role is Role.ANYONE:
        return card(_("You are not signed in."), buttons=[menu_button("login")])
    if values["export"] == provider.LINK:
        return await provider.own_link(chat)
    if values["export"] == provider.UNLINK:
        return await _sign_out_elsewhere(chat)
    if values["export"]:
        return await export(chat)
    user = await chat.lms.account()
    # It may have changed in another chat.
    chat.change_role(user)
    password = menu_button("password") if user.without_password else button(_("Change password"), "password")
    return card(
        as_spoken(user.display_name),
        _signed_in_as(user),
        facts(
            (_("Sections") if len(user.sections) > 1 else _("Section"), listed(user.sections)),
            (_("Permissions"), ", ".join(user.permissions)),
        ),
        *([_NO_PASSWORD_YET] if _needs_password(chat, user) else []),
        *also_in_browser(chat),
        buttons=[
            *([password] if provider.may_have_password(chat, user) else []),
            *provider.account_buttons(chat, user),
            button(_("Download my data"), "whoami", EXPORT),
            menu_button("logout"),
        ],
    )


@router.command("cancel", N_("cancel the current command"), "/cancel", EVERYONE, title=N_("Cancel"))
async def cancel(chat: Chat, values: object) -> Reply:
    """Runs only without an open dialog: the core cancels those. Leaves a quiz, or grading in a row."""
    if chat.expected:
        command, item, *_rest = chat.expected.split(":")
        scope = Scope.in_call(chat.expected)
        if claimed := submission_in(chat.expected):
            with suppress(LmsError, BadValue):  # the claim has ended already, or expires by itself
                key = scope.key(claimed, await chat.lms.get(Assignment, item))
                await chat.lms.claim(chat.request_id, key, stop=True)
        stopped = _("Stopped. Your saved grades and comments are kept.")
        if (waiting := chat.registry.command_of(chat.expected)) and isinstance(
            waiting.listener, AnswerListener
        ):
            stopped = _("Stopped. Your saved answers are kept.")
            with suppress(LmsError):
                await waiting.listener.on_leave(chat, words_of_call(waiting, chat.expected))
        left = card(stopped, buttons=[button(_("Continue"), command, item, *Scope(scope.part).words)])
        return left.ending_question()
    return offer_to_delete(chat.drafts) or card(
        _("There is nothing to cancel."), buttons=[menu_button("help")]
    )


def _password_error(error: LmsError) -> LmsError:
    """The error in a complete sentence, instead of with the name of a field."""
    if "old_password" in error.violations:
        return BadArgument("old_password", _("The old password {why}.", why=error.violations["old_password"]))
    if "new_password" in error.violations:
        return BadArgument("new_password", _("The new password {why}.", why=error.violations["new_password"]))
    return error


def waiting_card(
    chat: Chat, status: JoinStatus, headline: str, *details: str, buttons: Sequence[Button] = ()
) -> Reply:
    """The reply to somebody whose request to join waits for approval."""
    waits = _(
        "Your request number is {id}. You will be notified here when an instructor approves it.",
        id=status.id,
    )
    details = (*details, waits)
    buttons = [*buttons, *(mail_buttons(chat) if status.has_roster else [])]
    if not chat.has_history:
        # After the approval the button signs out, and only a browser asks first.
        return card(headline, *details, _confirmation_code(status), buttons=buttons)
    shared = _("The approval signs you in here. Before you leave a shared computer, withdraw your request.")
    withdraw = button(_("Withdraw my request"), "logout").dangerous
    return card(headline, *details, _confirmation_code(status), shared, buttons=[*buttons, withdraw])


def _confirmation_code(status: JoinStatus) -> str:
    return _("Confirmation code, if your instructor asks: {code}", code=status.confirmation_code)


def first_steps(roles: frozenset[Role]) -> list[Button]:
    buttons = []
    for step in map(menu_button, FIRST_STEPS[roles - PERMISSIONS]):
        # In a page, a week is built in its place.
        buttons += [step.outside_page, button(step.label, "week").in_page] if step.data == "sync" else [step]
    return buttons


def _signed_in_as(user: User) -> str:
    roles = phrases.role_names(user.shown_role, administers=user.administers)
    return _("Signed in as {username}, {role}.", username=user.username, role=roles)
