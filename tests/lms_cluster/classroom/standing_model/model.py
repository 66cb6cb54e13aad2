"""The standing that follows from the facts, by docs/instructors/gradebook.md.

It imports nothing from the product, and prefers trying all possibilities to being fast.
"""

from dataclasses import dataclass
from fractions import Fraction
from itertools import combinations
from math import ceil, floor

from tests.lms_cluster.classroom.standing_model.facts import DAY, HOUR, MINUTE, Group, Task, Term, Work

Score = tuple[int, int]
"""The points after the late penalty, and the maximum."""


def partners(term: Term, task: Task, student: str) -> set[str]:
    """The student, their team, and everybody with whom they share work."""
    origins = {work.origin for work in term.attempts(student, task.title) if work.origin}
    sharing = {work.student for work in term.works if work.origin in origins}
    teams = (team for team in (*task.teams, *task.held_teams) if student in team)
    return {student}.union(sharing, *teams)


def due_date(term: Term, task: Task, student: str) -> int:
    sections = {section for each in partners(term, task, student) for section in term.sections[each]}
    dates = [task.section_dates.get(section, 0) for section in sections]
    return max(task.due, task.extensions.get(student, 0), *dates)


def minutes_after(time: int, due: int) -> int:
    """People see only minutes. Work in the minute of its due date is in time."""
    return max(0, time // MINUTE - due // MINUTE)


def note_reason(term: Term, work: Work) -> None:
    """A zero is for missing work if the work was missing when it was given."""
    task, grades = term.tasks[work.title], [each for each in (work.released, work.draft) if each]
    due = due_date(term, task, work.student)
    if work.attempt or any(each.points != 0 for each in grades):
        work.missed_due = None
    elif work.missed_due is None and not task.paper and minutes_after(grades[0].time, due):
        work.missed_due = None if term.attempts(work.student, work.title)[-1].attempt else due


def end_zeros(term: Term, now: int) -> None:
    """Removes the zeros for missing work of students who have handed in or have time again."""
    for work in [work for work in term.works if work.missed_due is not None]:
        task = term.tasks[work.title]
        due = due_date(term, task, work.student)
        has_time = due != work.missed_due and not minutes_after(now, due)
        work.missed_due = due
        if not task.withdrawn and (has_time or term.attempts(work.student, work.title)[-1].attempt):
            term.works.remove(work)


def quiz_points(task: Task, choices: tuple[int, ...]) -> int:
    right = sum(choice == key for choice, key in zip(choices, task.key, strict=False))
    return 100 * task.points * right // len(task.key)


@dataclass
class Standing:
    """The standing of one student in one term. `drafts` chooses the view of staff."""

    term: Term
    student: str
    now: int

    def __post_init__(self) -> None:
        self.due = {title: due_date(self.term, task, self.student) for title, task in self.term.tasks.items()}
        self.budget = self.term.late_days and self.term.late_days + self.term.extra_days.get(self.student, 0)
        self.spenders = self._spenders()

    # --- lateness ---

    def is_late(self, work: Work) -> bool:
        return work.attempt > 0 and minutes_after(work.time, self.due[work.title]) > 0

    def late_days(self, work: Work) -> int:
        return self._days(work, self.spenders)

    def percent(self, work: Work) -> int:
        return self._percent(work, self.late_days(work))

    def spent(self) -> dict[str, int]:
        """The late days by assignment."""
        return {title: days for title, work in self.spenders.items() if (days := self.late_days(work))}

    def _percent(self, work: Work, days: int) -> int:
        penalty = self.term.tasks[work.title].penalty
        if penalty is None or not self.is_late(work):
            return 0
        overdue = max(0, minutes_after(work.time, self.due[work.title]) * MINUTE - days * DAY)
        return min(100 - penalty.minimum, penalty.percent * ceil(Fraction(overdue, penalty.hours * HOUR)))

    def _days(self, work: Work, spenders: dict[str, Work]) -> int:
        """The days that the work takes if it is the one that spends for its assignment."""
        others = [each for each in spenders.values() if each.title != work.title]
        left = self.budget
        for each in sorted(others, key=self._arrival):
            if self._arrival(each) < self._arrival(work):
                left -= self._fewest_days(each, left)
        return self._fewest_days(work, left)

    def _fewest_days(self, work: Work, left: int) -> int:
        task = self.term.tasks[work.title]
        limit = (self.term.late_days_per_task or left) if task.late_days is None else task.late_days
        usable = 0 if task.withdrawn else min(limit, left)
        return min(range(usable + 1), key=lambda days: self._percent(work, days))

    def _arrival(self, work: Work) -> tuple[int, int, int]:
        return work.time, list(self.term.tasks).index(work.title), work.attempt

    def _spenders(self) -> dict[str, Work]:
        """For each assignment, the one attempt that spends late days."""
        spenders: dict[str, Work] = {}
        competing: list[Work] = []
        for title, task in self.term.tasks.items():
            attempts = self.term.attempts(self.student, title)
            released = [work.released for work in attempts if work.released]
            handed_in = [work for work in attempts if work.attempt]
            if not handed_in or (released and released[-1].points is None):
                continue
            if task.best:
                competing += attempts
            else:
                spenders[title] = handed_in[-1]
        best: dict[str, tuple[int, int]] = {}
        for work in sorted(competing, key=self._arrival):
            if work.released and work.released.points is not None:
                days = self._days(work, spenders)
                rank = self._after_penalty(work, work.released.points, self._percent(work, days)), -days
                if rank < best.get(work.title, rank) and not work.released.for_student:
                    continue
                best[work.title] = rank
            if work.attempt:
                spenders[work.title] = work
        return spenders

    # --- scores ---

    def score(self, work: Work, drafts: bool) -> int | None:
        """None without a grade, and for an excuse."""
        grade = work.grade(drafts)
        if grade is None or grade.points is None:
            return None
        return self._after_penalty(work, grade.points, self.percent(work))

    def _after_penalty(self, work: Work, points: int, percent: int) -> int:
        task = self.term.tasks[work.title]
        lowest = task.penalty.minimum * task.points if task.penalty else 0
        return max(points - percent * task.points, min(points, lowest))

    def counting(self, title: str, drafts: bool) -> Work | None:
        """The attempt that counts."""
        graded = [work for work in self.term.attempts(self.student, title) if work.grade(drafts)]
        if not graded or not self.term.tasks[title].best or self.score(graded[-1], drafts) is None:
            return graded[-1] if graded else None
        scored: list[tuple[int, int, Work]] = []
        for work in graded:
            grade, score = work.grade(drafts), self.score(work, drafts)
            if grade and grade.for_student:
                scored.clear()
            if score is not None:
                scored.append((score, work.attempt, work))
        return max(scored)[-1]

    def is_excused(self, title: str, drafts: bool) -> bool:
        work = self.counting(title, drafts)
        return work is not None and self.score(work, drafts) is None

    def scores(self, drafts: bool) -> dict[str, Score]:
        """The scores that count, by assignment."""
        scores = {}
        for title, task in self.term.tasks.items():
            work = None if task.withdrawn else self.counting(title, drafts)
            if work and (score := self.score(work, drafts)) is not None:
                scores[title] = score, 100 * task.points
        return scores

    def is_owed(self, title: str, drafts: bool) -> bool:
        """Whether the student still has to hand it in."""
        task = self.term.tasks[title]
        optional = any(group.extra_credit and title in group.titles for group in self.term.groups)
        if task.withdrawn or task.paper or task.practice or optional:
            return False
        work = self.counting(title, drafts)
        grade = work.grade(drafts) if work else None
        handed_in = any(each.attempt for each in self.term.attempts(self.student, title))
        return not handed_in and (grade is None or grade.points == 0) and not self._has_joined_after(title)

    def _has_joined_after(self, title: str) -> bool:
        term = self.term
        over = max(self.due[title], term.published[title])
        times = [time for each, time in term.joined.items() if not (term.number and each in term.dropped)]
        had_accounts = 2 * sum(time <= max(term.tasks[title].due, term.published[title]) for time in times)
        return term.joined.get(self.student, 0) > over and had_accounts >= len(times)

    def is_missing(self, title: str, drafts: bool) -> bool:
        return self.is_owed(title, drafts) and minutes_after(self.now, self.due[title]) > 0

    def lacks_work(self, title: str) -> bool:
        """Whether their time is over, and they owe the work or the exam."""
        task = self.term.tasks[title]
        optional = any(group.extra_credit and title in group.titles for group in self.term.groups)
        if task.withdrawn or task.practice or optional or self._has_joined_after(title):
            return False
        handed_in = any(each.attempt for each in self.term.attempts(self.student, title))
        return not handed_in and minutes_after(self.now, self.due[title]) > 0

    def has_held_work(self, title: str) -> bool:
        task = self.term.tasks[title]
        return not task.held.isdisjoint({self.student}.union(*(t for t in task.teams if self.student in t)))

    # --- the course total ---

    def _withholds_letter(self, title: str, drafts: bool) -> bool:
        """Staff wait for every grade. The student's total only waits for work, until its term ends."""
        task, counting = self.term.tasks[title], self.counting(title, drafts)
        if task.withdrawn or task.practice:
            return False
        if not minutes_after(self.now, self.due[title]):
            return False
        if handed_in := [each for each in self.term.attempts(self.student, title) if each.attempt]:
            if counting:
                return drafts and not handed_in[-1].grade(drafts) and not self.is_excused(title, drafts)
            return drafts or bool(self.term.number)
        if counting:
            return self.score(counting, drafts) == 0 and self.has_held_work(title)
        return self.lacks_work(title) or self.has_held_work(title)

    def total(self, drafts: bool) -> int | None:
        """In hundredths of a percent."""
        shares = [(group, self._share(group, drafts)) for group in self.term.groups]
        usual = [(g.weight, share) for g, share in shares if share is not None and not g.extra_credit]
        if not usual:
            return None
        percent = 100 * sum((w * share for w, share in usual), Fraction()) / sum(w for w, _ in usual)
        for group, share in shares:
            if share and group.extra_credit:
                percent += group.weight * min(Fraction(1), share)
        return floor(100 * percent + Fraction(1, 2))

    def _share(self, group: Group, drafts: bool) -> Fraction | None:
        scores = self.scores(drafts)
        counted = []
        for title in group.titles:
            task = self.term.tasks[title]
            if title in scores:
                counted.append(scores[title])
            elif group.extra_credit and not task.withdrawn and not self.is_excused(title, drafts):
                counted.append((0, 100 * task.points))
        choices = combinations(counted, max(1, len(counted) - group.drop))
        shares = [Fraction(sum(s for s, _ in kept), sum(m for _, m in kept)) for kept in choices]
        return max(shares, default=None)

    def letter(self, drafts: bool) -> str:
        total = self.total(drafts)
        titles = (title for group in self.term.groups for title in group.titles)
        if total is None or any(self._withholds_letter(title, drafts) for title in titles):
            return ""
        if self.term.rounded:
            total = (total + 50) // 100 * 100
        return next((name for name, lowest in self.term.letters if total >= 100 * lowest), "")
