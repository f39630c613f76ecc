"""The tellers of a council: since when they have been offline, and how this computer becomes one.

A teller is a computer that counts votes. To make this computer one, a member's phone requests the change here and signs
it. While the current tellers work, members decide about the change as about everything else. If the tellers have been
offline for a day, two thirds of all members sign it themselves along with their agreement, and no one waits for the old
tellers.
"""

from typing import Literal, NamedTuple

import msgspec
from litestar import post
from litestar.params import FromQuery, JSONBody

from folkmoot.engine.context import NodeContext
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.readers import describe_teller_access
from folkmoot.views.messages.tellers.key_checks import check_effect_keys
from folkmoot.views.messages.tellers.tellers import describe_handover, describe_lost_votes, describe_teller_count
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.federation_warnings import describe_replacement_risk, list_federations
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.group_moves import has_lost_its_server, list_open_votes
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.views.queries.tellers.teller_exchange import (
    find_change_motion,
    get_terms,
    is_settled,
    plan_own_change,
    plan_teller_exchange,
)
from folkmoot.views.queries.tellers.teller_replacements import is_offer_for, list_open_replacements
from folkmoot.views.queries.tellers.teller_silence import SILENCE_MS, find_silence_start, get_last_seen
from folkmoot.views.queries.tellers.teller_waits import list_teller_waits
from folkmoot.views.queries.tellers.tellers import find_former_administrator, has_abandoned_teller
from folkmoot.views.schemas import ReplacementAnswer, TellerNamed
from folkmoot.views.schemas.teller_waits import TellerWait
from folkmoot.web.delegate_roles import list_parent_visits
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.signatures import count_needed_signers, pack_signatures
from folkmoot_protocol.council.epoch.teller_owners import is_founders_teller
from folkmoot_protocol.council.operations.kinds import Move, TellersChange
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import digest, format_node_key, format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.log.operation import MAX_PARTS


class TellerStatus(NamedTuple):
    """The status of a teller, a computer that counts votes.

    keeper: the names of the members who run it, if any.
    here: whether it is this computer.
    reached: whether it can be reached now.
    since: when it was last reached (ms), if that was at least a day ago.
    left: the name of its former administrator, if no one runs it any more.
    is_founders: whether `left` names a federation's founder, who has only handed over to the communes.
    """

    name: str
    keeper: str | None
    here: bool
    reached: bool
    since: int | None
    left: str | None
    is_founders: bool


class SigningStep(msgspec.Struct, frozen=True):
    """The next step for a phone while members replace tellers that are offline.

    Binary values are hex, and unused fields are empty. There are three cases. If only `record` is set, the phone
    proposes that record to the members. If `offer` and `digest` are set, the phone signs the proposed record. If
    `number` is set, enough members have signed, and the phone submits the new epoch (the council's signed state with
    the new tellers), built from `number`, `record`, `signatures`, `deps` and `depth`.
    """

    record: str = ""
    offer: str = ""
    digest: str = ""
    number: int = 0
    signatures: str = ""
    deps: list[str] = []
    depth: int = 0


class MotionReference(msgspec.Struct, frozen=True):
    """The id of the motion that makes a computer a teller."""

    motion: str


def name_teller(names: PeopleNames, node: bytes) -> str:
    """Name a computer as `PeopleNames.computer` does, but never by its key."""
    name = names.computer(node)
    return names.language.gettext("a computer that no member has listed") if format_node_key(node) in name else name


def list_teller_status(local: NodeContext, council: Council, names: PeopleNames) -> list[TellerStatus]:
    """List the tellers of a council, and whether each of them can be reached."""
    last_seen = get_last_seen(local, council)
    statuses = []
    for teller in council.head.tellers:
        former = find_former_administrator(council, teller.node)
        seen_at = last_seen[teller.node]
        silent_since = seen_at if seen_at is not None and local.clock() - seen_at >= SILENCE_MS else None
        former_name = None if former is None else names.person(former.whose).name
        statuses.append(
            TellerStatus(
                name_teller(names, teller.node),
                names.administrator(teller.node),
                teller.node == local.service.node,
                seen_at is None,
                silent_since,
                former_name,
                is_founders_teller(council.head, council.branch.links, teller.node),
            )
        )
    return statuses


