"""No question passes without being compared with its author's password."""

import asyncio
from contextlib import closing

import pytest

from lms_cluster.api.auth import HASHES_WAITING_MAX, Passwords
from lms_cluster.api.limits import Deadline
from lms_cluster.api.own_passwords import GUESSES_PER_HOUR_MAX, WAITING_MAX, OwnPasswords
from lms_cluster.classroom.people.accounts import Credentials
from lms_cluster.errors import LmsError
from tests.solo.classroom import QUICK

PASSWORD = "purple walrus"
ADA = Credentials(QUICK.hash(PASSWORD), False, frozenset())


@pytest.fixture
def passwords():
    with closing(Passwords(QUICK)) as opened:
        yield opened


async def outcome(check, text, username="ada", user=ADA, seconds=600):
    try:
        await check.refuse(username, user, text, Deadline.after(seconds))
    except LmsError as error:
        return error.reason
    return "passes"


async def test_a_flood_of_guesses_is_refused_whether_they_are_right_or_wrong(passwords):
    check = OwnPasswords(passwords)
    for number in range(GUESSES_PER_HOUR_MAX - 2):
        assert await outcome(check, f"a guess {number}") == "passes"
    assert await outcome(check, PASSWORD.capitalize()) == "TEXT_IS_PASSWORD"
    assert await outcome(check, PASSWORD) == await outcome(check, "one more guess") == "TOO_MANY_TEXTS"
    assert await outcome(check, "a guess 0") == "passes"  # a retry
    assert await outcome(check, "what is a quorum", "bob") == "passes"


async def test_a_text_with_a_capital_counts_as_two_guesses(passwords):
    check = OwnPasswords(passwords)
    for number in range(GUESSES_PER_HOUR_MAX // 2):
        assert await outcome(check, f"A guess {number}") == "passes"
    assert await outcome(check, PASSWORD) == "TOO_MANY_TEXTS"


async def test_a_crowd_of_sign_ins_refuses_no_question(passwords):
    crowd = [passwords.verify(ADA, PASSWORD) for _ in range(HASHES_WAITING_MAX)]
    results = await asyncio.gather(*crowd, outcome(OwnPasswords(passwords), "what is a quorum"))
    assert results == [True] * HASHES_WAITING_MAX + ["passes"]


async def test_no_password_passes_in_a_crowd_and_a_sign_in_still_works(passwords):
    check = OwnPasswords(passwords)
    crowd = [outcome(check, PASSWORD, f"student{number}") for number in range(WAITING_MAX + 5)]
    results = await asyncio.gather(*crowd, passwords.verify(ADA, PASSWORD))
    assert results == ["TEXT_IS_PASSWORD"] * WAITING_MAX + ["NODE_BUSY"] * 5 + [True]


async def test_a_text_whose_deadline_ends_in_the_queue_is_refused_and_compared_at_its_retry(passwords):
    check = OwnPasswords(passwords)
    ahead = [outcome(check, PASSWORD) for _ in range(20)]
    *_, last = await asyncio.gather(*ahead, outcome(check, PASSWORD, seconds=0))
    assert (last, await outcome(check, PASSWORD)) == ("QUESTIONS_WAITING", "TEXT_IS_PASSWORD")


async def test_a_text_that_has_passed_is_refused_once_it_is_the_password(passwords):
    check = OwnPasswords(passwords)
    before = Credentials(QUICK.hash("another password"), False, frozenset())
    assert await outcome(check, PASSWORD, user=before) == "passes"
    assert await outcome(check, PASSWORD) == "TEXT_IS_PASSWORD"


async def test_a_password_stays_secret_while_passwords_are_off():
    with closing(Passwords(QUICK, administrators_only=True)) as passwords:
        assert await outcome(OwnPasswords(passwords), PASSWORD) == "TEXT_IS_PASSWORD"
