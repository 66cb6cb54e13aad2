"""Finds the group of the course total in a request about an assignment: "add Lab 4 in the group Labs".

The course's own names mark these words, so the tagger gets the request without them.
"""

import re
from collections.abc import Awaitable, Callable, Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from bot.arguments.total_groups import groups_called, nouns_of
from bot.core.chat_state import Dialog
from bot.core.declarations.roles import MAY_ASSIGN
from bot.core.declarations.understanding import Reading, Sense
from bot.core.i18n import _
from bot.settings.setting import NONE
from bot.understanding.intents import intents
from bot.understanding.message import Message
from bot.understanding.values.quotations import is_quoted

GROUP, CHANGE = "group", "changeassignment"
NAME_WORDS_MAX = 5
MENTIONS_MAX = 3
CHARACTERS_MAX = 600
"""Further characters belong to the instructions."""
_QUOTES = '"“”„'
_NOUN = r"(?:grad(?:e|ing) |assignment )?(?:group|category|gruppe|kategorie)"
_VERB = r"(?:that |which |it |should |soll ){0,2}(?:counts?|counting|counted|belongs?|goes|zählt|gehört)"
_LINK = rf"(?:(?P<verb>{_VERB}) )?(?:in|into|to|towards?|under|zu[rm]?|unter)|(?P<out>out of)"
_LEAD = re.compile(
    rf"(?:^|[,;]? )(?:and |und )?(?:(?:{_LINK}) (?:the |die |der |den )?(?P<noun>{_NOUN} )?"
    rf"|(?P<bare>{_NOUN}:? ))",
    re.IGNORECASE,
)
_NAME_WORD = re.compile(rf"[{_QUOTES}]?[^\s,;.!?:{_QUOTES}]+[{_QUOTES}]?")
_AFTER_NAME = re.compile(rf" {_NOUN}\b", re.IGNORECASE)
_NUMBER_OF_TITLE = re.compile(r" ?\d+\b(?! ?p)")
_NO_GROUP = re.compile(
    rf"(?:^|[,;]? )(?:(?:in|into|to|with) no|without an?|out of (?:its|any)|in keiner?|ohne) {_NOUN}(?! ?\w)",
    re.IGNORECASE,
)
_MOVE = re.compile(
    r"(?:no,? |nein,? |please |bitte |can you )?(?P<verb>add|put|move|place|count|take|verschiebe?|packe?"
    r"|nimm|(?:change|set) the group of)?\b ?(?:the )?(?P<work>.*?)(?:,? ?(?:please|bitte|instead))?[.!?,]?",
    re.IGNORECASE,
)
_PRONOUNS = frozenset({"it", "this", "that", "es", "sie", "das"})
_AND = re.compile(r",? (?:and|und) |, ")

Read = Callable[[str], Awaitable[Reading | None]]


class _Mention(NamedTuple):
    group: str
    start: int
    end: int
    is_marked: bool = True
    """Its words say that it is a group."""
    has_verb: bool = False

    def without(self, text: str) -> str:
        return (text[: self.start] + text[self.end :]).strip()


async def with_named_group(message: Message, reading: Reading | None, read: Read) -> Reading | None:
    """`reading` is that of the whole message. It stays unless the rest is a request that takes a group."""
    text = message.text
    for mention in [*_mentions(text, message.course.groups)][:MENTIONS_MAX]:
        if move := _move(message, mention):
            return move
        # "Safety in Labs" can be a title.
        words = text[mention.start : mention.end].strip(",; ")
        is_text = reading and any(words in each for each in reading.words.values())
        if is_text and not (mention.is_marked or text[mention.start - 1].isdigit()):
            continue
        shorter = await read(mention.without(text))
        if shorter and shorter.sense is Sense.COMMAND and _takes_group(message, shorter):
            first, *others = ({**row, GROUP: mention.group} for row in shorter.rows)
            return replace(shorter, words=first, more_rows=tuple(others))
    return reading


