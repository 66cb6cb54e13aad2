"""GetCalendarCode and GetCalendar. A code is a stored label with its signature by the cluster's secret, so
neither the log nor the database has it.

So the nodes can show the address again, and refuse a guess without a read. A new secret changes all codes.
"""

import hmac

from lms_cluster.api.limits import Deadline, HourlyUse
from lms_cluster.classroom.chats.recipients import Recipient, recipients
from lms_cluster.classroom.people.calendar_feeds import LABEL_CHARACTERS, feed_label, feed_owner
from lms_cluster.classroom.permissions import Principal, principal_of
from lms_cluster.classroom.queries import get
from lms_cluster.errors import lms_error
from lms_cluster.node.replication import Reader
from protos import lms_pb2 as lms
from protos.limits import PAGE_SIZE_MAX
from raft.runtime.secret import ClusterSecret

SIGNATURE_CHARACTERS = 32
READS_PER_CODE_MAX = 120
"""In the last hour. The most eager apps ask every five minutes."""
_SHOWN_FIELDS = frozenset({"title", "due", "extended_due", "created_at", "on_paper"})


class Calendars:
    def __init__(self, reader: Reader, secret: ClusterSecret) -> None:
        self._reader = reader
        self._secret = secret
        self._reads = HourlyUse(READS_PER_CODE_MAX)

    async def code(self, token_sha256: bytes, deadline: Deadline) -> lms.GetCalendarCodeResponse:
        """Raises LmsError."""
        await self._reader.barrier(deadline)
        label = self._reader.read_now(lambda: feed_label(principal_of(token_sha256).username))
        return lms.GetCalendarCodeResponse(code=label and self._code_of(label))

    async def calendar(self, code: str, deadline: Deadline) -> lms.GetCalendarResponse:
        """A guessed code costs no read. Raises LmsError."""
        label = code[:LABEL_CHARACTERS]
        if not hmac.compare_digest(code.encode(), self._code_of(label).encode()):
            raise lms_error("CALENDAR_CODE_UNKNOWN")
        await self._reader.barrier(deadline)
        self._reads.spend(label, "NODE_BUSY")
        return await self._reader.read(lambda: calendar_of(feed_owner(label), self._reader.now_ms()))

    def _code_of(self, label: str) -> str:
        return label + self._secret.sign(f"calendar {label}")[:SIGNATURE_CHARACTERS]


def calendar_of(owner: Principal, now_ms: int) -> lms.GetCalendarResponse:
    settings = recipients([owner.username]).get(owner.username, Recipient()).settings
    response = lms.GetCalendarResponse(language=settings.language)
    wanted = lms.Filter(without_counts=True)
    request = lms.GetRequest(kind=lms.KIND_ASSIGNMENT, filter=wanted, page_size=PAGE_SIZE_MAX)
    while True:
        page = get(request, owner, now_ms)
        response.items.extend(_title_and_dates(each) for each in page.items if _is_due(each.assignment))
        if not page.next_page_token:
            return response
        request.page_token = page.next_page_token


def _is_due(assignment: lms.Assignment) -> bool:
    is_needless_resit = assignment.HasField("resit_needed") and not assignment.resit_needed
    return not (assignment.withdrawn or is_needless_resit)


def _title_and_dates(item: lms.Item) -> lms.Item:
    shown = {each.name: value for each, value in item.assignment.ListFields() if each.name in _SHOWN_FIELDS}
    return lms.Item(id=item.id, assignment=lms.Assignment(**shown))
