"""What every LmsClient does about grades: feedback, single releases, imports, regrades, statistics."""

import asyncio
import secrets
from collections.abc import Awaitable
from datetime import UTC, datetime, timedelta

import pytest

from bot.client import (
    Grade,
    GradeChange,
    GradeGroup,
    GradeImportOutcome,
    ImportCounts,
    ImportedGrade,
    ListSlice,
    LmsClient,
    LmsError,
    NewRegrade,
    NewRegradeReply,
    NewUser,
    Progress,
    Regrade,
    RubricScore,
    weights_change,
)
from tests.world import sign_in


def fresh_id() -> str:
    return secrets.token_hex(16)


async def refusal(act: Awaitable[object]) -> LmsError:
    with pytest.raises(LmsError) as caught:
        await act
    return caught.value


async def handed_in(client: LmsClient) -> tuple[str, str]:
    """An assignment of 20 points and a submission of ada's."""
    grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
    due = datetime.now(UTC) + timedelta(days=7)
    assignment = await client.as_user(grace).add_assignment(
        fresh_id(), "Quorums", "Show that they meet.", 20, due
    )
    submission = await client.as_user(ada).submit(fresh_id(), assignment.item.id, "They meet.", ())
    return assignment.item.id, submission.item.id


class GradingContract:
    async def test_feedback_and_its_files_reach_the_student_with_the_release(self, client: LmsClient) -> None:
        _, submission = await handed_in(client)
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        await client.as_user(grace).put_grade(fresh_id(), submission, 15, "", 0)
        file = await client.as_user(grace).upload("remarks.txt", "text/plain", secrets.token_bytes(8))
        given = (
            await client.as_user(grace).put_feedback(fresh_id(), submission, "See the file.", (file,), 0)
        ).item
        assert (given.points, given.version, given.files) == (15, 2, (file,))
        assert (await refusal(client.as_user(ada).download(submission, file.sha256))).code == "NOT_FOUND"
        released = await client.as_user(grace).release_grade(fresh_id(), submission)
        assert (released.item.released, released.index > 0) == (True, True)
        seen = await client.as_user(ada).get(Grade, submission)
        assert (seen.feedback, seen.files, seen.score_hundredths) == ("See the file.", (file,), 1_500)
        assert (await client.as_user(ada).download(submission, file.sha256))[0].name == "remarks.txt"

    async def test_fractions_bonus_points_and_work_elsewhere_reach_the_student_and_the_total(
        self, client: LmsClient
    ) -> None:
        assignment, submission = await handed_in(client)
        grace, linus = await sign_in(client, "grace"), await sign_in(client, "linus")
        rubric = await refusal(
            client.as_user(grace).put_grade(
                fresh_id(), submission, 1, "", 0, (RubricScore(criterion="proof", points=1, hundredths=50),)
            )
        )
        assert "rubric" in rubric.violations
        given = await client.as_user(grace).put_grade(
            fresh_id(), f"{assignment} linus", 20, "", 0, release=True, hundredths=50, bonus=True
        )
        assert (given.item.earned, given.item.recorded) == (2_050, True)
        excused = await client.as_user(grace).put_grade(fresh_id(), submission, 0, "", 0, excused=True)
        assert (excused.item.excused, excused.item.points_max) == (True, 0)
        assert await client.as_user(linus).grade_weights() is None
        change = weights_change([GradeGroup(name="Homework", weight=100, assignment_ids=(assignment,))])
        await client.as_user(grace).set_grade_weights(fresh_id(), change)
        weights = await client.as_user(linus).grade_weights()
        assert weights is not None
        assert (weights.groups[0].name, weights.author) == ("Homework", "Grace")
        assert assignment not in weights.ungrouped  # other tests have further assignments
        (own,) = await client.as_user(linus).get_all(Progress)
        assert own.total is not None
        assert (own.total.percent_hundredths, own.draft_total) == (10_250, None)
        # The other tests share this classroom, and their work has no group.
        await client.as_user(grace).set_grade_weights(fresh_id(), weights_change([]))

    async def test_a_grade_is_saved_and_released_in_one_act(self, client: LmsClient) -> None:
        _, submission = await handed_in(client)
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        await client.as_user(grace).put_grade(fresh_id(), submission, 15, "Good.", 0, release=True)
        assert (await client.as_user(ada).get(Grade, submission)).released

    async def test_of_three_graders_at_once_one_gives_each_grade_and_the_others_learn_of_it(
        self, client: LmsClient
    ) -> None:
        root, third = await sign_in(client, "root"), f"grader-{secrets.token_hex(4)}"
        await client.as_user(root).post(
            fresh_id(),
            NewUser(username=third, display_name="Third", role="instructor", password="a password"),
        )
        graders = [await sign_in(client, "grace"), await sign_in(client, "alan")]
        graders.append((await client.login(third, "a password")).token)
        assignment, first = await handed_in(client)
        submissions = [first]
        for student in ("linus", "edsger"):
            token = await sign_in(client, student)
            submissions.append(
                (await client.as_user(token).submit(fresh_id(), assignment, "They do.", ())).item.id
            )
        given = [
            (submission, points, token) for submission in submissions for points, token in enumerate(graders)
        ]
        outcomes = await asyncio.gather(
            *(
                client.as_user(token).put_grade(fresh_id(), each, points, "", 0)
                for each, points, token in given
            ),
            return_exceptions=True,
        )
        for submission in submissions:
            won = []
            for (each, points, _), outcome in zip(given, outcomes, strict=True):
                if each != submission:
                    continue
                if isinstance(outcome, LmsError):
                    assert (outcome.code, outcome.reason) == ("ABORTED", "GRADE_CHANGED")
                else:
                    won.append(points)
            grade = await client.as_user(graders[0]).get(Grade, submission)
            assert ([grade.points], grade.version) == (won, 1)

    async def test_an_import_is_tried_first_and_then_taken_whole(self, client: LmsClient) -> None:
        assignment, submission = await handed_in(client)
        grace = await sign_in(client, "grace")
        rows = [ImportedGrade(assignment, "ada", 0, earned=1_500)]
        tried = await client.as_user(grace).previewing.import_grades(fresh_id(), rows)
        assert tried.item == GradeImportOutcome(
            ImportCounts(1, 0, 0),
            (GradeChange(row=0, points=15, late_percent=0, deducted_hundredths=0, new_feedback=False),),
        )
        assert (await refusal(client.as_user(grace).get(Grade, submission))).code == "NOT_FOUND"
        taken = await client.as_user(grace).import_grades(fresh_id(), rows)
        assert taken.item == GradeImportOutcome(tried.item.counts, ())
        grade = await client.as_user(grace).get(Grade, submission)
        assert (grade.points, grade.released) == (15, False)
        again = [ImportedGrade(assignment, "ada", 1, score_hundredths=1_500)]
        assert (
            await client.as_user(grace).previewing.import_grades(fresh_id(), again)
        ).item.counts.unchanged == 1
        error = await refusal(client.as_user(grace).import_grades(fresh_id(), [*rows, *rows]))
        assert set(error.violations) == {"grades[1]"}

    async def test_a_regrade_is_asked_for_answered_and_resolved(self, client: LmsClient) -> None:
        assignment, submission = await handed_in(client)
        grace, ada, linus = [await sign_in(client, name) for name in ("grace", "ada", "linus")]
        error = await refusal(
            client.as_user(ada).post(fresh_id(), NewRegrade(assignment_id=assignment, reason="Page 2."))
        )
        assert error.code == "FAILED_PRECONDITION"
        await client.as_user(grace).put_grade(fresh_id(), submission, 15, "", 0, release=True)
        regrade = (
            await client.as_user(ada).post(fresh_id(), NewRegrade(assignment_id=assignment, reason="Page 2."))
        ).item
        assert (
            regrade in (await client.as_user(grace).get_part(Regrade, ListSlice(0, 100), pending=True)).items
        )
        answered = (
            await client.as_user(grace).post(
                fresh_id(), NewRegradeReply(regrade_id=regrade.id, text="It stands.", resolve=True)
            )
        ).item
        assert [(each.text, each.by_student) for each in answered.messages] == [
            ("Page 2.", True),
            ("It stands.", False),
        ]
        assert (await client.as_user(ada).get(Regrade, regrade.id)) == answered
        assert answered.resolved
        assert regrade.id not in [
            each.id
            for each in (await client.as_user(grace).get_part(Regrade, ListSlice(0, 100), pending=True)).items
        ]
        assert (await refusal(client.as_user(linus).get(Regrade, regrade.id))).code == "NOT_FOUND"

    async def test_statistics_are_of_one_assignment(self, client: LmsClient) -> None:
        assignment, submission = await handed_in(client)
        grace = await sign_in(client, "grace")
        await client.as_user(grace).put_grade(fresh_id(), submission, 15, "", 0)
        found = await client.as_user(grace).statistics(assignment)
        assert (found.submitted, found.graded, found.released) == (1, 1, 0)
        assert found.scores_hundredths == (1_500,)
        assert found.mean_hundredths == found.median_hundredths == 1_500
