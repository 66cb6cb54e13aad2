"""The files for Prometheus that `lmsctl prepare` writes."""

import json
from collections.abc import Iterable
from typing import Final

from lms_cluster.node.health import Alarm
from protos.problems import KINDS, NO_MAJORITY, NODE_DOWN, kind_of

RULES_FILE: Final = "prometheus-alerts.yaml"
CONFIG_FILE: Final = "prometheus.yaml"
_LEADER: Final = 'raft_role{job="homeroom", role="leader"}'
_RULE: Final = """\
      - alert: {name}
        expr: {expression}
        for: {seconds}s{labels}
        annotations:
          summary: {summary}
          description: lmsctl check has the details and the next step.
"""


def alert_rules() -> str:
    """One rule for each kind of problem. They are the same for every cluster."""
    reported = [kind for kind in {**KINDS, **{alarm.value: None for alarm in Alarm}} if kind != NO_MAJORITY]
    rules = [
        _rule(NO_MAJORITY, f"absent({_LEADER} == 1)", NO_MAJORITY, "", "critical"),
        _rule("no_metrics", 'up{job="homeroom"} == 0', NODE_DOWN, "instance", "warning"),
        *(
            # Without the label `instance`, so that an alert goes on when another node leads.
            _rule(
                kind, f'max by (job, subject, severity) (homeroom_problem{{kind="{kind}"}})', kind, "subject"
            )
            for kind in reported
        ),
    ]
    head = '# For the nodes in the job "homeroom".\ngroups:\n  - name: homeroom\n    rules:\n'
    return head + "".join(rules)


def scrape_config(targets: Iterable[str]) -> str:
    return (
        f"rule_files:\n  - {RULES_FILE}\n"
        "scrape_configs:\n  - job_name: homeroom\n    scrape_interval: 15s\n"
        f"    static_configs:\n      - targets: {json.dumps(list(targets))}\n"
    )


def _rule(name: str, expression: str, lasts_as: str, subject_label: str, severity: str = "") -> str:
    """Without `severity`, the alert has that of the metric."""
    subject = f" {{{{ $labels.{subject_label} }}}}" if subject_label else ""
    return _RULE.format(
        name="Homeroom" + name.title().replace("_", ""),
        expression=json.dumps(expression),
        seconds=kind_of(lasts_as).alert_seconds,
        labels=f"\n        labels:\n          severity: {severity}" if severity else "",
        summary=json.dumps(f"Homeroom: {name.replace('_', ' ')}{subject}"),
    )
