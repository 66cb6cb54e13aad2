"""The part of `lmsctl check` that tries the mail server. It sends no mail."""

from __future__ import annotations

import os
from contextlib import closing
from typing import Final

from lms_cluster.config import ClusterConfig
from lms_cluster.mail.smtp import Connection, ServerProblem

STEP_SECONDS: Final = 2.5


def check_mail(config: ClusterConfig) -> list[str]:
    """Monitoring may run without the secrets. The leader still reports a wrong password."""
    if config.mail is None:
        return []
    file = config.mail.password_file
    signs_in = file is None or any(os.access(each, os.R_OK) for each in (file, config.secret_file))
    try:
        with closing(Connection(config.mail, STEP_SECONDS)) as connection:
            connection.open(signs_in=signs_in)
            if signs_in:
                connection.check_sender()
    except ServerProblem as problem:
        return [problem.text.english]
    return []
