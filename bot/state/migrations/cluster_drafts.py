"""Continues the drafts of 0.6.0, whose bots kept one document for each student in the cluster."""

import json
from collections.abc import Container
from dataclasses import fields, replace
from hashlib import sha256
from typing import Any

from bot.client import LmsClient
from bot.client.drafts import as_message, change_to
from bot.core.chat_state import Dialog, StoredDraft, Timing
from bot.core.command import Command
from bot.core.drafts.drafts import DRAFTS_MAX, texts_of, with_texts
from bot.core.messages import FileRef
from protos import lms_pb2 as lms

_INVALID = ValueError, TypeError, LookupError, AttributeError, OverflowError, RecursionError


async def convert_document(client: LmsClient, command: Command, found: lms.GetDraftsResponse) -> set[str]:
    """Makes attempts of the document's drafts, and adds them to `found`. Returns the keys of the parts that
    were handed in or deleted, which stay in the document. Raises LmsError."""
    try:
        sections = json.loads(found.drafts.document or "{}")
        dropped = {key for each in sections.values() for key in each["dropped"]}
        drafts = [
            as_message(_draft(command, each, section["digests"]), service, _open_in(section, each))
            for service in ("web", "telegram")
            if (section := sections.get(service))
            for each in section["drafts"][-DRAFTS_MAX:]
        ]
    except _INVALID:  # a student can store any document with a client of their own
        return set()
    for draft in drafts:
        if change := change_to(draft, StoredDraft(draft.key, ""), with_card=True):
            found.own.CopyFrom(await client.change_draft(change))
    if drafts:
        emptied = {service: {**each, "drafts": [], "digests": {}} for service, each in sections.items()}
        await client.save_drafts(
            lms.SavedDrafts(version=found.drafts.version + 1, document=json.dumps(emptied))
        )
    return dropped


def without_dropped(command: Command, draft: Dialog, dropped: Container[str]) -> Dialog:
    """For a draft in the bot's own state, which may have ended on another device before the upgrade."""

    def is_kept(message: str, handle: str | None) -> bool:
        return sha256(ascii((draft.origin, message, handle)).encode()).hexdigest()[:12] not in dropped

    texts = [part for part in texts_of(command, draft) if is_kept(part[0], None)]
    files = tuple(file for file in draft.files if is_kept(file.message, file.handle))
    return replace(with_texts(command, draft, texts), files=files)


def _open_in(section: dict[str, Any], draft: dict[str, Any]) -> str:
    return section["opened"]["chat"] if section["opened"]["origin"] == draft["origin"] else ""


def _draft(command: Command, content: dict[str, Any], digests: dict[str, str]) -> Dialog:
    draft = Dialog(
        command.name,
        content["request_id"],
        "",
        content["expires_at"],
        {"assignment": content["item"]} if content["item"] else {},
        tuple(FileRef(**each, sha256=digests.get(each["handle"], "")) for each in content["files"]),
        effects=content["effects"],
        last_input=content["last_input"],
        origin=content["origin"],
        timing=Timing(**{each.name: content[each.name] for each in fields(Timing) if each.name in content}),
    )
    return with_texts(command, draft, content["texts"])
