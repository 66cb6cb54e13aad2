"""Text that a program has saved in the code page of its language."""

import io
import random
import zipfile

import pytest

from bot.content.course_folder.contents import read_contents
from bot.content.course_folder.folder import read_archive
from bot.content.files.code_pages import encoding_remarks, guess_remark, spellings
from bot.content.files.previews import Preview, by_path, own_work_in
from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.core.dates import Calendar
from bot.core.messages import OutgoingFile
from documents.errors import CannotCheck, ExtractionError
from documents.extraction import extracted, format_named
from documents.student_copy import student_file
from documents.text_files import Decoded, decode, readable_start
from tests.bot.commands.conftest import calendar, clock

__all__ = ["calendar", "clock"]

POLISH = "Czapla siwa łowi ryby w płytkiej wodzie, a później odpoczywa na łące"
SENTENCES = {
    "cp1250": POLISH,
    "cp1251": "Серая цапля ловит рыбу на мелководье",
    "cp1252": "Le héron cendré pêche près de la rivière – où l’eau est basse",
    "cp1253": "Ο σταχτοτσικνιάς πιάνει ψάρια στα ρηχά νερά",
    "cp1254": "Gri balıkçıl sığ sularda balık avlar ve akşam yuvasına döner",
    "cp1255": "האנפה האפורה תופסת דגים במים רדודים",
    "cp1256": "يصطاد مالك الحزين السمك في المياه الضحلة",
    "cp1257": "Pilkasis garnys žvejoja sekliame vandenyje, o vėliau grįžta į lizdą. Jų būna šalia ežerų",
    "mac-roman": "Le héron cendré pêche près de la rivière – où l’eau est basse",
    "cp874": "นกกระสาจับปลาในน้ำตื้น",
    "cp932": "アオサギは浅い水の中で魚を捕まえます",
    "gb18030": "苍鹭在浅水中捕鱼，然后回到它的家",
    "cp949": "왜가리는 얕은 물에서 물고기를 잡습니다",
    "big5hkscs": "蒼鷺在淺水中捕魚，然後回到它的家",
}
REMARK = (
    "The file is not UTF-8, so I guessed Windows-1250: później, łące. If these letters are wrong, save the "
    "file as UTF-8."
)


def text_of(name: str, content: bytes) -> str:
    return "\n".join(
        f"{each.heading} {each.text}" for each in extracted(format_named(name), content).sections
    )


def zipped(files: dict[bytes, bytes]) -> bytes:
    """As Windows writes it: the names have no mark for UTF-8."""
    packed = io.BytesIO()
    stand_ins = {name: chr(ord("Q") + at) * len(name) for at, name in enumerate(files)}
    with zipfile.ZipFile(packed, "w") as archive:
        for name, content in files.items():
            archive.writestr(stand_ins[name], content)
    content = packed.getvalue()
    for name, stand_in in stand_ins.items():
        content = content.replace(stand_in.encode(), name)
    return content


@pytest.mark.parametrize(("code_page", "sentence"), SENTENCES.items())
def test_each_code_page_is_guessed(code_page: str, sentence: str) -> None:
    text = f"1\r\n00:00:01,000 --> 00:00:02,000\r\n{sentence}\r\n"
    assert decode(text.encode(code_page)) == Decoded(text, code_page)


@pytest.mark.parametrize(
    ("text", "encoding"),
    [
        ('<meta charset="koi8-r">Да', "koi8-r"),
        ('<meta charset="iso-8859-1">“Yes”', "cp1252"),
        ('<meta charset="windows-1250">Łąka', "utf-8"),
        ('<meta charset="iso-2022-jp">魚', "iso-2022-jp"),
        ('<?xml version="1.0" encoding="ISO-8859-2"?><a>ś</a>', "iso-8859-2"),
        ("#!/bin/python\n# -*- coding: cp1257 -*-\nx = 'ė'", "cp1257"),
        ("\\documentclass{article}\n\\usepackage[latin2]{inputenc}\ną", "iso-8859-2"),
    ],
)
def test_a_declared_encoding_is_no_guess(text: str, encoding: str) -> None:
    assert decode(text.encode(encoding)) == Decoded(text)


