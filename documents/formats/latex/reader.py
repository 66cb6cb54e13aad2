"""LaTeX: a section for each heading or slide, formulas as text, and code as written."""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

from pylatexenc.latex2text import LatexNodes2Text
from pylatexenc.latexwalker import LatexCharsNode, LatexGroupNode, LatexMacroNode, LatexToken, LatexWalker

from documents.formats.latex.commands import (
    HEADING_END,
    HEADING_START,
    ITEM,
    NEW_LINE,
    SPACE,
    text_context,
    walker_context,
)
from documents.formats.latex.exercises import with_exercise_numbers
from documents.formulas.latex import formula_as_text
from documents.model import Section, numbered_sections
from documents.text import code, decode

_CODE = "\ue005"
_MARKS = re.compile("[\ue001-\ue006]")
_AROUND_NEW_LINE = re.compile(rf"(?:(?<!\s)\s++)?{NEW_LINE}\s*")
_BETWEEN_WORDS = re.compile(rf"(?<=[^\s{SPACE}]){SPACE}++(?=[^\s.,;:!?)])")
_INDENTATION = re.compile(r"^[ \t]+", re.MULTILINE)

_WRAPPED_LINE = re.compile(
    r"^(?!.*(?:==|::))([^%\n]{55,120}[^%\s\\;])[ \t]*+\n(?=[ \t]*+[^\s%])", re.MULTILINE
)
"""A shorter line may be code in an environment of the author's."""
_LISTING = re.compile(
    r"\\begin\{(verbatim|lstlisting|minted|Verbatim)(\*?)\}(?:\[[^\]]*\])?(?:\{\w+\})?"
    r"((?:(?!\\begin\{\1\2\}).)*?)\\end\{\1\2\}",
    re.DOTALL,
)
_INLINE_CODE = re.compile(
    r"\\(?:lstinline|verb|mintinline\{\w+\})\*?(?:\[[^\]\n]{0,200}\])?(?:\{([^{}\n]*)\}|([^\w\s{*\[])(.*?)\2)"
)
_STRAY_DOLLAR = re.compile(r"(\\.|\$\$.*?\$\$|\$(?>(?:[^$\\\n]|\\.|\n(?![ \t]*\n))*)\$)|\$", re.DOTALL)
"""Matches without its group a dollar sign that no other closes in the same paragraph."""
_FRAME = re.compile(
    r"\\begin\{frame\}(?:<[^<>]*>)?(?:\[[^\]]*\])?(?:\s*\{((?:[^{}]|\{[^{}]*\})*)\})?|\\end\{frame\}"
)
_OVERLAY = re.compile(r"(\\[A-Za-z]+)<(?:[\d ,+.()|:@-]|handout|beamer|presentation|article|alert)+>")
"""A command with Beamer's overlay, which says on which steps of a slide it is seen."""
_CONSTANT_TEST = re.compile(r"\\if(?:\s*\d\d?|num\s*\d+\s*[<=>]\s*\d+)")
"""The library would print its numbers."""
_TABLE = re.compile(r"\\begin\{(tabular[xy*]?|longtable)\}.*?(?:\\end\{\1\}|\Z)", re.DOTALL)
_CELL_END = re.compile(r"(?<!\\)&")
_PLAIN = re.compile(r"(?>(?:[^\s\\%{}\[\]()<>$&~#_^`'!?*-]++(?: |\n(?!\s))?)+)")
_ENVIRONMENT = re.compile(r"([ \t]*+\n?[ \t]*+)(\\(begin|end)[ \t]*\{([\w* ._-]+)\})")
_BRACED = r"(?>(?:\\.|[^{}\\])*)"
for _ in range(6):  # groups in groups
    _BRACED = rf"(?>(?:\\.|[^{{}}\\]|\{{{_BRACED}\}})*)"
