"""Reads the values that a message gives to the open dialog: "two more days", "no, for the logs one"."""

from __future__ import annotations

import re
from dataclasses import replace

from bot.core.chat_state import Dialog
from bot.understanding.intents import Intent, intents, value_names
from bot.understanding.mentions import Kind
from bot.understanding.sentence import Sentence
from bot.understanding.unused import Values, with_unused
from bot.understanding.values import find_values
from bot.understanding.values.source import Source
from bot.understanding.wording import wording
from protos.shared.words import words_of

_AROUND_VALUES = words_of(
    "the my one thing it its is for to until till by on at no not actually make i mean meant please pls more "
    "extra later longer assignment homework quiz points der die das den fuer bis auf am um nein doch lieber "
    "bitte mehr spaeter aufgabe punkte , . ! +"
)
"""The words of an answer such as "no, until friday please"."""
_YES_BUT = re.compile(r"(?:(?:yes|ok|okay|ja),? )?(?:but|aber)(?: only| nur)? ", re.IGNORECASE)
_ITEMS = words_of("assignment homework quiz material student person submission work_of graded question")
_NOT = words_of("not nicht statt instead")


async def answered_values(source: Source, dialog: Dialog, likely_intent: str) -> Values | None:
    """The new values in a message that has nothing else, or that has the dialog's own intent. None if it is
    no answer; empty if the command has to read it itself."""
    is_value = bool(dialog.asking and source.sentence.mentions) and _has_only_values(source.sentence)
    values = await _new_values(source, dialog) if _is_answer(source, dialog, likely_intent) else Values({})
    return values if values.words or is_value else None


async def corrected_values(source: Source, dialog: Dialog) -> Values:
    """The new values of "no, hw3". After "no, the other one", empty words for the items and people."""
    intent = _intent_of(dialog)
    named = intent.templates[0].words.items() if intent else ()
    unset = {arg: "" for arg, word in named if arg in dialog.words and _ITEMS.intersection(value_names(word))}
    values = await _new_values(source, dialog, wording("correction"))
    return values if values.words else Values(unset)


def _is_answer(source: Source, dialog: Dialog, likely_intent: str) -> bool:
    intent = _intent_of(dialog)
    # The command itself reads "8+1" and "17/20".
    if intent is None or (dialog.asking and not any(map(str.isalpha, source.sentence.text))):
        return False
    is_same = likely_intent == intent.name and not source.chat.registry.commands[dialog.command].collects
    is_same |= (likely_intent, dialog.asking) == ("users", "student")  # it looks up who is asked for
    return _has_only_values(source.sentence) or (is_same and bool(dialog.asking))


async def _new_values(source: Source, dialog: Dialog, more_wording: frozenset[str] = frozenset()) -> Values:
    """Returns the values that differ from the dialog's. In "not hw2, hw3" the first name is no value."""
    intent = _intent_of(dialog)
    if intent is None:
        return Values({})
    sentence = source.sentence
    negated = [each for each in sentence.mentions if _is_negated(source, each.start)]
    meant = [each for each in sentence.mentions if each not in negated]
    # In "hw2, but not Ada" nobody replaces Ada, so her name stays unused.
    names_person = any(each.kind is Kind.PERSON for each in meant)
    source.take(*(each for each in negated if names_person or each.kind is not Kind.PERSON))
    source = replace(source, sentence=replace(sentence, mentions=meant), words=dict(dialog.words))
    found = await find_values(intent.templates[0], source, with_texts=False)
    new = {arg: word for arg, word in found.items() if dialog.words.get(arg) != word}
    if not new:
        return Values({})
    return with_unused(new, source, intent, _AROUND_VALUES | _NOT | {"but", "only"} | more_wording)


def _is_negated(source: Source, at: int) -> bool:
    before = at - 1
    while source.word(before) in {"the", "for", "of", "der", "die", "das", "den", "fuer"}:
        before -= 1
    return source.word(before) in _NOT


def _intent_of(dialog: Dialog) -> Intent | None:
    """Returns the dialog's intent, or one that would begin the same dialog."""
    for intent in sorted(intents().values(), key=lambda each: each.name != dialog.intent):
        for template in intent.templates[:1]:
            if template.command == dialog.command and template.fixed_words.items() <= dialog.words.items():
                return intent
    return None


def _has_only_values(sentence: Sentence) -> bool:
    named = {sentence.place(each).start for each in sentence.mentions}
    opening = _YES_BUT.match(sentence.text)
    return all(
        token.text.startswith("<") or token.start in named or token.text in _AROUND_VALUES
        for token in sentence.tokens
        if opening is None or token.start >= opening.end()
    )
