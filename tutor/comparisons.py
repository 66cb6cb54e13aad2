"""Selects the quotes for a comparison: a paragraph about both things, or else what each of them is."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from tutor.backends.base import Relevance
from tutor.decision import is_sure, quoting, related_in
from tutor.drafting import Finder
from tutor.keywords import terms
from tutor.ranking import Highlight, Ranking
from tutor.selection import Selection, joined, spans_of
from tutor.types import Passage
from tutor.wording import Query


def select_comparison(
    query: Query,
    names: Sequence[str],
    passages: Sequence[Passage],
    ranking: Ranking,
    finder: Finder | None,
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
            # Neither sentence answers alone, so they are judged as one, with their paragraph's log odds.
            spans = joined(passages, marks)
            text = " ".join(passages[span.passage].text[span.start : span.end] for span in spans)
            both = Highlight(
                highlight.passage, replace(highlight.unit, text=text, lead=None), Relevance(each.odds)
            )
            quoted = quoting(passages, ranking, [(each, highlight)])
            return replace(quoted, spans=spans, is_sure=is_sure(query, passages, each, both, finder))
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
