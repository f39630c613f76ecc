"""API routes that read a council's members, charter, history, motions and proposals, or prepare a new operation."""

import msgspec
from litestar import delete, get, post, put
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import ask_for_keys
from folkmoot.views.queries import councils
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.queries.discussion.change_summary import summarize_change
from folkmoot.views.queries.discussion.discussion_period import build_discussion_end
from folkmoot.views.queries.federation.implied_answers import add_implied_answer
from folkmoot.views.queries.federation.late_answers import fit_plan_to_tally
from folkmoot.views.queries.federation.tier_ballots import needs_delegates_vote
from folkmoot.views.queries.members.margin import find_margin
from folkmoot.views.queries.motions import motions
from folkmoot.views.queries.motions.motion_checks import add_key_warnings, check_motion_plan
from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot.views.queries.motions.yes_terms import build_terms
from folkmoot.views.queries.tellers import branches, teller_replacements
from folkmoot.views.queries.tellers.paused_teller import describe_resuming, list_parent_gaps
from folkmoot.views.queries.tellers.teller_exchange import build_exchange_answer
from folkmoot.views.queries.tellers.teller_waits import list_teller_waits
from folkmoot.views.schemas import (
    Accepted,
    AgreeingAnswer,
    BranchAsked,
    CharterAnswer,
    CouncilAnswer,
    CouncilLine,
    DraftAnswer,
    DraftAsked,
    EpochAnswer,
    InvitationAnswer,
    ListedNode,
    MemberAnswer,
    MotionAnswer,
    ProposalAnswer,
    ProposalLine,
    RecordAnswer,
    RecordAsked,
    ReplacementAnswer,
    RequestAnswer,
    RivalAnswer,
    SidesAnswer,
)
from folkmoot.views.schemas.mandates import MotionAsked
from folkmoot.views.schemas.margin import MarginAnswer
from folkmoot.views.schemas.teller_exchange import TellerExchangeAnswer
from folkmoot.views.schemas.teller_waits import TellerWait
from folkmoot.views.schemas.terms import TermsAnswer
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.light_client.instruction import check_instruction

_BASE = "/v1/councils/{council:str}"


@get("/v1/councils", sync_to_thread=False)
def list_councils(local: NodeDependency) -> list[CouncilLine]:
    """List the councils on this node."""
    lines = [councils.build_council_line(local.service, council) for council in local.service.councils.values()]
    return sorted(lines, key=lambda line: (line.name.casefold(), line.council))


@get(_BASE, sync_to_thread=False)
def one_council(local: NodeDependency, council: FromPath[str], digest: FromQuery[bool] = True) -> CouncilAnswer:
    """Return a council's name and purpose, its number of members, its offices, and its tellers (vote-counting nodes).

    digest: whether to compute `state_digest`, which takes about a second for a log of ten years. If false, that field
        is empty.
    """
    return councils.build_council_for_node(local, local.get_council(council), digest=digest)


@put(f"{_BASE}/away", sync_to_thread=False)
def put_away(local: NodeDependency, council: FromPath[str]) -> Accepted:
    """Hide a council from this node's list, for example because it has ended. The council itself does not change."""
    local.service.save_fact(councils.format_put_away_key(local.get_council(council).id), b"")
    return Accepted()


@delete(f"{_BASE}/away", status_code=200, sync_to_thread=False)
def take_out(local: NodeDependency, council: FromPath[str]) -> Accepted:
    """Unhide a council, so that it appears in this node's list of councils again."""
    local.service.save_fact(councils.format_put_away_key(local.get_council(council).id), None)
    return Accepted()


@get(f"{_BASE}/roll", sync_to_thread=False)
def roll(local: NodeDependency, council: FromPath[str]) -> list[MemberAnswer]:
    """List the council's current members, with their names, keys, devices and nodes."""
    return councils.list_members(local.service, local.get_council(council))


