"""Plan a new ballot for a command or a program: its question, its effect, its supporters and its keys."""

from typing import Any, Final, TypeVar

import msgspec
from msgspec.structs import replace

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.passed_questions import TIER_TITLE, may_name_proposal, needs_standard_words
from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.ballot_question import get_rule, list_typed_amounts, parse_question
from folkmoot.formats.parsing.costs import add_currency, find_typed_currency
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.formats.parsing.ignored_settings import check_settings_are_used
from folkmoot.formats.parsing.post_marks import can_fill_post, parse_post_mark
from folkmoot.formats.texts.invisible import is_invisible
from folkmoot.support.size_limits import Excess
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.opener_choices import describe_post_election
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_checks import check_ballot, check_notice, read_deadline
from folkmoot.views.queries.ballots.ballots import list_supporters
from folkmoot.views.queries.ballots.budget_currency import find_missing_currency
from folkmoot.views.queries.ballots.election_drafts import build_election
from folkmoot.views.queries.ballots.handovers import list_handover_warnings
from folkmoot.views.queries.ballots.post_drafts import find_asked_post
from folkmoot.views.queries.ballots.secret_ballots import build_secrecy_answer
from folkmoot.views.queries.ballots.short_notice import list_notice_warnings
from folkmoot.views.queries.discussion.proposal_status import find_proposed_matter
from folkmoot.views.queries.federation.answer_deadlines import choose_answer_deadline
from folkmoot.views.queries.federation.endorsement_drafts import build_endorsement_draft
from folkmoot.views.queries.federation.home_votes import describe_overrun
from folkmoot.views.queries.federation.vote_time import describe_short_vote
from folkmoot.views.queries.motions.motions import list_motions
from folkmoot.views.schemas.ballot_drafts import LASTING_NAMES, MOVED_DEADLINE, STANDARD_WORDS, BallotAsked, BallotDraft
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import TIERS_NOTICE
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import MAX_SUPPORTERS, OpenBallot
from folkmoot_protocol.council.operations.committees import check_committee_opener
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.accepting_ballots import is_roll_settled
from folkmoot_protocol.council.teller_tasks.tiers_notice import needs_tiers_notice
from folkmoot_protocol.council.voting.ballot_terms import filter_voters, get_notice_period, get_petition_threshold
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_HEADER
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_T = TypeVar("_T")
_MIN_SECRET_VOTERS: Final = 3
"""The fewest people whom a secret ballot can ask. Of two, each would know how the other voted."""


def build_ballot_draft(local: NodeContext, council: Council, asked: BallotAsked) -> BallotDraft:
    """Return what a member has to sign to open a ballot. Raise `Refused` if it would not be counted."""
    opener = Membership(parse_operation_id(asked.membership))
    now = local.clock()
    if opener not in council.head.members:
        raise Refused("not-member", "Only a member of this council can start a vote.")
    if asked.endorses is not None:
        return build_endorsement_draft(local, council, opener, asked)
    if council.head.forming:
        raise Refused("ballot-forming", "This council has too few members to start a vote yet.")
    title = collapse_spaces(asked.title)
    if not title or is_invisible(title):
        raise Refused("invisible" if title else "title", "A title or a name needs at least one visible character.")
    worded, parts = _build_body(local, council, asked)
    if parts and not can_fill_post(worded):
        raise Refused("ballot-election", "All communes vote on a post. Leave out the committee, weights and classes.")
    check_settings_are_used(worded.question)
    if "budget" in worded.question.settings:
        currency = find_typed_currency(list_typed_amounts(asked.options, _list_settings(asked)))
        title = add_currency(title, currency or find_missing_currency(local.service, council, title))
    typed = [title, *([asked.text] if asked.text and asked.text.strip() else [])]
    body, texts = _fit_answer_words(local, council, worded, typed)
    if body.committee is not None and check_committee_opener(council.head.committees.get(body.committee), opener):
        raise Refused("ballot-committee", f"You are not in a committee called '{body.committee}'.")
    own_notice = get_notice_period(read_effect(body.effect), council.charter)
    notice = max(own_notice, TIERS_NOTICE if needs_tiers_notice(council, body) else 0)
    if (wanted := read_deadline(asked, notice, now)) is None:
        raise Refused("ballot-deadline", "A vote needs an end. Give `lasts` or `deadline`.")
    deadline = choose_answer_deadline(local, council, body, wanted)
    check_notice(notice, deadline - now, is_for_tiers=notice > own_notice)
    body = replace(
        body,
        text=1 if len(texts) > 1 else None,
        deadline=deadline,
        supports=_list_supports(local, council, opener, body) if body.committee is None else [],
        secret=_list_secret_keys(local, council, body) if asked.secret else [],
    )
    encoded = encode(body.data())
    if len(encoded) > MAX_HEADER:
        raise Refused("size", Excess(MAX_HEADER, "bytes", "The vote with its options").describe())
    named = [body.proposal, *body.pins, *body.supports, *map(parse_operation_id, asked.needs), *body.secret]
    needs = list(dict.fromkeys(filter(None, named)))
    check_ballot(local, council, opener, body, needs)
    is_settled = is_roll_settled(council, body.committee)
    warnings = list_notice_warnings(local, council, notice, deadline)
    warnings += list_handover_warnings(local.service, council, body, TERMINAL_LANGUAGE)
    if overrun := describe_overrun(local.service, PeopleNames(local.service, council), body, deadline):
        warnings.append(overrun)
    asks_below = not (body.committee or body.hidden or body.secret or isinstance(read_effect(body.effect), Instruct))
    if asks_below and (too_short := describe_short_vote(local.service, council, deadline - now)):
        warnings.append(too_short)
    if (texts, body.pins, body.proposal) != (typed, worded.pins, worded.proposal):
        warnings.append(STANDARD_WORDS)
    if deadline != wanted:
        warnings.append(f"{MOVED_DEADLINE} So this vote ends in {format_duration((deadline - now) / 1000)}.")
    if election := parse_post_mark(body, tuple(parts)):
        warnings += [describe_post_election(election.post, TERMINAL_LANGUAGE), LASTING_NAMES]
    needed_ids = list(map(format_operation_id, needs))
    return BallotDraft(encoded, texts, needed_ids, is_settled, warnings=warnings, parts=parts)


