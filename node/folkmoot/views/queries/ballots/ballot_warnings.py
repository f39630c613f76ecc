"""Warn voters if a ballot would undo a decision or leave a seat without a voice, or a text or candidate cannot win."""

from collections.abc import Iterator
from typing import Any, Final

from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.post_marks import PostElection, format_candidate
from folkmoot.views.messages.federation.post_holders import format_holders
from folkmoot.views.messages.motions.skipped_delegates import predict_skipped
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.acceptance_time import find_acceptance_time
from folkmoot.views.queries.ballots.handovers import list_handover_warnings
from folkmoot.views.queries.ballots.proxies import find_present_member
from folkmoot.views.queries.ballots.withdrawn_subjects import find_withdrawn_subject
from folkmoot.views.queries.federation.home_votes import describe_late_vote
from folkmoot.views.queries.federation.mandate_renewal import list_former_keys, list_lost_mandates
from folkmoot.views.queries.federation.mandates import MANDATE_WARNING_MS, get_delegate_name
from folkmoot.views.queries.federation.post_holders import find_post
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effect_subjects import EffectSubject, list_subjects
from folkmoot_protocol.council.epoch.state import EpochState
from folkmoot_protocol.council.federation.mandates import exceeds_term_limit
from folkmoot_protocol.council.lapse_reasons import PROPOSAL_WITHDRAWN
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Elect, Office
from folkmoot_protocol.council.operations.seats import ElectDelegates, Instruct, Mandated, Recall
from folkmoot_protocol.council.teller_tasks.early_close import VOTE_CHANGE_PERIOD
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.mandate import Delegate
from folkmoot_protocol.time_units import DAY_MS

_RECENT_MS: Final = 300 * DAY_MS
"""How long an election counts as undoing a decision. Offices have no term, and a yearly election needs no warning."""


def list_ballot_warnings(service: CouncilSource, council: Council, ballot: Ballot, language: Language) -> list[str]:
    """List the warnings about a running ballot. They can arise after members have voted."""
    warnings = [describe_reversal(council, ballot, language), _describe_withdrawal(council, ballot, language)]
    effect = read_effect(ballot.body.effect)
    warnings += list_handover_warnings(service, council, ballot.body, language)
    if isinstance(effect, Instruct):
        warnings.append(describe_late_vote(service, council, ballot))
    if isinstance(effect, Elect):
        warnings.append(_describe_departed(service, council, effect, language))
    if election := read_post_election(service, ballot):
        warnings += _list_departed_communes(service, council, election, language)
        warnings.append(_describe_post_holders(service, council, election, language))
    if isinstance(effect, Mandated | ElectDelegates):
        warnings += [
            language.gettext(
                "As things stand, %(name)s would be passed over: they cannot serve the whole term, or made no valid offer.",
                name=PeopleNames(service, council).key_holder(one.person),
            )
            for one in predict_skipped(council, effect)
        ]
        # Only tellers with an older program promise such an end.
        if ballot.ends_early() and exceeds_term_limit(ballot.charter, effect, service.clock() + VOTE_CHANGE_PERIOD):
            warnings.append(language.gettext("If this vote ends early, the term can be longer than our rules allow."))
        former = list_former_keys(service, council, effect.parent)
        warnings += [
            language.gettext(
                "%(name)s was recalled or replaced, and this vote names the old key. "
                "If it passes, it can leave us without a delegate until we choose again.",
                name=get_delegate_name(service, council, council.id, one.person),
            )
            for one in _list_possible_delegates(effect)
            if one.device in former
        ]
    return [*filter(None, warnings), *list_lost_mandates(service, council, effect, language)]


def _describe_withdrawal(council: Council, ballot: Ballot, language: Language) -> str:
    """Say that a ballot goes on although its subject was withdrawn. If that stops it, its standing says so."""
    withdrawn = find_withdrawn_subject(council, ballot)
    if withdrawn is None or withdrawn.stops:
        return ""
    if withdrawn.reason == PROPOSAL_WITHDRAWN:
        return language.gettext("The proposal was withdrawn, but this vote goes on, and can still approve the text.")
    return language.gettext("The invitation was withdrawn, but this vote goes on, and can still let this person in.")


def _describe_departed(service: CouncilSource, council: Council, effect: Elect, language: Language) -> str:
    """Name the candidates who are no longer members. Empty if there are none."""
    departed = [one for one in effect.candidates if one is not None and find_present_member(council, one) is None]
    if not departed:
        return ""
    names = PeopleNames(service, council)
    return language.ngettext(
        "%(people)s has left, and cannot get the role.",
        "%(people)s have left, and cannot get the role.",
        len(departed),
        people=language.format_list([names.person(one).name for one in departed]),
    )


