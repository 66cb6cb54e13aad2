"""Which files of a hand-in can reach anonymous reviewers with their metadata.

The hand-in card names these files, and the nodes give reviewers the original of no other. Both decide by the
name and the size alone, so neither depends on the time that a server has.
"""

from pathlib import PurePath

from documents import tar_archives
from documents.formats import Format, format_of
from protos.limits import FILE_BYTES_MAX

_TEXTS = frozenset({Format.TEXT, Format.MARKDOWN, Format.LATEX, Format.RST, Format.CSV})
_TEXT_ENDINGS = frozenset({".json", ".yaml", ".yml", ".toml", ".bib"})
_CLEANED_ENDINGS = frozenset(
    {
        *(".pdf", ".docx", ".pptx", ".xlsx", ".odt", ".odp", ".ods", ".odg", ".ipynb"),
        *(".jpg", ".jpeg", ".png", ".heic", ".heif"),
    }
)
_CLOSED_ARCHIVES = (".7z", ".rar", ".zst", ".zipx", ".dmg", ".iso", ".bundle")


def is_project(name: str) -> bool:
    """Whether it is an archive of which reviewers get a copy without its authors."""
    return name.lower().endswith((".zip", *tar_archives.ENDINGS))


def is_closed_archive(name: str) -> bool:
    """Whether it is an archive that the nodes cannot open. Anonymous reviewers do not get it."""
    return name.lower().endswith(_CLOSED_ARCHIVES)


def is_named_as_text(name: str) -> bool:
    return format_of(name) in _TEXTS or PurePath(name.lower()).suffix in _TEXT_ENDINGS


def may_keep_metadata(name: str, size: int) -> bool:
    if format_of(name) is Format.CODE:  # it has none
        return False
    if is_project(name) or is_closed_archive(name):
        return False
    return size > FILE_BYTES_MAX or not (
        is_named_as_text(name) or PurePath(name.lower()).suffix in _CLEANED_ENDINGS
    )
