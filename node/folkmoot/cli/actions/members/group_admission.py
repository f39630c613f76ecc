"""Admit several people at once: applicants, or a founding group whose keys are all on one computer."""

from collections.abc import Sequence

from folkmoot.cli.actions.founding import FoundedCouncil
from folkmoot.cli.actions.members.joining import submit_join_request
from folkmoot.cli.actions.motions.motions import list_own_assents
from folkmoot.cli.actions.motions.sole_decisions import check_not_alone
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.actions.wait_for_effect import wait_for_motion
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.client.enrolment import sign_first_admissions
from folkmoot.client.invitations import create_ticket
from folkmoot.client.motions import build_admission, plan_motion, sign_plans
from folkmoot.views.schemas import CouncilLine, MemberAnswer, MotionAnswer, RequestAnswer
from folkmoot_protocol.ids import parse_operation_id


def admit_applicants(signer: Signer, requests: Sequence[RequestAnswer]) -> list[str]:
    """Sign in favour of admitting each applicant, proposing a motion for those who have none yet.

    Return the ids of the motions, in the order of the requests.
    """
    signer.show_effects(build_admission(one.request).data() for one in requests)
    without_motion = [request for request in requests if not request.motions]
    plans = [plan_motion(signer, build_admission(one.request), [one.request]) for one in without_motion]
    if effects := [effect for plan in plans for effect in plan.list_unsupported()]:
        check_not_alone(signer, effects[0])
    motion_ids = sign_plans(signer, plans)
    motion_by_request = {request.request: motion for request, motion in zip(without_motion, motion_ids, strict=True)}
    proposed = {motion for request in requests for motion in request.motions}
    if not proposed:
        return [motion_by_request[request.request] for request in requests]
    assent_to_admissions(signer, [request for request in requests if request.motions], renews_idle=True)
    support = {motion: signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer) for motion in proposed}
    return [
        motion_by_request.get(request.request)
        or max(request.motions, key=lambda motion: (support[motion].state == "effective", support[motion].yes))
        for request in requests
    ]


def assent_to_admissions(signer: Signer, requests: Sequence[RequestAnswer], *, renews_idle: bool = False) -> None:
    """Agree to all open motions that admit these applicants, and submit the assents together.

    If they arrived one by one, each admission would raise the majority for the remaining ones.

    renews_idle: whether to agree again to a motion that has enough support, but needs one more signature
        to take effect.
    """
    from folkmoot_protocol.council.operations.kinds import Assent

    ids = {request.request for request in requests}
    pending = signer.client.get(f"{signer.path}/requests", list[RequestAnswer])
    wanted = {motion for request in pending if request.request in ids for motion in request.motions}
    unsigned = []
    for motion in signer.client.get(f"{signer.path}/motions", list[MotionAnswer]):
        if motion.motion not in wanted or motion.state != "open":
            continue
        if (renews_idle and motion.idle) or not list_own_assents(signer, motion):
            unsigned.append(motion)
    if unsupported := [motion for motion in unsigned if not motion.yes]:
        check_not_alone(signer, unsupported[0].effect)
    if unsigned:
        bodies = [(Assent(parse_operation_id(motion.motion)), [motion.motion]) for motion in unsigned]
        signer.sign_bodies("motion.assent", bodies)


def admit_founders(founded: FoundedCouncil, *, wait: bool) -> None:
    """Sign the founding members' requests to join, and admit them all at once while the founder is the only member.

    wait: whether to wait until they are members.
    founded: the new council, with its founder.
    """
    client = founded.client
    council = founded.council
    others = founded.people[1:]
    line = next(line for line in client.get("/v1/councils", list[CouncilLine]) if line.council == council)
    (me,) = client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])
    # The founders are named in the command, and have each entered a passphrase.
    signer = Signer(client, line, me, founded.name, lambda: founded.secrets, caller=CommandContext(yes=True))
    _, ticket = create_ticket(signer, len(others), None)
    request_ids = {submit_join_request(client, other, ticket, None, None, False).request for other in others}
    requests = client.get(f"{signer.path}/requests", list[RequestAnswer])
    names = {request.request: request.name for request in requests if request.request in request_ids}
    signer.show_effects(build_admission(request).data() for request in names)
    for motion in sign_first_admissions(signer, list(names)):
        if wait:
            wait_for_motion(client, signer.path, motion, None)
    if not wait:
        print_notes(
            "They become members as soon as the counting computers have recorded their admission. To check: moot council roll"
        )
