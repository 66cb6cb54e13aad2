"""What every LmsClient does with assignments, extensions and submissions."""

import secrets
from datetime import UTC, datetime, timedelta

from bot.client import (
    Assignment,
    AssignmentContent,
    AssignmentRules,
    Extension,
    Grade,
    LatePolicy,
    LmsClient,
    NewAssignmentWithdrawal,
    NewExtension,
    NewQuizAnswer,
    Quiz,
    QuizQuestion,
    RubricLine,
    Submission,
    assignment_change,
)
from tests.bot.client.contract import fresh_id, new_assignment, refusal, upload
from tests.world import sign_in


class CourseworkContract:
    async def test_the_rules_of_an_assignment_come_back_as_they_were_set(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        due = datetime(2199, 1, 2, 3, 4, tzinfo=UTC)
        rules = AssignmentRules(
            opens=datetime(2026, 1, 1, tzinfo=UTC),
            cutoff=due + timedelta(days=3),
            attempts_max=2,
            late=LatePolicy(10, timedelta(days=1), 40),
            rubric=(RubricLine(criterion="clarity", points=10), RubricLine(criterion="proof", points=20)),
            files=(await upload(client, grace, "tables.md", b"1 2 3"),),
        )
        made = (
            await client.as_user(grace).add_assignment(fresh_id(), "Clocks", "Draw.", 30, due, rules)
        ).item
        seen = await client.as_user(ada).get(Assignment, made.id)
        assert made.rules == seen.rules == rules
        assert (seen.due, seen.extended_due, seen.closes) == (due, None, due + timedelta(days=3))
        assert (await client.as_user(ada).download(made.id))[1] == b"1 2 3"

    async def test_a_quiz_hides_its_right_answers_from_students(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        closes = datetime(2199, 1, 2, 3, 4, tzinfo=UTC)
        questions = (
            QuizQuestion(text="Who?", points=2, choices=("nobody", "a majority"), right=(1,)),
            QuizQuestion(text="g?", points=1, number="9.81", tolerance="0.01"),
        )
        rules = AssignmentRules(cutoff=closes, attempts_max=1)
        made = (await client.as_user(grace).add_quiz(fresh_id(), "Raft", "", closes, rules, questions)).item
        assert (made.points, made.questions) == (3, 2)
        assert (await client.as_user(grace).get(Quiz, made.id)).questions == questions
        seen = await client.as_user(ada).get(Quiz, made.id)
        assert seen.questions == (
            QuizQuestion(text="Who?", points=2, choices=("nobody", "a majority")),
            QuizQuestion(text="g?", points=1),
        )
        assert (
            await client.as_user(ada).post(
                fresh_id(),
                NewQuizAnswer(assignment_id=made.id, attempt=seen.attempt, question=0, choices=(1,)),
            )
        ).item is None
        assert (await client.as_user(ada).get(Quiz, made.id)).next_question == 1
        receipt = await client.as_user(ada).post(
            fresh_id(), NewQuizAnswer(assignment_id=made.id, attempt=seen.attempt, question=1, number="9.8")
        )
        assert receipt.item is not None
        assert (await client.as_user(ada).get(Grade, receipt.item.id)).points == 3

    async def test_before_it_opens_only_its_dates_are_told(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        opens = datetime(2198, 1, 1, tzinfo=UTC)
        rules = AssignmentRules(opens=opens, files=(await upload(client, grace, "exam.md", b"?"),))
        due = opens + timedelta(days=1)
        made = (await client.as_user(grace).add_assignment(fresh_id(), "Exam", "Why?", 5, due, rules)).item
        seen = await client.as_user(ada).get(Assignment, made.id)
        assert (seen.title, seen.instructions, seen.rules) == ("Exam", "", AssignmentRules(opens=opens))
        assert (await refusal(client.as_user(ada).download(made.id))).code == "NOT_FOUND"
        refused = await refusal(client.as_user(ada).submit(fresh_id(), made.id, "Because.", ()))
        assert (refused.code, refused.reason) == ("FAILED_PRECONDITION", "NOT_OPEN")

    async def test_an_extension_moves_one_students_due_date_and_cut_off(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        due = datetime(2199, 1, 2, 3, 4, tzinfo=UTC)
        rules = AssignmentRules(cutoff=due)
        made = (await client.as_user(grace).add_assignment(fresh_id(), "Clocks", "", 30, due, rules)).item
        later = due + timedelta(days=2)
        extension = (
            await client.as_user(grace).post(
                fresh_id(), NewExtension(assignment_id=made.id, student="ada", due=later)
            )
        ).item
        assert (extension.student_name, extension.due, extension.author) == ("Ada", later, "Grace")
        seen = await client.as_user(ada).get(Assignment, made.id)
        assert (seen.due, seen.everybodys_due, seen.closes) == (later, due, later)
        assert (await client.as_user(await sign_in(client, "linus")).get(Assignment, made.id)).due == due
        assert [
            each.id for each in await client.as_user(grace).get_all(Extension, assignment_id=made.id)
        ] == [extension.id]

    async def test_a_repeated_change_has_one_effect_and_the_first_result(self, client: LmsClient) -> None:
        grace, ada = await sign_in(client, "grace"), await sign_in(client, "ada")
        due = datetime(2199, 1, 2, 3, 4, tzinfo=UTC)
        made = (await client.as_user(grace).add_assignment(fresh_id(), "Clocks", "Draw.", 30, due)).item
        content = AssignmentContent("Leaders", "Draw.", 30, due, made.rules)
        change, request_id = assignment_change(made.id, made.version, content), fresh_id()
        assert (
            await client.as_user(grace).previewing.change_assignment(fresh_id(), change)
        ).item.effects.notified
        assert (await client.as_user(ada).get(Assignment, made.id)).title == "Clocks"
        first = await client.as_user(grace).change_assignment(request_id, change)
        assert await client.as_user(grace).change_assignment(request_id, change) == first
        assert (await refusal(client.as_user(grace).change_assignment(fresh_id(), change))).code == "ABORTED"
        seen = await client.as_user(ada).get(Assignment, made.id)
        assert (seen.title, seen.version, [each.fields for each in seen.changes]) == (
            "Leaders",
            1,
            [("title",)],
        )
        withdrawn = (
            await client.as_user(grace).post(fresh_id(), NewAssignmentWithdrawal(assignment_id=made.id))
        ).item
        assert withdrawn.withdrawn
        assert made.id not in [each.id for each in await client.as_user(ada).get_all(Assignment)]

    async def test_a_submission_bears_its_receipt(self, client: LmsClient) -> None:
        assignment_id, ada = await new_assignment(client), await sign_in(client, "ada")
        receipt = await client.as_user(ada).submit(fresh_id(), assignment_id, "They meet.", ())
        seen = await client.as_user(ada).get(Submission, receipt.item.id)
        assert (seen.index, seen.term) == (receipt.index, receipt.term)
        assert len(seen.sha256) == 64
        assert seen == receipt.item

    async def test_the_same_file_is_pointed_out(self, client: LmsClient) -> None:
        assignment_id, ada = await new_assignment(client), await sign_in(client, "ada")
        files = (await upload(client, ada, "work.md", secrets.token_bytes(64)),)
        first = (await client.as_user(ada).submit(fresh_id(), assignment_id, "", files)).item
        again = (await client.as_user(ada).submit(fresh_id(), assignment_id, "", files)).item
        assert (await client.as_user(ada).get(Submission, again.id)).same_files_as == (first.id,)
