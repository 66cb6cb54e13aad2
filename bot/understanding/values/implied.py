"""The item or person of a request that no span names, and the admission or result that it asks about."""

import re
from collections.abc import Sequence
from itertools import pairwise, takewhile
from operator import eq

from bot.arguments.all_assignments import ALL
from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.declarations.meanings import Sort
from bot.core.errors import unless_failed
from bot.core.messages import Role
from bot.understanding.intents import Template
from bot.understanding.tags import GENERAL_TAGS, UNUSED, Span
from bot.understanding.unused import COMMON_INTENTS
from bot.understanding.values.catalog import ITEMS_READ
from bot.understanding.values.families import RANGE, family, is_plural, titled_family
from bot.understanding.values.items import assignment_items, has_title_word, titled
from bot.understanding.values.number_words import start_of_all
from bot.understanding.values.probes import CHARACTERS_MAX, Probe, is_in_title
from bot.understanding.values.readers import meaning_of
from bot.understanding.values.slot import Job, Row, Slot, Source
from bot.understanding.wording import everyday_words
from documents.language.names import Form, Name, Spelling, name_assignments
from documents.language.names_nouns import NOUNS, PLURALS
from documents.language.words import content_words, folded, split, words_of

WORDS_MAX = 200
ALL_WORDS = words_of("all every everything alle alles")
NOUN_WORDS_MAX = 5
_AFTER_NOUN = words_of(
    "| , ; . : and but except by to for on in at from until due are is und ausser um auf bis"
)
_NUMBERS = re.compile(rf" ?(?:{RANGE.pattern}|\d\d?(?:(?:,|,? and|,? und) \d\d?\b)+)", re.IGNORECASE)
_SPELLING = Spelling(lambda word: everyday_words()[word] >= COMMON_INTENTS, eq)


def _assignment_arg(command: Command) -> Arg | None:
    """The one that the command needs, or by which it filters a list."""
    for arg in command.args:
        if arg.required or (command.aside and arg.name == "assignment"):
            meaning = meaning_of(arg)
            if meaning.sort is Sort.ITEM and "A" in meaning.letters:
                return arg
    return None


def assignment_names(source: Source, spans: Sequence[Span]) -> list[Name]:
    text = source.free_text(spans)
    return name_assignments(text, split(text)[:WORDS_MAX], assignment_items(source), _SPELLING)


def assignments_named_in(source: Source) -> set[str]:
    """The ids that the message names by their title or number."""
    forms = {Form.ID, Form.NUMBER, Form.TITLE}
    found = {each for name in assignment_names(source, ()) if name.form in forms for each in name.ids}
    pairs = (f"{one.text} {other.text}" for one, other in pairwise(split(source.text)) if other.text in NOUNS)
    return found or {each for pair in pairs if has_title_word(source, pair) for each in titled(source, pair)}


def named_assignment(source: Source, template: Template, spans: Sequence[Span]) -> list[Span]:
    """A span for the words without a tag that name exactly one assignment."""
    command = source.chat.registry.commands[template.command]
    arg = _assignment_arg(command)
    if arg is None or source.words or arg.name in template.words:
        return []
    if any(span.slot == arg.name or span.part in {"assignment", "position"} for span in spans):
        return []
    forms = {Form.ID, Form.NUMBER, Form.NEAREST, Form.TITLE, Form.KIND}
    names = assignment_names(source, spans)
    said = [word for word in split(source.free_text(spans)) if word.text in ALL_WORDS]
    if said and not (names or spans) and arg.takes(ALL):  # "zeros for all missing work"
        return [Span(f"{arg.name}=all", said[0].start, said[0].end)]
    ids = {each for name in names for each in name.ids}
    if len(ids) != 1 or not all(name.ids and name.form in forms for name in names):
        return []
    words = split(source.free_text(spans))[names[0].start : names[0].end]
    is_seen = names[0].form is Form.TITLE or (arg.required and source.chat.role is not Role.STUDENT)
    if len(words) == 1 and not is_seen:
        return []  # a noun may fit by chance, and only staff would see that on a card at once
    is_part = arg.people or any(span.arg == arg.name for span in spans)
    span = Span(f"{arg.name}.assignment" if is_part else arg.name, words[0].start, words[-1].end)
    return [span] if Probe(source, command).values(span) == ids else []


