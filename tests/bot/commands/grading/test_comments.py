"""Comments that many grades share: /deductions, how students read them, and what they can do with one."""

from collections.abc import AsyncIterator
from datetime import timedelta
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentRules,
    Grade,
    ListSlice,
    LmsError,
    MarkPlace,
    NewMaterial,
    NewRegion,
    PieceKey,
    QuizQuestion,
    RubricLine,
    assignment_change,
)
from bot.commands.grading.comment_input import Amount, parse_amounts
from tests.bot.commands.grading.feedback import Course
from tests.bot.everybody import NOW, conversations
from tests.lms_cluster.course_files import pdf
from tests.query_client import Queries
from tests.solo.real_tutor import PAGE, real_tutor
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def course(tmp_path: Path) -> AsyncIterator[Course]:
    """Ada has the comments C1 and C2, and Linus has C1 and C3. The grades are released."""
    async with conversations(tmp_path, real_tutor) as everybody:
        course = Course(everybody)
        rubric = RubricLine(criterion="proof", points=12), RubricLine(criterion="style", points=8)
        due, rules = NOW + timedelta(days=1), AssignmentRules(rubric=rubric)
        await course.lms().add_assignment("add-loaves", "Loaves", "Bake.", 20, due, rules)
        for name in ("ada", "linus"):
            await course.lms(name).submit("hand-it-in", "A1", "A loaf.", ())
        await everybody.sign_in("grace", "ada")
        await course.say(
            "/gradenext A1", "-2 proof: No base case", "-1 style: No steam for the crust", "[Save]"
        )
        await course.say("[No base case]", "-3 proof: Base case is wrong", "[Save]", "/release A1", "yes")
        assert await course.points() == [17, 15]
        yield course


async def test_grades_follow_a_comment_after_the_card_and_students_after_the_release(course: Course) -> None:
    assert "proof −2 · used 2 times No base case" in await course.say("/deductions Loaves")
    assert "Ada · 17 / 20 • Linus · 15 / 20" in await course.say("[No base case]")
    card = await course.say("[Change the points]", "-0.5")
    assert "Before: No base case (proof −2) After: No base case (proof −0.5) Ada: 17 → 18.5" in card
    assert await course.points() == [17, 15]
    assert "2 grades have a new draft" in await course.say("[Confirm]")
    assert (await course.points(), await course.points("ada")) == ([18.5, 16.5], [17])
    await course.say("[Release Loaves]", "yes")
    assert await course.points("ada") == [18.5]
    await course.everybody.hears("ada", "Your previous score was 17.")

    await course.say("/deductions A1 comment=wrong", "[Merge]", "[No base case]", "yes")
    await course.say("/deductions A1 comment=C1", "[Edit the text]", "Begin with n = 0.", "yes")
    await course.say("/deductions A1 comment=steam", "[Delete]", "yes")
    assert await course.comments() == ["Begin with n = 0. (proof −0.5)"]
    assert await course.points() == [19.5, 19.5]


async def test_an_unclear_comment_sign_or_criterion_is_asked_about(course: Course) -> None:
    question = await course.say('/deductions A1 comment="base case" points=1')
    assert question.endswith("words. [−2 No base case] [−3 Base case is wrong]")
    assert "a deduction or a bonus?" in await course.say("wrong")
    assert "After: Base case is wrong (proof +1)" in await course.say("bonus")
    await course.say("yes", "/deductions A1 comment=C2 points=0", "yes")
    assert "For which criterion" in await course.say("/deductions A1 comment=C2 points=-9")
    assert "The limit here is 8" in await course.say("[style]")
    assert "a deduction or a bonus?" in await course.say("4")
    await course.say("[Deduction]", "proof", "yes")
    assert await course.points() == [14, 19]
    for line, reply in {
        "delete=yes": "Which comment?",
        "comment=yeast": "No comment matches “yeast”",
        "comment=C1 merge=C1": "No comment matches",
        "comment=C1 points=-2": "is unchanged",
        "comment=C1 points=-1 delete=yes": "separate steps",
        'comment=C1 points="taste -1"': "proof -1, style -1",
        'comment=C1 points="proof -1, style +1"': "either deducts",
    }.items():
        assert reply in await course.say("/cancel", f"/deductions A1 {line}"), line


