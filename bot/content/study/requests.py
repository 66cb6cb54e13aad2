"""Makes the request to the tutor for a message whose kind and subject the model has read."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from bot.client import Study
from bot.core.declarations.understanding import StudyKind, StudyReading
from bot.core.messages import Button
from bot.core.richtext import Text
from documents.language.stop_words import STOP_WORDS
from documents.language.words import words_of

NOT_UNDERSTOOD = "I don't understand"
"""What the tutor reads if the message names no subject."""
NAME_WORDS_MAX = 4

_QUESTION_WORD = re.compile(r"(?:wh(?:at|y|en|ere|ich)|how|wa(?:s|rum)|wie)s?\b", re.IGNORECASE)
_EXCLUSION = re.compile(
    r"(?:(?:\b(?:but|and|aber|just) )?\b(?:except|excluding|skipping|leave out|other than|nothing|außer)"
    r"|(?:\b(?:but|and|aber|just)|,|(?<=\d)|(?<=\beverything)|(?<=\balles)) (?:not|without|skip|nicht|ohne)"
    r"|\b(?:not|nicht)(?= (?:on|about|from|zu|über)\b)"
    r")\b(?: (?:on|about|for|from|zu|über)\b)?|(?:\bbut|,) no\b",
    re.IGNORECASE,
)
"""Some of its words also occur in subjects, as in "skip lists". They count only where a clause begins."""
_CHAT = words_of(
    """
    actually again ah bit cant dont hmm honestly huh im just kinda like little lol mean means nope oh ok okay
    please pls plz quite really say said sorry still stuff tbh thats thing totally ugh um wait whole yeah
    went words terms way
    part explain try put maybe completely even now last bitte das es ich immer noch leider
    """
)


@dataclass(frozen=True, slots=True)
class Request:
    study: Study | None
    subject: str
    """What the tutor reads instead of the message."""
    ids: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class StudyQuestion:
    request: Request
    text: str = ""
    """It is stored instead of the typed message."""
    remarks: Sequence[Text] = ()
    if_unsure: Sequence[Text] = ()
    """Further remarks, in case the materials have no sure answer."""
    offers: Sequence[Button] = ()


def subject_words(text: str) -> list[str]:
    words = re.findall(r"\w+", re.sub("['’]", "", text.lower()))
    return [word for word in words if word not in STOP_WORDS and word not in _CHAT]


def split_exclusion(topic: str) -> tuple[str, str]:
    """Returns the words before and after "but not", "except" and the like."""
    wanted, *left_out = _EXCLUSION.split(topic, maxsplit=1)
    return (
        (wanted.strip(" ,"), left_out[0].strip(" .!?")) if subject_words("".join(left_out)) else (topic, "")
    )


def request_for(message: str, reading: StudyReading) -> Request | None:
    """Returns None for a plain question, and for the kinds that need the names of the course."""
    subject = reading.subject if subject_words(reading.subject) else ""
    match reading.kind if " " in message else None:  # the tutor knows "more" and "huh" better
        case StudyKind.EXAM:
            return Request(Study.EXAM, message)
        case StudyKind.BELIEF | StudyKind.OWN_RESULT:
            return Request(Study(reading.kind.value), subject or message)
        case StudyKind.EXAMPLE if not subject or f" with {subject}" in message:  # "with numbers"
            return Request(Study.EXAMPLE, "example")
        case StudyKind.EXAMPLE if f" of {subject}" in message:
            return Request(Study.EXAMPLE, f"example of {subject}")
        case StudyKind.UNCLEAR | StudyKind.OTHER_WORDS:
            is_name = 0 < len(subject.split()) <= NAME_WORDS_MAX and not _QUESTION_WORD.match(subject)
            asked = f"What is {subject}?" if is_name else subject
            return Request(Study(reading.kind.value), asked or NOT_UNDERSTOOD)
    return None
