"""The topics of notifications, which users can mute. Each EventKind in events.proto names its `topic`."""

from collections.abc import Mapping
from typing import Final

from protos import lms_pb2 as lms

TOPIC_OF_EVENT: Final[Mapping[int, str]] = {
    kind.number: kind.GetOptions().Extensions[lms.topic]
    for kind in lms.EventKind.DESCRIPTOR.values
    if kind.GetOptions().HasExtension(lms.topic)
}
"""Has every kind of event with a notification. The topic is empty if it cannot be muted."""

TOPICS: Final = frozenset(TOPIC_OF_EVENT.values()) - {""}

REPLACING_EVENTS: Final = frozenset(
    {lms.EVENT_KIND_GRADE_RELEASED, lms.EVENT_KIND_GRADE_RECALCULATED, lms.EVENT_KIND_FINAL_GRADE_SET}
)
"""The item of such an event replaces what its receiver has read of it before."""
