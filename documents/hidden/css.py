"""Which elements of a page its attributes and style sheets hide."""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import groupby, pairwise
from operator import itemgetter
from typing import Any

import cssselect2
import tinycss2
from lxml import etree, html
from tinycss2.color4 import parse_color

from documents.hidden.colours import WHITE, colour_of, looks_alike
from documents.hidden.conditions import mentions_secrets
from documents.hidden.findings import Findings
from protos.shared.text_caches import text_cache

STEPS_PER_CHARACTER = 10
"""A selector can make the search try every combination of an element's ancestors."""
NESTING_MAX = 8
COMPILING_STEPS_MIN = 500_000
"""cssselect2 turns a selector into Python, and each nested search doubles the steps to compile that.
The sheets of a page may take so many, and STEPS_PER_CHARACTER more."""
NESTED_SELECTOR_CHARACTERS_MAX = 300
OFF_SCREEN = -999
_NOT_IN_XML = re.compile(
    "[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufffe\uffff]"
    "|&#(?:x0*(?:[0-8bcef]|1[0-9a-f]|fff[ef])(?![0-9a-f])"
    "|0*(?:[0-8]|1[124-9]|2[0-9]|3[01]|6553[45])(?![0-9]));?",
    re.IGNORECASE,
)
"""Characters that the parser reads, but refuses to write."""
START_TAG = (
    r"<(?P<name>[A-Za-z][\w:-]*+)"
    r"""(?P<attributes>(?=[\s/>])(?>(?:=\s*+"[^"]*+"|=\s*+'[^']*+'|[^<>=]++|=)*))>"""
)
_TAG_OR_SHEET = re.compile(
    r"<!--.*?(?:-->|\Z)|<script\b(?:[^<]*+<)*?(?:/script|[^<]*+\Z)"
    rf"|<style\b(?P<settings>[^<>]*+)>(?P<css>.*?)(?:</style|\Z)|{START_TAG}",
    re.DOTALL | re.IGNORECASE,
)
_HIDING_NAMES = ("hidden", "hide", "is-hidden", "d-none", "invisible")
_HIDING_CLASS = re.compile(rf"""class=["']?(?:[\w:-]++ ){{0,20}}(?:{"|".join(_HIDING_NAMES)})(?![\w-])""")
_LINKED_SHEET = (
    f"@media unknown {{:is(.{', .'.join(_HIDING_NAMES)})"
    ":not([class*=block], [class*=flex], [class*=inline]) {display: none}}"
)
"""What a linked sheet may say, since common ones do. A second class can show the element on wide screens."""
_DATA = re.compile(r"(?<=;base64,)[A-Za-z0-9+/=]++")
"""The fonts and pictures in a sheet, which can be most of it."""
_PLACE = "data-homeroom-place"
_ZERO = "0"
_HIDING = {
    "display": {"none"},
    "visibility": {"hidden", "collapse"},
    "content-visibility": {"hidden"},
    "opacity": {_ZERO},
    "font-size": {_ZERO},
    "color": {"transparent"},
}
_PLACING = frozenset({"height", "max-height", "left", "top", "text-indent"})
_INHERITED = frozenset({"visibility", "font-size", "color"})
"""An element can show itself again inside one that these hide."""
_SHOWN_BY = {"opacity": "animation", "visibility": "animation", "color": "background-clip"}
"""Beside these properties, text may fade in, or take the colours of its background."""
_BACKGROUND = "background"
"""Is in the state of an element on which white text can be read."""
_STATES = frozenset({"hover", "focus", "focus-within", "active", "target", "checked", "has"})
"""Selectors that hold at times, such as after a click."""
_FOR_SCREENS = frozenset({"", "all", "screen", "only screen", "not print"})
_SHOWN_ON_DESKTOPS = re.compile(r"(?:only )?(?:screen and )?(?:print|\(max-[^()]*\))")
"""The author sees what only such media hide."""
CONTROL_WORDS_MAX = 4
_CONTROLS = ("nav", "button", "select", "svg", "head", "noscript")
_CONTROL_NAME = re.compile(
    "(?<![a-z])(?:nav|toc|search|anchor|prompt|icon|sr-only|skip)|menu|sidebar|headerlink|button|tooltip",
    re.IGNORECASE,
)

