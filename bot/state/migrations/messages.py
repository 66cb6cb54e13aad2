"""Converts stored messages for version 13."""

import json
import re
import sqlite3
from typing import Final

_QUIZ_PAGES_OF_0_6: Final = """
SELECT DISTINCT message.id FROM message, json_each(document, '$.blocks') AS block
WHERE instr(document, 'QuizPage') AND json_extract(block.value, '$.kind') = 'QuizPage'
    AND json_extract(block.value, '$.version') IS NULL
"""
_WITH_RECEIPTS: Final = """
SELECT id FROM message
WHERE (instr(document, 'Receipt') OR instr(document, 'Quittung')) AND NOT json_extract(document, '$.own')
"""
_RECEIPT_LINE: Final = re.compile(r"^(?:Receipt|Quittung): S\d+-\d+-\d+-[0-9a-f]{16}$", re.MULTILINE)
_TIME_LINE: Final = re.compile(r"^(?:Time|Zeit): .*", re.MULTILINE)
_WITH_ARROWS: Final = r"SELECT id FROM message WHERE instr(document, '\u25c0') OR instr(document, '\u25b6')"
"""The JSON of a document has escapes for "◀" and "▶"."""
_PAGE_OPTION: Final = re.compile(r":(?:page|read)=\d")


def convert_quiz_pages(database: sqlite3.Connection) -> None:
    """Release 0.6.0 had the quiz's version only in each question's call, as in "quiz:A1:question=2/1/0"."""
    for (number,) in database.execute(_QUIZ_PAGES_OF_0_6).fetchall():
        (stored,) = database.execute("SELECT document FROM message WHERE id = ?", (number,)).fetchone()
        message = json.loads(stored)
        for page in (each for each in message["blocks"] if each["kind"] == "QuizPage"):
            for question in page["questions"]:
                page["version"] = int(question["call"].rpartition("/")[2])
                question["pictures"] = []
        document = json.dumps(message, separators=(",", ":"))
        database.execute("UPDATE message SET document = ? WHERE id = ?", (document, number))


def note_proofs(database: sqlite3.Connection) -> None:
    """Finds the receipts of hand-ins, which earlier releases had only in the text of a reply."""
    for (number,) in database.execute(_WITH_RECEIPTS).fetchall():
        (stored,) = database.execute("SELECT document FROM message WHERE id = ?", (number,)).fetchone()
        message = json.loads(stored)
        text = "".join(span["text"] for span in message["spans"])
        proofs = [{"receipt": line, "heading": []} for line in _RECEIPT_LINE.findall(text)]
        if not proofs:
            continue
        # Only the reply to the hand-in itself is "saved". The headline of any other can name a teammate.
        if message.get("kind") == "saved":
            proofs[0]["heading"] = [text.partition("\n")[0], *_TIME_LINE.findall(text)]
        document = json.dumps(message | {"proofs": proofs}, separators=(",", ":"))
        database.execute("UPDATE message SET document = ? WHERE id = ?", (document, number))


def note_turns(database: sqlite3.Connection) -> None:
    """Finds buttons such as "Next ▶", which the page of earlier releases knew by their arrows."""
    for (number,) in database.execute(_WITH_ARROWS).fetchall():
        (stored,) = database.execute("SELECT document FROM message WHERE id = ?", (number,)).fetchone()
        message = json.loads(stored)
        for row in message.get("buttons", ()):
            if all(button["label"].startswith("◀") or button["label"].endswith("▶") for button in row):
                for button in row:
                    button["turns"] = "page" if _PAGE_OPTION.search(button["data"]) else "step"
        document = json.dumps(message, separators=(",", ":"))
        database.execute("UPDATE message SET document = ? WHERE id = ?", (document, number))


def convert_unfinished_replies(database: sqlite3.Connection) -> None:
    """Notes which of them are notifications. Earlier releases knew those by their bell."""
    for number, stored in database.execute("SELECT number, reply FROM unfinished").fetchall():
        reply = json.loads(stored)
        text = "".join(span[0] for span in reply["text"])
        reply |= {"commands": [], "is_notification": text.startswith("🔔")}
        database.execute("UPDATE unfinished SET reply = ? WHERE number = ?", (json.dumps(reply), number))
