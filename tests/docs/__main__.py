"""`python -m tests.docs [PAGE…]` updates the conversations and lists of contents in docs/ and the README."""

import argparse
import asyncio
from pathlib import Path

from tests.docs.conversations import replies_of, stored_replies, with_conversations
from tests.docs.pages import PAGES, README, with_contents


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.docs", description=__doc__)
    parser.add_argument("pages", nargs="*", type=Path, default=[README, *PAGES], help="by default, all pages")
    parser.add_argument("--check", action="store_true", help="change nothing; fail if a page is outdated")
    arguments = parser.parse_args()
    for page in map(Path.resolve, arguments.pages):
        current = page.read_text("utf-8")
        text, replies = asyncio.run(with_conversations(page, current))
        updated = with_contents(page, text)
        if updated == current and replies == stored_replies(page):
            continue
        if arguments.check:
            raise SystemExit(f"{page} is outdated; run `python -m tests.docs`")
        page.write_text(updated, "utf-8")
        if replies:
            replies_of(page).write_text(replies, "utf-8")
        else:
            replies_of(page).unlink(missing_ok=True)


if __name__ == "__main__":
    main()
