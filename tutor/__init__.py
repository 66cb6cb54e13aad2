"""The tutor: answers questions with quotes from the course's materials, or abstains."""

import os

# Otherwise gRPC prints a line for every failed attempt to connect. It reads this when it is imported.
os.environ.setdefault("GRPC_VERBOSITY", "ERROR")

import os

# Each question has one CPU. NumPy reads this when it is imported.
os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")
