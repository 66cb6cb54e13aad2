"""Which elements of a page its attributes and style sheets hide."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import count, groupby, pairwise
from operator import itemgetter
from typing import Any

import cssselect2
import tinycss2
from lxml import etree, html

from documents.hidden.findings import Findings
from protos.shared.text_caches import text_cache

STEPS_PER_CHARACTER = 20
"""A selector can make the search try every combination of an element's ancestors."""
NESTING_MAX = 8
_NOT_IN_XML = re.compile(
    "[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufffe\uffff]"
    "|&#(?:x0*(?:[0-8bcef]|1[0-9a-f])|0*(?:[0-8]|1[124-9]|2[0-9]|3[01]));",
    re.IGNORECASE,
)
"""Characters that the parser reads, but refuses to write."""
START_TAG = (
    r"<(?P<name>[A-Za-z][\w:-]*+)"
    r"""(?P<attributes>(?=[\s/>])(?>(?:=\s*+"[^"]*+"|=\s*+'[^']*+'|[^<>=]++|=)*))>"""
)
_TAG_OR_SHEET = re.compile(
    r"<!--.*?(?:-->|\Z)|<script\b.*?(?:</script|\Z)"
    rf"|<style\b(?P<settings>[^<>]*+)>(?P<css>.*?)(?:</style|\Z)|{START_TAG}",
    re.DOTALL | re.IGNORECASE,
)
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
_INHERITED = frozenset({"visibility", "font-size", "color"})
"""An element can show itself again inside one that these hide."""
_WHITE = frozenset({"white", "fff", "ffffff"})
_STATES = frozenset({"hover", "focus", "focus-within", "active", "target", "checked", "has"})
"""Selectors that hold at times, such as after a click."""
_FOR_SCREENS = frozenset({"", "all", "screen", "only screen", "not print"})
_CONTROLS = ("nav", "header", "footer", "button", "select", "label", "svg", "head", "noscript")
_CONTROL_NAME = re.compile(
    "nav|menu|toc|search|sidebar|anchor|headerlink|prompt|button|icon|tooltip", re.IGNORECASE
)

_Setting = tuple[str, bool | None, bool]
"""A property, whether its value hides (None if it may), and whether it is !important."""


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
    sheets = []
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
    styled = root.xpath("//*[@style or @hidden or @color] | //template")
    states, is_complete = {each: _cascade(each, ()) for each in styled}, True
    try:
        matcher = _matcher(tuple(sheets))
        for wrapper in _bounded(root, STEPS_PER_CHARACTER * len(text)).iter_subtree() if sheets else ():
            if matches := matcher.match(wrapper):
                states[wrapper.etree_element] = _cascade(wrapper.etree_element, matches)
    except (ValueError, RecursionError, SyntaxError):
        is_complete = False
    has_colours = any(re.search("(?i)background|bgcolor|stylesheet", each) for each in (text, *sheets))
    found = {}
    for markup, state in states.items():
        if has_colours and state.get("color") is None:
            state.pop("color", None)  # white text may be readable
        if markup.tag != "br" and any(hides is not False for hides in state.values()):
            hiding = {name for name, hides in state.items() if hides}
            for inner in markup.iterdescendants() if hiding & _INHERITED else ():
                hiding -= {name for name in _INHERITED if states.get(inner, {}).get(name) is False}
            found[markup] = bool(hiding)
    return found, is_complete


def hidden_elements(text: str, sheets: Sequence[str], findings: Findings) -> dict[int, Hidden | None]:
    """By the position of their start tags; None for a visible one. It lacks tags that the parser took for
    text."""
    if not (sheets or re.search("(?i)style|hidden|<font|<template", text)):
        return {}
    root = parsed_page(_TAG_OR_SHEET.sub(_with_place, text))
    hidden, is_complete = hidden_markup(root, text, sheets)
    findings.add_marker("" if is_complete else "<style>")
    found: dict[int, Hidden | None] = dict.fromkeys(map(_place, root.iter()))
    for markup, is_certain in hidden.items():
        around = [markup, *markup.iterancestors()]
        following = (_place(each) for outer in around for each in outer.itersiblings())
        parent = around[1].tag if around[1:] else ""
        next_start = next((place for place in following if place > 0), len(text))
        found[_place(markup)] = Hidden(is_certain, _is_content(around), parent, next_start)
    return found


def _place(markup: html.HtmlElement) -> int:
    """-1 for an element that the parser has supplied."""
    return int(markup.get(_PLACE)) if re.fullmatch("[0-9]{1,9}", markup.get(_PLACE, "")) else -1


def _with_place(found: re.Match[str]) -> str:
    return f"<{found['name']} {_PLACE}={found.start()} {found['attributes']}>" if found["name"] else found[0]


