"""Hidden parts of HTML and of Markdown, with the additions of Jekyll, Quarto, R Markdown and MyST."""

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from html import escape, unescape

from documents import fences
from documents.hidden.code import (
    ANSWER_STUB,
    REGION_START,
    chunk_defaults,
    chunk_pictures,
    cut_region,
    filter_code,
    hidden_cell,
    options_of,
)
from documents.hidden.conditions import hidden_branch, is_for_staff, is_sensitive
from documents.hidden.css import START_TAG, Hidden, hidden_elements, sheets_in
from documents.hidden.findings import Findings, RemovedPart
from documents.hidden.kramdown import filter_kramdown
from documents.hidden.markers import marker_in_markup
from documents.hidden.scanner import Scanner

NESTING_MAX = 20

_IN_HTML = (
    r"(?P<comment><!--)",
    r"(?P<liquid>\{%-?\s*+(?P<tag>#|\w++)(?P<condition>(?:(?!\{%|%\})[\s\S])*?)%\})",
    rf"(?P<element>{START_TAG})",
    r"(?P<notes>\?(?<=\n\?)\?\?[ \t]*+\n)",
)
_IN_MARKDOWN = (
    rf"(?P<fence>{fences.OPENING}(?<=\n))",
    r"(?P<div>^[ \t]*+:{3,}+[ \t]*+(?P<classes>\S.*)\n)",
    r"(?P<excluded>(?i:^exclude: *+true\b.*|<!--\s*+exclude: *+true\s*+-->))",
    rf"(?P<marked>{REGION_START})",
    r"(?P<unused_link>^\[(?://|comment|_)?\]: *+(?:#|<>) ++[(\"'].*)",
    r"(?P<mdx>\{/\*(?:(?!\*/|\{/\*)[\s\S])*\*/\})",
    r"(?P<jinja>(?<![$\\{])\{#(?=[\s-]|[^{}]++(?<=#)\}))",  # not the attribute {#id}
    r"""(?P<slide>^(?P<level>#{1,6}+) (?=[^\n]*\{[^{}\n]*\bvisibility=["']?hidden\b))""",
    r"(?P<heading>^#{1,6} (?=[^\n]*(?<![\])])(?P<heading_classes>\{(?=[.#])[^{}\n]*\})[ #]*$))",
    r"(?P<percent>^%.*(?:\n%.*)*)",
    r"(?P<kramdown>\{::comment\})",
    r"(?P<span>(?:\[(?:[^\[\]]|\[[^\[\]]*+\])*\]"
    r"|(?:!?\[[^\[\]]*+\]\([^()\n]*+\)|\*\*?[^*`\n]++\*\*?|__?[^_`\n]++__?|`[^`\n]++`)(?=\{:))"  # kramdown
    r"(?P<span_classes>\{[^{}\n]*+\}))",
    r"(?P<inline_r>`r +(?P<expression>[^`]*+)`)",
    r"(?P<literal>\\[<`\\]|(?<!`)(?P<ticks>`{1,3}+)(?!`)"
    rf"(?:[^\n]|\n(?![ \t]*+(?:\n|<!--|{fences.MARKS}|\{{%))){{1,500}}?(?<!`)(?P=ticks)(?!`))",
)
_HTML = re.compile(f"(?=[<{{?])(?:{'|'.join(_IN_HTML)})")
_MARKDOWN = re.compile("|".join((*_IN_MARKDOWN, *_IN_HTML)), re.MULTILINE)
_LIQUID = re.compile(_IN_HTML[1])
_SETTINGS = re.compile(r"---[ \t]*\n(?=[\w-]+:|---|#.*\n\S)(?:.*\n)*?---")
_MYST = re.compile(
    rf"^(?:{fences.MARKS}\{{(?:code-\w+|note|tip|hint|warning|important|admonition|figure|math|exercise"
    r"|solution)|\([\w:-]+\)=$|jupytext:|kernelspec:)",
    re.MULTILINE,
)
_REMARK = re.compile(r"xaringan|remark\.create|^(?:class: .*\b(?:middle|center|inverse)|layout: true)", re.M)
_REVEAL = re.compile(r"\sdata-(?:markdown|template)\b")
_OFF_REVEAL = re.compile(r"(?im)^[ \t]*+notes?:.*|&lt;!--.*|data-separator-notes")
"""Notes and comments that stay in the Markdown of reveal.js. Each page has its own borders of slides."""
_HIDDEN_IN_REVEAL = re.compile(r"data-visibility=(?:[\"']|&quot;)?hidden")
_ESCAPED = re.compile(r"(?i)&(?:lt|gt|quot|#0*+(?:34|39|60|62)|#x0*+(?:22|27|3c|3e));")
_R_CONDITION = re.compile(r"\b(?:if|ifelse|if_else|switch|case_when) *+\(")
_DIRECTIVE = re.compile(r"\s*\{ *+([\w:-]+)[ ,]*+([\w.-]*+(?! *=))?")
"""The name of a MyST directive, or the language and label of a chunk."""
_WITH_MARKDOWN = re.compile(
    r"admonition|attention|caution|danger|error|hint|important|note|seealso|tip|warning|exercise|dropdown"
    r"|toggle|margin|sidebar|topic|card|figure|only|div|container|tab-.*|grid.*|prf:.*"
)
_ATTRIBUTE = re.compile(r"""([^\s={}]++)(?:=("[^"]*"|'[^']*'|[^\s}]*))?""")
_LIQUID_COMMENTS = r"\{%-?\s*+(?:(?P<open>comment)|(?P<close>endcomment))\b[^{%]*+%\}"
_LIQUID_BRANCHES = (
    r"\{%-?\s*+(?:(?P<open>if|unless|case|for)|(?P<close>end(?:if|unless|case|for))"
    r"|(?P<otherwise>else|els?if))\b[^{%]*+%\}"
)
_LIQUID_CASES = r"\{%-?\s*+(?:(?P<open>case)|(?P<close>endcase))\b[^{%]*+%\}"
_HASH_COMMENT = re.compile(r"^[ \t]*+#.*", re.MULTILINE)
_FORMULA = re.compile(r"\s*<math\b")
"""Pages hide the source of a formula beside its picture."""
_WITH_MARKUP = re.compile(r"text/(?:template|markdown|html)")
"""The types of scripts that hold slides."""
_EMPTY_TAGS = frozenset({"img", "input", "br", "hr", "meta", "link", "source", "embed", "col", "area", "wbr"})
_WITHOUT_END_TAG = frozenset({"p", "li", "dt", "dd", "tr", "td", "th", "thead", "tbody", "tfoot", "option"})
_EXAMPLE = re.compile(r"^(?![-*+<!?]|\d+[.)])\S.*\n\n++((?:(?: {4}|\t).*\n*+)+)", re.MULTILINE)
"""A sentence, and the indented code below it."""
_INLINE_CODE = re.compile(r"`[^`\n]++`")
_STYLE_CHUNK = re.compile(r" ?\{css\b(?!.*eval ?= ?F)")
_FROM_MARKDOWN = "".join(
    f"<{name}></{name}>" for name in re.findall(r"\w+", "blockquote pre code em strong del h1 h2 h3 h4 h5 h6")
)
"""Elements that have no tags in the source, so they cannot be cut if a style sheet hides them."""
_DIVS = r"^[ \t]*+:{3,}+[ \t]*+(?:(?P<close>$)|(?P<open>.+))"
_BEFORE_ARGUMENT = re.compile(r"(?:\\[a-z]++|[^%#]\}|[\^_]|<code>)\Z")
"""A formula can have \\text{# of heads}."""
_OBSIDIAN_COMMENT = re.compile(r"(?s)(?<!%)%%(?!%).+?%%")
"""Other tools show it, so it is a doubt."""
_DECKSET_NOTE = re.compile(r"(?m)^\^ ?[^\W\d_][\w']*[ ,:].*")
_REMARK_CLASSES = re.compile(r"(?<![\w.-])((?:\.[\w-]{1,50}){1,5})\[[^\[\]\n.]{0,60}")
_SPACED_JINJA = re.compile(r"\{#[^{}]{0,2000}[\s-]#\}")
_WITHOUT_HEADINGS = rf"{fences.BLOCK}|(?s:<!--.*?(?:-->|\Z))"


