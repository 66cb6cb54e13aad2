"""The part of `lmsctl check` that tries the mail server. It sends no mail."""

from contextlib import closing
from typing import Final

from lms_cluster.config import ClusterConfig, should_test_secret
from lms_cluster.mail.credentials import Credentials
from lms_cluster.mail.problems import ServerProblem
from lms_cluster.mail.smtp import Connection

STEP_SECONDS: Final = 2.5


def check_mail(config: ClusterConfig) -> list[str]:
    """Monitoring may run without the secrets. The leader still reports a wrong password."""
    if config.mail is None:
        return []
    signs_in = should_test_secret(config, config.mail.password_file)
    try:
        with closing(Connection(config.mail, Credentials(), STEP_SECONDS)) as connection:
            connection.open(signs_in=signs_in)
            if signs_in and (text := connection.check_sender()):
                return [text.english]
    except ServerProblem as problem:
        return [problem.text.english]
    return []
