"""An installation opens one account at the certificate authority, however often it is started."""

import subprocess
from importlib.resources import files

STEPS = files("lms_cluster.lmsctl.deploy") / "https_steps.sh"
# It stores an account where certbot does, and fails like an authority that looks no account up.
CERTBOT = """certbot() {
  echo "$1"; [ "$1" = register ] || return 1
  mkdir -p "letsencrypt/accounts/${ACME#https://}/7f" && touch "$_/regr.json"
}"""


def test_an_account_is_opened_once_for_each_authority(tmp_path):
    def calls(authority):
        script = f"SETTINGS=. FOLDER=/course ACME={authority}; . '{STEPS}'; {CERTBOT}; register"
        return subprocess.check_output(["bash", "-euc", script], cwd=tmp_path, text=True).split()

    assert calls("https://acme.test:8443/v2/DV90") == ["register"]
    assert calls("https://acme.test:8443/v2/DV90") == []
    assert calls("https://acme.test:8443/v2/OV") == ["register"]
