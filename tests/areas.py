"""Parts of the product whose slow tests `.ci/run` runs in slices, as long as they do not change.

`python -m tests.areas` records the areas as they are now. Run it after all their tests have passed.
"""

import json
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

SLICES = 8
RECORD = "tests/areas.json"
"""The digest of each area when all its tests last passed."""
DEPENDENCIES = "constraints.txt"
WORD_RULES = (
    "documents/language/*words.*",
    "documents/language/code_in_prose.py",
    "documents/language/languages.*",
    "documents/language/scripts.py",
    "documents/language/typed_text.py",
)
"""Both the reader of sentences and the tutor divide and compare words with these."""


@dataclass(frozen=True)
class Area:
    name: str
    sources: tuple[str, ...]
    """Patterns for its files. A change to these, to its tests or to a dependency runs all its tests."""
    tests: tuple[str, ...]
    """Its folders."""
    always: tuple[str, ...] = ()
    """The beginnings of the names of its files that test secrecy or grades. They are in every run."""

    def digest(self, root: Path) -> str:
        tests = (f"{folder}**/*" for folder in self.tests)
        found = {path for pattern in (*self.sources, *tests, DEPENDENCIES) for path in root.glob(pattern)}
        digest = sha256()
        for path in sorted(found):
            name = path.relative_to(root).as_posix()
            if path.is_file() and "/__pycache__/" not in name and "/." not in name:
                digest.update(name.encode() + sha256(path.read_bytes()).digest())
        return digest.hexdigest()[:16]

    def sliced_files(self, files: Collection[str]) -> list[str]:
        own = (file for file in files if file.startswith(self.tests))
        return sorted(file for file in own if not Path(file).name.startswith(self.always))


AREAS = (
    Area(
        "sentences",
        sources=(
            "bot/understanding/**/*",
            "bot/commands/**/*.examples.txt",
            "bot/core/date_reader/**/*",
            "bot/core/dispatch/**/*",
            "bot/core/parsing/**/*",
            "documents/language/name*.py",
            "bot/core/numbers.py",
            "documents/language/person_names/**/*",
            *WORD_RULES,
        ),
        tests=("tests/understanding/",),
        always=("test_formulas", "test_goals", "test_grader_words", "test_recipients"),
    ),
    Area(
        "tutor",
        sources=("tutor/**/*", "protos/tutor.proto", *WORD_RULES),
        tests=("tests/tutor/",),
        always=("test_saying_less",),
    ),
    Area(
        "formats",
        sources=("documents/**/*", "bot/content/**/*"),
        tests=(
            "tests/documents/",
            "tests/parsers/",
            "tests/bot/quiz_formats/",
        ),
        always=(
            "test_anonymous_projects",
            "test_covers",
            "test_embedded",
            "test_every_format",
            "test_exercise_solutions",
            "test_formatted_keys",
            "test_giveaways",
            "test_hidden_",
            "test_invisible_text",
            "test_java_marks",
            "test_locations",
            "test_scans",
            "test_solution_sections",
            "test_stray_keys",
            "test_typed_answers",
            "test_without_metadata",
        ),
    ),
    Area(
        "page",
        sources=("bot/adapters/web/**/*", "bot/client/**/*", "bot/core/**/*", ".ci/page/package-lock.json"),
        tests=("tests/bot/web/browser/",),
        always=(
            "test_desk_decisions",
            "test_desk_regrades",
            "test_end_of_term",
            "test_grid",
            "test_sessions",
        ),
    ),
)


def changed(root: Path) -> list[Area]:
    record = root / RECORD
    recorded = json.loads(record.read_text("utf-8")) if record.exists() else {}
    return [area for area in AREAS if recorded.get(area.name) != area.digest(root)]


def left_out(root: Path, commit: str, files: Collection[str]) -> Iterator[str]:
    """The files of unchanged areas that are not in the slice of this commit. A slice has whole files, because
    the tests of a file share a browser or a model."""
    whole = changed(root)
    for area in AREAS:
        if area not in whole:
            sliced = area.sliced_files(files)
            del sliced[int(commit, 16) % SLICES :: SLICES]
            yield from sliced


def record(root: Path) -> None:
    digests = {area.name: area.digest(root) for area in AREAS}
    (root / RECORD).write_text(json.dumps(digests, indent=2) + "\n", "utf-8")


if __name__ == "__main__":
    record(Path(__file__).parents[1])
