"""The calls for LTI: registration, launches and the tool's keys. A launch is a sign-in by OpenID Connect that
the platform begins. The node verifies its ID token, and apply decides what it opens."""

import json
from functools import partial
from typing import cast

from lms_cluster.api.auth import digest
from lms_cluster.api.joining import require_secret_length
from lms_cluster.api.limits import Admission, Deadline, HourlyUse
from lms_cluster.api.provider_sign_in import EXCHANGES_MAX, attempt_of, parameters_in, propose_once, reported
from lms_cluster.classroom.course.details import course_title
from lms_cluster.classroom.invitations.join_requests import join_statuses
from lms_cluster.classroom.lti.connection import connected_platform, require_registration_code
from lms_cluster.errors import LmsError, lms_error
from lms_cluster.lti.claims import launch_in
from lms_cluster.lti.platform import PlatformKeys, register
from lms_cluster.lti.tool_key import ToolKey
from lms_cluster.node.replication import Proposer, Reader, new_command
from lms_cluster.openid.attempt import Attempt, ProviderError
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, RegisterLtiPlatform
from protos.shared.web_addresses import with_query

LAUNCHES_PER_HOUR = 120
"""Of one account at the platform."""


class LtiCalls:
    """All methods raise LmsError."""

    def __init__(self, proposer: Proposer, reader: Reader, key: ToolKey, title: str) -> None:
        """`title` is that of cluster.toml."""
        self._proposer = proposer
        self._reader = reader
        self._key = key
        self._title = title
        self._platform_keys = PlatformKeys()
        self._requests = Admission(EXCHANGES_MAX, "TOO_MANY_LOGINS")
        self._by_subject = HourlyUse(LAUNCHES_PER_HOUR)

    async def keys(self) -> lms.GetLtiKeysResponse:
        public = (await self._key.get()).as_dict(private=False)
        return lms.GetLtiKeysResponse(key_set=json.dumps({"keys": [public]}))

    async def register(self, request: lms.RegisterLtiToolRequest, deadline: Deadline) -> None:
        """Calls the platform only for somebody who has the administrator's code."""
        await self._reader.barrier(deadline)
        data = RegisterLtiPlatform(code_sha256=digest(request.code))
        self._reader.read_now(partial(require_registration_code, data.code_sha256, self._reader.now_ms()))
        title = self._reader.read_now(partial(course_title, self._title))
        try:
            with self._requests.admitted():
                data.platform.CopyFrom(await register(parameters_in(request.query), request.web_url, title))
        except ProviderError as error:
            raise lms_error("LTI_REGISTRATION_FAILED", cause=str(error)) from None
        await self._proposer.propose_new(Command(register_lti_platform=data), b"", deadline)

    async def begin(
        self, request: lms.BeginLtiLaunchRequest, deadline: Deadline
    ) -> lms.BeginLtiLaunchResponse:
        """Stores nothing. The login request is not signed, so it only selects the connected platform."""
        require_secret_length("secret", request.secret)
        platform, login = await self._platform(deadline), parameters_in(request.query)
        if (login.get("iss"), login.get("client_id", platform.client_id)) != (
            platform.issuer,
            platform.client_id,
        ):
            raise lms_error("LTI_NOT_CONNECTED")
        attempt = Attempt(request.secret, begun_ms=self._reader.now_ms())
        parameters: dict[str, str] = {
            "scope": "openid",
            "response_type": "id_token",
            "response_mode": "form_post",
            "prompt": "none",
            "client_id": platform.client_id,
            "redirect_uri": request.web_url,
            "state": attempt.state,
            "nonce": attempt.nonce,
        }
        parameters |= {name: login[name] for name in ("login_hint", "lti_message_hint") if name in login}
        return lms.BeginLtiLaunchResponse(url=with_query(platform.authorization_url, parameters))

    async def finish(
        self, request: lms.FinishLtiLaunchRequest, session_sha256: bytes, deadline: Deadline
    ) -> lms.FinishLtiLaunchResponse:
        try:
            return await self._finish(request, session_sha256, deadline)
        except LmsError as error:
            reason = {"SIGN_IN_OUTDATED": "LTI_OUTDATED", "PROVIDER_FAILED": "LTI_FAILED"}.get(error.reason)
            raise (lms_error(reason) if reason else error) from None

    async def _finish(
        self, request: lms.FinishLtiLaunchRequest, session_sha256: bytes, deadline: Deadline
    ) -> lms.FinishLtiLaunchResponse:
        require_secret_length("token", request.token)
        response, platform = parameters_in(request.response), await self._platform(deadline)
        attempt, token = attempt_of(response, request.secret, b""), response.get("id_token", "")
        with self._requests.admitted(), reported():
            async with deadline.limit():
                now = self._reader.now_ms() // 1000
                claims = await self._platform_keys.verified(token, platform, attempt.nonce, now)
            launch = launch_in(claims, platform)
        self._by_subject.spend(launch.member.subject, "TOO_MANY_SIGN_INS")
        launch.token_sha256, launch.session_sha256 = digest(request.token), session_sha256
        command = new_command(attempt.request_id, b"")
        command.first_sent_ms = int(cast("float", claims["iat"]) * 1000)
        command.launch_by_lti.CopyFrom(launch)
        # A retry is the same command, and gets the stored outcome. A replay has another token.
        if (await propose_once(self._proposer, command, deadline)).added:
            return lms.FinishLtiLaunchResponse()
        (status,) = self._reader.read_now(partial(join_statuses, [launch.token_sha256]))
        if not status.HasField("session"):
            raise lms_error("SIGN_IN_OUTDATED")
        return lms.FinishLtiLaunchResponse(session=status.session)

    async def _platform(self, deadline: Deadline) -> lms.LtiPlatform:
        await self._reader.barrier(deadline)
        if (platform := self._reader.read_now(connected_platform)) is None:
            raise lms_error("LTI_NOT_CONNECTED")
        return platform
