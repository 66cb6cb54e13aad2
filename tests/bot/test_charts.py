"""Charts are PNG files whatever the data; a chart that fails is left out."""

import struct
import subprocess
import sys
from typing import TYPE_CHECKING

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.core.i18n import ngettext, using_language
from bot.core.phrases import shorten
from bot.replies import charts
from bot.replies.charts import (
    RANGES_MAX,
    Bar,
    Cell,
    as_rows,
    bars,
    heading_lines,
    histogram,
    picture,
    ranges,
    table,
)

pytestmark = pytest.mark.slow

if TYPE_CHECKING:
    from matplotlib.figure import Figure

PNG = b"\x89PNG\r\n\x1a\n"


def size(png: bytes) -> tuple[int, int]:
    """Width and height in dots."""
    width, height = struct.unpack(">II", png[16:24])
    return width, height


async def test_a_picture_is_a_png_of_the_size_asked_for() -> None:
    (drawn,) = await picture("empty.png", lambda figure: None, width=3.0, height=2.0)
    assert (drawn.name, drawn.media_type, drawn.picture) == ("empty.png", "image/png", True)
    assert drawn.content.startswith(PNG)
    assert size(drawn.content) == (330, 220)


@pytest.mark.sweep
@pytest.mark.parametrize("name", ["$\\frac{", "_^$", "漢字 😀", "x" * 500, "\u202e", "a\nb", ""])
async def test_whatever_people_are_called_can_be_drawn(name: str) -> None:
    (drawn,) = await bars("p.png", name, [Bar(name, [(name, 2.0), (name, -1.0)])], legend=[name, name])
    assert drawn.content.startswith(PNG)
    width, height = size(drawn.content)
    assert width < 2_000
    assert height < 2_000


async def test_a_picture_that_fails_is_left_out() -> None:
    def plot(figure: Figure) -> None:
        raise ValueError("no such thing")

    assert await picture("broken.png", plot) == ()


async def test_a_picture_that_takes_too_long_is_left_out(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(charts, "SECONDS_MAX", 0.0)
    assert await picture("slow.png", lambda figure: None) == ()


async def test_a_picture_speaks_the_readers_language() -> None:
    said: list[str] = []
    with using_language("de", ""):
        await picture(
            "said.png", lambda figure: said.append(ngettext("{count} attempt", "{count} attempts", 2))
        )
    assert said == ["2 Versuche"]


def test_a_bot_that_has_drawn_nothing_has_not_loaded_what_draws() -> None:
    program = "import sys, bot.app; print('matplotlib' in sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", program], capture_output=True, text=True, check=True, timeout=60
    )
    assert done.stdout.strip() == "False"


@given(st.integers(0, 1_000), st.lists(st.integers(0, 100_000), max_size=50))
def test_every_score_is_counted_once_in_at_most_ten_ranges(points_max: int, scores: list[int]) -> None:
    within = [min(score, 100 * points_max) for score in scores]
    found = ranges(within, points_max)
    assert sum(each.count for each in found) == len(scores)
    assert 1 <= len(found) <= RANGES_MAX
    assert (found[0].least, found[-1].most) == (0, points_max)


def test_a_score_on_an_edge_belongs_to_the_range_that_begins_there() -> None:
    assert [each.count for each in ranges([0, 199, 200, 1_999, 2_000], 20)] == [2, 1, *[0] * 7, 2]


def test_the_words_show_a_bar_for_each_range() -> None:
    assert as_rows(ranges([100, 150, 300], 4)) == [("1–2", "██ 2"), ("2–3", "0"), ("3–4", "█ 1")]


def test_long_bars_are_drawn_in_proportion_and_none_vanishes() -> None:
    rows = as_rows(ranges([50] * 400 + [150], 2))
    assert [bar.count("█") for _range, bar in rows] == [20, 1]


@pytest.mark.sweep
@pytest.mark.parametrize("scores", [[], [0], [1_000] * 300])
async def test_a_histogram_is_a_picture_whatever_there_is(scores: list[int]) -> None:
    (file,) = await histogram("a.png", "$x^2$ & <b>", ranges(scores, 10), "Points", "Students")
    assert file.picture
    assert file.content.startswith(PNG)


async def test_a_table_is_a_picture_with_whatever_words() -> None:
    rows = [[Cell("$\\frac{1}{2}$ 学生\n" * 20), Cell("13.5", faint=True)], [Cell(""), Cell("–")]]
    (file,) = await table("t.png", "Gradebook", ["Student", "A1"], rows)
    assert file.content.startswith(PNG)
    assert (await table("t.png", "Empty", ["Student"], []))[0].content.startswith(PNG)


def test_a_heading_is_wrapped_and_keeps_its_end() -> None:
    assert heading_lines("A counter that counts once") == ["A counter", "that counts", "once"]
    assert heading_lines("Nebenläufigkeit im Netz") == ["Nebenläufigkeit", "im Netz"]
    for heading in "word " * 40 + "(A12)", "x" * 200 + " (A12)":
        lines = heading_lines(heading)
        assert len(lines) == 4
        assert max(map(len, lines)) <= 22
        assert lines[-1].endswith("(A12)")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "label"),
    [
        ("Ada Lovelace (lovelace)", "Ada Lovelace (lovelace)"),
        ("Maximilian Mustermann (max2)", "Maximilian Muste… (max2)"),
        ("Maximilian Mustermann (mmustermann2)", "mmustermann2"),
        ("Maximilian Alexander Mustermann", "Maximilian Alexander Mu…"),
    ],
)
def test_a_short_label_keeps_the_username(name: str, label: str) -> None:
    assert shorten(name, 24) == label
