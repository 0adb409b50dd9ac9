"""The job queue, its worker, and the messages that it sends."""