async def test_hidden_names_stay_hidden(course: Course) -> None:
    await course.say("/grade S1 proof:9,style:7 replaces=v1", "/gradenext A1 names=hidden")
    lines = ("/deductions A1 comment=C1", "/deductions A1 comment=C1 points=-1", "yes")
    shown = " ".join([await course.say(each) for each in lines])
    assert "Submission 1 ·" in shown
    assert "Student: 16 → 17" in shown
    assert [name for name in ("ada", "linus") if name in shown.lower()] == []


def test_points_are_read_beside_any_criterion() -> None:
    for words in ("Task 1 -0,5", "-0.5 Task 1", "Task 1: − .5 points"):
        assert parse_amounts(words) == (Amount("Task 1", "-", 50),), words


MERGED = "Before: Base case is wrong (proof −3) After: No base"
SENTENCES = {
    "make 'base case' cost 1 point": "Several comments match",
    "make 'no base case' cost 1 point": "After: No base case (proof −1)",
    "make 'no base case' cost half a point": "(proof −0.5)",
    'change the deduction "no steam" in Loaves from 1 to 3 points': "(style −3)",
    "“no steam” should be a bonus of 2 points": "(style +2)",
    "set 'no steam' to 2": "(style −2)",
    "lower the deduction 'no base case' by 1": "After: No base case (proof −1)",
    "who has the deduction no base case": "2 grades of Loaves have",
    "who got 'no steam'?": "1 grade of Loaves has",
    "merge the comment 'base case is wrong' into 'no base case'": MERGED,
    "reword 'no steam' to 'Ada's oven, and release 2 cups.'": "After: Ada's oven, and release 2 cups. (style",
    "merge 'base case is wrong' into 'no base case'": MERGED,
    "reword 'no steam' to Add some water": "After: Add some water (style −1)",
    "show the deductions of Loaves": "Loaves has 3 comments",
    "„no base case“ soll nur noch 1,5 Punkte kosten": "(proof −1.5)",
    "wer hat den Abzug no steam": "1 grade of Loaves has",
    "führe „is wrong“ mit „no base case“ zusammen": "Merge two comments",
    "ändere den Kommentar „no steam“ zu „Kein Dampf“": "After: Kein Dampf (style −1)",
    "lösche den Abzug 'no steam'": "Delete this comment",
    "welche Abzüge gibt es bei Loaves?": "Loaves has 3 comments",
    "compare the graders on Loaves": "nothing to compare",
}
ABOUT_SOMETHING_ELSE = (
    "remove 'no base case' for Ada",
    "don't delete 'no base case'",
    "announce: 'no base case' now costs 1 point",
    'delete "Loaves"',
)


async def test_sentences_name_a_comment_by_its_words(course: Course) -> None:
    replies = {each: await course.say("/cancel", each) for each in SENTENCES}
    assert {each: reply for each, reply in replies.items() if SENTENCES[each] not in reply} == {}
    assert [reply for reply in replies.values() if "did not" in reply] == []
    for sentence in ABOUT_SOMETHING_ELSE:
        assert "this comment" not in await course.say("/cancel", sentence), sentence
    assert await course.points() == [17, 15]


@pytest.mark.parametrize(
    ("sentence", "shown"),
    [
        pytest.param("merge base case is wrong into no base case", MERGED, marks=MISREAD),
        pytest.param("delete the steam deduction", "Delete this comment of Loaves? No steam", marks=MISREAD),
        pytest.param("make no base case cost half a point", "(proof −0.5)", marks=MISREAD),
    ],
)
async def test_sentences_name_a_comment_without_quotes(course: Course, sentence: str, shown: str) -> None:
    assert shown in await course.say("who got 'no steam'?", "/cancel", sentence)


async def test_points_of_criteria_are_no_adjustment_beside_comments_without_points(course: Course) -> None:
    for comment in ("C1", "C2"):
        await course.say(f"/deductions A1 comment={comment} points=0", "yes")
    version = (await course.lms().get(Grade, "S1")).version
    await course.say(f"/grade S1 proof:9,style:7 replaces=v{version}")
    await course.say("/release S1", "yes")
    for line in ("/grades A1", "/grades", "/news"):
        shown = await course.say(line, by="ada")
        assert "16 / 20" in shown
        assert not any(label in shown for label in ("Adjustment", "Other deductions:", "Added by the grader"))


