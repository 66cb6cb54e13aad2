"""Texts that several modules use: labels, sizes, points, and errors in arguments."""

import re
from collections.abc import Iterable, Sequence

from bot.core.i18n import N_, AnyText, _, decimal, ngettext
from bot.core.references import LABEL_CHARACTERS_MAX, has_references, reference
from bot.core.sentences import StoredName
from documents.formulas import FORMULA
from documents.language.name_order import as_spoken

BEGINNING_CHARACTERS_MAX = 44
_WITHOUT_TITLES = frozenset("QNJ")
"""The letters of questions, announcements and requests to join."""
_USERNAME_AT_END = re.compile(r" \(([a-z0-9._-]{2,32})\)$")


ROLES = {
    "student": N_("student"),
    "instructor": N_("instructor"),
    "assistant": N_("assistant"),
    "administrator": N_("administrator"),
}


def name_and_username(name: str, username: str) -> str:
    """ "Ada (ada)", for replies about accounts. Elsewhere the name is enough: the nodes add the user name if
    two people have the same. That of a group or an erased person is in parentheses, and left out."""
    return name if name.endswith(f"({username})") or username.startswith("(") else f"{name} ({username})"


def published(item_id: str, title: str) -> str:
    return _("Published {item}", item=item_label(item_id, title))


def item_label(item_id: str, title: str = "") -> str:
    """Names an item in a reply; see `references`. Give the title if it is at hand, which saves a read. That
    of a question or an announcement is its text."""
    return reference(item_id, beginning(title) if item_id[:1] in _WITHOUT_TITLES else title)


def title_among(item_id: str, title: str, titles: Sequence[str]) -> str:
    """The title, with the id if `titles` has it twice. For a text that cannot hold an `item_label`, such as a
    picture or a file."""
    return f"{title} ({item_id})" if titles.count(title) > 1 else title


def item_labels(ids: Sequence[str]) -> str:
    return ", ".join(map(item_label, ids))


def beginning(text: str) -> str:
    """The first words in quotes, as the name of something that has no title."""
    line = " ".join(text.split())
    if len(line) > BEGINNING_CHARACTERS_MAX:
        start = line[:BEGINNING_CHARACTERS_MAX]
        line = f"{start.rpartition(' ')[0] if ' ' in start[BEGINNING_CHARACTERS_MAX // 2 :] else start[:-1]}…"
    return quoted(line) if line else ""


def names_together(names: Sequence[str]) -> str:
    """ "Ada, Edsger and Linus"."""
    spoken = [as_spoken(each) if isinstance(each, StoredName) else each for each in names]
    if len(spoken) < 2:
        return "".join(spoken)
    if any("," in each for each in spoken):
        return "; ".join(spoken)
    return _("{names} and {last}", names=", ".join(spoken[:-1]), last=spoken[-1])


def quoted(title: str) -> str:
    return _("“{heading}”", heading=title)


def open_item(item_id: str, title: str = "") -> str:
    return _("Open {item}", item=item_label(item_id, title))


def yes_or_no(is_yes: bool, sentence: str) -> str:
    return _("Yes. {sentence}", sentence=sentence) if is_yes else _("No. {sentence}", sentence=sentence)


def role_name(role: str) -> str:
    return str(ROLES.get(role, role))


def role_names(role: str, *, administers: bool) -> str:
    """ "instructor, administrator" for somebody with both roles."""
    return ", ".join(map(role_name, [role, "administrator"] if administers else [role]))


def first_lines(lines: Iterable[object], count: int) -> list[str]:
    """So many lines, and one that counts the others."""
    found = list(lines)
    return [*map(str, found[:count]), *and_more(len(found) - count)]


def and_more(count: int) -> list[str]:
    return [_("… and {count} more.", count=count)] if count > 0 else []


def capitalize(sentence: AnyText) -> str:
    text = str(sentence)
    return text[:1].upper() + text[1:]


def shorten(label: str, characters_max: int = LABEL_CHARACTERS_MAX) -> str:
    """One line. A user name at the end stays: it can be the only difference between two people. A label
    that names an item is not cut: `references` shortens the title."""
    line = " ".join(label.split())
    if len(line) <= characters_max or has_references(line):
        return line
    end = ""
    if match := _USERNAME_AT_END.search(line):
        if len(match[0]) <= characters_max // 2:
            end = match[0]
        else:
            line = match[1]
    if len(line) <= characters_max:
        return line
    return line[: characters_max - 1 - len(end)] + "…" + end


def excerpt(words: str, characters_max: int) -> str:
    words = words.strip()
    return words if len(words) <= characters_max else cut(words, characters_max).rstrip() + " …"


def cut(words: str, characters_max: int) -> str:
    """The first characters. They end before a formula that does not fit, unless the text begins with it."""
    for found in FORMULA.finditer(words) if "$" in words[:characters_max] else ():
        if found.end() > characters_max:
            return words[: min(found.start() or characters_max, characters_max)]
    return words[:characters_max]


def plain_points(hundredths: int) -> str:
    """ "14" or "13.5", for CSV files."""
    return f"{hundredths / 100:.2f}".rstrip("0").rstrip(".")


def format_points(hundredths: int) -> str:
    """ "13.5", or "13,5" in German."""
    return decimal(plain_points(hundredths))


def format_size(count: int) -> str:
    if count < 1000:
        return ngettext("{count} byte", "{count} bytes", count)
    if count < 1024 * 1024:
        return f"{decimal(f'{count / 1024:.1f}')} KB"
    if count < 1024 * 1024 * 1024:
        return f"{decimal(f'{count / 1024 / 1024:.1f}')} MB"
    return f"{decimal(f'{count / 1024 / 1024 / 1024:.1f}')} GB"


def file_line(name: str, count: int) -> str:
    return f"{name}, {format_size(count)}" if count else name


def not_an_id(word: str, example: str) -> str:
    if example.startswith(("A", "M")):
        return _(
            "“{word}” is neither a title nor an id. Type the whole title, in quotes.", word=shorten(word)
        )
    return _("“{word}” is not a valid id. Ids look like {example}.", word=shorten(word), example=example)


def not_a_choice(word: str) -> str:
    """The error for an argument whose question names the choices."""
    return _("“{word}” is not a choice.", word=shorten(word))


def too_long(length: int, length_max: int) -> str:
    return _(
        "The limit is {length_max} characters; you sent {length}.",
        length_max=length_max,
        length=length,
    )


def out_of_range(word: str, least: int, most: int) -> str:
    return _(
        "Enter a number from {least} to {most}; you sent {word}.", least=least, most=most, word=shorten(word)
    )
