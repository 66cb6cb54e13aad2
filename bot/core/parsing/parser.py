"""Parses command lines such as `/grade S17 18 "well done"`, and the data of buttons such as `grade:S17`.

Words are separated by white space. Double quotes, straight or curly, enclose a value with spaces; `\\"` is a
quote within them. Apostrophes have no meaning, as in `/ask What's a term?`. Arguments are positional or
`name=value`. The last argument of many commands is the rest of the line, without the options (`name=value`)
at its end.
"""

import re
import unicodedata
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.command import Command
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.i18n import _
from bot.core.messages import FileRef
from bot.core.previews.effects import STAMP
from bot.core.richtext import changes_direction

LINE_CHARACTERS_MAX = 20_000
NAME_BYTES_MAX = 200
MEDIA_TYPE_CHARACTERS_MAX = 127
UNKNOWN_TYPE = "application/octet-stream"
_DATE_IN_FIGURES = re.compile(r"(?:\d{4}-\d\d?-\d\d?|\d\d?\.\d\d?\.\d{4})(?!\S)")
CONTINUATION_WORDS_MAX = 3
"""`fri at 6 pm` is one date: "fri", continued by three words."""

_CALL = re.compile(r"/([A-Za-z0-9_]{1,32})(?:@\w+)?(?:\s+|$)")
_SPACES = re.compile(r"\s+")
_KEY = re.compile(r"([a-z_]+)=")
_BEFORE_KEY = re.compile(r"(?<!\s)\s+(?=[a-z_]+=)")
_START_CODE = re.compile(r"([a-z]+)((?:-\w+)*)", re.ASCII)
START_CODE_CHARACTERS_MAX = 19
"""The limit for links that start a command. The codes of sign-in links are longer."""
_CLOSING = {'"': '"', "“": "”", "„": "“", "”": "”"}


class BadLine(ValueError):
    """The line cannot be parsed; the message tells the user why."""


@dataclass(frozen=True, slots=True)
class Call:
    name: str
    """In lower case."""
    body: str
    """The line after the name."""


def clean_line(line: str) -> str:
    """Strip the line. Raises BadLine if it is too long or not text."""
    if len(line) > LINE_CHARACTERS_MAX:
        raise BadLine(
            _(
                "Your message has {characters} characters; the limit is {characters_max}. Please send a long "
                "text as a file.",
                characters=len(line),
                characters_max=LINE_CHARACTERS_MAX,
            )
        )
    line = line.replace("\r\n", "\n")
    for character in line:
        category = unicodedata.category(character)
        # Cs: a lone surrogate. Undecodable bytes are decoded to these.
        if category == "Cs":
            raise BadLine(_("That is not valid UTF-8 text, so I did nothing."))
        if category == "Cc" and character not in "\n\t":
            code_point = f"U+{ord(character):04X}"
            raise BadLine(
                _(
                    "That line contains a control character ({code_point}), so I did nothing.",
                    code_point=code_point,
                )
            )
    return line.strip()


def safe_file(file: FileRef) -> FileRef:
    """The file with a safe name: one line, no folders, not empty, not long. A media type that is too long is
    replaced."""
    name = "".join("_" if _is_unsafe(character) else character for character in file.name)
    name = name.encode()[:NAME_BYTES_MAX].decode(errors="ignore").strip()
    media_type = file.media_type if len(file.media_type) <= MEDIA_TYPE_CHARACTERS_MAX else UNKNOWN_TYPE
    return replace(file, name=name if name.strip(".") else "file", media_type=media_type)


def _is_unsafe(character: str) -> bool:
    # Characters that reverse the direction of text make "essay[RLO]dm.exe" look like "essayexe.md".
    return (
        character in "/\\"
        or changes_direction(character)
        or unicodedata.category(character) in {"Cc", "Zl", "Zp"}
    )


def parse_call(line: str) -> Call | None:
    """None if the line does not start with a command."""
    match = _CALL.match(line)
    if match is None:
        return None
    return Call(match[1].lower(), line[match.end() :])


def parse_button(data: str, names: Collection[str] = ()) -> Call:
    """`grade:S17` is `/grade "S17"`, and `x:page=2` is `/x page="2"` if `names` has "page"."""
    name, *words = STAMP.sub("", data).split(":")
    return Call(name.lower(), " ".join(_quote_value(word, names) for word in words))


