"""The parsers, each with valid samples. A new parser needs a row here."""

import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any
from zoneinfo import ZoneInfo

from bot.adapters.web.viewer.formats import show
from bot.adapters.web.viewer.jobs import Job, Place
from bot.arguments import assignment_rules, late_penalties
from bot.arguments.days import read_days
from bot.arguments.grade_groups import parse_groups
from bot.arguments.letter_scales import parse_scale
from bot.arguments.number_scales import parse_numbers
from bot.arguments.total_rules import Names, parse_rules
from bot.client import AssignmentRules, RubricLine
from bot.client.doubtful_parts import doubt_inside
from bot.commands.grading.rubric_input import parse_marks
from bot.commands.grading_queue.typed_lines import read_line
from bot.commands.polls.choices import split_sentence
from bot.content.course_folder.contents import read_contents
from bot.content.course_folder.folder import read_archive
from bot.content.files.archives import NamesInFolder, portable_name
from bot.content.files.previews import Preview
from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.quiz_formats.typed_answers import parse_number
from bot.content.tables import csv_files, workbooks
from bot.content.tables.grade_columns import guess_columns, parse_grade_columns
from bot.content.tables.grade_files import read_grades
from bot.content.tables.roster_files import read_roster
from bot.core.bad_values import BadValue
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import TextArg
from bot.core.declarations.args import Arg
from bot.core.messages import OutgoingFile
from bot.core.parsing.formulas import is_formula
from bot.core.parsing.parser import LINE_CHARACTERS_MAX, BadLine, parse_arguments
from bot.replies.python_check.pasted import find_python, last_line_of_traceback
from documents import fences
from documents.archives import ArchiveError
from documents.errors import CannotCheck, ExtractionError
from documents.exercises.github import CLASSROOM_FILE
from documents.exercises.java_annotations import indirect_marks
from documents.exercises.java_marks import JavaMarks
from documents.exercises.placing import place
from documents.exercises.proposal import propose
from documents.exercises.trees import unpacked
from documents.formats import Format
from documents.formulas.latex import formula_as_text
from documents.jpeg import bare_jpeg
from documents.language import names, words
from documents.language.code_in_prose import read_code_in_prose
from documents.language.person_names import people_called
from documents.student_copy import student_file
from documents.without_metadata import without_metadata
from lms_cluster.api.autograder_archives import archive_of
from lms_cluster.classroom.invitations.introductions import read_introduction
from lms_cluster.classroom.threads.items import title_of
from lms_cluster.mail.replies import Reply
from lms_cluster.runner import gradescope, junit
from lms_cluster.runner.kinds import frameworks, notebook_repair
from lms_cluster.runner.plain_pytest import Progress
from lms_cluster.runner.reports import BrokenTests
from protos.limits import INTRODUCTION_CHARACTERS_MAX, POST_CHARACTERS_MAX, QUESTION_CHARACTERS_MAX
from protos.lms_pb2 import AutograderSettings
from tests.bot.commands.gradebook.sample_book import BOOK, NOW
from tests.bot.commented_pdfs import mark, written
from tests.bot.course_folder import exports
from tests.bot.files.photos import from_camera
from tests.bot.quiz_formats import exams
from tests.bot.quiz_formats import samples as quizzes
from tests.documents.located_files import cleaned, located
from tests.documents.located_files import zipped as zipped_bytes
from tests.documents.reading import extract
from tests.documents.sample_texts import reviewed
from tests.documents.signed_files import (
    SIGNED_EMF,
    SIGNED_SVG,
    SIGNED_TEXT,
    signed_mp4,
    signed_odt,
    signed_ogg,
)
from tests.lms_cluster import drawn_pdf
from tests.lms_cluster.course_files import repacked, zipped
from tests.parsers import samples
from tutor.question_type import compared, example_asked, subject_to_explain

REFUSALS = (BadValue, BadLine, BrokenTests, CannotCheck, ExtractionError)
"""The errors that a user gets explained."""

CALENDAR = Calendar(lambda: NOW, ZoneInfo("America/New_York"))
ESSAY = replace(
    BOOK.assignments[0],
    rules=AssignmentRules(
        rubric=(RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12))
    ),
)
ARGUMENTS = (Arg("title", ""), Arg("late", "", named=True), TextArg("text", ""))
ITEMS = (names.Item("A1", "Homework 2: Lamport clocks"), names.Item("A2", "Raft quiz", is_quiz=True))
WORKBOOK = workbooks.write_workbook("Sheet", [["name"]])
FOLDER = {
    "course.toml": samples.COURSE_FILE,
    "week01/notes.md": "# Notes\n\nText.",
    "week01/homework.md": "# Homework\n\nProve it.",
}


