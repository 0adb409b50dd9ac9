"""Records that an acceptance test has failed, or that the client accepts it all the same."""

from django import forms
from django.contrib import messages

from planner.engine.documents.build_progress import ACCEPTED, FAILED, Task
from planner.engine.schema.fields import one_line
from planner.services.build.build_records import mark_tasks_complete
from planner.web.build.ticks import PostedStep, SeenSteps, StepChangedError, report_changed
from planner.web.http.requests import PageRequest

# The name of the form's text field, and its error
TEXT_FIELDS = {
    FAILED: ("note", "The failure was not recorded. Describe it in up to 1,000 characters."),
    ACCEPTED: (
        "accepted_by",
        "Enter the name of the person who accepts the result for the client.",
    ),
}
TEXT = forms.CharField(max_length=1000)


def record_result(request: PageRequest, steps: SeenSteps, result: str) -> Task | None:
    """Record the posted test as ``FAILED`` or ``ACCEPTED``, and return it unless it is gone."""
    try:
        test, places = steps.find(PostedStep.parse(request.POST[result]))
    except StepChangedError as error:
        report_changed(request, [error], result)
        return None
    field_name, error_message = TEXT_FIELDS[result]
    try:
        text = TEXT.clean(one_line(request.POST.get(field_name, "")))
    except forms.ValidationError:
        messages.error(request, error_message)
        return test
    if result == ACCEPTED:
        places = test.places_with(FAILED)
    if test.step or not places:
        messages.warning(request, f"{test.number} has another result by now, so nothing was saved.")
        return test
    attempts = [(test, place) for place in places]
    mark_tasks_complete(row=steps.row, done=attempts, by=request.user, result=result, message=text)
    return test
