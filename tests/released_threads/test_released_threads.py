"""Every question, answer, FAQ entry and thread of a release keeps its text, its id and its readers."""

import json
from contextlib import closing
from pathlib import Path

import pytest

from tests.released_threads.views import Recording

RELEASES = [f"0.{minor}.0" for minor in range(1, 8)]


@pytest.mark.slow
@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize(
    ("source", "moment"),
    [
        ("migrated", "after"),
        pytest.param("migrated", "during", marks=pytest.mark.long),
        pytest.param("replayed", "during", marks=pytest.mark.long),
    ],
)
def test_everybody_reads_what_they_read_before_the_upgrade(
    release: str, source: str, moment: str, tmp_path: Path
) -> None:
    recording = Recording(Path(__file__).parent / release)
    expected = json.loads(recording.unpacked("views.json"))
    with closing(getattr(recording, source)(tmp_path / "classroom.db")) as classroom:
        if moment == "after":
            recording.finish_upgrade(classroom)
        views = recording.views(classroom, set(expected["fields"]))
    assert set(views) == set(expected[moment]), "a thread has other readers"
    for name, view in views.items():
        assert view == expected[moment][name], name


@pytest.mark.slow
@pytest.mark.parametrize(
    "release", [*(pytest.param(old, marks=pytest.mark.long) for old in RELEASES[:-1]), RELEASES[-1]]
)
def test_a_replayed_log_and_a_migrated_file_agree(release: str, tmp_path: Path) -> None:
    recording = Recording(Path(__file__).parent / release)
    with (
        closing(recording.migrated(tmp_path / "migrated.db")) as migrated,
        closing(recording.replayed(tmp_path / "replayed.db")) as replayed,
    ):
        assert replayed.state_hash() == migrated.state_hash()
        recording.finish_upgrade(migrated)
        recording.finish_upgrade(replayed)
        assert replayed.state_hash() == migrated.state_hash()
