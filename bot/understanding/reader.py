"""Reads a plain message with the tagger, and decides what to start and what to offer."""

import asyncio
import re
from collections.abc import Iterable, Sequence, Set
from dataclasses import replace
from functools import partial

from bot.arguments.titles import id_of
from bot.chat import Chat
from bot.client import Register
from bot.core.chat_state import Dialog
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.roles import ADMINISTRATORS, STUDENTS
from bot.core.declarations.understanding import Reading, Recent, Sense
from bot.core.dispatch.plain_messages import NO_UNDO, may_be_table
from bot.core.errors import unless_failed
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from bot.core.parsing.stated_passwords import states_password
from bot.core.parsing.vocabulary import is_undo_label
from bot.understanding import cards, periods
from bot.understanding.chains import chained
from bot.understanding.corrections import command_before, correction_of, takes_back
from bot.understanding.course import read_course
from bot.understanding.guess import CANCEL, FLOOR, FOR_INSTRUCTORS, REGRADE, SECRET, STAFF_FLOOR, Guess
from bot.understanding.hidden_requests import after_new_assignment, may_create_assignment, with_hidden_request
from bot.understanding.intents import CORRECTION, NONE, QUESTION, family, intents
from bot.understanding.message import OFFERED_MIN, Message
from bot.understanding.moved_material import CHANGE_WEEK, UPLOAD, moved_material
from bot.understanding.named_group import group_after, with_named_group
from bot.understanding.passwords import (
    is_password,
    is_unlearned,
    leaves_password,
    may_be_secret,
    tells_password,
)
from bot.understanding.ranking import COURSE_RULES, best_reading, own_record
from bot.understanding.study import answer_to_choice, new_attempt, practice_without, study_request
from bot.understanding.tagger.inputs import Situation
from bot.understanding.tagger.model import Tagged, load_tagger
from bot.understanding.tags import ORDER
from bot.understanding.text_orders import text_openings
from bot.understanding.values import Source
from bot.understanding.values.implied import assignments_named_in
from bot.understanding.values.items import titled
from bot.understanding.values.quotations import is_quoted
from bot.understanding.wording import everyday_words, example_words, frequent_words, wording_of
from documents.language.typed_text import has_code
from documents.language.words import LINKING_WORDS, NEGATIONS, split

MATERIALS, ASSIGNMENTS, UNDO = "materials", "assignments", "undo"
PERSONAL, ANONYMOUS = "ask_instructor.personal", "ask_instructor.private"
LABEL_WORDS_MAX = 8
DISPUTE_MIN = 0.01
"""Terms of the subject make a dispute look like a question, and a needless offer is only a button."""
REMARK_MIN = 0.5
"""Thanks and greetings start nothing. Below the floor, their reply offers the tutor."""
REVIVING_MIN = 0.9
"""A less likely correction does not bring back the values of a cancelled card."""
CHANGE_ASSIGNMENT = "changeassignment"
OTHER_ROLE_MIN = 0.9
TEACHING_MIN = 0.6
"""An administrator who does not teach has few commands, and can get the others with one tap."""
LIST_STUDENTS, LIST_USERS = "students", "users"
SUBMIT, IMPORT_GRADES = "submit", "importgrades"
TAKING_BACK_MIN = HAND_IN_MIN = 0.6
ATTENDANCE, REMOVE_EXCUSE = "attendance", "remove_excuse"
CAPTION_MIN = 0.25
"""Among the commands for files, this is enough for one whose assignment the caption names."""
WITHOUT_SUBJECT_MIN, WITHOUT_SUBJECT_OFFERED_MIN = 0.5, 0.02
"""A student's message that has no term of the subject starts its command, or offers it, from here on."""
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
            allowed |= _meant_for_other_role(tagged, allowed, chat.roles)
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
        whole = _adjusted(message, whole, allowed)
        if chat.incoming.files and not open_dialog:
            meant = _as_caption(message, allowed) if is_staff else _as_hand_in(message, whole, allowed)
            whole, parts = (meant, []) if meant else (whole, parts)
        reading = await _new_request(message, whole, parts, open_dialog)
        reading = reading and _for_replaced_sheet(message, reading, allowed)
        reading = reading and _without_cut_title(message, whole, reading)
        reading = reading and await _for_coming_excuse(message, whole, reading)
        if reading and UNDO in allowed:
            reading = _for_last_change(message, whole, reading)
        return await self._checked(message, whole, reading, allowed)

    async def _after_last(
        self, dialog: Dialog | None, message: Message, whole: Guess, allowed: Set[str]
    ) -> Reading | None:
        """Reads a message that changes the open dialog, or something that is saved already."""
        if dialog and not dialog.confirmed:
            return await self._correction(dialog, message, whole)
        if CHANGE_WEEK in allowed and (moved := await moved_material(message, whole)):
            return moved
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


