"""Build the findings of `moot doctor`: all is well, something worth knowing, or a problem to fix."""

from msgspec.structs import replace

from folkmoot.support.advised_commands import add_council_option
from folkmoot.views.schemas.maintenance import Finding


def build_ok_finding(check: str, message: str) -> Finding:
    """Build the result of a `moot doctor` check that found nothing wrong.

    check: the name of the check, such as `database`.
    """
    return Finding(check=check, state="ok", message=message, advice=None)


def build_note_finding(check: str, message: str, advice: str | None = None) -> Finding:
    """Build the result of a `moot doctor` check that found something worth knowing, but no problem.

    check: the name of the check, such as `database`.
    advice: what to do, if anything.
    """
    return Finding(check=check, state="note", message=message, advice=advice)


def build_problem_finding(check: str, message: str, advice: str | None = None) -> Finding:
    """Build the result of a `moot doctor` check that found a problem to fix.

    check: the name of the check, such as `database`.
    advice: how to fix the problem, unless the message says so.
    """
    return Finding(check=check, state="bad", message=message, advice=advice)


def name_council_in(finding: Finding, council: str) -> Finding:
    """Return a finding about the council with this id, with `-c` in the commands that need it."""

    def needs_council(words: list[str]) -> bool:
        groups = ("council", "seat", "bundle", "motion", "remove")
        return words[0] in groups or words[:2] in (["node", "enrol"], ["federation", "leave"])

    return replace(
        finding,
        message=add_council_option(finding.message, council[:15], needs_council),
        advice=finding.advice and add_council_option(finding.advice, council[:15], needs_council),
    )