@get(f"{_BASE}/nodes")
async def nodes(local: NodeDependency, council: FromPath[str], ask: FromQuery[bool] = False) -> list[ListedNode]:
    """List the nodes that hold the council's log, tellers first.

    ask: first ask the nodes to which this one is not usually connected which rules they support, for up to 10 seconds.
    """
    if ask:
        await local.network.survey(local.get_council(council).head.listed())
    return councils.list_nodes(local.service, local.get_council(council), local.network)


@get(f"{_BASE}/charter", sync_to_thread=False)
def charter(local: NodeDependency, council: FromPath[str]) -> CharterAnswer:
    """Return the council's charter (its rules, such as majorities), and any decided one that is not yet in force."""
    return councils.build_charter_answer(local.service, local.get_council(council), local.config)


@get(f"{_BASE}/epochs", sync_to_thread=False)
def epochs(local: NodeDependency, council: FromPath[str], since: FromQuery[int] = -1) -> list[EpochAnswer]:
    """List the council's epochs (numbered, signed states) since its founding, with what each changed and why.

    since: only those after this number.
    """
    return councils.list_epochs(local.service, local.get_council(council), since)


@get(f"{_BASE}/rivals", sync_to_thread=False)
def rivals(local: NodeDependency, council: FromPath[str]) -> list[RivalAnswer]:
    """List signed states (epochs) that contradict this node's history of the council, and are kept as evidence.

    They exist if the tellers signed two different states with the same number.
    """
    return councils.list_rival_epochs(local.service, local.get_council(council))


@get(f"{_BASE}/sides")
async def split(local: NodeDependency, council: FromPath[str]) -> SidesAnswer:
    """Return the contradictory histories (branches) of a council whose tellers signed two.

    The response says which nodes follow each branch, and what this node would lose by switching. The nodes to
    which this one is not usually connected are asked first, for up to 10 seconds.
    """
    await local.network.survey(local.get_council(council).head.listed())
    return branches.build_branches(local.service, local.get_council(council))


@post(f"{_BASE}/branch", status_code=200, sync_to_thread=False)
def branch(local: NodeDependency, council: FromPath[str], data: JSONBody[BranchAsked]) -> Accepted:
    """Choose the history (branch) that this node follows after a council's tellers signed two contradictory ones."""
    if data.digest is None:
        local.service.stay_on_branch(local.get_council(council).id)
        return Accepted()
    try:
        digest = bytes.fromhex(data.digest)
    except ValueError as error:
        raise Malformed("digest", "A digest must have 64 hex digits.") from error
    council_id = local.get_council(council).id
    if data.now:
        local.service.switch_branch(council_id, digest)
        local.teller.restart_on_branch(council_id)
    else:
        local.service.choose_branch(council_id, digest)
    return Accepted()


@get(f"{_BASE}/margin", sync_to_thread=False)
def get_margin(local: NodeDependency, council: FromPath[str]) -> MarginAnswer | None:
    """Return how many members take part, and how many are needed; null with seats, with one voter, or while forming."""
    return find_margin(local.get_council(council), local.clock())


@get(f"{_BASE}/teller-waits", sync_to_thread=False)
def get_teller_waits(local: NodeDependency, council: FromPath[str]) -> list[TellerWait]:
    """List what is waiting for tellers, and for which of them, in this council and in those where it has a seat."""
    return list_teller_waits(local, local.service, local.get_council(council))


@get(f"{_BASE}/teller-exchange", sync_to_thread=False)
def get_teller_exchange(local: NodeDependency, council: FromPath[str]) -> TellerExchangeAnswer:
    """Return a change of tellers that keeps the others, if one is lost or the member councils' offers allow four."""
    return build_exchange_answer(local, local.get_council(council))


@get(f"{_BASE}/replacements", sync_to_thread=False)
def list_replacements(local: NodeDependency, council: FromPath[str]) -> list[ReplacementAnswer]:
    """List the proposals to replace the council's tellers (the nodes that count votes), and who has signed each."""
    return teller_replacements.list_replacements(local.service, local.get_council(council))


