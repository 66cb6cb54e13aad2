"""The title and the time zone that staff have set.

They come with each status of a node, which every bot reads regularly, and with the response to a write that
can change them.
"""

from zoneinfo import ZoneInfo

from protos import lms_pb2
from protos.rules.settings_messages import known_zone


class KnownDetails:
    """Keeps the newest report, because a node can be behind."""

    def __init__(self) -> None:
        self._details = lms_pb2.CourseDetails()
        self._cluster_numbers: frozenset[str] = frozenset()

    def title(self) -> str:
        """Empty if that of cluster.toml applies."""
        return self._details.title

    def time_zone(self) -> ZoneInfo | None:
        """None if that of cluster.toml applies."""
        name = known_zone(self._details.time_zone)
        return ZoneInfo(name) if name else None

    def note(self, details: lms_pb2.CourseDetails) -> None:
        if details.version >= self._details.version:
            self._details.CopyFrom(details)

    def note_status(self, status: lms_pb2.GetClusterStatusResponse) -> None:
        """A cluster that was restored from a backup has other numbers, and can have a lower version."""
        if numbers := frozenset(status.cluster_numbers):
            if self._cluster_numbers and self._cluster_numbers.isdisjoint(numbers):
                self._details.Clear()
            self._cluster_numbers = numbers
        self.note(status.course_details)
