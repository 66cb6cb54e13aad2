"""The steps of a dialog, as pure functions: what was given, and what is still missing.

The bot asks for missing arguments one by one: required words in their order, then files, then secrets.
Secrets come last because they are kept in memory only, and the rest survives a restart.
"""

import hashlib
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from bot.core.bad_values import BadValue
from bot.core.chat_state import Batch, Dialog, NameQuestion, TextPart
from bot.core.command import Command
from bot.core.declarations.arg_kinds import (
    CHANGE,
    DecidingArg,
    FilesArg,
    InPlaceOption,
    PasswordArg,
    SecretArg,
    VersionOption,
)
from bot.core.declarations.args import Arg
from bot.core.declarations.collecting import SENT_AT
from bot.core.declarations.confirmation import AMENDMENTS, PREPARED
from bot.core.declarations.inputs import Kind
from bot.core.declarations.meanings import Sort
from bot.core.declarations.understanding import PERIOD, Reading
from bot.core.i18n import ngettext
from bot.core.messages import FileRef, Incoming
from bot.core.references import is_item_id
from bot.core.turn import form_rows

LIFETIME_SECONDS = 600.0
"""For so long a dialog takes any line as its answer."""
CARD_SECONDS = 24 * 3600.0
"""For so long a card can be read, changed and confirmed."""
INVALID_ANSWERS_MAX = 3
UNUSED_MAX = 50
INSTEAD = "instead"
"""The kind of a button that replaces a dialog, and the intent of the new one."""
FOLLOW_UP = "follow_up"
"""The intent of a plain message that repeats a typed command with other values."""
AS_SUGGESTED = "~"
"""The value of the button that takes Dialog.suggested."""
MAY_BE_SAVED = frozenset({"UNAVAILABLE", "UNKNOWN", "UNAUTHENTICATED"})
"""After these errors the same request can be sent again."""

_MARKERS = "*_|~`"
_UNFORMATTED = " unformatted"


def request_id_of(incoming: Incoming) -> str:
    """The request id of a command: the same when its message is delivered again."""
    return _digest("\0".join((incoming.adapter, incoming.chat, incoming.request_id)))


def message_tag(incoming: Incoming) -> str:
    """Connects a button to the message that waits for it."""
    return request_id_of(incoming)[:8]


def input_id(incoming: Incoming) -> str:
    """As `request_id_of`, but an album that comes again with more photos has another one."""
    return _digest(" ".join((request_id_of(incoming), *incoming.parts)))


# A rejected request needs a new request id for its next attempt: for the old one the classroom would return
# the stored rejection. The functions up to `without_file` assign one.


def ask_again(dialog: Dialog, arg: Arg) -> Dialog:
    """Removes an argument that the classroom has rejected."""
    return replace(new_request(without(dialog, arg)), confirmed=False)


def without_prepared(dialog: Dialog) -> Dialog:
    """Asks for a new card, because the data on the old one has changed."""
    words = {name: word for name, word in dialog.words.items() if name != PREPARED}
    return replace(new_request(dialog), words=words, confirmed=False)


def with_prepared(dialog: Dialog, prepared: str) -> Dialog:
    """The same command with other prepared input, and without a card. Empty input asks for a new card."""
    words = {**dialog.words, PREPARED: prepared}
    # A button finds its dialog by the request id, so each input needs its own.
    request_id = _digest(f"{dialog.request_id} basis {prepared}")
    return replace(
        new_request(dialog), request_id=request_id, words=words, confirmed=bool(prepared), effects=0
    )


def draft_after(dialog: Dialog, command: str, text: str) -> Dialog:
    """A draft of another command by the same user, whose argument "text" is given."""
    request_id = _digest(f"{dialog.request_id} {command}")
    return Dialog(
        command,
        request_id,
        dialog.username,
        dialog.expires_at,
        {"text": text},
        texts=(TextPart("", len(text)),),
        origin=request_id,
    )


