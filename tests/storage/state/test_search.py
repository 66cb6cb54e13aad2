"""Course text is cut without loss and found by the words of a question, whatever the question holds."""

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from peewee import SqliteDatabase

from documents.language.scripts import word_count
from protos.command_pb2 import Section
from storage.state import unspaced_index
from storage.state.models.materials import Material, MaterialText, Passage
from storage.state.search import (
    PASSAGE_CHARACTERS_MAX,
    PASSAGE_WORDS,
    add_passages,
    materials_containing,
    question_terms,
    replace_passages,
    search_passages,
    split_passages,
)
from storage.state.word_query import materials_found_by

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("database")]


def section(place: str, heading: str, text: str) -> Section:
    return Section(place=place, heading=heading, text=text)


def material(title: str, *sections: Section) -> int:
    row = Material.create(
        title=title,
        topic="",
        file="0" * 64,
        file_name="a.md",
        media_type="",
        author="grace",
        passages=0,
        published_ms=0,
    )
    add_passages(row.number, sections)
    return int(row.number)


def words(count: int) -> str:
    return " ".join(f"word{number}" for number in range(count)) + "."


@pytest.mark.parametrize("formula", ["𝐀𝐱", "A𝐱", "Ax"])
def test_plain_letters_find_the_bold_ones_of_a_formula(formula: str) -> None:
    material("Other", section("", "", "Solve 𝐀𝐲 = 𝐛."))
    number = material("Systems", section("", "", f"Solve {formula} = 𝐛."))
    assert [each.material for each in search_passages("What is Ax?", 5)] == [number]
    found = materials_found_by("solve _ Ax = b")
    assert [each.material_id for each in found] == [number]


def test_paragraphs_are_gathered_up_to_about_a_hundred_and_twenty_words() -> None:
    text = "\n\n".join([words(50), words(60), words(40), words(70)])
    assert [len(passage.split()) for _, passage in split_passages(text)] == [110, 110]


def test_a_passage_begins_and_ends_with_a_paragraph() -> None:
    paragraphs = [words(80), words(80), words(150)]
    assert [passage for _, passage in split_passages("\n\n\n".join(paragraphs))] == paragraphs


def test_a_long_paragraph_is_cut_between_sentences() -> None:
    passages = [passage for _, passage in split_passages(" ".join([words(45)] * 6))]
    assert [len(passage.split()) for passage in passages] == [90, 90, 90]
    assert all(passage.endswith(".") for passage in passages)


def test_text_without_borders_is_cut_between_words_or_at_the_limit() -> None:
    assert [len(passage.split()) for _, passage in split_passages("word " * 300)] == [120, 120, 60]
    assert [len(passage) for _, passage in split_passages("x" * 4_500)] == [2_000, 2_000, 500]


@given(st.text(st.sampled_from("ab .!\n\t\r\u2028\x00é"), max_size=3_000) | st.text(max_size=500))
def test_cutting_loses_no_word_and_keeps_every_offset(text: str) -> None:
    passages = list(split_passages(text))
    end = 0
    for offset, passage in passages:
        assert text[offset : offset + len(passage)] == passage
        assert passage.strip()
        assert len(passage) <= PASSAGE_CHARACTERS_MAX
        assert not text[end:offset].strip(), "left out between passages"
        end = offset + len(passage)
    assert not text[end:].strip()


def test_a_large_text_is_cut_in_proportion_to_its_length() -> None:
    """Two mebibytes without a border are some thousand passages, not minutes of work."""
    assert len(list(split_passages("ab " * 700_000))) == 700_000 // PASSAGE_WORDS + 1


def test_every_passage_stands_in_the_materials_text_at_its_offset() -> None:
    number = material("Raft", section("page 1", "One", words(200)), section("page 2", "", " \n" + words(90)))
    text = MaterialText.get_by_id(number).text
    passages = list(Passage.select().where(Passage.material == number))
    assert [passage.place for passage in passages] == ["page 1", "page 1", "page 2"]
    for passage in passages:
        assert text[passage.offset : passage.offset + len(passage.text)] == passage.text


def test_the_best_passage_comes_first_with_its_material_and_place() -> None:
    material("Clocks", section("page 1", "Skew", "Clocks drift apart and are synchronised."))
    raft = material("Raft", section("page 3", "Voting", "A leader is elected by a majority of the voters."))
    found = search_passages("Who is elected as leader?", 5)
    assert (found[0].material, found[0].material_title, found[0].place) == (raft, "Raft", "page 3")
    assert found[0].score > 0
    assert [passage.score for passage in found] == sorted((p.score for p in found), reverse=True)


def test_words_are_found_in_their_other_forms() -> None:
    material("Raft", section("page 1", "", "Elections need voters."))
    assert len(search_passages("electing a voter", 5)) == 1


def test_a_heading_weighs_more_than_the_text() -> None:
    for heading, text in (("Notes", "On quorum and others here."), ("Quorum", "On notes and others here.")):
        material("Raft", section(heading, heading, text))
    assert [passage.place for passage in search_passages("quorum", 5)] == ["Quorum", "Notes"]


