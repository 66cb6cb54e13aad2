"""The files that the class may get despite their findings."""

from peewee import TextField

from storage.state.connection import BaseModel
from storage.state.personal import impersonal


class FileApproval(BaseModel):
    """It holds for the current term."""

    sha256 = impersonal(TextField(primary_key=True))

    class Meta:
        since = 15
