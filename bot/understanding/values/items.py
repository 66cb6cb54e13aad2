"""Items by their id, their title, a reference such as "the other one", or a description."""

import re
from collections.abc import Sequence
from dataclasses import replace

from bot import arguments
from bot.arguments.all_assignments import ALL
from bot.arguments.days import day_of
from bot.arguments.titles import id_or_title_start
from bot.arguments.weeks import week_named, week_of
from bot.client import Grade, Material, Submission
from bot.core.dates import elapsed
from bot.core.declarations.understanding import Suitability
from bot.core.messages import Role
from bot.understanding.tags import EXCEPT, REFERENCES, Span
from bot.understanding.values import names
from bot.understanding.values.catalog import NEWEST, TEXT_CHARACTERS_COMPARED, Entry, entries
from bot.understanding.values.dates import days_meant
from bot.understanding.values.families import family, is_any_work, titled_family
from bot.understanding.values.number_words import read_position
from bot.understanding.values.people import full_names, people_in, without_excluded
from bot.understanding.values.slot import Slot, Source, records
from bot.understanding.values.weeks import week_number
from documents.language.name_search import called
from documents.language.names import Item, ids_meant, is_of_kind
from documents.language.names_nouns import GENERAL, KINDS, NOUNS, PLURALS
from documents.language.person_names import people_like
from documents.language.words import content_words, folded, split, stem

DESCRIPTIONS = ("student", "assignment", "material", "topic", "date", "week", "kind", "register", "section")
_THE_REST = re.compile(r"\b(?:else|others?|rest|remaining|anderen|übrigen)\b", re.IGNORECASE)
_TIMELY = (Suitability.EXPECTED, Suitability.FITS)


async def read_items(slot: Slot) -> list[str]:
    letters = slot.meaning.letters
    has_id = any(arguments.is_item_id(arguments.plain_id(slot.typed(span)), "S") for span in slot.spans)
    describes_work = slot.has("student") or (slot.has("assignment") and _names_work(slot))
    if "S" in letters and describes_work and not has_id:
        return await _work(slot)
    spans = slot.take("", "position", *DESCRIPTIONS)
    if not spans:
        return await _without_excluded(slot, [slot.earlier]) if slot.earlier else []
    if not slot.arg.required and all(span.part == "register" for span in spans):
        registers = {entry.text for entry in await entries(slot, letters)}
        return [slot.earlier] if len(registers) < 2 else slot.give_up()  # "the lectures" are not one meeting
    groups = [[span for (span,) in record.values()] for record in records(spans)]
    parts = [span.part for span in spans]
    shared = [span for span in spans if span.part in DESCRIPTIONS and parts.count(span.part) == 1]
    found = []
    for group in groups:
        own = await _described(replace(slot, spans=list(dict.fromkeys((*group, *shared)))))
        if not own and len(groups) > 1:
            slot.give_up(group)
        found += own
    return await _without_excluded(slot, found)


def _names_work(slot: Slot) -> bool:
    """Whether an assignment alone is only a part of the value."""
    return bool(slot.arg.people) or "A" not in slot.meaning.letters or slot.earlier.startswith("S")


async def _described(slot: Slot) -> list[str]:
    """The slot has the spans for one item, or for all of a kind."""
    letters, first = slot.meaning.letters, slot.spans[0]
    is_all = any(span.fixed == "all" for span in slot.spans)
    takes_words = slot.arg.takes("any words")
    if len(slot.spans) == 1 and (word := await _plain_word(slot, first)) is not None:
        return [word]
    found = await entries(slot, "S" if slot.arg.people else letters)
    ids = [entry.id for entry in found]
    # References come last, because "the latest" is the latest of those that fit.
    for span in sorted(slot.spans, key=lambda span: span.part not in DESCRIPTIONS):
        ids = await _fitting(slot, span, [entry for entry in found if entry.id in ids])
    if is_all:
        offered = await slot.choices() if slot.arg.choices else ids
        return [each for each in ids if each in offered] or slot.give_up()
    if all(span.part == "assignment" for span in slot.spans):
        # An assignment stands for its submissions, also if the command has nothing to do for it.
        ids = [each for each in ids if each.startswith("A")] or ids
    if len(ids := await narrowed(slot, ids)) == 1:
        return ids
    said = [
        span for span in slot.spans if not span.fixed and span.part in {"", "material", "assignment", "topic"}
    ]
    if takes_words:
        return await _search_words(slot, said)
    is_title = bool(said) and said[0].part != "topic" and not slot.arg.takes(slot.typed(said[0]))
    if is_title and set(letters) & set("AM") and not slot.meaning.unclear_word:
        typed = slot.typed(said[0])
        if not ids or len(called(typed, {entry.id: entry.text for entry in found})) > 1:
            slot.give_up(said[1:])
            return [typed]  # the command says that there is none, or asks which
    if not slot.meaning.unclear_word:
        slot.give_up(span for span in slot.spans if not span.fixed and (not ids or span.part == "topic"))
    return slot.unclear()


