"""Gives each parser hostile inputs, and fails for an internal error or for too much memory or time."""

import argparse
import sys
import warnings
from random import Random

from tests.parsers.caps import limit_memory, run
from tests.parsers.inputs import damaged, mutated, stretched
from tests.parsers.targets import Parser, parsers_named

STRETCHED_CHARACTERS = 6_000
"""More than the digits that Python converts, and than its depth of recursion."""


def hostile_input(parser: Parser, seed: int) -> object:
    random = Random(f"{parser.name} {seed}")
    sample, draw = random.choice(parser.samples), random.random()
    if draw < 0.15:
        return parser.pack(stretched(sample, random).text(min(STRETCHED_CHARACTERS, parser.characters_max)))
    given = parser.pack(mutated(sample, random)[: parser.characters_max])
    return damaged(given, random) if isinstance(given, bytes) and draw > 0.8 else given


def main() -> int:
    arguments = argparse.ArgumentParser(prog="python -m tests.parsers", description=__doc__)
    arguments.add_argument("names", nargs="*", help="the starts of parsers' names; all by default")
    arguments.add_argument("--cases", type=int, default=1_000, help="for each parser")
    arguments.add_argument("--seed", type=int, default=0, help="of the first case")
    options = arguments.parse_args()
    parsers = parsers_named(options.names)
    warnings.simplefilter("ignore")  # those of libraries about odd files
    for parser in parsers:
        parser.check_samples()
    limit_memory()
    faults = set()
    for parser in parsers:
        for seed in range(options.seed, options.seed + options.cases):
            fault = run(parser, hostile_input(parser, seed)).fault
            if fault and fault not in faults:
                faults.add(fault)
                print(f"{fault}; repeat with: {parser.name} --seed {seed} --cases 1", flush=True)
    print(f"{len(parsers)} parsers, {len(parsers) * options.cases:,} inputs, {len(faults)} faults")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
