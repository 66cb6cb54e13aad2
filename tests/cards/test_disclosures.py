"""The chat says what students would learn too early or about others, and is silent in the ordinary case."""

import pytest

from tests.cards.course import FILES, _archive, mid_term
from tests.lms_cluster import drawn_pdf

pytestmark = pytest.mark.slow

WHITE_TEXT = drawn_pdf.document("1 g " + drawn_pdf.text(72, 100, "heron"))
SENT = {
    "exam-solutions.md": b"By induction.",
    "course.sty": rb"\excludecomment{worked}",
    "sheet.tex": rb"Why? \begin{worked} Because. \end{worked}",
    "remarks.tex": b"By example. % That is no proof.",
    "keys.csv": b"No,Question,Correct answer\n1,Who leads?,The leader\n",
    "marked.zip": _archive({"Ada (ada) S2/marked.tex": FILES["marked.tex"]}),
    "model.zip": _archive(
        {f"{folder}/model.pdf": WHITE_TEXT for folder in ("Ada (ada) S2", "Linus (linus) S3")}
    ),
    "exam.zip": _archive({"exam.md": "# Final exam\n\nWhy?"}),
}
SOLVED = 'newer.md /upload "Proofs solutions" notify=no'
# Each sentence has the messages whose last reply has it, and those whose last reply does not.
CASES = {
    "Students may already have its solution: “Proofs solutions”.": (
        [
            f"{SOLVED} | [Publish anyway] | /extend A2 ada +9d",
            "/extend A2 Lab +9d",
            "/decide Q4 grant",
            "/changeassignment A2 due +9d",
        ],
        ["/extend A7 ada +9d", "/changeassignment A2 due +2d", "/changeassignment A2 attempts=3"],
    ),
    "Students get the instructions now.": (
        ["/newassignment Final 10 +9d paper=yes Why?"],
        ["/newassignment Final 10 +9d paper=yes opens=+8d Why?", "/newassignment Final 10 +9d Why?"],
    ),
    "Students see it right away.": (
        ["exam.zip /sync | assign exam.md 10 2026-12-01 10:00 | publish exam.md | new exam.md"],
        [],
    ),
    "Should students get this?": (
        [
            f"{files} /upload notify=no"
            for files in ("exam-solutions.md", "keys.csv", "final.txt+keys.csv", "sheet.tex+course.sty")
        ],
        [
            'exam-solutions.md /upload "Exam solutions" notify=no at=2027-02-01',
            "names.csv /upload notify=no",
            "final.txt+sheet.tex /upload notify=no",
        ],
    ),
    "The tutor does not use it.": (
        [f"{SOLVED} | [Publish anyway]"],
        [
            f"{SOLVED} tutor=yes replaces=M2",
            f"{SOLVED} replaces=M2",
            'final.txt /upload "Buffer solutions" notify=no',
        ],
    ),
    "Only the past term keeps": (
        [f"{SOLVED} tutor=yes | [Publish anyway] | /newterm Spring 2027-02-15 2026-11-02"],
        [],
    ),
    "Students would also get: 1": (
        [
            "remarks.tex /answer Q3 See. | [Confirm]",
            "marked.tex /correct Q1 See. | [Confirm]",
            "marked.tex /feedback S2 replaces=v1 See. | [Done]",
            "marked.tex /grade S4 clarity:5,proof:5 See. | [Done]",
            "marked.zip /importfeedback | [Import]",
        ],
        [
            "remarks.tex /feedback S2 replaces=v1 See. | [Done]",
            "exam-solutions.md /answer Q3 See. | [Confirm]",
        ],
    ),
    "model.pdf: Students would also get: hidden text": (["model.zip /importfeedback | [Import]"], []),
    "The answer names Barbara (barbara).": (
        [
            "/answer Q3 faq=yes Ask Barbara.",
            "/answergap Q2 Ask Barbara. | [Keep]",
            "/answer Q3 Ask Barbara. | /publish Q3",
            "/rephrase Q3 Where is the exam?",
        ],
        ["/answer Q2 Ask Barbara.", "/correct Q1 Ask Barbara."],
    ),
}


@pytest.mark.parametrize("sentence", CASES)
async def test_the_chat_names_a_disclosure_only_if_there_is_one(sentence, monkeypatch):
    for name, content in SENT.items():
        monkeypatch.setitem(FILES, name, content)
    named, silent = CASES[sentence]
    async with mid_term() as course:
        for script in [*named, *silent]:
            reply = (await course.play(f"grace: /cancel | {script}"))[-1]
            assert not reply.refused, reply.text.plain
            assert (sentence in reply.text.plain) is (script in named), (script, reply.text.plain)


async def test_a_grade_in_a_sentence_is_shown_together_with_the_hidden_parts_of_its_file():
    async with mid_term() as course:
        script = "grace: give ada 5 points for Diary | marked.tex | [Done] | [Confirm]"
        card = (await course.play(script))[-1].text.plain
        assert all(each in card for each in ("Ada", "5", "1 solution")), card


@pytest.mark.parametrize("options", ["notify=no", "notify=no at=+1d", "| [Publish silently]"])
async def test_each_early_solution_among_several_files_is_named_before_any_is_published(options, monkeypatch):
    for name in ("Proofs-solutions.md", "Diary-solutions.md"):
        monkeypatch.setitem(FILES, name, b"By induction.")
    async with mid_term() as course:
        before = course.rows()
        *_questions, card = await course.play(
            f"grace: final.txt+Proofs-solutions.md+Diary-solutions.md /upload {options}"
        )
        assert all(f"the solution of “{title}”" in card.text.plain for title in ("Proofs", "Diary"))
        assert not course.change_since(before)
        (done,) = await course.play("grace: [Publish]")
        assert "these materials" in done.text.plain