def start_code(data: str) -> str:
    """The data of a button as the parameter of a link: `grade-S17`, which becomes `/start grade-S17`.

    Without the words that such a link cannot contain: the bot asks for them."""
    code, *words = data.split(":")
    for word in words:
        if not re.fullmatch(r"\w+", word, re.ASCII) or len(f"{code}-{word}") > START_CODE_CHARACTERS_MAX:
            break
        code += f"-{word}"
    return code


def link_as_command(line: str) -> str:
    """A visitor who pastes a link of the web chat wants to open it. Any other line is returned unchanged."""
    link = re.fullmatch(r"https?://[^\s#]+#start=([\w-]+)", line.strip())
    return f"/start {link[1]}" if link else line


def parse_start_code(code: str) -> Call | None:
    """The call that `start_code` describes; None for the code of a sign-in link."""
    match = _START_CODE.fullmatch(code.strip())
    if match is None or len(match[0]) > START_CODE_CHARACTERS_MAX:
        return None
    return Call(match[1], " ".join(map(quote, match[2].split("-")[1:])))


def _quote_value(word: str, names: Collection[str]) -> str:
    key = _key(word, 0, names)
    return quote(word) if key is None else key[0] + quote(word[key.end() :])


def parse_reply(on_reply: str, words: str, names: Collection[str] = ()) -> Call:
    """The call of a reply with these `words` to a message with this Reply.on_reply."""
    call = parse_button(on_reply, names)
    return Call(call.name, f"{call.body} {quote(words)}")


def call_with(command: Command, words: Mapping[str, str]) -> Call:
    """The call with these words, by argument."""
    args = sorted((arg for arg in command.args if arg.name in words), key=lambda arg: arg.rest)
    return Call(command.name, " ".join(f"{arg.name}={quote(words[arg.name])}" for arg in args))


def quote(word: str) -> str:
    """The word in quotes, so that it is parsed as one argument."""
    return '"' + word.replace("\\", "\\\\").replace('"', '\\"') + '"'


@dataclass(frozen=True, slots=True)
class Arguments:
    words: dict[str, str]
    """By the name of the argument."""
    surplus: str = ""
    """The rest of the line, if it has too many words."""
    unused: tuple[str, ...] = ()
    """Reading.unused of a plain message."""
    starts: dict[str, int] = field(default_factory=dict, compare=False)
    """Where each value begins in the line."""


def parse_arguments(body: str, args: Sequence[Arg]) -> Arguments:
    """Assign the words of a call to its arguments.

    Raises BadLine if a quote is not closed.
    """
    places = [arg for arg in args if arg.is_on_line]
    words: dict[str, str] = {}
    starts: dict[str, int] = {}
    at = _skip(body, 0)
    while at < len(body):
        are_text = {name for arg in places if arg.name in words for name in arg.replaced_by}
        names = {arg.name for arg in places} - are_text
        key = _key(body, at, names)
        if key is not None:
            arg = next(arg for arg in places if arg.name == key[1])
            at = key.end()
        else:
            free = [arg for arg in places if not arg.named and arg.name not in words]
            if not free:
                return Arguments(words, body[at:], starts=starts)
            if any(arg.rest for arg in free):
                free = [arg for arg in free if not _needs_quotes(arg) or _stands_apart(arg, body, at)]
            arg = free[0] if free[0].rest else _arg_of(_word(body, at)[0], free)
        starts[arg.name] = at
        if arg.rest:
            options = {arg.name: arg for arg in places if arg.named and arg.name in names - words.keys()}
            end = _end_of_text(body, at, options)
            words[arg.name], at = _unquoted(body[at:end]), end
        else:
            words[arg.name], at = _whole_word(arg, body, at, names)
        at = _skip(body, at)
    return Arguments(words, starts=starts)


def _needs_quotes(arg: Arg) -> bool:
    return isinstance(arg, DateArg) and arg.quoted_before_text


def _stands_apart(arg: Arg, body: str, at: int) -> bool:
    """Whether a value of `arg` at `at` is in quotes, is a whole date in figures, or is the whole rest of the
    line. An invalid value counts, so that the user reads what is wrong with it."""
    is_one_word = body[at] in _CLOSING or _DATE_IN_FIGURES.match(body, at)
    try:
        arg.parse(_word(body, at)[0] if is_one_word else body[at:].strip())
    except BadValue as bad:
        return not isinstance(bad, NotThisArgument)
    return True


