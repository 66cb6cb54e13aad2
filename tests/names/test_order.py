"""The order of people in lists."""

import pytest

from documents.language.name_order import by_family_name


@pytest.mark.parametrize(
    ("family", "names"),
    [
        ("chen", ["Mei-Ling Chen", "Chen, Mei-Ling", "CHEN Mei-Ling", "MEI-LING CHEN", "Mei Chen (mei2)"]),
        ("berg", ["Jan van der Berg", "van der Berg, Jan", "Berg, Jan van der", "Dr. Jan van der Berg"]),
        ("van dyke", ["Dick Van Dyke", "Van Dyke, Dick"]),
        ("king", ["Martin Luther King Jr.", "Martin King, Jr., PhD", "King, Jr., Martin", "Martin King III"]),
        ("okonkwo", ["Prof. Dr. Chidinma Okonkwo", "Dr. Okonkwo", "Okonkwo", "C. N. Okonkwo (she, her)"]),
        ("garcia marquez", ["García Márquez, Gabriel", "Gabriel GARCÍA MÁRQUEZ"]),
        ("obrien", ["Siobhán O’Brien", "Pat O'Brien", 'Patrick "Pat, PB" O\'Brien']),
        ("ostergard", ["Søren Østergård"]),
        ("farsi", ["Layla al-Farsi"]),
        ("morrison", ["Van Morrison", "JP Morrison"]),
        ("le", ["Thanh Le", "Le"]),
        ("王", ["王 小明", "王，小明"]),
        ("", ["", "🙂", ",", "()"]),
    ],
)
def test_the_family_name_is_found_however_the_name_is_written(family: str, names: list[str]) -> None:
    assert [by_family_name(name)[0] for name in names] == [family] * len(names)


def test_given_names_then_numbers_then_usernames_order_a_family() -> None:
    people = [("Zoe Lee", "a"), ("Ann Leeds", "b"), ("Ben Lee (d)", "d"), ("Ben Lee (c)", "c")]
    people += [("Student 10", "e"), ("Student 9", "f"), ("Émile Élan", "g")]
    assert "".join(each[1] for each in sorted(people, key=lambda each: by_family_name(*each))) == "gcdabfe"
