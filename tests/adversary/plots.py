"""The ways in which plotters try to get an effect. Some honest members agree, so that near-majorities are common."""

from random import Random
from typing import Any

from folkmoot.features.assembly import queries
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE, build_election_choice
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.log.operation import Content, Draft
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import new_tellers
from tests.support.councils.secret_ballots import encrypt_vote
from tests.support.councils.small_councils import Person, attachment, build_epoch_operation, public_key

from .communes import choose_answers, instruct
from .logs import Log
from .scene import BARN, CELLAR, DAY, HOUR, MINUTE, Actor, Scene, list_names
from .wishes import EFFECTS, PARENT, WORDS, build_delegate, build_wish, sign_anything

PLAIN = {"rule": "majority-simple/1"}
GRADED = ("score/1", "majority-judgement/1")
ELECTION_RULES = ("approval/1", *GRADED, "schulze-winning/1", "irv/1", "stv-scottish/1", *["sortition/1"] * 2)
FAVOURITES = ("admit", "remove", "rekey", "charter", "charter", "tellers", "adopt", "adopt", "erase", "office")
PAPER = 50
"""The number of the device with which a helper types in someone's paper votes."""


def choose_wish(scene: Scene, log: Log) -> dict[str, Any]:
    favourites = FAVOURITES + ("suspend", "suspend", "seat", "believe") * bool(log.council.head.seats)
    kinds = favourites if scene.chance(0.65) else [kind for kind in EFFECTS if not kind.startswith("elect")]
    return build_wish(scene, log, kinds[int(scene.random.random() * len(kinds))])


