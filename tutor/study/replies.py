"""Writes the reply for each kind of `Study`, and adds the next steps to any answer."""

import re
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from itertools import islice
from typing import TYPE_CHECKING

from documents.language.typed_text import split_selection
from protos.tutor_index import NEXT_STEPS_MAX
from tutor.answer import cut_quote, render
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.examples import EXAMPLE_HEADING
from tutor.keywords import terms
from tutor.moves import CLARIFICATION, EXAMPLE, own_terms
from tutor.selected_text import selected_units
from tutor.selection import Selection, Span, joined, section_of, spans_of
from tutor.study.beliefs import belief_reply
from tutor.study.definitions import defined_term
from tutor.study.handing_in import handing_in_reply
from tutor.study.methods import (
    EXAM,
    select_about_exam,
    select_method,
    select_named_section,
    select_without_results,
)
from tutor.study.next_steps import ONLY_OFFERED, READINGS, STEPS, NextSteps
from tutor.study.outline import are_statements, key_sentences, main_sections
from tutor.study.paragraphs import is_of_material
from tutor.types import Answer, Mode, Place, Policy, Question, Step, Study, Turn
from tutor.units import units
from tutor.wording import Query, refers_back

if TYPE_CHECKING:
    from tutor.pipeline import Pipeline, Result

SHORT_TERM_LETTERS = 3
TERM_WORDS_MAX = 4
QUOTES_MAX = 20
"""A node stores no more."""

_AN_EXAMPLE = re.compile(r"\ban?(?:y|other)? (?:\w+ ){0,2}examples?\b|\blooks? like\W*$", re.IGNORECASE)


def only_quotes(step: Step | None) -> bool:
    """Whether the student has chosen the text, so that neither the opened item nor a chat model counts."""
    return step is not None and (step.place is not None or step.study in (Study.OUTLINE, Study.TASK))


def study_reply(pipeline: Pipeline, question: Question, step: Step, stop: Stop) -> Answer:
    """Raises Stopped."""
    match step.study:
        case Study.OUTLINE:
            answer = _outline(question)
            return replace(answer, next_steps=(Step(Study.PRACTICE),) if answer.quotes else ())
        case Study.EXAM:
            return _about_exam(pipeline, question, stop)
        case Study.HANDING_IN:
            return handing_in_reply(pipeline, question, stop)
        case Study.EXAMPLE if not step.place and EXAMPLE_HEADING.search(question.query):
            answer = _example(pipeline, question, stop)
        case Study.TASK:
            read = partial(pipeline.relevance, stop)
            spans = select_method(question.query, question.own_passages, pipeline.index, read=read)
            answer = _quoting(question, spans, step.study)
        case Study.OWN_RESULT:
            answer = _for_own_result(pipeline, question)
        case Study.BELIEF:
            answer = belief_reply(pipeline, question, stop)
        case _:
            named = None if step.place else _about_named_subject(pipeline, question, stop)
            answer = named or _next_step(pipeline, question, step, stop)
    return with_next_steps(pipeline, question, answer)


def within_limits(pipeline: Pipeline, question: Question, step: Step, opened: Answer, stop: Stop) -> Answer:
    """Replaces the answer from the opened item where it would read as a "yes". Raises Stopped."""
    if step.study is Study.BELIEF:
        answer = belief_reply(pipeline, Question(question.query, question.opened, question.policy), stop)
        quotes = tuple(replace(each, passage=len(question.passages) + each.passage) for each in answer.quotes)
        answer = replace(answer, quotes=quotes)
    elif step.study in (Study.OWN_RESULT, Study.EXAM):
        answer = study_reply(pipeline, replace(question, opened=()), step, stop)
    else:
        return opened
    return replace(answer, refers_to_opened=opened.refers_to_opened)


def step_meant(pipeline: Pipeline, question: Question, result: Result, stop: Stop) -> Answer | None:
    """Returns the step that a later turn asks for in other words than the bot knows, or None. A turn that
    mentions an example and has no sure new answer asks for one, whatever its other words are."""
    if (turn := result.turn) is None:
        return None
    if turn.is_open and turn.move and turn.move.name == CLARIFICATION:
        return _next_step(pipeline, question, Step(Study.UNCLEAR), stop)
    is_answered = result.selection.is_sure and not _repeats(question, result.selection.spans)
    if is_answered or turn.is_open or not _AN_EXAMPLE.search(turn.text):
        return None
    example = NextSteps(question.turns, question.passages, pipeline.index).example()
    return _next_step(pipeline, question, example, stop) if example else None


