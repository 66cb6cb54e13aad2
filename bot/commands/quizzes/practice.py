"""/quiz practice: a few questions on a topic, without a grade.

The chat remembers only the keys of the questions. Each message reads or makes its question again.
"""

import asyncio
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.chat import Chat
from bot.commands.quizzes.practice_sources import Sources
from bot.commands.quizzes.review import REVIEW
from bot.content.practice.checking import is_right
from bot.content.practice.exercises import Exercise, fact_of
from bot.content.practice.hints import hints_for
from bot.content.practice.rounds import Scope, next_round
from bot.content.quiz_formats import display
from bot.content.quiz_formats.pictures import picture_files
from bot.content.study.requests import split_exclusion
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.chat_state import Practice
from bot.core.declarations.understanding import PracticeWish, Sense
from bot.core.i18n import _
from bot.core.messages import Awaited, Button, Reply
from bot.core.richtext import Text, bold, lines
from bot.replies import button
from bot.replies.quiz_rules import require_practice

PRACTICE = "practice"
"""The argument of /quiz that stands in place of a quiz's id."""
EVERYTHING = "everything"
MISSED_MAX, ASKED_MAX = 50, 150

_ROUND = re.compile(r"([MAL]\d{1,9}/[0-9a-f]{4,8}/[0-9a-f-]{1,11})/([0-2])/([0-2])", re.ASCII)
_HINT, _SOLUTION = "(hint)", "(show)"
"""What the buttons send in place of an answer."""


@dataclass(frozen=True, slots=True)
class Round:
    """What the buttons of a question carry."""

    key: str
    answered: int = 0
    right: int = 0

    @classmethod
    def parse(cls, word: str) -> Round:
        found = _ROUND.fullmatch(word.strip())
        if found is None or int(found[3]) > int(found[2]):
            raise BadValue(_("Start a new round with /quiz practice."))
        return cls(found[1], int(found[2]), int(found[3]))

    def __str__(self) -> str:
        return f"{self.key}/{self.answered}/{self.right}"


async def begin_practice(chat: Chat, topic: str, *, repeats: bool = False) -> Reply:
    """`topic`: words, a week, or the id of a material or of a question to the tutor. Raises BadValue."""
    await require_practice(chat)
    if topic and topic == _for_button(chat.state.practice.topic):
        topic = chat.state.practice.topic  # with its punctuation
    sources = await Sources.of(chat)
    scope = await sources.scope(topic)
    ranked = await sources.exercises_on(scope)
    if not ranked and scope.quoted:
        scope = replace(scope, quoted=())
        ranked = await sources.exercises_on(scope)
    if not ranked:
        return _nothing_on(scope)
    forgotten = {each.fact for each in ranked if repeats}
    asked = tuple(key for key in chat.state.practice.asked if fact_of(key) not in forgotten)
    if not split_exclusion(topic)[1]:
        topic = EVERYTHING if scope.is_whole_course else _for_button(scope.words or topic)
    if not (chosen := next_round(ranked, asked, chat.state.missed_practice)):
        again = button(
            _("Repeat them"), "quiz", PRACTICE, f"step={REVIEW}", *filter(None, [_for_button(topic)])
        )
        buttons = [again] if scope.is_whole_course else [again, _other_topics()]
        return _ending([_("You have had all my questions on this.")], buttons)
    chat.state = replace(
        chat.state, practice=Practice(topic, tuple(each.key for each in chosen), asked=asked)
    )
    name = scope.words or (scope.materials[0].title if len(scope.materials) == 1 else "")
    remarks = [
        _("Practice on {material}. It is not graded.", material=phrases.quoted(phrases.shorten(name)))
        if name
        else _("This practice is not graded.")
    ]
    if chosen[0].key in chat.state.missed_practice:
        remarks.append(_("It begins with a question that you missed before."))
    return await _ask(chat, Round(chosen[0].key), chosen[0], remarks)


async def continue_practice(chat: Chat, round_: Round, words: str) -> Reply:
    """Raises BadValue if the words are neither an answer nor about the question."""
    await require_practice(chat)
    sources = await Sources.of(chat)
    exercise = await sources.exercise(round_.key)
    if exercise is None or round_.key not in chat.state.practice.questions[round_.answered :][:1]:
        gone = _("That question is no longer available.")
        if (
            not chat.incoming.press
            and len(words) > len("a)")
            and await _wish(chat, words) is PracticeWish.OTHER
        ):
            raise BadValue(f"{gone} " + _("Start a new round with /quiz practice."))
        return _ending([gone], [_more(chat)])
    outcome = await _read(chat, exercise, words)
    if outcome is PracticeWish.STOP:
        return _ending([_("The practice has ended.")], [_more(chat)])
    if outcome is PracticeWish.HINT:
        return await _give_hint(chat, sources, round_, exercise)
    others = tuple(each for each in chat.state.missed_practice if fact_of(each) != exercise.fact)
    chat.state = replace(
        chat.state, missed_practice=others if outcome is True else (*others, exercise.key)[-MISSED_MAX:]
    )
    chat.state = replace(chat.state, practice=replace(chat.state.practice, hints=0))
    answered, right = round_.answered + 1, round_.right + (outcome is True)
    remarks = _feedback(exercise, outcome)
    for key in chat.state.practice.questions[answered:][:1]:
        if following := await sources.exercise(key):
            return await _ask(chat, Round(key, answered, right), following, remarks)
    result = bold(_("{right} of {count} right.", right=right, count=answered))
    read = [_open(exercise.source_id, exercise.source_title)] if exercise.statement else []
    return _ending([*remarks, "", result], [_more(chat), *read])


