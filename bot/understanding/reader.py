"""Reads a plain message with the tagger, and decides what to start and what to offer."""

import asyncio
import re
from collections.abc import Sequence, Set
from dataclasses import replace
from functools import partial

from bot.chat import Chat
from bot.core.chat_state import Dialog
from bot.core.declarations.roles import ADMINISTRATORS, STUDENTS
from bot.core.declarations.understanding import Reading, Recent, Sense
from bot.core.dispatch.readings import NO_UNDO
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from bot.core.parsing.stated_passwords import states_password
from bot.understanding import cards, periods
from bot.understanding.chains import chained
from bot.understanding.corrections import command_before, correction_of, takes_back
from bot.understanding.course import read_course
from bot.understanding.guess import CANCEL, FLOOR, FOR_INSTRUCTORS, REGRADE, SECRET, Guess
from bot.understanding.hidden_requests import after_new_assignment, may_create_assignment, with_hidden_request
from bot.understanding.intents import CORRECTION, NONE, QUESTION, family, intents
from bot.understanding.message import OFFERED_MIN, OFFERS_MAX, Message
from bot.understanding.named_group import group_after, with_named_group
from bot.understanding.passwords import (
    is_password,
    is_unlearned,
    leaves_password,
    may_be_secret,
    tells_password,
)
from bot.understanding.ranking import Ranking, claim_of, ranking, with_files
from bot.understanding.study import answer_to_choice, new_attempt, practice_without, study_request
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tagger.model import Tagged, load_tagger
from bot.understanding.text_orders import text_openings
from bot.understanding.values import Source
from bot.understanding.values.items import titled
from bot.understanding.values.quotations import is_quoted
from bot.understanding.wording import everyday_words, example_words, frequent_words
from documents.language.typed_text import has_code

ASSIGNMENTS, UNDO, SUBMIT, CHANGE_ASSIGNMENT = "assignments", "undo", "submit", "changeassignment"
LIST_STUDENTS, LIST_USERS = "students", "users"
LABEL_WORDS_MAX = 8
DISPUTE_MIN = 0.01
"""Terms of the subject make a dispute look like a question, and a needless offer is only a button."""
REMARK_MIN = 0.5
"""Thanks and greetings start nothing. Below the floor, their reply offers the tutor."""
REVIVING_MIN = 0.9
"""A less likely correction does not bring back the values of a cancelled card."""
OTHER_ROLE_MIN = 0.9
TEACHING_MIN = 0.6
"""An administrator who does not teach has few commands, and can get the others with one tap."""
TAKING_BACK_MIN = 0.6
_LATE_ANSWER = re.compile(r"[-+\d.,/ ]+|[a-j]([ ,]+[a-j])*\)?", re.IGNORECASE)
"""Looks like the answer to a question of a quiz or a dialog that is no longer open."""


