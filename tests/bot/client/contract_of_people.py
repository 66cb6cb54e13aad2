"""What every LmsClient does about people: links, passwords, disabled accounts, rosters, the audit."""

import secrets
from collections.abc import Awaitable
from datetime import timedelta

import pytest

from bot.client import (
    Audit,
    ImportCounts,
    LmsClient,
    LmsError,
    NewAnnouncement,
    NewDisabling,
    NewLinkCodes,
    NewPassword,
    NewTeaching,
    NewUser,
    RosterRow,
    User,
)
from tests.world import descriptions, sign_in


def fresh_id() -> str:
    return secrets.token_hex(16)


async def refusal(act: Awaitable[object]) -> LmsError:
    with pytest.raises(LmsError) as caught:
        await act
    return caught.value


async def newcomer(client: LmsClient) -> str:
    """A student of the test's own, who has no way in yet."""
    username = f"new-{secrets.token_hex(4)}"
    root = await sign_in(client, "root")
    await client.as_user(root).post(
        fresh_id(), NewUser(username=username, display_name="Somebody New", role="student", password="")
    )
    return username


class PeopleContract:
    async def test_a_link_signs_in_once(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        (link,) = (await client.as_user(root).post(fresh_id(), NewLinkCodes(usernames=[username]))).item
        session = await client.login_by_link(link.code)
        assert (session.user.username, session.user.without_password) == (username, True)
        assert (await client.as_user(session.token).account()).username == username
        again = await refusal(client.login_by_link(link.code))
        assert (again.code, again.reason) == ("UNAUTHENTICATED", "LINK_USED")

    async def test_a_repeated_making_of_links_has_no_codes(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        request_id = fresh_id()
        first = await client.as_user(root).post(request_id, NewLinkCodes(usernames=[username]))
        again = await client.as_user(root).post(request_id, NewLinkCodes(usernames=[username]))
        assert (again.index, again.item[0].username, again.item[0].code) == (first.index, username, "")

    async def test_links_for_newcomers_are_for_all_who_lack_a_way_in(self, client: LmsClient) -> None:
        usernames = sorted([await newcomer(client), await newcomer(client)])
        root = await sign_in(client, "root")
        made = (await client.as_user(root).post(fresh_id(), NewLinkCodes(newcomers=True))).item
        assert {link.username for link in made} >= set(usernames)
        assert all(link.code for link in made)
        assert (
            await refusal(client.as_user(root).post(fresh_id(), NewLinkCodes(newcomers=True)))
        ).reason == "NOBODY_WITHOUT_ACCESS"

    async def test_a_password_is_set_changed_and_reset(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        (link,) = (await client.as_user(root).post(fresh_id(), NewLinkCodes(usernames=[username]))).item
        token = (await client.login_by_link(link.code)).token
        user = (
            await client.as_user(token).post(
                fresh_id(), NewPassword(old_password="", new_password="first password")
            )
        ).item
        assert not user.without_password
        wrong = await refusal(
            client.as_user(token).post(
                fresh_id(), NewPassword(old_password="a guess", new_password="second password")
            )
        )
        assert descriptions(wrong) == {"old_password": "is wrong"}
        await client.as_user(token).post(
            fresh_id(), NewPassword(old_password="first password", new_password="second password")
        )
        link = (await client.as_user(root).reset_password(fresh_id(), username)).item
        assert (await refusal(client.as_user(token).account())).reason == "SESSION_ENDED"
        assert (await refusal(client.login(username, "second password"))).reason == "BAD_CREDENTIALS"
        assert (await client.login_by_link(link.code)).user.username == username

    async def test_an_administrator_can_teach_as_well(self, client: LmsClient) -> None:
        username, root = f"new-{secrets.token_hex(4)}", await sign_in(client, "root")
        await client.as_user(root).post(
            fresh_id(),
            NewUser(
                username=username, display_name="Somebody New", role="administrator", password="a password"
            ),
        )
        token = (await client.login(username, "a password")).token
        user = (await client.as_user(token).post(fresh_id(), NewTeaching())).item
        assert (user.role, user.administers) == ("instructor", True)
        session = await client.login(username, "a password")
        assert (
            session.user
            == user
            == await client.as_user(token).account()
            == await client.as_user(root).get(User, username)
        )
        await client.as_user(token).post(fresh_id(), NewAnnouncement(text="Welcome!"))
        assert await client.as_user(token).get_all(Audit)

    async def test_a_disabled_person_is_out_until_enabled_again(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        (link,) = (await client.as_user(root).post(fresh_id(), NewLinkCodes(usernames=[username]))).item
        token = (await client.login_by_link(link.code)).token
        await client.as_user(token).post(
            fresh_id(), NewPassword(old_password="", new_password="first password")
        )
        assert (
            await client.as_user(root).post(fresh_id(), NewDisabling(username=username, disabled=True))
        ).item.disabled
        assert (await refusal(client.as_user(token).account())).reason == "SESSION_ENDED"
        login = await refusal(client.login(username, "first password"))
        assert (login.code, login.reason) == ("PERMISSION_DENIED", "ACCOUNT_DISABLED")
        await client.as_user(root).post(fresh_id(), NewDisabling(username=username, disabled=False))
        await client.login(username, "first password")

    async def test_a_roster_is_tried_and_then_imported(self, client: LmsClient) -> None:
        root = await sign_in(client, "root")
        name, number = f"r-{secrets.token_hex(4)}", secrets.token_hex(4)
        rows = [
            RosterRow(username=name, display_name="Row One", role="student", sourced_id=number),
            RosterRow(username="ada", display_name="Ada", role="student"),
        ]
        tried = await client.as_user(root).previewing.import_roster(fresh_id(), rows)
        assert tried.item == ImportCounts(added=1, changed=0, unchanged=1)
        assert (await refusal(client.as_user(root).get(User, name))).reason == "NO_SUCH_ITEM"
        await client.as_user(root).import_roster(fresh_id(), rows)
        user = await client.as_user(root).get(User, name)
        assert (user.display_name, user.role, user.sourced_id) == ("Row One", "student", number)
        wrong = [RosterRow(username="ada", display_name="Ada", role="instructor")]
        refused = await refusal(client.as_user(root).previewing.import_roster(fresh_id(), wrong))
        assert descriptions(refused) == {"rows[0].role": "ada is a student; a role is not changed"}

    async def test_people_are_found_by_words(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        found = await client.as_user(root).get_all(User, words=username.upper())
        assert [user.username for user in found] == [username]

    async def test_the_audit_tells_who_did_what_to_whom(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        receipt = await client.as_user(root).post(fresh_id(), NewLinkCodes(usernames=[username]))
        newest, added = await client.as_user(root).get_all(Audit, object=username)
        assert (newest.username, newest.deed, newest.object) == ("root", "make sign-in links", username)
        assert (newest.index, newest.term) == (receipt.index, receipt.term)
        assert added.deed == "add users"
        assert {act.username for act in await client.as_user(root).get_all(Audit, person="root")} == {"root"}

    async def test_the_audit_can_begin_at_a_moment(self, client: LmsClient) -> None:
        username, root = await newcomer(client), await sign_in(client, "root")
        (added,) = await client.as_user(root).get_all(Audit, object=username)
        assert await client.as_user(root).get_all(Audit, object=username, since=added.time) == [added]
        later = added.time + timedelta(milliseconds=1)
        assert await client.as_user(root).get_all(Audit, object=username, since=later) == []

    async def test_a_backup_is_saved_and_told_where(self, client: LmsClient) -> None:
        root, ada = await sign_in(client, "root"), await sign_in(client, "ada")
        saved = await client.as_user(root).save_backup()
        assert saved.path.endswith(".db")
        assert (saved.size > 0, len(saved.sha256)) == (True, 64)
        assert (await refusal(client.as_user(ada).save_backup())).reason == "WRONG_ROLE"
