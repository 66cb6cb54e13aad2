"""The stories of a term. They run side by side, and the seed decides who plays which part."""

import re
from collections.abc import Callable, Sequence
from datetime import timedelta
from fractions import Fraction
from functools import partial
from uuid import uuid4

from bot.client import NewTeamRating, TeammateScore, TeamRatings
from tests.main_buttons import fates
from tests.main_buttons.checks import number
from tests.main_buttons.course import LAST_ROUND, Course, day, typed
from tests.main_buttons.fates import Fate, Story, after_due
from tests.main_buttons.model import Grade, Resit, View, Work
from tests.main_buttons.model_sources import Attendance, Ratings, Review, Reviews
from tests.main_buttons.people import buttons
from tests.main_buttons.situations import Change
from tests.main_buttons.tables import as_csv, tables, without_id

LATE_JOINER = "zoe"
QUESTIONS = 4
REVIEWS_EACH = 2


class Stories:
    def __init__(self, course: Course, start: Callable[[Story], None]) -> None:
        self._course, self._model, self._random = course, course.model, course.random
        self._start = start

    def all(self) -> list[Story]:
        return [
            self._late_joiner(),
            self._labs(),
            self._work_that_fits_no_group(),
            self._quiz("Quiz 1", 3, holds_scores=False),
            self._quiz("Quiz 2", 17, holds_scores=True),
            self._quiz("Quiz 3", 24, holds_scores=False),
            self._essay(),
            self._project(),
            self._attendance(),
            self._exams(),
            self._withdrawn_lab(),
            self._lab_resit(),
            self._old_export(),
            self._last_round(),
        ]

    async def _late_joiner(self) -> Story:
        yield day(6, 9)
        await self._course.join(LATE_JOINER)

    async def _labs(self) -> Story:
        """Nobody remembers to release the last one."""
        common: list[Fate] = [fates.never, fates.late, fates.excused, fates.short_extension]
        around_the_release: list[Fate] = [
            fates.long_extension,
            fates.unused_long_extension,
            fates.extension_after_the_release,
            fates.excused_after_the_release,
            fates.after_the_release,
            fates.again_after_the_own_grade,
        ]
        self._random.shuffle(around_the_release)
        after_the_solution = [fates.after_the_release, fates.after_the_release_and_accepted]
        at_the_end = [fates.extension_beyond_the_last_round, fates.unused_extension_beyond_the_last_round]
        plans = around_the_release[:3], after_the_solution, around_the_release[3:], at_the_end
        for week, special in enumerate(plans):
            yield day(7 * week, 10)
            lab = Work(f"Lab {week + 1}", 20, day(7 * week + 4, 18), "Labs", late_percent=10)
            if self._random.random() < 0.3 or week == 1:
                self._course.with_rubric.add(lab)
            await self._course.publish(lab)
            self._deal(lab, [*special, *common])
            self._start(self._grading(lab, is_released=special is not at_the_end))
            if special is after_the_solution:
                self._start(self._solution(lab))

    def _deal(self, work: Work, special: Sequence[Fate]) -> None:
        """The other students hand in on time."""
        for place, student in enumerate(self._course.shuffled_students()):
            fate = special[place] if place < len(special) else fates.on_time
            self._start(fate(self._course, work, student))

    async def _grading(self, work: Work, *, is_released: bool = True) -> Story:
        yield after_due(work, 3)
        await self._course.grade_what_waits(work)
        if is_released:
            yield after_due(work, 4)
            await self._course.release(work)
        yield after_due(work, 9)
        await self._course.grade_what_waits(work)
        if is_released and self._random.random() < 0.5:
            await self._course.release(work)

    async def _solution(self, work: Work) -> Story:
        yield after_due(work, 4.5)
        files = {"solutions.md": b"There are seven herons.\n"}
        await self._course.teacher.do(f'/upload "{work.title} solutions"', files, {"notify": "and notify"})
        work.has_solution = True

    async def _work_that_fits_no_group(self) -> Story:
        for title, first_day, group in (
            ("Field notes", 8, self._random.choice(["Essays", "Labs"])),
            ("Warm-up", 9, None),
        ):
            yield day(first_day, 11)
            work = await self._course.publish(Work(title, 10, day(first_day + 2, 18), group))
            self._deal(work, [fates.never] * 3)
            self._start(self._grading(work))

    async def _quiz(self, title: str, last_day: int, *, holds_scores: bool) -> Story:
        """Staff do nothing after they have published it."""
        yield day(last_day - 2, 11)
        quiz = Work(title, QUESTIONS, day(last_day, 18), "Quizzes")
        questions = "".join(f"Question {n} of {title}?\n* right\n- wrong\n\n" for n in range(QUESTIONS))
        command = f'/newquiz "{title}" {typed(quiz.due)}{" hold=yes" * holds_scores}'
        await self._course.add(quiz, command, {"quiz.txt": questions.encode()})
        yield day(last_day, 12)
        for student in self._course.shuffled_students()[2:]:
            answers = self._random.choices("aab", k=QUESTIONS)
            for message in f'/quiz "{title}"', *answers:
                await self._course.students[student].say(message)
            self._model.hand_in(quiz, student)
            record = quiz.records[student]
            record.entered = Grade(Fraction(answers.count("a")))
            record.released = None if holds_scores else record.entered
        yield quiz.due + timedelta(minutes=5)
        self._model.release(quiz)

    async def _essay(self) -> Story:
        """The grades are made once. Then a review arrives, one is hidden, and after the release two more."""
        course = self._course
        yield day(7, 11)
        essay = await course.publish(Work("Essay", 20, day(12, 18), "Essays"), f"reviews={REVIEWS_EACH}")
        yield day(12, 12)
        _without_essay, *authors = course.shuffled_students()
        for author in authors:
            await course.hand_in(essay, author)
        yield day(13, 12)
        reviews = Reviews(essay, REVIEWS_EACH)
        _lazy, slow, *_ = authors
        for reviewer in [*authors, *authors[2:]]:
            await self._review(reviews, reviewer)

        yield day(14, 12)
        await course.teacher.do("/reviewgrades Essay median")
        essay.derive = reviews.median
        column = Work("Peer reviews: Essay", 5, self._model.now, "Essays", is_on_paper=True)
        column.derive = partial(reviews.for_reviewing, maximum=column.maximum)
        await course.add(column, f"/reviewgrades Essay reviewing {column.maximum}")

        yield day(15, 12)
        with course.changing(Change.REVIEW_AFTER_THE_GRADES):
            await self._review(reviews, slow)
        yield day(16, 12)
        with course.changing(Change.REVIEW_HIDDEN_BEFORE_THE_RELEASE):
            await self._hide_one(reviews, received=1)
        yield day(20, 12)
        await course.grade_what_waits(essay)
        await course.release(essay)
        await course.release(column)
        yield day(22, 12)
        with course.changing(Change.REVIEW_HIDDEN_AFTER_THE_RELEASE):
            await self._hide_one(reviews, received=2)
        with course.changing(Change.ONLY_REVIEW_HIDDEN_AFTER_THE_RELEASE):
            await self._hide_one(reviews, received=1)

    async def _review(self, reviews: Reviews, reviewer: str) -> None:
        person = self._course.students[reviewer]
        dealt = await person.say(f"/review {reviews.work.title}")
        if "the work of" not in dealt.text.plain:
            dealt = await person.press(buttons(dealt)[0])
        (author,) = re.findall(r"the work of (\w+)", dealt.text.plain)
        (id_,) = re.findall(r"B\d+", buttons(dealt)[0].data)
        taken = {each.points for each in reviews.received(author)}
        points = self._random.choice([each for each in range(8, 21) if each not in taken])
        await person.do(f"/writereview {id_} {points} Well argued.")
        reviews.written.append(Review(id_, reviewer, author, Fraction(points)))

    async def _hide_one(self, reviews: Reviews, *, received: int) -> None:
        """Hides a review of a work that has `received` of them."""
        visible = (each for each in reviews.written if not each.is_hidden)
        review = self._random.choice(
            [each for each in visible if len(reviews.received(each.author)) == received]
        )
        await self._course.teacher.do(f"/hidereview {review.id}")
        reviews.hide(review)

    async def _project(self) -> Story:
        """The grades are made once, before the last ratings arrive. A student without a team skips it."""
        course = self._course
        yield day(14, 11)
        project = Work("Project", 40, day(21, 18), "Projects", late_percent=5)
        await course.publish(project, f"ratings={typed(day(27, 18))}")
        _alone, *members = course.shuffled_students()
        teams = tuple(members[:4]), tuple(members[4:])
        await course.teacher.do(f"/setteams Project {', '.join(map(' '.join, teams))}")
        for team, days in zip(teams, (-0.25, 0.75), strict=True):
            yield after_due(project, days)
            await course.hand_in(project, team[0], team)

        yield day(23, 12)
        ratings = Ratings(project)
        for team in teams:
            for rater in team[:-1]:
                await self._rate(ratings, rater, team)
            points = course.some_points(project.maximum)
            submission = await course.submission_id(project, team[0])
            await course.teacher.do(f"/grade {submission} {number(points)}")
            for member in team:
                project.records[member].entered = Grade(points)
        yield day(24, 12)
        await course.teacher.do("/ratinggrades Project")
        project.derive = ratings.adjusted
        yield day(25, 12)
        with course.changing(Change.RATING_AFTER_THE_GRADES):
            await self._rate(ratings, teams[0][-1], teams[0])
        yield day(28, 12)
        await course.release(project)

    async def _rate(self, ratings: Ratings, rater: str, team: Sequence[str]) -> None:
        client = self._course.students[rater].client
        given = {member: self._random.randint(2, 5) for member in team}
        scores = [TeammateScore(student=member, score=score) for member, score in given.items()]
        (own,) = await client.get_all(TeamRatings)
        await client.post(uuid4().hex, NewTeamRating(assignment_id=own.id, scores=scores))
        ratings.given[rater] = given

    async def _attendance(self) -> Story:
        """The column is made once, after three of five lectures. Two lists are corrected later."""
        attendance = Attendance(free_absences=self._random.choice([0, 1]))
        column = Work("Attendance", 10, day(1, 9), "Participation", is_on_paper=True)
        for week in range(5):
            yield day(7 * week + 1, 9)
            absent = self._course.shuffled_students()[:3]
            await self._course.teacher.do(f"/takeattendance absent={','.join(absent)} rest=present day=today")
            statuses = {each: "absent" if each in absent else "present" for each in self._model.students}
            attendance.meetings[self._model.now.date()] = statuses
            if week == 2:
                column.derive = partial(attendance.grade, maximum=column.maximum)
                await self._course.add(
                    column, f"/gradeattendance {column.maximum} {attendance.free_absences}"
                )
            if week == 3:
                await self._correct(attendance, "present")
                await self._course.release(column)
        yield day(31, 9)
        await self._correct(attendance, "excused")

    async def _correct(self, attendance: Attendance, status: str) -> None:
        """Corrects an absence of the student who has the most."""
        absences = {
            student: [
                date for date, statuses in attendance.meetings.items() if statuses.get(student) == "absent"
            ]
            for student in self._course.shuffled_students()
        }
        student = max(absences, key=lambda each: len(absences[each]))
        date = absences[student][0]
        named = student if status == "present" else f"{status}={student}"
        await self._course.teacher.do(f"/takeattendance {named} day={date}")
        with self._course.changing(Change.ATTENDANCE_CORRECTED):
            attendance.meetings[date][student] = status

    async def _exams(self) -> Story:
        """One student misses the midterm, and one or two the final. The midterm's page adds its resit."""
        course = self._course
        yield day(10, 11)
        midterm = await course.publish(Work("Midterm exam", 50, day(16, 10), "Exams", is_on_paper=True))
        final = await course.publish(Work("Final exam", 80, day(32, 10), "Exams", is_on_paper=True))
        yield day(18, 12)
        absent, ill, weak, *others = course.shuffled_students()
        await course.excuse(midterm, ill)
        await course.grade(midterm, weak, Fraction(12))
        for student in others:
            await course.grade(midterm, student, course.some_points(midterm.maximum))
        yield day(20, 11)
        await course.release(midterm)

        yield day(21, 11)
        resit = Work("Second sitting", 50, day(26, 10), None, is_on_paper=True, is_resit=True)
        offered = await course.page_buttons(midterm)
        await course.teacher.press(next(each for each in offered if each.label == "Add a resit"))
        await course.teacher.say(resit.title)
        await course.add(resit, typed(resit.due).strip('"'))
        midterm.resit = Resit(resit)
        yield day(27, 12)
        for student in weak, ill, self._random.choice([absent, *others]):
            await course.grade(resit, student, course.some_points(resit.maximum))
        await course.release(resit)

        yield day(33, 12)
        for student in course.shuffled_students()[self._random.randint(1, 2) :]:
            await course.grade(final, student, course.some_points(final.maximum))
        yield day(34, 12)
        await course.release(final)

    async def _withdrawn_lab(self) -> Story:
        """The weights change while it is withdrawn."""
        yield day(24, 9)
        lab = self._course.work("Lab 2")
        await self._course.teacher.do(f'/withdrawassignment "{lab.title}"')
        lab.is_withdrawn = True
        yield day(26, 9)
        labs, exams = self._model.groups["Labs"], self._model.groups["Exams"]
        labs.weight, exams.weight = labs.weight + 5, exams.weight - 5
        await self._course.teacher.do(f"grading is labs {labs.weight}%, exams {exams.weight}%")
        yield day(29, 9)
        await self._course.teacher.do(f'/publish "{lab.title}"')
        with self._course.changing(Change.LAB_RESTORED):
            lab.is_withdrawn = False

    async def _lab_resit(self) -> Story:
        """A plain copy joins the group of its original, and only then gets its rule."""
        course = self._course
        yield day(15, 11)
        first_try = course.work("Lab 1")
        resit = Work("Lab 1 again", 20, day(19, 18), None, late_percent=10, is_resit=True)
        await course.add(resit, f'/copyassignment "Lab 1" "{resit.title}" {typed(resit.due)}')
        first_try.resit = Resit(
            resit, cap=Fraction(self._random.choice([80, 100]), 100), share=Fraction(4, 5)
        )
        ids = f"{await course.id_of(first_try)}: {await course.id_of(resit)}"
        await course.teacher.do(f'/weights rules="resit {ids} max {100 * first_try.resit.cap}% share 80%"')
        yield day(19, 12)
        with_scores = [each for each in course.students if first_try.score(each, View.STAFF) is not None]
        takers = sorted(with_scores, key=lambda each: first_try.score(each, View.STAFF))[:3]
        for student in takers:
            await course.hand_in(resit, student)
        yield day(22, 11)
        for student in takers:
            await course.grade(resit, student, Fraction(self._random.randint(17, 20)))
        await course.release(resit)

    async def _old_export(self) -> Story:
        """Between the export and its import, a colleague regrades, and the other stories change grades."""
        course = self._course
        yield day(self._random.choice([17, 19, 24]), 20)
        work = course.work("Field notes")
        form = self._random.choice(["csv", "xlsx", "long"])
        (rows,) = tables(await course.teacher.do(f"/gradebook {form}"))
        regraded, edited = [each for each in course.shuffled_students() if work.records[each].handed_in][:2]
        yield day(27, 9)
        with course.changing(Change.REGRADE_AFTER_THE_EXPORT):
            await course.regrade_by_colleague(work, regraded, work.score(regraded, View.STAFF) - 2)

        yield day(30, 9)
        points = work.score(edited, View.STAFF) - 1
        for row in rows:
            if form == "long" and (row["username"], row["title"]) == (edited, work.title):
                row["points"] = number(points)
            elif row.get("SIS Login ID") == edited:
                row[next(column for column in row if without_id(column) == work.title)] = number(points)
        await course.teacher.do("/importgrades", {"gradebook.csv": as_csv(rows)})
        with course.changing(Change.OLD_EXPORT_IMPORTED):
            work.records[edited].entered = Grade(points)

    async def _last_round(self) -> Story:
        """Staff turn held work down, grade what waits, and press the main button of each assignment."""
        yield LAST_ROUND
        for work in self._model.works:
            for student in self._model.students:
                if work.records[student].held:
                    await self._course.decide(work, student, accepts=False)
            await self._course.grade_what_waits(work)
            await self._course.take_next_steps(work)
