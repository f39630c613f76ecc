"""Find the currency for the title of a new budget vote whose amounts were typed without one."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.costs import names_currency
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council


def find_missing_currency(service: CouncilSource, council: Council, title: str) -> str | None:
    """Return the currency of the council's accounts. None if it has none, or if the title already names a currency."""
    return None if names_currency(title) else hooks.find_fund_currency.find(service.faults, council)
