"""Finds ids in a reply. People read titles and names; the exceptions are all here."""

import re

from bot.core.messages import Reply
from bot.core.references import has_references
from bot.core.richtext import Style

_ID = re.compile(r"\b[ACEMNPQRST][1-9]\d*\b")
"""Without J: the number of a request to join tells apart people who claim the same name."""
_WITH_IDS = frozenset({"help", "audit", "reveal"})
"""Examples of commands, the audit log, and /reveal, whose users cannot read the question."""
_ALLOWED = {
    "a receipt": re.compile(r"\bS\d+-\d+-\d+-[0-9a-f]+"),
    "the name of a file": re.compile(r"\b[A-Z]\d+[\w-]*\.[a-z]{2,4}\b"),
    "what a user wrote": re.compile(r"“[^”]*”|„[^“]*“"),
    "a user's question as the title of a row": re.compile(r"^• [^·]*\?(?= · )"),
    "an item that does not exist": re.compile(r"[Tt]here is no [a-z ]+ [A-Z]\d+\b|[A-Z]\d+ gibt es nicht"),
    "a command to type": re.compile(r"/[a-z]+( \w+=)? ?[A-Z]\d+\b"),
    "the form of an id, after a mistyped one": re.compile(
        r"(Ids look like|Eine Kennung sieht aus wie) [A-Z]1\b"
    ),
}
_AFTER_TITLE = re.compile(r" \(([A-Z]\d+)\)")


def shown_ids(reply: Reply, command: str, typed: str) -> list[str]:
    """The lines and labels that show an id without need, and the files with a reference that was not
    resolved. `typed` is the message of the user, whose ids an error may repeat."""
    ours = "".join(
        span.text for span in reply.text.spans if span.style.basic not in {Style.QUOTE, Style.CODE}
    )
    parts = [*ours.splitlines(), *(button.label for row in reply.buttons for button in row)]
    unresolved = [each for each in (reply.text.plain, *parts) if has_references(each)]
    unresolved += [file.name for file in reply.files if has_references(file.content.decode(errors="ignore"))]
    if unresolved or command in _WITH_IDS:
        return unresolved
    needed = set(_ID.findall(typed.upper())) if reply.refused else set()
    if len(told_apart := set(_AFTER_TITLE.findall(" ".join(parts)))) > 1:
        needed |= told_apart
    return [part for part in parts if set(_ID.findall(_without_allowed(part))) - needed]


def _without_allowed(text: str) -> str:
    for allowed in _ALLOWED.values():
        text = allowed.sub("", text)
    return text