async def test_typed_points_of_a_criterion_are_no_adjustment_beside_deductions(course: Course) -> None:
    await course.say("/grade S1 proof:6,style:7 replaces=v1")
    await course.say("/release S1", "yes")
    shown = await course.say("/grades A1", by="ada")
    assert ("13 / 20" in shown, "Other deductions" in shown, "in the criteria" in shown) == (
        True,
        False,
        False,
    )
    assert "Other deductions in the criteria (−4)" in await course.say("/news", by="ada")
    card = await course.say("/gradenext submission=S1")
    assert ("proof 6 / 12" in card, "Adjustment" in card) == (True, False)
    card = await course.say("adjust -1")
    assert ("12 / 20" in card, "Adjustment: −1" in card) == (True, True)


async def test_a_grade_shows_each_part_once_whatever_has_changed_it(course: Course) -> None:
    await course.say("/grade S1 proof:11,style:7 replaces=v1 Tasty.")
    sent_back = (await course.lms().get(Grade, "S1")).feedback.replace("Tasty", "Crisp")
    marks = "Comment 1 · proof −2 No base case • Comment 2 · style −1 No steam for the crust"
    for shown in (
        await course.say(f"/feedback S1 replaces=v2 {sent_back}"),
        await course.say("/submissions S1"),
        await course.say("/release S1"),
        await course.say("/grades A1", by="ada"),
    ):
        assert f"{marks} Given back in the criteria: +1 Feedback: Crisp." in shown
        assert shown.partition("[")[0].count("No base case") == 1
    await course.say("/deductions A1 comment=C1 points=-12", "yes")
    shown = await course.say("/release S2")
    assert "8 / 20" in shown
    assert "Deductions stop at 0 points: +3" in shown


async def test_a_regrade_request_points_at_a_deduction(course: Course) -> None:
    about = "About: No base case (proof −2)"
    assert about in await course.say(
        "/grades A1", "[No base case]", "[regrade of it]", "See line 1.", by="ada"
    )
    await course.everybody.hears("grace", about)
    assert f"{about} See line 1." in await course.say("/regrades R1", by="ada")
    for others in ("/grades A1 deduction=C3", "/ask tutor deduction=A1/C3"):
        assert "does not have this comment" in await course.say(others, by="ada")
    shown = await course.say("/deductions A1 comment=C1 delete=yes", "yes", "/gradenext request=R1")
    assert "still sees 17 / 20. “No base case (proof −2)” has since been removed" in shown


async def test_only_the_student_reads_a_question_about_a_deduction(course: Course) -> None:
    grace, ada, linus = map(course.lms, ("grace", "ada", "linus"))
    page = await grace.upload("bread.md", "text/markdown", PAGE.encode())
    await grace.post("bread-page", NewMaterial(title="Bread", file=page))
    await course.say("/grades A1", "[No steam]", "[Ask the tutor]", by="ada")
    await course.everybody.hears("ada", "Steam keeps it soft")
    await course.say("/ask tutor deduction=A1/C1", by="ada")
    course.everybody.classroom.set_tutor(None)
    await ada.ask_tutor("it-waits", "No base case", opened_id="S1", quotes_grade=True)
    for id_ in ("Q1", "Q2", "Q3"):
        with pytest.raises(LmsError, match="would show who you are"):
            await Queries(ada).follow_up(f"pass-on-{id_}", id_, "")
        with pytest.raises(LmsError, match="no question"):
            await Queries(grace).answer(f"answer-{id_}", id_, "For the FAQ.")
    assert "would show who you are" in await course.say("/rate Q1 wrong", by="ada")
    assert "in the private chat" in await course.say("/ask instructor deduction=A1/C1", by="ada")
    for reader in (grace, linus):
        assert [
            *await Queries(reader).queries(),
            *await Queries(reader).queries(words="steam"),
            *await reader.faq("steam"),
        ] == []
    assert not (await grace.gaps_part(ListSlice(0, 10))).items


