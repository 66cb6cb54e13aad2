"""The commands of LaTeX that course files use: their arguments, and what they show."""

import re
from functools import cache
from itertools import count, repeat
from typing import Any

from pylatexenc.latex2text import (
    EnvironmentTextSpec,
    MacroTextSpec,
    SpecialsTextSpec,
    fmt_equation_environment,
    get_default_latex_context_db,
)
from pylatexenc.latexwalker import LatexGroupNode
from pylatexenc.latexwalker import get_default_latex_context_db as get_default_walker_context_db
from pylatexenc.macrospec import EnvironmentSpec, MacroSpec

from documents.formulas.latex import formula_as_text, operand
from documents.formulas.markup import is_ordinal
from documents.layout import struck_text
from documents.model import DRAWING

HEADINGS = ("part", "chapter", "section", "subsection", "subsubsection", "paragraph")
STRUCK = ("sout", "xout", "cancel", "bcancel", "xcancel")
"""Without `st`, which many authors define as "such that"."""
SHOWN = {
    **dict.fromkeys(STRUCK, "{"),
    **dict.fromkeys(HEADINGS, "*[{"),
    **dict.fromkeys(("mbox", "hbox", "fbox", "texttt", "textsf", "textmd", "textup"), "{"),
    "frametitle": "[{",
    "framesubtitle": "{",
    "caption": "*[{",
    "captionof": "*{[{",
    "foreignlanguage": "[{{",
    "operatorname": "*{",
    "footnote": "[{",
    "href": "[{{",
    "textcolor": "[{{",
    "multicolumn": "{{{",
    "multirow": "[{[{[{",
    "parbox": "[[[{{",
    "makebox": "[[{",
    "resizebox": "*{{{",
    "scalebox": "{[{",
    "rotatebox": "[{{",
}
"""Commands with their arguments, of which the last is the text that is shown."""
UNSEEN = {
    **dict.fromkeys(("maketitle", "pause", "tableofcontents", "hline"), ""),
    **dict.fromkeys(("label", "index", "cline", "bibliographystyle", "pagestyle"), "{"),
    **dict.fromkeys(("thispagestyle", "hypersetup", "bibliography", "stepcounter"), "{"),
    **dict.fromkeys(("setcounter", "addtocounter", "setlength", "addtolength", "fontsize"), "{{"),
    **dict.fromkeys(("addcontentsline", "definecolor"), "{{{"),
    "rule": "[{{",
    **dict.fromkeys(("cite", "citep", "citet", "textcite", "parencite", "autocite", "footcite"), "*[[{"),
    **dict.fromkeys(("includegraphics", "includesvg"), "*[{"),
}
"""Commands whose arguments are not shown."""
SPACES = {
    **dict.fromkeys(("hfill", "hfil", "dotfill", "hrulefill", "enspace", "tab"), ""),
    **dict.fromkeys(("par", "newline", "linebreak", "smallskip", "medskip", "bigskip", "newpage"), ""),
    **dict.fromkeys(("vspace", "hspace"), "*{"),
}
"""Commands that keep two words apart."""
REFERENCES = ("ref", "autoref", "cref", "Cref", "eqref", "pageref", "vref")
QUANTITIES = {"SI": "[{[{", "qty": "[{{"}
UNITS = {
    "nano": "n",
    "micro": "µ",
    "milli": "m",
    "centi": "c",
    "kilo": "k",
    "mega": "M",
    "giga": "G",
    "tera": "T",
    "second": "s",
    "minute": "min",
    "hour": "h",
    "hertz": "Hz",
    "bit": "bit",
    "byte": "B",
    "percent": "%",
    "metre": "m",
    "meter": "m",
    "gram": "g",
    "litre": "l",
    "liter": "l",
    "mole": "mol",
    "kelvin": "K",
    "volt": "V",
    "ampere": "A",
    "ohm": "Ω",
    "watt": "W",
    "joule": "J",
    "newton": "N",
    "pascal": "Pa",
    "celsius": "°C",
    "degreeCelsius": "°C",
    "degree": "°",
    "per": "/",
    "squared": "²",
    "cubed": "³",
}
"""The units and prefixes of the package siunitx."""
LAYOUT = {
    "minipage": "[[[{",
    "column": "[{",
    "columns": "[",
    "multicols": "{",
    "wrapfigure": "[{[{",
    "longtable": "[{",
    "tabularx": "{[{",
    "tabulary": "{[{",
    "tabular*": "{[{",
    "otherlanguage": "{",
}
"""Environments whose arguments are not shown."""
LIGATURES = {"''": "”", "--": "–", "---": "—"}
SYMBOLS = {"textasciicircum": "^", "textasciitilde": "~"}
FORMULAS = (
    "math",
    "displaymath",
    "equation",
    "align",
    "alignat",
    "flalign",
    "eqnarray",
    "gather",
    "multline",
)
"""The environments for formulas, each also with a star."""

PARAGRAPH_CHARACTERS_MIN = 200
HEADING_START, HEADING_END, NEW_LINE, ITEM = "\ue001\ue002\ue003\ue004"
"""Private characters that mark the structure until the text is split into sections."""
SPACE = "\ue006"
"""Becomes a space where the text has none."""
_AROUND_ITEM = re.compile(rf"(?:(?<!\s)\s++)?{ITEM}\s*")


