"""Parses the numbers that people type, with a decimal point or a decimal comma.

"1,500" and "1.500" each mean 1500 in some countries and 1.5 in others. Such a number is never guessed.
"""

import re
import unicodedata
from decimal import Decimal

CHARACTERS_MAX = 200

_DECIMAL = r"(?:[0-9]*[.,])?[0-9]+"
_IN_GROUPS = r"[1-9][0-9]{0,2}(?:\ [0-9]{3})+(?![0-9])(?:[.,](?:[0-9]{3}\ )*[0-9]+)?"
"""Digits in groups of three, with spaces between the groups."""
_AMBIGUOUS = re.compile(r"(?P<before>[1-9][0-9]{0,2})(?P<mark>[.,])(?P<after>[0-9]{3})")
_SUPERSCRIPTS = "⁰¹²³⁴⁵⁶⁷⁸⁹⁻⁺"
_TO_ASCII = str.maketrans(f"{_SUPERSCRIPTS}−–,", "0123456789-+--.", " ")
_POWER = rf"10(?:(?:\^|\*\*)[({{]?(?P<power>[-−–+]?[0-9]+)[)}}]?|(?P<superscript>[{_SUPERSCRIPTS}]+))"
_NUMBER = re.compile(
    rf"""(?P<sign>[-−–+]?)(?:
      (?:(?P<whole>[0-9]{{1,12}})\ )?(?P<numerator>[0-9]{{1,12}})\ ?[/⁄]\ ?(?P<denominator>[0-9]{{1,12}})
    | (?:(?P<factor>{_DECIMAL})\ ?[*x×·⋅]\ ?)?{_POWER}
    | (?P<digits>{_IN_GROUPS}|{_DECIMAL})(?:[eE](?P<exponent>[-−–+]?[0-9]+))?
    )""",
    re.VERBOSE,
)
_FRACTION_SIGN = re.compile(r"([0-9]?) ?([¼-¾⅐-⅞])")


class AmbiguousNumber(ValueError):
    """The mark in `typed` can separate thousands or decimals."""

    def __init__(self, typed: str) -> None:
        super().__init__("ambiguous number")
        self.typed = typed
        self.as_thousands = re.sub("[.,]", "", typed)
        self.as_decimal = typed.replace(",", ".")


class TooManyDecimals(ValueError):
    """Points are stored in hundredths."""


def parse_decimal(word: str, maximum: int | None = None) -> Decimal:
    """Parses "8", "8.5", "8,5" and ".5". Raises ValueError, or AmbiguousNumber.

    `maximum` only resolves ambiguity: "33.333" has one meaning if the number cannot exceed 100.
    """
    if len(word) > CHARACTERS_MAX or not re.fullmatch(_DECIMAL, word):
        raise ValueError("not a decimal number")
    parts = _AMBIGUOUS.fullmatch(word)
    if parts and (maximum is None or int(parts["before"] + parts["after"]) <= maximum):
        raise AmbiguousNumber(word)
    return Decimal(word.replace(",", "."))


def parse_hundredths(word: str, maximum: int | None = None) -> int:
    """Parses points as `parse_decimal` does. Raises TooManyDecimals if they would have to be rounded."""
    hundredths = 100 * parse_decimal(word, maximum)
    if hundredths != int(hundredths):
        raise TooManyDecimals("more than two decimals")
    return int(hundredths)


def parse_percent(word: str) -> int:
    """Parses "40", "12,5 %" and "33.333%", rounded to hundredths of a percent. Raises ValueError."""
    return round(100 * parse_decimal(word.rstrip("% "), maximum=100))


def split_number(words: str, thousands_marks: str = ".,") -> tuple[str, str]:
    """Splits a text into the number at its start and the rest. Raises ValueError, or AmbiguousNumber.

    The number can have a sign, and can be a fraction or have a power of ten. It is returned as "-9.81", "3/2"
    or "3e8". `thousands_marks` are the marks that the author may use between thousands.
    """
    if len(words) > CHARACTERS_MAX:
        raise ValueError("too long for a number")
    typed = _FRACTION_SIGN.sub(
        lambda sign: f"{sign[1]} {unicodedata.normalize('NFKC', sign[2])}".lstrip(), " ".join(words.split())
    )
    match = _NUMBER.match(typed)
    if match is None:
        raise ValueError("not a number")
    digits = match["digits"] or match["factor"] or "1"
    exponent = match["exponent"] or match["power"] or match["superscript"]
    parts = _AMBIGUOUS.fullmatch(digits)
    # Scientific notation, as in 6.022e23, has one digit before its decimal mark.
    if parts and parts["mark"] in thousands_marks and not (exponent and len(parts["before"]) == 1):
        raise AmbiguousNumber(match[0])
    if match["denominator"]:
        denominator = int(match["denominator"])
        number = f"{int(match['whole'] or 0) * denominator + int(match['numerator'])}/{denominator}"
    else:
        number = re.sub("^[.,]", "0.", digits) + (f"e{exponent}" if exponent else "")
    return (match["sign"] + number).translate(_TO_ASCII).replace("+", ""), typed[match.end() :].strip()