def _describe_post_holders(service: CouncilSource, council: Council, election: PostElection, language: Language) -> str:
    """Name the people whom an election to a post would replace. Empty if no one holds it."""
    post = find_post(service, council, election.post)
    if post is None:
        return ""
    return language.gettext(
        "Elected so far: %(people)s. In a new election, anyone who does not win again loses their seat.",
        people=format_holders(post.holders, language),
    )


def _list_departed_communes(
    service: CouncilSource, council: Council, election: PostElection, language: Language
) -> list[str]:
    """Name the candidates for a post whose communes are no longer members."""
    names = PeopleNames(service, council)
    present = {link.council for link in council.head.seats.values()}
    departed = (one for one in election.candidates if one.commune not in present)
    return [
        language.gettext(
            "%(name)s can still be elected, although that commune has left.",
            name=format_candidate(one.name, names.council(one.commune)),
        )
        for one in departed
    ]


def describe_reversal(council: Council, ballot: Ballot, language: Language) -> str:
    """Say how many of today's members agreed to, or voted on, the decision that a running ballot would undo.

    Empty unless they are several, and under rules before `folkmoot/3`, which do not record them.
    """
    if ballot.body.effect is None or ballot.endorsing or ballot.drawn:
        return ""
    effect = read_effect(ballot.body.effect)
    if not list_subjects(effect):
        return ""
    state = council.coming()
    dag = council.dag
    undone = [*filter(None, map(state.history.settled.get, _list_undone(state, effect, ballot.current.deadline)))]
    if is_election := isinstance(effect, Elect | ElectDelegates):
        if ballot.assembly is not None:
            return ""  # Its invitation says whose terms end.
        now = find_acceptance_time(council, ballot) or council.time_of(ballot.id)
        undone = [one for one in undone if now - max(map(council.time_of, (one.by, one.motion))) < _RECENT_MS]
    number = max((len(one.people & state.members.keys()) for one in undone), default=0)
    if number < 2:
        return ""
    # A ballot only overrides a decision made after its opening if more people take part in it.
    if is_election or any(
        one.by in dag and dag.depth[dag.rows[one.by]] >= dag.depth[dag.rows[ballot.id]] for one in undone
    ):
        return language.gettext("This could undo what %(number)s of us decided.", number=number)
    return language.gettext("This would undo what %(number)s of us decided.", number=number)


def _list_undone(state: EpochState, effect: object, deadline: int) -> Iterator[EffectSubject]:
    """Yield the subjects whose latest decision an effect can reverse at `deadline` (ms)."""
    match effect:
        case Instruct():
            yield from (one for one in list_subjects(effect) if _contradicts(effect, _read_decision(state, one)))
        case Office() if not set(state.offices.get(effect.office, ())) <= set(effect.members):
            yield from list_subjects(effect)
        case Elect() if holders := state.offices.get(effect.office):
            if len(holders) > 1 or set(holders) != set(filter(None, effect.candidates)):
                yield from list_subjects(effect)
        case Recall() if mandate := state.mandates.get(effect.parent):
            if mandate.until > deadline and effect.person in dict(mandate.delegates):
                yield from list_subjects(effect)
        case Mandated() | ElectDelegates():
            possible = _list_possible_delegates(effect)
            mandate = state.mandates.get(effect.parent)
            for delegate in effect.delegates if isinstance(effect, Mandated) else possible:
                subjects = list_subjects(Recall(effect.parent, delegate.person))
                yield from (one for one in subjects if _read_decision(state, one).get("kind") == "recall")
            # Near the end of a term, the pages ask for a successor.
            if mandate and mandate.until - MANDATE_WARNING_MS > deadline:
                sitting = mandate.delegates[0][0]
                if any(one.person != sitting for one in possible):
                    yield from list_subjects(Recall(effect.parent, sitting))


def _read_decision(state: EpochState, subject: EffectSubject) -> dict[str, Any]:
    """Return the effect of the latest decision on a subject as plain data, which is empty if there is none."""
    last = state.history.settled.get(subject)
    return {} if last is None else dict(decode(last.wish, len(last.wish)))


def _list_possible_delegates(effect: Mandated | ElectDelegates) -> list[Delegate]:
    return effect.delegates[:1] if isinstance(effect, Mandated) else [*filter(None, effect.candidates)]


def _contradicts(effect: Instruct, entry: dict[str, Any]) -> bool:
    """Return whether an instruction permits a vote that the earlier one (`entry`, as plain data) rules out."""
    if allowed := entry.get("allowed"):
        return any(choice not in allowed for choice in [*effect.allowed, *(choice for *_, choice in effect.split)])
    earlier = [tuple(part) for part in entry.get("split", ())]
    return any(part not in effect.split for part in earlier)
