"""The build backend: setuptools, with the site in the wheel. An editable installation needs no generator."""

from __future__ import annotations

import shutil
from pathlib import Path

from setuptools.build_meta import *  # noqa: F403
from setuptools.command.build_py import build_py


def get_requires_for_build_wheel(config_settings: object = None) -> list[str]:
    lines = Path(__file__).with_name("requirements.txt").read_text("utf-8").splitlines()
    return [line for line in lines if not line.startswith("#")]


class BuildWithManual(build_py):  # type: ignore[misc]
    def run(self) -> None:
        super().run()
        if self.editable_mode:
            return
        # These need the requirements above.
        from bot.manual.build import ROOT, build  # noqa: PLC0415
        from bot.manual.site import PACKAGED  # noqa: PLC0415

        site = Path(self.build_lib) / PACKAGED.relative_to(ROOT)
        shutil.rmtree(site, ignore_errors=True)
        build(site)