def filter_markdown(
    text: str, findings: Findings, sheets: Sequence[str] = (), *, is_remark: bool = False
) -> str:
    """`sheets` are the style sheets from outside the text. `is_remark`: its page shows it with remark."""
    markup = _Markup(text, findings, sheets, in_remark=is_remark)
    shown = markup.filtered(_MARKDOWN)
    if any(map(markup.hidden_by, re.findall(r"\{:[^{}\n]*+\}", shown))):
        shown = filter_kramdown(re.sub(r"\r\n?", "\n", shown), findings, markup.hidden_by)
    if any(hidden_elements(_FROM_MARKDOWN, markup.all_sheets, findings).values()):
        findings.add_marker("<style>")
    if "%%" in shown and (comment := _OBSIDIAN_COMMENT.search(_with_code(shown, lambda _code: " "))):
        findings.add_marker(" ".join(comment[0].split()))
    if "\n^" in shown and (note := _DECKSET_NOTE.search(_with_code(shown, lambda _code: " "))):
        findings.add_marker(note[0])
    markup.note_hidden_classes(shown)
    findings.add_marker(marker_in_markup(shown))
    return shown


def filter_html(text: str, findings: Findings, sheets: Sequence[str] = ()) -> str:
    """`sheets` are the style sheets from outside the text."""
    markup = _Markup(text, findings, sheets)
    shown = markup.filtered(_HTML)
    markup.note_hidden_classes(shown)
    findings.add_marker(marker_in_markup(shown))
    if _REVEAL.search(shown) and (found := _HIDDEN_IN_REVEAL.search(text) or _OFF_REVEAL.search(shown)):
        findings.add_marker(found[0])
    return shown


