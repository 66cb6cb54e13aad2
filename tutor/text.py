"""Splits text into sentences, and recognises code and invisible characters.

Quotes are verbatim, so nothing here changes text: everything found has character offsets. All scans take
linear time.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from documents import fences

CODE_LINE_CHARS_MAX = 200
"""A longer line is prose."""
CLAUSE_CHARS_MIN = 80
"""In Thai, a space after so many characters counts as the end of a sentence."""

_HEADING = re.compile(r"^\s{0,3}#{1,6}\s")
_LIST_MARKER = re.compile(r"^\s*(?:[-*+•]|\d{1,3}[.)])\s+")
_CODE_INDENT = re.compile(r"^(?: {4}|\t)")
_TABLE_OR_RULE = re.compile(r"^\s*(?:\||[-=*_]{3,}\s*$)")
_BOUNDARY = re.compile(
    r"(?<![.!?…])[.!?…]++[\"'”’“»«)\]*_]{0,3}(?=\s)|[。！？।؟۔።။។]{1,3}[”’」』）]{0,3}"
    r"|(?<=[\u0e01-\u0edf])(?= [\u0e01-\u0edf])"
)
"""Thai and Lao have no full stop, but a space between clauses."""
_LAST_WORD = re.compile(r"[\w.\u0900-\u0963]{1,12}$")
_ORDINAL = re.compile(r"\b(?:[AaIi]m|[Dd](?:as|e[mnrs]|ie)|vom|zu[mr]|bis|ab) \d\d?$")
_AFTER_ORDINAL = re.compile(
    r"(?:Januar|Februar|März|Mai|Ju[nl]i|Oktober|Dezember|Jahrhunderts?)\b"
    r"|(?:April|August|September|November)\b(?! \d\d?(?!\d|:\d| Uhr))"
)
"""German writes "am 3. Mai" for "on the 3rd of May". A month before its day begins an English sentence."""
_ABBREVIATIONS = frozenset(
    {
        "al", "approx", "cf", "ch", "dr", "e.g", "eq", "eqs", "etc", "ex", "fig", "figs", "i.e", "inc",
        "jr", "mr", "mrs", "ms", "no", "nos", "p", "pp", "prof", "resp", "sec", "sr", "st", "u.k", "u.s",
        "viz", "vol", "vs", "a.m", "p.m", "ph.d", "rm", "dept", "ext", "ed", "jan", "feb", "mar", "apr",
        "aug", "sep", "sept", "oct", "nov", "dec", "mon", "tue", "tues", "wed", "thu", "thurs", "fri",
        "abb", "bspw", "bzw", "d.h", "evtl", "ggf", "inkl", "kap", "nr", "sog", "u.a", "vgl", "z.b",
        "dra", "ej", "pág", "sra", "им", "рис", "см", "стр", "т.е", "د", "डॉ", "प्रो",
    }
)  # fmt: skip
_INVISIBLE = re.compile(
    "[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b\u200e\u200f"
    "\u2028-\u202e\u2060-\u206f\u3164\ud800-\udfff\ufeff\uffa0\ufff0-\ufffb\U0001d173-\U0001d17a\U000e0000-\U000e0fff]"
)
"""Control characters except tabs and line breaks, zero-width characters, and those that change the
direction of text. Not joiners, which belong to the spelling of many scripts."""
_CODE_LINE = re.compile(
    r"[{}]\s*$|(?:\)|\+\+|=[^;]{1,80});\s*$|\s(?:[-+*/:]?=|==|<-|->|=>)\s|[\w.]\([^()\s]*\)|\w\(\w+,|\s--?\w"
    r"|^\s*(?:\$ |>>> |//|return\b|end\b|else\b)"
)
_LIST_OR_TABLE = re.compile(r"^\s*(?:[-*+•]|\d{1,3}[.)])\s|^\s*\|| \| ")
_WORD = re.compile(r"[(\"“„]?(?:[^\W\d_][^\s\d_\\=(){}|]+|[aAI])\W{0,3}")
_ANAPHORA = re.compile(
    r"(?:it|its|this|these|that|those|they|their|them|he|she|his|her|such|here|so|thus|hence|then|"
    r"therefore|however|but|and|or|also|instead|otherwise|moreover|furthermore|consequently|similarly|"
    r"likewise|conversely|again|nevertheless|nonetheless|still|in contrast|for example|for instance|"
    r"as a result|in this|in that|in addition|on the other hand|because of this|when this|if this)\b",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Sentence:
    """Characters `start` (inclusive) to `end` (exclusive) of a passage's text."""

    start: int
    end: int
    text: str


