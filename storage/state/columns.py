"""What a model can declare about a column, so that other code finds the column without a list."""

from typing import TYPE_CHECKING, Final

from peewee import BigIntegerField, Field, Model, TextField

STORED_AS: Final = {
    "AUTO": "integer",
    "INT": "integer",
    "BIGINT": "integer",
    "BOOL": "integer",
    "TEXT": "text",
    "BLOB": "blob",
}
"""SQLite's storage class for each type of Peewee field."""


class UsernameField(TextField):
    """A username without a foreign key, because the column has other values as well. It changes when the user
    is renamed."""


if TYPE_CHECKING:
    # Peewee's stubs give a subclass values of any type.
    PastTimeField = BigIntegerField
else:

    class PastTimeField(BigIntegerField):
        """When something happened, in Unix milliseconds. `reset_time` moves it back."""


def since[FieldT: Field](version: int, field: FieldT) -> FieldT:
    """A column that this version of the schema added to a table. It needs a default, or `null=True`."""
    field.since = version  # type: ignore[attr-defined]
    return field


def version_of(part: Field | type[Model]) -> int:
    """The version of the schema that added the column or the table."""
    if isinstance(part, Field):
        return getattr(part, "since", 0) or version_of(part.model)
    return int(vars(part._meta)["since"])
