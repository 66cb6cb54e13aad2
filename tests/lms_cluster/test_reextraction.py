"""Stored materials get a better text without a new upload."""

from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.client.events import _event
from bot.core.dates import Calendar
from bot.notifications.event_messages import notification
from documents.extraction import EXTRACTION_VERSION
from lms_cluster.classroom.materials.reextraction import next_to_reextract
from lms_cluster.classroom.questions.outdated_answers import current_text
from lms_cluster.node import reextractor
from protos import lms_pb2 as lms
from protos.command_pb2 import (
    PublishMaterial,
    PublishScheduled,
    RecordTutorAnswer,
    ReextractMaterial,
    ReplaceMaterial,
    ScheduleMaterial,
    Section,
)
from storage.state.models.hidden_parts import HiddenPartsNotice
from storage.state.search import stored_passages
from tests.lms_cluster.course import TUTOR, Course, at
from tests.solo.classroom import SoloClassroom, time_of_day
from tests.storage.copies import whole_state
from tests.waiting import eventually

pytestmark = pytest.mark.slow

OLD = (
    "Syllabus 1\nLate work loses ten per-\ncent a day. See above.\nPart Weight\nFinal exam 40 %\n"
    "Syllabus 2\nQuestions about the lecture go to the forum, and\nSyllabus 3\nnot to us. See above."
)
NEW = [
    Section(place="page 1", heading="Late work", text="Late work loses ten percent a day. See above."),
    Section(place="page 1", heading="Grading", text="Part | Weight\nFinal exam | 40 %"),
    Section(
        place="page 2", heading="Help", text="Questions about the lecture go to the forum, and not to us."
    ),
    Section(place="page 3", heading="End", text="See above."),
]


def stored(course: Course, content: bytes = b"file", name: str = "syllabus.pdf") -> PublishMaterial:
    new = lms.NewMaterial(title="Syllabus", file=course.upload("grace", content, name))
    return PublishMaterial(material=new, sections=[Section(place="page 1", text=OLD)])


def read_again(sections: list[Section]) -> ReextractMaterial:
    return ReextractMaterial(material_id="M1", version=1, extraction=EXTRACTION_VERSION, sections=sections)


def waiting(course: Course) -> str | None:
    with course.classroom.reading():
        material = next_to_reextract(EXTRACTION_VERSION)
    return None if material is None else f"M{material.number}"


def test_only_materials_of_earlier_releases_wait(course: Course) -> None:
    course.accepted("grace", publish_material=stored(course))
    assert waiting(course) is None
    course.accepted("grace", version=8, publish_material=stored(course))
    assert waiting(course) == "M2"


@pytest.mark.sweep
@pytest.mark.parametrize("quotes", [True, False], ids=["a quote", "a hint"])
@pytest.mark.parametrize(
    ("quote", "found", "heading"),
    [
        ("Late work loses ten per-\ncent a day.", "Late work loses ten percent a day.", "Late work"),
        ("Final exam 40 %", "Final exam | 40 %", "Grading"),
        ("See above.", "See above.", "End"),
        (OLD[OLD.index("Questions") : -11], "Questions about the lecture go to the forum, and", "Help"),
        ("Syllabus 2", "", ""),
    ],
)
def test_an_old_answer_stays_current_and_opens_the_right_place(
    course: Course, quote: str, found: str, heading: str, quotes: bool
) -> None:
    course.accepted("grace", version=8, publish_material=stored(course))
    start = OLD.rindex(quote)
    cited = lms.Citation(material_id="M1", quote=quote if quotes else "", start=start, end=start + len(quote))
    query = course.question("ann", TUTOR)
    answer = lms.Answer(text=quote, citations=[cited], hint=not quotes)
    course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=query, answer=answer))
    index = course.accepted("", reextract_material=read_again(NEW)).index
    material = course.one("ann", lms.KIND_MATERIAL, "M1").material
    (after,) = course.one("ann", lms.KIND_QUERY, query).query.answers
    (moved,) = after.citations
    assert (material.text[moved.start : moved.end], moved.heading) == (found, heading)
    assert (moved.quote, after.outdated, material.earlier_versions) == (cited.quote, 0, 0)
    assert course.events("ann", f"{index}.0") == []
    assert course.ids("ann", lms.KIND_MATERIAL, filter=lms.Filter(words="percent")) == ["M1"]


