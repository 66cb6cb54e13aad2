"""What is too much to look at is refused before it is looked at; what is refused can always be told."""

import grpc
import pytest
from google.protobuf.message import Message
from google.protobuf.unknown_fields import UnknownFieldSet

from lms_cluster.api import request_checks
from lms_cluster.api.request_checks import check_request
from lms_cluster.errors import LmsError
from protos import limits
from protos.lms_pb2 import (
    KIND_SUBMISSION,
    BootstrapRequest,
    File,
    LoginRequest,
    NewSubmission,
    PostRequest,
    UploadHeader,
    UploadRequest,
)
from tests.lms_cluster.cluster import Person, RunningCluster, refusal

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


def crowded(parts: int) -> PostRequest:
    """Two bytes a part on the wire, and each a message to look into."""
    return PostRequest(request_id="12345678", submission=NewSubmission(files=[File()] * parts))


async def test_a_request_of_any_kind_that_is_too_large_is_refused_even_to_strangers(
    cluster: RunningCluster,
) -> None:
    lms, admin = cluster.lms("n1"), cluster.admin("n1")
    for call in (
        lms.Post(crowded(300_000)),
        lms.Login(LoginRequest(username="ada", password="x" * 600_000)),
        admin.Bootstrap(BootstrapRequest(username="root", display_name="x" * 600_000)),
    ):
        refused = await refusal(call)
        assert (refused.code, refused.reason) == ("INVALID_ARGUMENT", "REQUEST_TOO_LARGE")
        assert "512 KiB" in refused.message


async def test_a_crowd_of_parts_is_refused_without_looking_at_each(monkeypatch: pytest.MonkeyPatch) -> None:
    looked_at = 0

    def look(message: Message) -> UnknownFieldSet:
        nonlocal looked_at
        looked_at += 1
        return UnknownFieldSet(message)

    monkeypatch.setattr(request_checks, "UnknownFieldSet", look)
    with pytest.raises(LmsError) as caught:
        check_request(crowded(100_000))
    assert caught.value.reason == "INVALID_FIELD"
    assert looked_at <= 2


@pytest.mark.parametrize(
    ("kind", "field", "most"),
    [
        ("roster", "rows", limits.ROSTER_ROWS_MAX),
        ("grade_import", "grades", limits.GRADES_MAX),
        ("join_decisions", "approvals", limits.JOIN_REQUESTS_MAX),
    ],
)
async def test_as_many_parts_as_the_limits_allow_are_no_crowd(kind: str, field: str, most: int) -> None:
    check_request(PostRequest(**{kind: {field: [{}] * most}}))


@pytest.mark.parametrize("sign", ["9", "é", "\U0001f600"])
async def test_a_refusal_that_quotes_a_long_request_still_says_why(ada: Person, sign: str) -> None:
    refused = await refusal(ada.get(kind=KIND_SUBMISSION, id="S" + sign * 20_000))
    assert (refused.code, refused.reason) == ("NOT_FOUND", "NO_SUCH_ITEM")
    assert refused.message.startswith("There is no submission S" + sign)


async def test_a_long_file_name_is_told_as_too_large_like_any_other(ada: Person) -> None:
    header = UploadHeader(name="x" * 20_000, size=101 << 20, sha256="0" * 64)
    refused = await refusal(ada.send([UploadRequest(header=header)]))
    assert (refused.code, refused.reason) == ("INVALID_ARGUMENT", "FILE_TOO_LARGE")
    assert "104,857,600 bytes" in refused.violations["file"]


async def test_many_wrong_fields_are_all_told_as_far_as_they_fit(ada: Person) -> None:
    files = [File(sha256="0" * 64, name="/" * 300, size=n) for n in range(10)]
    new = NewSubmission(assignment_id="A1", text="x" * 20_001, files=files)
    refused = await refusal(ada.post(submission=new))
    assert refused.code != grpc.StatusCode.RESOURCE_EXHAUSTED.name
    assert refused.reason


async def test_a_post_with_a_long_id_is_refused_before_the_rules_look_for_it(ada: Person) -> None:
    refused = await refusal(ada.post(reading={"material_id": "x" * 500_000}))
    assert refused.violations == {"material_id": "must be at most 500 characters, you sent 500,000"}
