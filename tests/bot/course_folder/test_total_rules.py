"""The chat, the form and the course file say the same rules, and the exports follow them."""

import json

import pytest

from bot.arguments.rule_rows import rule_rows
from bot.arguments.total_rules import EXAMPLES, Names, parse_rules, rule_text
from bot.client import CourseRules, FinalGrade, NewFinalGrade, RuleKind, RuleWork, TotalRule, weights_change
from bot.content.tables.grade_export import canvas_rows
from bot.content.tables.gradebook import read_gradebook
from bot.core.bad_values import BadValue
from bot.replies.rule_lines import rule_line
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.syncing import check_export, request_id, synced


@pytest.mark.parametrize("name", ["Final", 'a, "b": c; \\', "A1", "50% über=@", 'assignment "x"', "none"])
def test_rules_are_the_same_after_their_text_and_their_rows(name: str) -> None:
    names = Names([name], {"A2": name})
    rules = parse_rules("; ".join(EXAMPLES.values()), names) + [
        TotalRule(kind=RuleKind.MINIMUM, work=work, amount=1_250, letter="1,3")
        for work in (RuleWork(group_names=(name,)), RuleWork(assignment_ids=("A2",)))
    ]
    rules += parse_rules(
        "resit A2: A3 below 55% max 6/10 share 50%; admission A3: all for A2 else keep", names
    )
    text, rows = "\n".join(rule_text(each, names) for each in rules), rule_rows(names)
    assert "A2" not in text
    assert parse_rules(text, names) == rules == parse_rules(rows.write(rows.read(text)), names)


@pytest.mark.parametrize(
    "words", ["curve A1: 5", "replace A1: A2", "equal Labs: 2", "best A1", "missed A1: 5%", "drop Labs: 2"]
)
def test_an_unclear_rule_is_not_guessed(words: str) -> None:
    with pytest.raises(BadValue):
        parse_rules(words, Names())


def folder(rules: list[str] | None) -> dict[str, str]:
    text = 'start = 2026-11-02\nletters = "A 90, B 80, F"\n'
    text += "" if rules is None else f"rules = {json.dumps(rules)}\n"
    for title in ("Exam", "Retake"):
        text += f'[[assignment]]\ntitle = "{title}"\ninstructions = "Add."\npoints = 10\ndue = 2026-12-01\n'
        text += 'opens = "now"\ngroup = "Exam"\n'
    return {"course.toml": text + '[[group]]\nname = "Exam"\nweight = 100\n'}


@pytest.mark.slow
async def test_the_rules_of_a_course_file_reach_the_exports_and_a_curve_from_the_chat_stays(
    chat: Chats,
) -> None:
    grace = await chat("grace")
    lms, files = grace.lms, folder(['replace lower assignment "Exam": Retake', "minimum Exam: 95% else B"])
    with pytest.raises(BadValue, match=r"line 3, rules.*“Exams”"):
        await synced(grace, folder(["equal Exams"]))
    assert "The percentage of Retake counts instead" in await synced(grace, files)
    for work, points in (("A1 ada", 2), ("A2 ada", 9)):
        await lms.put_grade(request_id(), work, points, "", 0, ())
    await lms.post(request_id(), NewFinalGrade(student="linus", grade=FinalGrade(letter="I", reason="Ill.")))
    exported = {row[3]: row[-4:] for row in canvas_rows(await read_gradebook(grace))}
    assert (exported["ada"], exported["linus"]) == (["2", "9", "90", "B"], ["", "", "", "I"])

    stored = await lms.grade_weights()
    rules = (*stored.rules, *parse_rules("curve A1: 1 point", Names()))
    await lms.set_grade_weights(request_id(), weights_change(stored.groups, rules))
    for same in (files, folder(None)):
        await synced(grace, same)
        assert (await lms.grade_weights()).rules == rules
    await check_export(grace)
    await synced(grace, folder([]))
    assert (await lms.grade_weights()).rules == ()


@pytest.mark.slow
async def test_a_course_file_has_a_bonus_extra_credit_a_dropped_share_and_exact_letters(chat: Chats) -> None:
    grace = await chat("grace")
    text = folder(["bonus Gift", "extra Retake", "drop Exam: 50%"])["course.toml"].replace("= 100", "= 99")
    await synced(grace, {"course.toml": f'exact = true\n{text}[[group]]\nname = "Gift"\nweight = 1\n'})
    for work, points in (("A1 ada", 6), ("A2 ada", 2)):
        await grace.lms.put_grade(request_id(), work, points, "", 0, ())
    assert ["6", "2", "80.2", "B"] in [row[-4:] for row in canvas_rows(await read_gradebook(grace))]
    assert (await grace.lms.get_only(CourseRules)).letters.exact
    await check_export(grace)


@pytest.mark.parametrize(
    ("kind", "lines"),
    [
        ("minimum_each", ["Exam: At least 55% is needed.", "Project: At least 55% is needed."]),
        ("minimum", ["Exam, Project: At least 55% is needed in these together, not in each."]),
    ],
)
def test_a_minimum_for_two_groups_is_for_each_or_for_both_together(kind: str, lines: list[str]) -> None:
    names = Names(["Exam", "Project"], {})
    rows = rule_rows(names)
    ((_kind, *cells),) = rows.read("minimum Exam, Project: 55%")
    rules = parse_rules(rows.write([(kind, *cells)]), names)
    assert [rule_line(each).partition(" Otherwise")[0] for each in rules] == lines
