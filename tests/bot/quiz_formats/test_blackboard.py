"""Question banks with tabs, as Blackboard takes them."""

import pytest

from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.tables.workbooks import write_workbook
from bot.core.bad_values import BadValue
from documents.quiz_keys import is_quiz_file
from tests.bot.quiz_formats.samples import BLACKBOARD


@pytest.mark.parametrize("name", ["bank.txt", "bank.tsv", "bank.csv"])
@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_each_kind_is_read_with_its_answers(name: str, encoding: str) -> None:
    quiz = read_quiz_file(name, BLACKBOARD.replace("\n", "\r\n").encode(encoding))
    one, several, true, essay, short, pairs, word, number, opinion, gap, jumbled = quiz.questions
    right = [{each.choices[at] for at in each.right} for each in (one, several, true, jumbled)]
    assert right == [{"owl"}, {"grebe", "tern"}, {"True"}, {"duck"}]
    assert (one.choose_all, several.choose_all, '"lark"' in several.choices) == (False, True, True)
    assert (several.text, true.text) == ('Which ones dive, or "plunge"?', '"Heron" names a bird.')
    assert essay.essay and short.essay and opinion.opinion and len(opinion.choices) == 6
    assert (pairs.items, [pairs.choices[at] for at in pairs.right]) == (("owl", "duck"), ["hoot", "quack"])
    assert (word.texts, number.number, number.tolerance) == (("cygnet", "swanling"), "8", "0.5")
    assert (gap.text, gap.texts) == ("A _____ hoots.", ("owl", "owlet"))
    assert "rivals" not in repr(quiz.questions)
    assert "Line 4: Solutions for graders are left out, so that students do not see them." in quiz.remarks
    assert not quiz.left_out


def test_a_workbook_is_read_too() -> None:
    rows = [["TF", "Owls hoot.", "true"], ["NUM", "How many wings?", 2]]
    assert len(read_quiz_file("bank.xlsx", write_workbook("Bank", rows)).questions) == 2


@pytest.mark.parametrize(
    ("row", "why"),
    [
        ("ORD\tSort them.\twren\tswan", "(ordering)"),
        ("FIL\tSend a photo.", "(upload)"),
        ("QUIZ_BOWL\tIt hoots.\twhat\t\towl", "(QUIZ_BOWL)"),
        ("FIB_PLUS\t[a] and [b]\ta\towl\t\tb\tgull", "(cloze)"),
        ("JUMBLED_SENTENCE\t[a] and [b]\towl\ta\t\tgull\tb", "(cloze)"),
        ("MC\tWhich?\towl correct\tgull\tincorrect", "“gull” where Blackboard's format needs correct or"),
        ("MC\tWhich?\towl\tincorrect\tgull\tincorrect", "The right answer is missing."),
        ("TF\tOwls hoot.\twahr", "“wahr” where Blackboard's format needs true or false."),
        ('TF\tIt is <img src="owl.png">\ttrue', "It has a picture"),
        ("XY\tWhat is this?", "Not part of a question"),
    ],
)
def test_what_is_left_out_is_named_with_its_cause(row: str, why: str) -> None:
    quiz = read_quiz_file("bank.txt", f"TF\tGulls swim.\ttrue\n{row}\n".encode())
    assert len(quiz.questions) == len(quiz.left_out) == 1
    assert why in quiz.left_out[0] and "line 2" in quiz.left_out[0]


def test_a_refusal_names_the_kind_that_quizzes_lack() -> None:
    with pytest.raises(BadValue, match="ordering"):
        read_quiz_file("bank.txt", b"ORD\tSort them.\twren\tswan\n")


@pytest.mark.parametrize("line", [0, 1, 2, 5, 6, 7])
def test_a_bank_is_not_published_as_a_material_unasked(line: int) -> None:
    assert is_quiz_file("week3.txt", BLACKBOARD.splitlines()[line].encode())
    assert not is_quiz_file("states.txt", b"MA\tMassachusetts\t7\nNUM\tcount\t3\n")