def instead_of(dialog: Dialog, command: str, words: Mapping[str, str]) -> Dialog:
    """Another command of the same user, with the same files. It has an intent, so that it needs a card."""
    request_id = _digest(f"{dialog.request_id} instead {command} {sorted(words)}")
    return Dialog(
        command,
        request_id,
        dialog.username,
        dialog.expires_at,
        dict(words),
        files=dialog.files,
        files_done=dialog.files_done,
        message=dialog.message,
        intent=INSTEAD,
        zone=dialog.zone,
    )


def without_files(dialog: Dialog) -> Dialog:
    return replace(new_request(dialog), files=(), confirmed=False)


def without_file(dialog: Dialog, file: FileRef | None) -> Dialog:
    files = tuple(each for each in dialog.files if each != file)
    return replace(without_files(dialog), files=files)


def new_request(dialog: Dialog) -> Dialog:
    return replace(dialog, request_id=_digest(dialog.request_id)).with_timing(first_sent=0.0, made_at=0.0)


def without(dialog: Dialog, arg: Arg) -> Dialog:
    words = {other: word for other, word in dialog.words.items() if other != arg.name}
    return replace(dialog, words=words, texts=() if arg.rest else dialog.texts)


def without_rejected(dialog: Dialog, arg: Arg) -> Dialog:
    """Of "A1 bne" the assignment stays, so that only the student is asked for."""
    item, _space, name = dialog.words.get(arg.name, "").partition(" ")
    if name and arg.people and arg.people.after_item:
        return replace(dialog, words={**dialog.words, arg.name: item})
    return without(dialog, arg)


def without_card(dialog: Dialog) -> Dialog:
    """Ends a question that includes the card, so that no answer confirms it."""
    if not dialog.asks_on_card:
        return dialog
    return replace(dialog, asking="", on_yes="", asks_about_effects=False, effects=None)


def with_name_question(dialog: Dialog, arg: Arg, question: NameQuestion | None) -> Dialog:
    """A question takes the place of the argument's value."""
    others = tuple(each for each in dialog.unclear if each.arg != arg.name)
    if question is None:
        return replace(dialog, unclear=others)
    return replace(without(dialog, arg), unclear=(*others, question))


def name_question(dialog: Dialog, arg: Arg) -> NameQuestion | None:
    return next((each for each in dialog.unclear if each.arg == arg.name), None)


def repeatable_words(command: Command, dialog: Dialog) -> dict[str, str]:
    """Leaves out what holds only for this target: prepared input, a page, the version of a grade."""
    names = {arg.name for arg in command.args if not isinstance(arg, InPlaceOption | VersionOption)}
    return {name: word for name, word in dialog.words.items() if name in names}


def rows_of(command: Command, dialog: Dialog) -> list[dict[str, str]]:
    own, batch = repeatable_words(command, dialog), dialog.batch
    if batch is None:
        return [own]
    checked = [repeatable_words(command, row) for row in batch.checked]
    return [*checked, own, *batch.open_rows[1:]] if batch.open_rows else checked


def differing(command: Command, rows: Sequence[Mapping[str, str]]) -> tuple[str, ...]:
    return tuple(arg.name for arg in command.args if len({row.get(arg.name) for row in rows}) > 1)


def overwrites(command: Command, old: Sequence[Mapping[str, str]], new: Sequence[Mapping[str, str]]) -> bool:
    """Whether the new rows set all that the old ones have set, for the same people, items and days."""

    def is_kept(arg: Arg, before: str, after: str) -> bool:
        is_group = arg.declared_meaning and arg.declared_meaning.sort in {Sort.SECTION, Sort.WEEK}
        is_target = arg.people or is_group or arg.kind is Kind.DAY or is_item_id(before)
        return before == after if is_target else bool(after or not before or isinstance(arg, DecidingArg))

    return len(old) == len(new) and all(
        is_kept(arg, before.get(arg.name, ""), after.get(arg.name, ""))
        for before, after in zip(old, new, strict=True)
        for arg in command.args
    )