_Setting = tuple[str, bool | None, bool]
"""A property, whether its value hides (None if it may), and whether it is !important."""
_Rule = tuple[str, Sequence[_Setting], bool]
"""Selectors, their settings, and whether they hold on every screen."""


@dataclass(frozen=True, slots=True)
class Hidden:
    is_certain: bool
    """Otherwise a click, a printer or an inner element may show it."""
    is_content: bool
    """It has words or a picture, and is not a menu or the like."""
    parent: str
    next_start: int
    """The position of the first tag after the element."""


def parsed_page(text: str) -> html.HtmlElement:
    # The text is already decoded. The parser must not read the encoding from a meta element.
    parser = html.HTMLParser(encoding="utf-8", no_network=True, remove_comments=True, remove_pis=True)
    root = etree.fromstring(_NOT_IN_XML.sub(" ", text).encode(errors="replace") or b" ", parser)
    return html.Element("html") if root is None else root


def hides_itself(markup: html.HtmlElement) -> bool:
    """Whether its own attributes remove the element, whatever the style sheets say."""
    said = [hides for name, hides, _ in _own_settings(markup.get("style", "")) if name == "display"]
    return bool(said[-1]) if said else "hidden" in markup.attrib


def sheets_in(text: str) -> list[str]:
    is_guessed = re.search(r"(?i)\brel=\W?stylesheet", text) and _HIDING_CLASS.search(text)
    sheets = [_LINKED_SHEET] if is_guessed else []
    for found in _TAG_OR_SHEET.finditer(text) if re.search("(?i)<style", text) else ():
        if found["css"]:
            media = re.search(r"""(?i)\bmedia\s*=\s*["']?([^"']*)""", found["settings"])
            sheets.append(f"@media {media[1]} {{{found['css']}}}" if media else found["css"])
    return sheets


def hidden_markup(
    root: html.HtmlElement, text: str, sheets: Sequence[str]
) -> tuple[dict[html.HtmlElement, bool], bool]:
    """The elements of a parsed text that may be hidden, each with whether that is certain. Also returns
    whether the sheets were applied: they can be too complex."""
    for table in root.xpath("//table[tr]") if sheets else ():
        rows = table.findall("tr")
        rows[0].addprevious(body := html.Element("tbody"))  # as browsers do
        body.extend(rows)
    styled = root.xpath("//*[@style or @hidden or @color or @bgcolor] | //template | //dialog")
    states, is_complete = {each: _cascade(each, ()) for each in styled}, True
    rules = _sheet_rules(tuple(sheets))
    try:
        suspects, matched = set(), set()
        # Most rules hide nothing. They matter only in an element that another one may hide.
        for wrapper in _bounded(root, STEPS_PER_CHARACTER * len(text)).iter_subtree() if sheets else ():
            markup = wrapper.etree_element
            is_suspect = markup.getparent() in suspects or {*states.get(markup, {}).values()} - {False}
            if is_suspect or rules.hiding.match(wrapper):
                states[markup] = state = _cascade(markup, rules.all.match(wrapper))
                for outer in wrapper.ancestors if state.get("color", False) is None else ():
                    if outer.etree_element not in matched:
                        states[outer.etree_element] = _cascade(outer.etree_element, rules.all.match(outer))
                        matched.add(outer.etree_element)
                if markup.getparent() in suspects or any(map(state.get, _INHERITED)):
                    suspects.add(markup)
    except ValueError, RecursionError:
        is_complete = False
    found = {}
    for markup, state in states.items():
        around = (markup, *markup.iterancestors()) if state.get("color", False) is None else ()
        if any(_BACKGROUND in states.get(each, ()) for each in around):
            del state["color"]
        if markup.tag != "br" and any(hides is not False for hides in state.values()):
            hiding = {name for name, hides in state.items() if hides}
            for inner in markup.iterdescendants() if hiding & _INHERITED else ():
                hiding -= {name for name in _INHERITED if states.get(inner, {}).get(name) is False}
            found[markup] = bool(hiding)
    return found, is_complete and rules.is_complete


