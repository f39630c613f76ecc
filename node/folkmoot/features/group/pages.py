"""The pages on which members start a group (a small council, such as a garden group), invite people to it, and join."""

from collections.abc import Iterator
from typing import Final, NamedTuple

import msgspec
import trio
from litestar import Response, get, post
from litestar.params import JSONBody, RawBody

from folkmoot.api.routes.signed_operations import raise_if_rejected
from folkmoot.engine.councils.teller_consent import GROUP_NONCE_PREFIX
from folkmoot.errors import Refused
from folkmoot.features.group import queries
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.queries.members.invitations import may_withdraw_invitation
from folkmoot.views.schemas import Accepted
from folkmoot.web import hooks
from folkmoot.web.admin.founding_draft import build_founding_body
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.operations import submit_from_browser
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES, create_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE, Operation, decode_envelope

MAX_GROUPS: Final = 60
"""The number of groups on a node at which members can start no more, since each needs disk space and memory."""
MAX_FOUNDED: Final = 10
"""The maximum number of groups that one person can found, so that no one uses up `MAX_GROUPS` alone."""
_MAX_PEOPLE: Final = 50
_MAX_BYTES: Final = 1 << 20
_ADMISSION_TIMEOUT: Final = 10.0
"""How long a request to join waits for the teller to admit the new member, in seconds."""
_SIZE_REASON: Final = "a group among the members of another council"


class NewGroup(msgspec.Struct, frozen=True):
    """A member's request to start a group (a small council of its own, such as a garden group).

    people: the membership ids of the people to invite.
    """

    name: str
    purpose: str = ""
    people: list[str] = []


class GroupDraft(msgspec.Struct, frozen=True):
    """A draft for founding a group, for the founder's phone to sign.

    body: the body of the founding operation, in hex.
    people: the public keys (`did:key`) of the people to invite.
    """

    body: str
    people: list[str]


class FoundedGroup(msgspec.Struct, frozen=True):
    """The response to a member who has founded a group: `council` is the id of the group, which is a council itself."""

    council: str


class PhoneGrant(msgspec.Struct, frozen=True):
    """The signature by which the signed-in member authorized their phone to sign for them. Both fields are in hex.

    context: the id or nonce that was signed together with the phone's key.
    grant: the signature.
    """

    context: str
    grant: str


class Admission(msgspec.Struct, frozen=True):
    """The outcome of accepting an invitation to a group.

    joined: False if the others still have to agree.
    """

    joined: bool


class InvitationReference(msgspec.Struct, frozen=True):
    """The id of the operation that invited someone to a group (`council.choose`)."""

    choice: str


class _GroupLine(NamedTuple):
    name: str
    path: str
    people: list[str]


class _InvitedPerson(NamedTuple):
    """A person who was invited to a group and has not joined.

    state: "asked", "refused", or "waiting" if they have accepted and the members still have to agree.
    choice: the id of the operation that invited them.
    is_decided: whether the founder chose them while alone, so that they can join without anyone's agreement.
    """

    name: str
    state: str
    choice: str
    is_decided: bool
    can_withdraw: bool


class _Candidate(NamedTuple):
    name: str
    id: str


@hooks.list_member_sections.implement
def list_member_sections(visit: Visit) -> Iterator[AnswerForm]:
    """Yield the section of the page "Us" that says who was invited, and who else could read a group."""
    council = visit.council
    service = visit.service
    invited = [
        _InvitedPerson(
            queries.find_person_name(service, choice.person) or get_reader(visit).language.gettext("Someone"),
            choice.state,
            format_operation_id(choice.id),
            council.pending().invitations[choice.id].decided,
            may_withdraw_invitation(council, choice.id, visit.me),
        )
        for choice in queries.list_choices(service, council, with_dormant=True)
        if choice.state != "waiting"
    ]
    is_group = council.charter.chooses and not _is_federation(visit)
    if is_group or invited:
        yield AnswerForm(
            "group_people.html", {"asked": invited, "is_group": is_group, "keeper": _find_administrator(visit)}
        )


