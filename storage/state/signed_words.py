"""Tells C, C++ and C# apart. The indexes have only letters and digits, so their matches are checked."""

import re
from dataclasses import dataclass
from typing import Final

from documents.language.stop_words import STOP_WORDS

_SIGN: Final = r"\+\+|[#♯](?![^\W_])"
"""The # of "issue#12" is none."""
_WORD: Final = re.compile(rf"(?<![^\W_])([A-Za-z]++)({_SIGN}|(?![^\W_]))")
_WORDS_MAX: Final = 32


@dataclass(frozen=True, slots=True)
class SignedWords:
    """The words of a search whose sign matters: those that have one, and single letters."""

    signs: dict[str, set[str]]
    """The typed signs of each word in lower case. An empty sign stands for the word alone."""

    @classmethod
    def of(cls, typed: str) -> SignedWords:
        signs: dict[str, set[str]] = {}
        for word, sign in _signed(typed):
            if (sign or len(word) == 1) and len(signs) < _WORDS_MAX:
                signs.setdefault(word, set()).add(sign)
        return cls({word: own for word, own in signs.items() if any(own) or word not in STOP_WORDS})

    def __bool__(self) -> bool:
        return bool(self.signs)

    def has_sign(self, word: str) -> bool:
        return any(self.signs.get(word.lower(), ()))

    def are_in(self, text: str) -> bool:
        """For a text that the index has matched. A letter alone fails only if it always has a sign there."""
        for word, wanted in self.signs.items():
            found = {sign for _, sign in _signed(text, word)}
            if not wanted <= (found or {""}):
                return False
        return True

    def end_of(self, text: str, start: int, end: int) -> int | None:
        """The end of a matching word with its sign. None if it has another sign than the search."""
        wanted, found = self.signs.get(text[start:end].lower()), _WORD.match(text, start)
        if not (wanted and found):
            return end
        return found.end() if found[2].replace("♯", "#") in wanted else None


def _signed(text: str, word: str = "") -> list[tuple[str, str]]:
    """The words with their signs; only this `word`, if one is given."""
    pattern = _WORD if not word else re.compile(_WORD.pattern.replace("[A-Za-z]++", f"(?i:{word})"))
    return [(each.lower(), sign.replace("♯", "#")) for each, sign in pattern.findall(text)]
