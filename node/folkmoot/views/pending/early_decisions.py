"""Tell members what a successor decided without them: while it invites them, and for a month after they have joined."""

from collections.abc import Collection, Iterator
from typing import Final

from folkmoot.engine.councils.continuation import find_predecessor
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.members.early_decisions import describe_early_decisions, map_continued_councils
from folkmoot.views.queries.members.signed_operations import find_first_signature
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_WARNING_MS: Final = 30 * DAY_MS
_MAX_NAMED: Final = 3
_SENTENCE: Final = gettext_noop("Its records say: %(words)s.")


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service = snapshot.service
    council = snapshot.council
    others = [one for one in service.councils.values() if one is not council]
    if not others:
        return
    people = {id: member for id, member in council.head.members.items() if member.seat is None}
    for new in others:
        if find_predecessor(service, new) == council.id and _is_inviting(snapshot, new):
            joined = new.head.persons()
            invited = {id for id, member in people.items() if member.person not in joined}
            if invited != people.keys():  # Someone who was expelled cannot advertise here.
                yield from _build_item(snapshot, new, invited, describe_early_decisions(service, new, council))
    continued = map_continued_councils(service, council)
    for id, member in people.items():
        if (old := continued.get(id)) is None:
            continue
        # The founder may be the teller, so only the member's own clock starts the month.
        since = find_first_signature(council, id)
        if member.since == 0 or (since is not None and snapshot.has_been_here_for(since, _WARNING_MS)):
            continue
        decisions = describe_early_decisions(service, council, old, member.person)
        yield from _build_item(snapshot, council, {id}, decisions)


def _is_inviting(snapshot: CouncilSnapshot, new: Council) -> bool:
    """Return whether a successor's first invitation, which is for all old members, can still be used."""
    first = min(new.invitations.invites, key=new.dag.rows.__getitem__, default=b"")
    invitation = new.pending().invitations.get(first)
    if invitation is None or invitation.withdrawn or invitation.used >= invitation.uses:
        return False
    return not snapshot.has_passed(invitation.expires or new.time_of(first) + _WARNING_MS)


def _build_item(
    snapshot: CouncilSnapshot, new: Council, members: Collection[bytes], decisions: list[str]
) -> Iterator[PendingItem]:
    if decisions:
        words = "; ".join(decisions[:_MAX_NAMED] + ["…"] * (len(decisions) > _MAX_NAMED))
        title = snapshot.names.language.gettext(
            "What happened in %(council)s without you", council=collapse_spaces(new.charter.name)
        )
        request = ActionRequest("early" if new is snapshot.council else "successor", members, words=words)
        yield PendingItem(format_operation_id(new.id), (request,), title, is_optional=True)


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "early": ItemKind(7, _SENTENCE, ("look",), "early", "moot council epochs"),
        "successor": ItemKind(7, _SENTENCE, ("look",), "continue", "moot hall"),
    },
)
