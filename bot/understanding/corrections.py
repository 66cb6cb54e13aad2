"""Reads a message as an answer to the open dialog, or as a change of the last request: "and for Lab B?"."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import Reading, Sense
from bot.core.i18n import _
from bot.core.messages import UNDO, Role
from bot.core.turn.dialog_steps import awaited_text, has_other_targets, unfinished
from bot.understanding.guess import CANCEL, FLOOR, STAFF_FLOOR, Guess
from bot.understanding.intents import CORRECTION, NONE, QUESTION, Intent, Template, family, intents
from bot.understanding.message import Message
from bot.understanding.reported_speech import with_own_words
from bot.understanding.tags import GENERAL_TAGS, NEW, OLD, Span
from bot.understanding.unused import addition_in
from bot.understanding.values import Source
from bot.understanding.values.implied import assignment_names
from bot.understanding.values.readers import SAME, TARGETS, meaning_of
from bot.understanding.values.row_lists import listed_weights
from bot.understanding.wording import frequent_words
from documents.language.scripts import word_count
from documents.language.words import LINKING_WORDS, split, words_of

LIKELY = 0.5
SENTENCE_WORDS_MIN = 3
AT_CARD_MIN = 0.3
"""Below an open card, so likely a correction beats a request to show something."""
STUDENTS, EDIT = "students", "edit"
LISTS_OF_STUDENTS = {STUDENTS: {}, "outstanding": {"state": "outstanding"}, "behind": {"behind": "yes"}}
"""For each command, the conditions with which /students lists the same people."""
_RETRACTING = words_of(
    "no nope nah not wrong sorry oops whoops mean meant instead rather actually mistake bad typo mixed "
    "supposed correction wait nein nee nicht falsch falsche falscher falsches ups meinte meine "
    "gemeint statt stattdessen sondern lieber doch verwechselt vertippt"
)
_PUTTING_RIGHT = re.compile(
    r"\bmake (?:it|that|this)\b|(?:^|\b(?:it|that|this) )should\b|\bshould(?: have|'ve) been\b", re.IGNORECASE
)
_REPEATING = words_of("same forgot plus either neither likewise ditto dasselbe gleiche vergessen")
_IN_EVERY_LIST = frozenset({"assignment", "section", "search"})


def command_before(dialog: Dialog | None) -> str:
    """The command that the tagger is told about. What follows a question for the tutor is a new one."""
    if dialog is None or (dialog.confirmed and dialog.command == "ask"):
        return ""
    return STUDENTS if dialog.confirmed and dialog.command in LISTS_OF_STUDENTS else dialog.command


async def correction_of(dialog: Dialog, message: Message, guess: Guess) -> Reading | None:
    """None if the message is something else."""
    command, intent = message.chat.registry.commands[dialog.command], _intent_of(dialog)
    spans = message.tagged.spans(guess.request, f"/{command.name}")
    asked = command.arg(dialog.asking)
    is_number = asked and not any(map(str.isalpha, message.text))  # the command reads "8+1" and "17/20"
    if intent is None or is_number or _is_part_of_work(command, dialog, message, spans):
        return None
    is_recognized = guess.is_sure and guess.family in {CORRECTION, family(intent.name)}
    listed = [] if is_recognized else listed_weights(asked, message.text)
    spans = listed or spans
    if guess.intent.name == f"{CORRECTION}.command" and guess.is_sure:
        instead = "ask" if message.chat.role is Role.STUDENT else ""
        return Reading(Sense.WRONG_COMMAND, guess.probability, QUESTION, "", instead, {"to": "tutor"})
    may_be_text = command.collects or (dialog.confirmed and not guess.is_staff)
    floor = FLOOR if may_be_text else STAFF_FLOOR if spans else LIKELY
    corrects = guess.intent.name == CORRECTION and guess.probability >= floor
    is_at_card = not (dialog.confirmed or asked or command.collects)
    if is_at_card and guess.is_staff and spans and not guess.intent.saves:
        corrects = corrects or guess.probability_of(CORRECTION) >= AT_CARD_MIN
    is_meant = corrects or (not dialog.confirmed and _answers(command, asked, message, guess, spans))
    if not (is_meant or listed or (is_at_card and _may_correct_card(command, guess, spans))):
        return _without_values(command, guess) if is_at_card else None
    if dialog.confirmed and (other := await _by_other_command(dialog, intent, message, guess, spans)):
        return other
    spans = _for_question(command, asked, spans) if asked else spans
    is_wrong_answer = asked and _is_only_later_value(dialog, message.text, spans)
    reading = None if is_wrong_answer else await _changed(dialog, intent, message, guess, spans)
    if reading is None or reading.sense is Sense.UNCLEAR:
        return reading or (_without_values(command, guess) if is_at_card else None)
    if asked and (_is_stray_word(command, asked, message.text, spans) or _cuts_name(dialog, asked, reading)):
        reading = Reading(Sense.ANSWER, 1.0)  # the command says what is wrong
    changed = {name for name, word in reading.words.items() if word != dialog.words.get(name)}
    if corrects and command.collects and changed:  # a draft takes any answer for a part of the work
        reading = replace(reading, sense=Sense.WRONG_ITEM)
    has_other_target = any(arg.name in changed and _names_something(arg) for arg in command.args)
    is_second_request = has_other_target and not (is_meant or guess.family == CORRECTION)
    if asked and guess.is_sure and guess.family != CORRECTION:
        is_second_request |= has_other_targets(
            command, dialog, {name: word for name, word in reading.words.items() if word}
        )
    return None if is_second_request else reading


async def _by_other_command(
    dialog: Dialog, intent: Intent, message: Message, guess: Guess, spans: Sequence[Span]
) -> Reading | None:
    """An announcement that has been sent is edited, and not sent again. Words after an import are about what
    it has saved: they change nothing in it, so the core reads them as a new request."""
    if not message.recent.is_saved:
        return await _narrowed(dialog, message, guess, spans)
    args = message.chat.registry.commands[dialog.command].args
    if any(meaning_of(arg).sort is Sort.COLUMNS for arg in args if arg.is_word):
        return Reading(Sense.ANSWER, 1.0)
    sent = [each for each in message.recent.items if each.startswith("N")]
    if dialog.command != "announce" or len(sent) != 1 or any(span.tag not in {OLD, NEW} for span in spans):
        return None
    changed = await _changed(dialog, intent, message, guess, spans)
    if changed is None or changed.words.get("text") in {None, "", dialog.words.get("text")}:
        return None
    words = {"item": sent[0], "text": changed.words["text"]}
    return Reading(
        Sense.COMMAND, guess.probability, EDIT, _(intents()[EDIT].label), EDIT, words, changed.unused
    )


def takes_back(dialog: Dialog, message: Message, guess: Guess) -> bool:
    """Whether the message undoes the open card, or is a correction that has no value and ends with a
    negation: "on second thought don't", "doch nicht". A text that was asked for can end so too."""
    command = message.chat.registry.commands[dialog.command]
    if dialog.confirmed or dialog.origin or awaited_text(command, dialog):
        return False
    name, share = message.tagged.whole({UNDO, *dict(guess.request.ranked)}).ranked[0]
    if name == UNDO and guess.is_staff and not dialog.asking:
        return share >= FLOOR
    words = [word.text for word in split(message.text) if word.text[0].isalnum()]
    is_negated = (
        guess.family in {CORRECTION, CANCEL} and len(words) > 1 and words[-1] in {"not", "dont", "nicht"}
    )
    return is_negated and not message.tagged.spans(guess.request, f"/{dialog.command}")


def _is_part_of_work(command: Command, dialog: Dialog, message: Message, spans: Sequence[Span]) -> bool:
    """An answer to a task can sound just like a correction: "The last one." So a sentence leaves a student's
    draft only if it names an assignment. No list is shown there, in which a position could count."""
    asked = command.arg(dialog.asking)
    if not command.collects or dialog.confirmed or message.chat.role is not Role.STUDENT:
        return False
    if asked and _names_something(asked):  # the tagger would cut a further paragraph's first words
        return bool(spans) and all((arg := command.arg(span.arg)) and _is_text(arg) for span in spans)
    names = (message.text[span.start : span.end] for span in spans if span.tag == "assignment")
    if any(map(message.assignments_like, names)):
        return False
    return message.text.endswith(".") or any(span.part == "position" for span in spans)


async def _changed(
    dialog: Dialog, intent: Intent, message: Message, guess: Guess, spans: Sequence[Span]
) -> Reading | None:
    """All words of the dialog after the message. A removed one is empty."""
    command = message.chat.registry.commands[dialog.command]
    given = {name: word for name, word in dialog.words.items() if name != dialog.asking}
    known = _as_options(command, given | unfinished(command, dialog), spans)
    feedback = None
    if dialog.confirmed and command.grades and {"submission", "points"} <= {span.arg for span in spans}:
        feedback = known.pop(
            "feedback", None
        )  # "and Ben 10" is a grade of its own, unlike "the same for Ben"
    added = [] if dialog.confirmed or command.collects else _added_targets(command, message.text, spans)
    has_values = any(command.arg(span.arg) for span in spans if span not in added)
    spans = [
        _joining_list(command, dialog, span, has_values=has_values) if span in added else span
        for span in spans
    ]
    retracts = _retracts(message.text, spans)
    targets = {arg.name for arg in command.args if arg.is_word and meaning_of(arg).sort in TARGETS}
    said, differences = {span.arg for span in spans if command.arg(span.arg)}, dialog.differences
    if dialog.confirmed and message.recent.is_saved:
        differences = differences if retracts or said & targets else {}  # "2 more days" come on top
        if command.present and said & targets and said - targets - known.keys():
            known = {name: word for name, word in known.items() if name in targets}  # another change
    reading = await replace(message, known_words=known, differences=differences).with_values(
        Reading(Sense.ANSWER, 1.0, intent.name, command.page_title, command.name),
        guess,
        Template(command.name, {}),
        [_within_text(command, known, message.text, span) for span in spans],
    )
    if reading.sense is Sense.UNCLEAR:
        return reading
    if feedback and reading.words.get("submission") == given.get("submission"):
        reading = replace(reading, words={"feedback": feedback, **reading.words})
    if not dialog.asking:
        reading = with_own_words(message.chat, reading, message.text)
    if spans:
        removed = dict.fromkeys(given.keys() - reading.words.keys(), "")
    else:  # "no, the other one"
        removed = {arg.name: "" for arg in command.args if arg.name in dialog.words and _names_something(arg)}
        # A text that was added to includes the feedback for somebody else.
        texts = (arg.name for arg in command.args if arg.rest and _is_text(arg))
        removed |= {name: "" for name in texts if f"{name}={given.get(name)}" in dialog.differences}
    words = {**reading.words, **removed, **_renaming_texts(command, given, reading.words, message)}
    answer = Reading(Sense.ANSWER, 1.0, words=words, unused=reading.unused, more_rows=reading.more_rows)
    answer = replace(answer, differences=reading.differences, suggested=reading.suggested, retracts=retracts)
    replaced = _replaced_targets(command, known, reading)
    if replaced and said - targets:  # "Ben should have 12" takes nothing from Ada
        answer = replace(answer, retracts=False)
    if any(span.arg in replaced and span.part != "more" for span in spans if span in added):
        answer = replace(answer, adds_rows=True)
    elif replaced and not dialog.confirmed:
        answer = replace(answer, unused=reading.unused + addition_in(message.text))
    return answer if spans or (removed and not reading.unused) else None


def _renaming_texts(
    command: Command, old: Mapping[str, str], new: Mapping[str, str], message: Message
) -> dict[str, str]:
    """Returns the texts that name the assignment before the correction, with the title of the new one."""
    titles = {each.id: each.title for each in message.course.assignments}
    wrong, right = old.get("assignment"), new.get("assignment", "")
    if wrong == right or right not in titles:
        return {}
    renamed = {}
    for arg in command.args:
        if arg.rest and _is_text(arg) and (text := new.get(arg.name, "")):
            words = split(text)
            for name in reversed(assignment_names(Source(message.chat, message.course, text), ())):
                if name.ids == (wrong,):
                    before, after = text[: words[name.start].start], text[words[name.end - 1].end :]
                    text = renamed[arg.name] = before + titles[right] + after
    return renamed


def _retracts(text: str, spans: Sequence[Span]) -> bool:
    """The tagger reads "sorry, Ben" and "and Ben" alike. In doubt a message adds, which undoes nothing."""
    wording = {
        word.text for word in split(text) if not any(each.start <= word.start < each.end for each in spans)
    }
    names_old = any(span.tag == OLD or span.fixed == "other" for span in spans)
    is_wrong = names_old or wording & _RETRACTING or _PUTTING_RIGHT.search(text)
    return bool(is_wrong) and not (wording & _REPEATING or addition_in(text))


def _as_options(command: Command, words: Mapping[str, str], spans: Sequence[Span]) -> dict[str, str]:
    """A typed "due 13 Jan" is a field and its value. A sentence corrects it as the option due="13 Jan"."""
    for option in {span.arg for span in spans}:
        parts = [arg.name for arg in command.args if option in arg.replaced_by and arg.name in words]
        if len(parts) == 2 and words[parts[0]] == option:
            return {name: word for name, word in words.items() if name not in parts} | {
                option: words[parts[1]]
            }
    return dict(words)


def _added_targets(command: Command, text: str, spans: Sequence[Span]) -> list[Span]:
    """The targets beside a "too". In "no, Ben, and also until Friday" that word is about another value."""
    targets = [span for span in spans if (arg := command.arg(span.arg)) and meaning_of(arg).sort in TARGETS]
    for clause in re.finditer(r"[^,.;:\n]+", text):
        if addition_in(clause[0]) and any(clause.start() < span.end <= clause.end() for span in targets):
            return [] if any(span.tag == OLD for span in spans) else targets
    return []


def _joining_list(command: Command, dialog: Dialog, span: Span, *, has_values: bool) -> Span:
    """A further name joins a list that all rows share, unless it has values of its own."""
    arg = command.arg(span.slot.removesuffix(f".{SAME}"))
    if arg is None or span.fixed or (dialog.batch and arg.name in dialog.batch.differing):
        return span
    meaning = meaning_of(arg)
    is_list = meaning.separator or (arg.people and arg.people.with_commas and not has_values)
    return replace(span, tag=f"{span.tag}.more") if is_list and meaning.sort is not Sort.ITEM else span


def _replaced_targets(command: Command, known: Mapping[str, str], reading: Reading) -> set[str]:
    replaced = set()
    for arg in command.args:
        if arg.name in known and meaning_of(arg).sort in TARGETS:
            kept = {name.strip() for row in reading.rows for name in row.get(arg.name, "").split(",")}
            if kept.isdisjoint(map(str.strip, known[arg.name].split(","))):
                replaced.add(arg.name)
    return replaced


def _is_stray_word(command: Command, asked: Arg, text: str, spans: Sequence[Span]) -> bool:
    """One word in reply to a question neither removes the dialog's item nor replaces its title or text."""
    others = (arg for span in spans if (arg := command.arg(span.arg)) and arg is not asked)
    return len(text.split()) == 1 and (not spans or any(map(_is_text, others)))


