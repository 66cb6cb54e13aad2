"""Formulas as one line of text: Office's markup (OMML) and MathML become "(a+b)/2", "x_1" and "√(n)"."""

import re
from collections.abc import Callable, Mapping
from itertools import islice
from typing import TYPE_CHECKING

from documents.formulas.latex import fraction, is_mixed_number, operand, stands_alone
from documents.model import DOUBTFUL
from documents.office import name_of

if TYPE_CHECKING:
    from lxml import etree

OFFICE_MATH = "{http://schemas.openxmlformats.org/officeDocument/2006/math}"
NEIGHBOURS_MAX = 20

_RAISED = str.maketrans("0123456789+-−=()ni", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ⁿⁱ")
_LOWERED = str.maketrans("0123456789+-−=()aeoxhklmnpst", "₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎ₐₑₒₓₕₖₗₘₙₚₛₜ")
_WITH_DIGIT = re.compile(r"\d|\An\Z")
_ORDINAL = re.compile(r"(?:.*1st|.*2nd|.*3rd|.*\dth|(?:.*\W)?[ijkmnN)]-?th|.*\d(?:e|er|re|ème|o|a))")
_NO_INDEX = re.compile(r"[\W_]*|\[.*\]|TM|.*\w\w \w\w.*|.{30,}", re.DOTALL)
"""Marks of notes and trademarks, and sentences in small print."""
_SUMS = frozenset("∑∏∫⋃⋂")
_BORDER = "\0"
_BETWEEN_WORDS = re.compile(r"(?<=[^\W\d_]{2})\0(?=\w)|(?<=\w)\0(?=[^\W\d_]{2})")
"""Between "log" and "n", but not between "a" and "b"."""
_LOWER_UPPER = {
    **dict.fromkeys(("msub", "munder", "sSub", "limLow"), "_"),
    **dict.fromkeys(("msup", "mover", "sSup", "limUpp"), "^"),
}
_BOTH = frozenset({"msubsup", "munderover", "sSubSup"})
_WITH_TEXT = frozenset({"mi", "mn", "mo", "mtext", "ms", "t"})
_UNSEEN = frozenset({"annotation", "annotation-xml", "mphantom", "del"})


def formula_text(element: etree._Element) -> str:
    """`element`: `math` of MathML, or `oMath` or `oMathPara` of Office."""
    return " ".join(_text(element).split())


def _text(element: etree._Element) -> str:
    if not isinstance(element.tag, str):
        return ""
    name = name_of(element)
    if name in _UNSEEN or name.endswith("Pr"):
        return ""
    # Office names the parts (num, den, e), MathML gives them by order.
    parts = [part for part in (_text(child) for child in element) if part]
    if name in _LOWER_UPPER and len(parts) == 2:
        return f"{operand(parts[0])}{_LOWER_UPPER[name]}{operand(parts[1])}"
    if name in _BOTH and len(parts) == 3:
        return f"{operand(parts[0])}_{operand(parts[1])}^{operand(parts[2])}{' ' * (parts[0] in _SUMS)}"
    if name in _FORMS:
        return _FORMS[name](element, parts)
    joined = _BETWEEN_WORDS.sub(" ", _BORDER.join(parts)).replace(_BORDER, "")
    return (element.text or "") if name in _WITH_TEXT else joined


def _fraction(element: etree._Element, parts: list[str]) -> str:
    if len(parts) != 2:
        return DOUBTFUL + " ".join(parts)
    if _property(element, "type", "") == "noBar" or re.fullmatch(r"0+\D*", element.get("linethickness", "")):
        return f"{operand(parts[0])} choose {operand(parts[1])}"
    before, after = (_neighbour(element, preceding=side) for side in (True, False))
    text = fraction(*parts)
    return text if stands_alone(before, after) else DOUBTFUL * is_mixed_number(before, text) + f"({text})"


def _neighbour(element: etree._Element, *, preceding: bool) -> str:
    """The characters beside the element, if its parent writes its parts in a row."""
    if name_of(element.getparent()) in {*_FORMS, *_LOWER_UPPER, *_BOTH}:
        return ""
    siblings = islice(element.itersiblings("*", preceding=preceding), NEIGHBOURS_MAX)
    texts = ("".join(each.itertext()).strip() for each in siblings)
    return next(filter(None, texts), "")


def _accent(element: etree._Element, parts: list[str]) -> str:
    """Office's hat or bar. One line has no exact form for it across several signs."""
    text = "".join(parts)
    bar = "\u0305" if _property(element, "pos", "bot") == "top" else "\u0332"
    accent = _property(element, "chr", "\u0302") if name_of(element) == "acc" else bar
    return text + accent if len(text) == 1 else f"{DOUBTFUL}({text}){accent}"


def _doubtful(_element: etree._Element, parts: list[str]) -> str:
    return f"{DOUBTFUL}({' '.join(parts)})"


def _root(_element: etree._Element, parts: list[str]) -> str:
    return f"√({''.join(parts)})"


def _root_of_degree(element: etree._Element, parts: list[str]) -> str:
    if len(parts) != 2:
        return _root(element, parts)
    # MathML has the radicand first, Office the degree.
    degree, radicand = parts if element.tag.startswith(OFFICE_MATH) else parts[::-1]
    return f"{operand(radicand)}^(1/{operand(degree)})"


def _sum_or_integral(element: etree._Element, parts: list[str]) -> str:
    sign = _property(element, "chr", "∫")
    names = [name_of(child) for child in element if _text(child)]
    limits = {name: part for name, part in zip(names, parts, strict=True) if name in {"sub", "sup"}}
    marks = "".join(
        f"{mark}{operand(limits[name])}" for name, mark in (("sub", "_"), ("sup", "^")) if name in limits
    )
    body = "".join(part for name, part in zip(names, parts, strict=True) if name not in limits)
    return f"{sign}{marks} {body}"


def _in_brackets(element: etree._Element, parts: list[str]) -> str:
    between = _property(element, "sepChr", ", ")
    return f"{_property(element, 'begChr', '(')}{between.join(parts)}{_property(element, 'endChr', ')')}"


def _fenced(element: etree._Element, parts: list[str]) -> str:
    return f"{element.get('open', '(')}{', '.join(parts)}{element.get('close', ')')}"


def _property(element: etree._Element, name: str, default: str) -> str:
    """A property of an Office element. An empty value means no character."""
    found = element.find(f"{OFFICE_MATH}{name_of(element)}Pr/{OFFICE_MATH}{name}")
    return default if found is None else str(found.get(f"{OFFICE_MATH}val", ""))


def _joined(mark: str) -> Callable[[etree._Element, list[str]], str]:
    return lambda _element, parts: mark.join(parts)


_FORMS: Mapping[str, Callable[[etree._Element, list[str]], str]] = {
    "mfrac": _fraction,
    "f": _fraction,
    "acc": _accent,
    "bar": _accent,
    **dict.fromkeys(("sPre", "mmultiscripts", "menclose"), _doubtful),
    "msqrt": _root,
    "mroot": _root_of_degree,
    "rad": _root_of_degree,
    "nary": _sum_or_integral,
    "d": _in_brackets,
    "mfenced": _fenced,
    "func": _joined(" "),
    "mtable": _joined("; "),
    "m": _joined("; "),
    "eqArr": _joined("; "),
    "mtr": _joined(", "),
    "mr": _joined(", "),
    "oMathPara": _joined(" "),
}


def is_ordinal(before: str, raised: str) -> bool:
    """Whether the raised letters end a word such as 1st or nth."""
    return raised.isalpha() and bool(_ORDINAL.fullmatch(before[-3:] + raised)) and len(raised) <= 3


def index_text(text: str, before: str, *, is_raised: bool) -> str:
    """A raised or lowered text that follows `before`, in small characters or with a mark: a raised 9 after 10
    is not 109, and a raised st after e is not est."""
    index = text.strip()
    small = index.translate(_RAISED if is_raised else _LOWERED)
    if _WITH_DIGIT.search(index) and all(map(str.__ne__, index, small, strict=False)):
        return small
    is_sign = index in {"+", "-", "−"}
    if (_NO_INDEX.fullmatch(index) and not is_sign) or (is_raised and is_ordinal(before, index)):
        return text
    marked = small if is_sign else ("^" if is_raised else "_") + (index if len(index) == 1 else f"({index})")
    return marked + text[len(text.rstrip()) :]
