"""Hidden parts of LaTeX: comments, branches that are switched off, and solutions that are not printed."""

import re
from collections import ChainMap
from collections.abc import MutableMapping
from dataclasses import dataclass

from documents.hidden.code import (
    REGION_START,
    chunk_defaults,
    cut_region,
    filter_code,
    hidden_cell,
    options_of,
)
from documents.hidden.conditions import (
    is_for_staff,
    is_sensitive,
    mentions_secrets,
    part_named,
    value_for_students,
)
from documents.hidden.findings import Findings, RemovedPart
from documents.hidden.markers import marker_in_latex
from documents.hidden.scanner import Scanner

CHOICES_DEEP_MAX = 8
DEFINITIONS_DEEP_MAX = 3
OPEN_CONDITIONS_MAX = 200
EXAMPLE_DISTANCE_MAX = 200
"""A solution that starts so few characters after an example belongs to it."""

_LITERAL = (
    r"\\begin\{(?P<listing>(?:[vV]erbatim|lstlisting|minted|alltt)\*?)\}(?s:.*?)(?:\\end\{(?P=listing)\}|\Z)"
    r"|(?m:^)<<(?P<chunk>.*)>>=(?P<code>(?s:.*?))(?:\n@|\Z)"  # R code in Sweave
    r"|\\(?:url|href|path|lstinline|mintinline\{\w+\})\{[^{}\n]*\}"
    r"|\\(?:verb\*?|lstinline)(?P<border>[^\w\s{\[]).{0,500}?(?P=border)|\\[^A-Za-z]"
)
_COMMENT = re.compile(rf"{_LITERAL}|{REGION_START}|(?P<comment>%.*(?:\n[ \t]*%(?!.*BEGIN ).*)*)", re.M)
_COMMAND = re.compile(rf"{_LITERAL}|\\(?P<command>[A-Za-z@]+)")
_NAME = re.compile(r"\*?\s*+(?:\{\s*\\?([\w@*-]+)\s*\}|\\([A-Za-z@]+))")
_GROUP_START = re.compile(r"[\s%]*+(?:<[^<>\n]*>|\[[^\[\]]*\]\s*+|#\d)*\{")
_OPTIONAL = re.compile(r" ?\[(?>\{[^{}]*+\}|[^\[\]{]++|\{|\[[^\[\]]*+\]){1,200}\]")
_PARAMETERS = re.compile(r"\s*+(?:\[(\d)\]|(?:#(\d))+\{)")
_ALIAS = re.compile(r"\s*+\\([A-Za-z@]++)[\s=]*+\\([A-Za-z@]+)")
_BRACES = r"\\.|(?P<open>\{)|(?P<close>\})"
_WITHOUT_FI = (
    r"f|thenelse|toggle|bool(?:expr)?|(?:un|cs)?def|defempty|str\w+|blank|num\w+"
    r"|continuation|incomplete|lastpage"  # of the class exam
)
_CONDITION = rf"if(?!(?:{_WITHOUT_FI})(?![A-Za-z]))[A-Za-z@]*"
_BRANCHES = (
    rf"\\(?:\\|newif\s*\\\w+|(?:(?P<open>{_CONDITION})|(?P<close>fi)|(?P<otherwise>else))(?![A-Za-z]))"
)
_SWITCH_TEST = re.compile(r"\s*\{\s*(?:(?:\\(?:not|NOT)\s*)?\\boolean\s*\{(\w+)\}|(\w+))\s*\}")
_COMPARISON = re.compile(r"\s*+\\(\w+)\s*=\s*(\d+)|\s*+\{\\equal\{\\(\w+)\}\{(\w+)\}\}")
_CHARACTERS = re.compile(r"\s*(\w)(?:(\w)|(?=[^\\#]))")
_NUMBERS = re.compile(r"\s*(\{)?(-?\d{1,9})\s*([<=>])\s*(-?\d{1,9})(?(1)\}|(?!\d))")
_BEFORE_COMMAND = re.compile(r"\s*\d\\")
_UNDEFINED = re.compile(r"\s*+\\([A-Za-z@]++)\s*+\\@?undefined\b")
_OPERANDS = re.compile(r"(?:[\s\d=<>]{0,20}+\\[A-Za-z@]++(?:\{\w++\})?){1,2}|\s*+\w++\\endcsname")
_COMPARING = frozenset({"", "x", "num", "dim", "odd", "case", "csname"})
"""After these names of conditions come the commands that they test."""
_ARGUMENT_START = re.compile(r"[\s%]*+\{")
_TEST_ARGUMENT = re.compile(r"\s*+\{(?:[^{}]|\{(?:[^{}]|\{[^{}]{0,80}+\}){0,80}\}){0,200}\}")
_BLANK_ARGUMENT = re.compile(r"\{(?:[\d.]*+ ?(?:cm|mm|in|pt|em|ex|\\\w++)?|\s*+)\}")
_NO_SOLUTION = re.compile("(?i)(?:instructors?|teachers?|box|emphasis)$")
r"""\instructor{…} is a name in a heading, and \answerbox{…} a size."""
_TRUTH = {"1": True, "true": True, "yes": True, "0": False, "false": False, "no": False}
_WITH_ANSWERS = re.compile(r"\s*\[[^\[\]]*\b(?:answers|solutions?)\s*[,\]]")
_MAY_HIDE = re.compile(r"\\(?:if|comment|setbox|[hv]?phantom)|lrbox")
_SOLUTION_ENVIRONMENT = re.compile(
    r"solutionor(?:box|lines|dottedlines|grid)"  # of the class exam
    r"|(?!no|your|student|resol|dissol)[a-z]+sol(?:n|ution)?s?\*?"  # joined words, such as hwsol
)
_EXAMPLE = re.compile("(?i)e(?:x[ae]|[sj]e|kse)mp(?:le|[il]o|el)|voorbeeld|beispiel|przyklad|пример")
_FOR_TEACHERS = re.compile("(?i)(?:ta|tutor|mentor|teaching|prof|grading|guide|rubric)(?:note|tip|only)?s?")
"""Environments that a style file may hide."""
_DEFINE_COMMAND = frozenset({"newcommand", "renewcommand", "providecommand", "def", "gdef"})
_DEFINE_ENVIRONMENT = frozenset({"newenvironment", "renewenvironment", "NewEnviron", "RenewEnviron"})
_DECLARATIONS = {
    **dict.fromkeys(("excludecomment", "excludeversion", "Newassociation"), False),
    **dict.fromkeys(("includecomment", "includeversion", "newtheorem"), True),
}
"""Whether the environment that each command names is printed."""
_SETTERS = re.compile(r"(?:toggle|bool)(?:true|false)|(?:set|new)(?:toggle|bool|boolean)|newif")


