"""Finds a count that the tagger has overlooked, so that the command does not save its default."""

import re
from collections.abc import Sequence
from itertools import pairwise

from bot.core.declarations.meanings import Sort
from bot.understanding.tags import Span
from bot.understanding.unused import WORDS_MAX
from bot.understanding.values.number_words import in_figures
from bot.understanding.values.probes import Probe
from bot.understanding.values.readers import meaning_of
from bot.understanding.wording import frequent_words, is_order_of, words_before_arg
from documents.language.words import NEGATIONS, split

LABEL_WORDS_MAX = 2
_CLAUSE_END = re.compile(r"[,;!?\n]|\.(?: |$)")


def named_counts(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """A number is for the argument whose label is its noun: "with one absence" for "Absences allowed"."""
    said, free = {span.arg for span in spans}, probe.source.free_text(spans)
    found = []
    for arg in probe.command.args:
        if not (arg.is_word and arg.label) or arg.name in said or meaning_of(arg).sort is not Sort.NUMBER:
            continue
        label = {word.text for word in split(str(arg.label))}
        counts = [
            Span(arg.name, count.start, count.end)
            for count, noun in pairwise(split(free)[:WORDS_MAX])
            if label & {noun.text, f"{noun.text}s"} and in_figures(count.text).isdecimal()
        ]
        if len(label) <= LABEL_WORDS_MAX and len(counts) == 1 and _is_ordered(probe, free, counts[0]):
            found += counts
    return found


def _is_ordered(probe: Probe, free: str, count: Span) -> bool:
    """Whether the words before the number and after its noun are those of the examples. "Ada has 3 absences"
    and "one attempt was lost" are statements."""
    before = [word.text for word in split(_CLAUSE_END.split(free[: count.start])[-1])]
    after = [word.text for word in split(_CLAUSE_END.split(free[count.end :])[0])]
    said = " ".join(word for word in after[1:] if word not in frequent_words())
    if NEGATIONS.intersection(before + after) or not is_order_of(probe.command.name, said):
        return False
    return not before or before[-1] in words_before_arg(probe.command.name, count.tag)
