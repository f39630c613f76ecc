"""Tell which decisions are in force, and which of them still have to be carried out."""

from folkmoot.views.schemas.news import DecidedAnswer


def is_in_force(decision: DecidedAnswer) -> bool:
    """Return whether a decision still applies: it passed or elected someone, and no later decision has ended it."""
    outcome = decision.brief
    return decision.ended is None and (outcome is None or outcome.is_decision)


def is_open_task(decision: DecidedAnswer) -> bool:
    """Return whether a decision still has to be carried out.

    That is so if someone has taken it on and not finished, or if it is in force and marked as a task.
    """
    if decision.deed is not None:
        return decision.rule is not True and decision.deed.stands != "done"
    return decision.rule is False and is_in_force(decision)