_GROUP = re.compile(rf"\s*(?:\{{({_BRACED})\}}|(\\[A-Za-z]+|[^\s\\{{}}]))", re.DOTALL)
"""An argument: a group, a command or a character."""
_DEFINITION = re.compile(
    r"\\(?:newcommand|renewcommand|providecommand|DeclareMathOperator|def)\*?\s*\{?\\([A-Za-z]+)\}?\s*+"
    rf"(?:\[([1-9])\]|((?:#[1-9])+))?\s*\{{({_BRACED})\}}",
    re.DOTALL,
)
_NEW_ENVIRONMENT = re.compile(
    rf"\\(?:re)?newenvironment\*?\s*+\{{[^{{}}]*+\}}(?:[\s%]*+\[[^\[\]]*+\])*(?:[\s%]*+\{{{_BRACED}\}}){{2}}",
    re.DOTALL,
)
r"""Its halves have a \begin or an \end alone."""
_COMMAND = re.compile(r"\\([A-Za-z]+)")
_PARAMETER = re.compile("#([1-9])")
_LAST_COMMAND = re.compile(r"\\[A-Za-z]++\Z")
_OPTIONS = re.compile(r"\*?(?:\[[^\[\]]*\])*")
_SPACE = LatexCharsNode(chars=SPACE)
EXPANSIONS_DEEP_MAX = 5
_WORD = re.compile(r"[^\W\d_]{4}")
_TEXT_MARKUP = re.compile(r"(?<!\\)[%$]|\\(?:item|frametitle|note|tt)\b")
_BODY = re.compile(r"\\begin\{document\}(.*?)(?:\\end\{document\}|$)", re.DOTALL)


class _Walker(LatexWalker):  # type: ignore[misc]
    """A faster tokenizer: the library's reads by character, and copies the file for each environment."""

    def get_token(self, pos: int, *arguments: Any, environments: bool = True, **named: Any) -> Any:
        if environments:
            if plain := _PLAIN.match(self.s, pos):
                return LatexToken("char", plain[0], pos, len(plain[0]), pre_space="")
            if found := _ENVIRONMENT.match(self.s, pos):
                space, markup, border, name = found.groups()
                kind = f"{border}_environment"
                return LatexToken(kind, name, pos + len(space), len(markup), pre_space=space)
        return super().get_token(pos, *arguments, environments=environments, **named)


class _Converter(LatexNodes2Text):  # type: ignore[misc]
    def nodelist_to_text(self, nodelist: Sequence[Any]) -> str:
        return str(super().nodelist_to_text(_with_separate_arguments(nodelist)))

    def environment_node_to_text(self, node: Any) -> str:
        if walker_context().get_environment_spec(node.environmentname) is None:
            # Its arguments follow as those of a command do.
            node.nodelist.insert(0, LatexMacroNode(macroname=""))
        return str(super().environment_node_to_text(node))

    def math_node_to_text(self, node: Any) -> str:
        """The library drops what it does not know, and the braces that hold terms together."""
        text = formula_as_text("".join(each.latex_verbatim() for each in node.nodelist))
        return text if getattr(node, "displaytype", "") == "inline" else f"\n{text}\n"

    def group_node_to_text(self, node: Any) -> str:
        """A group with a power and no prose belongs to a command of the author's that sets a formula."""
        characters = " ".join(getattr(each, "chars", "") for each in node.nodelist)
        if "^" in characters and not _WORD.search(characters):
            source = "".join(each.latex_verbatim() for each in node.nodelist)
            if not _TEXT_MARKUP.search(source):
                return formula_as_text(source)
        return str(super().group_node_to_text(node))


def _with_separate_arguments(nodes: Sequence[Any]) -> Iterator[Any]:
    """The library takes the arguments of an unknown command for groups, and would join their words. A single
    argument may be a part of a word."""
    arguments: int | None = None  # how many of them have text so far
    for node in nodes:
        is_group = isinstance(node, LatexGroupNode)
        if arguments and (arguments > 1 or (is_group and node.nodelist)):
            yield _SPACE
        yield node
        if isinstance(node, LatexMacroNode):
            arguments = None if walker_context().get_macro_spec(node.macroname) else 0
        elif arguments is not None and is_group:
            arguments += bool(node.nodelist)
        elif not (isinstance(node, LatexCharsNode) and _OPTIONS.fullmatch(node.chars)):
            arguments = None


