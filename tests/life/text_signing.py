"""Sign a version of a proposal, or an agreement to one, as `proposal_changes.js` and `agreement.js` do."""

from folkmoot.errors import Refused
from folkmoot.views.queries.motions.assent_operations import build_version_plan
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import Commune, ImpossibleAction
from tests.life.proposal_model import (
    Words,
    carries_data,
    find_base,
    find_choice,
    get_proposal,
    is_in_vote,
    list_choices,
    list_replaced,
    map_support,
    needs_assembly,
    read_words,
)

__all__ = ["agree_to_version", "find_asked", "list_signed", "publish_version", "withdraw_from"]


def find_asked(c: Commune, on: bytes) -> bytes:
    """Return the version that a step of a story means by `on`.

    The id of a proposal stands for the version about which members are asked first. Any other id stands for itself.
    """
    proposal = c.council.discussion.proposals.get(on)
    return on if proposal is None else next((one.ids[0] for one in list_choices(c, proposal)), on)


def list_signed(c: Commune, version: bytes) -> list[bytes]:
    """List the versions that "I agree" signs on the page of this one. Empty if it is not open."""
    choice, support = find_choice(c, version), map_support(c, get_proposal(c, version))
    if choice is None:
        return []
    supported = [id for id in choice.ids if id in support and support[id].yes]
    if not c.council.charter.behaviour.decisions_in_sequence:
        return [max(supported, key=lambda id: len(support[id].yes), default=version)]
    return list(dict.fromkeys([version, *supported]))


def agree_to_version(c: Commune, who: str, version: bytes) -> None:
    """Let a member press "I agree" or "I still agree" on the page of a version."""
    proposal, versions = get_proposal(c, version), list_signed(c, version)
    if not versions or c.council.adopted(proposal.id) != c.council.head.adopted.get(proposal.id):
        raise ImpossibleAction("it is not open")
    if is_in_vote(c, version):
        raise ImpossibleAction("the page only leads to the vote")
    _agree(c, who, versions, list_replaced(c, c.member(who), version))


def withdraw_from(c: Commune, who: str, versions: list[bytes]) -> int:
    """Withdraw a member's agreements to these versions, and return how many there were."""
    assents = [parse_operation_id(id) for version in versions for id in _plan(c, who, version).given]
    for assent in assents:
        c.say(who, "motion.withdraw", {"assent": assent}, assent)
    return len(assents)


def publish_version(c: Commune, who: str, on: bytes, words: Words, note: str = "") -> bytes:
    """Let a member press "Propose and agree"; return the id of her version, or of an equal one to which she agreed.

    on: the id of any version of the proposal.
    """
    proposal, me = get_proposal(c, on), c.member(who)
    base, is_proposer = find_base(c, proposal), proposal.author == me and proposal.id not in c.council.head.adopted
    if c.council.withdrawn(proposal.id) or (words == read_words(c, base.id) and not c.council.erased(base.id)):
        raise ImpossibleAction("it would change nothing")
    for choice in () if is_proposer else list_choices(c, proposal):
        if read_words(c, choice.ids[0]) == words and not carries_data(c, choice.ids[0]):
            if is_in_vote(c, choice.ids[0]):
                raise ImpossibleAction("the page only leads to the vote")
            _agree(c, who, choice.ids if c.council.charter.behaviour.decisions_in_sequence else choice.ids[:1], [])
            return choice.ids[0]
    agreed = [id for id, count in map_support(c, proposal).items() if me in count.yes]
    own = [id for id in agreed if is_proposer and proposal.versions[id].author == me and not c.council.erased(id)]
    texts = {name: text for name, text in (("text", words.text), ("title", words.title), ("note", note)) if text}
    body = {"proposal": proposal.id, "replaces": base.id, **{name: index for index, name in enumerate(texts)}}
    version = c.say(who, "proposal.amend", body, *{proposal.id, base.id}, texts=tuple(texts.values()))
    if not (needs_assembly(c, proposal) or is_in_vote(c, version)):
        _agree(c, who, [version], own)
    return version


def _agree(c: Commune, who: str, versions: list[bytes], instead: list[bytes]) -> None:
    plans = [_plan(c, who, version) for version in versions]
    if not any(plan.assent or plan.effect for plan in plans):
        raise ImpossibleAction("she agrees already")
    withdraw_from(c, who, instead)
    for plan in plans:
        c.sign_plan(who, plan)


def _plan(c: Commune, who: str, version: bytes) -> AgreeingAnswer:
    proposal, me = get_proposal(c, version), c.member(who)
    if me is None:
        raise ImpossibleAction(f"{who} is not here")
    adopted = c.council.head.adopted.get(proposal.id)
    holds = "" if adopted is None else format_operation_id(adopted.version)
    try:
        return build_version_plan(c.shelf, c.council, proposal, version, me, holds)
    except Refused as error:
        raise ImpossibleAction(str(error)) from error
