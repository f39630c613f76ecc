"""The operations that a member signs by pressing "I agree".

With them, a member agrees to a text, a request to join or a motion, or withdraws that agreement.
"""

from collections.abc import Iterator

from msgspec.structs import replace

from node.api.messages.attachments import list_latest_versions, proposal_title
from node.api.messages.failure_reasons import describe_failure
from node.api.messages.json_data import effect_data, is_same_effect
from node.api.messages.motions import describe_motion
from node.api.messages.people import PeopleNames
from node.api.queries.parent_membership import find_prior_join_motion
from node.api.queries.proposal_status import find_proposed_matter, get_adoption, group_adoption_motions
from node.api.schemas import AgreeingAnswer
from node.councils.council_service import CouncilService
from node.errors import Refused
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal
from protocol.council.epoch.record import GoverningOperation
from protocol.council.operations.kinds import Admit, Adopt, Move
from protocol.ids import format_operation_id

_SHORT_ID_LENGTH = 15
"""The number of characters of an id that people see."""


def build_assent_plan(
    service: CouncilService,
    council: Council,
    what: bytes,
    me: bytes,
    *,
    holds: str | None = None,
    matter: str | None = None,
) -> AgreeingAnswer:
    """Return the operations that the member `me` has to sign in order to agree to something.

    If several people start the same motion at the same time, support would be split between the copies. So the member
    agrees to all of them, and starts a motion if there is none.

    Raises `Refused` if there is nothing to agree to, or if `what` is ambiguous. Also raises it if the version in force
    is no longer `holds`, because agreeing would undo that newer decision.

    what: the id of a motion, a request to join, a proposal or a version of a proposal.
    holds: the version of the proposal that was in force when the member read `what`, or an empty string if none was.
        None skips this check, and the id of a proposal then stands for its latest version.
    matter: the subject that the author of a text chose for it, empty for none; None keeps the subject that it has.
    """
    if what in council.motions:
        settled = council.settled.get(what)
        if settled is not None and settled[1]["kind"] == "lapse":
            told = (
                f"This did not go ahead: {describe_failure(settled[1]['why'])}. If you still want it, propose it again."
            )
            raise Refused("motion-lapsed", told)
        return _build_plan(council, _list_equal_motions(council, what), None, [], me)
    if what in council.talk.proposal_of:
        proposal = council.talk.proposals[council.talk.proposal_of[what]]
        # The first version has the proposal's own id.
        version = _find_latest_version(service, council, proposal) if what == proposal.id and holds is None else what
        return _build_text_plan(service, council, proposal, version, me, holds, matter)
    if what in council.pending().requests:
        moved = [fact for fact in council.motions.values() if _get_effect(fact) == Admit(what)]
        return _build_plan(council, moved, Admit(what), [what], me)
    if what in council.head.members:
        raise Refused("admitted", "This person is already a member.")
    raise Refused("unknown-operation", "You can only agree to a proposal, a request to join or a motion.")


def _list_equal_motions(council: Council, motion: bytes) -> list[GoverningOperation]:
    """Return a motion and, if it is open, all other open motions that propose the same change."""
    pending = council.pending().motions
    if motion not in pending:
        return [council.motions[motion]]
    wanted = effect_data(pending[motion].effect.data())
    same = [id for id, one in pending.items() if id == motion or is_same_effect(effect_data(one.effect.data()), wanted)]
    return [council.motions[id] for id in same]


def _get_effect(fact: GoverningOperation) -> object:
    return fact.body.effect if isinstance(fact.body, Move) else None


def _find_latest_version(service: CouncilService, council: Council, proposal: Proposal) -> bytes:
    """Return the id of the version of a proposal that no other version replaces. Raises `Refused` if there are
    several.
    """
    latest = list_latest_versions(council, proposal)
    if len(latest) > 1:
        names = PeopleNames(service, council)
        listed = ", ".join(
            f"{format_operation_id(one.id)[:_SHORT_ID_LENGTH]} by {names.person(one.author).name}" for one in latest
        )
        raise Refused(
            "several-versions",
            f"'{proposal_title(service, council, proposal) or ''}' has {len(latest)} latest versions: {listed}. Name the one that you mean by its id.",
        )
    return latest[0].id


