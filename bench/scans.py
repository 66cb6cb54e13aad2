"""A stack of scans becomes papers: `python -m bench.scans [--papers 200]`. Linux only.

The stack goes through the web chat to three nodes, and lacks one page. The times begin when the web
chat has the file. The bare split writes every eight pages to a file with pdfium, and looks at none.
"""

import argparse
import asyncio
import hashlib
import tempfile
import time
from collections import Counter
from contextlib import AsyncExitStack, closing, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from uuid import uuid4

from pypdfium2 import PdfDocument, PdfImage

from bench.cluster import connect, running_cluster
from bench.copier import Copier, blank_exam, stack_of
from bench.desk import sign_in_codes
from bench.downloads import signed_in
from bench.lecture.report import target
from bot.client import AssignmentRules, User
from demo.classroom import first_account, load_accounts

PAGES = 8
DPI = 200
DRAWN_PAPERS = 40
"""The others repeat their pictures, as other bytes."""
SECONDS_MAX = 1_800


def write_stack(path: Path, count: int) -> list[list[bytes]]:
    """Returns the digests of each paper's pictures."""
    copier = Copier(blank_exam(PAGES), DPI)
    drawn = [[copier.scan(each) for each in copier.paper(str(at))] for at in range(min(count, DRAWN_PAPERS))]
    papers = [
        [jpeg[:2] + b"\xff\xfe\x00\x06" + at.to_bytes(4) + jpeg[2:] for jpeg in drawn[at % len(drawn)]]
        for at in range(count)
    ]
    del papers[count // 2][3]
    path.write_bytes(stack_of(jpeg for paper in papers for jpeg in paper))
    return [[hashlib.sha256(jpeg).digest() for jpeg in paper] for paper in papers]


def bare_split(path: Path) -> float:
    began = time.perf_counter()
    with closing(PdfDocument(path)) as stack, tempfile.TemporaryDirectory() as folder:
        for first in range(0, len(stack), PAGES):
            with closing(PdfDocument.new()) as paper:
                paper.import_pages(stack, list(range(len(stack))[first : first + PAGES]))
                paper.save(Path(folder, f"{first}.pdf"))
    return time.perf_counter() - began


def digests_in(pdf: bytes) -> list[bytes]:
    with closing(PdfDocument(pdf)) as document:
        objects = (each for page in document for each in page.get_objects())
        return [hashlib.sha256(each.get_data()).digest() for each in objects if isinstance(each, PdfImage)]


def note_peaks(peaks: Counter[str], name: str, pid: object) -> None:
    with suppress(OSError, IndexError):  # a worker has just ended
        status = Path(f"/proc/{pid}/status").read_text()
        peaks[name] = max(peaks[name], int(status.partition("VmHWM:")[2].split()[0]) // 1024)
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            for child in children.read_text().split():
                note_peaks(peaks, "worker", child)


async def measure(path: Path, expected: list[list[bytes]], bare_seconds: float) -> None:
    async with running_cluster() as (cluster, token), AsyncExitStack() as stack:
        teacher, peaks = connect(cluster).as_user(token), Counter[str]()
        stack.push_async_callback(teacher.close)
        rules = AssignmentRules(on_paper=True)
        exam = (
            await teacher.add_assignment(uuid4().hex, "Midterm", "", 20, datetime.now(UTC), rules)
        ).item.id
        web = await asyncio.to_thread(cluster.start_web)
        account = first_account(load_accounts(cluster.folder), "administrator")
        administrator = teacher.as_user((await teacher.login(account.username, account.password)).token)
        http = await signed_in(stack, web.url, *await sign_in_codes(administrator, "instructor", 1))
        owner = (await (await http.get("api/chat")).json())["owner"]

        async def act(name: str, **data: object) -> Any:
            body = {"id": str(uuid4()), "owner": owner, "data": data}
            return (await (await http.post(f"api/actions/{name}", json=body)).json())["result"]

        with await asyncio.to_thread(path.open, "rb") as file:
            upload = (await (await http.post("api/uploads?name=stack.pdf", data=file)).json())["id"]
        student = (await teacher.get_all(User, enabled_role="student"))[0].username
        began, first_seconds = time.perf_counter(), 0.0
        await act("add_stack", assignment=exam, upload=upload, examPages=PAGES)
        async with asyncio.timeout(SECONDS_MAX):
            while (scans := await act("scans", assignment=exam))["readings"]:
                if failure := scans["readings"][0]["failure"]:
                    raise SystemExit(failure)
                if scans["papers"] and not first_seconds:
                    first = {
                        "paper": scans["papers"][0]["id"],
                        "sha256": scans["papers"][0]["file"]["sha256"],
                    }
                    await act("paper_pictures", **first, page=1)
                    await act("match_paper", **first, student=student)
                    first_seconds = time.perf_counter() - began
                    print(f"first paper shown and matched: {first_seconds:.1f} s")
                for _ in range(10):
                    note_peaks(peaks, "web chat", cluster.web.process.pid())
                    await asyncio.sleep(0.1)
        seconds = time.perf_counter() - began
        for node in cluster.nodes:
            note_peaks(peaks, "node", cluster.node(node).pid())
        if [
            digests_in((await teacher.download(each.id))[1]) for each in await teacher.papers(exam)
        ] != expected:
            raise SystemExit("The papers do not have exactly their own pictures, byte for byte.")
    print(f"all papers stored, with unchanged pictures: {seconds:.1f} s; bare split: {bare_seconds:.2f} s")
    print(target("times the bare split", seconds / bare_seconds, 3))
    for name, megabytes in peaks.items():
        print(target(f"peak memory of a {name} in MB", megabytes, 500))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--papers", type=int, default=200)
    count = parser.parse_args().papers
    with tempfile.TemporaryDirectory() as folder:
        expected = write_stack(path := Path(folder, "stack.pdf"), count)
        print(f"{count} papers of {PAGES} pages at {DPI} dpi: {path.stat().st_size / 1e6:.0f} MB")
        asyncio.run(measure(path, expected, bare_split(path)))


if __name__ == "__main__":
    main()
