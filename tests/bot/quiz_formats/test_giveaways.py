"""Students see nothing that gives an answer away, also in a file with the usual slips of its format."""

from io import BytesIO
from zipfile import ZipFile

import pytest

from bot.content.quiz_formats.display import to_answer
from bot.content.quiz_formats.matching import pairs_of
from bot.content.quiz_formats.quiz_files import read_questions, read_quiz_file
from bot.content.quiz_formats.quiz_text import source
from bot.content.quiz_formats.typed_answers import parse_answer_number, parse_key
from bot.core.bad_values import BadValue
from tests.bot.quiz_formats.samples import named_lines

pytestmark = pytest.mark.slow

NEXT = "2. B?\na) x\n*b) y"
AIKEN = "A?\nA. x\nB. y\nANSWER: A"


def shown(quiz):
    return "\n".join(to_answer(each, quiz.questions).plain for each in quiz.questions)


@pytest.mark.parametrize(
    "text",
    [
        f"Week 3\n\n1. A?\n*a) x\nb) y\n\n% SECRET\n{NEXT}",
        f"1. A long\nquestion?\n*a) x\nb) y\nCOMMENT\n3. SECRET\n*a) x\nb) y\nEND_COMMENT\n{NEXT}",
        f"1. Who lives\nthere?\n* SECRET\n* Nick\n{NEXT}",
        f"1. Who lives\nthere?\n+ SECRET\n- SECRET\n*a) x\nb) y\n{NEXT}",
        f"1. Write about\nit.\n! SECRET\n____\n\n{NEXT}",
        f"1. What is ` for? <!-- SECRET -->\n*a) x\nb) y\n{NEXT}",
        "[markdown]A? <!-- SECRET --> {=x ~y}\n\nB? {=x ~y}",
        '[html]A? <i style\\="display\\: none">SECRET</i><p hidden>SECRET</p> {=x ~y}\n\nB? {=x ~y}',
    ],
)
def test_comments_feedback_and_short_answers_stay_hidden(text):
    quiz = read_questions(text)
    assert len(quiz.questions) == 2
    assert "SECRET" not in shown(quiz)


@pytest.mark.parametrize(
    "text",
    [
        "A? {=x ~y}\nFeedback: SECRET\nSECRET\n\nB? {=x ~y}\n#### SECRET",
        f"{AIKEN}\nSECRET because\nSECRET.\n\n{AIKEN}",
        f"Type: E\n1. Explain.\na. SECRET\n\nSECRET\n\n{NEXT}",
        f"1. A?\n*a. x\nb. y\n@ SECRET\nSECRET\n\n{NEXT}",
        f"1. A?\n*a) x\nb) y\n{NEXT}\nCOMMENT\nSECRET\nEND COMMENT\n3. SECRET?\n= 1",
    ],
)
def test_text_about_an_answer_is_named_and_is_part_of_no_question(text):
    quiz = read_questions(text)
    assert len(quiz.questions) == 2
    assert "SECRET" not in shown(quiz)
    assert {at for at, line in enumerate(text.split("\n"), start=1) if "SECRET" in line} <= named_lines(quiz)


def test_wrapped_feedback_stays_together_and_a_question_can_follow_an_answer_directly():
    assert read_questions("1. A?\n~ Yes,\nit is.\n*a. x\nb. y").questions[0].explanation == "Yes, it is."
    quiz = read_questions(f"{AIKEN}\nRead this:\n\nText.\n{AIKEN}\n{AIKEN}")
    assert [each.text for each in quiz.questions] == ["A?", "Read this:\n\nText.\nA?", "A?"]


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("A? {\n=x // correct\n~y\n}", 2),
        ("A?\n{=x ~y} // it is x", 2),
        ("A?\n{=x ~y} #well done", 2),
        ("A? <!-- take x -->\n{=x ~y}", 1),
        ("A? {\n=cat -> mammal # cats have fur\n=hen -> bird\n}", 2),
        ("A?\n% take y\n- x\n* y", 2),
    ],
)
def test_a_comment_that_students_would_see_is_named(text, line):
    quiz = read_questions(text)
    assert named_lines(quiz) == {line}
    assert "Students see what looks like a comment" in quiz.remarks[0]


