"""Converts the stored messages of the web chat for version 13."""

import json
import sqlite3
from typing import Final

_QUIZ_PAGES_OF_0_6: Final = """
SELECT DISTINCT message.id FROM message, json_each(document, '$.blocks') AS block
WHERE instr(document, 'QuizPage') AND json_extract(block.value, '$.kind') = 'QuizPage'
    AND json_extract(block.value, '$.version') IS NULL
"""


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
