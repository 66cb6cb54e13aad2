"""Course files made in memory, honest and hostile, for the tests that send them."""

import io
import zipfile
import zlib
from collections.abc import Mapping, Sequence
from functools import cache
from hashlib import md5

import docx
import pptx

PASSWORD_PADDING = bytes.fromhex("28bf4e5e4e758a4164004e56fffa01082e2e00b6d0683e802f0ca9fe6453697a")


def pdf(*pages: Sequence[str], password: str | None = None) -> bytes:
    """A PDF whose pages show the given lines. It is encrypted if there is a password, even an empty one."""
    owner, permissions = bytes(32), -4
    padded = ((password or "").encode() + PASSWORD_PADDING)[:32]
    key = md5(padded + owner + permissions.to_bytes(4, "little", signed=True)).digest()[:5]
    objects = [b"<< /Type /Catalog /Pages 2 0 R >>", b""]
    kids = []
    for lines in pages:
        shown = b" T* ".join(b"(" + line.encode("latin-1") + b") Tj" for line in lines)
        stream = zlib.compress(b"BT /F1 12 Tf 14 TL 72 720 Td " + shown + b" ET")
        if password is not None:
            number = len(objects) + 1
            stream = rc4(md5(key + number.to_bytes(3, "little") + bytes(2)).digest()[:10], stream)
        objects.append(
            b"<< /Filter /FlateDecode /Length %d >>\nstream\n%s\nendstream" % (len(stream), stream)
        )
        font = b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>"
        objects.append(
            b"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 612 792] /Contents %d 0 R "
            b"/Resources << /Font << /F1 %s >> >> >>" % (len(objects), font)
        )
        kids.append(b"%d 0 R" % len(objects))
    objects[1] = b"<< /Type /Pages /Count %d /Kids [%s] >>" % (len(kids), b" ".join(kids))
    locked = b""
    if password is not None:
        values = (permissions, owner.hex().encode(), rc4(key, PASSWORD_PADDING).hex().encode())
        objects.append(b"<< /Filter /Standard /V 1 /R 2 /P %d /O <%s> /U <%s> >>" % values)
        locked = b" /Encrypt %d 0 R /ID [<> <>]" % len(objects)
    out = bytearray(b"%PDF-1.4\n")
    offsets = []
    for number, body in enumerate(objects, 1):
        offsets.append(len(out))
        out += b"%d 0 obj\n%s\nendobj\n" % (number, body)
    table = b"".join(b"%010d 00000 n \n" % offset for offset in offsets)
    start = len(out)
    out += b"xref\n0 %d\n0000000000 65535 f \n%s" % (len(objects) + 1, table)
    out += b"trailer << /Size %d /Root 1 0 R%s >>\nstartxref\n%d\n%%%%EOF\n" % (
        len(objects) + 1,
        locked,
        start,
    )
    return bytes(out)


def rc4(key: bytes, content: bytes) -> bytes:
    state = list(range(256))
    j = 0
    for i in range(256):
        j = (j + state[i] + key[i % len(key)]) % 256
        state[i], state[j] = state[j], state[i]
    encrypted = bytearray()
    j = 0
    for place, byte in enumerate(content, 1):
        i = place % 256
        j = (j + state[i]) % 256
        state[i], state[j] = state[j], state[i]
        encrypted.append(byte ^ state[(state[i] + state[j]) % 256])
    return bytes(encrypted)


def word(*blocks: tuple[str, str]) -> bytes:
    """A DOCX of ("heading" or "text", words) blocks."""
    document = docx.Document(io.BytesIO(_blank_word()))
    for kind, words in blocks:
        if kind == "heading":
            document.add_heading(words, 1)
        else:
            document.add_paragraph(words)
    return _saved(document)


@cache
def _blank_word() -> bytes:
    """The library's template without its hundred styles of tables, which take a reader most of its time."""
    document = docx.Document()
    for style in document.styles.element.xpath("w:style[@w:type='table']"):
        style.getparent().remove(style)
    return repacked(_saved(document), "word/stylesWithEffects.xml", b"<styles/>")


def word_xml(body: str) -> bytes:
    """A DOCX with this XML as its body."""
    names = "".join(
        f' xmlns:{prefix}="http://schemas.openxmlformats.org/{path}"'
        for prefix, path in (
            ("w", "wordprocessingml/2006/main"),
            ("m", "officeDocument/2006/math"),
            ("mc", "markup-compatibility/2006"),
        )
    )
    names += ' xmlns:v="urn:schemas-microsoft-com:vml"'
    xml = f"<w:document{names}><w:body>{body}</w:body></w:document>"
    return repacked(word(("text", "x")), "word/document.xml", xml.encode())


def slides(*titles_and_bodies: tuple[str, str]) -> bytes:
    presentation = pptx.Presentation()
    for title, body in titles_and_bodies:
        slide = presentation.slides.add_slide(presentation.slide_layouts[1])
        slide.shapes.title.text = title
        slide.placeholders[1].text = body
    return _saved(presentation)


def repacked(archive: bytes, member: str, content: bytes) -> bytes:
    """The same zip with one member's content replaced."""
    out = io.BytesIO()
    with (
        zipfile.ZipFile(io.BytesIO(archive)) as old,
        zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as new,
    ):
        for name in old.namelist():
            new.writestr(name, content if name == member else old.read(name))
    return out.getvalue()


def zipped(members: Mapping[str, str]) -> bytes:
    """A zip with these files."""
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as new:
        for name, content in members.items():
            new.writestr(name, content)
    return out.getvalue()


def bomb() -> bytes:
    """A small DOCX that unpacks to several hundred times its size."""
    return repacked(word(("text", "x")), "word/document.xml", b" " * (16 * 1024 * 1024))


def entity_bomb() -> bytes:
    laughs = b"".join(b'<!ENTITY l%d "%s">' % (n, b"&l%d;" % (n - 1) * 10) for n in range(1, 10))
    xml = b'<?xml version="1.0"?><!DOCTYPE l [<!ENTITY l0 "ha">' + laughs + b"]><l>&l9;</l>"
    return repacked(word(("text", "x")), "word/document.xml", xml)


def _saved(document: docx.document.Document | pptx.presentation.Presentation) -> bytes:
    out = io.BytesIO()
    document.save(out)
    return out.getvalue()
