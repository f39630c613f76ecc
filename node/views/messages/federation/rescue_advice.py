"""Advice at a terminal for a council whose parent has yet to accept its new tellers."""

from node.views.schemas.seats import ParentAnswer


def advise_on_belief(council: str, parent: ParentAnswer) -> str:
    """Return the next step for the members of the council with this id."""
    if parent.unreported:
        return f"None of its computers has confirmed our report yet. If that lasts, ask a delegate there for a new invitation, and type here: moot federation join INVITATION -c {council[:15]}"
    codes = "".join(f" --code {code}" for code in parent.codes or ())
    return (
        f"Ask the members there to type: moot seat believe {council[:15]} -c {parent.council[:15]}{codes}. "
        "If its councils have to approve, that usually takes a week, so that an impostor can be exposed."
    )
