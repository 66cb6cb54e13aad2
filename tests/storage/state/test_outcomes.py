"""Outcomes are remembered for a stretch of the log, counted in entries."""

import pytest

from storage.state.idempotency import (
    OUTCOME_LIFETIME,
    PastOutcome,
    delete_expired_outcomes,
    find_outcome,
    last_expired_ms,
    store_outcome,
)
from storage.state.models.course import Audit
from storage.state.models.log import StoredOutcome

pytestmark = pytest.mark.usefixtures("database")


def test_an_outcome_is_found_by_person_and_request() -> None:
    store_outcome("ann", "request-1", b"asked", 7, b"outcome")
    assert find_outcome("ann", "request-1", 8) == PastOutcome(b"asked", b"outcome", 7)
    assert find_outcome("bob", "request-1", 8) is None
    assert find_outcome("ann", "request-2", 8) is None


def test_an_outcome_is_forgotten_at_the_same_entry_however_batches_were_cut() -> None:
    """Eviction runs at the end of a batch; what an entry inside the batch sees must not wait for it."""
    store_outcome("ann", "request-1", b"asked", 7, b"outcome")
    assert find_outcome("ann", "request-1", 7 + OUTCOME_LIFETIME - 1) is not None
    assert find_outcome("ann", "request-1", 7 + OUTCOME_LIFETIME) is None
    store_outcome("ann", "request-1", b"anew", 7 + OUTCOME_LIFETIME, b"another")
    assert find_outcome("ann", "request-1", 8 + OUTCOME_LIFETIME) == PastOutcome(
        b"anew", b"another", 7 + OUTCOME_LIFETIME
    )


def test_the_time_up_to_which_requests_are_forgotten() -> None:
    for index in (3, 5, 8):
        Audit.create(
            log_index=index, term=1, username="", command="", object="", detail="", time_ms=index * 10
        )
    expired = [last_expired_ms(index + OUTCOME_LIFETIME) for index in (0, 2, 3, 4, 5, 7, 8, 9)]
    assert expired == [0, 0, 30, 30, 50, 50, 80, 80]


def test_what_no_entry_can_see_any_more_is_evicted() -> None:
    for index in (1, 2, 3):
        store_outcome("ann", f"request-{index}", b"asked", index, b"outcome")
    delete_expired_outcomes(2 + OUTCOME_LIFETIME)
    assert [row.log_index for row in StoredOutcome.select()] == [3]