def find_place_to_take_charge(visit: Visit) -> Literal["here", "elsewhere"] | None:
    """Return on which computer the reader can take charge of a teller that gets no texts, or None if on none."""
    council = visit.council
    service = visit.hall.local.service
    if not has_abandoned_teller(council) or council.head.members[visit.me].seat is not None:
        return None
    abandoned = [one.node for one in council.head.tellers if find_former_administrator(council, one.node) is not None]
    cut_off = [node for node in abandoned if not service.can_read_texts(council.id, node)]
    if not cut_off:
        return None
    return "here" if service.node in cut_off else "elsewhere"


def describe_silence(visit: Visit, language: Language) -> str | None:
    """Return a notice that decisions are on hold, and when the tellers (counting computers) were last online.

    None while enough tellers can be reached.
    """
    since = find_silence_start(visit.hall.local, visit.council)
    if since is None:
        return None
    day = language.day(since, visit.hall.local.clock())
    return language.ngettext(
        "The counting computer was last online %(day)s. Our decisions take effect once it is on again, or once we choose another.",
        "The last time enough counting computers were online was %(day)s. Our decisions take effect once enough are on again, or once we choose others.",
        len(visit.council.head.tellers),
        day=day,
    )


def describe_parent_silence(visit: Visit, parent: bytes, language: Language) -> str | None:
    """Return a notice that a parent council's decisions are on hold because its counting computers are offline.

    The notice says when they were last online. None while enough of them can be reached.
    """
    council = visit.service.councils.get(parent)
    since = (
        None
        if council is None or find_seat(council, visit.council.id) is None
        else find_silence_start(visit.hall.local, council)
    )
    if since is None:
        return None
    return language.gettext(
        "Nothing takes effect in %(council)s at the moment: the counting computer there was last online %(day)s.",
        council=visit.names.council(parent),
        day=language.day(since, visit.hall.local.clock()),
    )


def list_silent_parents(visit: Visit, language: Language) -> list[tuple[str, str | None]]:
    """Return `(warning, path)` for each parent council that is stalled because its vote-counting computers are offline.

    The path leads to the page for choosing another such computer. It is None unless the reader is this council's
    delegate in that parent council.
    """
    paths: dict[bytes, str] = {
        parent_visit.council.id: f"{parent_visit.path}/computers" for parent_visit in list_parent_visits(visit)
    }
    warnings = [(id, describe_parent_silence(visit, id, language)) for id in sorted(visit.council.head.parents)]
    return [(warning, paths.get(id)) for id, warning in warnings if warning is not None]


def list_unexplained_waits(visit: Visit, language: Language) -> list[TellerWait]:
    """List what is waiting for tellers, except in the parents that `list_silent_parents` already warns of."""
    waits = list_teller_waits(visit.hall.local, visit.service, visit.council)
    return [one for one in waits if describe_parent_silence(visit, parse_operation_id(one.council), language) is None]


def list_leaving_warnings(visit: Visit, parent: bytes) -> list[str]:
    """Return a warning if one of our computers counts votes for the parent council that this council wants to leave."""
    council = visit.service.councils.get(parent)
    own_nodes = {visit.service.node, *visit.council.head.listed()}
    if council is None or not any(teller.node in own_nodes for teller in council.head.tellers):
        return []
    language = get_reader(visit).language
    return [
        language.gettext(
            "The server counts for %(council)s. It would go on counting, and nothing would take effect there once it is off. Choose another counting computer there first: our delegate can do that.",
            council=visit.names.council(parent),
        )
    ]


def list_exchange_notices(visit: Visit) -> list[tuple[str, str]]:
    """Return `(name, path)` of each council in which the reader should propose a change of tellers.

    These are this council and those in which she is its delegate. One that has stopped has a warning of its own.
    """
    local = visit.hall.local
    return [
        (visit.names.council(one.council.id), f"{one.path}/computers")
        for one in (visit, *list_parent_visits(visit))
        if (exchange := plan_teller_exchange(local, one.council)) is not None
        and not is_settled(one.council, exchange.change)
        and find_silence_start(local, one.council) is None
    ]


def describe_replacement(visit: Visit, count: int) -> list[str]:
    """Say how many tellers remain, which votes end and what could lock, if members appoint `count` by signatures."""
    council = visit.council
    language = get_reader(visit).language
    titles = [find_ballot_title(visit.service, council, ballot) for ballot in list_open_votes(visit.service, council)]
    risks = (
        describe_replacement_risk(visit.hall.local, visit.names, margin, council.id)
        for _, margin in list_federations(visit.service, council)
    )
    remaining = describe_teller_count(len(council.head.tellers), count, language)
    return [remaining, describe_lost_votes(titles, language), *filter(None, risks), describe_teller_access(language)]


