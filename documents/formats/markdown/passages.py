"""Markdown: a section for each heading, formulas as text, and code as written."""

from __future__ import annotations

import re
from collections.abc import Sequence

from markdown_it import MarkdownIt, rules_block
from markdown_it.rules_block import StateBlock
from markdown_it.rules_inline import StateInline
from markdown_it.token import Token

from documents import text_files
from documents.formulas.latex import formula_as_text
from documents.layout import CELL_BORDER, HEADER, unwrapped
from documents.model import ExtractionError, Section, numbered_sections
from documents.text import code, decode

NESTING_MAX = 60
FORMULA = re.compile(
    r"\$\$(?P<block>[^$`]{1,2000})\$\$|(?<![$\w])\$(?=[^\s$])(?P<inline>[^$`\n]{1,500})(?<=[^\s\\])\$(?![\w$])"
)
IN_FORMULAS = re.compile(r"[\\_^{}=<>+*]")
TAG = re.compile(
    r"<(/?)(a|abbr|b|big|blockquote|br|center|code|dd|del|details|div|dl|dt|em|figcaption|figure|font|h[1-6]|hr"
    r"|i|iframe|img|ins|kbd|li|mark|ol|p|pre|q|s|samp|small|span|strike|strong|su[bp]|summary|table|tbody|td"
    r"|tfoot|th|thead|tr|tt|u|ul|var|video)(?:\s[^<>=]{1,200}=[^<>]{0,2000}+|\sopen)?\s*+/?>",
    re.IGNORECASE,
)
"""Other words in angle brackets are text, such as List<String>."""
DIV_FENCE = re.compile(r":{3,}+ *+(?:[\w-]++|\{[\w .#-]*+\})?[ :]*+")
HEADING_ANCHOR = re.compile(r" ?\{:? ?#[\w:.-]++(?: [^{}]*+)?\}$")
"""The target of links in Pandoc and kramdown, as in "Loops {#sec-loops}"."""
HARD_BREAK = "\v"
BREAKS = {"softbreak": "\n", "hardbreak": HARD_BREAK}
SHOWN_TAGS = {"sup": "^", "sub": "_", "br": HARD_BREAK, "li": "- "}
UNSEEN_BLOCK = re.compile(r"\s*<(?:script|style)\b", re.IGNORECASE)
COMMENT_START, COMMENT_END = "<!--", "-->"


