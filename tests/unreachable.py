"""An address that refuses every connection: this process holds the port and never listens on it."""

import atexit
import socket

_HELD = socket.socket()
atexit.register(_HELD.close)
_HELD.bind(("127.0.0.1", 0))
UNREACHABLE = f"127.0.0.1:{_HELD.getsockname()[1]}"