@hooks.list_role_sections.implement
def list_role_sections(visit: Visit) -> Iterator[AnswerForm]:
    """Yield the list of the reader's groups, unless this council is a group or a federation."""
    council = visit.council
    if len(council.head.members) > 1 and not (
        council.charter.chooses or _is_federation(visit) or visit.is_for_download
    ):
        yield AnswerForm("group_list.html", {"groups": _list_groups(visit)})


def _is_federation(visit: Visit) -> bool:
    return is_common_council(visit.council) or visit.council.head.members[visit.me].seat is not None


@hooks.list_own_questions.implement
def list_own_questions(visit: Visit) -> Iterator[AnswerForm]:
    """Yield a card for each group to which the reader is invited, until they have joined or declined."""
    for choice in _list_own_choices(visit):
        if choice.state != "refused":
            yield _build_choice_card(visit, choice)


def _list_own_choices(visit: Visit) -> list[queries.Invitee]:
    is_person = visit.council.head.members[visit.me].seat is None
    return queries.list_choices_of(visit.service, visit.person) if is_person else []


def _build_choice_card(visit: Visit, choice: queries.Invitee) -> AnswerForm:
    language = get_reader(visit).language
    group = choice.group
    names = PeopleNames(visit.service, group)
    name = collapse_spaces(group.charter.name)
    others = {names.person(member).name for member in group.head.members} | {
        queries.find_person_name(visit.service, other.person) or ""
        for other in queries.list_choices(visit.service, group)
        if other.person != visit.person
    }
    envelope = visit.service.find_envelope(group.id, choice.id)
    context = {
        "id": format_operation_id(choice.id),
        "group": format_operation_id(group.id),
        "name": name,
        "purpose": group.charter.purpose,
        "others": sorted(filter(None, others), key=str.casefold),
        "depth": 0 if envelope is None else envelope.operation.depth,
        "person": format_did_key(visit.person),
        "state": choice.state,
        "is_answered": choice.state == "waiting",
    }
    title = language.gettext(
        "%(person)s asks you to join the group “%(name)s”.", person=names.person(choice.by).name, name=name
    )
    return AnswerForm("group_choice.html", context, title)


def _list_groups(visit: Visit) -> list[_GroupLine]:
    """List the reader's groups (small councils, such as a garden group) by name, each with its URL path and members."""
    return [
        _GroupLine(
            collapse_spaces(group.charter.name),
            f"/c/{format_operation_id(group.id)}",
            sorted(
                (PeopleNames(visit.service, group).person(member).name for member in group.head.members),
                key=str.casefold,
            ),
        )
        for group, _ in visit.hall.list_device_memberships(visit.device)
        if group.charter.chooses
    ]


def _find_administrator(visit: Visit) -> str | None:
    """Return the names of the members who run this node, as one text, or None if no council lists it under a member."""
    node = visit.service.node
    # In a group that has moved here, the computer is listed under the member who took the group along.
    councils = sorted(visit.service.councils.values(), key=lambda council: council.charter.chooses)
    names = (PeopleNames(visit.service, council).administrator(node) for council in councils)
    return next(filter(None, names), None)


def _list_candidates(visit: Visit) -> list[_Candidate]:
    """List the people whom the reader can invite to this group.

    These are the members of the reader's councils on this node who are neither in the group nor invited yet.
    """
    group = visit.council
    by_person = dict[bytes, str]()
    excluded = {*group.head.persons(), *(choice.person for choice in queries.list_choices(visit.service, group))}
    for council, _ in visit.hall.list_device_memberships(visit.device):
        names = PeopleNames(visit.service, council)
        for membership, member in council.head.members.items():
            if member.seat is None and member.person not in excluded:
                by_person.setdefault(member.person, names.person(membership).name)
    people = [_Candidate(name, format_did_key(person)) for person, name in by_person.items()]
    return sorted(people, key=lambda candidate: candidate.name.casefold())