def _meant_for_other_role(tagged: Tagged, allowed: Set[str], roles: Set[Role]) -> set[str]:
    """The intent of the other staff role that the message has, if any. Its refusal says whom to ask, or
    offers /teach, whereas the closest of the user's own commands would only mislead."""
    role, floor = (
        (Role.INSTRUCTOR, TEACHING_MIN) if roles == ADMINISTRATORS else (Role.ADMINISTRATOR, OTHER_ROLE_MIN)
    )
    others = {
        name for name, intent in intents().items() if intent.roles == {role} and intent.templates
    } - allowed
    name, share = tagged.whole({*allowed, *others}).ranked[0]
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


def _as_caption(message: Message, allowed: Set[str]) -> Guess | None:
    """The tagger does not see that the message has files. So only the commands that take files compete,
    also those of administrators: their refusal says who can import a roster."""
    commands = message.chat.registry.commands
    with_files = {
        name
        for name, intent in intents().items()
        if intent.templates and (name in allowed or Role.ADMINISTRATOR in intent.roles)
        if any(isinstance(arg, FilesArg) for arg in commands[intent.templates[0].command].args)
    }
    guess = Guess(message.tagged.whole({*with_files, NONE, QUESTION}), is_staff=True)
    for name, share in guess.request.ranked:
        # Another command would take the name of an assignment for the title of something new.
        if share >= CAPTION_MIN and [*map(len, message.assignments_named(guess, name))] == [1]:
            others = (each for each in guess.request.ranked if each[0] != name)
            ranked = [(name, max(share, STAFF_FLOOR)), *others]
            return replace(guess, request=replace(guess.request, ranked=ranked))
    if not guess.is_sure and _may_be_grades(message):
        # Without a table, "final exam scores" is a question about the rules of the course.
        rival = Guess(
            message.tagged.whole({NONE, *(name for name in with_files if family(name) != QUESTION)}),
            is_staff=True,
        )
        if rival.family == IMPORT_GRADES and rival.probability > 1 / 2:
            return rival
    return guess if guess.is_sure else None


def _may_be_grades(message: Message) -> bool:
    incoming = message.chat.incoming
    named = assignments_named_in(Source(message.chat, message.course, message.text))
    return bool(named) and may_be_table(incoming.files) and not incoming.ends_with_question_mark


def _as_hand_in(message: Message, whole: Guess, allowed: Set[str]) -> Guess | None:
    """Nobody sends a file to be shown a list. So where a student's caption names their assignment, only
    questions and other writes compete with a hand-in."""
    if SUBMIT not in allowed or whole.is_sure or message.chat.incoming.ends_with_question_mark:
        return None
    rivals = {name for name in allowed if intents()[name].saves or family(name) in {NONE, QUESTION}}
    guess = Guess(message.tagged.whole(rivals), is_staff=False)
    if guess.intent.name != SUBMIT or guess.probability < HAND_IN_MIN or guess.may_be_personal:
        return None
    named = message.assignments_named(guess, SUBMIT)
    file_names = " ".join(file.name for file in message.chat.incoming.files)
    in_files = assignments_named_in(Source(message.chat, message.course, file_names))
    if [*map(len, named)] != [1] or not in_files.issubset(named[0]):
        return None
    ranked = [(SUBMIT, max(guess.probability, FLOOR)), *guess.request.ranked[1:]]
    return replace(guess, request=replace(guess.request, ranked=ranked))


def _for_replaced_sheet(message: Message, reading: Reading, allowed: Set[str]) -> Reading:
    """The tagger cannot know whether the name in "replace Five logs with this" is that of a material."""
    name = reading.words.get("replaces", "") if reading.command == "upload" else ""
    if (
        not name
        or CHANGE_ASSIGNMENT not in allowed
        or any(each.id == name for each in message.course.materials)
    ):
        return reading
    assignments = message.assignments_like(name)
    if len(assignments) != 1:
        return reading
    return replace(
        reading,
        intent=CHANGE_ASSIGNMENT,
        command=CHANGE_ASSIGNMENT,
        label=_(intents()[CHANGE_ASSIGNMENT].label),
        words={"assignment": assignments[0], "field": "files", "value": "new"},
    )


