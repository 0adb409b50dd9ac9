"""Converts the migrations of version 1.4.0 and earlier, which were stored outside the plan.

``migrate`` converts each one once, so publishing, progress or another import cannot change its
waves. An upgrade must write no revision, so the result is stored as a ``ConvertedMove``, which
completes the earlier revisions as they are loaded.
"""