@dataclass(frozen=True, slots=True)
class Parser:
    name: str
    read: Callable[[Any], object]
    samples: Sequence[str]
    pack: Callable[[str], object] = str.encode
    """Makes the input of `read` from a text."""
    characters_max: int = sys.maxsize
    """Longer input is refused before it gets to the parser."""

    def check_samples(self) -> None:
        """Raises the refusal of a sample: its variants would never get far into the parser."""
        for sample in self.samples:
            self.read(self.pack(sample))


def _typed(name: str, read: Callable[[str], object], *lines: str) -> Parser:
    return Parser(f"typed-{name}", read, lines, lambda line: line.strip() or "-", LINE_CHARACTERS_MAX)


def _quiz(name: str, *texts: str) -> Parser:
    return Parser(f"quiz-{name}", partial(read_quiz_file, name), texts)


def _material(format_: Format, text: str, pack: Callable[[str], bytes] = str.encode) -> Parser:
    return Parser(f"material-{format_}", partial(extract, format_), [text], pack)


def _hidden(format_: Format, *texts: str) -> Parser:
    return Parser(f"hidden-{format_}", partial(student_file, format_), texts)


def _folder_with(path: str, text: str) -> Parser:
    name = f"folder-{path.rpartition('/')[2]}"
    return Parser(name, _read_folder, [text], lambda changed: zipped(FOLDER | {path: changed}))


def _export_with(files: dict[str, str], path: str, pack: Callable[[Any], bytes] = zipped) -> Parser:
    name = f"export-{path.rpartition('/')[2]}"
    return Parser(name, _read_folder, [files[path]], lambda changed: pack(files | {path: changed}))


def _as_member(path: str) -> Callable[[str], bytes]:
    return lambda text: zipped({path: text})


def _as_paths(lines: str) -> bytes:
    paths = [line[:16_000] for line in lines.replace("\0", "").splitlines() if line]
    return zipped({"course.toml": "start = 2027-02-01"} | dict.fromkeys(paths, "Text."))


def _as_worksheet(xml: str) -> bytes:
    return repacked(WORKBOOK, "xl/worksheets/sheet1.xml", xml.encode())


def _as_exercise(content: bytes) -> None:
    with suppress(ArchiveError):
        propose(unpacked(content), AutograderSettings())
        place([("work.zip", content)], "", ["a.py", "src/*"])


def _as_sources(content: bytes) -> None:
    for name in (
        "test_a.py",
        "ATest.java",
        "a.test.js",
        "test.cpp",
        "Makefile",
        "run_autograder",
        CLASSROOM_FILE,
    ):
        propose({name: content, "a.c": content}, AutograderSettings())


def _as_java(content: bytes) -> None:
    JavaMarks(b"class A { @GradedTest(visibility = X) void a() { a(); } %s; }" % content).without({"x"}, ())


def _as_class_file(content: bytes) -> None:
    list(
        indirect_marks(
            {"ATest.java": b"class ATest { @Mark void a() {} }"}, [zipped({"Mark.class": content})]
        )
    )


def _as_workflow(content: bytes) -> None:
    propose(
        {".github/workflows/a.yml": content, "pytest.ini": content, "test_a.py": b""}, AutograderSettings()
    )


def _read_folder(content: bytes) -> None:
    read_contents(read_archive("term.zip", content), CALENDAR)


def _read_grades(content: bytes) -> None:
    sheet = csv_files.read(content)
    guess_columns(sheet, BOOK.assignments, BOOK.students)
    read_grades(sheet, BOOK)


def _preview(name: str, content: bytes) -> None:
    Preview().add_file(OutgoingFile(name, "", content))


def _for_panel(name: str, content: bytes) -> None:
    show(Job(name, content, Place(quotes=("A leader is elected by a majority.",), layer=True)))


def _work_as_pdf(name: str, content: bytes) -> None:
    written({name: content}, mark("Why?", name, cell=1), mark("How?", name, first_line=2, last_line=9))


def _words_as_pdf(text: str) -> None:
    written({}, mark(text, first_line=1), text=text, student_name=text)


def _name_items(text: str) -> None:
    spelling = names.Spelling(lambda word: len(word) < 4, words.is_typo)
    names.name_assignments(text, words.split(text), ITEMS, spelling)
    list(names.find_numbered(text, words.split(text), ITEMS, ITEMS, spelling))


def _name_files(lines: str) -> None:
    folder = NamesInFolder()
    for name in lines.splitlines():
        folder.unique(portable_name(name))