@post(f"{_BASE}/replacements", status_code=200)
async def replacement(local: NodeDependency, council: FromPath[str], data: JSONBody[RecordAsked]) -> RecordAnswer:
    """Return the record (new state of the council) with which members replace the tellers without their help.

    It takes effect once two thirds of the members have signed it.
    """
    tellers = teller_replacements.read_tellers(data.tellers)
    await local.service.teller_keys.ask(tellers, is_typed=True)
    return teller_replacements.build_replacement_record(local, local.get_council(council), data.profile, tellers)


@post(f"{_BASE}/teller", status_code=200)
async def teller(
    local: NodeDependency, council: FromPath[str], without: FromQuery[list[str] | None] = None
) -> Accepted:
    """Let this node's paused teller, which counts votes and signs decisions, sign for the council again.

    With this request, the caller confirms that the database has every operation that the teller signed before.

    without: the names or ids of parent councils that have not answered since a restore, and the digest of the last
        lost epoch that each parent has. The request is refused unless it names all of these.
    """
    target = local.get_council(council)
    if local.teller.find_silence_reason(target.id) is None:
        raise Refused(
            "not-silent", "This computer is already counting for that council, so there is nothing to resume."
        )
    await local.teller.recovery.wait_for_parents(target.id)
    gaps = list_parent_gaps(local, target)
    if remaining := [gap for gap in gaps if not gap.is_among(without or ())]:
        raise Refused(
            "parent-unheard" if remaining[0].lost is None else "lost-epochs",
            f"This computer is not counting yet: {local.teller.find_silence_reason(target.id, PeopleNames(local.service, target).node)}. {describe_resuming(local, target)}",
        )
    local.teller.go_on_without(target.id, [gap.id for gap in gaps])
    local.teller.resume_signing(target.id)
    return Accepted()


@get(f"{_BASE}/invitations", sync_to_thread=False)
def invitations(local: NodeDependency, council: FromPath[str]) -> list[InvitationAnswer]:
    """List the invitations to join the council: who created each, how many it has admitted, and when it expires."""
    return councils.list_invitations(local.service, local.get_council(council))


@get(f"{_BASE}/requests", sync_to_thread=False)
def requests(local: NodeDependency, council: FromPath[str]) -> list[RequestAnswer]:
    """List the open requests to join a council, with the motions to admit the applicants."""
    return councils.list_join_requests(local.service, local.get_council(council))


@get(f"{_BASE}/motions", sync_to_thread=False)
def list_motions(local: NodeDependency, council: FromPath[str]) -> list[MotionAnswer]:
    """List the council's motions, open ones first."""
    return motions.list_motions(local.service, local.get_council(council))


@get(f"{_BASE}/motions/{{motion:str}}", sync_to_thread=False)
def one_motion(local: NodeDependency, council: FromPath[str], motion: FromPath[str]) -> MotionAnswer:
    """Return a motion: the change that it proposes, who agrees, and whether it is open, has taken effect or lapsed."""
    target = local.get_council(council)
    fact = target.motions.get(parse_operation_id(motion))
    if fact is None:
        raise Refused("unknown-motion", f"There is no motion {motion} in this council's log on this computer.")
    return motions.build_motion_answer(local.service, target, PeopleNames(local.service, target), fact)


@get(f"{_BASE}/proposals", sync_to_thread=False)
def list_proposals(
    local: NodeDependency, council: FromPath[str], since: FromQuery[int] = 0, most: FromQuery[int | None] = None
) -> list[ProposalLine]:
    """List the council's proposals, the latest first.

    since: only those with a version signed after this time (ms).
    most: the maximum number to return.
    """
    return proposals.list_proposals(local.service, local.get_council(council), since, most)


@get(f"{_BASE}/proposals/{{proposal:str}}", sync_to_thread=False)
def one_proposal(
    local: NodeDependency,
    council: FromPath[str],
    proposal: FromPath[str],
    newest: FromQuery[int | None] = None,
    brief: FromQuery[bool] = False,
) -> ProposalAnswer:
    """Return a proposal with its versions, motions and comments.

    proposal: its id, or that of a version.
    newest: the number of latest comments to include; by default all.
    brief: whether to leave out the texts, comments, suggestions and warnings, and all of the motions but their ids.
    """
    target = local.get_council(council)
    id = parse_operation_id(proposal)
    stored = target.discussion.proposals.get(target.discussion.proposal_of.get(id, id))
    if stored is None:
        raise Refused("unknown-proposal", f"There is no proposal {proposal} in this council's log on this computer.")
    texts = () if brief else None
    answer = proposals.build_proposal_answer(local.service, target, stored, newest, brief=brief, texts=texts)
    return msgspec.structs.replace(answer, ripe=build_discussion_end(local, target, stored.id))


