"""Build the histories for the vectors of idea questions and of surveys."""

from typing import Any

from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import found_with_members, leave
from tests.support.councils.small_councils import Person

__all__ = ["ideas_history", "surveys_history"]


def ideas_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about idea questions, to which all members add ideas.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd, dov) = found_with_members(
        "Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )

    def ask(who: Person, *needs: bytes, **body: Any) -> bytes:
        return world.say(who, "topic.ask", {"title": 0, "until": 1_900_000_000_000, **body}, needs, texts=("Noise?",))

    def add(who: Person, on: bytes, *sources: bytes, needs: tuple[bytes, ...] = ()) -> bytes:
        body = {"ask": on, "title": 0, "text": 1, **({"from": sorted(sources)} if sources else {})}
        return world.say(who, "topic.idea", body, (on, *sources, *needs), texts=("Felt", "Under all chairs"))

    def mark(who: Person, on: bytes, **says: str) -> bytes:
        rows = sorted([named[name], word] for name, word in says.items())
        return world.say(who, "topic.mark", {"ask": on, "marks": rows}, (on, *(id for id, _ in rows)))

    def erase(who: Person, operation: bytes, *attachments: int) -> None:
        world.say(who, "talk.erase", {"operation": operation, "attachments": list(attachments)}, (operation,))

    noise = ask(ada)
    other = ask(ben, noise, **{"from": noise})
    world.say(ben, "topic.ask", {"title": 0, "until": 0, "from": other}, deps=(noise,), texts=("So?",))
    felt, rugs, music = add(ada, noise), add(ben, noise), add(cyd, noise)
    foreign = add(ada, other)
    named = {"ask": noise, "felt": felt, "rugs": rugs, "music": music, "foreign": foreign, "other": other}
    mark(ben, noise, felt="yes", music="no", ask="if need be")
    mark(ben, noise, music="if need be")
    mark(cyd, noise, felt="no", rugs="no", music="no")
    mark(dov, noise, ask="yes")
    mark(dov, noise, foreign="yes")
    mark(dov, noise, other="yes")
    for wrong in ([felt, rugs] if felt > rugs else [rugs, felt], [felt, felt]):
        rows = [[id, "yes"] for id in wrong]
        world.say(dov, "topic.mark", {"ask": noise, "marks": rows}, (noise, felt, rugs))
    world.say(dov, "topic.mark", {"ask": felt, "marks": [[felt, "yes"]]}, (felt,))
    # Cyd merges three ideas, which replaces only her own. Ada replaces an idea twice, and erases the middle one.
    both = add(cyd, noise, felt, rugs, music)
    add(cyd, noise, foreign)
    first = add(ada, noise)
    second = add(ada, noise, first)
    third = add(ada, noise, second)
    erase(ada, second, 0)
    gone = add(ben, noise, rugs)
    erase(ben, gone, 0, 1)
    erase(cyd, both, 1)
    for _ in range(6):
        add(dov, noise)
    for who, on in ((ada, both), (ben, both), (cyd, third), (dov, noise)):
        world.say(who, "topic.hide", {"on": on, "hidden": True, "reason": 0}, (on,), texts=("Rude.",))
    world.say(ben, "topic.hide", {"on": third, "hidden": True}, (third,))
    world.say(ben, "topic.hide", {"on": third, "hidden": False}, (third,))
    world.say(ben, "topic.end", {"ask": noise}, (noise,))
    world.say(ada, "topic.end", {"ask": noise}, (noise,))
    world.say(ben, "topic.end", {"ask": other, "back": True}, (other,))
    erase(ada, ask(ada), 0)
    leave(world, cyd)  # her marks no longer count, and her ideas stay
    world.epoch()
    world.insert(world.draft(world.teller.seed, "topic.end", {"ask": noise}, (noise,)))
    return world.said[0], world.said[1:]


def surveys_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with each kind of operation about surveys, with an effect and without one."""
    world, (ada, ben, _) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    body = {"title": 0, "statements": ["The last bus waits", "Bicycles ride free"], "until": 1_900_000_000_000}
    ask = world.say(ada, "survey.ask", body, texts=("The bus",))
    world.say(ada, "survey.ask", {**body, "statements": ["The last bus waits"] * 2}, texts=("The bus",))
    parts = dict.fromkeys(("founding", "epochs", "record", "signatures", "opening"), 0)
    for on in (ask, world.council.id):
        sums = {"ask": on, "seat": bytes(32), **parts}
        world.insert(world.draft(ben.device_seed(), "survey.sum", sums, (on,), contents=(Content(b"", b"\x80"),)))
    for who in (ben, ada):
        world.say(who, "survey.end", {"ask": ask, "back": True}, (ask,))
    return world.said[0], world.said[1:]
