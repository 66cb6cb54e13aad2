"""Founders that have not met each other are of one cluster; those of two clusters always notice it."""

from itertools import permutations

import pytest

from raft import UNKNOWN_CLUSTER, ClusterId

NODES = ("n1", "n2", "n3")


def founded(cluster: str, nodes: tuple[str, ...] = NODES, founders: tuple[str, ...] = NODES) -> ClusterId:
    """The id as it is known to a node that has met `nodes`."""
    return ClusterId(founders, tuple((node, f"{cluster}-{node}") for node in nodes))


def test_founders_learn_the_same_id_in_any_order() -> None:
    for order in permutations(NODES):
        known = UNKNOWN_CLUSTER
        for node in order:
            own = founded("new", (node,))
            assert not known.contradicts(own)
            known = known.merged(own)
        assert known == founded("new")


@pytest.mark.parametrize("node", NODES)
def test_a_node_of_an_earlier_cluster_contradicts_every_founder(node: str) -> None:
    earlier, own = founded("earlier"), founded("new", (node,))
    assert earlier.contradicts(own)
    assert own.contradicts(earlier)


def test_a_cluster_of_one_node_is_not_a_founder_that_is_late() -> None:
    alone = founded("earlier", ("n1",), founders=("n1",))
    assert founded("new", ("n2", "n3")).contradicts(alone)


def test_upgraded_nodes_do_not_know_the_founders() -> None:
    upgraded = founded("new", ("n1",), founders=())
    assert not upgraded.contradicts(founded("new"))
    assert upgraded.merged(founded("new")) == founded("new")


def test_nothing_contradicts_an_unknown_id() -> None:
    assert not UNKNOWN_CLUSTER.contradicts(founded("new"))
    assert not founded("new").contradicts(UNKNOWN_CLUSTER)


@pytest.mark.parametrize("id_", [UNKNOWN_CLUSTER, founded("new"), founded("new", ("n2",), founders=())])
def test_an_id_is_encoded_as_printable_ascii(id_: ClusterId) -> None:
    assert all(" " < character <= "~" for character in id_.encode())
    assert ClusterId.decode(id_.encode()) == id_


@pytest.mark.parametrize("text", ["n1", "7", "[]", "[[],[]]", '["n1",{},1]', "[" * 100_000, "[null,{}]"])
def test_other_texts_are_no_ids(text: str) -> None:
    with pytest.raises(ValueError, match=r".*"):
        ClusterId.decode(text)


def test_a_recovered_id_contradicts_the_one_it_replaces_without_a_common_node_or_known_founders() -> None:
    old = ClusterId(numbers=(("n1", "a"), ("n2", "b")))
    recovered = ClusterId(("n4",), (("n4", "c"),), replaced=("a", "b"))
    assert old.contradicts(recovered)
    assert recovered.contradicts(old)
    assert not recovered.contradicts(recovered)
    assert not recovered.contradicts(ClusterId())
