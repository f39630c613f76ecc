"""Plan the start of a federation: beliefs, tellers, seats and the founder's departure, in one epoch.

The order matters. Once a council has a seat, beliefs and new tellers wait for the member councils' endorsement, and
after that epoch the founder no longer decides alone.
"""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from typing import Final, Literal, NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.inner_seats import list_inner_seats
from folkmoot.engine.federation.teller_offers import CommuneOffer, list_all_offers, list_offers
from folkmoot.errors import Refused
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.applicant_codes import compute_applicant_code
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import check_named_keys, judge_key
from folkmoot.views.queries.federation.federation_margin import FederationMargin
from folkmoot.views.queries.federation.federation_warnings import describe_doubled_tellers, list_host_risks
from folkmoot.views.queries.federation.founder_decisions import describe_lone_decisions, lower_minimum
from folkmoot.views.queries.federation.seats import is_common_council, list_missing_rules
from folkmoot.views.schemas.federation_margin import FederationWarning
from folkmoot.views.schemas.federation_start import StartApplicant, StartPlan
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.operations.kinds import CharterChange, Effect, TellerKeys, TellersChange
from folkmoot_protocol.council.operations.seats import Believe, SeatChild
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.light_client.epoch_link import EpochLink

_PROFILES: Final = {4: "4", 3: "3-absence", 0: "1"}
"""The number of offers that are taken -> the profile. Two tellers would stop whenever either is off."""

_Computer = Literal["counts", "spare", "unreachable", "none"]


class _Applicant(NamedTuple):
    """A council that applies.

    link: the epoch with which it would get its seat.
    application: the id of its application, if that is in the log.
    belief: the digest of the epoch that has to be believed first.
    """

    name: str
    link: EpochLink
    code: str
    application: bytes | None
    belief: bytes | None
    obstacle: Literal["program", "rescues"] | None


def can_start(service: CouncilSource, council: Council) -> bool:
    """Return whether a federation has one person as its only member, and this node as its only teller.

    A teller on another node could sign an epoch when only a part of the batch has reached it. The two oldest
    versions of the rules do not apply decisions in the order in which they were signed.
    """
    state = council.coming()
    is_teller = [(one.key, one.node) for one in state.tellers] == [(service.teller, service.node)]
    is_new = is_common_council(council) and len(state.members) == 1 and not (state.seats or state.gone)
    return is_new and is_teller and council.charter.behaviour.decisions_in_sequence


async def ask_for_offered_keys(local: NodeContext, council: Council) -> None:
    """Ask the connected computers that applicants offer for their keys, unless they have named them.

    Call this before `plan_start`. It waits some seconds at most, and does nothing unless `can_start` holds.
    """
    service = local.service
    if not can_start(service, council):
        return
    connected = local.network.list_connected_peers()  # The plan takes no others.
    offered = [offer.teller for offer in list_all_offers(service, council) if offer.teller.node in connected]
    unconfirmed = [one for one in offered if judge_key(service, council, one.key, one.node) == "unconfirmed"]
    await service.teller_keys.ask(unconfirmed)


def plan_start(
    local: NodeContext,
    council: Council,
    chosen: Collection[bytes] | None = None,
    language: Language = TERMINAL_LANGUAGE,
) -> StartPlan:
    """Plan the start with the tellers that are connected now.

    Raise `Refused` unless `can_start` holds and all chosen councils have applied.

    chosen: the ids of the councils to seat; None for all. Those with an obstacle are left out.
    language: that of the warnings.
    """
    if not can_start(local.service, council):
        raise Refused(
            "start-over",
            f"{council.charter.name} cannot be started here. That needs a new common council with the rules folkmoot/3 or later, its founder as the only member, and only this computer counting.",
        )
    applicants = _list_applicants(local, council)
    for id in sorted(set(chosen or ()) - {one.link.council for one in applicants}):
        raise Refused(
            "application-none",
            f"No application of {format_operation_id(id)} has arrived. It is sent once that council has decided to join, and has a delegate.",
        )
    seated = [one for one in applicants if one.obstacle is None and (chosen is None or one.link.council in chosen)]
    connected = local.network.list_connected_peers() | {local.service.node}
    offers = _find_offers(local, council, seated, connected)
    tellers = _choose_tellers([offer.teller for offer in offers if offer.teller.node in connected])
    taken = [offer for offer in offers if offer.teller in tellers]
    computers: dict[bytes, _Computer] = {}
    for offer in reversed(offers):  # A council's first offer decides.
        if offer.teller in tellers:
            computers[offer.council] = "counts"
        elif offer.teller.node in connected:
            computers[offer.council] = "spare"
        else:
            computers[offer.council] = "unreachable"
    absent = {offer.council for offer in offers if offer.teller.node not in connected}
    answers = [
        _describe_applicant(local, council, one, one in seated, computers.get(one.link.council, "none"))
        for one in applicants
    ]
    could_have_more = len(_choose_tellers([offer.teller for offer in offers])) > len(tellers)
    least = max(1, council.charter.size.min)
    most = council.charter.size.max - 1  # The founder leaves last.
    obstacle: Literal["too-few", "too-many"] | None = None
    if len(seated) < least:
        obstacle = "too-few"
    elif len(seated) > most:
        obstacle = "too-many"
    terms = [sorted([one.link.council, one.code.encode()] for one in seated), [teller.key for teller in tellers]]
    return StartPlan(
        applicants=answers,
        profile=_PROFILES[len(tellers)],
        unreachable=[one.name for one in seated if one.link.council in absent and could_have_more],
        endorsement=council.charter.endorsement is not None,
        minimum=least,
        maximum=most,
        obstacle=obstacle,
        decided_alone=describe_lone_decisions(local.service, council),
        terms=digest(encode(terms)).hex(),
        effects=[encode(effect.data()).hex() for effect in _list_effects(council, seated, tellers)],
        warnings=list(_list_warnings(local, language, council, seated, taken)),
        key_warnings=_list_key_warnings(local.service, language, council, seated, taken),
    )


