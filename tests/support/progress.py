"""Uses the build progress page as a browser would, even if the plan has changed since."""

from django.urls import reverse
from lxml import html

from planner.documents.build_progress import element_id


class ProgressPage:
    def __init__(self, response):
        assert response.status_code == 200
        self.response = response
        self.tree = html.fromstring(response.text)
        groups = (*response.context["stages"], *response.context["tests"])
        self.steps = [shown.task for group in groups for shown in group.tasks]

    @property
    def done(self):
        """Return the numbers of the completed steps and tests."""
        return [step.number for step in self.steps if step.is_done]

    @property
    def started_tasks(self):
        """Map the number of each task with a completed step to whether all of its steps are."""
        stages = enumerate(self.response.context["stages"], start=1)
        return {number: stage.done == len(stage.tasks) for number, stage in stages if stage.done}

    def messages(self, level):
        shown = self.response.context["messages"]
        return " ".join(message.message for message in shown if message.level == level)

    def tick(self, *numbers, node=""):
        """Select the checkboxes of these steps as well, or only those of one node, and save."""
        boxes = self.tree.xpath("//input[@name='done'][@checked]")
        for number in numbers:
            path = "//tr[@id=$id]//label[starts-with(normalize-space(), $node)]/input"
            boxes += self.tree.xpath(path, id=element_id(number), node=node)
        form = next(boxes[0].iterancestors("form"))
        return self._post(form, done=[box.get("value") for box in boxes])

    def finish_tasks(self, *numbers):
        stages = [self.response.context["stages"][number - 1] for number in numbers]
        return self.tick(*(shown.task.number for stage in stages for shown in stage.tasks))

    def untick(self, number):
        (button,) = self.tree.xpath("//tr[@id=$id]//button", id=element_id(number))
        form = self.tree.get_element_by_id(button.get("form"))
        return self._post(form, remove=button.get("value"))

    def _post(self, form, **values):
        data = dict(form.form_values()) | values
        return ProgressPage(self.response.client.post(form.action, data, follow=True))


def open_progress(web, row):
    return ProgressPage(web.get(reverse("plan-documents-progress", args=[row.code])))
