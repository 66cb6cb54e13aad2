"""Bugs that lose the contents of files."""

from tests.mutants.mutant import Mutant

_FOLDER = "storage/chunk_folder.py"
_STATE = "storage/state/classroom.py"
_SIMULATION = "tests/simulation/test_files.py"
_ONE_DISK = "tests/storage/faults/test_file_faults.py"

FILES = (
    Mutant(
        _FOLDER,
        "_sync_all([path.with_suffix(_UNFINISHED) for path in paths])",
        "pass",
        "the content of a chunk is not synced",
        _SIMULATION,
    ),
    Mutant(
        _FOLDER,
        "_sync_all(sorted({path.parent for path in paths}))",
        "pass",
        "the name of a chunk is not synced",
        _SIMULATION,
    ),
    Mutant(_FOLDER, "sync(folder.parent)", "pass", "the name of a new subfolder is not synced", _SIMULATION),
    Mutant(
        _FOLDER,
        "sync(self._folder_of(shard))",
        "pass",
        "a snapshot relies on a chunk that a killed process has not synced",
        _ONE_DISK,
    ),
    Mutant(
        _FOLDER,
        "_sync_all(sorted(folders))",
        "pass",
        "an erased chunk comes back after a power loss",
        _ONE_DISK,
    ),
    Mutant(
        _FOLDER,
        "self._marked.difference_update(chunks)",
        "pass",
        "a chunk is deleted although it was uploaded again",
        _ONE_DISK,
    ),
    Mutant(
        _STATE,
        "                if contents.new:\n                    self.files.write(",
        "            if contents.new:\n                self.files.write(",
        "a row is committed before its chunk is written",
        _SIMULATION,
    ),
    Mutant(
        _STATE,
        "if unneeded and self.checkpoint() < index:",
        "if False:",
        "a chunk is deleted before the deletion of its row is durable",
        _SIMULATION,
    ),
    Mutant(
        _STATE,
        "if self._progress.log_index < self._expected_index:",
        "if False:",
        "the chunks of a snapshot in transit are deleted",
        _ONE_DISK,
    ),
    Mutant(
        _STATE,
        "                self.files.write(chunks)\n",
        "                blobs.drop_inline(list(chunks))\n                self.files.write(chunks)\n",
        "the conversion drops contents before it has written them",
        "tests/storage/faults/test_conversion.py",
    ),
    Mutant(
        "raft/runtime/snapshot_receiver.py",
        "if self.complete is None:",
        "if True:",
        "a snapshot is installed before its contents",
        _SIMULATION,
    ),
)
