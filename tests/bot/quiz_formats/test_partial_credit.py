"""The partial credit of a file decides the points, also after an edit and an export."""

import pytest

from bot.client.quizzes import new_quiz
from bot.content.quiz_formats.edited import edited_from, question_from
from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.quiz_formats.quiz_text import parse_questions, source
from bot.core.bad_values import BadValue
from lms_cluster.classroom.quiz_content.quiz_questions import check_question, points_for
from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.validation import Fields


def moodle(kind: str, more: str = "", **answers: int) -> str:
    listed = "".join(
        f"<answer fraction='{share}'><text>{text.lstrip('_')}</text></answer>"
        for text, share in answers.items()
    )
    asked = "<questiontext><text>Which?</text></questiontext>"
    return f"<quiz><question type='{kind}'>{asked}{more}{listed}</question></quiz>"


def qti(kind: str, cardinality: str, *conditions: tuple[str, str, int]) -> str:
    field = f"<fieldlabel>question_type</fieldlabel><fieldentry>{kind}</fieldentry>"
    labels = "".join(
        f"<response_label ident='{each}'><material><mattext>{each}</mattext></material></response_label>"
        for each in ("heron", "stork", "swift")
    )
    response = (
        f"<response_lid rcardinality='{cardinality}'><render_choice>{labels}</render_choice></response_lid>"
    )
    rules = "".join(
        "<respcondition><conditionvar>"
        + "".join(f"<varequal>{each}</varequal>" for each in values.split())
        + f"</conditionvar><setvar action='{action}'>{score}</setvar></respcondition>"
        for values, action, score in conditions
    )
    return (
        f"<questestinterop><item><qtimetadatafield>{field}</qtimetadatafield><presentation>"
        f"<material><mattext>Which?</mattext></material>{response if cardinality else '<response_str/>'}"
        f"</presentation><resprocessing>{rules}</resprocessing></item></questestinterop>"
    )


SEVERAL = {"0": 50, "0,1": 100, "0,2": 0, "0,1,2": 50, "2": 0}
ONE = {"0": 100, "1": 25, "2": 0}
TEXT = {"Heron": 100, "stork.": 25, "swift": 0}


@pytest.mark.parametrize(
    ("content", "earned"),
    [
        ("Which? {~%50%heron ~%50%stork ~%-50%swift}", SEVERAL),
        ("Which? {~%33.33333%a ~%33.33333%b ~%33.33333%c ~%-100%d}", {"0": 33, "0,1": 67, "0,1,2": 100}),
        ("Which? {=heron ~%25%stork ~%-50%swift}", ONE),
        ("Which? {=heron =%25%stork}", TEXT),
        ("When? {#=1822:0 =%50%1822:2 =%25%1822:10}", {"1822": 100, "1824": 50, "1825": 25, "1900": 0}),
        ("What share? {#1/3}", {"1/3": 100, "0.3333": 100, "0.3": 0}),
        (moodle("multichoice", "<single>false</single>", heron=50, stork=50, swift=-50), SEVERAL),
        (moodle("multichoice", heron=100, stork=25, swift=0), ONE),
        (moodle("shortanswer", heron=100, stork=25), TEXT),
        (moodle("numerical", _7=100, _8=25), {"7": 100, "8": 25, "9": 0}),
        (qti("multiple_answers_question", "Multiple", ("heron stork", "Set", 100)), SEVERAL),
        (qti("", "Multiple", ("heron", "Add", 2), ("stork", "Add", 2), ("swift", "Subtract", 2)), SEVERAL),
        (qti("", "Multiple", ("heron stork", "Set", 100)), {"0": 0, "0,1": 100}),
        (qti("", "Single", ("heron", "Set", 4), ("stork", "Set", 1)), ONE),
        (qti("short_answer_question", "", ("heron", "Set", 100), ("stork", "Set", 25)), TEXT),
    ],
)
def test_an_answer_earns_what_the_file_says(content: str, earned: dict[str, int]) -> None:
    name = "bank.xml" if content.startswith("<") else "bank.gift"
    (question,) = read_quiz_file(name, content.encode()).questions
    (stored,), fields = new_quiz([question], practice=False).questions, Fields()
    check_question("question", stored, fields, RULES_VERSION)
    fields.done()
    assert {answer: points_for(stored, answer, RULES_VERSION) for answer in earned} == earned
    assert question_from(edited_from(question)) == question
    assert read_quiz_file("quiz.txt", source([question]).encode()).questions == (question,)


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("[credit: 100%]\n* a\n- b", "for each choice"),
        ("[credit: 50%, 100%]\n* a\n- b", "right choice 100%"),
        ("[credit: -50%, 100%]\n[x] a\n[ ] b", "each wrong one"),
        ("[credit 150%: 2]\n= 1", "less than 100%"),
        ("[credit 50%: two]\n= 1", "not a number"),
        ("[credit 50%: 2]\n[essay]", "no percentages"),
    ],
)
def test_credit_that_does_not_fit_is_explained(text: str, why: str) -> None:
    with pytest.raises(BadValue, match=why):
        parse_questions(f"Which?\n{text}")