@pytest.mark.parametrize("sections", [[], [Section(place="page 1", text=OLD)]], ids=["failed", "the same"])
def test_without_a_new_text_nothing_changes_and_the_file_is_not_read_again(
    course: Course, sections: list[Section]
) -> None:
    course.accepted("grace", version=8, publish_material=stored(course))

    def visible() -> object:
        audit = course.get("root", lms.KIND_AUDIT).items
        return course.one("ann", lms.KIND_MATERIAL, "M1"), list(audit), course.events("ann")

    before = visible()
    course.accepted("", reextract_material=read_again(sections))
    assert (visible(), waiting(course)) == (before, None)
    assert course.refused("", reextract_material=read_again(NEW)).reason == "NOTHING_TO_REEXTRACT"


def test_the_text_of_a_replaced_file_is_refused(course: Course) -> None:
    course.accepted("grace", version=8, publish_material=stored(course))
    replaced = ReplaceMaterial(material_id="M1", version=stored(course, b"other"))
    course.accepted("grace", version=8, replace_material=replaced)
    assert course.refused("", reextract_material=read_again(NEW)).reason == "NOTHING_TO_REEXTRACT"


@pytest.mark.parametrize(("version", "notices"), [(10, 1), (11, 2)])
def test_a_material_that_loses_more_parts_is_reported_again(
    course: Course, version: int, notices: int
) -> None:
    course.accepted("grace", version=9, publish_material=stored(course))
    for rules, extraction in ((10, 3), (version, 4)):
        again = ReextractMaterial(material_id="M1", version=1, extraction=extraction, has_hidden_parts=True)
        course.accepted("", version=rules, reextract_material=again)
    kinds = [event.kind for event in course.events("grace")]
    assert kinds.count(lms.EVENT_KIND_HIDDEN_PARTS_FOUND) == notices


