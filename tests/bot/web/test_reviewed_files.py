"""An anonymous reviewer gets the original only of a file that the hand-in card has warned of."""

from datetime import UTC, datetime, timedelta
from io import BytesIO
from uuid import uuid4
from zipfile import ZipFile

import pytest

from bot.client import (
    AssignmentContent,
    AssignmentRules,
    LmsError,
    NewReviewClaim,
    PeerReview,
    assignment_change,
)
from documents import reviewed_files, worker
from documents.errors import CRASHED, TOO_SLOW, ExtractionError
from tests.bot.web.client import text_of
from tests.bot.web.room import set_assignment
from tests.documents.signed_files import NAME, parts_of, signed_odt, signed_pdf
from tests.world import sign_in

pytestmark = pytest.mark.slow


def contents() -> dict[str, bytes]:
    with ZipFile(packed := BytesIO(), "w") as archive:
        archive.writestr("Ada Lovelace/main.py", "print(1)")
        archive.writestr("Ada Lovelace/ada.py", "")
    return {
        "project.zip": packed.getvalue(),
        "project.7z": b"7z Ada Lovelace",
        "essay.rtf": rb"{\rtf1{\info{\author Lovelace}}}",
        "essay.odt": signed_odt(part=b"a macro of Lovelace"),
        "essay.pdf": signed_pdf(),
        "broken.pdf": b"%PDF-1.4 /Author (Lovelace)",
        "notes.txt": b"Output of a program\0\n",
    }


async def handed_in(room, files: dict[str, bytes], *, review_names: bool = False):
    """Ada hands in a minute before the deadline. Returns the files that her card warns of, and a function
    that gives what Linus gets of a file as its reviewer: the content, or the reason of an error."""
    client, now = room.classroom.client, datetime.now(UTC)
    grace, linus = [client.as_user(await sign_in(client, name)) for name in ("grace", "linus")]
    rules = AssignmentRules(reviews=1, review_names=review_names)
    await grace.add_assignment(uuid4().hex, "Essay", "", 20, now + timedelta(minutes=1), rules)
    await linus.submit(uuid4().hex, "A1", "Mine.", ())
    ada = await room.open("ada")
    card = text_of(await ada.say("/submit A1", files=[await ada.upload(*each) for each in files.items()]))
    await ada.press("Hand in")
    past = AssignmentContent("Essay", "", 20, now - timedelta(hours=1), rules)
    await grace.change_assignment(uuid4().hex, assignment_change("A1", 0, past))
    await linus.post(uuid4().hex, NewReviewClaim(assignment_id="A1"))
    stored = dict(zip(files, (await linus.get(PeerReview, "B1")).files, strict=True))

    async def copy_of(name: str) -> bytes | str:
        try:
            return (await linus.download("B1", stored[name].sha256))[1]
        except LmsError as error:
            return error.reason

    return {name for name in files if f"get {name} with" in card}, copy_of


async def test_a_reviewer_gets_a_name_only_after_a_warning(room, monkeypatch) -> None:
    monkeypatch.setattr(reviewed_files, "FILE_BYTES_MAX", 50_000)
    files = {**contents(), "long.txt": b"a" * 50_001}
    warned, copy_of = await handed_in(room, files)
    assert warned == {"essay.rtf", "long.txt"}

    for reason in (TOO_SLOW, CRASHED):

        async def fail(*_job: object, reason: str = reason) -> None:
            raise ExtractionError(reason)

        with monkeypatch.context() as busy:
            busy.setattr(worker, "run_async", fail)
            assert {await copy_of(name) for name in files.keys() - {"project.7z"}} == {"FILE_NOT_PREPARED"}

    assert {name for name in files if await copy_of(name) == files[name]} == {*warned, "notes.txt"}
    assert await copy_of("broken.pdf") == await copy_of("project.7z") == "FILE_NOT_ANONYMOUS"
    assert parts_of(await copy_of("project.zip")) == {
        "project/main.py": b"print(1)",
        "project/unnamed1.py": b"",
    }
    cleaned = [await copy_of("essay.pdf"), *parts_of(await copy_of("essay.odt")).values()]
    assert not any(NAME in each for each in cleaned)


async def test_a_review_with_names_needs_no_warning_and_withholds_nothing(room) -> None:
    warned, copy_of = await handed_in(room, contents(), review_names=True)
    assert (warned, await copy_of("broken.pdf")) == (set(), contents()["broken.pdf"])
    assert "Ada Lovelace/main.py" in parts_of(await copy_of("project.zip"))


async def test_the_instructor_is_told_of_authors_who_had_no_warning(room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)

    async def warns(setting: str, label: str = "Confirm") -> bool:
        card = text_of(await grace.say(f"/changeassignment A1 {setting}"))
        await grace.press(label)
        return "not told to leave out their names" in card

    assert not await warns("reviews=1", "Cancel")
    await ada.say("/submit A1 By Ada.")
    await ada.press("Hand in")
    assert (await warns("reviews=1"), await warns("reviews=2")) == (True, False)
