"""Writes the reply for selected quotes: an answer, passages that may help, or that nothing is related."""

from collections.abc import Sequence
from dataclasses import replace

from tutor.conversation import Conversation
from tutor.selection import Selection, Span, joined
from tutor.types import Answer, AnswerPart, Mode, Passage, Policy, Question, Quote, Slot, Study

NOT_COVERED = "I found nothing in the materials about this."
NOTHING_MORE = "I found nothing more on this in the course than what I have shown."
"""The reply to a later turn, if an earlier one has had a quote. The bot translates it."""
MAY_HELP = "Closest in the course:"


def render(question: Question, selection: Selection, conversation: Conversation | None = None) -> Answer:
    """The text of an answer is its quotes and white space, nothing else. If the policy allows only hints, the
    quotes become references to their passages."""
    passages, confidence = question.passages, selection.confidence
    if not selection.spans:
        has_shown = conversation is not None and any(each.quoted for each in conversation.turns)
        return Answer(Mode.ABSTAINED, NOTHING_MORE if has_shown else NOT_COVERED, (), confidence)
    if question.policy is Policy.HINT:
        numbers = dict.fromkeys(span.passage for span in selection.spans)
        quotes = tuple(passage_reference(number, passages[number]) for number in numbers)
    else:
        spans = joined(passages, [*selection.around, *selection.spans])
        quotes = tuple(cut_quote(passages, span, selection.spans) for span in spans)
    if selection.corrects or not selection.is_sure:
        # The reranker doubts too many true premises for a verdict, so the student is asked to compare.
        study = Study.BELIEF if selection.corrects else None
        return Answer(Mode.ABSTAINED, _suggestions(passages, quotes), quotes, confidence, study=study)
    if question.policy is Policy.HINT:
        names = "; ".join(filter(None, dict.fromkeys(_citation(passages[each.passage]) for each in quotes)))
        return Answer(Mode.HINT, f"This is answered in {names or 'the materials'}.", quotes, confidence)
    text = "\n\n".join(quote.text for quote in quotes)
    return Answer(Mode.QUOTED, text, quotes, confidence)


def combine(answers: Sequence[tuple[str, Answer]]) -> Answer:
    """The reply to a message, from each of its questions with its answer. It is as sure as the surest."""
    surest = max(
        (each for _, each in answers), key=lambda each: (each.mode is not Mode.ABSTAINED, each.confidence)
    )
    if len(answers) == 1 or (surest.mode is Mode.ABSTAINED and not any(each.quotes for _, each in answers)):
        return surest
    text, slots = "", list[Slot]()
    for part, (asked, each) in enumerate(answers):
        text += f"{asked}\n\n"
        slots += [Slot(slot.basis, part, len(text)) for slot in each.slots]
        text += f"{each.text}\n\n"
    return replace(
        surest,
        text=text.removesuffix("\n\n"),
        quotes=tuple(quote for _, each in answers for quote in each.quotes),
        short_answer="",
        study=None,
        wrong_language=False,
        parts=tuple(AnswerPart(asked, each.mode, "", len(each.quotes)) for asked, each in answers),
        slots=tuple(slots),
    )


def with_short_answers(answer: Answer, written: Sequence[str], writer: str) -> Answer:
    """`written`: for each slot its short answer, which may be empty."""
    if not answer.parts:
        return replace(answer, short_answer=written[0], writer=writer, slots=())
    text, parts = answer.text, list(answer.parts)
    for slot, short in reversed(list(zip(answer.slots, written, strict=True))):
        if short:
            text = f"{text[: slot.offset]}{short}\n\n{text[slot.offset :]}"
            parts[slot.part] = replace(parts[slot.part], short_answer=short)
    return replace(answer, text=text, parts=tuple(parts), writer=writer, slots=())


def cut_quote(passages: Sequence[Passage], span: Span, marked: Sequence[Span] = ()) -> Quote:
    passage = passages[span.passage]
    text = passage.text[span.start : span.end]
    marks = tuple(
        (each.start - span.start, each.end - span.start)
        for each in joined(passages, marked)
        if each != span and each.passage == span.passage and span.start <= each.start < span.end
    )
    return Quote(span.passage, text, passage.offset + span.start, passage.offset + span.end, marks)


def passage_reference(number: int, passage: Passage) -> Quote:
    """A reference to the whole passage, without a quote."""
    return Quote(number, "", passage.offset, passage.offset + len(passage.text))


def _suggestions(passages: Sequence[Passage], quotes: Sequence[Quote]) -> str:
    by_citation: dict[str, list[str]] = {}
    for quote in quotes:
        by_citation.setdefault(_citation(passages[quote.passage]), []).append(quote.text)
    return "\n\n".join(
        [MAY_HELP, *("\n".join([name, *texts]).strip() for name, texts in by_citation.items())]
    )


def _citation(passage: Passage) -> str:
    """Title and heading, as far as known."""
    heading = f"“{passage.heading}”" if passage.heading not in ("", passage.material_title) else passage.place
    return ", ".join(filter(None, (passage.material_title or passage.material_id, heading)))
