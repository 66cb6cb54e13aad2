"""Makes a file of each format from forms that show or hide a word.

In a form, SEEN and GONE stand for a visible and a hidden word.
"""

import io
import json
import zipfile

import openpyxl
import pptx
from pptx.chart.data import CategoryChartData
from pptx.enum.chart import XL_CHART_TYPE

from documents.formats.word.styles import WORD
from documents.formulas.markup import OFFICE_MATH
from tests.lms_cluster import course_files


def zipped(files):
    with zipfile.ZipFile(content := io.BytesIO(), "w") as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return content.getvalue()


def joined(start="", end=""):
    return lambda forms: "\n\n".join([start, *forms, end]).lstrip().encode()


CSS = r"""/* .a {display: none} */ .b, #c > i {DISPLAY : /* so */ NONE} .b.d {display: inline}
.e {d\69splay: none !important} @media print {.f {display: none}} @media screen {.g {visibility: hidden}}
#t > tbody td + td {display: none} .n {background: navy} .n p {color: white}
.h { & u {font-size: 0px} } .a::after {display: none} input:invalid, li:nth-child(2) {display: none}"""
HTML = [
    "<table id=t><tr><td>SEEN <td>GONE</table> <div class=n><p>SEEN</p></div>",
    "<p class=a>SEEN <!-- GONE --></p>",
    '<p><b class=b>GONE</b> <b class="b d">SEEN</b> <b class=b style="display: inline">SEEN</b></p>',
    "<p id=c><i>GONE</i> <b><i>SEEN</i></b></p>",
    '<h2 class=e style="display: block">GONE</h2>',
    "<p class=f>SEEN</p><blockquote class=g><p>GONE</p></blockquote>",
    "<div class=h>SEEN <u>GONE</u></div>",
    "<ul><li>SEEN <li>GONE</ul> SEEN",
    "<table><tr hidden><td>GONE<tr><td>SEEN <td class=b>GONE</table>",
    '<p title="a > b" style="color: red;\n display\n:none">GONE</p>',
    """<p style="content: 'display:none'">SEEN</p> <p style="display: none; display: block">SEEN</p>""",
    '<p><a hidden href=x>GONE</a> <span style="opacity: 0.0">GONE</span> <template>GONE</template></p>',
    "<div hidden><!-- </div> -->GONE</div> <div hidden><!-- <div> -->GONE</div> SEEN",
    '<p hidden style="display: hidden">GONE</p> <p><embed src=a>SEEN</p>',
    '<h2 style="background-clip: text; color: transparent">SEEN</h2>',
    "<p><b hidden>GONE</b>&#1 &#xFFFE; SEEN</p>",
]
MARKDOWN = [
    *HTML,
    '::: b\nGONE\n:::\n\n::: {style="display: none"}\nGONE\n:::\n\n[GONE]{.b} [SEEN]{.b .d}',
    "GONE\n{: .e}",
    "<span hidden>`</span>` GONE</span>",
    "# SEEN\n\n- SEEN\n  1. **SEEN** [SEEN](a.md)",
    "| SEEN |\n|---|\n| SEEN | SEEN |",
    "```html\n<style>p {display: none}</style><p hidden> SEEN </p>\n```",
    "`<textarea>` SEEN <span hidden>GONE</span>",
    "::: {.solution}\nGONE\n:::",
    "```{note} SEEN\nSEEN\n```",
    "<pre>\n# SEEN\n</pre>",
]


def notebook(forms):
    cells = [{"cell_type": "markdown", "source": each} for each in (*forms, f"<style>{CSS}</style>")]
    return json.dumps({"cells": cells}).encode()


def epub(forms):
    package = '<p><manifest><item id="a" href="a.html" media-type="text/html"/></manifest>'
    package += '<spine><itemref idref="a"/></spine></p>'
    page = f"<link rel=stylesheet href=a.css>{''.join(forms)}"
    container = '<c><rootfile full-path="a.opf"/></c>'
    return zipped({"META-INF/container.xml": container, "a.opf": package, "a.css": CSS, "a.html": page})