def about_selection(pipeline: Pipeline, question: Question, stop: Stop) -> Answer | None:
    """A student who selects a text and asks nothing of their own has not understood it. So its paragraph
    counts as the tutor's last answer. None for other messages. Raises Stopped."""
    words, selection = split_selection(question.query)
    is_unclear = question.step is not None and question.step.study is Study.UNCLEAR
    if not selection or (own_terms(words) and not is_unclear):
        return None
    for passage in question.passages:
        if selected := selected_units(selection, passage):
            blocks = {each.block for each in selected}
            quoted, marked = (
                tuple(
                    Place(passage.material_id, passage.offset + each.start, passage.offset + each.end)
                    for each in some
                )
                for some in ([each for each in units(passage.text) if each.block in blocks], selected)
            )
            asked = replace(question, turns=(Turn(selection, quoted, True, marked),))
            answer = with_next_steps(pipeline, asked, _next_step(pipeline, asked, Step(Study.UNCLEAR), stop))
            if not answer.quotes:  # the steps that remain need a quote to start from
                answer = _quoting(question, (), Study.PERSON)
            return replace(answer, continues=False, refers_to_opened=bool(question.opened))
    # A term, or a text that the tutor may not quote, such as a task.
    query = f"What is {selection}?" if len(selection.split()) <= TERM_WORDS_MAX else selection
    asked = replace(question, query=query, turns=(), opened=())
    answer = with_next_steps(pipeline, asked, pipeline.reply(asked, pipeline.results(asked, stop)))
    return replace(answer, refers_to_opened=bool(question.opened))


def _outline(question: Question) -> Answer:
    """Names the sections if their key sentences would be fragments."""
    passages = question.own_passages
    sentences = key_sentences(passages)
    if not are_statements(passages, sentences) and len(sections := main_sections(passages)) > 1:
        return _quoting(replace(question, policy=Policy.HINT), sections, Study.OUTLINE)
    return _quoting(question, sentences, Study.OUTLINE)


def _example(pipeline: Pipeline, question: Question, stop: Stop) -> Answer:
    """If the subject finds nothing new, it only describes the wanted example of the last answer."""
    results = pipeline.results(question, stop)
    is_stale = question.turns and (
        refers_back(question.query) or _repeats(question, results[0].selection.spans)
    )
    if is_stale and own_terms(question.query):
        results = pipeline.results(replace(question, query=EXAMPLE), stop)
    return pipeline.reply(question, results)


def _next_step(pipeline: Pipeline, question: Question, wanted: Step, stop: Stop) -> Answer:
    """Quotes the chosen step, or else the first on the subject that the student has not had."""
    if not question.turns:
        return _quoting(question, (), Study.UNCLEAR)
    if not _spans_at(question, wanted.place):
        steps = list(
            NextSteps(question.turns, question.passages, pipeline.index, partial(pipeline.relevance, stop))
        )
        fitting = [each for each in steps if each.study not in ONLY_OFFERED]
        wanted = next((each for each in steps if each.study is wanted.study), fitting[0])
    answer = replace(_quoting(question, _spans_at(question, wanted.place), wanted.study), continues=True)
    return _with_marked_term(answer) if wanted.study is Study.DEFINITION else answer


def _with_marked_term(answer: Answer) -> Answer:
    """The bot names the highlight as the term that the quotes define."""
    for at, quote in enumerate(answer.quotes):
        for unit in units(quote.text):
            if (term := defined_term(unit.alone)) and (start := quote.text.find(term, unit.start)) >= 0:
                marked = replace(quote, marks=((start, start + len(term)),))
                return replace(answer, quotes=(*answer.quotes[:at], marked, *answer.quotes[at + 1 :]))
    return answer


def with_next_steps(pipeline: Pipeline, question: Question, answer: Answer) -> Answer:
    """After a step, the remaining ones are offered. Other answers must not wait for their search, so they
    offer only the example, and to ask for the rest."""
    if answer.study is Study.PERSON:
        remaining = NextSteps(question.turns, question.passages, pipeline.index)
        return replace(answer, next_steps=tuple(each for each in remaining if each.study in ONLY_OFFERED))
    cited = [question.passages[each.passage] for each in answer.quotes]
    if not cited or answer.parts or not is_of_material(cited[0]):
        return answer
    turns = [*(question.turns if answer.continues else ()), _as_turn(question, answer)]
    steps = NextSteps(turns, question.passages, pipeline.index)
    if answer.study in STEPS:
        offered = (each for each in steps if each.study in (*READINGS, Study.PRACTICE))
        return replace(answer, next_steps=tuple(islice(offered, NEXT_STEPS_MAX)))
    return replace(answer, next_steps=tuple(filter(None, (steps.example(), Step(Study.UNCLEAR)))))