def without_examples(markdown: str) -> str:
    """The text with blanks in place of the tags in its code."""
    return _with_code(markdown, lambda code: code.replace("<", " ")) if "<" in markdown else markdown


def _with_code(markdown: str, changed: Callable[[str], str]) -> str:
    """Changes inline code and blocks of code. Raw HTML is no code, and a block without an end may be none."""
    blocks = fences.closed(fences.blocks(markdown))
    parts = fences.split(markdown, (each for each in blocks if not each.info.startswith(("{=html", "{raw"))))
    return "".join(
        _INLINE_CODE.sub(lambda code: changed(code[0]), part)
        if isinstance(part, str)
        else changed(markdown[part.start : part.end])
        for part in parts
    )


def _style_chunks(markdown: str) -> Iterator[str]:
    """As in knitr, a chunk also counts within another block."""
    done = 0
    for line in re.finditer(fences.OPENING, markdown, re.MULTILINE):
        if line.start() >= done and _STYLE_CHUNK.match(line["info"]):
            chunk = next(fences.blocks(markdown, start=line.start()))
            done = chunk.end
            yield chunk.body


class _Markup(Scanner):
    """Has a method for each kind of token. Examples of markup in code stay."""

    def __init__(
        self, text: str, findings: Findings, sheets: Sequence[str], depth: int = 0, *, in_remark: bool = False
    ) -> None:
        super().__init__(text, findings)
        self._sheets = sheets
        self._depth = depth
        self._in_remark = in_remark
        self._settings = found[0] if (found := _SETTINGS.match(text)) else ""
        settings = options_of(self._settings)
        self._defaults = {name: settings[name] for name in settings.keys() & {"echo", "include", "eval"}}
        self._liquid_blocks: list[RemovedPart | None] = []
        """For each open block: the kind of its remaining branches, if students get none of them."""
        self._check_labels: set[str] = set()
        """The labels of the chunks with which learnr grades the exercises so far."""
        self._is_myst = depth > 0 or bool(_MYST.search(text))
        self._last_comment_end = text.rfind("-->")
        self._last_jinja_end = text.replace(r"\#", "  ").rfind("#}")
        self._has_templates = "</template" in text.lower()
        self._raw_until = 0
        self._is_markdown = False

    def filtered(self, pattern: re.Pattern[str]) -> str:
        self._is_markdown = pattern is _MARKDOWN
        handlers: dict[str | None, Callable[[re.Match[str]], None]] = {
            "comment": self._comment,
            "liquid": self._liquid,
            "element": self._element,
            "fence": self._block,
            "div": self._div,
            "marked": lambda token: cut_region(self, token, ANSWER_STUB),
            "mdx": self._mdx_comment,
            "unused_link": lambda token: self.cut(*token.span(), RemovedPart.COMMENT),
            "jinja": self._jinja_comment,
            "slide": self._hidden_slide,
            "heading": self._heading,
            "percent": self._percent,
            "kramdown": lambda token: self.cut(
                token.start(), self.find(r"\{:/\w*\}")[1], RemovedPart.COMMENT
            ),
            "notes": self._speaker_notes,
            "excluded": self._excluded_slide,
            "span": self._span,
            "inline_r": self._inline_r,
            "literal": lambda _token: None,
        }
        for token in self.tokens(pattern):
            handlers[token.lastgroup](token)
        return self.result()

    def note_hidden_classes(self, shown: str) -> None:
        """In remark, `.name[text]` gives a text a class, which a style sheet can hide."""
        spans = _REMARK_CLASSES.finditer(_with_code(shown, lambda _code: " ")) if self._is_remark else ()
        for classes, quote in {each[1]: each[0] for each in spans}.items():
            if self.hidden_by(f"{{{classes.replace('.', ' .').strip()}}}"):
                self.findings.add_marker(quote)

    def _comment(self, token: re.Match[str]) -> None:
        start = token.start()
        is_text = start > self._last_comment_end and self.indentation(start) is None
        if not (self._is_markdown and (is_text or start in self._comments_in_code)):
            self.position = start + len("<!")
            self.cut(start, self.find("-->")[1], RemovedPart.COMMENT)

    def _mdx_comment(self, token: re.Match[str]) -> None:
        begins_line = self.indentation(token.start()) is not None
        if begins_line or token.start() not in self._comments_in_code:
            self.cut(*token.span(), RemovedPart.COMMENT)

    def _jinja_comment(self, token: re.Match[str]) -> None:
        start = token.start()
        if not self._raw_until <= start < self._last_jinja_end:
            return
        if start in self._comments_in_code or _BEFORE_ARGUMENT.search(self.text, max(0, start - 30), start):
            self.findings.add_marker(found[0] if (found := _SPACED_JINJA.match(self.text, start)) else "")
        else:
            self.cut(start, self.find(r"(?<!\\)#\}")[1], RemovedPart.COMMENT)

    def _heading(self, token: re.Match[str]) -> None:
        """A class that hides is a doubt here: some tools apply it to the heading, others to its section."""
        if "." in token["heading_classes"] and self.hidden_by(token["heading_classes"]):
            self.findings.add_marker(self.line_at(token.start()))

    def _hidden_slide(self, token: re.Match[str]) -> None:
        heading = (
            rf"(?P<otherwise>^#{{1,{len(token['level'])}}}(?!\S)|(?<=\n\n)(?:--- *+$|-{{4,}}+ *+\n *+\n))"
        )
        self.cut(token.start(), self.closing(f"{heading}|{_DIVS}|{_WITHOUT_HEADINGS}")[0], RemovedPart.BLOCK)

    @cached_property
    def _comments_in_code(self) -> set[int]:
        """Where comments start in indented examples of HTML, or of code such as `f() {/* to do */}`."""
        return {
            block.start(1) + comment.start()
            for block in _EXAMPLE.finditer(self.text)
            for comment in re.finditer(
                r"<!--|\{[/#]" if re.search("<[a-z]", block[1]) else r"\{[/#]", block[1]
            )
        }

    def _speaker_notes(self, token: re.Match[str]) -> None:
        """In the slides of remark and xaringan, the notes reach from ??? to the next slide."""
        if self._is_remark:
            self.cut(token.start(), self.find(r"^---?[ \t]*+$|</textarea>")[0], RemovedPart.BLOCK)

    def _excluded_slide(self, token: re.Match[str]) -> None:
        """The setting stays, so that remark shows no empty slide."""
        if token.start() < len(self._settings) and not self._in_remark:
            return
        if not self._is_remark:
            self.findings.add_marker(token[0])
            return
        end = self.closing(f"(?P<otherwise>^---?$)|{_WITHOUT_HEADINGS}")[0]
        if (slide := self.text[token.end() : end]).strip():
            self._defaults |= chunk_defaults(slide)  # knitr runs its chunks
            self.cut(token.start(), end, RemovedPart.BLOCK, "exclude: true\n")

    @cached_property
    def _is_remark(self) -> bool:
        return self._in_remark or bool(_REMARK.search(self.text))

    @cached_property
    def _is_reveal(self) -> bool:
        return bool(_REVEAL.search(self.text))

    @cached_property
    def _last_text_area_end(self) -> int:
        return max((each.start() for each in re.finditer("(?i)</textarea", self.text)), default=-1)

    def _slides(self, token: re.Match[str]) -> None:
        """Filters a text area with the Markdown of slides, in which tags and comments may be escaped."""
        if self.position > self._last_text_area_end:
            self.findings.add_marker(token[0])
            return
        end = self.find("(?i)</textarea")[0]
        source = self.text[self.position : end]
        markdown = _ESCAPED.sub(lambda sign: unescape(sign[0]), source)
        sheets = list(dict.fromkeys([*self.all_sheets, *sheets_in(without_examples(markdown))]))
        shown = filter_markdown(markdown, self.findings, sheets, is_remark=not self._is_reveal)
        if shown == markdown:
            shown = source
        elif markdown != source:
            shown = shown.replace("<", "&lt;")
        self.cut(token.start(), end, None, token[0] + shown)

    def _percent(self, token: re.Match[str]) -> None:
        """Outside MyST, a line that begins with % is a comment only if a sentence in a new paragraph
        follows. At the start of a file, it is Pandoc's title."""
        is_paragraph = self.text.endswith("\n\n", 0, token.start())
        if self._is_myst or (is_paragraph and re.match("% [A-Z]", token[0])):
            self.cut(*token.span(), RemovedPart.COMMENT)
        else:
            self.cut(*token.span(), None, filter_html(token[0], self.findings))

    def _liquid(self, token: re.Match[str]) -> None:
        tag, condition = token["tag"], token["condition"].strip("- \n")
        if token.start() < self._raw_until:
            return
        if tag == "raw":
            self._raw_until = self.find(r"\{%-?\s*endraw")[1]
        elif tag == "highlight":
            self.position = self.find(r"\{%-?\s*(?:endhighlight|(?=highlight))")[0]
        elif tag == "#":
            self.cut(*token.span(), RemovedPart.COMMENT)
        elif tag == "comment":
            self.cut(token.start(), self.closing(_LIQUID_COMMENTS)[1], RemovedPart.COMMENT)
        elif tag == "liquid" and _HASH_COMMENT.search(condition):
            self.cut(*token.span(), RemovedPart.COMMENT, f"{{% liquid {_HASH_COMMENT.sub('', condition)} %}}")
        elif tag in {"endif", "endunless", "endcase", "endfor"}:
            del self._liquid_blocks[-1:]
        elif tag == "case" and is_sensitive(condition):
            self.cut(token.start(), self.closing(_LIQUID_CASES)[1], RemovedPart.UNCLEAR)
        elif tag in {"case", "for"}:
            self._liquid_blocks.append(None)
        elif tag in {"if", "unless", "elsif", "elif", "else"}:
            self._liquid_branch(token, condition)

    def _liquid_branch(self, token: re.Match[str], condition: str) -> None:
        """Removes a branch that students do not get. The tags stay if the block has other branches."""
        is_first, taken_if = token["tag"] in {"if", "unless"}, token["tag"] != "unless"
        if is_first or not self._liquid_blocks:
            self._liquid_blocks.append(None)
        part = self._liquid_blocks[-1] or hidden_branch(condition, taken_if=taken_if)
        self._liquid_blocks[-1] = self._liquid_blocks[-1] or hidden_branch(condition, taken_if=not taken_if)
        if part is None:
            return
        start, end = self.closing(_LIQUID_BRANCHES)
        if is_first and not re.match(r"\{%-?\s*+el", self.text[start:end]):
            self._liquid_blocks.pop()
            self.cut(token.start(), end, part)
        elif start > self.position:
            self.cut(self.position, start, part)

    def _inline_r(self, token: re.Match[str]) -> None:
        """Removes inline R that may print text only for staff, or start a comment."""
        code = token["expression"]
        if "<!--" in code and "-->" not in code:
            self.cut(token.start(), self.find(r"-->(?:[^`\n]*`)?")[1], RemovedPart.COMMENT)
        elif (test := re.match(r"if *+\(([^()]*+)\)", code)) and not re.search(r"\belse\b", code):
            if part := hidden_branch(test[1]):
                self.cut(*token.span(), part)
        elif _R_CONDITION.search(code) and is_sensitive(code):
            self.cut(*token.span(), RemovedPart.UNCLEAR)

    @cached_property
    def _page(self) -> str:
        return without_examples(self.text) if self._is_markdown else self.text

    @cached_property
    def all_sheets(self) -> list[str]:
        found = [*sheets_in(self._page), *(_style_chunks(self.text) if self._is_markdown else ())]
        own = [each for each in found if each not in self._sheets]
        if own and self._sheets and self._is_markdown:
            self.findings.add_marker("<style>")  # each such block would have all sheets compiled again
            return list(self._sheets)
        return [*self._sheets, *own]

    @cached_property
    def _has_scripts(self) -> bool:
        return "<script" in self._page

    @cached_property
    def _hidden(self) -> dict[int, Hidden | None]:
        return hidden_elements(self._page, self.all_sheets, self.findings)

    def _how_hidden(self, tag: re.Match[str]) -> Hidden | None:
        """A tag that the parser of HTML has not seen, as after a `<!--` in code, is judged alone."""
        if tag.start() in self._hidden:
            return self._hidden[tag.start()]
        alone = hidden_elements(f"{tag[0]}text", self.all_sheets, self.findings).get(0)
        return alone and replace(alone, next_start=self.find(rf"(?i)<{tag['name']}\b")[0])

    def hidden_by(self, text: str) -> RemovedPart | None:
        """The kind of part that attributes of Pandoc or kramdown hide, by themselves or by a style."""
        if part := _hidden_by_attributes(text):
            return part
        found = _attributes(text.replace("{:", "{") if "{" in text else f".{text}")
        for name, sign in (("class", "."), ("id", "#")):
            found[name] = " ".join([found.get(name, ""), *(key[1:] for key in found if key[0] == sign)])
        written = " ".join(f'{name}="{escape(value.strip())}"' for name, value in found.items())
        hidden = hidden_elements(f"<div {written}>text", self.all_sheets, self.findings).get(0)
        if hidden and hidden.is_certain and not self._has_scripts:
            return RemovedPart.BLOCK
        self.findings.add_marker(text if hidden else "")
        return None

    def _element(self, token: re.Match[str]) -> None:
        """What a script or a click may show is removed if it is named like a solution, and else a doubt."""
        name, hidden = token["name"].lower(), self._how_hidden(token)
        if name in {"script", "style"} and not (self._is_markdown or _WITH_MARKUP.search(token[0])):
            start, end = self.position, self.find(f"(?i)</{name}")[0]
            self.findings.add_marker(token[0] if end == len(self.text) else "")
            code = self.text[start:end]
            has_liquid = "{%" in code and start >= self._raw_until
            self.cut(
                token.start(), end, None, token[0] + (self._nested(code, _LIQUID) if has_liquid else code)
            )
            return
        if name == "template" and not self._has_templates:
            return  # a word in a sentence, as in List<Template>
        if (hidden or name == "aside") and not _FORMULA.match(self.text, self.position):
            attributes = _attributes(token["attributes"])
            is_solution = is_for_staff(f"{attributes.get('class')} {attributes.get('id')}")
            is_notes = name == "aside" and "notes" in attributes.get("class", "").split()
            if is_notes or (hidden and (is_solution or (hidden.is_certain and not self._has_scripts))):
                part = RemovedPart.SOLUTION if is_solution else RemovedPart.BLOCK
                self.cut(token.start(), self._end(token, hidden), part)
                return
            if hidden and hidden.is_content:
                self.findings.add_marker(token[0])
        if name == "textarea" and not self._is_markdown and self._holds_slides(token):
            self._slides(token)
        else:
            self.position = token.end("name")  # its attributes can have conditions

    def _holds_slides(self, area: re.Match[str]) -> bool:
        return self._is_remark or self._is_reveal or _attributes(area["attributes"]).get("id") == "source"

    def _end(self, token: re.Match[str], hidden: Hidden | None) -> int:
        name = token["name"].lower()
        if name in _EMPTY_TAGS or token[0].endswith("/>"):
            # In XHTML such a tag is empty, but in HTML it hides what follows.
            self.findings.add_marker(token[0] if name in {"div", "span", "p", "section"} else "")
            return token.end()
        if hidden is None or name not in _WITHOUT_END_TAG:
            start, end = self.closing(self._borders(name))
            if start == end:  # it is never closed, and takes the rest of the text with it
                self.findings.count(RemovedPart.UNCLEAR, token[0])
            return end
        # The next element ends it too, and so does the end of its parent.
        inside = Scanner(self.text[token.end() : hidden.next_start], Findings())
        own, parent = inside.closing(self._borders(name)), inside.closing(self._borders(hidden.parent))
        return token.end() + min(own[1], parent[0])

    def _borders(self, name: str) -> str:
        """The pattern for `closing`. Tags in comments and in code do not count."""
        name, code = re.escape(name), r"|`[^`\n]++`" * self._is_markdown
        return rf"(?is)(?P<open><{name}(?![\w-]))|(?P<close></{name}\s*>)|<!--.*?(?:-->|\Z){code}"

    def _span(self, token: re.Match[str]) -> None:
        if part := self.hidden_by(token["span_classes"]):
            self.cut(*token.span(), part)
        elif not token[0].startswith("`"):
            self.position = token.start() + 1

    def _div(self, token: re.Match[str]) -> None:
        if re.match(r"\{[\w:-]+\}", token["classes"]):
            self._block(token)
        elif part := self.hidden_by(token["classes"]):
            self.cut(token.start(), self.closing(_DIVS)[1], part)

    def _block(self, token: re.Match[str]) -> None:
        """Filters a fenced block: code, a chunk or a directive."""
        block = next(fences.blocks(self.text, fences.WITH_DIRECTIVES, token.start()))
        info, body, end = block.info, block.body, block.end
        directive = _DIRECTIVE.match(info)
        name, label = (directive[1], directive[2] or "") if directive else ("", "")
        if name == "solution-start":
            _, end = self.find(r"\{solution-end\}\s*[`:~]*")
        if part := self._hidden_block(name, label, info, body):
            has_output = name == "r" and part is RemovedPart.CELL
            pictures = chunk_pictures(body, self._defaults | options_of(body, info)) if has_output else []
            self.cut(token.start(), end, part, "".join(f"\n![](<{each}>)\n" for each in pictures))
        else:
            has_markdown = not block.is_closed or _WITH_MARKDOWN.fullmatch(name) or block.marks[0] == ":"
            shown = self._nested(body, _MARKDOWN) if has_markdown else self._code(body)
            self.cut(token.start(), end, None, token[0] + shown + self.text[block.body_end : end])
        if name:
            self._defaults |= chunk_defaults(body)

    def _hidden_block(self, name: str, label: str, info: str, body: str) -> RemovedPart | None:
        if not name:
            return self.hidden_by(info) if "{" in info else hidden_cell(body, options_of("", info))
        if part := _hidden_by_attributes(info.partition("}")[0]):
            return part
        options = {**self._defaults, "label": label, **options_of(body, info)}
        if "exercise" in options:
            self._check_labels |= {f"{options['label']}{kind}-check" for kind in ("", "-code", "-error")}
        elif options["label"] in self._check_labels:
            return RemovedPart.TEST
        if name == "asis" and options.get("eval", "true").lower() not in {"true", "t"}:
            options["include"] = options["eval"]
        if name in {"only", "ifconfig"} or is_for_staff(name):
            return RemovedPart.SOLUTION if is_for_staff(name) else hidden_branch(info.partition("}")[2])
        if name == "comment" or options.get("hidden") in {"", "true"}:
            return RemovedPart.BLOCK
        return hidden_cell(body, options)

    def _code(self, code: str) -> str:
        # Jekyll also runs Liquid inside code, but only in files with settings.
        if self._settings and self.position >= self._raw_until:
            code = self._nested(code, _LIQUID)
        return filter_code(code, self.findings)

    def _nested(self, body: str, pattern: re.Pattern[str]) -> str:
        if self._depth == NESTING_MAX:
            self.findings.count(RemovedPart.BLOCK)
            return ""
        return _Markup(body, self.findings, self.all_sheets, self._depth + 1).filtered(pattern)


def _attributes(text: str) -> dict[str, str]:
    return {name.lower(): value.strip("\"'") for name, value in _ATTRIBUTE.findall(text)}


def _hidden_by_attributes(text: str) -> RemovedPart | None:
    """The kind of part that these attributes of Pandoc or kramdown hide, if any. A condition on the format
    hides nothing: some readers see the content."""
    attributes = _attributes(text.replace("{:", "{"))
    names = list(attributes) if "{" in text else [f".{name}" for name in attributes][:1]
    classes = {name[1:] for name in names if name.startswith(".")}
    hides_if_true = "content-hidden" in classes
    conditions = {name: value for name, value in attributes.items() if name.startswith(("when-", "unless-"))}
    if hides_if_true and not conditions:
        return RemovedPart.BLOCK
    for name, condition in conditions.items():
        taken_if = name.startswith("when-") != hides_if_true
        if part := hidden_branch(condition, taken_if=taken_if):
            return part
        if "hide" in condition and not taken_if:
            return RemovedPart.UNCLEAR
    if any(map(is_for_staff, classes)) or any(name.startswith("#sol-") for name in names):
        return RemovedPart.SOLUTION
    return RemovedPart.BLOCK if classes & {"hidden", "notes"} else None
