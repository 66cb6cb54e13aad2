"""When text cannot be read, because it has the colour of its background or is too small."""

from collections.abc import Sequence

from tinycss2.color4 import parse_color

from protos.shared.text_caches import text_cache

WHITE, BLACK = (255, 255, 255), (0, 0, 0)
CONTRAST_MIN = 20
"""The difference in red, green or blue, of 255, below which two colours look the same."""
POINTS_MIN = 2.5
"""Smaller text looks like a line."""

Colour = Sequence[float]


@text_cache(256)
def colour_of(written: str) -> Colour | None:
    """Red, green and blue of a colour such as "#FFFFFF" or "white". None for "auto" and the like."""
    colour = parse_color(written)
    if getattr(colour, "space", "") not in {"srgb", "hsl", "hwb"} or not colour.alpha:
        return None
    return [255 * (part or 0) for part in colour.to("srgb").coordinates]


def looks_alike(ink: Colour | None, paper: Colour | None) -> bool:
    """False if one of them is not known."""
    if ink is None or paper is None:
        return False
    return all(abs(one - other) < CONTRAST_MIN for one, other in zip(ink, paper, strict=True))
