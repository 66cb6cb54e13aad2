"""What each source of the search returns."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from documents.language.name_search import Fit, fit, last_words, searched_text
from protos import lms_pb2 as lms
from storage.state.signed_words import SignedWords


class WholeHit(NamedTuple):
    """A hit before its passage is cut out of `text`."""

    hit: lms.SearchHit
    text: str
    offset: int = 0
    """The position of `text` in its document, in characters."""
    length: int = 0
    """The length of the document; 0 if `text` is all of it."""


class Found(NamedTuple):
    """A document with matches. Its texts are read only for the hits of the requested page."""

    read: Callable[[int], WholeHit]
    """Returns the hit for one of `keys`."""
    keys: Sequence[int]
    """The best first, then in reading order."""
    title_fit: Fit = Fit.NONE


class TitleSearch:
    """Compares typed words with many titles."""

    def __init__(self, typed: str, search: str = "") -> None:
        """`search`: the whole search, if `typed` has only its keywords."""
        self._typed, self._last_words = typed, last_words(typed)
        self._signed = SignedWords.of(search or typed)

    def fit(self, title: str) -> Fit:
        searched = searched_text(title)
        for word in self._last_words:
            if word in searched:
                return fit(self._typed, title) if self._signed.are_in(title) else Fit.NONE
        return Fit.NONE
