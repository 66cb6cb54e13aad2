"""What a first sync does with each file of a course's folder, if every folder is ticked and no single file.

Prints the path, then "published", "held" or "left out", then the reason, with tabs between them.
With --uploads, each file is judged alone and without its folder, as the nodes judge an upload.
"""

import argparse
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.content.course_folder.answers import Answer, Verb
from bot.content.course_folder.contents import Contents, read_contents
from bot.content.course_folder.folder import Folder, read_directory
from bot.content.course_folder.lines import Section
from bot.content.reading.reading import WITH_PICTURES
from bot.core.dates import Calendar
from documents.formats import format_of
from documents.screening import as_material, screen


def with_every_folder(folder: Folder, calendar: Calendar) -> Contents:
    """Also chooses the folders and the kinds of files that a tick on their parent does not bring along."""
    groups = read_contents(folder, calendar, asks=True).choices.groups
    return read_contents(folder, calendar, answers=[Answer(Verb.NOW, each.key) for each in groups], asks=True)


def outcomes(folder: Folder) -> Iterator[tuple[str, str, str]]:
    calendar = Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC"))
    contents = with_every_folder(folder, calendar)
    published = {str(file.path) for each in contents.assignments for file in each.attachments}
    for material in contents.materials:
        path, file = str(material.source.path), material.source
        published |= {str(each.path) for each in (file, material.captions) if each}
        if format_of(file.path.name) in WITH_PICTURES:
            embedded = contents.embedder.for_file(path, file.path.name, file.read(), None, calendar.now())
            published |= {str(each.path) for each in embedded.files}
    contents.embedder.list_unused()
    lines = {line.name: line for line in contents.screening.lines.values()}
    for path in map(str, folder.files):
        line = lines.get(path)
        if path in published:
            yield path, "published", ""
        elif line:
            yield path, "held" if line.section is Section.HELD_BACK else "left out", " ".join(line.details)
        else:
            yield path, "left out", ""


def outcomes_as_uploads(folder: Folder) -> Iterator[tuple[str, str, str]]:
    for path, file in folder.files.items():
        doubts = screen(path.name, file.read(), as_material(path.name, path.name))
        causes = [each.cause.name for each in doubts if not each.is_note]
        yield str(path), "held" if causes else "published", " ".join(causes)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path)
    parser.add_argument("--uploads", action="store_true")
    options = parser.parse_args()
    judge = outcomes_as_uploads if options.uploads else outcomes
    for path, outcome, reason in judge(read_directory(options.folder)):
        print(path, outcome, " ".join(reason.split()), sep="\t")


if __name__ == "__main__":
    main()
