"""The card for a command that has none of its own, when a plain message began it."""

from datetime import datetime
from typing import Any

from bot.arguments import USERNAME, is_item_id
from bot.chat import Chat
from bot.client import User
from bot.core import phrases
from bot.core.blocks import FactPair, facts
from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import SkippableChoice, VersionOption
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Kind
from bot.core.declarations.roles import ADMINISTRATORS, STAFF
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.previews.effects import Consent
from bot.core.previews.rehearsal import only_reads
from bot.core.richtext import Content, quote
from bot.core.turn.dialog_steps import FOLLOW_UP, values
from bot.core.turn.read_only_chat import ReadOnlyChat
from bot.replies import card
from bot.understanding.intents import Intent, family, intents

TEXT_CHARACTERS_MAX = 2_000
_LABELS = {
    "about": N_("About"),
    "absent": N_("Absent"),
    "action": N_("Action"),
    "address": N_("E-mail address"),
    "allow": N_("Allowed"),
    "assignment": N_("Assignment"),
    "change": N_("Change"),
    "choices": N_("Choices"),
    "close": N_("Close"),
    "code": N_("Access code"),
    "comment": N_("Comment"),
    "count": N_("Number"),
    "day": N_("Day"),
    "decision": N_("Decision"),
    "divide": N_("Division of the grading"),
    "email": N_("E-mail address"),
    "excused": N_("Excused"),
    "factor": N_("Factor for the time limit"),
    "faq": N_("FAQ"),
    "first": N_("First question"),
    "forbid": N_("No longer allowed"),
    "forget": N_("Comment to forget"),
    "mail": N_("Notifications by e-mail"),
    "minutes": N_("Extra minutes"),
    "mute": N_("Notifications"),
    "names": N_("Names"),
    "notify": N_("Notification"),
    "number": N_("Question"),
    "others": N_("Also the shares of others"),
    "part": N_("Part"),
    "points": N_("Points"),
    "poll": N_("Poll"),
    "post": N_("Reply"),
    "present": N_("Present"),
    "quiz": N_("Quiz"),
    "rating": N_("Rating"),
    "register": N_("Attendance register"),
    "remove": N_("Remove"),
    "request": N_("Request"),
    "rest": N_("Everybody else"),
    "role": N_("Role"),
    "state": N_("State"),
    "step": N_("Action"),
    "student": N_("Student"),
    "submission": N_("Submission"),
    "subscribe": N_("Calendar address"),
    "title": N_("Title"),
    "to": N_("Recipient"),
    "week": N_("Week"),
}
"""For arguments without a field, by their name."""


async def card_for(chat: Chat, dialog: Dialog) -> Reply | None:
    """None if the command only reads. That depends on its values too, whatever the intent is."""
    intent = intents().get(dialog.intent)
    if intent is None and dialog.intent != FOLLOW_UP:
        return await plain_card(chat, dialog, None)
    # A question for the tutor goes to the instructors if the tutor is off.
    fixed = intent.templates[0].fixed_words if intent else {}
    is_as_implied = all(dialog.words.get(arg, word) == word for arg, word in fixed.items())
    if intent and intent.saves:
        return await plain_card(chat, dialog, intent if is_as_implied else _variant_for(dialog))
    if chat.registry.commands[dialog.command].begun_by_question:
        may_save = not is_as_implied
    else:
        may_save = await _may_save(chat, dialog)
    return await plain_card(chat, dialog, None) if may_save else None


def _variant_for(dialog: Dialog) -> Intent | None:
    """A variant of the intent whose label is true of the dialog's words, or else the general one."""
    general = family(dialog.intent)
    fitting = {
        name: len(template.fixed_words)
        for name, intent in intents().items()
        if intent.saves and family(name) == general
        for template in intent.templates[:1]
        if template.command == dialog.command and template.fixed_words.items() <= dialog.words.items()
        if template.fixed_words or name == general
    }
    return intents().get(max(fitting, key=fitting.__getitem__, default=""))


