"""Blocks that kramdown hides by a line of attributes below or above them, such as `{: .solution}`."""

import re
from collections import defaultdict, deque
from collections.abc import Callable, Iterator

from markdown_it import MarkdownIt
from markdown_it.rules_block import StateBlock
from markdown_it.token import Token

from documents import fences
from documents.hidden.findings import Findings, RemovedPart

CHARACTERS_MAX = 2 * 1024 * 1024
NESTING_MAX = 20

_ATTRIBUTES = re.compile(r"(?:\{:[^{}\n]*+\}[ \t]*+)+")
_INLINE_CODE = re.compile(r"(?<![`\\])(`{1,3}+)[^`]++\1(?!`)")
_TAG = re.compile(r"(?:<|\{%-? *+)(?P<end>/|end)?(?P<name>div|details|section|table|pre|[ou]l|highlight)\b")


def filter_kramdown(text: str, findings: Findings, hidden_by: Callable[[str], RemovedPart | None]) -> str:
    """`hidden_by` returns the kind of hidden part for a line of attributes, or None if it hides nothing.
    Raises ValueError if the text is too long to parse."""
    if len(text) > CHARACTERS_MAX:
        raise ValueError("too long")
    hidden_lines: set[int] = set()
    for attributes, lines in _blocks_with_attributes(text):
        if part := hidden_by(attributes):
            findings.count(part, attributes)
            hidden_lines.update(lines)
    return "\n".join(line for number, line in enumerate(text.split("\n")) if number not in hidden_lines)


def _blocks_with_attributes(text: str) -> Iterator[tuple[str, range]]:
    """Attributes belong to the list item that they begin, the block directly above, or else the next one."""
    parser = MarkdownIt("commonmark", {"html": False}).disable("inline")
    parser.block.ruler.before("fence", "attributes", _attribute_lines, {"alt": ["paragraph", "blockquote"]})
    lines = text.split("\n")
    blocks = parser.parse(fences.for_commonmark(text))
    fenced = {line for block in blocks if block.type == "fence" and block.map for line in range(*block.map)}
    other_end = _paired_tags(["" if number in fenced else line for number, line in enumerate(lines)])
    # The latest block at each level of nesting.
    latest: list[Token | None] = []
    for block in blocks:
        if block.map is None:
            continue
        above = latest[block.level] if block.level < len(latest) else None
        latest[block.level :] = [block]
        if block.type == "inline" and block.level > 1 and (leading := _ATTRIBUTES.match(block.content)):
            item = latest[block.level - 2]
            if item and item.map and item.tag == "li":
                yield leading[0], range(*item.map)
        if above is None or above.map is None:
            continue
        start, (line, end) = above.map[0], block.map
        if block.type == "attributes" and lines[line - 1].removeprefix(block.markup).strip():
            yield block.content, range(min(start, other_end.get(line - 1, start)), end)
            latest[-1] = None
        elif above.type == "attributes":
            yield above.content, range(start, max(end, other_end.get(line, line) + 1))


def _paired_tags(lines: list[str]) -> dict[int, int]:
    """Maps the first line of each HTML or Liquid block to its last line, and the reverse. For kramdown, it
    is one block even if it has blank lines."""
    opened: dict[str, deque[int]] = defaultdict(lambda: deque(maxlen=NESTING_MAX))
    other_end: dict[int, int] = {}
    for number, line in enumerate(lines):
        for end, name in _TAG.findall(_INLINE_CODE.sub("", line)):
            if not end:
                opened[name].append(number)
            elif opened[name]:
                start = opened[name].pop()
                other_end |= {start: number, number: start}
    return other_end


def _attribute_lines(state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """The parser's rule for consecutive lines of attributes. The token's markup has their quote marks."""
    if not _is_attribute_line(state, line):
        return False
    if not silent:
        after = line + 1
        while after < end and state.sCount[after] == state.sCount[line] and _is_attribute_line(state, after):
            after += 1
        token = state.push("attributes", "", 0)
        token.content, token.map = state.getLines(line, after, 0, False), [line, after]
        token.markup = state.src[state.eMarks[line - 1] + 1 : state.bMarks[line]].rstrip()
        state.line = after
    return True


def _is_attribute_line(state: StateBlock, line: int) -> bool:
    return bool(_ATTRIBUTES.fullmatch(state.src, state.bMarks[line] + state.tShift[line], state.eMarks[line]))
