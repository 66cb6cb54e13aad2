"""Parsers for the arguments of commands. They raise BadValue with a message for the chat.

People type "anna" or "lab 2", but commands get only usernames and ids. The core replaces the names in every
`PeopleArg`, and in every argument that parses the id of an assignment or material (`name_lookup`). If a name
fits several people, the bot asks, and keeps the other arguments. An `AnyItemArg`, as in `/unpublish`, also
takes the title of a week and the first words of an announcement.

How well a name must fit depends on the harm of a mistake. If the command shows a card, a part of a name is
enough as long as nobody else fits as well, because the user reads the full name before confirming. If the
command saves at once, the user must type whole words that nobody else has.

A command for several students gets their usernames, never a condition such as "everybody who is late". So
nobody can join the list between the card and the press.

Whether words mean a person is decided in `documents.language.person_names`, which lists its functions by how
much they forgive. Titles and sections are compared with the same spellings
(`documents.language.name_search`). Apply has its own rules for names in protos/texts.py, because those can
never change.

Dates are read by `bot.core.date_reader`. Two modules add forms of their own: `days` for the filter of a list
("by fri", "mon - fri"), and `weeks` for course.toml ("week 3 fri", "+2d" after another date).
"""

import re
import string
import unicodedata
from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import Any, Literal

from bot.client import Assignment, Material, Recipient
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue, NotThisArgument
from bot.core.declarations.arg_kinds import PeopleArg, TextArg
from bot.core.declarations.args import Arg, Choice, Choices, Option
from bot.core.declarations.inputs import Input, Kind, Parser, Rows
from bot.core.declarations.meanings import Meaning, Sort, Unit
from bot.core.declarations.naming import People
from bot.core.declarations.running_chat import AnyChat
from bot.core.errors import BadArgument
from bot.core.i18n import N_, LazyText, _, words_in_all_languages
from bot.core.numbers import parse_hundredths, parse_percent
from protos.limits import PASSWORD_CHARACTERS_MIN, POINTS_MAX

EXCUSED = N_("excused")
EXCUSED_WORDS = words_in_all_languages(EXCUSED)
"""Given instead of points."""
YES_WORDS = words_in_all_languages(N_("yes"))
_NO_WORDS = words_in_all_languages(N_("no"))
NONE_WORDS = words_in_all_languages(N_("none"))

NONE = "-"
"""Typed instead of a password by users who have none."""
DIGITS_MAX = 9
LINE_CHARACTERS_MAX = 500
"""The field for a longer text has several lines."""


def role(word: str) -> str:
    found = ROLE_NAMES.get(re.sub(r"[\s_-]", "", word).casefold(), "")
    if not found:
        raise BadValue(
            _(
                "“{word}” is not a role. Choose student, assistant, instructor or administrator.",
                word=phrases.shorten(word),
            )
        )
    return found


_ROLE_WORDS = {
    "student": (
        *("student", "learner", "studentenrollment"),
        *("teilnehmer/in", "studentin", "studierende", "schüler", "schülerin"),
    ),
    "instructor": (
        *("instructor", "teacher", "lecturer", "professor", "faculty", "teacherenrollment", "editingteacher"),
        *("dozent", "dozentin", "lehrer", "lehrerin", "lehrkraft", "trainer/in"),
    ),
    "assistant": (
        *("assistant", "ta", "t.a.", "teachingassistant", "courseassistant", "graduateassistant", "gta"),
        *("uta", "gsi", "headta", "grader", "marker", "demonstrator", "noneditingteacher", "taenrollment"),
        *("tutor", "tutorin", "tutor/in", "hilfskraft", "hiwi", "übungsleiter", "übungsleiterin"),
        "trainer/inohnebearbeitungsrecht",
    ),
    "administrator": ("administrator", "admin", "administratorin"),
}
ROLE_NAMES = {word: role for role, words in _ROLE_WORDS.items() for word in words}
"""Words for the roles, in lower case without spaces and hyphens."""

_MISTYPED_ID = re.compile(r"\W*+[^\W\d_]?\W*+\d")
"""Matches mistyped ids: `S99x`, `#3`, `1`."""

_AROUND_IDS = string.whitespace + string.punctuation + "“”„‘’‚…"
_IN_IDS = re.compile(r"(?<=^[A-Z])[\s#_-]*0*(?=[1-9])", re.ASCII)
"""What people type between the letter and the number: "S 2", "S-2", "S02"."""

USERNAME = re.compile(r"[a-z0-9._-]{2,32}")


