"""A marker stands in every hidden place of every kind of file, and in nothing that a student can obtain."""

import json
from contextlib import aclosing
from datetime import timedelta
from hashlib import sha256
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import grpc
import pytest
from google.protobuf.json_format import MessageToDict

from bot.client import Assignment, AssignmentRules, EmbeddedFile, NewMaterial
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.memory.shown_answers import ShownAnswers
from documents.screening import instructions_digest
from protos import lms_pb2 as lms
from protos.tutor_pb2 import ANSWER_MODE_QUOTED, GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.bot.commands.chatting import Chat, chat_of
from tests.bot.web.client import Page
from tests.bot.web.serving import serving
from tests.query_client import Queries
from tests.secrecy.hidden_places import MARKER, PUBLIC, Client, course_files, unpacked
from tests.seeds import seeds
from tests.solo.classroom import seated, time_of_day
from tests.solo.tutor import WholeTutor
from tests.waiting import eventually

pytestmark = pytest.mark.slow

QUESTION = "When are herons counted?"


async def publish(grace: Chat, ada: Chat, files: dict[str, bytes]) -> None:
    """Each file becomes a material, an attachment and an included file. The Markdown is also a task, and
    the tutor quotes from the materials into the FAQ."""
    stored = [await grace.lms.upload(name, "", content) for name, content in files.items()]
    await grace.lms.approve_files(
        [*(file.sha256 for file in stored), instructions_digest(files["notes.md"].decode())]
    )
    for number, file in enumerate(stored):
        await grace.lms.post(f"material-{number}", NewMaterial(title=file.name, file=file))
    await grace.lms.record_embedded(
        "M1", stored[0].sha256, [EmbeddedFile(path=each.name, file=each) for each in stored]
    )
    # While a task with the same text is open, the tutor would not quote it.
    await ada.lms.ask_tutor("question", QUESTION)

    async def is_answered() -> bool:
        return bool((await Queries(ada.lms).query("Q1")).answers)

    await eventually(is_answered)
    await Queries(grace.lms).endorse("endorsement", "Q1")
    await Queries(grace.lms).answer("publication", "Q1", "", publish=True)
    due, rules = time_of_day() + timedelta(days=2), AssignmentRules(files=tuple(stored))
    await grace.lms.add_assignment("assignment", "Herons", files["notes.md"].decode(), 5, due, rules)


def listed_files(value: Any) -> list[dict[str, str]]:
    if isinstance(value, dict):
        return [value] if {"sha256", "name"} <= value.keys() else listed_files(list(value.values()))
    return [file for each in value for file in listed_files(each)] if isinstance(value, list) else []


async def from_the_viewer(page: Page, item_ids: list[str], members: int) -> list[bytes]:
    """Each part of the items: as a view, as its source and as a download, and each file of an archive."""
    received = []

    async def fetch(method: str, route: str, **options: Any) -> bytes:
        response, body = await page.send(method, f"api/view/{route}", **options)
        assert response.status == 200, body
        received.extend([repr(response.headers).encode(), *unpacked(body)])
        return body

    for item in item_ids:
        for part in json.loads(await fetch("POST", "item", json={"item": item}))["parts"]:
            which = {"item": item, "sha256": part["sha256"]}
            inside = [{"member": number} for number in range(members) if part["name"].endswith(".zip")]
            for place in ({}, {"source": True}, *inside):
                await fetch("POST", "content", json=which | place)
            if part["sha256"]:
                await fetch("GET", "download", params=which)
    return received


