"""Reads all arguments of a request, and accounts for every span."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from bot.client import LmsError, Submission
from bot.core.bad_values import BadValue
from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.understanding import Reading
from bot.core.errors import unless_failed
from bot.understanding.intents import Template
from bot.understanding.tags import EXCEPT, NEW, OLD, ORDER, REFERENCES, Span
from bot.understanding.values.changes import with_changes
from bot.understanding.values.clauses import clauses
from bot.understanding.values.conditions import add_course_result, add_exam
from bot.understanding.values.counts import named_counts
from bot.understanding.values.edges import with_fitted_edges
from bot.understanding.values.exceptions import with_marked_exceptions
from bot.understanding.values.implied import (
    named_asker,
    named_assignment,
    named_person,
    shown_assignment,
    with_families,
)
from bot.understanding.values.joint_rows import clauses_by_assignment, joint
from bot.understanding.values.late_rules import with_late_rule
from bot.understanding.values.people import keep_in_one_list
from bot.understanding.values.probes import Probe
from bot.understanding.values.readers import REMOVE, SAME, TARGETS, meaning_of, reader_of, reads
from bot.understanding.values.slot import Job, Row, Slot, Source
from bot.understanding.values.strays import without_strays
from bot.understanding.values.texts import edited_text, message_of
from protos.limits import CHOSEN_STUDENTS_MAX
from protos.shared.logs import Logger

log = Logger(__name__)

MESSAGE = "{message}"
ROWS_MAX = CHOSEN_STUDENTS_MAX


@dataclass(frozen=True, slots=True)
class Filled:
    rows: tuple[Row, ...]
    """The words by argument: one row, or one for each target that the command cannot take together."""
    unused: tuple[Span, ...] = ()
    """The spans that gave no value."""
    not_excluded: tuple[Span, ...] = ()
    """The `except` spans that were not subtracted. The rows may include what they name."""
    spans: tuple[Span, ...] = ()
    """All spans, with the edges at which they were read."""
    refusal: str = ""
    """If it is set, the rows would answer another question."""
    matched: tuple[str, ...] = ()
    """The texts by which items were found."""
    answers: tuple[Reading, ...] = ()
    """The likely answers to the refusal, as in `Job`."""
    passed_over: tuple[str, ...] = ()
    """The other items that fit a name."""
    differences: Mapping[str, str] = field(default_factory=dict)
    """As in Reading."""


async def fill(source: Source, template: Template, spans: Sequence[Span]) -> Filled:
    """Saves nothing. The command asks for what is missing or unclear."""
    command = source.chat.registry.commands[template.command]
    if any(meaning_of(arg).takes_withdrawn for arg in command.args if arg.is_word):
        source = replace(source, course=source.course.with_withdrawn or source.course)
    spans = sorted([*spans, *await named_asker(source, command, spans)], key=lambda span: span.start)
    # The command's own name sets no switch: "publish it" is not about the FAQ.
    spans = [span for span in spans if span.fixed != "yes" or source.typed(span).lower() != command.name]
    probe = Probe(source, command)
    spans = with_changes(probe, with_fitted_edges(source, command, spans))
    spans = with_late_rule(source, command, with_families(probe, spans))
    spans += [] if source.words else named_counts(probe, spans)
    spans += named_person(source, command, spans)
    spans = sorted([*spans, *named_assignment(source, template, spans)], key=lambda span: span.start)
    if command.sentence_tags:
        spans = await command.sentence_tags(probe, spans)
    spans = with_marked_exceptions(probe, spans)
    originals = {
        replace(span, tag=tag): span
        for span in sorted(spans, key=lambda span: span.start)
        for tag in _tags_of(span, spans, command, source)
    }
    if any(span.fixed == "that" for span in spans):
        source = await _with_author(source)
    job = Job(source, command, list(originals), _read_rows)
    job.taken.update(job.tagged(ORDER))
    start = {name: word for name, word in template.words.items() if not word.startswith("{")}
    if not source.words and (message := message_of(job)):
        start |= {name: message for name, word in template.words.items() if word == MESSAGE}
    rows = await _read_rows(job, await shown_assignment(job) | start | dict(source.words))
    for row in rows:
        keep_in_one_list(job, row)
        await _edit_text(job, row)
        await _drop_implied(job, row)
        if command.sentence_row:
            await command.sentence_row(job, row)
    return Filled(
        tuple(_together(job, rows + job.more_rows)),
        tuple(dict.fromkeys(originals[span] for span in job.unused if span.arg != EXCEPT)),
        tuple(span for span in job.unused if span.arg == EXCEPT),
        tuple(spans),
        job.refusal,
        tuple(job.matched),
        tuple(job.answers),
        tuple(dict.fromkeys(job.passed_over)),
        job.differences,
    )


def _tags_of(span: Span, spans: Sequence[Span], command: Command, source: Source) -> list[str]:
    """A span can be for another argument than its tag says."""
    own, other = command.arg(span.arg), command.arg(span.part)
    if own and span.part.partition(".")[0] == SAME:
        alike = (
            arg.name
            for arg in command.args
            if arg.name in source.words and meaning_of(arg) == meaning_of(own)
        )
        return [next(alike, own.name) + span.part.removeprefix(SAME)]
    # In "excuse those who missed the lab", the lab is also what they are excused from.
    if own and own.people and other and other.required and meaning_of(other).sort is Sort.ITEM:
        is_said = other.name in source.words or any(each.arg == other.name for each in spans)
        return [span.tag] if is_said else [span.tag, span.tag.partition(".")[2]]
    return [span.tag]


async def _with_author(source: Source) -> Source:
    """Below a single submission, "her" is its student, and "it" can be its assignment."""
    recent = source.recent
    works = [each for each in recent.items if each.startswith("S")]
    if len(works) != 1 or (work := await unless_failed(source.chat.lms.get(Submission, works[0]))) is None:
        return source
    items = tuple(dict.fromkeys((*recent.items, work.assignment_id)))
    return replace(source, recent=replace(recent, people=recent.people or (work.student,), items=items))


def _sayable(job: Job) -> list[Arg]:
    return [arg for arg in job.command.args if arg.is_word]


async def _read_rows(job: Job, start: Row) -> list[Row]:
    meanings = {arg.name: meaning_of(arg) for arg in _sayable(job)}

    def order(arg: Arg) -> int:
        meaning = meanings[arg.name]
        return (
            TARGETS.index(meaning.sort)
            if meaning.sort in TARGETS
            else len(TARGETS) + bool(meaning.counts_from)
        )

    found = []
    said = [span for span in job.spans if span.arg in meanings]
    for clause in clauses_by_assignment(job, said) or clauses(said, meanings):
        rows, meant = [dict(start)], without_strays(job, clause)
        for arg in sorted(_sayable(job), key=order):
            spans = [span for span in meant if span.arg == arg.name]
            slots = [Slot(job, arg, meanings[arg.name], spans, row) for row in rows]
            rows = [row for slot in slots for row in await _rows_with(slot)]
            if len(rows) > ROWS_MAX:
                job.failed.update(job.spans)
                return [dict(start)]
        found += rows
    for row in found:
        await add_exam(job, row)
        add_course_result(job, row)
    return joint(job, found)


async def _rows_with(slot: Slot) -> list[Row]:
    """The slot's row, once for each of its values. A value that was corrected in vain is removed."""
    job, name = slot.job, slot.arg.name
    if slot.meaning.sort is not Sort.DATE and slot.arg.is_date(slot.row):
        slot = replace(slot, meaning=Meaning(Sort.DATE))
    may_shrink = reader_of(slot.meaning).subtracts and (
        job.tagged(EXCEPT) or (slot.earlier and job.tagged(OLD))
    )
    is_carried_over = not slot.spans and slot.earlier_difference and slot.has_other_target
    add = reader_of(slot.meaning).add if is_carried_over else None
    if not (slot.spans or add or may_shrink or slot.meaning.is_last_question):
        return [dict(slot.row)]
    try:
        words = await (add(slot, slot.earlier_difference) if add else _words(slot))
    except (BadValue, LmsError) as error:
        log.info("an argument got no value", argument=name, error=type(error).__name__)
        slot.give_up()
        words = slot.unclear() if slot.meaning.sort in TARGETS else []
    others = {key: word for key, word in slot.row.items() if key != name or not (slot.spans or add)}
    return [others | {name: word} for word in dict.fromkeys(words) if word] or [others]


