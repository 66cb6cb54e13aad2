"""protos.shared.fixed_unicode gives the results of Python 3.11 on every Python."""

import hashlib
import json
import os
import shutil
import subprocess
from collections.abc import Callable
from functools import partial

import pytest

from protos.shared import fixed_unicode

OLD_PYTHON = shutil.which("python3.11", path=os.defpath)
PRINT_TABLES = r"""
import json, re, sys, unicodedata
PROPERTIES = {
    "assigned": lambda each: unicodedata.category(each) != "Cn",
    "alnum": str.isalnum,
    "alpha": str.isalpha,
    "decimal": str.isdecimal,
    "digit": str.isdigit,
    "wide": lambda each: unicodedata.east_asian_width(each) == "W",
    # These two decide whether a sigma ends a word. Python has no other way to ask for them.
    "cased": lambda each: f"{each}Σ".lower().endswith("ς"),
    "ignorable": lambda each: f"{each}Σ".lower()[-1] != f"a{each}Σ".lower()[-1],
}
found = {}
for name, has_it in PROPERTIES.items():
    runs = re.finditer(b"\1+", bytes(map(has_it, map(chr, range(sys.maxunicode + 1)))))
    found[name] = "".join(f"{re.escape(chr(run.start()))}-{re.escape(chr(run.end() - 1))}" for run in runs)
print(json.dumps(found))
"""
"""On Python 3.11, this program prints the content of fixed_unicode.json."""
FUNCTIONS: list[Callable[[str], object]] = [
    fixed_unicode.casefold,
    fixed_unicode.lower,
    fixed_unicode.upper,
    fixed_unicode.without_combining_marks,
    *(partial(fixed_unicode.normalize, form) for form in ("NFC", "NFD", "NFKD")),
    *(fixed_unicode.Pattern(each).findall for each in (r"[^\W_]+", r"[\w.-]*\w", r"\d+", r"\bA\d+\b")),
    # Apply uses white space and line ends as the interpreter defines them.
    str.split,
    str.splitlines,
]
CHANGED_LATER = [
    0x19B,
    0x264,
    0x295,
    0x897,
    0x1C89,
    0x2630,
    0xA7CB,
    0x10D50,
    0x1171E,
    0x11F50,
    0x1E030,
    0x31350,
]
"""These are new, or have other properties, in later versions of Unicode."""


@pytest.mark.long
@pytest.mark.skipif(not OLD_PYTHON, reason="needs python3.11")
def test_the_tables_are_those_of_python_3_11() -> None:
    printed = subprocess.check_output([OLD_PYTHON, "-I", "-c", PRINT_TABLES])
    assert json.loads(fixed_unicode.TABLES_FILE.read_text()) == json.loads(printed)


def digest_of_results(step: int) -> str:
    digest = hashlib.sha256()
    for character in map(chr, [*range(0x400), *range(0x400, 0x34000, step), *CHANGED_LATER]):
        text = f"a{character}\u0323 {character}Σ aΣ{character}b A1{character}"
        results = [function(text) for function in FUNCTIONS]
        results += [
            test(character) for test in (fixed_unicode.isalpha, fixed_unicode.isdigit, fixed_unicode.is_wide)
        ]
        digest.update(json.dumps(results).encode())
    return digest.hexdigest()[:16]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "digest"),
    [(97, "ed959287ab31211a"), pytest.param(1, "956130f8ab834ae5", marks=pytest.mark.long)],
)
def test_the_results_are_those_of_python_3_11(step: int, digest: str) -> None:
    assert digest_of_results(step) == digest
    with fixed_unicode.enabled(False):
        assert digest_of_results(step) != digest


@pytest.mark.parametrize("pattern", [r"\W+", r"[^\W\d]", r"\D", r"a\B", r"(?i)a"])
def test_a_pattern_that_cannot_be_fixed_is_refused(pattern: str) -> None:
    with pytest.raises(ValueError, match="depends on"):
        fixed_unicode.Pattern(pattern)