async def _may_save(chat: Chat, dialog: Dialog) -> bool:
    """True in doubt. A command that cannot be rehearsed to its end declares `only_shows`."""
    command = chat.registry.commands[dialog.command]
    uses = [
        (intent.saves, template.fixed_words)
        for intent in intents().values()
        for template in intent.templates
        if template.command == command.name and (chat.role in intent.roles or chat.roles & intent.roles)
    ]
    if (False, dialog.words) in uses:
        return False
    saving = [fixed for saves, fixed in uses if saves]
    if dialog.intent == FOLLOW_UP and len(saving) == len(uses):
        return True
    if any(fixed and fixed.items() <= dialog.words.items() for fixed in saving):
        return True
    given = values(command, dialog, {})
    if command.only_shows:
        return not command.only_shows(chat, given)
    reading: Any = ReadOnlyChat(chat.with_consent(Consent()))
    return bool(saving) and not await only_reads(lambda: command.run(reading, given))


async def plain_card(chat: Chat, dialog: Dialog, intent: Intent | None) -> Reply:
    """Shows the values that the intent does not imply."""
    command = chat.registry.commands[dialog.command]
    if command.sentence_card and (own := await command.sentence_card(chat, values(command, dialog, {}))):
        return own
    implied = intent.templates[0].words if intent else {}
    subjects: list[Content] = []
    labelled: list[FactPair] = []
    texts: list[Content] = []
    has_several_lists = sum(bool(arg.people) for arg in command.args) > 1  # who is present, and who absent
    for arg in command.args:
        word = dialog.words.get(arg.name)
        is_asked = dialog.asks_on_card and arg.name == dialog.asking

        if not word or word == implied.get(arg.name) or is_asked or isinstance(arg, VersionOption):
            continue
        if (arg.rest or "\n" in word) and not arg.people:
            is_subject = arg is command.args[0]  # the question of a poll
            (subjects if is_subject else texts).append(quote(phrases.excerpt(word, TEXT_CHARACTERS_MAX)))
        elif not (arg.named or (has_several_lists and arg.rest)) and (arg.people or _is_item(word)):
            subjects.append(await _shown(chat, command, dialog, arg))
        elif (before := await arg.replaced(chat, dialog.words)) not in {"", word}:
            labelled.append((_label(arg), f"{before} → {word}"))
        else:
            labelled.append((_label(arg), await _shown(chat, command, dialog, arg)))
    headline = _(intent.label) if intent else phrases.capitalize(command.summary).partition(";")[0]
    return card(f"{headline}?", *subjects, facts(*labelled), *texts, *(file.name for file in dialog.files))


def _label(arg: Arg) -> str:
    return str(arg.label or _LABELS.get(arg.name) or arg.name.capitalize())


async def _shown(chat: Chat, command: Command, dialog: Dialog, arg: Arg) -> str:
    """The value as people read it. Empty if there was no other choice."""
    word = dialog.words[arg.name]
    if isinstance(arg, SkippableChoice) and arg.choices:
        labels = {each.value: each.label for each in await arg.choices(chat, values(command, dialog, {}))}
        return "" if [word] == list(labels) else labels.get(word, word)
    if _is_item(word):
        return phrases.item_label(word)
    if arg.people and arg.people.after_item:
        item, _space, student = word.partition(" ")
        return f"{phrases.item_label(item)}, {await _names(chat, student)}"
    if arg.people:
        return await _names(chat, word)
    if arg.kind in {Kind.DATE, Kind.DAY} and isinstance(moment := arg.parse(word), datetime):
        return str(chat.calendar.day(moment)) if arg.kind is Kind.DAY else chat.calendar.absolute(moment)
    return str(dict(arg.declared_input.choices).get(word, word))


def _is_item(word: str) -> bool:
    return is_item_id(word, *"AMQRS")


async def _names(chat: Chat, listed: str) -> str:
    """Replaces the usernames between commas."""
    words = [word.strip() for word in listed.split(",")]
    usernames = [word for word in words if USERNAME.fullmatch(word)]
    if not (usernames and chat.roles & (STAFF | ADMINISTRATORS)):
        return listed
    names = {user.username: user.name for user in await chat.lms.get_for(User, usernames)}
    return ", ".join(names.get(word, word) for word in words)
