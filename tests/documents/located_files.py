"""Photos that say where they were taken, and archives of them."""

import struct
from io import BytesIO
from random import Random
from zipfile import ZIP_DEFLATED, ZipFile

from PIL import ExifTags, Image, PngImagePlugin
from pillow_heif import register_heif_opener

from documents.large_files import LargeFile, Output
from documents.locations import write_without_location

XMP = (
    b'<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">'
    b'<rdf:Description xmlns:exif="e" xmlns:photoshop="p" xmlns:dc="d" exif:GPSLatitude="52,31.2N" '
    b'dc:format="kept"><exif:GPSLongitude>13,24.3E</exif:GPSLongitude><photoshop:City>Berlin</photoshop:City>'
    b"</rdf:Description></rdf:RDF></x:xmpmeta>"
)
LATITUDES = tuple(struct.pack(f"{order}6I", 52, 1, 31, 1, 12, 1) for order in "<>")
SIGNS = (b"52,31.2N", b"13,24.3E", b"Berlin", *LATITUDES)


def exif_at_home() -> Image.Exif:
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation] = 6
    exif[ExifTags.IFD.GPSInfo] = {1: "N", 2: (52.0, 31.0, 12.0), 3: "E", 4: (13.0, 24.0, 18.0)}
    return exif


def located(format_: str = "JPEG", **options: object) -> bytes:
    """A picture with a position in EXIF and XMP, which is to be turned."""
    register_heif_opener()
    picture, exif = Image.frombytes("RGB", (64, 48), Random(1).randbytes(64 * 48 * 3)), exif_at_home()
    if format_ == "TIFF":
        exif[ExifTags.Base.XMLPacket] = XMP
    (texts := PngImagePlugin.PngInfo()).add_itxt("XML:com.adobe.xmp", XMP)
    picture.save(
        content := BytesIO(), format_, **{"exif": exif.tobytes(), "xmp": XMP, "pnginfo": texts} | options
    )
    return content.getvalue()


def has_location(content: bytes) -> bool:
    return any(sign in content for sign in SIGNS)


def zipped(files: dict[str, bytes]) -> bytes:
    with ZipFile(packed := BytesIO(), "w", ZIP_DEFLATED) as archive:
        for path, content in files.items():
            archive.writestr(path, content)
    return packed.getvalue()


def unzipped(content: bytes) -> dict[str, bytes]:
    with ZipFile(BytesIO(content)) as archive:
        return {path: archive.read(path) for path in archive.namelist()}


def cleaned(name: str, content: bytes | LargeFile) -> bytes:
    parts: list[bytes] = []
    write_without_location(name, content, Output(parts.append))
    return b"".join(parts)


def shown(content: bytes) -> tuple[object, ...]:
    picture = Image.open(BytesIO(content))
    return picture.getexif().get(ExifTags.Base.Orientation), picture.size, picture.tobytes()
