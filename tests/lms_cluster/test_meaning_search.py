"""Search by meaning: the leader keeps the tutor's index complete, and nothing hidden is ever found."""

import asyncio
from collections.abc import AsyncIterator, Callable
from pathlib import Path

import grpc
import pytest

from lms_cluster.api.limits import Deadline
from lms_cluster.classroom.questions import indexed_texts
from lms_cluster.dev_cluster.process import free_ports
from lms_cluster.tutor_client import meaning_search, servers
from lms_cluster.tutor_client.client import TutorClient
from lms_cluster.tutor_client.meaning_search import MeaningSearch
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, ReplaceMaterial, Section
from protos.tutor_pb2 import ANSWER_MODE_ABSTAINED, GetLLMAnswerResponse
from tests.lms_cluster.asking import PARKING, QUESTION, answered, ask
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.cluster import Person, RunningCluster
from tests.lms_cluster.course import Course
from tests.lms_cluster.tutor import SmallTutor
from tests.long_question import PROGRAM
from tests.waiting import eventually

pytestmark = pytest.mark.slow


@pytest.fixture
async def tutor() -> AsyncIterator[SmallTutor]:
    tutor = SmallTutor(f"127.0.0.1:{free_ports(1)[0]}")
    tutor.load_embedder()
    await tutor.start()
    yield tutor
    await tutor.stop()


@pytest.fixture
async def search(course: Course, tutor: SmallTutor) -> AsyncIterator[MeaningSearch]:
    async def read[T](view: Callable[[], T]) -> T:
        with course.classroom.reading():
            return view()

    connection = TutorClient(tutor.address)
    yield MeaningSearch(read, connection)
    await connection.close()


async def found(search: MeaningSearch, course: Course, question: str = QUESTION) -> list[str]:
    return [passage.text for passage in await search.passages(question, course.now_ms)]


def version(course: Course, text: str, *, unquotable: bool = False) -> PublishMaterial:
    new = lms.NewMaterial(title="Notes", file=course.upload("grace", text.encode()), unquotable=unquotable)
    return PublishMaterial(material=new, sections=[Section(text=text)])


async def test_the_tutor_gets_the_best_passages_by_words_and_by_meaning_once_each(
    course: Course, search: MeaningSearch
) -> None:
    course.material("Notes", *(f"Leave number {number}." for number in range(40)), PARKING, "Leave the car.")
    assert await search.complete_index(course.now_ms) == 42
    assert await search.complete_index(course.now_ms) == 0
    scores = [(each.text, each.score) for each in await search.passages(QUESTION, course.now_ms)]
    assert len(scores) == len(dict(scores))
    assert dict(scores)[PARKING] == 0 < dict(scores)["Leave the car."]
    assert sum(score > 0 for _, score in scores) == 20


async def test_the_faq_and_announcements_are_found_by_meaning(course: Course, search: MeaningSearch) -> None:
    course.announcement("No vehicle fits into the yard this week.")
    course.announcement("Bring a pencil.")
    for question, answer in (
        ("Can my automobile stay overnight?", "Yes."),
        ("How do I get here?", "By vehicle. " + "Or on foot. " * 1_000),
        ("Is there lunch?", "No."),
    ):
        new = lms.NewAnswer(query_id=course.question("ann", text=question), text=answer, publish=True)
        course.accepted("grace", answer=new)
    await search.complete_index(course.now_ms)
    given = [each.material_id for each in await search.passages(QUESTION, course.now_ms)]
    assert given == ["Q1", "Q2", "N1", "N2"]
    assert len((await search.related_faq("car", course.now_ms, Deadline.after(10))).statements) == 2


async def test_a_long_question_is_compared_and_grouped_by_meaning(search: MeaningSearch) -> None:
    long = f"{QUESTION}\n{PROGRAM}"
    known = [long, "Is there lunch?"]
    assert (await search.similar(long, known, Deadline.after(60))).questions == (long,)
    assert list((await search.groups(known, Deadline.after(60))).groups) == known


