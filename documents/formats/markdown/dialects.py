"""Turns the additions of MyST, Quarto and Jekyll into CommonMark, and puts included files in their place."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import PurePosixPath

from documents import fences, text_files
from documents.addresses import ALTERNATIVES, is_external, is_picture
from documents.formats import Format, format_of
from documents.hidden.code import chunk_pictures, options_of
from documents.hidden.conditions import is_sensitive
from protos.limits import EMBEDDED_FILES_MAX

INCLUDE = "include"
"""The title of an image that stands for an include whose text is not at hand."""
UNSUPPORTED = "unsupported_include"
"""The title for an include of a template or of a part of a file, whose rest may be a solution."""
INCLUDED_CHARACTERS_MAX = 2_000_000
DEPTH_MAX = 8

_DIRECTIVE = re.compile(r"[ \t]*+\{([\w:-]+)\}")
_LANGUAGE = re.compile(r"\s*+\{?\.?([a-zA-Z][\w+#-]{0,29})")
_OPTION = re.compile(r"[ \t]*+:([\w-]+):(.*)")
_INCLUDE = re.compile(r"\s*+(?:\{\{<|\{%-?)\s*+include(?:_relative)?\s++([^\s>%]++)([^>%]*+)(?:>\}\}|%\})\s*")
_ARGUMENT = re.compile(r"""\s++([\w-]++) ?= ?(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|[\w.]++)""")
_CODE_OR_TEMPLATE = re.compile(
    r"`[^`]*+`|\{%-?\s*+include\s++(?P<name>[\w./-]+\.(?:html|liquid))"
    rf"(?P<arguments>(?:{_ARGUMENT.pattern}){{1,20}})\s*+-?%\}}"
)
_FIGURE_OR_NOTE = re.compile(r"figure|image|img|picture|photo|note")
_PRIVATE = re.compile(r"private|draft|secret|hidden|internal|exam(?!ple)|(?<![a-z])(?:ta|tutor)s?(?![a-z])")
_ARGUMENTS_WITH_TEXT = ("title", "caption", "description", "note", "content", "text")
_OPTIONS_FOR_PARTS = ("lines", "start-", "end-", "pyobject")
_NOTES = re.compile(r"attention|caution|danger|error|hint|important|note|tip|warning|exercise|solution")
_CONTAINERS = re.compile(
    r"admonition|seealso|dropdown|toggle|margin|sidebar|topic|card|only|div|container|epigraph|figure-md"
    r"|tab-.*|grid.*|prf:.*|list-table"
)
_WITHOUT_TEXT = frozenset({"index", "contents", "raw", "exercise-end", "solution-end"})
_LAYOUT = re.compile(
    r"\s*+(?::{3,}+.*|\([\w:. -]++\)=|\{:[^{}]*+\}|\{% ?(?:end)?raw ?%\}|\+\+\+|\. \. \.)\s*"
)
_SITE = re.compile(r"\{\{ ?site\.(?:base)?url ?\}\}")
_SITE_PATH = re.compile(r"""\{\{ ?["']([^"'{]++)["'] ?\| ?\w+_url ?\}\}|\{% ?link ([^\s%]++) ?%\}""")


@dataclass(frozen=True, slots=True)
class _Fenced:
    """Code or a directive."""

    written: str
    name: str
    argument: str
    options: dict[str, str]
    body: str


class Converter:
    """Converts the texts of one file. `included` has the texts of other files by their address."""

    def __init__(self, included: Mapping[str, str]) -> None:
        self._included = included
        self._includes = self._characters = 0
        self._open_includes: set[str] = set()
        """The addresses of the includes around the current line. Including one again would be a cycle."""

    def commonmark(self, text: str, depth: int = 0) -> str:
        if depth > DEPTH_MAX:
            return text
        return "\n".join(
            self._line(part, depth) if isinstance(part, str) else self._directive(part, depth)
            for part in _parts(fences.for_commonmark(text))
        )

    def _line(self, line: str, depth: int) -> str:
        line = _with_figures_and_notes(line)
        if found := _INCLUDE.fullmatch(line):
            return self._include(found[1].strip("\"'"), depth, is_whole=not found[2].strip(" -"))
        if _LAYOUT.fullmatch(line):
            return ""
        return _SITE_PATH.sub(lambda path: "/" + (path[1] or path[2]).lstrip("/"), _SITE.sub("", line))

    def _directive(self, block: _Fenced, depth: int) -> str:
        name, argument, options = block.name.removesuffix("-start"), block.argument, block.options
        is_chunk = name == "r" or argument.startswith("{r")
        chunk_options = options_of(block.body, argument) if is_chunk else {}
        if "child" in chunk_options:
            shown = self._include(chunk_options["child"], depth, is_whole=True)
        elif name in {"include", "literalinclude"} or "load" in options:
            is_part = block.body.strip() or any(each.startswith(_OPTIONS_FOR_PARTS) for each in options)
            shown = self._include(options.get("load", argument), depth, is_whole=not is_part)
        elif name in {"figure", "image"}:
            shown = f"{image(argument)}\n\n{self.commonmark(block.body, depth + 1)}"
        elif name == "math":
            shown = f"$${' '.join(block.body.split())}$$"
        elif name in _WITHOUT_TEXT:
            shown = ""
        elif _NOTES.fullmatch(name) or _CONTAINERS.fullmatch(name):
            title = f"**{name.capitalize()}** {argument}" if _NOTES.fullmatch(name) else argument
            shown = f"{title}\n\n{self.commonmark(block.body, depth + 1)}"
        elif name in {"code-cell", "code-block"}:
            shown = fenced(block.body, language_in(argument))
        else:
            pictures = chunk_pictures(block.body, chunk_options) if is_chunk else []
            return "\n\n".join([block.written, *map(image, pictures)])
        return f"\n{shown}\n"

    def _include(self, address: str, depth: int, *, is_whole: bool) -> str:
        format_ = format_of(address)
        if not is_whole or format_ not in {Format.MARKDOWN, Format.CODE, Format.TEXT}:
            return f"\n{image(address, UNSUPPORTED)}\n"
        text = self._included.get(address)
        self._includes += 1
        self._characters += len(text or "")
        is_too_much = self._includes > EMBEDDED_FILES_MAX or self._characters > INCLUDED_CHARACTERS_MAX
        if text is None or is_too_much or depth == DEPTH_MAX or address in self._open_includes:
            return f"\n{image(address, INCLUDE)}\n"
        if format_ is not Format.MARKDOWN:
            return fenced(text, language_of(address))
        self._open_includes.add(address)
        converted = self.commonmark(text_files.split_front_matter(text)[1], depth + 1)
        self._open_includes.remove(address)
        return converted


def image(address: str, title: str = "") -> str:
    return f'![](<{address}> "{title}")'


def language_in(info: str) -> str:
    """The language after a code fence, as in `python` and `{r, echo=TRUE}`; empty if there is none."""
    found = _LANGUAGE.match(info)
    return found[1] if found else ""


def language_of(name: str) -> str:
    """The ending of a file's name, which stands for its language."""
    return language_in(PurePosixPath(name).suffix)