@get(f"{_BASE}/changes/{{version:str}}")
async def changes(
    local: NodeDependency, council: FromPath[str], version: FromPath[str], member: FromQuery[str | None] = None
) -> list[str]:
    """Return what a version changes, as lines for people to read. For a ballot, only whether a part is missing.

    member: the reader's membership. Without a text in force, the version that they last answered is compared.
    """
    target = local.get_council(council)
    id = parse_operation_id(version)
    me = None if member is None else parse_operation_id(member)
    return await summarize_change(local.service, target, id, me)


@get(f"{_BASE}/terms/{{operation:str}}", sync_to_thread=False)
def terms(local: NodeDependency, council: FromPath[str], operation: FromPath[str]) -> TermsAnswer:
    """Return what a yes covers: the rotas and closings that are attached to its text, and whether words are missing.

    operation: the id of an exact version, of a motion, or of a ballot in this council or one above it.
    """
    return build_terms(local.service, local.get_council(council), parse_operation_id(operation))


@post(f"{_BASE}/draft", status_code=200, sync_to_thread=False)
def draft(local: NodeDependency, council: FromPath[str], data: JSONBody[DraftAsked]) -> DraftAnswer:
    """Return the header fields that place a new operation in the log.

    `deps` are the operations that it depends on, including those that its body refers to. `depth` is one more than the
    greatest depth among them. `epoch` is the number of the council's latest signed state.
    """
    target = local.get_council(council)
    heads = local.service.get_heads(target.id, [parse_operation_id(need) for need in data.needs])
    return DraftAnswer(
        council=format_operation_id(target.id),
        deps=[format_operation_id(dep) for dep in heads.deps],
        depth=heads.depth,
        epoch=heads.epoch,
        epoch_digest=target.branch.links[heads.epoch].digest.hex(),
        now=local.service.clock(),
    )


@post(f"{_BASE}/motions/draft", status_code=200)
async def draft_motion(local: NodeDependency, council: FromPath[str], data: JSONBody[MotionAsked]) -> AgreeingAnswer:
    """Return what a member has to sign in order to support a change, whether or not someone has proposed it."""
    try:
        move = msgspec.convert({"effect": decode(data.effect, len(data.effect))}, Move, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Refused("effect", f"This is not a valid change: {error}") from error
    if isinstance(move.effect, Instruct) and (fault := check_instruction(move.effect.split, move.effect.allowed)):
        raise Refused(fault.rule, f"{fault.message[:1].upper()}{fault.message[1:]}")
    await ask_for_keys(local.service, move.effect, is_typed=True)
    target = local.get_council(council)
    me = parse_operation_id(data.membership)
    plan = build_motion_plan(target, move.effect, me, local.service.clock())
    check_motion_plan(local.service, target, move.effect, plan, local.network, dry_run=data.dry_run)
    plan = fit_plan_to_tally(local.service, target, move.effect, me, plan)
    plan = add_implied_answer(local.service, target, move.effect, plan)
    plan = msgspec.structs.replace(plan, by_vote=needs_delegates_vote(local.service, target, move.effect))
    return add_key_warnings(local.service, target, move.effect, plan)


ROUTES = [
    branch,
    changes,
    charter,
    draft,
    draft_motion,
    epochs,
    invitations,
    list_councils,
    list_motions,
    list_proposals,
    list_replacements,
    nodes,
    one_council,
    one_motion,
    one_proposal,
    put_away,
    terms,
    replacement,
    requests,
    rivals,
    roll,
    split,
    take_out,
    get_margin,
    get_teller_exchange,
    get_teller_waits,
    teller,
]