async def _plain_word(slot: Slot, span: Span) -> str | None:
    """The value, if it needs no list. An unknown id counts: the command then says so."""
    if span.fixed == "all" and not _is_limited(slot, slot.typed(span)):
        return next(filter(slot.arg.takes, (ALL, "all")), None if slot.arg.required else "")
    if span.fixed:
        return None if span.part or span.fixed in REFERENCES else span.fixed
    typed = slot.typed(span)
    if arguments.is_item_id(arguments.plain_id(typed), slot.meaning.letters):
        ids = await narrowed(slot, titled(slot.job.source, typed, slot.meaning.letters))
        return id_or_title_start(arguments.plain_id(typed), ids)
    if slot.arg.takes("any words"):
        if span.part == "week" or week_named(typed) is not None:
            return (
                await _search_words(replace(slot, spans=[replace(span, tag=f"{span.arg}.week")]), [span])
            )[0]
        if span.part == "topic" and "M" in slot.meaning.letters and not _is_search(slot):
            found = await slot.chat.lms.get_all(Material, words=typed, limit=2)
            return found[0].id if len(found) == 1 else None
    return None


def _is_limited(slot: Slot, typed: str) -> bool:
    """Whether "all" has an exception, or means a family."""
    if slot.job.tagged(EXCEPT) or kinds_in(typed) - GENERAL:
        return True
    is_named = titled_family(typed, assignment_items(slot.job.source)) or re.search(r"\d", typed)
    is_unknown = "A" in slot.meaning.letters and not (kinds_in(typed) or is_any_work(typed))
    return slot.arg.required and bool(is_named or is_unknown)


def _is_search(slot: Slot) -> bool:
    """A search finds the page that has a topic, so the topic need not be narrowed to a title."""
    return slot.job.command.aside and slot.meaning.letters == "M"


async def _search_words(slot: Slot, said: Sequence[Span]) -> list[str]:
    if slot.has("week") and (week := await week_number(slot, slot.one("week"))) is not None:
        return _material_for_week(slot, week) or [f"week {week}"]
    said = [span for span in said if span.part == "topic"] or said
    slot.give_up(span for span in slot.spans if span.part in {"date", "week", "position"} or not said)
    return [" ".join(map(slot.typed, said))]


def _material_for_week(slot: Slot, week: int | None) -> list[str]:
    """In a course without weeks, "week 8" is the eighth material."""
    dated = (*map(week_of, slot.course.materials), *map(week_of, slot.course.assignments))
    if week is None or "M" not in slot.meaning.letters or any(each is not None for each in dated):
        return []
    found = titled(slot.job.source, f"week {week}", "M")
    return found if len(found) == 1 else []


async def narrowed(slot: Slot, ids: list[str]) -> list[str]:
    """Of several, those that the command can act on, then those for which it makes sense now, and only then
    the one that the conversation is about."""
    if len(ids) < 2:
        return ids
    job, offered = slot.job, await slot.choices()
    ids = [each for each in ids if each in offered] or ids
    if job.source.preferred in ids:
        return [job.source.preferred]
    fits = {each: await job.source.suitability(job.command, {slot.arg.name: each}) for each in ids}
    is_named = any(not span.fixed for span in slot.spans)
    meant = [each for each in ids if not is_named or fits[each] in _TIMELY] or ids
    shown = [each for each in slot.recent.items if each[0] == ids[0][0]]
    meant = shown if len(shown) == 1 and shown[0] in meant and not slot.earlier else meant
    if len(meant) == 1 and is_named:
        job.passed_over += (each for each in ids if each not in meant)
    return meant


