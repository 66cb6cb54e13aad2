"""What every LmsClient does about the tutor's policy and what it may quote."""

import pytest

from bot.client import LmsClient, LmsError, Material, NewMaterial, NewTutoring, Tutoring, TutorPolicy
from tests.bot.client.contract import fresh_id, refusal, upload
from tests.world import sign_in


class TutoringContract:
    @pytest.mark.parametrize("policy", [TutorPolicy.HINT, TutorPolicy.OFF, TutorPolicy.QUOTE])
    async def test_the_tutors_policy_is_seen_by_everybody_as_it_was_set(
        self, client: LmsClient, policy: TutorPolicy
    ) -> None:
        grace = await sign_in(client, "grace")
        receipt = await client.as_user(grace).post(fresh_id(), NewTutoring(policy=policy))
        assert receipt.index
        for username in ("ada", "grace", "root"):
            seen = await client.as_user(await sign_in(client, username)).get_only(Tutoring)
            assert (seen, seen.policy, seen.author) == (receipt.item, policy, "Grace")

    async def test_a_student_sets_no_policy(self, client: LmsClient) -> None:
        ada = await sign_in(client, "ada")
        error = await refusal(client.as_user(ada).post(fresh_id(), NewTutoring(policy=TutorPolicy.OFF)))
        assert (error.code, error.reason) == ("PERMISSION_DENIED", "WRONG_ROLE")

    async def test_a_tutor_that_is_off_refuses_questions_clearly(self, client: LmsClient) -> None:
        ada, grace = await sign_in(client, "ada"), await sign_in(client, "grace")
        await client.as_user(grace).post(fresh_id(), NewTutoring(policy=TutorPolicy.OFF))
        try:
            error: LmsError = await refusal(client.as_user(ada).ask_tutor(fresh_id(), "Why odd?"))
        finally:
            await client.as_user(grace).post(fresh_id(), NewTutoring(policy=TutorPolicy.QUOTE))
        assert (error.code, error.reason) == ("FAILED_PRECONDITION", "TUTOR_OFF")

    async def test_a_material_comes_back_as_quotable_as_it_was_published(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        for unquotable in (False, True):
            file = await upload(client, grace, "solution.md", f"# Solution\n\n{unquotable}\n".encode())
            made = await client.as_user(grace).post(
                fresh_id(), NewMaterial(title="Solution", file=file, silent=True, unquotable=unquotable)
            )
            assert (await client.as_user(ada).get(Material, made.item.id)).unquotable == unquotable
