"""Work out which households contribute each month, from the entries that asked them.

A household *waits* if it was last asked in an earlier month. It stays on the list until a *full request* leaves it out.
Other requests add a household, or change its amount.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from folkmoot_protocol.council.accounting.accounts import HOUSEHOLD_ACCOUNT, normalize_name
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.operations.accounts import Entry


class Household(NamedTuple):
    """A household with its monthly amount, as the latest `request` that asked it has them."""

    name: str
    amount: int
    request: SignedEntry[Entry]

    def is_waiting(self, day: str) -> bool:
        """Return whether it has yet to be asked in the month of a day such as `2027-05-03`."""
        return self.request.body.day[:7] < day[:7]


def collect_households(requests: Sequence[SignedEntry[Entry]]) -> list[Household]:
    """Return the households that contribute in the currency of the last request, sorted by name.

    requests: the monthly requests for contributions, in the log's order.
    """
    listed = dict[str, Household]()
    for request in requests:
        body = request.body
        if body.unit != requests[-1].body.unit:
            continue
        asked = {
            normalize_name(name.decode()): Household(name.decode(), -amount, request)
            for kind, name, amount in body.lines
            if kind == HOUSEHOLD_ACCOUNT
        }
        waiting = {key: one for key, one in listed.items() if one.is_waiting(body.day)}
        is_round = body.on is not None
        if is_round or _is_full_request(body, asked, waiting, listed):
            # Those who were added this month stay, unless the whole month is being asked for a second time.
            replaced = waiting if waiting or is_round else listed
            listed = {key: one for key, one in listed.items() if key not in replaced}
        listed |= asked
    return sorted(listed.values(), key=lambda one: one.name)


def _is_full_request(
    body: Entry, asked: Mapping[str, Household], waiting: Mapping[str, Household], listed: Mapping[str, Household]
) -> bool:
    """Return whether a request ends the contributions of those whom it leaves out.

    One for a single household does so only if it repeats that household's amount, as when all others were unticked, or
    if it has a text, in which `moot year due` names those who stop. Programs also write texts, so once no one waits,
    a new household is always an addition.
    """
    if len(asked) > 1:
        return True
    if body.text is not None:
        return bool(waiting) or asked.keys() <= listed.keys()
    return any(key in waiting and waiting[key].amount == one.amount for key, one in asked.items())
