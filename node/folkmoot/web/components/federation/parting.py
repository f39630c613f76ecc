"""What members read before they propose that their council leave a parent council."""

from typing import NamedTuple

from folkmoot.views.messages.members.consequences import list_parting_warnings
from folkmoot.web.components.tellers.tellers import list_leaving_warnings
from folkmoot.web.visits import Visit


class Parting(NamedTuple):
    """The warnings about leaving. counts_there: whether one of our computers is a teller of the parent."""

    warnings: list[str]
    counts_there: bool


def build_parting(visit: Visit, parent: bytes) -> Parting:
    """Describe what follows if the reader's council leaves `parent`."""
    about_tellers = list_leaving_warnings(visit, parent)
    return Parting([*list_parting_warnings(visit.council, visit.names, parent), *about_tellers], bool(about_tellers))