def with_rows(command: Command, dialog: Dialog, rows: Sequence[Mapping[str, str]]) -> Dialog:
    """Makes the dialog the first of the rows. A draft and a typed secret are for one row only."""
    if not (names := differing(command, rows)):
        return dialog
    if command.collects or any(isinstance(arg, SecretArg) and not arg.known for arg in command.args):
        return with_unused(dialog, filter(None, (row.get(names[0]) for row in rows[1:])))
    distinct = {frozenset(row.items()): dict(row) for row in rows}
    return replace(dialog, batch=Batch(tuple(distinct.values()), names))


def next_row(before: Dialog, batch: Batch | None) -> Dialog:
    """A new request of the same command, with the same files and no words."""
    row = replace(
        instead_of(before, before.command, {}), differences=before.differences, replaces=before.replaces
    )
    return replace(row, intent=before.intent or INSTEAD, unused=before.unused, effects=None, batch=batch)


def with_unused(dialog: Dialog, unused: Iterable[str]) -> Dialog:
    return replace(dialog, unused=tuple(dict.fromkeys((*dialog.unused, *unused)))[-UNUSED_MAX:])


def after_refusal(dialog: Dialog) -> Dialog:
    """Asks for a new card, because the effects have changed."""
    return with_refusal(without_prepared(dialog), dialog.request_id)


def with_refusal(dialog: Dialog, request_id: str) -> Dialog:
    return dialog.with_timing(refused=" ".join([request_id, *sorted(_input_parts(dialog))]))


def refused_request(dialog: Dialog) -> str:
    """The id that `with_refusal` has noted; empty if the user has added to the input since."""
    request_id, *parts = dialog.timing.refused.split(" ")
    return request_id if parts and _input_parts(dialog).issubset(parts) else ""


def _input_parts(dialog: Dialog) -> set[str]:
    """Digests of what can remain when the user removes parts: beginnings of the words, and files."""
    ends, words = [None, *(part.end for part in dialog.texts)], without_prepared(dialog).words
    beginnings = [(name, word[:end]) for name, word in words.items() for end in ends]
    files = [(file.handle, file.turns) if file.turns else file.handle for file in dialog.files]
    return {_digest(ascii(each))[:12] for each in (*beginnings, *files)}


def fill(dialog: Dialog, arg: Arg, word: str, secrets: dict[str, str], message: str = "") -> Dialog:
    """Set an argument; a secret is stored in `secrets`. `message` is the user's message with the value, if
    there is one. Raises BadValue."""
    if dialog.intent and arg.kind is Kind.DATE and word.startswith(PERIOD):
        return replace(dialog, periods={**dialog.periods, arg.name: word.removeprefix(PERIOD)})
    value = arg.parse(word)
    if isinstance(arg, SecretArg):
        secrets[arg.name] = word
        return dialog
    dialog = with_name_question(dialog, arg, None)
    canonical = arg.canonical(value)
    kept = word if canonical is None else canonical
    filled = replace(dialog, words={**dialog.words, arg.name: kept}, message=message or dialog.message)
    return replace(filled, texts=(TextPart(message, len(kept)),)) if arg.rest else filled


def with_notes(dialog: Dialog, reading: Reading) -> Dialog:
    """Keeps what later questions and corrections need to know about the reading."""
    differences = {**dialog.differences, **reading.differences}
    dialog = replace(dialog, replaces=reading.replaces or dialog.replaces)
    return replace(dialog, suggested=reading.suggested or dialog.suggested, differences=differences)


def with_reading(command: Command, dialog: Dialog, reading: Reading, message: str) -> Dialog:
    """Sets the valid values of the reading. Invalid rows wait for their question, and the rest is unused."""
    dialog = with_notes(with_unused(dialog, reading.unused), reading)
    for arg in command.args:
        if (word := reading.words.get(arg.name)) is not None:
            try:
                dialog = fill(dialog, arg, form_rows.as_typed(arg, word), {}, message)
            except BadValue as bad:
                if word and arg.declared_input.rows:
                    rejected = {**dialog.rejected, arg.name: [word, str(bad)]}
                    dialog = replace(without(dialog, arg), rejected=rejected)
                else:
                    dialog = with_unused(dialog, filter(None, [word]))
    return dialog


