"""Finds the rows that belong to people, by the declarations of the models."""

from collections.abc import Iterator
from typing import Any

from peewee import Expression, ForeignKeyField, sort_models  # type: ignore[attr-defined]

from storage.state.connection import BaseModel
from storage.state.models import REPLICATED
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import Owned, ownership


def owned_models() -> Iterator[tuple[type[BaseModel], Owned]]:
    """Yields the models with personal rows, each after the models that it refers to."""
    for model in sort_models(REPLICATED):
        if (owned := ownership(model)) is not None:
            yield model, owned


def belongs_to(model: type[BaseModel], usernames: Any) -> Expression:
    """A condition on an owned model. `usernames` is a list or a query."""
    owned = ownership(model)
    if owned is None:
        raise LookupError(f"{model.__name__} has no owner")
    column = model._meta.fields[owned.by]
    people = usernames
    if isinstance(column, ForeignKeyField) and column.rel_model is not User:
        parent = column.rel_model
        usernames = parent.select(column.rel_field).where(belongs_to(parent, usernames))
    condition: Expression = column.in_(usernames)
    if owned.rather_by:
        owner = model._meta.fields[owned.rather_by]
        condition = owner.in_(people) | (owner.is_null() & condition)
    return condition


def file_columns(model: type[BaseModel]) -> list[ForeignKeyField]:
    columns = model._meta.sorted_fields
    return [each for each in columns if isinstance(each, ForeignKeyField) and each.rel_model is StoredFile]
