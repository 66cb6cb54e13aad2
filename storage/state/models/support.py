"""Whom students in distress can contact."""

from peewee import IntegerField, TextField

from storage.state.connection import BaseModel
from storage.state.personal import written


class SupportContact(BaseModel):
    """One row, or none if the course has set no contact."""

    id = IntegerField(primary_key=True)
    text = written(TextField())

    class Meta:
        since = 9
