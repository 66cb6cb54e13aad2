"""One search over everything that a person may read. tests/secrecy checks who finds what."""

import pytest

from documents.extraction import extracted
from lms_cluster.classroom.meaning import Meaning, indexed_key
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import get
from lms_cluster.classroom.search.excerpts import CHARACTERS_MAX
from lms_cluster.classroom.search.sheets import sheets_to_index
from protos import lms_pb2 as lms
from storage.state.connection import bound_database
from tests.lms_cluster import drawn_pdf
from tests.lms_cluster.classroom.privacy.conftest import erase, preview
from tests.lms_cluster.course import HASH, Course, at, token

pytestmark = pytest.mark.slow

HOUR_MS = 3_600_000


def hits(course: Course, words: str, reader: str = "ann") -> list[lms.SearchHit]:
    return [
        item.search_hit for item in course.get(reader, lms.KIND_SEARCH_HIT, filter={"words": words}).items
    ]


def found(course: Course, words: str, reader: str = "ann") -> list[str]:
    return [f"{hit.item_id} {hit.place}".strip() for hit in hits(course, words, reader)]


def marked(hit: lms.SearchHit) -> list[str]:
    return [hit.passage[mark.start : mark.end] for mark in hit.marks]


def task(course: Course, *files: lms.File, **fields) -> dict:
    return {"title": "Lab", "points": 20, "due": at(course.now_ms + 9 * HOUR_MS), "files": files, **fields}


def index(course: Course, file: lms.File, text: str, extraction: int = 1) -> None:
    sheet = {"sha256": file.sha256, "name": file.name, "sections": [{"place": "page 4", "text": text}]}
    course.accepted("", index_sheet=sheet | {"extraction": extraction})


def with_sheet(course: Course, text: str, **fields) -> lms.File:
    file = course.upload("grace", text.encode(), "sheet.txt")
    course.accepted("grace", create_assignment=task(course, file, **fields))
    index(course, file, text)
    return file


def everywhere(course: Course, text: str) -> None:
    course.material("Raft", "Welcome.", text)
    with_sheet(course, text, instructions=text)
    course.announcement(text)
    course.accepted("grace", answer={"query_id": course.question("ann"), "text": text})
    course.accepted("grace", grade={"submission_id": course.submission("ann", "A1"), "feedback": text})


@pytest.mark.parametrize(
    ("text", "words", "marks"),
    [
        ("Nodes elect a leader.", "the elections of leaders", ["elect", "leader"]),
        ("🙂 Retries need idempotency.", "idem", ["idempotency"]),
        ("Use a while loop.", "while", ["while"]),
        ("Die Prüfung ist leicht.", "PRUFUNG", ["Prüfung"]),
        ("节点通过选举产生领导者。", "选举", ["选举"]),
        ("नेता का चुनाव होता है।", "चुनाव", ["चुनाव"]),
        ("C++17 is neither C nor C#.", "c++", ["C++"]),
        ("C++17 is neither C nor C#.", "What is C#?", ["C#"]),
        ("Both C/C++ and C♯ have pointers.", "C pointers", ["C", "pointers"]),
    ],
)
def test_every_source_gives_its_passage_and_place(course: Course, text: str, words: str, marks: list) -> None:
    everywhere(course, text)
    course.release("A1")
    assert found(course, words) == ["M1 page 2", "A1", "A1 page 4", "N1", "Q1", "S1"]
    _, _, sheet, _, thread, feedback = all_hits = hits(course, words)
    assert [(hit.passage, marked(hit)) for hit in all_hits] == [(text, marks)] * 6
    assert (sheet.file_number, sheet.file_name, thread.post, feedback.counts_for) == (1, "sheet.txt", 1, "A1")


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("Classes in C and C#.", "C++"),
        ("Classes in C and C++.", "classes C#"),
        ("Loops in C++ and C#.", "C"),
        ("See c#12 for more.", "C#"),
        ("Ask the rapist.", "therapist"),
        ("Keep them apart.", "a part"),
    ],
)
def test_no_source_finds_another_word_with_the_same_letters(course: Course, text: str, words: str) -> None:
    everywhere(course, text)
    course.release("A1")
    assert found(course, words) == []


def test_titles_tell_languages_apart_by_their_signs(course: Course) -> None:
    for title in ("C basics", "C++ basics", "C# basics"):
        course.material(title, "Welcome.")
    assert [found(course, words) for words in ("C", "c++", "basics of C#")] == [
        [f"M{number} page 1"] for number in (1, 2, 3)
    ]


@pytest.mark.parametrize("words", ["consensus", "CONSENSUS problem", "well-known", "well known", "election"])
def test_a_word_is_found_that_a_pdf_breaks_at_its_hyphen(course: Course, words: str) -> None:
    broken = ("A well-", "known problem is consen- ", "sus, which needs an ELEC-", "TION of a leader.")
    (section,) = extracted("pdf", drawn_pdf.document(drawn_pdf.lines(72, 100, *broken))).sections
    course.material("Raft", section.text)
    with_sheet(course, section.text)
    assert found(course, words) == ["M1 page 1", "A1 page 4"]
    assert all(hit.marks for hit in hits(course, words))
    assert [item.id for item in course.get("ann", lms.KIND_MATERIAL, filter={"words": words}).items] == ["M1"]


def test_only_its_student_finds_feedback_and_only_after_the_release(course: Course) -> None:
    everywhere(course, "Mind the heron.")
    public = ["M1 page 2", "A1", "A1 page 4", "N1"]
    assert found(course, "heron") == [*public, "Q1"]
    course.release("A1")
    assert found(course, "heron", "bob") == found(course, "heron", "root") == public
    assert found(course, "heron", "grace") == [*public, "Q1"]


