"""A quiz as a page shows it."""

from tests.bot.web.client import Json, Page

QUESTIONS = """Who leads?
- one
* two
> Hidden reason.

Which word?
= hiddenword

How many?
= 4711

Why?
[essay]"""
SHOWN = {"quiz": "A1", "attempt": 1, "version": 0}


async def opened(room, questions: str = QUESTIONS, options: str = "") -> tuple[Page, Json]:
    grace = await room.open("grace")
    await grace.say(f"/newquiz Raft +7d {options}", files=[await grace.upload("q.txt", questions.encode())])
    await grace.press("Confirm")
    ada = await room.open("ada")
    return ada, await ada.say("/quiz Raft", blocks=True)


def essay(words: str) -> Json:
    return {"shown": SHOWN, "question": 3, "kind": "essay", "words": words, "replaces": 0}