def _end_of_text(body: str, at: int, options: Mapping[str, Arg]) -> int:
    """Where the text that starts at `at` ends: before the options at the end of the line."""
    try:
        quoted_until = _word(body, at)[1]
    except BadLine:
        quoted_until = at
    for space in _BEFORE_KEY.finditer(body, quoted_until):
        if _are_options(body, space.end(), options):
            return space.start()
    return len(body)


def _are_options(body: str, at: int, options: Mapping[str, Arg]) -> bool:
    """Whether the rest of the line has only options, each once."""
    left = dict(options)
    while at < len(body):
        key = _key(body, at, left)
        if key is None:
            return False
        try:
            _, at = _whole_word(left.pop(key[1]), body, key.end(), options)
        except BadLine:
            return False
        at = _skip(body, at)
    return True


def _arg_of(word: str, free: Sequence[Arg]) -> Arg:
    """The argument that `word` belongs to.

    It is the first one, unless that raises NotThisArgument and a text follows. Then it is the first argument
    up to the text that accepts the word.
    """
    if any(arg.rest for arg in free):
        for arg in free:
            # `_stands_apart` has read the whole value, whose first word alone may be none: "next friday".
            if arg.rest or _needs_quotes(arg):
                return arg
            try:
                arg.parse(word)
            except NotThisArgument:
                continue
            except BadValue:
                if arg is free[0]:
                    break
            else:
                return arg
    return free[0]


def split_answer(arg: Arg, line: str) -> tuple[str, str]:
    """The value of `arg` at the start of `line`, and the rest."""
    word, end = _whole_word(arg, line, 0, ())
    return word, line[end:].strip()


def _whole_word(arg: Arg, body: str, at: int, names: Collection[str]) -> tuple[str, int]:
    """The value of `arg` at `at`, and its end: a word, and without quotes also the words that continue it."""
    if arg.takes_all(body[at:]):
        return body[at:].strip(), len(body)
    word, end = _word(body, at)
    if body[at : at + 1] in _CLOSING or arg.goes_on is None:
        return word, end
    while more := _more(arg.goes_on, word, body, end, names):
        word, end = f"{word} {more[0]}", more[1]
    return word, end


def _more(
    goes_on: Callable[[str, str], bool], so_far: str, body: str, end: int, names: Collection[str]
) -> tuple[str, int] | None:
    """The fewest words after `end` that continue `so_far`, and their end; None if none do."""
    words: list[str] = []
    while len(words) < CONTINUATION_WORDS_MAX:
        at = _skip(body, end)
        if at == len(body) or body[at] in _CLOSING or _key(body, at, names):
            return None
        word, end = _word(body, at)
        words.append(word)
        if goes_on(so_far, " ".join(words)):
            return " ".join(words), end
    return None


def _key(body: str, at: int, names: Collection[str]) -> re.Match[str] | None:
    """The match of `name=` at `at`, for one of `names`."""
    key = _KEY.match(body, at)
    return key if key is not None and key[1] in names else None


def _skip(body: str, at: int) -> int:
    return spaces.end() if (spaces := _SPACES.match(body, at)) else at


def _word(body: str, at: int) -> tuple[str, int]:
    """The word that starts at `at`, and its end."""
    if at < len(body) and body[at] in _CLOSING:
        return _quotation(body, at)
    end = space.start() if (space := _SPACES.search(body, at)) else len(body)
    return body[at:end], end


def _quotation(body: str, at: int) -> tuple[str, int]:
    closing = _CLOSING[body[at]]
    word: list[str] = []
    at += 1
    while at < len(body):
        if body[at] == "\\" and body[at + 1 : at + 2] in {"\\", closing}:
            word.append(body[at + 1])
            at += 2
        elif body[at] == closing:
            return "".join(word), at + 1
        else:
            word.append(body[at])
            at += 1
    raise BadLine(_('A closing quotation mark (") is missing, so I did nothing.'))


def _unquoted(rest: str) -> str:
    """The text as typed, or without its quotes if they enclose all of it."""
    if rest[:1] in _CLOSING:
        with suppress(BadLine):
            word, end = _quotation(rest, 0)
            if end == len(rest):
                return word
    return rest
