"""What the founder of a federation is shown before she starts it."""

import json
from collections.abc import Collection
from typing import NamedTuple
from urllib.parse import urlencode

from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.majorities import Majorities, count_majorities
from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.queries.federation.applicant_codes import find_own_code
from folkmoot.views.queries.federation.federation_start import plan_start
from folkmoot.views.queries.federation.founder_decisions import describe_lone_decisions
from folkmoot.views.queries.federation.parent_membership import list_join_motions
from folkmoot.views.schemas.federation_start import StartApplicant, StartPlan
from folkmoot.web.components.federation.federation_picture import Picture, PictureCommune, draw_federation
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Join
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE


class OwnCommune(NamedTuple):
    """A council of the founder's that has joined the federation, or is asked to.

    address: the path of its page about joining.
    is_chosen: whether it gets a seat, with an application that has the code which this node computes for it.
    is_delegate: whether the founder is its delegate.
    """

    council: str
    name: str
    address: str
    is_chosen: bool
    is_delegate: bool


class StartOverview(NamedTuple):
    """The plan for a start, as the page shows it.

    rows: the applicants whose codes have to be compared, each with the address that leaves it out or takes it back.
    needed: how many of the chosen communes' delegates a text will need.
    majorities: what it will need among the communes, if they are asked.
    decided_alone: what the founder has already decided alone, in words.
    shown: JSON with which the phone compares what it signs (start_federation.js).
    """

    plan: StartPlan
    picture: Picture
    rows: list[tuple[StartApplicant, str]]
    own: list[OwnCommune]
    needed: int
    majorities: Majorities | None
    decided_alone: list[str]
    shown: str


def build_start_overview(visit: Visit, left_out: Collection[str]) -> StartOverview:
    """Plan the start of the visited federation with all applicants except those whose ids are in `left_out`."""
    local = visit.hall.local
    charter = visit.council.charter
    plan = plan_start(local, visit.council, None, visit.names.language)
    if left_out:
        ids = [parse_operation_id(one.council) for one in plan.applicants if one.chosen and one.council not in left_out]
        plan = plan_start(local, visit.council, ids, visit.names.language)
    chosen = [one for one in plan.applicants if one.chosen]
    own = [
        _describe_own_commune(visit, council, chosen)
        for council, _ in visit.hall.list_device_memberships(visit.device)
        if is_joining(council, visit.council.id)
    ]
    ours = [one.council for one in own if one.is_chosen]
    communes = [_draw_applicant(one, is_ours=one.council in ours[:1]) for one in chosen]
    return StartOverview(
        plan,
        draw_federation(collapse_spaces(charter.name), communes, visit.names.language),
        [
            (one, f"{visit.path}/communes?{urlencode({'out': ','.join(sorted({*left_out} ^ {one.council}))})}")
            for one in plan.applicants
            if one.council not in ours
        ],
        own,
        charter.thresholds["adoption"].needed(len(chosen)),
        count_majorities(charter, chosen, visit.names.language),
        describe_lone_decisions(visit.service, visit.council),
        _encode_shown(plan, chosen),
    )


def is_joining(council: Council, parent: bytes) -> bool:
    """Return whether a council has decided to join `parent`, or its members or communes are being asked."""
    return bool(
        parent in council.head.parents or list_join_motions(council, parent) or find_waiting(council, Join(parent))
    )


def _describe_own_commune(visit: Visit, commune: Council, chosen: Collection[StartApplicant]) -> OwnCommune:
    id = format_operation_id(commune.id)
    parent = visit.council.id
    code = find_own_code(commune, parent)
    mandate = commune.head.mandates.get(parent)
    return OwnCommune(
        id,
        collapse_spaces(commune.charter.name),
        f"/c/{id}/together/{format_operation_id(parent)}",
        any((one.council, one.code) == (id, code) for one in chosen),
        mandate is not None and mandate.delegates[0][0] == visit.person,
    )


def _draw_applicant(applicant: StartApplicant, *, is_ours: bool) -> PictureCommune:
    commune = PictureCommune(applicant.name, applicant.people or 0, is_ours, has_delegate=False)
    if applicant.computer == "unreachable":
        return commune._replace(teller="off")
    return commune._replace(teller="on") if applicant.computer == "counts" else commune


def _encode_shown(plan: StartPlan, chosen: Collection[StartApplicant]) -> str:
    effects = [decode(bytes.fromhex(effect), MAX_ENVELOPE) for effect in plan.effects]
    return json.dumps(
        {
            "terms": plan.terms,
            "communes": [one.council for one in chosen],
            "beliefs": [effect["epoch"].hex() for effect in effects if effect["kind"] == "believe"],
            "profile": plan.profile,
            "tellers": [(one["key"] + one["node"]).hex() for effect in effects for one in effect.get("tellers", ())],
        }
    )