@pytest.mark.parametrize("seed", seeds(10))
async def test_nothing_that_a_student_can_obtain_tells_of_a_hidden_part(seed: int, tmp_path: Path) -> None:
    files, told_to_tutor = course_files(seed), []
    originals = [sha256(content).hexdigest() for content in files.values()]

    def respond(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        """Quotes a whole passage."""
        told_to_tutor.append(request.context.SerializeToString())
        found = next(each for each in request.context.passages if PUBLIC in each.text)
        source = {"material_id": found.material_id, "quote": found.text}
        return GetLLMAnswerResponse(
            query_id=request.query_id, answer=found.text, sources=[source], mode=ANSWER_MODE_QUOTED
        )

    async with (
        seated(tutor=WholeTutor(respond)) as classroom,
        grpc.aio.insecure_channel(classroom.address) as channel,
    ):
        registry = build_registry(classroom.client, Calendar(time_of_day, ZoneInfo("UTC")), ShownAnswers())
        grace, ada = [await chat_of(classroom.client, registry, name) for name in ("grace", "ada")]
        await publish(grace, ada, files)
        classroom.start_indexing_sheets()
        client = Client(channel, ada.token)

        async def is_ready() -> bool:
            return all(file.size for file in (await ada.lms.get(Assignment, "A1")).rules.files)

        await eventually(is_ready)
        assert PUBLIC in repr(await ada.lms.faq())

        downloads = 0
        async with aclosing(client.items()) as items:
            async for item in items:
                for file in listed_files(MessageToDict(item)):
                    content = await client.download(item_id=item.id, sha256=file["sha256"], as_student=True)
                    assert (sha256(content).hexdigest(), str(len(content))) == (file["sha256"], file["size"])
                    downloads += 1
        assert downloads > 6 * len(files)
        # A right guess at an original gets the same answer as a wrong one.
        for way in ({"item_id": "M1"}, {"item_id": "A1"}, {"item_id": "M1", "page": {}}, {"own_data": True}):
            assert len({await client.download(sha256=guess, **way) for guess in ["0" * 64, *originals]}) == 1
        assert isinstance(await client.download(own_data=True), bytes)
        await client.post(reading={"material_id": "M1"})
        await client.post(submission={"assignment_id": "A1", "text": "At dawn."})
        await client.correct("What is a zebrra?")

        async def is_indexed() -> bool:
            return classroom.kinds["index_sheet"] == len(files)

        await eventually(is_indexed)
        hits = await client.get(kind=lms.KIND_SEARCH_HIT, filter={"words": "shown"}, page_size=100)
        assert {"notes.md", "all.zip"} <= {hit.search_hit.file_name for hit in hits}
        for kind in (lms.KIND_MATERIAL, lms.KIND_FAQ_ENTRY, lms.KIND_SEARCH_HIT):
            assert await client.get(kind=kind, filter={"words": "herons"})
            assert not await client.get(kind=kind, filter={"words": MARKER})

        replies = [await ada.run("assignments", assignment="A1")]
        for number in range(1, len(files) + 1):
            replies += [await ada.run("materials", which=f"M{number}", **way) for way in ({}, {"text": 2})]
        in_chat = [reply.text.plain.encode() for reply in replies]
        in_chat += [part for reply in replies for file in reply.files for part in unpacked(file.content)]

        async with (
            serving(classroom.client, tmp_path) as served,
            Page(served.url) as page,
            Page(served.url) as staff,
        ):
            item_ids = ["A1", *(f"M{number + 1}" for number in range(len(files)))]
            # The viewer keeps its views for the whole class, also those that it made for the staff.
            await staff.sign_in("grace")
            assert MARKER.encode() in b"".join(await from_the_viewer(staff, ["M1"], 0))
            await page.sign_in("ada")
            in_viewer = await from_the_viewer(page, item_ids, len(files) - 1)
            guesses = [{"item": "M1", "sha256": guess} for guess in ("0" * 64, originals[0])]
            for method, route, key in (("POST", "content", "json"), ("GET", "download", "params")):
                wrong, right = [
                    await page.send(method, f"api/view/{route}", **{key: each}) for each in guesses
                ]
                assert (wrong[0].ok, wrong[1]) == (False, right[1])

        assert (await grace.lms.download("M1"))[1] == files["notes.md"]
    for obtained in (client.received, in_chat, in_viewer, told_to_tutor):
        everything = b"\n".join(obtained).decode(errors="replace")
        assert PUBLIC in everything
        assert [secret for secret in (MARKER, *originals) if secret in everything] == []
