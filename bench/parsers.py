"""How much more CPU time each parser takes for ten times the input: 10 is linear, 100 is quadratic."""

import argparse
import gc
import sys
import warnings
from random import Random

from tests.parsers.caps import limit_memory, run
from tests.parsers.inputs import Stretched, stretched
from tests.parsers.targets import Parser, parsers_named

RATIO_MAX = 20
"""Caches and other processes can double the ratio of a linear parser."""
SECONDS_MIN = 0.002
"""A shorter time for the small input counts as this much, because it is mostly noise."""
CPU_SECONDS = 2.0
SLOW_CASES_MAX = 4
"""The measurement of a parser ends after this many slow cases."""


def growth(parser: Parser, shape: Stretched, characters: int) -> tuple[float, float]:
    """The ratio, and the seconds for the large input. A doubtful ratio is measured up to three times."""
    small, large = parser.pack(shape.text(characters // 10)), parser.pack(shape.text(characters))
    short = long = float("inf")
    for _ in range(3):
        short = min(short, run(parser, small, CPU_SECONDS).cpu_seconds)
        # Whatever the machine's speed, a linear parser has time for the large input.
        cap = max(CPU_SECONDS, RATIO_MAX * short)
        long = min(long, run(parser, large, cap).cpu_seconds)
        if short > 0.95 * CPU_SECONDS or long > 0.95 * cap:
            return float("inf"), long
        ratio = long / max(short, SECONDS_MIN)
        if not 12 < ratio < 60:
            break
    return ratio, long


def report(parser: Parser, seeds: range, characters: int) -> bool:
    """Prints the parser's highest ratio, and the lines of code that exceed the limit. True if none does."""
    highest = longest = 0.0
    slow_cases = []
    for seed in seeds:
        random = Random(f"{parser.name} {seed}")
        shape = stretched(random.choice(parser.samples), random)
        ratio, seconds = growth(parser, shape, characters)
        highest, longest = max(highest, ratio), max(longest, seconds)
        if ratio > RATIO_MAX:
            # Halfway through, the parser is most likely in its slow part.
            line = run(parser, parser.pack(shape.text(characters)), seconds / 2).fault.rpartition(" ")[2]
            slow_cases.append(f"{line}: ratio {ratio:.0f}, {seconds:.2f} s, seed {seed}: {shape}")
            if len(slow_cases) == SLOW_CASES_MAX:
                break
    print(f"{parser.name:24} {characters:10,} {highest:14.1f} {longest * 1000:12.0f}", flush=True)
    for case in slow_cases:
        print(f"    {case}", flush=True)
    return not slow_cases


def main() -> int:
    arguments = argparse.ArgumentParser(prog="python -m bench.parsers", description=__doc__)
    arguments.add_argument("names", nargs="*", help="the starts of parsers' names; all by default")
    arguments.add_argument("--cases", type=int, default=200, help="for each parser")
    arguments.add_argument("--seed", type=int, default=0, help="of the first case")
    arguments.add_argument("--characters", type=int, default=20_000, help="of the large input")
    options = arguments.parse_args()
    parsers = parsers_named(options.names)
    warnings.simplefilter("ignore")  # those of libraries about odd files
    for parser in parsers:
        parser.check_samples()
    gc.freeze()
    limit_memory()
    print(f"{'parser':24} characters  highest ratio  longest, ms")
    seeds = range(options.seed, options.seed + options.cases)
    passed = [report(parser, seeds, min(options.characters, parser.characters_max)) for parser in parsers]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