def _cuts_name(dialog: Dialog, asked: Arg, reading: Reading) -> bool:
    """If a typed command takes any one word, nothing shows which part of "Ada Lovelace" is meant."""
    takes_any_word = meaning_of(asked).sort is Sort.WORD and asked.takes("anything")
    return takes_any_word and asked.name in reading.words and not dialog.intent


def _is_only_later_value(dialog: Dialog, text: str, spans: Sequence[Span]) -> bool:
    """Whether the whole message is a value that was neither asked for nor given before."""
    others = (span for span in spans if span.arg not in {dialog.asking, *dialog.words} and not span.fixed)
    return any(len(text[span.start : span.end].split()) == len(text.split()) for span in others)


def _may_correct_card(command: Command, guess: Guess, spans: Sequence[Span]) -> bool:
    """Whether the message has values, and is likeliest a correction, or the same request without a text."""
    if guess.intent.name == CORRECTION:
        return bool(spans)
    args = [arg for span in spans if (arg := command.arg(span.arg))]
    is_repeated = guess.starts_command and guess.intent.templates[0].command == command.name
    return guess.is_staff and is_repeated and bool(args) and not any(map(_is_text, args))


def _without_values(command: Command, guess: Guess) -> Reading | None:
    """The core asks what to change, unless the message may go on with the card's text."""
    may_be_text = command.text_on_card is not None and not (guess.is_staff and guess.is_sure)
    return Reading(Sense.ANSWER, 1.0) if guess.intent.name == CORRECTION and not may_be_text else None


