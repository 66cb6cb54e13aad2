"""Charts as PNG files: bars, a histogram, a table. The reply always contains the same data as text.

One worker thread draws them and loads matplotlib for the first one. A chart that fails is left out.
"""

import asyncio
import contextvars
import io
import textwrap
import warnings
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from itertools import pairwise
from typing import Any

lazy import matplotlib as mpl
lazy from matplotlib.figure import Figure

from bot.core.messages import OutgoingFile
from bot.core.phrases import shorten
from protos.shared.logs import Logger

log = Logger(__name__)

SECONDS_MAX = 20.0
"""The first chart can take long: matplotlib is loaded, and may scan the fonts."""
DOTS_PER_INCH = 110
INK, PAPER = "#1f2933", "#ffffff"
COLOURS = ("#2f6fab", "#3a9d6e", "#d08c2f", "#b4505a")

_PLAIN: Any = {
    # Text from users is never a formula.
    "text.parse_math": False,
    "text.usetex": False,
    "text.color": INK,
    "axes.labelcolor": INK,
    "xtick.color": INK,
    "ytick.color": INK,
    "figure.facecolor": PAPER,
    "font.size": 10.0,
}

_worker = ThreadPoolExecutor(1, thread_name_prefix="pictures")

LABEL_CHARACTERS_MAX = 24
EMPTY = "#e4e7eb"
RANGES_MAX = 10
HISTOGRAM_BAR = "█"
HISTOGRAM_BARS_MAX = 20
CELL_CHARACTERS_MAX = 22
HEADING_LINE_CHARACTERS, HEADING_LINES_MAX = 12, 4
HEADING_LINE_ROWS = 0.65
"""The height of a heading's line, in rows of the table."""
NAMES_WIDTH, NUMBER_WIDTH, CHARACTER_WIDTH, MARGIN = 2.4, 0.7, 0.085, 0.3
"""In inches."""
STRIPE = "#f1f4f8"
RULE = "#9aa5b1"


async def picture(
    name: str, plot: Callable[[Figure], None], width: float = 7.0, height: float = 4.0
) -> tuple[OutgoingFile, ...]:
    """A PNG file that `plot` draws on an empty figure of this size in inches. Empty after an error or
    SECONDS_MAX."""
    # The worker needs the language of this task.
    context = contextvars.copy_context()
    drawing = asyncio.get_running_loop().run_in_executor(_worker, context.run, _png, plot, width, height)
    try:
        async with asyncio.timeout(SECONDS_MAX):
            return (OutgoingFile(name, "image/png", await drawing, picture=True),)
    except TimeoutError:
        log.warning("a chart was not drawn in time", chart=name, seconds=SECONDS_MAX)
    except Exception:
        log.exception("a chart cannot be drawn", chart=name)
    return ()


def _png(plot: Callable[[Figure], None], width: float, height: float) -> bytes:
    with mpl.rc_context(_PLAIN), warnings.catch_warnings():
        # Missing glyphs are drawn as boxes.
        warnings.simplefilter("ignore")
        figure = Figure(figsize=(width, height), dpi=DOTS_PER_INCH, layout="constrained")
        plot(figure)
        content = io.BytesIO()
        figure.savefig(content, format="png")
    return content.getvalue()


@dataclass(frozen=True, slots=True)
class Bar:
    """`parts` are thinner bars, as (label, fraction)."""

    label: str
    parts: Sequence[tuple[str, float]]


async def bars(
    name: str, title: str, rows: Sequence[Bar], legend: Sequence[str] = ()
) -> tuple[OutgoingFile, ...]:
    """`legend` names the parts, if they are the same in all rows."""
    lines = sum(len(row.parts) for row in rows)

    def plot(figure: Figure) -> None:
        axes = figure.add_subplot()
        axes.set_title(title, loc="left", fontweight="bold")
        at = 0.0
        ticks = []
        for row in rows:
            ticks.append(at + (len(row.parts) - 1) / 2)
            for place, (words, share) in enumerate(row.parts):
                colour = COLOURS[place % len(COLOURS)]
                axes.barh(at, 1.0, height=0.8, color=EMPTY)
                label = legend[place] if legend and row is rows[0] else None
                axes.barh(at, min(max(share, 0.0), 1.0), height=0.8, color=colour, label=label)
                axes.text(1.01, at, words, va="center")
                at += 1.0
            at += 0.4
        axes.set_yticks(ticks, [shorten(row.label, LABEL_CHARACTERS_MAX) for row in rows])
        axes.set_xlim(0, 1.25)
        axes.set_ylim(at - 0.8, -0.6)
        axes.set_xticks([])
        axes.spines[:].set_visible(False)
        axes.tick_params(length=0)
        if legend:
            axes.legend(loc="upper center", bbox_to_anchor=(0.4, 0), ncols=len(legend), frameon=False)

    return await picture(name, plot, height=1.2 + 0.28 * lines + 0.12 * len(rows))


@dataclass(frozen=True, slots=True)
class Range:
    """A range of points. Only the last one includes `most`."""

    least: int
    most: int
    count: int

    @property
    def label(self) -> str:
        return f"{self.least}–{self.most}"


