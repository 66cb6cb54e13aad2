"""What recent writes of the staff have replaced."""

from peewee import BigIntegerField, BooleanField, TextField

from storage.state.columns import PastTimeField, UsernameField
from storage.state.connection import BaseModel
from storage.state.personal import Fate, Owned, impersonal, special


class Reversal(BaseModel):
    """A write that its author can undo. Any erasure deletes all rows."""

    log_index = BigIntegerField(primary_key=True)
    undo_id = impersonal(TextField(index=True))
    author = UsernameField()
    command = impersonal(TextField())
    """The field of Command."""
    changes = special(TextField())
    """JSON: for each kind of value its name, and a list of [key, earlier value, new value]."""
    time_ms = PastTimeField(index=True)
    is_undone = BooleanField(default=False)

    class Meta:
        since = 14
        personal = Owned("author", Fate.DELETED, exported=False)
