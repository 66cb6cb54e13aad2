"""The classroom outlives its certificates and their authority."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

SITE_CUSTOMIZE = "import select, time\ntime.sleep = lambda seconds: select.select([], [], [], seconds)\n"
"""libfaketime 0.9.10 breaks the system call that `time.sleep` uses."""


@pytest.mark.long
@pytest.mark.timeout(1800)
@pytest.mark.skipif(not shutil.which("faketime"), reason="needs faketime")
def test_no_call_fails_in_years_if_certificates_are_renewed_after_the_warning(tmp_path: Path) -> None:
    clock = tmp_path / "clock"
    clock.write_text("+0d\n")
    (tmp_path / "sitecustomize.py").write_text(SITE_CUSTOMIZE)
    environment = {
        **os.environ,
        "PYTHONPATH": os.pathsep.join(map(str, (tmp_path, Path(__file__).parents[2]))),
        "FAKETIME_TIMESTAMP_FILE": str(clock),
        "FAKETIME_CACHE_DURATION": "1",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_FORCE_MONOTONIC_FIX": "0",  # otherwise waiting threads spin
        "HOMEROOM_QUOTES_ONLY": "1",
    }
    # The variable FAKETIME would take precedence over the file.
    faked = ["faketime", "-m", "-f", "+0d", "env", "-u", "FAKETIME"]
    subprocess.run(
        [*faked, sys.executable, "-m", "tests.system.years", tmp_path], env=environment, check=True
    )
