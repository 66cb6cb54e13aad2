"""The rules of a syllabus in the course total, and final grades by hand."""

from contextlib import suppress
from random import Random

import pytest

from lms_cluster.classroom.gradebook.course_total import Result, Task, course_total
from lms_cluster.classroom.gradebook.total_rules import check_rules
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.gradebook.random_totals import (
    BORDERS,
    SCALE,
    digest_of_totals,
    random_course,
)
from tests.lms_cluster.classroom.gradebook.totals import GROUPS, ask, results_of, rules_of, weights
from tests.lms_cluster.course import Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow

EXACT = lms.LetterScale(letters=SCALE.letters, exact=True)


def shown(total: lms.CourseTotal) -> str:
    return f"{total.percent_hundredths / 100:g} {total.letter}"


@pytest.mark.parametrize(
    ("rules", "points", "expected"),
    [
        ("", "5 24 90", "79.5 C"),
        ("curve A1: 2 points", "5 24 90", "82.5 B"),
        ("curve A1: 2 points", "0 24 90", "72 C"),
        ("curve Final: 20%", "5 24 90", "87.5 B"),
        ("full A3: 100%; curve A3: 20%", "5 24 90", "83.5 B"),
        ("full Tests: 80%", "5 24 90", "90.38 A"),
        ("full Tests: 70%", "5 24 90", "96 A"),
        ("full Tests: 30 points", "5 24 90", "94 A"),
        ("full Tests: 30 points", "5 - -", "50 D"),
        ("equal Tests", "5 24 90", "75 C"),
        ("ranks Tests: 1 2", "5 24 90", "78 C"),
        ("ranks Tests: 1 2", "8 15 90", "78 C"),
        ("ranks Tests: 1 2", "x 24 90", "84 B"),
        ("replace lower A1, A2: A3", "5 24 70", "74.5 C"),
        ("replace lower Tests: Final", "5 24 70", "71.5 C"),
        ("replace lower Tests: Final", "5 24 90", "90 A"),
        ("replace lower A1: A3", "x 24 90", "84 B"),
        ("replace lower A1: A3", "5 24 x", "72.5 C"),
        ("replace lower A1: A4", "5 24 90 20", "87 B"),
        ("replace lower-or-excused A1: A3", "x 24 90", "85.5 B"),
        ("replace excused Tests: Final", "x 24 40", "58 D"),
        ("replace excused Tests: Final", "0 24 90", "72 C"),
        ("replace lowest Tests: Final", "5 24 90", "85.5 B"),
        ("replace lowest Tests: Final", "5 18 90", "84 B"),
        ("replace lowest Tests: Final", "0 24 90", "85.5 B"),
        ("replace lowest-if-all-taken Tests: Final", "5 24 90", "85.5 B"),
        ("replace lowest-if-all-taken Tests: Final", "0 24 90", "72 C"),
        ("replace lowest-if-all-taken Tests: Final", "x 24 90", "84 B"),
        ("replace lower A1: A3; curve A3: 10 points", "5 24 90", "91 A"),
        ("resit A3: A4 max 60%", "5 24 40 20", "67.5 D"),
        ("resit A3: A4 max 60%", "5 24 90 20", "79.5 C"),
        ("resit A3: A4", "5 24 x 2", "47.5 F"),
        ("resit A3: A4 below 50%", "5 24 x 20", "83.5 B"),
        ("resit A3: A4 max 60%", "5 24 x 20", "67.5 D"),
        ("resit A3: A4 max 60%; replace excused A3: A4", "5 24 x 20", "83.5 B"),
        ("resit A3: A4 below 50%", "5 24 40 2", "47.5 F"),
        ("resit Final: A4 below 50%", "5 24 50 20", "63.5 D"),
        ("replace lowest Tests: Final share 50%", "5 24 90", "82.5 B"),
        ("floor Tests: 50%", "0 24 90", "79.5 C"),
        ("replace lower A1: A3; minimum A1: 60% for Final", "5 24 90", "85.5 F"),
        ("weighting Tests, Final: 20 80", "5 24 90", "86.5 B"),
        ("weighting Tests, Final: 20 80", "5 24 50", "63.5 D"),
        ("weighting Final: 60; weighting Final: 0", "5 24 90", "81.25 B"),
        ("minimum Final: 90%", "5 24 90", "79.5 C"),
        ("minimum Final: 90.01%", "5 24 90", "79.5 F"),
        ("minimum Final: 90%", "5 24 -", "72.5 C"),
        ("minimum Tests, Final: 80% else D", "5 24 90", "79.5 D"),
        ("minimum A1, A3: 86% else D", "5 24 90", "79.5 C"),
        ("minimum A1: 60% else B", "5 24 90", "79.5 C"),
        ("minimum A1: 60% else 45%", "5 24 90", "45 F"),
        ("minimum A1: 60%; curve A1: 1 point", "5 24 90", "81 B"),
        ("missed Tests: 0", "0 24 90", "72 F"),
        ("missed Tests: 1", "0 24 90", "72 C"),
        ("missed Tests: 0", "x 24 90", "84 B"),
        ("drop Tests: 50%", "5 24 90", "84 B"),
        ("drop Tests: 49%", "5 24 90", "79.5 C"),
        ("drop Tests: 100%", "5 24 90", "84 B"),
        ("extra A1", "5 24 90", "94 A"),
        ("extra A1", "- 24 90", "84 B"),
        ("extra A1", "5 x 90", "90 A"),
        ("extra A1", "10 30 90", "116 A"),
        ("extra A1; full Tests: 100%", "10 30 90", "96 A"),
        ("extra A1; drop Tests: 50%; equal Tests", "5 24 90", "94 A"),
        ("extra A1; missed Tests: 0", "0 24 90", "84 B"),
        ("extra A1; replace lowest Tests: Final", "0 24 90", "90 A"),
    ],
)
def test_a_rule_gives_the_total_and_the_letter(rules: str, points: str, expected: str) -> None:
    assert (
        shown(course_total(weights("").groups, results_of(points), rules=rules_of(rules), scale=SCALE))
        == expected
    )


