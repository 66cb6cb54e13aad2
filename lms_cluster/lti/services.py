"""Calls the platform's Names and Role Provisioning Services 2.0, and Assignment and Grade Services 2.0."""

import math
import secrets
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from http import HTTPStatus
from typing import Any, Final, NamedTuple

import httpx
from joserfc import jwt

from lms_cluster.errors import translatable
from lms_cluster.lti.claims import SPEC, member_in
from lms_cluster.lti.tool_key import ToolKey
from lms_cluster.openid.provider import is_token
from lms_cluster.outside_http import NoResponse, OutsideClient, Response
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiMember, LtiScore
from protos.shared.web_addresses import is_provider_url

REQUEST_SECONDS = 30.0
ASSERTION_SECONDS: Final = 300
PAGE_SIZE: Final = 100
PAGES_MAX: Final = 500
MEMBER_SCOPES: Final = SPEC + "lti-nrps/scope/contextmembership.readonly"
GRADE_SCOPES: Final = f"{SPEC}lti-ags/scope/lineitem {SPEC}lti-ags/scope/score"
_MEMBERS: Final = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json"
_COLUMNS: Final = "application/vnd.ims.lis.v2.lineitemcontainer+json"
_COLUMN: Final = "application/vnd.ims.lis.v2.lineitem+json"
_SCORE: Final = "application/vnd.ims.lis.v1.score+json"
_GENERAL_FAILURES: Final = (401, 429, 502, 503, 504)
"""Any other status can concern one score: Moodle answers with 500 if a grade is locked."""


class Failure(Exception):
    """The platform cannot be used now. The text has no secret, and nothing that the platform has written."""

    def __init__(self, reason: str, **values: int | str) -> None:
        self.text = translatable(reason, **values)


class Refused(Exception):
    """The platform has refused one column or score."""

    def __init__(self, status: int) -> None:
        self.status = status


class Column(NamedTuple):
    """The standard calls it a line item."""

    label: str
    maximum: float
    url: str = ""


