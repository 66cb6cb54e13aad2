"""The argument `register=`, which chooses a register of attendance."""

from bot import arguments
from bot.chat import Chat
from bot.client import Register
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import SkippableChoice
from bot.core.declarations.args import Choice, Option
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.i18n import N_, _
from documents.language.name_search import Fit, called
from protos.limits import REGISTER_CHARACTERS_MAX

FIRST_ID = "K1"
_FIRST_NAME = N_("Lectures")


def translated_name(name: str) -> str:
    """The nodes name the first register in English until staff rename it."""
    return str(_FIRST_NAME) if name == _FIRST_NAME.message else name


def register_name(register: Register) -> str:
    return translated_name(register.name)


async def find_register(chat: Chat, words: str) -> Register:
    """Takes an id, a name or a part of one. Raises BadValue."""
    registers = {register.id: register for register in await chat.lms.get_all(Register)}
    if words.upper() in registers:
        return registers[words.upper()]
    names = {register.id: register_name(register) for register in registers.values()}
    exact = [register.id for register in registers.values() if register.name.casefold() == words.casefold()]
    if len(found := exact or called(words, names, Fit.INSIDE)) == 1:
        return registers[found[0]]
    raise BadValue(
        _(
            "There is no register {name}. There are: {names}",
            name=phrases.shorten(words),
            names=", ".join(names.values()),
        )
    )


async def is_unused_poll_share(chat: Chat, percent: str) -> bool:
    return percent in {"", "0"} and await chat.lms.latest_poll() is None


class PollShare(Option):
    """A percentage that matters only in a course with polls."""

    async def is_unused(self, chat: Chat, value: str) -> bool:
        return await is_unused_poll_share(chat, value)


async def _choices(chat: Chat, values: object) -> list[Choice]:
    return [Choice(register.id, register_name(register)) for register in await chat.lms.get_all(Register)]


async def _only_register(chat: Chat, values: object) -> str | None:
    first, *others = await chat.lms.get_all(Register)
    return None if others else first.id


REGISTER = Option(
    "register",
    N_("Which register?"),
    arguments.bounded(REGISTER_CHARACTERS_MAX),
    choices=_choices,
    check=find_register,
    meaning=Meaning(Sort.OFFERED),
)
ASKED_REGISTER = SkippableChoice.like(
    REGISTER, required=True, known=_only_register, label=N_("Attendance register")
)
"""The bot asks for it only if the course has several."""