async def _fitting(slot: Slot, span: Span, found: Sequence[Entry]) -> list[str]:
    typed = slot.typed(span)
    texts = {entry.id: entry.text[:TEXT_CHARACTERS_COMPARED] for entry in found}
    match span.part:
        case "student":
            # The id of a thread is enough if its author is hidden.
            given = {arguments.plain_id(slot.typed(each)) for each in slot.spans if not each.part}
            known = full_names(slot).values()
            hidden = [entry.id for entry in found if entry.id in given and entry.person not in known]
            ids = [each for each in hidden if each.startswith("Q")] or _of_person(slot, span, found)
        case "assignment":
            wanted = await assignments_in(slot, span)
            unbound = {
                entry.id: texts[entry.id] for entry in found if not entry.assignment and entry.id[0] != "M"
            }
            ids = [entry.id for entry in found if entry.assignment in wanted] or names.names_like(
                typed, unbound
            )
        case "topic" | "register":
            ids = names.names_like(typed, texts) if _is_search(slot) else names.texts_about(typed, texts)
            if not ids and span.part == "register" and slot.has("", "date"):  # the day may be enough
                slot.give_up([span])
                ids = list(texts)
        case "section":
            sections = names.sections_like(typed, slot.course.sections)
            ids = [entry.id for entry in found if entry.section in sections]
        case "date":
            ids = _on_day(slot, typed, found)
        case "week":
            week = await week_number(slot, typed)
            ids = [entry.id for entry in found if week is not None and entry.week == week]
            ids = ids or [each for each in _material_for_week(slot, week) if each in texts]
        case "kind":
            ids = [entry.id for entry in found if entry.kind == span.fixed]
        case "position":
            listed = [each for each in slot.recent.items if each in texts]
            listed = listed or [each for each in await slot.choices() if each in texts]
            at = read_position(typed, len(listed))
            ids = [] if at is None else [listed[at]]
        case _:
            ids = await _referred(slot, span, found) if span.fixed else _called(slot, span, found)
            ids = [each for each in _nearest(slot, span) if each in texts] or ids
    slot.job.matched += (texts.get(each, "") for each in ids)
    return ids


def _nearest(slot: Slot, span: Span) -> Sequence[str]:
    """If "the last quiz" can mean several, a list shows them all."""
    if not slot.job.command.aside or span.fixed not in {"", "latest", "next"}:
        return ()
    ids = names.nearest_at_end(slot.job.source.text[: span.end], assignment_items(slot.job.source))
    return ids if len(ids) > 1 else ()


def _with_noun(slot: Slot, span: Span) -> str:
    """ "Lab 2" for the "2" of "labs 1 and 2", and of "no, 2" below a card for Lab 1."""
    typed = slot.typed(span)
    if not typed.isdecimal():
        return typed
    before = [each.title for each in slot.course.assignments if each.id == slot.earlier]
    before += (slot.typed(each) for each in slot.job.spans if each.tag == span.tag and each.end < span.end)
    nouns = [found[0] for words in before if (found := re.match(r"\D+(?=\d)", words))]
    return "".join(nouns[-1:]) + typed


def _called(slot: Slot, span: Span, found: Sequence[Entry]) -> list[str]:
    typed, texts = (
        _with_noun(slot, span),
        {entry.id: entry.text[:TEXT_CHARACTERS_COMPARED] for entry in found},
    )
    letters = "M" if span.part == "material" else slot.meaning.letters
    ids = [each for each in titled(slot.job.source, typed, letters) if each in texts]
    if ids or set(letters) & set("AM"):
        return ids
    if numbered := re.fullmatch(r"\D*[ #](\d+)", typed):  # "question 3"
        ids = [each for each in texts if each[1:] == numbered[1] and not slot.arg.takes(typed)]
    return _on_day(slot, typed, found) if days_meant(slot, typed) else ids or names.names_like(typed, texts)


def _on_day(slot: Slot, typed: str, found: Sequence[Entry]) -> list[str]:
    days = days_meant(slot, typed)
    return [entry.id for entry in found if entry.date and day_of(entry.date, slot.chat.calendar) in days]


def _of_person(slot: Slot, span: Span, found: Sequence[Entry]) -> list[str]:
    known = full_names(slot)
    wanted = [known[each] for each in people_in(slot, span) if each in known]
    people = {entry.id: entry.person for entry in found if entry.person}
    if wanted:
        return [key for key, person in people.items() if any(called(name, {key: person}) for name in wanted)]
    return [] if span.fixed else people_like(slot.typed(span), people)


