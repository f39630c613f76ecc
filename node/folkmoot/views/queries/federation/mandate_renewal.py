"""Plan a delegate's first or further term, and find ballots that would renew or end a mandate."""

from collections.abc import Sequence
from typing import NamedTuple

from folkmoot.engine.councils.notice_margin import compute_safe_span
from folkmoot.engine.councils.representation import limit_mandate_end, list_dependent_mandates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.ballot_question import parse_question
from folkmoot.formats.parsing.durations import DEFAULT_TERM_SECONDS
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing, list_running, takes_votes
from folkmoot.views.queries.federation.mandates import (
    MANDATE_WARNING_MS,
    get_delegate_name,
    list_delegates,
    list_mandates,
    list_retired_keys,
    list_used_delegate_keys,
)
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effect_subjects import list_subjects
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import MAX_SUPPORTERS
from folkmoot_protocol.council.operations.seats import Mandated, Part, Recall
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import get_petition_threshold
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.light_client.mandate import Delegate
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS


class BallotOffer(NamedTuple):
    """A vote on a mandate. ends: when a new one would end, in ms. running: the id of one that is open already."""

    ends: int
    running: str | None


class Term(NamedTuple):
    """The beginning and the end of a mandate, in ms."""

    since: int
    until: int


def plan_term(council: Council, people: Sequence[bytes], now: int) -> Term:
    """Return the usual term for a delegate and her substitutes, which ends early if one's term in `council` does."""
    limits = council.charter.mandates
    length = 1000 * (DEFAULT_TERM_SECONDS if limits is None else limits.term)
    # Members who propose the same on the same day are only counted together if the times are equal too.
    since = now - now % DAY_MS if length >= 7 * DAY_MS else now
    return Term(since, limit_mandate_end(council, people, since + length))


def select_substitutes(council: Council, person: bytes, offers: Sequence[Delegate], now: int) -> list[Delegate]:
    """Return the offers without those that would make a new term for `person` due for renewal as soon as it begins."""
    needed = min(plan_term(council, [person], now).until, now + MANDATE_WARNING_MS + 1)
    return [one for one in offers if limit_mandate_end(council, [one.person], needed) == needed]


def plan_renewal(service: CouncilSource, council: Council, parent: bytes, person: bytes) -> Mandated | None:
    """Return a further term for `person` and the substitutes, with the consents that they have already signed.

    None unless she is the sitting delegate, may serve longer, and has a key that still works. A parent never accepts a
    retired key again, so the old consent of a returning delegate would leave the seat without a voice.
    """
    (mandate,) = list_mandates(service, council, [parent])
    sitting = list_delegates(council, parent)
    usable = [
        one
        for one in sitting
        if format_did_key(one.device) not in mandate.spent and format_did_key(one.person) not in mandate.resting
    ]
    if not usable or usable[0] != sitting[0] or sitting[0].person != person:
        return None
    now = service.clock()
    usable = select_substitutes(council, person, usable, now)
    since, until = plan_term(council, [one.person for one in usable], now)
    return Mandated(parent, usable, since, until) if until > max(now, mandate.until or 0) else None


def find_mandate_ballot(service: CouncilSource, council: Council, effect: Mandated | Recall) -> bytes | None:
    """Return the id of a running ballot on the same recall, or on a term for the same delegates.

    Members can open several while apart. All are then led to the first to end that the tellers have accepted.
    """
    plain = parse_question(None, (), 1, [], len(council.head.members), for_command=False)
    for ballot, standing in sorted(list_running(service, council), key=lambda one: one[1].phase != "open"):
        other = read_effect(ballot.body.effect)
        if isinstance(other, Mandated) and isinstance(effect, Mandated):
            is_same = (other.parent, other.delegates) == (effect.parent, effect.delegates)
        else:
            is_same = other == effect and not _is_overtaken(council, ballot, effect)
        # Otherwise a delegate could put off her recall with a ballot that ends in a year.
        is_soon = standing.end <= service.clock() + 1000 * get_voting_time(council, effect) + DAY_MS
        is_plain = ballot.body.question == plain and ballot.body.committee is None
        is_equal = not ballot.body.weights and ballot.body.classes is None
        if is_same and is_soon and is_plain and is_equal:
            return ballot.id
    return None


def _is_overtaken(council: Council, ballot: Ballot, effect: Mandated | Recall) -> bool:
    """Return whether a ballot is older than the last decision on its subject. A quorum is then not enough for it."""
    dag = council.dag
    decisions = filter(None, map(council.coming().history.settled.get, list_subjects(effect)))
    return any(one.by in dag and dag.depth[dag.rows[one.by]] >= dag.depth[dag.rows[ballot.id]] for one in decisions)


