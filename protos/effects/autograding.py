"""The effects of changing and running tests."""

DESCRIBED = {
    "CURRENT_TESTS": "{assignment} has the tests {file}, set by {author}.",
}