def _list_key_warnings(
    service: CouncilSource,
    language: Language,
    council: Council,
    seated: Sequence[_Applicant],
    taken: list[CommuneOffer],
) -> list[str]:
    """List the warnings about the new tellers' keys. The log has no names for their computers yet."""
    names = {one.link.council: language.gettext("the server of %(name)s", name=one.name) for one in seated}
    tellers = [(offer.teller.key, offer.teller.node, names[offer.council]) for offer in taken]
    return list(check_named_keys(service, council, tellers, language).warnings)


def _list_warnings(
    local: NodeContext, language: Language, council: Council, seated: Sequence[_Applicant], taken: list[CommuneOffer]
) -> Iterator[FederationWarning]:
    """Yield the warnings about computers that the federation's margin would have after the start."""
    names = {council.id: collapse_spaces(council.charter.name)} | {one.link.council: one.name for one in seated}
    state = replace(council.head, members={}, seats={one.link.council: one.link for one in seated})
    seats = frozenset(state.seats)
    none = frozenset[bytes]()
    margin = FederationMargin(state, voting=seats, quiet=none, unheard=none, speaking=seats, missing=none)
    yield from list_host_risks(local, language, margin, names.__getitem__)
    for one in seated:
        if sum(offer.council == one.link.council for offer in taken) > 1:
            yield describe_doubled_tellers(language, one.name)


def _describe_applicant(
    local: NodeContext, council: Council, applicant: _Applicant, is_chosen: bool, computer: _Computer
) -> StartApplicant:
    return StartApplicant(
        council=format_operation_id(applicant.link.council),
        name=applicant.name,
        people=applicant.link.people,
        code=applicant.code,
        application=None if applicant.application is None else format_operation_id(applicant.application),
        chosen=is_chosen,
        rescued=applicant.belief is not None,
        obstacle=applicant.obstacle,
        computer=computer,
        is_federation=bool(list_inner_seats(local.service, council, applicant.link)),
    )


def _list_effects(council: Council, seated: Sequence[_Applicant], tellers: list[TellerKeys]) -> Iterator[Effect]:
    state = council.coming()
    beliefs = [Believe(one.application or one.link.council, one.belief) for one in seated if one.belief is not None]
    if beliefs and state.forming:
        yield CharterChange(lower_minimum(state.charter), state.charter.digest())
    yield from beliefs
    if tellers:
        yield TellersChange(_PROFILES[len(tellers)], tellers, state.tellers_digest())
    yield from (SeatChild(one.application or one.link.council) for one in seated)


def _find_offers(
    local: NodeContext, council: Council, seated: Sequence[_Applicant], connected: set[bytes]
) -> list[CommuneOffer]:
    """List the offers in the order in which they are taken, one for each host, beginning with this node."""
    links: dict[bytes, EpochLink] = {one.link.council: one.link for one in seated}
    return [
        offer
        for offer in list_offers(local.service, council, links, connected)
        # The offer may come from another application than the one whose code the founder compares.
        if offer.shares_with is None and (offer.teller.key, offer.teller.node) in links[offer.council].tellers
        if judge_key(local.service, council, offer.teller.key, offer.teller.node) != "contradicted"
    ]


def _choose_tellers(offers: list[TellerKeys]) -> list[TellerKeys]:
    return offers[: max(count for count in _PROFILES if count <= len(offers))]


def _list_applicants(local: NodeContext, council: Council) -> list[_Applicant]:
    """List the councils whose applications are in the log or on this node, each once, by name."""
    names = PeopleNames(local.service, council)
    found = [
        _read_applicant(local, council, names.council(first.council), pool, id)
        for id, pool in sorted(council.pending().carried.items())
        if (first := pool.begin()) is not None
    ]
    found += [
        _read_applicant(local, council, one.name, one.epochs, None)
        for one in local.service.seat_applications.list_waiting(council)
    ]
    latest = {one.link.council: one for one in sorted(found, key=lambda one: one.link.number)}
    joined = (one for one in latest.values() if council.id in one.link.parents)
    return sorted(joined, key=lambda one: (one.name.casefold(), one.link.council))


def _read_applicant(
    local: NodeContext, council: Council, name: str, pool: CarriedEpochPool, application: bytes | None
) -> _Applicant:
    links = {id: link for id, (link, _) in pool.links.items()}
    first = pool.begin()
    assert first is not None, "every application begins with a founding"
    newest = sorted(links.values(), key=lambda link: (-link.number, link.digest))
    code = compute_applicant_code(links, newest[0], council.id)
    # A seat has only one believed epoch, so the last rescue has to be the only one, or be followed by a `resume`.
    rescue = next((link.digest for link in newest if link.by_members), None)
    resume = next((link.digest for link in newest if link.resumes), None)
    for belief in dict.fromkeys([None, rescue, resume]):
        last, _ = [(first, b""), *pool.onwards(first, belief)][-1]
        if last.digest == newest[0].digest:
            is_old = list_missing_rules(local.service, council, last, local.network)
            return _Applicant(name, last, code, application, belief, "program" if is_old else None)
    return _Applicant(name, newest[0], code, application, None, "rescues")
