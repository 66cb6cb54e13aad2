"""Compares the tags with what the command needs and the course has, and mends those that cannot be right."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise

from bot.commands.materials.captions import main_files
from bot.core.command import Command
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.core.messages import Role
from bot.understanding.tags import EXCEPT, NEW, OLD, UNUSED, Span
from bot.understanding.values.catalog import TEXT_CHARACTERS_COMPARED, entries
from bot.understanding.values.changes import with_changes
from bot.understanding.values.loose_dates import LooseDate
from bot.understanding.values.names import series_like
from bot.understanding.values.number_words import start_of_all
from bot.understanding.values.probes import NAMES, Probe, is_in_title
from bot.understanding.values.readers import meaning_of
from bot.understanding.values.slot import Job, Row, Slot, Source
from bot.understanding.wording import frequent_words
from protos.shared.name_search import Fit, fit
from protos.shared.names_nouns import PLURALS
from protos.shared.person_names import without_possessive
from protos.shared.words import NEGATIONS, folded, split, words_of

WORDS_MAX = 60
"""A longer message gets no second look."""
DAY_WORDS_MAX = 3
_REPLACING = NEGATIONS | words_of("instead rather statt anstatt")


def reconsidered(source: Source, command: Command, spans: list[Span]) -> list[Span]:
    probe = Probe(source, command)
    spans = [_as_whole_kind(probe, span) for span in with_changes(probe, spans)]
    if source.words or len(split(source.text)) > WORDS_MAX:
        return spans
    spans = _with_whole_lists(source, _with_reworded(probe, _with_first_of_list(probe, spans)))
    spans = _with_team_names(probe, _without_shared_title(probe, spans))
    spans = _with_needed_item(probe, _with_needed_person(probe, spans))
    spans = [_as_series(probe, span) for span in _with_former_numbers(probe, _with_removals(probe, spans))]
    spans = _without_owned_nouns(probe, _without_existing_titles(probe, spans))
    spans = [_as_switch(probe, span) for span in spans]
    return [*spans, *_untagged_day(probe, spans)]


def _as_whole_kind(probe: Probe, span: Span) -> Span:
    """For staff, "the labs" are all labs, and not the one that was shown last."""
    arg, source = probe.command.arg(span.tag), probe.source
    if not (arg and arg.required) or probe.command.aside or source.chat.role is Role.STUDENT:
        return span
    is_plural = probe.sort(span) is Sort.ITEM and folded(source.typed(span)) in PLURALS
    has_numbers = re.match(r"\W*\w?\d", source.text[span.end :])  # "labs 1 and 2"
    is_whole = is_plural and not has_numbers and len(probe.values(span)) > 1
    return replace(span, tag=f"{span.tag}=all") if is_whole else span


def _with_first_of_list(probe: Probe, spans: list[Span]) -> list[Span]:
    """The first name of "A1, A2 and A3" is no replaced one, which would vanish."""
    found, text = list(spans), probe.source.text
    for at, (first, second, third) in enumerate(zip(spans, spans[1:], spans[2:], strict=False)):
        is_listed = second.tag == third.tag and text[first.end : second.start] == ", "
        before = {word.text for word in split(text[: first.start])}
        if first.tag == OLD and is_listed and before.isdisjoint(_REPLACING):
            member = replace(first, tag=second.tag)
            found[at] = member if probe.sort(member) in NAMES and probe.values(member) else first
    return found


def _without_shared_title(probe: Probe, spans: list[Span]) -> list[Span]:
    """Several materials cannot have one title. Each keeps the name of its file."""
    if probe.command.name != "upload" or len(main_files(probe.source.chat.incoming.files)) < 2:
        return spans
    return [replace(span, tag=UNUSED) if span.tag == "title" else span for span in spans]


def _with_team_names(probe: Probe, spans: list[Span]) -> list[Span]:
    """The name in "team Pandas" is neither a student nor an assignment. It only divides the teams."""
    teams = next((arg for arg in probe.command.args if meaning_of(arg).sort is Sort.TEAMS), None)
    if teams is None:
        return spans

    def is_name(span: Span) -> bool:
        is_student = probe.values(replace(span, tag=f"{teams.name}.student"))
        is_title = any(fit(probe.source.typed(span), each.title) >= Fit.ALL_WORDS for each in assignments)
        follows = probe.source.text[: span.start].lower().endswith(" team ")
        return follows and probe.source.text[span.start].isupper() and not (is_student or is_title)

    assignments = probe.source.course.assignments
    return [replace(span, tag=f"{teams.name}.next=yes") if is_name(span) else span for span in spans]


def _as_switch(probe: Probe, span: Span) -> Span:
    """A title that is only the end of a switch's label, as "on paper" is, means that switch."""
    typed = folded(probe.source.typed(span))
    switches = (arg for arg in probe.command.args if arg.kind is Kind.SWITCH and arg.label)
    meant = [arg.name for arg in switches if " " in typed and folded(str(arg.label)).endswith(f" {typed}")]
    return replace(span, tag=f"{meant[0]}=yes") if span.tag == "title" and meant else span


