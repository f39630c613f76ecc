"""Describe the councils that this computer hosts as the API's types."""

from node.api.context import HostedCouncilStatus, HostInterface
from node.api.schemas.hosting import HostAnswer, HostedCouncil


def build_host_answer(host: HostInterface) -> HostAnswer:
    """Build the API's answer about a server that hosts councils: its sign-up link, limit, problems and councils."""
    councils = [build_hosted_council(status) for status in host.list_councils()]
    return HostAnswer(link=host.link, most=host.most, problems=host.find_problems(), councils=councils)


def build_hosted_council(status: HostedCouncilStatus) -> HostedCouncil:
    """Convert the status of a council that this server hosts to the API's type, for the server's administrator."""
    return HostedCouncil(**status._asdict())
