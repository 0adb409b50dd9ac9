"""Runs a command in the test's own process."""

from planner import cli


def run(capsys, *arguments):
    code = cli.main(arguments)
    out, err = capsys.readouterr()
    return code, out, err
