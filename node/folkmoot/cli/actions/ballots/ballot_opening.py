"""Open a ballot from the command line: parse the options, show the node's plan, and ask before signing it."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import Any

import msgspec
from msgspec.structs import replace

from folkmoot.cli.actions.ballots.ballot_subject import build_ballot_effect, find_proposal, load_adopted_proposal
from folkmoot.cli.actions.ballots.pledge_rounds import build_needs_question, set_pledge_secrecy
from folkmoot.cli.actions.discussion.proposals import describe_vote_start
from folkmoot.cli.actions.duplicates import confirm_second_vote
from folkmoot.cli.actions.members.consequences import warn_before_proposing
from folkmoot.cli.actions.motions.committees import list_active_committees, pick_committee
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.actions.wait_for_effect import announce_wait, describe_offline_tellers
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.formatting import clean_text, now_ms, print_notes, short_id
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.selection import pick_member
from folkmoot.cli.terminal.typed_command import repeat_with_span
from folkmoot.cli.terminal.typed_times import parse_typed_time
from folkmoot.client.ballots import UNSETTLED, draft_ballot, read_draft, sign_ballot, wait_until_settled
from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import get_rule, list_typed_amounts, parse_question
from folkmoot.formats.parsing.costs import add_currency, find_typed_currency
from folkmoot.formats.parsing.durations import EVENING, format_duration, parse_deadline, parse_duration
from folkmoot.formats.parsing.office_elections import (
    build_election_effect,
    build_ranked_question,
    build_ticked_question,
    can_elect,
    is_ranking_offered,
)
from folkmoot.formats.parsing.post_candidates import has_post_candidate
from folkmoot.views.messages.rule_versions import join_english_names
from folkmoot.views.schemas import (
    CharterAnswer,
    CouncilAnswer,
    MemberAnswer,
    MotionAnswer,
    PersonAnswer,
    ProposalAnswer,
)
from folkmoot.views.schemas.ballot_drafts import MOVED_DEADLINE, BallotAsked, BallotDraft
from folkmoot.views.schemas.committees import CommitteeAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import TIERS_NOTICE, parse_charter
from folkmoot_protocol.council.member_classes import Classes
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import Adopt, Elect
from folkmoot_protocol.council.operations.seats import Instruct, Recall
from folkmoot_protocol.council.voting.ballot_terms import get_notice_period
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.ids import parse_operation_id as parse_operation
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from folkmoot_protocol.time_units import DAY_MS

_MAX_OPTIONS = 100
# This is added to the shortest voting time, to allow for signing the opening and for the tellers' clock skew.
_SIGNING_MS = 300_000
_HINTS = {
    "ballot-forming": "To invite more: moot invite",
    "ballot-hidden": "Leave out --hidden.",
    "secret-rules": "To propose allowing them: moot motion charter --secret-votes",
    "secret-few": "Leave out --secret.",
    "secret-keys": "To check whether they are on: moot doctor",
}
"""The rule by which the node refuses a ballot -> what to type instead."""


def open_ballot(signer: Signer, title: str, text: str | None, asked: dict[str, Any]) -> str:
    """Sign and submit a new ballot, as `moot ballot open` does, and return its id.

    text: the description below the title.
    asked: the values of that command's options by name, such as `deadline`. If it has a ready-made `question`, that is
        used instead of building one from `rule`, `options` and the like. With `is_summarized`, the caller has shown
        the summary.
    """
    from folkmoot.views.messages.json_data import effect_data

    confirm_second_vote(signer, title)
    settings = asked["settings"]
    committee = _find_committee(signer, asked["committee"])
    roll = _list_voters(signer, committee)
    options = [*asked["options"], *(_list_members_as_options(roll) if asked["everybody"] else ())]
    charter = signer.client.get(f"{signer.path}/charter", CharterAnswer)
    asked = set_pledge_secrecy(signer, asked, roll)
    if asked.get("question") is not None:
        question = asked["question"]
    elif asked["need"]:
        question = build_needs_question(charter, asked, len(roll))
    elif asked["elect"] is not None and asked["rule"] is None and not settings and 0 < len(options) < _MAX_OPTIONS:
        question = choose_election_question(signer, options, asked["seats"], committee)
    else:
        question = parse_question(asked["rule"], options, asked["seats"], settings, len(roll))
    proposal, version = find_proposal(signer, asked["proposal"], adopts=bool(asked["adopt"]))
    effect, needed_ids, pins = build_ballot_effect(signer, proposal, version, asked)
    post = asked["elect"] if asked["elect"] is not None and _names_people_of_communes(signer, options) else None
    if asked["elect"] is not None:
        effect = None if post is not None else _build_election_effect(signer, question, asked["elect"])
    elif not get_rule(question).answers and (asked["adopt"] or (effect and effect["kind"] != "elect-delegates")):
        raise Refused(
            "ballot-effect",
            "Only a question without options can have an effect. Leave out the options, or the effect. To elect people, use --elect OFFICE.",
        )
    if isinstance(parsed_effect := read_effect(effect), Adopt):
        proposal = load_adopted_proposal(signer, parsed_effect.proposal, proposal)
    notice = get_notice_period(parsed_effect, parse_charter(charter.charter))
    is_for_all = committee is None and not isinstance(parsed_effect, Instruct | Recall)
    vote_days = charter.vote_days if is_for_all else None
    terms = OpenBallot(
        epoch=bytes(32),
        question=question,
        title=0,
        deadline=0,
        proposal=None if proposal is None else parse_operation_id(proposal.proposal),
        pins=[parse_operation_id(pin) for pin in pins],
        effect=effect,
        hidden=asked["hidden"],
        weights=_parse_weights(signer, asked["weights"]),
        classes=_parse_class_options(signer, charter, asked),
        committee=None if committee is None else committee.committee,
    )
    is_budget = "budget" in question.settings
    currency = find_typed_currency(list_typed_amounts(options, settings)) if is_budget else None
    request = BallotAsked(
        signer.me.membership,
        add_currency(title, currency),
        text,
        secret=bool(asked.get("secret")),
        needs=tuple(needed_ids),
        elect=post,
    )

    def plan(terms: OpenBallot, adopts: str | None = None) -> BallotDraft:
        deadline = terms.deadline or asked.get("at") or _compute_deadline(asked, notice, vote_days)
        try:
            draft = draft_ballot(signer, replace(request, terms=encode(terms.data()), adopts=adopts, deadline=deadline))
        except Refused as refused:
            hint = _find_hint(signer, refused.rule, charter, terms, proposal)
            raise Refused(refused.rule, f"{refused.message} {hint}".rstrip()) from refused
        if draft.ready:
            return draft
        wait_for_pending_changes(signer, terms.committee)
        return plan(terms, adopts)

    planned = plan(terms, version if asked["adopt"] else None)
    if is_budget and planned.texts[0] != title:
        confirm_second_vote(signer, planned.texts[0])  # An earlier one has its currency in the title too.
    body, attached = read_draft(planned)
    is_moved = any(one.startswith(MOVED_DEADLINE) for one in planned.warnings)
    if asked["within"] is not None and parse_duration(asked["within"]) < notice and not is_moved:
        print_notes(describe_lengthening(notice))
    print_notes(planned.warnings)
    if committee is None:
        warn_before_proposing(
            signer,
            None if body.effect is None else effect_data(body.effect),
            by_vote=True,
            by_lot=get_rule(question).takes is Pool,
        )
    if asked["elect"] is not None and effect is not None:
        print_notes(_list_election_warnings(signer, question, effect["office"]))
    if signer.asks and not asked.get("is_summarized"):
        from folkmoot.cli.actions.decision_summary import summarize_decision

        signer.show_summary(summarize_decision(signer, "ballot.open", body, attached.contents))
        signer.confirm()
    # Typing the passphrase takes time, so the deadline is set and the terms that were shown are checked after it.
    _ = signer.device_key
    if asked["within"] is not None:
        body = replace(body, deadline=_compute_deadline(asked, notice, vote_days))
    return sign_ballot(signer, plan(body))


def _find_hint(
    signer: Signer, rule: str, charter: CharterAnswer, terms: OpenBallot, proposal: ProposalAnswer | None
) -> str:
    """Return what the user can do about the rule by which the node has refused a ballot, or an empty string."""
    from folkmoot.views.messages.json_data import effect_data

    rules = parse_charter(charter.charter)
    effect = read_effect(terms.effect)
    hint = _HINTS.get(rule, "")
    match rule:
        case "ballot-notice":
            hint = suggest_later_end(get_notice_period(effect, rules))
        case "ballot-tiers":
            command = repeat_with_span(short_id(charter.council), f"{charter.vote_days}d")
            hint = f"To allow enough time: {command}"
        case "ballot-discussion" if proposal is not None and (begins := describe_vote_start(proposal)):
            hint = f"You can open the vote on this one from {begins}."
        case "ballot-supporters" if rules.ballots.supporters > 1 and proposal is not None:
            hint = f"For others to support it: moot ballot support {short_id(proposal.proposal)}"
        case "ballot-supporters" if rules.ballots.supporters > 1:
            hint = "Create a proposal with 'moot propose', and name it with --proposal."
        case "ballot-petition" if terms.effect is not None:
            motions = signer.client.get(f"{signer.path}/motions", list[MotionAnswer])
            same = [one.motion for one in motions if one.state == "open" and one.effect == effect_data(terms.effect)]
            hint = "For others to support it: moot " + (f"assent {short_id(same[0])}" if same else "mandate recall WHO")
        case "ballot-lot" if effect is not None and not (terms.hidden or terms.weights or terms.classes):
            hint = (
                "Draw lots without --elect, then propose the winners: moot motion office ROLE WHO"
                if isinstance(effect, Elect)
                else "Draw lots with 'moot ballot open --rule sortition', then propose the winners: moot mandate give WHO"
            )
    return hint


def describe_lengthening(notice: int) -> str:
    """Return the note that `--in` was shorter than the charter's `notice`, in seconds."""
    return f"Voting has to last at least {format_duration(notice)} here, so this vote will last that long."


