"""Words in any script, also in those without spaces. The ranges are fixed, so the results do not depend on
the version of Unicode, and apply may use them. Stored passages and their index follow from UNSPACED and
UNSPACED_WORD, so a change of these needs a new version of the rules and a migration."""

import re

_CHINESE = "\u3005-\u3007\u3400-\u4dbf\u4e00-\u9fff\uf900-\ufaff\U00020000-\U000323af"
_KANA = "\u3041-\u30fa\u30fc-\u30ff\uff66-\uff9f"
_SOUTHEAST_ASIAN = "\u0e01-\u0edf\u1000-\u103f\u1780-\u17d3"
"""Thai, Lao, Burmese and Khmer."""
_UNSPACED = _CHINESE + _KANA + _SOUTHEAST_ASIAN
_PUNCTUATION = "“”\u3001-\u3003\u3008-\u3011\uff01-\uff0f\uff1a-\uff1f"

UNSPACED = re.compile(f"[{_UNSPACED}]+")
"""A run of letters of the scripts that have no spaces between words."""
UNSPACED_WORD = re.compile(
    rf"(?:[{_CHINESE}]{{1,2}}[{_KANA}]{{0,2}}|[{_KANA}]{{1,4}}|[{_SOUTHEAST_ASIAN}]{{1,5}})[{_PUNCTUATION}]*"
)
"""As many letters of such a script as an average word has."""
_WORD = re.compile(rf"{UNSPACED_WORD.pattern}|[^\s{_UNSPACED}]+")
_WITHOUT_GAP = re.compile(f"[{_UNSPACED}\u2e80-\u30ff\uff00-\uffef]{{2}}")


def word_count(text: str) -> int:
    """In a script without spaces, as many letters count as one word as an average word has."""
    return len(text.split() if text.isascii() else _WORD.findall(text))


def gap_between(above: str, below: str) -> str:
    """Returns what replaces the break between two lines. In a script without spaces, it may be in a word."""
    return "" if _WITHOUT_GAP.match(above[-1:] + below[:1]) else " "


def letter_pairs(run: str) -> list[str]:
    """Returns the overlapping pairs of a run of UNSPACED, by which its words match without a dictionary."""
    return [run[at : at + 2] for at in range(max(1, len(run) - 1))]
