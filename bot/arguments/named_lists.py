"""Typed lists whose items begin with a name. In quotes, a name can have any characters."""

import re
from collections.abc import Iterator

QUOTED_NAME = r'"(?>(?:\\.|[^"\\\n])+)"'
"""As `parser.quote` writes it."""


def named_items(words: str, separators: str, after_name: str, needing: str = "") -> Iterator[tuple[str, str]]:
    """The name and the rest of each item. The name is empty unless it is in quotes, and is followed by the
    pattern `after_name`. With `needing`, quotes around none of these characters stay in the rest."""
    item = rf"(?:^|(?<=[{separators}]))(?:[ \t]*+({QUOTED_NAME})(?={after_name}))?([^{separators}]*+)"
    for quoted, rest in re.findall(item, words):
        if needing and set(needing).isdisjoint(quoted[1:-1]):
            yield "", quoted + rest
        else:
            yield re.sub(r'\\([\\"])', r"\1", quoted[1:-1]), rest
