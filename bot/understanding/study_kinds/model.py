"""Reads the kind of a message, and the words that name its subject."""

import re
from functools import cache, cached_property
from pathlib import Path

import numpy as np
from tokenizers import Tokenizer

from bot.content.study.items import mentions_work
from bot.core.declarations.understanding import StudyKind, StudyReading
from bot.understanding.distress.model import as_read, load_distress_model
from bot.understanding.distress.wording import features
from bot.understanding.encoder import Encoder, softmax
from documents.language.code_in_prose import read_code_in_prose
from documents.language.languages import ENGLISH, GERMAN, language_of
from documents.language.typed_text import HANDS_IN, has_code

FILE = Path(__file__).with_name("model.npz")
KINDS = list(StudyKind)
PLAIN = [KINDS.index(StudyKind.QUESTION), KINDS.index(StudyKind.OTHER)]
HANDING_IN = [KINDS.index(StudyKind.TROUBLE), KINDS.index(StudyKind.HANDING_IN)]
ROWS = 2**15
CHARACTERS_MAX = 400
"""A longer message explains itself. Only trouble with handing in is looked for at its beginning."""
PLAIN_WORDING = 0.95
"""If the words alone make a plain message this likely, the encoder is not run."""
SUBJECT_ODDS_MIN = -1.2
"""The subject reaches from the first to the last word with these log odds. A lost word harms more than one
too many."""
ENCODER_SHARE = 0.6
PROBABILITY_MIN = 0.55
"""A message of a less likely kind is a plain one."""
SHORT_WORDS, SHORT_PROBABILITY_MIN = 6, 0.78
"""Most short messages are follow-up questions, which resemble many kinds."""
HANDING_IN_MIN = 0.45
"""Missed trouble with handing in can cost a deadline."""

_TEST_RESULT = re.compile(r"\btests? (?:\d|case|fail)|\bfail\w* (?:\w+ ){0,2}tests?\b", re.IGNORECASE)
"""Work that fails a test has arrived."""


def _reports_failing_code(message: str) -> bool:
    """The model confuses a program that fails with an upload that fails."""
    code = None if HANDS_IN.search(message) else read_code_in_prose(message)
    return bool(_TEST_RESULT.search(message) or (code and code.needs_program))


def pieces_of(tokenizer: Tokenizer, text: str) -> tuple[list[int], list[int]]:
    """Returns the ids of the word pieces, and the position of each word's first piece. A word that was cut
    off has that of the last piece."""
    words = text.split()
    encoded = tokenizer.encode(words, is_pretokenized=True)
    first = {word: at for at, word in reversed(list(enumerate(encoded.word_ids)))}
    return encoded.ids, [first.get(word, len(encoded.ids) - 2) for word in range(len(words))]


class KindModel:
    def __init__(self) -> None:
        with np.load(FILE) as stored:
            self.digest: str = stored["digest"].tobytes().decode()
            """The hashes of the examples that this model and its encoder were trained on."""
            self._weights = {name: stored[name].astype(np.float32) for name in stored if name != "digest"}

    def read(self, message: str) -> StudyReading:
        """Pasted code, and other languages than English and German, are plain questions."""
        if message.strip() and language_of(message) in {ENGLISH, GERMAN, None}:
            reading = self._read(message)
            is_prose = len(message) <= CHARACTERS_MAX and not ("\n" in message and has_code(message))
            if not _reports_failing_code(message) if reading.kind is StudyKind.TROUBLE else is_prose:
                return reading
        return StudyReading(StudyKind.QUESTION, 0.0, message)

    def _read(self, message: str) -> StudyReading:
        text, subject = as_read(message[:CHARACTERS_MAX]), message
        rows, values = features(text)
        scores = values @ self._weights["wording"][rows % ROWS]
        if softmax(scores)[PLAIN].sum() < PLAIN_WORDING:
            ids, starts = pieces_of(self._encoder.tokenizer, text)
            outputs = self._encoder.outputs_of_pieces(ids)
            scores = ENCODER_SHARE * outputs[:, :-1].mean(0) + (1 - ENCODER_SHARE) * scores
            named = np.flatnonzero(outputs[starts, -1] > SUBJECT_ODDS_MIN)
            subject = " ".join(message.split()[named[0] : named[-1] + 1]).strip(",.?! ") if len(named) else ""
        shares = softmax(scores)
        best = int(shares.argmax())
        # These two get much the same reply, so doubt between them does not count.
        handing_in = float(shares[HANDING_IN].sum())
        probability = handing_in if best in HANDING_IN else float(shares[best])
        names_its_work = KINDS[best] is StudyKind.TASK and mentions_work(message)
        may_follow_up = len(text.split()) <= SHORT_WORDS and not names_its_work
        least = SHORT_PROBABILITY_MIN if may_follow_up else PROBABILITY_MIN
        if probability < (HANDING_IN_MIN if best in HANDING_IN else least):
            outlined = subject if KINDS[best] is StudyKind.OUTLINE else ""
            return StudyReading(StudyKind.QUESTION, 0.0, message, handing_in, outlined)
        return StudyReading(KINDS[best], probability, subject, handing_in)

    @cached_property
    def _encoder(self) -> Encoder:
        return load_distress_model().encoder.updated(self._weights)


@cache
def load_kind_model() -> KindModel:
    return KindModel()
