"""What the live view says will happen next, for clusters of three nodes that n1 leads."""

import pytest

from lms_cluster.watch import outlook
from lms_cluster.watch.outlook import Situation


def situation(running: str = "123", leader: int | None = 1, cut: str = "") -> Situation:
    states = {
        node: {
            "name": f"n{node}",
            "role": "stopped" if str(node) not in running else "leader" if node == leader else "follower",
            "term": 4,
        }
        for node in (1, 2, 3)
    }
    return Situation.of(states, [(int(link[0]), int(link[1])) for link in cut.split()])


@pytest.mark.parametrize(
    ("expected", "sentence"),
    [
        (outlook.after_kill(situation(), 1), "n1 led. One of the others will start an election"),
        (outlook.after_kill(situation("12"), 1), "n1 led. Now no node reaches a majority (2)"),
        (outlook.after_kill(situation(), 3), "n1 still leads a majority"),
        (outlook.after_kill(situation("12"), 2), "The leader n1 no longer reaches a majority"),
        (outlook.after_kill(situation(leader=None), 2), "A node that reaches a majority will be elected"),
        (outlook.after_stop(situation(), 1), "n1 leads. Before it stops, it lets"),
        (outlook.after_restart(situation(), 1), "n1 hands over its leadership"),
        (outlook.after_restart(situation("12"), 3), "n3 returns as a follower, and the leader n1 sends"),
        (outlook.after_restart(situation("2", None), 3), "With n3 there is a majority again"),
        (outlook.after_restart(situation("", None), 3), "n3 returns as a follower. Now no node"),
        (outlook.after_cut(situation(), [(2, 3)]), "Nothing changes"),
        (outlook.after_cut(situation(), [(1, 3)]), "n3 will ask for votes in vain"),
        (outlook.after_cut(situation(), [(1, 2), (1, 3)]), "about a second. The others elect a new one."),
        (outlook.after_cut(situation("12"), [(1, 2)]), "about a second. Now no node reaches a majority"),
        (outlook.after_heal(situation(cut="13"), [(1, 3)]), "The leader n1 reaches n3 again"),
        (outlook.after_heal(situation(leader=None, cut="12 13 23"), [(1, 2)]), "A node that reaches"),
        (outlook.during_load(situation()), "commits it when 2 of 3 nodes have it on disk"),
        (outlook.during_load(situation("1")), "Nothing can be written"),
    ],
)
def test_the_next_event_follows_from_the_present_state(expected: str, sentence: str) -> None:
    assert sentence in expected