def _about_named_subject(pipeline: Pipeline, question: Question, stop: Stop) -> Answer | None:
    """Answers "I don't get vector clocks" as a question, unless that would repeat the last reply."""
    if not own_terms(question.query):
        return None
    results = pipeline.results(question, stop)
    is_stale = question.turns and _repeats(question, results[0].selection.spans)
    return None if is_stale else pipeline.reply(question, results)


def _repeats(question: Question, spans: Sequence[Span]) -> bool:
    """Whether there is no span, or the last reply has marked the beginning of the first."""
    marked = Conversation(question.turns[-1:], question.passages).focus
    return all(
        any(each.passage == span.passage and each.start <= span.start < each.end for each in marked)
        for span in spans[:1]
    )


def _for_own_result(pipeline: Pipeline, question: Question) -> Answer:
    """ "I got 8" names no subject, so the last question is added."""
    text, conversation = question.query, None
    if question.turns:
        conversation = Conversation(question.turns, question.passages)
        if sum(each.isalpha() and len(each) > 1 for each in own_terms(text)) == 0:
            text += " " + next((each.query for each in question.turns[::-1] if each.study not in STEPS), "")
    # Without any of the message's words, the materials are about something else than the student's work.
    named = {each for each in own_terms(question.query) if each.isalpha() and len(each) > SHORT_TERM_LETTERS}
    known = {term for each in question.passages for term in terms(f"{each.heading} {each.text}")}
    near = conversation if conversation and named & known <= conversation.nearby_terms else None
    is_covered = named & known or not named
    spans = select_without_results(text, question.passages, pipeline.index, near) if is_covered else ()
    sections = {section_of(question.passages[each.passage]) for each in spans}
    continues = conversation is not None and (
        text != question.query or bool(sections & conversation.sections)
    )
    return replace(_quoting(question, spans, Study.OWN_RESULT), continues=continues)


def _about_exam(pipeline: Pipeline, question: Question, stop: Stop) -> Answer:
    """Lecture notes would pass for a "yes", so only passages that mention an exam are ranked."""
    passages = question.own_passages
    numbers = [at for at, each in enumerate(passages) if EXAM.search(f"{each.heading} {each.text}")]
    ranking = pipeline.rank(Query(question.query, question.query), [passages[at] for at in numbers], stop)
    sure = (each.candidate for each in ranking[:1] if each.is_sure)
    answering = [span for each in sure for span in spans_of(numbers[each.passage], [each.unit])]
    spans = joined(passages, [*answering, *select_about_exam(question.query, passages)])
    spans = spans or select_named_section(question.query, question.own_passages)
    answer = render(question, Query(question.query, question.query), Selection(spans, 0.0, is_sure=False))
    return replace(answer, study=Study.EXAM, next_steps=(Step(Study.PRACTICE),))


def _quoting(question: Question, spans: Sequence[Span], study: Study) -> Answer:
    """Quotes exactly these spans, as far as the policy allows."""
    if not spans or question.policy is Policy.HINT:
        return replace(render(question, Query("", ""), Selection(tuple(spans), 0.0)), study=study)
    quotes = tuple(cut_quote(question.passages, span) for span in spans[:QUOTES_MAX])
    return Answer(Mode.QUOTED, "\n\n".join(each.text for each in quotes), quotes, 0.0, study=study)


def _spans_at(question: Question, place: Place | None) -> tuple[Span, ...]:
    """Returns whole units, so that no place can bring out text that must not be quoted."""
    spans = [
        Span(number, unit.start, unit.end)
        for number, passage in sorted(enumerate(question.passages), key=lambda each: each[1].offset)
        if place and passage.material_id == place.material_id
        for unit in units(passage.text)
        if place.start < passage.offset + unit.end and passage.offset + unit.start < place.end
    ]
    return joined(question.passages, spans)


def _as_turn(question: Question, answer: Answer) -> Turn:
    quoted, marked = [], []
    for each in answer.quotes:
        id_ = question.passages[each.passage].material_id
        quoted.append(Place(id_, each.start, each.end))
        marked += [Place(id_, each.start + low, each.start + high) for low, high in each.marks] or quoted[-1:]
    return Turn(question.query, tuple(quoted), answer.mode is not Mode.ABSTAINED, tuple(marked), answer.study)