class Reader:
    """Making one blocks. The lock lets the models use one core at most."""

    def __init__(self, encoding: asyncio.Lock) -> None:
        self._tagger, self._encoding = load_tagger(), encoding
        frequent_words()
        example_words()
        text_openings()

    async def read(self, chat: Chat, line: str, dialog: Dialog | None = None) -> Reading | None:
        if states_password(line):
            return Reading(Sense.SECRET, 1.0)
        if opened := await _opened_assignment(chat, line, dialog):
            label = _(intents()[ASSIGNMENTS].label)
            return Reading(Sense.COMMAND, FLOOR, ASSIGNMENTS, label, ASSIGNMENTS, {"assignment": opened})
        return await self._read(chat, line, dialog) if line.strip() else None

    async def _read(self, chat: Chat, line: str, dialog: Dialog | None) -> Reading | None:
        open_dialog = None if dialog is None or dialog.confirmed else dialog
        # Strangers and groups write what students write, assistants what instructors write.
        roles = STUDENTS if chat.role in {Role.ANYONE, Role.GROUP} else chat.roles | {chat.role}
        course, is_staff = await read_course(chat), Role.STUDENT not in roles
        situation = Situation(course.words, is_staff, command_before(dialog))
        tagged = await self._tag(chat, line, situation)
        message = Message(chat, course, line, tagged, chat.recent)
        allowed = {name for name, intent in intents().items() if roles & intent.roles}
        if not situation.last_command:
            allowed = {name for name in allowed if family(name) != CORRECTION}
        if not may_be_secret(message, open_dialog):
            allowed.discard(SECRET)
        if open_dialog:
            allowed.discard(UNDO)  # "go back" is about that dialog, which has saved nothing yet
        elif is_staff:
            allowed |= _meant_for_other_role(message, allowed)
        whole = Guess(tagged.whole(allowed), is_staff)
        parts = [Guess(request, is_staff) for request in tagged.requests(allowed)]
        if any(map(tells_password, parts)) or await is_password(message, whole, open_dialog):
            return Reading(Sense.SECRET, 1.0)
        if whole.family == CORRECTION and whole.probability < REVIVING_MIN and _was_given_up(chat, dialog):
            return await self.read(chat, line)
        if following := await self._after_last(dialog, message, whole, allowed):
            return following
        chosen = await answer_to_choice(message, whole) if dialog is None else None
        if open_dialog is None and (chosen := chosen or await practice_without(message, whole)):
            return chosen
        if _LATE_ANSWER.fullmatch(line):
            return None
        if all(is_quoted(line, each.request.start) for each in parts[1:]) or _are_one(message, parts, whole):
            parts = []
        guess = _in_context(message, whole, allowed, open_dialog)
        if is_staff and chat.incoming.files and guess.is_sure:
            parts = []
        reading = await _new_request(message, guess, parts, open_dialog)
        return await self._checked(message, whole, reading, allowed)

    async def _after_last(
        self, dialog: Dialog | None, message: Message, whole: Guess, allowed: Set[str]
    ) -> Reading | None:
        """Reads a message that changes the open dialog, or something that is saved already."""
        if dialog and not dialog.confirmed:
            return await self._correction(dialog, message, whole)
        is_after_change = whole.family == CORRECTION and message.recent.is_saved
        if is_after_change and (claim := await claim_of(message, whole)):
            return claim
        if not whole.is_staff and (taken_back := await _after_hand_in(message, allowed)):
            return taken_back
        if dialog is None or not command_before(dialog) or _LATE_ANSWER.fullmatch(message.text):
            return None
        return await self._correction(dialog, message, whole) or await self._after_remark(
            dialog, message, whole
        )

    async def _correction(self, dialog: Dialog, message: Message, whole: Guess) -> Reading | None:
        """If the last request cannot take the words, they may be a new one: "make it three days later"."""
        if takes_back(dialog, message, whole):
            return Reading(Sense.CANCEL, 1.0)
        correction = (
            group_after(dialog, message)
            or await self._answer_as_sentence(dialog, message, whole)
            or await correction_of(dialog, message, whole)
        )
        if correction is None or not (dialog.confirmed and correction.unused):
            return correction
        if correction.more_rows or not correction.words.items() <= dialog.words.items():
            return correction
        new = await self._read(message.chat, message.text, None)
        return new if new and new.sense is Sense.COMMAND and new.words and not new.unused else correction

    async def _after_remark(self, dialog: Dialog, message: Message, whole: Guess) -> Reading | None:
        """In "wrong file, take it down", the first words make a request look like a correction."""
        remark, _comma, request = message.text.partition(",")
        if not (whole.is_staff and whole.family == CORRECTION and request.strip()) or whole.is_sure:
            return None
        if message.tagged.spans(whole.request, f"/{dialog.command}"):
            return None
        new = await self._read(message.chat, request.strip(), None)
        if new is None or new.sense is not Sense.COMMAND or new.probability < FLOOR or not new.words:
            return None
        is_rival = whole.probability_of(family(new.intent)) >= OFFERED_MIN
        return replace(new, unused=(remark, *new.unused)) if is_rival else None

    async def _answer_as_sentence(self, dialog: Dialog, message: Message, whole: Guess) -> Reading | None:
        """The tagger does not know what was asked. So an answer that it is unsure of is completed to a first
        message: "random pairs" to "random pairs for Lab 2"."""
        asked = message.chat.registry.commands[dialog.command].arg(dialog.asking)
        work = [each for each in message.course.assignments if each.id == dialog.words.get("assignment")]
        if not (asked and work and whole.is_staff and whole.family == CORRECTION) or whole.is_sure:
            return None
        new = await self._read(message.chat, f"{message.text} for {work[0].title}", None)
        if new is None or new.command != dialog.command or new.probability < FLOOR or new.unused:
            return None
        is_answer = dialog.words.items() < new.words.items() and not new.more_rows
        return Reading(Sense.ANSWER, 1.0, words=new.words) if is_answer else None

    async def _checked(
        self, message: Message, whole: Guess, reading: Reading | None, allowed: Set[str]
    ) -> Reading | None:
        """The words that a reading leaves unused may be a password, a group, or a further request."""
        if reading and leaves_password(message, whole, reading):
            return Reading(Sense.SECRET, 1.0)
        if reading and not (message.course.assignments or message.chat.incoming.files):
            reading = after_new_assignment(reading, message.text)
        if CHANGE_ASSIGNMENT in allowed and message.course.groups:
            reading = await with_named_group(message, reading, partial(self._read_part, message, allowed))
        if reading is None or not may_create_assignment(whole, message.chat.registry.commands):
            return reading
        read = partial(self._read_part, replace(message, recent=Recent()), allowed)
        return await with_hidden_request(reading, message.text, read, message.chat.registry.commands)

    async def _read_part(self, message: Message, allowed: Set[str], text: str) -> Reading | None:
        """Reads some words of a staff member's message as a message of their own."""
        if not text.strip():
            return None
        tagged = await self._tag(message.chat, text, Situation(message.course.words, True, ""))
        requests = {name for name in allowed if family(name) != CORRECTION}
        whole, *parts = (Guess(each, True) for each in (tagged.whole(requests), *tagged.requests(requests)))
        return await _new_request(replace(message, text=text, tagged=tagged), whole, parts, None)

    async def is_request(self, chat: Chat, line: str, dialog: Dialog) -> bool:
        is_staff = Role.STUDENT not in chat.roles
        situation = Situation((await read_course(chat)).words, is_staff, dialog.command)
        tagged = await self._tag(chat, line, situation)
        allowed = {name for name, intent in intents().items() if chat.roles & intent.roles}
        guess = Guess(tagged.whole(allowed), is_staff)
        usual = sum(word.text in frequent_words() for word in tagged.inputs.words if word.text.isalpha())
        return usual > 1 and guess.starts_command and not guess.may_have_password

    async def card(self, chat: Chat, dialog: Dialog) -> Reply | None:
        return await cards.card_for(chat, dialog)

    async def with_dates(self, chat: Chat, dialog: Dialog) -> Dialog:
        return await periods.with_dates(chat, dialog)

    async def _tag(self, chat: Chat, line: str, situation: Situation) -> Tagged:
        """Tags the line, once for each message. A command and the core may both read it, and the core reads
        a correction once for each row of a card."""
        known: dict[object, Tagged] = chat.tagged_lines
        if (line, situation) not in known:
            async with self._encoding:
                known[line, situation] = await asyncio.to_thread(self._tagger.read, line, situation)
        return known[line, situation]


