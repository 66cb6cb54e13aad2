"""The HTTP server for Prometheus, of a node and of the tutor."""

from prometheus_client import CollectorRegistry, start_http_server


class MetricsEndpoint:
    """Serves the metrics of `registry` from its own thread, until `close`."""

    def __init__(self, address: str, registry: CollectorRegistry) -> None:
        """`address`: "host:port". Raises OSError if it is not available."""
        host, _, port = address.rpartition(":")
        try:
            self._server, self._thread = start_http_server(int(port), host.strip("[]"), registry)
        except OSError as error:
            raise OSError(f"cannot serve metrics on {address}: {error}") from error
        self.port = self._server.server_port

    def close(self) -> None:
        """Takes up to half a second. Do not call it on the event loop, which a scrape may be waiting for."""
        self._server.shutdown()
        self._server.server_close()
        self._thread.join()
