"""Build a council's history for the vector of quick questions, which members answer with one press."""

from typing import Any

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person

__all__ = ["quick_questions_history"]


def quick_questions_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about quick questions.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    until = 1_900_000_000_000

    def ask(who: Person, **body: Any) -> bytes:
        return world.say(who, "quick.ask", {"title": 0, "until": until, **body}, texts=("Soup?",))

    def say(who: Person, on: bytes, *says: tuple[int, str]) -> bytes:
        return world.say(who, "quick.say", {"ask": on, "says": [list(one) for one in says]}, (on,))

    plain, soup = ask(ada), ask(ben, answers=["Pizza", "Soup", "Çorba", "شوربة"])
    several = ask(cyd, answers=["Pizza", "Soup"], several=True)
    days = ask(ada, answers=["2027-03-01", "2028-02-29 19:00"], days=True)
    for wrong in (["2027-02-29"], ["2027-03-01 24:00"], ["1 March"], []):
        ask(ada, answers=wrong, days=True)
    ask(ada, answers=["Soup", "Soup"])
    ask(ada, answers=[""])
    say(ben, plain, (0, "yes"))
    say(ben, plain, (1, "yes"))
    say(ben, soup, (1, "yes"))
    say(ben, soup, (0, "no"), (1, "yes"))
    say(ben, soup, (0, "yes"), (1, "yes"))
    say(ben, soup, (1, "no"), (0, "yes"))
    say(cyd, several, (0, "yes"), (1, "if need be"))
    answer = say(cyd, days, (0, "yes"), (1, "if need be"))
    say(cyd, answer, (0, "yes"))
    say(cyd, days, (0, "perhaps"))
    world.say(cyd, "quick.say", {"ask": days, "says": [[0, "yes"]]}, deps=(plain,))
    world.say(ben, "quick.end", {"ask": days}, (days,))
    world.say(ada, "quick.end", {"ask": days}, (days,))
    world.say(ada, "quick.end", {"ask": plain, "back": True}, (plain,))
    world.say(ada, "quick.end", {"ask": plain}, (plain,))  # only the first end counts
    world.insert(world.draft(world.teller.seed, "quick.say", {"ask": soup, "says": [[0, "yes"]]}, (soup,)))
    return world.said[0], world.said[1:]