def named_person(source: Source, command: Command, spans: Sequence[Span]) -> list[Span]:
    """A span for a full name without its spaces, as Chinese and Japanese names are typed. The tagger is only
    told of the single words of names."""
    arg = next((arg for arg in command.args if arg.required and arg.people), None)
    if arg is None or source.words or any(span.arg == arg.name for span in spans):
        return []
    names = (user.display_name for user in source.course.users if " " in user.display_name)
    joined = {folded(name.replace(" ", "")) for name in names}
    words = split(source.free_text(spans))[:WORDS_MAX]
    return [Span(arg.name, word.start, word.end) for word in words if word.text in joined]


async def shown_assignment(job: Job) -> Row:
    """What is said below a single assignment is about that: "give these three until Friday"."""
    source, arg = job.source, _assignment_arg(job.command)
    shown = [each for each in source.recent.items if each.startswith("A")]
    if arg is None or not arg.required or arg.people or source.words or len(shown) != 1:
        return {}
    said = {span.arg for span in job.spans} - GENERAL_TAGS
    if job.command.collects or not said or arg.name in said:
        return {}
    if any(
        shown[0] not in name.ids
        for name in assignment_names(source, [span for span in job.spans if span.arg in said])
    ):
        return {}
    first_words = (word.text for word in split(source.free_text(job.spans))[:1])
    if not PLURALS.keys().isdisjoint(first_words):
        return {}  # "assignments are accepted late" is not about one
    refers_back = any(span.fixed == "that" for span in job.spans)
    fits = refers_back or shown[0] in await Slot(job, arg, meaning_of(arg), (), {}).choices()
    return {arg.name: shown[0]} if fits else {}


async def named_asker(source: Source, command: Command, spans: Sequence[Span]) -> list[Span]:
    """A span for the pseudonym of a thread's author. The tagger knows only the course's real names."""
    arg = next((arg for arg in command.args if arg.required and meaning_of(arg).letters == "Q"), None)
    if arg is None or source.words or source.chat.role is Role.STUDENT:
        return []
    if any(span.arg == arg.name for span in spans):
        return []
    threads = await unless_failed(source.chat.lms.threads(ITEMS_READ)) or ()
    names = {thread.asker_name for thread in threads if " " in thread.asker_name}
    free = source.free_text(spans)
    found = [each for name in names if (each := re.search(re.escape(name), free, re.IGNORECASE))]
    return [Span(f"{arg.name}.student", *found[0].span())] if len(found) == 1 else []


def with_families(probe: Probe, spans: Sequence[Span]) -> list[Span]:
    """Gives one span to all words of a family. For staff, "the labs" are all, and not the last one shown."""
    arg, source, found = _assignment_arg(probe.command), probe.source, list(spans)
    if not (arg and arg.required) or probe.command.aside or source.chat.role is Role.STUDENT:
        return found
    own = [span for span in spans if span.tag in {arg.name, f"{arg.name}=all"}]
    free = source.free_text(span for span in spans if span not in own and span.tag != UNUSED)
    for span in own:
        if span in found and (whole := _family_at(probe, span, free)):
            found = [each for each in found if each.end <= whole.start or whole.end <= each.start] + [whole]
    return sorted(found, key=lambda span: span.start)


def _family_at(probe: Probe, span: Span, free: str) -> Span | None:
    """With the "all" before the span, and the noun and the numbers after it."""
    items, all_start = assignment_items(probe.source), start_of_all(free, span.start)
    start, end = span.start if all_start is None else all_start, span.end
    if span.fixed and not titled_family(probe.source.typed(span), items):
        following = split(free[end : end + CHARACTERS_MAX])[:NOUN_WORDS_MAX]
        for word in takewhile(lambda word: word.text not in _AFTER_NOUN, following):
            if is_plural(word.text) or word.text in NOUNS or titled_family(word.text, items):
                end = span.end + word.end
    noun = re.sub(r"\d.*", "", free[start:end], flags=re.DOTALL)
    numbers = _NUMBERS.match(free, start + len(noun))
    whole = Span(f"{span.arg}=all", start, max(end, numbers.end()) if numbers else end)
    if span.fixed:
        return whole
    is_many = is_plural("".join(content_words(noun)[-1:])) or all_start is not None
    is_family = (numbers and numbers["last"]) or is_many
    is_title = all_start is None and is_in_title(probe, whole)
    return whole if is_family and not is_title and len(family(probe.source.typed(whole), items)) > 1 else None
