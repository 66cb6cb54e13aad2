"""The archive that an anonymous reviewer gets names no author, and its project still runs."""

import gzip
import subprocess
import sys
import tarfile
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile, ZipInfo

import pytest

from documents.without_metadata.project_names import Authors
from tests.documents.located_files import has_location, located, shown, unzipped, zipped
from tests.documents.sample_texts import reviewed
from tests.documents.signed_files import NAME, signed_pdf

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("paths", "expected"),
    [
        ("main.py", "main.py"),
        ("hw1-countess1815-main/ hw1-countess1815-main/main.py", "main.py"),
        ("Users/countess/Desktop/hw/a.c Users/countess/Desktop/hw/b/c.c", "a.c b/c.c"),
        ("a.c __MACOSX/._a.c .DS_Store .git/config .idea/x.xml env/pyvenv.cfg env/bin/pip", "a.c"),
        ("hw1-countess/hw1-countess.Rproj hw1-countess/a.R", "a.R unnamed1.Rproj"),
        ("a.txt hw1-countess/.git/HEAD hw1-countess/a.c", "a.txt unnamed1/a.c"),
        ("a.txt hw1-countess-main/a.c", "a.txt unnamed2/a.c"),
        ("hw/herons/__init__.py hw/herons/count.py", "herons/__init__.py herons/count.py"),
        ("src/main/java/A.java", "src/main/java/A.java"),
        ("adapter.py Lovelace_Ada.txt 4711042/a.txt", "Unnamed2.txt adapter.py unnamed1/a.txt"),
        ("../../a.c /b.c", "a.c b.c"),
        ("a.c old.7z", "a.c old.7z.removed"),
    ],
)
def test_paths(paths: str, expected: str) -> None:
    copy = unzipped(reviewed(zipped(dict.fromkeys(paths.split(), b""))))
    assert list(copy) == [f"project/{path}" for path in expected.split()]


@pytest.mark.parametrize(
    ("name", "found", "not_found"),
    [
        ("Ada Lovelace", "ada hw1_Ada AdaLovelaceHw alovelace LOVELACE2", "adapter canada"),
        ("Jürgen Müller", "mueller Muller Mu\u0308ller jmueller", "mull"),
        ("Bo Li", "bo_li BoLi hw-li", "lib list bool"),
        ("Maria de la Cruz", "cruz delacruz_maria", "de la"),
        ("王小明", "作业王小明", "作业"),
    ],
)
def test_forms_of_a_name(name: str, found: str, not_found: str) -> None:
    assert list(filter(Authors([name]).are_in, f"{found} {not_found}".split())) == found.split()


def test_a_renamed_project_still_runs(tmp_path: Path) -> None:
    files = {
        "hw1-maxp-main/README.md": b"# hw1-maxp\nRun it in /Users/countess/hw.",
        "hw1-maxp-main/main.py": b"import planck_tools\nfrom max.sums import total\n"
        b"print(max(total, planck_tools.N))",
        "hw1-maxp-main/planck_tools.py": b"N = int(open('data/MaxPlanck.txt').read())",
        "hw1-maxp-main/data/MaxPlanck.txt": b"7",
        "hw1-maxp-main/max/sums.py": b"total = 3",
    }
    copy = reviewed(zipped(files), authors=("mp1", "Max Planck"))
    everything = repr(unzipped(copy)).lower()
    assert not any(word in everything for word in ("planck", "maxp", "max/", "countess"))
    ZipFile(BytesIO(copy)).extractall(tmp_path)
    assert subprocess.check_output([sys.executable, "-B", "main.py"], cwd=tmp_path / "project") == b"7\n"


def test_a_java_class_and_its_package_match_their_paths() -> None:
    source = b"package edu.ada;\npublic class Ada { Ada() {} }"
    assert unzipped(reviewed(zipped({"src/edu/ada/Ada.java": source}))) == {
        "project/src/edu/unnamed2/Unnamed1.java": b"package edu.unnamed2;\n"
        b"public class Unnamed1 { Unnamed1() {} }"
    }


def test_the_properties_of_the_archive_and_of_its_files_are_gone() -> None:
    with ZipFile(packed := BytesIO(), "w") as archive:
        archive.comment = b"Lovelace"
        script = ZipInfo("run.sh")
        script.comment, script.extra, script.external_attr = b"Lovelace", b"ux\x08\0Lovelace", 0o100755 << 16
        archive.writestr(script, "true")
        archive.writestr("report.pdf", signed_pdf())
        archive.writestr("heron.jpg", located())
        archive.writestr("a.out", b"\x7fELF\0/home/countess/hw/a.c")
        archive.writestr("data.bin", b"\0\1\2")
        archive.writestr("old.zip", zipped({"Lovelace/a.c": b"1"}))
    copy = reviewed(packed.getvalue())
    files = {path.removeprefix("project/"): content for path, content in unzipped(copy).items()}
    assert not any(NAME in each or b"Lovelace" in each for each in (copy, *files.values()))
    assert files["report.pdf"].startswith(b"%PDF")
    assert (shown(files["heron.jpg"]), has_location(files["heron.jpg"])) == (shown(located()), False)
    assert (files["a.out.removed"], files["data.bin"]) == (b"", b"\0\1\2")
    assert unzipped(files["old.zip"]) == {"project/a.c": b"1"}
    assert ZipFile(BytesIO(copy)).getinfo("project/run.sh").external_attr >> 16 == 0o100755


@pytest.mark.parametrize("compression", ["", "gz", "bz2", "xz"])
def test_a_tar_loses_its_owner(compression: str) -> None:
    with tarfile.open("lovelace.tar", f"w:{compression}", packed := BytesIO()) as tar:
        for path in ("./countess/a.c", "./countess/.git/config", "./countess/._a.c"):
            entry = tarfile.TarInfo(path)
            entry.uname, entry.size, entry.pax_headers = "lovelace", 1, {"comment": "lovelace"}
            tar.addfile(entry, BytesIO(b"1"))
    copy = reviewed(packed.getvalue(), f"file-1.tar.{compression}".strip("."))
    with tarfile.open(fileobj=BytesIO(copy), mode=f"r:{compression}") as tar:
        assert [(each.name, each.uname, each.pax_headers) for each in tar] == [("project/a.c", "", {})]
    assert b"lovelace" not in copy


def test_a_compressed_file_loses_its_name() -> None:
    with gzip.GzipFile("lovelace.csv", "w", fileobj=(packed := BytesIO())) as file:
        file.write(b"1,2")
    copy = reviewed(packed.getvalue(), "file-1.gz")
    assert (gzip.decompress(copy), b"lovelace" in copy) == (b"1,2", False)


@pytest.mark.parametrize("content", [b"PK\3\4 Lovelace", b"Rar! Lovelace", b"\x1f\x8b Lovelace"])
def test_an_archive_that_cannot_be_opened_has_no_copy(content: bytes) -> None:
    assert reviewed(content) == b""
