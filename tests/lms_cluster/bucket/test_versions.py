"""In a bucket with versioning, a deletion only hides an object. An erasure also deletes its versions."""

import json
from pathlib import Path

import pytest
from botocore.client import BaseClient
from botocore.exceptions import ClientError

from lms_cluster.bucket import client, upkeep
from lms_cluster.bucket.client import BucketClient
from lms_cluster.lmsctl.errors import CommandFailed
from storage.state.bucket_chunks import IN_USE
from tests.lms_cluster.bucket.course import Course, digests
from tests.lms_cluster.cluster import NODES
from tests.waiting import eventually_in_thread

pytestmark = pytest.mark.slow


def set_versioning(bucket: BucketClient, status: str) -> None:
    if status:
        bucket._s3.put_bucket_versioning(Bucket=bucket.name, VersioningConfiguration={"Status": status})


def deny(bucket: BucketClient, action: str) -> None:
    resources = [f"arn:aws:s3:::{bucket.name}", f"arn:aws:s3:::{bucket.name}/*"]
    rule = {"Effect": "Deny", "Principal": "*", "Action": [action], "Resource": resources}
    policy = json.dumps({"Version": "2012-10-17", "Statement": [rule]})
    bucket._s3.put_bucket_policy(Bucket=bucket.name, Policy=policy)


def all_names(bucket: BucketClient) -> set[str]:
    listing = bucket._s3.list_object_versions(Bucket=bucket.name, Prefix="homeroom/")
    return {each["Key"] for kind in ("Versions", "DeleteMarkers") for each in listing.get(kind, ())}


def all_chunks(bucket: BucketClient) -> list[str]:
    return sorted({Path(name).stem for name in all_names(bucket) if "." in name})


@pytest.mark.parametrize(
    ("first", "later"),
    [pytest.param("Enabled", "", marks=pytest.mark.long), ("", "Enabled"), ("Enabled", "Suspended")],
)
async def test_no_version_outlasts_an_erasure_or_a_move_to_the_nodes(
    course: Course, bucket: BucketClient, first: str, later: str
) -> None:
    set_versioning(bucket, first)
    await course.move("bucket")
    await course.hand_in("ada")
    kept = await course.hand_in("linus")
    set_versioning(bucket, later)
    await course.hand_in("ada", await course.hand_in("ada"))
    await course.erase("ada")
    await eventually_in_thread(lambda: all_chunks(bucket) == digests(kept))
    await course.check_downloads()
    await course.move("nodes")
    assert all_names(bucket) == set()


@pytest.mark.usefixtures("frequent_sweeps")
async def test_objects_that_an_earlier_release_only_hid_are_deleted_unless_they_are_needed(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(client, "PAGE_OBJECTS", 2)
    set_versioning(bucket, "Enabled")
    await course.move("bucket")
    await course.hand_in("ada", b"hidden by mistake")
    await eventually_in_thread(lambda: len(course.objects(bucket)) == 1)
    use = course.use()
    kept = {*course.objects(bucket), f"homeroom/another-course/{bytes(32).hex()}.1"}
    unneeded = {use.name_of(bytes(32), 1), f"{use.prefix}{IN_USE}0"}
    for node_id in NODES:
        await course.stop_node(node_id)
    for name in kept | unneeded:
        for _version in range(3):
            bucket.put(name, b"hidden by mistake")
        bucket._s3.delete_object(Bucket=bucket.name, Key=name)
    for node_id in NODES:
        await course.start_node(node_id)
    await eventually_in_thread(lambda: all_names(bucket).isdisjoint(unneeded))
    await course.alerts("objects_lost")
    next_round = course.use().round + 1
    await eventually_in_thread(lambda: course.use().round > next_round)
    assert kept <= all_names(bucket)


@pytest.mark.parametrize("action", ["s3:ListBucketVersions", "s3:DeleteObjectVersion"])
async def test_a_key_needs_more_permissions_only_with_versioning_and_the_course_is_warned(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch, action: str
) -> None:
    version_page = BucketClient.version_page

    def page_if_allowed(own: BucketClient, prefix: str, place: dict[str, str]) -> object:
        version_page(own, "", {})  # SeaweedFS checks this permission only for a listing without a prefix
        return version_page(own, prefix, place)

    if action == "s3:ListBucketVersions":
        monkeypatch.setattr(BucketClient, "version_page", page_if_allowed)
    monkeypatch.setattr(upkeep, "REFUSED_SWEEP_SECONDS", 1.0)
    deny(bucket, action)
    await course.move("bucket")
    await course.hand_in("linus")
    await course.erase("linus")
    await eventually_in_thread(lambda: not course.in_bucket(bucket))
    await course.alerts("versions_kept", expected=False)

    set_versioning(bucket, "Enabled")
    await course.hand_in("ada")
    await course.alerts("versions_kept")
    await course.check_downloads()
    await course.erase("ada")
    await eventually_in_thread(lambda: not course.in_bucket(bucket))
    assert "cannot delete old versions" in await course.lmsctl("check", status=1)

    bucket._s3.delete_bucket_policy(Bucket=bucket.name)
    await course.alerts("versions_kept", expected=False)
    assert all_chunks(bucket) == []


async def test_a_course_can_leave_but_not_enter_a_bucket_that_keeps_versions(
    course: Course, bucket: BucketClient
) -> None:
    set_versioning(bucket, "Enabled")
    await course.move("bucket")
    await course.hand_in("ada")
    deny(bucket, "s3:DeleteObjectVersion")
    prefix = course.use().prefix
    assert f"Delete all versions below {prefix}" in await course.lmsctl("move-files", "--to", "nodes")
    with pytest.raises(CommandFailed, match=r"old versions.*AccessDenied.*nothing was changed"):
        await course.move("bucket")


@pytest.mark.parametrize("status", [404, pytest.param(501, marks=pytest.mark.long)])
async def test_an_erasure_works_on_a_server_that_cannot_list_versions(
    course: Course, bucket: BucketClient, monkeypatch: pytest.MonkeyPatch, status: int
) -> None:
    call = BaseClient._make_api_call

    def call_if_known(s3: BaseClient, operation: str, arguments: dict[str, object]) -> object:
        if operation == "ListObjectVersions":
            raise ClientError({"ResponseMetadata": {"HTTPStatusCode": status}}, operation)
        return call(s3, operation, arguments)

    await course.move("bucket")
    await course.hand_in("ada")
    monkeypatch.setattr(BaseClient, "_make_api_call", call_if_known)
    await course.erase("ada")
    await eventually_in_thread(lambda: not course.in_bucket(bucket))
    await course.alerts("versions_kept", expected=False)
