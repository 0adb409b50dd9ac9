"""Exceptions of the public Python API, each of which lists its errors in ``faults``."""

from collections.abc import Collection
from dataclasses import dataclass
from typing import Protocol


class Fault(Protocol):
    """Protocol for a single input error, with its location and a message."""

    @property
    def place(self) -> str:
        """Return the field or row, such as ``nodes[0].memory_gib``, or "" for the whole input."""

    @property
    def message(self) -> str:
        """Return a message that says what is wrong and what is allowed."""


@dataclass(frozen=True, slots=True)
class FieldFault:
    """An error in one field, such as ``nodes[0].memory_gib``, or in the whole input ("")."""

    place: str
    message: str

    def __str__(self) -> str:
        return f"{self.place}: {self.message}" if self.place else self.message


class ClusterwrightError(Exception):
    """Base class for errors with a user-readable message. ``faults`` lists each cause."""

    @property
    def faults(self) -> tuple[Fault, ...]:
        """Return the individual errors with their locations. There is always at least one."""
        return (FieldFault("", str(self)),)


class InputError(ClusterwrightError, ValueError):
    """Raised for input that is invalid or cannot be read."""


class ArgumentError(InputError):
    """Raised when a function is called with an invalid argument."""

    def __init__(self, argument: str, message: str) -> None:
        self.argument, self.message = argument, message
        super().__init__(f"{argument}: {message}")

    @property
    def faults(self) -> tuple[Fault, ...]:
        """Return a single error that names the argument and says what is allowed."""
        return (FieldFault(self.argument, self.message),)


def check_choice(argument: str, value: object, choices: Collection[str]) -> None:
    """Raise ``ArgumentError`` if ``value`` is not one of ``choices``."""
    if not isinstance(value, str) or value not in choices:
        raise ArgumentError(
            argument,
            f"“{value}” is not a valid choice. Use one of the following: {', '.join(choices)}",
        )