def _without_cut_title(message: Message, whole: Guess, reading: Reading) -> Reading:
    """An unsure title that is half of a usual term, as in "lecture notes", is none. The file has a name."""
    if reading.intent != UPLOAD or reading.more_rows or reading.later_parts:
        return reading
    for span in message.tagged.spans(whole.request, UPLOAD):
        term = [word.text for word in split(message.text[span.start :])[:2]]
        is_half = (
            len(term) == 2 and reading.words.get(span.tag, "") == term[0] and term[1] not in LINKING_WORDS
        )
        is_usual = is_half and any(" ".join(term) in example for example in intents()[UPLOAD].examples)
        if span.tag == "title" and span.probability < FLOOR and is_usual:
            return replace(
                reading, words={arg: word for arg, word in reading.words.items() if arg != span.tag}
            )
    return reading


async def _for_coming_excuse(message: Message, whole: Guess, reading: Reading) -> Reading | None:
    """The tagger cannot know that an excuse is for a coming meeting. /attendance can remove those."""
    if reading.intent != REMOVE_EXCUSE:
        return reading
    registers = await unless_failed(message.chat.lms.get_all(Register)) or []
    if not any(register.advance_excuses for register in registers):
        return reading
    student = [span for span in message.tagged.spans(whole.request, ATTENDANCE) if span.arg == "student"]
    return await message.reading(whole, ATTENDANCE, student)


def _for_last_change(message: Message, whole: Guess, reading: Reading) -> Reading:
    """The tagger cannot know that "undo the zeros" names the user's last change."""
    is_last = any(
        each.command == reading.command and each.undo_ids for each in message.chat.state.changes[-1:]
    )
    if not is_last or reading.rest or not any(map(is_undo_label, message.text.split())):
        return reading
    if any(not span.fixed for span in message.tagged.spans(whole.request, reading.intent)):
        return reading  # it names somebody or something, which may be another change
    return Reading(Sense.COMMAND, reading.probability, UNDO, _(intents()[UNDO].label), UNDO)


def _adjusted(message: Message, whole: Guess, allowed: Iterable[str]) -> Guess:
    """Who types the label of a button means that button. In a language that the tagger has not learned, it
    sees only the borrowed terms, so a student's command is only offered."""
    ranked, typed = whole.request.ranked, message.text.strip(" .?!").casefold()
    begins_as_request = message.tagged.inputs.words[0].text in everyday_words()
    names = [whole.intent.name] if whole.is_sure else [whole.intent.name, *sorted(allowed)]
    labels = ((name, intents()[name].label) for name in names)
    labelled = (name for name, label in labels if label and typed == _(label).rstrip("?").casefold())
    if 0 < typed.count(" ") < LABEL_WORDS_MAX and (meant := next(labelled, "")):
        ranked = [(meant, 1.0)]
    elif (
        whole.family != QUESTION and not (whole.is_staff or begins_as_request) and is_unlearned(message.text)
    ):
        ranked = [(name, share / 2) for name, share in ranked]
    elif whole.family == NONE and not whole.is_staff:
        ranked = _as_read(message, allowed) or ranked
    elif whole.intent.name == PERSONAL and _orders_anonymity(message, whole):
        ranked = [(ANONYMOUS, whole.probability), *ranked[1:]]
    return replace(whole, request=replace(whole.request, ranked=ranked))


def _as_read(message: Message, allowed: Iterable[str]) -> list[tuple[str, float]]:
    """Talk about something else has words of its own. It is no rival to a read with this very wording."""
    guess = Guess(message.tagged.whole({name for name in allowed if family(name) != NONE}), is_staff=False)
    if not guess.starts_command or guess.intent.saves:
        return []
    words = {word.text for word in message.tagged.inputs.words if word.text.isalpha()}
    spans = message.tagged.spans(guess.request, guess.intent.name)
    values = {word.text for span in spans for word in split(message.text[span.start : span.end])}
    is_usual = any(words - values <= example | frequent_words() for example in wording_of(guess.intent.name))
    return list(guess.request.ranked) if is_usual and not frequent_words() >= words - values else []


def _orders_anonymity(message: Message, whole: Guess) -> bool:
    """The words of an order reach nobody, so this wish would be lost without a word."""
    orders = (span for span in message.tagged.spans(whole.request, PERSONAL) if span.tag == ORDER)
    words = {word.text for span in orders for word in split(message.text[span.start : span.end])}
    return NEGATIONS.isdisjoint(words) and any(word.startswith("anonym") for word in words)


