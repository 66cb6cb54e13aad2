"""The mean and the quartiles of scores, in hundredths of a point."""

from collections.abc import Sequence


def quantile(scores: Sequence[int], quarters: int) -> int:
    """As QUARTILE.INC in spreadsheets: interpolates between sorted scores, and rounds halves up. `scores` is
    not empty."""
    whole, rest = divmod((len(scores) - 1) * quarters, 4)
    if not rest:
        return scores[whole]
    return (4 * scores[whole] + rest * (scores[whole + 1] - scores[whole]) + 2) // 4


def mean(scores: Sequence[int]) -> int:
    """Rounds halves up. `scores` is not empty."""
    return (2 * sum(scores) + len(scores)) // (2 * len(scores))