@get("/c/{council:str}/groups", sync_to_thread=False)
def show_groups(visit: VisitDependency) -> Response[str]:
    """Show the form that starts a group, and the groups that the reader can join."""
    others = [
        _Candidate(visit.names.person(id).name, format_operation_id(id))
        for id, member in visit.council.head.members.items()
        if id != visit.me and member.seat is None
    ]
    return render_page(
        visit,
        "groups.html",
        "us",
        cards=[_build_choice_card(visit, choice) for choice in _list_own_choices(visit)],
        others=sorted(others, key=lambda candidate: candidate.name.casefold()),
        keeper=_find_administrator(visit),
    )


@get("/c/{council:str}/choose", sync_to_thread=False)
def show_candidates(visit: VisitDependency) -> Response[str]:
    """Show the page for inviting people to this group, with the members of the reader's councils who can be invited."""
    if not visit.council.charter.chooses:
        raise AccessDenied
    return render_page(visit, "group_choose.html", "us", others=_list_candidates(visit))


@post("/c/{council:str}/groups/draft", status_code=200, sync_to_thread=False)
def draft_group(visit: VisitDependency, data: JSONBody[NewGroup]) -> GroupDraft:
    """Draft the operation that founds a group, for the signed-in member's phone to sign.

    It reuses the signature that authorized the phone, so the member does not have to enter their recovery words.
    """
    members = visit.council.head.members
    chosen = {Membership(parse_operation_id(id)) for id in data.people} - {visit.me}
    if not chosen or len(chosen) >= _MAX_PEOPLE:
        raise Refused("group-people", "A group needs between 2 and 50 people.")
    if not data.name.strip():
        raise Refused("group-name", "The group needs a name.")
    if not chosen <= members.keys():
        raise AccessDenied
    proof = _find_grant(visit)
    charter = create_charter(
        "working-group",
        collapse_spaces(data.name),
        collapse_spaces(data.purpose),
        rules=[NEWEST_RULES, GROUP_RULES],
        size={"min": 2, "max": _MAX_PEOPLE, "reason": _SIZE_REASON},
        limits={"storage": visit.council.charter.limits.storage},
    )
    # A member of a group chose this context herself, so the consent for it would look like an offer to count.
    visit.hall.local.service.save_fact(GROUP_NONCE_PREFIX + proof.context.hex(), b"")
    body = build_founding_body(visit.hall.local, charter, proof.context, listed=False)
    body |= {"person": visit.person, "grant": proof.grant, "name": 0}
    return GroupDraft(encode(body).hex(), [format_did_key(members[id].person) for id in sorted(chosen)])


def _find_grant(visit: Visit) -> queries.DeviceGrant:
    grant = queries.find_device_grant(visit.service, visit.council, visit.me, visit.device)
    if grant is None:
        raise Refused("group-phone", "The operation that added this device is not on this node.")
    return grant


@post("/c/{council:str}/groups", status_code=200, request_max_body_size=_MAX_BYTES)
async def submit_group(visit: VisitDependency, body: RawBody) -> FoundedGroup:
    """Accept the operations that found a group and invite its first members.

    They have to be signed by the member who sends them, so that no one can store another council on this disk.
    """
    signed = decode(body, _MAX_BYTES)
    if not isinstance(signed, list) or not signed or not all(isinstance(item, bytes) for item in signed):
        raise Malformed("operations", "The body must be a list of envelopes.")
    founding, *choices = [decode_envelope(item).operation for item in signed]
    if not _is_own_founding(visit, founding) or any(
        choice.kind not in ("council.choose", "merge") or (choice.council, choice.author) != (founding.id, visit.device)
        for choice in choices
    ):
        raise AccessDenied
    service = visit.hall.local.service
    if founding.id not in service.councils:
        _check_capacity(visit)
    for batch in (signed[:1], signed[1:]):
        raise_if_rejected(*await submit_from_browser(visit.hall, batch))
    return FoundedGroup(format_operation_id(founding.id))


