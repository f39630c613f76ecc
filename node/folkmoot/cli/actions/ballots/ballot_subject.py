"""Find the proposal and the effect that a command's options name for a new ballot.

An effect is the change that a decision makes, such as a new rule or an adopted text.
"""

from typing import Any

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.discussion.proposals import (
    check_not_reserved,
    check_not_withdrawn,
    get_latest_version,
    get_named_version,
    get_undisputed_version,
)
from folkmoot.cli.actions.discussion.signed_texts import describe_home_adoption
from folkmoot.cli.actions.discussion.version_output import describe_author, fetch_changes, format_for_signing
from folkmoot.cli.actions.duplicates import SECOND_VOTE_QUESTION, describe_same_vote
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import get_consent, is_typed_by_person
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, command_argument, pick_member, pick_operation, pick_request
from folkmoot.cli.terminal.typed_command import repeat_with_word
from folkmoot.client.motions import build_admission
from folkmoot.errors import Refused
from folkmoot.support.name_matching import is_whole_title
from folkmoot.views.messages.ballots.yes_no_options import YES_NO_WARNING, are_yes_and_no
from folkmoot.views.schemas import CharterAnswer, ProposalAnswer, Resolved
from folkmoot.views.schemas.ballots import SupportAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def find_proposal(signer: Signer, query: str | None, *, adopts: bool) -> tuple[ProposalAnswer, str] | tuple[None, None]:
    """Return the proposal that `query` names, and the id of the version to vote on.

    That is the version that `query` names, or else the proposal's text. Once a text is adopted, a ballot that `adopts`
    is about the latest change to it, which a script has to name unless it is the signer's. Raise `Refused` if it would
    adopt a withdrawn proposal.
    """
    if query is None:
        return None, None
    picked = pick_operation(signer.client, query, signer.council.council, PROPOSAL_KINDS, prefer_open=True)
    proposal = signer.client.get(f"{signer.path}/proposals/{picked.id}", ProposalAnswer)
    if adopts:
        check_not_withdrawn(proposal)
    wants_change = adopts and picked.id == proposal.proposal and proposal.adopted is not None
    if not wants_change:
        version = get_named_version(proposal, picked.id)
    elif is_typed_by_person():
        version = get_latest_version(proposal)
    else:
        version = get_undisputed_version(signer, proposal, lambda id: repeat_with_word(query, id), is_change=True)
    if is_at_terminal(signer.caller):
        print_notes(fetch_changes(signer.client, proposal.council, [version.version], signer.me.membership))
        print_notes(format_for_signing(proposal, version))
        if adopts:
            print_notes(describe_home_adoption(signer, proposal))
    elif len(proposal.versions) > 1:
        print_notes([f"The vote is on version {describe_author(version)}."])
    if proposal.state == "withdrawn":
        print_notes([f"Warning: {quoted_title(proposal.title)} was withdrawn by its author."])
    return proposal, version.version


def warn_before_opening(signer: Signer, title: str, params: dict[str, Any]) -> None:
    """Warn if a new ballot looks like a mistake, and say if it could not be withdrawn.

    A person at a terminal is then asked whether she means it. A script only gets the warnings.
    """
    doubts = {
        SECOND_VOTE_QUESTION: describe_same_vote(signer, title),
        "Open a separate vote?": _describe_same_proposal(signer, title, params),
        "Open it with these options anyway?": _describe_yes_and_no(params),
    }
    questions = [question for question, notes in doubts.items() if notes]
    for question in questions:
        print_notes(doubts[question])
    if (questions or is_typed_by_person()) and params["committee"] is None and _asks_communes(signer):
        print_notes(["A vote that asks the communes cannot be withdrawn."])
    if questions and is_typed_by_person():
        get_consent().set_question(questions[0])


def _asks_communes(signer: Signer) -> bool:
    """Predict `Ballot.asks_councils` for a vote of the whole council."""
    from folkmoot_protocol.council.charter import parse_charter

    if not any(member.sits for member in signer.roll):
        return False
    charter = signer.client.get(f"{signer.path}/charter", CharterAnswer).charter
    return parse_charter(charter).behaviour.delegates_only_propose


def _describe_yes_and_no(params: dict[str, Any]) -> list[str]:
    if params["elect"] is not None or not are_yes_and_no(params["options"]):
        return []
    return [
        f"Warning: {YES_NO_WARNING}",
        "For a yes-or-no vote, in which members can also abstain, leave out --option.",
    ]