def suggest_later_end(notice: int) -> str:
    """Return the hint for a deadline that leaves less than `notice` seconds."""
    return f"Choose a later end, such as --in {-(-notice // 3600) + 1}h"


def wait_for_pending_changes(signer: Signer, committee: str | None) -> None:
    """Say that recent decisions about who can vote have to take effect, and wait for that."""
    announce_wait(lambda: "A recent decision changes who can vote. It has to take effect first.")
    if not wait_until_settled(signer, committee):
        offline = describe_offline_tellers(signer.client, signer.path)
        raise Refused("ballot-epoch", f"{UNSETTLED} To check: moot council show. {offline}".rstrip())


def fetch_deadline(signer: Signer, options: Mapping[str, Any]) -> int:
    """Return the deadline, in ms, that `open_ballot` would give an ordinary vote of all members with these options."""
    charter = signer.client.get(f"{signer.path}/charter", CharterAnswer)
    return _compute_deadline(options, parse_charter(charter.charter).durations.notice, charter.vote_days)


def _compute_deadline(options: Mapping[str, Any], notice: int, vote_days: int | None) -> int:
    """Return the deadline that the command's options set, in ms.

    If they set neither a time nor a duration, it is the first Sunday evening that is at least a day away, and not
    sooner than the charter allows. A duration that is too short for the charter is extended.

    notice: the shortest time that the charter allows, in seconds.
    vote_days: as in `CharterAnswer`. The default leaves that many days.
    """
    if options["within"] is not None:
        if vote_days and parse_duration(options["within"]) >= TIERS_NOTICE:
            notice = max(notice, TIERS_NOTICE)
        return max(
            parse_deadline(options["within"], None, now_ms()), now_ms() + notice * 1000 + _SIGNING_MS if notice else 0
        )
    if options["deadline"] is not None:
        return parse_typed_time(None, options["deadline"], now_ms(), hour=(EVENING, 0))
    return parse_deadline(
        None, f"Sunday {EVENING}:00", now_ms() + max(notice * 1000, (vote_days or 1) * DAY_MS) + _SIGNING_MS
    )


