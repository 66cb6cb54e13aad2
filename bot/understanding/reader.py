"""Reads a plain message: its intent, and the values for the intent's command."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace

from bot.commands.routing import Chat
from bot.core.chat_state import Dialog
from bot.core.command import STUDENTS
from bot.core.i18n import _
from bot.core.messages import Reply, Role
from bot.core.understanding import Reading, Sense
from bot.understanding.cards import plain_card
from bot.understanding.course import read_course
from bot.understanding.intents import QUESTION, Intent, Template, intents
from bot.understanding.model import Model, load_model
from bot.understanding.passwords import has_form_of_password, may_be_passphrase
from bot.understanding.sentence import Sentence, read_sentence
from bot.understanding.values import find_values, value_names
from bot.understanding.values.source import TEXTS, Source
from protos.words import words_of

SECRET = "secret"  # noqa: S105
SECOND_MIN = 0.1
"""A less likely second reading is left out."""
_LATE_ANSWER = re.compile(r"[-+\d.,/ ]+|[a-j]([ ,]+[a-j])*\)?", re.IGNORECASE)
"""To a question of a quiz or a dialog that is no longer open."""
_SENSES = {QUESTION: Sense.QUESTION, "cancel": Sense.CANCEL}
_IN_ANSWERS = words_of(
    "the my one thing it its is for to until till by on at no not actually make i mean meant please pls more "
    "extra later longer assignment homework quiz points der die das den fuer bis auf am um nein doch lieber "
    "bitte mehr spaeter aufgabe punkte , . ! +"
)
"""The words around a value in an answer such as "no, until friday please"."""


class Reader:
    def __init__(self) -> None:
        self._model, self._intents = load_model(), intents()

    async def read(self, conversation: Chat, line: str, dialog: Dialog | None = None) -> Sequence[Reading]:
        model, declared = self._model, self._intents
        course = await read_course(conversation)
        sentence = read_sentence(line, course.names(conversation), model.vocabulary)
        if not sentence.tokens:
            return ()
        source = Source(conversation, course, sentence, model.vocabulary)
        # Strangers and groups write what students write, assistants what instructors write.
        is_stranger = conversation.role in {Role.ANYONE, Role.GROUP}
        roles = STUDENTS if is_stranger else conversation.roles | {conversation.role}
        allowed = {name for name, each in declared.items() if roles & each.roles}
        ranked = model.ranked(sentence, allowed - {SECRET} if line.endswith("?") else allowed)
        (best, probability), *others = _by_family(ranked)
        if dialog and (answer := await _answer(source, dialog, best if probability > 0.5 else "")):
            return (answer,)
        if best == SECRET or await _is_password(source, best, probability):
            return (Reading(Sense.SECRET, 1.0),)
        if _LATE_ANSWER.fullmatch(line):
            return ()
        likely = [(best, probability), *(each for each in others[:1] if each[1] >= SECOND_MIN)]
        readings = [await _reading(model, source, declared[name], share) for name, share in likely]
        first, *second = readings
        if first is None:
            return ()
        return [
            first,
            *(each for each in second if each and (each.command, each.words) != (first.command, first.words)),
        ]

    async def card(self, conversation: Chat, dialog: Dialog) -> Reply | None:
        intent = self._intents.get(dialog.intent)
        if intent is not None and not intent.saves:
            fixed = {arg: word for arg, word in intent.templates[0].words.items() if not value_names(word)}
            # A question for the tutor goes to the instructors if the tutor is off.
            if all(dialog.words.get(arg, word) == word for arg, word in fixed.items()):
                return None
            intent = None
        return await plain_card(conversation, dialog, intent)


def _by_family(ranked: Sequence[tuple[str, float]]) -> list[tuple[str, float]]:
    """The best of intents such as "gradebook" and "gradebook.export", with the probability of all of them."""
    families: dict[str, tuple[str, float]] = {}
    for name, probability in ranked:
        family = name.partition(".")[0]
        best, share = families.get(family, (name, 0.0))
        families[family] = best, share + probability
    return sorted(families.values(), key=lambda each: -each[1])


async def _is_password(source: Source, intent: str, probability: float) -> bool:
    chat = source.chat
    if has_form_of_password(source.sentence):
        return True
    # The core recognises the passwords that it has seen.
    is_unknown = chat.incoming.private and not chat.passwords.has_any(chat.incoming.chat)
    is_doubtful = intent == QUESTION or probability < 0.5
    return is_unknown and is_doubtful and await may_be_passphrase(chat, source.sentence, source.vocabulary)


async def _reading(model: Model, source: Source, intent: Intent, probability: float) -> Reading | None:
    chat = source.chat
    if not intent.templates:
        if chat.role is Role.ANYONE and intent.name == "greeting":
            return Reading(Sense.COMMAND, probability, command="start")
        return Reading(Sense.REMARK, probability, intent.name, _(intent.reply)) if intent.reply else None
    usable = (each for each in intent.templates if chat.roles & chat.registry.commands[each.command].roles)
    template = next(usable, intent.templates[0])
    command = chat.registry.commands[template.command]
    if not chat.signed_in and not chat.roles & command.roles:
        return Reading(Sense.COMMAND, probability, command="start", label=_("Sign in"))
    if chat.role is Role.GROUP and intent.saves and command.works_in_groups:
        return None  # a group has no cards
    text = model.text_place(source.sentence, intent.name) if _has_text(template) else range(0)
    words = await find_values(template, replace(source, text=text, words={}))
    is_search = template is not intent.templates[0]
    if is_search and not words:
        return None
    label = _("Search the materials") if is_search else _(intent.label)
    return Reading(
        _SENSES.get(intent.name, Sense.COMMAND), probability, intent.name, label, command.name, words
    )


def _has_text(template: Template) -> bool:
    names = {name for word in template.words.values() for name in value_names(word)}
    return bool(names & TEXTS - {"message", "keywords", "search"})


async def _answer(source: Source, dialog: Dialog, best: str) -> Reading | None:
    """The values for the open dialog in a message that has nothing else, or the dialog's intent."""
    for intent in sorted(intents().values(), key=lambda each: each.name != dialog.intent):
        template = next(iter(intent.templates), None)
        if template is None or template.command != dialog.command:
            continue
        fixed = {arg: word for arg, word in template.words.items() if not value_names(word)}
        if not fixed.items() <= dialog.words.items():
            continue
        is_same = best == intent.name and not source.chat.registry.commands[dialog.command].collects
        if not (_has_only_values(source.sentence) or (is_same and dialog.asking)):
            return None
        # The command itself reads "8+1" and "17/20".
        if dialog.asking and not any(character.isalpha() for character in source.sentence.text):
            return None
        found = await find_values(template, replace(source, words=dict(dialog.words)), with_texts=False)
        words = {arg: word for arg, word in found.items() if dialog.words.get(arg) != word}
        return Reading(Sense.ANSWER, 1.0, words=words) if words else None
    return None


def _has_only_values(sentence: Sentence) -> bool:
    named = {sentence.place(each).start for each in sentence.mentions}
    return all(
        token.text.startswith("<") or token.start in named or token.text in _IN_ANSWERS
        for token in sentence.tokens
    )
