"""Writes objects to NetBox in batches, and isolates those that it rejects."""

from collections.abc import Callable, Sequence

from planner.engine.documents.netbox.objects import Item
from planner.engine.documents.netbox.rest import BATCH_SIZE, RefusedError, Row

Write = Callable[[list[Row]], list[Row] | None]


def send_in_batches(
    rows: Sequence[tuple[Item, Row]], write: Write
) -> tuple[dict[Item, Row], dict[Item, str]]:
    """Send (planned item, payload) ``rows`` to NetBox in batches by calling ``write``.

    Return NetBox's response for each item that was written, and its error for each that was not.
    Rejected rows are retried until a round writes nothing, because a later row may free a unique
    value, such as a number, that an earlier row needs.
    """
    responses: dict[Item, Row] = {}
    while True:
        pending = [(item, row) for item, row in rows if item not in responses]
        errors: dict[Item, str] = {}
        for start in range(0, len(pending), BATCH_SIZE):
            batch_responses, batch_errors = _send_batch(pending[start : start + BATCH_SIZE], write)
            responses |= batch_responses
            errors |= batch_errors
        wrote_nothing = len(errors) == len(pending)
        if not errors or wrote_nothing:
            return responses, errors


def _send_batch(
    rows: Sequence[tuple[Item, Row]], write: Write
) -> tuple[dict[Item, Row], dict[Item, str]]:
    """Send one batch to NetBox, and return the responses and the errors by item.

    NetBox rejects the whole batch if a single object is invalid, so a rejected batch is split
    in half recursively.
    """
    items = [item for item, _ in rows]
    try:
        responses = write([payload for _, payload in rows])
    except RefusedError as error:
        if len(rows) == 1:
            return {}, {items[0]: str(error)}
        half = len(rows) // 2
        first_responses, first_errors = _send_batch(rows[:half], write)
        second_responses, second_errors = _send_batch(rows[half:], write)
        return first_responses | second_responses, first_errors | second_errors
    if not responses:  # updates return nothing
        responses = [{} for _ in items]
    return dict(zip(items, responses, strict=True)), {}
