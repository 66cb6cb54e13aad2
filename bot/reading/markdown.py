"""CommonMark as blocks for the chat, with formulas, pictures and links."""

from __future__ import annotations

import html
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, partial
from itertools import takewhile
from urllib.parse import unquote

from markdown_it import MarkdownIt
from markdown_it.rules_block import StateBlock, reference
from markdown_it.rules_inline import StateInline
from markdown_it.token import Token

from bot.core.phrases import shorten
from bot.core.richtext import FORMULA, Span, Style, Text, bold, code, join, table, without_control_characters
from bot.reading.blocks import Block, Kind, include_block, picture_block
from documents.addresses import is_external, is_picture, is_web_address
from documents.formats.markdown.dialects import INCLUDE, UNSUPPORTED, language_in
from documents.formulas.latex import formula_as_text

NESTING_MAX = 60
_FOOTNOTE = re.compile(r"\[\^[\w-]++\]:")
_UNCLOSED = re.compile(r"[!\[](?=(?:[^\[\]]{0,200}+\[){20})")
"""A bracket before many more that open is text. The parser would search for the end of each, recursively."""
TABLE_COLUMNS_MAX = 60
"""The width in characters up to which a table is shown in columns."""

IMAGE_TAG = re.compile(
    r"""<img(?=\s)[^<>]{0,1000}?\ssrc ?= ?(?:"([^"<>]++)"|'([^'<>]++)'|([^\s<>]++))[^<>]*+>""", re.IGNORECASE
)
_LINK_TAG = re.compile(r"""<a(?=\s)[^<>]{0,500}?\shref=["']([^"'<>]++)[^<>]*+>([^<>]*+)</a>""")
_LAYOUT_TAG = re.compile(
    r"</?(br|center|details|div|figcaption|figure|font|kbd|p|span|summary)(?: [\w-]++=[^<>]*+| ?/)?>"
)
_ANCHOR = re.compile(r"<a (?:name|id)=[^<>]{1,200}+> ?</a>")
_IN_KRAMDOWN = re.compile(r"\\\\\(([^`\n]{1,500}?)\\\\\)")
"""Jekyll's authors double the backslashes around a formula."""
_DISPLAYED = re.compile(r"\$\$[^$`]{1,2000}\$\$")
_ENVIRONMENTS = "equation|align|alignat|gather|multline|eqnarray|[pbvB]?matrix|cases|array"
_IN_LATEX = re.compile(
    rf"\\begin\{{((?:{_ENVIRONMENTS})\*?)\}}[^`]{{1,4000}}?\\end\{{\1\}}"
    r"|\\\[(?=[^\]`]{0,200}?(?:[=^_]|\\[a-zA-Z]))((?:(?!(?<!\\)\\\[)[^`]){1,2000}?)\\\]"
    r"|\\\(((?:(?!(?<!\\)\\\()[^`\n]){1,500}?)\\\)"
)
"""Formulas without dollars. Brackets around plain words are only escaped, and so is one that is
not closed before the next opens."""
_STYLE_TAG = re.compile(r"<(/?)(b|strong|i|em|sub|sup|code|tt|h[1-6])(?: [\w-]++=[^<>]*+)?>")
_POWER = re.compile(r"(?<=[a-zA-Z0-9])\*\*(?=[0-9(]|[a-z]\b)")
"""The stars of 2**10 do not start bold type."""
_CHUNK_OPTION = re.compile(r"^#\|.*\n", re.MULTILINE)
_ROLE = re.compile(r"\{(doc|download|ref|numref|eq|index|term|cite|any|math)\}`([^`<]*+)(?:<([^`<>]*+)>)?`")
_ATTRIBUTES = re.compile(r"\{(?:[#.][a-zA-Z]|: |(?:(?:fig|aria)-\w++|width|height|style|target)=)[^{}\n]*+\}")


