"""The users without a name who stand for erased people."""

from typing import Final, NamedTuple

from peewee import ModelSelect

from storage.state.connection import CompiledStatement
from storage.state.models.people import ErasedUser, User
from storage.state.sets import values

ERASED: Final = "[erased]"
"""Replaces an erased text or name."""

_newest = CompiledStatement(
    ErasedUser.select(ErasedUser.log_index, ErasedUser.erased_ms).order_by(ErasedUser.number.desc())
)


class LastErasure(NamedTuple):
    log_index: int = 0
    time_ms: int = 0


def last_erasure() -> LastErasure:
    """Returns zeros if nobody was ever erased."""
    return LastErasure(*_newest.first() or ())


def erased_usernames() -> ModelSelect[ErasedUser]:
    return ErasedUser.select(ErasedUser.user)


def remaining_usernames() -> list[str]:
    return values(User.select(User.username).where(User.username.not_in(erased_usernames())))
