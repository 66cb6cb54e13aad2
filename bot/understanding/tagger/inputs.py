"""What the encoder gets: the pieces of a message's words, and some features of each word."""

import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate

import numpy as np
from tokenizers import Tokenizer

from bot.understanding.course_words import CourseWords, Likeness, NameKind
from bot.understanding.encoder import TOKENS_MAX, Floats
from bot.understanding.wording import respelled
from documents.language.words import Word, split

WORD_PIECES_MAX = 5
END_PIECES = 24
"""Of a long message, the encoder reads the beginning and so much of the end."""
RESPELLED_WORDS_MAX = 5
"""In a longer message, the other words make up for a typing mistake."""
_START, _END, _UNKNOWN = 0, 2, 3
_IS_STAFF, _CAPITAL, _CAPITALS, _ATTACHED, _QUOTED, _FIRST_PIECE, _NAMES = range(7)
WORD_FEATURES = _NAMES + len(NameKind) * len(Likeness)
"""After these, each command has a feature, which says that it came before the message."""


@dataclass(frozen=True, slots=True)
class Situation:
    course_words: CourseWords
    is_staff: bool
    last_command: str = ""
    """The command of the open card or question, or else of the last reply."""


@dataclass(frozen=True, slots=True)
class Inputs:
    words: Sequence[Word]
    """Those that are read."""
    first_pieces: list[int]
    ids: list[int]
    features: Floats
    spellings: list[str]
    shapes: list[str]
    """For each word, the kind of name or number that it is, or else the word."""
    situation: Situation


def spelling(text: str, word: Word) -> str:
    """The word as the tokenizer gets it."""
    if not word.text[0].isalpha():
        return word.text[:32].replace("\n", "|").encode(errors="replace").decode()
    return text[word.start : word.end][:32].lower().replace("’", "'")


def is_within_word(words: Sequence[Word], at: int) -> bool:
    """Whether this one goes on with the written word before it. `split` divides a word at each combining
    mark, such as a vowel sign of Devanagari."""
    if not at or words[at - 1].end != words[at].start:
        return False
    before, own = (unicodedata.category(word.text[0])[0] for word in words[at - 1 : at + 1])
    return (before, own) in {("L", "M"), ("M", "M"), ("M", "L")}


def inputs_for(text: str, situation: Situation, tokenizer: Tokenizer, commands: Mapping[str, int]) -> Inputs:
    words, pieces = _read_words(text, tokenizer)
    spellings = [word.text for word in words]
    if len(words) <= RESPELLED_WORDS_MAX:
        for at, matches in enumerate(situation.course_words.matches(words)):
            if not matches and (better := respelled(spellings[at])) != spellings[at]:
                spellings[at], pieces[at] = better, _read_words(better, tokenizer)[1][0]
    ids = [_START, *(piece for of_word in pieces for piece in of_word), _END]
    starts = list(accumulate(map(len, pieces), initial=1))
    features = np.zeros((len(ids), WORD_FEATURES + len(commands)), np.float32)
    features[:, _IS_STAFF] = situation.is_staff
    if situation.last_command in commands:
        features[:, WORD_FEATURES + commands[situation.last_command]] = 1
    is_quoted, shapes = False, []
    for at, (word, matches) in enumerate(zip(words, situation.course_words.matches(words), strict=True)):
        rows, typed = features[starts[at] : starts[at + 1]], text[word.start : word.end]
        is_quoted ^= word.text == '"'
        rows[:, _CAPITAL] = at > 0 and typed[0].isupper()
        rows[:, _CAPITALS] = at > 0 and typed.isupper()
        rows[:, _ATTACHED] = at > 0 and words[at - 1].end == word.start
        rows[:, _QUOTED] = is_quoted
        rows[0, _FIRST_PIECE] = 1
        if typed == "a" and not features[starts[at] - 1, _NAMES + NameKind.SECTION * len(Likeness)]:
            matches.pop(NameKind.SECTION, None)  # the article is no section A, unlike in "lab a"
        for kind, likeness in matches.items():
            first = _NAMES + kind * len(Likeness)
            rows[:, first : first + likeness + 1] = 1
        shapes.append(_shape(spellings[at], matches))
    return Inputs(words, starts[:-1], ids, features, spellings, shapes, situation)


def _shape(word: str, matches: Mapping[NameKind, Likeness]) -> str:
    """A short word such as "the" is in many titles."""
    least = Likeness.WORD if len(word) > 3 else Likeness.PHRASE
    kinds = [kind for kind, likeness in matches.items() if likeness >= least]
    if kinds:
        return min(kinds, key=lambda kind: (-matches[kind], kind is NameKind.WEEK, kind)).name
    return "0" if word[0].isdigit() else word


def _read_words(text: str, tokenizer: Tokenizer) -> tuple[list[Word], list[list[int]]]:
    """The words that fit into the encoder, and the pieces of each."""
    words = split(text)
    del words[TOKENS_MAX:-END_PIECES]
    spelled = [spelling(text, word) for word in words]
    encoded = tokenizer.encode(spelled, is_pretokenized=True, add_special_tokens=False)
    pieces: list[list[int]] = [[] for _word in words]
    space = tokenizer.token_to_id("▁")
    for at, piece in zip(encoded.word_ids, encoded.ids, strict=True):
        if piece != space and at is not None:
            pieces[at].append(piece)
    pieces = [each[:WORD_PIECES_MAX] or [_UNKNOWN] for each in pieces]
    if sum(map(len, pieces)) > TOKENS_MAX - 2:
        head = sum(total <= TOKENS_MAX - 2 - END_PIECES for total in accumulate(map(len, pieces)))
        tail = sum(total <= END_PIECES for total in accumulate(map(len, reversed(pieces))))
        del words[head:-tail], pieces[head:-tail]
    return words, pieces
