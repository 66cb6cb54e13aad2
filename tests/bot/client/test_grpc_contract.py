"""The contract of every LmsClient, over three real nodes.

test_solo_contract.py checks each rule in every run, with the same services and storage. Here, those that
concern neither replication, secrecy nor grades are `long`.
"""

from collections.abc import AsyncIterator, Iterator

import pytest
import pytest_asyncio

from bot.client import LmsClient, LmsError
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.bot.client.contract import LmsClientContract
from tests.bot.client.contract_coursework import CourseworkContract
from tests.bot.client.contract_of_people import PeopleContract
from tests.bot.client.contract_questions import QuestionsContract
from tests.bot.client.contract_tutoring import TutoringContract
from tests.system.conftest import connect
from tests.system.forked import ForkedCluster
from tests.world import descriptions, sign_in

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LocalCluster]:
    cluster = ForkedCluster.with_people(tmp_path_factory.mktemp("classroom"))
    try:
        cluster.start(with_tutor=False)
        yield cluster
    finally:
        cluster.kill()


@pytest_asyncio.fixture
async def client(nodes: LocalCluster) -> AsyncIterator[LmsClient]:
    client = connect(nodes)
    yield client
    await client.close()


LONG = {
    "test_a_due_date_in_the_past_is_named_as_the_fault",
    "test_a_login_tells_who_came_in",
    "test_a_long_list_comes_in_pages_without_gap_or_repeat",
    "test_a_malformed_username_is_named_as_the_fault",
    "test_a_material_can_be_found_read_and_fetched",
    "test_a_material_comes_back_as_quotable_as_it_was_published",
    "test_a_password_is_set_changed_and_reset",
    "test_a_question_is_corrected_by_the_words_of_the_course",
    "test_a_roster_is_tried_and_then_imported",
    "test_a_student_sets_no_policy",
    "test_a_thread_is_followed_up_and_closed_and_opens_again",
    "test_a_tutor_that_is_off_refuses_questions_clearly",
    "test_a_username_is_given_once",
    "test_an_administrator_adds_a_person_who_can_sign_in",
    "test_an_administrator_can_teach_as_well",
    "test_an_announcement_is_there_for_everyone",
    "test_an_answer_is_published_later_without_being_given_twice",
    "test_an_assignment_comes_back_as_it_was_set",
    "test_an_extension_moves_one_students_due_date_and_cut_off",
    "test_handing_in_nothing_is_refused",
    "test_links_for_newcomers_are_for_all_who_lack_a_way_in",
    "test_ones_own_questions_are_searched_by_words",
    "test_only_a_text_of_a_question_length_is_corrected_and_only_for_members",
    "test_people_are_found_by_words",
    "test_reading_counts_once_and_only_for_the_reader",
    "test_text_in_no_known_encoding_is_only_for_download",
    "test_the_audit_can_begin_at_a_moment",
    "test_the_rules_of_an_assignment_come_back_as_they_were_set",
    "test_the_same_file_is_pointed_out",
    "test_the_tutors_policy_is_seen_by_everybody_as_it_was_set",
    "test_what_the_tutor_has_not_answered_is_neither_rated_nor_reviewed",
}


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """A mark on the inherited method would apply to the solo classroom too."""
    if metafunc.function.__name__ in LONG:
        metafunc.parametrize("client", [pytest.param(None, id="long", marks=pytest.mark.long)], indirect=True)


class TestLmsClient(
    LmsClientContract, CourseworkContract, PeopleContract, QuestionsContract, TutoringContract
):
    """See the contract."""

    async def test_leadership_goes_where_it_is_sent_and_by_administrators_alone(
        self, client: LmsClient
    ) -> None:
        root, grace = await sign_in(client, "root"), await sign_in(client, "grace")
        for node_id in ("n1", "n2", "n3"):
            assert await client.as_user(root).transfer_leadership(node_id) == node_id
        assert await client.as_user(root).transfer_leadership() in {"n1", "n2", "n3"}
        with pytest.raises(LmsError) as unknown:
            await client.as_user(root).transfer_leadership("n9")
        assert descriptions(unknown.value) == {"node_id": "must be a voter of the cluster"}
        with pytest.raises(LmsError) as refused:
            await client.as_user(grace).transfer_leadership("n1")
        assert refused.value.reason == "WRONG_ROLE"