def map_recall_warnings(
    service: CouncilSource, council: Council, parent: bytes, language: Language
) -> dict[bytes, str]:
    """Map the people whose recall from `parent` is being voted on to a warning for those who would choose them."""
    # A vote on someone who was recalled meanwhile counts as failed, but would come back to life with her mandate.
    effects = (
        read_effect(ballot.body.effect)
        for ballot in council.ballot_box.running.values()
        if takes_votes(service, council, ballot)
        or find_standing(service, council, ballot).void == lapse_reasons.NO_MANDATE
    )
    return {
        effect.person: language.gettext(
            "A vote on recalling %(name)s has not ended yet. If it passes, it can also end this new term.",
            name=get_delegate_name(service, council, council.id, effect.person),
        )
        for effect in effects
        if isinstance(effect, Recall) and effect.parent == parent
    }


def offer_mandate_ballot(
    service: CouncilSource, council: Council, effect: Mandated | Recall, supporters: int | None = None
) -> BallotOffer | None:
    """Return the vote to offer on a renewal or a recall, if any.

    Where only some members may start votes, a renewal gets none, since the others could not start one on a recall.

    supporters: how many agree to the motion, if the vote is only to be offered once they are enough for a petition.
    """
    rules = council.charter.ballots
    petition = get_petition_threshold(effect, council.charter)
    if petition is None and (rules.supporters > 1 or council.head.offices.get(rules.openers)):
        return None
    running = find_mandate_ballot(service, council, effect)
    needed = 0 if petition is None else min(petition.needed(len(council.head.list_voters())), MAX_SUPPORTERS)
    if running is None and supporters is not None and supporters < needed:
        return None
    ends = service.clock() + 1000 * get_voting_time(council, effect)
    return BallotOffer(ends, None if running is None else format_operation_id(running))


def find_waiting_mandate(council: Council, parent: bytes) -> bytes | None:
    """Return the subject under which a mandate for `parent` waits for the approval of the communes, or None."""
    waiting = council.head.pending.items()
    return next((id for id, one in waiting if isinstance(one.effect, Mandated) and one.effect.parent == parent), None)


def find_reappointment(service: CouncilSource, council: Council, parent: bytes) -> bytes | None:
    """Return the id of a running ballot that would appoint the sitting delegate's key again, even after a recall."""
    sitting = [one.device for one in list_delegates(council, parent)[:1]]
    for ballot in council.ballot_box.running.values():
        match read_effect(ballot.body.effect):
            case Mandated(above, [first, *_]) if above == parent and first.device in sitting:
                if takes_votes(service, council, ballot):
                    return ballot.id
    return None


def list_former_keys(service: CouncilSource, council: Council, parent: bytes) -> set[bytes]:
    """Return the keys of delegates who were recalled or replaced, which the parent may refuse."""
    current = {one.device for one in list_delegates(council, parent)}
    return (list_used_delegate_keys(council, parent) - current) | list_retired_keys(service, council, parent)


def describe_dependent_mandates(
    service: CouncilSource, council: Council, parent: bytes, language: Language
) -> list[str]:
    """Return a sentence for each mandate in a higher tier that would end with that of our delegate in `parent`."""
    if (mandate := council.head.mandates.get(parent)) is None:
        return []
    person = mandate.delegates[0][0]
    return [
        language.gettext(
            "%(name)s would also stop representing %(council)s in %(above)s.",
            name=get_delegate_name(service, council, council.id, person),
            council=PeopleNames(service, sender).council(sender.id),
            above=PeopleNames(service, sender).council(above),
        )
        for sender, above in list_dependent_mandates(service.councils, council, parent, person, service.clock())
    ]


def list_lost_mandates(service: CouncilSource, council: Council, effect: object, language: Language) -> list[str]:
    """Name the seats in higher tiers that our delegate loses if an effect recalls or replaces her, or we leave."""
    if not isinstance(effect, Recall | Mandated | Part) or effect.parent not in council.head.mandates:
        return []
    sitting = council.head.mandates[effect.parent].delegates[0][0]
    if isinstance(effect, Recall) and effect.person != sitting:
        return []
    if isinstance(effect, Mandated) and effect.delegates[0].person == sitting:
        return []
    return describe_dependent_mandates(service, council, effect.parent, language)


def list_recall_warnings(service: CouncilSource, council: Council, recall: Recall, language: Language) -> list[str]:
    """Warn those who would recall the sitting delegate of her higher mandates, and of a ballot on her next term."""
    is_sitting = any(one.person == recall.person for one in list_delegates(council, recall.parent)[:1])
    higher = list_lost_mandates(service, council, recall, language)
    if not is_sitting or find_reappointment(service, council, recall.parent) is None:
        return higher
    return [
        *higher,
        language.gettext(
            "We are also voting on another term for %(name)s. "
            "If that passes after a recall, it can leave us without a delegate until we choose again.",
            name=get_delegate_name(service, council, council.id, recall.person),
        ),
    ]


def get_voting_time(council: Council, effect: Mandated | Recall) -> int:
    """Return how long members vote on a renewal or a recall, in seconds: five days, or more for a long notice."""
    return max(5 * DAY_SECONDS, compute_safe_span(council, effect))
