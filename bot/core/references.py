"""References to items of the course in the texts of a reply. People read them as titles.

A command writes `phrases.item_label(id, title)` into any text. Before the reply is sent, `resolved` replaces
each reference by its title, and adds the id only where two items of the reply would look the same. A
reference is valid only in this process, so it must not be stored, or written into a file.
"""

import re
import secrets
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import partial

from bot.core.messages import Button, Reply
from bot.core.richtext import Span, label, rewritten, strings_in

LABEL_CHARACTERS_MAX = 48
"""The longest title that a button shows in full."""

# Users cannot guess the number, so their text is never a reference.
_KEY = f"{secrets.randbelow(10**12):012}"
_OPEN, _CLOSE = f"\ufdd0{_KEY}", f"\ufdd1{_KEY}"
_ID = re.compile(r"[A-Z][0-9]+")
_START = re.compile(rf"{_OPEN}(\w+):")
_UNTITLED = re.compile(rf"{_OPEN}(\w+):{_CLOSE}")
_INNERMOST = rf"{_OPEN}([{{letters}}]\w*):((?:(?!{_OPEN}).)*?){_CLOSE}"
_LEVELS = [re.compile(_INNERMOST.format(letters=letters), re.DOTALL) for letters in ("^SR", "S", "R")]
"""The title of a submission or a regrade request contains a reference to its assignment."""


def reference(item_id: str, title: str = "") -> str:
    """A placeholder for an item's title. A missing title is read from the classroom before the reply is sent.
    A word that is no id of an item, such as a user name, stands for itself."""
    if not is_item_id(item_id):
        return title or item_id
    return f"{_OPEN}{item_id}:{title}{_CLOSE}"


def is_item_id(word: str) -> bool:
    return _ID.fullmatch(word) is not None


def has_references(text: str) -> bool:
    return _OPEN in text


def refers_to(text: str, item_id: str) -> bool:
    return item_id in _START.findall(text)


def referenced_ids(reply: Reply) -> list[str]:
    return [item_id for text in _texts(reply) for item_id in _START.findall(text)]


def given_titles(reply: Reply) -> dict[str, str]:
    """The titles that the reply contains, by the items' ids."""
    return dict(_titles(_texts(reply)))


def untitled(reply: Reply) -> list[str]:
    """The ids whose titles the reply does not contain."""
    texts = _texts(reply)
    found = [item_id for text in texts for item_id in _UNTITLED.findall(text)]
    known = dict(_titles(texts)) if found else {}
    return [item_id for item_id in dict.fromkeys(found) if item_id not in known]


def with_titles(reply: Reply, titles: Mapping[str, str]) -> Reply:
    """Gives references without a title one of `titles`, or the one that they have elsewhere in the reply."""
    known = {**given_titles(reply), **titles}

    def fill(text: str, _is_label: bool) -> str:
        return _UNTITLED.sub(lambda found: reference(found[1], known.get(found[1], "")), text)

    return _changed(reply, fill)


def resolved(reply: Reply) -> Reply:
    """The reply as people read it. An item whose title is unknown is shown as its id."""
    if (shown := resolved_if_titled(reply)) is not None:
        return shown
    reply = with_titles(reply, {})
    return _resolved(reply, _texts(reply))


def resolved_if_titled(reply: Reply) -> Reply | None:
    """The reply as people read it, or None if a reference lacks its title."""
    texts = _texts(reply)
    return None if any(map(_UNTITLED.search, texts)) else _resolved(reply, texts)


def _resolved(reply: Reply, texts: list[str]) -> Reply:
    for level in _LEVELS:
        ids: defaultdict[str, set[str]] = defaultdict(set)
        for text in texts:
            for item_id, title in level.findall(text):
                ids[_cut(title).casefold()].add(item_id)
        if ids:
            alike = {item_id for same in ids.values() if len(same) > 1 for item_id in same}
            show = partial(_shown, level, alike)
            reply = _changed(reply, show)
            has_more = any(has_references(show(text, False)) for text in texts)
            texts = _texts(reply) if has_more else []
    return reply


def plain_titles(text: str) -> str:
    """Replaces the references by their titles, in a text that is no part of a reply."""
    for level in _LEVELS:
        text = _shown(level, set(), text, False)
    return text


def _shown(level: re.Pattern[str], alike: set[str], text: str, is_label: bool) -> str:
    def name(found: re.Match[str]) -> str:
        item_id, title = found[1], _cut(found[2]) if is_label else found[2]
        return f"{title} ({item_id})" if title and item_id in alike else title or item_id

    return level.sub(name, text)


def _cut(title: str) -> str:
    line = label(title) if title else ""
    return line if len(line) <= LABEL_CHARACTERS_MAX else line[: LABEL_CHARACTERS_MAX - 1] + "…"


def _titles(texts: list[str]) -> Iterator[tuple[str, str]]:
    """The id and the title of each reference that has one."""
    for text in texts:
        for start in _START.finditer(text):
            end = text.find(_CLOSE, start.end())
            while end > 0 and text.count(_OPEN, start.end(), end) > text.count(_CLOSE, start.end(), end):
                end = text.find(_CLOSE, end + 1)
            if end > start.end():
                yield start[1], text[start.end() : end]


def _texts(reply: Reply) -> list[str]:
    """The texts of the reply that have references."""
    poll, topic, unfinished = reply.poll, reply.in_group.topic, reply.unfinished
    others = poll and poll.description, topic and topic.title, unfinished and unfinished.text
    parts = reply.text, reply.buttons, reply.brief, reply.result, reply.proofs, others
    return [*filter(has_references, strings_in(parts))]


def _changed(reply: Reply, change: Callable[[str, bool], str]) -> Reply:
    """`change` gets each text of the reply that has references, and whether it is a label."""

    def in_span(span: Span) -> Span:
        return Span(change(span.text, False), span.style, span.detail) if has_references(span.text) else span

    def in_button(button: Button) -> Button:
        return replace(button, label=change(button.label, True)) if has_references(button.label) else button

    def in_string(text: str) -> str:
        return change(text, False) if has_references(text) else text

    def spans[T](text: T) -> T:
        return rewritten(text, {Span: in_span, Button: in_button, str: in_string})

    poll, topic, unfinished = reply.poll, reply.in_group.topic, reply.unfinished
    in_group = reply.in_group
    if topic:
        in_group = replace(in_group, topic=replace(topic, title=change(topic.title, True)))
    return replace(
        reply,
        text=spans(reply.text),
        buttons=rewritten(reply.buttons, {Button: in_button}),
        result=spans(reply.result),
        proofs=spans(reply.proofs),
        brief=reply.brief and spans(reply.brief),
        poll=poll and replace(poll, description=spans(poll.description)),
        in_group=in_group,
        unfinished=unfinished and replace(unfinished, text=spans(unfinished.text)),
    )
