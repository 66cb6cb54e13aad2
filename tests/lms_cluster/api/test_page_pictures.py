"""Who gets a page of a PDF as a picture."""

import time

import pytest
from google.protobuf.timestamp_pb2 import Timestamp

from protos import lms_pb2 as lms
from tests.documents.office_files import MOVING, deck
from tests.lms_cluster.cluster import Person, refusal
from tests.lms_cluster.drawn_pdf import document, text

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


async def page(reader: Person, item_id: str, sha256: str = "", number: int = 1, excerpt: str = "") -> bytes:
    request = lms.DownloadRequest(
        item_id=item_id, sha256=sha256, page=lms.QuotedPage(number=number, excerpt=excerpt)
    )
    call = reader.cluster.lms("n1").Download(request, timeout=60, metadata=reader.metadata)
    return b"".join([part.chunk async for part in call])


async def test_a_student_gets_no_page_of_a_file_that_they_cannot_download(grace: Person, ada: Person) -> None:
    old, new = [
        lms.NewMaterial(title="Sheet", file=await grace.upload(document(text(72, 100, words)), name="a.pdf"))
        for words in ("The result is 42.", "Find the result.")
    ]
    id_ = (await grace.post(material=old)).item.id
    assert (await page(ada, id_)).startswith(b"\xff\xd8")
    assert (await refusal(page(Person(ada.cluster, "nobody", "forged"), id_))).reason == "SESSION_ENDED"

    await grace.post(material_version=lms.NewMaterialVersion(material_id=id_, material=new))
    assert (await refusal(page(ada, id_, old.file.sha256))).code == "NOT_FOUND"

    tomorrow = Timestamp(seconds=int(time.time()) + 86_400)
    later = await grace.post(
        scheduled_material=lms.NewScheduledMaterial(at=tomorrow, material=new, material_id=id_)
    )
    for hidden in (id_, later.item.id):
        assert (await refusal(page(ada, hidden))).code == "NOT_FOUND"

    due = Timestamp(seconds=tomorrow.seconds + 86_400)
    exam = await grace.post(
        assignment=lms.NewAssignment(title="Exam", opens=tomorrow, due=due, files=[new.file])
    )
    for sha256 in ("", new.file.sha256):
        assert (await refusal(page(ada, exam.item.id, sha256))).code == "NOT_FOUND"


async def test_an_excerpt_is_drawn_only_from_a_material_that_the_student_may_open(
    grace: Person, ada: Person
) -> None:
    material = lms.NewMaterial(title="Herons", file=await grace.upload(deck(), name="herons.pdf"))
    id_ = (await grace.post(material=material)).item.id
    assert (await page(ada, id_, number=5, excerpt=MOVING)).startswith(b"\xff\xd8")
    assert await page(ada, id_, number=1, excerpt=MOVING) == b""
    await grace.post(material_withdrawal=lms.NewMaterialWithdrawal(material_id=id_))
    assert (await refusal(page(ada, id_, number=5, excerpt=MOVING))).code == "NOT_FOUND"
