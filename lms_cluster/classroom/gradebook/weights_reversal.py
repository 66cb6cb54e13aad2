"""Undoes a new definition of the course total. Its groups and rules are one value."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.gradebook.weights import restore_weights, weights_text
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.classroom.standing.stored_rules import stored_weights
from protos import lms_pb2 as lms


def _read(terms: Sequence[int]) -> Mapping[int, str]:
    return {0: stored_weights(0).SerializeToString(deterministic=True).hex()}


def _weights(earlier: Mapping[int, str]) -> lms.NewGradeWeights:
    return lms.NewGradeWeights.FromString(bytes.fromhex(earlier[0]))


def _restore(earlier: Mapping[int, str], context: ApplyContext) -> None:
    restore_weights(_weights(earlier), context)


def _describe(earlier: Mapping[int, str]) -> Iterator[Effect]:
    groups = _weights(earlier).groups
    yield Effect("RESTORES_WEIGHTS", groups=weights_text(groups)) if groups else Effect("REMOVES_WEIGHTS")


_WEIGHTS = Restorable("weights", _read, _restore, _describe)


def weights_value() -> Keys:
    return _WEIGHTS.at([0])


@reverse_of("set_grade_weights")
def _set_grade_weights_values(data: lms.NewGradeWeights, context: ApplyContext) -> Iterator[Keys]:
    yield weights_value()
