"""The feature and the setting of TUTORIAL.md work as they are printed."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.docs.tutorial import TUTORIAL, apply_blocks, copy_source

pytestmark = pytest.mark.slow

GENERATORS = (
    "protos",
    "bot.tools.generate_values",
    "bot.tools.generate_actions",
    "lms_cluster.generate",
    "tests.docs docs/instructors/tips.md",
)
"""The steps of `./cluster.sh generate`, without the slow search for texts to translate."""
TESTS = (
    "tests/transcripts/test_over_solo.py::test_transcript_holds_in_one_process[tips]",
    "tests/transcripts/test_over_solo.py::test_transcript_holds_in_one_process[effort]",
    "tests/bot/web/test_tips.py",
    "tests/bot/web/test_retractions.py::test_the_item_of_each_kind_of_event_has_a_scene",
    "tests/test_protos_readme.py",
    "tests/bot/commands/test_argument_types.py",
    "tests/bot/commands/test_registry.py::test_help_menus_and_completion_offer_the_same",
    "tests/understanding/test_model.py::test_the_examples_reach_every_command_and_argument",
    "tests/undo/test_declarations.py",
    "tests/secrecy/test_markers.py::test_every_command_and_call_is_classified",
)


def run_module(copy: Path, *words: str) -> None:
    """Runs a module in the copy, whose packages then hide the installed ones."""
    command = [sys.executable, "-B", "-m", *words]
    ended = subprocess.run(command, cwd=copy, capture_output=True, text=True, timeout=500, check=False)
    assert ended.returncode == 0, ended.stdout + ended.stderr


def test_the_feature_and_the_setting_work_as_printed(tmp_path: Path) -> None:
    copy = tmp_path / "source"
    copy_source(copy)
    apply_blocks(TUTORIAL.read_text("utf-8"), copy)

    run_module(copy, "compileall", "-q", "bot", "documents", "lms_cluster", "storage")  # once for all steps
    for generator in GENERATORS:
        run_module(copy, *generator.split())
    run_module(copy, "pytest", "-n0", f"--basetemp={tmp_path / 'tests'}", *TESTS)

    assert "[Confirm]" in (copy / "docs/instructors/tips.md").read_text("utf-8")
    assert "tips: " in (copy / "bot/adapters/web/page/action_types.d.ts").read_text("utf-8")


@pytest.mark.parametrize(
    ("block", "error"),
    [
        ("```python\nprint()\n```", "names no file"),
        ("```python\n# ./old.py\n```", "exists already"),
        ("```diff\n--- old.py\n three\n+four\n```", "0 times"),
        ("```diff\n--- old.py\n two\n+three\n```", "2 times"),
    ],
)
def test_a_block_that_does_not_fit_the_source_is_refused(tmp_path: Path, block: str, error: str) -> None:
    (tmp_path / "old.py").write_text("one\ntwo\none\ntwo\n", "utf-8")
    with pytest.raises(ValueError, match=error):
        apply_blocks(block, tmp_path)
