"""Files that have their author's name in their metadata."""

import json
import struct
from base64 import b64encode
from io import BytesIO
from zipfile import ZipFile

from PIL import ExifTags, Image
from pypdf import PdfWriter
from pypdf.generic import NameObject, TextStringObject
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas

NAME = b"Lovelace"
_PREFIXES = " ".join(
    f'xmlns:{each}="urn:oasis:names:tc:opendocument:xmlns:{each}:1.0"' for each in ("office", "text", "meta")
)
SIGNED_TEXT = f"""<office:document-content {_PREFIXES} xmlns:dc="http://purl.org/dc/elements/1.1/"
 xmlns:xlink="http://www.w3.org/1999/xlink"><office:body><office:text><text:p>My proof
<office:annotation><dc:creator>Lovelace</dc:creator><meta:creator-initials>Lovelace</meta:creator-initials>
<text:p>Right?</text:p></office:annotation><text:author-name>Lovelace</text:author-name>
<text:a xlink:href="../Lovelace/a.txt"/><text:a xlink:href="file:///home/Lovelace"/>
<text:a xlink:href="https://example.edu/"/></text:p></office:text></office:body></office:document-content>"""
SIGNED_SVG = b"""<svg xmlns="http://www.w3.org/2000/svg" xmlns:e="urn:editor" e:path="Lovelace">
<metadata>Lovelace</metadata><e:view>Lovelace</e:view><image href="/Lovelace"/><text>drawn</text></svg>"""
SIGNED_EMF = (
    struct.pack("<II32x4s16xII20x8s", 1, 96, b" EMF", 4, 88, NAME)
    + struct.pack("<III8s", 70, 20, 8, NAME)
    + struct.pack("<III12s", 70, 24, 12, b"EMF+drawn")
)


def signed_picture(format_: str) -> bytes:
    exif = Image.Exif()
    exif[ExifTags.Base.Artist] = NAME.decode()
    notes = {"exif": exif, "comment": NAME, "xmp": NAME, "icc_profile": NAME}
    Image.new("RGB", (80, 60), "white").save(picture := BytesIO(), format_, **notes)
    return picture.getvalue() + NAME


def signed_pdf() -> bytes:
    canvas = Canvas(drawn := BytesIO())
    canvas.setAuthor(NAME.decode())
    canvas.drawString(9, 99, "My proof")
    canvas.drawImage(ImageReader(BytesIO(signed_picture("JPEG"))), 0, 0)
    canvas.textAnnotation("Is this step right?", T=f"({NAME.decode()})")
    canvas.linkURL(f"file:///home/{NAME.decode()}", (0, 0, 9, 9))
    canvas.save()
    writer = PdfWriter(drawn)
    writer.xmp_metadata = NAME
    writer.add_attachment("a.txt", NAME)
    for included in writer.pages[0]["/Resources"]["/XObject"].values():
        included.get_object()[NameObject("/PTEX.FileName")] = TextStringObject(NAME.decode())
    writer.write(pdf := BytesIO())
    return pdf.getvalue()


def signed_notebook() -> bytes:
    notes = {"metadata": {"user": NAME.decode(), "kernelspec": {"name": NAME.decode(), "language": "python"}}}
    output = {"output_type": "display_data", "data": {"image/png": b64encode(signed_picture("PNG")).decode()}}
    folders = ("/home/{}/a.py", "/Users/{}/a.py", r"C:\Users\Ada {}\a.py", r"'c:\\users\\{}'")
    warning = {"output_type": "stream", "text": [each.format(NAME.decode()) for each in folders]}
    cell = {
        "cell_type": "code",
        "id": NAME.decode(),
        "source": "plot()",
        "outputs": [output | notes, warning],
    }
    return json.dumps({"nbformat": 4, "cells": [cell | notes], **notes}).encode()


def signed_odt(text: bytes = SIGNED_TEXT.encode(), part: bytes = b"") -> bytes:
    parts = {"content.xml": text, "Pictures/1": part or signed_picture("JPEG")}
    parts |= dict.fromkeys(("meta.xml", "settings.xml", "Thumbnails/thumbnail.png", "manifest.rdf"), NAME)
    entries = "".join(f'<file-entry full-path="{path}"/>' for path in parts)
    with ZipFile(packed := BytesIO(), "w") as archive:
        archive.writestr("mimetype", "application/vnd.oasis.opendocument.text")
        archive.writestr("META-INF/manifest.xml", f"<manifest>{entries}</manifest>")
        for path, content in parts.items():
            archive.writestr(path, content)
    return packed.getvalue()


def parts_of(document: bytes) -> dict[str, bytes]:
    archive = ZipFile(BytesIO(document))
    return {path: archive.read(path) for path in archive.namelist()}


def ogg_page(segments: list[int], body: bytes) -> bytes:
    start, rest, checksum = b"OggS" + bytes(18), bytes([len(segments), *segments]) + body, 0
    for byte in start + bytes(4) + rest:
        checksum ^= byte << 24
        for _ in range(8):
            checksum = checksum << 1 ^ (0x104C11DB7 if checksum >> 31 else 0)
    return start + checksum.to_bytes(4, "little") + rest


def signed_ogg(name: bytes = NAME) -> bytes:
    tags = ogg_page([255], (b"OpusTags" + name).ljust(255, b"\0")) + ogg_page([8, 5], name + b"sound")
    return ogg_page([8], b"OpusHead") + tags


def box(kind: bytes, *parts: bytes) -> bytes:
    return (8 + sum(map(len, parts))).to_bytes(4) + kind + b"".join(parts)


def signed_mp4(tags: bytes = box(b"udta", NAME), dates: bytes = NAME, track: bytes = b"soun") -> bytes:
    media = box(b"mdia", box(b"mdhd", bytes(4), dates), box(b"hdlr", bytes(8), track))
    return box(b"ftyp", b"M4A ") + box(b"moov", tags, box(b"trak", media, tags)) + box(b"mdat", b"sound")
