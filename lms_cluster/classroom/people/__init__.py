"""Accounts, sign-in links, names and linked group chats."""
