"""The characters of TeX's fonts for mathematics.

Many PDFs lack their Unicode, so that a norm reads as "kxk" and a prime as "0". The position in the font tells
what the character is.
"""

import re
import unicodedata
from enum import Enum
from functools import cached_property, lru_cache

UNKNOWN = "\ufffd"
BULLETS = frozenset("•▶")
NOT = "\u0338"
ARROW_ABOVE = "\u20d7"
MAPS_TO_BAR = "⊦"
PIECE = "⎪"
"""A part of a tall sign that does not tell which sign it is."""


class Family(Enum):
    """A kind of font. Its value is the pattern of its fonts' names, and the first that matches counts."""

    LETTERS = r"^(?:cmmi|eur[mb]|lmmathitalic)"
    SYMBOLS = r"^(?:cmb?sy|lmmathsymbols|[tp]xsys?$)"
    LARGE_SIGNS = r"^(?:cmex|lmmathextension|[tp]xexs?$)"
    BLACKBOARD = r"^(?:msbm|dsrom|bbm|bbold|[tp]xsyb)"
    EULER_SIGNS = r"^euex"
    MATHABX = r"^tex-matha"
    UNREADABLE = r"^(?:tex-math[bx]|xy(?:dash|[a-z]tip|line|cm|circ|bsql)|line\d)"
    OTHER_SIGNS = r"^(?:msam|lasy|stmary|wasy|esint|mnsymbol)|(?:^mt2?|^[tp]x|math-?)(?:sy|ex)"
    OTHER_LETTERS = r"math|^(?:eu[fs][mb]|rsfs|r?mt2?mi|[rn]?(?:ew)?[tp]xb?mi|standardsym)"
    TEX_TEXT = r"^(?:cm[a-z]+\d|lm(?:roman|sans)|sf[a-z]{2}\d{4})"
    BITMAP = r"^$"
    TEXT = r""

    @cached_property
    def is_mathematical(self) -> bool:
        return self not in {Family.TEX_TEXT, Family.BITMAP, Family.TEXT}


_CAPITALS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
_GREEK_CAPITALS = "ΓΔΘΛΞΠΣΥΦΨΩ"
_ENCODINGS = {
    Family.LETTERS: (
        f"{_GREEK_CAPITALS}αβγδϵζηθικλμνξπρστυϕχψωεϑϖϱςφ↼↽⇀⇁{UNKNOWN * 2}▷◁0123456789.,</>⋆"
        f"∂{_CAPITALS}♭♮♯⌣⌢ℓ{_CAPITALS.lower()}ıȷ℘{ARROW_ABOVE}⁀"
    ),
    Family.SYMBOLS: (
        f"−·×∗÷⋄±∓⊕⊖⊗⊘⊙◯◦•≍≡⊆⊇≤≥⪯⪰∼≈⊂⊃≪≫≺≻←→↑↓↔↗↘≃⇐⇒⇑⇓⇔↖↙∝′∞∈∋△▽{NOT}{MAPS_TO_BAR}∀∃¬∅ℜℑ⊤⊥"
        f"ℵ{_CAPITALS}∪∩⊎∧∨⊢⊣⌊⌋⌈⌉{{}}⟨⟩|‖↕⇕\\≀√⨿∇∫⊔⊓⊑⊒§†‡¶♣♢♡♠"
    ),
    Family.LARGE_SIGNS: (
        "()[]⌊⌋⌈⌉{}⟨⟩|‖/\\()()[]⌊⌋⌈⌉{}⟨⟩/\\()[]⌊⌋⌈⌉{}⟨⟩/\\/\\"
        f"⎛⎞⎡⎤⎣⎦{PIECE * 2}⎧⎫⎩⎭{PIECE * 4}⎝⎠{PIECE * 2}⟨⟩⨆⨆∮∮⨀⨀⨁⨁⨂⨂∑∏∫⋃⋂⨄⋀⋁∑∏∫⋃⋂⨄⋀⋁"
        f"∐∐ˆˆˆ˜˜˜[]⌊⌋⌈⌉{{}}√√√√⎷{PIECE * 3}↑↓⏟⏟⏟⏟⇑⇓"
    ),
}
"""The characters of each family, by their position. LaTeX calls these encodings OML, OMS and OMX."""
_SYNONYMS = str.maketrans(
    "ǫµ\u2126∆∥∣∘∙⋅\u2329\u232a\u3008\u3009≼≽⊲⊳∖\u0302\u0303"
    "\uf8eb\uf8ed\uf8ee\uf8f0\uf8f1\uf8f3\uf8f6\uf8f8\uf8f9\uf8fb\uf8fc\uf8fe"
    "\uf8ec\uf8ef\uf8f2\uf8f4\uf8f7\uf8fa\uf8fd⎜⎟⎢⎥⎨⎬",
    "ϵμΩΔ‖|◦•·⟨⟩⟨⟩⪯⪰◁▷\\ˆ˜⎛⎝⎡⎣⎧⎩⎞⎠⎤⎦⎫⎭" + PIECE * 13,
)
"""What programs make of the names that TeX's fonts give their characters."""
_EULER_SIGNS = dict(zip("\x08\tPQRXYZ", "{}∑∏∫∑∏∫", strict=True))
"""The most common signs of the Euler font, by position."""
_MATHABX = dict(zip("pqrstu“`´}{|ďěăąPÑˆ8", "()[]{}=+−‖/|≤≥<>∈→×∞", strict=True))
"""The most common signs of the package mathabx, whose fonts name them like letters."""
_KEEPS_POSITIONS = re.compile(r"^$|tex\b|dvi|ghostscript|distiller", re.IGNORECASE)


@lru_cache(maxsize=256)
def family_of(font_name: str) -> Family:
    return next(family for family in Family if re.search(family.value, font_name, re.IGNORECASE))


def keeps_positions(producer: str) -> bool:
    """Whether the program keeps the positions of characters. A viewer that saves the file numbers them
    anew."""
    return _KEEPS_POSITIONS.search(producer) is not None


def decoded(character: str, family: Family, *, is_unicode: bool, has_position: bool) -> str:
    """The character that is meant in a font for mathematics. UNKNOWN if the font cannot have it, and its
    position is not known either."""
    if encoding := _ENCODINGS.get(family):
        named = unicodedata.normalize("NFKC", character) if ord(character) > 0xFFFF else character
        if is_unicode and (named := named.translate(_SYNONYMS)) in encoding:
            return named
        return encoding[ord(character)] if has_position and character.isascii() else UNKNOWN
    if family is Family.EULER_SIGNS and has_position and character in _EULER_SIGNS:
        return _EULER_SIGNS[character]
    if family in {Family.MATHABX, Family.UNREADABLE}:
        return _MATHABX.get(character, UNKNOWN) if is_unicode and family is Family.MATHABX else UNKNOWN
    return _checked(character, family) if is_unicode else UNKNOWN


def _checked(character: str, family: Family) -> str:
    """UNKNOWN for a character that makes no sense in such a font."""
    character = character.translate(_SYNONYMS)
    is_letter = character.isalnum()
    if not character.isprintable() or (family in {Family.OTHER_SIGNS, Family.EULER_SIGNS} and is_letter):
        return UNKNOWN
    if family is Family.BLACKBOARD and character.isascii():
        return character if character in f"{_CAPITALS}1k" else UNKNOWN
    return character
