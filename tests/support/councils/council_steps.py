"""The steps that a random council of the tests, a village, can take: one function per step.

A step is a tuple of small numbers, interpreted as far as it makes sense in the village's current state. So every list
of steps describes a village, and a failing list shrinks to a few steps.
"""

from collections.abc import Callable, Sequence
from typing import Any, Final

import msgspec

from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.epoch.record import ComposedEpoch, seal_epoch
from folkmoot_protocol.council.epoch.signatures import sign_epoch, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import TellersChange, enrolment_message, node_message
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    LEAVE_DOMAIN,
    NODE_DOMAIN,
    POSSESSION_DOMAIN,
    REVOCATION_DOMAIN,
    derive_public_key,
    sign,
)
from folkmoot_protocol.log.operation import Content, Draft
from tests.support.councils.operation_delivery import closure, deliver
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.random_councils import HALLS, NAMES, SITES, RandomCouncil, pick
from tests.support.councils.small_councils import Person, Teller, attachment, build_epoch_operation, seed

__all__ = ["STEPS", "Step", "exchange", "play_steps", "run_tellers", "sign_due_epoch"]

Step = tuple[int, int, int, int, int]
"""One step of a random council: its index in `STEPS`, the number of the copy in which it happens, and three numbers
that choose the details.
"""
Deed = Callable[[RandomCouncil, int, int, int, int], None]


def play_steps(steps: Sequence[Step], rules: str = NEWEST_RULES, among: Sequence[Deed] | None = None) -> RandomCouncil:
    """Return a random council, a village, in which these steps were taken, one after the other.

    rules: the version of the rules that its charter names at first.
    among: the functions from which steps are chosen, instead of `STEPS`.
    """
    village = RandomCouncil(rules)
    for action, at, who, what, how in steps:
        (among or STEPS)[action](village, at % SITES, who, what, how)
    return village


# --- discussion -------------------------------------------------------------------------------


