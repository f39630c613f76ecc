"""Tell whether a lead counts in an endorsement at every tier up to the council that asks.

A commune may have no log above its parent's. So a relay that takes leads has a mark if they count in all above it.
The teller who opens it sets the mark, and the others compare that with the tier above, as they do with its words.
"""

from typing import Final

from folkmoot.engine.councils.relayed_words import is_relay, list_relayed_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.log.operation import Content

LEAD_MARK: Final = Content(bytes(16), b"Leading answers count at every tier above.")
"""A relay's last attachment. Its salt is fixed, so the signed header shows it, even before it arrives or if erased."""


def has_lead_mark(service: CouncilSource, relay: Ballot) -> bool:
    """Return whether a relay claims that leads count in all ballots above it."""
    envelope = service.find_envelope(relay.council, relay.id)
    return envelope is not None and LEAD_MARK.reference() in envelope.operation.contents


def do_leads_reach_top(service: CouncilSource, ballot: Ballot) -> bool:
    """Return whether leads count in a ballot, and in all that it relays. Beyond the logs here, a mark decides."""
    chain = list_relayed_ballots(service.councils, ballot)
    if any(not one.standpoints.counts_leads or _asks_again(service.councils[one.council], one) for one in chain):
        return False
    return not is_relay(chain[-1]) or has_lead_mark(service, chain[-1])


def is_idle_lead(service: CouncilSource, ballot: Ballot, answer: Instruction | None) -> bool:
    """Return whether a member council's answer is a lead that cannot help: a relay counts it, but a tier above not."""
    return answer is not None and answer.is_lead and not do_leads_reach_top(service, ballot)


def has_idle_result(service: CouncilSource, council: Council, relay: Ballot) -> bool:
    """Return whether a relay's yes needed leads, and therefore does not count at some tier above."""
    entries = (council.settled[id][1] for id in relay.certificates if id in council.settled)
    return any(entry["kind"] == "lead" for entry in entries) and not do_leads_reach_top(service, relay)


def _asks_again(council: Council, ballot: Ballot) -> bool:
    """Return whether an endorsement follows an answer that only decisions can change (15.6).

    A counted ballot is judged by the epoch before its result, since that result is such an answer itself.
    """
    counted = [council.settled[id][0] for id in ballot.certificates if id in council.settled]
    link = council.branch.links[min(counted) - 1 if counted else -1]
    effect = read_effect(ballot.body.effect)
    if ballot.endorsing and isinstance(effect, Instruct):
        return (effect.parent, effect.ballot) in link.relayed
    return ballot.body.endorses in link.returned


def needs_lead_mark(service: CouncilSource, charter: Charter, relayed: Ballot) -> bool:
    """Return whether a relay under `charter` has to have the mark. relayed: the ballot that it answers."""
    return charter.behaviour.leads_count and do_leads_reach_top(service, relayed)