def unfinished(command: Command, dialog: Dialog) -> dict[str, str]:
    """The words of the rows that have failed a check, by argument."""
    waiting = (arg for arg in command.args if arg.name in dialog.rejected.keys() - dialog.words.keys())
    return {arg.name: dialog.rejected[arg.name][0] for arg in waiting if arg.declared_input.rows}


def without_formatting(arg: Arg, word: str, incoming: Incoming) -> str:
    """A value that is invalid only because it is bold or code, as it is when it was copied from another
    message. Any other `word` stays as it is."""
    bare = word.strip(_MARKERS)
    return bare if incoming.unformatted and not (arg.rest or arg.takes(word)) and arg.takes(bare) else word


def with_indentation(command: Command, arg: Arg, text: str, incoming: Incoming) -> str:
    """Collected work can be code, so its first line gets back the indentation that it has in the message."""
    before = incoming.text.replace("\r\n", "\n").rpartition(text)[0] if text else ""
    indentation = before.rpartition("\n")[2]
    return indentation + text if command.collects and arg.rest and indentation.isspace() else text


def keep_unformatted(arg: Arg, incoming: Incoming, secrets: dict[str, str]) -> None:
    """Keeps the password in `incoming` without its markers too, for `use_unformatted`."""
    secrets[f"{arg.name}{_UNFORMATTED}"] = incoming.unformatted.strip()


def use_unformatted(arg: Arg, secrets: dict[str, str]) -> bool:
    """Replace a rejected password by its form without markers. Returns False if it has none.

    It may have been pasted with its formatting, or set by a release that did not restore the markers.
    """
    unformatted = secrets.pop(f"{arg.name}{_UNFORMATTED}", "")
    if not (unformatted and arg.takes(unformatted)):
        return False
    secrets[arg.name] = unformatted
    return True


def append_paragraph(dialog: Dialog, arg: Arg, line: str, message: str = "") -> Dialog:
    """Raises BadValue if the text becomes too long."""
    written = dialog.words.get(arg.name)
    dialog = replace(dialog, resumed=False)
    longer = fill(dialog, arg, f"{written}\n\n{line}" if written else line, {}, message)
    return replace(longer, texts=(*dialog.texts, *longer.texts)) if written else longer


def content_messages(dialog: Dialog) -> tuple[str, ...]:
    """The user's messages with the text and the files, or else the last one with the value of an
    argument."""
    sources = tuple(dict.fromkeys(filter(None, source_messages(dialog))))
    return sources or ((dialog.message,) if dialog.message else ())


def lasts_until(dialog: Dialog) -> float:
    """A card outlasts `expires_at`. That of a draft needs no open dialog."""
    is_card = (not dialog.asking or dialog.asks_on_card) and not (dialog.origin or dialog.doubtful)
    return dialog.expires_at + (CARD_SECONDS - LIFETIME_SECONDS if is_card else 0)


def is_on_card(dialog: Dialog | None, message: str) -> bool:
    """Whether the content of this message of the user waits for their confirmation."""
    return dialog is not None and not dialog.asking and message in content_messages(dialog)


def with_time(dialog: Dialog, incoming: Incoming) -> Dialog:
    """Note when the message was sent, if some of the text or the files came with it. An edit counts only
    if it was applied, so the dispatcher notes its time."""
    is_dated = incoming.sent_at and not incoming.edited
    sent = {**dialog.timing.sent, incoming.message: incoming.sent_at} if is_dated else dialog.timing.sent
    sent = {each: sent[each] for each in source_messages(dialog) if each in sent}
    typed = {**dialog.timing.typed, incoming.message: incoming.delay.typed_at}
    return dialog.with_timing(sent=sent, typed={each: typed[each] for each in sent if typed.get(each)})


def claimed_times(dialog: Dialog) -> list[float]:
    """When the user says that each part was sent. Only an instructor can make these times count."""
    times = dialog.timing.sent | dialog.timing.typed
    return [times.get(message, 0.0) for message in source_messages(dialog)]


def sent_at(dialog: Dialog) -> float:
    """When the last part of the text and the files was sent; 0 unless that is known of all of them."""
    times = [dialog.timing.sent.get(message, 0.0) for message in source_messages(dialog)]
    return max(times) if times and all(times) else 0.0


