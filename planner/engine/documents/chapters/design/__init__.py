"""The build plan's opening chapters, which a client reads and approves."""
