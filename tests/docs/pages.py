"""The pages in docs/, and their generated lists of contents.

In `NAME.md`, `<!-- pages -->` is followed by a table of the pages in the folder `NAME/`, each with its title
and its first paragraph. Rows keep their order, and a new page comes last.
"""

import re
from functools import cache
from itertools import pairwise
from pathlib import Path

from bot.tools.manual.pages import parse

ROOT = Path(__file__).parents[2]
DOCS = ROOT / "docs"
PAGES = sorted(DOCS.rglob("*.md"))
README = ROOT / "README.md"

_PAGES = re.compile(r"(?<=<!-- pages -->\n)(?:.+\n)*")


@cache
def headings(text: str) -> dict[str, tuple[int, str]]:
    """The level and the text of each heading, by its anchor on GitHub."""
    return {
        str(opening.attrs["id"]): (int(opening.tag[1:]), inline.content)
        for opening, inline in pairwise(parse(text))
        if opening.type == "heading_open"
    }


def with_contents(page: Path, text: str) -> str:
    return _PAGES.sub(lambda table: _table(page.with_suffix(""), table[0]), text)


def _table(folder: Path, previous: str) -> str:
    def place(link: str) -> tuple[bool, int, str]:
        position = previous.find(f"({link})")
        return position < 0, position, link

    rows = ["| page | contents |", "|---|---|"]
    for link in sorted((f"{folder.name}/{page.name}" for page in folder.glob("*.md")), key=place):
        title, summary, *_ = (folder.parent / link).read_text("utf-8").split("\n\n")
        rows.append(f"| [{title.removeprefix('# ')}]({link}) | {' '.join(summary.split())} |")
    return "\n".join(rows) + "\n"
