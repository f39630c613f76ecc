"""Replace or reappoint tellers that are online but do not do their work: make an offer, sign it, and follow it."""

from collections.abc import Mapping
from typing import Any, NamedTuple

import msgspec
from litestar import post
from litestar.params import JSONBody, RawBody

from folkmoot.api.routes.signed_operations import raise_if_rejected, submit_signed
from folkmoot.errors import Refused
from folkmoot.views.queries.councils import list_rival_epochs
from folkmoot.views.queries.tellers.teller_exchange import plan_sole_teller
from folkmoot.views.queries.tellers.teller_replacements import (
    find_reappointment,
    list_open_replacements,
    offer_replacement,
)
from folkmoot.views.schemas import Accepted, ReplacementAnswer
from folkmoot.web.components.tellers.tellers import (
    SigningStep,
    build_epoch_step,
    can_become_teller,
    describe_replacement,
    find_offer_step,
    has_signed,
)
from folkmoot.web.rescue_uploads import is_waiting_for_copies
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.light_client.epoch_record import read_record
from folkmoot_protocol.log.operation import MAX_ENVELOPE, decode_envelope


class ShownOffer(NamedTuple):
    """An open offer to replace the tellers, for the reader.

    computers: the names of the new tellers; empty if they are the present ones.
    can_sign: whether the reader has something to sign, short of leaving this node's branch.
    effect: the change, as plain data.
    happens: how many tellers remain, and which votes end.
    """

    offer: ReplacementAnswer
    computers: list[str]
    can_sign: bool
    effect: Mapping[str, Any]
    happens: list[str]


class OfferRequest(msgspec.Struct, frozen=True):
    """The subject of a signing step.

    what: the id of an offer, `here` to offer this computer, or `same` to offer the present tellers.
    follows: whether the member has chosen to give up what the offer undoes.
    """

    what: str
    follows: bool = False


def list_shown_offers(visit: Visit) -> list[ShownOffer]:
    """List each member's open offer with the most signatures, so that no one can flood the page or hide another's."""
    head = visit.council.head
    shown = dict[str | None, ShownOffer]()
    for offer in list_open_replacements(visit.service, visit.council):
        if offer.by.membership in shown:
            continue
        record = read_record(offer.record)
        tellers = [] if record.tellers == head.tellers_digest() else record.effects[0]["tellers"]
        is_asked = visit.me in visit.council.branch.links[record.number - 1].members and not has_signed(visit, offer)
        can_sign = is_asked if offer.signed < offer.needed else not offer.lost
        shown[offer.by.membership] = ShownOffer(
            offer,
            [visit.names.computer(teller["node"]) for teller in tellers],
            can_sign and offer.key_refusal is None,
            record.effects[0],
            describe_replacement(visit, len(offer.tellers)),
        )
    return list(shown.values())


@post("/c/{council:str}/computers/replace", status_code=200, sync_to_thread=False)
def get_offer_step(visit: VisitDependency, data: JSONBody[OfferRequest]) -> SigningStep:
    """Return a phone's next step for an offer. It is empty if there is none, or if the offer has lapsed."""
    local = visit.hall.local
    council = visit.council
    offer_id = data.what
    if data.what in ("here", "same"):
        own = plan_sole_teller(local, council) if can_become_teller(local, council) else None
        change = own if data.what == "here" else find_reappointment(local, council)
        if change is None:
            raise AccessDenied
        record = offer_replacement(visit.service, council, change)
        if record.offer is None:
            return SigningStep(record=record.record.hex())
        offer_id = record.offer
    offer = next((one for one in list_open_replacements(visit.service, council) if one.offer == offer_id), None)
    if offer is None:
        return SigningStep()
    if data.follows and offer.signed >= offer.needed:
        return build_epoch_step(offer)
    if offer.key_refusal is not None:
        raise Refused("teller-key-false", offer.key_refusal)
    return find_offer_step(visit, offer)


@post("/c/{council:str}/computers/follow", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def follow_replacement(visit: VisitDependency, body: RawBody) -> Accepted:
    """Switch this node to the rival epoch of an overtaken offer that has enough signatures.

    Any member may do so, just as any member may publish a replacement that is not overtaken.

    body: the envelope of an operation that carries the epoch.
    """
    local = visit.hall.local
    council = visit.council.id
    envelope = decode_envelope(body)
    if (envelope.operation.council, envelope.operation.kind) != (council, "council.epoch"):
        raise AccessDenied
    digest = _check_may_follow(visit, envelope.get_content("record"))
    if all(rival.digest != digest for rival in list_rival_epochs(local.service, visit.council)):
        raise_if_rejected(*await submit_signed(local, [body]))
    local.service.switch_branch(council, bytes.fromhex(digest))
    local.teller.restart_on_branch(council)
    return Accepted()


def _check_may_follow(visit: Visit, record: bytes) -> str:
    """Return the digest of a record that this node offers to follow. Raises `AccessDenied` for any other."""
    if not is_waiting_for_copies(visit.hall.local, visit.council):
        for offer in list_open_replacements(visit.service, visit.council):
            if offer.record == record and offer.lost and offer.signed >= offer.needed:
                return offer.digest
    raise AccessDenied


ROUTES = [get_offer_step, follow_replacement]
