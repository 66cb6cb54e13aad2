"""/join: what the link of the invitation starts."""

from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import LmsError, User
from bot.commands.chat.join_token import begin_joining, end_joining
from bot.commands.chat.session import first_steps, signed_in, waiting_card
from bot.commands.invitations import router
from bot.commands.routing import Notice, menu_button
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.roles import NOT_SIGNED_IN, STUDENTS
from bot.core.declarations.sign_in_ways import SignInWays
from bot.core.errors import BadArgument
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import lines
from bot.replies import button, card, in_rows
from protos.limits import INTRODUCTION_CHARACTERS_MAX

REJECTED = N_("If you are in this class, talk to your instructor, and open the invitation again.")
_NEEDS_PROOF = N_(
    "If you are on the class list, your name alone is not enough. Give your student number too, open "
    "your personal link, or show your instructor the confirmation code."
)
_LINK_CHARACTERS_MAX = 200


def start_code(code: str) -> str:
    return f"join-{code}"


def _code(word: str) -> str:
    """Parses a code, or a whole link with one."""
    typed = arguments.bounded(_LINK_CHARACTERS_MAX)(word).lower().rpartition("join-")[2]
    return "".join(filter(str.isalnum, typed))


async def _require_valid(chat: Chat, code: str) -> None:
    await chat.client.check_invitation(code, chat.incoming.chat)


def _introduction(words: str) -> str:
    return arguments.bounded(INTRODUCTION_CHARACTERS_MAX)(" ".join(words.split()))


class JoinArgs(TypedDict):
    code: str
    who: str


@router.command(
    "join",
    N_("join the class with an invitation"),
    "/join k7m2xq9fpw Ada Lovelace",
    NOT_SIGNED_IN,
    Arg(
        "code",
        N_("What is the code of the invitation?"),
        parse=_code,
        check=_require_valid,
        label=N_("Invitation code"),
    ),
    TextArg(
        "who",
        N_("What is your full name? If you have a student number, add it."),
        parse=_introduction,
        label=N_("Full name and student number"),
        input=Input(Kind.LINE, autocomplete="name"),
    ),
    submit_label=N_("Join"),
    title=N_("Join the course"),
    label=N_("Join with a code"),
)
async def join(chat: Chat, values: JoinArgs) -> Reply:
    await chat.host.before_sign_in()
    code, who = values["code"], values["who"]
    try:
        status = await chat.client.ask_to_join(code, who, begin_joining(chat), chat.incoming.chat)
    except LmsError as error:
        if error.reason == "NAME_NEEDED":
            raise BadArgument("who", error.message) from error
        raise
    if status.session is not None:
        end_joining(chat)
        return await signed_in(chat, status.session)
    if not status.id:
        return card(_("Your request was not approved"), REJECTED)
    return waiting_card(
        chat,
        status,
        _("You have asked to join {course}", course=chat.services.course_title),
        _("You wrote: {introduction}", introduction=who),
        *([str(_NEEDS_PROOF)] if status.has_roster and not any(map(str.isdigit, who)) else []),
        buttons=[button(_("Correct my name"), "join", code)],
    )


def approved(user: User, ways: SignInWays) -> Notice:
    details = [_("Your request was approved. Your user name is {username}.", username=user.username)]
    buttons = first_steps(STUDENTS)
    if ways.passwords and not user.connected:
        details.append(_("To sign in on another device later, choose a password."))
        buttons.insert(0, menu_button("password"))
    return Notice(_("Welcome, {name}", name=user.display_name), lines(*details), in_rows(buttons))
