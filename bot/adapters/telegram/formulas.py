"""Writes LaTeX in ordinary characters, because Telegram typesets none."""

import re
from dataclasses import replace

from bot.core.messages import Poll, Reply
from bot.core.richtext import Span, Style, Text, with_formulas
from documents.formulas.latex import formula_as_text
from documents.formulas.typed import typed_formulas

_SMALL = {
    "^": dict(zip("0123456789+-−=in", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼ⁱⁿ", strict=True)),
    "_": dict(zip("0123456789+-−=ijkn", "₀₁₂₃₄₅₆₇₈₉₊₋₋₌ᵢⱼₖₙ", strict=True)),
}
_LATEX = re.compile(r"[\\{]")
_INDEX = re.compile(r"([\^_])(?:(\d++(?![.,]\d)|[a-z](?![^\W_]))|\(([^()^_]+)\))")


def with_readable_formulas(reply: Reply) -> Reply:
    return replace(
        reply,
        text=readable(reply.text),
        brief=reply.brief and readable(reply.brief),
        poll=reply.poll and _readable_poll(reply.poll),
    )


def readable(text: Text) -> Text:
    """Converts formulas, also those in quotes."""
    typed = typed_formulas(text.plain) if any(map(_is_typed_formula, text.spans)) else []
    spans, end = [], 0
    for span in text.spans:
        start, end = end, end + len(span.text)
        # Only what stands around it tells "${a}/${b}" from a formula.
        is_code = _is_typed_formula(span) and (start, end) not in typed
        spans.append(span if is_code else _readable_span(span))
    return Text(tuple(spans))


def _is_typed_formula(span: Span) -> bool:
    return span.style is Style.FORMULA and span.text == span.detail


def _readable_poll(poll: Poll) -> Poll:
    def line(words: str) -> str:
        return readable(with_formulas(words)).plain

    return replace(
        poll,
        description=readable(poll.description),
        question=line(poll.question),
        options=tuple(map(line, poll.options)),
        explanation=line(poll.explanation),
    )


def _readable_span(span: Span) -> Span:
    if span.style is Style.FORMULA:
        return replace(span, text=_converted(span.detail) or span.text)
    typed = typed_formulas(span.text) if span.style is Style.QUOTE else []
    # What somebody has written stays as it is, unless one has to know LaTeX to read it.
    if any(_LATEX.search(span.text, start, end) for start, end in typed):
        for start, end in reversed(typed):
            if formula := _converted(span.text[start:end]):
                span = _replaced(span, start, end, formula)
    return span


def _converted(latex: str) -> str:
    """Empty if the formula has no exact form in ordinary characters."""
    text = formula_as_text(latex.strip("$"))
    if "\\" in text:
        return ""
    # An escaped underscore belongs to a name, and now looks like an index.
    return text if r"\_" in latex else _INDEX.sub(_small_index, text)


def _small_index(found: re.Match[str]) -> str:
    small, index = _SMALL[found[1]], (found[2] or found[3]).replace(" ", "")
    return "".join(small[each] for each in index) if small.keys() >= set(index) else found[0]


def _replaced(span: Span, start: int, end: int, words: str) -> Span:
    """A highlight that ends within the replaced part gets all of `words`."""

    def moved(at: int) -> int:
        return at if at <= start else max(at, end) - end + start + len(words)

    marks = ((moved(low), moved(high)) for low, high in span.marks)
    text = span.text[:start] + words + span.text[end:]
    return replace(span, text=text, marks=tuple((low, high) for low, high in marks if low < high))
