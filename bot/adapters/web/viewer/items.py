"""Reads what the panel shows from the classroom, with the user's session: the nodes decide what they get."""

import json
import posixpath
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from dataclasses import replace
from typing import Any

from bot.adapters.web.responses import bad_request
from bot.adapters.web.viewer import workers
from bot.adapters.web.viewer.jobs import INSTRUCTIONS, TYPED, Job, Place, Shown
from bot.adapters.web.viewer.office import with_pages
from bot.adapters.web.viewer.reports import report_view
from bot.arguments import is_item_id
from bot.arguments.titles import submission_label
from bot.chat import Chat
from bot.client import (
    Assignment,
    File,
    LmsError,
    Material,
    NewMaterial,
    PeerReview,
    Scheduled,
    Submission,
    Trial,
)
from bot.content.autograder import trials
from bot.content.files.office_pages import convert_ahead
from bot.content.files.stored_content import content_of
from bot.content.reading.display import Display
from bot.core.i18n import _
from bot.core.messages import ATTACHMENT_BYTES_MAX, OutgoingFile, Role, StoredFile
from bot.core.references import plain_titles, reference
from documents.addresses import FIGURES, is_picture, path_key, recording_type, written_paths
from documents.errors import TOO_BIG, ExtractionError
from documents.formats import Format, format_of
from documents.student_copy import can_hide_parts

Work = Submission | PeerReview
Item = Material | Scheduled | Assignment | Work
Json = dict[str, Any]

_KINDS = ("M", "P", "A", "S", "B")
_TRIAL = "V"
OWN, AS_STUDENT = "own", "student"
"""The values of `report`: as the reader may see it, and that of a trial as a student would."""


async def describe(chat: Chat, item_id: str) -> Json:
    """The title, and the parts between which the reader can switch. A part without `sha256` is no file."""
    if is_item_id(item_id, _TRIAL):
        views = {OWN: _("All tests"), AS_STUDENT: _("Student view")}
        return {"title": _("Trial"), "parts": [_report_part(name, view) for view, name in views.items()]}
    item = await _item(chat, item_id)
    parts = [{"name": file.name, "sha256": file.sha256} for file in _files(item)]
    if isinstance(item, Submission):
        convert_ahead(chat, item, chat.username)
        assignment = await chat.lms.get(Assignment, item.assignment_id)
        title = _work_title(chat, item, assignment)
        if assignment.autograded and (run := await chat.lms.test_run(item.id)) and run.report:
            parts.append(_report_part(_("Tests"), OWN))
        text = _("Text") if item.text.strip() else ""
    elif isinstance(item, PeerReview):
        title, text = _("Peer review"), _("Text") if item.text.strip() else ""
    else:
        title = _title(item)
        text = _("Instructions") if isinstance(item, Assignment) and item.instructions.strip() else ""
    return {
        "title": title,
        "parts": [*([{"name": text, "sha256": ""}] if text else []), *parts],
        "recipients": _recipients(chat, item),
    }


def _recipients(chat: Chat, item: Item) -> list[str]:
    """Returns where this user can send a selected passage."""
    if not isinstance(item, Material | Assignment):
        return []
    return {Role.STUDENT: ["tutor", "thread"], Role.INSTRUCTOR: ["thread"]}.get(chat.role, [])


def _report_part(name: str, view: str) -> Json:
    return {"name": name, "sha256": "", "report": view}


async def tests_view(chat: Chat, item_id: str, view: str) -> bytes:
    report = None
    notes: list[str] = []
    if is_item_id(item_id, _TRIAL):
        trial = await chat.lms.get(Trial, item_id)
        report, notes = (
            (trial.report, trials.points_lines(trial)) if view == OWN else (trial.student_report, [])
        )
        report = report or trial.report
    elif is_item_id(item_id, "S") and (run := await chat.lms.test_run(item_id)):
        report = run.report
    if report is None:
        raise bad_request()
    return report_view(report, notes, for_staff=chat.role is Role.INSTRUCTOR and view == OWN)


async def part_view(chat: Chat, item_id: str, sha256: str, place: Place) -> bytes:
    """A file of the item, or its own text. Staff also get the students' copy, as on the pages in the chat:
    their screen may be on the projector."""
    if place.excerpt and isinstance(material := await _item(chat, item_id), Material) and material.file:
        sha256 = material.file.sha256  # a quote knows only its material
    if sha256:
        file = await chat.lms.streamed_file(StoredFile(item_id, sha256, as_student=True))
        notes = []
        is_filtered = can_hide_parts(format_of(file.name)) and not (
            is_item_id(item_id, "S") or is_item_id(item_id, "Q")
        )
        if is_filtered and file.stream and file.stream.version != sha256 and chat.role is Role.INSTRUCTOR:
            notes.append(_("Solutions and other hidden parts are left out, as for students."))
        address = f"api/view/download?item={item_id}&sha256={sha256}&student=yes&unnamed=yes"
        return await file_view(chat, file, place, address, notes)
    item = await _item(chat, item_id)
    if isinstance(item, Assignment):
        job = Job("", item.instructions.encode(), place, INSTRUCTIONS, is_for_class=True)
        return await _view(chat, item, job)
    if isinstance(item, Work):
        return await _view(chat, item, Job("", item.text.encode(), place, TYPED))
    raise bad_request()