def with_card_time(dialog: Dialog, now: float) -> Dialog:
    """Notes the first card of the work. Showing the same work again does not change that time."""
    return dialog.with_timing(shown_at=now) if dialog.timing.shown_at < sent_at(dialog) else dialog


def work_times(dialog: Dialog) -> tuple[float, float] | None:
    """Returns when the last part of a draft arrived, and when its card was first shown."""
    arrived_at = sent_at(dialog) if dialog.origin else 0.0
    return (arrived_at, max(arrived_at, dialog.timing.shown_at)) if arrived_at else None


def first_confirmed_at(dialog: Dialog) -> float:
    """The time from which a draft counts after a second look, never before its last part. Otherwise 0."""
    return (
        max(dialog.timing.pressed_at, sent_at(dialog))
        if dialog.timing.pressed_at and sent_at(dialog)
        else 0.0
    )


def source_messages(dialog: Dialog) -> list[str]:
    return [part.message for part in dialog.texts] + [file.message for file in dialog.files]


def add_files(dialog: Dialog, arg: FilesArg, sent: Iterable[FileRef]) -> tuple[Dialog, str]:
    """Adds the files that fit. Returns also what is wrong with the files that were left out."""
    files, surplus = list(dialog.files), []
    for file in sent:
        if len(files) >= arg.files_max:
            surplus.append(file.name)
        else:
            files.append(file)
    if len(files) > len(dialog.files):
        is_done = arg.sent_together or len(files) == arg.files_max
        dialog = replace(dialog, files=tuple(files), files_done=is_done, confirmed=False, resumed=False)
    return dialog, _too_many_files(arg.files_max, surplus) if surplus else ""


def _too_many_files(files_max: int, left_out: Sequence[str]) -> str:
    return ngettext(
        "You can send at most {count} file, so I ignored {names}.",
        "You can send at most {count} files, so I ignored {names}.",
        files_max,
        names=", ".join(left_out),
    )


def has_targets(command: Command, dialog: Dialog) -> bool:
    """Whether it is known what the command acts on, and for whom."""
    targets = (*command.args[:1], *(arg for arg in command.args if arg.people and arg.required))
    return not dialog.unclear and all(arg.name in dialog.words for arg in targets)


def has_other_targets(command: Command, dialog: Dialog, words: Mapping[str, str]) -> bool:
    """Whether the words are about another item or other people than the dialog."""
    names = {arg.name for arg in (*command.args[:1], *(arg for arg in command.args if arg.people))}
    return any(words[name] != dialog.words[name] for name in names & words.keys() & dialog.words.keys())


def next_missing(command: Command, dialog: Dialog, secrets: Mapping[str, str]) -> Arg | None:
    """The next argument to ask for."""
    for arg in command.args:
        is_needed = (arg.required and not _is_replaced(command, dialog, arg)) or name_question(dialog, arg)
        if is_needed and arg.is_word and arg.name not in dialog.words:
            return arg
    files = files_arg(command)
    # After the first file the user has to say when all files are there. A text alone needs no files.
    wanted = files is not None and (dialog.files or _wants_first_file(command, dialog, files))
    if command.collects:
        # The card collects more after the first file or text.
        if not (dialog.files or has_text(command, dialog)):
            return files
    elif wanted and not dialog.files_done:
        return files
    passwords = (arg for arg in command.args if isinstance(arg, PasswordArg) and arg.required)
    return next((arg for arg in passwords if arg.name not in secrets), None)


def _wants_first_file(command: Command, dialog: Dialog, files: FilesArg) -> bool:
    has_substitute = has_text(command, dialog) or _is_replaced(command, dialog, files)
    return files.is_wanted(dialog.words, has_substitute=has_substitute)


def field_to_change(command: Command, dialog: Dialog) -> Arg | None:
    """The field that a button has named with CHANGE, until the dialog has any value."""
    if CHANGE not in command.args or dialog.words.keys() != {CHANGE.name}:
        return None
    return next((arg for arg in command.fields if arg.name == dialog.words[CHANGE.name]), None)


