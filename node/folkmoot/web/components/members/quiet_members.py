"""Present those who have signed nothing for six months: how to reach them, and the motions to remove them."""

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Final, NamedTuple

from folkmoot.views.messages.members.contact_details import find_contact_details
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.motions.movers import list_reasons
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries.members.margin import find_return, list_quiet_members, list_revived_motions
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot.web.components.home_cards import HomeCard
from folkmoot.web.components.pending_items import find_removal, get_item_key
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import Membership, format_operation_id

_PHONE_NUMBER: Final = re.compile(r"\+?[0-9](?:[ -]?[0-9]){6,14}")


class QuietMember(NamedTuple):
    """A row in a list of quiet members.

    since: when they last signed anything, in ms.
    contact: their own note on how to reach them, or empty.
    motion: the open motion to remove them.
    is_agreed: whether the reader's assent to it counts, and another would not help.
    """

    person: PersonAnswer
    since: int
    is_away: bool
    contact: str
    motion: MotionAnswer | None
    is_agreed: bool

    @property
    def number(self) -> str:
        """The number to call. Empty unless the note is one, since a guess could ring a stranger."""
        return re.sub("[ -]", "", self.contact) if _PHONE_NUMBER.fullmatch(self.contact) else ""


def build_quiet_rows(visit: Visit, quiet: Mapping[bytes, int]) -> list[QuietMember]:
    """Build a row for each entry of `quiet`, which maps memberships to their last signature's time."""
    council = visit.council
    rows = []
    removals = {one.effect.membership: one for one in group_twins(council).pending if isinstance(one.effect, Remove)}
    for id in map(Membership, quiet):
        contact = find_contact_details(visit.service, council, id)
        motion = removals.get(id)
        removal = None
        is_agreed = False
        if motion is not None:
            removal = build_motion_answer(visit.service, council, visit.names, council.motions[motion.id])
            is_agreed = council.passed(motion.id) or visit.me in council.count(motion).done
        rows.append(
            QuietMember(
                visit.names.person(id),
                quiet[id],
                council.head.members[id].absent,
                contact.words if contact else "",
                removal,
                is_agreed,
            )
        )
    return rows


def list_revived_links(visit: Visit, removed: Collection[bytes]) -> list[tuple[str, str]]:
    """List (description, id) of the motions that could pass without these members."""
    return [
        (describe_motion(visit.service, visit.council, visit.names, motion.effect), format_operation_id(motion.id))
        for motion in list_revived_motions(visit.council, removed, visit.service.clock())
    ]


def build_quiet_cards(visit: Visit, pending: Sequence[tuple[Visit, TurnAnswer]]) -> tuple[list[HomeCard], set[str]]:
    """Return the home page's cards about removals of quiet members, and the ids of the items that they replace.

    All removals to which the reader is asked to agree share one card.
    """
    removals = [(item, *found) for there, item in pending if there is visit and (found := find_removal(visit, item))]
    if not removals:
        return [], set()
    language = visit.names.language
    quiet = list_quiet_members(visit.council, visit.service.clock())
    cards = list[HomeCard]()
    asked = dict[bytes, TurnAnswer]()
    for item, motion, member in removals:
        person = visit.names.person(member)
        if item.kind == "returned":
            title = language.gettext("%(name)s is still here", name=person.name)
            cards.append(_build_card(item, title, language.gettext("While you are here")))
        elif item.kind == "mine" and (member in quiet or _is_back_without_answer(visit, motion)):
            title = language.gettext("Are you staying, %(name)s?", name=person.own_name or person.name)
            cards.append(_build_card(item, title, language.gettext("Good to see you")))
        elif item.kind == "motion" and member in quiet:
            asked[member] = item
    if asked:
        rows = build_quiet_rows(visit, {member: time for member, time in quiet.items() if member in asked})
        reasons = list_reasons([row.motion for row in rows if row.motion])
        cards.append(
            _build_card(
                next(iter(asked.values())),
                language.gettext("Have they left?"),
                language.gettext("While you are here"),
                rows=rows,
                reasons={reason: who for who, reason in reasons},
                revived=list_revived_links(visit, asked),
            )
        )
    return cards, {card.item for card in cards} | {item.id for item in asked.values()}


def _is_back_without_answer(visit: Visit, motion: Motion) -> bool:
    objectors = list_objections(visit.service, visit.council, group_twins(visit.council).list_group(motion.id))
    return find_return(visit.council, motion, visit.service.clock()) is not None and visit.me not in objectors


def is_tidying(card: HomeCard) -> bool:
    """Return whether this is the card that asks to agree to the removals."""
    return card.form is not None and card.form.template == "quiet_card.html" and "rows" in card.form.what


def _build_card(item: TurnAnswer, title: str, words: str, **values: Any) -> HomeCard:
    # `changed` gives a card the compact layout of those that show a text.
    form = AnswerForm("quiet_card.html", {"turn": item, "changed": None, **values})
    return HomeCard(item.id, get_item_key(item), title, words, form=form)
