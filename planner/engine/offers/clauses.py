"""The standard texts that offers start with."""

from enum import Enum, unique


@unique
class Clause(Enum):
    """A standard text. Its name is a permanent key, whereas its wording may change."""

    # Objectives, and how they are demonstrated
    FAILOVER = "VMs restart after a server failure"
    FAILOVER_PROOF = "We will power off a server in your presence."
    MAINTENANCE = "Servers can be maintained during business hours"
    MAINTENANCE_PROOF = "We will restart each server in turn while the VMs keep running."
    PATCHING = "All servers are fully patched"
    PATCHING_PROOF = "We will provide a list of all servers and their installed updates."
    GROWTH = "Capacity is available for growth"
    GROWTH_PROOF = "We will report on the remaining capacity after the migration."
    FINAL_GROWTH_PROOF = "We will report on the remaining capacity at the end of the project."

    # Phases and their completion criteria
    DESIGN = "Design and order"
    ORDERED = "You have approved the build plan, and all items have been ordered."
    DELIVERY = "Delivery"
    DELIVERED = "All components have been delivered, and the racks, power and network are ready."
    BUILD = "Build and test"
    TESTED = "The cluster has passed failover testing in your presence."
    MIGRATION = "Migration"
    MIGRATED = "All VMs scheduled for migration are running on the new servers."
    READY_FOR_VMS = "The new cluster is ready for the first VMs."
    MIGRATED_AND_TESTED = (
        "All VMs scheduled for migration are running on the complete cluster, which has passed "
        "failover testing."
    )
    HANDOVER = "Handover"
    HANDED_OVER = "You have received all documentation and accepted the work."
    DEPLOYMENT = "Deployment"
    DEPLOYED = "The agreed VMs have been created on the new servers."
    IMPLEMENTATION = "Implementation"
    IMPLEMENTED = "The work in this proposal is complete."
    MIGRATED_TO_CLUSTER = "All VMs scheduled for migration are running on the new cluster."
    DEPLOYED_ON_CLUSTER = "The agreed VMs have been created on the new cluster."
    PREPARATION = "Preparation"
    PREPARED = "You have approved the change plan and agreed on the dates for the work."
    PARTS_DELIVERED = "The new hardware has been delivered and is ready to install."
    CHANGED = "The changes are complete, and the checks in the change plan have passed."
    ASSESSMENT = "Assessment"
    ASSESSED = "We have recorded how your cluster is built and analyzed it."
    REVIEW = "Review of the results"
    REVIEWED = "You have received our report, and we have discussed the findings with you."

    # Payments
    ON_DELIVERY = "on delivery"
    AFTER_TESTING = "after failover testing"
    ON_ACCEPTANCE = "on acceptance"

    # The provider's responsibilities
    SUPPLIES = "Supplies and installs the hardware and licenses in this proposal"
    SUPPLIES_THE_REST = (
        "Supplies and installs the hardware and licenses in this proposal, except for any that "
        "you provide"
    )
    SUPPLIES_WITH_OTHERS = (
        "Supplies the hardware and licenses that are priced in this proposal, and installs them "
        "except where a task is done by others"
    )
    SUPPLIES_LICENSES = "Supplies the licenses in this proposal, except for any that you provide"
    BUILDS = "Builds the cluster according to the approved build plan and performs failover testing"
    MIGRATES = "Migrates the agreed VMs to the new servers"
    MIGRATES_TO_CLUSTER = "Migrates the agreed VMs to the new cluster"
    DEPLOYS = "Creates the agreed VMs on the new servers"
    DEPLOYS_ON_CLUSTER = "Creates the agreed VMs on the new cluster"
    HANDS_OVER = "Provides a handover session, documentation and scripts"
    CHANGES = "Carries out the approved change plan and checks the cluster after each task"
    UPDATES_DOCUMENTATION = "Provides a handover session and updated documentation"
    ASSESSES = "Records the cluster's configuration and analyzes it without changing it"
    REPORTS = "Provides a written assessment and documentation of the cluster"

    # The client's responsibilities
    APPOINTS = "Appoints a decision-maker and a deputy"
    PREPARES_ROOM = (
        "Prepares rack space, power, cooling and network connections before the hardware arrives"
    )
    PREPARES_HARDWARE = "Makes the hardware available and backs up any data on it before the build"
    TESTS_MIGRATED_VMS = "Assigns someone to test each VM after it is migrated"
    TESTS_NEW_VMS = "Assigns someone to test each VM after it is created"
    BACKS_UP = "Ensures that backups are running and performs a test restore before the migration"
    BACKS_UP_BEFORE_WORK = (
        "Keeps backups running and performs a test restore before the work starts"
    )
    SETS_UP_NETWORK = "Configures your existing switches according to our instructions"
    SETS_UP_STORAGE = "Configures your existing storage according to our instructions"
    CONFIRMS_VMS = "Confirms the list of VMs before they are created"
    GRANTS_ACCESS = "Gives us access to the servers, switches and storage"
    TESTS_APPLICATIONS = "Agrees on maintenance windows and checks the applications afterward"

    # Assumptions
    SIZED = (
        "The design is sized for the current resource requirements of your {systems}, plus growth "
        "of {growth}."
    )
    SERVERS_SIZED = (
        "The processors and memory are sized for the current resource requirements of your "
        "{systems}, plus growth of {growth}."
    )
    SIZED_TODAY = "The design is sized for the current resource requirements of your {systems}."
    SERVERS_SIZED_TODAY = (
        "The processors and memory are sized for the current resource requirements of your "
        "{systems}."
    )
    VENDORS = "Your application vendors support their products on the new servers."
    VENDORS_ON_CLUSTER = "Your application vendors support their products on the new cluster."
    SERVER_ROOM = "You have sufficient rack space, power and cooling for the new hardware."
    WORKING_HOURS = "Our working hours are 8:00 to 18:00 on weekdays."
    MIGRATION_HOURS = (
        "Our working hours are 8:00 to 18:00 on weekdays. We will migrate the VMs outside these "
        "hours, at times agreed with you."
    )
    CHANGE_HOURS = (
        "Our working hours are 8:00 to 18:00 on weekdays. Tasks that need a maintenance window "
        "take place at times agreed with you."
    )
    WORKING_HOURS_AM_PM = "Our working hours are 8:00 AM to 6:00 PM on weekdays."
    MIGRATION_HOURS_AM_PM = (
        "Our working hours are 8:00 AM to 6:00 PM on weekdays. We will migrate the VMs outside "
        "these hours, at times agreed with you."
    )
    CHANGE_HOURS_AM_PM = (
        "Our working hours are 8:00 AM to 6:00 PM on weekdays. Tasks that need a maintenance "
        "window take place at times agreed with you."
    )
    CLUSTER_AS_RECORDED = (
        "Your cluster is in working order, matches our records and is compatible with any parts "
        "that we add."
    )
    NO_OTHER_FAULTS = (
        "Your cluster has no faults other than those in this proposal, matches our records and is "
        "compatible with any parts that we add."
    )
    TWO_CIRCUITS = "Two separate power circuits are available wherever the servers are located."
    CLIENT_HARDWARE = (
        "The hardware marked “provided by you” is available and suitable for this design."
    )

    # Exclusions
    NO_UPGRADES = "Upgrades to applications or guest operating systems"
    NO_APPLICATIONS = "Installation of applications in the new VMs, and transfer of data to them"
    NO_BACKUP = "Backup software and licenses"
    NO_DISPOSAL = "Removal and disposal of existing hardware"
    NO_OPERATIONS = "Ongoing operations after acceptance"
    NO_OTHER_OPERATIONS = (
        "Ongoing operations after acceptance, except for any recurring services in the prices"
    )
    NO_MIGRATION = "Migration of your existing VMs"
    NO_VMS = "Creation or migration of VMs"
    NO_REMEDIATION = "Changes to the cluster, including any that the assessment recommends"

    # Terms
    VALIDITY = (
        "This proposal is valid until {valid_until}. After that date, we will need to reconfirm "
        "the prices and schedule."
    )
    FIXED_PRICES = "Prices are fixed for the scope of this proposal and exclude VAT."
    FIXED_PRICES_WITHOUT_TAX = "Prices are fixed for the scope of this proposal."
    FIXED_PRICES_WITH_NAMED_TAX = (
        "Prices are fixed for the scope of this proposal and exclude {tax}."
    )
    ADDITIONAL_WORK = (
        "Additional work will be agreed in writing before it starts and charged at {day_rate} per "
        "day."
    )
    ADDITIONAL_WORK_AT_TWO_RATES = (
        "Additional work will be agreed in writing before it starts and charged at {day_rate} per "
        "day, or at {after_hours_rate} per day for work at night or on weekends."
    )
    ADDITIONAL_HOURS = (
        "Additional work will be agreed in writing before it starts and charged at {hourly_rate} "
        "per hour."
    )
    ADDITIONAL_HOURS_AT_TWO_RATES = (
        "Additional work will be agreed in writing before it starts and charged at {hourly_rate} "
        "per hour, or at {after_hours_hourly_rate} per hour for work at night or on weekends."
    )
    SCHEDULE = (
        "The schedule applies to orders placed by {valid_until}, provided that suppliers deliver "
        "on time. We will notify you as soon as we learn of a delay."
    )
    ACCEPTANCE = (
        "You will accept the work at the end of the final phase, once the acceptance tests in the "
        "build plan have passed. We will record any minor defects at acceptance and fix them "
        "within ten working days."
    )
    WARRANTY = (
        "We will correct defects in our work free of charge for twelve months after acceptance. "
        "Hardware is covered by the manufacturer's warranty."
    )
    CONFIDENTIALITY = "Each party will keep the other's non-public information confidential."
    SCHEDULE_TITLE = "Schedule"
    ACCEPTANCE_WITHOUT_TESTS = (
        "You will accept the work at the end of the final phase. We will record any minor defects "
        "at acceptance and fix them within ten working days."
    )
    ACCEPTANCE_OF_CHANGES = (
        "You will accept the work at the end of the final phase, once the checks in the change "
        "plan have passed. We will record any minor defects at acceptance and fix them within ten "
        "working days."
    )
    SCHEDULE_WITHOUT_DELIVERY = (
        "The schedule applies to orders placed by {valid_until}. We will notify you as soon as we "
        "learn of a delay."
    )
    WARRANTY_FOR_WORK = (
        "We will correct defects in our work free of charge for twelve months after acceptance."
    )
    WARRANTY_IF_SUPPLIED = (
        "We will correct defects in our work free of charge for twelve months after acceptance. "
        "Any hardware that we supply has the manufacturer's warranty."
    )