def _fit_answer_words(
    local: NodeContext, council: Council, body: OpenBallot, texts: list[str]
) -> tuple[OpenBallot, list[str]]:
    """Return a ballot's terms and texts, without the words that tellers decline where the councils' answers count."""
    effect = read_effect(body.effect)
    councils = local.service.councils
    if not isinstance(effect, Instruct) or not needs_standard_words(councils, council, effect):
        return body, texts
    proposal = body.proposal if may_name_proposal(councils, council, effect, local.clock()) else None
    return replace(body, pins=[], proposal=proposal), [TIER_TITLE]


def _build_body(local: NodeContext, council: Council, asked: BallotAsked) -> tuple[OpenBallot, list[bytes]]:
    """Return the ballot's terms, as yet without a deadline, supporters or keys, and its parts."""
    terms: Any = {} if asked.terms is None else decode(asked.terms, len(asked.terms))
    if not isinstance(terms, dict) or "endorses" in terms:
        raise Malformed("body", "`terms` must be a map with fields of `ballot.open`, other than `endorses`.")
    post = None
    if asked.elect is not None and "effect" not in terms:
        typed = _read_terms(terms["question"], BallotQuestion) if "question" in terms else None
        post = find_asked_post(local.service, council, asked, typed)
    if post is not None:
        terms["question"] = msgspec.to_builtins(post.question)
    elif asked.elect is not None:
        if terms.keys() & {"question", "effect"}:
            raise Malformed("body", "With `elect`, `terms` cannot have a question or an effect.")
        question, election = build_election(local, council, asked, asked.elect)
        terms |= {"question": msgspec.to_builtins(question), "effect": election.data()}
    if "question" not in terms:
        terms["question"] = msgspec.to_builtins(_build_question(council, asked))
    if asked.adopts is not None:
        if "effect" in terms or post is not None:
            raise Refused("ballot-effect", "A vote can have only one effect. Start a second vote for the other.")
        effect = _build_adoption(council, parse_operation_id(asked.adopts))
        terms |= {"proposal": effect.proposal, "pins": [effect.version], "effect": effect.data()}
    if asked.committee is not None:
        terms["committee"] = asked.committee
    terms |= {"epoch": council.head.digest, "title": 0, "deadline": 0}
    return _read_terms(terms, OpenBallot), [] if post is None else [post.mark]


