"""Warn that a member council or an applicant has contradictory histories, without saying which is real."""

from folkmoot.engine.councils.rival_histories import RivalHistories, list_rival_histories
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council


def describe_rivals(names: PeopleNames, rivals: RivalHistories) -> str:
    """Say whose histories contradict each other."""
    return names.language.gettext(
        "We have conflicting records of what %(name)s decided.", name=names.council(rivals.child)
    )


def advise_on_rivals(names: PeopleNames, rivals: RivalHistories) -> str:
    """Name the possible causes, and say what to check."""
    language = names.language
    cause = language.gettext("It may have restored a backup, or someone may be using its name.")
    if rivals.seat is None:
        advice = language.gettext("Compare the check code with someone you know there, even if you did so before.")
    else:
        advice = language.gettext(
            "Ask someone you know there whether their delegate can vote here, and whether their decisions arrive."
        )
    return f"{cause} {advice}"


def index_rival_warnings(council: Council, names: PeopleNames) -> dict[bytes, str]:
    """Map the id of each seat and pending application whose council has rival histories to the whole warning."""
    warnings = {}
    for rivals in list_rival_histories(council):
        ids = rivals.applications if rivals.seat is None else [rivals.seat]
        for id in ids:
            warnings[id] = f"{describe_rivals(names, rivals)} {advise_on_rivals(names, rivals)}"
    return warnings


def list_rival_warnings(council: Council, names: PeopleNames, application: bytes) -> list[str]:
    """Return the warning for a decision on this application, if it needs one."""
    warning = index_rival_warnings(council, names).get(application)
    return [] if warning is None else [warning]