async def file_view(
    chat: Chat, file: OutgoingFile, place: Place, address: str, notes: list[str] | None = None
) -> bytes:
    """A player gets its file from `address`. Raises ExtractionError."""
    if media_type := recording_type(file.name):
        view = await _transcript(chat, file.stored, place)
        view["root"] |= {"kind": media_type.partition("/")[0], "address": address}
        player = Shown(json.dumps(view).encode(), [], [], [])
        return player.response(pictures={}, links={}, notes=[], byStaff=False)
    version = file.stream.version if file.stream else ""
    if not version and file.size > ATTACHMENT_BYTES_MAX:  # a streamed archive has no ranges
        raise ExtractionError(TOO_BIG)
    job, item = Job(file.name, await content_of(chat.lms, file), place, version=version), None
    is_for_class = file.stored is not None and is_item_id(file.stored.item, "M", "P", "A")
    stands_alone = is_picture(file.name) or format_of(file.name) is Format.PDF
    if file.stored and is_item_id(file.stored.item, *_KINDS) and not stands_alone:
        item = await _item(chat, file.stored.item)
        if isinstance(item, Material | Scheduled) and file.stored.sha256 in {
            each.sha256 for each in _files(item)
        }:
            job = replace(job, title=_title(item), extracted=item.text, headings=item.headings)
    job = replace(job, is_for_class=is_for_class, is_work=isinstance(item, Work))
    with ExitStack() as stack:
        return await _view(chat, item, await with_pages(chat, job, stack), notes)


async def _transcript(chat: Chat, recording: StoredFile | None, place: Place) -> Json:
    """The view of a recording's captions. It is empty if they cannot be read, so that the recording plays."""
    empty: Json = {"root": {"children": []}, "notes": []}
    if recording is None or not is_item_id(recording.item, "M", "P"):
        return empty
    item = await _item(chat, recording.item)
    material = item.material if isinstance(item, Scheduled) else item
    is_current = any(each.sha256 == recording.sha256 for each in _files(item))
    if not (is_current and isinstance(material, Material | NewMaterial) and material.captions):
        return empty
    with suppress(ExtractionError, LmsError):
        file = await chat.lms.streamed_file(StoredFile(item.id, material.captions.sha256, as_student=True))
        version = file.stream.version if file.stream else ""
        wanted = Place(quotes=place.quotes, position=place.position)
        job = Job(file.name, await content_of(chat.lms, file), wanted, is_for_class=True, version=version)
        view: Json = json.loads((await workers.run_for_class(job)).view)
        if view["root"]["kind"] == "transcript":
            return view
    return empty | {"notes": [_("I cannot show the captions right now.")]}


async def _view(chat: Chat, item: Item | None, job: Job, notes: list[str] | None = None) -> bytes:
    """The response: the worker's view, and what the addresses in it lead to."""
    pictures: dict[str, Json] = {}
    links: dict[str, str] = {}
    run = workers.run_for_class if job.is_for_class and not job.place.find else workers.run
    if item is None or isinstance(item, Work) or job.place.member is not None:
        shown = await run(job)
        if isinstance(item, Work) and job.place.member is None:
            pictures = handed_in_pictures(item.id, item.files, shown)
    else:
        display = Display(chat, item)
        shown = await display.with_includes(
            lambda included: run(replace(job, included=dict(included))), lambda read: read.includes
        )
        for address in shown.pictures:
            if found := await display.file(address):
                pictures[address] = {"item": found[0], "sha256": found[1].sha256}
        for address in shown.links:
            if button := await display.link(address):
                links[address] = button.data
    return shown.response(pictures=pictures, links=links, notes=notes or [], byStaff=job.is_for_class)


def handed_in_pictures(item_id: str, files: Sequence[File], shown: Shown) -> dict[str, Json]:
    """Files are handed in without their folders."""
    by_name = {path_key(file.name): file for file in files}
    return {
        address: {"item": item_id, "sha256": by_name[name].sha256}
        for address in shown.pictures
        for name in map(posixpath.basename, reversed(written_paths(address, FIGURES)))
        if name in by_name
    }


async def _item(chat: Chat, item_id: str) -> Item:
    if not is_item_id(item_id, *_KINDS):
        raise bad_request()
    match item_id[0]:
        case "M":
            return await chat.lms.get(Material, item_id)
        case "P":
            return await chat.lms.get(Scheduled, item_id)
        case "A":
            return await chat.lms.get(Assignment, item_id)
        case "B":
            return await chat.lms.get(PeerReview, item_id)
    return await chat.lms.get(Submission, item_id)


def _files(item: Item) -> tuple[File, ...]:
    if isinstance(item, Assignment):
        return item.rules.files
    if isinstance(item, Work):
        return item.files
    material = item.material if isinstance(item, Scheduled) else item
    return (material.file,) if material and material.file else ()


def _title(item: Material | Scheduled | Assignment) -> str:
    if isinstance(item, Scheduled):
        return item.material.title if item.material else ""
    return item.title


def _work_title(chat: Chat, work: Submission, assignment: Assignment) -> str:
    label = submission_label(work, for_staff=chat.role is Role.INSTRUCTOR)
    return plain_titles(label.replace(reference(assignment.id), reference(assignment.id, assignment.title)))
