"""`python -m tests.mutants [NUMBER …]`: apply each mutant, or the given ones, and run the tests.

Exits with 0 if all mutants are detected, with 1 if one is not, and with 2 if a mutant cannot be applied or
its test also fails without it."""

import argparse
import sys
from concurrent.futures import ThreadPoolExecutor
from queue import SimpleQueue

from tests.mutants.arena import ROOT, Arena, Verdict
from tests.mutants.catalogue import MUTANTS
from tests.mutants.mutant import DoesNotApply

AT_ONCE = 2


def main(numbers: list[int]) -> int:
    chosen = numbers or list(range(1, len(MUTANTS) + 1))
    try:
        for number in chosen:
            MUTANTS[number - 1].applied_to(ROOT)
    except DoesNotApply as error:
        print(f"a mutant does not apply: {error}")
        return 2
    with Arena.open() as one, Arena.open() as other:
        free: SimpleQueue[Arena] = SimpleQueue()
        free.put(one)
        free.put(other)

        def judge(number: int) -> Verdict:
            arena = free.get()
            try:
                verdict = arena.test(MUTANTS[number - 1])
            finally:
                free.put(arena)
            print(told(number, verdict), flush=True)
            return verdict

        with ThreadPoolExecutor(AT_ONCE) as pool:
            verdicts = list(pool.map(judge, chosen))
    survived = sum(verdict.killer is None for verdict in verdicts)
    print(f"{len(chosen)} mutants, {len(chosen) - survived} killed, {survived} survived")
    if not all(verdict.is_sound for verdict in verdicts):
        return 2
    return 1 if survived else 0


def told(number: int, verdict: Verdict) -> str:
    bug = MUTANTS[number - 1].bug
    if verdict.killer is None:
        return f"mutant {number} SURVIVED ({verdict.seconds:.0f} s) — {bug}"
    doubt = "" if verdict.is_sound else ", which FAILS WITHOUT IT TOO"
    return f"mutant {number} killed by {verdict.killer}{doubt} ({verdict.seconds:.0f} s) — {bug}"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m tests.mutants", description=__doc__)
    parser.add_argument("numbers", nargs="*", type=int, metavar="NUMBER")
    sys.exit(main(parser.parse_args().numbers))
