"""Lets the course choose among the tagger's likeliest commands. The tagger knows neither which items exist,
nor what state they are in."""

from bot.client import Grade
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import Reading, Sense, Suitability
from bot.core.errors import unless_failed
from bot.understanding.course_words import NameKind
from bot.understanding.guess import FLOOR, REGRADE, Guess
from bot.understanding.intents import NONE, QUESTION, family, intents
from bot.understanding.message import Message
from bot.understanding.values.implied import assignments_named_in
from bot.understanding.values.readers import meaning_of
from bot.understanding.values.slot import Source

CANDIDATES = 3
RIVAL_MIN = 0.01
FLAWED, IMPOSSIBLE = 0.1, 0.001
"""A reading's probability counts so much if it is a read that leaves words unused or lacks its item, and if
the state of its item rules it out. A write with such a flaw asks or shows a card, and another write in its
place would be a worse mistake."""
WITHOUT_REFERENT = 0.5
"""The weight of a reading whose pronoun refers to no person, if a rival reads the pronoun as an assignment.
The rival must be almost as likely, because it can affect more people."""
ON_OWN_WORK_MIN = 0.5
POINTS, TOTAL = "assignments.points", "progress.total"
WEIGHTS, COURSE_RULES = "tutor.weights", "tutor.course_rules"
_GRADES = ("grades", "progress")
_RECORDS = (*_GRADES, "assignments", "submissions")


async def best_reading(message: Message, whole: Guess) -> Reading | None:
    """Another command takes the place of the likeliest only if it fits the message and the course fully."""
    first = await message.reading(whole)
    if first is None or first.sense is not Sense.COMMAND or not first.intent or not whole.is_staff:
        return first
    score = whole.probability * await _fit(message, first)
    for name, share in whole.request.ranked[1:CANDIDATES]:
        if family(name) in {NONE, QUESTION} or share <= RIVAL_MIN:
            continue
        if share > score * (WITHOUT_REFERENT if _explains_pronoun(message, whole, first, name) else 1):
            rival = await message.reading(whole, name)
            if rival and await _may_replace(message, first, rival):
                return rival
    return first


def _explains_pronoun(message: Message, whole: Guess, first: Reading, rival: str) -> bool:
    """The German "ihn" can be a student or an essay. If no person was shown, it is the essay."""
    args = message.chat.registry.commands[first.command].args
    missing = {f"{arg.name}=that" for arg in args if arg.people and arg.name not in first.words}
    places = {span.start for span in message.tagged.spans(whole.request, first.intent) if span.tag in missing}
    if message.recent.people or not places:
        return False
    spans = message.tagged.spans(whole.request, rival)
    return any(span.tag == "assignment=that" and span.start in places for span in spans)


async def _may_replace(message: Message, first: Reading, rival: Reading) -> bool:
    """A text takes any words, so it is no sign of a better fit. And a doubt must not lead to a write."""
    if rival.sense is not Sense.COMMAND or not rival.intent or rival.unused or await _fit(message, rival) < 1:
        return False
    args = message.chat.registry.commands[rival.command].args
    has_text = any(arg.name in rival.words and meaning_of(arg).sort is Sort.TEXT for arg in args)
    would_ask = any(
        arg.required and rival.words.keys().isdisjoint((arg.name, *arg.replaced_by)) for arg in args
    )
    if would_ask or intents()[first.intent].saves != intents()[rival.intent].saves:
        return False
    fixed = intents()[rival.intent].templates[0].fixed_words
    said = {word for name, word in rival.words.items() if name not in fixed}
    # That a rival reports no unused words is not enough: its check may only have overlooked them.
    takes_unused = not first.unused or not said.issubset(first.words.values())
    return not has_text and takes_unused and (bool(said) or not intents()[rival.intent].saves)


async def _fit(message: Message, reading: Reading) -> float:
    command = message.chat.registry.commands[reading.command]
    source = Source(message.chat, message.course, message.text)
    if await source.suitability(command, reading.words) is Suitability.IMPOSSIBLE:
        return IMPOSSIBLE
    needed = (arg for arg in command.args if arg.required and meaning_of(arg).sort is Sort.ITEM)
    lacks_item = any(reading.words.keys().isdisjoint((arg.name, *arg.replaced_by)) for arg in needed)
    return FLAWED if (reading.unused or lacks_item) and not intents()[reading.intent].saves else 1.0


async def own_record(message: Message, whole: Guess) -> Reading | None:
    """Shows a student's own work, points, weights or grades, if the message asks for them or disputes one.

    The floor protects questions about the subject and the syllabus, but the course has stored these facts.
    """
    if whole.is_staff or whole.is_sure or whole.may_have_password:
        return None
    if whole.may_be_personal:
        return await _complaint(message, whole)
    if whole.intent.name == WEIGHTS:
        return await _points_or_weights(message, whole)
    if whole.family not in _RECORDS or whole.probability_of(*_RECORDS) < ON_OWN_WORK_MIN:
        return None
    is_on_grades = whole.probability_of(*_GRADES) >= FLOOR
    is_tagged = any(len(ids) == 1 for ids in message.assignments_named(whole, whole.intent.name))
    return await message.reading(whole) if is_on_grades or is_tagged or _names_work(message) else None


async def _complaint(message: Message, whole: Guess) -> Reading | None:
    """The card for a regrade, if the student has a grade. Otherwise the bot would ask whom the message is
    for, and the tutor is one tap away from that question and from the card alike."""
    if whole.family != REGRADE or whole.probability < ON_OWN_WORK_MIN:
        return None
    has_grade = await unless_failed(message.chat.lms.get_all(Grade))
    return await message.reading(whole) if has_grade else None


async def _points_or_weights(message: Message, whole: Guess) -> Reading | None:
    """Only the course knows whether "the project" is one of its assignments or groups, or in the syllabus."""
    if _names_work(message):
        return await message.reading(whole, POINTS)
    matches = message.course.words.matches(message.tagged.inputs.words)
    names_group = any(NameKind.GROUP in each for each in matches)
    return await message.reading(whole, TOTAL, ()) if names_group else None


def _names_work(message: Message) -> bool:
    return len(assignments_named_in(Source(message.chat, message.course, message.text))) == 1
