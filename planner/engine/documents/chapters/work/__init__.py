"""The chapters on the work itself: preparation, tasks, steps and tests."""
