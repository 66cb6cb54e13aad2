"""No request of the API gives students a file with a finding, unless it has a yes."""

import secrets
import threading
from typing import Any

import pytest

from documents.errors import TOO_SLOW, ExtractionError
from documents.screening import screen
from lms_cluster.api.gate import inspector
from lms_cluster.classroom.rules_versions import PREVIOUS_RULES_VERSION
from lms_cluster.node.replication import Proposer
from protos import lms_pb2 as lms
from protos.problems import SOLUTION_WAITS
from tests.lms_cluster.api.gate import MARKED, PUBLISHED, SOLVED, Api, api
from tests.waiting import eventually

__all__ = ["api"]

pytestmark = pytest.mark.slow


async def test_each_write_with_a_file_needs_a_yes_for_exactly_that_content(api: Api) -> None:
    harmless, due = await api.upload("a.md", b"Time"), api.later(9)
    await api.post(material={"title": "Time", "file": harmless})
    await api.post(assignment={"title": "Speed", "points": 5, "due": due})
    for number in range(6):
        file = await api.upload("a.md", SOLVED + b"0" * number)
        material, task = {"title": "Speed", "file": file}, {"title": "Speed", "points": 5, "due": due}
        request = [
            {"material": material},
            {"material_version": {"material_id": "M1", "material": material}},
            {"scheduled_material": {"at": due, "material": material}},
            {"scheduled_material": {"awaited_week_id": "W1", "material": material}},
            {"assignment": task | {"title": "Trains", "files": [file]}},
            {
                "assignment_change": {
                    "assignment_id": "A1",
                    "assignment": task | {"files": [file]},
                }
            },
        ][number] | {"request_id": secrets.token_hex(8)}
        why = await api.refusal(**request, approved_files=[harmless.sha256])
        assert all(words in why for words in ("a.md", "Answer key", f"{file.sha256} in approved_files"))
        saved = await api.post(**request, approved_files=[file.sha256])
        assert (await api.post(**request)).index == saved.index


async def test_a_file_is_checked_again_if_a_new_ending_changes_what_is_removed(api: Api) -> None:
    file = await api.upload("a.py", b"### BEGIN SOLUTION\nx = 42\n### END SOLUTION\n")
    task = {"title": "Trains", "points": 5, "due": api.later(9)}
    await api.post(material={"title": "Speed", "file": file})
    await api.post(assignment=task | {"files": [file]})
    renamed = lms.File(name="a.txt", sha256=file.sha256)
    for request in (
        {"material_version": {"material_id": "M1", "material": {"title": "Speed", "file": renamed}}},
        {"assignment_change": {"assignment_id": "A1", "assignment": task | {"files": [renamed]}}},
    ):
        assert "BEGIN SOLUTION" in await api.refusal(**request)


async def test_an_embedded_file_is_judged_by_its_contents(api: Api) -> None:
    text = await api.upload("a.md", b"Time")
    await api.post(material={"title": "Time", "file": text})

    def embedding(file: lms.File) -> dict[str, Any]:
        embedded = [{"path": file.name, "file": file}]
        return {"embedded_files": {"item_id": "M1", "sha256": text.sha256, "embedded": embedded}}

    await api.post(sync_records=embedding(await api.upload("clock.svg", b"<svg/>")))
    assert "Answer key" in await api.refusal(sync_records=embedding(await api.upload("b.md", SOLVED)))


async def test_a_yes_holds_until_the_term_ends(api: Api) -> None:
    file = await api.upload("a.md", SOLVED)
    unpublished = {"unpublished": True, "material": {"title": "Speed", "file": file}}
    item = (await api.post(scheduled_material=unpublished, approved_files=[file.sha256])).item
    publication = {"items": [{"item_id": item.id, "state": PUBLISHED}]}
    assert not (await api.post(publication=publication, preview_effects=True)).findings
    await api.post(term={"name": "Spring", "starts": api.later(7), "ended_name": "Fall"})
    assert "Answer key" in await api.refusal(publication=publication)


async def test_a_stored_item_passes_the_gate_whenever_it_returns(api: Api) -> None:
    file = await api.upload("a.md", b"42")
    await api.post(material={"title": "Speed", "file": file})
    await api.post(assignment={"title": "Trains", "points": 5, "due": api.later(9), "files": [file]})
    withdrawal = await api.post(material_withdrawal={"material_id": "M1"})
    await api.post(publication={"items": [{"item_id": "A1", "state": lms.PUBLICATION_STATE_UNPUBLISHED}]})
    await api.keep_private(file)
    again = {"material_id": "M1", "at": api.later(1), "material": {"title": "Speed", "file": file}}
    for request in (
        {"undo": {"undo_ids": [withdrawal.report.undo_id]}},
        {"publication": {"items": [{"item_id": "M1", "state": PUBLISHED}]}},
        {"publication": {"items": [{"item_id": "A1", "state": PUBLISHED}]}},
        {"scheduled_material": again},
    ):
        assert "secret/a.md" in await api.refusal(**request)
    assert await api.titles_for_students() == []


