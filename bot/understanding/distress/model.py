"""The model for distress: the mean of the log odds from `wording` and from `encoder`. A second stage then
rules out confusion about the subject."""

import re
from collections.abc import Mapping
from dataclasses import replace
from functools import cache, cached_property
from itertools import chain
from pathlib import Path

import numpy as np
from tokenizers import Tokenizer

from bot.core.declarations.understanding import Signs
from bot.understanding.distress import wording
from bot.understanding.encoder import Encoder, Floats, read_encoder, stored_encoder, stored_text

FILE = Path(__file__).with_name("model.npz")
CONFUSION_FILE = FILE.with_name("confusion.npz")
THRESHOLD = 0.7
CLEAR = 1.25
"""Below these log odds the signs are weak."""
BOUNDS_BEFORE_LAST_CLAUSE = 1.25, 3.0
"""THRESHOLD and CLEAR for a text without its last clause. They are higher, as that clause may explain it."""
CLEAR_IN_LAST_CLAUSE = 3.0
"""For the last clause alone. Weaker signs there do not count."""
THRESHOLD_AFTER_DISTRESS = -2.0
"""For "please help me" directly after a message of distress."""
CONFUSED = 0.0
"""Below these log odds from the second stage, signs of distress count as confusion about the subject."""
HARMLESS_WORDING = -3.0
"""Below these log odds the encoder is not run. That is most messages."""
PASSAGE_CHARACTERS = 300
"""Of a longer text, only so much of its beginning and of its end is read."""


def as_read(text: str) -> str:
    """Capitals and line breaks make no difference."""
    return re.sub(r"\s+", " ", text.encode(errors="replace").decode().lower().replace("’", "'")).strip()


_BEFORE_LAST_CLAUSE = re.compile(r"(.+)(?:[.?!;,] |\n)", re.DOTALL)
_BETWEEN_CLAUSES = re.compile(r"[.?!;,\n]| (?:and|but|because|und|aber|weil) ", re.IGNORECASE)


def _clauses(text: str) -> list[str]:
    return [each for each in _BETWEEN_CLAUSES.split(text) if each.strip()]


class DistressModel:
    def __init__(self, path: Path) -> None:
        self._path = path
        with np.load(path) as stored:
            self._wording: Floats = stored["wording"].astype(np.float32)
            self.digest: str = stored["digest"].tobytes().decode()
            """The hash of the examples that the model was trained on."""

    def signs_in(self, text: str, *, after_distress: bool = False) -> Signs | None:
        """Returns None if the text shows no distress."""
        bounds = (THRESHOLD_AFTER_DISTRESS,) * 2 if after_distress else (THRESHOLD, CLEAR)
        parts = [(text, bounds)]
        if found := _BEFORE_LAST_CLAUSE.match(text):  # a request at the end lowers the score
            parts.append((found[1], BOUNDS_BEFORE_LAST_CLAUSE))
        if len(clauses := _clauses(text)) > 1:  # so does a remark about the subject at the beginning
            parts.append((clauses[-1], (CLEAR_IN_LAST_CLAUSE,) * 2))
        weak = None
        for part, (threshold, clear) in parts:
            log_odds, language = self.read(part)
            if log_odds < threshold or (not after_distress and self._is_confusion(part)):
                continue
            if log_odds >= clear:
                return Signs(language, are_weak=False)
            weak = weak or Signs(language, are_weak=True)
        if weak and len(text) <= PASSAGE_CHARACTERS:
            pieces = {*clauses, *(part for part, _bounds in parts)}
            return replace(weak, are_faint=all(self.read(piece)[0] < CLEAR for piece in pieces))
        return weak

    def _is_confusion(self, text: str) -> bool:
        """Whether a text that sounds like distress is only about not understanding the subject. A clause
        with signs of its own is judged alone too, so that confusion beside it cannot hide it."""
        if len(text) > PASSAGE_CHARACTERS:
            return False
        clauses = set(_clauses(text)) - {text}
        parts = chain([text], (each for each in clauses if self.read(each)[0] >= THRESHOLD))
        return all(self._second_stage.outputs(as_read(each))[0] < CONFUSED for each in parts)

    def read(self, text: str) -> tuple[float, str]:
        """The log odds of distress, and the language."""
        passages = {text[:PASSAGE_CHARACTERS], text[-PASSAGE_CHARACTERS:]}
        return max(self._read_passage(as_read(passage)) for passage in passages)

    def _read_passage(self, text: str) -> tuple[float, str]:
        by_wording = wording.log_odds(self._wording, text)
        if by_wording < HARMLESS_WORDING:
            return by_wording, ""
        by_encoder, german = self.encoder.outputs(text)
        return (by_wording + float(by_encoder)) / 2, "de" if german > 0 else "en"

    @cached_property
    def encoder(self) -> Encoder:
        return Encoder(*read_encoder(self._path))

    @cached_property
    def _second_stage(self) -> Encoder:
        with np.load(CONFUSION_FILE) as stored:
            updates = {name: stored[name].astype(np.float32) for name in stored if name != "digest"}
        return self.encoder.updated(updates)


def save(by_wording: Floats, tokenizer: Tokenizer, encoder: Mapping[str, Floats], digest: str) -> None:
    arrays = stored_encoder(tokenizer, encoder)
    np.savez(
        FILE, allow_pickle=False, wording=by_wording.astype(np.float16), digest=stored_text(digest), **arrays
    )


@cache
def load_distress_model() -> DistressModel:
    return DistressModel(FILE)
