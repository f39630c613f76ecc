"""Recognise the version of a text that ends what earlier ones set up, such as a service."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council


def is_ending(service: CouncilSource, council: Council, id: bytes) -> bool:
    """Return whether `id` is such a version. It keeps its title, beside which "In force" would say the opposite."""
    return id in council.discussion.proposal_of and bool(hooks.find_ending.find(service.faults, service, council, id))
