def halve(n: float) -> float:
    """Return half of n."""
    return n / 2
