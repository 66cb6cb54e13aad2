"""Course files with a marker in each hidden place, and a client that looks for it."""

import io
import json
import random
import zipfile
from collections.abc import AsyncIterator
from contextlib import suppress
from typing import Any
from uuid import uuid4

import grpc

from documents.formats import Format
from protos import lms_pb2 as lms
from protos.lms_pb2_grpc import LmsServiceStub
from tests.documents.sample_texts import HIDDEN, HIDDEN_CELLS, UNCLEAR

MARKER = "zebra"
PUBLIC = "Herons are counted at dawn, when they leave the colony."


def course_files(seed: int) -> dict[str, bytes]:
    def text(format_: Format) -> str:
        forms = [*HIDDEN[format_], *UNCLEAR.get(format_, ())]
        random.Random(seed).shuffle(forms)
        return "\n\nshown\n\n".join([PUBLIC, *forms])

    texts = {
        "notes.md": text(Format.MARKDOWN),
        "sheet.tex": text(Format.LATEX),
        "lab.py": text(Format.CODE),
        "page.html": text(Format.HTML),
        "lab.ipynb": json.dumps({"cells": [cell for cells in HIDDEN_CELLS for cell in cells]}),
    }
    with zipfile.ZipFile(packed := io.BytesIO(), "w") as archive:
        for name, content in texts.items():
            archive.writestr(name, content)
    return {**{name: content.encode() for name, content in texts.items()}, "all.zip": packed.getvalue()}


class Client:
    """A client of the student's own, which keeps all that it receives."""

    def __init__(self, channel: grpc.aio.Channel, token: str) -> None:
        self._stub = LmsServiceStub(channel)
        self._options: Any = {"metadata": (("authorization", f"Bearer {token}"),), "timeout": 60}
        self.received: list[bytes] = []

    async def get(self, **request: Any) -> list[lms.Item]:
        with suppress(grpc.aio.AioRpcError):
            response = await self._stub.Get(lms.GetRequest(**request), **self._options)
            self.received.append(response.SerializeToString())
            return list(response.items)
        return []

    async def items(self) -> AsyncIterator[lms.Item]:
        """Those of all lists, each also by its id, and those of the events up to the assignment."""
        for kind in lms.Kind.values():
            for item in await self.get(kind=kind):
                for each in [item, *await self.get(kind=kind, id=item.id)]:
                    yield each
        events = self._stub.Watch(lms.WatchRequest(cursor="1.0"), **self._options)
        async for event in events:
            self.received.append(event.SerializeToString())
            yield event.item
            if event.item.HasField("assignment"):
                events.cancel()
                break

    async def download(self, **request: Any) -> bytes | str:
        """The content, or the text of the refusal."""
        try:
            parts = [
                each async for each in self._stub.Download(lms.DownloadRequest(**request), **self._options)
            ]
        except grpc.aio.AioRpcError as error:
            return str(error.details())
        content = b"".join(each.chunk for each in parts)
        self.received += [parts[0].SerializeToString(), *unpacked(content)]
        return content

    async def post(self, **request: Any) -> None:
        response = await self._stub.Post(lms.PostRequest(request_id=uuid4().hex, **request), **self._options)
        self.received.append(response.SerializeToString())

    async def correct(self, text: str) -> None:
        response = await self._stub.CorrectSpelling(lms.CorrectSpellingRequest(text=text), **self._options)
        self.received.append(response.SerializeToString())


def unpacked(content: bytes) -> list[bytes]:
    if not content.startswith(b"PK"):
        return [content]
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return [part for name in archive.namelist() for part in unpacked(archive.read(name))]