async def test_the_statistics_lead_to_the_work_with_a_deduction(course: Course) -> None:
    assert "deductions • proof −2 · 2 of 2 submissions No base case" in await course.say("/stats A1")
    assert "2 grades of Loaves have this comment" in await course.say("[No base case]")


async def test_a_sentence_reprices_a_comment_while_work_is_open(course: Course) -> None:
    await course.say("/gradenext submission=S1", "make 'no base case' cost 1 point")
    await course.say("[Change the points of a comment]", "[Confirm]")
    assert await course.points() == [18, 16]
    await course.say("/gradenext submission=S1", "delete the deduction 'no steam'")
    assert "✓ delete the deduction" in await course.say("[for this student]")
    assert "✓ Add a comment to 'bake'." in await course.say("Add a comment to 'bake'.")


async def test_a_grader_keeps_their_part_through_questions_and_hidden_names(course: Course) -> None:
    await course.say("/gradenext submission=S1 part=proof names=hidden")
    await course.lms("alan").claim("the-other-part", PieceKey("S1", "style", 1))
    assert "✓ Neat." in await course.say("Neat.")
    await course.say('/gradenext submission=S1 comment="No base case" points=-1')
    assert "Student: 15 → 16 / 20" in await course.say("[For everybody]")
    assert "Submission 1, proof: 10 / 12" in await course.say("[As saved]")
    assert "Ada · Loaves, proof: 10 / 12" in await course.say("/gradenext names=shown")


async def test_words_for_one_student_are_not_offered_for_others(course: Course) -> None:
    before = await course.comments()
    await course.say("/regrade A1 I was ill.", by="ada")
    await course.say("/gradenext request=R1", "Get well, Ada.", "[Comment without]")
    assert "begin with “answer:”" in await course.say("No.")
    assert "begin with “answer:”" in await course.say("2 weeks are a long time.")
    await course.say("[Comment without]", "only here +1 proof: Ill.", "+1 style: only here: Tired.")
    shown = await course.say("adjust by +0.5 points")
    assert (shown.count("· only here"), "19.5 / 20" in shown) == (4, True)
    assert await course.comments() == before
    await course.say("-1 proof: Typed by mistake.", "[Discard]")
    assert await course.comments() == before


async def test_a_regrade_shows_the_score_after_the_penalty_whatever_its_criteria_are_called(
    course: Course,
) -> None:
    await course.say("/newassignment Peer 10 +1h late=50%/day rubric=feedback:5,answer:5 Do.", "yes")
    rules = (await course.lms().get(Assignment, "A2")).rules
    overdue = AssignmentContent("Peer", "Do.", 10, NOW - timedelta(hours=1), rules)
    await course.lms().change_assignment("to-the-past", assignment_change("A2", 0, overdue))
    await course.lms("ada").submit("hand-in-late", "A2", "Late.", ())
    await course.say("/gradenext A2", "feedback:1,answer:1", "/release A2", "yes")
    await course.say("/regrade A2 Why?", by="ada")
    assert "The grade stays as it is." in await course.say("/gradenext request=R1", "answer: No.")
    assert "Peer: 7 / 10" in await course.say("answer:4,feedback:3")
    assert "Peer: 6 / 10" in await course.say("Feedback: -1 Vague.")
    assert "Ada gets 1 / 10." in await course.say("answer: Better.")
    await course.say("[and close]")
    assert (await course.lms("ada").get(Grade, "S3")).score_hundredths == 100


async def test_a_request_that_somebody_else_has_open_does_not_show_a_hidden_name(course: Course) -> None:
    await course.say("/regrade A1 Why?", by="ada")
    await course.lms("alan").claim("the-request", PieceKey("S1", version=1))
    shown = await course.say("/gradenext request=R1 names=hidden")
    assert ("Why?" in shown, "Somebody else" in shown, "Ada" in shown) == (True, True, False)


