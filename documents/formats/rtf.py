"""RTF."""

import re
from collections.abc import Callable, Iterator

from striprtf.striprtf import rtf_to_text, specialchars

from documents.errors import ExtractionError
from documents.formats import Format, Reader
from documents.formulas.markup import index_text
from documents.hidden.colours import BLACK, POINTS_MIN, WHITE, looks_alike
from documents.hidden.findings import Unseen
from documents.layout import struck_text
from documents.model import Section, Styled
from documents.office import signs_in
from documents.text import decode, plain_sections

_RTF_TEXT = "[^{}]*+"
for _ in range(4):  # groups in groups
    _RTF_TEXT = rf"(?>(?:[^{{}}]|\{{{_RTF_TEXT}\}})*)"
_RTF_NOTE = re.compile(rf"\{{(?:\\\*)?\\footnote\b ?({_RTF_TEXT})\}}")
_RTF_TOKEN = re.compile(r"[{}]|\\'..|\\(?P<word>[a-z]++)(?P<value>-?\d++)? ?|\\.|[^{}\\]++", re.DOTALL)
_SIGNS = {
    Unseen.COMMENTS: rb"\\annotation\b",
    Unseen.CHANGES: rb"\\(?:deleted|revised)\b",
    Unseen.TEXT: rb"\\v(?![a-z0])",
    Unseen.EMBEDDED: rb"\\objclass (?:Excel|Word\.Doc|PowerPoint|Acro|Package)",
}
COLOURS_MAX = 1000
_SHADINGS = ("highlight", "chcbpat", "cb", "cbpat", "clcbpat")
"""The backgrounds of characters, paragraphs and cells, the topmost first."""
_INK_OR_PAPER = re.compile(rf"\\(v|fs|cf|{'|'.join(_SHADINGS)})(?![a-z])(\d{{0,3}})")
_RESET_BY = {
    **dict.fromkeys(("v", "deleted", "fs", "cf", "highlight", "chcbpat", "cb", "b", "i", "ul"), "plain"),
    **dict.fromkeys(("cbpat", "intbl", "ls"), "pard"),
    "clcbpat": "trowd",
    **dict.fromkeys(("fonttbl", "pict", "objdata", "shptxt"), ""),
}
"""The settings that decide whether and how text is seen, each with the word that ends it."""
_EMPHASES = ("b", "i", "ul", "cf", *_SHADINGS)
_RESETS = frozenset(_RESET_BY.values())
_RTF_INDEX = re.compile(r"(\\(super|sub)(?![a-z])(?:\s*\\[a-z]++-?\d*+){0,50} )([^\\{}\r\n]++)")
_RTF_STRUCK = re.compile(
    r"(\\striked?1?(?![a-z\d])(?:\s*\\(?!strike|plain|u-?\d)[a-z]+-?\d*){0,50}(?![a-z\d-]) ?)"
    r"((?:[^\\{}]|\\'..|\\u-?\d+)+)"
)
_FORM_FIELD = re.compile(rf"\{{\\field\b{_RTF_TEXT}\}}")
_SHAPE = re.compile(r"\\shp(?![a-z])|\\\*\\shpinst")
_TEXT_WORDS = {None, "u", *specialchars} - {"par"}
_HEXADECIMAL = re.compile(r"[0-9a-fA-F\s]{1000,}+")
_RTF_MARKUP = re.compile(r"\\[a-z]++-?\d*+ ?|[{}\r\n]")


def _rtf_source(content: bytes) -> str:
    """The format is ASCII, but some programs write other characters without escapes."""
    try:
        return decode(content)
    except ExtractionError:
        return content.decode("latin-1")  # has embedded binary data


def _rtf_index(index: re.Match[str]) -> str:
    before = _RTF_MARKUP.sub("", index.string[max(0, index.start() - 300) : index.start()])
    return index[1] + index_text(index[3], before, is_raised=index[2] == "super")


def _chosen(field: re.Match[str]) -> str:
    """Replaces a check box or a drop-down list by its state, which is not stored as text."""
    settings = dict(re.findall(r"\\ff(type|res|defres)(\d{1,3})", field[0]))
    # Word writes 25 if the field still has its default.
    state = int(settings.get("defres" if settings.get("res", "25") == "25" else "res", 0))
    states = {"1": ["☐", "☒"], "2": re.findall(r"\\ffl ([^{}]*)", field[0])}.get(settings.get("type", ""), [])
    return f"{{{states[state]}}}" if state < len(states) else field[0]


