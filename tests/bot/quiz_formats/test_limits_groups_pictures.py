"""Settings, groups and pictures in the files of quizzes."""

import io
from dataclasses import replace
from hashlib import sha256

import pytest
from PIL import ExifTags, Image

from bot.client import drawn_points
from bot.content.quiz_formats.edited import edited_from, question_from
from bot.content.quiz_formats.pictures import Pictures
from bot.content.quiz_formats.quiz_files import read_questions, read_quiz_file
from bot.content.quiz_formats.quiz_text import source
from bot.core.bad_values import BadValue
from tests.bot.course_folder.syncing import zipped
from tests.bot.quiz_formats.exams import (
    BLUE,
    MOODLE,
    OWN,
    OWN_FILES,
    RED,
    drawn,
    group,
    img,
    item,
    pool,
    qti,
)

pytestmark = pytest.mark.slow


def canvas(body: str, **files: str):
    pictures = {"web_resources/My Files/red.png": RED, "web_resources/My Files/blue.png": BLUE}
    return read_quiz_file("export.zip", zipped({"g1/g1.xml": qti(body), **pictures, **files}))


def contents(question) -> list[bytes]:
    by_digest = {sha256(each).hexdigest(): each for each in (RED, BLUE)}
    return [by_digest[each.sha256] for each in question.pictures]


@pytest.mark.sweep
@pytest.mark.parametrize(
    "first", ["Which colour?", "Is she right?\nAnswer: B", "[end group]\n- no choice\n[minutes: 1]"]
)
def test_our_own_format_says_all_and_is_written_back(first: str) -> None:
    quiz = read_quiz_file("quiz.zip", zipped(OWN_FILES))
    assert (quiz.options, quiz.left_out, quiz.remarks) == ({"minutes": 30, "shufflechoices": True}, (), ())
    found = [(each.group, contents(each), each.fixed_choices) for each in quiz.questions]
    assert found == [("", [RED], True), ("Sums", [], False), ("Sums", [BLUE], False), ("", [], False)]
    assert [p.name for each in quiz.questions for p in each.pictures] == ["A flag.png", "picture.png"]
    assert drawn_points(quiz.questions, quiz.groups) == [200, 100, 100]
    a, b, c, d = quiz.questions
    questions = (b, replace(a, text=first), c, d)
    again = read_questions(source(questions, quiz.groups), pictures=Pictures(stored=questions))
    assert (again.questions, again.groups, again.options) == (questions, quiz.groups, {})


def test_a_missing_picture_and_an_impossible_group_are_named() -> None:
    quiz = read_questions(OWN.replace("draw 1", "draw 3"))
    assert not quiz.groups
    assert quiz.remarks[0].startswith("Lines 5, 14: It has a picture that is missing.")
    assert quiz.remarks[1].endswith("can draw 1 to 2 questions. So students get all its questions, not 3.")


def test_canvas_brings_its_limit_groups_and_banks_and_other_settings_are_named() -> None:
    bank = "".join(item(f"Bank {number}?") for number in range(3))
    files = {
        "b/b.xml": f'<questestinterop><objectbank ident="b">{bank}</objectbank></questestinterop>',
        "g1/assessment_meta.xml": "<quiz><shuffle_answers>true</shuffle_answers><access_code>x</access_code>"
        "<allowed_attempts>3</allowed_attempts><cant_go_back>false</cant_go_back></quiz>",
    }
    pool = item("One?") + item("Two?", wrong="None of the above")
    quiz = canvas(group(1, pool) + 2 * group(1, bank="b") + group(1, item("All?")), **files)
    assert (quiz.options, quiz.left_out) == ({"minutes": 75, "shufflechoices": True}, ())
    assert [(each.name, each.draw) for each in quiz.groups] == [("Pool", 1), ("Pool (2)", 2)]
    assert [each.fixed_choices for each in quiz.questions] == [False, True, False, False, False, False]
    assert drawn_points(quiz.questions, quiz.groups) == [300] * 4
    assert quiz.remarks[0].endswith("left out: the number of attempts, the restrictions of access.")


