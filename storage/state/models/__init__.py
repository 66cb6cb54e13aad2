"""The tables of classroom.db as Peewee models, in a module for each domain.

A new model declares the version of the schema that adds it, as `since` in its Meta. Its migration, the state
hash and the integrity check follow from that.
"""

from collections.abc import Iterator, Sequence

from peewee import Field, ForeignKeyField

from protos.shared.discovery import import_modules
from storage.state.connection import BaseModel

MODELS: Sequence[type[BaseModel]] = [
    model
    for module in import_modules(__name__)
    for model in vars(module).values()
    if isinstance(model, type) and issubclass(model, BaseModel) and model.__module__ == module.__name__
]
"""All models except the full-text indexes."""
REPLICATED: Sequence[type[BaseModel]] = [model for model in MODELS if not vars(model._meta)["derived"]]
"""The models that the state hash covers."""


def all_columns() -> Iterator[Field]:
    for model in REPLICATED:
        yield from model._meta.sorted_fields


def references_to(model: type[BaseModel]) -> list[ForeignKeyField]:
    return [each for each in all_columns() if isinstance(each, ForeignKeyField) and each.rel_model is model]
