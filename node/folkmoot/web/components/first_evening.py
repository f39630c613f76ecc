"""The home page of a newly founded council: its members so far, the applicants, and a first question.

If the council runs on its own computer and is not hosted, the page is shown only while the founder is alone. The part
about applicants stays until the council has replaced its founding rules with the usual ones.
"""

from copy import deepcopy
from math import ceil
from typing import Any, Final, NamedTuple

from folkmoot.engine.councils.founding_rules import VOTE_HOURS, build_usual_charter, is_founding_charter
from folkmoot.engine.councils.notice_margin import get_notice_margin
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.reader_context import join_names
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_undecided
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.web.components.members.applicants import Applicant, list_applicants
from folkmoot.web.components.members.own_invitations import format_invitation_address, is_for_chat, list_own_codes
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Admit, CharterChange
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

_YOUNG_MS: Final = 14 * DAY_MS
"""The age in ms up to which a group counts as young, if no one has asked the others anything.

Printed invitations are valid for as long.
"""
_OPENING_MS: Final = 10 * 60_000
"""The time that the founder's browser has to open the vote on the usual rules, in ms.

After that, the other members are asked to open it.
"""


class RulesVote(NamedTuple):
    """The ballot with which a new council replaces its provisional founding rules.

    After it, more than half of the members must agree to admit a newcomer.

    effect: the change to the charter, in canonical CBOR as hex.
    hours: how long a new ballot stays open.
    """

    effect: str
    hours: int
    ballot: str | None
    """The id of the open vote, or None if there is none."""
    until: int
    """The time at which the open vote ends, ms."""
    opens: bool
    """Whether the reader founded the group a moment ago, so that their browser opens the vote by itself."""
    due: bool
    """Whether everyone is asked to open a new vote, because there is none."""
    is_new: bool
    """Whether the reader founded the group and the vote was opened a moment ago, so that their browser
    votes by itself.
    """


class ChatInvitation(NamedTuple):
    """An invitation link to share in the group's chat.

    address: the URL of the reader's own invitation, or empty if they have none yet.
    places: how many people can join with it.
    until: when it expires, in ms since 1970.
    """

    address: str
    places: int
    until: int


class NewCouncilOverview(NamedTuple):
    """What a newly founded council's home page shows a member: who has joined, who wants to, and an invitation link.

    It also has the vote on replacing the provisional founding rules.

    names: the members so far as one phrase, such as "Ana, Ben and you".
    """

    begins: bool
    """Whether people have only joined so far, and no one has asked the others anything."""
    names: str
    applicants: list[Applicant]
    """The people who want to join and whom the reader has not answered, as many as there are places for."""
    needed: int
    """The number of members who have to agree to let someone in."""
    full: bool
    """Whether no one else can join for now."""
    rules: RulesVote | None
    """The vote on the group's usual rules for admitting people. None once the group has them."""
    invitation: ChatInvitation | None
    """The invitation for the group's chat.

    None if no one else can join, or if the group has a computer of its own, where a separate page creates invitations.
    """
    can_start_again: bool
    """Whether the group can start again with little loss, on the first day after a server began to host it."""


def build_first_evening(visit: Visit) -> NewCouncilOverview | None:
    """Return the members, applicants and invitation link for a newly founded council's home page. None for others."""
    council = visit.council
    now = visit.hall.local.clock()
    if is_common_council(council) or council.charter.chooses or council.head.members[visit.me].seat is not None:
        return None
    charter = council.coming().charter
    age = now - council.time_of(council.id)
    vote = find_rules_vote(visit.service, council, charter)
    is_starting = age < _YOUNG_MS and not _has_begun(council, charter)
    rules = _build_rules_vote(visit, charter, vote, age) if is_founding_charter(charter) else None
    if rules is None and len(council.head.members) > 1 and (visit.hall.room is None or not is_starting):
        return None
    members = council.head.members
    language = get_reader(visit).language
    names = sorted((visit.names.person(member).name for member in members if member != visit.me), key=str.casefold)
    places = max(0, charter.size.max - len(members))
    applicants = [
        applicant for applicant in list_applicants(visit) if applicant.idle or not (applicant.mine or applicant.refused)
    ]
    needed = max((applicant.needed for applicant in applicants), default=1)
    invitation = _build_invitation(visit, places, now) if visit.hall.room is not None and places else None
    return NewCouncilOverview(
        is_starting,
        join_names([*names, language.gettext("you")], language),
        applicants[:places],
        needed,
        not places,
        rules,
        invitation,
        visit.hall.room is not None and rules is not None and age < VOTE_HOURS * HOUR_MS,
    )