def _find_committee(signer: Signer, query: str | None) -> CommitteeAnswer | None:
    """Return the committee that `query` names, or None if it is None.

    Raise `Refused` if the signer is not a member of the committee.
    """

    if query is None:
        return None
    committee = pick_committee(list_active_committees(signer), query)
    if all(member.membership != signer.me.membership for member in committee.members):
        names = ", ".join(member.name for member in committee.members)
        raise Refused(
            "ballot-committee", f"Only members of the committee '{committee.committee}' can start its votes: {names}."
        )
    return committee


def _list_voters(signer: Signer, committee: CommitteeAnswer | None) -> list[MemberAnswer]:
    """Return the members whom a ballot asks: those of the committee, or all if `committee` is None."""

    memberships = None if committee is None else {member.membership for member in committee.members}
    return [member for member in signer.roll if memberships is None or member.membership in memberships]


def _list_members_as_options(roll: list[MemberAnswer]) -> list[str]:
    """Return the names of the members in `roll`, to use as a ballot's options for `--everybody`.

    Raise `Refused` if two members have the same name, or if there are too many.
    """
    names = [member.name for member in roll]
    if len({name.casefold() for name in names}) != len(names):
        raise Refused(
            "ballot-options",
            "Two members have the same name. Give one of them another name with 'moot council petname', or name the options yourself.",
        )
    if len(names) > _MAX_OPTIONS:
        raise Refused(
            "ballot-options", f"A vote can have at most {_MAX_OPTIONS} options, and there are more members than that."
        )
    return names


