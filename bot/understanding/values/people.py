"""People and sections. A name that fits nobody or several stays as typed, so that the command asks."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from bot.arguments.further_rows import ALSO, further_rows
from bot.arguments.kept_lists import KEPT_LISTS
from bot.arguments.sections import ALL, SECTION, chosen_sections
from bot.arguments.selection import CONDITIONS, meeting_all, parsed_conditions, selection_of
from bot.chat import Chat
from bot.core.bad_values import BadValue
from bot.core.errors import BadArgument
from bot.core.messages import Role
from bot.understanding.tags import EXCEPT, OLD, REFERENCES, Span
from bot.understanding.values import names
from bot.understanding.values.number_words import read_number, read_positions, start_of_all
from bot.understanding.values.slot import Job, Row, Slot
from bot.understanding.wording import frequent_words
from documents.language.name_search import Fit
from documents.language.person_names import (
    people_called,
    people_fitting,
    people_like,
    people_nicknamed,
    without_possessive,
)

SELECTING = (*CONDITIONS, SECTION)
TOP = "sort.count"
ABOUT_WORK = frozenset({"state", "below", "above", "atleast", "atmost", "extension"})
"""Without an assignment of their own, these conditions are about that of the command."""


def full_names(slot: Slot) -> dict[str, str]:
    """The people whom the argument takes, by username."""
    among = slot.arg.people.among if slot.arg.people else "students"
    return {
        user.username: user.display_name
        for user in slot.course.users
        if among in {"everybody", "students" if user.role == Role.STUDENT.value else "staff"}
    }


def _class(slot: Slot, section: str = "") -> list[str]:
    students = (user for user in slot.course.users if user.role == Role.STUDENT.value and not user.disabled)
    return [user.username for user in students if not section or section in user.sections]


def _listed(slot: Slot) -> list[str]:
    words = KEPT_LISTS.expanded(slot.chat.username, slot.earlier)
    return [name.strip() for name in words.split(",") if name.strip()]


def people_in(slot: Slot, span: Span, *, or_typed: bool = False) -> list[str]:
    """The usernames that a span means. With `or_typed`, an unclear name is returned as it is."""
    known, typed = full_names(slot), slot.typed(span)
    shown = [each for each in slot.recent.people if each in known or not known]
    if span.part.endswith("position"):
        return [shown[at] for at in read_positions(typed, len(shown))]
    if span.fixed == "other":
        return _other(slot, shown)
    if span.fixed:
        earlier = [each for each in _listed(slot) if each in known]
        assistants = [user.username for user in slot.course.users if user.assistant]
        everybody = [each for each in _class(slot) if each in known] or assistants
        return {"me": [slot.chat.username], "all": everybody, "that": earlier or shown}.get(span.fixed, [])
    found = people_like(typed, known)
    is_account = slot.arg.people and (slot.arg.people.in_full or slot.arg.people.among == "everybody")
    if not (found or is_account or typed.lower() in frequent_words()):
        found = people_nicknamed(typed, known)
    if len(found) > 1 and typed.endswith("s") and people_called(typed, known).fit < Fit.WORDS:
        name = without_possessive(typed)
        if name == typed and start_of_all(slot.job.source.text, span.start) is not None:
            return found
        typed = typed.removesuffix("s")  # the command would take "Hannahs" for Hannah Smith
    return [without_possessive(typed)] if or_typed and len(found) != 1 else found


def _other(slot: Slot, shown: Sequence[str]) -> list[str]:
    """The other one of two who were shown, or who share a name."""
    known, chosen = full_names(slot), _listed(slot)
    words = [word for username in chosen for word in known.get(username, "").split()]
    namesakes = {each for word in words for each in people_like(word, known)}
    others = set(shown).difference(chosen) or namesakes.difference(chosen)
    return list(others) if len(others) == 1 else []


def _named(slot: Slot, span: Span) -> list[str]:
    """People, or the members of a section."""
    if span.fixed and span.fixed not in REFERENCES:
        return [span.fixed]
    sections = [] if span.fixed or span.part else names.sections_like(slot.typed(span), slot.course.sections)
    if slot.meaning.letters and not (span.fixed or people_in(slot, span)):
        titled = names.names_like(slot.typed(span), {each.id: each.title for each in slot.course.assignments})
        return titled if len(titled) == 1 else [slot.typed(span)]
    if not sections:
        return people_in(slot, span, or_typed=True)
    if len(sections) > 1 or (people_in(slot, span) and slot.typed(span) not in sections):
        return [slot.typed(span)]
    if slot.arg.people and slot.arg.people.or_section and not slot.job.tagged(EXCEPT):
        return sections
    return _class(slot, sections[0])


async def read_people(slot: Slot) -> list[str]:
    spans = slot.take("", "position", "more")
    conditions = [span for span in slot.spans if span not in spans]
    if not (slot.spans or slot.earlier):
        return _everybody_else(slot)
    fixed = {span.fixed for span in spans}
    is_own = fixed == {"me"} and slot.chat.role is Role.STUDENT
    is_everybody = fixed == {"all"} and not (slot.job.tagged(EXCEPT) or slot.meaning.separator)
    is_everybody = is_everybody and not (slot.arg.people and slot.arg.people.among == "staff")
    if (is_own or is_everybody) and not (slot.arg.required or conditions):
        return []
    named = [_named(slot, span) for span in spans]
    found = [username for usernames in named for username in usernames]
    if conditions:
        slot.give_up(span for span, usernames in zip(spans, named, strict=True) if not usernames)
        selected = await _selected(slot, conditions)
        # "Those of them who are late" are fewer, but "Ada and all who are late" are more.
        is_among = bool(found) and all(
            span.fixed or len(each) > 1 for span, each in zip(spans, named, strict=True)
        )
        found = [each for each in selected if each in found] if is_among else [*found, *selected]
        if not (selected and found):
            return slot.give_up() or slot.unclear()
    else:
        if found:
            slot.give_up(span for span, usernames in zip(spans, named, strict=True) if not usernames)
        elif spans:
            return slot.unclear()
        found = _corrected(slot, found, lambda span: _named(slot, span))
    found = without_excluded(slot, list(dict.fromkeys(found)))
    return [slot.meaning.separator.join(found)] if slot.meaning.separator else found


def _everybody_else(slot: Slot) -> list[str]:
    """The class without the exceptions, if the command needs a list and the request names only those."""
    people, everybody = slot.arg.people, _class(slot)
    if not (slot.arg.required and people and people.with_commas):
        return []
    rest = without_excluded(slot, everybody)
    return [] if rest == everybody else rest


def _corrected(slot: Slot, named: list[str], read: Callable[[Span], list[str]]) -> list[str]:
    """A new name replaces a single one, and joins a list. Names from the list itself narrow it."""
    earlier = [each for each in _listed(slot) if each != ALL]
    replaced = {each for span in slot.job.tagged(OLD) for each in read(span)}.intersection(earlier)
    joins = len(earlier) > 1 and set(named).isdisjoint(earlier)
    if replaced or joins or slot.has("more") or not named:
        return [*(each for each in earlier if each not in replaced), *named]
    return named


def without_excluded(slot: Slot, people: list[str]) -> list[str]:
    """Subtracts only if it knows everybody on both sides, and somebody remains."""
    known = full_names(slot).keys()
    for span in slot.job.tagged(EXCEPT):
        members = [
            each
            for name in people
            for each in (_class(slot, name) if name in slot.course.sections else [name])
        ]
        among = [each for each in people_in(slot, span) if each in members]
        left_out = among if len(among) == 1 else _named(slot, span)
        rest = [each for each in members if each not in left_out]
        if left_out and rest and known >= {*members, *left_out}:
            people = rest
            slot.job.taken.add(span)
    return people


async def _selected(slot: Slot, conditions: Sequence[Span]) -> list[str]:
    """The students who meet the conditions; nobody if one of them is not understood."""
    spans = [replace(span, tag=span.tag.partition(".")[2]) for span in conditions]
    counts = [read_number(slot.typed(span)) for span in spans if span.tag == TOP]
    spans = [span for span in spans if span.tag != TOP]
    command = replace(slot.job.command, args=(*SELECTING, ALSO), present=None, aside=False)
    job = Job(replace(slot.job.source, words={}), command, spans, slot.job.read_rows)
    is_about_work = slot.assignment and any(span.arg in ABOUT_WORK for span in spans)
    rows = await job.read_rows(job, {"assignment": slot.subject} if is_about_work else {})
    slot.job.refusal = slot.job.refusal or job.refusal
    if job.unused or not spans or None in counts:
        return []
    if any(row.keys() != {"assignment"} for row in rows):  # an assignment alone leaves out nobody
        slot.job.taken.update(conditions)
    return await students_meeting(slot.chat, rows, int(counts[0] or 0) if counts else None)


async def students_meeting(chat: Chat, rows: Sequence[Mapping[str, str]], count: int | None) -> list[str]:
    """For each row of conditions, the first students who meet them. Nobody if one is invalid."""
    found: list[str] = []
    for row in rows:
        try:
            together = (row, *further_rows(row.get(ALSO.name)))
            chosen = [await selection_of(chat, parsed_conditions(each)) for each in together]
            sections = await chosen_sections(chat, row.get(SECTION.name))
            students = await meeting_all(chat.in_sections(sections), chosen)
        except BadValue, BadArgument:
            return []
        found += (each.username for each in students.rows[:count])
    return found


def keep_in_one_list(job: Job, row: Row) -> None:
    """Whom a correction calls present is no longer absent."""
    lists = {
        arg.name: [name.strip() for name in row[arg.name].split(",")]
        for arg in job.command.args
        if arg.people and arg.people.several and arg.name in row
    }
    said = {span.arg for span in job.spans} & lists.keys()
    moved = {person for name in said for person in lists[name]}
    for name in lists.keys() - said:
        if moved.issuperset(lists[name]):
            del row[name]
        elif not moved.isdisjoint(lists[name]):
            row[name] = ", ".join(person for person in lists[name] if person not in moved)


async def read_search(slot: Slot) -> list[str]:
    known, words = full_names(slot), []
    for span in slot.take("", "position"):
        typed = without_possessive(slot.typed(span))
        if not (span.fixed or span.part) and people_fitting(typed, known):
            words.append(typed)
            continue
        found = people_in(slot, span, or_typed=True)
        words += [known.get(found[0], found[0])] if len(found) == 1 else slot.give_up([span])
    return words


def _sections_in(slot: Slot, span: Span) -> list[str]:
    sections, typed = slot.course.sections, slot.typed(span)
    if span.fixed and span.fixed not in REFERENCES - {ALL}:
        return [span.fixed]
    own = [
        each for user in slot.course.users if user.username == slot.chat.username for each in user.sections
    ]
    if span.fixed == "me":
        return own or [typed]
    shown = {
        each for user in slot.course.users if user.username in slot.recent.people for each in user.sections
    }
    current = [each for name in _listed(slot) for each in names.sections_like(name, sections)] or list(shown)
    if span.fixed == "other":
        found = [each for each in sections if each not in (current or own)]
    else:
        found = current if span.fixed else names.sections_like(typed, sections)
    return found if len(found) == 1 else [typed]


async def read_sections(slot: Slot) -> list[str]:
    found = [each for span in slot.take("", "more") for each in _sections_in(slot, span)]
    if not slot.meaning.separator:
        return found or [slot.earlier]
    if found != [ALL]:
        found = _corrected(
            slot, [each for each in found if each != ALL], lambda span: _sections_in(slot, span)
        )
    for span in slot.job.tagged(EXCEPT):
        left_out = _sections_in(slot, span)
        rest = [
            each for each in (slot.course.sections if found in ([], [ALL]) else found) if each not in left_out
        ]
        if rest and set(slot.course.sections) >= {*left_out, *rest}:
            found = rest
            slot.job.taken.add(span)
    return [slot.meaning.separator.join(dict.fromkeys(found)) or slot.earlier]


async def read_new_name(slot: Slot) -> list[str]:
    """A username, a full name, or both. A new first or last name keeps the rest."""
    username, name = slot.arg.parse(slot.earlier) if slot.arg.takes(slot.earlier) else ("", "")
    name = slot.one() or name
    if slot.has("first", "last"):
        if slot.has("") and " " not in name:  # the other half of the name
            name = " ".join(slot.words("first", "", "last"))
        stored = (user.display_name for user in slot.course.users if user.username == slot.subject)
        if not (words := (name or next(stored, "")).split()):
            return []
        name = " ".join(
            [slot.one("first") or words[0], *words[1:-1], *(slot.words("last") or words[1:][-1:])]
        )
    username = slot.one("username").lower() or username
    if name[:1].islower() if " " in name else name.istitle():  # the parser would take it for a username
        username = username or slot.subject
    return [f"{username} {name}".strip()]
