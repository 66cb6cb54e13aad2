"""Before rules 16, a release only warned of scanned papers that nobody had checked."""

from collections.abc import Iterator, Mapping

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.grading.effects import release_warning
from lms_cluster.classroom.grading.unchecked_papers import students_with_doubtful_pages
from lms_cluster.classroom.rules_versions import CHECKED_PAPERS_VERSION
from storage.state.models.assignments import Assignment


@release_warning("unchecked_papers")
def _unchecked_papers(
    assignment: Assignment, drafts: Mapping[int, str], context: ApplyContext
) -> Iterator[Effect]:
    if context.version < CHECKED_PAPERS_VERSION and assignment.on_paper:
        for student in students_with_doubtful_pages(list(drafts)):
            yield Effect("RELEASES_UNCHECKED_PAPER", student=student)