PARSERS = (
    _typed("arguments", partial(parse_arguments, args=ARGUMENTS), '"An \\"essay" late="10%/day" Prove “it”.'),
    _typed(
        "date",
        CALENDAR.parse,
        *("2027-12-31 18:00", "fri at 6 pm", "+3d", "in 2 weeks", "24.12.2026 9:30", "Dec 31st, 2026"),
        "morgen um 18 Uhr",
    ),
    Parser(
        "fences",
        lambda text: [*fences.blocks(text), *fences.typed_blocks(text)],
        ["> - ```{r `a`}\nb ``\n```\n~~~ c\n"],
        str,
    ),
    _typed("past-date", CALENDAR.parse_since, "2026-01-01 0:30", "fri 18:00", "-7d"),
    _typed("days", partial(read_days, CALENDAR), "next week", "friday", "2026-12-31"),
    _typed("person", partial(people_called, names={"ada": "Ada Lovelace", "linus": "Linus"}), "Ada Lovelace"),
    _typed("items", _name_items, "is hw2 or the second quiz, A1 and my last Lamport homework due in week 3?"),
    _typed("file-names", _name_files, "Essay. final.pdf\ncon.txt\nZoë"),
    _typed("marks", parse_marks, "17.5", "20+2", "clarity:8,proof:9", "15/20"),
    _typed("grading", partial(read_line, assignment=ESSAY), "-2.5 proof: no base case", "7 11 Good work"),
    _typed("grading-line", partial(read_line, assignment=ESSAY), "src/a.py:12 “2 b”:3 -2 proof: Why?"),
    Parser("panel-md", partial(_for_panel, "a.md"), [samples.MARKDOWN, r"\[x^2\] <sub>\(y\)</sub> ~~z~~"]),
    Parser("panel-ipynb", partial(_for_panel, "a.ipynb"), [samples.NOTEBOOK]),
    Parser("panel-docx", partial(_for_panel, "a.docx"), [samples.WORD], pack=_as_member("word/document.xml")),
    Parser("commented-ipynb", partial(_work_as_pdf, "a.ipynb"), [samples.NOTEBOOK]),
    Parser("commented-zip", partial(_work_as_pdf, "a.zip"), [samples.PATHS], _as_paths),
    Parser("commented-words", _words_as_pdf, ["Größe (∀ε) 😀\n\tकम 缺少 증명\nحالة"], str),
    Parser("results-gradescope", gradescope.read_results, [samples.RESULTS_JSON]),
    Parser("results-junit", lambda content: junit.read_results([content]), [samples.JUNIT_XML]),
    Parser("results-jest", frameworks.jest_results, [samples.JEST_JSON]),
    Parser("results-catch", frameworks.catch_results, [samples.CATCH_XML]),
    Parser(
        "notebook-repair",
        partial(notebook_repair.repaired, "a.ipynb", samples.GRADED_NOTEBOOK.encode()),
        [samples.GRADED_NOTEBOOK],
    ),
    Parser("results-pytest", lambda content: Progress.read(content).report(1), [samples.PYTEST_EVENTS]),
    _typed("rubric", assignment_rules.rubric, "clarity:8, the proof:12", '"a: \\"b":8'),
    _typed("penalty", late_penalties.parse, "10%/day", "10% at once, 30% after 1 day"),
    _typed(
        "weights", partial(parse_groups, existing=("A1", "A2", "A3")), "Work 60% drop 1: A1-A2; Exam 40: A3"
    ),
    _typed(
        "total_rules",
        partial(parse_rules, names=Names(["Labs"], {"A1": "Final"})),
        'replace lowest Labs, "a; b": Final; ranks Labs: 1 2',
        "minimum A1: 50% else C-\ncurve Final: 5 points",
    ),
    _typed("number grades", parse_numbers, "1 to 7 step 0.1 pass 4 at 60%", "1,0-6,0"),
    _typed("letters", parse_scale, "A 90, B+ 80.5, F", "A: 90-100%\nB: 80-89%\nF: 0-79%"),
    _typed("columns", parse_grade_columns, "student: Who, A1: HW 2"),
    _typed("number", partial(parse_number, unit="ms"), "-1.5e3 ms", "3/4", "0,25"),
    Parser(
        "typed-introduction",
        read_introduction,
        ["I am Ada Lovelace, 0047110, ada@school.example"],
        str,
        INTRODUCTION_CHARACTERS_MAX,
    ),
    Parser(
        "typed-python",
        find_python,
        [samples.CODE, "Why?\n```py\nif a < 1:\n  print('a')```"],
        str,
        POST_CHARACTERS_MAX,
    ),
    _typed("traceback", last_line_of_traceback, 'File "a.py", line 1\nKeyError: 1'),
    Parser(
        "tutor-question",
        lambda text: (compared(text), example_asked(text), subject_to_explain(text)),
        ["Explain, how do logs and terms differ?", "Raft vs Paxos. What are the steps? Give an example"],
        str,
        QUESTION_CHARACTERS_MAX,
    ),
    _typed(
        "inline-code", read_code_in_prose, "why does while n > 0: log.append(n) or for x in y: print(x) fail"
    ),
    Parser("table-roster", read_roster, samples.ROSTERS),
    Parser("table-grades", _read_grades, samples.GRADES),
    Parser("table-workbook", csv_files.read, [samples.WORKSHEET], _as_worksheet),
    Parser("submission-zip", partial(_preview, "work.zip"), [samples.PATHS], _as_paths),
    Parser("submission-notebook", partial(_preview, "work.ipynb"), [samples.NOTEBOOK]),
    _quiz("own.txt", samples.QUIZ, exams.OWN),
    _quiz("own.md", samples.MARKDOWN_QUIZ),
    _quiz("gift.txt", quizzes.GIFT),
    _quiz("lettered.txt", quizzes.AIKEN, quizzes.RESPONDUS),
    _quiz("text2qti.txt", samples.TEXT2QTI),
    _quiz("blackboard.txt", quizzes.BLACKBOARD),
    _quiz("table.csv", quizzes.TABLE),
    _quiz("moodle.xml", quizzes.MOODLE, exams.MOODLE),
    _quiz("qti.xml", quizzes.QTI, exams.qti(exams.group(1, exams.item("A?") + exams.item(exams.img("red"))))),
    replace(_quiz("word.docx", samples.WORD), pack=_as_member("word/document.xml")),
    Parser("autograder-paths", archive_of, [samples.PATHS], _as_paths),
    Parser("exercise-paths", _as_exercise, [samples.PATHS], _as_paths),
    Parser(
        "exercise-workflow", _as_workflow, ["jobs:\n a:\n  steps:\n  - uses: io-grader@1\n    run: pytest\n"]
    ),
    Parser("exercise-sources", _as_sources, ['import a.b\nfrom c import (d)\n@Test junit new E("f.c");']),
    Parser("exercise-java", _as_java, ['int[] a = {1}, b; class B { @Test(x = "}") void f() { g(a); } }']),
    Parser(
        "exercise-class", _as_class_file, [samples.CLASS_FILE], lambda text: text.encode("latin-1", "replace")
    ),
    Parser("folder-paths", _read_folder, [samples.PATHS], _as_paths),
    _export_with(exports.canvas(), "course_settings/module_meta.xml"),
    _export_with(exports.canvas(), "wiki_content/w.html"),
    _export_with(exports.moodle(), "moodle_backup.xml", exports.tarred),
    _export_with(exports.moodle(), "files.xml", exports.tarred),
    _folder_with("course.toml", samples.COURSE_FILE),
    _folder_with("week01/homework.md", samples.MARKDOWN),
    _folder_with("week01/sheet.md", samples.EXERCISES),
    _folder_with("week01/figures.md", samples.FIGURES),
    _folder_with("week01/sheet.tex", samples.LATEX),
    _folder_with("week01/sheet.html", samples.HTML),
    _folder_with("week01/sheet.ipynb", samples.NOTEBOOK),
    _hidden(Format.MARKDOWN, samples.MARKDOWN, samples.HIDDEN_MARKDOWN),
    _hidden(Format.HTML, samples.HTML),
    _hidden(Format.LATEX, samples.LATEX, samples.HIDDEN_LATEX),
    _hidden(Format.CODE, samples.CODE),
    _hidden(Format.NOTEBOOK, samples.NOTEBOOK),
    replace(_hidden(Format.ZIP, samples.CODE), pack=_as_member("lab/votes.py")),
    Parser("inside-text", partial(doubt_inside, "notes.rst"), [samples.HIDDEN_MARKDOWN, samples.CODE]),
    Parser(
        "inside-sheet",
        partial(doubt_inside, "sheet.txt"),
        ["# Exercise 1\n1. Why?\nAnswer: ___\n<h2>Answers to the exercises</h2>\n1. Your answer here\n"],
    ),
    Parser("inside-chunks", partial(doubt_inside, "hw1.Rmd"), [samples.HIDDEN_MARKDOWN, samples.CODE]),
    Parser("inside-zip", partial(doubt_inside, "lab.zip"), [samples.HIDDEN_LATEX], _as_member("lab/a.sty")),
    Parser(
        "inside-pdf",
        partial(doubt_inside, "a.pdf"),
        [
            "<</Type/ObjStm>>stream\nx endstream /Subtype/Text",
            drawn_pdf.document("", drawn_pdf.text(9, 9, "a")).decode().replace("/Count 2", "/Count 1"),
        ],
    ),
    Parser(
        "inside-rtf",
        partial(doubt_inside, "a.rtf"),
        [r"{\rtf1{\fonttbl{\f0 A;}}{\colortbl;\red255\green255\blue255;}\cb0 a {\cf1 b}\par{\pict 0a1b}}"],
    ),
    Parser(
        "smtp-reply",
        lambda words: Reply.of("DATA", 554, words).cause("class@example.org"),
        ["5.7.1 <ann@example.org>: Email address is not verified.\n5.7.1 See mail.example.org"],
    ),
    _typed("formula", is_formula, "dx/dt=x^2", r"$\frac{1}{2}$", "(a+b)/|c|"),
    Parser(
        "poll",
        split_sentence,
        ["Who? one, two or three", "Who?\na) one\nb) two", "So? yes/no", "So? $1 / x$ / (a / b)"],
        str,
    ),
    Parser("thread-title", title_of, ["Is $x_1$ in `f`?\n```c\nf()\n```"], str),
    Parser(
        "location",
        lambda content: cleaned("picture", content),
        [located(each).decode("latin-1") for each in ("JPEG", "PNG")],
        lambda text: text.encode("latin-1", "replace"),
    ),
    Parser(
        "reviewed-project",
        lambda text: reviewed(
            zipped_bytes({f"hw-1/{text[:200]}": b"", "hw-1/ada.py": text.encode(errors="replace")})
        ),
        ["import ada\nopen('/home/ada/hw-1/a')"],
        str,
    ),
    Parser("metadata", without_metadata, [samples.NOTEBOOK, drawn_pdf.document("").decode()]),
    Parser("metadata-docx", without_metadata, [samples.WORD], _as_member("word/document.xml")),
    Parser(
        "metadata-odt",
        without_metadata,
        [SIGNED_TEXT],
        lambda text: signed_odt(text.encode(errors="replace")),
    ),
    Parser(
        "metadata-drawing",
        lambda part: without_metadata(signed_odt(part=part), for_review=True),
        [each.decode("latin-1") for each in (SIGNED_SVG, SIGNED_EMF)],
        lambda text: text.encode("latin-1", "replace"),
    ),
    Parser(
        "metadata-recording",
        without_metadata,
        [
            *(each.decode("latin-1") for each in (signed_mp4(), signed_ogg())),
            "RIFF\0\0\0\0WAVEdata\2\0\0\0ab",
            "ID3\4\0\0\0\0\0\1a" + "\xff\xf3\x14".ljust(24),
        ],
        lambda text: text.encode("latin-1", "replace"),
    ),
    Parser(
        "jpeg",
        bare_jpeg,
        [from_camera(1, (8, 8), progressive=True).decode("latin-1")],
        lambda text: text.encode("latin-1", "replace"),
    ),
    Parser("formula", formula_as_text, [r"\sqrt[n]{\frac{a}{b}}^{(x_1)} + \sin\bar x \text{ if } y"], str),
    _material(Format.MARKDOWN, samples.MARKDOWN),
    _material(Format.TEXT, samples.MARKDOWN),
    _material(Format.HTML, samples.HTML),
    _material(Format.LATEX, samples.LATEX),
    _material(Format.CODE, samples.CODE),
    _material(Format.NOTEBOOK, samples.NOTEBOOK),
    _material(Format.VTT, samples.SUBTITLES),
    _material(Format.RTF, r"{\rtf1\ansi {\b Leaders}\par One x{\super 2} f\'fcr \u252? each term.}"),
    _material(Format.CSV, samples.ROSTERS[0]),
    _material(Format.WORKBOOK, samples.WORKSHEET, _as_worksheet),
    _material(Format.WORD, samples.WORD, _as_member("word/document.xml")),
    _material(Format.DOCUMENT, samples.OPEN_DOCUMENT, _as_member("content.xml")),
    _material(Format.ZIP, samples.PATHS, _as_paths),
)


def parsers_named(starts: Sequence[str]) -> list[Parser]:
    """All if `starts` is empty. Raises SystemExit if none matches."""
    found = [parser for parser in PARSERS if parser.name.startswith(tuple(starts) or "")]
    if not found:
        raise SystemExit(f"There is no such parser. Choose from: {', '.join(each.name for each in PARSERS)}")
    return found