def read_markdown(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    return markdown_sections(decode(content))


def markdown_sections(*texts: str) -> list[Section]:
    """Several texts are the cells of a notebook: markup that is left open ends with its cell. Raises
    ExtractionError."""
    title, first = text_files.split_front_matter(texts[0] if texts else "")
    writer = _Writer(title)
    for text in (first, *texts[1:]):
        writer.write(text_files.with_commonmark_fences(text))
    parts = [(heading, "".join(body)) for heading, body in writer.parts]
    return numbered_sections((heading, body) for heading, body in parts if heading or body.strip())


class _Writer:
    def __init__(self, title: str = "") -> None:
        self.parts: list[tuple[str, list[str]]] = [(title, [])]
        self._in_comment = False
        self._comment_ends = 0
        """The number of "-->" still to come. A comment also hides the blocks up to its end."""

    def write(self, source: str) -> None:
        self._in_comment, self._comment_ends = False, source.count(COMMENT_END)
        references: dict[str, object] = {}
        marker = opened = ""
        cells: list[str] = []
        for token in _PARSER.parse(source, references):
            body = self.parts[-1][1]
            text = ""
            if token.level >= NESTING_MAX - 1:  # the parser leaves out what is deeper
                raise ExtractionError("NESTED_TOO_DEEPLY")
            if token.type == "list_item_open":
                marker = f"{token.info}{token.markup} " if token.info else "- "
            elif token.type == "list_item_close":
                marker = ""
            elif token.type == "tr_close":
                row = HEADER * (opened == "th") + CELL_BORDER.join(cells).rstrip(" |")
                body.append(f"\n{row}" if any(cells) else "")
                cells = []
            elif token.type == "table_open":
                body.append("\n")
            elif token.nesting == 1:
                opened = token.tag
            elif token.type == "inline" and opened in ("th", "td"):
                cells.append(" ".join(self._inline(token.children or []).split()))
            elif token.type == "inline" and opened != "p":
                if heading := " ".join(self._inline(token.children or []).split()):
                    self.parts.append((HEADING_ANCHOR.sub("", heading), []))
            else:
                text = self._block(token, references, is_item=bool(marker))
            if text.strip():
                body.append(f"\n\n{marker}{text}")
                marker = ""

    def _block(self, token: Token, references: dict[str, object], *, is_item: bool) -> str:
        if token.type == "inline":
            lines = self._inline(token.children or []).split(HARD_BREAK)
            if is_item:
                return "\n".join(line.replace("\n", " ") for line in lines)
            return "\n".join(joined for line in lines for joined in unwrapped(line.split("\n")))
        if token.type == "html_block" and not UNSEEN_BLOCK.match(token.content):
            shown = self._uncommented(token.content, starts_block=True)
            inline = _PARSER.parseInline(shown, references)[0].children or []
            return _Writer()._inline(inline).replace(HARD_BREAK, "\n")  # its comments are already handled
        if token.type in ("fence", "code_block"):
            return code(self._literal(token.content)).rstrip("\n")
        return self._literal(token.content) if token.type == "formula" else ""

    def _inline(self, tokens: Sequence[Token]) -> str:
        pieces = [""]
        kept_marks: list[str] = []
        for token in tokens:
            if token.type == "text":
                piece = self._uncommented(token.content)
            elif token.type == "html_inline":
                piece = TAG.sub(_tag_shown, self._uncommented(token.content))
            elif token.type == "image":
                piece = self._inline(token.children or [])
            elif token.type in ("em_open", "strong_open"):
                # Stars inside a word are arithmetic, as in 2*3*4.
                is_arithmetic = pieces[-1][-1:].isalnum() and pieces[-1][-1:].isascii()
                kept_marks.append(token.markup if is_arithmetic else "")
                piece = self._literal(kept_marks[-1])
            elif token.type in ("em_close", "strong_close"):
                piece = self._literal(kept_marks.pop())
            else:
                piece = self._literal(BREAKS.get(token.type, token.content))
            if piece:
                pieces.append(piece)
        return "".join(pieces)

    def _literal(self, text: str) -> str:
        """Code can end a comment, but not start one."""
        self._comment_ends -= text.count(COMMENT_END)
        if self._in_comment:
            _, end, text = text.partition(COMMENT_END)
            self._in_comment = not end
        return text

    def _uncommented(self, text: str, *, starts_block: bool = False) -> str:
        """A comment without an end hides the rest only if it is in a block of HTML."""
        first, *others = text.split(COMMENT_START)
        pieces = [self._literal(first)]
        for other in others:
            if not (self._in_comment or starts_block or self._comment_ends > 0):
                pieces.append(COMMENT_START + other)
            else:
                self._in_comment = True
                pieces.append(self._literal(other))
        return "".join(pieces)


def _tag_shown(tag: re.Match[str]) -> str:
    name = tag[2].lower()
    if tag[1]:
        return " " if name in ("td", "th") else ""
    return SHOWN_TAGS.get(name, "")


def _one_line(formula: str) -> str:
    return formula_as_text(formula).replace("\n", "; ")


def _inline_formula(state: StateInline, silent: bool) -> bool:
    found = FORMULA.match(state.src, state.pos, state.posMax)
    if not found or COMMENT_START in found[0] or COMMENT_END in found[0]:
        return False
    if found["inline"] and " " in found["inline"] and not IN_FORMULAS.search(found["inline"]):
        return False  # two prices
    if not silent:
        state.push("formula", "", 0).content = _one_line(found["block"] or found["inline"])
    state.pos = found.end()
    return True


def _block_formula(state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """The parser's rule for $$…$$, whose lines may look like list items or the underline of a heading."""
    found = FORMULA.match(state.src, state.bMarks[line] + state.tShift[line])
    if not found or not found["block"] or COMMENT_START in found[0] or state.is_code_block(line):
        return False
    last = line + found[0].count("\n")
    if last >= end or state.src[found.end() : state.eMarks[last]].strip():
        return False
    if not silent:
        source = state.getLines(line, last + 1, state.blkIndent, False).strip()
        state.push("formula", "", 0).content = _one_line(source.strip("$"))
        state.line = last + 1
    return True


def _div_fence(state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """Skips a line such as "::: callout", with which Pandoc begins or ends a box."""
    found = DIV_FENCE.fullmatch(state.src, state.bMarks[line] + state.tShift[line], state.eMarks[line])
    if not found or state.is_code_block(line):
        return False
    if not silent:
        state.line = line + 1
    return True


def _reference(state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """A footnote of one word is not the definition of a link."""
    is_footnote = state.src.startswith("[^", state.bMarks[line] + state.tShift[line])
    return not is_footnote and rules_block.reference(state, line, end, silent)


def _parser() -> MarkdownIt:
    parser = MarkdownIt("commonmark", {"maxNesting": NESTING_MAX}).enable(["table", "strikethrough"])
    parser.disable("text_join")  # so that an escaped < starts no comment
    parser.validateLink = lambda url: True  # type: ignore[method-assign]  # addresses are not shown
    parser.inline.ruler.before("escape", "formula", _inline_formula)
    parser.block.ruler.before("fence", "formula", _block_formula, {"alt": ["paragraph"]})
    parser.block.ruler.before("fence", "div_fence", _div_fence, {"alt": ["paragraph"]})
    parser.block.ruler.at("reference", _reference)
    return parser


_PARSER = _parser()
