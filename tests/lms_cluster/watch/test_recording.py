"""What the live view records, prints, and finds in the nodes' own records."""

import argparse
import json
import time
from dataclasses import replace
from datetime import UTC, datetime
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest

from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.node import incidents as incidents_module
from lms_cluster.node.incidents import FILE_BYTES_MAX, FILES, IncidentLog, StatusRecorder, read_incidents
from lms_cluster.watch import recording as module
from lms_cluster.watch.collector import Access
from lms_cluster.watch.command import past_time
from lms_cluster.watch.incident import Records
from lms_cluster.watch.recording import Event, Recording
from lms_cluster.watch.text import TextView
from raft import Membership, Role, Status


def state(node: int, role: str, **more: object) -> Event:
    facts = {"term": 4, "leader": None, "pre_vote": False, "commit": 7, "applied": 7, "last": 7}
    return {**facts, "node": node, "name": f"n{node}", "role": role, **more}


def test_a_follower_that_falls_behind_gets_the_whole_state_again(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "WAITING_EVENTS_MAX", 3)
    recording = Recording("Course", [])
    with recording.followed() as follower:
        for index in range(1, 6):
            recording.publish("entry", node=1, index=index, term=1, label="somebody signs in")
        recording.publish("truncate", node=1, **{"from": 5})
        recording.publish("link", **{"from": 2, "to": 1}, cut=True)
        baseline = json.loads(follower.next(1.0) or "")
        assert baseline["kind"] == "baseline"
        assert [entry["index"] for entry in baseline["logs"]["1"]] == [1, 2, 3, 4]
        assert baseline["links"] == [[1, 2]]
        assert follower.next(0.0) is None
        recording.publish("state", **state(1, "leader"))
        assert json.loads(follower.next(1.0) or "")["role"] == "leader"


def test_a_replay_begins_with_the_state_at_that_time(monkeypatch: pytest.MonkeyPatch) -> None:
    now = 1000.0
    recording = Recording("Course", [], clock=lambda: now)
    for second in range(40):
        now = 1000.0 + second
        recording.publish("state", **state(1, "leader", commit=second))
    replay = [json.loads(line) for line in recording.between(1025.0, 1027.0)]
    assert (replay[0]["kind"], replay[0]["at"], replay[-1]["at"]) == ("baseline", 1020.0, 1027.0)
    assert replay[0]["nodes"][0]["commit"] == 19
    monkeypatch.setattr(module, "RECORDED_CHARACTERS_MAX", 2_000)
    recording.publish("state", **state(1, "leader"))
    assert sum(map(len, recording.between(0.0, 9999.0))) <= 2_000


def test_the_text_has_one_line_for_each_change() -> None:
    recording = Recording("Course", [], clock=lambda: 0.0)
    view = TextView({1: "n1", 2: "n2"})
    with recording.followed() as follower:
        recording.publish("state", **state(1, "leader"))
        recording.publish("rate", writes=0.0, p50=None, p95=None)
        recording.publish("state", **state(1, "stopped"))
        recording.publish("state", **state(2, "candidate", term=5, last=8))
        recording.publish("message", **{"from": 1, "to": 2}, type="vote", term=5, granted=True)
        recording.publish("state", **state(2, "leader", term=5))
        recording.publish("entry", node=2, index=8, term=5, label="amara hands in A99")
        for node in (1, 2):
            recording.publish("refused", node=node, index=8)
        recording.publish("state", **state(2, "leader", term=5, commit=8))
        recording.publish("rate", writes=1.0, p50=0.01, p95=0.02)
        recording.publish("state", **state(2, "leader", term=5, commit=99))
        recording.publish("rate", writes=91.0, p50=0.01, p95=0.02)
        lines = []
        while (event := follower.next(0.0)) is not None:
            lines += [line.partition("  ")[2] for line in view.lines(event)]
    assert lines == [
        "n1 leads in term 4",
        "n1 is stopped",
        "n2 asks for votes in term 5",
        "n1 votes for n2 in term 5",
        "n2 leads in term 5",
        "entry 8 is committed: refused: amara hands in A99",
        "91 entries are committed, up to 99; half of the writes took at most 10 ms, 95 % 20 ms",
    ]


