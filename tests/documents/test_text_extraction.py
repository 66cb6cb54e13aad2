"""From a course file to its sections, in a process that can be killed."""

import asyncio
import os
from collections.abc import AsyncIterator
from hashlib import sha256
from pathlib import Path

import pytest

from documents import worker
from documents.errors import ExtractionError
from documents.extraction import format_named
from documents.model import Section
from documents.worker.limits import Limits
from lms_cluster.api.extractor import Extractor, ExtractorBusy
from tests.documents.reading import extract, markdown_sections
from tests.lms_cluster import course_files


@pytest.fixture
async def extractor() -> AsyncIterator[Extractor]:
    extractor = Extractor()
    yield extractor
    await extractor.close()


async def read(extractor: Extractor, name: str, content: bytes) -> list[Section]:
    async def fetched() -> bytes:
        return content

    return await extractor.sections(name, sha256(content).hexdigest(), fetched)


def sections_of(name: str, content: bytes) -> list[Section]:
    """Without a process, whose start takes longer than the reading."""
    return extract(format_named(name), content)


async def test_a_markdown_section_begins_at_every_heading(extractor: Extractor) -> None:
    text = (
        "# Clocks\nA *logical* clock, see [Lamport](http://x.y).\n\n"
        "```\n# not a heading\n```\nDrift\n---\nIt drifts.\n"
    )
    assert await read(extractor, "clocks.md", text.encode()) == [
        Section("section 1", "Clocks", "A logical clock, see Lamport.\n\n# not a heading"),
        Section("section 2", "Drift", "It drifts."),
    ]


@pytest.mark.parametrize(
    ("name", "page"),
    [
        ("a.md", "Call it:\n```python\nwhile  job:\n    send(job)  # again\n\tstop()\n```\n"),
        (
            "a.html",
            "<p>Call   it:</p><pre>while  job:\n    <b>send</b>(job)  # again\n\tstop()</pre>",
        ),
    ],
)
def test_code_keeps_its_indentation_and_alignment(name: str, page: str) -> None:
    [section] = sections_of(name, page.encode())
    assert [line for line in section.text.splitlines() if line] == [
        "Call it:",
        "while  job:",
        "    send(job)  # again",
        "    stop()",
    ]


def test_a_markdown_quotation_loses_its_mark_and_a_comparison_keeps_its_sign() -> None:
    [section] = sections_of("a.md", b"> Reads meet writes\n> if R + W > N.")
    assert section.text == "Reads meet writes\nif R + W > N."


@pytest.mark.parametrize(
    "text",
    [
        "Seen. <!-- Hidden. --> Seen.",
        "Seen.\n<!--\n\nHidden.\n--> Seen.",
        "Seen. Seen.\n<!-- Hidden.\n\nHidden.",
        "Seen.\n\n[//]: # (Hidden.)\n\nSeen.",
        "Seen.\n\n[remark]: <> 'Hidden.'\n\nSeen.",
        'Seen.\n\n[remark]:\n  http://x.y\n  "Hidden.\nHidden."\nSeen.',
    ],
)
def test_what_no_reader_of_a_markdown_page_sees_is_left_out(text: str) -> None:
    [section] = sections_of("a.md", text.encode())
    assert section.text.split() == ["Seen.", "Seen."]


@pytest.mark.parametrize("text", ["[Note]: this is seen.", "[^1]: Seen.", "If a <!-- b, it is seen."])
def test_what_only_looks_like_a_hidden_remark_stays(text: str) -> None:
    [section] = sections_of("a.md", text.encode())
    assert section.text == text


async def test_plain_text_is_cited_by_line(extractor: Extractor) -> None:
    paragraph = "\n".join(f"line {n}" for n in range(1, 46))
    sections = await read(extractor, "notes.txt", f"{paragraph}\n\nlast words".encode())
    assert [section.place for section in sections] == ["lines 1-45", "lines 47-47"]
    assert sections[1].text == "last words"


async def test_html_is_what_a_reader_sees(extractor: Extractor) -> None:
    page = (
        "<head><title>no</title></head><h1>Fail<b>ures</b></h1><p>One<script>alert(1)</script> two</p>"
        "<style>p{}</style><ul><li>first<li>second</ul>"
    )
    (section,) = await read(extractor, "page.html", page.encode())
    assert (section.heading, section.text) == ("Failures", "One two\n- first\n- second")


def test_the_rows_of_an_html_table_are_lines_unless_it_lays_out_the_page() -> None:
    data = "<table><tr><th>Service<th>Port<tr><td><p>Mail <b>relay</b></p><td>\n25</table>"
    layout = "<table><tr><td><h2>Menu</h2><td><ul><li>first<li>second</ul></table>"
    sections = sections_of("ports.html", f"{data}{layout}".encode())
    assert sections[0].text == "Service | Port\nMail relay | 25"
    assert sections[1].text == "- first\n- second"