def is_item_id(word: str, *letters: str) -> bool:
    """Whether `word` is one of the letters followed by a number, as in `A1`."""
    return re.fullmatch(rf"[{''.join(letters)}][1-9]\d{{0,8}}", word, re.ASCII) is not None


def number_of(item_id: str) -> int:
    """The sort key of ids: A2 comes before A10."""
    return int(item_id[1:])


def plain_id(word: str) -> str:
    """`A3` for `a3`, `#A3`, `A3:` and `A-3`. Other words are returned in capitals."""
    return _IN_IDS.sub("", unicodedata.normalize("NFKC", word).strip(_AROUND_IDS).upper())


def item_id(*letters: str) -> Callable[[str], str]:
    """A parser of ids with one of the letters."""

    def parse(word: str) -> str:
        found = plain_id(word)
        if not is_item_id(found, *letters):
            refusal = BadValue if _MISTYPED_ID.match(found) else NotThisArgument
            raise refusal(phrases.not_an_id(word, f"{letters[0]}1"))
        return found

    return parse


def never_text(parse: Callable[[str], str]) -> Callable[[str], str]:
    """Rejects every invalid word. By default a word that is no id at all starts the text that follows."""

    def refusing(word: str) -> str:
        try:
            return parse(word)
        except NotThisArgument as other:
            raise BadValue(str(other)) from other

    return refusing


def or_no[T](parse: Callable[[str], T]) -> Callable[[str], T | Literal[""]]:
    """Extends a parser to accept "no", for which it returns an empty text."""

    def extended(word: str) -> T | Literal[""]:
        return "" if word.strip().lower() in _NO_WORDS else parse(word)

    return extended


def one_of(*words: str) -> Callable[[str], str]:
    def parse(word: str) -> str:
        if word.strip().lower() not in words:
            raise BadValue(phrases.not_a_choice(word))
        return word.strip().lower()

    return Parser(parse, Input(Kind.CHOICE, tuple((word, word) for word in words)))


def translated[T](
    names: Mapping[T, LazyText], why: LazyText | None = None, refusal: type[BadValue] = BadValue
) -> Callable[[str], T]:
    """A parser that returns the value whose name was typed, in any language. `why` explains a refusal."""
    values = {word: value for value, name in names.items() for word in words_in_all_languages(name)}

    def parse(word: str) -> T:
        if (typed := word.strip().lower()) not in values:
            raise refusal(str(why or phrases.not_a_choice(word)))
        return values[typed]

    return Parser(parse, Input(Kind.CHOICE, tuple((name.message, name) for name in names.values())))


def bounded(characters_max: int) -> Callable[[str], str]:
    """A text of 1 to `characters_max` characters."""

    def parse(words: str) -> str:
        found = words.strip()
        if not found:
            raise BadValue(_("This must not be empty."))
        if len(found) > characters_max:
            raise BadValue(phrases.too_long(len(found), characters_max))
        return found

    return parse


def whole_number(least: int, most: int, unit: Unit | None = None) -> Callable[[str], int]:
    def parse(word: str) -> int:
        found = word.strip()
        if not re.fullmatch(r"-?\d+", found, re.ASCII):
            raise BadValue(_("“{word}” is not a whole number.", word=phrases.shorten(word)))
        if len(found) > DIGITS_MAX or not least <= int(found) <= most:
            raise BadValue(phrases.out_of_range(word, least, most))
        return int(found)

    return Parser(parse, Input(Kind.NUMBER, meaning=Meaning(Sort.NUMBER, unit)))


def _points(word: str) -> int:
    """Reads "8", "8.5" and "8,25". In hundredths of a point."""
    try:
        hundredths = parse_hundredths(word.strip())
    except ValueError:
        why = _("“{word}” is not a number of points, such as 8 or 8.5.", word=phrases.shorten(word))
        raise BadValue(why) from None
    if hundredths > 100 * POINTS_MAX:
        raise BadValue(phrases.out_of_range(word, 0, POINTS_MAX))
    return hundredths


points = Parser(_points, Input(Kind.DECIMAL))


def percent(word: str) -> int:
    """Reads "40" and "12,5 %". In hundredths of a percent."""
    with suppress(ValueError):
        if (hundredths := parse_percent(word.strip())) < 100_000:
            return hundredths
    raise BadValue(_("“{word}” is not a percentage, such as 40 or 12.5.", word=phrases.shorten(word)))


