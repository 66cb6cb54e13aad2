"""What the bot stores, on its disk and in the cluster."""
