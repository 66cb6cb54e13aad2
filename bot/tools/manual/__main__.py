"""`python -m bot.tools.manual FOLDER` builds the manual for any web server.
A broken link or anchor fails it."""

import argparse
from pathlib import Path

from bot.tools.manual.build import BuildFailed, build


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bot.tools.manual", description=__doc__)
    parser.add_argument("folder", type=Path, help="a folder that does not exist yet")
    try:
        build(parser.parse_args().folder, strict=True)
    except (BuildFailed, OSError) as error:
        raise SystemExit(str(error)) from None


if __name__ == "__main__":
    main()
