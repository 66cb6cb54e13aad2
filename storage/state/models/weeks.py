"""The weeks that staff have added or changed, and their items."""

from peewee import BigIntegerField, BooleanField, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import SHARED, impersonal, written


class Week(BaseModel):
    """Like a material, a week belongs to all terms."""

    number = IntegerField(primary_key=True)
    title = written(TextField(default=""))
    position = IntegerField()
    publish_ms = BigIntegerField(null=True)
    """When its unpublished items are published. Null: not yet."""
    author = ForeignKeyField(User, column_name="author", null=True)
    author_id: str | None
    """Who has set that time."""
    stopped = BooleanField(default=False)
    """It could not be published at its time."""

    class Meta:
        since = 13
        personal = SHARED


class WeekItem(BaseModel):
    """An item that staff have put into a week. This overrides the week of its Origin."""

    item_id = impersonal(TextField(primary_key=True))
    week = ForeignKeyField(Week, column_name="week")
    week_id: int
    position = IntegerField()
    published_ms = PastTimeField(null=True)
    """When it was published with a week."""

    class Meta:
        since = 13