def _without_existing_titles(probe: Probe, spans: list[Span]) -> list[Span]:
    """The second title in "add Lab 2, with the rules of Lab 1" is no further assignment to create."""
    if probe.command.arg("assignment") or not probe.command.arg("due"):
        return spans
    existing = {folded(each.title) for each in probe.source.course.assignments}
    titles = [span for span in spans if span.tag == "title"]
    old = [span for span in titles if folded(probe.source.typed(span)) in existing]
    return [replace(span, tag=UNUSED) if span in old else span for span in spans] if old != titles else spans


def _without_owned_nouns(probe: Probe, spans: list[Span]) -> list[Span]:
    """In "give Ada's team 18", the work is Ada's, and "team" is no second student."""
    found = spans[:1]
    for owner, span in pairwise(spans):
        name = probe.source.typed(owner)
        is_owned = span.tag == owner.tag and span.start == owner.end + 1 and without_possessive(name) != name
        is_noun = is_owned and span.part == "student" and not probe.values(span)
        found += [] if is_noun else [span]
    return found


def _with_reworded(probe: Probe, spans: list[Span]) -> list[Span]:
    """Of two texts for a comment, the first says which comment gets the second."""
    if probe.command.arg("comment") and [span.tag for span in spans] == ["text", "text"]:
        return [replace(spans[0], tag="comment"), spans[1]]
    return spans


def _with_whole_lists(source: Source, spans: list[Span]) -> list[Span]:
    """What follows "and" is a further value, and no replaced one, which would vanish."""
    found = spans[:1]
    for before, span in pairwise(spans):
        is_listed = source.text[before.end : span.start].strip(" ,") in {"and", "und", "&"}
        found.append(
            replace(span, tag=before.tag) if span.tag == OLD and is_listed and not before.fixed else span
        )
    return found


def _with_removals(probe: Probe, spans: list[Span]) -> list[Span]:
    """Nothing can be added to a whole list, so the choices after "everything except" leave it."""
    for at, (whole, first) in enumerate(pairwise(spans), 1):
        arg = probe.command.arg(whole.slot)
        is_whole_list = arg and whole.fixed == "all" and meaning_of(arg).sort is Sort.LIST
        if is_whole_list and _has_negation(probe.source.text[whole.end : first.start]):
            added, removed = f"{whole.slot}=", f"{whole.slot}.remove="
            return spans[:at] + [replace(span, tag=span.tag.replace(added, removed)) for span in spans[at:]]
    return spans


def _has_negation(text: str) -> bool:
    return any(word.text in NEGATIONS for word in split(text))


def _with_former_numbers(probe: Probe, spans: list[Span]) -> list[Span]:
    """Of "from 12 to 15", an argument that takes one number gets the second."""
    found, text = list(spans), probe.source.text
    for at, (first, second) in enumerate(pairwise(spans)):
        if first.tag == second.tag and probe.sort(first) in {Sort.MARKS, Sort.NUMBER}:
            words = f"{text[: first.start]}#{text[first.end : second.start]}".lower()
            if words.endswith(("from # to ", "von # auf ")) and not (probe.command.aside or first.part):
                found[at] = replace(first, tag=OLD)
    return found


def _as_series(probe: Probe, span: Span) -> Span:
    """A name that fits several assignments needs no question after "all"."""
    arg, start = probe.command.arg(span.tag), start_of_all(probe.source.text, span.start)
    if start is None or not (arg and arg.required) or probe.sort(span) is not Sort.ITEM:
        return span
    whole = replace(span, tag=f"{span.tag}=all", start=start)
    titles = {each.id: each.title for each in probe.source.course.assignments}
    series = series_like(probe.source.typed(whole), titles)
    return whole if series and probe.values(span) == set(series) else span


def _is_spare(probe: Probe, span: Span, counts: Counter[str]) -> bool:
    """A second title, a date that is none, or a former value that nothing replaces."""
    if span.tag == OLD:
        return not (counts[NEW] or _has_negation(probe.source.text[: span.start]))
    if probe.sort(span) is Sort.DATE:
        return counts[span.arg] > 1 and not probe.values(span)
    return probe.sort(span) is Sort.TEXT and counts[span.arg] == 2