@pytest.mark.parametrize(
    "hidden",
    [
        "<!-- Hidden. -->",
        "<!--[if IE]><p>Hidden.</p><![endif]-->",
        "<!-- Hidden. <!-- Hidden. -->",
        "<!note Hidden.>",
        "<? Hidden. ?>",
        "<![CDATA[ Hidden. ]]>",
        "<p hidden>Hidden.</p>",
        '<div style="color: red; DISPLAY : none"><p hidden>Hidden.</p></div>',
        "<template><p>Hidden.</p></template>",
    ],
)
def test_what_no_reader_of_an_html_page_sees_is_left_out(hidden: str) -> None:
    page = f"<p>Seen. {hidden} Seen.</p><!-- Hidden."
    sections = sections_of("a.html", page.encode())
    assert " ".join(section.text for section in sections).split() == ["Seen.", "Seen."]


async def test_a_pdf_is_read_page_by_page_with_its_lines_joined(extractor: Extractor) -> None:
    content = course_files.pdf(["A leader is elec-", "ted by majority."], ["Second page."])
    assert await read(extractor, "raft.pdf", content) == [
        Section("page 1", "", "A leader is elected by majority."),
        Section("page 2", "", "Second page."),
    ]


async def test_a_word_document_is_read_by_its_headings(extractor: Extractor) -> None:
    content = course_files.word(("heading", "Quorums"), ("text", "More than half."), ("heading", "Logs"))
    assert await read(extractor, "notes.docx", content) == [
        Section("section 1", "Quorums", "More than half."),
        Section("section 2", "Logs", "Logs"),
    ]


@pytest.mark.slow
async def test_slides_are_read_one_by_one(extractor: Extractor) -> None:
    content = course_files.slides(("Raft", "Leader election"), ("Paxos", "Proposers"))
    assert await read(extractor, "week1.PPTX", content) == [
        Section("slide 1", "Raft", "Leader election"),
        Section("slide 2", "Paxos", "Proposers"),
    ]


async def test_characters_that_hide_or_control_are_gone(extractor: Extractor) -> None:
    hidden = "pass\u200bw\u034for\U000e0041d\x07 \u202eabc\u202c e\u0301\r\nनि\u200dयम\ufeff"
    (section,) = await read(extractor, "x.txt", hidden.encode())
    assert section.text == "password abc é\nनि\u200dयम"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "content", "why"),
    [
        ("photo.PNG", b"\x89PNG", "is a picture"),
        ("film.mp4", b"ftyp", "not a kind of file"),
        ("noname", b"text", "not a kind of file"),
        ("garbled.txt", b"\xea\x01\xe2\xee", r"not valid UTF-8 text \(byte 0xea at position 0\)"),
        ("binary.txt", b"a\0b", "not a text file"),
        ("really-a-pdf.md", b"%PDF-1.4 ...", "not a text file"),
        ("really-text.pdf", b"hello", "not a PDF"),
        ("really-text.docx", b"hello", "not a DOCX"),
        ("old.docx", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "protected by a password, or older"),
        ("blank.txt", b" \n\n ", "has no text"),
        ("scan.pdf", course_files.pdf([]), "has no text"),
        ("blank.docx", course_files.word(), "has no text"),
        ("blank.pptx", course_files.slides(("", "")), "has no text"),
        ("broken.pdf", b"%PDF-1.4\n" + bytes(range(256)) * 20, "broken PDF"),
        ("cut.pdf", course_files.pdf(["words"])[:200], "broken PDF|has no text"),
        ("locked.pdf", course_files.pdf(["words"], password="secret"), "protected by a password"),
        ("cut.docx", course_files.word(("text", "words"))[:2000], "is broken"),
        ("slides.docx", course_files.slides(("a", "b")), "broken DOCX"),
        ("bomb.docx", course_files.bomb(), "unpacks to more than"),
        ("laughs.docx", course_files.entity_bomb(), "declares XML entities"),
        ("long.txt", b"words " * 400_000, "more than 2 MB of text"),
    ],
)
async def test_a_file_without_honest_text_is_refused_with_the_reason(
    extractor: Extractor, name: str, content: bytes, why: str
) -> None:
    with pytest.raises(ExtractionError, match=why):
        await read(extractor, name, content)


def test_a_file_of_nothing_but_titles_has_them_for_its_text() -> None:
    assert sections_of("pictures.pptx", course_files.slides(("Clocks", ""), ("Drift", ""))) == [
        Section("slide 1", "Clocks", "Clocks"),
        Section("slide 2", "Drift", "Drift"),
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("limits", "why"),
    [
        (Limits(wall_seconds=0.001), "takes too long to read; split it"),
        (Limits(cpu_seconds=1), "takes too long to read; split it"),
        (Limits(memory_bytes=100_000_000), "needs too much memory to read; split it"),
    ],
)
async def test_a_file_that_exceeds_a_limit_is_refused_with_the_reason(limits: Limits, why: str) -> None:
    extractor = Extractor(limits)
    with pytest.raises(ExtractionError, match=why):
        await read(extractor, "long.pdf", course_files.pdf(["words " * 10] * 50_000))
    await extractor.close()


