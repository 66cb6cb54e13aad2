"""Which people a text names."""

import pytest

from documents.language.person_names import people_named_in


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ("My partner Ben Lee does nothing. What can I do?", True),
        ("ben lee does nothing", True),
        ("my partner ben does nothing", True),
        ("Is Lee's part graded as well?", True),
        ("May I work without blee7?", True),
        ("Which benefits does a lee shore have?", False),
        ("Will you grade A1 soon?", False),
    ],
)
def test_people_are_found_in_a_question(text: str, named: bool) -> None:
    found = people_named_in(text, {"blee7": "Ben Lee", "wma": "Will Ma"})
    assert found == (["Ben Lee (blee7)"] if named else [])


def test_a_name_is_found_without_its_accents_and_umlauts() -> None:
    for text in ("jose does nothing", "Is Mueller in my team?", "Muller's part is missing"):
        assert people_named_in(text, {"jm7": "José Müller"}) == ["José Müller (jm7)"]


def test_a_full_name_does_not_name_others_who_share_a_part_of_it() -> None:
    names = {"alee": "Ann Lee", "blee": "Ben Lee", "bmason": "Ben Mason"}
    assert people_named_in("Ben Lee copies.", names) == ["Ben Lee (blee)"]
    assert people_named_in("Ben Lee copies from Mason.", names) == ["Ben Lee (blee)", "Ben Mason (bmason)"]
