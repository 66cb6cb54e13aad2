"""PDF files with text and rules at given positions, in points from the top left corner."""

from collections.abc import Sequence

FONTS = ("Helvetica", "Helvetica-Bold", "Helvetica-Oblique", "Courier", "ZapfDingbats")
PLAIN, BOLD, ITALIC, FIXED, SYMBOLS = range(len(FONTS))
TOP = 792


def text(x: float, y: float, *runs: str | tuple[str, int], font: int = PLAIN, size: float = 11) -> str:
    """A run is a text, or a text with a font of its own."""
    styled = [(run, font) if isinstance(run, str) else run for run in runs]
    shown = " ".join(f"/F{own} {size} Tf <{words.encode('cp1252').hex()}> Tj" for words, own in styled)
    return f"BT {x} {TOP - y} Td {shown} ET\n"


def lines(x: float, y: float, *texts: str, font: int = PLAIN) -> str:
    return "".join(text(x, y + 13 * at, line, font=font) for at, line in enumerate(texts))


def row(y: float, columns: Sequence[float], *cells: str, font: int = PLAIN, centred: bool = False) -> str:
    """A cell has several lines if it has line feeds."""
    tallest = max(cell.count("\n") for cell in cells)
    return "".join(
        lines(x, y + centred * 6.5 * (tallest - cell.count("\n")), *cell.split("\n"), font=font)
        for x, cell in zip(columns, cells, strict=True)
    )


def rules(xs: Sequence[float], ys: Sequence[float], *, verticals: bool = True) -> str:
    across = [f"{xs[0]} {TOP - y} m {xs[-1]} {TOP - y} l S\n" for y in ys]
    down = [f"{x} {TOP - ys[0]} m {x} {TOP - ys[-1]} l S\n" for x in xs]
    return "".join(across + (down if verticals else []))


def dot(x: float, y: float) -> str:
    return f"{x} {TOP - y} 3.5 3.5 re f\n"


def document(*pages: str, box: str = "0 0 612 792", bookmark: str = "") -> bytes:
    """`bookmark` leads to the first page."""
    fonts = "".join(
        f"/F{at} << /Type /Font /Subtype /Type1 /BaseFont /{name} "
        f"{'' if at == SYMBOLS else '/Encoding /WinAnsiEncoding'} >>"
        for at, name in enumerate(FONTS)
    )
    kids = " ".join(f"{5 + 2 * at} 0 R" for at in range(len(pages)))
    objects = [
        f"<< /Type /Catalog /Pages 2 0 R {'/Outlines 3 0 R' if bookmark else ''} >>",
        f"<< /Type /Pages /Count {len(pages)} /Kids [{kids}] >>",
        "<< /First 4 0 R /Last 4 0 R /Count 1 >>",
        f"<< /Title ({bookmark}) /Parent 3 0 R /Dest [5 0 R /Fit] >>",
    ]
    for page in pages:
        objects += [
            f"<< /Type /Page /Parent 2 0 R /MediaBox [{box}] /Contents {len(objects) + 2} 0 R "
            f"/Resources << /Font << {fonts} >> >> >>",
            f"<< /Length {len(page)} >>\nstream\n{page}\nendstream",
        ]
    content, places = "%PDF-1.4\n", ""
    for number, each in enumerate(objects, 1):
        places += f"{len(content):010} 00000 n \n"
        content += f"{number} 0 obj\n{each}\nendobj\n"
    size = len(objects) + 1
    table = f"xref\n0 {size}\n0000000000 65535 f \n{places}trailer\n<< /Size {size} /Root 1 0 R >>\n"
    return f"{content}{table}startxref\n{len(content)}\n%%EOF".encode()
