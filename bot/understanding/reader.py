"""Reads a plain message: its intent, and the values for the intent's command."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from itertools import islice, pairwise, takewhile

from bot.arguments.assignment_rules import corrections_to_offer
from bot.arguments.titles import id_of
from bot.chat import Chat
from bot.commands.polls.choices import requested_poll
from bot.core.chat_state import Dialog
from bot.core.command import STUDENTS
from bot.core.formulas import is_formula
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from bot.core.stated_passwords import states_password
from bot.core.understanding import Reading, Sense, StudyKind
from bot.understanding.address import end_of_address, has_no_comment
from bot.understanding.cards import plain_card
from bot.understanding.course import Course, read_course
from bot.understanding.current_model import load_model
from bot.understanding.dialog_values import answered_values, corrected_values
from bot.understanding.guess import FLOOR, FOR_INSTRUCTORS, Guess, about_person, guess, respelled
from bot.understanding.ignored import orders_an_action
from bot.understanding.intents import NONE, QUESTION, family, intents
from bot.understanding.mentions import Kind
from bot.understanding.model import Model
from bot.understanding.names import Names
from bot.understanding.passwords import (
    has_form_of_password,
    is_foreign_sentence,
    is_no_password,
    may_be_passphrase,
)
from bot.understanding.quotations import about_comments, with_quotations
from bot.understanding.sentence import read_sentence
from bot.understanding.study import PRACTICE, SURE_MIN, is_studying
from bot.understanding.unused import with_unused
from bot.understanding.values import find_values
from bot.understanding.values.settings import zone_of_city
from bot.understanding.values.source import Source
from bot.understanding.values.texts import SENT_TEXTS, text_place
from bot.understanding.values.things import find_homework
from protos.shared.languages import GERMAN, language_of
from protos.shared.typed_text import ends_with_question_mark, has_code
from protos.shared.words import words_of

SECRET = "secret"  # noqa: S105
ASSIGNMENTS = "assignments"
SETTINGS, TIME_ZONE = "settings", "settings.zone"
WHEN_DUE = "assignments.due"
MATERIALS = "materials"
POLL = "poll"
REGRADE = "regrade"
CORRECTION = "correction"
ANONYMOUSLY = "ask_instructor.private"
WITH_PASSWORDS = ("login", "password")
OFFERED_MIN = 0.05
"""A less likely command is not offered."""
OFFERS_MAX = 2
PERSONAL_MIN = 0.25
"""A message that is for the instructors with this probability may be personal. So the user is asked before it
is stored as a question for the tutor."""
DISPUTE_MIN = 0.01
"""From this probability on, a message with a number is offered a regrade request: "18, not 16"."""
REMARK_MIN = 0.5
"""Thanks and greetings start nothing. Below the floor, their reply offers the tutor."""
CUTS_MAX = 4
PARTS_MAX = 3
SPLIT_WORDS_MAX = 40
_LATE_ANSWER = re.compile(r"[-+\d.,/ ]+|[a-j]([ ,]+[a-j])*\)?", re.IGNORECASE)
"""Looks like the answer to a question of a quiz or a dialog that is no longer open."""
_BETWEEN_REQUESTS = re.compile(
    r"(?:(?<=[.?!;,\n])\s*|\s)(?:(?:and|then|also|plus|oh|und|dann|außerdem|auch|&),?\s)+|(?<=[.?!;,])\s+|\n",
    re.IGNORECASE,
)
_AFTER_GRADING = frozenset({"release", "gradenext", "pending", "gradebook", "inbox"})
"""Other requests can sound like feedback: "add tests"."""
_AND_THEN = re.compile(r"\s*(?:(?:and|then|und|dann) )+", re.IGNORECASE)
_THEM = re.compile(r"^(?:\S+ ){1,3}(?:them|him|her|sie|ihnen)\b", re.IGNORECASE)
_YOU = re.compile(r"\b(?:your?|du|dir|dich|dein\w*|ihre?\w?)\b", re.IGNORECASE)
_WITHOUT_NAME = re.compile(r"\banonym|\bwithout my name|\bohne (meinen )?namen", re.IGNORECASE)
_OWN = words_of("i im my me mine our ich mir mein meine meinen meiner unsere")
_POINTS = words_of("points marks marked credit deducted docked punkte abzug abgezogen")
_WRONG = words_of("wrong incorrect falsch")
_JUDGED = words_of("quiz answer grade score grader antwort note")
_CLAIM = re.compile(
    r"\b(?:(?:my|our|meine|unsere) (?:points|marks|punkte)|(?:i|we) deserved?|verdien[et])\b", re.IGNORECASE
)
_BETWEEN_NAMES = re.compile(r",? (?:and|und|&) (?:for |für )?|, ?", re.IGNORECASE)
_SENSES = {QUESTION: Sense.QUESTION, "cancel": Sense.CANCEL}


class Reader:
    def __init__(self) -> None:
        self._model, self._intents = load_model(), intents()

    async def read(self, conversation: Chat, line: str, dialog: Dialog | None = None) -> Reading | None:
        course = await read_course(conversation)
        return await _Message(self._model, conversation, course, dialog).read(line) if line.strip() else None

    async def card(self, conversation: Chat, dialog: Dialog) -> Reply | None:
        intent = self._intents.get(dialog.intent)
        if intent is not None and not intent.saves:
            fixed = intent.templates[0].fixed_words
            # A question for the tutor goes to the instructors if the tutor is off.
            if all(dialog.words.get(arg, word) == word for arg, word in fixed.items()):
                return None
            intent = None
        return await plain_card(conversation, dialog, intent)


class _Message:
    """Reads one message. `dialog` is what it may answer or correct."""

    def __init__(self, model: Model, chat: Chat, course: Course, dialog: Dialog | None) -> None:
        self._model = model
        self._chat = chat
        self._course = course
        self._names = course.names(chat)
        self._dialog = dialog
        # Strangers and groups write what students write, assistants what instructors write.
        roles = STUDENTS if chat.role in {Role.ANYONE, Role.GROUP} else chat.roles | {chat.role}
        self._has_tutor = Role.STUDENT in roles
        self._allowed = {
            name
            for name, each in intents().items()
            if roles & each.roles and (dialog is not None or family(name) != CORRECTION)
        }

    async def read(self, line: str) -> Reading | None:
        whole = self._guess(line)
        if self._dialog is not None and (answer := await self._answer(whole, self._dialog)):
            return answer
        if states_password(line) or await self._is_password(whole):
            return Reading(Sense.SECRET, 1.0)
        if _LATE_ANSWER.fullmatch(line):
            return None
        if quoting := self._poll(line) or await self._about_comment(whole):
            return quoting
        material = "" if whole.is_request else id_of(line, self._course.materials)
        if material:
            return await self._opening(material, whole)
        # In a student's message, an unknown word is more often a term of the subject than a typo.
        return await self._studying(whole) or await self._request(
            whole if self._has_tutor else respelled(self._model, about_person(whole), self._allowed)
        )

    async def _studying(self, whole: Guess) -> Reading | None:
        if self._chat.role is not Role.STUDENT or self._dialog is not None or _may_have_password(whole):
            return None
        models = self._chat.registry.understanding
        if models is None or end_of_address(whole.sentence) or _CLAIM.search(whole.sentence.text):
            return None
        study = await models.study_in(whole.sentence.text)
        is_practice = study.kind is StudyKind.PRACTICE
        if not (is_studying(study, whole) or (is_practice and whole.intent == PRACTICE)):
            return None
        if study.probability < SURE_MIN and self._parts(whole):
            return None
        if is_practice:
            reading = await self._reading(whole, PRACTICE, max(FLOOR, whole.probability))
            words = {"assignment": PRACTICE} | ({"answer": study.subject} if study.subject else {})
            others = [question] if (question := await self._question(whole)) else []
            return reading and replace(reading, words=words, unused=(), others=others)
        question = await self._reading(whole, QUESTION, FLOOR)
        has_own_buttons = study.kind is StudyKind.TROUBLE
        return question and replace(question, others=() if has_own_buttons else await self._offers(whole))

    def _poll(self, line: str) -> Reading | None:
        """The question of a poll can have any words, so only the words before it give the intent."""
        words = requested_poll(line) if POLL in self._allowed else {}
        return Reading(Sense.COMMAND, 1.0, POLL, _(intents()[POLL].label), POLL, words) if words else None

    async def _about_comment(self, whole: Guess) -> Reading | None:
        """Reads a message of the staff again, with placeholders for the comments that it names."""
        if self._chat.role is not Role.INSTRUCTOR or end_of_address(whole.sentence):
            return None
        sentence = await with_quotations(self._chat, whole.sentence, self._names, self._model.vocabulary)
        guessed = guess(self._model, sentence, self._allowed) if sentence else None
        if guessed is None or family(guessed.intent) not in about_comments():
            return None
        if guessed.is_request or guessed.is_likely_look_up:
            return await self._reading(guessed, guessed.intent, guessed.probability)
        offers = [] if whole.is_request else await self._offers(guessed)
        unclear = Reading(Sense.UNCLEAR, guessed.probability, label=_("What do you mean?"), others=offers)
        return unclear if offers else None

    async def _request(self, whole: Guess) -> Reading | None:
        whole = self._without_addition(whole)
        parts = () if whole.sentence.exclusions else self._for_each_person(whole) or self._parts(whole)
        requests = [family(each.intent) for each in parts if each.is_request]
        is_remark = bool(intents()[whole.intent].reply) and whole.probability >= REMARK_MIN
        if is_remark and not whole.is_request and (last := self._question_at_end(whole)):
            return await self._unsure(whole, [last])
        # One part alone starts its command only if the whole message asks for it too.
        if len(requests) > 1 or (whole.is_request and family(whole.intent) in requests):
            reading = await self._chained(parts, whole)
        elif is_remark:
            reading = await self._remark(whole)
        elif self._is_sure(whole, parts):
            reading = await self._reading(whole, whole.intent, whole.probability)
        elif last := self._request_after_weak_signs(whole):
            reading = await self._reading(last, last.intent, last.probability)
        else:
            return await self._unsure(whole, parts)
        if reading is None or not reading.intent or (reading.sense is Sense.REMARK and whole.is_request):
            return reading
        offers = [] if parts else await self._offers(whole, besides=reading.intent)
        offers_search = whole.probability_of(QUESTION) >= OFFERED_MIN
        question = await self._question(whole) if self._has_tutor or offers_search else None
        return replace(reading, others=(*offers, *([question] if question and question.intent else [])))

    def _without_addition(self, whole: Guess) -> Guess:
        """An addition can hide a request of the staff from the model: "… and tell nobody", "… except Ada".
        The words before it then give the intent. The sentence stays whole, so the reply names the rest."""
        text, exclusions = whole.sentence.text, whole.sentence.exclusions
        if self._has_tutor or not (exclusions or whole.intent == NONE) or _sends_text(whole):
            return whole
        ends = [each.start for each in exclusions] or [
            each.start() for each in _BETWEEN_REQUESTS.finditer(text)
        ]
        for end in ends[:CUTS_MAX]:
            if len(text[:end].split()) > 1:
                head = self._guess(text[:end].rstrip(",; "))
                if head.is_request and _asks_for_something(head) and not _sends_text(head):
                    return replace(head, sentence=whole.sentence)
        return whole

    def _for_each_person(self, whole: Guess) -> tuple[Guess, ...]:
        """A command takes one person, so "for Ada and Bob" is one request for each."""
        sentence, intent = whole.sentence, intents()[whole.intent]
        if not (
            whole.is_request and intent.saves and intent.templates[0].value_names & {"student", "person"}
        ):
            return ()
        text, people = sentence.text, self._source(whole).mentions(Kind.PERSON)
        names = list(dict.fromkeys(map(sentence.place, people)))
        gaps = [text[one.stop : other.start] for one, other in pairwise(names)]
        if not (0 < len(gaps) < PARTS_MAX and all(map(_BETWEEN_NAMES.fullmatch, gaps))):
            return ()
        before, after = text[: names[0].start], text[names[-1].stop :]
        # In "two days for Ada and Bob gets three days", the names belong to different requests.
        if sum(each.text in {Kind.DATE.value, Kind.PERIOD.value} for each in sentence.tokens) > 1:
            return ()
        parts = [self._guess(before + text[each.start : each.stop] + after) for each in names]
        return tuple(replace(whole, sentence=each.sentence) for each in parts)

    def _is_sure(self, whole: Guess, parts: Sequence[Guess]) -> bool:
        if self._refusal(whole, whole.intent) and not self._has_tutor:
            return True
        if whole.is_request:
            return not self._asks_about_missing_work(whole)
        return whole.is_likely_look_up and not (self._has_tutor or parts or _may_have_password(whole))

    async def _remark(self, whole: Guess) -> Reading | None:
        """The reply to thanks or a greeting would hide a request in a later clause, so it offers that one."""
        remark = await self._reading(whole, whole.intent, whole.probability)
        _first, *later = _BETWEEN_REQUESTS.split(whole.sentence.text, maxsplit=CUTS_MAX)
        clauses = [self._guess(each) for each in later if each.strip()]
        request = next(
            (each for each in clauses if _asks_for_something(each) and len(each.sentence.words) > 1), None
        )
        rest = await self._part(request, whole) if request else None
        orders = (each for each in clauses if each is not request and orders_an_action(each.sentence.tokens))
        return remark and replace(remark, rest=rest, unused=tuple(each.sentence.text for each in orders))

    def _question_at_end(self, whole: Guess) -> Guess | None:
        """The last of several clauses, if it is a question and no small talk."""
        *before, last = _BETWEEN_REQUESTS.split(whole.sentence.text)
        guessed = self._guess(last) if before and ends_with_question_mark(last) else None
        return guessed if guessed and intents()[guessed.intent].templates else None

    def _request_after_weak_signs(self, whole: Guess) -> Guess | None:
        """The last clause, if it only looks something up. The signs before it make the whole message unclear,
        and would be stored with it as a question for the tutor."""
        *before, last = _BETWEEN_REQUESTS.split(whole.sentence.text)
        if not (self._chat.line_below and before and last):
            return None
        guessed = self._guess(last)
        intent = intents()[guessed.intent]
        is_command = guessed.is_request and intent.templates and family(intent.name) not in _SENSES
        return guessed if is_command and not (intent.saves or _sends_text(guessed)) else None

    async def _opening(self, material_id: str, whole: Guess) -> Reading:
        """The message is the title of a material."""
        question = await self._question(whole)
        label, others = _(intents()[MATERIALS].label), [question] if question else []
        return Reading(
            Sense.COMMAND, FLOOR, MATERIALS, label, MATERIALS, {"which": material_id}, others=others
        )

    def _guess(self, text: str) -> Guess:
        """A word is corrected to a name, as "prolly" to Polly, only where a person is expected."""
        guessed = self._guess_with(text, self._names)
        has_person = any(each.kind is Kind.PERSON for each in guessed.sentence.mentions)
        may_answer = self._dialog is not None and (
            not guessed.is_request or family(guessed.intent) == CORRECTION
        )
        if has_person and not (may_answer or guessed.expects_person):
            return self._guess_with(text, replace(self._names, corrects_people=False))
        return guessed

    def _guess_with(self, text: str, names: Names) -> Guess:
        sentence = read_sentence(text, names, self._model.vocabulary)
        # In a language that it has not learned, the model sees a password, or only the borrowed terms.
        is_unlearned = is_foreign_sentence(text) and language_of(text) != GERMAN
        is_no_secret = (is_unlearned or ends_with_question_mark(text)) and is_no_password(text)
        is_no_secret |= is_unlearned and self._chat.signed_in and not self._chat.may_get_unseen_password
        is_no_secret |= self._is_expected_formula(text)
        guessed = guess(self._model, sentence, self._allowed - {SECRET} if is_no_secret else self._allowed)
        return self._only_offered(guessed) if is_unlearned and self._has_tutor else guessed

    def _only_offered(self, guessed: Guess) -> Guess:
        """Lowers all probabilities below the floor, unless the message begins with a known word or a name:
        a request can go on with a text in any language."""
        first = guessed.sentence.tokens[0].text
        if not guessed.is_request or first in self._model.vocabulary or first.startswith("<"):
            return guessed
        return replace(guessed, ranked=[(name, share / 2) for name, share in guessed.ranked])

    def _source(self, guessed: Guess) -> Source:
        return Source(self._chat, self._course, guessed.sentence, self._model.vocabulary)

    async def _answer(self, whole: Guess, dialog: Dialog) -> Reading | None:
        source = self._source(whole)
        if whole.intent == f"{CORRECTION}.command" and whole.is_request:
            command = "ask" if self._chat.role is Role.STUDENT else ""
            words = {"to": "tutor"}
            return Reading(Sense.WRONG_COMMAND, whole.probability, QUESTION, command=command, words=words)
        if whole.intent == CORRECTION and whole.is_request:
            corrected = await corrected_values(source, dialog)
            sense = Sense.WRONG_ITEM if corrected.words else Sense.ANSWER
            return Reading(sense, whole.probability, words=corrected.words, unused=corrected.unused)
        values = await answered_values(source, dialog, whole.intent if whole.probability > 0.5 else "")
        return (
            None if values is None else Reading(Sense.ANSWER, 1.0, words=values.words, unused=values.unused)
        )

    def _is_expected_formula(self, text: str) -> bool:
        """Whether the text is a formula between dollar signs, or in the dialog of a command with formulas."""
        args = self._chat.registry.commands[self._dialog.command].args if self._dialog else ()
        is_marked = text.startswith("$") and text.endswith("$")
        return (is_marked or any(arg.has_formulas for arg in args)) and is_formula(text)

    async def _is_password(self, whole: Guess) -> bool:
        chat = self._chat
        if self._is_expected_formula(whole.sentence.text):
            return False
        if has_form_of_password(whole.sentence) or (whole.intent == SECRET and whole.probability >= 0.5):
            return True
        is_doubtful = chat.may_get_unseen_password and not whole.is_request
        return is_doubtful and await may_be_passphrase(chat, whole.sentence, self._model.vocabulary)

    def _asks_about_missing_work(self, whole: Guess) -> bool:
        """ "When is the term paper due?" in a course without one. The syllabus may have it."""
        if family(whole.intent) != ASSIGNMENTS or not self._has_tutor:
            return False
        named = self._source(whole).assignments_named()
        return bool(named) and not any(each.ids for each in named)

    def _names_several(self, guessed: Guess) -> bool:
        """Whether the message names several assignments, or has a name that fits several."""
        return len({id_ for each in self._source(guessed).assignments_named() for id_ in each.ids}) > 1

    def _parts(self, whole: Guess, count_max: int = PARTS_MAX) -> tuple[Guess, ...]:
        """Splits a message with several requests, or with a request and a question. Empty for any other
        message, and if a person gets all of its words."""
        text = whole.sentence.text
        if count_max < 2 or len(text.split()) > SPLIT_WORDS_MAX or end_of_address(whole.sentence):
            return ()
        for cut in islice(_BETWEEN_REQUESTS.finditer(text), CUTS_MAX):
            halves = text[: cut.start()].rstrip(",; "), text[cut.end() :]
            # The values of one request are often listed: "an extension for Ada, hw3, two days".
            is_list = not cut[0].strip() and text[cut.start() - 1] == "," and intents()[whole.intent].saves
            if is_list or min(len(half.split()) for half in halves) < 2:
                continue
            first, second = map(self._guess, halves)
            is_next_step = _AND_THEN.fullmatch(cut[0]) and _follows_grade(first, second)
            # Staff send only a part's own text, so a cut would shorten it.
            has_text = _sends_text(whole) or (_sends_text(first) and not self._has_tutor)
            if has_text and not (is_next_step or _stands_before_text(first, second, whole)):
                continue
            is_one_value = len(second.sentence.tokens) == 1  # "a week and two days"
            if is_one_value or _is_for_those_listed(first, second) or not _asks_for_something(first):
                continue
            rest = self._parts(second, count_max - 1) or (second,)
            is_different = family(first.intent) != family(rest[0].intent) or (
                first.is_request and first.sentence.mentions and rest[0].sentence.mentions
            )
            if is_different and _asks_for_something(rest[0]):
                return first, *rest
        return ()

    async def _chained(self, parts: Sequence[Guess], whole: Guess) -> Reading | None:
        """Links the parts' readings by `rest`. A command that only shows something comes first, because it
        leaves no dialog open."""
        readings: list[Reading] = []
        for part in sorted(parts, key=lambda each: (not each.is_request, intents()[each.intent].saves)):
            reading = await self._part(part, whole)
            earlier = [(each.command, each.words) for each in readings]
            if reading and (reading.command, reading.words) not in earlier:
                readings.append(reading)
        chain = None
        for reading in reversed(readings):
            chain = replace(reading, rest=chain)
        return chain

    async def _part(self, part: Guess, whole: Guess) -> Reading | None:
        intent = part.intent if part.is_request else QUESTION
        reading = await self._reading(self._words_for(intent, part, whole), intent, part.probability)
        return reading and replace(reading, part=part.sentence.text)

    def _words_for(self, intent: str, part: Guess, whole: Guess) -> Guess:
        """Instructors get the whole message of a student: the other parts may be the reason for this one."""
        return whole if self._is_for_staff(intent, part) else part

    def _is_for_staff(self, intent: str, part: Guess) -> bool:
        return self._has_tutor and intent not in {QUESTION, "submit"} and _sends_text(part, intent)

    async def _unsure(self, whole: Guess, parts: Sequence[Guess]) -> Reading | None:
        """The tutor answers, and the likely commands are buttons."""
        opening = [] if parts else self._opening_for_staff(whole)
        offers = await self._offers(whole, opening or [each for each in parts if each.is_request])
        is_unoffered = (
            self._chat.role is Role.STUDENT
            and _may_be_dispute(whole)
            and all(each.intent != REGRADE for each in offers)
        )
        if is_unoffered and (regrade := await self._reading(whole, REGRADE, DISPUTE_MIN)):
            offers.append(regrade)
        question = await self._question(whole)
        choices = (*offers, *([question] if question else []))
        is_letter = bool(opening) and family(whole.intent) != QUESTION
        for_staff = whole.probability_of(FOR_INSTRUCTORS) + whole.probability_of(REGRADE)
        may_be_personal = is_letter or for_staff >= PERSONAL_MIN or _CLAIM.search(whole.sentence.text)
        if self._chat.role is Role.STUDENT and may_be_personal:
            likelihood = for_staff + whole.probability_of(QUESTION)
            if all(each.command != "submit" for each in offers):
                choices += await self._new_attempt(whole)
            return Reading(Sense.UNCLEAR, likelihood, label=_("Who is this for?"), others=choices)
        is_question = self._has_tutor or (question and family(whole.intent) == QUESTION)
        if offers and (_may_have_password(whole) or not is_question):
            return Reading(Sense.UNCLEAR, whole.probability, label=_("What do you mean?"), others=choices)
        return question and replace(question, others=offers, is_code=has_code(whole.sentence.text))

    async def _new_attempt(self, whole: Guess) -> tuple[Reading, ...]:
        """A student who can still correct their work needs no instructor. An intent has one button."""
        models = self._chat.registry.understanding
        if models is None or not (await models.study_in(whole.sentence.text)).may_be_on_handing_in:
            return ()
        named, unused = find_homework(self._source(whole)), (whole.sentence.text,)
        return tuple(
            Reading(Sense.COMMAND, OFFERED_MIN, "submit", label, "submit", {"assignment": id_}, unused)
            for id_, label in (await corrections_to_offer(self._chat, named))[:1]
        )

    def _opening_for_staff(self, whole: Guess) -> list[Guess]:
        """The first clause of a student's message, if it surely begins a text for the instructors: "my grade
        is wrong, …". The reason after it can have any words, which make the whole message unclear."""
        first, *reason = _BETWEEN_REQUESTS.split(whole.sentence.text, maxsplit=1)
        if not (self._has_tutor and first and reason):
            return []
        guessed = self._guess(first.rstrip(",; "))
        return [guessed] if guessed.is_request and self._is_for_staff(guessed.intent, guessed) else []

    async def _offers(self, whole: Guess, parts: Sequence[Guess] = (), besides: str = "") -> list[Reading]:
        """The likely commands, each once."""
        offers: dict[str, Reading] = {}
        for guessed in (*parts, whole):
            for name, share in takewhile(lambda each: each[1] >= OFFERED_MIN, guessed.ranked):
                is_new = name != besides and name not in offers and len(offers) < OFFERS_MAX
                if is_new and family(name) != QUESTION and intents()[name].templates:
                    read = self._words_for(name, guessed, whole)
                    reading = await self._reading(read, name, share)
                    if reading is not None and reading.intent and reading.sense is Sense.COMMAND:
                        offers[name] = self._with_other_parts(reading, read, whole)
        return list(offers.values())

    def _with_other_parts(self, offer: Reading, part: Guess, whole: Guess) -> Reading:
        """An offer for one part of a message does not use the others. Beside a password they may be one."""
        has_secret = any(arg.secret for arg in self._chat.registry.commands[offer.command].args)
        if has_secret:
            return offer
        before, _part, after = whole.sentence.text.partition(part.sentence.text)
        unused = (before.strip(",; "), *offer.unused, after.strip(",; "))
        return replace(offer, unused=tuple(filter(None, unused)))

    async def _question(self, whole: Guess) -> Reading | None:
        return await self._reading(whole, QUESTION, whole.probability_of(QUESTION))

    def _refusal(self, guessed: Guess, name: str) -> Reading | None:
        """No command can leave somebody out, and one that saves must not do more than was asked for."""
        sentence, intent = guessed.sentence, intents()[name]
        if not (sentence.exclusions and intent.saves) or self._is_for_staff(name, guessed):
            return None
        text = text_place(self._model, sentence, name, intent.templates[0])
        place = next((each for each in sentence.exclusions if each[-1] not in text), None)
        if place is None:
            return None
        reply = _(
            "I cannot make an exception (“{words}”), so nothing has changed. Please name only the people or "
            "items that you mean, one at a time.",
            words=sentence.text[place.start : place.stop],
        )
        return Reading(Sense.UNCLEAR, 1.0, label=reply)

    async def _reading(self, guessed: Guess, name: str, probability: float) -> Reading | None:
        if family(name) == FOR_INSTRUCTORS and _WITHOUT_NAME.search(guessed.sentence.text):
            name = ANONYMOUSLY  # however personal the matter is
        if name == WHEN_DUE and self._names_several(guessed):
            name = ASSIGNMENTS  # the next due date would pass for the one that the user asks about
        if name == SETTINGS and zone_of_city(self._source(guessed)):
            name = TIME_ZONE  # the model knows only a few cities
        chat, intent = self._chat, intents()[name]
        if not intent.templates:
            if chat.role is Role.ANYONE and intent.name == "greeting":
                return Reading(Sense.COMMAND, probability, command="start")
            return Reading(Sense.REMARK, probability, intent.name, _(intent.reply)) if intent.reply else None
        permitted = (
            each for each in intent.templates if chat.roles & chat.registry.commands[each.command].roles
        )
        template = next(permitted, intent.templates[0])
        command = chat.registry.commands[template.command]
        if not chat.signed_in and not chat.roles & command.roles:
            return Reading(Sense.COMMAND, probability, command="start", label=_("Sign in"))
        if chat.role is Role.GROUP and intent.saves and command.works_in_groups:
            return None  # a group has no cards
        place = text_place(self._model, guessed.sentence, intent.name, template)
        source = replace(self._source(guessed), text=place)
        values = with_unused(await find_values(template, source), source, intent)
        is_search = family(name) == QUESTION and template is not intent.templates[0]
        if is_search and not values.words:
            return None
        label = _("Search the materials") if is_search else _(intent.label)
        return self._refusal(guessed, name) or Reading(
            _SENSES.get(family(name), Sense.COMMAND),
            probability,
            intent.name,
            label,
            command.name,
            values.words,
            values.unused,
        )


