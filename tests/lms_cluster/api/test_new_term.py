"""A new class gets none of the solutions that the last one has got, until staff decide again."""

from datetime import timedelta
from typing import Any

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.api import gate
from tests.lms_cluster.api.gate import MARKED, PUBLISHED, SOLVED, Api

pytestmark = pytest.mark.slow

api = gate.api
SHOWN = b"<!-- homeroom: show all -->\n\n" + MARKED


async def new_term(api: Api, **options: Any) -> lms.TermEffects:
    term = {"name": "Spring", "starts": api.later(70), "move_weeks": 10}
    return (await api.post(term=term, **options)).term_effects


async def test_materials_with_solutions_stay_with_their_term(api: Api) -> None:
    files = {"Time": MARKED, "Speed": SHOWN, "Trains": SOLVED, "Homework 1 solutions": b"42"}
    for title, content in files.items():
        file = await api.upload(f"{title[0]}{len(content)}.md", content)
        await api.post(material={"title": title, "file": file}, approved_files=[file.sha256])
    effects = await new_term(api, request_id="the-new-term")
    assert effects.materials == ["M2", "M3", "M4"]
    assert await new_term(api, request_id="the-new-term") == effects
    assert [each.id for each in await api.read(lms.KIND_MATERIAL)] == ["M1"]
    assert len(await api.titles_for_students()) == len(files), "the last class keeps them"

    edited = await api.upload(f"S{len(SHOWN)}.md", SHOWN + b"\n\nDue in May.")
    assert "homeroom: show all" in await api.refusal(material={"title": "Speed", "file": edited})
    await api.post(material={"title": "Speed", "file": edited}, approved_files=[edited.sha256])


async def test_a_copy_is_the_assignment_before_its_solutions_or_unpublished(api: Api) -> None:
    sheet, shown, key = [await api.upload("a.md", each) for each in (MARKED, SHOWN, SOLVED)]
    task = {"title": "Speed", "points": 5, "due": api.later(1), "instructions": MARKED, "files": [sheet]}
    await api.post(assignment=task)
    await api.post(assignment=task | {"title": "Trains", "files": [key]}, approved_files=[key.sha256])
    await api.post(assignment=task | {"title": "Time"})
    api.times.append(api.times[-1] + timedelta(days=2))
    solved = task | {"instructions": SHOWN, "files": [shown], "points": 6}
    await api.post(assignment_change={"assignment_id": "A1", "assignment": solved})

    effects = await new_term(api)
    assert (effects.reverted_copies, effects.unpublished_copies) == (["A1"], ["A2"])
    speed, trains, time = (each.assignment for each in await api.read(lms.KIND_ASSIGNMENT))
    assert (speed.instructions.encode(), speed.files[0].sha256, speed.points) == (MARKED, sheet.sha256, 6)
    assert [each.unpublished for each in (speed, trains, time)] == [False, True, False]
    assert "Answer key" in await api.refusal(publication={"items": [{"item_id": "A5", "state": PUBLISHED}]})
    again = solved | {"title": "Again", "due": api.later(90)}
    for part in ({"files": []}, {"instructions": ""}):
        assert "homeroom: show all" in await api.refusal(assignment=again | part)


async def test_an_entry_about_an_assignment_leaves_the_faq_if_it_is_from_after_the_deadline(api: Api) -> None:
    await api.post(assignment={"title": "Speed", "points": 5, "due": api.later(1)})
    for text in ("In which unit?", "What was the result?"):
        question = {"text": text, "subject_id": "A1", "audience": lms.THREAD_AUDIENCE_CLASS}
        thread = (await api.post("ada", thread=question)).item
        reply = {"thread_id": thread.id, "text": "42 km/h", "endorse": True}
        preview = (await api.post(reply=reply, preview_effects=True)).preview
        await api.post(reply=reply, effects_digest=preview.digest)
        api.times.append(api.times[-1] + timedelta(days=2))
    assert (await new_term(api)).removed_entries == ["Q2"]
    assert [each.id for each in await api.read(lms.KIND_FAQ_ENTRY)] == ["Q1"]
