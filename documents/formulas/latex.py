"""LaTeX formulas as one line of text, for the pages of the bot and the text that the nodes extract.

Only the commands in this module's tables, and those that stand for one sign, are converted. A formula with
any other command stays as it is written, so its meaning never changes.
"""

import re
import unicodedata
from functools import cache

from pylatexenc.latex2text import fmt_math_text_style, get_default_latex_context_db

CHARACTERS_MAX = 2_000
DEPTH_MAX = 20

_SYMBOL = re.compile(r"\\(?:begin|end)\{\w+\*?\}|\\[A-Za-z]+\*?\s*|\\.|\s+|.", re.DOTALL)
_ROW_SPACING = re.compile(r"(?<=\\\\)\[[-\d. ]++[a-z]{2}\]")
_ONE_TERM = re.compile(r"\d+(?:\.\d+)?|.[\u0300-\u036f\u20d7]?|√?\((?>(?:[^()]|\([^()]*+\))*)\)|")
_FUNCTION = re.compile(
    r"(?:arc)?(?:sin|cos|tan|cot|sec|csc)h?|log|ln|lg|exp|det|dim|ker|deg|arg|gcd|hom|min|max|sup|inf"
    r"|lim(?:sup|inf)?|Pr"
)
_OWN_NAME = re.compile("[CENQRTZ]|Var|Cov|Corr?|Prob|var|cov|tr|rank|diag|sign")
"""Authors often define these in another file."""
_INVISIBLE = re.compile(
    r"left|right|middle|[bB]igg?[lrm]?|(?:no)?limits|nonumber|notag|allowbreak|(?:display|text)style|!"
    r"|(?:begin|end)\{(?:aligned|split|gathered|(?:align|equation|gather|eqnarray|multline)\*?)\}"
)
_SIGNS = {
    **dict.fromkeys((",", ";", ":", " ", "\n", "quad", "qquad"), " "),
    **dict.fromkeys(("|", "Vert", "lVert", "rVert"), "‖"),
    **dict.fromkeys(("neg", "lnot"), "¬"),
    **dict.fromkeys(("mod", "bmod"), " mod "),
    **{sign: sign for sign in "%{}$&#_"},
    "\\": "\n",
    "ne": "≠",
    "iff": "⇔",
    "implies": "⇒",
    "impliedby": "⇐",
    "land": "∧",
    "lor": "∨",
    "bot": "⊥",
    "models": "⊨",
    "colon": ":",
}
_ACCENTS = {
    **dict.fromkeys(("bar", "overline"), "\u0305"),
    **dict.fromkeys(("hat", "widehat"), "\u0302"),
    **dict.fromkeys(("tilde", "widetilde"), "\u0303"),
    "dot": "\u0307",
    "ddot": "\u0308",
    "vec": "\u20d7",
}
_ALPHABETS = {"mathbf": "bold", "mathbb": "doublestruck", "mathcal": "script", "mathfrak": "fraktur"}
_WORDS = frozenset({"text", "textrm", "textit", "textbf", "texttt", "mbox"})
_FONTS = frozenset({"mathrm", "mathit", "mathsf"})
_FRACTIONS = frozenset({"frac", "dfrac", "tfrac", "cfrac", "nicefrac"})
_SEPARATORS = "+-−=<>≤≥≠≈±→,;:\n"


class _Inexact(Exception):
    """The formula has no exact form in one line."""


class _Fraction(str):
    """A term that needs parentheses beside a factor."""

    __slots__ = ()


def formula_as_text(source: str) -> str:
    """The formula in ordinary characters, with a line for each of its rows. If that would not be exact, the
    source in one line."""
    # In one line, equations that stand side by side would run into each other.
    if len(source) <= CHARACTERS_MAX and all(row.count("&") < 3 for row in source.split(r"\\")):
        try:
            rows = _Formula(source).terms(until="").split("\n")
            return "\n".join(filter(None, (" ".join(row.split()) for row in rows)))
        except _Inexact:
            pass
    return " ".join(source.split())


def operand(text: str) -> str:
    """Puts the text in parentheses unless it is one number or sign: 1/(2a) is not 1/2a."""
    return text if _ONE_TERM.fullmatch(text) else f"({text})"


def fraction(numerator: str, denominator: str) -> str:
    if re.fullmatch(r"[d∂]\w?/[d∂]\w", derivative := f"{numerator}/{denominator}"):
        return derivative
    is_product = re.fullmatch(r"[^\W_]+(?:\([^()]*+\))?", numerator)
    return f"{numerator if is_product else operand(numerator)}/{operand(denominator)}"


def stands_alone(before: str, after: str) -> bool:
    """Whether a fraction between these texts needs no parentheses."""
    return before[-1:] in f"{_SEPARATORS}([" and after[:1] in f"{_SEPARATORS})]."


def is_mixed_number(before: str, fraction_text: str) -> bool:
    """Whether the fraction may be added to the number before it: 2(1/2) is not two and a half."""
    return (
        before[-1:].isdigit()
        and not re.search(r"[_^]\d$", before[-2:])
        and bool(re.fullmatch(r"\d+/\d+", fraction_text))
    )