def test_code_addresses_and_percentages_are_no_comments():
    text = (
        "Is 7 // 2, `a // size` or 50 % less on https://example.org?\n```\n// code\n```\n- C#\n* the # sign"
    )
    assert read_questions(text).remarks == ()


@pytest.mark.parametrize("mark", ["%-33,33%", "% -50 %", "%−50%", "[html]%-50%"])
def test_a_negative_mark_is_named_however_it_is_written(mark):
    quiz = read_questions(f"A? {{\n=x\n~{mark}y\n}}")
    assert quiz.questions[0].choices == ("x", "y")
    assert quiz.remarks == ("Line 3: Negative points are left out: a wrong answer gets 0 points here.",)


@pytest.mark.parametrize("count", range(3, 13))
def test_pairs_in_the_order_of_their_choices_are_mixed_once(count):
    pairs = [(f"event {at}", str(1900 + at)) for at in range(count)]
    text = "When?\n[matching]\n" + "\n".join(f"- {item} -> {year}" for item, year in pairs)
    quiz = read_questions(text)
    (question,) = quiz.questions
    assert list(question.right) != sorted(question.right)
    assert set(pairs_of(question)) == set(pairs)
    assert "mixed" in quiz.remarks[0]
    assert read_questions(source([question])).questions == quiz.questions
    assert read_questions(text.replace("event 1 ", "war ")).questions[0].right == question.right


def test_text2qti_keeps_what_only_looks_like_a_comment():
    (question,) = read_questions("1. What ends <!-- in HTML?\n* <!-- x -->").questions
    assert (question.text, question.texts) == ("What ends <!-- in HTML?", ("<!-- x -->",))


def test_the_quantities_of_text2qti_become_text():
    text = r"1. \SI{1.5e3}{N.m} at \num{20} \si{\celsius}, or `\num{1}`?" + "\n*a) \\SI{2}{\\micro s}\nb) y"
    (question,) = read_questions(text).questions
    assert (question.text, question.choices[0]) == (r"1.5 × 10^3 N·m at 20 °C, or `\num{1}`?", "2 µs")


def test_a_range_that_could_be_a_list_is_named_and_an_unclear_one_is_left_out():
    quiz = read_questions("1. A?\n= [1, 2]\n2. B?\n= [1,000, 2,000]")
    assert "as a range" in quiz.remarks[0]
    assert "Write a range as" in quiz.left_out[0]
    assert read_questions('1. A?\n= "[1, 2]"').questions[0].texts == ("[1, 2]",)


@pytest.mark.parametrize("first", ["Week 3\n\nPoints: 2\n1. A?", "Points: 2\n1. A long\nquestion?"])
def test_the_points_of_respondus_do_not_make_a_file_with_slips_that_of_text2qti(first):
    assert [each.points for each in read_questions(f"{first}\n*a) x\nb) y\n\n{NEXT}").questions] == [2, 2]


@pytest.mark.parametrize(
    ("typed", "number"),
    [("6,098,000", "6098000"), ("-1.500.000", "-1500000"), ("1,500.25", "1500.25"), ("1.500,25", "1500.25")],
)
def test_a_student_can_separate_thousands_where_that_is_clear(typed, number):
    assert parse_answer_number(typed, "") == number


@pytest.mark.parametrize("typed", ["6,098,00", "6,098,000,0", "1,500,0000"])
def test_no_part_of_a_mistyped_number_is_suggested(typed):
    with pytest.raises(BadValue, match="is not a number"):
        parse_answer_number(typed, "")


def test_an_address_is_not_read_as_thousands():
    with pytest.raises(BadValue, match="a number or a text"):
        parse_key(["192.168.100.200"])


def bank_with(last, count=12):
    return "\n\n".join(f"Q{at}? {{=right ~wrong ~odd {last}}}" for at in range(count))


