"""What an administrator may ask of the cluster itself with nothing but a session."""

import hashlib
import os
import re
import stat
from contextlib import closing
from functools import partial
from pathlib import Path

import grpc
import pytest

from lms_cluster.api.backups import KEPT_FOLDER, KEPT_MAX
from lms_cluster.api.link_cuts import CUTS_ALLOWED_FILE
from lms_cluster.classroom.state_machine import apply_command
from lms_cluster.node.health import RESUME_BYTES
from protos.lms_pb2 import (
    KIND_AUDIT,
    NODE_ROLE_LEADER,
    RAFT_MESSAGE_TYPE_HEARTBEAT,
    RECIPIENT_INSTRUCTOR,
    BackupRequest,
    ChangeMembershipRequest,
    CutLinksRequest,
    GetClusterStatusRequest,
    ListIncidentsRequest,
    LogoutRequest,
    NewAnnouncement,
    NewAssignmentWithdrawal,
    NewQuery,
    NewWording,
    SaveBackupRequest,
    SaveBackupResponse,
    TransferLeadershipRequest,
    WatchRaftRequest,
)
from storage.state.classroom import Classroom
from tests.lms_cluster.cluster import NODES, SECONDS, Person, RunningCluster, refusal, transferred
from tests.waiting import eventually

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def save(person: Person, node_id: str) -> SaveBackupResponse:
    admin = person.cluster.admin(node_id)
    return await admin.SaveBackup(SaveBackupRequest(), timeout=SECONDS, metadata=person.metadata)


async def test_a_follower_has_the_last_write_in_its_backup(
    cluster: RunningCluster, people: dict[str, Person]
) -> None:
    leader = await eventually(cluster.leader)
    for follower in await cluster.followers():
        posted = await people["grace"].post(leader, announcement=NewAnnouncement(text="The last one."))
        parts = cluster.admin(follower).Backup(BackupRequest(), timeout=SECONDS, metadata=cluster.secret)
        first, *_ = [part async for part in parts]
        assert first.header.index >= posted.index


async def test_a_follower_knows_a_session_that_was_just_opened(
    cluster: RunningCluster, people: dict[str, Person]
) -> None:
    leader = await eventually(cluster.leader)
    for follower in await cluster.followers():
        root = await cluster.login("root", leader)
        call = cluster.admin(follower).ListIncidents(
            ListIncidentsRequest(), timeout=SECONDS, metadata=root.metadata
        )
        assert await call.code() is grpc.StatusCode.OK


def looked_at(path: Path) -> tuple[int, bytes]:
    """The file's mode and its content."""
    return stat.S_IMODE(path.stat().st_mode), path.read_bytes()


async def newest_acts(root: Person, count: int) -> list[tuple[str, str, str]]:
    items = (await root.get(kind=KIND_AUDIT, page_size=count)).items
    return [(item.audit.username, item.audit.deed, item.audit.object) for item in items]


async def test_an_administrator_hands_leadership_over_and_it_is_recorded(
    cluster: RunningCluster, root: Person
) -> None:
    async def transfer(node_id: str) -> str:
        admin = cluster.admin(await eventually(cluster.leader))
        request = TransferLeadershipRequest(node_id=node_id)
        return (await admin.TransferLeadership(request, timeout=SECONDS, metadata=root.metadata)).leader_id

    for node_id in NODES:
        assert await transferred(partial(transfer, node_id)) == node_id
        assert await newest_acts(root, 1) == [("root", "transfer leadership", node_id)]


async def test_a_follower_and_an_unknown_node_leave_no_record(cluster: RunningCluster, root: Person) -> None:
    before = await newest_acts(root, 1)
    follower = (await cluster.followers())[0]
    leader = await eventually(cluster.leader)
    for node_id, target, reason in ((follower, "n1", "NOT_LEADER"), (leader, "n9", "INVALID_FIELD")):
        request = TransferLeadershipRequest(node_id=target)
        refused = await refusal(cluster.admin(node_id).TransferLeadership(request, metadata=root.metadata))
        assert refused.reason == reason
    assert await newest_acts(root, 1) == before