@pytest.mark.parametrize(
    ("groups", "rules", "points", "expected"),
    [
        ("All 100: A1 A2 A3 A4", "drop All: 50%", "0 15 80 20", "83.33 B"),
        ("All 100: A1 A2 A3 A4", "drop All: 50%", "0 15 x 20", "70 C"),
        ("All 100 drop 2: A1 A2 A3 A4", "drop All: 50%", "0 15 x 20", "100 A"),
        ('Tests 50: A1 A2; Final 40: A3; "Gift" 10:', "bonus Gift", "5 24 90", "82.25 B"),
        ('Tests 50: A1 A2; Final 40: A3; "Gift" 10:', "bonus Gift", "5 24 x", "75.25 C"),
        ('Tests 50: A1 A2; Final 40: A3; "Gift" 10:', "bonus Gift; weighting Tests: 0", "5 24 90", "91 A"),
        (f'{GROUPS}; "Gift" +2:', "bonus Gift", "5 24 90", "81.5 B"),
        (f'{GROUPS}; "Gift" +2:', "bonus Gift", "- - -", "0 "),
    ],
)
def test_a_dropped_share_follows_the_grades_and_a_bonus_does_not(
    groups: str, rules: str, points: str, expected: str
) -> None:
    total = course_total(weights("", groups).groups, results_of(points), rules=rules_of(rules), scale=SCALE)
    assert shown(total) == expected


@pytest.mark.parametrize(
    ("earned", "rules", "expected"),
    [
        (89_999, "", ["90 A", "90 B"]),
        (90_000, "", ["90 A", "90 A"]),
        (89_999, "minimum A3: 95% else 70%", ["70 C", "70 C"]),
    ],
)
def test_only_an_exact_scale_uses_all_decimals(earned: int, rules: str, expected: list[str]) -> None:
    groups, results = weights("").groups, {3: Result(earned, 0, 100_000, excused=False)}
    totals = (course_total(groups, results, rules=rules_of(rules), scale=each) for each in (SCALE, EXACT))
    assert [*map(shown, totals)] == expected


def test_totals_without_rules_are_those_that_release_0_6_0_calculates() -> None:
    assert digest_of_totals(500) == "5cd9617bed83b58a"


