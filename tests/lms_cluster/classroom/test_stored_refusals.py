"""A refusal is stored for retries on every node, so it must be short."""

from typing import Any

import pytest

from lms_cluster.api.errors import status_of
from lms_cluster.classroom.operations import POSTS
from tests.lms_cluster.course import Course

LONG_ID = {POSTS["reading"].name: {"material_id": "é" * 50_000}}
MANY_FAULTS = {POSTS["assignment"].name: {"quiz": {"questions": [{}] * 50}}}


@pytest.mark.parametrize(("author", "data"), [("ann", LONG_ID), ("grace", MANY_FAULTS)])
def test_a_retry_gets_the_same_message_from_a_short_copy(course: Course, author: str, data: Any) -> None:
    first, repeated = (course.refused(author, "request-long", **data) for _ in range(2))
    assert repeated.stored().ByteSize() < 4_000 < first.stored().ByteSize()
    assert status_of(repeated).message == status_of(first).message


def test_earlier_rules_store_the_whole_refusal(course: Course) -> None:
    first, repeated = (course.refused("ann", "request-long", version=9, **LONG_ID) for _ in range(2))
    assert repeated.stored() == first.stored()
    assert len(repeated.message) > 50_000
