"""Bugs around the core: the Raft node, the log and the state on disk."""

from tests.mutants.mutant import Mutant

SURROUNDINGS = (
    Mutant(
        "raft/runtime/node_task.py",
        "await self._commit(self._store.append, ready.hard_state, ready.entries)",
        "asyncio.ensure_future(self._commit(self._store.append, ready.hard_state, ready.entries))",
        "the Raft node sends replies before the disk write",
        "tests/simulation/test_disks.py",
    ),
    Mutant(
        "raft/runtime/pending_requests.py",
        "    if term != applied.term:\n",
        "    if False:\n",
        "a caller gets the response to another term's entry",
        "tests/raft/runtime/test_pending_proposals.py",
    ),
    Mutant(
        "raft/runtime/compaction.py",
        "index = min(tail_begin, durable_index)",
        "index = tail_begin",
        "the log is compacted past the state's last checkpoint",
        "tests/raft/runtime/test_compaction.py",
    ),
    Mutant(
        "raft/runtime/node_task.py",
        "        store.restore(applied)\n",
        "        pass\n",
        "an interrupted snapshot installation is never completed",
        "tests/raft/runtime/test_recovery.py",
    ),
    Mutant(
        "storage/log/store.py",
        '"synchronous": "full",',
        '"synchronous": "normal",',
        "a write returns before it is on disk",
        "tests/storage/log/test_store.py",
    ),
    Mutant(
        "storage/log/store.py",
        "head = replace(head, hard_state=hard_state)",
        "head = replace(head)",
        "term and vote are not stored",
        "tests/storage/log/test_store.py",
    ),
    Mutant(
        "storage/log/store.py",
        "            self._writer.execute_sql(DELETE_FROM, (first,))\n",
        "            pass\n",
        "replaced entries stay in the file",
        "tests/storage/log/test_store.py",
    ),
    Mutant(
        "storage/log/store.py",
        "            self._writer.execute_sql(DELETE_ALL)\n",
        "            pass\n",
        "a restored log keeps the entries from before the snapshot",
        "tests/storage/log/test_base.py",
    ),
    Mutant(
        "storage/state/classroom.py",
        "                save_progress(batch.progress)\n",
        '                self._writer.execute_sql("COMMIT").execute("BEGIN")\n'
        "                save_progress(batch.progress)\n",
        "the applied index is stored after the transaction",
        "tests/raft/core/test_mistakes_on_disk.py",
    ),
    Mutant(
        "storage/state/classroom.py",
        "            if is_local_failure(error):\n",
        "            if False:\n",
        "an entry is skipped on the one node that failed",
        "tests/raft/core/test_mistakes_on_disk.py",
    ),
    Mutant(
        "storage/state/idempotency.py",
        "    _insert.run(request_id, username, fingerprint, at_index, outcome)\n",
        "    pass\n",
        "the result of a request is not remembered",
        "tests/storage/state/test_outcomes.py",
    ),
    Mutant(
        "storage/state/idempotency.py",
        "row = _select.first(request_id, username, at_index - OUTCOME_LIFETIME)",
        "row = _select.first(request_id, username, -1)",
        "what is remembered depends on the size of batches",
        "tests/storage/state/test_outcomes.py",
    ),
    Mutant(
        "lms_cluster/classroom/state_machine.py",
        '        raise lms_error("EFFECTS_CHANGED")\n',
        "        pass\n",
        "a write is stored although its effects are not those of its card",
        "tests/cards/test_every_card.py",
    ),
)
