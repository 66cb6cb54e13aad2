"""Finds a key that a reader has taken for a part of a question. The questions of all formats pass here."""

import re
from dataclasses import replace

from bot.client import QuizQuestion
from bot.content.quiz_formats.accounting import Imported
from bot.content.quiz_formats.key_forms import has_key, is_bare_key, labelled_values, names_in
from bot.core import phrases
from bot.core.i18n import _
from documents import fences

_EMPHASIS = re.compile(r"\*+|(?<!_)__?(?!_)|</?(?:b|i|u|em|strong|p|details|summary)>")
_RIGHT = r"(?:correct|right|richtige?|korrekte?)"
_ANSWER = (
    rf"(?:(?:the|die) )?(?:{_RIGHT} (?:option|choice)s?"
    rf"|(?:(?:{_RIGHT}|model|sample|expected|final|suggested|bonne) )?"
    r"(?:answer\skey|answers?|ans\.?|solutions?|antwort(?:en)?|(?:muster)?lösung(?:en)?|réponse|respuesta"
    r"|resposta|risposta|antwoord|ответ|答案)(?: correc?t[ae])?)"
    r"(?:\(s\))?"
)
_LETTERS = (
    r"(?:option |choice )?[(\[]?[a-h](?:(?:, ?| and | und | & )[a-h])*"
    r"(?:[.)\],:!](?!\w)|$| [-–—(]| because)"
)
_LABELLED = re.compile(
    rf"(?:.*\? )?\W{{0,9}}+(?:{_ANSWER}|explanation|rationale|erklärung) ?[:：]"
    r"(?!.*(?:___|\?|\.\.\.$|…$)) ?\S",
    re.IGNORECASE,
)
"""A label with any value, except a gap to fill or a question."""
_WITH_LETTER = re.compile(
    rf"(?:^\W*+|[.?!] | [(\[])(?:{_ANSWER}(?: \d+)?|correct|richtig|key)"
    rf"(?: (?:is|are|ist|sind):?| ?[:：=>→–—-]++) ?{_LETTERS}"
    rf"|\b(?-i:ANSWER(?:: ?[A-H]\b| [A-H]$))|[(\[]{_ANSWER}: ?[^\W_][^\s()]*[)\]]$"
    r"|^(?-i:Answer|ANSWER) ?= ?\w",
    re.IGNORECASE,
)
_SENTENCE = re.compile(
    rf"\b(?:(?-i:[A-H])\)? (?:is|are|ist|sind) (?:the |die )?{_RIGHT}"
    r"(?: answer| antwort)?(?:[.,;:!]|$| because)"
    rf"|{_ANSWER} (?:is|ist) {_LETTERS})",
    re.IGNORECASE,
)
_SUPPOSES = re.compile(r"\?|\b(?:if|suppose|assume|whether|why|that|wenn|falls|angenommen)\b", re.IGNORECASE)
_MARKED_CHOICE = re.compile(
    r"\S ?(?:(?:[(\[]|<-+ ?|← ?)(?:correct(?: answer)?|right answer|answer|richtig)[!)\]]*"
    r"| [-–—] (?:correct|richtig)|[✓✔✅]\ufe0f?)$|^[✓✔✅].*\w",
    re.IGNORECASE,
)
_SAYS_RIGHT = re.compile(
    r"\S ?[(\[](?:right|(?:\w+ )?(?:[ck]orr?e[ckt]t?|ri[cgk]h?tig|juist|poprawn|správn|правильн|верн[оы]"
    r"|doğru|正[确確解]|정답)\w{0,2}(?: \w+)?|bonne réponse)!?[)\]]\.?$",
    re.IGNORECASE,
)
"""A remark such as "(correcta)". It counts only if exactly the right choices have it."""
_BEFORE_VALUE = re.compile(
    rf"\W*+(?:{_ANSWER}|correct|richtig|sol)\b(?: ist?\b)?[ .:=>→–—-]++(?P<value>.+)", re.IGNORECASE
)
_POINTER = re.compile(r"(?:\b(?:void|char|int|long|float|double|FILE|SELECT|import)|[\]).\\/]) ?\*+$")
"""A star that belongs to code."""
_IN_CODE = re.compile(r"^`?(?i:answer): ?[A-H]`?$", re.MULTILINE)


def looks_like_key(line: str) -> bool:
    line = _plain(line)
    is_statement = _SENTENCE.search(line) and not _SUPPOSES.search(line)
    return bool(_LABELLED.match(line) or _WITH_LETTER.search(line) or is_statement)


def is_explained_by_key(read: Imported, explanation: str) -> bool:
    names = names_in(read)
    return any(looks_like_key(line) or has_key(line, names) for line in _lines_with_values(explanation))


