"""Reads the Markdown of the manual as GitHub does, and derives the navigation and each command's page."""

import os
import re
from collections import defaultdict
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path
from urllib.parse import unquote, urlsplit

from markdown_it import MarkdownIt
from markdown_it.token import Token

MARKDOWN = MarkdownIt().enable(["table", "strikethrough"])
TYPED_COMMAND = re.compile(r"^[\w./-]+> (?::file \S+ )*/(\w+)", re.MULTILINE)

CommandPages = dict[str, dict[str, str]]
"""By command and guide, such as "students", the address of the section that explains the command."""


def parse(text: str) -> list[Token]:
    """Each heading has its anchor on GitHub as `id`."""
    tokens, anchors = MARKDOWN.parse(text), set[str]()
    for opening, inline in pairwise(tokens):
        if opening.type == "heading_open":
            words = "".join(child.content for child in inline.children or [])
            anchor = first = re.sub(r"[^\w -]", "", words.lower()).replace(" ", "-")
            repeats = 0
            while anchor in anchors:
                repeats += 1
                anchor = f"{first}-{repeats}"
            anchors.add(anchor)
            opening.attrs["id"] = anchor
    return tokens


def target_of(page: Path, link: Token) -> Path | None:
    """The file to which a link or picture refers; None for another site, and for the page itself."""
    address = urlsplit(str(link.attrs.get("href", link.attrs.get("src", ""))))
    if address.scheme or not address.path:
        return None
    return Path(os.path.normpath(page.parent / unquote(address.path)))


def linked_files(page: Path, text: str) -> Iterator[Path]:
    for block in MARKDOWN.parse(text):
        yield from filter(None, (target_of(page, token) for token in block.children or []))


def listed(overview: Path, folder: Path) -> list[Path]:
    """The pages of the folder, in the order of the overview's list. Those that it lacks come last."""
    pages = sorted(set(folder.glob("*.md")) - {overview})
    links = linked_files(overview, overview.read_text("utf-8").rpartition("<!-- pages -->")[2])
    return [page for page in dict.fromkeys([*links, *pages]) if page in pages]


def guides(docs: Path) -> dict[str, list[Path]]:
    """The guide of a role is `NAME.md` with the folder `NAME/`. All other pages are the guide "more"."""
    roles, others = {}, []
    for page in listed(docs / "index.md", docs):
        if (folder := page.with_suffix("")).is_dir():
            roles[page.stem] = [page, *listed(page, folder)]
        else:
            others.append(page)
    return {**roles, "more": others}


def command_pages(docs: Path) -> CommandPages:
    """In each role's guide, the first example of a command, on the page that names the command most often."""
    found: CommandPages = defaultdict(dict)
    most: dict[tuple[str, str], int] = defaultdict(int)
    for guide, pages in guides(docs).items():
        if guide == "more":
            continue
        for page in [*pages[1:], pages[0]]:  # in a tie, the page of a task wins over the first steps
            text, address = page.read_text("utf-8"), page.relative_to(docs).with_suffix(".html").as_posix()
            for command, anchor in _examples(text):
                if (count := len(re.findall(rf"[ `]/{command}\b", text))) > most[command, guide]:
                    most[command, guide], found[command][guide] = count, f"{address}#{anchor}"
    return dict(found)


def _examples(text: str) -> Iterator[tuple[str, str]]:
    """Each command that is typed in a conversation, with the anchor of its section."""
    anchor = ""
    for token in parse(text):
        anchor = str(token.attrs.get("id", anchor))
        yield from ((command, anchor) for command in TYPED_COMMAND.findall(token.content))