@pytest.mark.parametrize("declared", ["utf-8", "utf-16", "cp037", "unicode_escape", "undefined", "rot13"])
def test_a_wrong_declaration_is_ignored(declared: str) -> None:
    text = f'<meta charset="{declared}">\n{POLISH}'
    assert decode(text.encode("cp1250")) == Decoded(text, "cp1250")


@pytest.mark.parametrize(
    ("name", "form"),
    [
        *((f"a.{ending}", "{}") for ending in ("txt", "md", "rst", "tex", "html", "csv")),
        ("a.py", "# {}"),
        ("a.srt", "1\n00:00:01,000 --> 00:00:02,000\n{}\n"),
        ("a.vtt", "WEBVTT\n\n00:01.000 --> 00:02.000\n{}\n"),
    ],
)
def test_a_material_is_decoded_with_a_remark(name: str, form: str) -> None:
    content = form.format(POLISH).encode("cp1250")
    assert "łowi ryby w płytkiej" in text_of(name, content)
    assert encoding_remarks(name, content) == [REMARK]
    assert encoding_remarks(name, form.format(POLISH).encode()) == []
    assert encoding_remarks("all.zip", zipped({name.encode(): content})) == [f"{name}: {REMARK}"]


@pytest.mark.parametrize(
    ("name", "form"),
    [
        ("a.txt", "{}?\n* Yes\n- No\n"),
        ("a.gift", "{}? {{=Yes ~No}}\n"),
        ("a.csv", 'question,a,b,answer\n"{}?",Yes,No,a\n'),
        (
            "a.xml",
            '<?xml version="1.0" encoding="UTF-8"?>\n<quiz><question type="essay"><questiontext>'
            "<text>{}?</text></questiontext></question></quiz>",
        ),
    ],
)
def test_a_quiz_is_decoded_with_a_remark(name: str, form: str) -> None:
    quiz = read_quiz_file(name, form.format(POLISH).encode("cp1250"))
    assert (quiz.questions[0].text, quiz.remarks[0]) == (f"{POLISH}?", REMARK)


def test_handed_in_work_is_decoded_with_a_remark() -> None:
    preview = Preview()
    preview.add_file(OutgoingFile("essay.txt", "text/plain", POLISH.encode("cp1250")))
    assert REMARK in preview.lines
    assert POLISH in str(preview.lines[-1])


def test_a_course_folder_from_windows_has_its_letters_and_says_so(calendar: Calendar) -> None:
    name = "Wykład pierwszy, łąki i źródła.txt"
    course_file = f'[[material]]\nfile = "{name}"\ntitle = "{POLISH}"\n'
    content = zipped({b"course.toml": course_file.encode("cp1250"), name.encode("cp852"): b"Herons."})
    contents = read_contents(read_archive("course.zip", content), calendar)
    assert [(each.content.title, each.content.file.name) for each in contents.materials] == [(POLISH, name)]
    assert contents.encodings == [
        f"course.toml: {REMARK.replace('później, łące', 'źródła, łąki')}",
        "The names of the files are not UTF-8. I read them as CP852; please check their letters.",
    ]


def test_the_paths_of_handed_in_work_depend_on_no_guess() -> None:
    name = "Решение задачи.txt".encode("cp866")
    archive, notes = own_work_in("work.zip", zipped({name: b"Herons."}))
    assert [*by_path(archive)] == [name.decode("cp437")]
    assert notes == ["The names of the files are not UTF-8, so some of their letters may be wrong."]
    assert "Решение задачи.txt" in text_of("all.zip", zipped({name: b"Herons."}))


