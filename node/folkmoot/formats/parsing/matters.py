"""Read the names of matters: the subjects on which member councils let their parent council decide."""

from folkmoot.errors import Refused
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces

_MAX_NAME_LENGTH = 80


def normalize_matter(raw_name: str, known: list[str]) -> str:
    """Return the name of a matter on one line, in the spelling that others have used, if any.

    Two councils mean the same matter only if they spell it in the same way. A matter is a subject on which member
    councils let their parent council decide.

    known: the names in use.
    raw_name: the name as typed.
    """
    name = collapse_spaces(raw_name)
    if not 0 < len(name) <= _MAX_NAME_LENGTH:
        raise Refused(
            "matter", f"The name of the matter has to have 1 to {_MAX_NAME_LENGTH} characters, such as 'roads'."
        )
    return next((matter for matter in known if normalized_name(matter) == normalized_name(name)), name)


def select_matter(query: str, delegated: list[str], council_name: str) -> str:
    """Return the matter among those `delegated` to a council that was typed as `query`, or raise `Refused`."""
    if query in delegated:  # Two councils' spellings can differ only in case.
        return query
    matter = normalize_matter(query, delegated)
    if matter not in delegated:
        listed = f"They have handed up: {', '.join(delegated)}" if delegated else "They have not handed up anything"
        raise Refused(
            "matter-unknown",
            f"No commune of {council_name} has handed up {matter!r}, so the text would not apply to anyone. {listed}.",
        )
    return matter
