"""The kinds of files in a course's folder."""

import re
from collections.abc import Collection
from enum import Enum, auto
from pathlib import PurePosixPath

from bot.core.i18n import ngettext
from documents.addresses import is_picture
from documents.formats import Format, format_of


class Kind(Enum):
    PDF = auto()
    DOCUMENT = auto()
    NOTEBOOK = auto()
    CODE = auto()
    PICTURE = auto()
    RECORDING = auto()
    ARCHIVE = auto()
    DATA = auto()
    SOURCE = auto()
    """The source of the PDF beside it."""
    OTHER = auto()


SIDE_KINDS = frozenset({Kind.SOURCE, Kind.OTHER})
"""They do not come with their folder, and have questions of their own."""
SOLVED_IN_PLACE = frozenset({".ipynb", ".rmd", ".qmd"})
"""The endings of tasks whose answers are written into the same file."""

_RECORDINGS = ".mp3 .m4a .wav .ogg .opus .flac .mp4 .m4v .mov .webm .mkv"
_TABLES = ".csv .xlsx .tsv .dat .npy .npz .mat .rds .rda .rdata .sav .dta .parquet .h5"
_BY_SUFFIX = dict.fromkeys(_RECORDINGS.split(), Kind.RECORDING) | dict.fromkeys(_TABLES.split(), Kind.DATA)
_UNREAD = {
    **dict.fromkeys((".adoc", ".org", ".typ"), Kind.DOCUMENT),
    **dict.fromkeys((".stan", ".do", ".sas", ".gms", ".mod", ".dot", ".gv", ".gnuplot", ".ampl"), Kind.CODE),
}
"""Texts that the tutor does not read."""
_MORE_DATA = re.compile(
    r"\.(?:json|jsonl|geojson|xls|data|arff|pkl|pickle|nc|hdf5?|feather|fasta|fits|tiff?|(?:csv|tsv|dat)\.gz)$"
)
_FOR_DATA = re.compile("data|datasets?|daten", re.IGNORECASE)
_FOR_FIGURES = re.compile(r"_.*|.*_files|figs?|figures?|im(?:g|age)s?|plots|graphics|static|assets", re.I)
_BY_FORMAT: dict[str, Kind] = {
    Format.PDF: Kind.PDF,
    Format.NOTEBOOK: Kind.NOTEBOOK,
    Format.CODE: Kind.CODE,
    Format.ZIP: Kind.ARCHIVE,
}
_SOURCES_OF_PDFS = frozenset({Format.LATEX, Format.WORD, Format.SLIDES, Format.DOCUMENT, Format.PRESENTATION})


def kind_of(path: PurePosixPath, paths: Collection[PurePosixPath]) -> Kind:
    """`paths` are all files of the folder."""
    format_ = format_of(path.name)
    if kind := _BY_SUFFIX.get(path.suffix.lower()) or _UNREAD.get(path.suffix.lower()):
        return kind
    if format_ in _SOURCES_OF_PDFS and path.with_suffix(".pdf") in paths:
        return Kind.SOURCE
    if format_:
        return _BY_FORMAT.get(format_, Kind.DOCUMENT)
    if is_picture(path.name):
        return Kind.PICTURE
    return Kind.DATA if _MORE_DATA.search(path.name.lower()) or is_for_data(path.parent) else Kind.OTHER


def is_common(path: PurePosixPath) -> bool:
    """Whether it is a text, a document, a picture, a recording, or data in a common format."""
    return bool(format_of(path.name)) or is_picture(path.name) or path.suffix.lower() in _BY_SUFFIX


def is_for_data(folder: PurePosixPath) -> bool:
    return any(map(_FOR_DATA.fullmatch, folder.parts))


def is_for_figures(folder: PurePosixPath) -> bool:
    return any(map(_FOR_FIGURES.fullmatch, folder.parts))


def counted(kind: Kind, count: int) -> str:
    return {
        Kind.PDF: ngettext("{count} PDF", "{count} PDFs", count),
        Kind.DOCUMENT: ngettext("{count} document", "{count} documents", count),
        Kind.NOTEBOOK: ngettext("{count} notebook", "{count} notebooks", count),
        Kind.CODE: ngettext("{count} code file", "{count} code files", count),
        Kind.PICTURE: ngettext("{count} picture", "{count} pictures", count),
        Kind.RECORDING: ngettext("{count} recording", "{count} recordings", count),
        Kind.ARCHIVE: ngettext("{count} archive", "{count} archives", count),
        Kind.DATA: ngettext("{count} data file", "{count} data files", count),
        Kind.SOURCE: ngettext("{count} source of a PDF", "{count} sources of PDFs", count),
        Kind.OTHER: ngettext("{count} file of another kind", "{count} files of other kinds", count),
    }[kind]