async def _opened_assignment(chat: Chat, line: str, dialog: Dialog | None) -> str:
    """Its id, if the line is only that, and neither an open dialog nor the last request can take it."""
    if chat.role is Role.STUDENT or not re.fullmatch(r"A\d+", line):  # a student may be answering a quiz
        return ""
    if dialog and (not dialog.confirmed or chat.registry.commands[dialog.command].arg("assignment")):
        return ""
    course = await read_course(chat)
    meant = titled(Source(chat, course, line), line)
    return next((assignment.id for assignment in course.assignments if [assignment.id] == meant), "")


def _meant_for_other_role(message: Message, allowed: Set[str]) -> set[str]:
    """The intent of the other staff role that the message has, if any. Its refusal says whom to ask, or
    offers /teach, whereas the closest of the user's own commands would only mislead."""
    tagged, roles = message.tagged, message.chat.roles
    role, floor = (
        (Role.INSTRUCTOR, TEACHING_MIN) if roles == ADMINISTRATORS else (Role.ADMINISTRATOR, OTHER_ROLE_MIN)
    )
    others = {
        name for name, intent in intents().items() if intent.roles == {role} and intent.templates
    } - allowed
    guess = Guess(tagged.whole({*allowed, *others}), is_staff=True)
    name, share = (with_files(message, guess) if message.chat.incoming.files else guess).request.ranked[0]
    if name == LIST_STUDENTS and tagged.whole(allowed).ranked[0][0] == LIST_USERS:
        return set()  # /users lists the students too
    return {name} if name in others and share >= floor else set()


