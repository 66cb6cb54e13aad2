"""Counts the SQL statements of the writes in `bench.frequent_writes`, from the request to the response.

Peewee takes longer to build one statement than a node takes to apply an announcement, so these writes use
only compiled ones. If one needs a further statement, compare the benchmark with the last release before you
change its number here.
"""

import sys
import traceback
from collections import Counter
from contextlib import contextmanager
from unittest.mock import patch

import grpc
import pytest

from bench.apply.history import Size
from bench.frequent_writes import Turn, prepared_course
from lms_cluster.api.writes import Writes
from protos.lms_pb2_grpc import LmsServiceStub
from storage.sqlite import Connection, execute_many
from storage.state.models.people import User
from tests.solo.classroom import SoloClassroom, seated

pytestmark = pytest.mark.slow

RUN_AND_BUILT = {
    "announcement": (27, 0),
    "hand-in": (73, 0),
    "quiz answer": (40, 0),
    "last quiz answer": (75, 0),
    "grade": (57, 0),
}


@contextmanager
def statements_below(function):
    """Leaves out what the node's background tasks do meanwhile."""
    counts = Counter()

    def counted(name, original):
        def call(*arguments, **options):
            callers = {frame.f_code for frame, _ in traceback.walk_stack(sys._getframe())}
            # A session is checked again after some seconds, so that number depends on the time.
            counts[name] += function.__code__ in callers and Writes._require_session.__code__ not in callers
            return original(*arguments, **options)

        return call

    with (
        patch.object(Connection, "execute_sql", counted("run", Connection.execute_sql)),
        patch("storage.state.sets.execute_many", counted("run", execute_many)),
        patch.object(Connection, "get_sql_context", counted("built", Connection.get_sql_context)),
    ):
        yield counts


async def test_frequent_writes_run_a_known_number_of_statements_and_build_none(tmp_path):
    size, found = Size(10), {}

    @contextmanager
    def measured(kind, _count):
        with statements_below(Writes.post) as counts:
            yield
        found[kind] = counts["run"], counts["built"]

    async with (
        SoloClassroom(state=prepared_course(tmp_path, size).read_bytes()) as classroom,
        grpc.aio.insecure_channel(classroom.address) as channel,
    ):
        classroom.run_scheduled()
        # This student has late work with a grade, which each of their hand-ins recalculates.
        turn = Turn(LmsServiceStub(channel), size.usernames[5:6], 1, measured)
        await turn.run()  # compiles the statements
        await turn.run()
    assert found == RUN_AND_BUILT


async def test_only_a_lookup_by_the_primary_key_needs_no_new_statement():
    def look_up():
        assert User.get_by_id("ada").username == "ada"
        assert User.get_or_none(User.username == "nobody") is None
        assert User.get_or_none(User.username == "ada", User.disabled) is None
        assert User.get_or_none(User.username == "ada", disabled=True) is None
        assert User.get_or_none(User.display_name == "ada") is None
        assert User.get(User.username != "ada").username != "ada"

    async with seated() as classroom:
        with classroom.reading():
            look_up()
            with statements_below(look_up) as counts:
                look_up()
    # Peewee builds a statement again for the message that it has found nothing.
    assert counts == {"run": 6, "built": 4 + 3}
