"""The contents of files in an S3 bucket, for a course that outgrows the disks of its nodes."""