def _is_content(around: Sequence[html.HtmlElement]) -> bool:
    markup = around[0]
    if markup.tag in {"html", "body"}:
        return False  # until it has loaded
    if any(each.tag in _CONTROLS for each in around) or _CONTROL_NAME.search(
        f"{markup.get('class')} {markup.get('id')}"
    ):
        return False
    return any(re.search(r"\w", each) for each in markup.itertext()) or markup.find(".//img") is not None


def _bounded(root: html.HtmlElement, steps: int) -> Any:
    """The root for the library's search, which raises ValueError after so many steps."""
    taken = count()

    def walk(start: Any, link: str) -> Iterator[Any]:
        while (start := getattr(start, link)) is not None:
            if next(taken) > steps:
                raise ValueError("the selectors are too complex")
            yield start

    class Wrapper(cssselect2.ElementWrapper):  # type: ignore[misc]
        ancestors = property(partial(walk, link="parent"))
        previous_siblings = property(partial(walk, link="previous"))

    return Wrapper.from_html_root(root)


def _cascade(markup: html.HtmlElement, matches: Iterable[Any]) -> dict[str, bool | None]:
    """Whether each property that is set hides the element. `matches` are sorted by specificity and order."""
    rules: list[tuple[Sequence[_Setting], bool]] = []
    if "hidden" in markup.attrib or markup.tag == "template":
        rules.append(([("display", True, False)], True))
    if markup.tag == "font":
        rules.append((_own_settings(f"color:{markup.get('color', '')}"), True))
    rules += [rule for _specificity, _order, pseudo, rule in matches if not pseudo]
    rules.append((_own_settings(markup.get("style", "")), True))
    state: dict[str, bool | None] = {}
    settings = [(*setting, is_always) for own, is_always in rules for setting in own]
    for name, hides, _is_important, is_always in sorted(settings, key=itemgetter(2)):
        if is_always:
            state[name] = hides
        elif state.get(name) and not hides:
            state[name] = None
    return state


@text_cache(4)
def _matcher(sheets: tuple[str, ...]) -> Any:
    """The cells of a notebook and the chapters of a book have the same sheets."""
    matcher = cssselect2.Matcher()
    for sheet in sheets:
        _add_rules(matcher, tinycss2.parse_stylesheet(sheet, skip_comments=True), "", is_always=True)
    return matcher


def _add_rules(matcher: Any, rules: Sequence[Any], outer: str, *, is_always: bool, depth: int = 0) -> None:
    """`outer` is the selector of the rule around them. `is_always`: it holds on every screen."""
    if depth > NESTING_MAX:
        raise ValueError("the rules are nested too deeply")
    if outer and (settings := _settings(rules)):
        with suppress(cssselect2.SelectorError):  # browsers ignore such a rule too
            for tokens in _split(tinycss2.parse_component_value_list(outer)):
                steady = _without_states(tokens)
                for selector in cssselect2.compile_selector_list(steady):
                    matcher.add_selector(selector, (settings, is_always and steady == tokens))
    for rule in rules:
        if getattr(rule, "content", None) is None:
            continue
        inner, prelude = (
            tinycss2.parse_blocks_contents(rule.content),
            tinycss2.serialize(rule.prelude).strip(),
        )
        if rule.type == "qualified-rule":
            nested = (prelude if "&" in prelude else f"& {prelude}").replace("&", f":is({outer})", 2)
            _add_rules(matcher, inner, nested if outer else prelude, is_always=is_always, depth=depth + 1)
        elif rule.lower_at_keyword in {"media", "supports", "layer", "container"}:
            media = {each.strip() for each in prelude.lower().split(",")}
            holds = rule.lower_at_keyword in {"supports", "layer"} or not media.isdisjoint(_FOR_SCREENS)
            _add_rules(matcher, inner, outer, is_always=is_always and holds, depth=depth + 1)


def _split(tokens: Sequence[Any]) -> list[list[Any]]:
    return [list(part) for is_comma, part in groupby(tokens, lambda each: each == ",") if not is_comma]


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
    return _settings(tinycss2.parse_blocks_contents(style)) if style else ()


def _settings(declarations: Iterable[Any]) -> list[_Setting]:
    found: list[_Setting] = []
    for each in declarations:
        if each.type == "declaration" and each.lower_name in _HIDING:
            token = tinycss2.parse_one_component_value(each.value, skip_comments=True)
            value = getattr(token, "value", "")
            word = _ZERO if value == 0 else str(value).lower()
            is_variable = each.lower_name in {"display", "visibility"} and token.type == "function"
            hides = None if is_variable or word in _WHITE else word in _HIDING[each.lower_name]
            found += [] if word == "inherit" else [(each.lower_name, hides, each.important)]
    return found
