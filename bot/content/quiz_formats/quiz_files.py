"""The questions in a file or a message, in any format.

A text is in the format that explains most of its marks.

In our own format, an error refuses the whole text, because its author can correct it. Of another program's
file, the quiz gets all questions that it can have, and the others are named. So is every other line that is
not in the quiz, unless it is a comment.
"""

import posixpath
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import chain
from pathlib import PurePosixPath

from bot.client import QuestionGroup, QuizQuestion
from bot.content.files.archives import ReceivedArchive
from bot.content.files.code_pages import guess_remark
from bot.content.quiz_formats.accounting import Aside, Imported, Ledger, Line, Reading
from bot.content.quiz_formats.blackboard import is_blackboard, read_blackboard, rows_between_tabs
from bot.content.quiz_formats.gift import gift_marks, read_gift
from bot.content.quiz_formats.giveaways import (
    checked,
    right_is_always_first,
    with_fixed_order,
    with_mixed_choices,
)
from bot.content.quiz_formats.groups import fitted, more_than, too_many
from bot.content.quiz_formats.imported import PICTURE, import_question
from bot.content.quiz_formats.lettered import lettered_marks, read_lettered
from bot.content.quiz_formats.markup import Element, XmlLines, parse_xml
from bot.content.quiz_formats.moodle_xml import read_moodle_xml
from bot.content.quiz_formats.pictures import Pictures
from bot.content.quiz_formats.qti import Export, read_qti
from bot.content.quiz_formats.quiz_text import own_marks, read_quiz
from bot.content.quiz_formats.stray_keys import is_explained_by_key, without_stray_key
from bot.content.quiz_formats.table import read_table
from bot.content.quiz_formats.text2qti import read_text2qti, refuse_feedback, text2qti_marks
from bot.content.quiz_formats.word import word_text
from bot.content.tables import csv_files
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.i18n import _
from bot.core.messages import file_too_large
from bot.core.richtext import without_control_characters
from documents import text_files, worker
from documents.errors import ExtractionError
from documents.tables.workbook import is_workbook
from protos.limits import FILE_BYTES_MAX, QUIZ_ESSAYS_MAX, QUIZ_POOL_MAX, QUIZ_QUESTIONS_MAX

TEXT_BYTES_MAX = 500_000
XML_BYTES_MAX = 10 * 1024 * 1024
"""The limit for one XML file, or for all in an archive. It is high because Moodle embeds pictures."""
PLACE_MAX = 5_000
LEFT_OUT_MAX = 100
"""Reading stops after so many questions were left out, as it does when the quiz is full."""
ALL = range(1, PLACE_MAX + 1)

_START_BYTES = 4096
_SETTINGS_FILE = "assessment_meta.xml"
_XML_ENCODING = re.compile(r"""\A(\s*<\?xml[^<>]*?)encoding\s*=\s*["'][\w.:-]*["']""")
_XML = re.compile(r"\s*<(?:\?|!--|!DOCTYPE|quiz\b|questestinterop\b)")


@dataclass(frozen=True, slots=True)
class ReadQuiz:
    questions: tuple[QuizQuestion, ...]
    left_out: tuple[str, ...]
    """Sentences on the questions and other lines that are left out."""
    remarks: tuple[str, ...]
    """Sentences on how the other questions were read, and what they lose."""
    groups: tuple[QuestionGroup, ...] = ()
    options: Mapping[str, int] = field(default_factory=dict)
    """The settings that the file has, by the names in `settings`."""
    title: str = ""
    """Only a QTI file with one quiz has it."""


def read_quiz_file(
    name: str, content: bytes, places: range = ALL, title: str = "", pictures: Pictures | None = None
) -> ReadQuiz:
    """`places`: which questions of the file, from 1. A heading with the quiz's `title` is not named as left
    out. `pictures` gets the contents of the pictures. Raises BadValue."""
    pictures = pictures or Pictures()
    if is_workbook(content) or (
        name.lower().endswith((".csv", ".tsv")) and not _has_tabs_of_blackboard(content)
    ):
        rows, remark = csv_files.read_rows(content)
        if is_workbook(content):
            _refuse_unsettled([cell for row in rows for cell in row.cells if re.search("~~[^~]+~~", cell)])
        reading = read_blackboard(rows) if is_blackboard(rows[:1]) else read_table(rows)
        return _with_remark(_quiz_of(reading, places, title), remark)
    if content.startswith(b"PK\x03\x04"):
        return _read_archive(name, content, places, title, pictures)
    _require_size(name, len(content), XML_BYTES_MAX)
    try:
        decoded = text_files.decode(content)
    except UnicodeDecodeError:
        raise _unknown_format() from None
    text, remark = decoded.text, guess_remark(decoded)
    if "\0" in text or text.startswith(("%PDF-", "{\\rtf")):
        raise _unknown_format()
    if _XML.match(text) and re.search(r"<\?xml|<quiz\b|<questestinterop", text):
        in_utf_8 = _XML_ENCODING.sub(r"\1", text, count=1).encode()
        return _with_remark(_quiz_of(_in_xml(*_parsed(in_utf_8), Export(pictures)), places, title), remark)
    return _with_remark(read_questions(text, places, name, title, pictures), remark)