async def test_a_backup_stays_on_the_nodes_disk_private_and_whole(
    cluster: RunningCluster, root: Person, tmp_path: Path
) -> None:
    saved = await save(root, "n2")
    mode, content = looked_at(Path(saved.path))
    assert saved.node_id == "n2"
    assert saved.path.startswith(f"{cluster.config.node('n2').data.resolve() / KEPT_FOLDER}/")
    assert mode == 0o600
    assert (saved.size, saved.sha256) == (len(content), hashlib.sha256(content).digest())
    copy = tmp_path / "copy.db"
    copy.write_bytes(content)
    with closing(Classroom(copy, apply_command)) as classroom:
        assert classroom.applied().index == saved.index
    assert await newest_acts(root, 1) == [("root", "make backups", "n2")]


async def test_a_node_keeps_the_newest_backups_only(cluster: RunningCluster, root: Person) -> None:
    saved = [await save(root, "n3") for _ in range(KEPT_MAX + 2)]
    folder = cluster.config.node("n3").data / KEPT_FOLDER
    kept = sorted(path.resolve() for path in folder.iterdir())
    assert kept == [Path(each.path) for each in saved[-KEPT_MAX:]]


async def test_a_backup_does_not_take_the_room_that_the_node_needs(
    cluster: RunningCluster, root: Person
) -> None:
    await cluster.stop_node("n1")
    await cluster.start_node("n1", measure_disk=lambda folder: RESUME_BYTES)
    await eventually(cluster.leader)
    refused = await refusal(save(root, "n1"))
    assert (refused.code, refused.reason) == ("FAILED_PRECONDITION", "NO_ROOM")
    assert not (cluster.config.node("n1").data / KEPT_FOLDER).exists()
    assert ("root", "make backups", "n1") not in await newest_acts(root, 50)
    assert (await save(root, "n2")).node_id == "n2"


async def test_others_may_not(cluster: RunningCluster, people: dict[str, Person]) -> None:
    leader = await eventually(cluster.leader)
    admin = cluster.admin(leader)
    for username in ("grace", "ada"):
        metadata = people[username].metadata
        for call in (
            admin.TransferLeadership(TransferLeadershipRequest(), metadata=metadata),
            admin.SaveBackup(SaveBackupRequest(), metadata=metadata),
        ):
            assert (await refusal(call)).reason == "WRONG_ROLE"
    for call in (
        admin.TransferLeadership(TransferLeadershipRequest()),
        admin.SaveBackup(SaveBackupRequest()),
        admin.SaveBackup(SaveBackupRequest(), metadata=cluster.secret),
    ):
        assert (await refusal(call)).reason == "NO_SECRET"


async def test_a_session_neither_changes_the_members_nor_takes_the_state_away(
    cluster: RunningCluster, root: Person
) -> None:
    admin = cluster.admin("n1")
    remove = ChangeMembershipRequest(remove=["n2"])
    assert (await refusal(admin.ChangeMembership(remove, metadata=root.metadata))).reason == "NO_SECRET"
    backup = admin.Backup(BackupRequest(), metadata=root.metadata)
    assert (await refusal(anext(aiter(backup)))).reason == "NO_SECRET"