@cache
def walker_context() -> Any:
    """The arguments of each command."""
    context = get_default_walker_context_db()
    context.add_context_category(
        "homeroom",
        prepend=True,
        macros=[
            *(MacroSpec(*known) for known in (SHOWN | UNSEEN | SPACES | QUANTITIES).items()),
            *(MacroSpec(name, "*{") for name in REFERENCES),
            *(MacroSpec(name, "{") for name in ("textsuperscript", "textsubscript", "ensuremath")),
        ],
        environments=[EnvironmentSpec(*known) for known in LAYOUT.items()],
    )
    return context


@cache
def text_context() -> Any:
    """What each command shows."""
    context = get_default_latex_context_db()
    context.add_context_category(
        "homeroom",
        prepend=True,
        macros=[
            *(MacroTextSpec(name, _last_argument) for name in SHOWN),
            *(MacroTextSpec(name, _heading) for name in (*HEADINGS, "frametitle")),
            *(MacroTextSpec(name, _struck) for name in STRUCK),
            *(MacroTextSpec(name, "") for name in UNSEEN),
            *(MacroTextSpec(name, SPACE) for name in SPACES),
            *(MacroTextSpec(name, _box) for name in ("parbox", "makebox")),
            *(MacroTextSpec(name, "…") for name in REFERENCES),
            *(MacroTextSpec(name, _quantity) for name in QUANTITIES),
            *(MacroTextSpec(*known) for known in (UNITS | SYMBOLS).items()),
            MacroTextSpec("ensuremath", _formula),
            MacroTextSpec("textsuperscript", _raised_or_lowered),
            MacroTextSpec("textsubscript", _raised_or_lowered),
            MacroTextSpec("footnote", _note),
            MacroTextSpec("caption", _caption),
            MacroTextSpec("item", _item),
            MacroTextSpec("\\", NEW_LINE),
        ],
        environments=[
            *(EnvironmentTextSpec(name, _items) for name in ("itemize", "enumerate", "description")),
            *(
                EnvironmentTextSpec(name + star, fmt_equation_environment)
                for name in FORMULAS
                for star in ("", "*")
            ),
            EnvironmentTextSpec("tikzpicture", _drawing),
        ],
        specials=[SpecialsTextSpec(*known) for known in LIGATURES.items()],
    )
    context.set_unknown_macro_spec(MacroTextSpec("", ""))
    return context


def _last_argument(node: Any, l2tobj: Any) -> str:
    return str(l2tobj.nodelist_to_text([node.nodeargd.argnlist[-1]])) if node.nodeargd else ""


def _box(node: Any, l2tobj: Any) -> str:
    return f"{SPACE}{_last_argument(node, l2tobj)}{SPACE}"


def _heading(node: Any, l2tobj: Any) -> str:
    return f"{HEADING_START}{_last_argument(node, l2tobj)}{HEADING_END}"


def _struck(node: Any, l2tobj: Any) -> str:
    return struck_text(_last_argument(node, l2tobj))


def _formula(node: Any) -> str:
    return formula_as_text(node.nodeargd.argnlist[0].latex_verbatim()) if node.nodeargd else ""


def _drawing(node: Any, l2tobj: Any) -> str:
    """Shows a TikZ drawing as a note and its labels, which are in braces."""
    labels = (
        l2tobj.nodelist_to_text([each]).strip() for each in node.nodelist if isinstance(each, LatexGroupNode)
    )
    return f"{NEW_LINE}{DRAWING}{NEW_LINE}{'; '.join(filter(None, labels))}{NEW_LINE}"


def _raised_or_lowered(node: Any, l2tobj: Any) -> str:
    text = _last_argument(node, l2tobj)
    before = node.parsing_state.s[max(0, node.pos - 3) : node.pos]
    if node.macroname == "textsuperscript" and is_ordinal(before, text):
        return text
    return f"{'^' if node.macroname == 'textsuperscript' else '_'}{operand(text)}"


def _quantity(node: Any, l2tobj: Any) -> str:
    number, *_, unit = (each for each in node.nodeargd.argnlist[1:] if each is not None)
    return f"{l2tobj.nodelist_to_text([number])} {l2tobj.nodelist_to_text([unit])}"


def _caption(node: Any, l2tobj: Any) -> str:
    return f"{NEW_LINE}{_last_argument(node, l2tobj)}{NEW_LINE}"


def _note(node: Any, l2tobj: Any) -> str:
    return f" ({_last_argument(node, l2tobj)})"


def _items(node: Any, l2tobj: Any) -> str:
    text = str(l2tobj.nodelist_to_text(node.nodelist)).rstrip()
    numbers = (f"{number}." for number in count(1)) if node.environmentname == "enumerate" else repeat("-")
    # Long items are paragraphs, so that a passage does not begin in the middle of one.
    is_prose = len(text) > PARAGRAPH_CHARACTERS_MIN * text.count(ITEM)
    return _AROUND_ITEM.sub(lambda _: f"{NEW_LINE * (1 + is_prose)}{next(numbers)} ", text)


def _item(node: Any, l2tobj: Any) -> str:
    return f"{ITEM}{l2tobj.nodelist_to_text(node.nodeargd.argnlist)} "
