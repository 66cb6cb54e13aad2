"""The keys by which nodes name passages in the tutor's index, and the limits of calls to the tutor."""

import hashlib

KEY_BYTES = 16
KEYS_MAX = 50_000
"""The passages that one search can name."""
MATCHES_MAX = 64
INDEXED_AT_ONCE_MAX = 16
INDEXED_CHARS_MAX = 8_000
"""The characters of a passage's heading and text together."""
QUESTIONS_MAX = 1_000
"""The questions that one call compares or groups."""
RELATED_QUESTIONS_MAX = 20
QUERY_CHARS_MAX = 2_000
TURNS_MAX = 12
NEXT_STEPS_MAX = 3
CONVERSATION_PASSAGES_MAX = 24
OPENED_PASSAGES_MAX = 24
_OMISSION = "\n...\n"
MODELS_LOADING = "still loading"
"""The tutor lists this among the models of an answer while it downloads or loads the others."""


def passage_key(heading: str, text: str) -> bytes:
    """Depends only on the content, so the vector of an old text is never taken for that of a new one."""
    return hashlib.sha256(f"{heading}\0{text}".encode()).digest()[:KEY_BYTES]


def abridged(question: str) -> str:
    """Returns what the tutor and a search read of a long question: its beginning, and its end, where a
    traceback names the error. Apply depends on the result."""
    if len(question) <= QUERY_CHARS_MAX:
        return question
    half = (QUERY_CHARS_MAX - len(_OMISSION)) // 2
    question = question.strip()
    return question[:half] + _OMISSION + question[half:][-half:]
