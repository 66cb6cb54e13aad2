"""The SQL for the tables and columns that the models declare with `since`.

Every table has an index, even where no query needs one. SQLite's pages have no checksums: a page that was
replaced by another one is detected because the table and its index no longer match.
"""

from collections.abc import Iterator

from peewee import Field, ForeignKeyField

from storage.state.columns import STORED_AS, version_of
from storage.state.connection import BaseModel


def additions(model: type[BaseModel], version: int) -> Iterator[str]:
    """The statements that add to a table what is new in this version. Foreign keys get an index, and columns
    with `index=True` or `unique=True`."""
    table = model._meta.table_name
    added = [field for field in model._meta.sorted_fields if version_of(field) == version]
    keys = model._meta.get_primary_keys()
    indexed = [field for field in added if (field.index or field.unique) and field is not keys[0]]
    if version_of(model) == version:
        key = ", ".join(f'"{field.column_name}"' for field in keys)
        has_row_id = len(keys) == 1 and STORED_AS[keys[0].field_type] == "integer"
        options = "" if has_row_id else " WITHOUT ROWID"
        columns = ", ".join(map(_definition, added))
        yield f'CREATE TABLE "{table}" ({columns}, PRIMARY KEY ({key})){options}'
        indexed = indexed or [keys[-1]]
    else:
        yield from (f'ALTER TABLE "{table}" ADD COLUMN {_definition(field)}' for field in added)
    for field in indexed:
        kind = "UNIQUE INDEX" if field.unique else "INDEX"
        yield f'CREATE {kind} "{table}_{field.column_name}" ON "{table}" ("{field.column_name}")'


def _definition(field: Field) -> str:
    sql = f'"{field.column_name}" {STORED_AS[field.field_type].upper()}'
    if not field.null:
        sql += " NOT NULL"
    if field.default is not None:
        sql += f" DEFAULT {_literal(field.default)}"
    if isinstance(field, ForeignKeyField):
        sql += f' REFERENCES "{field.rel_model._meta.table_name}"'
        if field.on_delete:
            sql += f" ON DELETE {field.on_delete}"
    return sql


def _literal(value: int | str | bytes) -> str:
    if isinstance(value, str):
        return "'" + value.replace("'", "''") + "'"
    return f"x'{value.hex()}'" if isinstance(value, bytes) else str(int(value))
