"""Captions are a second file of a recording's material, and its text. So they need no rules for access.

The bot pairs a recording with its captions by their names. The nodes do not, because a released client
expects a new material for each upload.
"""

from typing import Any

from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from storage.state.models.materials import Material, MaterialVersion

MEDIA_TYPES = {".vtt": "text/vtt", ".srt": "application/x-subrip"}


def captions_type(name: str) -> str:
    """The media type for the name of a caption file; empty for any other."""
    return MEDIA_TYPES.get(fixed_unicode.casefold(name[-4:]), "")


def captions_of(row: Material | MaterialVersion) -> lms.File | None:
    if row.captions_id is None:
        return None
    name = row.captions_name
    return lms.File(sha256=row.captions_id, name=name, media_type=captions_type(name), size=row.captions_size)


def captions_columns(captions: lms.File) -> dict[str, Any]:
    return {
        "captions": captions.sha256 or None,
        "captions_name": captions.name,
        "captions_size": captions.size,
    }


def own_files(material: lms.Material | lms.NewMaterial) -> list[lms.File]:
    """The material's file, and its captions if it has any."""
    return [file for file in (material.file, material.captions) if file.sha256]


def only_joins(new: lms.NewMaterial, file_id: str | None, captions_id: str | None) -> bool:
    """Whether the new version adds captions to a stored recording, or a recording to stored captions."""
    if captions_id or not new.HasField("captions"):
        return False
    return file_id in {new.file.sha256, new.captions.sha256}
