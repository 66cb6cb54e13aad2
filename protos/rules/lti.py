"""The addresses that the platform calls, below that of the web chat. Launches go to the chat itself."""

LOGIN_PATH = "lti/login"
KEYS_PATH = "lti/keys"
REGISTRATION_PATH = "lti/register-"
"""The code follows."""