def _has_tabs_of_blackboard(content: bytes) -> bool:
    """Its quotation marks do not follow the rules of CSV."""
    return is_blackboard(rows_between_tabs(text_files.readable_start(content, _START_BYTES))[:1])


def _with_remark(quiz: ReadQuiz, remark: str) -> ReadQuiz:
    return replace(quiz, remarks=(remark, *quiz.remarks)) if remark else quiz


def read_questions(
    text: str, places: range = ALL, name: str = "", title: str = "", pictures: Pictures | None = None
) -> ReadQuiz:
    """Reads a text in our own format, GIFT, Aiken, Respondus, text2qti or Blackboard. Raises BadValue."""
    _require_size(name, len(text), TEXT_BYTES_MAX)
    text = without_control_characters("\n".join(text.splitlines()))
    if is_blackboard(rows := rows_between_tabs(text)):
        return _quiz_of(read_blackboard(rows), places, title)
    as_gift, as_lettered, as_own = gift_marks(text), lettered_marks(text), own_marks(text)
    # In doubt it is text2qti's: another reader would show its feedback and answers to students.
    if 2 * text2qti_marks(text) > max(as_gift, as_lettered, as_own):
        return _quiz_of(read_text2qti(text), places, title)
    refuse_feedback(text)
    if (as_gift or as_lettered) and max(as_gift, as_lettered) > as_own:
        return _quiz_of(read_gift(text) if as_gift > as_lettered else read_lettered(text), places, title)
    lines, parts, _title = read_quiz(text, pictures)
    asked = [each.question for each in parts if isinstance(each, Imported) and each.question]
    all_right = [_are_all_right(each) for each in asked if each.choices]
    only_stars = len(all_right) > 1 and all(all_right)
    own = [_own(each, only_stars=only_stars) if isinstance(each, Imported) else each for each in parts]
    if places == ALL and (why := _too_many([each for each in parts if isinstance(each, Imported)])):
        raise BadValue(why)
    return _quiz_of(Reading(lines, own), places, title, mix=False)


def _are_all_right(question: QuizQuestion) -> bool:
    return not (question.choose_all or question.items) and 0 < len(question.right) == len(question.choices)


def _own(read: Imported, *, only_stars: bool) -> Imported:
    """`only_stars`: no question of the file has a wrong choice, so its stars are bullets of Markdown."""
    question = read.question
    if question is None or read.is_as_meant:
        return read
    if PICTURE in "".join([question.text, *question.choices, *question.items]):
        return import_question(question.text, lambda: question, read.lines)
    if not _are_all_right(question):
        return read
    has_letters = any(re.match(r"\s*\*\s+\W{0,3}[bB][.)]\W*\s", line.text) for line in read.lines)
    if only_stars or has_letters or is_explained_by_key(read, question.explanation):
        why = _("Every choice starts with *, which marks it as right. Start the wrong ones with -.")
        return replace(read, question=None, why_not=why)
    why = _("Students see these choices, and all are right. To let them type the answer, write = for *.")
    return replace(read, losses=[Aside(read.lines, why)])


def _require_size(name: str, size: int, size_max: int) -> None:
    if size > size_max:
        raise BadValue(file_too_large(name, size_max))


def _unknown_format() -> BadValue:
    return BadValue(
        _(
            "Please send a plain text file, Word (docx), a table, GIFT, Aiken, Blackboard's tabs, "
            "Moodle XML or QTI 1.2 from Canvas."
        )
    )


def _parsed(content: bytes, file: str = "") -> tuple[Element, XmlLines]:
    root = parse_xml(content)
    if root.tag not in {"quiz", "questestinterop"}:
        raise _unknown_format()
    return root, XmlLines(root, file, above=content.count(b"\n", 0, len(content) - len(content.lstrip())))


def _in_xml(root: Element, lines: XmlLines, export: Export, beside: Element | None = None) -> Reading:
    if root.tag == "quiz":
        return Reading(lines.all, read_moodle_xml(root, lines, export.pictures))
    return Reading(
        lines.all, read_qti(root, lines, export, beside), str(root.xpath("string(assessment/@title)"))
    )


