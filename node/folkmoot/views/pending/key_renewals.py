"""Pending items for members' new phones and new keys, which others vouch for, and for nodes that old keys listed."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.members.own_nodes import list_members_with_orphans, list_own_nodes
from folkmoot_protocol.council.operations.kinds import Rekey
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_OWN_NEW_PHONE: Final = gettext_noop("There is a new phone in your name. Is it yours?")
_NEW_PHONE: Final = gettext_noop("%(name)s has a new phone.")
_OWN_NEW_COMPUTER: Final = gettext_noop("There is a new computer in your name. Is it yours?")
_NEW_COMPUTER: Final = gettext_noop("%(name)s has a new computer.")
_REMINDER_MS: Final = 30 * DAY_MS


def _list_orphaned_nodes(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for id in list_members_with_orphans(snapshot.council):
        nodes = list_own_nodes(snapshot.council, id, snapshot.service.node)
        time = max((node.orphaned for node in nodes if node.orphaned is not None), default=None)
        if time is not None and not snapshot.has_been_here_for(time, _REMINDER_MS):
            # The membership's own id stands for her request to join, and the founder's for the council.
            item = format_operation_id(digest(b"orphaned-node" + id))
            yield PendingItem(item, (ActionRequest("orphaned-node", {id}, time),), is_optional=True)


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    yield from _list_orphaned_nodes(snapshot)
    proposed_keys = {
        motion.effect.person
        for motion in snapshot.council.pending().motions.values()
        if isinstance(motion.effect, Rekey)
    }
    for key in snapshot.service.list_unlisted_keys(snapshot.council):
        owner = snapshot.members & {key.membership}
        others = snapshot.members - owner
        id = format_operation_id(key.device)
        if not key.person:
            own, other = (_OWN_NEW_COMPUTER, _NEW_COMPUTER) if key.is_computer else (_OWN_NEW_PHONE, _NEW_PHONE)
            requests = (
                ActionRequest("phone", owner.difference(key.doubters), by=key.membership, says=own),
                ActionRequest("phone", others.difference(key.doubters), by=key.membership, says=other),
            )
            yield PendingItem(id, requests, can={"device.enrol": snapshot.members})
        elif key.person not in proposed_keys:  # Otherwise the motion itself is the pending item.
            asked = others & snapshot.voters
            yield PendingItem(id, (ActionRequest("renewed", asked, by=key.membership),), can={"motion.move": asked})


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "phone": ItemKind(1, _NEW_PHONE, ("look",), "#today", "moot hall"),
        "renewed": ItemKind(
            1,
            gettext_noop("%(name)s has lost their phone and recovery words, and has new ones."),
            ("look",),
            "#today",
            "moot hall",
        ),
        "orphaned-node": ItemKind(
            1,
            gettext_noop(
                "A computer that you added with an old key can still read everything here. Remove it if it is lost."
            ),
            ("look",),
            "me#copies",
            "moot device list",
        ),
    },
)
