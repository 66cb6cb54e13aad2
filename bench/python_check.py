"""Prints what the code check reports for programs, attached as files and pasted below a question."""

import argparse
from collections import Counter
from pathlib import Path

from bot.replies.python_check.causes import cause_of
from bot.replies.python_check.faults import faults_in_file, faults_in_message


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bench.python_check", description=__doc__)
    parser.add_argument("programs", nargs="+", type=Path)
    programs: list[Path] = parser.parse_args().programs
    reported: Counter[str] = Counter()
    for path in programs:
        found = {
            "attached": faults_in_file(path.read_bytes()) if path.suffix == ".py" else [],
            "pasted": faults_in_message(f"Why does this not work?\n{path.read_text('utf-8', 'replace')}"),
        }
        for way, faults in found.items():
            reported[way] += bool(faults)
            for fault in faults:
                print(f"{path}, {way}, line {fault.line}: {cause_of(fault)} | {fault.source.strip()}")
    print(f"{len(programs)} programs; reported: {reported['attached']} attached, {reported['pasted']} pasted")


if __name__ == "__main__":
    main()