def _within_text(command: Command, known: Mapping[str, str], text: str, span: Span) -> Span:
    """One word replaces a sentence only in quotes or after a colon. Otherwise it may replace a word of it."""
    arg = command.arg(span.tag)
    if arg is None or arg.kind is not Kind.TEXT or not _is_text(arg):
        return span
    is_set_off = any(word.text in {":", '"'} for word in split(text[: span.start + 1])[-2:])
    is_sentence = word_count(known.get(arg.name, "")) >= SENTENCE_WORDS_MIN
    is_one_word = word_count(text[span.start : span.end]) <= 1
    return replace(span, tag=NEW) if is_sentence and is_one_word and not is_set_off else span


def _intent_of(dialog: Dialog) -> Intent | None:
    """Returns the dialog's intent, or one that could have begun it. Only a card is of one that saves."""
    own = (
        each for each in intents().values() if each.templates and each.templates[0].command == dialog.command
    )

    def fit(intent: Intent) -> tuple[bool, ...]:
        has_its_words = intent.templates[0].fixed_words.items() <= dialog.words.items()
        return intent.name == dialog.intent, has_its_words, intent.saves != dialog.confirmed

    return max(own, key=fit, default=None)


def _answers(
    command: Command, asked: Arg | None, message: Message, guess: Guess, spans: Sequence[Span]
) -> bool:
    """Whether the message repeats the request with the missing value, or has hardly more than values."""
    args = [command.arg(span.arg) for span in spans]
    if not any(arg and not _is_text(arg) for arg in args) or (
        asked and _is_text(asked) and not isinstance(asked, FilesArg)
    ):
        return False
    if guess.is_sure and guess.intent.templates and guess.intent.templates[0].command == command.name:
        return asked is not None and not command.collects
    values = [span for span, arg in zip(spans, args, strict=True) if arg and not _is_text(arg)]
    if guess.is_sure and guess.family != CORRECTION:  # any verb can look like a fixed value, such as "none"
        values = [span for span in values if not span.fixed]
    rest = [
        word.text
        for word in message.tagged.inputs.words
        if word.text.isalnum() and not any(span.start <= word.start < span.end for span in values)
    ]
    if guess.family not in {CORRECTION, NONE} and guess.probability >= LIKELY:
        return LINKING_WORDS.issuperset(rest) and asked in args and guess.family != CANCEL
    return frequent_words().issuperset(rest)


