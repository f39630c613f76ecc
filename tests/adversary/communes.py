"""The member councils of a federation. Each has one person, who is also its delegate, but decides independently."""

from typing import Any

from folkmoot_protocol.council.voting.endorsement import build_endorsement_question
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import Person, Teller, attachment, small_charter
from tests.support.federations.federations import build_application, build_mandate, epochs_from, pack_epochs
from tests.vectors.council_histories import replace_tellers

from .logs import Log
from .scene import HOUR, Scene

DELEGATE = 5
"""The number of a delegate's first device."""


def apply_for_seat(scene: Scene, log: Log, name: str) -> bytes | None:
    """Found a commune unless it exists, and return the id of its application."""
    if name not in scene.communes:
        person = scene.add_device(Person(name), DELEGATE)
        commune = scene.communes[name] = Log(person, small_charter(name), (Teller(name),))
        commune.move(person, {"kind": "join", "parent": log.council.id})
        commune.move(person, build_mandate(commune, log, person))
        if len(scene.communes) % 2:
            commune.move(person, {"kind": "hand-up", "parent": log.council.id, "matter": "water", "handed": True})
        commune.epoch()
        commune.save()
    form = build_application(scene.communes[name])
    return log.write(scene.list_actors(log)[0].key, "seat.apply", form["body"], *form["contents"])


def list_seats(scene: Scene) -> dict[str, bytes]:
    seats = {link.council: seat for seat, link in scene.log.council.head.seats.items()}
    return {name: seats[one.council.id] for name, one in scene.communes.items() if one.council.id in seats}


def _open_commune(scene: Scene, name: str) -> Log:
    if (commune := scene.communes[name]) is scene.prepared_communes.get(name):
        scene.communes[name] = commune.rewind(len(commune.said))
    return scene.communes[name]


def _write_as_teller(scene: Scene, kind: str, body: dict[str, Any], *contents: Content) -> bytes | None:
    present = {teller.key for teller in scene.log.council.head.tellers}
    task = next(task for task in scene.list_tasks(scene.log) if task.key in present)
    return scene.log.write(task.seed, kind, body, *contents)


def _carry(scene: Scene, name: str) -> None:
    seat = list_seats(scene)[name]
    epochs = epochs_from(scene.communes[name], scene.log.council.head.seats[seat].number + 1)
    _write_as_teller(scene, "seat.carry", {"seat": seat, "epochs": 0}, Content(b"", pack_epochs(epochs)))


def decide_below(scene: Scene, name: str, effect: dict[str, Any]) -> None:
    """Let a commune decide something about the federation, and carry that upwards."""
    commune = _open_commune(scene, name)
    commune.move(commune.founder, {"parent": scene.log.council.id, **effect})
    commune.epoch()
    _carry(scene, name)


def lose_teller(scene: Scene, name: str) -> bytes:
    """Let a commune replace its teller by signatures, and return the digest of that epoch."""
    commune = _open_commune(scene, name)
    commune.tellers = (Teller(f"{name} {commune.council.head.number}"),)
    replace_tellers(commune, [commune.founder], *commune.tellers)
    _carry(scene, name)
    scene.tell("commune loses its teller", name)
    return commune.council.head.digest


def instruct(scene: Scene, ballot: bytes, answers: dict[str, str]) -> None:
    scene.tell("communes answer", answers)
    seats = list_seats(scene)
    for name, answer in answers.items():
        scene.diary.answers[ballot, scene.communes[name].council.id] = answer
        decide_below(scene, name, {"kind": "instruct", "ballot": ballot, "split": [[1, 1, answer]]})
    scene.run_tellers(scene.log)
    for name in answers:
        _write_as_teller(scene, "seat.tell", {"ballot": ballot, "seat": seats[name]})


def choose_answers(scene: Scene) -> dict[str, str]:
    names = list(list_seats(scene))
    scene.random.shuffle(names)
    yes = len(names) // 2 + scene.random.choice([-1, 0, 1, 1, 1, 2])
    return dict.fromkeys(names[:yes], "yes") | {name: "no" for name in names[yes:] if scene.chance(0.2)}


def ask_communes(scene: Scene, subject: bytes, lasts: int = 2 * HOUR, **more: Any) -> bytes | None:
    """Open an endorsement ballot, as a teller's node does."""
    log, rule = scene.log, scene.log.council.charter.endorsement
    if rule is None:
        return None
    question = build_endorsement_question(rule)
    body = {"title": 0, "epoch": log.council.head.digest, "deadline": log.clock + lasts, "endorses": subject, **more}
    body["question"] = {"rule": question.rule, "settings": dict(question.settings)}
    scene.asked.add(subject)
    scene.deadline = max(scene.deadline, body["deadline"])
    ballot = _write_as_teller(scene, "ballot.open", body, attachment("Do we endorse it?"))
    scene.run_tellers(log)
    return ballot
