"""Decides between the two models where a message may ask to study: the one for commands reads "I got 8,
right?" as a question on grades."""

from dataclasses import replace

from bot.arguments.assignment_rules import corrections_to_offer
from bot.content.study.open_choice import choice_in
from bot.content.study.requests import split_exclusion
from bot.content.study.tasks import own_words
from bot.core.declarations.understanding import Reading, Sense, StudyKind, StudyReading
from bot.core.messages import Role
from bot.understanding.guess import FLOOR, FOR_INSTRUCTORS, Guess
from bot.understanding.message import OFFERED_MIN, OFFERS_MAX, Message
from bot.understanding.ranking import Ranking
from bot.understanding.tags import ORDER

PRACTICE = "practice"
LIKELY_MIN, CERTAIN = 0.7, 0.98
"""The probability that a kind needs if the message may be for the instructors, and against the surest
command."""

_ONLY_NAMES = ("assignments", "materials", "help")
_NOT_STORED = (StudyKind.PRACTICE, StudyKind.TROUBLE)
_CONFUSED_WITH = {
    StudyKind.OUTLINE: {"materials", "news"},
    StudyKind.OWN_RESULT: {"grades", "progress"},
    StudyKind.TASK: {"help", "assignments", "materials"},
    StudyKind.TROUBLE: {"submissions", "submit", "status", "assignments"},
    StudyKind.HANDING_IN: {"submissions", "assignments", FOR_INSTRUCTORS},
    StudyKind.UNCLEAR: {"help"},
    StudyKind.OTHER_WORDS: {"change_settings"},
    StudyKind.PRACTICE: {"quiz", "materials"},
}


async def study_request(message: Message, whole: Guess, ranked: Ranking) -> Reading | None:
    """None unless a student asks to study. The second model runs only if it could change the reading."""
    models = message.chat.registry.understanding
    if models is None or message.chat.role is not Role.STUDENT or whole.may_have_password:
        return None
    if ranked.guess.is_sure and _is_settled(message, ranked.guess):
        return None
    study = await models.study_in(message.text)
    if not (_overrules(study, whole, ranked) if ranked.guess.is_sure else _is_studying(study, whole)):
        return None
    if study.kind is StudyKind.PRACTICE:
        return await _practice(message, whole, study.subject)
    questions = await message.question(whole)
    has_own_buttons = study.kind is StudyKind.TROUBLE
    return replace(
        questions[0], probability=FLOOR, others=() if has_own_buttons else ranked.offers[:OFFERS_MAX]
    )


async def practice_without(message: Message, whole: Guess) -> Reading | None:
    """In "quiz me on week 3, but not on clocks", the tagger leaves the second part unused."""
    models, (wanted, left_out) = message.chat.registry.understanding, split_exclusion(message.text)
    if not (models and left_out) or message.chat.role is not Role.STUDENT or whole.may_have_password:
        return None
    if whole.is_sure and whole.family not in {PRACTICE, *_CONFUSED_WITH[StudyKind.PRACTICE]}:
        return None
    study = await models.study_in(wanted)
    if study.kind is not StudyKind.PRACTICE or study.probability < LIKELY_MIN:
        return None
    return await _practice(message, whole, f"{study.subject} except {left_out}".strip())


async def _practice(message: Message, whole: Guess, topic: str) -> Reading | None:
    words = {"assignment": PRACTICE} | ({"answer": topic} if topic else {})
    questions = await message.question(whole)
    reading = await message.reading(whole, PRACTICE, ())
    return reading and replace(reading, probability=FLOOR, words=words, unused=(), others=questions)


async def answer_to_choice(message: Message, whole: Guess) -> Reading | None:
    """After "Which assignment?", its name is the answer, unless the message surely asks for something else.
    The tagger reads a name alone as the request to show that assignment."""
    if whole.may_have_password or choice_in(message.text, message.recent, message.course.assignments) is None:
        return None
    # In "homework 2, the one due next week", the words after the name only describe it.
    request = message.text.partition(",")[0] if whole.family in _ONLY_NAMES else message.text
    if whole.is_sure and whole.intent.name not in _ONLY_NAMES and own_words(request):
        return None
    questions = await message.question(whole)
    return replace(questions[0], probability=FLOOR, others=await message.offers(whole)) if questions else None


async def new_attempt(message: Message, whole: Guess) -> list[Reading]:
    """A student who can still correct their work needs no instructor. An intent has one button."""
    models = message.chat.registry.understanding
    if models is None or not (await models.study_in(message.text)).may_be_on_handing_in:
        return []
    named = next((ids[0] for ids in message.assignments_named(whole, "submit") if len(ids) == 1), "")
    return [
        Reading(Sense.COMMAND, OFFERED_MIN, "submit", label, "submit", {"assignment": id_}, (message.text,))
        for id_, label in (await corrections_to_offer(message.chat, named))[:1]
    ]


def _is_settled(message: Message, guess: Guess) -> bool:
    spans = message.tagged.spans(guess.request, guess.intent.name)
    names_recipient = any(span.tag == ORDER for span in spans)
    return names_recipient or not any(guess.family in families for families in _CONFUSED_WITH.values())


def _is_studying(study: StudyReading, whole: Guess) -> bool:
    if study.kind in (StudyKind.QUESTION, StudyKind.OTHER):
        return bool(study.outlined) and whole.family == "materials"
    return not whole.may_be_personal or study.probability >= LIKELY_MIN or study.kind in _NOT_STORED


def _overrules(study: StudyReading, whole: Guess, ranked: Ranking) -> bool:
    """A clear command stands, unless the two are often confused, and the kind is surer than the tagger."""
    if ranked.guess.family not in _CONFUSED_WITH.get(study.kind, ()):
        return False
    if ranked.guess.family == "news":  # "what did I miss in week 3?", but not "in the last 5 days"
        return any(map(str.isdigit, study.subject)) and ranked.best.fit < 1
    is_supposed = ranked.guess.intent.name == "progress.supposed"  # the other model knows no such request
    is_doubtful = ranked.best.is_own and not whole.is_sure  # "I am stuck on hw2" is in the first person too
    return (is_doubtful or study.probability >= min(whole.probability, CERTAIN)) and not is_supposed