def test_no_limit_vanishes() -> None:
    both = zipped({"a/a.xml": qti(item("A?"), 10), "b/b.xml": qti(item("B?"), 20)})
    assert "Time limits and shuffling are left out" in read_quiz_file("x.zip", both).remarks[-1]
    assert read_quiz_file("x.zip", both, range(2, 3)).options == {"minutes": 20}
    for limit in ("999999", "soon"):
        assert "the time limit" in read_quiz_file("x.xml", qti(item("A?"), limit).encode()).remarks[0]


def test_pictures_come_without_their_file_names_and_hidden_ones_stay_hidden() -> None:
    shown, hidden = img("red", 'alt="red.png"'), img("blue", 'style="display:none"')
    quiz = canvas(
        item(f"<p>Red?</p><p>{shown}</p>{hidden}<!-- {img('blue')} -->")
        + item("Which is blue?", img("blue"), img("red"))
        + item(f"Lost? {img('lost')}")
        + item('Far? <img src="https://example.org/a.png">')
    )
    first, second = quiz.questions
    assert (first.text, contents(first), first.pictures[0].name) == ("Red?", [RED], "picture.png")
    assert second.choices[second.right[0]] == f"[🖼 {contents(second).index(BLUE) + 1}]"
    assert "is missing" in quiz.left_out[0]
    assert "another website" in quiz.left_out[1]


def test_moodle_brings_pictures_shuffling_and_random_questions() -> None:
    quiz = read_quiz_file("bank.xml", MOODLE.encode())
    assert [(contents(each), each.fixed_choices) for each in quiz.questions] == [
        ([RED], False),
        ([BLUE], True),
    ]
    assert [(each.name, each.draw) for each in quiz.groups] == [("Flags", 1)]
    assert (quiz.options, quiz.left_out, quiz.remarks) == ({"shufflechoices": True}, (), ())
    assert quiz.questions[0].pictures[0].name == "A 1∕2 flag.png"


def test_a_photo_is_turned_and_shrunk_once_and_loses_the_notes_of_its_camera() -> None:
    notes, pictures = Image.Exif(), Pictures()
    notes[ExifTags.Base.Orientation] = 6
    file = pictures.add(drawn("red", (3200, 1600), "JPEG", exif=notes), "")
    stored = Image.open(io.BytesIO(pictures.contents[file.sha256]))
    assert (stored.size, dict(stored.getexif())) == ((800, 1600), {})
    assert pictures.add(pictures.contents[file.sha256], "") == file


@pytest.mark.sweep
@pytest.mark.parametrize(
    "key",
    [
        *("- a\n* b\n* c\n[fixed order]", "[x] a\n[ ] b", "= 9.81 m/s² ± 2%", "= 1/3 ± 0.01", "= `A`\n= `B`"),
        *(
            "[essay]",
            "[opinion]\n- a\n- b",
            "[opinion]\n[ ] a\n[ ] b",
            "[matching]\n- a -> 2\n- b -> 1\n- -> 3",
        ),
    ],
)
@pytest.mark.parametrize("points", ["0", "0.05", "10"])
def test_the_fields_of_the_editor_have_every_kind_of_question(key: str, points: str) -> None:
    (question,) = read_questions(f"Why? ({points} points)\n{key}\n> Because.").questions
    assert question_from(edited_from(question)) == question


@pytest.mark.parametrize(
    ("text", "why", "kept"),
    [
        pytest.param(pool(201, 5), "at most 200", 200, id="pool"),
        pytest.param(pool(60, 50) + "[end group]\nOne?\n= 1", "at most 50", 60, id="drawn"),
    ],
)
def test_a_pool_is_cut_only_at_its_own_limit_or_that_of_a_student(text: str, why: str, kept: int) -> None:
    with pytest.raises(BadValue, match=why):
        read_questions(text)
    read = read_questions(text, range(1, 500))
    assert (len(read.questions), len(read.groups), why in read.left_out[0]) == (kept, 1, True)