def fenced(code: str, language: str = "") -> str:
    return fences.fenced(code, language) if code.strip() else ""


def _with_figures_and_notes(line: str) -> str:
    """Jekyll's templates are not run, but those for figures and notes have their content as arguments.
    A note stays in its place, and figures follow the line."""
    figures: list[str] = []

    def shown(found: re.Match[str]) -> str:
        name = found["name"] or ""
        if not _FIGURE_OR_NOTE.search(name) or is_sensitive(name) or _PRIVATE.search(name):
            return found[0]
        values = {key: double or single for key, double, single in _ARGUMENT.findall(found["arguments"])}
        text = " ".join(values.pop(key) for key in _ARGUMENTS_WITH_TEXT if key in values)
        address = next(filter(is_picture, values.values()), None)
        if address is None:
            return f" ({text})" if text and "note" in name else found[0]
        if not is_external(address) and not address.startswith("/"):
            address = f"{address}{ALTERNATIVES}/{address}"  # many templates add the root of the site
        figures.append(f"\n\n{image(address)}\n\n{text}\n")
        return ""

    line = _CODE_OR_TEMPLATE.sub(shown, line)
    return line + "".join(figures)


def _parts(text: str) -> Iterator[str | _Fenced]:
    """The fenced blocks, and each line between them."""
    done = 0
    for block in fences.blocks(text, fences.WITH_DIRECTIVES):
        if ">" not in block.prefix:  # a converted block would leave its quote
            yield from text[done : block.start].split("\n")[:-1]
            yield _with_options(block, text[block.start : block.end])
            done = block.end + 1
    if done <= len(text):
        yield from text[done:].split("\n")


def _with_options(block: fences.Fenced, written: str) -> _Fenced:
    directive = None if block.prefix.strip() else _DIRECTIVE.match(block.info)
    name, argument = (directive[1], block.info[directive.end() :]) if directive else ("", block.info)
    options = {}
    body: list[str] = []
    for line in block.body.split("\n"):
        if name and not body and (option := _OPTION.fullmatch(line)):
            options[option[1]] = option[2].strip()
        else:
            body.append(line.removeprefix(block.prefix))
    if name and body[:1] == ["---"] and "---" in body[1:]:
        end = body.index("---", 1)
        settings = (each.partition(":") for each in body[1:end])
        options |= {key.strip(): value.strip() for key, _colon, value in settings}
        body = body[end + 1 :]
    return _Fenced(written, name, argument.strip(), options, "\n".join(body).strip("\n"))
