"""Handles each message once, and runs commands. It knows no command, no chat service and no gRPC.

Start with `engine`, which passes messages to `dispatch`. The other modules at this level are used throughout
the bot: the declaration of a command, the registry, the state of a chat, messages, and the texts in them.
"""