def _comment(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    ids = v.ids(at)
    on = ids[what % len(ids)]
    needs = (on,) if how % 5 else ()
    v.write(at, v.author(at, who), "comment.write", {"on": on, "text": 0}, needs, old=how, contents=(attachment("so"),))


def _open(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    contents = (attachment(f"title {what % 3}"), attachment("text"))
    v.write(at, v.author(at, who), "proposal.open", {"title": 0, "text": 1}, old=how, contents=contents)


def _amend(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    version = v.one("version", what)
    proposal = v.sites[at].discussion.proposal_of.get(version, version)
    body = {"proposal": proposal, "replaces": version, "text": 0}
    v.write(at, v.author(at, who), "proposal.amend", body, (version,), old=how, contents=(attachment("more"),))


def _suggest(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    on = v.one("version" if how % 7 else "remark", what)
    body = {"on": on, "text": 0}
    v.write(at, v.author(at, who), "proposal.suggest", body, (on,), old=how, contents=(attachment("better"),))


def _open_talk(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    v.write(at, v.author(at, who), "talk.open", {"title": 0}, old=how, contents=(attachment(f"talk {what % 3}"),))


def _like_or_hide(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    on, yes = v.one("remark", what), how % 3 > 0
    kind, body = ("talk.like", {"likes": yes}) if how % 5 < 3 else ("talk.hide", {"hidden": yes, "reason": 0})
    v.write(at, v.author(at, who), kind, {"on": on, **body}, (on,), old=how, contents=(attachment("rude"),))


def _withdraw_proposal(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    proposal = v.one("proposal", what)
    author = v.devices.get(v.pool[proposal].operation.author) if proposal in v.pool and who % 3 else None
    v.write(
        at,
        author or v.author(at, who),
        "proposal.withdraw",
        {"proposal": proposal},
        (proposal,) * (who % 5 > 0),
        old=how,
    )


def _erase(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    target = v.one("version", what)
    author = v.devices.get(v.pool[target].operation.author) if target in v.pool and who % 3 else None
    body = {"operation": target, "attachments": [how % 3]}
    v.write(at, author or v.author(at, who), "talk.erase", body, (target,) * (who % 5 > 0), old=how)


# --- membership -------------------------------------------------------------------------------


def _invite(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    body: dict[str, Any] = {"key": derive_public_key(seed("invitation", len(v.secrets) + 1)), "uses": 1 + what % 2}
    if what % 5 == 4:
        body["expires"] = v.world.clock - 1
    v.write(at, v.author(at, who), "council.invite", body, old=how)


def _uninvite(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    invitation = v.one("invitation", what)
    v.write(at, v.author(at, who), "council.uninvite", {"invitation": invitation}, (invitation,), old=how)


def _request(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    invitation = v.one("invitation", what)
    if invitation not in v.sites[at]:
        return
    person = Person(pick(NAMES, who))
    context = v.one("invitation", 0) if how % 7 == 6 else invitation
    body = {**person.enrolment(context, how % 3), **person.listing(context)}
    v.world.clock += 1
    draft = Draft(
        v.founding.operation.id,
        derive_public_key(v.secrets[invitation]),
        v.pool[invitation].operation.depth + 1,
        (invitation,),
        v.world.clock,
        "council.request",
        body,
    )
    v.put(at, draft.signed(v.secrets[invitation]))


def _leave(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    member = v.member(at, who)
    if member is not None:
        membership, person, device = member
        grant = sign(person.seed, LEAVE_DOMAIN, leave_message(v.founding.operation.id, membership))
        v.write(at, device if what % 3 else v.author(at, what), "member.leave", {"grant": grant}, old=how)


def _declare_absence(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    member = v.member(at, who)
    if member is not None:
        _, _, device = member
        v.write(at, device, "member.absent", {}, old=how if what % 2 else 0)


def _return(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    members = v.sites[at].head.members
    away = [m for m in sorted(members) if members[m].absent and members[m].devices] or sorted(members)
    devices = sorted(members[pick(away, who)].devices) if away else []
    if devices:
        v.write(at, v.devices[pick(devices, what)], "member.return", {}, old=how if what % 2 else 0)


def _change_device(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    member = v.member(at, who)
    if member is None:
        return
    membership, person, _ = member
    device = person.device(what % 3)
    if what // 3 % 2:
        message = enrolment_message(membership, person.key, device)
        body = {
            "membership": membership,
            "device": device,
            "grant": sign(person.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(v.devices[device], POSSESSION_DOMAIN, message),
        }
        v.write(at, v.author(at, what), "device.enrol", body, old=how)
    else:
        grant = sign(person.seed, REVOCATION_DOMAIN, revocation_message(v.founding.operation.id, membership, device))
        body = {"membership": membership, "device": device, "grant": grant}
        v.write(at, v.author(at, what), "device.revoke", body, old=how)


def _change_node(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    member = v.member(at, who)
    if member is None:
        return
    membership, _, device = member
    secret = seed("a node", what % 3)
    node = derive_public_key(secret)
    if what // 3 % 2:
        possession = sign(secret, NODE_DOMAIN, node_message(membership, node))
        body: dict[str, Any] = {"node": node, "possession": possession, "addresses": [f"/ip4/10.0.0.{what % 5}/tcp/1"]}
        v.write(at, device, "node.enrol", body, old=how)
    else:
        listed = sorted(v.sites[at].head.members[membership].nodes) or [node]
        v.write(at, device, "node.revoke", {"node": pick(listed, what)}, old=how)


# --- motions ----------------------------------------------------------------------------------


def _write_motion(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Write a random motion, and up to six members' agreements to it.

    at: the copy of the council in which they are written.
    who, what, how: random numbers that choose the details.
    """
    effect, needs = _effect(v, at, what, how)
    _move(v, at, v.author(at, who), effect, needs, v.enrolled(at)[: who // 8 % 7], how)


def _move(
    v: RandomCouncil,
    at: int,
    author: bytes,
    effect: dict[str, Any],
    needs: tuple[bytes, ...],
    by: list[bytes],
    old: int,
) -> None:
    before = len(v.named["motion"])
    v.write(at, author, "motion.move", {"effect": effect}, needs, old=old)
    for motion in v.named["motion"][before:]:
        for device in by:
            v.write(at, v.devices[device], "motion.assent", {"motion": motion}, (motion,))


def _decide(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Write a random motion and everyone's agreement to it, and let the tellers sign the change that follows.

    All this happens in the first copy of the council, whatever `at` says.

    who, what, how: random numbers that choose the motion.
    """
    effect, needs = _effect(v, 0, what, how)
    by = v.enrolled(0)
    _move(v, 0, v.devices[pick(by, who)], effect, needs, by, 0)
    sign_due_epoch(v, 0, who, what, 0)


def _change_rules(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let everyone agree to another version of the rules, newer or older. The tellers may sign the change at once."""
    current, by = v.sites[0].head.charter, v.enrolled(0)
    charter = {**current.data(), "rules": [pick(list(ORDINARY_RULES)[::-1], what)]}
    _move(
        v, 0, v.devices[pick(by, who)], {"kind": "charter", "charter": charter, "replaces": current.digest()}, (), by, 0
    )
    if how % 3 < 2:
        sign_due_epoch(v, 0, who, what, 0)


def _effect(v: RandomCouncil, at: int, what: int, how: int) -> tuple[dict[str, Any], tuple[bytes, ...]]:
    site, rest = v.sites[at], what // 8
    match what % 8:
        case 0 | 1:
            request = v.one("request", rest)
            return {"kind": "admit", "request": request}, (request,)
        case 2:
            members = sorted(site.head.members) or [Membership(site.id)]
            return {"kind": "remove", "membership": pick(members, rest)}, ()
        case 3:
            changes: dict[str, Any] = {"purpose": f"purpose {rest % 2}", "tellers": site.head.profile}
            if rest % 4 == 3:
                changes["size"] = {"min": 1 + rest % 8}
            if rest % 7 == 6:
                changes["name"] = " "
            if rest % 5 == 4:
                changes["rules"] = [pick(list(ORDINARY_RULES), rest // 5)]
            charter = v.world.charter.data()
            charter |= {**changes, "size": {**charter["size"], **changes.get("size", {})}}
            return {"kind": "charter", "charter": charter, "replaces": site.head.charter.digest()}, ()
        case 4:
            return _pick_tellers(site, rest), ()
        case 5:
            member = v.member(at, rest)
            if member is not None:
                membership, person, _ = member
                fresh = Person(person.name, (person.number + 1) % 3)
                body = fresh.enrolment(membership, how % 3)
                return {"kind": "rekey", "membership": membership, "replaces": person.key, **body}, ()
            return {"kind": "remove", "membership": site.id}, ()
        case 6:
            version = v.one("version", rest)
            proposal = site.discussion.proposal_of.get(version, version)
            adopted = site.head.adopted.get(proposal)
            effect = {"kind": "adopt", "proposal": proposal, "version": version}
            return effect | ({} if adopted is None else {"replaces": adopted.version}), (version,)
        case _:
            target = v.one("version", rest)
            return {"kind": "erase", "operation": target, "attachment": how % 2}, (target,)


def _pick_tellers(site: Council, number: int) -> dict[str, Any]:
    has_three = number % 2
    halls = [pick(HALLS, number // 2 + offset) for offset in range(3 if has_three else 1)]
    return {
        "kind": "tellers",
        "profile": "3-absence" if has_three else "1",
        "tellers": [Teller(hall).keys(site.id) for hall in halls],
        "replaces": site.head.tellers_digest(),
    }


def _assent(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    motion = v.one("motion", what)
    v.write(at, v.author(at, who), "motion.assent", {"motion": motion}, (motion,) * (who % 9 > 0), old=how)


def _withdraw(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    assent = v.one("assent" if what % 2 else "motion", what // 2)
    author = v.devices.get(v.pool[assent].operation.author) if assent in v.pool and who % 3 else None
    v.write(at, author or v.author(at, who), "motion.withdraw", {"assent": assent}, (assent,), old=how)


def _write_invalid(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Write an operation of an unknown kind, or one that is invalid or out of place.

    at: the copy of the council in which it is written.
    who, what, how: random numbers that choose the operation.
    """
    kinds: list[tuple[str, dict[str, Any]]] = [
        ("garden.plan", {"beds": what % 3}),
        ("merge", {}),
        ("comment.write", {"on": 7}),
        ("council.invite", {"key": b"short", "uses": 1}),
        ("member.leave", {"grant": bytes(64), "more": True}),
        ("council.found", dict(v.founding.operation.body)),
        ("motion.move", {"effect": {"kind": "crown", "king": "me"}}),
        ("council.request", {}),
    ]
    kind, body = pick(kinds, what)
    v.write(at, v.author(at, who), kind, body, old=how)


# --- ballots ----------------------------------------------------------------------------------


def _open_ballot(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Open a ballot for the next few seconds, which may change the council if it is adopted.

    at: the copy of the council in which it is opened.
    who, what, how: random numbers that choose the details.
    """
    site = v.sites[at]
    effect, needs = _effect(v, at, what, how)
    body = {
        "epoch": site.head.digest,
        "question": {"rule": "majority-simple/1"},
        "title": 0,
        "deadline": v.world.clock + 1000 * (2 + how % 8),
        **({"effect": effect} if what % 3 else {}),
    }
    old = how if how % 7 == 6 else 0
    v.write(at, v.author(at, who), "ballot.open", body, needs if what % 3 else (), old=old, contents=(attachment("?"),))


def _cast(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    ballot = v.one("ballot", what)
    body = {"ballot": ballot, "revision": 0, "choice": pick(("yes", "no", "abstain", "perhaps"), how)}
    needs: tuple[bytes, ...] = (ballot,)
    if how % 5 == 4:
        earlier = v.one("cast", what)
        body |= {"revision": 1, "replaces": earlier}
        needs = (ballot, earlier)
    v.write(at, v.author(at, who), "ballot.cast", body, needs, old=how)


def run_tellers(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let all tellers, including former ones, do their tasks for ballots several times, in the first copy of the
    council.

    what, how: random numbers that choose how often, and how many seconds pass before. The others are not used.
    """
    v.world.clock += 1000 * (how % 8)
    for _ in range(1 + what % 12):
        for hall in HALLS:
            for action in list(v.duties[hall].deeds(v.world.clock)):
                contents = tuple(Content(b"", part) for part in action.parts)
                v.write(0, Teller(hall).seed, action.kind, action.body, action.needs, contents=contents)


def _poll(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Run a ballot from its opening until its result takes effect, as far as the tellers allow it.

    All this happens in the first copy of the council, whatever `at` says.

    who, what, how: random numbers that choose the details.
    """
    before = len(v.named["ballot"])
    _open_ballot(v, 0, who, what, 0)
    for ballot in v.named["ballot"][before:]:
        run_tellers(v, 0, 0, 1, 0)
        for device in v.enrolled(0)[: 1 + how % 6]:
            body = {"ballot": ballot, "revision": 0, "choice": "yes" if how % 3 else "no"}
            v.write(0, v.devices[device], "ballot.cast", body, (ballot,))
    run_tellers(v, 0, 0, 11, 7)
    if what % 5:
        sign_due_epoch(v, 0, who, what, 0)


# --- epochs -----------------------------------------------------------------------------------


def _sign_as_quorum(v: RandomCouncil, record: ComposedEpoch) -> list[tuple[bytes, bytes]]:
    """Sign an epoch (the next numbered state of the council) as the smallest sufficient number of current tellers.

    Return the key and the signature of each.
    """
    seeds = {Teller(hall).key: Teller(hall).seed for hall in HALLS}
    head = v.sites[0].head
    keys = [teller.key for teller in head.tellers][: TELLER_PROFILES[head.profile].q]
    return [(key, sign_epoch(seeds[key], record.digest)) for key in keys]


def sign_due_epoch(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let the tellers sign the epoch (the next numbered state of the council) that is due, and submit it in one
    operation or more.

    It builds on the latest operations or on older ones. Only the first copy of the council is used, whatever `at` says.
    who, what, how: random numbers that choose the details.
    """
    site = v.sites[0]
    ids = v.ids(0)
    basis = None
    if how % 3 == 2:
        basis = sorted({site.branch.links[-1].operation, ids[what % len(ids)]})
    record = site.compose(basis)
    if record is not None:
        _publish_epoch(v, record, _sign_as_quorum(v, record), who, what)


def _replace_tellers(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let the members replace the council's tellers, or do nothing in three of four cases.

    at: not used.
    who, what, how: random numbers that choose who signs, the new tellers, and whether anything happens.
    """
    if how % 4:
        return
    site = v.sites[0]
    data = {key: value for key, value in _pick_tellers(site, what).items() if key != "kind"}
    effect = msgspec.convert(data, TellersChange, builtin_types=(bytes,))
    record = site.compose_replacement(effect)
    if isinstance(record, Refusal):
        return
    members = site.head.members
    devices = [min(members[m].devices) for m in sorted(members) if members[m].devices]
    signatures = [(device, sign_replacement(v.devices[device], record.digest)) for device in devices[who % 2 :]]
    _publish_epoch(v, record, signatures, who, what)


def _publish_epoch(
    v: RandomCouncil, record: ComposedEpoch, signatures: list[tuple[bytes, bytes]], who: int, what: int
) -> None:
    site = v.sites[0]
    first = Teller(pick(HALLS, who)).seed if who % 3 else v.author(0, who // 3)
    serving = [Teller(hall).seed for hall in HALLS if Teller(hall).key in {teller.key for teller in site.head.tellers}]
    before = site.head.number
    # The current tellers come last, so that an epoch that was signed is always published.
    for author in [first, *[Teller(hall).seed for hall in HALLS[: what % 5]], *serving]:
        if site.head.number == before or what % 4 == 3:
            v.put(0, build_epoch_operation(site, record, signatures, author))


def _republish_epoch(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Submit an old epoch (a numbered, signed state of the council) once more.

    at, who, what, how: random numbers that choose the epoch and the details.
    """
    site = v.sites[at]
    envelope = pick(v.carried, what)
    old = envelope.operation
    if any(dep not in site for dep in old.deps):
        return
    author = v.author(at, who) if how % 2 else pick(list(v.devices.values()), who)
    deps = old.deps if how % 3 else tuple({*old.deps, pick(v.ids(at), how)})
    v.world.council = site
    contents = tuple(content for content in envelope.contents if content is not None)
    v.put(at, v.world.draft(author, old.kind, old.body, contents=contents, deps=deps))


def _forge_epoch(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Let the tellers sign an invalid epoch (the next numbered state of the council), with more or fewer changes than
    the operations justify.

    at: not used.
    who, what, how: random numbers that choose the details.
    """
    site = v.sites[0]
    record = site.compose()
    effects = [dict(effect) for effect in record.effects] if record is not None else []
    if what % 2 and effects:
        effects.pop(how % len(effects))
    else:
        effects.append({"kind": "remove", "membership": site.id, "reason": site.id, "assents": []})
    heads = site.draft()
    assert isinstance(heads, Heads)
    basis = heads.deps if record is None else record.basis
    forged = seal_epoch(site.head, basis, effects, site.head)
    v.put(0, build_epoch_operation(site, forged, _sign_as_quorum(v, forged), Teller("hall").seed))


# --- syncing ----------------------------------------------------------------------------------


def exchange(v: RandomCouncil, at: int, who: int, what: int, how: int) -> None:
    """Send one copy of the council everything that another copy holds, or only one operation and everything that it
    builds on.

    at: the copy that receives.
    who, what, how: random numbers that choose the sender and the operation.
    """
    other = who % SITES
    news = v.here[other]
    if how % 3 == 2:
        news = closure(news, [news[what % len(news)].operation.id])
    receiver = v.sites[at]
    fresh = [envelope for envelope in news if envelope.operation.id not in receiver]
    outcomes = deliver(receiver, fresh)
    v.here[at] += [envelope for envelope in fresh if isinstance(outcomes.get(envelope.operation.id), InsertedOperation)]


STEPS: Final[tuple[Deed, ...]] = (
    exchange,
    sign_due_epoch,
    _write_motion,
    _assent,
    _comment,
    _open,
    _amend,
    _withdraw_proposal,
    _erase,
    _invite,
    _uninvite,
    _request,
    _leave,
    _declare_absence,
    _return,
    _change_device,
    _change_node,
    _withdraw,
    _write_invalid,
    _replace_tellers,
    _republish_epoch,
    _forge_epoch,
    _open_ballot,
    _cast,
    run_tellers,
    _write_motion,
    sign_due_epoch,
    exchange,
    _decide,
    _decide,
    _decide,
    _request,
    _leave,
    _comment,
    _poll,
    _poll,
    _cast,
    run_tellers,
    _suggest,
    _open_talk,
    _like_or_hide,
    _change_rules,
)
"""Every step that a random council, a village, can take.

Each is called with the village, the number of the copy in which it happens, and three random numbers that choose the
details.
"""
