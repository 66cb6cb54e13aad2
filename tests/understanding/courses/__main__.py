"""Plays whole requests in three courses, and estimates how many get what they ask for."""

import argparse
import asyncio
import json
import os
from collections import Counter, defaultdict
from collections.abc import AsyncIterator
from dataclasses import asdict
from pathlib import Path
from typing import TextIO

from tests.understanding.courses.build import Json, build
from tests.understanding.courses.estimate import Verdict, estimate
from tests.understanding.courses.play import play_request, play_typed

PARTS = ("development", "first_half", "second_half")


async def _records(part: str) -> AsyncIterator[Json]:
    for path in sorted(Path(__file__).parent.glob(f"*/{part}.jsonl")):
        state = await build(json.loads(path.with_name("course.json").read_text(encoding="utf-8")))
        for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
            case = json.loads(line)
            said, typed = await play_request(state, case), await play_typed(state, case)
            yield {
                "id": f"{path.parent.name}:{number}",
                **case,
                "when_said": asdict(said),
                "when_typed": asdict(typed),
                "estimate": estimate(case, said, typed).value,
            }


async def _measure(part: str, file: TextIO, *, lists_failures: bool) -> None:
    counts: defaultdict[str, Counter[str]] = defaultdict(Counter)
    async for record in _records(part):
        print(json.dumps(record, ensure_ascii=False), file=file, flush=True)
        for group in ("all", f"kind {record['kind']}", f"language {record['language']}"):
            counts[group][record["estimate"]] += 1
        if lists_failures and record["estimate"] != Verdict.RIGHT.value:
            _print_failure(record)
    print(f"{'estimate':12}", "requests", *(verdict.value for verdict in Verdict), sep="  ")
    for group, count in sorted(counts.items()):
        cells = (f"{count[verdict.value]:{len(verdict.value)}}" for verdict in Verdict)
        print(f"{group:12}", f"{count.total():8}", *cells, sep="  ")


def _print_failure(record: Json) -> None:
    print(f"{record['id']}: {record['estimate']}")
    for message, reply in zip(record["turns"], record["when_said"]["replies"], strict=True):
        print(f"> {message}\n{reply['text']}", *(f"[{label}]" for label in reply["buttons"]))
    print(f"Should: {record['should']}\n")


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.understanding.courses", description=__doc__)
    parser.add_argument("part", choices=PARTS)
    parser.add_argument(
        "--record", type=Path, default=os.devnull, metavar="FILE", help="write JSON lines for a judge"
    )
    parser.add_argument("--failures", action="store_true", help="show the requests that are not right")
    options = parser.parse_args()
    with options.record.open("w", encoding="utf-8") as file:
        asyncio.run(_measure(options.part, file, lists_failures=options.failures))


if __name__ == "__main__":
    main()
