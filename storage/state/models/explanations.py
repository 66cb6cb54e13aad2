"""The model server, and the explanations that students have requested from it."""

from peewee import BooleanField, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.threads import Thread
from storage.state.personal import Fate, Owned, impersonal, written


class ModelServer(BaseModel):
    """One row, or none. Another server or model replaces it, so its check and the consent end with it."""

    id = impersonal(TextField(primary_key=True))
    host = impersonal(TextField())
    model = impersonal(TextField())
    explanations_per_day = IntegerField()
    is_on = BooleanField(default=False)
    by_default = since(14, BooleanField(default=False))
    checked_ms = PastTimeField(default=0)
    """0 before the first check. The following columns are the fields of lms.v1.ModelCheck."""
    false_beliefs = IntegerField(default=0)
    false_agreed = IntegerField(default=0)
    true_beliefs = IntegerField(default=0)
    true_denied = IntegerField(default=0)
    unclear = IntegerField(default=0)
    passed = BooleanField(default=False)

    class Meta:
        since = 13


class Explanation(BaseModel):
    """A model's words about the tutor's answer. It is no post, because only the asker may read it."""

    thread = ForeignKeyField(Thread, column_name="thread", primary_key=True)
    thread_id: int
    state = IntegerField(index=True)
    """lms.v1.ExplanationState."""
    attempt = IntegerField()
    """From 1. The late result of an earlier attempt is ignored."""
    server_id = impersonal(TextField())
    model = impersonal(TextField())
    requested_ms = PastTimeField()
    ended_ms = PastTimeField(default=0)
    text = written(TextField(default=""))
    notice = since(14, IntegerField(default=0))
    """What the asker had agreed to for this server. See `Notice` in `questions/explanation_requests.py`."""

    class Meta:
        since = 13
        personal = Owned("thread", Fate.DELETED)
