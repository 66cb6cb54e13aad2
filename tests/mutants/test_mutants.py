"""All mutants can be applied. `python -m tests.mutants` runs the tests against them, and CI against a few."""

import pytest

from tests.mutants.__main__ import SLICES, slice_for
from tests.mutants.arena import ROOT
from tests.mutants.catalogue import IN_SLICES, MUTANTS
from tests.mutants.mutant import DoesNotApply, Mutant


@pytest.mark.parametrize("mutant", MUTANTS, ids=lambda mutant: mutant.bug)
def test_every_mutant_still_applies_and_changes_something_that_compiles(mutant: Mutant) -> None:
    mutated = mutant.applied_to(ROOT)
    assert mutated != (ROOT / mutant.file).read_text()
    compile(mutated, mutant.file, "exec")
    assert (ROOT / mutant.first).is_file()


def test_there_are_enough_of_them_and_no_two_are_one() -> None:
    assert len({(mutant.file, mutant.old, mutant.new) for mutant in MUTANTS}) == len(MUTANTS) >= 25


def test_every_commit_selects_a_few_and_none_is_left_out() -> None:
    slices = [slice_for(f"{commit:x}") for commit in range(SLICES)]
    assert all(2 <= len(numbers) <= 5 for numbers in slices)
    assert sorted(number for numbers in slices for number in numbers) == list(range(1, len(IN_SLICES) + 1))


def test_a_mutant_whose_line_is_gone_is_an_error() -> None:
    with pytest.raises(DoesNotApply):
        Mutant("raft/core/consensus.py", "no such line", "", "it mutates nothing", "tests").applied_to(ROOT)