def test_half_a_character_that_looks_like_a_brace_shows_no_solution() -> None:
    task = f"{SENTENCES['cp932']}。\n"
    assert SENTENCES["cp932"] in text_of("a.tex", f"{task}% 答えは魚です\n".encode("cp932"))
    with pytest.raises(ExtractionError, match="UTF-8"):
        text_of("a.tex", f"{task}\\answer{{答えはマグロです}}\n".encode("cp932"))


def test_the_students_copy_keeps_its_code_page() -> None:
    copy = student_file(format_named("a.md"), f"{POLISH}<!-- żaba -->".encode("cp1250"))
    assert copy.content.strip() == POLISH.encode("cp1250")


@pytest.mark.parametrize(
    ("encoding", "hidden"),
    [
        ("cp932", "表% SECRET\n"),
        ("cp932", "\\answer{答えはマグロです SECRET}\n"),
        ("big5", "成功% SECRET\n"),
        ("gbk", "運算衆% SECRET\n"),
        ("iso-2022-jp", "\\answer{答えは胤 SECRET}\n"),
    ],
)
def test_no_encoding_shows_students_a_hidden_part(encoding: str, hidden: str) -> None:
    content = f"Task\n{hidden}".encode(encoding)
    for name, file in (("a.tex", content), ("a.zip", zipped({b"a.tex": content}))):
        with pytest.raises(CannotCheck):
            student_file(format_named(name), file)


def test_a_declared_encoding_is_filtered_as_text() -> None:
    shown = "\\usepackage[sjis]{inputenc}\n課題の表"
    content = f"{shown}% SECRET\n\\answer{{マグロ SECRET}}\n".encode("cp932")
    copy = student_file(format_named("a.tex"), content).content.decode("cp932")
    assert copy.startswith(shown)
    assert "SECRET" not in copy + text_of("a.tex", content)


def test_a_damaged_file_in_utf_16_is_filtered() -> None:
    content = "Task\n% SECRET\n".encode("utf-16") + b"x"
    assert "SECRET" not in decode(student_file(format_named("a.tex"), content).content).text


def test_an_accent_before_a_brace_is_no_asian_character() -> None:
    content = "Müller \\answer{café} asks".encode("cp1252")
    assert student_file(format_named("a.tex"), content).content.split() == [b"M\xfcller", b"asks"]


def test_a_remark_shows_each_guessed_letter_once() -> None:
    decoded = Decoded("ab;Müller\ncd;Jürgen Muńoz\nef;Hélčne\n", "cp1250")
    assert "Windows-1250: Hélčne, Müller, Muńoz. If" in guess_remark(decoded)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "utf-16-be"])
def test_the_start_of_a_text_keeps_its_encoding(encoding: str) -> None:
    for size in range(60, 70):
        assert readable_start(("Prénom;魚\n" * 20).encode(encoding), size).startswith("Prénom;魚\n")


NAMES = {
    "cp1252": ("José Hélène Jürgen Søren Inês João Ramón Tom", "Núñez García Müller Lefèvre Pérez López Lee"),
    "cp1250": ("Łukasz Jiří Győző Željko Zoë Ana", "Wróbel Dvořák Szűcs Kovačić Müller Novak"),
    "cp1251": ("Иван Ольга Їжак Tom", "Петров Смирнова Lee"),
}


@pytest.mark.parametrize("size", [3, 200])
@pytest.mark.parametrize("code_page", NAMES)
def test_only_the_right_reading_of_a_roster_is_offered_with_right_words(code_page: str, size: int) -> None:
    for seed in range(5):
        choose = random.Random(seed).choice
        text = "".join(
            f"u{at},{' '.join(choose(x.split()) for x in NAMES[code_page])}\n" for at in range(size)
        )
        content = text.encode(code_page)
        offered = spellings(content)
        right = [each for each, words in offered.items() if all(x in text for x in words.split(", "))]
        assert [content.decode(each) for each in right] == [text]
        assert spellings(text.encode()) == spellings(text.encode("utf-16")) == {}
