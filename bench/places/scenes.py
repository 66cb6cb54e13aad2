"""What a whole class does at once, and the edit of a grade, with the requests that the real page makes."""

import re
from contextlib import AsyncExitStack
from hashlib import sha256
from itertools import count
from typing import Any

from bench.large_class import PASSWORD
from tests.bot.web.client import Json, Page, buttons_of

ROWS_IN_VIEW = 35
QUIZ_TEXT = "".join(f"{number}. Who elects leader {number}?\n* voters\n- clients\n\n" for number in range(10))
WORK = b"A leader is elected by a majority. " * 100


class Visitors:
    """The pages of one web chat. Each has signed in, and shows the overview."""

    def __init__(self, url: str, open_pages: AsyncExitStack) -> None:
        self._url = url
        self._open_pages = open_pages
        self._pages: dict[str, Page] = {}
        self._newcomers = count(20)

    async def of(self, username: str) -> Page:
        if username not in self._pages:
            page = self._pages[username] = await self._open_pages.enter_async_context(Page(self._url))
            await page.sign_in(username, PASSWORD)
            await page.request("GET", "api/overview?fresh=1")
        return self._pages[username]

    async def newcomer(self) -> Page:
        """A student who has done nothing yet."""
        return await self.of(f"student-{next(self._newcomers)}")


async def result(page: Page, name: str, data: object, **fields: object) -> Any:
    """Raises ValueError unless the action or query succeeds."""
    outcome = await page.act(name, data, **fields)
    if outcome.keys() & {"refusal", "question"}:
        raise ValueError(f"{name}: {outcome}")
    return outcome.get("result")


async def confirm_if_asked(page: Page) -> None:
    labels = [each["label"] for each in buttons_of(page.last)]
    if len(labels) > 1 and "Cancel" in labels:
        await page.press(labels[0])


async def publish_work(grace: Page) -> tuple[str, str]:
    """Returns the ids of a new quiz with a time limit, and of a new assignment."""
    await grace.say("/newquiz Votes +7d minutes=20", files=[await grace.upload("q.txt", QUIZ_TEXT.encode())])
    await confirm_if_asked(grace)
    await grace.say("/newassignment Proof 20 +7d Prove that a term has at most one leader.")
    await confirm_if_asked(grace)
    columns = (await result(grace, "gradebook", {"rowCount": 1}))["columns"]
    ids = {each["title"]: each["assignmentId"] for each in columns}
    return ids["Votes"], ids["Proof"]


async def _open_assignment(page: Page, assignment: str) -> None:
    await result(page, "assignments", {"item": assignment})
    await result(page, "note_look", {"place": "assignments", "item": assignment})


async def start_quiz(page: Page, quiz: str) -> None:
    await _open_assignment(page, quiz)
    card = await page.say(f"/quiz {quiz}", blocks=True)
    _question, attempt, version = map(int, re.findall(r"\d+", buttons_of(card)[0]["data"].partition("=")[2]))
    shown = {"quiz": quiz, "attempt": attempt, "version": version}
    await result(page, "start_quiz", {"shown": shown, "message": card["id"]})
    await page.shows("Who elects")
    await page.request("GET", "api/overview")
    await result(page, "assignments", {"item": quiz})


async def hand_in(page: Page, assignment: str) -> None:
    await _open_assignment(page, assignment)
    await page.request("POST", "api/view/item", json={"item": assignment})
    await page.request("POST", "api/view/content", json={"item": assignment, "sha256": ""})
    sheet = await result(page, "work_sheet", {"assignment": assignment})
    upload = await page.upload("proof.txt", WORK)
    file = {"name": "proof.txt", "sha256": sha256(WORK).hexdigest(), "photo": False}
    work = {"assignment": assignment, "text": "", "files": [file]}
    stamp = (await result(page, "press_hand_in", work))["stamp"]
    data = {"work": work, "uploads": [upload], "stamp": stamp, "title": sheet["title"], "refused": ""}
    if not (await result(page, "hand_in", data, effects=sheet["card"]["effects"]))["receipt"]:
        raise ValueError("The work was not handed in.")
    await page.poll()
    await page.request("GET", "api/overview")


async def open_gradebook(page: Page) -> Json:
    return dict(await result(page, "gradebook", {"rowCount": ROWS_IN_VIEW}))


async def edit_grade(page: Page, grid: Json, row: int) -> None:
    """Changes the score of the second assignment."""
    column, scores = grid["columns"][1], grid["rows"][row]
    seen = scores["cells"][1]
    cell = {"student": scores["student"], "value": 650, "seen": seen["value"], "attempt": seen["attempt"]}
    edit = {"assignment": column["assignmentId"], "maximum": column["maximum"], "cells": [cell]}
    outcome = await page.act("enter_scores", {"columns": [edit]})
    if "result" not in outcome:
        raise ValueError(f"The score was not saved: {outcome}")
    await page.poll()
    if "overview" in outcome:
        await result(page, "gradebook_rows", {"students": [scores["student"]]})
        return
    # The page of 0.9.0 cannot tell its own change from others.
    in_view = {"students": [each["student"] for each in grid["rows"]]}
    await result(page, "gradebook_rows", in_view)
    await result(page, "gradebook_rows", in_view)
    await page.request("GET", "api/overview")
    await result(page, "gradebook_rows", in_view)