def word(forms, **others):
    def style(kind, name, settings, base=""):
        inside = f'<basedOn w:val="{base}"/><rPr>{settings}</rPr>'
        return f'<style w:type="{kind}" w:styleId="{name}">{inside}</style>'

    styles = [
        style("paragraph", "Key", "<vanish/>", "Heir"),
        style("paragraph", "Heir", "", "Key"),
        style("paragraph", "Open", '<vanish w:val="off"/>', "Key"),
        style("character", "Aside", '<vanish w:val="true"/>'),
        style("character", "Plain", '<vanish w:val="0"/>'),
        style("table", "Keys", "<vanish/>"),
    ]
    names = f'xmlns="{WORD[1:-1]}" xmlns:w="{WORD[1:-1]}" xmlns:m="{OFFICE_MATH[1:-1]}"'
    parts = {"document": forms, "styles": styles, **others}
    return zipped(
        {f"word/{name}.xml": f"<{name} {names}>{''.join(each)}</{name}>" for name, each in parts.items()}
    )


def paragraph(text, style="", run=""):
    return f'<p><pPr><pStyle w:val="{style}"/></pPr><r><rPr>{run}</rPr><t>{text}</t></r></p>'


IN_WORD = [
    *(paragraph("GONE", style) for style in ("Key", "Heir")),
    *(paragraph("SEEN", style) for style in ("", "Open", "Heading1")),
    *(paragraph("GONE", run=f'<vanish w:val="{value}"/>') for value in ("1", "true", "on")),
    *(paragraph("SEEN", "Key", f'<vanish w:val="{value}"/>') for value in ("0", "false", "off")),
    paragraph("GONE", run='<rStyle w:val="Aside"/>'),
    paragraph("GONE", "Key", '<rStyle w:val="Plain"/>'),
    "<p><r><AlternateContent><Choice><symEx/></Choice><Fallback><t>SEEN</t></Fallback></AlternateContent></r></p>",
    paragraph("SEEN", run="<webHidden/>"),
    '<p><r><pict><shape><textpath string="SEEN"/></shape></pict></r></p>',
    f'<tbl><tblPr><tblStyle w:val="Keys"/></tblPr><tr><tc>{paragraph("GONE")}</tc></tr></tbl>',
    f"<tbl><sdt><tr><tc>{paragraph('SEEN')}</tc></tr></sdt></tbl>",
    "<p><pPr><rPr><vanish/></rPr></pPr><unknown><r><t>SEEN</t></r></unknown></p>",
    "<p><m:oMath><m:r><rPr><vanish/></rPr><m:t>GONE</m:t></m:r></m:oMath></p>",
    "<p><w:moveFrom><r><t>GONE</t></r></w:moveFrom><w:ins><r><t>SEEN</t></r></w:ins></p>",
]


def open_document(forms):
    prefixes = {"office": "office", "text": "text", "style": "style", "draw": "drawing"}
    names = " ".join(
        f'xmlns:{prefix}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
        for prefix, name in prefixes.items()
    )
    styles = (
        '<style:style style:name="Key"><style:text-properties text:display="none"/></style:style>'
        '<style:style style:name="Heir" style:parent-style-name="Key"/>'
        '<style:style style:name="Open"><style:text-properties text:display="true"/></style:style>'
    )
    body = f"<office:body><draw:page>{''.join(forms)}</draw:page></office:body>"
    return zipped({"content.xml": f"<d {names}>{body}</d>", "styles.xml": f"<d {names}>{styles}</d>"})


IN_OPEN_DOCUMENT = [
    "<text:p>SEEN</text:p>",
    '<text:p text:style-name="Heir">GONE<text:span text:style-name="Open">SEEN</text:span>GONE</text:p>',
    '<text:section text:display="none"><text:p>GONE</text:p></text:section>',
    '<text:section text:display="none"><draw:frame draw:name="GONE"/></text:section>',
    "<text:p><text:hidden-paragraph/>GONE</text:p>",
    "<text:p>SEEN<office:annotation>GONE</office:annotation></text:p>",
]


