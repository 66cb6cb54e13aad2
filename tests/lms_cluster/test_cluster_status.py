"""What `lmsctl cluster status` makes of the nodes' answers."""

import pytest

from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION, RULES_VERSION
from lms_cluster.lmsctl import cluster
from lms_cluster.lmsctl.backups import backup_source
from protos.lms_pb2 import (
    NODE_ROLE_FOLLOWER,
    NODE_ROLE_LEADER,
    REPLICATION_STATE_REPLICATE,
    REPLICATION_STATE_SNAPSHOT,
    TUTOR_WRITER_LOADING,
    GetClusterStatusResponse,
    Membership,
    PeerStatus,
    Text,
)
from protos.problems import NO_MAJORITY, NODE_DOWN, Views, in_english, problem, survey

ADDRESSES = {"n1": "a:1", "n2": "b:1", "n3": "c:1", "n4": "d:1"}
MEMBERS = Membership(voters=["n1", "n2", "n3"], learners=["n4"])


def status_table(addresses: dict[str, str], views: Views) -> list[str]:
    return cluster.status_table(addresses, views, survey(views, {}))


def view(node_id: str, **fields: object) -> GetClusterStatusResponse:
    known: dict[str, object] = {
        "term": 7,
        "first_index": 101,
        "last_index": 300,
        "commit_index": 300,
        "applied_index": 300,
        "synced": True,
        "rules_version": RULES_VERSION,
        "role": NODE_ROLE_FOLLOWER,
        "membership": MEMBERS,
        "disk_free": 5 << 30,
        "state_hash": "ab" * 32,
    }
    return GetClusterStatusResponse(node_id=node_id, **(known | fields))  # type: ignore[arg-type]


def leader(**fields: object) -> GetClusterStatusResponse:
    peers = [
        PeerStatus(node_id="n2", lag=0, state=REPLICATION_STATE_REPLICATE, synced=True),
        PeerStatus(node_id="n4", lag=250, state=REPLICATION_STATE_SNAPSHOT, is_learner=True),
    ]
    return view("n1", **({"role": NODE_ROLE_LEADER, "peers": peers, "elections": {"timeout": 2}} | fields))


def test_every_node_has_a_line_and_a_silent_one_says_so() -> None:
    views = {"n1": leader(), "n2": view("n2"), "n3": None, "n4": view("n4", synced=False, applied_index=50)}
    lines = status_table(ADDRESSES, views)
    rows = {line.split()[0]: line.split() for line in lines[1:5]}
    assert rows["n1"][2:] == ["leader", "7", "101..300", "300", "300", "-", "-", "5", "GiB", "ab" * 6]
    assert rows["n2"][6:9] == ["300", "0", "replicate"]
    assert rows["n3"][2:4] == ["no", "answer"]
    assert rows["n4"][2:4] == ["learner,", "new"]
    assert rows["n4"][-5:-3] == ["250", "snapshot"]
    assert "voters: n1 n2 n3; learners: n4" in lines
    assert "elections called since each node started: n1 2 by timeout" in lines
    assert [line for line in lines if line.startswith("!")] == ["! n3: does not answer"]


@pytest.mark.parametrize("own_view", [None, view("n2")])
def test_a_node_that_does_not_answer_has_no_lag(own_view: GetClusterStatusResponse | None) -> None:
    """Whether it does not answer lmsctl, or only the leader."""
    reported = [problem(NODE_DOWN, "n2", Text(english="does not answer the leader"))] if own_view else []
    views = {"n1": leader(problems=reported), "n2": own_view, "n3": view("n3"), "n4": view("n4")}
    row = status_table(ADDRESSES, views)[2].split()
    assert row[0] == "n2"
    assert "0" not in row


def test_a_client_that_does_not_reach_the_leader_believes_a_majority_of_followers() -> None:
    views = {"n1": None, "n2": view("n2", leader_id="n1"), "n3": view("n3", leader_id="n1")}
    assert in_english(survey(views, {}).problems) == ["n1: does not answer"]
    assert survey(views | {"n3": None}, {}).has(NO_MAJORITY)


def test_a_backup_comes_from_a_follower_unless_it_has_a_critical_problem() -> None:
    diverged = view("n2", applied_index=400, problems=[problem("diverged", "n2", Text())])
    assert backup_source({"n1": leader(), "n2": diverged, "n3": view("n3")}) == "n3"
    assert backup_source({"n1": leader(), "n2": diverged, "n3": None}) == "n1"


def test_a_node_that_was_removed_is_not_missed() -> None:
    assert not survey({"n1": leader(), "n9": None}, {}).problems


def test_silence_does_not_show_that_a_problem_has_ended() -> None:
    assert survey({"n1": leader(), "n2": view("n2")}, {}).rules_out("disk_low", "n2")
    assert not survey({"n1": leader(), "n2": None}, {}).rules_out("disk_low", "n2")
    assert not survey({"n1": view("n1"), "n2": view("n2")}, {}).rules_out("no_backup", "")


@pytest.mark.parametrize(
    ("percent", "state"), [(0, "downloaded (0 %)"), (40, "downloaded (40 %)"), (100, "loaded")]
)
def test_a_cached_gpt2_is_loaded_and_not_downloaded(percent: int, state: str) -> None:
    loading = {"tutor_writer": TUTOR_WRITER_LOADING, "tutor_writer_percent": percent}
    lines = status_table({"n1": "h:1"}, {"n1": leader(tutor_reachable=True, **loading)})
    assert f"the tutor answers with quotes alone: GPT-2 and RoBERTa are being {state}" in lines


def complaints(views: dict[str, GetClusterStatusResponse | None]) -> list[str]:
    return [line for line in status_table(ADDRESSES, views) if line.startswith("!")]


def test_what_does_not_fit_together_is_pointed_out() -> None:
    fine: dict[str, GetClusterStatusResponse | None] = {"n1": leader(), "n2": view("n2")}
    fine |= {"n3": view("n3"), "n4": view("n4")}
    assert complaints(fine) == []
    assert complaints(fine | {"n2": view("n2", state_hash="cd" * 32)}) == [
        "! n1 and n2 and n3 and n4 have different states at index 300"
    ]
    too_old = view("n2", state_hash="cd" * 32, rules_version=PREVIOUS_RULES_VERSION - 1)
    assert complaints(fine | {"n2": too_old}) == []
    others = Membership(voters=["n1", "n2", "n3", "n9"], addresses={"n9": "x:9"})
    assert complaints(fine | {"n1": leader(membership=others)}) == [
        "! n9 at x:9 is a member, but it is not in the configuration",
        "! n4 is in the configuration, but it is not a member of the cluster",
    ]
    assert complaints(fine | {"n1": view("n1")}) == [
        "! no node leads: a majority of the voters must run and reach each other"
    ]


def test_a_change_under_way_is_shown() -> None:
    joint = Membership(voters=["n1", "n2", "n4"], outgoing=["n1", "n2", "n3"])
    lines = status_table(ADDRESSES, {"n1": leader(membership=joint), "n2": None, "n3": None, "n4": None})
    assert "a change is under way, from the voters n1 n2 n3" in lines