def filter_latex(text: str, findings: Findings) -> str:
    shown = _Document(_without_comments(text, findings), findings).filtered()
    findings.add_marker(marker_in_latex(shown))
    return shown


def _without_comments(text: str, findings: Findings) -> str:
    scanner = Scanner(text, findings)
    defaults: dict[str, str] = {}
    for token in scanner.tokens(_COMMENT):
        if code := token["code"]:
            if part := hidden_cell(code, defaults | options_of(code, token["chunk"])):
                scanner.cut(*token.span(), part)
            else:
                scanner.cut(*token.span("code"), None, filter_code(code, findings))
            defaults |= chunk_defaults(code)
        elif token["region"]:
            cut_region(scanner, token, "")
        elif token["comment"] and token[0].strip("% \t\n"):
            # After text, the sign also removes the line break.
            follows_text = scanner.indentation(token.start()) is None
            scanner.cut(*token.span(), RemovedPart.COMMENT, "%" if follows_text else "")
    return scanner.result()


@dataclass(slots=True)
class _Definition:
    """A command that the file defines."""

    body: str
    arguments: int
    has_optional: bool
    dropped: list[int] | None = None
    """The numbers of the arguments that it does not print. None until it is used."""


class _Document(Scanner):
    """Follows the file's own switches and definitions. What is named like a solution and defined elsewhere
    is hidden."""

    def __init__(self, text: str, findings: Findings, depth: int = 0) -> None:
        if depth > CHOICES_DEEP_MAX:
            raise ValueError("conditions are nested too deeply")
        super().__init__(text, findings)
        self._depth = depth
        self._switches: MutableMapping[str, bool | None] = {"true": True, "false": False}
        self._values: dict[str, str] = {}
        self._environments = {"comment": False, "Filesave": False}
        """Whether each environment is printed. `_commands` says the same of the arguments of commands."""
        self._commands = {"note": "{beamer}" not in text, "Writetofile": False}
        self._definitions: dict[str, _Definition] = {}
        self._conditions: list[bool | RemovedPart | None] = []
        """The values of the open conditions; None if unknown, and UNCLEAR if no branch is shown."""
        self._example_until = -1
        self._in_exercise_list = False
        self._last_fi = max((each.start() for each in re.finditer(r"\\fi(?![A-Za-z])", text)), default=-1)

    def filtered(self) -> str:
        for token in self.tokens(_COMMAND):
            if name := token["command"]:
                self._command(name, token.start())
        return self.result()

    def _command(self, name: str, start: int) -> None:
        if name == "begin":
            self._begin(self._name(), start)
        elif name == "end":
            self._end(self._name())
        elif name in _DEFINE_COMMAND or name in _DEFINE_ENVIRONMENT:
            self._define(name)
        elif name in _DECLARATIONS:
            self._declare(self._environments, self._name(), printed=_DECLARATIONS[name])
        elif name == "let":
            self._alias()
        elif name in {"iftoggle", "ifbool", "ifthenelse", "nottoggle", "notbool"}:
            self._choice(start, is_negated=name.startswith("not"))
        elif self._is_unclear_choice(name):
            self._cut_arguments(start)
        elif name in {"else", "fi"} or self._is_condition(name):
            self._branch(name, is_negated=self.text.endswith(r"\unless", 0, start))
        elif name in {"CorrectChoice", "correctchoice", "fillin", "answerline"}:
            self._exam_answer(name, start)
        elif not self._set_switch(name):
            self._other_command(name, start)

    def _is_unclear_choice(self, name: str) -> bool:
        r"""Whether a command such as \ifdef{\solutions} chooses between its further arguments."""
        is_choice = re.fullmatch(rf"if(?:{_WITHOUT_FI})|ifdef\w+|ifcs(?!name)\w+|@if\w+|If[A-Z]\w+", name)
        test = is_choice and name != "iff" and _TEST_ARGUMENT.match(self.text, self.position)
        if not test or name.endswith("FileExists"):
            return False
        other = re.search("(?i)str(?!empty)|eq|comp", name) and _TEST_ARGUMENT.match(self.text, test.end())
        return is_sensitive(test[0]) or bool(other and is_sensitive(other[0]))

    def _cut_arguments(self, start: int) -> None:
        while self.read(_ARGUMENT_START):
            self.position = self.closing(_BRACES)[1]
        self.cut(start, self.position, RemovedPart.UNCLEAR)

    def _is_condition(self, name: str) -> bool:
        r"""\ifsolution{…} can also be an ordinary command, without a \fi."""
        is_command = name in self._commands or self.position > self._last_fi
        return bool(re.fullmatch(_CONDITION, name)) and not (is_command and self._has_group())

    def _other_command(self, name: str, start: int) -> None:
        if name == "Answer" and self._in_exercise_list:
            self.cut(start, self.find(r"\\Exercise\b|\\end\{ExerciseList\}")[0], RemovedPart.SOLUTION)
        elif name == "endinput" and not self._conditions:
            self._end("document")
        elif self._hides_argument(name) and (self._group() or self._has_group()):
            # A package's \ifsolutions{…}{…} prints its second argument for students.
            has_else = name.startswith("if") and name not in self._commands
            while self._has_group() and not has_else:
                self._group()
            self.cut(start, self.position, part_named(name))
        elif dropped := self._dropped_arguments(name):
            self._empty_arguments(name, dropped)
        elif name.startswith("if") and self._has_group() and is_sensitive(name.removeprefix("if")):
            self._cut_arguments(start)
        elif self._has_group() and not (
            _NO_SOLUTION.search(name) or _BLANK_ARGUMENT.match(self.text, self.position)
        ):
            self._check_kept(name, f"\\{name}")

    def _check_kept(self, name: str, quote: str) -> None:
        """The file may print its solutions on purpose, or define them in a way that is not understood."""
        is_solution = mentions_secrets(name) or _SOLUTION_ENVIRONMENT.fullmatch(name)
        if is_solution and self.position > self._example_until:
            self.findings.add_marker(quote)

    def _dropped_arguments(self, name: str) -> list[int]:
        """Filters the command's definition at its first use, and sees which arguments are missing."""
        definition = self._definitions.get(name)
        if definition is None:
            return []
        if definition.dropped is None and self._depth < DEFINITIONS_DEEP_MAX:
            definition.dropped = []  # the command may call itself
            body = self._inner(definition.body, Findings())
            body._switches = ChainMap({}, self._switches)
            shown = body.filtered()
            numbers = range(1, definition.arguments + 1)
            definition.dropped = [number for number in numbers if f"#{number}" not in shown]
        return definition.dropped or []

    def _empty_arguments(self, name: str, dropped: list[int]) -> None:
        has_optional = self._definitions[name].has_optional
        if has_optional and 1 in dropped and (optional := _OPTIONAL.match(self.text, self.position)):
            self.cut(*optional.span(), part_named(name), "[]")
        for number in range(2 if has_optional else 1, max(dropped) + 1):
            opening = _GROUP_START.match(self.text, self.position)
            if opening and (argument := self._group()):
                part = part_named(name) if number in dropped else None
                shown = "" if part else self._inner(argument, self.findings).filtered()
                self.cut(opening.end(), self.position, part, shown + "}")

    def _inner(self, text: str, findings: Findings) -> _Document:
        """A part of this document, with the same switches and definitions."""
        inner = _Document(text, findings, self._depth + 1)
        inner._switches, inner._values, inner._definitions = self._switches, self._values, self._definitions
        inner._environments, inner._commands = self._environments, self._commands
        return inner

    def _alias(self) -> None:
        r"""Handles \let\ifdraft\iffalse and \let\solution\comment."""
        if alias := self.read(_ALIAS):
            name, meaning = alias.groups()
            if meaning in {"iftrue", "iffalse"}:
                self._set_switch(name.removeprefix("if") + meaning.removeprefix("if"))
            elif name.startswith("if"):
                self._check_kept(meaning, alias[0])
            elif meaning == "comment":
                self._declare(self._environments, name, printed=False)

    def _has_group(self) -> bool:
        return self.text.startswith("{", self.position)

    def _name(self) -> str:
        """Reads an argument that is a name."""
        name = self.read(_NAME)
        return (name[1] or name[2]) if name else ""

    def _group(self) -> str:
        """Reads an argument in braces, and returns its content."""
        opening = self.read(_GROUP_START)
        if not opening:
            return ""
        end, self.position = self.closing(_BRACES)
        return self.text[opening.end() : end]

    def _prints_solutions(self) -> bool:
        return bool(self._switches.get("printanswers")) or self.position <= self._example_until

    def _hides_argument(self, name: str) -> bool:
        if name in self._commands:
            return not self._commands[name]
        is_other = _NO_SOLUTION.search(name)
        return is_for_staff(name.removeprefix("if")) and not is_other and not self._prints_solutions()

    def _begin(self, name: str, start: int) -> None:
        is_solution = is_for_staff(name) or _SOLUTION_ENVIRONMENT.fullmatch(name)
        if _EXAMPLE.fullmatch(name):
            self._example_until = len(self.text)
        elif name.lower().rstrip("s*") in {"exercise", "problem", "question"}:
            self._example_until = -1
        elif name == "ExerciseList":
            self._in_exercise_list = True
        if not self._environments.get(name, not is_solution or self._prints_solutions()):
            _, end = self.closing(rf"\\(?:(?P<open>begin)|(?P<close>end))\s*\{{{re.escape(name)}\}}")
            self.cut(start, end, RemovedPart.SOLUTION if is_solution else RemovedPart.BLOCK)
        elif _FOR_TEACHERS.fullmatch(name) and name not in self._environments:
            self.findings.add_marker(f"\\begin{{{name}}}")
        else:
            self._check_kept(name, f"\\begin{{{name}}}")

    def _end(self, name: str) -> None:
        if _EXAMPLE.fullmatch(name):
            self._example_until = self.position + EXAMPLE_DISTANCE_MAX
        elif name == "ExerciseList":
            self._in_exercise_list = False
        elif name == "document" and None not in self._conditions and self.text[self.position :].strip():
            self.cut(self.position, len(self.text), RemovedPart.BLOCK, "\n")

    def _define(self, command: str) -> None:
        name = self._name()
        parameters = _PARAMETERS.match(self.text, self.position)
        body = self._group()
        switches = re.findall(r"\\if(?:toggle\{|bool\{|thenelse\{\\boolean\{)?(\w+)", body)
        tested = [*switches, *re.findall(r"\\if\w*+\s*+\{?\\(\w+)", body)]
        is_on = any(map(self._switches.get, switches)) and all(map(is_for_staff, switches))
        is_conditional = (
            _MAY_HIDE.search(body) and not is_on and (is_for_staff(name) or any(map(is_sensitive, tested)))
        )
        wrapped = re.findall(r"\\begin\{(\w+)\}", body)
        wraps_hidden = not all(self._environments.get(each, not is_for_staff(each)) for each in wrapped)
        may_hide = is_conditional or wraps_hidden
        # A switch that a command sets can have any value later.
        self._switches.update(dict.fromkeys(re.findall(r"\\(\w+)(?:true|false)\b", body)))
        if command in _DEFINE_ENVIRONMENT:
            drops_body = command.endswith("Environ") and r"\BODY" not in body
            drops_body = drops_body or body.strip().removeprefix(r"\expandafter") == r"\comment"
            self._group()
            self._declare(self._environments, name, printed=not (may_hide or drops_body))
        else:
            if is_conditional and "#" not in body and re.search(r"\\if\w+\s++[\w$]", body):
                self.findings.add_marker(f"\\{command}{{\\{name}}}{{{body}}}")  # its text stays in the file
            self._values[name] = body
            self._declare(self._commands, name, printed=not may_hide)
            self._definitions.pop(name, None)
            if parameters and None not in self._conditions:
                has_optional = bool(parameters[1]) and self.text.startswith("[", parameters.end())
                self._definitions[name] = _Definition(body, int(parameters[1] or parameters[2]), has_optional)

    def _declare(self, known: dict[str, bool], name: str, *, printed: bool) -> None:
        """Records whether `name` is printed. Under an unknown condition, only solutions are hidden."""
        known[name] = not is_for_staff(name) if None in self._conditions else printed

    def _set_switch(self, command: str) -> bool:
        """Records the value if the command sets a switch, and returns whether it does."""
        if _SETTERS.fullmatch(command):
            name = self._name().removeprefix("if")
            value = (self._name() if command.startswith("set") else command).endswith("true")
        elif command.endswith(("true", "false")):
            name, value = re.sub("(?:true|false)$", "", command), command.endswith("true")
        elif command in {"printanswers", "noprintanswers"}:
            name, value = "printanswers", command == "printanswers"
        elif command == "documentclass":
            name, value = "printanswers", bool(_WITH_ANSWERS.match(self.text, self.position))
        else:
            return False
        self._switches[name] = None if None in self._conditions else value
        return True

    def _switch(self, name: str) -> bool | None:
        value = self._switches.get(name)
        if value is None:
            return value_for_students(name)
        self._check_setting(name, value)
        return value

    def _check_setting(self, name: str, value: bool | None) -> None:
        """The file itself may have switched its solutions on."""
        if value != bool(value_for_students(name)):
            self._check_kept(name, self.line_at(self.position))

    def _is_defined(self, name: str) -> bool | None:
        if not is_sensitive(name):
            return None
        if name in self._values:
            self._check_setting(name, True)
        return name in self._values or value_for_students(name)

    def _comparison(self) -> tuple[str, bool | None]:
        """Reads a comparison of a command or number with a value. Returns the command and the result."""
        if numbers := self.read(_NUMBERS):
            left, right = int(numbers[2]), int(numbers[4])
            return "", {"<": left < right, "=": left == right, ">": left > right}[numbers[3]]
        found = self.read(_COMPARISON)
        if not found:
            return "", None
        name, value = filter(None, found.groups())
        if not is_sensitive(name):
            if self._values.get(name, value) != value:  # off, unless code changes the value
                self.findings.add_marker(self.line_at(self.position))
            return name, None
        if name in self._values:
            self._check_setting(name, _TRUTH.get(self._values[name]))
            return name, self._values[name] == value
        switch = value_for_students(name)
        return name, None if switch is None or value not in _TRUTH else switch == _TRUTH[value]

    def _test(self, name: str) -> tuple[str, bool | None]:
        r"""Reads what follows \if`name`. Returns what the condition tests, and its value."""
        if name in {"", "x"} and (characters := self.read(_CHARACTERS)):
            return "", characters[1] == characters[2]
        if not name and _BEFORE_COMMAND.match(self.text, self.position):
            self.findings.add_marker(self.line_at(self.position))
        if name == "defined":
            name = self._name()
            return name, self._is_defined(name)
        if name == "x" and (undefined := self.read(_UNDEFINED)):
            is_defined = self._is_defined(undefined[1])
            return undefined[1], None if is_defined is None else not is_defined
        if name == "num" and any(each.match(self.text, self.position) for each in (_NUMBERS, _COMPARISON)):
            return self._comparison()
        if name in _COMPARING:
            operands = _OPERANDS.match(self.text, self.position)
            return operands[0] if operands else "", None
        return name, self._switch(name)

    def _branch(self, command: str, *, is_negated: bool) -> None:
        r"""Handles \if…, \else and \fi. They stay in the file, around an empty branch."""
        if command == "fi":
            del self._conditions[-1:]
            return
        if command == "else":
            name, is_hidden = "", self._conditions[-1:] in ([True], [RemovedPart.UNCLEAR])
        else:
            name, value = self._test(command.removeprefix("if"))
            unknown = RemovedPart.UNCLEAR if is_sensitive(name) else None
            self._conditions.append(unknown if value is None else value != is_negated)
            del self._conditions[:-OPEN_CONDITIONS_MAX]
            is_hidden = self._conditions[-1] in (False, RemovedPart.UNCLEAR)
        if is_hidden:
            end, _ = self.closing(_BRANCHES)
            if self.text[self.position : end].strip():
                is_unclear = self._conditions[-1] is RemovedPart.UNCLEAR
                self.cut(self.position, end, RemovedPart.UNCLEAR if is_unclear else part_named(name), " ")

    def _choice(self, command_start: int, *, is_negated: bool) -> None:
        """Handles a condition whose branches are arguments."""
        test_start = self.position
        if test := self.read(_SWITCH_TEST):
            name = test[1] or test[2]
            is_negated = is_negated or r"\not" in test[0].lower()
            value = self._switch(name)
        else:
            name, value = self._comparison()
        if value is None:
            whole = _TEST_ARGUMENT.match(self.text, test_start)
            if whole and is_sensitive(whole[0]):
                self.position = test_start
                self._cut_arguments(command_start)
            return
        start = self.position
        if value == is_negated:
            if self._group():
                self.cut(start, self.position, part_named(name), "{}")
            return
        first = self._inner(self._group(), self.findings)
        part = RemovedPart.BLOCK if self._group() else None
        self.cut(start, self.position, part, f"{{{first.filtered()}}}{{}}")

    def _exam_answer(self, command: str, start: int) -> None:
        if self._prints_solutions():
            self._check_kept("answer", f"\\{command}")
            return
        if command.lower() == "correctchoice":
            self.cut(start, self.position, RemovedPart.SOLUTION, r"\choice")
        elif answer := _OPTIONAL.match(self.text, self.position):
            self.cut(*answer.span(), RemovedPart.SOLUTION, "[]")