def test_no_more_passages_come_than_asked_for() -> None:
    material("Raft", *(section(f"page {n}", "", f"A leader number {n}.") for n in range(9)))
    assert len(search_passages("leader", 5)) == 5


def test_what_a_thing_is_comes_too_when_others_speak_of_it_more() -> None:
    for number in range(9):
        material(
            f"{number}", section("", "", f"Consensus, and consensus again: consensus by {number} nodes.")
        )
    material("What it is", section("", "", f"Consensus is agreement on one value. {words(40)}"))
    assert "What it is" in [found.material_title for found in search_passages("what is consensus", 3)]
    assert len(search_passages("how do nodes reach consensus", 3)) == 3


def test_a_question_without_a_telling_word_finds_nothing() -> None:
    material("Raft", section("page 1", "", "What is the and of it?"))
    for question in ("", "  ", "What is it?", "?!*", '"""', "the"):
        assert search_passages(question, 5) == []


def test_operators_in_a_question_are_words_like_others() -> None:
    material("Raft", section("page 1", "", "A leader is near."))
    for question in (
        "leader AND",
        "leader NEAR(x",
        'leader"',
        "heading:leader",
        "leader*",
        "-leader",
        "^leader + {x}",
        "leader'; DROP TABLE passage; --",
        "(leader",
        "leader\x00null",
    ):
        assert [passage.text for passage in search_passages(question, 5)] == ["A leader is near."], question


@settings(max_examples=300, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.text(max_size=200))
def test_no_question_raises(question: str) -> None:
    search_passages(question, 5)
    list(materials_found_by(question).tuples().iterator())
    terms = question_terms(question)
    if terms:
        list(materials_containing(terms).tuples().iterator())


def test_an_error_at_the_end_of_the_longest_message_counts() -> None:
    material(
        "Setup", section("page 1", "", "Ports."), section("page 2", "", "ECONNREFUSED: start the server.")
    )
    background = " ".join(f"w{number}" for number in range(390))
    assert [found.place for found in search_passages(f"{background} ECONNREFUSED", 5)] == ["page 2"]


def test_a_very_long_question_is_answered_from_its_first_words() -> None:
    material("Raft", section("page 1", "", "A leader."))
    assert len(search_passages("leader " + words(5_000), 5)) == 1


def test_the_index_holds_what_the_passages_hold(database: SqliteDatabase) -> None:
    material("Raft", section("page 1", "Voting", words(300)))
    database.execute_sql("INSERT INTO passage_index (passage_index) VALUES ('integrity-check')")


CHINESE = "在Raft算法中，领导者由多数服务器选举产生。"
JAPANESE = "リーダーは過半数のサーバーによって選ばれます。"
THAI = "ผู้นำได้รับเลือกจากเซิร์ฟเวอร์ส่วนใหญ่ "


@pytest.mark.parametrize(
    "sentence",
    [
        CHINESE,
        JAPANESE,
        THAI,
        "他说：“领导者由多数服务器选举产生。”",
        "नेता को अधिकांश सर्वर मिलकर चुनते हैं। ",
        "هل يُنتخَب القائد من قبل أغلبية الخوادم؟ ",
    ],
)
def test_other_scripts_have_passages_of_the_usual_size_and_of_whole_sentences(sentence: str) -> None:
    passages = [passage for _, passage in split_passages(sentence * 60)]
    assert sum(passage.count(sentence.strip()) for passage in passages) == 60
    assert len(passages) > 2
    assert all(100 < word_count(passage) <= PASSAGE_WORDS for passage in passages[:-1])


@pytest.mark.parametrize(
    ("text", "word", "question"),
    [
        (CHINESE, "选举", "怎样选举领导者？"),
        (CHINESE, "raft", "What is Raft?"),
        (CHINESE, "Raft算法", "算"),
        (JAPANESE, "過半数", "リーダーとは何ですか"),
        (THAI, "ผู้นำ", "ใครเลือกผู้นำ"),
    ],
)
def test_a_word_is_found_in_a_sentence_without_spaces_until_it_is_replaced(
    text: str, word: str, question: str
) -> None:
    other = section("", "", "举行会议，选择日期。")
    material("Other", other)
    number = material("Notes", section("", "", text))
    assert [each.material_id for each in materials_found_by(word)] == [number]
    assert [each.material for each in search_passages(question, 5)] == [number]
    assert search_passages(question, 5, without=[number]) == []
    replace_passages(number, [other])
    assert list(materials_found_by(word)) == search_passages(question, 5) == []


def test_the_migration_indexes_stored_passages_without_spaces(database: SqliteDatabase) -> None:
    number = material("Notes", section("", "", CHINESE))
    database.execute_sql("DROP TABLE unspaced_index")
    unspaced_index.create(database)
    assert [each.material for each in search_passages("选举", 5)] == [number]


def test_a_term_in_a_question_without_spaces_finds_english_passages() -> None:
    number = material("Notes", section("", "", "A quorum is a majority."))
    assert [each.material for each in search_passages("什么是quorum？", 5)] == [number]
