"""`python -m lms_cluster.lmsctl`."""

from lms_cluster.lmsctl import main

main()