async def test_stored_materials_lose_their_hidden_parts(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    for content in (b"Why? {% comment %} Because. {% endcomment %}", b"<!-- Only this. -->"):
        course.accepted("grace", version=9, publish_material=stored(course, content, "task.md"))
    course.classroom.checkpoint()
    monkeypatch.setattr(reextractor, "POLL_SECONDS", 0.01)
    async with SoloClassroom(state=whole_state(course.path)) as classroom:

        async def is_done() -> bool:
            with classroom.reading():
                return list(map(current_text, (1, 2))) == ["Why?", ""]

        await eventually(is_done)


async def test_instructors_hear_only_of_materials_whose_text_showed_more_under_the_earlier_filter(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    texts = {
        "Why? {% if hide_solutions == false %}Because.{% endif %}": ("Why? Because.", "Why?"),
        "Why? <!-- Because. -->": ("Why?", "Why?"),
        r"$\nicefrac{a+b}{c}$": ("a+b/c", "(a+b)/c"),
    }
    for source, (before, _) in texts.items():
        material = stored(course, source.encode(), "task.md")
        material.sections[0].text = before
        course.accepted("grace", version=10, publish_material=material)
    cropped = stored(course, rb"{\rtf1 Why?{\pict\piccropb900 00}}", "task.rtf")
    course.accepted("grace", version=10, publish_material=cropped)
    course.classroom.checkpoint()
    monkeypatch.setattr(reextractor, "POLL_SECONDS", 0.01)
    async with SoloClassroom(state=whole_state(course.path)) as classroom:

        async def is_done() -> bool:
            with classroom.reading():
                return next_to_reextract(EXTRACTION_VERSION) is None

        await eventually(is_done)
        with classroom.reading():
            assert list(map(current_text, (1, 2, 3))) == [after for _, after in texts.values()]
            assert [row.material_id for row in HiddenPartsNotice.select()] == [1]


async def test_a_stored_text_gets_the_letters_of_its_code_page_without_an_alarm(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    text = "Czapla siwa łowi ryby w płytkiej wodzie."
    material = stored(course, f"{text} {{% if false %}}Tak.{{% endif %}}".encode("cp1250"), "task.md")
    material.sections[0].text = text.encode("cp1250").decode("cp1252")
    course.accepted("grace", version=14, publish_material=material)
    course.classroom.checkpoint()
    monkeypatch.setattr(reextractor, "POLL_SECONDS", 0.01)
    async with SoloClassroom(state=whole_state(course.path)) as classroom:

        async def is_done() -> bool:
            with classroom.reading():
                return current_text(1) == text

        await eventually(is_done)
        with classroom.reading():
            assert not HiddenPartsNotice.select().exists()


async def test_a_stored_pdf_gets_its_formulas(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    content = (Path(__file__).parents[1] / "documents" / "formulas" / "unnamed.pdf").read_bytes()
    course.accepted("grace", version=9, publish_material=stored(course, content, "roots.pdf"))
    course.classroom.checkpoint()
    monkeypatch.setattr(reextractor, "POLL_SECONDS", 0.01)
    async with SoloClassroom(state=whole_state(course.path)) as classroom:

        async def is_done() -> bool:
            with classroom.reading():
                return "x = √a" in current_text(1)

        await eventually(is_done)


def test_instructors_get_one_list_and_quotes_of_hidden_parts_become_outdated(course: Course) -> None:
    for _ in range(3):
        course.accepted("grace", version=9, publish_material=stored(course))
    query = course.question("ann", TUTOR)
    answer = lms.Answer(text="Syllabus 1", citations=[lms.Citation(material_id="M2", quote="Syllabus 1")])
    index = course.accepted("", record_tutor_answer=RecordTutorAnswer(query_id=query, answer=answer)).index
    while id_ := waiting(course):
        found = read_again(NEW)
        found.material_id, found.has_hidden_parts = id_, id_ != "M1"
        course.accepted("", reextract_material=found)
    (event,) = course.events("grace", f"{index + 1}.0")
    notice = notification(_event(event), Calendar(time_of_day, ZoneInfo("UTC")))
    assert notice is not None
    assert "2 materials have comments" in notice.text.plain
    assert notice.text.plain.endswith("\n• Syllabus\n• Syllabus")
    assert course.events("ann", f"{index + 1}.0") == []
    assert course.one("ann", lms.KIND_QUERY, query).query.answers[0].outdated


def test_a_material_that_an_earlier_release_scheduled_never_opens_with_its_old_text(course: Course) -> None:
    new = ScheduleMaterial(at=at(course.now_ms), version=stored(course, name="task.tex"))
    course.accepted("grace", version=9, schedule_material=new)
    course.accepted("", publish_scheduled=PublishScheduled(scheduled_id="P1"))
    assert (course.one("ann", lms.KIND_MATERIAL, "M1").material.text, waiting(course)) == ("", "M1")


async def test_the_leader_reads_each_file_once(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    course.accepted("grace", version=8, publish_material=stored(course, b"# Help\nAsk us.", "notes.md"))
    course.accepted("grace", version=8, publish_material=stored(course, b"no PDF"))
    table = stored(course, b"| Part | Weight |\n|---|---|\n| Exam | 40 |", "table.md")
    table.sections[0].text = "|Part|Weight|\n|-|-|\n|Exam|40|"
    course.accepted("grace", version=8, publish_material=table)
    course.classroom.checkpoint()
    monkeypatch.setattr(reextractor, "POLL_SECONDS", 0.01)
    async with SoloClassroom(state=whole_state(course.path)) as classroom:

        async def is_done() -> bool:
            with classroom.reading():
                return next_to_reextract(EXTRACTION_VERSION) is None

        await eventually(is_done)
        with classroom.reading():
            assert list(map(current_text, (1, 2, 3))) == ["Ask us.", OLD, table.sections[0].text]
        assert classroom.kinds == {"reextract_material": 3}


@pytest.mark.parametrize(("version", "lengths"), [(11, [1_400]), (12, [238] * 5 + [210])])
def test_older_rules_split_chinese_as_they_did(course: Course, version: int, lengths: list[int]) -> None:
    data = stored(course)
    data.sections[0].text = "领导者由多数服务器选举产生。" * 100
    course.accepted("grace", version=version, publish_material=data)
    with course.classroom.reading():
        assert [len(text) for *_, text in stored_passages(1)] == lengths
    assert course.ids("ann", lms.KIND_MATERIAL, filter=lms.Filter(words="选举")) == ["M1"]