def assignment_items(source: Source) -> list[Item]:
    now = source.chat.calendar.now()
    return [
        Item(
            each.id,
            each.title,
            bool(each.questions),
            elapsed(now, each.due).total_seconds(),
            each.rules.on_paper,
            each.instructions,
        )
        for each in source.course.assignments
    ]


def titled(source: Source, typed: str, letters: str = "A") -> list[str]:
    """The assignments or materials that the words name."""
    if arguments.is_item_id(arguments.plain_id(typed), letters):
        return list(ids_meant(arguments.plain_id(typed), assignment_items(source)))
    lists = {
        "A": assignment_items(source),
        "M": [Item(each.id, each.title) for each in source.course.materials],
    }
    return [each for letter in letters if letter in lists for each in names.items_like(typed, lists[letter])]


def has_title_word(source: Source, typed: str) -> bool:
    """Whether the words name one assignment by a word of its title, whatever they call its kind."""
    terms = {word for word in content_words(typed) if word not in KINDS}
    ids = [each.id for each in source.course.assignments if terms <= set(content_words(each.title))]
    return any(map(str.isalpha, terms)) and len(ids) == 1 and ids == titled(source, typed)


async def assignments_in(slot: Slot, span: Span) -> list[str]:
    if span.fixed:
        return await _referred(slot, span, await entries(slot, "A"))
    return titled(slot.job.source, _with_noun(slot, span))


def kinds_in(typed: str) -> set[str]:
    return {KINDS[word.text] for word in split(typed) if word.text in NOUNS}


def _series(slot: Slot, span: Span) -> list[str]:
    """ "All homeworks" are those that have this word in their titles, if several do."""
    titles = {each.id: each.title for each in slot.course.assignments}
    nouns = {*map(stem, content_words(slot.typed(span))[-1:])} - {"assignment"}
    named_so = [
        each for each, title in titles.items() if not nouns.isdisjoint(map(stem, content_words(title)))
    ]
    return (
        named_so if span.fixed == "all" and len(named_so) > 1 else names.series_like(slot.typed(span), titles)
    )


async def _referred(slot: Slot, span: Span, found: Sequence[Entry]) -> list[str]:
    """A noun in the span narrows the reference: "the other lab", "all quizzes"."""
    kinds = kinds_in(slot.typed(span))
    if span.fixed != "next" and folded(slot.typed(span)) not in PLURALS:  # "assignments" are no quizzes
        kinds.discard("assignment")
    others = {
        item.id
        for item in assignment_items(slot.job.source)
        if not all(is_of_kind(item, kind) for kind in kinds)
    }
    if span.fixed == "all" and slot.arg.required:
        members = family(slot.typed(span), assignment_items(slot.job.source))
        others = {each.id for each in slot.course.assignments}.difference(members)
    elif span.fixed != "that" and (series := _series(slot, span)):
        others = {each.id for each in slot.course.assignments}.difference(series)
    ids = [entry.id for entry in found if entry.id not in others]
    earlier = [each for each in slot.earlier.split() if each in ids]
    shown = [each for each in slot.recent.items if each in ids]
    if span.fixed == "that":
        works = [each for each in shown if each.startswith("S")]
        shown = works if len(works) == 1 else [each for each in shown if each not in works] or works
        is_the_only = len(ids) == 1 and slot.arg.required
        return earlier or shown or (ids if kinds or is_the_only else await _default(slot))
    if span.fixed == "other":
        rest = [each for each in ids if each not in (earlier or shown[:1])]
        return [each for each in rest if each in shown] or rest
    if span.fixed == "all":
        return ids
    if span.fixed == "latest" and len(slot.spans) == 1 and (own := await _default(slot)):
        return own
    offered, now = set(await slot.choices()).intersection(ids) or set(ids), slot.chat.calendar.now()
    if span.fixed == "latest" and slot.chat.role is Role.STUDENT and not (kinds or slot.arg.required):
        handed_in = [entry.assignment for entry in await entries(slot, "S") if entry.assignment in offered]
        offered = set(handed_in[:1]) or offered  # "my last upload"
    ordered = sorted(
        (entry for entry in found if entry.id in offered),
        key=lambda entry: (entry.date or now, arguments.number_of(entry.id)),
    )
    past = [entry.id for entry in ordered if (entry.date or now) <= now]
    coming = [entry.id for entry in ordered if entry.id not in past]
    if span.fixed == "next":
        return coming[:1] or [each for each in past if each[0] not in "AM"][:1]
    return past[-1:] or sorted(coming, key=arguments.number_of)[-1:]


