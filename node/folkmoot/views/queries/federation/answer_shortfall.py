"""Tell whether a commune has no answer in a result because too few of its members gave the same one."""

from collections import Counter

from folkmoot.engine.councils.relayed_leads import do_leads_reach_top, is_idle_lead
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.engine.federation.inner_seats import has_seats
from folkmoot.views.queries.federation.instructions import count_needed_for_new, find_latest_answer
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.leading_answers import can_have_leads, count_fewest_answers
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership


def has_too_few_answers(service: CouncilSource, ballot: Ballot, seat: Membership) -> bool:
    """Return whether the logs here show that a commune's members answered a ballot, but too few gave the same answer.

    False if they do not show it, so words for that case have to allow for it too.

    seat: one for which the ballot counted no vote.
    """
    parent = service.councils[ballot.council]
    link = parent.head.seats.get(seat)
    if link is None or ballot.final is None or ballot.body.hidden or ballot.secret or has_seats(service, parent, seat):
        return False
    latest = find_latest_answer(service, parent, link.council, ballot)
    if latest is not None:
        return is_idle_lead(service, ballot, latest)
    takes_leads = do_leads_reach_top(service, ballot)
    if not takes_leads and (parent.id, ballot.id) in link.leads:
        return True
    home = service.councils.get(link.council)
    # A server also has the logs of other people's communes.
    if home is None or (isinstance(service, VisitorView) and service.home != home.id):
        return False
    return _falls_short(service, home, ballot, takes_leads=takes_leads)


def _falls_short(service: CouncilSource, home: Council, ballot: Ballot, *, takes_leads: bool) -> bool:
    assert ballot.final is not None
    given = Counter(map(encode, map_member_answers(service, home, ballot, ballot.final.time).values()))
    if not given:
        return False
    needed = count_needed_for_new(home, ballot.council, ballot.id)
    if takes_leads and can_have_leads(home.head):
        # A tally needs no equal answers, so only their number can show that it was impossible.
        return given.total() < min(needed, count_fewest_answers(home.head))
    return max(given.values()) < needed