@pytest.mark.parametrize("last", [["None of the above"], ["All of these.", "None"], ["Keine davon"]])
def test_choices_are_mixed_above_one_that_names_them_all(last):
    quiz = read_questions(bank_with(" ".join(f"~{each}" for each in last)))
    assert {each.right for each in quiz.questions} == {(0,), (1,), (2,)}
    assert {each.choices[each.right[0]] for each in quiz.questions} == {"right"}
    assert {each.choices[3:] for each in quiz.questions} == {tuple(last)}
    assert quiz.remarks == ("The right choice was always the first one, so I have mixed the choices.",)


@pytest.mark.parametrize("last", ["B and C", "B or C", "Todas las anteriores", "None ~Both A & B"])
def test_a_right_choice_that_must_stay_first_is_named(last):
    quiz = read_questions(bank_with(f"~{last}", 3))
    assert {each.choices[:3] for each in quiz.questions} == {("right", "wrong", "odd")}
    assert named_lines(quiz) >= {1, 3, 5}
    (remark,) = quiz.remarks
    assert "still the first" in remark


def test_a_right_choice_that_names_others_does_not_keep_the_bank_from_being_mixed():
    quiz = read_questions(bank_with("") + "\n\nLast? {~x ~y =A and B}")
    assert {each.right for each in quiz.questions[:-1]} == {(0,), (1,), (2,)}
    assert quiz.questions[-1].choices == ("x", "y", "A and B")
    assert not named_lines(quiz)


@pytest.mark.parametrize(
    ("units", "graded", "is_named"), [("s", 1, True), ("s ms", 0, True), ("s", 0, False), ("", 1, False)]
)
def test_units_that_moodle_grades_or_converts_are_named(units, graded, is_named):
    listed = "".join(
        f"<unit><multiplier>1</multiplier><unit_name>{u}</unit_name></unit>" for u in units.split()
    )
    bank = (
        '<quiz><question type="numerical"><questiontext><text>How long?</text></questiontext>'
        f'<answer fraction="100"><text>2</text></answer><units>{listed}</units>'
        f"<unitgradingtype>{graded}</unitgradingtype></question></quiz>"
    )
    quiz = read_quiz_file("bank.xml", bank.encode())
    assert not quiz.left_out
    assert ["No unit is graded" in remark for remark in quiz.remarks] == [True] * is_named


def export_of(*titles):
    item = (
        "<item><itemmetadata><qtimetadata><qtimetadatafield><fieldlabel>question_type</fieldlabel>"
        "<fieldentry>essay_question</fieldentry></qtimetadatafield></qtimetadata></itemmetadata>"
        "<presentation><material><mattext>Why?</mattext></material></presentation></item>"
    )
    with ZipFile(content := BytesIO(), "w") as archive:
        for at, title in enumerate(titles):
            quiz = f'<assessment title="{title}"><section>{item * 2}</section></assessment>'
            archive.writestr(f"{at}/{at}.xml", f"<questestinterop>{quiz}</questestinterop>")
    return content.getvalue()


def test_the_quizzes_of_one_export_are_not_joined_without_a_word():
    export = export_of("Warm-up", "Exam")
    first, second = read_quiz_file("course.zip", export).remarks
    assert "“Warm-up” begins at its question 1." in first
    assert "“Exam” begins at its question 3." in second
    assert second not in read_quiz_file("course.zip", export, range(1, 3)).remarks
    assert read_quiz_file("course.zip", export_of("Warm-up")).remarks == ()


@pytest.mark.parametrize("style", ["backface-visibility", "-webkit-backface-visibility"])
def test_a_style_that_hides_nothing_removes_no_word(style):
    (question,) = read_questions(f'[html]It is <i style\\="{style}\\: hidden">not</i> so. {{T}}').questions
    assert question.text == "It is not so."


def test_the_exponent_of_a_unit_keeps_its_point():
    assert read_questions("1. Is it \\si{V.Hz^-0.5}?\n____").questions[0].text == "Is it V·Hz^-0.5?"