def find_rules_vote(service: CouncilSource, council: Council, charter: Charter) -> Ballot | None:
    """Return the open ballot that would replace a new council's relaxed founding charter with the usual one, or None.

    Under the usual charter, more than half of the members must agree to admit a newcomer.
    """
    usual = _build_usual_rules(charter)
    for ballot in council.ballot_box.running.values():
        # The opener's request alone only ends it if no one else has voted.
        is_taken_back = ballot.called_off() is not None and not ballot.votes_of_others()
        if read_effect(ballot.body.effect) == usual and not is_taken_back and is_undecided(service, council, ballot):
            return ballot
    return None


def build_base_charter(service: CouncilSource, council: Council) -> dict[str, Any]:
    """Return, as plain data, the charter from which a new change of the rules has to start.

    Any change makes the open vote on a new council's usual rules void, so it has to include these rules.
    """
    charter = council.coming().charter
    is_pending = is_founding_charter(charter) and find_rules_vote(service, council, charter) is not None
    return deepcopy(build_usual_charter(charter) if is_pending else charter.data())


def _build_usual_rules(charter: Charter) -> CharterChange:
    return CharterChange(build_usual_charter(charter), charter.digest())


def _has_begun(council: Council, charter: Charter) -> bool:
    """Return whether members have done anything other than admit each other.

    The ballot that replaces the founding rules does not count, since the founder's browser opens it automatically.

    charter: the current charter.
    """
    usual = _build_usual_rules(charter)
    has_motions = any(
        not isinstance(getattr(motion.body, "effect", None), Admit) for motion in council.motions.values()
    )
    has_ballots = any(read_effect(ballot.body.effect) != usual for ballot in council.ballot_box.ballots.values())
    has_texts = council.discussion.proposals or council.discussion.thread
    return bool(has_motions or has_ballots or has_texts or council.assemblies or hooks.find_activity.ask(council))


def _build_rules_vote(visit: Visit, charter: Charter, vote: Ballot | None, age: int) -> RulesVote:
    effect = _build_usual_rules(charter)
    is_founder = bytes(visit.me) == visit.council.id
    now = visit.hall.local.clock()
    opens = is_founder and not visit.council.ballot_box.ballots
    return RulesVote(
        effect=encode(effect.data()).hex(),
        hours=max(VOTE_HOURS, ceil((charter.durations.notice + get_notice_margin(charter)) / 3600) + 1),
        ballot=None if vote is None else format_operation_id(vote.id),
        until=0 if vote is None else find_standing(visit.service, visit.council, vote).end,
        opens=opens,
        due=vote is None and not opens and age > _OPENING_MS,
        is_new=is_founder and vote is not None and now - visit.council.time_of(vote.id) < _OPENING_MS,
    )


def _build_invitation(visit: Visit, places: int, now: int) -> ChatInvitation:
    own = next((entry for entry in list_own_codes(visit) if is_for_chat(visit, entry[1])), None)
    if own is None:
        return ChatInvitation("", places, now + DAY_MS)
    digits, code = own
    invitation = visit.council.pending().invitations.get(code.invitation)
    uses = places if invitation is None else invitation.uses - invitation.used
    return ChatInvitation(format_invitation_address(visit, digits), min(uses, places), round(code.until * 1000))
