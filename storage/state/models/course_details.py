"""The title and the time zone that staff have set in place of those in cluster.toml."""

from peewee import IntegerField, TextField

from storage.state.connection import BaseModel
from storage.state.personal import impersonal, written


class CourseDetails(BaseModel):
    """One row, or none if staff have never set either. For an empty value, cluster.toml applies."""

    id = IntegerField(primary_key=True)
    version = IntegerField(default=0)
    """The number of changes."""
    title = written(TextField(default=""))
    title_key_sha256 = impersonal(TextField(default=""))
    """The digest of the value in cluster.toml when the title was set."""
    time_zone = impersonal(TextField(default=""))
    time_zone_key_sha256 = impersonal(TextField(default=""))
    former_zones = impersonal(TextField(default="[]"))
    """A JSON list of the earlier values of `time_zone`, the oldest first, each as [until_ms, value]."""

    class Meta:
        since = 14
