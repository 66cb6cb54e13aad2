"""Says in a beginner's words what Python's messages mean."""

import keyword
import re

from bot.core.i18n import N_, AnyText, _
from bot.replies.python_check.faults import NAME_ERROR, Fault
from bot.replies.python_check.pasted import bare_code, prints_unquoted_text

_COLON = N_("Python expects a colon (:) in this line, before the block begins.")
_COMPARE = N_("A single = stores a value. To compare two values, write ==.")
_DEFINITION = N_("A function begins like this: def my_name(first, second): with only names in the brackets.")
_CAUSES = {
    "^expected ':'": _COLON,
    "expected an indented block": N_(
        "After a line that ends with a colon, the next line must be indented further."
    ),
    "unexpected indent": N_("This line is indented too far. Indent further only after a line with a colon."),
    "unindent does not match": N_(
        "This line does not line up with any block above it. Count the spaces before it."
    ),
    "inconsistent use of tabs": N_("The indentation mixes tabs and spaces. Use only spaces."),
    "was never closed": N_("A bracket is opened here and never closed."),
    "^unmatched": N_("A bracket is closed here that was never opened."),
    "does not match opening": N_(
        "A bracket is closed with one of another kind. Check that each has its partner."
    ),
    "^unterminated": N_("A quotation mark has no partner. A text begins and ends with the same one."),
    "Missing parentheses in call to 'print'": N_("In Python 3, print needs brackets: print(…)."),
    "Maybe you meant '==' or ':='|cannot contain assignment": _COMPARE,
    "^cannot assign to|illegal expression for augmented": N_(
        "Python cannot store a value there: it needs a variable. To compare two values, write ==."
    ),
    "forgot a comma": N_(
        "Something is missing between two values: perhaps a comma, an operator or a bracket."
    ),
    "^invalid (non-printable )?character": N_(
        "This line has a character that Python does not know, such as a curly quotation mark. Type it again."
    ),
    "invalid decimal literal": N_(
        "A letter follows a digit. A name cannot begin with a digit, and multiplying needs *."
    ),
    "'return' outside": N_("return works only inside a function. Check the indentation."),
    "'break' outside|'continue' not properly": N_(
        "break and continue work only inside a loop. Check the indentation."
    ),
    r"^expected '\('": _DEFINITION,
    "^expected 'except'": N_("The block of a try must be followed by an except that lines up with the try."),
    "^leading zeros": N_("A whole number cannot begin with 0. Write 7 instead of 07."),
    "unicodeescape": N_("In a text, a backslash has a special meaning. In a path, write / instead."),
    "after line continuation": N_("This backslash is outside quotation marks. To divide, write /."),
    "^f-string": N_("In an f-string, curly brackets come in pairs, with one value between them."),
}
"""The causes, by a pattern for Python's message."""
_CAUSES_BY_LINE = {
    r"^(else ?if|elsif)\b": N_("Python writes elif instead of else if."),
    r"^else [^:]+:$": N_("else takes no condition. For another condition, write elif."),
    r"^(else ?|elif [\w.]+ ?([<>]|[<>=!]=) ?[\w.\"]+):$": N_(
        "This line must follow the block of an if, and line up with that if."
    ),
    r"&&|\|\|": N_("Python writes “and” instead of &&, and “or” instead of ||."),
    r" (AND|OR|NOT) ": N_("Python writes “and”, “or” and “not” in lower case."),
    r"^\w+(\+\+|--);?$": N_("Python has no ++ or --. Write += 1 or -= 1."),
    r"^(If|Elif|Else|For|While|Def|Class|Try|Except|Return|Import)\b(?! ?=)": N_(
        "Python writes words such as if, for and def in lower case."
    ),
    r"=[<>!]|<>|===|[<>=!] =": N_("Python compares with ==, !=, <= and >=, written exactly like this."),
    r"^(if|elif|while) [^(]*[^<>=!:(]=[^=].*:$": _COMPARE,
    r"\b(and|or) ([<>]|[=!]=)": N_("Each comparison needs both of its sides, as in: x > 1 and x < 5."),
    r"^(if|elif|while) ?:": N_("A condition is missing before the colon. Only else needs none."),
    r"^for\b(?!.*\bin\b)|^for \w+ in range \w": N_("A for loop begins like this: for i in range(10):"),
    r"^def \w+\([\"\d]": _DEFINITION,
    rf"^({'|'.join(keyword.kwlist)}) ?=": N_("Python reserves this word. Give your variable another name."),
    rf"^(?!({'|'.join(keyword.kwlist)}) )\w+( \w+)+ ?=[^=]": N_(
        "The name of a variable is one word, such as my_name, with nothing before it."
    ),
    r"^(?!def |from ).*[\w\")\]] ?[-+*/%=<>]+ ?($|[):])": N_(
        "A value is missing after an operator such as + or =."
    ),
    r"^print ?\(.*\):$": N_("Remove the colon at the end. Only a line that begins a block has one."),
    r"^(if|elif|while|for)\b[^:]+ (print|return)\b[^:]*$": _COLON,
}
"""The causes, by a pattern for the line without its strings, where Python's message says little."""


def cause_of(fault: Fault) -> AnyText:
    if fault.error == NAME_ERROR:
        return _undefined(fault)
    if fault.message.startswith("invalid syntax") and prints_unquoted_text(fault.source):
        return _("A text needs quotation marks around it. Between two variables, write a comma.")
    if fault.message in {"invalid syntax", "expected ':'"}:
        for pattern, cause in _CAUSES_BY_LINE.items():
            if re.search(pattern, bare_code(fault.source).strip()):
                return cause
    for pattern, cause in _CAUSES.items():
        if re.search(pattern, fault.message):
            return cause
    return _("Python cannot read this line: “{error}”. Check it and the line before.", error=fault.message)


def _undefined(fault: Fault) -> str:
    if fault.similar:
        return _(
            "“{name}” is not defined here. Did you mean “{similar}”?",
            name=fault.message,
            similar=fault.similar,
        )
    return _(
        "“{name}” is not defined here. Give it a value or import it first. A text needs quotation marks.",
        name=fault.message,
    )


def search_words(fault: Fault) -> str:
    """What the tutor looks for: the error without its details."""
    if fault.error == NAME_ERROR:
        return "NameError: name is not defined"
    return f"{fault.error}: {re.split(r'[.(] | on line| [(]', fault.message)[0]}"
