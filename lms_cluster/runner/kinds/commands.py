"""Tests whose command writes JUnit XML."""

from lms_cluster.runner import causes, junit
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.kinds.builds import failed_build
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import BrokenTests, failed_step
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason


def run_xml(space: Workspace) -> lms.TestReport:
    """Raises BrokenTests, Stopped."""
    files = {path: content for path, content in space.files.items() if not junit.is_report(path, content)}
    outcome = space.shell(space.settings.exercise.command, files, junit.REPORT_PATHS)
    if written := junit.reports_among(outcome.results):
        return junit.read_results(written)
    if cause := causes.crash(space.printed, outcome.exit_status, space.work):
        return failed_step("Run", cause)
    if report := failed_build(outcome.output, space) or causes.compiler_errors(
        space.printed, Suite(space.provided), space.work, may_quote=True
    ):
        return report
    raise BrokenTests(
        f"The tests ended with status {outcome.exit_status} and wrote no JUnit XML. "
        "If they never do, set kind=report.",
        FailureReason.INCOMPLETE_REPORT,
    )
