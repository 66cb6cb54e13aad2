"""The session's subscription to Web Push. Keys are in base64url, as browsers write them."""

from base64 import urlsafe_b64decode, urlsafe_b64encode
from dataclasses import dataclass

from bot.client.reading import READ_SECONDS
from bot.client.writing import Calls, post_request
from protos import lms_pb2


@dataclass(frozen=True, slots=True)
class PushState:
    server_key: str
    """Empty if the operator has turned Web Push off."""
    endpoint: str
    """Empty if the session has no subscription."""


@dataclass(frozen=True, slots=True, repr=False)
class BrowserSubscription:
    """Without an endpoint, it ends the subscription."""

    endpoint: str = ""
    browser_key: str = ""
    auth_secret: str = ""
    server_key: str = ""
    web_host: str = ""


class PushCalls(Calls):
    async def push_state(self) -> PushState:
        request = lms_pb2.GetPushRequest()
        response = await self._call(lambda stub: stub.GetPush, request, READ_SECONDS, self._bearer)
        return PushState(urlsafe_b64encode(response.server_key).decode().rstrip("="), response.endpoint)

    async def set_push_subscription(self, request_id: str, subscription: BrowserSubscription) -> None:
        new = lms_pb2.NewPushSubscription(
            endpoint=subscription.endpoint,
            browser_key=_decoded(subscription.browser_key),
            auth_secret=_decoded(subscription.auth_secret),
            server_key=_decoded(subscription.server_key),
            web_host=subscription.web_host,
        )
        await self._post(post_request(request_id, new))


def _decoded(key: str) -> bytes:
    try:
        return urlsafe_b64decode(key + "==")
    except ValueError:
        return b""  # the nodes refuse it
