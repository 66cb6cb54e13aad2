"""Where the files of the releases are, and their state hashes."""

from pathlib import Path

from raft import Membership

FIXTURES = Path(__file__).parent / "fixtures"
FOUNDERS = Membership(voters=("n1", "n2", "n3"))
STATE_HASH = "389abfa879cff2157a477c954a1ef5f2f99de54049b8fc8d16690078c77d3a2e"
"""Of the classroom.db of 0.1.0, as 0.1.0 computes it."""
SECOND_STATE_HASH = "704f09795bf5cce35e28e4ca651ca66d21994312ba031424ad7b6bb9e9014446"
"""The same for the second release."""
THIRD_STATE_HASH = "0ac68328e9d67005f475cc558f201ea3a4327417d527a0cfad85360e95a5f198"
"""The same for the third release."""
FOURTH_STATE_HASH = "4cb1b1324faddecf5454a6bc86b57f405918ed100fc1a1b3d5e4d954154442a2"
"""The same for the fourth release."""
FIFTH_STATE_HASH = "3478b11bd0299e3a85fbdcea0fd55d88d1ec6a584dbfdae271358c495ba3ada8"
"""The same for the fifth release."""
SIXTH_STATE_HASH = "6e680b89356bc02d0a99294f12628020f010dded2592c830525c9481731e063e"
"""The same for the sixth release."""
