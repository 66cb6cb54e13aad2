"""The LMS node: gRPC services in front of a replicated classroom."""

import os

# Otherwise gRPC prints a line for every failed attempt to connect. It reads this when it is imported.
os.environ.setdefault("GRPC_VERBOSITY", "ERROR")