async def _after_hand_in(message: Message, allowed: Set[str]) -> Reading | None:
    """Students have no /undo. One who wants to take back their work learns how to replace it."""
    if message.recent.saved_by != SUBMIT or message.chat.incoming.files:
        return None
    guess = Guess(message.tagged.whole({*allowed, UNDO}), is_staff=False)
    if guess.family != UNDO or guess.probability < TAKING_BACK_MIN or guess.may_be_personal:
        return None
    others = [*await new_attempt(message, guess), *await message.question(guess)]
    return Reading(Sense.REMARK, guess.probability, UNDO, str(NO_UNDO), others=others)


def _was_given_up(chat: Chat, dialog: Dialog | None) -> bool:
    """Whether the last request would have saved something, and has ended without that."""
    if dialog is None or not dialog.confirmed or chat.recent.is_saved:
        return False
    intent, command = intents().get(dialog.intent), chat.registry.commands[dialog.command]
    return intent.saves if intent else bool(command.confirm and not command.aside)


def _in_context(message: Message, whole: Guess, allowed: Set[str], dialog: Dialog | None) -> Guess:
    """Who types the label of a button means that button. In a language that the tagger has not learned, it
    sees only the borrowed terms, so a student's command is only offered."""
    typed = message.text.strip(" .?!").casefold()
    names = [whole.intent.name] if whole.is_sure else [whole.intent.name, *sorted(allowed)]
    labels = ((name, intents()[name].label) for name in names)
    labelled = (name for name, label in labels if label and typed == _(label).rstrip("?").casefold())
    if 0 < typed.count(" ") < LABEL_WORDS_MAX and (meant := next(labelled, "")):
        return whole.with_ranked([(meant, 1.0)])
    begins_as_request = message.tagged.inputs.words[0].text in everyday_words()
    if whole.family != QUESTION and not (whole.is_staff or begins_as_request) and is_unlearned(message.text):
        return whole.with_ranked([(name, share / 2) for name, share in whole.request.ranked])
    return with_files(message, whole) if message.chat.incoming.files and dialog is None else whole


async def _new_request(
    message: Message, whole: Guess, parts: Sequence[Guess], dialog: Dialog | None
) -> Reading | None:
    offers: list[Reading] = []
    if _are_requests(parts, whole):
        reading = await chained(message, parts, whole)
    else:
        claim = await claim_of(message, whole)
        ranked = await ranking(message, whole, claim, is_in_dialog=dialog is not None)
        if not (dialog or claim) and (studying := await study_request(message, whole, ranked)):
            return studying
        if not _is_clear(message, ranked.guess, dialog):
            return await _unsure(message, whole, parts, ranked)
        reading = ranked.best.reading
        offers += [each for each in ranked.offers if each is not reading][:OFFERS_MAX]
        is_on_own_work = message.chat.role is Role.STUDENT and whole.intent.name == "submissions.arrived"
        if is_on_own_work and all(offer.command != SUBMIT for offer in offers):
            offers += await new_attempt(message, whole)
    if reading and reading.sense is Sense.UNCLEAR:
        # After a refusal, only a command that takes all the words is of use.
        fitting = [offer for offer in offers if reading.others or not offer.unused]
        has_own_answers = bool(reading.intent)
        return reading if has_own_answers else replace(reading, others=[*fitting, *reading.others])
    if reading is None or not reading.intent or (reading.sense is Sense.REMARK and whole.is_sure):
        return reading
    if not whole.is_staff or whole.probability_of(QUESTION) >= OFFERED_MIN:
        offers += [question for question in await message.question(whole) if question.intent]
    return replace(reading, others=[*reading.others, *offers])


