"""What the page of a rule change adds once another change has come first."""

from typing import NamedTuple
from urllib.parse import urlencode

from folkmoot.views.messages.motions.charter_sentences import find_changed_rules
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.queries.members.invitations import list_choices_to_withdraw
from folkmoot.views.queries.motions.overtaken_rules import OvertakenChange, list_supporters
from folkmoot.views.schemas import PersonAnswer
from folkmoot.web.effect_views import EffectView, view_effect
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import CharterChange


class CarriedRules(NamedTuple):
    """An overtaken rule change, for its own page or that of its merge.

    settled: what was decided first.
    effect: the merge in hex CBOR, if the reader would be the first to sign it. `needed` have to, and she withdraws
        `choices` with it (see `AgreeingAnswer`).
    overlap: the address at which to propose it again, if it cannot be merged.
    """

    author: PersonAnswer
    had_agreed: bool
    settled: EffectView
    effect: str = ""
    needed: int = 0
    choices: tuple[str, ...] = ()
    overlap: str = ""


def build_carried_rules(visit: Visit, change: OvertakenChange) -> CarriedRules:
    """Describe an overtaken change for the reader."""
    council = visit.council
    carried = CarriedRules(
        author=visit.names.person(council.membership_of(change.motions[0])),
        had_agreed=visit.me in list_supporters(visit.service, council, change),
        settled=view_effect(visit, CharterChange(council.coming().charter.data(), change.base.digest()).data()),
    )
    if change.merged is None:
        wanted = find_changed_rules(change.base, change.proposed)
        rule, name = min(wanted & find_changed_rules(change.base, council.coming().charter) or wanted)
        return carried._replace(overlap=f"{visit.path}/rules/change?{urlencode({'rule': rule, 'name': name})}")
    if change.successor is not None or not council.head.members[visit.me].has_vote:
        return carried
    return carried._replace(
        effect=encode(change.merged.data()).hex(),
        needed=preview_assent_count(council, change.merged).needed,
        choices=tuple(list_choices_to_withdraw(council, change.merged)),
    )
