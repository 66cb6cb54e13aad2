"""Three nodes and a real SMTP server, while leaders stop and the server fails."""

from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import grpc
import pytest

from lms_cluster.api.mail_requests import REQUESTS_PER_CHAT_MAX
from lms_cluster.mail import mailer
from protos import lms_pb2 as lms
from protos.problems import MAIL
from tests.lms_cluster.cluster import SECONDS, Person, Refusal, RunningCluster, refusal
from tests.mail_server import MailServer
from tests.waiting import eventually

pytestmark = pytest.mark.slow

NEW = ("ann", "bob", "cleo")


@pytest.fixture
async def cluster(tmp_path: Path, server: MailServer) -> AsyncIterator[RunningCluster]:
    cluster = RunningCluster(tmp_path)
    cluster.config = replace(cluster.config, mail=server.config)
    await cluster.start()
    yield cluster
    await cluster.stop()


async def enroll(cluster: RunningCluster) -> dict[str, Person]:
    """Returns when mail is on."""
    rows = [
        lms.RosterRow(
            username=name, display_name=name.title(), role=lms.ROLE_STUDENT, email=f"{name}@example.org"
        )
        for name in (*NEW, "ada")
    ]
    people = await cluster.populate(lms.NewRoster(rows=rows))
    await eventually(lambda: is_mail(people["root"], on=True))
    return people


async def is_mail(root: Person, *, on: bool) -> bool:
    try:
        await root.post(mail_invitations=lms.NewMailInvitations(newcomers=True, dry_run=True))
    except grpc.aio.AioRpcError as error:
        return not on and Refusal(error).reason == "MAIL_OFF"
    return on


async def problem(cluster: RunningCluster) -> str:
    leader = await eventually(cluster.leader)
    status = await cluster.admin(leader).GetClusterStatus(lms.GetClusterStatusRequest())
    return " ".join(each.text.english for each in status.problems if each.subject == MAIL)


async def test_a_new_leader_repeats_the_unconfirmed_mail_and_sends_the_rest(
    cluster: RunningCluster, server: MailServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    people = await enroll(cluster)
    server.replies["MAIL"] = "451 4.3.0 Out of order"
    await people["root"].post(mail_invitations=lms.NewMailInvitations(newcomers=True))
    await people["grace"].post(announcement=lms.NewAnnouncement(text="No class."))
    assert "451 4.3.0 Out of order" in await eventually(lambda: problem(cluster))

    # The server keeps Ann's mail and hangs. The classroom works, and the leader stops without waiting.
    server.confirms.clear()
    server.replies.clear()
    first = await server.next_mail()
    await people["ada"].post(
        password=lms.NewPassword(old_password="password of ada", new_password="a new one!")
    )
    monkeypatch.setattr(mailer, "FINISH_SECONDS", 0.0)
    leader = await eventually(cluster.leader)
    await cluster.stop_node(leader)
    again = await server.next_mail()
    assert again.message["Message-ID"] == first.message["Message-ID"]
    server.confirms.set()
    while (await server.next_mail()).recipients != ["ada@example.org"]:
        pass
    # By id, because every election can repeat a mail.
    ids = {each.message["Message-ID"]: each.recipients[0].partition("@")[0] for each in server.mails}
    assert list(ids.values()) == [*NEW, "ada"]

    code = first.text.partition("#start=")[2].split()[0]
    node = next(iter(cluster.nodes))
    assert (
        await cluster.lms(node).Login(lms.LoginRequest(link_code=code), timeout=SECONDS)
    ).user.username == "ann"
    assert not any(
        code.encode() in file.read_bytes() for file in cluster.config.node(node).data.glob("*.db*")
    )


async def test_requests_look_alike_and_a_leader_without_a_server_turns_mail_off(
    cluster: RunningCluster, server: MailServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    root = (await enroll(cluster))["root"]
    for address in ("ann@example.org", "nobody@example.org"):
        request, chat = lms.MailSignInLinkRequest(email=address), (("homeroom-chat", address),)
        for _ in range(REQUESTS_PER_CHAT_MAX):
            response = await cluster.lms("n1").MailSignInLink(request, metadata=chat, timeout=SECONDS)
            assert response == lms.MailSignInLinkResponse()
        refused = await refusal(cluster.lms("n1").MailSignInLink(request, metadata=chat, timeout=SECONDS))
        assert refused.reason == "TOO_MANY_MAIL_REQUESTS"
    assert (await server.next_mail()).recipients == ["ann@example.org"]

    cluster.config = replace(cluster.config, mail=None)
    for node in list(cluster.nodes):
        await cluster.stop_node(node)
        await cluster.start_node(node)
    assert "has no [mail]" in await eventually(lambda: problem(cluster))
    monkeypatch.setattr(mailer, "OFF_SECONDS", 0.0)

    async def is_quiet() -> bool:
        return not await problem(cluster) and await is_mail(root, on=False)

    await eventually(is_quiet)
    assert (await refusal(cluster.lms("n1").MailSignInLink(request, timeout=SECONDS))).reason == "MAIL_OFF"
