"""Lets another bot continue the chats: their records in the cluster, and the lease of the Telegram bot."""