def _build_text_plan(
    service: CouncilService,
    council: Council,
    proposal: Proposal,
    version: bytes,
    me: bytes,
    holds: str | None,
    matter: str | None,
) -> AgreeingAnswer:
    if council.withdrawn(proposal.id):
        raise Refused(
            "withdrawn",
            f"'{proposal_title(service, council, proposal) or ''}' was withdrawn by its author. If you still want it, propose it again.",
        )
    if council.erased(version) and council.adopted(proposal.id) is None:
        raise Refused(
            "erased", "This text was deleted, so you cannot agree with it. If you still want it, propose it again."
        )
    moved = [
        fact for fact in group_adoption_motions(council).get(proposal.id, ()) if get_adoption(fact).version == version
    ]
    adopted = council.head.adopted.get(proposal.id)
    if adopted is not None and adopted.version == version:
        done = [fact for fact in moved if council.settled.get(fact.id, (0, {"kind": ""}))[1]["kind"] == "adopt"]
        if not done:
            raise Refused("adopted", "This has already been decided, by a vote.")
        return _build_plan(council, done, None, [], me)
    if holds is not None and holds != ("" if adopted is None else format_operation_id(adopted.version)):
        raise Refused("motion-version", "Another text has been adopted in the meantime. Read that one first.")
    # A motion is for one change: from the text that is adopted now to this version. With another matter, or none, it
    # would bind other councils.
    # Include a text that is decided and waits for its epoch. Otherwise this motion would lapse when that epoch begins.
    decided = council.adopted(proposal.id)
    stands = adopted if decided is None or decided.version == version else decided
    about = find_proposed_matter(council, proposal, version) if matter is None else matter
    effect = Adopt(proposal.id, version, None if stands is None else stands.version, about)
    fitting = [
        fact
        for fact in moved
        if fact.id in council.pending().motions and get_adoption(fact).replaces == effect.replaces
    ]
    if len({get_adoption(fact).matter for fact in fitting}) > 1:
        names = PeopleNames(service, council)
        several = "; ".join(
            f"to {describe_motion(service, council, names, fact.body.effect)} ({format_operation_id(fact.id)[:_SHORT_ID_LENGTH]})"
            for fact in fitting
            if isinstance(fact.body, Move)
        )
        raise Refused(
            "motion-several",
            f"There are several motions for this text, which apply to different councils: {several}. Name the one that you mean.",
        )
    if matter is not None and any(get_adoption(fact).matter != matter for fact in fitting):
        raise Refused("matter-other", "Someone has already agreed to this text with another matter, or with none.")
    found = _build_plan(council, fitting, effect, [proposal.id, version], me)
    return replace(
        found, back=[] if council.charter.in_turn else list(_list_other_assents(council, proposal, version, me))
    )


def _list_other_assents(council: Council, proposal: Proposal, version: bytes, me: bytes) -> Iterator[str]:
    """Yield the ids of the operations in which a member (`me`) agreed to other versions of a proposal."""
    for motion in council.pending().motions.values():
        effect = motion.effect
        if isinstance(effect, Adopt) and effect.proposal == proposal.id and effect.version != version:
            given = [id for id, (member, _) in motion.assents.items() if member == me and id not in motion.withdrawn]
            yield from map(format_operation_id, given)


def _build_plan(
    council: Council, motions: list[GoverningOperation], effect: Admit | Adopt | None, needs: list[bytes], me: bytes
) -> AgreeingAnswer:
    """Return the operations that the member `me` has to sign in order to agree to a change.

    motions: the existing motions for this change.
    effect: the change, used to start a new motion if none of them is open.
    needs: the ids of the operations that a new motion has to depend on.
    """
    pending = council.pending().motions
    counts = {fact.id: council.count(pending[fact.id]) for fact in motions if fact.id in pending}
    given = {id: [one for one in count.assents if pending[id].assents[one][0] == me] for id, count in counts.items()}
    best = sorted(motions, key=lambda fact: -len(counts[fact.id].yes) if fact.id in counts else 0)
    return AgreeingAnswer(
        motions=[format_operation_id(fact.id) for fact in best],
        assent=[
            format_operation_id(id)
            for id, mine in given.items()
            if (not mine or counts[id].idle) and find_prior_join_motion(council, pending[id]) is None
        ],
        effect=effect_data(effect.data()) if effect is not None and not counts else None,
        needs=[format_operation_id(need) for need in needs] if not counts else [],
        given=[format_operation_id(one) for id, mine in given.items() if not council.passed(id) for one in mine],
    )