def describe_change(visit: Visit, change: TellersChange) -> list[str]:
    """Say how many tellers remain, and which votes end, if the members agree to a motion on these pages."""
    if find_silence_start(visit.hall.local, visit.council) is None:
        return describe_handover(visit.council.head.profile, change.profile, get_reader(visit).language)
    return describe_replacement(visit, len(change.tellers))


def count_fewest_signers(council: Council) -> int:
    """Return the fewest members whose signatures replace the tellers. It can take more if some signers have no vote."""
    return count_needed_signers(council.head.members, frozenset(), one_door=council.charter.behaviour.one_door)


def list_replacement_warnings(visit: Visit, effect: object) -> list[str]:
    """List what members should know before they replace tellers that have been offline for a long time.

    At least two thirds of the members have to sign, and votes that are open now are lost. Empty if the tellers are not
    offline, or `effect` does not change them.
    """
    if not isinstance(effect, TellersChange) or find_silence_start(visit.hall.local, visit.council) is None:
        return []
    language = get_reader(visit).language
    total = len(visit.council.head.members)
    needed = count_fewest_signers(visit.council)
    return [
        language.gettext(
            "The server no longer counts this council’s votes. Once at least %(needed)s of %(of)s agree, it is replaced.",
            needed=needed,
            of=total,
        )
        if has_lost_its_server(visit.service, visit.council)
        else language.gettext(
            "The previous one has been offline for a long time, so no one waits for it: once at least %(needed)s of %(of)s agree, it is replaced.",
            needed=needed,
            of=total,
        ),
        *describe_replacement(visit, len(effect.tellers)),
    ]


def can_become_teller(local: NodeContext, council: Council) -> bool:
    """Return whether this computer can become a teller.

    It must receive everything in the council, and not be a teller already.
    """
    return council.entitled(local.service.node) and all(
        teller.key != local.service.teller for teller in council.head.tellers
    )


def identify_change(change: TellersChange) -> str:
    """Return the text with which a page asks for exactly the change that it shows."""
    return digest(encode(get_terms(change))).hex()


class TellerOffer(msgspec.Struct, frozen=True):
    """The data with which a phone proposes a node as a teller, a computer that counts votes.

    Keys, signatures and digests are hex.

    motion: the id of an open motion that already proposes this, or empty.
    profile: the charter's setting for how many tellers there are.
    possession: the proof that the node holds its key.
    key, node: the public keys of the new teller and of its node.
    replaces: the digest of the current tellers.
    others: the further tellers, if there would be several.
    """

    motion: str
    profile: str
    key: str
    node: str
    possession: str
    addresses: list[str]
    replaces: str
    others: list[TellerNamed] = []


@post("/c/{council:str}/computers", status_code=200, sync_to_thread=False)
def offer_as_teller(visit: VisitDependency, shown: FromQuery[str] = "") -> TellerOffer:
    """Return the data with which a phone proposes the prepared exchange, or that this computer becomes a teller.

    shown: the result of `identify_change` for the change on the page. Empty for the one that adds this computer.
    """
    local = visit.hall.local
    council = visit.council
    change = plan_own_change(local, council) if can_become_teller(local, council) else None
    if shown:
        exchange = plan_teller_exchange(local, council)
        changes = (None if exchange is None else exchange.change, change)
        change = next((one for one in changes if one is not None and identify_change(one) == shown), None)
        if change is None:
            raise Refused("tellers-changed", "That change of tellers is out of date.")
    if change is None:
        raise AccessDenied
    check_effect_keys(visit.service, council, change).refuse_yes()
    first, *others = [
        TellerNamed(keys.key.hex(), keys.node.hex(), keys.possession.hex(), list(keys.addresses or ()))
        for keys in change.tellers
    ]
    motion = find_change_motion(council, change)
    return TellerOffer(
        "" if motion is None else format_operation_id(motion),
        change.profile,
        first.key,
        first.node,
        first.possession,
        first.addresses,
        change.replaces.hex(),
        others,
    )


class NodeKeyProof(msgspec.Struct, frozen=True):
    """The proof that this node holds its key, which a member needs to register the node as their own. In hex."""

    node: str
    possession: str
    addresses: list[str]