class Services:
    """Its methods raise Failure."""

    def __init__(self, http: OutsideClient, platform: lms.LtiPlatform, token: str) -> None:
        self._http, self._platform, self._token = http, platform, token

    async def members(self, url: str) -> list[LtiMember]:
        """Returns the active students and staff."""
        found = []
        for each in await self._list(url, _MEMBERS, "members"):
            member = member_in(each, each.get("user_id"), each.get("roles"), each.get("lis_person_sourcedid"))
            if member is None or not isinstance(each.get("roles"), list):
                raise Failure("LTI_BAD_REPLY")
            if member.role and each.get("status", "Active") == "Active":
                found.append(member)
        return found

    async def columns(self, url: str) -> dict[str, Column]:
        """Returns the tool's columns by their resource id."""
        items = reversed(await self._list(url, _COLUMNS))
        return {str(each.get("resourceId")): _column_in(each) for each in items}

    async def save_column(self, columns_url: str, resource_id: str, column: Column) -> Column:
        """Adds the column, or changes it if it has an address. Raises Refused."""
        method, url = ("PUT", column.url) if column.url else ("POST", columns_url)
        item = {"resourceId": resource_id, "label": column.label, "scoreMaximum": column.maximum}
        try:
            saved = await self._write(method, url, _COLUMN, item)
        except Refused as refused:
            if refused.status != HTTPStatus.BAD_REQUEST or column.maximum.is_integer():
                raise
            # Open edX takes only a whole number. Each score has the exact maximum.
            saved = await self._write(
                method, url, _COLUMN, item | {"scoreMaximum": math.ceil(column.maximum)}
            )
        return column if column.url else _column_in(saved)

    async def send_score(self, column: Column, subject: str, score: LtiScore, timestamp_ms: int) -> None:
        """The standard has no excuse, so that is an empty cell with a comment. Raises Refused."""
        body: dict[str, object] = {
            "userId": subject,
            "timestamp": datetime.fromtimestamp(timestamp_ms / 1000, UTC).isoformat(timespec="milliseconds"),
            "comment": "Excused" if score.is_excused else None,
            "activityProgress": "Completed" if score.maximum else "Initialized",
            "gradingProgress": "FullyGraded" if score.maximum else "NotReady",
            # Otherwise Canvas counts each correction as a submission, which can be late.
            "https://canvas.instructure.com/lti/submission": {"new_submission": False},
        }
        if score.maximum:
            body |= {"scoreGiven": score.score / 100, "scoreMaximum": score.maximum / 100}
        path, mark, query = column.url.partition("?")
        await self._write("POST", f"{path.rstrip('/')}/scores{mark}{query}", _SCORE, body)

    async def _list(self, url: str, media_type: str, key: str = "") -> list[dict[str, Any]]:
        """Returns the objects of all pages. `key` names their list, if a page is an object."""
        items, url = [], str(httpx.URL(self._checked(url)).copy_set_param("limit", PAGE_SIZE))
        for _ in range(PAGES_MAX):
            response = await self._call("GET", url, {"Accept": media_type})
            if response.status != HTTPStatus.OK:
                raise Failure("LTI_REFUSED", status=response.status)
            page = response.content.get(key) if isinstance(response.content, dict) else response.content
            if not (isinstance(page, list) and all(isinstance(each, dict) for each in page)):
                break
            items += page
            if not (url := response.next_url):
                return items
        raise Failure("LTI_BAD_REPLY")

    async def _write(self, method: str, url: str, media_type: str, body: object) -> object:
        response = await self._call(method, url, {"Content-Type": media_type, "Accept": "*/*"}, json=body)
        if response.status in _GENERAL_FAILURES:
            raise Failure("LTI_REFUSED", status=response.status)
        if response.status >= HTTPStatus.MULTIPLE_CHOICES:
            raise Refused(response.status)
        return response.content

    async def _call(self, method: str, url: str, headers: dict[str, str], **options: Any) -> Response:
        headers |= {"Authorization": f"Bearer {self._token}"}
        try:
            return await self._http.json(method, self._checked(url), headers=headers, **options)
        except NoResponse as error:
            raise Failure("LTI_NO_REPLY", details=str(error).replace(url, self._platform.issuer)) from None

    def _checked(self, url: str) -> str:
        if not is_provider_url(url, allows_local=self._platform.issuer.startswith("http://")):
            raise Failure("LTI_BAD_REPLY")
        return url


def _column_in(item: object) -> Column:
    match item:
        case {"id": str(url), "label": str(label), "scoreMaximum": int(maximum) | float(maximum)}:
            return Column(label, maximum, url)
    raise Failure("LTI_BAD_REPLY")


@asynccontextmanager
async def services_of(platform: lms.LtiPlatform, tool_key: ToolKey, scopes: str) -> AsyncIterator[Services]:
    """Gets an access token, which is never stored. Raises Failure and LmsError."""
    key, now = await tool_key.get(), int(time.time())
    claims = {
        "iss": platform.client_id,
        "sub": platform.client_id,
        "aud": platform.audience or platform.token_url,
    }
    lifetime = {"iat": now, "exp": now + ASSERTION_SECONDS, "jti": secrets.token_hex(16)}
    form = {
        "grant_type": "client_credentials",
        "client_assertion_type": "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
        "client_assertion": jwt.encode({"alg": "RS256", "kid": key.kid}, claims | lifetime, key),
        "scope": scopes,
    }
    http = OutsideClient(platform.token_url, REQUEST_SECONDS)
    try:
        yield Services(http, platform, await _access_token(http, platform.token_url, form))
    finally:
        await http.close()


async def _access_token(http: OutsideClient, url: str, form: dict[str, str]) -> str:
    try:
        response = await http.json("POST", url, data=form)
    except NoResponse as error:
        raise Failure("LTI_NO_REPLY", details=str(error)) from None
    match response.content:
        case {"access_token": str(token)} if is_token(token):
            return token
    is_refusal = response.status in (HTTPStatus.BAD_REQUEST, HTTPStatus.UNAUTHORIZED)
    raise Failure("LTI_NO_TOKEN" if is_refusal else "LTI_REFUSED", status=response.status)
