"""The build backend: setuptools, with the manual and the current model for plain messages in the wheel.
An editable installation builds both on first use."""

from __future__ import annotations

import shutil
import tomllib
from pathlib import Path

from setuptools.build_meta import *  # noqa: F403
from setuptools.command.build_py import build_py

ROOT = Path(__file__).parents[2]
FOR_THE_MODEL = ("babel", "numpy")


def get_requires_for_build_wheel(config_settings: object = None) -> list[str]:
    for_the_site = (ROOT / "bot/tools/manual/requirements.txt").read_text("utf-8").splitlines()
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
    return [
        *(line for line in for_the_site if not line.startswith("#")),
        *(each for each in project["dependencies"] if each.startswith(FOR_THE_MODEL)),
    ]


class BuildWithGeneratedFiles(build_py):  # type: ignore[misc]
    def run(self) -> None:
        super().run()
        if self.editable_mode:
            return
        # These need the requirements above.
        from bot.tools.manual.build import build  # noqa: PLC0415
        from bot.tools.manual.site import PACKAGED  # noqa: PLC0415
        from bot.understanding.current_model import FILE, load_model  # noqa: PLC0415

        site = Path(self.build_lib) / PACKAGED.relative_to(ROOT)
        shutil.rmtree(site, ignore_errors=True)
        build(site)
        load_model().save(Path(self.build_lib) / FILE.relative_to(ROOT))
