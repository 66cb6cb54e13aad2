"""GetPush, and the check of a new subscription, which depends on this node's configuration."""

from collections.abc import Sequence
from dataclasses import dataclass

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.chats.push_subscriptions import subscribed_endpoint
from lms_cluster.errors import lms_error
from lms_cluster.node.replication import Reader
from lms_cluster.push.keys import are_browser_keys
from lms_cluster.push.services import origin_of, service_of
from protos import lms_pb2 as lms


@dataclass(eq=False, repr=False)
class PushRequests:
    reader: Reader
    server_key: bytes
    services: Sequence[str]

    async def get(self, token_sha256: bytes, deadline: Deadline) -> lms.GetPushResponse:
        """Raises LmsError."""
        await self.reader.principal(token_sha256, deadline)
        if not self.services:
            return lms.GetPushResponse()
        endpoint = self.reader.read_now(lambda: subscribed_endpoint(token_sha256, self.server_key))
        return lms.GetPushResponse(server_key=self.server_key, endpoint=endpoint)

    def check(self, new: lms.NewPushSubscription) -> None:
        """Raises LmsError PUSH_SUBSCRIPTION_INVALID and PUSH_SERVICE_UNKNOWN."""
        has_keys = new.server_key == self.server_key and are_browser_keys(new.browser_key, new.auth_secret)
        if not (has_keys and origin_of(new.endpoint)):
            raise lms_error("PUSH_SUBSCRIPTION_INVALID")
        if not service_of(new.endpoint, self.services):
            raise lms_error("PUSH_SERVICE_UNKNOWN", service=origin_of(new.endpoint))
