"""Subscriptions to the calendar of due dates."""

from peewee import ForeignKeyField, TextField

from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import Fate, OnRestore, Owned, secret


class CalendarFeed(BaseModel):
    """A person's address for calendar apps is valid as long as its row exists."""

    user = ForeignKeyField(User, column_name="username", object_id_name="user_id", primary_key=True)
    user_id: str
    label = secret(TextField(unique=True), OnRestore.ROW_DELETED)
    """The first part of the address's code. The rest is its signature, which is not stored."""

    class Meta:
        since = 12
        personal = Owned("user", Fate.DELETED)
