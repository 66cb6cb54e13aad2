"""The nodes also have calls for queries and their answers. The bot uses those for threads."""

import re
from pathlib import Path

import pytest

import bot
from protos import lms_pb2 as lms

pytestmark = pytest.mark.slow

REPLACED = {
    "KIND_QUERY": "KIND_THREAD or KIND_TUTOR_TURN",
    "RECIPIENT_INSTRUCTOR": "NewThread",
    "NewAnswer": "NewReply",
}
_IMPORT = re.compile(r"from bot\.client\S* import (\([^)]*\)|.*)")


def test_the_bot_makes_no_call_that_a_call_for_threads_has_replaced() -> None:
    assert all(hasattr(lms, name) for name in REPLACED)
    replaced, uses = re.compile(rf"\b(?:{'|'.join(REPLACED)})\b"), []
    for file in Path(bot.__file__).parent.rglob("*.py"):
        source = file.read_text(encoding="utf-8")
        uses += [f"{file}: use {REPLACED[name]} instead of {name}" for name in replaced.findall(source)]
        if source.count("NewQuery(") != len(re.findall(r"recipient=\w+\.RECIPIENT_TUTOR", source)):
            uses.append(f"{file}: NewQuery is only for the tutor")
    assert uses == []


def test_only_the_client_reads_a_query() -> None:
    root, named = Path(bot.__file__).parent, re.compile(r"\b(?:Query|QueryState|FollowUp)\b")
    importing = [
        file.relative_to(root).as_posix()
        for file in root.rglob("*.py")
        if any(map(named.search, _IMPORT.findall(file.read_text(encoding="utf-8"))))
    ]
    assert importing == ["client/private_threads.py"], "use Thread"
