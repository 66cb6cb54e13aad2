"""What has ended takes no more input, in every chat service."""
