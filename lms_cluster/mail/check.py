"""The part of `lmsctl check` that tries the mail server. It sends no mail."""

from __future__ import annotations

from contextlib import closing
from typing import Final

from lms_cluster.config import ClusterConfig, should_test_secret
from lms_cluster.mail.smtp import Connection, ServerProblem

STEP_SECONDS: Final = 2.5


def check_mail(config: ClusterConfig) -> list[str]:
    """Monitoring may run without the secrets. The leader still reports a wrong password."""
    if config.mail is None:
        return []
    signs_in = should_test_secret(config, config.mail.password_file)
    try:
        with closing(Connection(config.mail, STEP_SECONDS)) as connection:
            connection.open(signs_in=signs_in)
            if signs_in:
                connection.check_sender()
    except ServerProblem as problem:
        return [problem.text.english]
    return []
