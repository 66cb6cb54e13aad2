"""Whether a score passes an assignment that is pass or fail."""

DEFAULT_PASS_PERCENT = 50


def passes(score: int, maximum: int, pass_percent: int) -> bool:
    """`score` is after the late penalty."""
    return 100 * score >= pass_percent * maximum
