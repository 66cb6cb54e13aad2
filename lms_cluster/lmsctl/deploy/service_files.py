"""Brings the units and nginx.conf of a prepared folder to this release, and keeps the operator's edits.

The edits are the difference to what the installed release writes for the same cluster.
"""

import subprocess
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path
from tempfile import TemporaryDirectory

from lms_cluster.config import CLUSTER_FILE, load_config
from lms_cluster.lmsctl.deploy.machines import DEPLOY_FILE, NGINX_FILE, read_settings
from lms_cluster.lmsctl.new_cluster import write_folder
from storage.files import write_atomically


def options_of(folder: Path) -> list[str]:
    """The options of `lmsctl prepare` that decide the content of these files."""
    config, settings = load_config(folder / CLUSTER_FILE), read_settings(folder / DEPLOY_FILE)
    values = {
        "title": config.title,
        "name": settings.installation.name,
        "bin": settings.programs,
        "data": settings.data,
        "url": config.web_url,
        "acme": settings.acme,
    }
    return [
        *(f"--{name}={value}" for name, value in values.items() if value),
        *(["--no-tls"] if config.tls is None else []),
        *(f"--node={node.id}={node.address}" for node in config.nodes),
        *(f"--tutor={address}" for address in config.tutors),
        *(f"--web={address}" for address in settings.webs),
    ]


def keep_earlier(folder: Path, release: str) -> None:
    """Copies the files for the way back, unless an earlier attempt has. Raises OSError."""
    kept = folder / f"before-{release}"
    kept.mkdir(exist_ok=True)
    for file in (
        *folder.glob("homeroom*.service"),
        *folder.glob("homeroom*.timer"),
        *folder.glob(NGINX_FILE),
    ):
        if not (kept / file.name).exists():
            write_atomically(kept / file.name, file.read_bytes(), mode=0o644)


def update(folder: Path, installed_lines: Iterable[str]) -> list[Path]:
    """`installed_lines` are those of the installed release's files, as NAME:LINE. If an edit conflicts, its
    file stays, and the new one is put beside it. Returns these new files. Raises CommandFailed, OSError."""
    installed: defaultdict[str, str] = defaultdict(str)
    for line in installed_lines:
        name, _, text = line.partition(":")
        installed[name] += f"{text}\n"
    conflicts = []
    with TemporaryDirectory() as temporary:
        fresh, base = Path(temporary, "fresh"), Path(temporary, "base")
        write_folder(fresh, options_of(folder))
        for new in sorted([*fresh.glob("homeroom*"), *fresh.glob(NGINX_FILE)]):
            own, content = folder / new.name, new.read_bytes()
            if own.exists():
                base.write_text(installed[new.name], encoding="utf-8")
                command = ["diff3", "-m", "-E", str(own.resolve()), str(base), str(new)]
                merged = subprocess.run(command, capture_output=True, check=False, timeout=60)  # noqa: S603
                if merged.returncode:
                    own = own.with_name(f"{own.name}.new")
                    conflicts.append(own)
                else:
                    content = merged.stdout
            write_atomically(own, content, mode=0o644)
    return conflicts