def _describe_same_proposal(signer: Signer, title: str, params: dict[str, Any]) -> list[str]:
    """Return the warning that an open proposal has this title, unless the options give the ballot a subject."""
    if params["adopt"] or any(params[name] is not None for name in ("proposal", "motion", "admit", "remove", "elect")):
        return []
    council = signer.council.council
    matches = signer.client.get("/v1/resolve", list[Resolved], what=title, council=council, kind="proposal")
    same = [one for one in matches if one.open and one.kind in PROPOSAL_KINDS and is_whole_title(one.title, title)]
    if not same:
        return []
    label = command_argument(signer.client, council, same[0].id, same[0].title, "proposal")
    is_yes_or_no = not (params["options"] or params["need"] or params["everybody"])
    return [
        f"Warning: there is a proposal called {quoted_title(same[0].title)}. This vote is separate, and does not adopt it.",
        f"To decide on the proposal, add: --proposal {label} --adopt"
        if is_yes_or_no and params["committee"] is None
        else f"To show its text with the vote, add: --proposal {label}",
    ]


def load_adopted_proposal(signer: Signer, id: bytes, named: ProposalAnswer | None) -> ProposalAnswer:
    """Return the proposal that a ballot's effect would adopt. Raise `Refused` if `--proposal` has `named` another."""
    if named is not None and named.proposal != format_operation_id(id):
        raise Refused("ballot-adopt", "That motion adopts another proposal. Leave out --proposal.")
    return named or signer.client.get(f"{signer.path}/proposals/{format_operation_id(id)}", ProposalAnswer)


def build_ballot_effect(
    signer: Signer, proposal: ProposalAnswer | None, version: str | None, params: dict[str, Any]
) -> tuple[dict[str, Any] | None, list[str], list[str]]:
    """Return `(effect, needed ids, version ids)` for the ballot that the command's options describe.

    The effect is the change that the ballot makes if it is adopted, or None if it only asks a question. The needed ids
    are those of the operations that the effect refers to, such as a request to join; the ballot has to depend on them
    in the log. The versions are the texts to vote on. The effects of `--adopt` and `--elect` are added later.
    """
    from folkmoot_protocol.council.operations.kinds import Remove

    pins = []
    effects: list[tuple[dict[str, Any], list[str]]] = []
    if proposal is not None and version is not None:
        pins = [version]
        if params["adopt"]:
            check_not_reserved(proposal)
    elif params["adopt"]:
        raise Refused("ballot-adopt", "Name the proposal to adopt: --proposal PROPOSAL --adopt")
    if params["admit"] is not None:
        request = pick_request(signer.client, signer.council.council, params["admit"]).request
        effects.append((build_admission(request).data(), [request]))
    if params["remove"] is not None:
        member = pick_member(signer.client, signer.council.council, params["remove"])
        effects.append((Remove(parse_operation_id(member.membership)).data(), []))
    if params["motion"] is not None:
        effects.append(_load_motion_effect(signer, params["motion"]))
    if params.get("effect") is not None:
        effects.append((params["effect"], []))
    if len(effects) + params["adopt"] + (params["elect"] is not None) > 1:
        raise Refused("ballot-effect", "A vote can have only one effect. Start a second vote for the other.")
    if not effects:
        return None, [], pins
    return effects[0][0], effects[0][1], pins


def _load_motion_effect(signer: Signer, query: str) -> tuple[dict[str, Any], list[str]]:
    """Return `(effect, ids)` for a ballot that is to decide on the change (effect) that a motion proposes.

    The ids are those of the motion and of the operations that the change refers to, such as a request to join.

    query: the motion's id or title, as typed.
    """
    from folkmoot_protocol.council.operations.kinds import Adopt, Erase, Move, parse_body
    from folkmoot_protocol.log.operation import decode_envelope

    motion = pick_operation(signer.client, query, signer.council.council, ("motion.move",)).id
    envelope = decode_envelope(b"".join(signer.client.read(f"{signer.path}/operations/{motion}/envelope")))
    body = parse_body(envelope.operation)
    assert isinstance(body, Move)
    effect = body.effect
    needed_ids = [motion]
    if isinstance(effect, Adopt):
        needed_ids += [format_operation_id(effect.proposal), format_operation_id(effect.version)]
    elif isinstance(effect, Erase):
        needed_ids.append(format_operation_id(effect.operation))
    elif (request := getattr(effect, "request", getattr(effect, "application", None))) is not None:
        needed_ids.append(format_operation_id(request))
    return effect.data(), needed_ids


def filter_supports(signer: Signer, supports: list[SupportAnswer]) -> list[SupportAnswer]:
    """Return the requests for a vote that count: those of members who have a vote themselves."""
    voters = {member.membership for member in signer.roll if member.has_vote}
    return [support for support in supports if support.member.membership in voters]
