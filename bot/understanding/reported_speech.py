"""Tells the words for a reader from words about them: "tell Ada that she has to come" has no text for Ada.

The bot rewords nothing. It asks for the text, and suggests the words as they were typed.
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.chat import Chat
from bot.core.declarations.understanding import Addressee, Reading
from bot.core.messages import Role
from documents.language.words import split, words_of

_SUBORDINATING = words_of("whether ob dass")
"""After the German ones, the verb comes last."""
_TOPIC = words_of("about regarding ueber")
_POINTING = _TOPIC | words_of("of it this that so the too change know darueber davon das es bescheid")
_NOTIFYING = words_of("tell let notify inform it this that sag informiere bescheid darueber")
_TELLING = _NOTIFYING | words_of("and then please email")
_HE_OR_SHE = words_of("he hes him his himself she shes her herself")
_THEY = words_of("they theyre them their themselves")
_SUBJECTS = words_of("he hes his she shes her er")
_ASKING = re.compile(r"\b(?:ask|wonder|check|find out|know)", re.IGNORECASE)
_SET_OFF = re.compile(r"""(?:^\W*|[:\n]\W*|["“„']\s*)$""")
"""Before the writer's own words, which stay as they are."""


def with_own_words(chat: Chat, reading: Reading, message: str) -> Reading:
    """Takes the text out of the reading, unless it stands on its own."""
    command = chat.registry.commands[reading.command]
    args = command.args if command.writes_to else ()
    name = next((arg.name for arg in args if arg.rest and not arg.people and arg.name in reading.words), "")
    text = reading.words.get(name, "")
    order, found, _rest = message.rpartition(text) if text else ("", "", "")
    if not found or _SET_OFF.search(order) or any(row.get(name) != text for row in reading.more_rows):
        return reading
    words = [word.text for word in split(text) if word.text[0].isalnum()]
    only_points = bool(words) and (_POINTING.issuperset(words) or words[1:] == ["the"])
    is_staff = chat.role is not Role.STUDENT
    if not (
        only_points
        or _is_clause(order, text, words)
        or (is_staff and _names_reader(command.writes_to, words))
    ):
        return reading
    first, *others = ({key: word for key, word in row.items() if key != name} for row in reading.rows)
    return replace(reading, words=first, more_rows=tuple(others), suggested="" if only_points else text)


def says_to_tell(text: str) -> bool:
    """Unlike "and write to Ada", which asks for a message of its own."""
    return any(word.text in _NOTIFYING for word in split(text))


def only_says_to_tell(text: str) -> bool:
    """Whether the words name neither a text nor anybody: "and tell him about it"."""
    words = {word.text for word in split(text) if word.text[0].isalnum()}
    return words <= _TELLING | _POINTING | _HE_OR_SHE | _THEY


def _is_clause(order: str, text: str, words: Sequence[str]) -> bool:
    """Whether the text needs the order to be a sentence, or begins with a pronoun for somebody in it."""
    if not words:
        return False
    edge = {words[0], *(word.text for word in split(order)[-1:])}
    is_question = "if" in edge and _ASKING.search(order) and not order.rstrip().endswith("know that")
    is_topic = edge & _TOPIC and not re.search(r"[:,.?!-]\s", text)
    is_about_reader = words[0] in _SUBJECTS or text.startswith("sie ")
    return bool(edge & _SUBORDINATING or is_question or is_topic or is_about_reader)


def _names_reader(readers: Addressee, words: Sequence[str]) -> bool:
    """ "Their" can also be about a plural before it: "the grades are out, their average is 14"."""
    if Addressee.STUDENT in readers and not _HE_OR_SHE.isdisjoint(words):
        return True
    before = next((words[:at] for at, word in enumerate(words) if word in _THEY), None)
    return (
        Addressee.STUDENTS in readers
        and before is not None
        and not any(len(word) > 3 and word.endswith("s") for word in before)
    )
