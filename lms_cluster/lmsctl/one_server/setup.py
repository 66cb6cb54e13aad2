"""The temporary service homeroom-setup, which takes the web chat's place until the course is created.

The title and the time zone go into cluster.toml, which only root can put into effect. The page that asks for
them is open to the internet, and therefore runs in a process of the course's user.
"""

import json
import subprocess
import sys

from lms_cluster.config import CLUSTER_FILE, set_text
from lms_cluster.lmsctl.deploy.installation import OWN_SERVER_FOLDER
from lms_cluster.lmsctl.deploy.machines import plan
from lms_cluster.lmsctl.deploy.remote import connect


def main(code_sha256: str) -> None:
    installation = plan(OWN_SERVER_FOLDER)[0].installation
    page = [
        sys.executable,
        "-m",
        f"{__package__}.setup_page",
        f"{installation.folder}/{CLUSTER_FILE}",
        code_sha256,
    ]
    user = installation.prefix
    answers = json.loads(subprocess.check_output(page, user=user, group=user, extra_groups=[]))  # noqa: S603
    for key in ("title", "time_zone"):
        set_text(OWN_SERVER_FOLDER / CLUSTER_FILE, key, str(answers[key]))
    server = connect(plan(OWN_SERVER_FOLDER)[0])
    server.run("install")
    server.run("start")


if __name__ == "__main__":
    main(sys.argv[1])
