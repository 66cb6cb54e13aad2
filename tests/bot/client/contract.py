"""What every LmsClient does, whatever is behind it.

A suite gives a `client` of a classroom with the people of tests/world.py in it. Nothing here
counts on an empty classroom: ids come from receipts.
"""

import hashlib
import secrets
from collections.abc import Awaitable
from datetime import UTC, datetime, timedelta

import pytest

from bot.client import (
    PAGE_SIZE,
    Announcement,
    Assignment,
    File,
    Grade,
    LmsClient,
    LmsError,
    Material,
    NewAnnouncement,
    NewMaterial,
    NewReading,
    NewUser,
    Progress,
    Submission,
    User,
)
from bot.client.uploads import STUDENT_BYTES_DEFAULT
from bot.client.values.questions import QueryState
from protos import lms_pb2
from tests.bot.client.contract_of_grading import GradingContract
from tests.query_client import Queries
from tests.world import descriptions, sign_in

PAGE = b"# Quorums\n\nTwo majorities of the same servers always share a server.\n"


def fresh_id() -> str:
    return secrets.token_hex(16)


async def refusal(act: Awaitable[object]) -> LmsError:
    with pytest.raises(LmsError) as caught:
        await act
    return caught.value


async def new_assignment(client: LmsClient, points: int = 20) -> str:
    due = datetime.now(UTC) + timedelta(days=7)
    token = await sign_in(client, "grace")
    receipt = await client.as_user(token).add_assignment(
        fresh_id(), "Quorums", "Show that they meet.", points, due
    )
    return receipt.item.id


async def new_submission(
    client: LmsClient, username: str, assignment_id: str, text: str = "They meet."
) -> str:
    token = await sign_in(client, username)
    return (await client.as_user(token).submit(fresh_id(), assignment_id, text, ())).item.id


async def upload(client: LmsClient, token: str, name: str, content: bytes) -> File:
    return await client.as_user(token).upload(name, "text/markdown", content)


def ids[T](items: list[T]) -> list[str]:
    return [item.id for item in items]  # type: ignore[attr-defined]