async def _read(chat: Chat, exercise: Exercise, words: str) -> bool | PracticeWish:
    """Returns whether the answer is right, or else what the student wants. Raises BadValue."""
    if words in (_HINT, _SOLUTION):
        return PracticeWish.HINT if words == _HINT else PracticeWish.SOLUTION
    try:
        mark = is_right(exercise.question, words)
    except BadValue:
        wish = await _wish(chat, words)
        if wish is PracticeWish.OTHER:
            raise
        return _is_right_guess(exercise, words) if wish is PracticeWish.GUESS else wish
    if mark or not exercise.question.short_text:
        return mark
    wish = await _wish(chat, words)  # "no idea" has the form of a short answer
    if wish is PracticeWish.GUESS:
        return _is_right_guess(exercise, words)
    return False if wish is PracticeWish.OTHER else wish


def _is_right_guess(exercise: Exercise, words: str) -> bool:
    """Marks the sentence's last word. Raises BadValue if that is no answer, or cannot be the whole one."""
    question = exercise.question
    if question.items or question.choose_all or any(" " in each for each in question.texts):
        raise BadValue(_("Type only the answer, or ask for a hint."))
    return is_right(question, words.rstrip(".?! ").rpartition(" ")[2])


async def _wish(chat: Chat, words: str) -> PracticeWish:
    """A doubtful message gets a hint, unless the tagger knows another meaning."""
    if (models := chat.registry.understanding) is None:
        return PracticeWish.OTHER
    if wish := await models.practice_wish_in(words):
        return wish
    reading = await models.read(chat, words) if " " in words else None
    is_for_help = reading and (reading.sense in {Sense.QUESTION, Sense.UNCLEAR} or reading.command == "help")
    return PracticeWish.HINT if is_for_help else PracticeWish.OTHER


async def _give_hint(chat: Chat, sources: Sources, round_: Round, exercise: Exercise) -> Reply:
    hints = await asyncio.to_thread(hints_for, exercise, await sources.materials_for_hint(exercise))
    count = chat.state.practice.hints + 1
    chat.state = replace(chat.state, practice=replace(chat.state.practice, hints=count))
    remarks = [*hints, _("Make a guess, or ask for the answer.")][:count]
    return await _ask(chat, round_, exercise, remarks, offers_hint=count < len(hints))


def _feedback(exercise: Exercise, outcome: bool | PracticeWish) -> list[Text | str]:
    verdict = bold(_("Right."))
    if outcome is not True:
        label = _("Not quite:") if outcome is False else _("The answer:")
        verdict = display.in_a_row(bold(label), display.right_answer(exercise.question))
    if exercise.statement:
        return [verdict, f"{exercise.source_title}: “{exercise.statement.text}”"]
    return [verdict, *display.explanation_lines(exercise.question)]


async def _ask(
    chat: Chat, round_: Round, exercise: Exercise, remarks: Sequence[Text | str], *, offers_hint: bool = True
) -> Reply:
    practice, question = chat.state.practice, exercise.question
    earlier = (key for key in practice.asked if key != round_.key)
    chat.state = replace(chat.state, practice=replace(practice, asked=(*earlier, round_.key)[-ASKED_MAX:]))
    number = _("Question {number} of {count}", number=round_.answered + 1, count=len(practice.questions))
    if exercise.statement:
        shown = lines(question.text, *display.lettered_choices(question))
    else:
        title = exercise.source_title
        origin = _("From the quiz {quiz}", quiz=phrases.quoted(title)) if title else _("From a poll in class")
        shown = lines(origin, display.to_answer(question, (), with_points=False))
    call = f"quiz:{PRACTICE}:round={round_}"
    choices = () if question.items or question.choose_all else display.choice_buttons(question, call)
    hint = [Button(_("Hint"), f"{call}:{_HINT}")] if offers_hint else []
    helps = (*hint, Button(_("Show the answer"), f"{call}:{_SOLUTION}"))
    return Reply(
        lines(*remarks, "", bold(number), shown),
        (choices, helps) if choices else (helps,),
        files=await picture_files(chat.lms, exercise.source_id, question),
    ).answered_by(call, awaits=Awaited.ANYTHING)


def _nothing_on(scope: Scope) -> Reply:
    """Offers the material to read instead. Raises BadValue if there is none."""
    if scope.words:
        reason = _("I found nothing to practise about “{topic}”.", topic=phrases.shorten(scope.words))
    else:
        reason = _("I found no sentences in the materials that make a question.")
    if scope.is_whole_course or not scope.materials:
        raise BadValue(reason)
    return _ending([reason], [_open(scope.materials[0].id, scope.materials[0].title), _other_topics()])


def _ending(remarks: Sequence[Text | str], buttons: Sequence[Button]) -> Reply:
    return Reply(lines(*remarks), tuple((each,) for each in buttons)).ending_question()


def _for_button(topic: str) -> str:
    """Returns the topic's words, without the signs that would divide a button's data or begin an option."""
    return " ".join(re.findall(r"[\w,'’-]+", topic))


def _more(chat: Chat) -> Button:
    return button(
        _("Practise more"), "quiz", PRACTICE, *filter(None, [_for_button(chat.state.practice.topic)])
    )


def _other_topics() -> Button:
    return button(_("Practise other topics"), "quiz", PRACTICE, EVERYTHING)


def _open(material_id: str, title: str) -> Button:
    return button(phrases.shorten(phrases.open_item(phrases.quoted(title))), "materials", material_id)