def hidden_elements(text: str, sheets: Sequence[str], findings: Findings) -> dict[int, Hidden | None]:
    """By the position of their start tags; None for a visible one. It lacks tags that the parser took for
    text."""
    if not (sheets or re.search("(?i)style|hidden|<font|<template|<dialog", text)):
        return {}
    root = parsed_page(_TAG_OR_SHEET.sub(_with_place, text))
    hidden, is_complete = hidden_markup(root, text, sheets)
    findings.add_marker("" if is_complete else "<style>")
    found: dict[int, Hidden | None] = dict.fromkeys(map(_place, root.iter()))
    for markup, is_certain in hidden.items():
        around = [markup, *markup.iterancestors()]
        following = (_place(each) for outer in around for each in outer.itersiblings())
        parent = next((each.tag for each in around[1:] if each.tag != "tbody" or _place(each) >= 0), "")
        next_start = next((place for place in following if place > 0), len(text))
        found[_place(markup)] = Hidden(is_certain, _is_content(around), parent, next_start)
    return found


def first_hidden_by(sheet: str, text: str) -> str:
    """The start tag of the first element with content that only this sheet hides; empty if there is none."""
    alone = hidden_elements(text, (), Findings())
    for place, hidden in hidden_elements(text, [sheet], Findings()).items():
        if hidden and hidden.is_certain and hidden.is_content and place >= 0 and not alone.get(place):
            return text[place : text.find(">", place) + 1]
    return ""


def _place(markup: html.HtmlElement) -> int:
    """-1 for an element that the parser has supplied."""
    return int(place) if (place := markup.get(_PLACE, "")[:9]).isdecimal() else -1


def _with_place(found: re.Match[str]) -> str:
    return f"<{found['name']} {_PLACE}={found.start()} {found['attributes']}>" if found["name"] else found[0]


def _is_content(around: Sequence[html.HtmlElement]) -> bool:
    markup = around[0]
    if markup.tag in {"html", "body"}:
        return False  # until it has loaded
    if any(each.tag in _CONTROLS for each in around) or _CONTROL_NAME.search(
        f"{markup.get('class')} {markup.get('id')}"
    ):
        # A menu has links and short labels.
        words = " ".join(markup.xpath(".//text()[not(ancestor::a or parent::script or parent::style)]"))
        return (
            len(words.split()) > CONTROL_WORDS_MAX or bool(re.search(r"\d", words)) or mentions_secrets(words)
        )
    return any(re.search(r"\w", each) for each in markup.itertext()) or bool([*markup.iter("img")])


def _bounded(root: html.HtmlElement, steps: int) -> Any:
    """The root for the library's search, which raises ValueError after so many steps."""
    weight = 1

    def walk(start: Any, link: str) -> Iterator[Any]:
        while (start := getattr(start, link)) is not None:
            start.spend()
            yield start

    class Wrapper(cssselect2.ElementWrapper):  # type: ignore[misc]
        ancestors = property(partial(walk, link="parent"))
        previous_siblings = property(partial(walk, link="previous"))

        def spend(self, times: int = 1, new_weight: int = 0) -> None:
            nonlocal steps, weight
            weight = new_weight or weight
            if (steps := steps - times * weight) < 0:
                raise ValueError("the selectors are too complex")

        def iter_children(self) -> Any:
            self.spend(len(self.etree_children))
            return super().iter_children()

    return Wrapper.from_html_root(root)


