"""The real LibreOffice in its sandbox."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from PIL import Image
from pypdf import PdfReader

from documents import confinement, libreoffice
from documents.errors import ExtractionError
from documents.formats.pdf.page_picture import page_texts
from documents.formulas.markup import OFFICE_MATH
from documents.libreoffice.sources import can_have_pages, source_of
from tests.documents.office_files import parts_of, whole_word_file
from tests.documents.sample_files import SAMPLES, zipped
from tests.libreoffice import use_libreoffice

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _installed(monkeypatch) -> None:
    use_libreoffice(monkeypatch)


def whole_open_document(kind: str, body: str) -> bytes:
    prefixes = {"draw": "drawing"} | {
        each: each for each in ("office", "text", "style", "presentation", "manifest")
    }
    names = " ".join(
        f'xmlns:{a}="urn:oasis:names:tc:opendocument:xmlns:{b}:1.0"' for a, b in prefixes.items()
    )
    media_type = f"application/vnd.oasis.opendocument.{kind}"
    entry = '<manifest:file-entry manifest:full-path="{}" manifest:media-type="{}"/>'
    entries = entry.format("/", media_type) + entry.format("content.xml", "text/xml")
    content = f"""<office:document-content {names}><office:automatic-styles>
        <style:style style:name="Off" style:family="drawing-page">
        <style:drawing-page-properties presentation:visibility="hidden"/></style:style>
        </office:automatic-styles><office:body><office:{kind}>{body}</office:{kind}></office:body>
        </office:document-content>"""
    manifest = f"<manifest:manifest {names}>{entries}</manifest:manifest>"
    return zipped({"mimetype": media_type, "content.xml": content, "META-INF/manifest.xml": manifest})


_SLIDE = """<draw:page draw:style-name="{}"><draw:frame><draw:text-box><text:p>{}</text:p></draw:text-box>
    </draw:frame></draw:page>"""
MATERIALS = {
    "a.docx": lambda: whole_word_file(
        [*SAMPLES["docx"][1], "<p><w:del><r><delText>GONE</delText></r></w:del></p>"]
    ),
    "a.pptx": lambda: SAMPLES["pptx"][0](["nothing SEEN", "slide GONE", "shape GONE"]),
    "a.odt": lambda: whole_open_document(
        "text",
        """<text:tracked-changes><text:changed-region text:id="a"><text:deletion><office:change-info/>
        <text:p>GONE</text:p></text:deletion></text:changed-region></text:tracked-changes>
        <text:p>SEEN<text:change text:change-id="a"/>
        <office:annotation><text:p>GONE</text:p></office:annotation></text:p>
        <text:p><text:hidden-paragraph/>GONE</text:p>""",
    ),
    "a.odp": lambda: whole_open_document(
        "presentation", _SLIDE.format("", "SEEN") + _SLIDE.format("Off", "GONE")
    ),
}


@pytest.mark.parametrize("name", MATERIALS)
async def test_the_pages_of_a_material_lack_its_hidden_parts(name: str, tmp_path: Path) -> None:
    (source := tmp_path / name).write_bytes(source_of(name, MATERIALS[name](), is_work=False))
    words = "".join("".join(page_texts((await libreoffice.convert(source)).read_bytes())).split())
    assert "SEEN" in words
    assert "GONE" not in words


async def test_a_slide_keeps_a_formula_within_its_text(tmp_path: Path) -> None:
    parts, path = parts_of(SAMPLES["pptx"][0](["nothing Choose"])), "ppt/slides/slide1.xml"
    formula = f"""</a:r><m xmlns="http://schemas.microsoft.com/office/drawing/2010/main">
        <oMath xmlns="{OFFICE_MATH[1:-1]}"><r><t>pq</t></r></oMath></m>"""
    parts[path] = parts[path].replace(b"</a:r>", formula.encode())
    (source := tmp_path / "a.pptx").write_bytes(source_of("a.pptx", zipped(parts), is_work=True))
    assert page_texts((await libreoffice.convert(source)).read_bytes()) == ["Choosepq"]


def with_macro(pictures: list[Path]) -> bytes:
    """When the document is opened or exported, its macro adds a sentence. The pictures are links."""
    link = 'xmlns:xlink="http://www.w3.org/1999/xlink" xlink:type="simple" xlink:href'
    frames = (f'<draw:frame><draw:image {link}="{each.as_uri()}"/></draw:frame>' for each in pictures)
    body = f"<text:p>Written{''.join(frames)}</text:p>"
    parts = parts_of(whole_open_document("text", body))
    listener = f"""<script:event-listener
        xmlns:script="urn:oasis:names:tc:opendocument:xmlns:script:1.0" script:language="ooo:script"
        xmlns:ooo="http://openoffice.org/2004/office" xmlns:dom="http://www.w3.org/2001/xml-events"
        {link}="vnd.sun.star.script:Standard.Own.Main?language=Basic&amp;location=document"
        script:event-name="EVENT"/>"""
    events = ("dom:load", "office:load-finished", "office:view-created", "office:copy-to")
    listeners = "".join(listener.replace("EVENT", each) for each in events)
    scripts = (
        f"><office:scripts><office:event-listeners>{listeners}</office:event-listeners></office:scripts>"
    )
    parts["content.xml"] = parts["content.xml"].replace(b">", scripts.encode(), 1)
    library = 'xmlns:l="http://openoffice.org/2000/library"'
    basic = {
        "script-lc": f'<l:libraries {library}><l:library l:name="Standard" l:link="false"/></l:libraries>',
        "Standard/script-lb": f'<l:library {library} l:name="Standard"><l:element l:name="Own"/></l:library>',
        "Standard/Own": """<s:module xmlns:s="http://openoffice.org/2000/script" s:name="Own">Sub Main
            ThisComponent.Text.Start.String = "The macro ran"
            End Sub</s:module>""",
    }
    for name, text in basic.items():
        entry = (
            f'><manifest:file-entry manifest:full-path="Basic/{name}.xml" manifest:media-type="text/xml"/>'
        )
        parts["META-INF/manifest.xml"] = parts["META-INF/manifest.xml"].replace(b">", entry.encode(), 1)
        parts[f"Basic/{name}.xml"] = text.encode()
    return zipped(parts)


async def test_a_document_neither_runs_its_macro_nor_includes_another_file(tmp_path: Path) -> None:
    (source := tmp_path / "own" / "a.odt").parent.mkdir()
    pictures = {source.with_name("a.png"): (3, 3), tmp_path / "other.png": (2, 2)}
    for path, size in pictures.items():
        Image.new("RGB", size, "red").save(path)
    source.write_bytes(with_macro(list(pictures)))
    pdf = await libreoffice.convert(source)
    assert page_texts(pdf.read_bytes()) == ["Written"]
    assert [each.image.size for each in PdfReader(pdf).pages[0].images] == [(3, 3)]


def test_a_material_whose_hidden_parts_cannot_be_removed_has_no_pages() -> None:
    for name in ("a.doc", "a.ppt", "a.rtf"):
        assert (can_have_pages(name, is_work=True), can_have_pages(name, is_work=False)) == (True, False)


@pytest.mark.parametrize("limit", [{"wall_seconds": 0.01}, {"memory_bytes": 64 * 1024 * 1024}], ids=str)
async def test_a_conversion_ends_at_its_limits(limit: dict, tmp_path: Path) -> None:
    (source := tmp_path / "a.rtf").write_text(r"{\rtf1 One}")
    with pytest.raises(ExtractionError):
        await libreoffice.convert(source, replace(libreoffice.LIMITS, **limit))


def test_the_sandbox_allows_only_its_own_folder(tmp_path: Path) -> None:
    (own := tmp_path / "own").mkdir()
    (tmp_path / "other").write_text("Another student's work")
    script = """
import os, pathlib, runpy, socket, sys
runpy.run_path(sys.argv[1])["confine"]([], [pathlib.Path.cwd()])
for attempt in sys.argv[2:]:
    try:
        eval(attempt)
        print(attempt)
    except OSError:
        pass
"""
    allowed = "open('a', 'w')"
    refused = ["open('../other')", "open('../new', 'w')", "os.listdir('..')", "os.link('../other', 'b')"]
    refused += ["os.truncate('../other', 0)", "os.symlink('../other', 'c')", "socket.socket()", "os.fork()"]
    command = [sys.executable, "-I", "-S", "-c", script, confinement.__file__, allowed, *refused]
    assert subprocess.check_output(command, cwd=own, text=True).splitlines() == [allowed]