def _is_own_founding(visit: Visit, operation: Operation) -> bool:
    """Return whether an operation founds a group, with the reader as its founder and this node as its only teller."""
    charter = operation.body.get("charter")
    tellers = operation.body.get("tellers")
    return (
        operation.kind == "council.found"
        and (operation.author, operation.body.get("person")) == (visit.device, visit.person)
        and isinstance(charter, dict)
        and GROUP_RULES in (charter.get("rules") or ())
        and isinstance(tellers, list)
        and [isinstance(teller, dict) and teller.get("node") for teller in tellers] == [visit.service.node]
    )


def _check_capacity(visit: Visit) -> None:
    """Raise `Refused` if the reader cannot start another group on this node.

    That is the case if the node has `MAX_GROUPS` groups, if the reader has founded `MAX_FOUNDED` of them, or if there
    is no disk space for another.
    """
    if visit.hall.space is not None:
        visit.hall.space.check_operation("council.found")
    # The first charter counts, since a founder can change it alone.
    groups = [council for council in visit.hall.service.councils.values() if council.charters[0].chooses]
    if len(groups) >= MAX_GROUPS:
        raise Refused("group-full", "This node has as many groups as it can store.")
    if sum(_get_founder(group) == visit.person for group in groups) >= MAX_FOUNDED:
        raise Refused("group-many", "This member has started as many groups as one person can.")


def _get_founder(group: Council) -> bytes | None:
    """Return the person who founded a group, or None if they have left it."""
    founder = group.head.members.get(Membership(group.id))
    return None if founder is None else founder.person


@post("/c/{council:str}/groups/grant", status_code=200, sync_to_thread=False)
def get_phone_grant(visit: VisitDependency) -> PhoneGrant:
    """Return the signature by which the reader once enrolled this phone. The council's log contains it."""
    grant = _find_grant(visit)
    return PhoneGrant(grant.context.hex(), grant.grant.hex())


@post("/c/{council:str}/groups/join", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def join_group(visit: VisitDependency, body: RawBody) -> Admission:
    """Submit the reader's consent to join a group, and wait for a moment until they are a member."""
    operation = decode_envelope(body).operation
    service = visit.hall.local.service
    if (operation.kind, operation.author) != (
        "council.accept",
        visit.device,
    ) or operation.council not in service.councils:
        raise AccessDenied
    group = service.councils[operation.council]
    if visit.device in group.head.devices_ever:
        raise Refused("group-left", "A device that was removed from a council can never be added again.")
    raise_if_rejected(*await submit_from_browser(visit.hall, [body]))
    if operation.deps:
        service.save_fact(queries.get_refusal_fact(operation.deps[0]), None)
    with trio.move_on_after(_ADMISSION_TIMEOUT if _is_admitted_at_once(group, operation) else 0):
        while visit.hall.find_membership(group, visit.device) is None:
            await service.changed.wait()
    return Admission(visit.hall.find_membership(group, visit.device) is not None)


def _is_admitted_at_once(group: Council, acceptance: Operation) -> bool:
    """Return whether accepting an invitation to a group admits the person without further agreement.

    acceptance: the operation with which they accept.
    """
    invitation = group.pending().invitations.get(acceptance.deps[0])
    return invitation is not None and invitation.decided


@post("/c/{council:str}/groups/refuse", status_code=200, sync_to_thread=False)
def refuse_group(visit: VisitDependency, data: JSONBody[InvitationReference]) -> Accepted:
    """Record that the signed-in member declines an invitation to a group.

    The group's members see that, and the invitation stays valid.
    """
    choice = parse_operation_id(data.choice)
    if choice not in {own.id for own in _list_own_choices(visit)}:
        raise AccessDenied
    visit.hall.local.service.save_fact(queries.get_refusal_fact(choice), b"1")
    visit.hall.local.service.signal_change()
    return Accepted()


ROUTES = hooks.page_routes.provide(
    [draft_group, get_phone_grant, join_group, refuse_group, show_candidates, show_groups, submit_group]
)