def _counted(test: Callable[[Any], bool], source: str) -> Callable[[Any], bool]:
    """The steps of a long selector weigh more, and one that counts siblings has a step for each."""
    weight, counts_siblings = 1 + len(source) // 50, "of-type" in source.lower()

    def counted(wrapper: Any) -> bool:
        wrapper.spend(len(wrapper.etree_siblings) if counts_siblings else 1, weight)
        return test(wrapper)

    return counted


def _cascade(markup: html.HtmlElement, matches: Iterable[Any]) -> dict[str, bool | None]:
    """Whether each property that is set hides the element. `matches` are sorted by specificity and order."""
    rules: list[tuple[Sequence[_Setting], bool]] = []
    if "hidden" in markup.attrib or markup.tag == "template":
        rules.append(([("display", True, False)], True))
    elif markup.tag == "dialog" and "open" not in markup.attrib:
        rules.append(([("display", None, False)], True))
    for attribute, name in (("color", "color"), ("bgcolor", _BACKGROUND)):
        if value := markup.get(attribute):
            rules.append((_own_settings(f"{name}:{value}"), True))
    rules += [rule for _specificity, _order, pseudo, rule in matches if not pseudo]
    rules.append((_own_settings(markup.get("style", "")), True))
    state: dict[str, bool | None] = {}
    settings = [(*setting, is_always) for own, is_always in rules for setting in own]
    for name, hides, _is_important, is_always in sorted(settings, key=itemgetter(2)):
        if is_always:
            state[name] = hides
        elif bool(state.get(name)) != bool(hides):
            state[name] = None
    return state


class _SheetRules:
    """The rules that bear on what is hidden."""

    def __init__(self, sheets: tuple[str, ...]) -> None:
        self.hiding, self.all = cssselect2.Matcher(), cssselect2.Matcher()
        self.is_complete = True
        self._steps_left = COMPILING_STEPS_MIN + STEPS_PER_CHARACTER * sum(map(len, sheets))
        for sheet in sheets:
            try:
                for rule in _rules(
                    tinycss2.parse_stylesheet(_DATA.sub("", sheet), skip_comments=True), "", is_always=True
                ):
                    self._add(*rule)
            except Exception:  # the libraries fail in many ways on broken CSS
                self.is_complete = False

    def _add(self, selectors: str, settings: Sequence[_Setting], is_always: bool) -> None:
        may_hide = any(hides is not False for _, hides, _ in settings)
        for tokens in _split(tinycss2.parse_component_value_list(selectors)):
            steady = _without_states(tokens)
            steps = len(tinycss2.serialize(steady)) << _nested_searches(steady)
            if steps > self._steps_left:
                self.is_complete = False
                continue
            self._steps_left -= steps
            with suppress(cssselect2.SelectorError):  # such as the states of a form's fields
                (selector,) = cssselect2.compile_selector_list(steady)
                selector.test = _counted(selector.test, tinycss2.serialize(steady))
                for matcher in (self.all, self.hiding) if may_hide else (self.all,):
                    matcher.add_selector(selector, (settings, is_always and steady == tokens))


_sheet_rules = text_cache(4)(_SheetRules)
"""The cells of a notebook and the chapters of a book have the same sheets."""


def _rules(rules: Sequence[Any], outer: str, *, is_always: bool, depth: int = 0) -> Iterator[_Rule]:
    """`outer` is the selector of the rule around them."""
    if outer and (settings := _settings(rules)):
        yield outer, settings, is_always
    for rule in rules:
        if getattr(rule, "content", None) is None:
            continue
        if depth == NESTING_MAX or len(outer) > NESTED_SELECTOR_CHARACTERS_MAX:
            raise ValueError("the rules are nested too deeply")
        inner = tinycss2.parse_blocks_contents(rule.content)
        prelude = tinycss2.serialize(rule.prelude).strip()
        if rule.type == "qualified-rule":
            nested = (prelude if "&" in prelude else f"& {prelude}").replace("&", f":is({outer})", 2)
            yield from _rules(inner, nested if outer else prelude, is_always=is_always, depth=depth + 1)
        elif rule.lower_at_keyword in {"media", "supports", "layer", "container"}:
            media = {each.strip() for each in prelude.lower().split(",")}
            holds = rule.lower_at_keyword in {"supports", "layer"} or not media.isdisjoint(_FOR_SCREENS)
            only_shows = all(map(_SHOWN_ON_DESKTOPS.fullmatch, media))
            for found, own, always in _rules(inner, outer, is_always=is_always and holds, depth=depth + 1):
                yield found, [each for each in own if not (only_shows and each[1])], always


