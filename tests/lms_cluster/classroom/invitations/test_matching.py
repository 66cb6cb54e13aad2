"""Which student an introduction means."""

import pytest

from documents.language.person_names import Similarity
from lms_cluster.classroom.invitations.introductions import read_introduction
from lms_cluster.classroom.invitations.matching import ClassIndex
from lms_cluster.classroom.invitations.proofs import Student

CLASS = ClassIndex(
    [
        Student("jgarcia", "José María García López", "0047110", "jose.garcia@uni.example"),
        Student("jmueller", "Jürgen Müller", "s2024001", ""),
        Student("rmiller", "Miller, Robert", "20-123-456", ""),
        Student("mchen", "Mei-Ling Chen", "", ""),
        Student("sob", "Siobhán O'Brien", "", ""),
        Student("ben", "Ben Lee", "1001", ""),
        Student("ben2", "Ben Lee", "1002", ""),
        Student("wang", "王伟", "", ""),
        Student("olga", "Ольга Иванова", "", ""),
        Student("ab123", "Ann Brown", "", ""),
        Student("t7", "Tester 7", "", ""),
        Student("t8", "Tester 8", "", ""),
        Student("omar", "K. Omar Said", "", ""),
    ]
)


@pytest.mark.parametrize(
    ("username", "fit", "introductions"),
    [
        ("jgarcia", Similarity.EXACT, "jose garcia|GARCIA LOPEZ, Jose|47110|Jose.Garcia@uni.example|jgarcia"),
        (
            "jgarcia",
            Similarity.EXACT,
            "Hi, I'm José García (student number 0047110)|jgarcia@mail.uni.example",
        ),
        ("jgarcia", Similarity.SIMILAR, "Pepe García|J. García|José García, jose99@mail.example"),
        ("jmueller", Similarity.EXACT, "Juergen Mueller|muller jurgen|2024001|Matrikelnr. 2024 001"),
        ("jmueller", Similarity.EXACT, "Hallo, ich heiße Jürgen Müller. Danke! 🙂|Müller S2024001"),
        (
            "jmueller",
            Similarity.SIMILAR,
            "Jürgen Mülller|Jürgen Karl Müller|Jrügen Müller|Jürgen Müller 999999",
        ),
        ("jmueller", Similarity.PARTIAL, "Jürgen|Müller|Petra Müller"),
        ("rmiller", Similarity.EXACT, "Robert Miller|20123456|20-123-456"),
        ("rmiller", Similarity.SIMILAR, "Bob Miller|rob miller"),
        ("mchen", Similarity.EXACT, "Chen Meiling|mei ling chen"),
        ("sob", Similarity.EXACT, "Siobhan OBrien|siobhan o’brien"),
        ("ben2", Similarity.EXACT, "Ben Lee 1002|ben2|1002, Ben"),
        ("wang", Similarity.EXACT, "王伟|王 伟|wang"),
        ("olga", Similarity.EXACT, "иванова ольга"),
        ("ab123", Similarity.EXACT, "AB123|Ann Brown ab123"),
        ("t7", Similarity.EXACT, "tester 7"),
        ("omar", Similarity.PARTIAL, "Omar Khan"),
    ],
)
def test_people_are_found_as_they_introduce_themselves(
    username: str, fit: Similarity, introductions: str
) -> None:
    for typed in introductions.split("|"):
        assert CLASS.match(typed)[:2] == (fit, (username,)), typed


def test_nobody_is_chosen_if_several_students_fit_or_name_and_number_disagree() -> None:
    assert CLASS.match("Ben Lee").usernames == CLASS.match("ben").usernames == ("ben", "ben2")
    assert CLASS.match("Robert Miller 1001")[:2] == (Similarity.PARTIAL, ("ben", "rmiller"))
    assert CLASS.match("Eve Stranger 1001")[:2] == (Similarity.PARTIAL, ("ben",))
    assert CLASS.match("1001 or 1002").fit is Similarity.PARTIAL
    for typed in ("Eve Stranger", "4711", "?", "🙂", "@", "eve@uni.example"):
        assert CLASS.match(typed)[:2] == (Similarity.NONE, ()), typed


@pytest.mark.parametrize(
    ("typed", "name", "username"),
    [
        ("hi, my name is ada lovelace.", "Ada Lovelace", "ada.lovelace"),
        ("Müller, Jürgen (4711)", "Jürgen Müller", "juergen.mueller"),
        ("Ian McEwan, ian@uni.example", "Ian McEwan", "ian.mcewan"),
        ("王伟", "王伟", "student"),
        ("4711", "", "student"),
    ],
)
def test_a_new_account_gets_the_name_alone(typed: str, name: str, username: str) -> None:
    introduction = read_introduction(typed)
    assert (introduction.display_name, introduction.username) == (name, username)
