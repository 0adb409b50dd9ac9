"""The wizard's questions: how each answer is declared, parsed, checked, read and written."""
