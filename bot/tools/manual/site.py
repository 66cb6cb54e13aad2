"""The built site. The wheel contains it. In a clone, each process builds its own."""

import json
from pathlib import Path
from tempfile import TemporaryDirectory

from bot.tools.manual.build import COMMAND_PAGES, HERE, ROOT, BuildFailed, build
from bot.tools.manual.pages import command_pages
from protos.shared.logs import Logger

log = Logger(__name__)

PACKAGED = HERE / "html"


def load(root: Path = ROOT) -> dict[str, bytes]:
    """The files by their paths. If the site cannot be built, these are the pages in Markdown."""
    if PACKAGED.is_dir():
        return _read(PACKAGED)
    try:
        with TemporaryDirectory(prefix="manual-") as work:
            build(Path(work, "site"), root)
            return _read(Path(work, "site"))
    except (BuildFailed, OSError) as error:
        log.warning("the manual is shown as plain text, because its site cannot be built", why=str(error))
        return {**_read(root / "docs"), COMMAND_PAGES: json.dumps(command_pages(root / "docs")).encode()}


def _read(folder: Path) -> dict[str, bytes]:
    files = (path for path in folder.rglob("[!.]*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in files}