class LmsClientContract(GradingContract):
    # --- sessions ---

    async def test_a_login_tells_who_came_in(self, client: LmsClient) -> None:
        session = await client.login("ada", "correct horse ada")
        assert (session.user.username, session.user.display_name, session.user.role) == (
            "ada",
            "Ada",
            "student",
        )
        assert await client.as_user(session.token).account() == session.user

    async def test_a_wrong_password_and_a_wrong_name_are_refused_alike(self, client: LmsClient) -> None:
        wrong_password = await refusal(client.login("edsger", "wrong"))
        wrong_name = await refusal(client.login("nobody", "correct horse ada"))
        assert wrong_password.reason == wrong_name.reason == "BAD_CREDENTIALS"
        assert str(wrong_password.message) == str(wrong_name.message)

    async def test_after_logout_the_token_is_refused_everywhere(self, client: LmsClient) -> None:
        token, other = await sign_in(client, "ada"), await sign_in(client, "ada")
        await client.as_user(token).logout()
        for act in (
            client.as_user(token).account(),
            client.as_user(token).get_all(Material),
            Queries(client.as_user(token)).ask_staff(fresh_id(), "Hello?"),
            client.as_user(token).upload("a.md", "text/markdown", b"a"),
            client.as_user(token).logout(),
        ):
            error = await refusal(act)
            assert (error.code, error.reason) == ("UNAUTHENTICATED", "SESSION_ENDED")
        assert (await client.as_user(other).account()).username == "ada"

    # --- people ---

    async def test_an_administrator_adds_a_person_who_can_sign_in(self, client: LmsClient) -> None:
        root = await sign_in(client, "root")
        username = f"new-{secrets.token_hex(4)}"
        receipt = await client.as_user(root).post(
            fresh_id(), NewUser(username=username, display_name="Ne W", role="student", password="a password")
        )
        assert (receipt.item.username, receipt.item.role) == (username, "student")
        assert receipt.index > 0
        assert receipt.term > 0
        assert (await client.login(username, "a password")).user == receipt.item
        assert receipt.item in await client.as_user(root).get_all(User)

    async def test_a_username_is_given_once(self, client: LmsClient) -> None:
        root = await sign_in(client, "root")
        error = await refusal(
            client.as_user(root).post(
                fresh_id(),
                NewUser(username="ada", display_name="Ada Again", role="student", password="a password"),
            )
        )
        assert error.code == "ALREADY_EXISTS"

    async def test_a_malformed_username_is_named_as_the_fault(self, client: LmsClient) -> None:
        root = await sign_in(client, "root")
        error = await refusal(
            client.as_user(root).post(
                fresh_id(),
                NewUser(username="Ada L", display_name="Ada", role="student", password="a password"),
            )
        )
        assert error.code == "INVALID_ARGUMENT"
        assert set(error.violations) == {"username"}

    async def test_each_act_is_for_its_roles_only(self, client: LmsClient) -> None:
        ada, grace, root = [await sign_in(client, name) for name in ("ada", "grace", "root")]
        soon = datetime.now(UTC) + timedelta(days=1)
        for act in (
            client.as_user(grace).post(
                fresh_id(),
                NewUser(
                    username="mallory", display_name="Mallory", role="administrator", password="a password"
                ),
            ),
            client.as_user(ada).add_assignment(fresh_id(), "Holidays", "", 10, soon),
            client.as_user(ada).post(fresh_id(), NewAnnouncement(text="No homework!")),
            client.as_user(ada).put_grade(fresh_id(), "S1", 20, "", 0),
            client.as_user(root).release(fresh_id(), "A1"),
            Queries(client.as_user(ada)).answer(fresh_id(), "Q1", "Yes."),
            client.as_user(grace).submit(fresh_id(), "A1", "Mine.", ()),
            client.as_user(grace).ask_tutor(fresh_id(), "Why?"),
            client.as_user(ada).get_all(User),
            client.as_user(root).get_all(Submission),
            client.as_user(root).get_all(Grade),
        ):
            error = await refusal(act)
            assert (error.code, error.reason) == ("PERMISSION_DENIED", "WRONG_ROLE")

    # --- files and materials ---

    async def test_a_material_can_be_found_read_and_fetched(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        word = f"quorum{secrets.token_hex(4)}"
        content = f"# Notes\n\nThe {word} is a majority.\n".encode()
        file = await upload(client, grace, "notes.md", content)
        assert file.sha256 == hashlib.sha256(content).hexdigest()
        material = (
            await client.as_user(grace).post(fresh_id(), NewMaterial(title="Notes", topic="sets", file=file))
        ).item
        found = await client.as_user(ada).get_all(Material, words=word)
        assert ids(found) == [material.id]
        assert found[0].text == ""
        assert word in (await client.as_user(ada).get(Material, material.id)).text
        described, fetched = await client.as_user(ada).download(material.id)
        assert fetched == content
        assert (described.name, described.size) == ("notes.md", len(content))

    async def test_reading_counts_once_and_only_for_the_reader(self, client: LmsClient) -> None:
        grace = await sign_in(client, "grace")
        file = await upload(client, grace, "page.md", PAGE)
        material = (await client.as_user(grace).post(fresh_id(), NewMaterial(title="Page", file=file))).item
        ada, linus = await sign_in(client, "ada"), await sign_in(client, "linus")
        before = [(await client.as_user(token).get_all(Progress))[0] for token in (ada, linus)]
        await client.as_user(ada).post(fresh_id(), NewReading(material_id=material.id))
        await client.as_user(ada).post(fresh_id(), NewReading(material_id=material.id))
        after = [(await client.as_user(token).get_all(Progress))[0] for token in (ada, linus)]
        assert after[0].materials_read == before[0].materials_read + 1
        assert after[1].materials_read == before[1].materials_read

    async def test_empty_and_too_large_files_are_refused_with_the_limit_named(
        self, client: LmsClient
    ) -> None:
        ada = await sign_in(client, "ada")
        empty = await refusal(client.as_user(ada).upload("empty.txt", "text/plain", b""))
        large = await refusal(client.as_user(ada).upload("large.bin", "", b"x" * (STUDENT_BYTES_DEFAULT + 1)))
        assert empty.code == large.code == "INVALID_ARGUMENT"
        assert large.reason == "FILE_TOO_LARGE"
        assert "100 MB" in str(large.message)
        for refused in (empty, large):
            assert refused.violations == {"file": refused.message}

    async def test_text_in_no_known_encoding_is_only_for_download(self, client: LmsClient) -> None:
        grace = await sign_in(client, "grace")
        file = await upload(client, grace, "garbled.txt", b"\xea\x01\xe2\xee")
        receipt = await client.as_user(grace).post(fresh_id(), NewMaterial(title="Latin", file=file))
        assert receipt.without_text
        assert "UTF-8" in str(receipt.unread)

    async def test_nobody_hands_in_a_file_that_somebody_else_uploaded(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        linus, ada = await sign_in(client, "linus"), await sign_in(client, "ada")
        file = await upload(client, linus, "work.md", secrets.token_bytes(64))
        error = await refusal(client.as_user(ada).submit(fresh_id(), assignment_id, "", (file,)))
        assert error.code == "INVALID_ARGUMENT"

    # --- assignments and submissions ---

    async def test_a_due_date_in_the_past_is_named_as_the_fault(self, client: LmsClient) -> None:
        grace = await sign_in(client, "grace")
        past = datetime.now(UTC) - timedelta(days=1)
        error = await refusal(client.as_user(grace).add_assignment(fresh_id(), "Late", "", 10, past))
        assert error.code == "INVALID_ARGUMENT"
        assert set(error.violations) == {"due"}

    async def test_an_assignment_comes_back_as_it_was_set(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        due = datetime(2199, 1, 2, 3, 4, tzinfo=UTC)
        made = (await client.as_user(grace).add_assignment(fresh_id(), "Clocks", "Draw one.", 30, due)).item
        seen = await client.as_user(ada).get(Assignment, made.id)
        assert (seen.title, seen.instructions, seen.points, seen.due) == ("Clocks", "Draw one.", 30, due)

    async def test_an_unknown_assignment_is_not_found_for_a_student_either(self, client: LmsClient) -> None:
        grace = client.as_user(await sign_in(client, "grace"))
        with pytest.raises(LmsError) as raised:
            await grace.assignment_for("A9999", "ada")
        assert raised.value.code == "NOT_FOUND"

    async def test_attempts_count_for_each_student_apart(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        await new_submission(client, "ada", assignment_id, "one")
        second = await new_submission(client, "ada", assignment_id, "two")
        await new_submission(client, "linus", assignment_id, "mine")
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        assert (await client.as_user(ada).get(Submission, second)).attempt == 2
        assert (await client.as_user(ada).get(Assignment, assignment_id)).submissions == 2
        assert (await client.as_user(grace).get(Assignment, assignment_id)).submissions == 2
        assert len(await client.as_user(grace).get_all(Submission, assignment_id=assignment_id)) == 3
        assert (
            len(await client.as_user(grace).get_all(Submission, assignment_id=assignment_id, pending=True))
            == 2
        )

    async def test_files_of_a_submission_come_back_byte_for_byte(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        contents = [secrets.token_bytes(300 * 1024), b"1,2,3\n"]
        files = [await upload(client, ada, f"{n}.bin", content) for n, content in enumerate(contents)]
        submission = (await client.as_user(ada).submit(fresh_id(), assignment_id, "", tuple(files))).item
        assert [file.sha256 for file in submission.files] == [file.sha256 for file in files]
        for file, content in zip(files, contents, strict=True):
            assert (await client.as_user(grace).download(submission.id, file.sha256))[1] == content

    async def test_handing_in_nothing_is_refused(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        ada = await sign_in(client, "ada")
        assert (await refusal(client.as_user(ada).submit(fresh_id(), assignment_id, " ", ()))).violations

    async def test_anothers_item_is_refused_exactly_as_one_that_does_not_exist(
        self, client: LmsClient
    ) -> None:
        assignment_id = await new_assignment(client)
        submission_id = await new_submission(client, "ada", assignment_id)
        ada, linus = await sign_in(client, "ada"), await sign_in(client, "linus")
        query_id = (await Queries(client.as_user(ada)).ask_staff(fresh_id(), "Is this private?")).item.id
        absent = "S987654321"
        for there, not_there in (
            (
                client.as_user(linus).get(Submission, submission_id),
                client.as_user(linus).get(Submission, absent),
            ),
            (client.as_user(linus).download(submission_id), client.as_user(linus).download(absent)),
            (client.as_user(linus).get(Grade, submission_id), client.as_user(linus).get(Grade, absent)),
            (
                Queries(client.as_user(linus)).query(query_id),
                Queries(client.as_user(linus)).query("Q987654321"),
            ),
        ):
            one, other = await refusal(there), await refusal(not_there)
            assert (one.code, one.reason) == (other.code, other.reason) == ("NOT_FOUND", "NO_SUCH_ITEM")
            assert str(one.message).split()[:-1] == str(other.message).split()[:-1]

    # --- grades ---

    async def test_a_grade_is_seen_by_its_student_once_released(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        submission_id = await new_submission(client, "ada", assignment_id)
        grace, ada, linus = [await sign_in(client, name) for name in ("grace", "ada", "linus")]
        draft = (await client.as_user(grace).put_grade(fresh_id(), submission_id, 15, "Good.", 0)).item
        assert (draft.version, draft.released, draft.points_max) == (1, False, 20)
        assert (await refusal(client.as_user(ada).get(Grade, submission_id))).code == "NOT_FOUND"
        assert not (await client.as_user(ada).get(Submission, submission_id)).graded
        assert (await client.as_user(grace).release(fresh_id(), assignment_id)).item == 1
        seen = await client.as_user(ada).get(Grade, submission_id)
        assert (seen.points, seen.feedback, seen.released) == (15, "Good.", True)
        assert submission_id in ids(await client.as_user(ada).get_all(Grade, assignment_id=assignment_id))
        assert ids(await client.as_user(linus).get_all(Grade, assignment_id=assignment_id)) == []
        assert (await client.as_user(grace).release(fresh_id(), assignment_id)).item == 0

    async def test_a_changed_grade_is_a_draft_until_released_again(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        submission_id = await new_submission(client, "ada", assignment_id)
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        await client.as_user(grace).put_grade(fresh_id(), submission_id, 15, "", 0)
        await client.as_user(grace).release(fresh_id(), assignment_id)
        await client.as_user(grace).put_grade(fresh_id(), submission_id, 17, "", 1)
        assert (await client.as_user(ada).get(Grade, submission_id)).points == 15
        assert (await client.as_user(grace).get(Grade, submission_id)).points == 17

    async def test_of_two_graders_the_second_learns_of_the_first(self, client: LmsClient) -> None:
        submission_id = await new_submission(client, "ada", await new_assignment(client))
        grace, alan = await sign_in(client, "grace"), await sign_in(client, "alan")
        await client.as_user(grace).put_grade(fresh_id(), submission_id, 15, "", 0)
        error = await refusal(client.as_user(alan).put_grade(fresh_id(), submission_id, 12, "", 0))
        assert (error.code, error.reason) == ("ABORTED", "GRADE_CHANGED")
        assert (await client.as_user(alan).put_grade(fresh_id(), submission_id, 12, "", 1)).item.version == 2

    async def test_points_out_of_range_are_named_as_the_fault(self, client: LmsClient) -> None:
        submission_id = await new_submission(client, "ada", await new_assignment(client, points=20))
        grace = await sign_in(client, "grace")
        error = await refusal(client.as_user(grace).put_grade(fresh_id(), submission_id, 21, "", 0))
        assert error.code == "INVALID_ARGUMENT"
        assert descriptions(error) == {"points": "must be 0 to 20, you sent 21"}

    async def test_only_the_newest_attempt_is_graded(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        first = await new_submission(client, "ada", assignment_id)
        second = await new_submission(client, "ada", assignment_id)
        grace = await sign_in(client, "grace")
        error = await refusal(client.as_user(grace).put_grade(fresh_id(), first, 10, "", 0))
        assert error.code == "FAILED_PRECONDITION"
        assert second in str(error.message)

    # --- questions and announcements ---

    async def test_an_instructor_answers_without_learning_who_asked(self, client: LmsClient) -> None:
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        asked = (await Queries(client.as_user(ada)).ask_staff(fresh_id(), "Is one term enough?")).item
        waiting = {query.id: query for query in await Queries(client.as_user(grace)).queries(pending=True)}
        assert "ada" not in repr(waiting[asked.id]).lower()
        answered = (await Queries(client.as_user(grace)).answer(fresh_id(), asked.id, "It is.")).item
        assert answered.state is QueryState.ANSWERED
        assert asked.id not in ids(await Queries(client.as_user(grace)).queries(pending=True))
        seen = await Queries(client.as_user(ada)).query(asked.id)
        assert [(answer.text, answer.author, answer.by_tutor) for answer in seen.answers] == [
            ("It is.", "Grace", False)
        ]

    async def test_an_announcement_is_there_for_everyone(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        made = (await client.as_user(grace).post(fresh_id(), NewAnnouncement(text="The room is B2."))).item
        assert made.id in ids(await client.as_user(ada).get_all(Announcement))
        assert await client.as_user(ada).get(Announcement, made.id) == made

    # --- exactly once ---

    async def test_the_same_request_id_acts_once_and_answers_alike(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        ada, request_id = await sign_in(client, "ada"), fresh_id()
        first = await client.as_user(ada).submit(request_id, assignment_id, "Once.", ())
        assert await client.as_user(ada).submit(request_id, assignment_id, "Once.", ()) == first
        assert (await client.as_user(ada).get(Assignment, assignment_id)).submissions == 1

    async def test_a_request_id_is_not_for_two_acts(self, client: LmsClient) -> None:
        ada, request_id = await sign_in(client, "ada"), fresh_id()
        await Queries(client.as_user(ada)).ask_staff(request_id, "One?")
        error = await refusal(Queries(client.as_user(ada)).ask_staff(request_id, "Two?"))
        assert (error.code, error.reason) == ("INVALID_ARGUMENT", "REQUEST_ID_REUSED")

    # --- lists ---

    async def test_a_long_list_comes_in_pages_without_gap_or_repeat(self, client: LmsClient) -> None:
        assignment_id = await new_assignment(client)
        ada = await sign_in(client, "ada")
        made = [
            (await client.as_user(ada).submit(fresh_id(), assignment_id, f"try {n}", ())).item.id
            for n in range(110)
        ]
        assert len(made) > PAGE_SIZE
        assert ids(await client.as_user(ada).get_all(Submission, assignment_id=assignment_id)) == made
        assert (
            ids(await client.as_user(ada).get_all(Submission, assignment_id=assignment_id, limit=105))
            == made[:105]
        )

    # --- watching ---

    async def test_a_watch_tells_what_happens_after_it_began_and_to_whom(self, client: LmsClient) -> None:
        ada, linus, grace = [await sign_in(client, name) for name in ("ada", "linus", "grace")]
        adas, linuses = client.as_user(ada).watch(""), client.as_user(linus).watch("")
        for events in (adas, linuses):
            assert (await anext(events)).kind == 0
        asked = (await Queries(client.as_user(ada)).ask_staff(fresh_id(), "Am I heard?")).item
        await Queries(client.as_user(grace)).answer(fresh_id(), asked.id, "You are.")
        announced = (await client.as_user(grace).post(fresh_id(), NewAnnouncement(text="To all."))).item
        answered, told = await anext(adas), await anext(adas)
        assert (answered.kind, told.kind) == (
            lms_pb2.EVENT_KIND_QUERY_ANSWERED,
            lms_pb2.EVENT_KIND_ANNOUNCEMENT,
        )
        assert told.item == announced
        assert (await anext(linuses)).item == announced
        for events in (adas, linuses):
            await events.aclose()  # type: ignore[attr-defined]

    async def test_a_watch_goes_on_from_its_cursor(self, client: LmsClient) -> None:
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        events = client.as_user(ada).watch("")
        cursor = (await anext(events)).cursor
        await events.aclose()  # type: ignore[attr-defined]
        made = [
            (await client.as_user(grace).post(fresh_id(), NewAnnouncement(text=f"Number {n}."))).item
            for n in range(3)
        ]
        again = client.as_user(ada).watch(cursor)
        told: list[object] = []
        while len(told) < len(made):
            event = await anext(again)
            if event.kind:  # other events only carry a cursor
                told.append(event.item)
        assert told == made
        await again.aclose()  # type: ignore[attr-defined]

    async def test_a_watch_ends_with_its_session(self, client: LmsClient) -> None:
        ada = await sign_in(client, "ada")
        events = client.as_user(ada).watch("")
        await anext(events)
        await client.as_user(ada).logout()
        error = await refusal(anext(events))
        assert error.code == "UNAUTHENTICATED"

    # --- the cluster ---

    async def test_the_status_names_one_leader(self, client: LmsClient) -> None:
        nodes = await client.status()
        assert not any(node.error for node in nodes)
        assert [node.role for node in nodes].count("leader") == 1
