"""The place that a notification opens. `page/addresses.ts` of the web chat defines these addresses."""

from typing import Final

from protos import lms_pb2 as lms
from protos.rules.topics import TOPIC_OF_EVENT

CHAT: Final = "chat"
"""It has every notification in full."""

_BY_ITEM: Final = {
    "announcement": "announcements/{id}",
    "assignment": "assignments/{id}",
    "extension": "assignments/{assignment}",
    "material": "materials/{id}",
    "query": "questions/{id}",
    "submission": "assignments/{assignment}",
    "team": "assignments/{assignment}",
    "test_run": "assignments/{assignment}",
    "thread": "questions/{id}",
    "timed_attempt": "assignments/{assignment}",
    "week": "materials",
}
_BY_EVENT: Final[dict[int, str]] = {
    lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN: CHAT,
    lms.EVENT_KIND_MATERIAL_WITHDRAWN: CHAT,
    lms.EVENT_KIND_REGRADE_REPLIED: "regrades/{id}",
    lms.EVENT_KIND_REGRADE_REQUESTED: "regrades/{id}",
    lms.EVENT_KIND_SUBMISSION_RECEIVED: "submissions/{id}",
    lms.EVENT_KIND_THREAD_STARTED: "questions",
}


def place_of(event_kind: int, item: lms.Item) -> str:
    field = item.WhichOneof("data") or ""
    assignment_id = getattr(getattr(item, field, None), "assignment_id", "")
    if event_kind in _BY_EVENT:
        address = _BY_EVENT[event_kind]
    elif TOPIC_OF_EVENT.get(event_kind) == "grades":
        address = "grades/{assignment}"
    else:
        address = _BY_ITEM.get(field, CHAT)
    return address.format(id=item.id, assignment=assignment_id).rstrip("/")