async def _default(slot: Slot) -> list[str]:
    """The user's last question, if the argument is about that by default."""
    if not slot.meaning.is_last_question:
        return []
    if slot.chat.role is Role.GROUP:
        return [entry.id for entry in await entries(slot, "Q")][:1]
    latest = await slot.chat.lms.latest_own_thread() if slot.chat.role is Role.STUDENT else None
    return [latest.id] if latest else []


async def read_item_or_default(slot: Slot) -> list[str]:
    if slot.spans or slot.earlier or not slot.meaning.is_last_question:
        return await read_items(slot)
    shown = [each for each in slot.recent.items if each.startswith("Q")]
    return shown if len(shown) == 1 else await _default(slot)


async def _without_excluded(slot: Slot, ids: list[str]) -> list[str]:
    for span in slot.job.tagged(EXCEPT):
        found = [entry for entry in await entries(slot, slot.meaning.letters) if entry.id in ids]
        named = titled(slot.job.source, slot.typed(span), f"A{slot.meaning.letters}")
        left_out = _of_person(slot, span, found) or [
            entry.id for entry in found if entry.id in named or entry.assignment in named
        ]
        if left_out and len(left_out) < len(ids):
            ids = [each for each in ids if each not in left_out]
            slot.job.taken.add(span)
    return ids


async def _work(slot: Slot) -> list[str]:
    """Submissions by student and assignment. A correction of one keeps the other."""
    assignment, student = await work_parts(slot, slot.earlier)
    students = [each for span in slot.take("student") for each in people_in(slot, span, or_typed=True)]
    students = without_excluded(slot, students) if slot.has("student") else [student]
    slot.job.taken.update(span for span in slot.spans if not span.part and span.fixed)
    fits = [await assignments_in(slot, span) for span in slot.take("assignment")]
    if not all(fits):
        return slot.give_up() or slot.unclear()
    found = []
    for ids in fits or [[assignment] if assignment else []]:
        graded = await _graded_before(slot, ids, students)
        for student in [each for each in students if each not in graded] or [""]:
            found += await _work_of(slot, ids, student) or slot.give_up() or slot.unclear()
    return found


async def _graded_before(slot: Slot, ids: Sequence[str], students: Sequence[str]) -> set[str]:
    """Whom points for "everybody else" leave out: those who have a grade or an excuse for this assignment."""
    said = (slot.typed(span) for span in slot.spans if (span.part, span.fixed) == ("student", "all"))
    if not (any(map(_THE_REST.search, said)) and len(ids) == 1 and slot.job.command.arg("points")):
        return set()
    return {grade.student for grade in await slot.chat.lms.get_for(Grade, students, assignment_id=ids[0])}


async def work_parts(slot: Slot, work: str) -> tuple[str, str]:
    """The assignment and the student of "S7" or "A1 ada"."""
    if arguments.is_item_id(work, "S"):
        submission = await slot.chat.lms.get(Submission, work)
        return submission.assignment_id, submission.student
    assignment, _space, student = work.partition(" ")
    return (assignment, student) if arguments.is_item_id(assignment, "A") else ("", "")


async def _work_of(slot: Slot, assignments: Sequence[str], student: str) -> list[str]:
    """The newest submission. Of several assignments: the one that was shown, or the one without a grade."""
    found = []
    if student in full_names(slot):
        works = (await slot.chat.lms.get_part(Submission, NEWEST, student=student)).items
        found = [work for work in works if not assignments or work.assignment_id in assignments]
    if slot.has("date"):
        days = days_meant(slot, slot.one("date"))
        found = [work for work in found if day_of(work.submitted_at, slot.chat.calendar) in days]
    if any(span.fixed == "latest" and not span.part for span in slot.spans):
        found = found[:1]
    shown = [each for each in slot.recent.items if each.startswith("A")]
    if len(shown) == 1 and (not assignments or shown[0] in assignments):
        assignments, found = shown, [work for work in found if work.assignment_id in shown]
    newest = list({work.assignment_id: work for work in reversed(found)}.values())
    meant = newest if len(newest) == 1 else [work for work in newest if not work.graded]
    if len(meant) == 1:
        return [meant[0].id]
    return [f"{assignments[0]} {student}".strip()] if slot.arg.people and len(assignments) == 1 else []
