"""The live view of a running cluster."""

import json
from collections.abc import Callable

import pytest

from lms_cluster.watch.collector import Access, Collector
from lms_cluster.watch.recording import Event, Recording
from protos.lms_pb2 import NewAnnouncement
from tests.lms_cluster.cluster import Person, RunningCluster
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def test_a_stopped_leader_its_successor_and_the_entries_of_all_nodes_are_seen(
    cluster: RunningCluster, grace: Person
) -> None:
    recording = Recording("Course", [])
    collector = Collector(lambda: Access(cluster.config.addresses, cluster.secret, None), recording)
    collector.start()

    async def until(condition: Callable[[dict[str, Event]], bool]) -> dict[str, Event]:
        async def met() -> dict[str, Event] | None:
            states = {state["name"]: state for state in recording.states().values()}
            return states if len(states) == 3 and condition(states) else None

        return await eventually(met) or {}

    leader = await cluster.leader()
    states = await until(lambda states: states[leader]["role"] == "leader")
    number = states[leader]["node"]
    await until(lambda states: all(state["leader"] == number for state in states.values()))
    # A node that has not applied her sign-in yet would call the author "somebody".
    signed_in = states[leader]["last"]
    await until(lambda states: min(state["applied"] for state in states.values()) >= signed_in)
    last = (await grace.post(announcement=NewAnnouncement(text="No class on Friday."))).index
    await until(lambda states: min(state["applied"] for state in states.values()) >= last)
    await cluster.stop_node(leader)
    await until(lambda states: states[leader]["role"] == "stopped")
    await until(lambda states: "leader" in [state["role"] for state in states.values()])
    await cluster.start_node(leader)
    await until(lambda states: states[leader]["role"] == "follower")
    collector.close()
    events = [json.loads(line) for line in recording.between(0, 1e10)]
    entries = [(event["node"], event["index"]) for event in events if event["kind"] == "entry"]
    assert len(entries) == len(set(entries)), "an entry was published twice"
    labels = [event["label"] for event in events if event["kind"] == "entry"]
    assert [label for label in labels if "announcement" in label] == ["grace makes an announcement"] * 3
    types = {event.get("type") for event in events}
    assert {"vote_request", "vote", "append", "append_reply", "heartbeat"} <= types
    first_leader = [event for event in events if event.get("node") == number]
    written = next(event["at"] for event in first_leader if event.get("index") == last)
    committed = next(event["at"] for event in first_leader if event.get("commit", 0) >= last)
    assert written < committed, "nobody can see how the entry is replicated"
