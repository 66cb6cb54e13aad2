"""The course totals of a term, with everything that decides them: weights, rules, letters, final grades."""

from __future__ import annotations

from collections.abc import Mapping

from lms_cluster.classroom.gradebook.course_total import Result, course_total
from lms_cluster.classroom.gradebook.final_grades import final_grades
from lms_cluster.classroom.gradebook.letters import letter_for
from lms_cluster.classroom.gradebook.weights import checked_rules, published_part
from lms_cluster.classroom.standing.stored_rules import course_rules, extra_credit_in, stored_weights
from protos import lms_pb2 as lms


class Totals:
    """Reads the definition once. A total needs only the grades of its student."""

    def __init__(self, past_term: int, proposal: lms.TotalProposal | None = None) -> None:
        """Raises LmsError INVALID_FIELD for proposed weights that could not be saved."""
        weights = stored_weights(past_term)
        self.scale = course_rules(past_term).letters
        if proposal and proposal.HasField("weights"):
            rules = lms.TotalRules(rules=checked_rules(proposal.weights))
            weights = lms.NewGradeWeights(groups=proposal.weights.groups, rules=rules)
        self.groups, self.rules = published_part(weights, past_term)
        if proposal and proposal.HasField("letters"):
            self.scale = proposal.letters
        self.extra_credit = extra_credit_in(self.groups, self.rules)
        self._by_hand = final_grades(past_term) if self.groups else {}

    def of(self, student: str, results: Mapping[int, Result]) -> lms.CourseTotal | None:
        """None if the term has no course total."""
        if not self.groups:
            return None
        total = self.calculated(results)
        if grade := self._by_hand.get(student):
            total.final_grade.CopyFrom(grade)
            total.letter = grade.letter or letter_for(grade.percent_hundredths, self.scale)
            if grade.HasField("percent_hundredths"):
                if total.HasField("percent_hundredths") and not total.HasField("calculated_hundredths"):
                    total.calculated_hundredths = total.percent_hundredths
                total.percent_hundredths = grade.percent_hundredths
        return total

    def calculated(self, results: Mapping[int, Result]) -> lms.CourseTotal:
        return course_total(
            self.groups, results, rules=self.rules, extra_credit=self.extra_credit, scale=self.scale
        )