def test_the_records_of_nodes_that_do_not_answer_are_read_from_their_folders(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    each_millisecond = count(time.time_ns() - 10**9, 10**6)
    monkeypatch.setattr("lms_cluster.node.incidents.time", SimpleNamespace(time_ns=each_millisecond.__next__))
    ports = free_ports(3)
    addresses = {f"n{number}": f"127.0.0.1:{port}" for number, port in enumerate(ports, start=1)}
    folders = {"n1": tmp_path / "n1", "n2": tmp_path / "n2"}
    for name, folder in folders.items():
        folder.mkdir()
        incidents = IncidentLog(folder)
        incidents.add("started")
        if name == "n2":
            incidents.add("leader_lost", 4, "n1")
            incidents.add("alarm", 4, detail="the disk is almost full")
            incidents.add("leader", 5)
        incidents.close()
    with (folders["n1"] / FILES[-1]).open("a") as file:
        file.write('\n{"time_ms": "17')  # killed while it wrote
    restarted = IncidentLog(folders["n1"])
    restarted.add("started")
    restarted.close()
    found = Records(Access(addresses, (), None), folders).around(time.time())
    summary = " ".join(found["summary"])
    assert "n2 no longer heard the leader n1. n2 was elected in term 5, 0.0 s later." in summary
    assert summary.index("no longer heard") < summary.index("the disk is almost full"), "not in order"
    assert "n1 started after a crash or a kill." in summary
    assert "The record of n3 is missing" in summary
    assert {event["node"] for event in found["events"]} == {1, 2}
    earlier = Records(Access(addresses, (), None), folders).around(1000.0)
    assert earlier["summary"][0] == "The nodes have recorded nothing up to then."


def test_the_record_keeps_the_newest_events_and_stays_small(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(incidents_module, "CLOSE_SECONDS", 60.0)
    incidents = IncidentLog(tmp_path)
    for term in range(1, 901):
        incidents.add("alarm", term, detail="x" * 1_000)
    incidents.close()
    assert sum((tmp_path / name).stat().st_size for name in FILES) < 2 * FILE_BYTES_MAX + 1_000
    assert read_incidents(tmp_path)[-1].term == 900


def test_a_corrupted_record_and_any_detail_leave_the_others_readable(tmp_path: Path) -> None:
    (tmp_path / FILES[-1]).write_bytes(b'{"kind": "leader"}\n7\nnull\n\xff\n' + b"[" * 100_000)
    incidents = IncidentLog(tmp_path)
    incidents.add("started")
    incidents.add("failed", detail="/classroom-\udcff/n1: the disk is full")
    incidents.close()
    found = [(incident.kind, incident.detail) for incident in read_incidents(tmp_path)]
    assert found == [
        ("leader", ""),
        ("started", "after a crash or a kill"),
        ("failed", "/classroom-?/n1: the disk is full"),
    ]


def test_a_leader_that_hands_over_is_not_recorded_as_lost(tmp_path: Path) -> None:
    members = Membership(("n1", "n2", "n3"))
    follower = Status("n2", Role.FOLLOWER, 4, "n1", 1, 9, 9, 9, True, members, None, 0, 0, ())
    asked = replace(follower, role=Role.CANDIDATE, term=5, leader_id=None, campaigns_by_transfer=1)
    timed_out = replace(follower, role=Role.CANDIDATE, leader_id=None)
    incidents = IncidentLog(tmp_path)
    for status in (asked, timed_out):
        recorder = StatusRecorder(incidents)
        recorder.update(follower)
        recorder.update(status)
    incidents.close()
    found = [(incident.kind, incident.detail) for incident in read_incidents(tmp_path)]
    assert found == [("candidate", "because the leader asked for it"), ("leader_lost", "")]


def test_a_time_without_a_date_is_the_last_one() -> None:
    now = time.time()
    for text in ("00:00", "23:59:59"):
        assert now - 86_400 - 3_600 <= past_time(text) <= now
    assert past_time("2026-12-24 10:42:07") - past_time("2026-12-24 10:42") == 7.0
    with pytest.raises(argparse.ArgumentTypeError, match="such as 10:42"):
        past_time("3pm")


@pytest.mark.parametrize(("month", "utc_hour"), [(1, 11), (7, 10)])
def test_a_time_has_the_offset_of_its_own_day(month: int, utc_hour: int) -> None:
    try:
        with pytest.MonkeyPatch.context() as patched:
            patched.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
            time.tzset()
            seconds = past_time(f"2026-{month}-15 12:00")
    finally:
        time.tzset()
    assert seconds == datetime(2026, month, 15, utc_hour, tzinfo=UTC).timestamp()
