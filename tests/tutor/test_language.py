"""Detecting questions in another language than the materials."""

from pathlib import Path

import pytest

from tutor.language import wrong_language_reply
from tutor.types import Passage

ENGLISH = (
    "A quorum is what every write needs: the leader waits until a majority of the servers has stored it. "
    "How long this takes depends on the disks, and on the network between them."
)
GERMAN = (
    "Ein Quorum ist das, was jeder Schreibvorgang braucht: Der Leader wartet, bis die Mehrheit ihn "
    "gespeichert hat. Wie lange das dauert, hängt von den Platten ab und vom Netz zwischen ihnen."
)
ASKED = {
    "auf Englisch": [
        "Was ist ein Quorum?",
        "wie funktioniert raft",
        "Warum Raft?",
        "Nenne ein Beispiel für write skew",
    ],
    "en anglais": ["C'est quoi un snapshot ?", "comment marche raft", "Pourquoi une majorité ?"],
    "en inglés": ["¿Qué es un quórum?", "como funciona raft", "¿Para qué sirve el log?"],
    "in inglese": ["Cos'è un quorum?", "Come funziona Raft?", "perche serve una maggioranza"],
    "em inglês": ["O que é um quórum?", "Como funciona o Raft?", "Quantos servidores são precisos?"],
    "in het Engels": ["Wat is een quorum?", "Hoe werkt Raft?", "waarom is een meerderheid nodig"],
    "po angielsku": ["Co to jest kworum?", "jak dziala raft", "Ile serwerów potrzeba?"],
    "v angličtině": ["Co je to kvorum?", "Jak funguje Raft?", "K čemu slouží log?"],
    "på engelska": ["Vad är ett kvorum?", "Hur fungerar Raft?"],
    "på engelsk": ["Hvad er et kvorum?", "Hvordan virker Raft?", "Hva er et kvorum?"],
    "englanniksi": ["Mikä on kvoorumi?", "Miten Raft toimii?"],
    "angolul": ["Mi az a kvórum?", "Hogyan működik a Raft?"],
    "în engleză": ["Ce este un cvorum?", "Cum funcționează Raft?"],
    "İngilizce": ["Quorum nedir?", "Raft nasıl çalışır?"],
    "στα αγγλικά": ["Τι είναι το quorum;", "Πώς λειτουργεί το Raft;"],
    "на английском языке": ["Что такое кворум?", "Как работает Raft?"],
    "англійською": ["Що таке кворум?", "Як працює Raft?"],
}
STUDENTS = Path(__file__).parents[2] / "training" / "student_questions"


def asked_of(text: str, query: str) -> str:
    return wrong_language_reply(query, [Passage("M1", "", "", "", text, 1.0)])


@pytest.mark.parametrize(("named", "query"), [(named, query) for named, of in ASKED.items() for query in of])
def test_replies_to_a_foreign_question_in_its_language(named: str, query: str) -> None:
    assert asked_of(ENGLISH, query).count(named) == 2


def test_names_the_language_of_the_materials() -> None:
    assert asked_of(GERMAN, "What is a quorum?").endswith("They are in German: please ask in German.")
    assert "en allemand" in asked_of(GERMAN, "Comment fonctionne Raft ?")


@pytest.mark.parametrize(
    ("text", "query"),
    [
        (GERMAN, "Was ist ein Quorum?"),
        (GERMAN, "warum raft"),
        (GERMAN, "Quorum"),
        (ENGLISH, "fsync vs write"),
        (ENGLISH, "Was the log lost?"),
        (ENGLISH, "What does “Warum ist das so?” mean?"),
        (ENGLISH, "El Niño"),
        (f"{ENGLISH} {GERMAN}", "Was ist ein Quorum?"),
        (f"{ENGLISH} {GERMAN}", "What is a quorum?"),
        ("", "Was ist ein Quorum?"),
        ("Raft 42", "Was ist ein Quorum?"),
    ],
)
def test_does_not_reply_if_the_language_is_known_or_uncertain(text: str, query: str) -> None:
    assert asked_of(text, query) == ""


@pytest.mark.slow
def test_recognises_a_thousand_english_questions() -> None:
    lines = [line for path in sorted(STUDENTS.glob("*.tsv")) for line in path.read_text("utf-8").splitlines()]
    queries = [line.partition("\t")[2] for line in lines if "\t" in line][::20]
    assert len(queries) > 1_000
    assert [query for query in queries if asked_of(ENGLISH, query)] == []