@pytest.mark.parametrize("way", ["week now", "week later", "alone"])
async def test_a_file_without_a_yes_is_held_at_its_time(api: Api, way: str) -> None:
    """The filled sheet is doubtful only once the course has the blank one."""
    when = {"at": api.later(1)} if way == "alone" else {"awaited_week_id": "W1"}
    filled = await api.upload("worksheet_done.md", b"42")
    blank = await api.upload("worksheet.md", b"Why?")
    await api.post(scheduled_material=when | {"material": {"title": "Filled", "file": filled}})
    if way == "week later":
        await api.post(week_publication={"week_id": "W1", "at": api.later(1)})
    await api.post(scheduled_material=when | {"material": {"title": "Blank", "file": blank}})
    if way == "week now":
        (finding,) = (await api.post(week_publication={"week_id": "W1", "now": True})).findings
        assert (finding.cause, finding.quote, finding.on_hold) == ("SOLVES", "worksheet.md", True)
    api.times.append(api.later(2))
    await eventually(api.titles_for_students)
    assert await api.titles_for_students() == ["Blank"]
    (held,) = await api.read(lms.KIND_SCHEDULED)
    assert held.scheduled.stopped and held.scheduled.needs_approval
    now = {"scheduled_id": held.id, "at": api.later(-1)}
    assert "worksheet.md" in await api.refusal(schedule_change=now)
    await api.post(
        publication={"items": [{"item_id": held.id, "state": PUBLISHED}]}, approved_files=[filled.sha256]
    )
    assert await api.titles_for_students() == ["Blank", "Filled"]


async def test_during_an_upgrade_a_hold_is_reported_to_administrators(api: Api, monkeypatch) -> None:
    monkeypatch.setattr(Proposer, "rules_version", lambda _: PREVIOUS_RULES_VERSION)
    for title, name, content in (("Filled", "worksheet_done.md", b"42"), ("Blank", "worksheet.md", b"Why?")):
        material = {"title": title, "file": await api.upload(name, content)}
        await api.post(scheduled_material={"at": api.later(1), "material": material})
    api.times.append(api.later(2))
    await eventually(lambda: SOLUTION_WAITS in api.classroom.problems())
    assert await eventually(api.titles_for_students) == ["Blank"]


async def test_an_assignment_without_a_yes_stops_its_week(api: Api) -> None:
    file = await api.upload("a.md", b"42")
    task = {"title": "Speed", "points": 5, "due": api.later(9), "files": [file], "awaited_week_id": "W1"}
    await api.post(assignment=task)
    await api.post(week_publication={"week_id": "W1", "at": api.later(1)})
    await api.keep_private(file)
    assert "secret/a.md" in await api.refusal(week_publication={"week_id": "W1", "now": True})
    api.times.append(api.later(2))

    async def is_stopped() -> bool:
        return (await api.read(lms.KIND_WEEK))[0].week.stopped

    await eventually(is_stopped)
    assert await api.titles_for_students() == []


async def test_the_solution_of_open_work_needs_a_yes_even_under_its_own_title(api: Api) -> None:
    await api.post(assignment={"title": "Homework 1", "points": 5, "due": api.later(9)})
    material = {"title": "Solutions to homework 1", "file": (file := await api.upload("a.md", SOLVED))}
    assert "Homework 1" in await api.refusal(material=material)
    await api.post(material=material, approved_files=[file.sha256])


async def test_attachments_of_staff_are_checked_as_students_get_them(api: Api) -> None:
    marked, solved = await api.upload("a.md", MARKED), await api.upload("b.md", SOLVED)
    to_class = {"text": "Look", "audience": lms.THREAD_AUDIENCE_CLASS, "named": True}
    public = (await api.post(thread=to_class)).item.id
    private = (await api.post("ada", thread=to_class | {"audience": lms.THREAD_AUDIENCE_STAFF})).item.id
    assert "solution" in await api.refusal(reply={"thread_id": private, "text": "So", "files": [marked]})
    await api.post(reply={"thread_id": private, "text": "So", "files": [solved]})
    reply = {"thread_id": public, "text": "So", "files": [solved]}
    assert "Answer key" in await api.refusal(reply=reply)
    await api.post(reply=reply, approved_files=[solved.sha256])
    assert "Answer key" in await api.refusal(material={"title": "Speed", "file": solved})


async def test_a_finding_quotes_no_file_of_somebody_else(api: Api) -> None:
    material = {"title": "Speed", "file": await api.upload("a.md", SOLVED, "ada")}
    assert not (await api.post(material=material, preview_effects=True)).findings
    assert "Answer key" not in await api.refusal(material=material)


async def test_a_busy_node_lets_no_file_through_and_reads_it_once(
    api: Api, monkeypatch: pytest.MonkeyPatch
) -> None:
    may_end, names = threading.Event(), []

    def slowly(name: str, *more: Any) -> Any:
        names.append(name)
        may_end.wait(60)
        if name == "b.md":
            raise ExtractionError(TOO_SLOW)
        return screen(name, *more)

    monkeypatch.setattr(inspector, "screen", slowly)
    first, second = [{"title": "Time", "file": await api.upload(name, b"Time")} for name in ("a.md", "b.md")]
    await api.refusal(material=first, seconds=1)
    assert await api.titles_for_students() == []
    may_end.set()
    await api.post(material=first)
    assert "could not be checked" in await api.refusal(material=second)
    assert names == ["a.md", "b.md"]
