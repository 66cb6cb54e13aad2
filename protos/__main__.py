"""Generate the stubs: `python -m protos`. `--check` fails if the committed stubs are outdated."""

import re
import sys
import tempfile
from collections.abc import Iterable
from pathlib import Path

import grpc_tools
from grpc_tools import protoc

HERE = Path(__file__).parent
ROOT = HERE.parent


def generate(out: Path) -> None:
    """Write the stubs of all `.proto` files to `out`/protos. Raises SystemExit if one is invalid."""
    sources = sorted(HERE.rglob("*.proto"))
    services = [path for path in sources if re.search(r"^service ", path.read_text("utf-8"), re.M)]
    _compile(sources, out, built_in="python", plugin="mypy")
    _compile(services, out, built_in="grpc_python", plugin="mypy_grpc")


def _compile(sources: Iterable[Path], out: Path, *, built_in: str, plugin: str) -> None:
    well_known = Path(grpc_tools.__file__).parent / "_proto"
    # The plugins are in this interpreter's folder, which may not be on the PATH.
    program = Path(sys.executable).with_name(f"protoc-gen-{plugin}")
    options = [f"--plugin={program.name}={program}", f"--{built_in}_out={out}", f"--{plugin}_out=quiet:{out}"]
    names = [path.relative_to(ROOT).as_posix() for path in sources]
    if status := protoc.main(["protoc", f"-I{ROOT}", f"-I{well_known}", *options, *names]):
        raise SystemExit(status)


def _stubs(root: Path) -> dict[Path, bytes]:
    """The content of each stub, by its path from `root`."""
    paths = (path for suffix in ("py", "pyi") for path in root.glob(f"protos/**/*_pb2*.{suffix}"))
    return {path.relative_to(root): path.read_bytes() for path in paths}


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        generate(Path(folder))
        fresh = _stubs(Path(folder))
    present = _stubs(ROOT)
    stale = sorted(path for path in fresh.keys() | present.keys() if fresh.get(path) != present.get(path))
    if sys.argv[1:] == ["--check"]:
        if stale:
            raise SystemExit(f"stale stubs: {', '.join(map(str, stale))}; run `python -m protos`")
        print("generated stubs are current")
        return
    for path in stale:
        if path in fresh:
            (ROOT / path).write_bytes(fresh[path])
        else:
            (ROOT / path).unlink()


if __name__ == "__main__":
    main()
