"""One chat while a message is handled: the engine's state, sending, and changes of the chat's dialogs.

Start with `conversation`.
"""
