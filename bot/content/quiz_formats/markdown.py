"""The Markdown in quizzes: the blocks of a text, and where it has code.

The parser finds code, headings and rules. Everything else stays as it was typed: a quiz has `x**2`, `<b>` and
`\\n` more often than it has markup. Lists are not left to the parser either, because in Markdown the question
below a choice would continue that choice.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from enum import Enum
from itertools import groupby

from markdown_it import MarkdownIt
from markdown_it.rules_block import StateBlock, fence

from bot.core.richtext import Span, Style, Text, code, lines, with_formulas
from documents import fences
from documents.language.typed_text import dedent
from protos.shared.text_caches import text_cache

_RULE = re.compile(r"-{3,}|\*{3,}|([-*])(?: \1){2,}")
_BARE_MARK = re.compile(r"[-*]|(?:[-*] )?\[[ xX]\]|\d{1,3}\.(?: \([^()]*\))?")
_ANSWER_START = re.compile(r"[-*=\[]")
_CODE = re.compile(
    r"""[;{}]$ | ^(?:>>>|\$\ |//|/\*|\#\s?[a-z]|</?[a-z!][^>]*>)
    | ^(?:if|elif|else|for|while|def|class|try|except|finally|with|match|case)\b.*:$
    | ^(?:import\ [\w.]+|from\ [\w.]+\ import|return|let|const|var|SELECT|FROM|WHERE)\b
    | ^[*\w.\[\]]+(?:,\ ?\w+)*\ ?(?:[-+*/:]?=|<-)\ ?[^?]+$
    | ^[\w.]+\(.*\)$""",
    re.VERBOSE,
)
_BOLD = re.compile(r"(?<!\S)\*\*([^\s*](?:[^*]*[^\s*])?)\*\*(?![\w(*])")
_WRAPPED_CHARACTERS_MIN = 30


class Kind(Enum):
    LINE = "line"
    CODE = "fence"
    """A block of code with its fences, and any text before the opening fence."""
    HEADING = "heading_open"
    RULE = "hr"
    ITEM = "item"
    """A line with only a mark or a number, and the indented lines below it, which are taken literally."""


@dataclass(frozen=True, slots=True)
class Block:
    kind: Kind
    number: int
    """The number of its first line, from 1."""
    lines: tuple[str, ...]
    gap: int
    """The number of blank lines above it."""
    content: str
    """A heading without its marks, or code without its fences."""

    @property
    def first(self) -> str:
        return self.lines[0].strip()

    @property
    def indent(self) -> int:
        return _indent(self.lines[0])


def _indent(line: str) -> int:
    line = line.expandtabs(4)
    return len(line) - len(line.lstrip(" "))


def _line(state: StateBlock, number: int) -> str:
    return state.src[state.bMarks[number] + state.tShift[number] : state.eMarks[number]]


def _emit(state: StateBlock, kind: Kind, start: int, end: int) -> bool:
    state.push(kind.value, "", 0).map = [start, end]
    state.line = end
    return True


def _item(state: StateBlock, start: int, end: int, _silent: bool) -> bool:
    mark = _line(state, start)
    if not _BARE_MARK.fullmatch(mark):
        return False
    last, after = start, start + 1
    while after < end and (state.isEmpty(after) or state.sCount[after] > state.sCount[start]):
        last = last if state.isEmpty(after) else after
        after += 1
    # If no answer follows, the answers are among the indented lines.
    has_answers = not mark[0].isdigit() or (after < end and _ANSWER_START.match(_line(state, after)))
    return last > start and bool(has_answers) and _emit(state, Kind.ITEM, start, last + 1)


def _closed_fence(state: StateBlock, start: int, end: int, _silent: bool) -> bool:
    """Unlike in Markdown, code can begin at the end of a line, as in chats, and it needs an end."""
    line = _line(state, start)
    shift = fences.opening_at_end(line) or 0
    if line.startswith(">") or line[shift:][:3] in line[:shift]:
        shift = 0
    if line[shift:][:3] in state.env.setdefault("unclosed", set()):
        return False
    state.tShift[start] += shift
    found = fence(state, start, end, False)
    state.tShift[start] -= shift
    if not found:
        return False
    markup, closing = state.tokens[-1].markup, _line(state, state.line - 1)
    if state.line - 1 > start and closing.startswith(markup) and not closing.strip(markup[0]):
        return True
    # Otherwise each further opening would search the rest of the text again.
    state.env["unclosed"].add(state.tokens.pop().markup[:3])
    return False


def _no_markup(state: StateBlock, start: int, _end: int, _silent: bool) -> bool:
    """Keeps as text what Markdown would misread: it sees a rule in the choice `* **` and in the gap `___`,
    and a heading in `# of nodes`."""
    line = _line(state, start)
    if _RULE.fullmatch(line) or (re.match(r"#{1,6} ", line) and not re.match(r"# [a-z]", line)):
        return False
    return _emit(state, Kind.LINE, start, start + 1)


def _block_parser(*rules: Callable[[StateBlock, int, int, bool], bool]) -> MarkdownIt:
    parser = MarkdownIt("zero").enable(["hr", "heading"])
    for rule in rules:
        parser.block.ruler.before("hr", rule.__name__, rule)
    return parser


_BLOCKS = _block_parser(_item, _closed_fence, _no_markup)
_BLOCKS_WITHOUT_ITEMS = _block_parser(_closed_fence, _no_markup)
_CODE_SPANS = MarkdownIt("zero").enable("backticks")
_EMPHASIS = MarkdownIt("zero").enable(["backticks", "emphasis"])


def blocks(text: str, *, with_items: bool = True) -> list[Block]:
    typed = [line.rstrip() for line in text.splitlines()]
    # Markdown needs an ordinary space after the marks of a heading.
    parser = _BLOCKS if with_items else _BLOCKS_WITHOUT_ITEMS
    tokens = parser.parse("".join(re.sub(r"^(#+)\xa0", r"\1 ", line) + "\n" for line in typed))
    found, done = [], 0
    for at, token in enumerate(tokens):
        if token.map is not None and token.type != "inline":
            start, end = token.map
            content = tokens[at + 1].content.strip() if token.type == Kind.HEADING.value else token.content
            found.append(Block(Kind(token.type), start + 1, tuple(typed[start:end]), start - done, content))
            done = end
    return found


def looks_like_code(line: str) -> bool:
    return _CODE.search(line.strip()[:200]) is not None


def is_wrapped(above: str, below: str) -> bool:
    """Whether the line break between them only wraps a sentence. In code, and in short lines such as the
    output of a program, it has a meaning."""
    if "\n" in above + below or looks_like_code(above) or looks_like_code(below):
        return False
    is_sentence = len(above.strip()) >= _WRAPPED_CHARACTERS_MIN or above.endswith(",")
    return is_sentence and not (re.match(r"\s*[-*|]\s", below) or fences.starts_with_fence(below.lstrip()))


@text_cache(64)  # The layout looks ahead, and so asks about each line many times.
def starts_with_emphasis(line: str) -> bool:
    """True for `**Why?**` and `*Hint:* none`, but not for `*p = *q`."""
    tokens = _EMPHASIS.parseInline(line)[0].children or []
    first = next((token for token in tokens if token.type != "text" or token.content), None)
    return first is not None and first.type in {"em_open", "strong_open"}


def without_bold(line: str) -> str:
    """Removes the marks around a line that is bold as a whole."""
    whole = _BOLD.fullmatch(line)
    return whole[1] if whole else line


@text_cache(1024)  # a class opens the same questions at once
def formatted(text: str, *, with_bold: bool = False) -> Text:
    """Sets code in a fixed-width font, and removes the backticks around it."""
    parts: list[Text] = []
    for is_code, run in groupby(_classified(text), key=lambda each: each[0]):
        typed = [line for _is_code, line in run]
        parts += [code("\n".join(typed))] if is_code else [_prose(line, with_bold) for line in typed]
    return lines(*parts)


def _classified(text: str) -> Iterator[tuple[bool, str]]:
    """Each line or block, and whether it is code. A single line is code only between backticks."""
    found, in_code = blocks(text), False
    for block in found:
        before = ""
        if block.kind is Kind.CODE:
            before = block.first[: fences.opening_at_end(block.first) or 0].rstrip()
            is_code, typed = not before, before or block.content.removesuffix("\n")
        else:
            is_unfenced = "`" not in block.first and (block.indent > 1 or looks_like_code(block.first))
            is_code, typed = is_unfenced and len(found) > 1, "\n".join(block.lines)
        yield from [(in_code and is_code, "")] * block.gap
        yield is_code, typed
        if before:
            yield True, dedent(block.content.removesuffix("\n"))
        in_code = is_code


def _prose(line: str, with_bold: bool) -> Text:
    spans = []
    for token in _CODE_SPANS.parseInline(line)[0].children or []:
        if token.type == "code_inline":
            spans.append(Span(token.content, Style.CODE))
        else:
            pieces = _BOLD.split(token.content) if with_bold else [token.content]
            for at, piece in enumerate(pieces):
                spans += [Span(piece, Style.BOLD)] if at % 2 else with_formulas(piece).spans
    return Text(tuple(spans))