def read_rtf(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    source = _FORM_FIELD.sub(_chosen, _rtf_source(content))
    shown = _only(source, lambda settings: not (settings.get("v") or settings.get("deleted")))
    source = _RTF_INDEX.sub(_rtf_index, "".join(shown))
    source = _RTF_STRUCK.sub(lambda struck: struck[1] + struck_text(struck[2]), source)
    text = rtf_to_text(_RTF_NOTE.sub(r"{ (\1)}", source), errors="replace")
    return plain_sections(text.splitlines())


def _only(source: str, is_wanted: Callable[[dict[str, int]], object]) -> Iterator[str]:
    """Yields the source with only the text whose settings are wanted."""
    return (token for token, settings in _tokens(source) if settings is None or is_wanted(settings))


def _tokens(source: str) -> Iterator[tuple[str, dict[str, int] | None]]:
    """Yields text with its settings, and markup with None. A setting holds to the end of its group."""
    groups: list[dict[str, int]] = [{}]
    for token in _RTF_TOKEN.finditer(_SHAPE.sub("", source)):
        word, settings = token["word"], groups[-1]
        if token[0] == "{":
            groups.append(settings)
        elif token[0] == "}":
            del groups[max(1, len(groups) - 1) :]
        elif word in _RESET_BY:
            groups[-1] = settings | {word: int((token["value"] or "1")[:9])}
            if word == "shptxt":
                continue  # the library would leave out the text of the box
        elif word == "ulnone":
            groups[-1] = settings | {"ul": 0}
        elif word in _RESETS:
            groups[-1] = {name: value for name, value in settings.items() if _RESET_BY[name] != word}
        elif word == "bin" and not token["value"]:
            continue  # the start of a picture, which the library cannot skip
        elif ("pict" in settings or "objdata" in settings) and _HEXADECIMAL.fullmatch(token[0]):
            continue  # the library would read it letter by letter, only to leave it out
        is_text = word in _TEXT_WORDS and token[0] not in {"{", "}", r"\*"} and "fonttbl" not in settings
        yield token[0], settings if is_text else None


def styled_paragraphs(content: bytes) -> Iterator[Styled]:
    """The library returns only text, so each piece of it gets its settings as a label."""

    def labelled(token: str, settings: dict[str, int] | None) -> str:
        if settings is None or token[0] == "\\" or not (letter := re.search(r"\w", token)):
            return token
        label = " ".join(f"{name}{settings[name]}" for name in (*_EMPHASES, "ls") if settings.get(name))
        return f"{token[: letter.start()]}\ue000{label}\ue001{token[letter.start() :]}"

    source = "".join(labelled(*each) for each in _tokens(_rtf_source(content)))
    for line in rtf_to_text(source, errors="replace").splitlines():
        pieces = (each.rpartition("\ue001") for each in line.split("\ue000"))
        runs = [(text, frozenset(label.split())) for label, _, text in pieces]
        yield Styled(runs, is_item=bool(re.search(r"ls\d+\ue001", line)))


def unseen_parts(content: bytes) -> Iterator[Unseen | str]:
    yield from signs_in([content], _SIGNS)
    source = _rtf_source(content)
    entries = "".join(re.findall(r"\\colortbl([^{}]*+)", source)[:1]).split(";")[:COLOURS_MAX]
    parts = (re.findall(r"\\(?:red|green|blue)(\d{1,3})", each) for each in entries)
    colours = {at: [*map(int, each)] for at, each in enumerate(parts) if len(each) == 3}

    def is_invisible(settings: dict[str, int]) -> bool:
        shadings = (
            name for name in _SHADINGS if settings.get(name) and (name != "clcbpat" or "intbl" in settings)
        )
        paper = next(
            (colours.get(settings[name]) for name in shadings), None if "shptxt" in settings else WHITE
        )
        is_tiny = settings.get("fs", 99) < 2 * POINTS_MIN
        # Text without a colour turns white on a dark shading, but not on a highlight.
        ink = colours.get(settings.get("cf", -1), BLACK if settings.get("highlight") else None)
        return bool(settings.get("v")) or is_tiny or looks_alike(ink, paper)

    # Reading the text takes long, and few files have such settings at all.
    used = [{name: int(value or 1)} for name, value in set(_INK_OR_PAPER.findall(source))]
    inks = [each for each in used if each.get("cf") in colours]
    papers = [each for each in used if "cf" not in each and each.get("fs", 0) < 2 * POINTS_MIN]
    if any(is_invisible(ink | paper | {"intbl": 1}) for ink in [{}, *inks] for paper in [{}, *papers]):
        yield rtf_to_text("".join(_only(source, is_invisible)), errors="replace")


RTF = Reader(
    Format.RTF, (".rtf",), read_rtf, signature=rb"{\rtf", unseen=unseen_parts, styled=styled_paragraphs
)
