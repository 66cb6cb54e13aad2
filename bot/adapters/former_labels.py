"""The labels of released buttons that have been reworded. Scripts can still press them."""

import re
from collections.abc import Iterator

from bot.core.i18n import LANGUAGES, translation, using_language

REWORDED: tuple[tuple[str, str, str], ...] = (
    ("Send under my name", "Unter meinem Namen senden", "Add my name"),
    ("Send without my name", "Ohne meinen Namen senden", "Remove my name"),
    ("Change", "Ändern", "Edit"),
    ("Correct it", "Berichtigen", "Edit"),
    ("Correct it", "Berichtigen", "Correct the tutor's answer"),
    ("Withdraw it", "Material zurückziehen", "Withdraw"),
    ("Reword", "Umformulieren", "Edit the text"),
    ("Change the question", "Frage ändern", "Edit the question"),
    ("Change the FAQ's question", "Frage in den FAQ ändern", "Edit the FAQ question"),
    ("Change the FAQ's answer", "Antwort in den FAQ ändern", "Edit the FAQ answer"),
    ("Change review {number}", "Review {number} ändern", "Edit review {number}"),
    ("Change comment {number}", "Kommentar {number} ändern", "Edit comment {number}"),
    ("Change the comment", "Kommentar ändern", "Edit the comment"),
    ("Change the quiz", "Quiz ändern", "Edit the quiz"),
    ("Correct the questions", "Fragen korrigieren", "Edit the questions"),
    ("Change: {name}", "Ändern: {name}", "Rate {name} again"),
    ("Change the time", "Zeitpunkt ändern", "Reschedule"),
    ("Remove the time", "Zeitpunkt entfernen", "Unschedule"),
    ("Release it to {student}", "Für {student} freigeben", "Release to {student}"),
    ("Make a column of their own", "Eigene Spalte anlegen", "Add as a separate grade"),
    ("Multiply the teams' grades", "Punkte der Teams multiplizieren", "Adjust the team grades"),
    ("Make the draft grades", "Bewertungsentwürfe erstellen", "Save as draft grades"),
    ("Put into the gradebook", "Ins Notenbuch übernehmen", "Add to the gradebook"),
    ("Do without the code", "Auf den Code verzichten", "Turn off the room code"),
    ("Get the files", "Dateien holen", "Download the files"),
    ("Type the points", "Punkte eingeben", "Enter the points"),
    ("Turn it off", "Ausschalten", "Turn off"),
    ("Turn it on", "Einschalten", "Turn on"),
    ("Draw random teams of {size}", "{size}er-Teams auslosen", "Create random teams of {size}"),
    ("One file, with gaps", "Eine Datei, mit Lücken", "One file, with empty cells"),
)
"""The former label in English and in German, and the present one as it is written in the code. The present
label can use the placeholders of the former. If it is as common as "Edit", so that it could mean another
button, name the button's data in `former_buttons` instead."""

_PLACEHOLDER = re.compile(r"\\\{(\w+)\\\}")
"""In an escaped label."""


def present_labels(label: str) -> Iterator[str]:
    for *former, present in REWORDED:
        for language, text in zip(LANGUAGES, former, strict=True):
            if found := re.fullmatch(_PLACEHOLDER.sub(r"(?P<\1>.+)", re.escape(text)), label):
                with using_language(language):
                    translated = translation(present)
                yield translated.format_map(found.groupdict())