def without_stray_key(read: Imported, previous: Imported | None) -> Imported:
    """Leaves out the whole question, because the key may differ from the one that was read. It can also
    begin with the key of the `previous` question."""
    if read.question is None or read.is_as_meant:
        return read
    if not read.question.choices and re.search(r"\n\s*~[^~]", without_code(read.question.text)):
        why = _(
            "Its lines with ~ look like choices of GIFT. Put braces around the choices, or ` around code."
        )
        return replace(read, question=None, why_not=why)
    names, names_above = names_in(read), names_in(previous) if previous else set()
    key = _stray_key(read.question) or _key_by_form(read.question, names, names_above)
    if not key:
        return read
    why = _(
        "Students would see “{line}”, which looks like an answer. Remove it, or reword it if it belongs to "
        "the question.",
        line=phrases.shorten(key.strip()),
    )
    return replace(read, question=None, why_not=why)


def _stray_key(question: QuizQuestion) -> str:
    text, answers = _lines(question.text), [_lines(each) for each in (*question.choices, *question.items)]
    below = [line for lines in answers for line in lines[1:]]
    keys = [line for line in (*text, *below) if looks_like_key(line) or _names_right_choice(line, question)]
    # An instructor's copy of a form has the right boxes ticked.
    keys += [line for lines in (text, *answers) for line in lines if re.search("[☒☑]", line)]
    # "A is correct" is an ordinary choice, and a label that all choices have gives nothing away.
    for finds in (_LABELLED.match, _WITH_LETTER.search, _MARKED_CHOICE.search):
        marked = [lines[0] for lines in answers if finds(lines[0])]
        keys += marked if len(marked) < len(answers) else []
    starred = {at: each for at, each in enumerate(question.choices) if re.fullmatch(r"[^*]{3,}\*+", each)}
    if starred.keys() == set(question.right):
        keys += [each for each in starred.values() if not _POINTER.search(each)]
    remarked = {at: each for at, each in enumerate(question.choices) if _SAYS_RIGHT.search(_plain(each))}
    if remarked.keys() == set(question.right):
        # Beside "(left)" or "(obtuse)", "(right)" is no verdict.
        has_others = re.search(r"(?i)\b(?:left|up|down|acute|obtuse|straight)\)", " ".join(question.choices))
        keys += [each for each in remarked.values() if not (has_others and each.lower().endswith("(right)"))]
    return next(iter(keys or _IN_CODE.findall(question.text)), "")


def _key_by_form(question: QuizQuestion, names: set[str], names_above: set[str]) -> str:
    """Finds a key whose label is in none of the lists above."""
    text = _lines_with_values(question.text)
    keys = [line for line in text[:1] if has_key(line, names | names_above, is_first=True)]
    keys += [line for line in text[1:] if has_key(line, names)]
    choices = [_lines_with_values(each) for each in (*question.choices, *question.items)]
    # Alone, a line such as "Vitamin C" is the question or the choice.
    beside = [*(text if len(text) > 1 else ()), *(line for lines in choices for line in lines[1:])]
    keys += [line for line in beside if is_bare_key(line, names)]
    labelled = [lines for lines in choices if any(labelled_values(each, is_choice=True) for each in lines)]
    # Labels in several choices, as in "Output: 2", are what the question is about.
    if len(labelled) == 1:
        keys += [line for line in labelled[0] if has_key(line, names, is_choice=True)]
    below = [found for lines in labelled if (found := [each for each in lines[1:] if has_key(each, names)])]
    return next(iter(keys + below[0] if len(below) == 1 else keys), "")


def without_code(text: str, replacement: str = "`…`") -> str:
    return re.sub(r"`[^`\n]+`", replacement, _without_blocks(text))


def _without_blocks(text: str) -> str:
    blocks = fences.closed(fences.typed_blocks(text, (fences.BACKTICKS, fences.TILDES)))
    return fences.replaced(text, blocks, lambda _block: "`…`")


def _lines_with_values(text: str) -> list[str]:
    """The lines without blocks of code. One that ends with a colon is joined with the line below it."""
    lines = "\n".join(filter(None, map(_plain, _without_blocks(text).splitlines())))
    return re.sub(r"(?<=[:：])\n", " ", lines).splitlines()


def _names_right_choice(line: str, question: QuizQuestion) -> bool:
    """Whether a label is followed only by the letter or the text of a right choice, whatever is between."""
    found = _BEFORE_VALUE.match(line)
    if found is None or line in question.choices:
        return False
    return any(
        found["value"].lower().strip("().") in {chr(ord("a") + place), _plain(choice).lower().strip("().")}
        for place, choice in enumerate(question.choices)
        if place in question.right
    )


def _lines(text: str) -> list[str]:
    """The lines without their code. A label is joined with the line below it."""
    lines = list(filter(None, map(_plain, without_code(text).splitlines()))) or [""]
    return [
        f"{line.rstrip(':')}: {below}" if below and re.fullmatch(rf"(?i)\W*+{_ANSWER}:?", line) else line
        for line, below in zip(lines, [*lines[1:], ""], strict=True)
    ]


def _plain(line: str) -> str:
    return " ".join(_EMPHASIS.sub("", line).split())
