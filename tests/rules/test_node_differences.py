from planner.engine.rules import Problem, Unknown
from planner.engine.rules.node_differences import compare_nodes, compare_overrides, values_text
from tests.support.builders import a_node, a_plan


def checked(*firmware):
    nodes = [a_node(f"HV{index:02}", firmware=each) for index, each in enumerate(firmware, 1)]
    return list(compare_nodes(nodes, lambda node: node.firmware, "firmware", "firmware"))


def test_compare_nodes_ignores_case_and_whitespace():
    assert checked("UEFI 2.1", "uefi  2.1") == []


def test_compare_nodes_lists_each_value_with_its_nodes():
    assert checked("1", "2", "1") == [
        Problem("nodes", "The firmware differs between nodes: 1 on HV01 and HV03, and 2 on HV02.")
    ]


def test_compare_nodes_abbreviates_long_node_lists():
    assert checked("1", "2", "1", "1", "1", "1") == [
        Problem(
            "nodes",
            "The firmware differs between nodes: 1 on HV01, HV03, HV04 and 2 more, and 2 on HV02.",
        )
    ]


def test_compare_nodes_reports_difference_despite_missing_value():
    assert checked("1", None, "2") == [
        Problem("nodes", "The firmware differs between nodes: 1 on HV01 and 2 on HV03.")
    ]


def test_compare_nodes_reports_open_question_per_missing_value_if_other_nodes_agree():
    assert checked("1", None, "1", None) == [
        Unknown("nodes/HV02", "firmware"),
        Unknown("nodes/HV04", "firmware"),
    ]


def test_compare_nodes_reports_one_open_question_if_value_is_missing_on_all_nodes():
    assert checked(None, None, None) == [Unknown("nodes/HV01", "firmware")]


def test_unset_edition_gives_one_open_question_and_mixed_editions_give_one_finding():
    undecided = Unknown("", "edition")
    open_plan = a_plan(a_node(), a_node("HV02"))
    mixed_plan = a_plan(
        a_node(edition="standard", windows_server="2016"), a_node("HV02", edition="datacenter")
    )

    def check(plan):
        return list(compare_overrides(plan, plan.edition_of, "edition", undecided))

    message = "The edition differs between nodes: standard on HV01 and datacenter on HV02."
    assert check(open_plan) == [undecided]
    assert check(mixed_plan) == [Problem("nodes", message, "2016")]


def test_word_and_inside_a_value_does_not_add_a_comma():
    message = "The firmware differs between nodes: BIOS and BMC 1 on HV01 and 2 on HV02."

    assert checked("BIOS and BMC 1", "2") == [Problem("nodes", message)]


def test_values_that_are_lists_are_separated_by_a_comma():
    groups = [("A and B", ["HV01"]), ("C", ["HV02"])]

    assert values_text(groups, has_list_values=True) == "A and B on HV01, and C on HV02"


def test_repeated_node_name_counts_as_one_node():
    assert values_text([("A", ["HV01", "HV01"]), ("B", ["HV02"])]) == "A on HV01 and B on HV02"