def _may_be_dispute(guessed: Guess) -> bool:
    """Terms of the subject make a dispute look like a question to the model. A needless offer is only a
    button."""
    words = {each.text for each in guessed.sentence.words}
    if _CLAIM.search(guessed.sentence.text):
        return True
    if words & _OWN and (words & _POINTS or (words & _WRONG and words & _JUDGED)):
        return True
    return any(map(str.isdecimal, words)) and guessed.probability_of(REGRADE) >= DISPUTE_MIN


def _may_have_password(guessed: Guess) -> bool:
    return max(map(guessed.probability_of, WITH_PASSWORDS)) >= PERSONAL_MIN


def _sends_text(guessed: Guess, intent: str = "") -> bool:
    """Whether the command of `intent`, by default the guessed one, passes words of the message on."""
    templates = intents()[intent or guessed.intent].templates
    sent = {name for each in templates for name in each.value_names} & SENT_TEXTS
    return bool(sent if ":" in guessed.sentence.text else sent - {"work"})


def _stands_before_text(first: Guess, second: Guess, whole: Guess) -> bool:
    """Whether the first half is a request of its own, and no part of the text for a person."""
    is_letter = family(whole.intent) == FOR_INSTRUCTORS and not end_of_address(second.sentence)
    return first.is_request and not (_sends_text(first) or is_letter)


def _is_for_those_listed(first: Guess, second: Guess) -> bool:
    """In "who is missing? Remind them", an announcement would reach the whole class instead."""
    is_for_them = second.intent == "announce" and bool(_THEM.search(second.sentence.text))
    return is_for_them and not intents()[first.intent].saves


def _follows_grade(first: Guess, second: Guess) -> bool:
    """Whether a request follows a grade without feedback: "give Ada 12 for hw1", "release it". A sentence
    that addresses the student is feedback."""
    is_bare = first.intent == "grade" and has_no_comment(first.sentence)
    is_next_step = second.is_request and family(second.intent) in _AFTER_GRADING
    return is_bare and is_next_step and not _YOU.search(second.sentence.text)


def _asks_for_something(half: Guess) -> bool:
    """Whether the half is a command or a whole question for the tutor, and not a greeting or a remark."""
    if half.is_request:
        return bool(intents()[half.intent].templates) and family(half.intent) != "cancel"
    return half.probability_of(QUESTION) >= FLOOR and len(half.sentence.words) > 2
