"""A logistic regression on the words of a message, and on its vector from the encoder for distress."""

from functools import cache
from pathlib import Path

import numpy as np

from bot.core.declarations.understanding import PracticeWish
from bot.understanding.distress.model import as_read, load_distress_model
from bot.understanding.distress.wording import features
from bot.understanding.encoder import Floats, softmax

FILE = Path(__file__).with_name("model.npz")
WISHES = list(PracticeWish)
WORDING_ROWS = 2**13
MEANING_LENGTH = 3.0
"""The length of the encoder's vector. That of the wording is about 1.4."""
CHARACTERS_MAX = 300
DOUBT_MIN, OTHER_MIN = 0.3, 0.93
"""Probabilities of OTHER. The second is high, as a needless hint harms less than leaving the practice."""
FINAL_MIN = 0.6
"""The solution and the end of a round cannot be taken back, so a less likely wish for them gets a hint."""


def inputs_of(message: str) -> Floats:
    text, encoder = as_read(message), load_distress_model().encoder
    meaning = encoder.states_of_pieces(encoder.tokenizer.encode(text).ids).mean(0)
    rows, values = features(text)
    wording = np.bincount(rows % WORDING_ROWS, values, WORDING_ROWS)
    return np.hstack([MEANING_LENGTH * meaning / np.linalg.norm(meaning), wording]).astype(np.float32)


class WishModel:
    def __init__(self) -> None:
        with np.load(FILE) as stored:
            self.digest: str = stored["digest"].tobytes().decode()
            """The hashes of the examples that this model and its encoder were trained on."""
            self._weights = stored["weights"].astype(np.float32)

    def read(self, message: str) -> PracticeWish | None:
        """Returns None in doubt."""
        if len(message) > CHARACTERS_MAX:
            return PracticeWish.OTHER
        shares = dict(zip(WISHES, softmax(inputs_of(message) @ self._weights), strict=True))
        if shares[PracticeWish.OTHER] >= DOUBT_MIN:
            return PracticeWish.OTHER if shares[PracticeWish.OTHER] >= OTHER_MIN else None
        return next((wish for wish in WISHES if shares[wish] >= FINAL_MIN), PracticeWish.HINT)


@cache
def load_wish_model() -> WishModel:
    return WishModel()
