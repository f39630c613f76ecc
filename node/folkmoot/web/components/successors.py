"""Show the councils that continue an older one, and copy its texts into a proposal."""

from collections.abc import Iterator
from typing import NamedTuple

from folkmoot.engine.councils.continuation import find_predecessor, is_charter_copied
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, proposal_title
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.discussion.alternatives import carries_data
from folkmoot.views.queries.members.early_decisions import describe_early_decisions
from folkmoot.web.auth.invitation_codes import InvitationCode
from folkmoot.web.hooks import FormDefaults
from folkmoot.web.visits import AccessDenied, Visit, get_visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class Successor(NamedTuple):
    """A council on this node that continues an older one.

    founder: the name by which the reader's council knows the founder's key.
    joined: how many of the old members it has, by their keys.
    has_other_rules: whether its voting rules are known to differ from a copy of the old ones.
    has_asked: whether the reader's request to join it is open.
    code: its first invitation, which is for all old members. None once that cannot be used.
    """

    council: Council
    id: str
    founder: str
    joined: int
    has_other_rules: bool
    is_member: bool
    has_asked: bool
    code: InvitationCode | None


def list_successors(visit: Visit, old: bytes) -> Iterator[Successor]:
    """Yield the councils that were founded on this node to continue the council `old`."""
    hall = visit.hall
    before = visit.service.councils.get(old)
    for council in visit.service.councils.values():
        if council.id == old or find_predecessor(visit.service, council) != old:
            continue
        people = set(council.head.persons())
        pending = council.pending()
        codes = (hall.find_invitation(digits) for digits, _ in hall.invitation_codes.list_valid(council.id))
        first = min(council.invitations.invites, key=council.dag.rows.__getitem__, default=None)
        if hall.is_device_removed(council, visit.device):  # Returning takes a new key, and so the usual way in.
            first = None
        joined = 0
        has_other_rules = False
        if before is not None:
            joined = len(people.intersection(before.head.persons()))
            has_other_rules = not is_charter_copied(before.charter, council.coming().charter)
        has_asked = any(request.person == visit.person for _, _, request in pending.requests.values())
        code = next((one for one in codes if one and one.invitation == first and not hall.check_uses_left(one)), None)
        yield Successor(
            council,
            format_operation_id(council.id),
            visit.names.key_holder(council.founded.person),
            joined,
            has_other_rules,
            hall.find_membership(council, visit.device) is not None,
            has_asked,
            code,
        )


def list_early_decisions(visit: Visit, new: Council, old: Council) -> list[str]:
    """Return a sentence for each thing that a successor decided without the reader and most of the old members."""
    return [
        capitalize(words, visit.names.language)
        for words in describe_early_decisions(visit.service, new, old, visit.person)
    ]


def list_successor_notices(visit: Visit) -> Iterator[tuple[str, str, str]]:
    """Yield `(sentence, address, link text)` for each successor that is open to the reader, or lacks the old texts."""
    gettext = visit.names.language.gettext
    for one in list_successors(visit, visit.council.id):
        if one.is_member or (one.code and one.joined):  # Someone who was expelled cannot advertise here.
            words = gettext(
                "%(name)s invites us to continue in %(council)s.", name=one.founder, council=one.council.charter.name
            )
            yield words, f"{visit.path}/continue", gettext("Take a look")
    for new in filter(None, [visit.council, *(find_own_federation(visit, id) for id in visit.council.head.parents)]):
        old = (
            None
            if new.discussion.proposals
            else visit.service.councils.get(find_predecessor(visit.service, new) or b"")
        )
        if old is None or not old.head.adopted:
            continue
        words = gettext("%(council)s has no texts yet.", council=new.charter.name)
        id = format_operation_id(old.id)
        label = gettext("Propose the old texts")
        if old.id in visit.council.head.parents:
            yield words, f"{visit.path}/continue/{id}", label
        elif visit.hall.find_membership(old, visit.device) is not None:
            yield words, f"/c/{id}/continue", label


def get_old_council(visit: Visit, id: str) -> Council:
    """Return a council of the reader, or one in which this council has a seat. Raises `AccessDenied` for others."""
    return find_own_federation(visit, parse_operation_id(id)) or get_visit(visit.hall, visit.browser, id).council


def find_own_federation(visit: Visit, id: bytes) -> Council | None:
    """Return a parent council, if this council has a seat in it and this node has its log."""
    parent = visit.service.councils.get(id)
    return parent if parent is not None and visit.council.id in parent.head.persons() else None


def prefill_old_texts(visit: Visit, id: str) -> FormDefaults:
    """Return one proposal with the titles and words of the texts in force in the council `id`.

    Texts that carry data, or that bind only some communes, are left out: a copy would not have the same effect.
    """
    service = visit.service
    old = get_old_council(visit, id)
    parts = []
    if old.charter.chooses:
        raise AccessDenied
    for key in old.head.adopted:
        text = old.head.in_force(key)
        proposal = old.discussion.proposals[key]
        if text is not None and not text.matter and not carries_data(service, old, text.version):
            version = proposal.versions[text.version]
            if (words := attachment_text(service, old, version.id, version.body.text)) is not None:
                title = collapse_spaces(proposal_title(service, old, proposal, version) or "…")
                parts.append(f"# {title}\n\n{words}")
    title = visit.names.language.gettext("The texts of %(council)s", council=old.charter.name)
    return FormDefaults(title, "\n\n".join(parts))