def _read_archive(name: str, content: bytes, places: range, title: str, pictures: Pictures) -> ReadQuiz:
    archive = ReceivedArchive(name, content, guesses_names=True)
    files = {"/".join([*file.folders, file.name]): file for file in archive.files}
    if document := files.get("word/document.xml"):
        _require_size(name, document.size, XML_BYTES_MAX)
        return _read_word(name, content, places, title)
    # The export of a course has each quiz twice, and all its questions only in the .qti file.
    paths = sorted(path for path in files if path.endswith(".qti"))
    paths += sorted(path for path in files if path.lower().endswith(_SETTINGS_FILE if paths else ".xml"))
    _require_size(name, sum(files[path].size for path in paths), XML_BYTES_MAX)
    texts = [] if paths else [path for path in files if path.lower().endswith((".txt", ".md"))]

    def find(address: str) -> bytes | None:
        path = picture_path(address, posixpath.dirname((paths or texts)[0]), files)
        return archive.read(files[path]) if path and files[path].size <= FILE_BYTES_MAX else None

    pictures.find = find
    if len(texts) == 1:
        _require_size(name, files[texts[0]].size, TEXT_BYTES_MAX)
        if not (text := archive.read(files[texts[0]])).startswith(b"PK\x03\x04"):
            return read_quiz_file(texts[0], text, places, title, pictures)
    return _quiz_of(_in_export({path: archive.read(files[path]) for path in paths}, pictures), places, title)


def picture_path(address: str, folder: str, paths: Collection[str]) -> str:
    """Which of the paths a file in `folder` means; empty if none. Canvas counts from the export's root."""
    own = re.sub(r"^\$IMS[-_]CC[-_]FILEBASE\$/?", "", address)
    roots = (
        [folder]
        if own == address
        else ["web_resources", posixpath.join(folder, "../web_resources"), posixpath.dirname(folder), folder]
    )
    candidates = (posixpath.normpath(posixpath.join(root, own)) for root in roots)
    return next((each for each in candidates if each in paths), "")


def _read_word(name: str, content: bytes, places: range, title: str) -> ReadQuiz:
    try:
        text, loses_underlining, unsettled = worker.run(partial(word_text, content))
    except ExtractionError:
        raise BadFiles(
            _("I cannot read this Word file: it is damaged or too large. Please save it again.")
        ) from None
    _refuse_unsettled(unsettled)
    quiz = read_questions(text, places, name, title)
    lost = _("Whole lines and answers lose their underlining, because it could give the answer away.")
    return replace(quiz, remarks=(*quiz.remarks, lost)) if loses_underlining else quiz


def _refuse_unsettled(lines: Sequence[str]) -> None:
    """Crossed-out words and the entry of a drop-down list can give the answer away, or change it."""
    if lines:
        raise BadValue(
            _(
                "“{line}” has crossed-out words or a drop-down list. Delete all such parts of the file, or "
                "replace them with plain text.",
                line=phrases.shorten(lines[0]),
            )
        )


def _in_export(files: Mapping[str, bytes], pictures: Pictures) -> Reading:
    """Canvas has the settings of a quiz in a folder that is named like the file of its questions."""
    settings = {
        PurePosixPath(path).parent.name: parse_xml(content)
        for path, content in files.items()
        if path.endswith(_SETTINGS_FILE)
    }
    paths = [
        path for path in files if re.search(rb"<(?:questestinterop|quiz>\s*<(?:question|!--))", files[path])
    ]
    if not paths:
        raise _unknown_format()
    parsed = {path: _parsed(files[path], path if paths[1:] else "") for path in paths}
    drawn = {
        each.strip() for root, _lines in parsed.values() for each in root.xpath("//sourcebank_ref/text()")
    }
    idents = {path: root.xpath("string(objectbank[item]/@ident)") for path, (root, _lines) in parsed.items()}
    export = Export(
        pictures, {ident: parsed[path] for path, ident in idents.items() if ident and ident in drawn}
    )
    readings = []
    for path, (root, lines) in parsed.items():
        if idents[path] not in export.banks:
            own = PurePosixPath(path)
            beside = settings.get(own.name.split(".")[0], settings.get(own.parent.name))
            readings.append(_in_xml(root, lines, export, beside))
    titles = [each.title for each in readings if each.title]
    return Reading(
        [line for _root, lines in parsed.values() for line in lines.all],
        _joined(readings, has_several=len(titles) > 1),
        titles[0] if len(titles) == 1 else "",
    )