async def test_a_similar_question_about_another_assignment_is_not_similar(
    course: Course, search: MeaningSearch
) -> None:
    query = course.question("ann", text="Is there a fee for A1?")
    course.accepted("grace", answer=lms.NewAnswer(query_id=query, text="No.", publish=True))
    await search.complete_index(course.now_ms)
    assert await found(search, course, "What does A1 cost?") == ["No."]
    assert await found(search, course, "What does A2 cost?") == []


async def test_the_index_gets_nothing_that_the_tutor_may_not_quote(
    course: Course, search: MeaningSearch, tutor: SmallTutor
) -> None:
    course.accepted("grace", publish_material=version(course, "The car is the solution.", unquotable=True))
    withdrawn = lms.NewMaterialWithdrawal(material_id=course.material("Old", "An old car."))
    course.accepted("grace", withdraw_material=withdrawn)
    private = course.question("ann", text="My car broke down.", private=True)
    course.accepted("grace", answer=lms.NewAnswer(query_id=private, text="Take the bus."))
    course.material("Notes", PARKING)
    await search.complete_index(course.now_ms)
    assert await found(search, course) == tutor.indexed == [PARKING]
    assert not tutor.compared


@pytest.mark.parametrize("change", ["withdrawn", "replaced", "marked"])
async def test_a_text_that_changes_while_the_tutor_searches_is_not_served(
    course: Course, search: MeaningSearch, tutor: SmallTutor, change: str
) -> None:
    course.material("Other", "Leave early.")
    course.accepted("grace", publish_material=version(course, PARKING))
    await search.complete_index(course.now_ms)
    assert PARKING in await found(search, course, f"So: {QUESTION}")
    tutor.may_search.clear()
    running = asyncio.create_task(found(search, course))
    await eventually(lambda: tutor.searching == 2)
    if change == "withdrawn":
        course.accepted("grace", withdraw_material=lms.NewMaterialWithdrawal(material_id="M2"))
    elif change == "replaced":  # the new passage gets the number of the old one
        new = ReplaceMaterial(material_id="M2", version=version(course, "Bring a pencil."))
        course.accepted("grace", replace_material=new)
    else:
        course.accepted("grace", publish_material=version(course, PARKING, unquotable=True))
    tutor.may_search.set()
    assert await running == await found(search, course) == ["Leave early."]


@pytest.mark.parametrize("failure", ["UNIMPLEMENTED", "FAILED_PRECONDITION", "INTERNAL", "away", "slow"])
async def test_words_alone_remain_whatever_fails(
    course: Course, search: MeaningSearch, tutor: SmallTutor, failure: str
) -> None:
    course.material("Campus", PARKING)
    course.material("Notes", "Leave early.")
    await search.complete_index(course.now_ms)
    if failure == "away":
        await tutor.stop()
    elif failure == "slow":
        tutor.may_search.clear()
    else:
        tutor.failure = grpc.StatusCode[failure]
    assert [each.text for each in await search.passages(QUESTION, course.now_ms, 0.2)] == ["Leave early."]


async def test_equal_questions_share_a_search_until_the_texts_or_the_index_change(
    course: Course, search: MeaningSearch, tutor: SmallTutor
) -> None:
    course.material("Notes", "Leave early.")
    await search.complete_index(course.now_ms)
    spellings = (QUESTION, QUESTION.upper(), f" {QUESTION.rstrip('?')}")
    await asyncio.gather(*(found(search, course, each) for each in spellings))
    assert (await found(search, course), tutor.searching) == (["Leave early."], 1)
    course.material("More", PARKING)
    assert PARKING not in await found(search, course)
    await search.complete_index(course.now_ms)
    assert PARKING in await found(search, course)


