"""Broken connections: the gRPC options with which both ends notice within eight seconds that a connection
forwards nothing, and the codes with which a call then fails."""

from typing import Final

from grpc import StatusCode

_PING_MILLISECONDS: Final = 5_000
_ANSWER_MILLISECONDS: Final = 3_000

KEEPALIVE_OPTIONS: Final = (
    ("grpc.keepalive_time_ms", _PING_MILLISECONDS),
    ("grpc.keepalive_timeout_ms", _ANSWER_MILLISECONDS),
    # Without this one, gRPC waits a minute for the answer to a ping.
    ("grpc.http2.ping_timeout_ms", _ANSWER_MILLISECONDS),
    # The timeout would also apply to the pings that measure the bandwidth. They wait behind the data, so a
    # slow connection would be closed although it works. A fixed window replaces the measurement.
    ("grpc.http2.bdp_probe", 0),
    ("grpc.http2.lookahead_bytes", 256 << 10),
    ("grpc.keepalive_permit_without_calls", 1),
    ("grpc.http2.max_pings_without_data", 0),
)
"""For every channel that stays open, or has calls with a long deadline."""
SERVER_KEEPALIVE_OPTIONS: Final = (
    *KEEPALIVE_OPTIONS,
    ("grpc.http2.min_ping_interval_without_data_ms", _PING_MILLISECONDS // 2),
)
"""A server also has to accept the pings of its clients."""

TRANSPORT_FAILURES: Final = frozenset(
    {StatusCode.UNAVAILABLE, StatusCode.DEADLINE_EXCEEDED, StatusCode.CANCELLED, StatusCode.INTERNAL}
)
"""Codes that gRPC itself returns, so the node may have processed the call, and another node may answer it.
gRPC says CANCELLED if the node stops during the call, and INTERNAL if it dies while it receives a stream."""
