"""What has happened in the demo course before its first visitor: `story.toml`, and the files in `work/`."""
