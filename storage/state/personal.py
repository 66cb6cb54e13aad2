"""What a model declares about personal data. The export and the erasure of a person follow from it.

Every text or blob column is wrapped in one of the functions here, unless it is a foreign key or a
`UsernameField`. Every model that refers to a user, or to a row that a user owns, has `personal` in its Meta.
`undeclared` finds the others.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import Enum, auto
from typing import Final

from google.protobuf.message import Message
from peewee import BlobField, Field, ForeignKeyField, Model, TextField

from storage.state.columns import UsernameField


class Content(Enum):
    """The functions of the same names describe these."""

    WRITTEN = auto()
    VERBATIM = auto()
    IMPERSONAL = auto()
    SECRET = auto()
    SPECIAL = auto()


class Fate(Enum):
    """What an erasure does with the person's rows. Those that stay belong to a user without a name."""

    DELETED = auto()
    EMPTIED = auto()
    """They lose the text of their `written` columns."""
    KEPT = auto()


class OnRestore(Enum):
    """What a restore or a recovery does with a secret."""

    ROW_DELETED = auto()
    EMPTIED = auto()
    REVOKED = auto()
    """The row stays for staff to read, and its column `is_revoked` is set."""
    KEPT = auto()
    """The column's docstring says why."""


@dataclass(frozen=True, slots=True)
class Owned:
    """The rows are the personal data of one user."""

    by: str
    """The field with the username, or the foreign key to another model that is Owned."""
    fate: Fate
    exported: bool = True
    rather_by: str = ""
    """A field with a username. Where it is not null, it replaces `by`."""


SHARED: Final = "shared"
"""Instead of Owned: the rows belong to the course. They stay when their author is erased."""


def written[FieldT: Field](field: FieldT, message: type[Message] | None = None) -> FieldT:
    """Text that somebody typed, or a serialized `message` with such text. An erasure replaces the person's
    name in it, in the rows of everybody."""
    field.message = message  # type: ignore[attr-defined]
    return _holds(Content.WRITTEN, field)


def verbatim[FieldT: Field](field: FieldT) -> FieldT:
    """The content of a file. It never changes, and goes when the file goes."""
    return _holds(Content.VERBATIM, field)


def impersonal[FieldT: Field](field: FieldT) -> FieldT:
    """Ids, digests and values from a fixed set."""
    return _holds(Content.IMPERSONAL, field)


def secret[FieldT: Field](field: FieldT, restored: OnRestore) -> FieldT:
    """Hashes and codes that give access. They are never exported. A backup can have secrets that were used or
    revoked later, so each says what a restore does with it."""
    field.on_restore = restored  # type: ignore[attr-defined]
    return _holds(Content.SECRET, field)


def special[FieldT: Field](field: FieldT) -> FieldT:
    """Personal data in a format of its own. The erasure has a step for the column."""
    return _holds(Content.SPECIAL, field)


def _holds[FieldT: Field](content: Content, field: FieldT) -> FieldT:
    field.content = content  # type: ignore[attr-defined]
    return field


def content_of(field: Field) -> Content | None:
    return getattr(field, "content", None)


def on_restore(field: Field) -> OnRestore | None:
    """None for a column that is no secret."""
    return getattr(field, "on_restore", None)


def message_in(field: Field) -> type[Message] | None:
    """The type of the message that a `written` blob contains."""
    return getattr(field, "message", None)


def written_columns(model: type[Model]) -> list[Field]:
    return [field for field in model._meta.sorted_fields if content_of(field) is Content.WRITTEN]


def ownership(model: type[Model]) -> Owned | None:
    declared = vars(model._meta).get("personal")
    return declared if isinstance(declared, Owned) else None


def undeclared(models: Iterable[type[Model]]) -> Iterator[str]:
    """The names of the models and columns that lack a declaration."""
    for model in models:
        fields = model._meta.sorted_fields
        if any(map(_refers_to_person, fields)) and "personal" not in vars(model._meta):
            yield model.__name__
        for field in fields:
            has_text = isinstance(field, TextField | BlobField) and not isinstance(field, UsernameField)
            if has_text and content_of(field) is None:
                yield f"{model.__name__}.{field.name}"


def _refers_to_person(field: Field) -> bool:
    if isinstance(field, ForeignKeyField):
        return ownership(field.rel_model) is not None
    return isinstance(field, UsernameField)
