"""Build the findings of `moot doctor`: all is well, something worth knowing, or a problem to fix."""

from node.api.schemas.maintenance import Finding


def build_ok_finding(check: str, message: str) -> Finding:
    """Build a finding which says that all is well.

    check: the name of the check.
    """
    return Finding(check=check, state="ok", message=message, advice=None)


def build_note_finding(check: str, message: str, advice: str | None = None) -> Finding:
    """Build a finding about something worth knowing.

    check: the name of the check.
    advice: what to do, if anything.
    """
    return Finding(check=check, state="note", message=message, advice=advice)


def build_problem_finding(check: str, message: str, advice: str | None = None) -> Finding:
    """Build a finding about a problem.

    check: the name of the check.
    advice: how to fix the problem, unless the message says so.
    """
    return Finding(check=check, state="bad", message=message, advice=advice)
