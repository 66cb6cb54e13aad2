"""Takes the pictures out of the HTML of an exported question. They are shown below its text."""

import re
from base64 import b64decode
from collections.abc import Iterable, Mapping
from dataclasses import replace
from html import unescape
from urllib.parse import unquote

from bot.client import File
from bot.content.quiz_formats.accounting import Imported
from bot.content.quiz_formats.markup import Element, inner_xml
from bot.content.quiz_formats.pictures import Pictures
from bot.core.bad_values import BadValue
from bot.core.i18n import _
from protos.limits import QUIZ_PICTURES_MAX

_IMG = re.compile(r"<img\s([^<>]*)>", re.IGNORECASE)
_ATTRIBUTE = re.compile(r"""(?<![\w-])(src|alt) ?= ?(?:"([^"]*)"|'([^']*)')""", re.IGNORECASE)
_MARK = re.compile("\ue001([0-9]{1,9})\ue001")
_FILE_NAME = re.compile(r"\.(?:png|jpe?g|gif|webp|bmp|svg|tiff?)\W*$", re.IGNORECASE)


class QuestionPictures:
    """Marks stand for the pictures while the HTML is read, so a picture in a hidden part stays hidden."""

    def __init__(self, pictures: Pictures) -> None:
        self._pictures = pictures
        self._marked: list[tuple[str, str]] = []

    def mark(self, address: str, description: str = "") -> str:
        self._marked.append((address, "" if _FILE_NAME.search(description) else description))
        return f"\ue001{len(self._marked) - 1}\ue001"

    def mark_all(self, texts: Iterable[Element], embedded: Mapping[str, str]) -> None:
        """Changes the elements. `embedded` has files in Base64, by their addresses."""

        def marked(tag: re.Match[str]) -> str:
            values = {name.lower(): unescape(a or b) for name, a, b in _ATTRIBUTE.findall(tag[1])}
            if "data-equation-content" in tag[1] or "LaTeX: " in values.get("alt", ""):
                return tag[0]
            address = unquote(values.get("src", "").partition("?")[0])
            address = f"data:,{embedded[address]}" if address in embedded else address
            others = _ATTRIBUTE.sub("", tag[1]).rstrip("/ ")
            return f"<span {others}>{self.mark(address, values.get('alt', ''))}</span>"

        for element in texts:
            html = inner_xml(element) if len(element) else element.text or ""
            if _IMG.search(html):
                element[:], element.text = [], _IMG.sub(marked, html)

    def attach(self, read: Imported) -> Imported:
        question, read = read.question, replace(read, name=_MARK.sub("", read.name).strip(": "))
        if question is None or not self._marked:
            return read
        try:
            in_text, in_choices = self._files(question.text), self._files("\n".join(question.choices))
        except BadValue as bad:
            return replace(read, question=None, why_not=str(bad))
        # In the order of the choices, the first picture would often be the right one.
        mixed = sorted(in_choices.values(), key=lambda each: each.sha256)
        pictures, files = tuple(dict.fromkeys([*in_text.values(), *mixed])), in_text | in_choices

        def named(mark: re.Match[str]) -> str:
            # Not translated, because a folder must give the same question in every language.
            return f"[🖼 {pictures.index(files[mark[1]]) + 1}]" if mark[1] in files else ""

        text = _MARK.sub(named, question.text)
        if len(pictures) == 1:
            text = re.sub(f"(?m)^{_MARK.pattern}\n|{_MARK.pattern}", "", question.text).strip() or text
        choices = tuple(_MARK.sub(named, each) for each in question.choices)
        if len(set(choices)) < len(choices):
            return replace(read, question=None, why_not=_("The choices must be different, and not empty."))
        return replace(read, question=replace(question, text=text, choices=choices, pictures=pictures))

    def _files(self, text: str) -> dict[str, File]:
        if len(self._marked) > QUIZ_PICTURES_MAX:
            raise BadValue(_("A question can have up to {count} pictures.", count=QUIZ_PICTURES_MAX))
        marks = (each for each in _MARK.findall(text) if int(each) < len(self._marked))
        return {each: self._file(*self._marked[int(each)]) for each in marks}

    def _file(self, address: str, description: str) -> File:
        if address.startswith(("http:", "https:", "//")):
            raise BadValue(_("Its picture is on another website, and not in the file."))
        if not address.startswith("data:"):
            return self._pictures.at(address, description)
        try:
            content = b64decode(address.partition(",")[2])
        except ValueError:
            content = b""
        return self._pictures.add(content, description)
