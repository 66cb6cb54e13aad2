"""The built site. The wheel contains it. A clone builds it into `.manual/`, and again after a change."""

from __future__ import annotations

import json
import logging
import shutil
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.manual.build import COMMAND_PAGES, HERE, ROOT, BuildFailed, build, sources
from bot.manual.pages import command_pages

log = logging.getLogger(__name__)

PACKAGED = HERE / "html"


def load(root: Path = ROOT) -> dict[str, bytes]:
    """The files by their paths. If the site cannot be built, these are the pages in Markdown."""
    if PACKAGED.is_dir():
        return _read(PACKAGED)
    try:
        return _read(_current(root))
    except (BuildFailed, OSError) as error:
        log.warning("the manual is shown as plain text, because its site cannot be built: %s", error)
        return {**_read(root / "docs"), COMMAND_PAGES: json.dumps(command_pages(root / "docs")).encode()}


def _current(root: Path) -> Path:
    digest = sha256()
    for path in [*sources(root), *sorted(HERE.glob("*.*"))]:
        digest.update(bytes(path) + path.read_bytes())
    site = root / ".manual" / f"site-{digest.hexdigest()[:16]}"
    if not site.is_dir():
        site.parent.mkdir(exist_ok=True)
        with TemporaryDirectory(dir=site.parent) as work:
            build(Path(work, "site"), root)
            with suppress(OSError):  # another process has built it meanwhile
                Path(work, "site").rename(site)
        for outdated in set(site.parent.glob("site-*")) - {site}:
            shutil.rmtree(outdated, ignore_errors=True)
    return site


def _read(folder: Path) -> dict[str, bytes]:
    files = (path for path in folder.rglob("[!.]*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in files}
