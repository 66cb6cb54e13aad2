"""/whoami export: everything that is stored about the user, as a zip archive."""

import json
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import asdict
from datetime import datetime

from bot.chat import Chat
from bot.client import OwnData
from bot.content.files.archives import NamesInFolder, numbered, portable_name
from bot.content.files.sent_archives import divided, packed
from bot.core.i18n import _
from bot.core.messages import ArchiveMember, Reply, StoredFile
from bot.replies import card

EXPORT = "export"


async def export(chat: Chat) -> Reply:
    """In Telegram it sends several archives if the files are too large for one."""
    data = await chat.lms.own_data()
    now = chat.calendar.now().astimezone(chat.calendar.zone)
    files = list(_files(data, now))
    data["chat_settings"] = [asdict(chat.settings)]
    data["chat_draft"] = [
        {"command": each.command, **each.words, "files": [file.name for file in each.files]}
        for each in chat.drafts
    ]
    if history := chat.host.history_of([chat.username, *(await chat.lms.account()).former_usernames]):
        data["chat_history"] = history
    document = json.dumps(data, ensure_ascii=False, indent=2)
    texts = [
        ArchiveMember("README.txt", now, _readme().encode()),
        ArchiveMember("data.json", now, document.encode()),
    ]
    division = await divided(chat, [*texts, *files])
    for number, part in enumerate(division.parts, start=1):
        name = numbered(f"homeroom-{chat.username}", ".zip", number, len(division.parts))
        archive = await packed(chat, name, part)
        if number < len(division.parts):
            await chat.send(card(name, files=[archive]))
    return card(
        _("Your data"),
        _("The archive has everything that the course has stored about you, including your questions."),
        _("Nobody is told of this export. An administrator can erase your data."),
        files=[archive, *division.too_large],
    )


def _files(data: OwnData, now: datetime) -> Iterator[ArchiveMember]:
    """Yields the files, in a folder for each submission, and adds their paths to the rows of `data`."""
    names: dict[str, NamesInFolder] = defaultdict(NamesInFolder)
    folders = {
        row["id"]: f"submissions/{row['assignment']}-{row['id']}" for row in data.get("submission", ())
    }
    for row in data.get("submission", ()):
        if row["text"]:
            folder = folders[row["id"]]
            yield ArchiveMember(f"{folder}/{names[folder].unique('text.txt')}", now, row["text"].encode())
    paths: dict[tuple[str, str], str] = {}
    for table, rows in data.items():
        for row in (each for each in rows if "file_sha256" in each):
            folder = folders.get(row.get("submission", ""), table)
            folder += "/feedback" if table == "feedback_file" else ""
            key = (folder, row["file_sha256"])
            # Each version of a grade repeats its files.
            if key not in paths:
                paths[key] = f"{folder}/{names[folder].unique(portable_name(row.get('name', '')))}"
                yield ArchiveMember(paths[key], now, StoredFile("", row["file_sha256"]), row["file_size"])
            row["path"] = paths[key]


def _readme() -> str:
    return _(
        "This archive has your data from Homeroom.\n\n"
        "submissions: a folder for each submission, with its text, its files and the feedback files.\n"
        "data.json: your account, submissions, released grades, quiz answers, extensions, teams, regrade "
        "requests, questions with their answers, the materials that you have opened, and your actions in the "
        "audit log. Times are in UTC. A1 is an assignment, S1 a submission, Q1 a question, M1 a material.\n\n"
        "It shows which questions you have asked. Keep it private.\n"
    )