async def test_a_question_hashes_no_material_that_has_not_changed(
    course: Course, search: MeaningSearch, monkeypatch: pytest.MonkeyPatch
) -> None:
    course.material("Notes", PARKING)
    await search.complete_index(course.now_ms)
    course.material("More", "A fee is due.")
    hashed: list[int] = []
    keys_of = indexed_texts._keys_of
    monkeypatch.setattr(indexed_texts, "_keys_of", lambda number: (hashed.append(number), keys_of(number))[1])  # type: ignore[func-returns-value]
    for _ in range(2):
        await search.related_materials("car", course.now_ms, Deadline.after(10))
    assert hashed == [2]


async def test_a_cluster_rebuilds_a_lost_index_and_every_node_searches_it(
    tmp_path: Path, tutor: SmallTutor, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(servers, "POLL_SECONDS", 0.05)
    monkeypatch.setattr(meaning_search, "POLL_SECONDS", 0.05)
    cluster = RunningCluster(tmp_path, tutor.address)
    await cluster.start()
    try:
        people = await cluster.populate()
        grace, ada = people["grace"], people["ada"]
        other = next(person for name, person in people.items() if name not in {"grace", "ada", "root"})

        async def ids(person: Person, kind: int, words: str = "", node_id: str = "n1") -> list[str]:
            response = await person.get(node_id, kind=kind, filter=lms.Filter(words=words))
            return [item.id for item in response.items]

        for text in (PARKING, "Bring a pencil."):
            file = await grace.upload(text.encode(), name="notes.txt")
            await grace.post(material=lms.NewMaterial(title="Notes", file=file))
        await eventually(lambda: len(tutor.index) == 2)
        tutor.load_embedder()
        await eventually(lambda: len(tutor.index) == 2)
        assert len(tutor.indexed) == 4
        for node_id in cluster.nodes:
            assert await ids(ada, lms.KIND_MATERIAL, "car", node_id) == ["M1"]
        assert (await answered(ada, await ask(ada, QUESTION), "n2")).answers[0].text == PARKING

        tutor.reply = GetLLMAnswerResponse(model="small", mode=ANSWER_MODE_ABSTAINED)
        for text in ("What is the fee?", "What does it cost?", "Who am I?"):
            await answered(ada, await ask(ada, text), "n1")
        assert await ids(ada, lms.KIND_QUERY, "And the price?") == ["Q2", "Q3"]
        tutor.compared.clear()
        assert await ids(other, lms.KIND_QUERY, "And the price?") == tutor.compared == []
        gaps = (await grace.get("n3", kind=lms.KIND_GAP)).items
        assert [list(each.gap.query_ids) for each in gaps] == [["Q2", "Q3"], ["Q4"]]
        entry = lms.NewAnswer(query_id="Q2", same_query_ids=["Q3"], text="Nil.", publish=True)
        shown = await grace.post(answer=entry, preview_effects=True)
        await grace.post(answer=entry, effects_digest=shown.preview.digest)
        assert await ids(other, lms.KIND_FAQ_ENTRY, "And the price?", "n2") == ["Q2"]
        await eventually(lambda: len(tutor.index) == 3)
        before = set(tutor.index)
        await grace.post(wording=lms.NewWording(query_id="Q2", text="Is the course free?"))
        await eventually(lambda: len(tutor.index) == 3 and set(tutor.index) != before)
    finally:
        await cluster.stop()


async def test_after_an_erasure_the_tutor_keeps_only_what_the_classroom_has(
    course: Course, search: MeaningSearch, tutor: SmallTutor
) -> None:
    course.material("Notes", PARKING)
    question = course.question("ann", text=QUESTION)
    course.accepted("grace", answer={"query_id": question, "text": "Outside.", "publish": True})
    await search.complete_index(course.now_ms)
    assert len(tutor.index) == 2
    erase(course, "ann")
    await search.forget_others(course.now_ms)
    (kept,) = tutor.index.values()
    assert kept.endswith(PARKING)
