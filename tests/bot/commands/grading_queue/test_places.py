"""Places as a grader types them."""

from datetime import UTC, datetime

import pytest

from bot.arguments.places import parse_place, place_word
from bot.client import File, MarkPlace, Submission
from bot.core.bad_values import BadValue
from bot.replies.mark_lines import place_text

FILES = {"sort.py": "a1", "my scan.pdf": "b2", "lab.ipynb": "c3"}
WORK = Submission(
    text="Typed.",
    files=tuple(File(name=name, sha256=sha256) for name, sha256 in FILES.items()),
    submitted_at=datetime(2026, 11, 3, tzinfo=UTC),
)
PACKED = [MarkPlace(sha256="d4", member=path) for path in ("a/main.c", "b/main.c", "b/util.c")]


@pytest.mark.parametrize(
    ("words", "place"),
    [
        ("sort.py:12–14", MarkPlace(sha256="a1", first_line=12, last_line=14)),
        ("Sort.py, Zeile 3", MarkPlace(sha256="a1", first_line=3, last_line=3)),
        ("text:2", MarkPlace(first_line=2, last_line=2)),
        ("Page 2", MarkPlace(sha256="b2", page=2)),
        ("“my scan.pdf” page 2@1,2,3,4", MarkPlace(sha256="b2", page=2, x=1, y=2, width=3, height=4)),
        ("cell 3", MarkPlace(sha256="c3", cell=3)),
        ("a1/page 1:2.png:page 1@5,6", MarkPlace(sha256="a1", member="page 1:2.png", page=1, x=5, y=6)),
    ],
)
def test_a_place_is_read_and_written(words: str, place: MarkPlace) -> None:
    assert parse_place(words, WORK) == parse_place(place_word(place), WORK) == place


def test_the_end_of_a_path_names_a_file_in_an_archive() -> None:
    assert parse_place("util.c:1", WORK, PACKED).member == "b/util.c"


@pytest.mark.parametrize(
    "words", ["line 3", "main.c:1", "other.py:1", "sort.py:0", "sort.py:5-3", "page", "3"]
)
def test_an_unclear_place_is_never_guessed(words: str) -> None:
    with pytest.raises(BadValue):
        parse_place(words, WORK, PACKED)


def test_a_photo_has_no_page_number() -> None:
    places = [MarkPlace(name=name, page=1) for name in ("IMG_1.JPG", "scan.pdf")]
    assert list(map(place_text, places)) == ["IMG_1.JPG", "scan.pdf, page 1"]