def ranges(scores_hundredths: Sequence[int], points_max: int) -> list[Range]:
    """Up to ten ranges of equal width. The last one can be narrower."""
    width = max(1, -(-points_max // RANGES_MAX))
    edges = [*range(0, points_max, width), points_max] if points_max else [0, 0]
    bins = []
    for place, (least, most) in enumerate(pairwise(edges)):
        last = place == len(edges) - 2
        count = sum(
            100 * least <= score < 100 * most or (last and score >= 100 * most) for score in scores_hundredths
        )
        bins.append(Range(least, most, count))
    return bins


def as_rows(bins: Sequence[Range]) -> list[tuple[str, str]]:
    """The histogram as text: the ranges from the lowest to the highest score, and their bars."""
    used = [place for place, each in enumerate(bins) if each.count]
    bins = bins[used[0] : used[-1] + 1] if used else ()
    most = max((each.count for each in bins), default=0)
    return [
        (each.label, f"{HISTOGRAM_BAR * _bar_length(each.count, most)} {each.count}".lstrip())
        for each in bins
    ]


async def histogram(
    name: str, title: str, bins: Sequence[Range], across: str, upwards: str
) -> tuple[OutgoingFile, ...]:
    def plot(figure: Figure) -> None:
        axes = figure.add_subplot()
        axes.set_title(title, loc="left", fontweight="bold")
        most = max(each.count for each in bins)
        for each in bins:
            width = max(each.most - each.least, 1)
            axes.bar(each.least, each.count, width=width, align="edge", color=COLOURS[0], edgecolor="white")
            if each.count:
                axes.text(
                    each.least + width / 2, each.count, str(each.count), ha="center", va="bottom", color=INK
                )
        axes.set_xticks([each.least for each in bins] + [bins[-1].most])
        axes.set_yticks(range(0, most + 1, max(1, most // 5)))
        axes.set_xlabel(across)
        axes.set_ylabel(upwards)
        axes.margins(y=0.12)
        axes.spines[["top", "right"]].set_visible(False)

    return await picture(name, plot)


def _bar_length(count: int, most: int) -> int:
    """`count`, or a proportional length if some bars would be too long; at least 1 for any."""
    if most <= HISTOGRAM_BARS_MAX:
        return count
    return max(1, round(count * HISTOGRAM_BARS_MAX / most)) if count else 0


@dataclass(frozen=True, slots=True)
class Cell:
    text: str
    faint: bool = False
    """Italic, for draft grades."""


async def table(
    name: str, title: str, columns: Sequence[str], rows: Sequence[Sequence[Cell]]
) -> tuple[OutgoingFile, ...]:
    """The first column has names, the others numbers. All rows have the same number of cells."""
    headings = [heading_lines(column) for column in columns]
    edges = _edges(headings, rows)
    above = HEADING_LINE_ROWS * (max(map(len, headings)) - 1)

    def plot(figure: Figure) -> None:
        axes = figure.add_subplot()
        axes.set_title(title, loc="left", fontweight="bold")
        axes.set_xlim(0, edges[-1])
        axes.set_ylim(len(rows) + 0.5, -0.6 - above)
        axes.set_axis_off()
        for place, heading in enumerate(headings):
            at, side = _column_position(place, edges)
            axes.text(at, 0.3, "\n".join(heading), ha=side, va="bottom", fontweight="bold")
        axes.axhline(0.5, color=RULE, linewidth=0.8)
        for number, row in enumerate(rows, start=1):
            if number % 2:
                axes.axhspan(number - 0.5, number + 0.5, color=STRIPE, linewidth=0)
            for place, cell in enumerate(row):
                at, side = _column_position(place, edges)
                style = "italic" if cell.faint else "normal"
                text = shorten(cell.text, CELL_CHARACTERS_MAX)
                axes.text(at, number, text, ha=side, va="center", fontstyle=style)

    return await picture(name, plot, width=max(5.0, edges[-1]), height=0.9 + 0.27 * (len(rows) + above))


def heading_lines(heading: str) -> list[str]:
    """Wraps between words. A long heading gets wider lines, and loses its middle if that is not enough: the
    end may be all that tells two columns apart."""
    for width in range(HEADING_LINE_CHARACTERS, CELL_CHARACTERS_MAX + 1):
        lines = textwrap.wrap(heading, width, break_long_words=width == CELL_CHARACTERS_MAX)
        if len(lines) <= HEADING_LINES_MAX and all(len(line) <= CELL_CHARACTERS_MAX for line in lines):
            return lines
    return [*lines[: HEADING_LINES_MAX - 2], "…", lines[-1]]


def _edges(headings: Sequence[Sequence[str]], rows: Sequence[Sequence[Cell]]) -> list[float]:
    """The right edge of each column in inches."""
    edges = [NAMES_WIDTH]
    for place in range(1, len(headings)):
        cells = [*headings[place], *(row[place].text for row in rows)]
        longest = max(len(shorten(words, CELL_CHARACTERS_MAX)) for words in cells)
        edges.append(edges[-1] + max(NUMBER_WIDTH, CHARACTER_WIDTH * longest + MARGIN))
    return edges


def _column_position(column: int, edges: Sequence[float]) -> tuple[float, str]:
    """The x position and the alignment of a column's text."""
    return (0.05, "left") if column == 0 else (edges[column] - 0.1, "right")