async def test_a_material_keeps_its_text_if_the_machine_holds_up_its_reading(
    extractor: Extractor, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def on_busy_machine(job, limits: Limits, imports):
        """The reading gets a twentieth of a CPU, and needs all the CPU time that it may use."""
        assert limits.wall_seconds >= 20 * limits.cpu_seconds
        return job()

    monkeypatch.setattr(worker, "run_async", on_busy_machine)
    (page,) = await read(extractor, "notes.pdf", course_files.pdf(["A majority decides."]))
    assert page.text == "A majority decides."


REFUSING_SYSTEM = """
import os, resource, sys, types
set_limit, get_usage = resource.setrlimit, resource.getrusage

def setrlimit(limit, values):
    if limit in {refused}:
        raise ValueError("current limit exceeds maximum limit")
    set_limit(limit, values)

def getrusage(who):
    # The peak of this process alone, which Linux does not give, in the unit of the system.
    kilobytes = int(os.pread(status[0], 4096, 0).split(b"VmHWM:")[1].split()[0])
    return types.SimpleNamespace(ru_maxrss=kilobytes * {unit})

resource.setrlimit = setrlimit
if sys.platform == "linux":
    import documents.worker.limits as limits
    status = []  # opened before the job is confined
    os.register_at_fork(after_in_child=lambda: status.append(os.open("/proc/self/status", os.O_RDONLY)))
    resource.getrusage, limits.sys = getrusage, types.SimpleNamespace(platform="{platform}")
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("platform", "unit", "refused"), [("darwin", 1024, "[resource.RLIMIT_AS]"), ("linux", 1, "range(99)")]
)
async def test_a_system_that_refuses_limits_reads_files_and_still_bounds_the_memory(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, platform: str, unit: int, refused: str
) -> None:
    system = REFUSING_SYSTEM.format(platform=platform, unit=unit, refused=refused)
    (tmp_path / "sitecustomize.py").write_text(system)
    path = f"{tmp_path}{os.pathsep}{worker._ENVIRONMENT['PYTHONPATH']}"
    monkeypatch.setitem(worker._ENVIRONMENT, "PYTHONPATH", path)
    monkeypatch.setattr(worker, "_idle", {})
    extractor = Extractor(Limits(memory_bytes=100_000_000))
    assert await read(extractor, "notes.txt", "Übung".encode()) == [Section("lines 1-1", "", "Übung")]
    with pytest.raises(ExtractionError, match="needs too much memory to read"):
        await read(extractor, "long.csv", b"a,b\n" * 1_000_000)
    await extractor.close()


async def test_a_caller_out_of_time_leaves_the_reading_for_its_retry(extractor: Extractor) -> None:
    fetches = 0

    async def content() -> bytes:
        nonlocal fetches
        fetches += 1
        return b"words"

    with pytest.raises(TimeoutError):
        async with asyncio.timeout(0):
            await extractor.sections("x.txt", "0" * 64, content)
    assert await extractor.sections("x.txt", "0" * 64, content) == [Section("lines 1-1", "", "words")]
    assert fetches == 1


async def test_a_failure_that_lies_not_in_the_file_is_not_kept_for_the_retry(extractor: Extractor) -> None:
    async def no_content() -> bytes:
        raise OSError("too many open files")

    with pytest.raises(OSError, match="too many open files"):
        await extractor.sections("x.txt", "0" * 64, no_content)

    async def content() -> bytes:
        return b"words"

    assert await extractor.sections("x.txt", "0" * 64, content) == [Section("lines 1-1", "", "words")]


async def test_beyond_a_few_waiting_files_the_extractor_says_busy(extractor: Extractor) -> None:
    never = asyncio.Event()

    async def content() -> bytes:
        await never.wait()
        return b""

    waiting = [asyncio.create_task(extractor.sections("x.txt", f"{n}", content)) for n in range(10)]
    await asyncio.sleep(0)
    with pytest.raises(ExtractorBusy):
        await extractor.sections("x.txt", "another", content)
    for task in waiting:
        task.cancel()


def test_a_heading_loses_its_anchor_but_keeps_other_braces() -> None:
    sections = markdown_sections("# Loops {#sec-loops .unnumbered}\n# Lists {: #lists }\n# The set {1, 2}")
    assert [each.heading for each in sections] == ["Loops", "Lists", "The set {1, 2}"]


@pytest.mark.parametrize("fence", [":::::::: callout", "::: {.callout-note #first}", "::: tip :::"])
def test_the_fences_of_a_box_are_text_only_in_code(fence: str) -> None:
    assert markdown_sections(f"{fence}\n- Lists grow.\n:::\n") == markdown_sections("- Lists grow.\n")
    assert ":::" in markdown_sections(f"```\n{fence}\n```")[0].text
