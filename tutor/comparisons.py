"""Selects the quotes for a comparison: a paragraph about both things, or else what each of them is."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from tutor.decision import SURE_ODDS_MIN, quoting, related_in
from tutor.keywords import terms
from tutor.ranking import Ranking
from tutor.selection import Selection, joined, spans_of
from tutor.types import Passage
from tutor.wording import Query


def select_comparison(
    query: Query,
    names: Sequence[str],
    passages: Sequence[Passage],
    ranking: Ranking,
    define: Callable[[str], Selection],
) -> Selection:
    """`define` answers the question what a name means. The reply is sure only if it has both sides."""
    one, other = (set(terms(each)) for each in names)
    sides = one - other or one, other - one or other
    related = related_in(query, ranking)
    for each, highlight in related:
        marks = highlight.spans
        for side in sides:
            if not side <= set(terms(highlight.unit.in_context)):
                naming = (placed for placed in each.paragraph.units if side <= set(terms(placed[1].alone)))
                if (first := next(naming, None)) is None:
                    break
                marks += spans_of(first[0], [first[1]])
        else:
            both = quoting(passages, ranking, [(each, highlight)])
            return replace(both, spans=joined(passages, marks), is_sure=each.odds >= SURE_ODDS_MIN)
    definitions = [found for name in names if (found := define(name)).is_sure]
    if len(definitions) < len(names):
        return quoting(passages, ranking, related) if related or not definitions else _unsure(definitions[0])
    return Selection(
        joined(passages, [span for each in definitions for span in each.spans]),
        min(each.confidence for each in definitions),
        around=tuple(span for each in definitions for span in each.around),
    )


def _unsure(selection: Selection) -> Selection:
    return replace(selection, is_sure=False)
