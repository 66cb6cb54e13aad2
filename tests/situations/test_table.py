"""Each feature gives the right answer for a student in each situation, and no feature is left out."""

import asyncio
import re
from pathlib import Path

import pytest

from lms_cluster import classroom
from tests.situations import room, term
from tests.situations.results import Results
from tests.situations.table import FEATURES, SITUATIONS, WITHOUT_A_ROW

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def results() -> Results:
    async def played() -> Results:
        async with room.opened() as opened:
            return await term.play(opened)

    return asyncio.run(played())


def expected_values(feature: str) -> dict[str, dict[str, str]]:
    """By student and column."""
    columns, *rows = (
        re.split(r" {2,}", line.strip()) for line in FEATURES[feature].values.strip().splitlines()
    )
    return {student: dict(zip(columns, values, strict=True)) for student, *values in rows}


def test_every_step_of_the_term_succeeds(results: Results) -> None:
    assert results.failures == []


@pytest.mark.parametrize("situation", SITUATIONS)
@pytest.mark.parametrize("feature", FEATURES)
def test_the_feature_knows_the_situation(feature: str, situation: str, results: Results) -> None:
    wrong = [
        f"{student}, {column}: expected {expected}, got {actual}"
        for student in SITUATIONS[situation]
        for column, expected in expected_values(feature)[student].items()
        if expected != "*" and (actual := results.value(feature, column, student)) not in expected.split("|")
    ]
    if wrong:
        pytest.fail("; ".join(wrong), pytrace=False)


def test_every_package_that_reads_the_class_list_has_a_row() -> None:
    folder = Path(classroom.__file__).parent
    readers = {
        path.relative_to(folder).parts[0]
        for path in folder.glob("*/**/*.py")
        if re.search(r"\b(class_list|is_in_class|Expectations|Enrolments)\(", path.read_text("utf-8"))
    }
    with_row = {package for feature in FEATURES.values() for package in feature.packages}
    assert readers - with_row == set(WITHOUT_A_ROW), "Add the feature to tests/situations/table.py."
    assert all((folder / package).is_dir() for package in with_row)
