"""The form of each step that has one."""

from planner.web.design.networking.addresses import AddressesForm
from planner.web.design.networking.networking import NetworkingForm
from planner.web.design.nodes.certification import CertificationForm
from planner.web.design.nodes.nodes import NodesForm
from planner.web.design.project.project import ProjectForm
from planner.web.design.storage.storage import StorageForm
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.workload.workload import WorkloadForm

FORMS: dict[str, type[StepForm]] = {
    "project": ProjectForm,
    "workload": WorkloadForm,
    "nodes": NodesForm,
    "storage": StorageForm,
    "networking": NetworkingForm,
    "addresses": AddressesForm,
    "certification": CertificationForm,
}
