"""The steps that were added to migrations after people had begun to record their progress.

Every record of progress stores the edition of the steps that it was made for. When a release adds
a step, raise ``EDITION`` and list the step with it.
"""

EDITION = 1  # Version 1.6.0 and earlier recorded edition 0.

# The edition that added each step, by its key without the part after a colon
ADDED_STEPS = dict.fromkeys(("retire-vcenter", "detach-datastores", "unmap-datastores"), 1)