def _is_replaced(command: Command, dialog: Dialog, arg: Arg) -> bool:
    """Whether the user has chosen the other way to give the argument (Arg.replaced_by)."""
    has_files = bool(dialog.files) and dialog.files_done
    given = [
        each
        for each in command.args
        if (has_files if isinstance(each, FilesArg) else each.name in dialog.words)
    ]
    has_own_way = any(each.replaced_by and arg.name not in each.replaced_by for each in given)
    return any(each.name in arg.replaced_by for each in given) and not has_own_way


def earliest(command: Command, *args: Arg | None) -> Arg | None:
    """The argument to ask for first, since later ones can depend on it."""
    found = [arg for arg in args if arg is not None]
    return min(found, key=lambda arg: (not arg.is_word, command.args.index(arg)), default=None)


def values(command: Command, dialog: Dialog, secrets: Mapping[str, str]) -> dict[str, Any]:
    """The value of every argument: None if it is missing, a tuple of FileRef for files. Also PREPARED,
    AMENDMENTS, and SENT_AT.

    Raises BadValue.
    """
    found: dict[str, Any] = {}
    for arg in command.args:
        if isinstance(arg, FilesArg):
            found[arg.name] = dialog.files
            continue
        word = (secrets if isinstance(arg, SecretArg) else dialog.words).get(arg.name)
        found[arg.name] = None if word is None else arg.parse(word)
    found |= {name: dialog.words[name] for name in (PREPARED, AMENDMENTS) if name in dialog.words}
    if command.collects and sent_at(dialog):
        found[SENT_AT] = max(claimed_times(dialog))
    return found


def files_arg(command: Command) -> FilesArg | None:
    return next((arg for arg in command.args if isinstance(arg, FilesArg)), None)


def message_arg(command: Command) -> Arg | None:
    """The text of a message that may have attachments, such as a question."""
    files = files_arg(command)
    if files is None or not files.unasked:
        return None
    return next((arg for arg in command.args if arg.rest and arg.required), None)


def text_arg(command: Command) -> Arg | None:
    """The optional text, which can come with files or replace them."""
    return next((arg for arg in command.args if arg.rest and not arg.required), None)


def growing_text(command: Command, dialog: Dialog) -> Arg | None:
    """The text to which a further line is added now, if there is one."""
    asked = command.arg(dialog.asking)
    if dialog.doubtful or (asked and not isinstance(asked, FilesArg)):
        return None
    if asked or command.collects:
        text = text_arg(command)
        return text if text and not text.people else None
    return command.text_on_card


def has_text(command: Command, dialog: Dialog) -> bool:
    arg = text_arg(command)
    return arg is not None and arg.name in dialog.words


def missing_text(command: Command, dialog: Dialog) -> Arg | None:
    """The required text, if it was not given yet, or one that collects several messages."""
    if command.collects:
        return text_arg(command)
    texts = (arg for arg in command.args if arg.rest and arg.required and arg.name not in dialog.words)
    return next((arg for arg in texts if not _is_replaced(command, dialog, arg)), None)


def suggestion_for(dialog: Dialog, arg: Arg) -> str:
    return dialog.suggested if arg.rest and not arg.people and arg.name not in dialog.words else ""


def awaited_text(command: Command, dialog: Dialog) -> Arg | None:
    """The argument that was asked for, if any sentence would answer it. A draft only collects its text."""
    asked = command.arg(dialog.asking)
    if asked is None or command.collects or asked.name in dialog.words:
        return None
    if isinstance(asked, FilesArg):
        is_settled = asked.required or dialog.files or dialog.files_done or has_text(command, dialog)
        return asked if text_arg(command) and not is_settled else None
    return asked if asked.rest and asked.is_word else None


def tag(dialog: Dialog) -> str:
    """Connects a button to its dialog, so that it has no effect on a later one."""
    return (dialog.origin or dialog.request_id)[:8]


def _digest(words: str) -> str:
    return hashlib.sha256(words.encode("utf-8", "surrogateescape")).hexdigest()[:32]
