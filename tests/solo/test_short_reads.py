"""Reads that many messages need do not wait for the threads of long reads."""

import pytest

from bot.client import Assignment, Tutoring
from lms_cluster.node.replication import Reader
from tests.solo.classroom import seated, time_of_day
from tests.world import sign_in


async def test_the_settings_of_the_tutor_are_read_without_a_thread(monkeypatch: pytest.MonkeyPatch) -> None:
    async with seated(time_of_day) as classroom:
        ada = classroom.client.as_user(await sign_in(classroom.client, "ada"))
        in_threads = []

        async def read(reader: Reader, view):
            in_threads.append(view)
            return reader.read_now(view)

        monkeypatch.setattr(Reader, "read", read)
        await ada.get_only(Tutoring)
        assert not in_threads
        await ada.get_all(Assignment)
        assert in_threads
