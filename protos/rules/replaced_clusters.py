"""How a caller of GetClusterStatus tells a node that `lmsctl recover` has replaced its cluster. It uses
metadata, because earlier releases refuse a request with an unknown field."""

from collections.abc import Iterable
from typing import Final

PROOF_HEADER: Final = "homeroom-replaced"


def proof_metadata(proofs: Iterable[str]) -> tuple[tuple[str, str], ...]:
    return tuple((PROOF_HEADER, proof) for proof in proofs)