def sentences(text: str) -> tuple[Sentence, ...]:
    """All sentences of `text` in order, without code blocks, headings and tables."""
    return tuple(
        Sentence(low, high, text[low:high])
        for start, end in _blocks(text)
        for low, high in sentence_bounds(text, start, end)
    )


def visible(text: str) -> str:
    """`text` without invisible characters."""
    return _INVISIBLE.sub("", text)


def is_code(paragraph: str) -> bool:
    """Whether at least half of its lines look like code, and the last one does not end a sentence."""
    lines = paragraph.split("\n")
    if lines[-1].rstrip().endswith((".", "!", "?", ":", ",", "。", "：", "？")):
        return False
    is_code_line = (
        len(line) <= CODE_LINE_CHARS_MAX and not _LIST_OR_TABLE.search(line) and _CODE_LINE.search(line)
        for line in lines
    )
    return 2 * sum(map(bool, is_code_line)) >= len(lines)


def prose_share(text: str) -> float:
    """Returns the share of words, as opposed to numbers, symbols and code."""
    pieces = text.split()
    return sum(_WORD.fullmatch(each) is not None for each in pieces) / max(1, len(pieces))


def _blocks(text: str) -> Iterator[tuple[int, int]]:
    """The bounds of paragraphs and list items, without their markers."""
    start: int | None = None
    end = 0
    offset = 0
    for line, is_fenced in fences.lines(text, fences.blocks(text)):
        line_start, line_end = offset, offset + len(line)
        offset = line_end
        marker = _LIST_MARKER.match(line)
        prose = not (is_fenced or line.isspace() or _HEADING.match(line) or _TABLE_OR_RULE.match(line))
        if prose and start is None and marker is None and _CODE_INDENT.match(line):
            prose = False
        if start is not None and (not prose or marker is not None):
            yield start, end
            start = None
        if not prose:
            continue
        if start is None:
            start = line_start + (marker.end() if marker else 0)
        end = line_end
    if start is not None:
        yield start, end


def sentence_bounds(text: str, start: int, end: int) -> Iterator[tuple[int, int]]:
    """The bounds of the sentences in one paragraph, which is characters `start` to `end` of `text`."""
    begin = start
    for match in _BOUNDARY.finditer(text, start, end):
        if _ends_sentence(text, begin, match, end):
            yield from _trimmed(text, begin, match.end())
            begin = match.end()
    yield from _trimmed(text, begin, end)


def _ends_sentence(text: str, begin: int, match: re.Match[str], end: int) -> bool:
    if not match[0].startswith(tuple(".!?…")):
        return bool(match[0]) or match.end() - begin >= CLAUSE_CHARS_MIN
    following = text[match.end() : min(end, match.end() + 40)].lstrip()
    if following and following[0].islower():
        return False
    return match[0] != "." or not _is_shortened(
        text[max(begin, match.start() - 12) : match.start()], following
    )


def _is_shortened(before: str, following: str) -> bool:
    """Whether a full stop between the two ends an abbreviation, an initial or an ordinal number."""
    last = _LAST_WORD.search(before)
    word = last[0] if last else ""
    if word.isdecimal():
        return len(word) <= 2 and bool(_ORDINAL.search(before) or _AFTER_ORDINAL.match(following))
    if word == "ca":  # "CA" ends an address
        return True
    return word.lower() in _ABBREVIATIONS or (len(word) == 1 and (word.isupper() or following[1:2] == "."))


def _trimmed(text: str, begin: int, end: int) -> Iterator[tuple[int, int]]:
    piece = text[begin:end]
    begin, end = end - len(piece.lstrip()), begin + len(piece.rstrip())
    if begin < end:
        yield begin, end


def is_anaphoric(sentence: str) -> bool:
    """Whether `sentence` begins with a pronoun or a connective, and so cannot be understood without the
    previous one."""
    return _ANAPHORA.match(sentence.lstrip("\"'“*_`(")) is not None