def group_after(dialog: Dialog, message: Message) -> Reading | None:
    """Reads "no, put it into Labs" as an answer to the open card, and "put Lab 3 into Labs" as a request. The
    tagger would take either for another title."""
    if not message.chat.roles & MAY_ASSIGN or (dialog.asking and not dialog.confirmed):
        return None
    for mention in _mentions(message.text, message.course.groups):
        rest = _MOVE.fullmatch(mention.without(message.text))
        if dialog.confirmed:
            return _move(message, mention)
        if rest and rest["work"].lower() in {"", "no", "nein", *_PRONOUNS} and _takes_group(message, dialog):
            return Reading(Sense.ANSWER, 1.0, words={**dialog.words, GROUP: mention.group})
        if _takes_group(message, dialog) and (move := _move(message, mention)):
            return move
    return None


def _takes_group(message: Message, request: Reading | Dialog) -> bool:
    command = message.chat.registry.commands.get(request.command)
    return bool(command and command.arg(GROUP) and "field" not in request.words)


def _mentions(text: str, groups: Sequence[str]) -> Iterator[_Mention]:
    if found := _NO_GROUP.search(text[:CHARACTERS_MAX]):
        yield _Mention(NONE, *found.span())
    for lead in _LEAD.finditer(text[:CHARACTERS_MAX]):
        if not is_quoted(text, lead.start() + 1) and (mention := _after(lead, text, groups)):
            yield mention


def _after(lead: re.Match[str], text: str, groups: Sequence[str]) -> _Mention | None:
    """The longest name of a group. "In the group Posters" also counts without one, so that the bot asks."""
    words = [*_NAME_WORD.finditer(text, lead.end(), 2 * CHARACTERS_MAX)][:NAME_WORDS_MAX]
    for word in reversed(words):
        found = groups_called(text[lead.end() : word.end()].strip(_QUOTES), groups)
        if len(found) == 1 and not _NUMBER_OF_TITLE.match(text, word.end()):
            noun = _AFTER_NAME.match(text, word.end())
            is_marked = bool(noun or lead["noun"] or lead["bare"] or lead["verb"])
            group = NONE if lead["out"] else found[0]
            return _Mention(group, lead.start(), (noun or word).end(), is_marked, bool(lead["verb"]))
    name = words[0][0].strip(_QUOTES) if words and lead["noun"] and not lead["out"] else ""
    return _Mention(name, lead.start(), words[0].end()) if len(name) > 2 and name[0].isupper() else None


def _move(message: Message, mention: _Mention) -> Reading | None:
    """The reading for "put Lab 4 and Lab 5", if the rest has nothing but the names of assignments."""
    rest = _MOVE.fullmatch(mention.without(message.text))
    if rest is None or not (mention.has_verb or rest["verb"]):
        return None
    may_be_new = (rest["verb"] or "").lower() == "add"
    whole = _called(message, rest["work"], may_be_new=may_be_new)
    parts = (_called(message, each, may_be_new=may_be_new) for each in _AND.split(rest["work"]))
    meant = [whole] if whole else [*parts]
    if any(len(ids) != 1 for ids in meant):
        return None
    first, *others = ({"assignment": ids[0], GROUP: mention.group} for ids in meant)
    label = _(intents()[CHANGE].label)
    return Reading(Sense.COMMAND, 1.0, CHANGE, label, CHANGE, first, more_rows=tuple(others))


def _called(message: Message, typed: str, *, may_be_new: bool) -> list[str]:
    """The assignments with this id or title, or else with a title that begins so."""
    titles = {each.id: nouns_of(each.title) for each in message.course.assignments}
    name, words = typed.strip(_QUOTES), nouns_of(typed)
    if name.upper() in titles or not words:
        return [name.upper()] if words else []
    if name.lower() in _PRONOUNS:
        return [each for each in message.recent.items if each in titles]
    found = [id_ for id_, title in titles.items() if title == words]
    found = found or [id_ for id_, title in titles.items() if title[: len(words)] == words]
    return found or ([] if may_be_new or len(words) > 2 else message.assignments_like(name))