def _with_needed_person(probe: Probe, spans: list[Span]) -> list[Span]:
    """The tagger can overlook a name in another script than Latin, which it has seldom seen. If such words
    have no tag and name one person, that is the person whom the command still needs."""
    needed = next((arg for arg in probe.command.args if arg.required and arg.people), None)
    if needed is None:
        return spans
    said = [span for span in spans if span.arg in {needed.name, EXCEPT}]
    if any(span.tag != needed.name or probe.values(span) for span in said):
        return spans
    words = split(probe.source.free_text(spans))
    foreign = [word for word in words if word.text[0].isalpha() and not word.text[0].isascii()]
    if not foreign:
        return spans
    person = Span(needed.name, foreign[0].start, foreign[-1].end)
    is_free = all(span.end <= person.start or person.end <= span.start for span in spans)
    if is_free and len(probe.values(person)) == 1:
        return sorted([*spans, person], key=lambda span: span.start)
    return spans


def _with_needed_item(probe: Probe, spans: list[Span]) -> list[Span]:
    """A spare span with a title of the course is the item that the command still needs."""
    counts = Counter(span.arg for span in spans)
    items = (arg for arg in probe.command.args if arg.required and meaning_of(arg).sort is Sort.ITEM)
    needed = next((arg for arg in items if not (counts[arg.name] or arg.people)), None)
    if needed is None:
        return spans
    for span in spans:
        as_item = replace(span, tag=needed.name)
        if _is_spare(probe, span, counts) and len(probe.values(as_item)) == 1:
            return [as_item if each == span else each for each in spans]
    return _with_strangers_as_item(probe, spans, needed.name)


def _with_strangers_as_item(probe: Probe, spans: list[Span], tag: str) -> list[Span]:
    """A title in an unknown language looks like the names of people, whom the course does not have."""
    strangers = [
        span
        for span in spans
        if span.tag != EXCEPT and probe.sort(span) is Sort.PEOPLE and not probe.values(span)
    ]
    if not strangers:
        return spans
    item = Span(tag, strangers[0].start, strangers[-1].end)
    others = [span for span in spans if span not in strangers]
    has_person = any(span.tag == strangers[0].tag for span in others)
    if has_person and is_in_title(probe, item) and len(probe.values(item)) == 1:
        return sorted([*others, item], key=lambda span: span.start)
    return spans


def _untagged_day(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """A command for one day would take today. The message's only date is likelier, also within a reason."""
    arg = next((arg for arg in probe.command.args if arg.kind is Kind.DAY), None)
    if arg is None or any(span.arg == arg.name for span in spans):
        return []
    words = split(probe.source.free_text(spans))
    found: list[Span] = []
    for count in range(DAY_WORDS_MAX, 0, -1):
        for first, last in zip(words, words[count - 1 :], strict=False):
            span = Span(arg.name, first.start, last.end)
            is_free = all(each.end <= span.start or span.end <= each.start for each in (*spans, *found))
            # "Sat", "so" and a bare number are seldom days.
            if is_free and len(LooseDate.of(probe.source.typed(span)).day) > 4:
                found += [span] if any(isinstance(each, LooseDate) for each in probe.values(span)) else []
    return found if len(found) == 1 else []


async def add_described_text(job: Job, row: Row) -> None:
    """Finds an announcement or question by the request's rarer words, if no other one has any of them."""
    source = job.source
    needed = (arg for arg in job.command.args if arg.required)
    arg = next((arg for arg in needed if row.keys().isdisjoint((arg.name, *arg.replaced_by))), None)
    if arg is None or source.words or source.chat.role is Role.STUDENT:
        return
    meaning, probe = meaning_of(arg), Probe(source, job.command)
    letters = next((letter for letter in "NQ" if letter in meaning.letters), "")
    own = [span for span in job.spans if span.arg == arg.name]
    if meaning.sort is not Sort.ITEM or not letters or any(span.fixed for span in own):
        return
    words = _rare_words(source.free_text(span for span in job.spans if probe.sort(span) is Sort.TEXT))
    slot = Slot(job, arg, meaning, own, row)
    offered = await slot.choices()
    shared = {
        entry.id: words & _rare_words(entry.text)
        for entry in await entries(slot, letters)
        if entry.id in offered
    }
    fitting = [item for item, common in shared.items() if common]
    if len(fitting) == 1 and all(shared[fitting[0]] & _rare_words(source.typed(span)) for span in own):
        row[arg.name] = fitting[0]
        job.failed.difference_update(own)
        job.taken.update(own)


def _rare_words(text: str) -> set[str]:
    words = {word.text for word in split(text[:TEXT_CHARACTERS_COMPARED]) if len(word.text) > 3}
    return words - frequent_words()