@post("/c/{council:str}/computers/keep", status_code=200, sync_to_thread=False)
def become_administrator(visit: VisitDependency) -> NodeKeyProof:
    """Return this node's key, proof of possession and addresses, with which a member registers it as their own.

    That makes them its administrator. Raises `AccessDenied` unless the former administrator has left the council.
    """
    member = visit.council.head.members[visit.me]
    if member.seat is not None or find_former_administrator(visit.council, visit.hall.local.service.node) is None:
        raise AccessDenied
    proofs = build_key_proofs(visit.hall.local, visit.me)
    return NodeKeyProof(proofs.node, proofs.node_possession, proofs.addresses)


def is_handover_to(effect: object, key: bytes) -> bool:
    """Return whether an effect makes this key the only teller. A phone agrees to such a motion without showing it."""
    return isinstance(effect, TellersChange) and [teller.key for teller in effect.tellers] == [key]


def find_teller_motion(visit: Visit) -> str | None:
    """Return the id of an open motion that would make this computer the only teller, or None."""
    own_key = visit.hall.local.service.teller
    for motion in visit.council.pending().motions.values():
        if own_key is not None and is_handover_to(motion.effect, own_key):
            return format_operation_id(motion.id)
    return None


@post("/c/{council:str}/computers/sign", status_code=200, sync_to_thread=False)
def get_signing_step(visit: VisitDependency, data: JSONBody[MotionReference]) -> SigningStep:
    """Return a phone's next step in replacing offline tellers: propose the new tellers, sign, or submit the result.

    The phone asks after its owner has agreed to the motion. The step is empty if the tellers are not offline, or while
    other members still have to sign.
    """
    return _find_signing_step(visit, parse_operation_id(data.motion))


def is_signing_unfinished(visit: Visit, motion_id: bytes) -> bool:
    """Return whether the reader has agreed to a motion to replace offline tellers, but their phone has more to sign.

    Agreeing takes several signatures, which the phone sends one after the other. Some are missing if the connection
    breaks, or this computer stops, in between.
    """
    motion = visit.council.pending().motions.get(motion_id)
    if motion is None or visit.me not in visit.council.count(motion).yes:
        return False
    return _find_signing_step(visit, motion_id) != SigningStep()


def _find_signing_step(visit: Visit, motion_id: bytes) -> SigningStep:
    council = visit.council
    motion = council.motions.get(motion_id)
    effect = motion.body.effect if motion is not None and isinstance(motion.body, Move) else None
    if not isinstance(effect, TellersChange) or find_silence_start(visit.hall.local, council) is None:
        return SigningStep()
    composed = council.compose_replacement(effect)
    if isinstance(composed, Refusal) or check_effect_keys(visit.service, council, effect).is_contradicted:
        return SigningStep()
    # An overtaken offer is only signed on the page that says what it undoes.
    offers = [
        offer
        for offer in list_open_replacements(visit.service, council)
        if not offer.lost and is_offer_for(offer, composed)
    ]
    if not offers:
        return SigningStep(record=composed.data.hex())
    return find_offer_step(visit, max(offers, key=lambda offer: (offer.signed, offer.offer)))


def has_signed(visit: Visit, offer: ReplacementAnswer) -> bool:
    """Return whether a signature of the reader counts for an offer."""
    return any(entry.member.membership == format_operation_id(visit.me) for entry in offer.signatures)


def find_offer_step(visit: Visit, offer: ReplacementAnswer) -> SigningStep:
    """Return the reader's next step for an open offer. It never publishes a rival epoch."""
    if not has_signed(visit, offer):
        return SigningStep(offer=offer.offer, digest=offer.digest)
    return SigningStep() if offer.lost or offer.signed < offer.needed else build_epoch_step(offer)


def build_epoch_step(offer: ReplacementAnswer) -> SigningStep:
    """Return the step that publishes the epoch of an offer with enough signatures."""
    record = decode(offer.record, MAX_PARTS)
    signatures = [(bytes(parse_did_key(entry.device)), bytes.fromhex(entry.signature)) for entry in offer.signatures]
    return SigningStep(
        record=offer.record.hex(),
        number=record["number"],
        signatures=pack_signatures(0, signatures).hex(),
        deps=[format_operation_id(dep) for dep in record["basis"]],
        depth=offer.depth,
    )


ROUTES = [become_administrator, offer_as_teller, get_signing_step]
