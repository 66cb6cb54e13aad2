"""Erases names from the rows that stay: written texts, the audit log, and the stored outcomes of requests."""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import lru_cache

from google.protobuf.message import Message
from peewee import Field, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.people.accounts import former_usernames
from lms_cluster.classroom.people.erased_users import ERASED
from lms_cluster.classroom.privacy.name_eraser import SEARCHED_MAX, NameEraser, Names
from lms_cluster.errors import lms_error
from protos.command_pb2 import Outcome
from protos.shared import fixed_unicode
from storage.state.connection import BaseModel, bound_database
from storage.state.models import REPLICATED
from storage.state.models.assignments import AssignmentFile
from storage.state.models.course import Audit
from storage.state.models.log import StoredOutcome
from storage.state.models.materials import MaterialText, MaterialVersion
from storage.state.models.people import FormerName, User
from storage.state.models.sheets import IS_SHEET_OF_FILE, AttachedSheet, SheetPassage
from storage.state.personal import message_in, written_columns
from storage.state.search import materials_containing
from storage.state.sets import among, grouped, records, update_rows, values

_RENAMING = ("rename_user", "import_roster")
_ARROW = " → "
_USERNAME = fixed_unicode.Pattern(r"[\w.-]*\w|\w")
"""Matches a username in a sentence, without a full stop after it."""


def names_of_everybody(to_erase: Collection[str]) -> dict[str, Names]:
    """The current and earlier names of each user, by username. Only the audit log has the display names that
    were replaced before rules 10."""
    # Only of those to erase: a name that a wrong roster once gave to a classmate must not stay as theirs.
    former_names = records(FormerName.select().where(among(FormerName.user, to_erase)))
    replaced = grouped(((row.user_id, row.is_display_name), row.text) for row in former_names)
    users = records(User.select().order_by(User.username))
    former = former_usernames(user.username for user in users)
    renamed: list[tuple[str, str]] = []
    renamings = Audit.select(Audit.detail).where(
        Audit.command.in_(_RENAMING) & (fn.INSTR(Audit.detail, _ARROW) > 0)
    )
    for detail in values(renamings.order_by(Audit.log_index.desc())):
        changes = (part.partition(_ARROW) for part in detail.split(", "))
        renamed += [(before, after) for before, arrow, after in changes if arrow]
    everybody = {}
    new_names = {after for _, after in renamed}
    for user in users:
        display_names = [user.display_name]
        for before, after in renamed if user.display_name in new_names else ():
            if after in display_names:
                display_names.append(before)
        usernames = [user.username, *former.get(user.username, ())]
        display_names += replaced[user.username, True]
        own_ids = [user.sourced_id, user.email, *replaced[user.username, False]]
        everybody[user.username] = Names(usernames, display_names, own_ids)
    return everybody


def eraser_of(usernames: Collection[str], everybody: dict[str, Names], version: int) -> NameEraser:
    return NameEraser(
        [everybody[username] for username in usernames],
        [names for username, names in everybody.items() if username not in usernames],
        lambda word: fixed_unicode.isalpha(word) and materials_containing([word]).exists(),
        version,
    )


def materials_naming(erase: NameEraser) -> list[str]:
    """The ids of the materials that name an erased person. Their texts are not changed, because they must
    match their files."""
    numbers = {
        number
        for model in (MaterialText, MaterialVersion)
        for number, text in bound_database().execute(model.select(model.material, model.text))
        if erase(text) != text
    }
    return [ids.MATERIAL.id(number) for number in sorted(numbers)]


def assignments_naming(erase: NameEraser) -> list[str]:
    """The ids of the assignments whose attached sheets name an erased person. These do not change either."""
    passages = SheetPassage.select(
        SheetPassage.sheet, SheetPassage.heading.concat("\n").concat(SheetPassage.text)
    )
    sheets = {sheet for sheet, text in bound_database().execute(passages) if erase(text) != text}
    files = AssignmentFile.select(AssignmentFile.assignment).join(AttachedSheet, on=IS_SHEET_OF_FILE)
    numbers = set(values(files.where(among(AttachedSheet.number, sheets))))
    return [ids.ASSIGNMENT.id(number) for number in sorted(numbers)]