async def _new_request(
    message: Message, whole: Guess, parts: Sequence[Guess], dialog: Dialog | None
) -> Reading | None:
    if not whole.is_sure and (material := id_of(message.text, message.course.materials)):
        label, others = _(intents()[MATERIALS].label), await message.question(whole)
        return Reading(Sense.COMMAND, FLOOR, MATERIALS, label, MATERIALS, {"which": material}, others=others)
    offers = []
    if _are_requests(parts, whole):
        reading = await chained(message, parts, whole)
    elif dialog is None and (studying := await study_request(message, whole)):
        return studying
    elif _is_clear(message, whole, dialog):
        reading = await best_reading(message, whole)
        offers = await message.offers(whole, besides=(reading and reading.intent) or whole.intent.name)
        is_on_own_work = message.chat.role is Role.STUDENT and whole.intent.name == "submissions.arrived"
        if is_on_own_work and all(offer.command != "submit" for offer in offers):
            offers += await new_attempt(message, whole)
    elif dialog is None and (reading := await own_record(message, whole)):
        offers = await message.offers(whole, besides=reading.intent)
    else:
        return await _unsure(message, whole, parts)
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


def _is_clear(message: Message, whole: Guess, dialog: Dialog | None) -> bool:
    # The core cancels only if that is sure, but it sends no likely "never mind" as a text without a card.
    if whole.intent.reply or (dialog and dialog.asking and whole.family == CANCEL):
        return whole.probability >= REMARK_MIN
    if message.chat.line_below and not whole.intent.saves:
        # Weak signs of distress make a request less sure, and would be stored with a question for the tutor.
        return whole.is_likely_command
    if dialog is None and _is_request_without_subject(message, whole):
        return True
    return whole.starts_command and not _asks_about_missing_work(message, whole)


def _is_request_without_subject(message: Message, whole: Guess) -> bool:
    """The floor protects questions about the subject. So a student's likely request is sure enough if it has
    only the commonest words of requests."""
    if whole.is_staff or not whole.is_likely_command or whole.may_be_personal:
        return False
    is_plain = whole.probability >= WITHOUT_SUBJECT_MIN and _has_only_request_words(message, whole.family)
    return is_plain and not _asks_about_missing_work(message, whole)


def _has_only_request_words(message: Message, intent_family: str) -> bool:
    words = {word.text for word in message.tagged.inputs.words if word.text.isalpha()}
    return bool(words) and words <= frequent_words() | {intent_family}


async def _offer_without_subject(message: Message, whole: Guess) -> list[Reading]:
    """The tagger takes "are there any assignments?" for a question about the syllabus, which may not say."""
    if whole.intent.name != COURSE_RULES:
        return []
    name, share = whole.request.ranked[1]
    if share < WITHOUT_SUBJECT_OFFERED_MIN or not _has_only_request_words(message, family(name)):
        return []
    reading = await message.reading(whole, name)
    return [reading] if reading and reading.intent and reading.sense is Sense.COMMAND else []


def _asks_about_missing_work(message: Message, whole: Guess) -> bool:
    """ "When is the term paper due?" in a course without one. The syllabus may have it."""
    if whole.is_staff or whole.family != "assignments" or not message.course.assignments:
        return False
    named = message.assignments_named(whole, whole.intent.name)
    return bool(named) and not any(named)


async def _unsure(message: Message, whole: Guess, parts: Sequence[Guess]) -> Reading | None:
    """The tutor answers, and the likely commands are buttons."""
    offers = await message.offers(*(part for part in parts if part.starts_command), whole)
    questions = await message.question(whole)
    if message.chat.role is Role.STUDENT:
        offers = offers or await _offer_without_subject(message, whole)
        may_dispute = whole.probability_of(REGRADE) >= DISPUTE_MIN
        if may_dispute and all(offer.command != REGRADE for offer in offers):
            offers += filter(None, [await message.reading(whole, f"{REGRADE}.complaint")])
        offers_hand_in = any(offer.command == "submit" for offer in offers)
        corrections = [] if offers_hand_in else await new_attempt(message, whole)
        if any(guess.may_be_personal for guess in (whole, *parts)):
            choices = [*offers, *questions, *corrections]
            likelihood = whole.probability_of(FOR_INSTRUCTORS, REGRADE, QUESTION)
            return Reading(Sense.UNCLEAR, likelihood, label=_("Who is this for?"), others=choices)
        offers += corrections
    if whole.is_staff and whole.family == NONE and whole.probability >= FLOOR and questions:
        label = _("I found nothing to do in that message, so nothing has changed.")
        return Reading(Sense.UNCLEAR, whole.probability, label=label, others=offers + questions)
    is_question = not whole.is_staff or (questions and whole.family == QUESTION)
    if offers and (whole.may_have_password or not is_question):
        return Reading(
            Sense.UNCLEAR, whole.probability, label=_("What do you mean?"), others=offers + questions
        )
    return replace(questions[0], others=offers, is_code=has_code(message.text)) if questions else None
