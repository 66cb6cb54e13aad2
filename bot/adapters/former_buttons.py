"""Finds what a script of an earlier release means by the label of a button.

These labels are what the releases showed, so they do not follow the catalog."""

import re
from collections.abc import Reversible

from bot.adapters.former_labels import present_labels
from bot.core.messages import Button

_ID = r"[AMNQRS]\d+"
_LISTS = {"A": "assignments", "M": "materials", "N": "announcements", "R": "regrades", "S": "submissions"}
_OPENS = r"(assignments|materials|submissions|questions|faq|gaps|regrades|announcements|news|grades):{id}"
_PICK = r"pick:\w+:\d+:"
_RENAMED = {
    "Open {id}|{id} öffnen": _OPENS,
    "{id}: .+": f"{_OPENS}|{_PICK}{{id}}",
    "Open it": r"materials:M\d+",
    "(Replaces|Ersetzt) {id}": f"{_PICK}{{id}}",
    r"Release (\d+|the) grades? of {id}|.*Bewertung.* {id} freigeben": "release:{id}(:~.+)?",
    "Make a sign-in link|Anmeldelink erstellen|Make another|Einen anderen erstellen": "linkcode:.+",
    "Everybody who has no way in yet|Alle, die noch keinen Zugang haben": f"(linkcode:|{_PICK})newcomers",
    "I have none yet|Ich habe noch keines": f"{_PICK}-",
    "Put into the FAQ|In die FAQ stellen": r"publish:Q\d+",
    "Take out of the FAQ|Aus den FAQ nehmen": r"publish:Q\d+:faq=no",
    "Grade in a row|Am Stück bewerten": r"gradenext(:section=[^:]+)?(:A\d+)?",
    "Add it to .+": rf"{_PICK}v\d.*",
    "Answer": r"resolve:R\d+:close=no",
    "Resolved|Erledigt": r"resolve:Q\d+",
    "Close it|Abschließen": r"resolve:R\d+",
    "Ask to look again|Um Durchsicht bitten|Add something|Etwas hinzufügen": r"regrade:A\d+",
    "Give more time|Mehr Zeit geben": r"extend:A\d+",
    "Message these students|Diesen Studierenden schreiben": "message:(students|outstanding)=.+",
    "Look again|Noch einmal nachsehen": "status|cluster",
    "Release all drafts|Alle Entwürfe freigeben": r"release:\*",
    "Include drafts|Entwürfe einschließen": "gradebook:[^:]+:drafts=yes",
    "PDF": r"materials:file=yes:M\d+",
}
"""A pattern for the data of the recent button that has taken the place of each label."""
_CALLS = {
    "(Open|All of|Next:|Weiter:|Closest section:|Nächster Abschnitt:) {id}(, .+)?": "{list}:{id}",
    "{id}(, .+)? (öffnen|ganz)": "{list}:{id}",
    "(Grade|Change) {id}|{id} (bewerten|ändern)": "grade:{id}",
    "Answer {id}|{id} beantworten": "answer:{id}",
    "Withdraw {id}|{id} zurückziehen": "withdrawmaterial:{id}",
    "People": "users",
    "Add a person|Person aufnehmen": "adduser",
    "Make their sign-in links|Ihre Anmeldelinks erstellen": "linkcode:newcomers",
    "Course servers in detail|Kursserver im Einzelnen": "cluster",
    r"Hand over to \S+": "cluster:transfer:{last}",
    "Set an assignment|Eine Aufgabe stellen": "newassignment",
    "Course from a folder|Kurs aus einem Ordner": "sync",
    "Requests to look again|Bitten um Durchsicht": "regrades",
    "CSV file, one row a grade|CSV-Datei, eine Zeile je Bewertung": "gradebook:long",
    "A digest at 18:00|Zusammen um 18 Uhr": "settings:digest=18",
    "Draft a quiz|Ein Quiz entwerfen": "draftquiz",
    "All requests|Alle Anfragen": "approve:list",
}
"""The command of each label that says everything itself, and so needs no button."""


def former_button(label: str, recent: Reversible[Button]) -> Button | None:
    present = [_words(each) for each in (label, *present_labels(label))]
    if reworded := next((each for each in reversed(recent) if _words(each.label) in present), None):
        return reworded
    if _fits("Join the team for {id}|Ins Team für {id}", label):  # the data names only the team
        teams = {each.data.split(":")[1]: each for each in recent if re.match(r"team:\w+:join", each.data)}
        return teams.popitem()[1] if len(teams) == 1 else None
    item = found[0] if (found := re.search(_ID, label)) else ""
    words = {"id": item, "list": _LISTS.get(item[:1], "questions"), "last": label.rpartition(" ")[2]}
    wanted = [data.format_map(words) for former, data in _RENAMED.items() if _fits(former, label)]
    renamed = (each for data in wanted for each in reversed(recent) if re.fullmatch(data, each.data))
    calls = (Button(label, call.format_map(words)) for former, call in _CALLS.items() if _fits(former, label))
    return next(renamed, None) or next(calls, None)


def _fits(former: str, label: str) -> bool:
    return re.fullmatch(former.format(id=_ID), label) is not None


def _words(label: str) -> list[str]:
    """The same for "Gupta, Priya's Essay" and "Priya Gupta · Essay", whose names are written differently."""
    return sorted(label.replace("'s ", " ").replace(",", "").replace(";", "").replace(" · ", " ").split())
