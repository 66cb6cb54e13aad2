"""Where the files of the releases are, and their state hashes."""

from pathlib import Path

from raft import Membership

FIXTURES = Path(__file__).parent / "fixtures"
FOUNDERS = Membership(voters=("n1", "n2", "n3"))
STATE_HASH = "82ae8e4a4d6e863a48534c79ad8feaaf14bcc42bf8f950880d05b6adb7b42055"
"""Of the migrated classroom.db of 0.1.0."""
SECOND_STATE_HASH = "6848e5478f6887d0a01a753f565e3f7fe84028ece9fe51fa02b69877457c2997"
"""The same for the second release."""
THIRD_STATE_HASH = "a835445ea7e8e14d53564ece5d2e40f9161a623604009ea791907b1f320f80ee"
"""The same for the third release."""
FOURTH_STATE_HASH = "49d8d9430f134126de93e252093aeb15f50b02d441f9571b5cd704a2e63c9882"
"""The same for the fourth release."""
FIFTH_STATE_HASH = "fb483874d4baa6e06ed8854d1deb2175713e8c85a7a0442b0287ef56ea64639e"
"""The same for the fifth release."""
SIXTH_STATE_HASH = "a3525c57ac3349077f7f8b17a2784e46a34c010e6746096c4f572b882d634f10"
"""The same for the sixth release."""
