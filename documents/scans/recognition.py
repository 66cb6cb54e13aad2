"""Recognises the pages of an exam by their print. It gets only sketches, so it needs no worker.

A page's likeness is its correlation with a page of the exam, at the best shift. The exam's pages are the
medians of several papers, which have no handwriting.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

import numpy as np
from numpy.typing import NDArray
from PIL import Image

from documents.scans.drawing import HEIGHT, WIDTH, Sketch
from documents.scans.model import Cut, Finding
from documents.scans.sequence import EXTRA, MISSING_PAGE_COST, best_split

Array = NDArray[Any]

SHIFT_MAX = 8
"""In pixels of a sketch: 12 mm."""
CHANCE = 0.25
"""Unrelated pages can reach this likeness."""
CLEARLY = 1.25
"""A likeness must be so many times another to count as better."""
INK_MIN = 16
BLANK_PIXELS_MAX = 12
SCALES = (1.0, 0.97, 0.94, 0.91, 1.03)
"""Printers shrink a page to fit their margins."""
MEDIAN_PAPERS_MIN = 3

_SHIFTS = np.arange(-SHIFT_MAX, SHIFT_MAX + 1)
_DOWN, _ACROSS = np.fft.fftfreq(HEIGHT)[:, None], np.fft.rfftfreq(WIDTH)[None, :]
# Keeps words. Blocks of text and whole lines are on every page, and letters do not survive the skew.
_BAND = (np.exp(-8 * (_DOWN**2 + _ACROSS**2)) * (1 - 0.85 * np.exp(-150 * _ACROSS**2))).astype(np.float32)
_BAND *= 1 - np.exp(-200 * (_DOWN**2 + _ACROSS**2))
# With the conjugate, it turns a spectrum upside down.
_HALF_TURN = np.exp(2j * np.pi * (_DOWN + _ACROSS)).astype(np.complex64)
# The inverse Fourier transform, only for the possible shifts.
_TO_ROWS = np.exp(2j * np.pi * _DOWN * _SHIFTS).T.astype(np.complex64)
_TO_COLUMNS = np.exp(2j * np.pi * _ACROSS.T * _SHIFTS).astype(np.complex64)


@dataclass(frozen=True, slots=True)
class Exam:
    pages: Sequence[Sketch]
    usual: Array
    """For each page, the likeness that its scans have."""
    second_cover: int | None = None
    """A later page that looks like the first. If the number of pages is too high, a paper begins there."""


def learn_exam(sample: Sequence[Sketch], pages: int, known: Sequence[Sketch] = ()) -> Exam:
    """`sample` is the beginning of a stack. `known` is the blank exam, or a paper that is in order."""
    if known:
        sizes = [[_scaled(each, scale) for each in known] for scale in SCALES]
        model = max(sizes, key=lambda each: _compare(sample[: 3 * pages], each)[0].max((1, 2)).sum())
    else:
        model = _most_regular_paper(sample, pages)
    likeness, shifts = _compare(sample, model)
    places = np.concatenate(best_split(_costs(sample, model, likeness), is_whole=False)[1])
    usual = np.zeros(pages)
    for page in range(pages):
        scans = np.flatnonzero(places == page).tolist()
        if len(scans) < MEDIAN_PAPERS_MIN:
            continue
        flips = [int(_is_flipped(likeness[scan, page])) for scan in scans]
        aligned = [
            np.roll(np.rot90(_ink(sample[scan]), 2 * flip), -shifts[scan, page, flip], (0, 1))
            for scan, flip in zip(scans, flips, strict=True)
        ]
        median, is_wide = np.sort(aligned, 0)[(len(scans) - 1) // 2], model[page].is_wide
        if not known:  # most scans are the right way up
            median = np.rot90(median, 2 * (2 * sum(flips) > len(flips)))
            is_wide = 2 * sum(sample[scan].is_wide for scan in scans) > len(scans)
        model[page] = Sketch(median.tobytes(), is_wide)
        usual[page] = np.median(_compare([sample[scan] for scan in scans], [model[page]])[0].max(2))
    return Exam(model, usual, None if known else _second_cover(model, usual[0]))


def _second_cover(model: Sequence[Sketch], usual: float) -> int | None:
    """If the second page or several look like the first, the exam has little print but its header."""
    likeness = _compare(model, model[:1])[0].max((1, 2))
    alike = [page for page in range(1, len(model)) if likeness[page] > usual / CLEARLY > CHANCE]
    return alike[0] if len(alike) == 1 and alike[0] > 1 else None


def split(scans: Sequence[Sketch], exam: Exam, first: int, *, is_whole: bool) -> list[list[Cut | None]]:
    """Puts each scan into exactly one paper. A paper has the exam's pages, with None for a missing one, and
    then its extra pages. `first` is the index of the first scan in its file."""
    likeness, _shifts = _compare(scans, exam.pages)
    papers, at = [], 0
    for places in best_split(_costs(scans, exam.pages, likeness), is_whole=is_whole)[1]:
        cuts = [
            _cut(first + scan, scans[scan], place, likeness[scan], exam)
            for scan, place in enumerate(places, at)
        ]
        papers.append(_in_order(cuts, places, len(exam.pages)))
        at += len(places)
    return papers


def _cut(index: int, scan: Sketch, place: int, likeness: Array, exam: Exam) -> Cut:
    page = int(likeness.max(1).argmax()) if place == EXTRA else place
    own, usual = likeness[page].max(), exam.usual[page]
    if scan.is_damaged:
        return Cut(index, finding=Finding.DAMAGED)
    if _is_blank(scan) and (place == EXTRA or not _is_blank(exam.pages[page])):
        return Cut(index, finding=Finding.BLANK)
    if place == EXTRA and own < max(CHANCE, usual / CLEARLY):
        return Cut(index, finding=Finding.EXTRA)
    is_unlike = (usual > 1.5 * CHANCE and own < usual / 2) or likeness.max() > 1.5 * max(own, CHANCE)
    if is_unlike or place == exam.second_cover:
        return Cut(index, finding=Finding.UNLIKE)
    turns = (scan.is_wide - exam.pages[page].is_wide + 2 * _is_flipped(likeness[page])) % 4
    finding = Finding.EXTRA if place == EXTRA else Finding.TURNED if turns else None
    return Cut(index, turns, exam_page=page + 1, finding=finding)


def _in_order(cuts: Sequence[Cut], places: Sequence[int], pages: int) -> list[Cut | None]:
    paper: list[Cut | None] = [None] * pages
    for cut, place in zip(cuts, places, strict=True):
        if place != EXTRA:
            paper[place] = replace(cut, finding=cut.finding or Finding.MOVED) if any(paper[place:]) else cut
    extras = [cut for cut, place in zip(cuts, places, strict=True) if place == EXTRA]
    has_backs = len(extras) == pages and all(place == EXTRA for place in places[1::2])
    for cut in extras:
        if cut.exam_page and not paper[cut.exam_page - 1]:
            paper[cut.exam_page - 1] = replace(cut, finding=Finding.MOVED if len(cuts) > 1 else None)
        else:
            paper.append(replace(cut, finding=None) if has_backs and cut.finding is Finding.BLANK else cut)
    return paper


def _most_regular_paper(sample: Sequence[Sketch], pages: int) -> list[Sketch]:
    """The run of pages that explains the sample best. The first paper can have a mistake too."""
    if len(sample) < 2 * pages:
        return [*sample, *[Sketch(bytes(WIDTH * HEIGHT))] * pages][:pages]
    likeness, _shifts = _compare(sample, sample[: 4 * pages])
    for scan in range(likeness.shape[1]):  # a page that only resembles itself must gain nothing
        likeness[scan, scan] = 0
        likeness[scan, scan, 0] = likeness[scan].max()

    def cost(run: Sequence[int], best: Array | None = None) -> float:
        costs = _costs(sample, [sample[each] for each in run], likeness[:, run], best)
        return best_split(costs, is_whole=False)[0]

    run = min(map(list, _runs(sample, likeness, pages)), key=lambda run: cost(run, likeness.max((1, 2))))
    # If the first paper is out of order, the run can begin in the middle of a paper.
    start = min(range(pages), key=lambda at: cost(run[at:] + run[:at]) + bool(at) * MISSING_PAGE_COST)
    return [sample[each] for each in run[start:] + run[:start]]


def _runs(sample: Sequence[Sketch], likeness: Array, pages: int) -> Iterator[range]:
    """A paper begins like the stack, unless that begins with a sheet that never comes again."""
    count, best = likeness.shape[1], likeness.max(2)
    repeated = [scan for scan in range(min(3, count)) if np.sort(best[:, scan])[-3:].min() > CHANCE]
    first = next(iter(repeated), 0)
    for start in sorted({0, first, *np.argsort(-best[:count, first])[:4].tolist()}):
        has_backs = 2 * sum(map(_is_blank, sample[start + 1 : start + 2 * pages : 2])) > pages
        for step in (1, 2) if has_backs else (1,):
            if start + step * pages <= count:
                yield range(start, start + step * pages, step)


def _costs(
    scans: Sequence[Sketch], pages: Sequence[Sketch], likeness: Array, best: Array | None = None
) -> Any:
    """For `best_split`. A scan that resembles nothing fits everywhere equally, so its position decides."""
    own = np.maximum(likeness.max(2), CHANCE / 2)
    best = np.maximum(own.max(1), 0 if best is None else best)[:, None]
    costs = np.minimum(1, 2 * (best - own) / np.maximum(best, 2 * CHANCE))
    usual = np.sort(own, 0)[-1 - len(scans) // (3 * len(pages))]
    costs = np.maximum(costs, 0.6 * (1 - own / usual) * (usual > CHANCE))
    is_blank = np.array([_is_blank(each) for each in scans])
    costs[is_blank] = [0 if _is_blank(each) else 0.8 for each in pages]
    return np.column_stack([costs, np.where(is_blank, 0.3, 0.8)]).tolist()


def _compare(scans: Sequence[Sketch], pages: Sequence[Sketch]) -> tuple[Array, Array]:
    """The likeness and the shift for each scan, page, and way up."""
    wanted = np.conj([_spectrum(_ink(each)) for each in pages])[:, None]
    likeness, shifts = [], []
    for scan in scans:
        both = np.array([upright := _spectrum(_ink(scan)), upright.conj() * _HALF_TURN])
        found = (_TO_ROWS @ (wanted * both) @ _TO_COLUMNS).real.reshape(len(pages), 2, -1)
        likeness.append(found.max(2))
        shifts.append(np.stack(np.divmod(found.argmax(2), len(_SHIFTS)), 2) - SHIFT_MAX)
    return np.array(likeness), np.array(shifts)


def _spectrum(ink: Array) -> Array:
    """The root keeps a thick pen from outweighing thin print."""
    spectrum: Array = np.fft.rfft2(np.sqrt(ink.astype(np.float32) + 4)) * _BAND
    return spectrum / max(1.0, float(np.sqrt((np.abs(spectrum) ** 2).sum())))


def _is_flipped(likeness: Array) -> bool:
    return bool(likeness[1] > max(CHANCE, CLEARLY * likeness[0]))


def _is_blank(scan: Sketch) -> bool:
    """Specks of dust are single pixels."""
    dark = _ink(scan) > INK_MIN
    return bool((dark[:, 2:] & dark[:, 1:-1] & dark[:, :-2]).sum() <= BLANK_PIXELS_MAX)


def _ink(scan: Sketch) -> Array:
    return np.frombuffer(scan.ink, np.uint8).reshape(HEIGHT, WIDTH)


def _scaled(page: Sketch, scale: float) -> Sketch:
    step = 1 / scale
    matrix = step, 0, WIDTH * (1 - step) / 2, 0, step, HEIGHT * (1 - step) / 2
    ink = Image.frombytes("L", (WIDTH, HEIGHT), page.ink)
    ink = ink.transform(ink.size, Image.Transform.AFFINE, matrix, Image.Resampling.BILINEAR)
    return replace(page, ink=ink.tobytes())