async def test_an_administrator_sees_roles_messages_and_entries_but_not_who_asks(
    cluster: RunningCluster, root: Person, ada: Person, grace: Person
) -> None:
    leader = await cluster.leader()
    watching = cluster.admin(leader).WatchRaft(WatchRaftRequest(), timeout=SECONDS, metadata=root.metadata)
    labels: list[str] = []
    types: set[int] = set()
    asked = await ada.post(leader, query=NewQuery(text="Is it only me?", recipient=RECIPIENT_INSTRUCTOR))
    await refusal(ada.post(leader, wording=NewWording(query_id=asked.item.id, text="Is it only me or you?")))
    await refusal(grace.post(leader, assignment_withdrawal=NewAssignmentWithdrawal(assignment_id="only me")))
    last = await grace.post(leader, announcement=NewAnnouncement(text="No class on Friday."))
    refused: set[str] = set()
    by_index: dict[int, str] = {}
    async for response in watching:
        assert response.states[-1].role == NODE_ROLE_LEADER
        assert response.states[-1].last_index >= response.states[-1].applied_index
        labels += [entry.label for entry in response.entries]
        by_index |= {entry.index: entry.label for entry in response.entries}
        refused |= {by_index[index] for index in response.refused}
        types |= {message.type for message in response.messages}
        if by_index.get(last.index) == "grace makes an announcement" and RAFT_MESSAGE_TYPE_HEARTBEAT in types:
            break
    watching.cancel()
    assert {"somebody asks a question", "somebody rewords a question"} < set(labels)
    assert refused == {"somebody rewords a question", "grace withdraws an unknown assignment"}
    assert not [label for label in labels if "ada" in label or "only me" in label or "Friday" in label]


async def test_students_and_strangers_cannot_watch_a_node(cluster: RunningCluster, ada: Person) -> None:
    refused = await refusal(cluster.admin("n1").WatchRaft(WatchRaftRequest(), metadata=ada.metadata).read())
    assert refused.reason == "WRONG_ROLE"
    refused = await refusal(cluster.admin("n1").ListIncidents(ListIncidentsRequest(), metadata=ada.metadata))
    assert refused.reason == "WRONG_ROLE"
    refused = await refusal(cluster.admin("n1").WatchRaft(WatchRaftRequest()).read())
    assert refused.reason == "NO_SECRET"


async def test_nobody_watches_a_node_after_signing_out(cluster: RunningCluster, root: Person) -> None:
    again = await cluster.login("root")
    call = cluster.admin("n1").WatchRaft(WatchRaftRequest(), timeout=SECONDS, metadata=again.metadata)
    responses = aiter(call)
    await anext(responses)
    await cluster.lms("n1").Logout(LogoutRequest(), metadata=again.metadata)

    async def watch() -> None:
        async for _ in responses:
            pass

    assert (await refusal(watch())).reason == "SESSION_ENDED"


async def test_links_are_cut_where_the_operator_allows_it_and_until_the_call_ends(
    cluster: RunningCluster,
) -> None:
    isolated = await cluster.leader()
    request = CutLinksRequest(node_ids=[node_id for node_id in NODES if node_id != isolated])
    cut = cluster.admin(isolated).CutLinks(request, metadata=cluster.secret)
    assert (await refusal(cut.read())).reason == "CUTS_NOT_ALLOWED"
    permit = cluster.config.node(isolated).data / CUTS_ALLOWED_FILE
    permit.touch()
    os.utime(permit, (0, 0))  # a live view that was killed has left it
    cut = cluster.admin(isolated).CutLinks(request, metadata=cluster.secret)
    assert (await refusal(cut.read())).reason == "CUTS_NOT_ALLOWED"
    permit.touch()
    cut = cluster.admin(isolated).CutLinks(request, metadata=cluster.secret)
    await cut.read()

    async def follows_another() -> bool:
        leader = await cluster.leader()
        status = await cluster.admin(isolated).GetClusterStatus(GetClusterStatusRequest())
        return leader not in ("", isolated) and status.leader_id == leader

    async def is_replaced() -> bool:
        return await cluster.leader() not in ("", isolated)

    await eventually(is_replaced)
    assert not await follows_another()
    cut.cancel()
    await eventually(follows_another)

    async def is_recorded() -> bool:
        record = await cluster.admin(isolated).ListIncidents(ListIncidentsRequest(), metadata=cluster.secret)
        kinds = " ".join(incident.kind for incident in record.incidents)
        return bool(re.match(r"started .*\bleader .*\bstepped_down .*\bfollower", kinds))

    await eventually(is_recorded)