def test_students_find_a_task_when_it_opens_and_never_its_hidden_parts(course: Course) -> None:
    opens = at(course.now_ms + HOUR_MS)
    with_sheet(course, "Count herons.", instructions="Watch herons. <!-- egret -->", opens=opens)
    assert found(course, "heron") == []
    assert [(hit.item_id, hit.passage) for hit in hits(course, "lab")] == [("A1", "")]
    course.now_ms += 2 * HOUR_MS
    assert [hit.passage for hit in hits(course, "heron")] == ["Watch herons.", "Count herons."]
    assert (found(course, "egret"), found(course, "egret", "grace")) == ([], ["A1"])


def test_a_title_comes_first_and_pages_reach_every_passage(course: Course) -> None:
    course.material("Once", "A heron.")
    course.material("Thrice", *["A heron."] * 3)
    course.material("Heron", "A bird.", "It wades.")
    course.announcement("A heron.")
    assert found(course, "heron") == ["M3 page 1", "N1", "M2 page 1", "M1 page 1", "M2 page 2", "M2 page 3"]
    request = {"filter": {"words": "heron"}, "page_size": 4}
    first = course.get("ann", lms.KIND_SEARCH_HIT, **request)
    by_token = course.get("ann", lms.KIND_SEARCH_HIT, page_token=first.next_page_token, **request)
    by_window = course.get("ann", lms.KIND_SEARCH_HIT, window={"skip": 4}, **request)
    assert [item.search_hit for item in (*first.items, *by_token.items)] == hits(course, "heron")
    assert (by_window.items, by_window.total) == (by_token.items, 6)


def test_the_best_passage_has_the_words_together(course: Course) -> None:
    course.material("Time", "A clock is no vector.", "Use a vector clock.")
    assert found(course, "vector clock") == ["M1 page 2", "M1 page 1"]


def test_a_long_text_is_cut_around_the_words(course: Course) -> None:
    course.announcement(f"A heron. {'reed ' * 100}grey old heron {'reed ' * 100}")
    (hit,) = hits(course, "grey heron")
    assert (marked(hit), hit.cut_before, hit.cut_after, hit.position) == (["grey", "heron"], True, True, 497)
    assert len(hit.passage) <= CHARACTERS_MAX
    assert set(hit.passage.split()) == {"reed", "grey", "old", "heron"}


def test_no_search_is_read_as_query_syntax(course: Course) -> None:
    everywhere(course, "Mind the heron.")
    for words in ('"', "*", "_", "text : zz", "NEAR(zz", "zz OR heron", "\u0301", "zz " * 600, " "):
        assert found(course, words) == [], words


def test_passages_with_the_same_meaning_count_if_no_word_matches(course: Course) -> None:
    for title in ("Shown", "Withdrawn"):
        course.material(title, "A heron.")
    course.accepted("grace", withdraw_material={"material_id": "M2"})
    meaning = Meaning({1: indexed_key("Shown 1", "A heron."), 2: indexed_key("Withdrawn 1", "A heron.")})
    request = lms.GetRequest(kind=lms.KIND_SEARCH_HIT, filter={"words": "bird"})
    with course.classroom.reading():
        (item,) = get(request, principal_of(token("ann")), course.now_ms, meaning).items
    assert (item.search_hit.item_id, item.search_hit.passage) == ("M1", "A heron.")


def test_a_sheet_is_read_again_for_a_newer_extraction_or_another_name(course: Course) -> None:
    file = with_sheet(course, "A heron.")
    index(course, file, "An egret.", extraction=2)
    index(course, file, "A heron.")
    course.accepted("grace", create_assignment=task(course, file))
    assert (found(course, "heron"), found(course, "egret")) == ([], ["A2 page 4", "A1 page 4"])
    file.name = "sheet.md"
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": task(course, file)})
    assert found(course, "egret") == ["A2 page 4"]
    with course.classroom.reading():
        assert sheets_to_index(2) == [(file.sha256, "sheet.md")]


def test_an_erasure_leaves_the_name_only_in_the_files_that_it_has_listed(course: Course) -> None:
    ivo = {"username": "zacharov", "display_name": "Ivo Zacharov", "role": lms.ROLE_STUDENT}
    course.accepted("root", add_user=ivo | {"password_hash": HASH})
    everywhere(course, "Ask Ivo Zacharov.")
    course.release("A1")
    card = preview(course, "zacharov")
    assert (card.naming_materials, card.naming_assignments) == (["M1"], ["A1"])
    without_sheet = task(course, instructions="Ask Ivo Zacharov.")
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": without_sheet})
    erase(course, "zacharov")
    assert found(course, "zacharov") == ["M1 page 2"]
    with course.classroom.reading():
        database = bound_database()
        for table in (name for name in database.get_tables() if "sheet" in name):
            assert "acharov" not in str(database.execute_sql(f"SELECT * FROM {table}").fetchall()), table


def test_more_materials_need_no_more_statements(course: Course) -> None:
    def statements_after(added: int) -> int:
        for _ in range(added):
            course.material("Birds", "A heron.")
        request = lms.GetRequest(kind=lms.KIND_SEARCH_HIT, filter={"words": "heron"}, page_size=2)
        run: list[str] = []
        with course.classroom.reading():
            reader, connection = principal_of(token("ann")), bound_database().connection()
            connection.set_trace_callback(run.append)
            get(request, reader, course.now_ms)
            connection.set_trace_callback(None)
        return sum(statement.startswith("SELECT") for statement in run)

    assert statements_after(3) >= statements_after(27)
