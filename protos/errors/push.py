"""Errors about Web Push."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "PUSH_SERVICE_UNKNOWN": (
        Code.FAILED_PRECONDITION,
        "This course cannot use your browser's push service, {service}. Use another browser. "
        "Whoever runs the server can add it to push_services in cluster.toml.",
    ),
    "PUSH_SUBSCRIPTION_INVALID": (
        Code.INVALID_ARGUMENT,
        "The browser's subscription is not valid. Reload the page, and turn notifications on again.",
    ),
}
