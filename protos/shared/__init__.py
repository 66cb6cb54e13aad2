"""What every kind of process needs, so that no package owns it. Unlike the rest of `protos`, no contract.

- Connections: `tls*`, `keepalive`, `plaintext`, and the addresses in `host_ports` and `web_addresses`.
- Configuration: `cluster_file`, with its parts `model_server` and `backup_repository`.
- Operation: `logs`, `metrics_endpoint`, and `text_caches`, which an erasure clears.
- Helpers that `protos` itself needs, which can import no other package: `discovery`, `fixed_unicode` and
  `context_values`.

A rule of the classroom belongs in `protos/rules/`, and code that reads text in `documents/`.
"""
