"""Names that every system accepts, and the limits for archives that people send."""

import io
import stat
import unicodedata
import zipfile

import pytest

from bot.content.files import archives
from bot.content.files.archives import NamesInFolder, ReceivedArchive, portable_name
from bot.core.bad_values import BadFiles


@pytest.mark.parametrize(
    ("name", "portable"),
    [
        ("essay.pdf", "essay.pdf"),
        ('a/b\\c:d*e?f"g<h>i|j\n.txt', "a_b_c_d_e_f_g_h_i_j_.txt"),
        ("con.txt", "_con.txt"),
        ("Aux", "_Aux"),
        ("aux. files (aux) S1", "_aux. files (aux) S1"),
        ("COM¹.pdf", "_COM¹.pdf"),
        ("ends with dots. . ", "ends with dots"),
        (".gitignore", "_.gitignore"),
        ("...", "file"),
        ("\u202egpj.exe", "gpj.exe"),
        (unicodedata.normalize("NFD", "Zoë.pdf"), unicodedata.normalize("NFC", "Zoë.pdf")),
        (f"{'x' * 300}.pdf", f"{'x' * 96}.pdf"),
        (f"{'漢' * 100}.pdf", f"{'漢' * 32}.pdf"),
        (f"a.{'y' * 200}", f"a.{'y' * 98}"),
    ],
)
def test_a_name_is_accepted_by_windows_macos_and_linux(name: str, portable: str) -> None:
    assert portable_name(name) == portable


def test_names_differ_also_where_case_is_ignored() -> None:
    names = NamesInFolder()
    given = ["Essay.pdf", "essay.pdf", "ESSAY.PDF", "essay (2).pdf", "README", "readme"]
    assert [names.unique(name) for name in given] == [
        *("Essay.pdf", "essay (2).pdf", "ESSAY (3).PDF", "essay (2) (2).pdf", "README", "readme (2)"),
    ]


def packed(*members: tuple[str | zipfile.ZipInfo, bytes], method: int = zipfile.ZIP_DEFLATED) -> bytes:
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", method) as archive:
        for member, data in members:
            archive.writestr(member, data)
    return content.getvalue()


def test_files_of_operating_systems_are_left_out() -> None:
    content = packed(
        *[("A1/", b""), ("A1/Ada (ada) S1/remarks.pdf", b"pdf"), ("A1/.DS_Store", b"x")],
        *[
            ("__MACOSX/A1/._remarks.pdf", b"x"),
            ("A1/Thumbs.db", b"x"),
            ("A1/Ada (ada) S1/~$remarks.docx", b"x"),
        ],
    )
    archive = ReceivedArchive("a.zip", content)
    (file,) = archive.files
    assert (file.folders, file.name, file.size) == (("A1", "Ada (ada) S1"), "remarks.pdf", 3)
    assert archive.read(file) == b"pdf"


def test_names_are_read_as_macos_and_windows_write_them() -> None:
    decomposed = unicodedata.normalize("NFD", "Zoë.pdf")
    as_macos = packed((decomposed, b"1")).replace(b"\x00\x08", b"\x00\x00")
    assert [file.name for file in ReceivedArchive("a.zip", as_macos).files] == ["Zoë.pdf"]
    (file,) = ReceivedArchive("a.zip", packed(("A1\\Ada (ada) S1\\remarks.pdf", b"1"))).files
    assert file.folders == ("A1", "Ada (ada) S1")


def _link() -> zipfile.ZipInfo:
    member = zipfile.ZipInfo("Ada (ada) S1/remarks.pdf")
    member.external_attr = (stat.S_IFLNK | 0o777) << 16
    return member


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"%PDF-1.7", "is not a zip archive"),
        (packed(("a" * 9_000 + "/../a.txt", b"a")), "“a{47}…”, which is outside"),
        (packed(("a.txt", b"a"))[:-30], "is not a zip archive"),
        (packed(("../a.txt", b"a")), "outside of its folders"),
        (packed(("/etc/a.txt", b"a")), "outside of its folders"),
        (packed(("C:\\a.txt", b"a")), "outside of its folders"),
        (packed((_link(), b"/etc/a.txt")), "contains the link"),
        (packed(("a.txt", b"a"), method=zipfile.ZIP_LZMA), "unusual compression"),
        (
            packed(("a.txt", b"a")).replace(
                b"PK\x01\x02\x14\x03\x14\x00\x00", b"PK\x01\x02\x14\x03\x14\x00\x01"
            ),
            "is encrypted",
        ),
        (packed(("a.txt", bytes(2_000))), "unpacked, it may have"),
        (packed(*((f"{number}.txt", b"") for number in range(5_001))), "more than 5,?000 files"),
    ],
    # The archives have the current time in them, and all workers must use the same names.
    ids=lambda value: "" if isinstance(value, bytes) else None,
)
def test_an_archive_that_is_unsafe_or_broken_is_rejected_with_the_reason(
    content: bytes, message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(archives, "UNPACKED_BYTES_MAX", 1_000)
    with pytest.raises(BadFiles, match=message):
        ReceivedArchive("a.zip", content)


def test_a_member_without_a_name_is_no_error() -> None:
    content = packed((zipfile.ZipInfo("x"), b"a")).replace(b"x", b"\0")
    assert [file.size for file in ReceivedArchive("a.zip", content).files] == [1]
