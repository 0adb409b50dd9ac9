"""The Waves page, and the editing of a wave."""