def username(word: str) -> str:
    """Reads the e-mail address that a school uses as the user name as well: `ann@school.example` is `ann`."""
    found = word.strip().lower().partition("@")[0]
    if not USERNAME.fullmatch(found):
        raise BadValue(_("A user name has 2 to 32 characters: a-z, 0-9, dot, underscore and hyphen."))
    return found


def new_password(words: str) -> str:
    if len(words) < PASSWORD_CHARACTERS_MIN:
        raise BadValue(_("A password must have at least {least} characters.", least=PASSWORD_CHARACTERS_MIN))
    return words


def password_or_none(words: str) -> str:
    """Reads NONE as an empty password."""
    return "" if words.strip() == NONE else words


def new_password_or_none(words: str) -> str:
    return "" if words.strip() == NONE else new_password(words)


recipient = translated(
    {Recipient.TUTOR: N_("tutor"), Recipient.INSTRUCTOR: phrases.ROLES["instructor"]},
    N_("Choose tutor or instructor."),
    NotThisArgument,
)
yes_or_no = translated({True: N_("yes"), False: N_("no")}, N_("Type yes or no."))
on_or_off = translated({True: N_("on"), False: N_("off")}, N_("Type on or off."))


def yes_no_option(name: str, prompt: LazyText, label: LazyText | None = None) -> Arg:
    return Option(name, prompt, yes_or_no, label=label)


def switch(name: str, prompt: LazyText, label: LazyText, hint: LazyText | None = None) -> Arg:
    """An option that is off unless it is given as yes."""
    return Option(name, prompt, yes_or_no, label=label, hint=hint, input=Input(Kind.SWITCH), none_word="no")


def number_option(
    name: str, prompt: LazyText, least: int = 0, most: int = 10**DIGITS_MAX - 1, label: LazyText | None = None
) -> Arg:
    return Option(name, prompt, whole_number(least, most), label=label)


def text_arg(
    name: str,
    prompt: LazyText,
    characters_max: int,
    *,
    required: bool = True,
    label: LazyText | None = None,
    hint: LazyText | None = None,
    none_word: str = "",
    rows: Rows | None = None,
    meaning: Meaning | None = None,
) -> TextArg:
    """A text with a limit, whose field has several lines if that is high."""
    kind = Kind.TEXT if characters_max > LINE_CHARACTERS_MAX else Kind.LINE
    return TextArg(
        name,
        prompt,
        bounded(characters_max),
        required=required,
        label=label,
        hint=hint,
        input=Input(kind, rows=rows, meaning=meaning),
        none_word=none_word,
    )


def has_words(words: str, *texts: str) -> bool:
    """Whether each of the words that somebody searches for is in one of the texts."""
    text = " ".join(texts).casefold()
    return all(word in text for word in words.casefold().split())


def fixed_choices(labels: Mapping[str, LazyText]) -> Callable[[object, object], Awaitable[list[Choice]]]:
    """The buttons of a question that are the same in every chat. `labels` has a label for each answer."""

    async def choices(chat: object, values: object) -> list[Choice]:
        return [Choice(answer, str(label)) for answer, label in labels.items()]

    return choices


def item_choices(items: Iterable[Assignment | Material], if_none: str) -> list[Choice]:
    """Raises BadValue with `if_none` if there is nothing to choose from."""
    dated = ((each, each.due if isinstance(each, Assignment) else each.published_at) for each in items)
    if choices := [Choice(each.id, phrases.item_label(each.id, each.title), date) for each, date in dated]:
        return choices
    raise BadValue(if_none)


def only_choice(choices: Choices) -> Callable[[AnyChat, object], Awaitable[str | None]]:
    """Returns an Arg.known that spares people a question with one choice. The next question names it."""

    async def known(chat: AnyChat, values: object) -> str | None:
        with suppress(BadValue):
            if len(found := await choices(chat, values)) == 1:
                return found[0].value
        return None

    return known


@contextmanager
def blaming(name: str) -> Iterator[None]:
    """After a BadValue in the block, the bot asks for this argument again, and keeps the others."""
    try:
        yield
    except BadFiles:
        raise
    except BadValue as bad:
        raise BadArgument(name, str(bad)) from bad


def list_arg(name: str, prompt: LazyText, parse: Callable[[str], Any], people: People | None = None) -> Arg:
    """An option such as `add=ada, linus`, whose value continues after each comma."""
    option = Option(name, prompt, parse, goes_on=lambda text, _next: text.endswith(","))
    return PeopleArg.like(option, people=people) if people else option