def _read_terms(terms: object, kind: type[_T]) -> _T:
    try:
        return msgspec.convert(terms, kind, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("body", f"These are not the terms of a ballot: {error}.") from error


def _list_settings(asked: BallotAsked) -> list[str]:
    return [f"{name}={value}" for name, value in asked.settings.items()]


def _build_question(council: Council, asked: BallotAsked) -> BallotQuestion:
    settings = _list_settings(asked)
    people = len(council.head.members)
    question = parse_question(asked.rule, asked.options, asked.seats, settings, people, for_command=False)
    if asked.adopts is not None and not get_rule(question).answers:
        raise Refused("ballot-effect", "Only a question without options can adopt a text.")
    return question


def _build_adoption(council: Council, version: bytes) -> Adopt:
    if version not in council:
        raise Refused("unknown-operation", "The text to adopt is not in this node's copy of the council.")
    if version not in council.discussion.proposal_of:
        raise Refused("ballot-adopt", "`adopts` must be the id of a proposal, or of one of its versions.")
    proposal = council.discussion.proposals[council.discussion.proposal_of[version]]
    adopted = council.adopted(proposal.id)
    replaces = None if adopted is None else adopted.version
    if replaces == version:
        raise Refused("ballot-adopted", "That version of the proposal has already been adopted.")
    return Adopt(proposal.id, version, replaces, find_proposed_matter(council, proposal, version))


def _list_supports(local: NodeContext, council: Council, opener: Membership, body: OpenBallot) -> list[bytes]:
    """Return the operations by which other voters have asked for this ballot, as many as the charter requires.

    For a recall, these are the assents to its motions. Raise `Refused` if there are too few.
    """
    effect = read_effect(body.effect)
    voters = filter_voters(council.head.members, None)
    petition = get_petition_threshold(effect, council.charter)
    needed = council.charter.ballots.supporters
    supports: dict[bytes, bytes] = {}
    if petition is not None:
        needed = min(petition.needed(len(voters)), MAX_SUPPORTERS)
        supports = _map_assents(local, council, body)
    elif needed <= 1 and opener not in voters and council.head.members[opener].seat is None:
        raise Refused("ballot-supporters", "You have no shares, so you cannot start a vote. Ask someone who can.")
    else:
        _check_office(local, council, opener)
        if needed <= 1:
            return []
        if body.proposal is None:
            raise Refused(
                "ballot-supporters",
                f"The charter requires {needed} supporters for a vote, and they can support only a vote on a proposal.",
            )
        for one in list_supporters(local.service, council, body.proposal):
            supports[parse_operation_id(one.member.membership or "")] = parse_operation_id(one.support)
    others = [support for member, support in supports.items() if member in voters and member != opener]
    if len(others) + (opener in voters) >= needed:
        return others[: MAX_SUPPORTERS - 1 if petition is None else max(0, needed - (opener in voters))]
    count = (
        f"{len(others) + 1}, including you"
        if opener in voters
        else f"{len(others)}. You have no vote, so you do not count"
    )
    rule, vote = ("ballot-supporters", "a vote") if petition is None else ("ballot-petition", "a vote on a recall")
    raise Refused(rule, f"The charter requires {needed} supporters for {vote}. So far, it has {count}.")


def _map_assents(local: NodeContext, council: Council, body: OpenBallot) -> dict[bytes, bytes]:
    """Map the members who agree to an open motion with the ballot's effect to their assents."""
    effect = effect_data(body.effect or {})
    assents: dict[bytes, bytes] = {}
    for motion in list_motions(local.service, council):
        if motion.state != "open" or motion.effect != effect:
            continue
        for assent in motion.assents:
            if assent.counts:
                member = parse_operation_id(assent.member.membership or "")
                assents[member] = parse_operation_id(assent.assent)
    return assents


def _check_office(local: NodeContext, council: Council, opener: Membership) -> None:
    """Raise `Refused`, with their names, if only the holders of an office may open ballots and `opener` is not one."""
    office = council.charter.ballots.openers
    holders = council.head.offices.get(office, ())
    if holders and opener not in holders:
        names = ", ".join(person.name for person in map(PeopleNames(local.service, council).person, holders))
        raise Refused(
            "ballot-opener", f"Under the charter, only someone with the role '{office}' can start votes: {names}."
        )


def _list_secret_keys(local: NodeContext, council: Council, body: OpenBallot) -> list[bytes]:
    """Return the ids of the tellers' keys for a secret ballot. Raise `Refused` if there cannot be one now."""
    answer = build_secrecy_answer(local.service, council)
    committee = council.head.committees.get(body.committee or "")
    if not answer.on:
        raise Refused("secret-rules", "This council does not allow secret votes yet.")
    if len(council.head.members if committee is None else committee.members) < _MIN_SECRET_VOTERS:
        raise Refused(
            "secret-few",
            f"A secret vote needs at least {_MIN_SECRET_VOTERS} people: with two, each would know how the other voted.",
        )
    if not answer.ready:
        raise Refused(
            "secret-keys", "The counting computers are not ready for a secret vote yet. Try again in a minute."
        )
    return [parse_operation_id(key) for key in answer.keys]
