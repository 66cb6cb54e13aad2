"""What a restore and a recovery do with each kind of secret."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from lms_cluster.classroom.chats.records import chats_with_key, ended_chats
from lms_cluster.classroom.mail.outbox import MailKind
from protos import lms_pb2 as lms
from raft import ClusterId
from storage.state.models import all_columns
from storage.state.models.mail import Mailbox, OwedMail
from storage.state.personal import Content, content_of
from storage.state.sets import values
from tests.accounts.site import Site
from tests.lms_cluster.course import HASH, token

pytestmark = pytest.mark.slow

ROOT, ANN = token("root"), token("ann")
SECRETS = {
    f"{each.model.__name__}.{each.name}": each for each in all_columns() if content_of(each) is Content.SECRET
}


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    """With a value in every secret column."""
    with closing(Site(tmp_path)) as site:
        site.send(add_first_administrator={"username": "root", "display_name": "Root", "password_hash": HASH})
        site.send(create_session={"username": "root", "token_sha256": ROOT})
        site.send(switch_mail={"on": True})
        rows = [{"username": name, "display_name": name, "role": lms.ROLE_STUDENT} for name in ("ann", "bob")]
        site.send(ROOT, import_roster={"rows": rows})
        site.send(create_session={"username": "bob", "token_sha256": token("bob")}, version=8)
        assert sign_in_at_provider(site, "ann")
        site.send(ANN, create_own_link={"code_sha256": token("link"), "lifetime_ms": 1000})
        invited = site.send(ROOT, set_invitation={})
        assert invited
        names = dict.fromkeys(("introduction", "display_name", "username"), "cem")
        site.send(ask_to_join={"code": invited.item.invitation.code, "token_sha256": token("cem"), **names})
        site.send(ROOT, set_invitation={"off": True})
        record = {"service": "web", "sealed": b"sealed", "settings": {"language": "de"}}
        chat = {"token_sha256": ANN, "key_sha256": token("key"), "telegram_sha256": token("telegram")}
        site.send(save_chats={"chats": [{**chat, "record": record}]})
        launch = {"telegram_sha256": token("telegram"), "launched_ms": site.now_ms}
        site.send(create_session={"token_sha256": token("mini app"), "launch": launch})
        site.send(ANN, set_calendar_feed={"on": True})
        site.send(ANN, set_push_subscription={"endpoint": "phone", "browser_key": b"k", "auth_secret": b"s"})
        site.send(hold_lease={"key_sha256": token("bot")})
        site.send(change_runner={"name": "lab", "token_sha256": token("lab")})
        site.send(ROOT, allow_lti_registration={"code_sha256": token("lti").hex()})
        site.send(store_lti_key={"secret_id": "1", "encrypted": b"key"})
        queue_mail(site, b"first")
        yield site


def sign_in_at_provider(site: Site, name: str) -> bool:
    identity = {"issuer": "university", "subject_sha256": token(f"subject {name}"), "username": name}
    identity["profile_sha256"] = token(name)
    request = {"token_sha256": token(name)}
    return site.send(sign_in_by_provider={"identity": identity, "request": request}) is not None


def queue_mail(site: Site, seed: bytes) -> None:
    recipients = [{"username": "ann", "after_index": 4}]
    site.send(queue_notification_mails={"recipients": recipients, "until_index": 9, "seed": seed})


def stored_secrets(site: Site) -> set[str]:
    with site.classroom.reading():
        return {name for name, column in SECRETS.items() if any(values(column.model.select(column)))}


@pytest.mark.parametrize("recovers", [False, True])
@pytest.mark.parametrize("resets", [False, True])
def test_no_secret_that_gives_access_is_left(site: Site, recovers: bool, resets: bool) -> None:
    assert stored_secrets(site) == set(SECRETS), "give the new secret a value in the fixture"
    site.go_back(site.back_up(), recovers=recovers, resets_passwords=resets)
    passwords = set() if resets else {"User.password_hash"}
    revoked = {"Invitation.code", "JoinRequest.token_sha256"}  # the next test tries them
    encrypted = {"LtiKey.encrypted"}  # with the cluster's secret
    assert stored_secrets(site) == {"Chat.token_sha256", "Lease.key_sha256", *encrypted, *revoked, *passwords}
    assert not sign_in_at_provider(site, "ann")
    site.send(create_session={"username": "root", "token_sha256": ROOT})
    site.send(ROOT, allow_reconnection={})
    assert sign_in_at_provider(site, "ann") is not resets
    list(site.classroom.verification())


@pytest.mark.parametrize("recovers", [False, True])
def test_the_invitation_and_requests_can_be_read_but_admit_nobody(site: Site, recovers: bool) -> None:
    site.send(ROOT, set_invitation={})
    site.go_back(site.back_up(), recovers=recovers)
    site.send(create_session={"username": "root", "token_sha256": ROOT})
    (old,) = site.items(ROOT, kind=lms.KIND_INVITATION)
    (request,) = site.items(ROOT, kind=lms.KIND_JOIN_REQUEST)
    assert old.invitation.revoked
    approved = site.send(ROOT, decide_join_requests={"approvals": [{"id": request.id}]})
    assert approved
    assert approved.added == 0
    again = {
        "token_sha256": token("cem"),
        **dict.fromkeys(("introduction", "display_name", "username"), "cem"),
    }
    assert not site.send(ask_to_join={"code": old.invitation.code, **again})
    new = site.send(ROOT, set_invitation={})
    assert new
    assert not site.send(ask_to_join={"code": old.invitation.code, **again})
    assert site.send(ask_to_join={"code": new.item.invitation.code, **again})


def test_a_new_request_has_no_revoked_rival_but_its_account_may_be_in_use(site: Site) -> None:
    def ask(chat: str) -> None:
        invited = site.send(ROOT, set_invitation={})
        assert invited
        names = {"introduction": "Dee Dunn", "display_name": "Dee Dunn", "username": "dee.dunn"}
        assert site.send(
            ask_to_join={"code": invited.item.invitation.code, "token_sha256": token(chat), **names}
        )

    site.send(
        ROOT,
        import_roster={"rows": [{"username": "dee", "display_name": "Dee Dunn", "role": lms.ROLE_STUDENT}]},
    )
    ask("before")
    site.go_back(site.back_up(), recovers=False)
    site.send(create_session={"username": "root", "token_sha256": ROOT})
    ask("after")
    *_, old, new = (each.join_request for each in site.items(ROOT, kind=lms.KIND_JOIN_REQUEST))
    assert (old.revoked, new.revoked, list(new.rivals)) == (True, False, [])
    assert (old.match, new.match) == (lms.JOIN_MATCH_UNPROVED, lms.JOIN_MATCH_TAKEN)


def test_settings_notifications_a_closed_invitation_and_the_use_of_an_account_remain(site: Site) -> None:
    site.go_back(site.back_up(), recovers=False)
    assert not sign_in_at_provider(site, "stranger")
    assert not sign_in_at_provider(site, "bob")  # under rules 8, only his session showed that he had come
    queue_mail(site, b"second")
    with site.classroom.reading():
        assert not chats_with_key(token("key"), 0).chats
        assert ended_chats("ann", "web", 0).chats[0].record.settings.language == "de"
        assert [(mail.after_index, mail.until_index) for mail in OwedMail.select()] == [(4, 9)]
        assert Mailbox.get_by_id("ann").unsubscribe_code


def test_nodes_that_were_restored_differently_refuse_each_other(site: Site) -> None:
    def founder(node: str, copy: Path, resets: bool) -> ClusterId:
        site.go_back(copy, recovers=False, resets_passwords=resets)
        return ClusterId(numbers=((node, site.store.cluster_id.numbers[0][1]),))

    earlier = site.back_up()
    site.send(ANN, end_session={})
    later = site.back_up()
    first = founder("n1", later, False)
    assert not first.contradicts(founder("n2", later, False))
    assert first.contradicts(founder("n2", later, True))
    assert first.contradicts(founder("n2", earlier, False))


@pytest.mark.parametrize("recovers", [False, True])
def test_a_restored_address_gets_no_link_until_an_administrator_uses_it(site: Site, recovers: bool) -> None:
    def gets_link(name: str) -> bool:
        site.send(request_mail_link={"username": name})
        with site.classroom.reading():
            owed = OwedMail.select().where(OwedMail.user == name, OwedMail.kind == MailKind.SIGN_IN.value)
            return bool(owed.exists())

    names = ("dee", "eli", "fay")
    rows = [
        {"username": name, "display_name": name, "role": lms.ROLE_STUDENT, "email": f"{name}@example.org"}
        for name in names
    ]
    assert site.send(ROOT, import_roster={"rows": rows})
    site.go_back(site.back_up(), recovers=recovers)
    assert not any(map(gets_link, names))
    site.send(create_session={"username": "root", "token_sha256": ROOT})
    invited = site.send(ROOT, mail_invitations={"newcomers": True})
    assert invited
    assert invited.added == 0
    imported = site.send(ROOT, import_roster={"rows": [rows[0], {**rows[2], "email": ""}]})
    assert imported
    assert imported.changed == 1  # the chat refuses an import that changes nothing
    assert site.send(ROOT, mail_invitations={"usernames": ["eli"]})
    assert list(filter(gets_link, names)) == ["dee", "eli"]