def _are_one(message: Message, parts: Sequence[Guess], whole: Guess) -> bool:
    """Whether the later parts only have further values for the first: "add Lab 2, also 20 points". Or they
    go on with its text, which would otherwise be a bare number."""
    if not (whole.is_staff and whole.intent.saves):
        return False
    last = message.tagged.spans(parts[0].request, whole.intent.name)[-1:]
    if any(span.tag == "text" and message.text[span.start : span.end].isdecimal() for span in last):
        return all(part.intent == whole.intent or not part.is_sure for part in parts)
    if any(part.intent != whole.intent for part in parts):
        return False
    said = [{span.arg for span in message.tagged.spans(part.request, whole.intent.name)} for part in parts]
    target = message.chat.registry.commands[whole.intent.templates[0].command].args[:1]
    is_first = all(arg.name in said[0] for arg in target)
    return is_first and all(said) and sum(map(len, said)) == len(set().union(*said))


def _are_requests(parts: Sequence[Guess], whole: Guess) -> bool:
    """A student's text for a person is not divided, and one part alone must not take a message from the
    tutor."""
    commands = [part for part in parts if part.starts_command]
    if not commands or any(part.may_have_password for part in parts):
        return False
    if whole.is_staff:
        return len(commands) > 1 or not (whole.starts_command and whole.family == commands[0].family)
    return not parts[0].may_be_personal and (len(commands) > 1 or whole.family == commands[0].family)


def _is_clear(message: Message, guess: Guess, dialog: Dialog | None) -> bool:
    if guess.intent.reply and intents()[guess.family].templates:
        return guess.is_sure  # it stands for a command, so the floor protects questions from it too
    # The core cancels only if that is sure, but it sends no likely "never mind" as a text without a card.
    if guess.intent.reply or (dialog and dialog.asking and guess.family == CANCEL):
        return guess.probability >= REMARK_MIN
    if message.chat.line_below and not guess.intent.saves:
        # Weak signs of distress make a request less sure, and would be stored with a question for the tutor.
        return guess.is_likely_command
    return guess.starts_command


async def _unsure(message: Message, whole: Guess, parts: Sequence[Guess], ranked: Ranking) -> Reading | None:
    """The tutor answers, and the likely commands are buttons."""
    of_parts = await message.offers(*(part for part in parts if part.starts_command))
    offers = list({each.intent: each for each in (*of_parts, *ranked.offers)}.values())[:OFFERS_MAX]
    questions = await message.question(whole)
    if message.chat.role is Role.STUDENT:
        if whole.probability_of(REGRADE) >= DISPUTE_MIN and all(offer.command != REGRADE for offer in offers):
            offers += filter(None, [await message.reading(whole, f"{REGRADE}.complaint")])
        offers_hand_in = any(offer.command == SUBMIT for offer in offers)
        corrections = [] if offers_hand_in else await new_attempt(message, whole)
        if any(guess.may_be_personal for guess in (whole, *parts)):
            choices = [*offers, *questions, *corrections]
            likelihood = whole.probability_of(FOR_INSTRUCTORS, REGRADE, QUESTION)
            return Reading(Sense.UNCLEAR, likelihood, label=_("Who is this for?"), others=choices)
        offers += corrections
    if whole.is_staff and whole.family == NONE and whole.probability >= FLOOR and questions:
        label = _("I found nothing to do in that message, so nothing has changed.")
        return Reading(Sense.UNCLEAR, whole.probability, label=label, others=offers + questions)
    is_between_commands = (
        ranked.best.support > 1 and ranked.guess.probability_of(QUESTION, NONE) < OFFERED_MIN
    )
    is_question = (questions and whole.family == QUESTION) if whole.is_staff else not is_between_commands
    if offers and (whole.may_have_password or not is_question):
        return Reading(
            Sense.UNCLEAR, whole.probability, label=_("What do you mean?"), others=offers + questions
        )
    return replace(questions[0], others=offers, is_code=has_code(message.text)) if questions else None
