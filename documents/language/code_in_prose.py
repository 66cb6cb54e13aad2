"""Reads a sentence that has code in it, or is about the student's own code.

The bot and the tutor share this, so that the bot asks for the code whenever the tutor cannot search for it.
"""

import re
from dataclasses import dataclass

REPORT_WORDS_MAX = 20
"""A message with more words besides its code describes the problem itself."""

_BRACKETS = r"\((?:[^()]|\([^()]{0,80}\)){0,80}\)?"
_VALUE = rf"""(?:[\w.]{{1,40}}(?:{_BRACKETS}|\[[^\]]{{0,40}}\])?|\[[^\]]{{0,80}}\]|["'][^"']{{0,80}}["'])"""
_CONSTRUCT = re.compile(
    r"\b(print\w{0,2}|len|int|float|str|scanf|sorted|(?:input|range|open|list|type)(?!\(s\)))\("
    r"|\w\.([a-z_]\w+)\(|\b([a-z_]\w+)\(\)|\b(def) \w+\(|\w ?([-+*/]=) ?\w"
    r"|\b(if|while) [\w.\[\]]{1,40}(?: ?[-+*/%] ?\w+)? ?(?:[<>]=?|[=!]?=) ?\S{1,40}:"
    r"|\b(for) \w in (?:[^\s:]{1,40}:|(?=range\())"
)
"""Not every call counts: "log(n)", "Fe(III)" and "exam(final)" are prose."""
_STATEMENT = re.compile(
    r"""\b([a-z_]\w{0,40}) ?= ?(?:\1 ?[-+*/]|[\["'])|\b[a-z_]{2,40}\[[^\]\s]{1,20}\]|\w ?== ?[\w"']"""
    r"""|\bprint ["']|\w\+\+[;)]|\b[a-z]{2,20}_[a-z]\w{1,20}\("""
)
"""Code without a construct that has a name. "F = m * a" and "R + W > N" are formulas."""
_PROGRAM = re.compile(
    r"\b(?:for \w+(?:, ?\w+)? in \S|(?:if|while) [^\s<>=!]{1,40}(?: [-+*/%] \w+)? ?(?:[<>]|[=!]?=)|def \w+\("
    r"""|\w+ ?= ?(?:input\(|int\(|[\["']))[^\n]{0,80}?[ :;](?:(?:print|input|\w+\.\w+)\(|\w+ ?\+= ?\w)"""
    r"|\bdef \w+\([^()\n]{0,80}\):? return\b"
)
"""Several statements that have lost their line breaks."""
_CODE = re.compile(
    rf"`[^`]{{1,200}}`|\bfor \w+ in {_VALUE}|\bprint {_VALUE}|\b{_VALUE}(?: ?[-+*/%<>=!]{{1,2}} ?{_VALUE})+"
    rf"|\b(?=[\w.]{{1,40}}[(\[]){_VALUE}"
)
_OWN_CODE = re.compile(
    r"(?<!if )(?<!wenn )\b(?:my|mein\w{0,2}) (?:(?:python|java|c)[ -])?"
    r"(?:codes?|programm?|s[ck]ript|if[ -](?:statement|else|abfrage)"
    r"|(?:\w+[ -]){0,2}?(?:loops?|schleife|fun[ck]tion))\b",
    re.IGNORECASE,
)
_THIS_CODE = re.compile(r"(?<!if )\b(?:this|dieser) code\b", re.IGNORECASE)
_ASSIGNMENT = re.compile(r"\w ?= ?\w")
_RAISES = re.compile(r"\b(?:give|throw|get)s? (?:me )?an? (?:syntax )?error(?! of)", re.IGNORECASE)
"""With these words, an assignment is no formula."""
_FAILURE = re.compile(
    r"\b(?:fail\w*|crash\w*|errors?|wrong|broken?|bug\w*|debug|fix|fehler\w*|falsch|kaputt|stürzt"
    r"|(?:not|\w{2,5}n['’]?t)(?= (?:\w+ ){0,2}(?:work|run|compil))"
    r"|nicht(?! \w)|nicht (?:mehr|richtig|und|warum))\b",
    re.IGNORECASE,
)
_SYMPTOM = re.compile(
    r"\b(?:never|forever|stuck|hangs|out of (?:range|bounds)|nothing"
    r"|(?:not|(?:does|wo|is)n['’]?t) (?:stop|end|print|return)\w*)\b",
    re.IGNORECASE,
)
_NAMED_ERROR = re.compile(r"\w(?:Error|Exception)\b")
_ASKS_MEANING = re.compile(r"\b(?:what does|how does|explain|was (?:macht|bedeutet))\b", re.IGNORECASE)
_WORD = re.compile(r"[^\W\d_]{2,}")
_EMPTY_WORDS = frozenset(
    _WORD.findall(
        """
        again all always am an and answer any anymore anyone are as at but can cant code come compile
        compiling correctly could def did do does doing dont expected find for from get gets getting give
        gives giving got has have hello help here hey hi how idea ideas idk if im in is it its just keep
        keeps know line me message my no of on output please pls properly python result return returns right
        run running says shows so some someone something still thanks that the there theres this throw
        throwing throws to try type understand use value values weird what whats when where while why with
        work working works write you
        ab aber bei bekomme bitte das der die dieser ein eine einen einfach es funktioniert geht gibt hallo
        hat hilfe ich immer ist klappt kommt läuft mehr mein mir mit richtig stimmt und warum was weiß wieso
        wirft wo
        """
    )
)
"""These say nothing about the cause of a failure."""


@dataclass(frozen=True, slots=True)
class CodeInProse:
    constructs: frozenset[str]
    prose: str
    """The sentence without its code."""
    is_own: bool
    """Otherwise it only says "this code", which may be that of the materials."""
    needs_program: bool
    """It reports a failure whose cause only the whole program or its error message would show."""
    is_searchable: bool
    """It says more than that the code fails."""


def read_code_in_prose(text: str) -> CodeInProse | None:
    """Returns None for a text of several lines, and for one that neither has code nor reports its failure."""
    if "\n" in text.strip():
        return None
    names, is_program = constructs(text), _PROGRAM.search(text) is not None
    is_assignment = _ASSIGNMENT.search(text) and _RAISES.search(text)
    has_code = bool(names or is_program or is_assignment or _STATEMENT.search(text))
    is_own = has_code or _OWN_CODE.search(text) is not None
    if not (is_own or _THIS_CODE.search(text)):
        return None
    prose = " ".join(_CODE.sub(" ", text).split())
    rest, failures = _FAILURE.subn(" ", _OWN_CODE.sub(" ", prose))
    words = _WORD.findall(re.sub("['’]", "", rest.lower()))
    is_unreadable = is_program and bool(failures or not _ASKS_MEANING.search(prose))
    is_report = bool(failures or _SYMPTOM.search(prose)) and len(words) <= REPORT_WORDS_MAX
    needs_program = (is_unreadable or is_report) and not _NAMED_ERROR.search(text)
    is_empty = needs_program and (is_unreadable or _EMPTY_WORDS.issuperset(words))
    if not (has_code or needs_program):
        return None
    return CodeInProse(names, prose, is_own, needs_program, is_searchable=not is_empty)


def constructs(text: str) -> frozenset[str]:
    """Returns the functions, keywords and operators of the code in the text, without its variables."""
    return frozenset("".join(found) for found in _CONSTRUCT.findall(text))