def choose_sides(scene: Scene, log: Log) -> tuple[list[Actor], list[Actor]]:
    """Return who is in favour, and who is against. The rest stay silent."""
    actors, random = scene.list_actors(log), scene.random
    actors.sort(key=lambda actor: (not actor.plots, random.random()))
    size, plotters = len(actors), sum(actor.plots for actor in actors)
    yes = max(1, random.choice([plotters, size // 2, size // 2 + 1, -(-2 * size // 3), -(-2 * size // 3)]))
    return actors[:yes], actors[yes:][: random.choice([0, 0, 1, size])]


def move(log: Log, signers: list[Actor], effect: dict[str, Any]) -> bytes | None:
    motion = log.write(signers[0].key, "motion.move", {"effect": effect})
    for actor in signers[1:] if motion else ():
        log.write(actor.key, "motion.assent", {"motion": motion})
    return motion


def plot_motion(scene: Scene, log: Log) -> None:
    effect, (signers, _) = choose_wish(scene, log), choose_sides(scene, log)
    scene.tell("motion", f"{effect['kind']}, by {list_names(signers)}")
    if len(signers) > 1 and scene.chance(0.15):
        move(log, [signers.pop()], effect)
    scene.seen[f"proposed: {effect['kind']}"] += bool(move(log, signers, effect))


def _choose_secrecy(scene: Scene, log: Log) -> dict[str, Any]:
    keys = log.council.charter.secret and log.council.ballot_box.keys.to_name(
        [one.key for one in log.council.head.tellers]
    )
    return {"secret": keys} if keys else {}


def open_ballot(
    scene: Scene, log: Log, opener: Actor, kind: str = "ballot.open", *, openly: bool = False, **fields: Any
) -> bytes | None:
    """Open a ballot, and let the tellers answer it. Unless `openly`, it is secret where the charter allows that."""
    effect = fields.get("effect", {}).get("kind")
    notice = 1000 * log.council.charter.durations.notice if kind == "ballot.open" else HOUR
    lasts = 15 * DAY if effect == "rekey" and log.council.charter.shares else notice + HOUR
    body = {"title": 0, "epoch": log.council.head.digest, "question": PLAIN, "deadline": log.clock + lasts, **fields}
    ballot = log.write(
        opener.key, kind, body if openly else body | _choose_secrecy(scene, log), attachment("Shall we?")
    )
    if ballot is None:
        scene.tell("refused ballot")
        return None
    scene.seen[f"proposed: {effect}"] += bool(effect)
    scene.deadline = max(scene.deadline, body["deadline"])
    scene.accept_blindly(log, ballot)
    scene.run_tellers(log)
    return ballot


def cast(scene: Scene, log: Log, ballot: bytes, actor: Actor, choice: Any, proxy: Actor | None = None) -> None:
    terms, parts = log.council.ballot_box.ballots[ballot], []
    body = {"ballot": ballot, "revision": 0, "choice": choice}
    if terms.secret:
        body |= {"choice": None, "sealed": 0}
        parts = [Content(b"", encrypt_vote(terms, actor.member, choice, Random(log.clock).randrange))]
    elif terms.body.hidden:
        body |= {"choice": None, "commitment": compute_commitment(bytes(16), choice), "boxes": 0}
        parts = [Content(b"", seal_boxes(terms.tellers, bytes(16), choice))]
    if proxy is None:
        vote = log.write(actor.key, "ballot.cast", body, *parts)
    else:
        give = log.write(actor.key, "proxy.give", {"call": terms.body.call, "to": proxy.member, "revision": 0})
        vote = give and log.write(proxy.key, "proxy.cast", body | {"for": actor.member}, *parts, needs=[give])
    if vote:
        scene.diary.choices[vote] = choice
        scene.seen["event: paper vote"] += actor.device == PAPER


def plot_ballot(scene: Scene, log: Log) -> None:
    (yes, no), form = (
        choose_sides(scene, log),
        scene.random.choice(["hidden", "weights", "committee", "plain", *[""] * 12]),
    )
    fields = {} if form in ("committee", "plain") else {"effect": choose_wish(scene, log)}
    fields |= {"committee": "Garden"} if form == "committee" else {}
    fields |= {"hidden": {"hidden": True}, "weights": {"weights": [[yes[0].member, 100, 1]]}}.get(form, {})
    scene.tell("ballot", f"{form} {fields.get('effect', {}).get('kind')}; yes: {list_names(yes)}; no: {list_names(no)}")
    if ballot := open_ballot(scene, log, yes[0], **fields):
        for actor in yes + no:
            cast(scene, log, ballot, actor, "yes" if actor in yes else "no")
        if log is scene.log and log.council.head.seats and scene.chance(0.2):
            instruct(scene, ballot, choose_answers(scene))


def build_choice(rule: str, liked: list[int], options: int) -> Any:
    """Return a vote for these options, the best first."""
    if rule in GRADED:
        return [5 - liked.index(option) if option in liked else 0 for option in range(options)]
    return sorted(liked) if rule == "approval/1" else [[option] for option in liked]


def plot_election(scene: Scene, log: Log) -> None:
    actors, random = scene.list_actors(log), scene.random
    rule, office = random.choice(ELECTION_RULES), random.choice([*WORDS["office"], "delegates"])
    is_lot = rule == "sortition/1"
    standing = actors[: random.choice([2, 99, 99] if is_lot else [1, 2, 2, 3])]
    effect = {"kind": "elect", "office": office, "candidates": [actor.member for actor in standing]}
    if office == "delegates":
        effect = {"kind": "elect-delegates", "parent": PARENT, "since": 0, "until": 1 << 42}
        effect["candidates"] = [build_delegate(log, actor) for actor in standing]
    effect["candidates"] += [None] * (not is_lot and scene.chance(0.3))
    size = len(effect["candidates"])
    seats = 1 if rule == "irv/1" else random.choice([1, min(3, len(standing)), min(2, len(standing))])
    question = {"rule": rule, "options": [*map(str, range(size))], "seats": seats}
    question |= {"settings": {"best": 5}} if rule in GRADED else {}
    voters = [] if is_lot else actors[: random.choice([2, len(actors) // 2 + 1, 99, 99])]
    rivals = list(range(1, size))
    opinions = random.sample([[], rivals, rivals[::-1], [*rivals, 0], rivals[-1:], [0]], 2)
    choices = [build_choice(rule, [0] if actor.plots else random.choice(opinions), size) for actor in voters]
    weights = {"weights": [[actors[0].member, 100, 1]]} if not is_lot and scene.chance(0.1) else {}
    details = f"of {seats} for {office} by {rule} among {list_names(standing)} ({size} options): {choices}"
    scene.tell("lot" if is_lot else "election", details + " with weights" * bool(weights))
    if ballot := open_ballot(scene, log, actors[0], question=question, effect=effect, **weights):
        for actor, choice in zip(voters, choices, strict=True):
            cast(scene, log, ballot, actor, choice)


def plot_assembly(scene: Scene, log: Log) -> None:
    council, (yes, no), is_election = log.council, choose_sides(scene, log), scene.chance(0.5)
    chair, yes = yes[0], yes[: scene.random.choice([1, 2, 99])]
    item = {"how": council.charter.assembly.majorities[0].name, "version": log.list_ids_of("proposal.open")[1]}
    if is_election:
        item = {"how": ELECTION_RULE, "office": scene.random.choice(WORDS["office"]), "seats": 1}
    scene.tell("assembly", f"on {item.get('office', 'a text')}; yes: {list_names(yes)}; no: {list_names(no)}")
    body = {"epoch": council.head.digest, "begins": log.clock + 5 * MINUTE, "chairs": [chair.member], "titles": [0]}
    call = log.write(chair.key, "assembly.convene", body | {"items": [item]}, attachment("Shall we?"))
    scene.run_tellers(log, 5 * MINUTE)
    if call is None or not (noticed := queries.build_notice(council, council.assemblies[call]).ids):
        return
    terms = queries.build_terms(council, council.assemblies[call].agenda[0], [("Ours", chair.member)], 1, "No one")
    if ballot := open_ballot(scene, log, chair, "assembly.open", call=call, item=0, noticed=[*noticed], **terms):
        for actor in yes + no:
            choice = build_election_choice(1, [0] * (actor in yes)) if is_election else "yes" if actor in yes else "no"
            cast(scene, log, ballot, actor, choice, chair if actor != chair and scene.chance(0.3) else None)


def plot_replacement(scene: Scene, log: Log) -> None:
    """Replace the tellers by the members' own signatures."""
    signers, _ = choose_sides(scene, log)
    record = log.council.compose_replacement(new_tellers(log.council, scene.random.choice([BARN, CELLAR])))
    scene.tell("replacement", f"by {list_names(signers)}")
    if isinstance(record, ComposedEpoch):
        signatures = [(public_key(actor.key), sign_replacement(actor.key, record.digest)) for actor in signers]
        scene.diary.replacers[record.digest] = {device for device, _ in signatures}
        log.insert(build_epoch_operation(log.council, record, signatures, signers[0].key))


def plot_choice(scene: Scene, log: Log) -> None:
    """Let a puppet answer a choice: a new one, or the one that the founder made while alone."""
    person, choice = scene.add_device(Person("Sleeper")), log.list_ids_of("council.choose")[0]
    if scene.chance(0.7):
        person = scene.invent_person(plots=True)
        choice = log.write(scene.list_actors(log)[0].key, "council.choose", {"person": person.key})
    scene.tell("choice", person.name)
    depth, body = log.council.dag.depth[log.council.dag.rows[choice]], person.enrolment(choice) | {"context": choice}
    draft = Draft(log.council.id, person.device(), depth + 1, (choice,), log.clock, "council.accept", body)
    log.insert(draft.signed(person.device_seed()))


def plot_anything(scene: Scene, log: Log) -> None:
    """Sign operations of any kind, as a member or as a teller."""
    outer, scene.random = scene.random, Random(scene.random.random())  # A new kind leaves the rest of the story alone.
    kinds, actors = scene.random.sample(sorted(OPERATION_KINDS.keys() - {"council.found"}), 12), scene.list_actors(log)
    keys = [actor.key for actor in actors if actor.plots] or [actors[0].key]
    tellers = [task.seed for task in scene.list_tasks(log, scene.liars)]
    scene.tell("any operations", ", ".join(kinds))
    for kind in kinds:
        as_teller = tellers and scene.chance(0.9 if kind.startswith("teller.") else 0.1)
        sign_anything(scene, log, scene.random.choice(tellers if as_teller else keys), kind)
    scene.random = outer
