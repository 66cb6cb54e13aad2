"""Finds the part of an assignment's text that a message is about, by their words."""

import math
import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from documents.language.typed_text import HANDS_IN
from documents.language.words import stem
from protos.shared.text_caches import text_cache
from storage.state.search import keywords

EXCERPT_CHARACTERS, REST_CHARACTERS = 1_200, 700
RULE_CHARACTERS, RULES_MAX = 600, 2
STEM_LETTERS = 6
TEXTS_CACHED = 1_024
SCORE_MIN = 1.0
"""The score of a word that only one text has."""
BLOCK_WORDS_MIN = 12
"""A shorter paragraph, such as a formula, belongs to the one before."""

_BORDER = re.compile(r"(?<=\n\n)(?=\S)|(?<=\n)(?=- |\d\d?[a-h]?[.)] )")
_ITEM = re.compile(r"- |\(?(?:\d\d?[a-h]?|[a-h])[.)] ")
_HEADING = re.compile(r"#+.*|[A-Z][\w-]+(?: [\w-]+)?!?|[A-Z]{4}.*:")
_LATE = re.compile(r"\b(?:late|penalt|lose|deduct)|spät", re.IGNORECASE)
_THOUSANDS = re.compile(r"(?<=\d),(?=\d{3}\b)")
_SAYS_HOW = re.compile(
    r"\b(?:files?|pdf|zip|html|document|named|format|via|link|datei)\b|\w\.[a-z]{1,5}\b", re.I
)


@dataclass(frozen=True, slots=True, order=True)
class Match:
    score: float
    words: int
    """How many of the message's words the text has."""
    text: str


@text_cache(TEXTS_CACHED)
def stems_in(text: str) -> frozenset[str]:
    """Small numbers are left out, because they number the tasks."""
    words = keywords(_THOUSANDS.sub("", text))
    return frozenset(stem(each)[:STEM_LETTERS] for each in words if not (each.isdigit() and len(each) == 1))


def shortened(text: str, characters_max: int) -> str:
    text = text.strip()
    return text if len(text) <= characters_max else text[:characters_max].rsplit(" ", 1)[0] + " …"


def matches(asked: frozenset[str], texts: Sequence[str]) -> list[Match]:
    """Scores each text. A word counts more if few texts have it, and if it is in a short first line."""
    shared = [asked & stems_in(each) for each in texts]
    counts = Counter(word for each in shared for word in each)
    found = []
    for text, words in zip(texts, shared, strict=True):
        title = text.partition("\n")[0]
        in_title = (
            stems_in(title)
            if title != text and title[-1:] != "." and len(title.split()) < BLOCK_WORDS_MIN
            else frozenset()
        )
        score = math.fsum((1 + 2 * (each in in_title)) / math.sqrt(counts[each]) for each in words)
        found.append(Match(score, len(words), text))
    return found


def blocks_in(text: str) -> list[str]:
    """Returns the paragraphs and list items, each with what it introduces. Together they are the text."""
    blocks: list[str] = []
    for piece in _BORDER.split(text):
        last = blocks[-1].rstrip() if blocks else ""
        goes_on = piece[:1].islower() or min(len(piece.split()), len(last.split())) < BLOCK_WORDS_MIN
        goes_on &= not _HEADING.fullmatch(piece.strip())
        if (
            last
            and len(last) < EXCERPT_CHARACTERS
            and (last.endswith(":") or (goes_on and not _ITEM.match(piece)))
        ):
            blocks[-1] += piece
        else:
            blocks.append(piece)
    return blocks


def excerpt(asked: frozenset[str], text: str) -> str:
    """Returns a short text whole. Of a longer one, the blocks from the best one up to the next item."""
    if len(text) <= EXCERPT_CHARACTERS:
        return text
    blocks = blocks_in(text)
    found = matches(asked - stems_in(text.partition("\n")[0][:80]), blocks)
    scores = [each.score * (2 * each.words >= len(asked)) for each in found]
    start = scores.index(max(scores)) if max(scores) >= SCORE_MIN else 0
    shown = blocks[start]
    for block in blocks[start + 1 :]:
        if len(shown + block) > EXCERPT_CHARACTERS or (start and _ITEM.match(block)):
            break
        shown += block
    rest = text.partition(shown)[2].strip()
    # The hints of a task often come last.
    has_room = not start and len(rest) <= REST_CHARACTERS
    return shortened(text if has_room else shown, EXCERPT_CHARACTERS + REST_CHARACTERS * has_room)


def closest_block(asked: frozenset[str], text: str) -> str:
    """Empty unless a block has a rare word of the message, or several. One that only asks says less."""
    best = max(
        matches(asked, blocks_in(text)),
        key=lambda each: each.words * each.score / (1 + each.text.rstrip().endswith("?") / 2),
    )
    return shortened(best.text, EXCERPT_CHARACTERS) if best.words * best.score >= SCORE_MIN else ""


def on_handing_in(message: str, text: str) -> list[Match]:
    """Returns the blocks that say how to hand in, the closest to the message first."""
    blocks = [each.strip() for each in blocks_in(text) if HANDS_IN.search(each)]
    blocks = [each for each in blocks if _LATE.search(each) or not _LATE.search(message)]
    found = [
        Match(each.score + 1.5 * bool(_SAYS_HOW.search(each.text)), each.words, _around_rule(each.text))
        for each in matches(stems_in(HANDS_IN.sub("", message)), blocks)
    ]
    best = max((each.score for each in found), default=0.0)
    return sorted((each for each in found if each.score >= 0.7 * best), reverse=True)[:RULES_MAX]


def _around_rule(block: str) -> str:
    rule = HANDS_IN.search(block)
    is_late = rule and rule.start() > RULE_CHARACTERS * 0.8
    start = block.rfind(". ", 0, rule.start()) + 1 if rule and is_late else 0
    return shortened(block[start:].strip(), RULE_CHARACTERS)