def read_latex(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    text = whole = _MARKS.sub("", decode(content))
    commands = _own_commands(text)
    body = _BODY.search(text)
    listings: list[str] = []

    def keep(listing: re.Match[str]) -> str:
        listings.append(code(listing[3].strip("\n")))
        return f"\n\n{_CODE}{len(listings) - 1}{_CODE}\n\n"

    def keep_inline(source: re.Match[str]) -> str:
        listings.append(source[1] or source[3] or "")
        return f"{_CODE}{len(listings) - 1}{_CODE}"

    text = _INLINE_CODE.sub(keep_inline, _LISTING.sub(keep, body[1] if body else text))
    text = _WRAPPED_LINE.sub(r"\1 ", with_exercise_numbers(text, whole, commands))
    text = _expanded(_DEFINITION.sub("", _NEW_ENVIRONMENT.sub("", text)), commands)
    text = text.replace(r"\^{}", r"\textasciicircum{}").replace(r"\~{}", r"\textasciitilde{}")
    text = _STRAY_DOLLAR.sub(lambda found: found[1] or r"\$", text)
    text = _FRAME.sub(lambda frame: f"\\frametitle{{{frame[1]}}}" if frame[1] else "\n\n", text)
    text = _TABLE.sub(lambda table: _CELL_END.sub("|", table[0]), _OVERLAY.sub(r"\1", text))
    plain = _as_text(_CONSTANT_TEST.sub("{}", text))
    plain = re.sub(f"{_CODE}(\\d+){_CODE}", lambda mark: listings[int(mark[1])], plain)
    first, *others = plain.split(HEADING_START)
    parts = [("", first), *(tuple(other.split(HEADING_END, 1)) for other in others)]
    found = [(" ".join(heading.split()), body) for heading, body in parts if heading.strip() or body.strip()]
    return numbered_sections(found)


def _as_text(source: str) -> str:
    nodes, _, _ = _Walker(source, latex_context=walker_context(), tolerant_parsing=True).get_latex_nodes()
    text = str(_Converter(latex_context=text_context()).nodelist_to_text(nodes))
    text = _BETWEEN_WORDS.sub(" ", text).replace(SPACE, "")
    return _INDENTATION.sub("", _AROUND_NEW_LINE.sub("\n", text.replace(ITEM, NEW_LINE)))


def _own_commands(text: str) -> dict[str, tuple[int, str]]:
    """The number of arguments and the replacement of the commands that the file defines, without those that
    the library knows and without programs in TeX."""
    known = walker_context()
    return {
        name: (int(arguments or len(parameters) // 2), replacement)
        for name, arguments, parameters, replacement in _DEFINITION.findall(text)
        if known.get_macro_spec(name) is None and "@" not in replacement and "\\if" not in replacement
    }


def _expanded(text: str, commands: Mapping[str, tuple[int, str]], depth: int = EXPANSIONS_DEEP_MAX) -> str:
    """Replaces the file's own commands."""
    parts = []
    end = 0
    for command in _COMMAND.finditer(text) if commands and depth else ():
        if command.start() < end or command[1] not in commands:
            continue
        count_of_arguments, replacement = commands[command[1]]
        arguments: list[str] = []
        after = command.end()
        while len(arguments) < count_of_arguments and (group := _GROUP.match(text, after)):
            arguments.append(group[1] or group[2] or "")
            after = group.end()
        if len(arguments) == count_of_arguments:
            pieces = _PARAMETER.split(replacement)
            pieces[1::2] = ["".join(arguments[int(each) - 1 : int(each)]) for each in pieces[1::2]]
            parts += [text[end : command.start()], _expanded(_joined(pieces), commands, depth - 1)]
            end = after
    return _joined([*parts, text[end:]])


def _joined(pieces: Sequence[str]) -> str:
    """The letters of one piece must not become part of the command that ends the piece before."""
    return "".join(
        f" {piece}" if piece[0].isalpha() and _LAST_COMMAND.search(before) else piece
        for before, piece in pairwise(["", *filter(None, pieces)])
    )