async def _words(slot: Slot) -> list[str]:
    reader, sort = reader_of(slot.meaning), slot.meaning.sort
    resolved = reader.references.split()
    if REMOVE not in reader.parts and slot.take(REMOVE):
        return []
    if sort in TARGETS and not all(reads(reader, span) for span in slot.spans):
        return slot.unclear()
    unknown = REFERENCES.difference(resolved, ("all",))
    if sort is not Sort.WORD and any(span.fixed in unknown and not span.part for span in slot.spans):
        return slot.unclear() if sort in TARGETS else [slot.earlier]
    is_fixed = all(span.fixed and not span.part and span.fixed not in resolved for span in slot.spans)
    may_subtract = reader.subtracts and slot.job.tagged(EXCEPT)
    if slot.spans and is_fixed and sort not in {Sort.LIST, Sort.WORD} and not may_subtract:
        return [slot.one()]
    return await reader.read(slot)


async def _edit_text(job: Job, row: Row) -> None:
    """`old` and `new` change a text. Beside another value, `old` only says what that replaces."""
    olds, news = job.tagged(OLD), job.tagged(NEW)
    said = {span.arg for span in job.spans}
    has_value = any(
        arg.name in said and not arg.replaced_by and (job.source.words or meaning_of(arg).sort not in TARGETS)
        for arg in _sayable(job)
    )
    if not news and (has_value or not olds):
        job.taken.update(olds)
        return
    texts = [
        arg
        for arg in _sayable(job)
        if meaning_of(arg).sort in {Sort.TEXT, Sort.LIST} and arg.name not in said
    ]
    chosen = [arg for arg in texts if arg.name in row.values()]
    for arg in chosen or sorted(texts, key=lambda arg: arg.kind is not Kind.TEXT):
        if text := await edited_text(Slot(job, arg, meaning_of(arg), (), row)):
            row[arg.name] = text
            job.taken.update(olds, news)
            return
    if not news and not job.source.words:
        job.taken.update(olds)


async def _drop_implied(job: Job, row: Row) -> None:
    """Drops a word that only makes the command ask for values which the row has."""
    for arg in job.command.args:
        if row.get(arg.name) in arg.replaced_by and row[arg.name] in row:
            del row[arg.name]
    fields = {arg.name for arg in job.command.fields if not arg.required}
    others = {arg.name for arg in job.command.args if not (arg.label or arg.required)}
    if fields & row.keys() and others & row.keys() and (present := await job.present(row)):
        for name in present.implied:
            row.pop(name, None)


def _together(job: Job, rows: list[Row]) -> list[Row]:
    """Joins the rows that differ only in a student, if the command takes a list."""
    name = next((arg.name for arg in job.command.args if arg.people and arg.people.with_commas), "")
    joined: dict[frozenset[tuple[str, str]], Row] = {}
    for row in rows:
        can_join = name in row and row[name] not in job.source.course.sections
        first = joined.setdefault(frozenset((row | {name: ""} if can_join else row).items()), row)
        if can_join and row[name] not in (first[name], *first[name].split(",")):
            first[name] += f",{row[name]}"
    return list(joined.values())