def _joined(readings: Sequence[Reading], *, has_several: bool) -> Iterator[Imported | Aside]:
    """Says where each quiz begins, so that nobody publishes the exam with this week's questions."""
    place = 0
    for reading in readings:
        title = reading.title
        remark = _(
            "The file has several quizzes: “{title}” begins at its question {number}. only= chooses a part.",
            title=phrases.shorten(title),
            number=place + 1,
        )
        for part in reading.parts:
            place += isinstance(part, Imported)
            if isinstance(part, Imported) and title and has_several:
                yield replace(part, remarks=(*part.remarks, remark))
            else:
                yield part


def _quiz_of(reading: Reading, places: range, title: str, *, mix: bool = True) -> ReadQuiz:
    """Raises BadValue if no question is left."""
    ledger = Ledger(reading.lines)
    kept, left_out, asides = _choose(reading, places, ledger)
    if mix and right_is_always_first([each.question for each in kept if each.question]):
        kept = list(map(with_mixed_choices, kept))
    by_reason: dict[str, list[Line]] = {}
    for aside in chain(asides, *(each.losses for each in kept)):
        ledger.claim(aside.lines)
        if aside.why and aside.lines:
            by_reason.setdefault(aside.why, []).extend(aside.lines)
    remarks = list(dict.fromkeys(remark for each in kept for remark in each.remarks))
    remarks += [phrases.capitalize(f"{ledger.numbers(lines)}: {why}") for why, lines in by_reason.items()]
    if not kept:
        reasons = [*left_out, *remarks][: csv_files.PROBLEMS_SHOWN]
        raise BadValue("\n".join([_("There are no questions."), *reasons]))
    questions, groups, dissolved = fitted([each.question for each in kept if each.question], _draws(kept))
    options = kept[0].options
    if mix and "shufflechoices" in options:
        questions = tuple(map(with_fixed_order, questions))
    if any(each.options != options for each in kept):
        options = {}
        remarks.append(
            _("Time limits and shuffling are left out, because the file's quizzes differ in them.")
        )
    return ReadQuiz(
        questions,
        (*left_out, *ledger.unclaimed(title)),
        (*remarks, *dissolved),
        groups,
        options,
        reading.title,
    )


def _choose(reading: Reading, places: range, ledger: Ledger) -> tuple[list[Imported], list[str], list[Aside]]:
    """Returns the questions for the quiz, sentences on the others, and what is not a question."""
    kept: list[Imported] = []
    left_out: list[str] = []
    asides: list[Aside] = []
    place, not_chosen = 0, _("These questions are not among those that only= names.")
    previous = None
    for part in reading.parts:
        if isinstance(part, Aside):
            asides.append(part)
            continue
        each, previous = without_stray_key(part, previous), part
        place, name = place + 1, phrases.shorten(each.name)
        if place < places.start:
            asides.append(Aside(each.all_lines, not_chosen))
        elif place not in places:
            asides.append(Aside(ledger.claim_rest(each.all_lines), not_chosen))
            break
        elif _too_many([*kept, each]) or len(left_out) == LEFT_OUT_MAX:
            most = QUIZ_POOL_MAX if len(kept) == QUIZ_POOL_MAX else QUIZ_QUESTIONS_MAX
            left_out.append(
                _(
                    "Left out: question {number} (“{name}”) and all after it, {lines}. A quiz has at most "
                    "{count} questions; choose others with only={number}-{last}.",
                    number=place,
                    name=name,
                    lines=ledger.numbers(ledger.claim_rest(each.all_lines) or each.all_lines),
                    count=most,
                    last=place + most - 1,
                )
            )
            break
        elif why := each.why_not or _too_many_essays([*kept, each]):
            ledger.claim(each.all_lines)
            left_out.append(
                _(
                    "Left out: question {number} (“{name}”), {lines}. {why}",
                    number=place,
                    name=name,
                    lines=ledger.numbers(each.all_lines),
                    why=why,
                )
            )
        else:
            ledger.claim(each.lines)
            kept.append(checked(each))
    return kept, left_out, asides


def _draws(read: Sequence[Imported]) -> dict[str, int]:
    return {each.question.group: each.draw for each in read if each.question and each.question.group}


def _too_many(read: Sequence[Imported]) -> str:
    asked, draws = [each.question for each in read if each.question], _draws(read)
    if not draws or len(asked) <= QUIZ_QUESTIONS_MAX:
        return more_than(QUIZ_QUESTIONS_MAX, len(asked))
    return more_than(QUIZ_POOL_MAX, len(asked)) or too_many(*fitted(asked, draws)[:2])


def _too_many_essays(read: Sequence[Imported]) -> str:
    count = sum(each.question.essay for each in read if each.question)
    return _("A quiz has at most {count} essays.", count=QUIZ_ESSAYS_MAX) if count > QUIZ_ESSAYS_MAX else ""
