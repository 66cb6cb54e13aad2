"""Converts the settings of a chat to and from their message."""

import re
from dataclasses import asdict
from functools import cache
from typing import Final
from zoneinfo import available_timezones

from protos import lms_pb2 as lms
from protos.rules.chat_settings import Settings
from protos.rules.topics import TOPICS

_TIME: Final = re.compile(r"([01][0-9]|2[0-3]):[0-5][0-9]")
_LANGUAGE: Final = re.compile(r"[A-Za-z]{2,3}(?![A-Za-z])")
_zones = cache(available_timezones)


def language_tag(language: str) -> str:
    """The language of an IETF tag or a POSIX locale: "de" for "de-AT". Empty for any other text."""
    found = _LANGUAGE.match(language)
    return found[0].lower() if found else ""


def known_zone(name: str) -> str:
    """Returns the name if the tz database has it, and otherwise an empty string."""
    return name if name and name in _zones() else ""


def settings_of(message: lms.ChatSettings) -> Settings:
    """Drops the values that are invalid here."""
    quiet = message.quiet_from, message.quiet_until
    quiet_from, quiet_until = quiet if all(map(_TIME.fullmatch, quiet)) else ("", "")
    return Settings(
        language_tag(message.language),
        known_zone(message.time_zone),
        tuple(topic for topic in dict.fromkeys(message.muted) if topic in TOPICS),
        quiet_from,
        quiet_until,
        message.weekly,
        message.digest_at if _TIME.fullmatch(message.digest_at) else "",
        max(0, message.changed_ms),
    )


def settings_message(settings: Settings) -> lms.ChatSettings:
    return lms.ChatSettings(**asdict(settings))