def random_rule(random: Random) -> str:
    def work() -> str:
        names = random.choice(([f"G{n}" for n in range(4)], [f"A{n}" for n in range(1, 14)]))
        return ", ".join(random.sample(names, random.randint(1, 3)))

    def numbers(count: int) -> str:
        return " ".join(str(random.choice((0, 1, 5, 20, 60))) for _ in range(count))

    amount = f"{random.randint(1, 100)}{random.choice(('%', ' points'))}"
    limit = random.choice(("", "else C", "else 45%"))
    which = ("lower", "excused", "lower-or-excused", "lowest", "lowest-if-all-taken")
    return random.choice(
        (
            *(f"replace {each} {work()}: {work()}" for each in which),
            *(f"{kind} {work()}: {amount}" for kind in ("curve", "full", "full")),
            f"drop G{random.randrange(4)}: {random.randint(30, 100)}%",
            f"extra A{random.randint(1, 13)}",
            f"replace {random.choice(which)} {work()}: {work()} max {random.randint(40, 100)}% share 50%",
            f"floor {work()}: {amount}",
            f"passed {work()}: {random.randint(1, 3)} at {random.randint(1, 90)}% for {work()} {limit}",
            "bonus Gift",
            f"equal G{random.randrange(4)}",
            f"ranks G{random.randrange(4)}: {numbers(random.randint(2, 3))}",
            f"weighting G0, G{random.randint(1, 3)}: {numbers(2)}",
            f"minimum {work()}: {random.randint(1, 90)}% {limit}",
            f"missed {work()}: {random.randrange(2)} {limit}",
        )
    )


@pytest.mark.parametrize("seed", seeds(20))
def test_a_higher_score_never_lowers_a_total_or_a_letter(seed: int) -> None:
    random, kinds = Random(seed), set()
    for _course in range(150):
        groups, results, extra = random_course(random)
        groups.append(lms.GradeGroup(name="Gift", weight=3, extra_credit=random.random() < 0.5))
        scale = random.choice((SCALE, EXACT))
        rules: list[lms.TotalRule] = []
        for _rule in range(random.randint(1, 10)):
            with suppress(LmsError):
                more = rules + rules_of(random_rule(random))
                check_rules(more, groups, [f"A{n}" for n in range(1, 14)], SCALE)
                rules = more
        tasks = {number: Task(each.maximum) for number, each in results.items() if each.maximum}
        before = course_total(groups, results, rules=rules, extra_credit=extra, scale=scale, tasks=tasks)
        for number in random.choices(list(results), k=20):
            results[number] = results[number]._replace(
                earned=results[number].earned + random.choice((1, 90, 700))
            )
            after = course_total(groups, results, rules=rules, extra_credit=extra, scale=scale, tasks=tasks)
            assert after.percent_hundredths >= before.percent_hundredths, (rules, results, number)
            assert BORDERS.get(after.letter, 0) >= BORDERS.get(before.letter, 0), (rules, results, number)
            kinds.update(each.rule.kind for each in after.applied)
            before = after
    assert kinds == set(lms.RuleKind.values()[1:])


@pytest.fixture
def graded(course: Course) -> Course:
    """Ann has 10 and 20 of 20 points in the tests. The final and A4 are open."""
    for points in (10, 20, None, None):
        grade = {"assignment_id": course.assignment(), "student": "ann", "points": points, "release": True}
        if points:
            course.accepted("grace", grade=grade)
    course.accepted("grace", set_course_rules={"letters": SCALE})
    return course


def stored_rules(course: Course) -> list[lms.TotalRule]:
    return list(course.one("grace", lms.KIND_GRADE_WEIGHTS, "weights").grade_weights.rules)


@pytest.mark.parametrize(
    ("rules", "letter", "needed"),
    [
        ("", "B", 1_750),
        ("replace lowest Tests: Final", "B", 1_429),
        ("weighting Tests: 0", "B", 1_600),
        ("curve Final: 2 points", "B", 1_550),
        ("drop Tests: 50%", "B", 1_000),
        ("extra A1", "A", 0),
        ("", "D", 250),
        ("minimum Final: 40%", "D", 800),
        ("minimum Final: 40% else D", "D", 250),
        ("minimum Tests: 80%", "D", None),
    ],
)
def test_the_needed_points_follow_the_rules(
    graded: Course, rules: str, letter: str, needed: int | None
) -> None:
    graded.accepted("grace", set_grade_weights=weights(rules))
    answer = ask(graded, letter=letter, assignment_id="A3").needed
    assert (answer.scores[0].score if answer.reachable else None) == needed


def test_nobody_is_expected_to_do_extra_credit_within_a_group(graded: Course) -> None:
    graded.accepted("grace", set_grade_weights=weights("extra A4", "Tests 60: A1 A2 A4; Final 40: A3"))
    assert [(each.assignment_id, each.score) for each in ask(graded, letter="B").needed.scores] == [
        ("A3", 1_750)
    ]
    assert graded.one("ann", lms.KIND_ASSIGNMENT, "A4").assignment.extra_credit


