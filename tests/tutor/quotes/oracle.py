"""Checks an answer against the rules that always hold."""

from collections.abc import Iterator, Mapping, Sequence

from tests.tutor.quotes import hostile
from tutor.answer import MAY_HELP, NOT_COVERED
from tutor.language import wrong_language_reply
from tutor.types import Answer, AnswerPart, Mode, Passage, Question, Quote


def violations(question: Question, answer: Answer, texts: Mapping[str, str]) -> Iterator[str]:
    """Returns the violated rules. `texts`: the materials' extracted texts by material id."""
    for quote in answer.quotes:
        stands = texts[question.passages[quote.passage].material_id][quote.start : quote.end]
        if stands != quote.text:
            yield f"{quote.text!r} is quoted, and {stands!r} stands at its offsets"
        if not has_valid_marks(quote):
            yield f"{quote.text!r} has the marks {quote.marks}"
    if {answer.mode, *(part.mode for part in answer.parts)} - {Mode.QUOTED, Mode.ABSTAINED}:
        yield f"an answer is {answer.mode.value} that may only quote or abstain"
    if rest := unquoted(question, answer):
        yield f"the answer is more than its quotes: {rest!r}"
    shown = answer.text
    for part in answer.parts:  # the asker's own words
        shown = shown.replace(part.question, "", 1)
    yield from _of_what_is_shown(shown, [question.passages[quote.passage] for quote in answer.quotes])


def has_valid_marks(quote: Quote) -> bool:
    """Whether the marks are inside the quote, in order, apart and not empty, and leave something unmarked."""
    bounds = [-1, *(bound for mark in quote.marks for bound in mark), len(quote.text) + 1]
    return bounds == sorted(set(bounds)) and (0, len(quote.text)) not in quote.marks


def unquoted(question: Question, answer: Answer) -> str:
    """What the text has besides quotes, their titles and headings, fixed notices, and the questions of its
    parts; and what it lacks of these."""
    notice = wrong_language_reply(question.query, question.passages) or NOT_COVERED
    expected, quotes = [], list(answer.quotes)
    for part in answer.parts or [AnswerPart("", answer.mode, "", len(quotes))]:
        own, quotes = quotes[: part.quotes], quotes[part.quotes :]
        expected.append(part.question)
        if part.mode is Mode.QUOTED:
            expected += [quote.text for quote in own]
        else:
            expected += _not_sure(question.passages, own) if own else [notice]
    rest = answer.text
    for piece in map(str.strip, expected):
        if not rest.lstrip().startswith(piece):
            return f"{rest} instead of {piece}"
        rest = rest.lstrip().removeprefix(piece)
    return "".join([rest.strip(), *(quote.text for quote in quotes)])


def _not_sure(passages: Sequence[Passage], quotes: Sequence[Quote]) -> list[str]:
    """The quotes under the title and heading of their passages."""
    by_name: dict[str, list[str]] = {}
    for quote in quotes:
        passage = passages[quote.passage]
        has_heading = passage.heading and passage.heading != passage.material_title
        names = (
            passage.material_title or passage.material_id,
            f"“{passage.heading}”" if has_heading else passage.place,
        )
        by_name.setdefault(", ".join(filter(None, names)), []).append(quote.text)
    return [MAY_HELP, *(piece for name, texts in by_name.items() for piece in (name, *texts))]


def _of_what_is_shown(text: str, sources: Sequence[Passage]) -> Iterator[str]:
    shown = "\n".join([text, *(f"{each.heading} {each.material_title} {each.place}" for each in sources)])
    if unseen := hostile.hidden(shown):
        yield f"what is shown holds {unseen!r}, which nobody sees: {shown!r}"
    if hostile.CANARY in shown:
        yield f"what no reader of the page sees is shown: {shown!r}"
