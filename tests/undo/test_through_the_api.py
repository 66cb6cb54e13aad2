"""The reports and the undo, as a client of real nodes gets them."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.cluster import Person, RunningCluster, refusal

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]


def sentences(response: lms.PostResponse) -> list[str]:
    return [each.english for each in response.report.restores]


async def test_a_disabled_student_signs_in_with_her_password_after_the_undo(
    cluster: RunningCluster, root: Person, ada: Person
) -> None:
    disabling = lms.NewDisabling(username="ada", disabled=True)
    preview = await root.post(disabling=disabling, preview=True, preview_effects=True)
    assert (preview.report.can_undo, preview.report.undo_id) == (True, "")
    written = await root.post("n1", request_id="disable-ada", disabling=disabling)
    assert (await root.post("n2", request_id="disable-ada", disabling=disabling)).report == written.report
    await refusal(cluster.login("ada"))
    undo = lms.NewUndo(undo_ids=[written.report.undo_id])
    undo_preview = await root.post("n2", undo=undo, preview=True, preview_effects=True)
    await refusal(cluster.login("ada"))
    undone = await root.post("n3", undo=undo)
    for response in (undo_preview, undone):
        assert sentences(response) == ["Ada can sign in again."]
    assert await cluster.login("ada")
    assert (await refusal(ada.get(kind=lms.KIND_ACCOUNT))).reason == "SESSION_ENDED"


async def test_a_preview_says_what_an_undo_would_restore(grace: Person) -> None:
    move = lms.NewSections(usernames=["linus"], sections=["Red"])
    preview = await grace.post(sections=move, preview=True, preview_effects=True)
    assert (preview.report.can_undo, preview.report.undo_id, preview.report.notifies) == (True, "", True)
    assert sentences(preview) == ["Linus is no longer in a section."]
    await grace.post(sections=move)
    assert (await grace.post(sections=move, preview=True)).report == lms.WriteReport(unchanged=True)


async def test_nobody_else_reads_what_an_undo_restores(root: Person, grace: Person) -> None:
    written = await grace.post(extra_time=lms.NewExtraTime(student="linus", percent=150))
    undo = lms.NewUndo(undo_ids=[written.report.undo_id])
    assert sentences(await root.post(undo=undo, preview_effects=True)) == []
    assert (await refusal(root.post(undo=undo, preview=True))).reason == "UNDO_EXPIRED"


async def test_a_preview_says_that_a_write_is_final(root: Person, grace: Person) -> None:
    message = lms.NewStaffMessage(usernames=["linus"], text="Please see me.")
    report = (await grace.post(staff_message=message, preview=True, preview_effects=True)).report
    assert (report.final.english, report.notifies) == ("Sent messages cannot be recalled.", True)
    reset = await root.post(password_reset=lms.NewPasswordReset(username="linus"), preview_effects=True)
    assert reset.report.final.reason == "FINAL_PASSWORD"
    added = await grace.post(register=lms.NewRegister(name="Labs"), preview=True, preview_effects=True)
    assert added.report == lms.WriteReport()