def choose_election_question(
    signer: Signer, candidates: Sequence[str], seats: int, committee: CommitteeAnswer | None = None
) -> "BallotQuestion":
    """Return the question of an election without `--rule`: ticks, unless a person takes the offer of a ranking."""
    if seats > len(candidates):
        raise Refused("ballot-election", "There are more seats than candidates. Add an --option, or lower --seats.")
    voters = _list_voters(signer, committee)
    asks_communes = committee is None and any(member.sits for member in voters)
    if is_typed_by_person() and is_ranking_offered(len(candidates), seats, asks_communes=asks_communes):
        print_notes("There are more candidates than places. If voters only tick their favourites, often no one wins.")
        if ask_yes_no("Let them rank the candidates instead?", default=True):
            return build_ranked_question(candidates, seats, len(voters))
    return build_ticked_question(candidates, seats, len(voters))


def _names_people_of_communes(signer: Signer, options: Sequence[str]) -> bool:
    """Return whether the options of an election are a federation's candidates for a post, and not its members."""
    members = (name for one in signer.roll for name in (one.name, one.own_name or ""))
    return any(one.sits for one in signer.roll) and has_post_candidate(options, members)


def _list_election_warnings(signer: Signer, question: "BallotQuestion", office: str) -> list[str]:
    """List the warnings that an election would remove the holders of `office`, and that voters cannot reject anyone."""
    warnings = []
    if holders := _list_holders(signer, office):
        names = join_english_names([clean_text(holder.name) for holder in holders])
        warnings.append(f"The winners replace everyone who has this role now. Currently: {names}.")
    if "status_quo" not in question.settings and get_rule(question).takes is not Pool:
        warnings.append(
            "With this counting method, a candidate can win although most voters reject them. In an election without --rule and --setting, a candidate needs more yes than no."
        )
    return warnings


def _list_holders(signer: Signer, office: str) -> list[PersonAnswer]:
    offices = signer.client.get(signer.path, CouncilAnswer, digest="false").offices
    return next((one.members for one in offices if one.office == office), [])


def _build_election_effect(signer: Signer, question: "BallotQuestion", office: str) -> dict[str, Any]:
    """Build the effect (the change that a decision makes) that gives an office to those who are elected."""
    if not can_elect(question):
        raise Refused(
            "ballot-election",
            "An election needs one option for each candidate: --elect OFFICE --option WHO --option WHO. With --rule, it needs a rule that chooses between people, such as stv-scottish, schulze-winning, approval or sortition.",
        )
    offices = [office.office for office in signer.client.get(signer.path, CouncilAnswer, digest="false").offices]
    no_one = question.settings.get("status_quo")
    people = [
        None if index == no_one else pick_member(signer.client, signer.council.council, option).membership
        for index, option in enumerate(question.options)
    ]
    return build_election_effect(office, offices, people).data()


def _parse_class_options(signer: Signer, charter: CharterAnswer, options: dict[str, Any]) -> "Classes | None":
    """Parse the groups of voters (classes) that `--class` defines for a new ballot. None if there are none.

    The ballot then needs a majority in each class, or gives each class a fixed share of all votes. Raise `Refused` if
    `--class` and `--weight` are combined, or if either is used although the charter already defines classes.
    """

    from folkmoot.formats.parsing.member_classes import parse_classes

    def find_membership(who: str) -> str:
        return pick_member(signer.client, signer.council.council, who).membership

    classes = parse_classes(options["classes"], options["shares"], find_membership)
    if classes is None:
        if options["weights"] and charter.charter["ballots"].get("classes") is not None:
            raise Refused("ballot-weights", "Leave out --weight: the charter already divides the members into classes.")
        return None
    if charter.charter["ballots"].get("classes") is not None:
        raise Refused("ballot-classes", "Leave out --class: the charter already divides the members into classes.")
    if options["weights"]:
        raise Refused("ballot-weights", "Use either --class or --weight, not both.")
    return msgspec.convert(classes, Classes)


def _parse_weights(signer: Signer, raw_weights: Sequence[str]) -> list[tuple[bytes, int, int]]:
    weights: list[tuple[bytes, int, int]] = []
    for text in raw_weights:
        who, _, weight = text.rpartition("=")
        try:
            value = Fraction(weight)
        except (ValueError, ZeroDivisionError):
            value = Fraction(-1)
        if not who or value < 0 or max(value.numerator, value.denominator) > 1_000_000:
            raise Refused(
                "ballot-weight", f"{text!r} is not a weight. Write it like this: --weight ben=2 or --weight ben=1/3"
            )
        member = pick_member(signer.client, signer.council.council, who)
        weights.append((parse_operation(member.membership), value.numerator, value.denominator))
    return weights
