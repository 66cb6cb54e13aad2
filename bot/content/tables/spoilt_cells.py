"""Cells that a spreadsheet has spoilt. They are repaired if that is certain, and otherwise named."""

import re

from bot.core import phrases
from bot.core.i18n import _
from documents.tables import Row

_ERROR = re.compile(r"#[¡¿]?[A-ZÀ-ÜĀ-ŽΑ-Я_/0]{3,14} ?[!?]|#N/?[AVDB]|#Н/Д|#{4,}|(?:Err|Fehler):5\d\d")
"""Such as #DIV/0!, in any language, and the ##### of a narrow column."""
_SCIENTIFIC = re.compile(r"([0-9])(?:[.,]([0-9]+))?E(?(2)\+?|\+)([0-9]{1,3})", re.IGNORECASE)
_MONTH = "(?:jan|feb|m[aä]r|mrz|apr|ma[iy]|jun|jul|aug|sep|o[ck]t|nov|de[cz])"
_DATE = re.compile(
    rf"\d\d?(?:-|\. ){_MONTH}(?:-\d\d)?|{_MONTH}[- ]\d\d|\d\d?([./])\d\d?\1\d{{4}}"
    r"|\d{4}-\d\d-\d\d(?:T[\d:]+)?|\d\d?:\d\d:00",
    re.IGNORECASE,
)
"""What becomes of 1/2, 3-4, 7.5, jan1 and 3:1."""
_LETTER = re.compile("[À-țΆ-ӿא-يḀ-ỿ一-힣]")
_LOST_LETTER = re.compile(r"Ã[\xa0-\xbf]|â€|\ufffd|\w\?\?+\w|(?<!\S)\?++[^\W\d]")
_AS_TEXT = re.compile(r"""'([0-9]+)'?|="([\w-]+)\"""")
_WHOLE = re.compile(r"([0-9]+|[1-9][0-9]{0,2}(?:[,'’][0-9]{3})+)(?:[.,]00?)?|([0-9]{4,})[.,]0+")
_DOUBTFUL_ID = re.compile(r"[1-9]\d{0,2}(?:[.\s]\d{3})+(?:,0+)?|[1-9]\d{14}0+|nan|NaN|.*~~.*")
"""Some countries write their ids in groups. Excel keeps 15 digits, and pandas writes nan for no value."""
_DOUBTFUL_NAME = re.compile(r"TRUE|FALSE|WAHR|FALSCH|VRAI|FAUX|VERDADERO|FALSO|[-=]?\d.*|.*~~.*")
"""Struck words of a workbook are between ~~."""


def repaired_id(cell: str) -> str:
    """410231 for a student number or a user name such as 410231.0, 410,231, 4.10231E+05 or ="410231"."""
    if found := _AS_TEXT.fullmatch(cell) or _WHOLE.fullmatch(cell):
        return re.sub("[,'’]", "", found[1] or found[2])
    power = _SCIENTIFIC.fullmatch(cell)
    has_all_digits = power and power[2] and len(power[2]) == int(power[3])
    return power[1] + power[2] if power and has_all_digits else cell


def why_lost(cell: str, row: Row) -> str:
    """The reason if the cell no longer has its value; otherwise empty."""
    if _ERROR.fullmatch(cell) or cell in row.uncalculated:
        return _("a spreadsheet has left {value} in place of the value", value=phrases.shorten(cell))
    if _SCIENTIFIC.fullmatch(repaired_id(cell)):
        return _(
            "a spreadsheet has rounded {value}; format the column as text and export it again",
            value=phrases.shorten(cell),
        )
    return ""


def may_be_spoilt(cell: str, row: Row, meaning: str = "") -> bool:
    """`meaning`: that of the cell's column, in a table of people."""
    is_odd_id = meaning in {"username", "sourced_id"} and _DOUBTFUL_ID.fullmatch(cell)
    is_odd_name = meaning in {"name", "given_name", "family_name"} and _DOUBTFUL_NAME.fullmatch(cell)
    is_changed = is_odd_id or is_odd_name or _DATE.fullmatch(cell) or _has_wrong_encoding(cell)
    return bool(is_changed or why_lost(cell, row))


def _has_wrong_encoding(cell: str) -> bool:
    """Whether letters are lost, or Excel on Windows or a Mac has read UTF-8 in its own encoding."""
    meant = (
        cell.encode(each, "replace").decode(errors="replace") for each in ("cp1252", "latin-1", "mac_roman")
    )
    return bool(_LOST_LETTER.search(cell)) or any(
        "\ufffd" not in each and _LETTER.search(each) for each in meant
    )


def please_check(cell: str) -> str:
    return _("A spreadsheet may have spoilt “{value}”. Please check it.", value=phrases.shorten(cell))