def slides(forms):
    deck = pptx.Presentation()
    for hides, words in map(str.split, forms):
        slide = deck.slides.add_slide(deck.slide_layouts[0])
        if hides == "chart":
            data = CategoryChartData()
            data.categories = [words]
            data.add_series("Birds", [1])
            slide.shapes.add_chart(XL_CHART_TYPE.PIE, 0, 0, 9, 9, data)
            continue
        slide.shapes.title.text = words
        slide._element.set("show", str(int(hides != "slide")))
        slide.shapes.title._element[0][0].set("hidden", str(int(hides == "shape")))
    deck.save(content := io.BytesIO())
    return content.getvalue()


def workbook(forms):
    book = openpyxl.Workbook()
    for row, (hides, words) in enumerate(map(str.split, forms), 1):
        sheet = book.create_sheet() if hides == "sheet" else book.active
        sheet.cell(row, 1, words).number_format = ";;;" if hides == "cell" else "General"
        sheet.row_dimensions[row].hidden = hides == "row"
        sheet.sheet_state = "hidden" if hides == "sheet" else "visible"
    book.save(content := io.BytesIO())
    return content.getvalue()


CUE = "00:00:01.000 --> 00:00:02.000\nSEEN"
SAMPLES = {
    "html": (joined(f"<style>{CSS}</style>"), ["<p>SEEN</p>", *HTML]),
    "md": (joined(f"<style>{CSS}</style>"), ["SEEN", *MARKDOWN]),
    "ipynb": (notebook, ["SEEN", *MARKDOWN]),
    "epub": (epub, ["<p>SEEN</p>", *HTML]),
    "docx": (word, [paragraph("SEEN"), *IN_WORD]),
    "odt": (open_document, IN_OPEN_DOCUMENT),
    "odp": (open_document, IN_OPEN_DOCUMENT),
    "pptx": (slides, ["nothing SEEN", "slide GONE", "shape GONE", "chart SEEN"]),
    "xlsx": (workbook, ["nothing SEEN", "sheet GONE", "row GONE", "cell GONE"]),
    "rtf": (
        joined(r"{\rtf1 ", "}"),
        [
            r"SEEN\par ",
            r"{\v a{\b GONE}\'e4 GONE}",
            r"\v1 GONE\v0 SEEN ",
            r"{\deleted GONE\plain SEEN }",
            r"{\shp{\*\shpinst{\sp{\sn a}{\sv b}}{\shptxt SEEN\par}}}",
        ],
    ),
    "tex": (
        joined(),
        [
            "SEEN",
            "SEEN % GONE",
            r"\iffalse GONE \else SEEN \fi",
            r"\begin{solution} GONE \end{solution}",
            *(
                rf"\if{test} GONE \else SEEN \fi"
                for test in ("0", " 0\n", " 0% a\n", "01", "x ab", "num 0>1")
            ),
            *(rf"\if{test} SEEN \else GONE \fi" for test in ("00", "num1=1", "num 9 < 10")),
            r"\ifthenelse{1=0}{GONE}{} SEEN",
        ],
    ),
    "rst": (
        joined(),
        [
            "SEEN",
            ".. GONE\n\n   GONE",
            "..\n   GONE",
            "SEEN::\n\n  .. SEEN",
            ".. note:: SEEN",
            ".. exercise:: SEEN\n   :label: a\n\n   SEEN\n\n   .. seealso:: SEEN\n      SEEN\n\n   .. GONE",
            ".. code-block:: nolang\n   :linenos:\n\n   .. tab:: SEEN",
            "* Solutions come on SEEN -- answers too",
        ],
    ),
    "py": (joined(), ["SEEN = 1", "# BEGIN SOLUTION\nGONE\n# END SOLUTION", "SEEN = GONE # SOLUTION"]),
    "vtt": (joined("WEBVTT"), [CUE, "NOTE GONE\nGONE"]),
    "srt": (joined(), [CUE]),
    "txt": (joined(), ["SEEN", "<!-- SEEN -->", "* Solutions come on SEEN -- answers too"]),
    "csv": (joined(), ["SEEN,SEEN", '"SEEN\nSEEN",1']),
    "pdf": (course_files.pdf, ["SEEN"]),
    "zip": (lambda forms: zipped({"a.md": "\n\n".join(forms)}), ["SEEN", "<p hidden>GONE</p> SEEN"]),
}
"""By the ending of the file: what makes it, and its forms. The first form hides nothing."""
