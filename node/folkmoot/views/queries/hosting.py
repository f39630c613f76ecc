"""Build the API's responses for a hosting server's administrator: its limit, its problems and its councils' states."""

from folkmoot.engine.context import HostedCouncilStatus, HostInterface
from folkmoot.views.schemas.hosting import HostAnswer, HostedCouncil


def build_host_answer(host: HostInterface) -> HostAnswer:
    """Build the API's answer about a server that hosts councils: its sign-up link, limit, problems and councils."""
    councils = [build_hosted_council(status) for status in host.list_councils()]
    return HostAnswer(link=host.link, most=host.most, problems=host.find_problems(), councils=councils)


def build_hosted_council(status: HostedCouncilStatus) -> HostedCouncil:
    """Copy a hosted council's status (address, last use, whether it is open or blocked) into the API's type."""
    return HostedCouncil(**status._asdict())
