"""Writes the reply for each kind of `Study`, and adds the next steps to any answer."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from itertools import chain, islice

from documents.language.typed_text import split_selection
from protos.tutor_index import NEXT_STEPS_MAX
from tutor.answer import cut_quote, render
from tutor.asking import Asking, Result
from tutor.conversation import Conversation
from tutor.decision import decide
from tutor.examples import EXAMPLE_HEADING
from tutor.moves import CLARIFICATION, EXAMPLE, own_terms
from tutor.paragraphs import is_of_material, paragraphs_in
from tutor.selected_text import selected_units
from tutor.selection import Selection, Span, joined, section_of
from tutor.study.beliefs import belief_reply
from tutor.study.definitions import defined_term
from tutor.study.handing_in import handing_in_reply
from tutor.study.methods import (
    EXAM,
    select_about_exam,
    select_method,
    select_named_section,
    select_without_results,
    states_own_result,
)
from tutor.study.next_steps import READINGS, STEPS, NextSteps
from tutor.study.outline import are_statements, key_sentences, main_sections
from tutor.types import Answer, Mode, Place, Policy, Question, Step, Study, Turn
from tutor.units import units
from tutor.wording import Query, refers_back

TERM_WORDS_MAX = 4
QUOTES_MAX = 20
"""A node stores no more."""

_AN_EXAMPLE = re.compile(r"\ban?(?:y|other)? (?:\w+ ){0,2}examples?\b|\blooks? like\W*$", re.IGNORECASE)


def only_quotes(step: Step | None) -> bool:
    """Whether the student has chosen the text, so that neither the opened item nor a chat model counts."""
    return step is not None and (step.place is not None or step.study in (Study.OUTLINE, Study.TASK))


def step_stated(message: str) -> Step | None:
    """The bot's model can miss that a message states the student's own result."""
    return Step(Study.OWN_RESULT) if states_own_result(message) else None


def study_reply(asking: Asking, question: Question, step: Step) -> Answer:
    """A button names the text to quote. Any other request gets the reply of its kind."""
    reply = REPLIES.get(step.study, _not_understood)
    answer = _next_step(asking, question, step) if step.place else reply(asking, question)
    return answer if step.study is Study.HANDING_IN else with_next_steps(asking, question, answer)


def within_limits(asking: Asking, question: Question, opened: Answer) -> Answer:
    """Replaces the answer from the opened item where it would read as a "yes"."""
    step = question.step
    if step and step.study is Study.BELIEF:
        answer = belief_reply(asking, Question(question.query, question.opened, question.policy))
        quotes = tuple(replace(each, passage=len(question.passages) + each.passage) for each in answer.quotes)
        answer = replace(answer, quotes=quotes)
    elif step and step.study in (Study.OWN_RESULT, Study.EXAM):
        answer = study_reply(asking, replace(question, opened=()), step)
    else:
        return opened
    return replace(answer, refers_to_opened=opened.refers_to_opened)


def step_meant(asking: Asking, question: Question, result: Result) -> Answer | None:
    """Returns the step that a later turn asks for in other words than the bot knows, or None. A turn that
    mentions an example and has no sure new answer asks for one, whatever its other words are."""
    if (turn := result.turn) is None:
        return None
    if turn.is_open and turn.move and turn.move.name == CLARIFICATION:
        return _next_step(asking, question, Step(Study.UNCLEAR))
    is_answered = result.selection.is_sure and not _repeats(question, result.selection.spans)
    if is_answered or turn.is_open or not _AN_EXAMPLE.search(turn.text):
        return None
    example = NextSteps(asking, question.turns, question.passages).example()
    return _next_step(asking, question, example) if example else None


def about_selection(asking: Asking, question: Question) -> Answer | None:
    """A student who selects a text and asks nothing of their own has not understood it. So its paragraph
    counts as the tutor's last answer. None for other messages."""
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
            answer = with_next_steps(asking, asked, _next_step(asking, asked, Step(Study.UNCLEAR)))
            if not answer.quotes:  # the steps that remain need a quote to start from
                answer = _quoting(question, (), Study.PERSON)
            return replace(answer, continues=False, refers_to_opened=bool(question.opened))
    # A term, or a text that the tutor may not quote, such as a task.
    query = f"What is {selection}?" if len(selection.split()) <= TERM_WORDS_MAX else selection
    asked = replace(question, query=query, turns=(), opened=())
    answer = with_next_steps(asking, asked, asking.reply(asked, asking.results(asked)))
    return replace(answer, refers_to_opened=bool(question.opened))


def _outline(_: Asking, question: Question) -> Answer:
    """Names the sections if their key sentences would be fragments."""
    passages = question.own_passages
    spans = key_sentences(passages)
    if not are_statements(passages, spans) and len(sections := main_sections(passages)) > 1:
        question, spans = replace(question, policy=Policy.HINT), sections
    answer = _quoting(question, spans, Study.OUTLINE)
    return replace(answer, next_steps=(Step(Study.PRACTICE),) if spans else ())