@dataclass(frozen=True, slots=True)
class Markdown:
    """CommonMark that is not parsed yet. The chat shows its blocks, and a page builds on its tokens."""

    source: str
    as_typed: bool = False
    """Keeps line breaks, backslashes and tags, for a text that may come from the chat."""
    attachments: Mapping[str, str] = field(default_factory=dict)
    """The `data:` addresses of a notebook cell's pictures, by their address in the text."""

    def blocks(self) -> list[Block]:
        return [self.with_attachment(block) for block in _blocks(self.source, as_typed=self.as_typed)]

    def tokens(self) -> list[Token]:
        """They also have what the chat leaves as it is written: formulas without dollars, struck text, and
        tags such as <sub>."""
        return _parser(as_typed=self.as_typed, for_page=True).parse(self.source)

    def with_attachment(self, block: Block) -> Block:
        address = self.attachments.get(unquote(block.address)) if self.attachments else None
        return block if address is None else replace(block, address=address)


def _blocks(source: str, *, as_typed: bool) -> list[Block]:
    """A list is one block with the paragraph directly above it."""
    groups: list[list[Block]] = []
    marker, opened, paragraph_end = "", "", -1
    tokens = iter(_parser(as_typed=as_typed).parse(source))
    for token in tokens:
        start, end = token.map or (0, 0)
        if token.type == "list_item_open":
            marker = " " * (token.level - 1) + (f"{token.info}{token.markup} " if token.info else "- ")
        elif token.type in ("fence", "code_block"):
            groups += ([each] for each in code_blocks(token, as_typed=as_typed))
        elif token.type == "table_open":
            groups += ([each] for each in _table(takewhile(lambda each: each.type != "table_close", tokens)))
        elif token.nesting == 1:
            opened = token.tag
        elif token.type == "inline":
            block = _paragraph(token, marker, "\n" if as_typed else " ")
            if opened.startswith("h"):
                groups.append([replace(block, kind=Kind.HEADING, text=bold(block.text.plain.strip()))])
            elif is_drawn_table(token):
                groups.append([replace(block, kind=Kind.CODE, text=code(token.content))])
            elif marker and start == paragraph_end and groups[-1][0].kind is Kind.TEXT:
                groups[-1].append(block)
            else:
                groups.append([block])
            groups += ([each] for each in _embedded(token.children or []))
            marker, paragraph_end = "", end
    return [block for block in map(_joined, groups) if block.text.plain.strip()]


def _paragraph(token: Token, marker: str = "", line_break: str = " ") -> Block:
    children = token.children or []
    spans = (Span(marker), *_spans(children, line_break))
    return Block(Kind.TEXT, Text(tuple(span for span in spans if span.text)), links=_links(children))


def is_drawn_table(paragraph: Token) -> bool:
    """Whether it is a table in another style than that of the parser."""
    return paragraph.content.startswith(("|", "+--"))


def code_blocks(token: Token, *, as_typed: bool) -> Iterator[Block]:
    """A picture inside indented HTML looks like code to the parser."""
    text = _CHUNK_OPTION.sub("", token.content) if token.info.startswith("{") else token.content
    yield Block(Kind.CODE, code(text.strip("\n"), language_in(token.info)))
    if token.type == "code_block" and text.lstrip().startswith(("<img", "![")):
        yield from _embedded(_parser(as_typed=as_typed).parseInline(text)[0].children or [])


def _table(tokens: Iterable[Token]) -> list[Block]:
    """Shows a table in columns if it fits on a phone, or else each row as a paragraph of labelled cells."""
    rows: list[list[Block]] = []
    pictures: list[Block] = []
    for token in tokens:
        if token.type == "tr_open":
            rows.append([])
        elif token.type == "inline":
            rows[-1].append(_paragraph(token))
            pictures += _embedded(token.children or [])
    texts = [[cell.text.plain.strip() for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*texts, strict=True)]
    if sum(widths) + len(" | ") * len(widths) <= TABLE_COLUMNS_MAX or len(rows) == 1:
        lines = "\n".join(" | ".join(map(str.ljust, row, widths)).rstrip() for row in texts)
        links = tuple(link for row in rows for cell in row for link in cell.links)
        return [Block(Kind.CODE, table(lines, texts), links=links), *pictures]
    labels = [bold(f"{shorten(name, TABLE_COLUMNS_MAX)}: ") if name else Text() for name in texts[0]]
    labelled = (
        [
            replace(cell, text=label + cell.text) if cell.text.spans else cell
            for label, cell in zip(labels, row, strict=True)
        ]
        for row in rows[1:]
    )
    return [*map(_joined, labelled), *pictures]