class _Formula:
    """All methods raise _Inexact."""

    def __init__(self, source: str) -> None:
        self._symbols = _SYMBOL.findall(_ROW_SPACING.sub("", source))[::-1]
        self._depth = 0
        self._is_in_words = False

    def terms(self, until: str) -> str:
        """Reads up to this symbol; to the end if it is empty."""
        terms = []
        while (symbol := self._next()) != until:
            terms.append(self._term(symbol))
        text = ""
        for place, term in enumerate(terms):
            if isinstance(term, _Fraction):
                before, after = text.rstrip(" "), "".join(terms[place + 1 :]).lstrip(" ")
                if is_mixed_number(before, term):
                    raise _Inexact
                if not stands_alone(before, after):
                    term = f"({term})"  # noqa: PLW2901
            text += term
        return text

    def _next(self) -> str:
        return self._symbols.pop() if self._symbols else ""

    def _follows(self, pattern: str) -> bool:
        return bool(self._symbols and re.fullmatch(pattern, self._symbols[-1]))

    def _argument(self) -> str:
        while self._follows(r"\s+"):
            self._next()
        return self._term(self._next()).strip()

    def _term(self, symbol: str) -> str:
        if symbol == "$" and self._is_in_words:
            self._is_in_words = False
            text = self.terms(until="$")
            self._is_in_words = True
            return _Fraction(text) if "/" in text else text
        self._depth += 1
        if symbol in {"", "}", "%", "#", "$"} or self._depth > DEPTH_MAX:
            raise _Inexact
        if symbol == "{":
            text = self.terms(until="}")
            # A group is invisible, so its fraction or power must stay apart from its neighbours.
            if "^" in text and self._follows(r"\^"):
                text = operand(text)
            elif "/" in text:
                text = _Fraction(text)
        elif symbol in {"^", "_"}:
            is_group = self._follows(r"\{|\\.+")
            index = self._argument()
            # The derivative f^{(n)} is not the power f^(n).
            index = f"({index})" if index.startswith("(") else operand(index)
            text = symbol + index + " " * (is_group and index[-1:] != ")" and self._follows(r"\w"))
        elif symbol.startswith("\\"):
            name = symbol[1:].strip() or " "
            sign = _SIGNS.get(name) or _library_signs().get(name)
            if not sign and _OWN_NAME.fullmatch(name) and not self._follows(r"\{"):
                sign = name
            text = sign + " " * symbol[-1].isspace() if sign else self._command(name)
        else:
            text = " " if symbol.isspace() or symbol in "&~" else symbol
        self._depth -= 1
        return text

    def _command(self, name: str) -> str:
        if _INVISIBLE.fullmatch(name):
            if name in {"left", "right"} and self._follows(r"\."):
                self._next()
            return ""
        if _FUNCTION.fullmatch(name) or name in {"operatorname", "operatorname*"}:
            word = self._argument() if name.startswith("operatorname") else name
            return f" {word}" + " " * (not self._follows(r"[(_^]"))
        if name == "ensuremath":
            return self._term(self._next())
        if name in _FRACTIONS:
            return _Fraction(fraction(self._argument(), self._argument()))
        if name == "sqrt":
            return self._root()
        return self._with_arguments(name)

    def _root(self) -> str:
        if self._follows(r"\["):
            self._next()
            degree = self.terms(until="]").strip()
            root = f" {operand(self._argument())}^(1/{operand(degree)})"
        else:
            root = f"√({self._argument()})"
        return f"({root.strip()})" if self._follows(r"[\^_]") else root

    def _with_arguments(self, name: str) -> str:
        text = self._words() if name in _WORDS else self._argument()
        if name in _WORDS | _FONTS:
            return text
        if name in _ACCENTS and len(text) == 1:
            return text + _ACCENTS[name]
        if name in _ALPHABETS and re.fullmatch("[A-Za-z]+", text):
            return str(fmt_math_text_style(text, _ALPHABETS[name]))
        if name == "not" and len(negated := unicodedata.normalize("NFC", f"{text}\u0338")) == 1:
            return negated
        if name == "binom":
            return f"({operand(text)} choose {operand(self._argument())})"
        if name not in {"label", "pmod"}:
            raise _Inexact
        return f" (mod {text})" if name == "pmod" else ""

    def _words(self) -> str:
        """The argument of a command for text, whose blanks count. It may have formulas of its own."""
        if self._next() != "{":
            raise _Inexact
        outside, self._is_in_words = self._is_in_words, True
        text = self.terms(until="}")
        self._is_in_words = outside
        return text


@cache
def _library_signs() -> dict[str, str]:
    """The commands that stand for one character. In the library's list, the first of a name counts."""
    macros = list(get_default_latex_context_db().iter_macro_specs())
    replacements = {spec.macroname: spec.simplify_repl for spec in reversed(macros)}
    return {
        name: sign
        for name, sign in replacements.items()
        if isinstance(sign, str) and len(sign) == 1 and unicodedata.category(sign)[0] in "LSP"
    }
