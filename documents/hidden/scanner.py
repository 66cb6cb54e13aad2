"""A text from which the filters cut hidden parts."""

import re
from collections.abc import Iterator

from documents.hidden.findings import QUOTE_CHARACTERS_MAX, Findings, RemovedPart
from documents.hidden.markers import marker_in_comment

INDENTATION_MAX = 80

_LINE_END = re.compile(r"[ \t]*(?:\n|\Z)")
_SHOW_ALL = re.compile(r"<!--\s*+homeroom: show all\s*+-->|% ?homeroom: show all")
"""The comment by which an author publishes a file with its solutions."""


class Scanner:
    """Reads a text once from start to end. A hidden part that is never closed hides the rest, so no search
    for an end is repeated."""

    def __init__(self, text: str, findings: Findings) -> None:
        self.text = text
        self.findings = findings
        self.position = 0
        self._kept: list[str] = []
        self._kept_until = 0

    def tokens(self, pattern: re.Pattern[str]) -> Iterator[re.Match[str]]:
        """Yields the matches, except those in text that the caller has cut or skipped meanwhile."""
        while token := pattern.search(self.text, self.position):
            self.position = token.end()
            yield token

    def read(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        """Moves past the pattern if it matches at the current position."""
        if match := pattern.match(self.text, self.position):
            self.position = match.end()
        return match

    def find(self, pattern: str) -> tuple[int, int]:
        """The start and end of the next match, or else the end of the text."""
        found = re.compile(pattern, re.MULTILINE).search(self.text, self.position)
        return found.span() if found else (len(self.text), len(self.text))

    def closing(self, pattern: str) -> tuple[int, int]:
        """The start and end of what closes the current block. `pattern` has the groups `open` and `close`,
        and may have `otherwise`, which closes only the outermost block."""
        depth = 1
        for found in re.compile(pattern, re.MULTILINE).finditer(self.text, self.position):
            depth += {"open": 1, "close": -1}.get(found.lastgroup or "", 0)
            if depth == 0 or (depth == 1 and found.lastgroup == "otherwise"):
                return found.span()
        return len(self.text), len(self.text)

    def indentation(self, position: int) -> int | None:
        """The number of blanks before this position; None if its line has other text there."""
        before = self.text[max(0, position - INDENTATION_MAX) : position].rpartition("\n")[2]
        return None if before.strip() else len(before)

    def cut(self, start: int, end: int, part: RemovedPart | None, replacement: str = "") -> None:
        """Replaces a range, counts it as `part`, and continues after it. Whole lines leave no empty line."""
        if part:
            self.findings.count(part, self.line_at(start))
        if part is RemovedPart.COMMENT:
            self._read_comment(self.text[start:end])
        indentation = self.indentation(start)
        if not replacement and indentation is not None and (rest := _LINE_END.match(self.text, end)):
            start, end = start - indentation, rest.end()
        self._kept += [self.text[self._kept_until : start], replacement]
        self.position = self._kept_until = end

    def line_at(self, position: int) -> str:
        before = self.text[max(0, position - INDENTATION_MAX) : position].rpartition("\n")[2]
        return before + self.text[position : position + QUOTE_CHARACTERS_MAX].partition("\n")[0]

    def _read_comment(self, comment: str) -> None:
        # Each line that begins with % is a comment of its own.
        comments = comment.split("\n") if comment.startswith("%") else [comment]
        self.findings.shows_all |= any(_SHOW_ALL.fullmatch(each.strip()) for each in comments)
        self.findings.add_marker(marker_in_comment(comment))

    def result(self) -> str:
        return "".join([*self._kept, self.text[self._kept_until :]])