def _for_question(command: Command, asked: Arg, spans: Sequence[Span]) -> list[Span]:
    """The tagger does not know what was asked. An only value of that sort answers it. A text stays whole."""
    if _is_text(asked):
        return [span for span in spans if span.arg != asked.name]
    names = {span.arg for span in spans} - GENERAL_TAGS
    other = command.arg(names.pop()) if len(names) == 1 else None
    if other is None or meaning_of(other) != meaning_of(asked):
        return list(spans)
    return [
        replace(span, tag=asked.name + span.tag.removeprefix(span.arg)) if span.arg == other.name else span
        for span in spans
    ]


async def _narrowed(dialog: Dialog, message: Message, guess: Guess, own: Sequence[Span]) -> Reading | None:
    """The same list by /students, if the message adds a condition that the dialog's command does not have."""
    conditions = LISTS_OF_STUDENTS.get(dialog.command)
    if not conditions:
        return None
    commands = message.chat.registry.commands
    spans = message.tagged.spans(guess.request, f"/{STUDENTS}")
    fits = all(commands[dialog.command].arg(span.arg) for span in spans if span.arg not in GENERAL_TAGS)
    surely_own = {span.arg for span in own if span.probability > FLOOR} - GENERAL_TAGS
    if fits or not all(map(commands[STUDENTS].arg, surely_own)):
        return None
    words = {name: word for name, word in dialog.words.items() if name in _IN_EVERY_LIST}
    lost = [f"{name}={word}" for name, word in dialog.words.items() if name not in {*words, "page"}]
    reading = await replace(message, known_words=words | conditions).reading(guess, STUDENTS, spans)
    return reading and replace(reading, probability=guess.probability, unused=(*reading.unused, *lost))


def _is_text(arg: Arg) -> bool:
    return meaning_of(arg).sort is Sort.TEXT


def _names_something(arg: Arg) -> bool:
    return meaning_of(arg).sort in {Sort.ITEM, Sort.PEOPLE}
