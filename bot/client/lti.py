"""What the university's LMS asks of the course, by LTI."""

from dataclasses import replace

from bot.client.derived import Session
from bot.client.provider import PROVIDER_SECONDS
from bot.client.types import from_message
from bot.client.writing import Calls
from protos import lms_pb2


class LtiCalls(Calls):
    async def lti_keys(self) -> str:
        """Returns a JSON Web Key Set."""
        request = lms_pb2.GetLtiKeysRequest()
        return (await self._call(lambda stub: stub.GetLtiKeys, request, PROVIDER_SECONDS)).key_set

    async def register_lti_tool(self, code: str, query: str, web_url: str) -> None:
        request = lms_pb2.RegisterLtiToolRequest(code=code, query=query, web_url=web_url)
        await self._call(lambda stub: stub.RegisterLtiTool, request, PROVIDER_SECONDS, writes=True)

    async def begin_lti_launch(self, secret: str, query: str, web_url: str) -> str:
        """Returns the address to which the browser goes."""
        request = lms_pb2.BeginLtiLaunchRequest(secret=secret, query=query, web_url=web_url)
        return (await self._call(lambda stub: stub.BeginLtiLaunch, request, PROVIDER_SECONDS)).url

    async def finish_lti_launch(self, secret: str, query: str, token: str) -> Session | None:
        """Returns None if the client is an administrator's, who can now connect the launch's course."""
        request = lms_pb2.FinishLtiLaunchRequest(secret=secret, response=query, token=token)
        metadata = self._bearer if self._token else ()
        response = await self._call(
            lambda stub: stub.FinishLtiLaunch, request, PROVIDER_SECONDS, metadata, writes=True
        )
        if not response.HasField("session"):
            return None
        return replace(from_message(Session, response.session), token=token)
