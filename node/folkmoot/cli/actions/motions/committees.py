"""Fetch a council's committees from the node for CLI commands, and find the one whose name the user typed."""

from collections.abc import Sequence

from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support import name_matching
from folkmoot.views.schemas.committees import ComingAnswer, CommitteeAnswer


def list_committees(client: Client, path: str) -> list[CommitteeAnswer]:
    """Return every present and former committee of a council.

    path: the council's path in the API.
    """

    return client.get(f"{path}/committees", list[CommitteeAnswer])


def get_upcoming_state(signer: Signer) -> ComingAnswer:
    """Return a council's offices, committees and other state as they will be once all pending decisions take effect.

    That can take a while, for example while a teller is offline. Proposals for changes have to start from this state.
    """
    return signer.client.get(f"{signer.path}/coming", ComingAnswer)


def list_active_committees(signer: Signer) -> list[CommitteeAnswer]:
    """Return the committees of the signer's council that exist now, without former ones."""
    return [committee for committee in list_committees(signer.client, signer.path) if not committee.dissolved]


def pick_committee(committees: Sequence[CommitteeAnswer], query: str) -> CommitteeAnswer:
    """Return the committee whose name matches `query`, in full or by its beginning.

    Raise `Refused` if none matches, or several do.
    """
    matches = name_matching.find_by_title(committees, query, lambda committee: [committee.committee])
    if len(matches) > 1:
        listed = ", ".join(f"'{committee.committee}'" for committee in matches)
        raise Refused("committee-unknown", f"{query!r} matches several committees: {listed}. Enter more of the name.")
    if not matches:
        listed = ", ".join(f"'{committee.committee}'" for committee in committees)
        hint = f"There are: {listed}" if committees else "There are no committees"
        raise Refused("committee-unknown", f"No committee is called {query!r}. {hint}.")
    check_named_in_full(query, [matches[0].committee])
    return matches[0]