def _joined(blocks: Sequence[Block]) -> Block:
    text = join((each.text for each in blocks if each.text.spans), "\n")
    return replace(blocks[0], text=text, links=tuple(link for each in blocks for link in each.links))


def _links(tokens: Sequence[Token]) -> tuple[str, ...]:
    addresses = (str(token.attrs["href"]) for token in tokens if token.type == "link_open")
    return tuple(address for address in addresses if not is_external(address))


def _embedded(tokens: Sequence[Token]) -> Iterator[Block]:
    """The pictures and includes of a paragraph. A link to a picture shows it too."""
    shown = set()
    for token in tokens:
        if token.type == "image":
            shown.add(str(token.attrs["src"]))
            yield image_block(token)
    yield from (picture_block(link) for link in _links(tokens) if is_picture(link) and link not in shown)


def image_block(token: Token) -> Block:
    """The picture, or the include that it stands for."""
    address, title = str(token.attrs["src"]), token.attrs.get("title")
    if title in (INCLUDE, UNSUPPORTED):
        return include_block(address, is_supported=title == INCLUDE)
    return picture_block(address, Text(tuple(_spans(token.children or [], " "))).plain)


def links_to_file(link: Token) -> bool:
    """`f[i](x)` is no link to a file."""
    target = str(link.attrs["href"])
    return not is_external(target) and (link.markup == "role" or re.search("[./#]", target) is not None)


def _spans(tokens: Sequence[Token], line_break: str) -> Iterator[Span]:
    """Single stars stay as typed, since they are often arithmetic."""
    in_bold, address, external = 0, "", ""
    for token in tokens:
        text = {"softbreak": line_break, "hardbreak": "\n", "image": ""}.get(token.type, token.content)
        if token.tag == "em" or (token.tag == "strong" and token.markup == "__"):
            text = token.markup
        elif token.tag == "strong":
            in_bold += token.nesting
        elif token.type == "link_open":
            target = str(token.attrs["href"])
            address = "" if token.markup == "autolink" or links_to_file(token) else f" ({target})"
            external = without_control_characters(target) if is_web_address(target) else ""
        elif token.type == "link_close":
            text = address
        elif token.type == "formula":
            # A formula without commands is as readable as its text would be.
            text = formula_as_text(text) if "\\" in text else text.strip()
        text = without_control_characters(text)  # an entity can name one
        if token.type == "code_inline":
            yield Span(text, Style.CODE)
        elif token.type == "formula":
            yield Span(text, Style.FORMULA, f"{token.markup}{token.content}{token.markup}")
        elif in_bold:
            yield Span(text, Style.BOLD)
        else:
            yield Span(text, Style.LINK, external) if external else Span(text)
        external = "" if token.type == "link_close" else external


def _push_link(state: StateInline, label: str, address: str) -> None:
    token = state.push("link_open", "a", 1)
    token.attrs, token.markup = {"href": address}, "role"
    state.push("text", "", 0).content = label
    state.push("link_close", "a", -1)


def _push_role(state: StateInline, role: re.Match[str]) -> None:
    name, label, target = role.groups("")
    if name in ("doc", "download"):
        _push_link(state, label.strip() or target, target or label)
    elif name == "math":
        _push_latex(state, role[0].split("`")[1], is_displayed=False)
    else:
        state.pending += label.strip() or target


def _push_formula(state: StateInline, formula: re.Match[str]) -> None:
    _push_latex(state, formula[1] or formula[2], is_displayed=bool(formula[1]))