def test_a_second_try_counts_without_a_group_until_it_is_withdrawn(graded: Course) -> None:
    graded.accepted("grace", set_grade_weights=weights("replace lower A1: A4", "Tests 100: A1 A2"))
    assert graded.one("ann", lms.KIND_GRADE_WEIGHTS, "weights").grade_weights.ungrouped == ["A3"]
    assert ask(graded, letter="A", assignment_id="A4").needed.scores[0].score == 1_600
    graded.accepted("grace", withdraw_assignment={"assignment_id": "A4"})
    assert stored_rules(graded) == []


def test_rules_that_cannot_be_calculated_are_refused(graded: Course) -> None:
    for rules, why in {
        "equal Labs": "no group",
        "drop Tests: 2 points": "lacks",
        "drop A1: 20%": "for groups",
        "drop Tests: 20%; full Tests: 5 points": "in percent",
        "drop Tests: 20%; drop Tests: 30%": "earlier rule",
        "extra Tests": "for single assignments",
        "extra A1; curve A1: 5%": "another rule names",
        "bonus Tests": "Tests has assignments",
        "minimum Tests: 5% for A1": "admit to itself",
        "replace lowest Tests: Final below 5%": "needs a resit",
        "resit A1: A3 max 101%": "100",
        "equal A1": "for groups",
        "curve A9: 1%": "no assignment A9",
        "full Tests: 0%": "lacks",
        "ranks Tests: 0 1": "lacks",
        "full Tests: 101%": "100",
        "weighting Tests, Final: 1": "one weight for each",
        "minimum Tests, A3: 5%": "either groups or assignments",
        "minimum Tests: 5% else E": "the letter E",
        "replace lower A1: A1": "itself",
        "equal Tests; ranks Tests: 1 2": "earlier rule",
        "replace lowest A1: A3; replace lowest A2: A3": "earlier rule",
        "equal Tests; full Tests: 5 points": "in percent",
    }.items():
        assert why in graded.refused("grace", set_grade_weights=weights(rules)).message


def test_other_groups_and_letters_keep_the_rules_or_are_refused(graded: Course) -> None:
    rules = "minimum Tests: 50% else D; weighting Talks: 3"
    graded.accepted("grace", set_grade_weights=weights(rules, f"{GROUPS}; Talks 0: A4"))
    graded.accepted("grace", set_grade_weights=weights(None, "Tests 100: A1; Talks 0: A4"))
    assert stored_rules(graded) == rules_of(rules)
    assert "“Talks”" in graded.refused("grace", set_grade_weights=weights(None)).message
    assert (
        "letter D"
        in graded.refused("grace", set_course_rules={"letters": {"letters": [{"name": "P"}]}}).message
    )


def test_only_staff_get_the_totals_of_a_proposal(graded: Course) -> None:
    graded.accepted("grace", set_grade_weights=weights(""))
    wanted = {"student": "ann", "proposal": {"weights": weights("ranks Tests: 1 4")}}
    staff, own = (
        graded.get(each, lms.KIND_PROGRESS, filter=wanted).items[0].progress for each in ("grace", "ann")
    )
    assert (shown(staff.draft_total), shown(staff.proposed_total)) == ("75 C", "90 A")
    assert not own.HasField("proposed_total")


def test_a_final_grade_by_hand_needs_a_reason_and_lasts_until_it_is_removed(graded: Course) -> None:
    graded.accepted("grace", set_grade_weights=weights("minimum Tests: 80%"))
    graded.refused("grace", set_final_grade={"student": "ann", "grade": {"letter": "B"}})
    for grade, expected in (({"letter": "I"}, "75 I"), ({"percent_hundredths": 8_000}, "80 B"), ({}, "75 F")):
        graded.accepted("grace", set_final_grade={"student": "ann", "grade": {**grade, "reason": "Ill."}})
        assert shown(ask(graded).total) == expected
        assert not ask(graded, "bob").total.HasField("final_grade")


def test_a_new_term_keeps_the_rules_but_no_curve_and_no_final_grade(graded: Course) -> None:
    graded.accepted("grace", set_grade_weights=weights("curve A1: 2 points; replace lower A1: A3"))
    graded.accepted("grace", set_final_grade={"student": "ann", "grade": {"letter": "A", "reason": "Oral."}})
    copies = [{"assignment_id": f"A{n}", "due": at(graded.now_ms + 1_000)} for n in range(1, 5)]
    term = {"name": "Spring", "ended_name": "Autumn", "starts": at(graded.now_ms), "assignments": copies}
    graded.accepted("grace", start_term=term)
    assert stored_rules(graded) == rules_of("replace lower A5: A7")
    (past,) = graded.get("grace", lms.KIND_PROGRESS, filter={"past_term": 1, "student": "ann"}).items
    assert shown(past.progress.total) == "80 A"
