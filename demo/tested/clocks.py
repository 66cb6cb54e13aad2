# A first attempt, which fails one test.


def merge(a, b):
    return [max(x, y) for x, y in zip(a, b, strict=True)]


def happened_before(a, b):
    return all(x <= y for x, y in zip(a, b, strict=True))
