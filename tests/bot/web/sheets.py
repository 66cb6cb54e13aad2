"""The requests of the sheet on which a student hands in, for a page without a browser."""

from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any
from uuid import uuid4

from tests.bot.web.client import Json, Page


def words_in(value: object) -> str:
    """The texts in blocks."""
    if isinstance(value, dict):
        return str(value["text"]) if "text" in value else " ".join(map(words_in, value.values()))
    return (
        " ".join(map(words_in, value)) if isinstance(value, list) else value if isinstance(value, str) else ""
    )


@dataclass
class Sheet:
    page: Page
    assignment: str
    files: dict[str, bytes] = field(default_factory=dict)
    text: str = ""
    are_photos: bool = False
    card: Json = field(default_factory=dict)
    title: str = ""
    stamp: str = ""
    uploads: list[str] = field(default_factory=list)
    request_id: str = ""

    @property
    def work(self) -> Json:
        files = [
            {"name": name, "sha256": sha256(content).hexdigest(), "photo": self.are_photos}
            for name, content in self.files.items()
        ]
        return {"assignment": self.assignment, "text": self.text, "files": files}

    async def open(self) -> Json:
        """Returns the outcome of the query."""
        outcome = await self.page.act("work_sheet", {"assignment": self.assignment})
        self.card = outcome.get("result", {}).get("card") or {}
        self.title = outcome.get("result", {}).get("title", "")
        return outcome

    async def press(self, **fields: Any) -> None:
        self.request_id = str(uuid4())
        self.stamp = (await self.page.act("press_hand_in", self.work, **fields))["result"]["stamp"]

    async def upload(self, files: dict[str, bytes] | None = None) -> None:
        self.uploads = [await self.page.upload(*each) for each in (files or self.files).items()]

    async def send(self, **data: Any) -> Json:
        """Returns the outcome. A refusal with a card prepares the next call, which confirms that."""
        data = {"work": self.work, "uploads": self.uploads, "stamp": self.stamp, **data}
        data |= {"title": self.title, "refused": self.card["refused"]}
        outcome = await self.page.act("hand_in", data, id=self.request_id, effects=self.card["effects"])
        if card := outcome.get("result", {}).get("card"):
            self.card, self.request_id = card, str(uuid4())
        return outcome
