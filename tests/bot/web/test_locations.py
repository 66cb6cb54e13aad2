"""Only its sender gets the location of a picture, and the stored file stays as it was sent."""

from datetime import UTC, datetime, timedelta
from hashlib import sha256
from uuid import uuid4

import pytest

from bot.client import Assignment, AssignmentRules, Submission
from bot.core.messages import StoredFile
from tests.documents.located_files import has_location, located, unzipped, zipped
from tests.world import sign_in

pytestmark = pytest.mark.slow


async def people(room, *names: str):
    client = room.classroom.client
    return [client.as_user(await sign_in(client, name)) for name in names]


async def test_staff_get_work_without_its_location(room) -> None:
    grace, ada = await people(room, "grace", "ada")
    await grace.add_assignment(uuid4().hex, "Herons", "", 20, datetime.now(UTC) + timedelta(days=1))
    sent = {"IMG_0042.jpg": located(), "scan": located("TIFF"), "day.zip": zipped({"a.png": located("PNG")})}
    files = tuple([await ada.upload(name, "", content) for name, content in sent.items()])
    await ada.submit(uuid4().hex, "A1", "", files)
    work = await grace.get(Submission, "S1")
    assert [file.sha256 for file in work.files] == [sha256(each).hexdigest() for each in sent.values()]
    assert [(await ada.download("S1", file.sha256))[1] for file in files] == list(sent.values())

    jpeg, tiff, day = [(await grace.download("S1", file.sha256))[1] for file in files]
    assert not any(map(has_location, [jpeg, tiff, unzipped(day)["a.png"]]))
    assert (await grace.read_range(StoredFile("S1", files[0].sha256), 20, 300))[1] == jpeg[20:320]

    browser = await room.open("grace")
    (archive,) = (await browser.say("/download A1"))["files"]
    everything = unzipped(await browser.download(archive))
    assert {jpeg, tiff, day} < set(everything.values())


async def test_students_get_the_files_of_the_course_without_a_location(room) -> None:
    grace, ada = await people(room, "grace", "ada")
    solved = b"### BEGIN SOLUTION\nSECRET\n### END SOLUTION\n"
    sent = {"heron.webp": located("WEBP"), "lab.zip": zipped({"a.jpg": located(), "lab.py": solved})}
    files = tuple([await grace.upload(name, "", content) for name, content in sent.items()])
    due = datetime.now(UTC) + timedelta(days=1)
    await grace.add_assignment(uuid4().hex, "Herons", "", 20, due, AssignmentRules(files=files))
    listed = (await ada.get(Assignment, "A1")).rules.files
    (_header, picture), (header, lab) = [await ada.download("A1", file.sha256) for file in listed]
    assert header == listed[1]
    assert not any(map(has_location, [picture, unzipped(lab)["a.jpg"]]))
    assert b"SECRET" not in unzipped(lab)["lab.py"]
    assert (await grace.download("A1", files[0].sha256))[1] == sent["heron.webp"]
