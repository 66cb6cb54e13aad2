"""Finding candidates, and their features."""

from collections.abc import Mapping

import pytest

from tutor.features import FEATURES, WINDOWS_MAX, find_candidates
from tutor.ranking import STEPS
from tutor.types import Passage
from tutor.wording import Query, queries_in

QUORUM = Query("What is a quorum?", "What is a quorum?")


def passage(text: str, heading: str = "") -> Passage:
    return Passage("M1", "", "", heading, text, 1.0)


def measured(message: str, text: str, heading: str = "") -> list[Mapping[str, float]]:
    return [each.features for each in find_candidates(queries_in(message)[0], [passage(text, heading)], {})]


def test_a_candidate_has_all_features_that_need_no_later_step() -> None:
    (row,) = measured(QUORUM.text, "A quorum is a set of nodes.")
    assert row.keys() == FEATURES.keys() - set(STEPS[1:])


def test_the_surroundings_of_a_sentence_count_only_as_context() -> None:
    (row,) = measured("Does a snapshot shrink the log?", "It takes less room afterwards.", heading="Snapshot")
    assert (row["coverage"], row["heading"]) == (0.0, 1.0)
    assert 0.0 < row["context"] < 1.0


def test_notices_a_name_that_no_passage_has() -> None:
    (row,) = measured("How fast is ZooKeeper?", "A fast cluster answers in a millisecond.")
    assert row["unnamed"] == 1.0
    (row,) = measured("How fast is a cluster?", "A fast cluster answers in a millisecond.")
    assert row["unnamed"] == 0.0


def test_an_abbreviation_of_frequent_words_is_known() -> None:
    text = "Two-phase commit can block. Paxos commit rarely does. A two-phase commit has a coordinator."
    unnamed = [measured(f"Does {name} block?", text)[0]["unnamed"] for name in ("2PC", "PC", "PCRD", "CCB")]
    assert unnamed == [0, 0, 1, 1]


def test_the_words_of_an_error_count_as_phrases_only_in_their_order() -> None:
    error = "permission denied: docker daemon socket"
    (named,) = measured(error, "On permission denied: docker daemon socket, join the group.")
    (scattered,) = measured(error, "A socket is denied to a daemon without permission from docker.")
    assert (named["phrases"], scattered["phrases"]) == (1.0, 0.0)


def test_a_row_counts_if_the_question_names_its_cell_and_another_column() -> None:
    table = "Lab | Room\nOptics | 12\nAcoustics | 14"
    assert [row["cell"] for row in measured("Which room has optics?", table)[:2]] == [2.0, 0.0]
    assert [row["cell"] for row in measured("Where is optics?", table)[:2]] == [1.0, 0.0]


def test_the_meaning_is_relative_to_the_closest_window() -> None:
    passages = [passage("Most servers have to agree."), passage("Rain may fall at night.")]
    close, far = find_candidates(QUORUM, passages, {(0, 0): 0.7, (1, 0): 0.2})
    assert [close.features["meaning"], far.features["meaning"]] == pytest.approx([0.0, -5.0])


def test_the_models_read_a_candidate_with_its_heading_and_lead() -> None:
    _, second = find_candidates(QUORUM, [passage("A quorum decides. It is a majority.", "Voting")], {})
    assert second.window_text == second.unit_text == "Voting: A quorum decides. It is a majority."


def test_the_number_of_windows_is_limited_to_the_best() -> None:
    filler = [passage(f"Sentence {number} speaks about nothing at all.") for number in range(2 * WINDOWS_MAX)]
    candidates = find_candidates(QUORUM, [*filler, passage("A quorum is a majority of servers.")], {})
    assert len(candidates) == WINDOWS_MAX
    assert candidates[-1].unit.text == "A quorum is a majority of servers."


def test_a_question_a_passage_or_most_of_its_material_can_be_about_the_rules_of_the_course() -> None:
    def about_rules(question: str, *texts: tuple[str, str]) -> list[bool]:
        passages = [Passage(material, "", "", "", text, 1.0) for material, text in texts]
        return [each.is_about_rules for each in find_candidates(Query(question, question), passages, {})]

    exam, children = ("M1", "The exam is in week 9."), ("M1", "Parents may bring a child.")
    clay = ("M2", "Clay holds water.")
    assert about_rules("Can I bring my child?", exam, children, clay) == [True, True, False]
    assert about_rules("Can I bring my child?", children, clay) == [False, False]
    assert about_rules("Is clay in the exam?", children, clay) == [True, True]
