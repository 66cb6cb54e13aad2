"""Divides "Ada 17, Ben 20" into a clause for each target that has values of its own."""

from collections import Counter
from collections.abc import Mapping, Sequence
from itertools import groupby, pairwise

from bot.core.declarations.meanings import Meaning, Sort
from bot.understanding.tags import Span
from bot.understanding.values.readers import TARGETS


def clauses(spans: Sequence[Span], meanings: Mapping[str, Meaning]) -> list[list[Span]]:
    """What is said once counts for all clauses, except a text within one."""

    def is_target(span: Span) -> bool:
        meaning = meanings[span.arg]
        if meaning.sort is Sort.PEOPLE:
            return not (meaning.separator or span.part)
        return meaning.sort in TARGETS or (span.arg in new_items and not span.part)

    def key(span: Span) -> str:
        is_apart = meanings[span.arg].sort in TARGETS or span.part == "direction"
        return span.slot if is_apart else span.arg

    # A command without a target makes something new, which a title or a username names.
    has_target = any(meanings[span.arg].sort in TARGETS for span in spans)
    new_items = (
        [] if has_target else [name for name, each in meanings.items() if each.sort in {Sort.TEXT, Sort.WORD}]
    )
    counts = Counter(map(key, spans))
    runs = [list(run) for _key, run in groupby((span for span in spans if counts[key(span)] > 1), key)]
    groups: list[list[Span]] = []
    for run in runs:
        if not groups or key(run[0]) in map(key, groups[-1]):
            groups.append([])
        groups[-1] += run
    if len(runs) == 2 and len(runs[0]) == len(runs[1]):  # "Ada and Ben get 17 and 20"
        sorts = {meanings[span.arg].sort for span in groups[0] if not span.part}
        if sorts & {Sort.NUMBER, Sort.MARKS, Sort.WORD, Sort.GRADE, Sort.SCORE} and not any(
            span.part for span in groups[0] if not is_target(span)
        ):
            groups = [list(pair) for pair in zip(*runs, strict=True)]
    if len(groups) < 2 or not all(any(map(is_target, group)) for group in groups):
        return [list(spans)]
    starts = [group[0].start for group in groups]
    for span in (span for span in spans if counts[key(span)] == 1):
        own = sum(start < span.start for start in starts)
        is_local = meanings[span.arg].sort is Sort.TEXT or (own < len(groups) and not is_target(span))
        for group in [groups[own - 1]] if own and is_local else groups:
            group.append(span)
    for before, group in pairwise(groups):
        said = set(map(key, group))
        group.extend(span for span in before if is_target(span) and key(span) not in said)
    return [sorted(group, key=lambda span: span.start) for group in groups]
