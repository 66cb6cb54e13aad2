"""The report of a test run or a trial. It needs no worker: the nodes have bounded it, and nothing is
parsed."""

import json
from collections.abc import Sequence

from bot.client import TestReport
from bot.content.autograder import reports
from bot.core.phrases import capitalize
from documents.model import Element, element


def report_view(report: TestReport, notes: Sequence[str], *, for_staff: bool) -> bytes:
    tests = (
        element(
            "test",
            *(element("text", text) for text in entry.texts),
            name=entry.title,
            status=entry.status.value if entry.status else "",
            remark=entry.remark,
        )
        for entry in reports.entries(report, for_staff=for_staff)
    )
    root = element("report", *tests, label=capitalize(reports.outcome(report)))
    view = {"root": root, "notes": [*notes, *reports.remarks(report)]}
    response = {"pictures": {}, "links": {}, "notes": [], "byStaff": False, "view": view}
    return json.dumps(response, default=Element.as_json).encode()