def _task(asking: Asking, question: Question) -> Answer:
    return _quoting(question, select_method(asking, question.query, question.own_passages), Study.TASK)


def _example(asking: Asking, question: Question) -> Answer:
    """If the subject finds nothing new, it only describes the wanted example of the last answer."""
    if not EXAMPLE_HEADING.search(question.query):
        return _not_understood(asking, question)
    results = asking.results(question)
    is_stale = question.turns and (
        refers_back(question.query) or _repeats(question, results[0].selection.spans)
    )
    if is_stale and own_terms(question.query):
        results = asking.results(replace(question, query=EXAMPLE))
    return asking.reply(question, results)


def _not_understood(asking: Asking, question: Question) -> Answer:
    """Answers "I don't get vector clocks" as a question, unless that would repeat the last reply."""
    if own_terms(question.query):
        results = asking.results(question)
        if not (question.turns and _repeats(question, results[0].selection.spans)):
            return asking.reply(question, results)
    return _next_step(asking, question, question.step or Step(Study.UNCLEAR))


def _next_step(asking: Asking, question: Question, wanted: Step) -> Answer:
    """Quotes the chosen step, or else the first on the subject that the student has not had."""
    if not question.turns:
        return _quoting(question, (), Study.UNCLEAR)
    if not _spans_at(question, wanted.place):
        steps = NextSteps(asking, question.turns, question.passages)
        found = list(steps)
        chosen = (each for each in found if each.study is wanted.study)
        wanted = next(chain(chosen, filter(steps.is_on_subject, found)))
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


def with_next_steps(asking: Asking, question: Question, answer: Answer) -> Answer:
    """After a step, the remaining ones are offered. Other answers must not wait for their search, so they
    offer only the example, and to ask for the rest."""
    if answer.study is Study.PERSON:
        remaining = NextSteps(asking, question.turns, question.passages)
        return replace(
            answer, next_steps=tuple(each for each in remaining if not remaining.is_on_subject(each))
        )
    cited = [question.passages[each.passage] for each in answer.quotes]
    if not cited or answer.parts or answer.next_steps or not is_of_material(cited[0]):
        return answer
    turns = [*(question.turns if answer.continues else ()), _as_turn(question, answer)]
    steps = NextSteps(asking, turns, question.passages)
    if answer.study in STEPS:
        offered = (each for each in steps if each.study in (*READINGS, Study.PRACTICE))
        return replace(answer, next_steps=tuple(islice(offered, NEXT_STEPS_MAX)))
    return replace(answer, next_steps=tuple(filter(None, (steps.example(), Step(Study.UNCLEAR)))))


def _repeats(question: Question, spans: Sequence[Span]) -> bool:
    """Whether there is no span, or the last reply has marked the beginning of the first."""
    marked = Conversation(question.turns[-1:], question.passages).focus
    return all(
        any(each.passage == span.passage and each.start <= span.start < each.end for each in marked)
        for span in spans[:1]
    )


def _own_result(asking: Asking, question: Question) -> Answer:
    """ "I got 8" names no subject, so the last question is added."""
    text = question.query
    if not any(each.isalpha() and len(each) > 1 for each in own_terms(text)):
        text += " " + next((each.query for each in question.turns[::-1] if each.study not in STEPS), "")
    spans = select_without_results(asking, text, question.passages)
    sections = {section_of(question.passages[each.passage]) for each in spans}
    continues = bool(question.turns) and (
        text != question.query or bool(sections & Conversation(question.turns, question.passages).sections)
    )
    return replace(_quoting(question, spans, Study.OWN_RESULT), continues=continues)


def _about_exam(asking: Asking, question: Question) -> Answer:
    """Lecture notes would pass for a "yes", so only paragraphs that mention an exam are ranked."""
    passages, query = question.own_passages, Query(question.query, question.query)
    on_exam = [each for each in paragraphs_in(passages, query) if EXAM.search(each.with_heading)]
    found = decide(query, passages, asking.rank(query, passages, among=on_exam), asking.finder, None)
    answering = found.spans if found.is_sure else ()
    spans = joined(passages, [*answering, *select_about_exam(question.query, passages)])
    spans = spans or select_named_section(question.query, passages)
    answer = render(question, Selection(spans, 0.0, is_sure=False))
    return replace(answer, study=Study.EXAM, next_steps=(Step(Study.PRACTICE),))


REPLIES: Mapping[Study, Callable[[Asking, Question], Answer]] = {
    Study.OUTLINE: _outline,
    Study.TASK: _task,
    Study.OWN_RESULT: _own_result,
    Study.UNCLEAR: _not_understood,
    Study.EXAMPLE: _example,
    Study.BELIEF: belief_reply,
    Study.HANDING_IN: handing_in_reply,
    Study.EXAM: _about_exam,
}


def _quoting(question: Question, spans: Sequence[Span], study: Study) -> Answer:
    """Quotes exactly these spans, as far as the policy allows."""
    if not spans or question.policy is Policy.HINT:
        return replace(render(question, Selection(tuple(spans), 0.0)), study=study)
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
