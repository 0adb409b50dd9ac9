"""Makes a computer's name comparable, whether or not it was entered with its domain."""


def computer_name(name: str) -> str:
    """Return a case-folded name without its DNS suffix. An IP address stays whole."""
    label = name.casefold().partition(".")[0]
    return name if label.isdigit() else label
