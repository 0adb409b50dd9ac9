"""Folds the tasks that repeat a procedure, such as one for each node, so that it is printed once.

Only the printed page is folded. Each task keeps its own steps, numbers and recorded progress.
``procedures`` finds the similar tasks and merges their steps, ``turns`` words a sentence for all of
them, and ``variables`` does the same for a command. Whatever cannot be said once is printed for
each task, so the code that writes the steps needs to know nothing about this package.
"""