def erase_from_texts(erase: NameEraser) -> None:
    for model in REPLICATED:
        for column in written_columns(model):
            message = message_in(column)
            _rewrite(model, column, erase if message is None else _in_serialized(message, erase))


def _in_serialized(kind: type[Message], erase: NameEraser) -> Callable[[bytes], bytes]:
    def rewrite(data: bytes) -> bytes:
        message = kind.FromString(data)
        return message.SerializeToString(deterministic=True) if _erase_in(message, erase) else data

    return rewrite


def _erase_in(message: Message, erase: NameEraser) -> bool:
    """Erases the names in all texts of the message, and returns whether any has changed."""
    changed = False
    for field, value in message.ListFields():
        values = list(value) if field.is_repeated else [value]
        if field.message_type:
            changed |= any([_erase_in(each, erase) for each in values])  # noqa: C419 -- all of them
        elif field.type == field.TYPE_STRING and (erased := list(map(erase, values))) != values:
            changed = True
            if field.is_repeated:
                value[:] = erased
            else:
                setattr(message, field.name, erased[0])
    return changed


def erase_from_audit(people: Sequence[Names], erase: NameEraser) -> None:
    """Call it before the users are replaced. In a list of usernames, a name becomes ERASED and not "(erased
    1)": its place in the alphabet would show who that was."""
    names = {name for person in people for name in (*person.usernames, *person.display_names)}
    usernames = {username for person in people for username in person.usernames}

    def erase_part(part: str) -> str:
        if not names.isdisjoint(part.split(_ARROW)):
            return ERASED
        return _USERNAME.sub(lambda word: ERASED if word[0] in usernames else word[0], part)

    may_name = _containing(names, erase)

    def erase_detail(detail: str) -> str:
        if not may_name(detail):
            return detail
        return ", ".join(erase_part(part) if may_name(part) else part for part in erase(detail).split(", "))

    own = among(Audit.object, (person.usernames[0] for person in people))
    Audit.update(detail=ERASED).where(own & (Audit.command == "rename_user")).execute()
    _rewrite(Audit, Audit.detail, erase_detail)


def erase_from_outcomes(people: Sequence[Names], erase: NameEraser, item_ids: Collection[str]) -> None:
    """Responses contain whole items. Those that name one of the people or items become an error, so that a
    repeated request still has no second effect."""
    words = {*item_ids, *(name for person in people for name in person.all)}
    replacement = Outcome(refused=lms_error("RESPONSE_ERASED").stored()).SerializeToString(deterministic=True)

    def is_personal(text: str) -> bool:
        return text in words or erase(text) != text

    may_name = _containing(words, erase)

    def rewrite(data: bytes) -> bytes:
        if not may_name(data.decode(errors="replace")):
            return data
        outcome = Outcome.FromString(data)
        texts: Iterable[str] = _texts_in(outcome)
        if outcome.HasField("refused"):
            texts = list(texts)
            texts += _USERNAME.findall(" ".join(texts))
        return replacement if any(map(is_personal, texts)) else data

    _rewrite(StoredOutcome, StoredOutcome.outcome, rewrite)


def _containing(words: Collection[str], erase: NameEraser) -> Callable[[str], bool]:
    """A quick test that is False only for texts with neither one of the words nor a name to erase."""
    if len(words) > SEARCHED_MAX:
        return lambda _: True
    return lambda text: any(map(text.__contains__, words)) or erase.may_change(fixed_unicode.casefold(text))


def _texts_in(message: Message) -> Iterator[str]:
    for field, value in message.ListFields():
        if field.message_type and field.message_type.GetOptions().map_entry:
            value = value.values()  # noqa: PLW2901
        for each in value if field.is_repeated else [value]:
            if isinstance(each, str):
                yield each
            elif isinstance(each, Message):
                yield from _texts_in(each)


def _rewrite(model: type[BaseModel], column: Field, change: Callable[..., str | bytes]) -> None:
    keys = model._meta.get_primary_keys()
    rows = bound_database().execute(model.select(column, *keys).where(fn.LENGTH(column.cast("BLOB")) > 0))
    # Many rows have the same text: feedback, and the work of a team.
    changed = lru_cache(maxsize=1_000)(change)
    update_rows([column], keys, [(new, *row[1:]) for row in rows if (new := changed(row[0])) != row[0]])
