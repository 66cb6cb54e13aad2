"""The parser of Markdown: CommonMark with tables, formulas, and the HTML that authors mix in."""

import html
import re
from collections.abc import Callable
from functools import cache, partial

from markdown_it import MarkdownIt
from markdown_it.rules_block import StateBlock, reference
from markdown_it.rules_inline import StateInline

from documents.formulas import FORMULA

NESTING_MAX = 60
_FOOTNOTE = re.compile(r"\[\^[\w-]++\]:")
_UNCLOSED = re.compile(r"[!\[](?=(?:[^\[\]]{0,200}+\[){20})")
"""A bracket before many more that open is text. The parser would search for the end of each, recursively."""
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
_ROLE = re.compile(r"\{(doc|download|ref|numref|eq|index|term|cite|any|math)\}`([^`<]*+)(?:<([^`<>]*+)>)?`")
_ATTRIBUTES = re.compile(r"\{(?:[#.][a-zA-Z]|: |(?:(?:fig|aria)-\w++|width|height|style|target)=)[^{}\n]*+\}")
_OTHER_MARKUP = re.compile(
    r"<(/?(?:a|abbr|b|big|blockquote|br|center|code|dd|del|details|div|dl|dt|em|figcaption|figure|font|h[1-6]"
    r"|hr|i|iframe|img|ins|kbd|li|mark|ol|p|pre|q|s|samp|small|span|strike|strong|su[bp]|summary|table|tbody"
    r"|td|tfoot|th|thead|tr|tt|u|ul|var|video))(?:\s[^<>=]{1,200}=[^<>]{0,2000}+|\sopen)?\s*+/?>"
    r"|<!--(?:(?!<!--).)*?-->|<(script|style)\b(?:(?!<\2).)*?</\2>",
    re.IGNORECASE | re.DOTALL,
)
"""Other words in angle brackets are text, such as List<String>."""
_PREFORMATTED = re.compile(r"<pre(?:\s[^<>]*+)?>((?:(?!<pre).)*?)</pre>", re.DOTALL)
_WITHOUT_MARKDOWN = re.compile(
    r"<!--(?:(?!<!--).)*?-->|<(script|style|pre)\b(?:(?!<\1).)*?</\1>"
    # The end of a tag begins no quote.
    r"|(?:<a\s[^<>]{1,500}+>\s*+)?<[a-z]++\s++[\w-]++=[^<>]{1,2000}\n[ \t]*+>",
    re.I | re.DOTALL,
)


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


def _push_code(state: StateInline, tag: re.Match[str]) -> None:
    state.push("code", "", 0).content = html.unescape(_STYLE_TAG.sub("", _LAYOUT_TAG.sub("", tag[1]))).strip(
        "\n"
    )


def _push_markup(state: StateInline, markup: re.Match[str]) -> None:
    state.push("markup", (markup[1] or "").lower(), 0).content = markup[0]


def _push_image(state: StateInline, tag: re.Match[str]) -> None:
    state.push("image", "img", 0).attrs = {"src": html.unescape("".join(tag.groups("")))}


def _push_text(state: StateInline, text: str) -> None:
    state.pending += text


def _as_one_paragraph(pattern: re.Pattern[str], state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """The parser's rule for $$…$$ and comments, whose lines may look like list items or headings."""
    found = pattern.match(state.src, state.bMarks[line] + state.tShift[line])
    if not found or (after := line + found[0].count("\n") + 1) > end:
        return False
    if not silent:
        state.push("paragraph_open", "p", 1).map = [line, after]
        token = state.push("inline", "", 0)
        token.content = state.getLines(line, after, state.blkIndent, False).strip()
        token.children = []
        state.push("paragraph_close", "p", -1)
        state.line = after
    return True


def _link_definition(state: StateBlock, line: int, end: int, silent: bool) -> bool:
    """A footnote stays as it is written. CommonMark would take one of a single word for an address."""
    is_footnote = _FOOTNOTE.match(state.src, state.bMarks[line] + state.tShift[line])
    return not is_footnote and reference(state, line, end, silent)


@cache
def markdown_parser(*, as_typed: bool) -> MarkdownIt:
    parser = MarkdownIt("commonmark", {"html": False, "maxNesting": NESTING_MAX}).enable(
        ["table", "strikethrough"]
    )
    # The addresses stay as written. Only those that pass `is_web_address` become links.
    parser.validateLink = lambda url: True  # type: ignore[method-assign]
    parser.normalizeLink = lambda url: url  # type: ignore[method-assign]
    parser.block.ruler.at("reference", _link_definition)
    parser.block.ruler.before(
        "fence", "formula", partial(_as_one_paragraph, _DISPLAYED), {"alt": ["paragraph"]}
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
    add(_ATTRIBUTES, lambda state, found: _push_text(state, " " * (".label" in found[0])))  # a badge
    add(_POWER, lambda state, found: _push_text(state, found[0]))
    if as_typed:
        parser.disable("entity")
        add(re.compile(r"\\(?![$*`])"), lambda state, found: _push_text(state, found[0]))
    else:
        parser.block.ruler.before("fence", "latex", partial(_as_one_paragraph, _IN_LATEX))
        parser.block.ruler.before(
            "table", "html", partial(_as_one_paragraph, _WITHOUT_MARKDOWN), {"alt": ["paragraph"]}
        )
        add(_IN_LATEX, _push_without_dollars)
        add(_IN_KRAMDOWN, lambda state, found: _push_latex(state, found[1], is_displayed=False))
        add(_STYLE_TAG, _push_style)
        add(_LINK_TAG, lambda state, tag: _push_link(state, html.unescape(tag[2]), html.unescape(tag[1])))
        add(_ANCHOR, lambda _state, _found: None)
        add(_LAYOUT_TAG, lambda state, tag: _push_text(state, "\n" if tag[1] == "br" else ""))
        add(_PREFORMATTED, _push_code)
        add(_OTHER_MARKUP, _push_markup)
    parser.parse("*text*")  # compiles the rules before threads share them
    return parser