def _split(tokens: Sequence[Any]) -> list[list[Any]]:
    return [list(part) for is_comma, part in groupby(tokens, lambda each: each == ",") if not is_comma]


def _nested_searches(tokens: Sequence[Any]) -> int:
    """About how many searches among ancestors, siblings or descendants lie within each other."""
    around = ["+", *tokens, "+"]
    own = sum(
        each == "~" or (each.type == "whitespace" and not any(sign in (before, after) for sign in ">+~"))
        for before, each, after in zip(around, tokens, around[2:], strict=False)
    )
    inner = (part for token in tokens if token.type == "function" for part in _split(token.arguments))
    return own + max((1 + _nested_searches(part) for part in inner), default=0)


def _without_states(tokens: Sequence[Any]) -> list[Any]:
    """The selector as it is while its states hold."""
    always = tinycss2.parse_one_component_value("is(*)")
    return [
        always
        if before == ":" and getattr(token, "lower_value", getattr(token, "lower_name", "")) in _STATES
        else token
        for before, token in pairwise([None, *tokens])
    ]


@text_cache(256)
def _own_settings(style: str) -> Sequence[_Setting]:
    try:
        return _settings(tinycss2.parse_blocks_contents(style))
    except Exception:  # such as a number with thousands of digits
        return [("display", None, False)]


def _settings(rules: Iterable[Any]) -> list[_Setting]:
    declarations = [each for each in rules if each.type == "declaration"]
    names = " ".join({each.lower_name for each in declarations})
    found: dict[tuple[str, bool], bool | None] = {}
    for each in declarations:
        name = "font-size" if each.lower_name == "font" else each.lower_name
        is_background = name.removesuffix("-color") in {_BACKGROUND, "background-image", "background-clip"}
        if not (is_background or name in _HIDING or name in _PLACING):
            continue
        token = tinycss2.parse_one_component_value(each.value, skip_comments=True)
        value = getattr(token, "value", "")
        word = _ZERO if value == 0 else str(value).lower()
        if is_background:
            is_white = any(_may_hide("color", part) for part in each.value)
            is_empty = word == "none" or (token.type == "error" and not any(map(_paints, each.value)))
            found |= {} if is_empty or is_white else {(_BACKGROUND, False): False}
        elif name in _PLACING:
            is_flat = name.endswith("height") and word == _ZERO and "overflow" in names
            if is_flat or (token.type == "dimension" and token.value <= OFF_SCREEN):
                found[name, each.important] = None
        elif name == "color" and token.type == "error":
            if any(_may_hide(name, part) for part in each.value):
                found[name, each.important] = None
        elif word != "inherit" and (name, word) != ("display", "hidden"):
            hides = word in _HIDING[name]
            is_unclear = _SHOWN_BY.get(name, "?") in names if hides else _may_hide(name, token)
            found[name, each.important] = None if is_unclear else hides
    return [(name, hides, is_important) for (name, is_important), hides in found.items()]


def _paints(token: Any) -> bool:
    """Whether a part of a background is a colour or a picture, and not only its position."""
    return token.type in {"url", "function"} or parse_color(token) is not None


def _may_hide(name: str, token: Any) -> bool:
    """Whether the value is a variable, or a colour that is invisible on white."""
    if name != "color":
        return name in {"display", "visibility"} and token.type == "function"
    return getattr(parse_color(token), "alpha", 1) == 0 or looks_alike(colour_of(token.serialize()), WHITE)