async def test_grade_it_takes_personal_feedback_unless_the_grade_has_comments(course: Course) -> None:
    await course.lms("edsger").submit("hand-it-in", "A1", "A loaf.", ())
    assert "sounds like a deduction" in await course.say("/submissions S3", "[Grade it]", "3 off for the gap")
    await course.say("10 One gap.", "8 Well done, Edsger.")
    grade = await course.lms().get(Grade, "S3")
    assert (grade.earned, grade.feedback) == (1800, "One gap.\n\nWell done, Edsger.")
    assert len(await course.comments()) == 3
    assert "✓ −2 proof: No base case" in await course.say("/submissions S1", "[Change the grade]")


async def test_a_comment_without_points_names_its_part_and_changes_no_score(course: Course) -> None:
    await course.say("/gradenext submission=S1 part=style", "Golden.", "[Save]", "/release S1")
    await course.everybody.hears("ada", "your score stays the same")
    assert "· style Golden." in await course.say("/grades A1", by="ada")


async def test_gradenext_offers_only_what_it_takes(course: Course) -> None:
    shown = await course.say("/help gradenext")
    assert ("[part=]" in shown, "once=" in shown, "[save=]" in shown) == (True, False, False)
    places = "\n".join(["line 1"] * 11)
    assert "at most 10 places" in await course.say(f'/gradenext submission=S1 comment=Gap at="{places}"')
    essays = [
        QuizQuestion(text=text, points=n, essay=True) for n, text in enumerate(("Fun?", "Why?", "How?"))
    ]
    closes = NOW + timedelta(days=1)
    await course.lms().add_quiz("add-a-quiz", "Crumb", "", closes, AssignmentRules(cutoff=closes), essays)
    shown = await course.say("/cancel", "/gradenext A2 part=1")
    assert ("Which part" in shown, "Why?" in shown, "Fun?" in shown) == (True, True, False)


async def test_a_team_has_one_number_while_names_are_hidden(course: Course) -> None:
    await course.lms().add_assignment("add-rolls", "Rolls", "Bake.", 20, NOW + timedelta(days=1))
    await course.say("/setteams A2 ada linus", "[Confirm]")
    await course.lms("ada").submit("hand-in-rolls", "A2", "A roll.", ())
    await course.say("/gradenext A2 names=hidden", "-1 Flat", "[Save]")
    assert "[Submission 3] [Submission 3, teammate]" in await course.say("/deductions A2 comment=Flat")


async def test_grade_asks_again_if_the_words_after_the_points_may_change_them(course: Course) -> None:
    unclear = ("8 and a half", "8 -2", "7 und ein halb", "8 (-2)", "7 or 8", "7 plus one", "7 einhalb")
    await course.lms().add_assignment("add-rolls", "Rolls", "Bake.", 20, NOW + timedelta(days=1))
    for steps in (["/grade A1 edsger"], ["/grade A1 edsger", "10 One gap."], ["/grade A2 edsger"]):
        for answer in unclear:
            assert f"“{answer}” is not a number" in await course.say(*steps, answer)
    assert "8 / 20" in await course.say("8 Half of the proof is missing.")
    for points in ("8 and a half", "7 und ein halb", "7 or 8", "7 plus one", "7 einhalb"):
        assert f"“{points}” is not a number" in await course.say(f"/grade A2 ada {points}")
    assert "8 / 20" in await course.say("/grade A2 ada 8 no one can read this")


async def test_a_second_attempt_needs_permission_and_gets_the_comments_without_its_name(
    course: Course,
) -> None:
    assert "Graded work" not in await course.say("/changeassignment A1 final=yes", "[Confirm]")
    assert "has been graded, so you cannot" in await course.say("/submit A1", by="ada")
    assert "17 / 20" in await course.say("/cancel", "/submissions", by="ada")
    await course.say("/submissions S1", "[Allow another attempt]", "yes")
    paper = await course.lms("ada").upload("ada.pdf", "application/pdf", pdf(["Ada"]))
    await course.lms("ada").submit("hand-in-again", "A1", "", [paper])
    await course.lms().post(
        "the-name-field",
        NewRegion(assignment_id="A1", criterion="", place=MarkPlace(page=1, width=9000, height=2000)),
    )
    await course.everybody.say("grace", "/gradenext A1 names=hidden")
    assert [file.name for each in course.everybody.told("grace") for file in each.files] == ["S3.pdf"]
    assert "[Save 17 / 20]" in await course.say("[Take it over]")
