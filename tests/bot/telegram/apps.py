"""What Telegram's apps and servers make of a typed text: markers become entities.

The apps differ. These are models of their parsers: `getEntities` on Android, `getTextWithAppliedMarkdown`
in Telegram Desktop, `convertMarkdownToAttributes` on iOS, and `parse_markdown_v3` in TDLib, which other apps
use. `delivered` is TDLib's `fix_formatted_text`, which the Bot API applies to every message.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import groupby

from bot.core.richtext import units
from tests.bot.telegram.protocol import Json

STYLES = {"**": "bold", "__": "italic", "||": "spoiler", "~~": "strikethrough"}
_SEPARATORS = r"""\s.,:;<>|'"\[\]{}!?%^()\-+=`*~/"""
_FOUND = {
    "bot_command": re.compile(r"(?<![\w/<>])/\w{1,64}(@\w{3,32})?(?![\w/<>])", re.ASCII),
    "url": re.compile(r"https?://[\w./-]*\w"),
}


@dataclass(slots=True)
class _Character:
    text: str
    styles: set[str] = field(default_factory=set)
    code: tuple[str, str, int] | None = None
    """The type, the language, and where it began."""


class Typed:
    """A text in the input field. Removed characters keep their places, so that positions do not change."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.characters = [_Character(character) for character in text]

    def remove(self, start: int, end: int) -> None:
        for character in self.characters[start:end]:
            character.text = ""

    def mark(self, start: int, end: int, marker: str) -> None:
        """From the start of the opening marker to the end of the closing one."""
        self.remove(start, start + len(marker))
        self.remove(end - len(marker), end)
        for character in self.characters[start:end]:
            if marker in STYLES:
                character.styles.add(STYLES[marker])
            else:
                character.code = ("code" if marker == "`" else "pre", "", start)

    def block(self, found: re.Match[str]) -> None:
        """All but the group "code" is removed."""
        self.remove(found.start(), found.start("code"))
        self.remove(found.end("code"), found.end())
        for character in self.characters[found.start("code") : found.end("code")]:
            character.code = ("pre", found["language"] or "", found.start())

    def outside_of_code(self) -> str:
        """The text with placeholders for code and for removed characters."""
        return "".join(each.text if each.text and not each.code else "\0" for each in self.characters)


App = Callable[[Typed], None]


def android(typed: Typed) -> None:
    """Styles also within words, but within one line. A block of code gets lines of its own."""
    for found in re.finditer(r"(?s)```(?:(?P<language>[^\n`]*)\n)?(?P<code>.+?)\n?```|`[^`]+`", typed.text):
        if found["code"] is None:
            typed.mark(*found.span(), "`")
            continue
        typed.block(found)
        for outside, inside in ((found.start() - 1, found.start()), (found.end(), found.end() - 1)):
            if 0 <= outside < len(typed.text):
                typed.characters[outside if typed.text[outside] in " \n" else inside].text = "\n"
    for marker in STYLES:
        for found in re.finditer(rf"{re.escape(marker)}.+?{re.escape(marker)}", typed.outside_of_code()):
            typed.mark(*found.span(), marker)


def desktop(typed: Typed) -> None:
    """Markers only next to separators, and not nested. Those of a block of code start a line."""
    block = r"^```(?P<language>[\w+-]*)\n(?P<code>(?s:.+?))\n```$"
    inline = rf"(?<![^{_SEPARATORS}])(?P<marker>\*\*|__|\|\||~~|`(?!`)).+?(?P=marker)(?![^{_SEPARATORS}])"
    for found in re.finditer(f"{block}|{inline}", typed.text, re.MULTILINE):
        if found["marker"]:
            typed.mark(*found.span(), found["marker"])
        else:
            typed.block(found)


def ios(typed: Typed) -> None:
    """Markers only after white space, and not nested. Three backticks make code, with all that is between."""
    marked = r"(?<!\S)(?:(```)(?s:.+?)```|(`|\*\*|__|~~|\|\|).+?\2)(?![^\s.,:?!;])"
    for found in re.finditer(marked, typed.text):
        typed.mark(*found.span(), found[2] or "`")
        if found[1]:
            typed.remove(found.start(), found.start() + 3)
            typed.remove(found.end() - 3, found.end())


def tdlib(typed: Typed) -> None:
    """Exactly two characters are a marker. Styles can overlap and span lines."""
    block = r"```(?!`)(?:(?P<language>[!-_a-~]*)\n)?(?P<code>.+?)(?<!`)```"
    for found in re.finditer(rf"(?s)(?<!`)(?:{block}|`(?!`).+?(?<!`)`)(?!`)", typed.text):
        if found["code"] is None:
            typed.mark(*found.span(), "`")
        else:
            typed.block(found)
    text = typed.outside_of_code()
    for marker in STYLES:
        runs = re.finditer(f"{re.escape(marker[0])}+", text)
        places = [run.start() for run in runs if run[0] == marker]
        for start, end in zip(places[::2], places[1::2], strict=False):
            typed.mark(start, end + len(marker), marker)


APPS: tuple[App, ...] = (android, desktop, ios, tdlib)


def delivered(text: str, app: App) -> tuple[str, list[Json]]:
    """The text and the entities that the bot gets. Tabs and other control characters become spaces, white
    space at the ends is removed, and styles are cut into pieces that nest."""
    typed = Typed(re.sub(r"[\x00-\x09\x0b\x0c\x0e-\x1f]", " ", text.replace("\r", "")))
    app(typed)
    characters = [each for each in typed.characters if each.text]
    while characters and characters[-1].text in " \n":
        characters.pop()
    while characters and characters[0].text in " \n" and not (characters[0].code or characters[0].styles):
        del characters[0]
    shown = "".join(each.text for each in characters)

    def entity(kind: str, start: int, end: int) -> Json:
        return {"type": kind, "offset": units(shown[:start]), "length": units(shown[start:end])}

    entities: list[Json] = []
    cuts: set[int] = set()
    for code, start, end in _runs([each.code for each in characters]):
        entities.append(entity(code[0], start, end) | ({"language": code[1]} if code[1] else {}))
    for kind, pattern in _FOUND.items():
        for found in pattern.finditer(shown):
            if not any(each.code for each in characters[found.start() : found.end()]):
                entities.append(entity(kind, *found.span()))
                cuts.update(found.span())
    for style in STYLES.values():
        parts = [
            (sum(cut <= at for cut in cuts),) if style in each.styles and not each.code else None
            for at, each in enumerate(characters)
        ]
        for _part, start, end in _runs(parts):
            entities.append(entity(style, start, end))
            cuts.update((start, end))
    return shown, sorted(entities, key=lambda each: (each["offset"], -each["length"]))


def _runs[T](values: list[T | None]) -> Iterator[tuple[T, int, int]]:
    """Equal neighbours, with their start and end."""
    start = 0
    for value, equal in groupby(values):
        end = start + len(list(equal))
        if value is not None:
            yield value, start, end
        start = end