def _push_latex(state: StateInline, latex: str, *, is_displayed: bool) -> None:
    token = state.push("formula", "", 0)
    token.content, token.markup = latex, "$$" if is_displayed else "$"


def _push_without_dollars(state: StateInline, formula: re.Match[str]) -> None:
    _push_latex(state, formula[2] or formula[3] or formula[0], is_displayed=not formula[3])


def _push_style(state: StateInline, tag: re.Match[str]) -> None:
    """Its nesting is 0, since authors forget to close tags."""
    state.push("tag_close" if tag[1] else "tag_open", tag[2], 0).markup = tag[0]


def _push_image(state: StateInline, tag: re.Match[str]) -> None:
    state.push("image", "img", 0).attrs = {"src": html.unescape("".join(tag.groups("")))}


def _push_text(state: StateInline, text: str) -> None:
    state.pending += text


def _displayed_formula(
    pattern: re.Pattern[str], state: StateBlock, line: int, end: int, silent: bool
) -> bool:
    """The parser's rule for $$…$$, whose lines may look like list items or the underline of a heading."""
    found = pattern.match(state.src, state.bMarks[line] + state.tShift[line])
    if not found or (after := line + found[0].count("\n") + 1) > end:
        return False
    if not silent:
        state.push("paragraph_open", "p", 1)
        token = state.push("inline", "", 0)
        token.content = state.getLines(line, after, state.blkIndent, False).strip()
        token.map, token.children = [line, after], []
        state.push("paragraph_close", "p", -1)
        state.line = after
    return True


def _link_definition(state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """A footnote stays as it is written. CommonMark would take one of a single word for an address."""
    is_footnote = _FOOTNOTE.match(state.src, state.bMarks[line] + state.tShift[line])
    return not is_footnote and reference(state, line, end, silent)


@cache
def _parser(*, as_typed: bool, for_page: bool = False) -> MarkdownIt:
    parser = MarkdownIt("commonmark", {"html": False, "maxNesting": NESTING_MAX}).enable("table")
    # The addresses stay as written. Only those that pass `is_web_address` become links.
    parser.validateLink = lambda url: True  # type: ignore[method-assign]
    parser.normalizeLink = lambda url: url  # type: ignore[method-assign]
    parser.block.ruler.at("reference", _link_definition)
    parser.block.ruler.before(
        "fence", "formula", partial(_displayed_formula, _DISPLAYED), {"alt": ["paragraph"]}
    )

    def add(pattern: re.Pattern[str], push: Callable[[StateInline, re.Match[str]], object]) -> None:
        def rule(state: StateInline, silent: bool) -> bool:
            if found := pattern.match(state.src, state.pos, state.posMax):
                if not silent:
                    push(state, found)
                state.pos = found.end()
            return bool(found)

        parser.inline.ruler.before("escape", pattern.pattern, rule)

    add(_UNCLOSED, lambda state, found: _push_text(state, found[0]))
    add(FORMULA, _push_formula)
    add(_ROLE, _push_role)
    add(IMAGE_TAG, _push_image)
    add(_ATTRIBUTES, lambda _state, _found: None)
    add(_POWER, lambda state, found: _push_text(state, found[0]))
    if for_page:
        parser.enable("strikethrough")
    if for_page and not as_typed:
        parser.block.ruler.before("fence", "latex", partial(_displayed_formula, _IN_LATEX))
        add(_IN_LATEX, _push_without_dollars)
        add(_IN_KRAMDOWN, lambda state, found: _push_latex(state, found[1], is_displayed=False))
        add(_STYLE_TAG, _push_style)
    if as_typed:
        parser.disable("entity")
        add(re.compile(r"\\(?![$*`])"), lambda state, found: _push_text(state, found[0]))
    else:
        add(_LINK_TAG, lambda state, tag: _push_link(state, tag[2], html.unescape(tag[1])))
        add(_ANCHOR, lambda _state, _found: None)
        add(_LAYOUT_TAG, lambda state, tag: _push_text(state, "\n" if tag[1] == "br" else ""))
    parser.parse("*text*")  # compiles the rules before threads share them
    return parser
