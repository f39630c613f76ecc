"""Build a council's history for the vector of group orders."""

from typing import Any

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person

__all__ = ["orders_history"]


def orders_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about group orders.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd", rules=["folkmoot/1"])

    def say(who: Person, what: str, *needs: bytes, **body: Any) -> bytes:
        return world.say(who, f"order.{what}", body, needs)

    def open_order(who: Person, **more: Any) -> bytes:
        articles = [["Flour", "kg", 2749, 25, 0], ["Oil", "l", 900, 1, 4]]
        body = {"title": 0, "until": 1, "money": "EUR", "articles": articles, **more}
        return world.say(who, "order.open", body, texts=("Flour and oil",))

    first, second = open_order(ada), open_order(ben)
    for wrong in (
        {"money": "eur"},
        {"articles": []},
        {"articles": [["", "kg", 1, 1, 0]]},
        {"articles": [["Tea", "", 1, 0, 0]]},
    ):
        open_order(ada, **wrong)
    say(ada, "longer", first, order=first, until=2)
    say(ben, "longer", first, order=first, until=2)
    wants = say(ben, "say", first, order=first, wants=[[0, 5, 8], [1, 0, 2]])
    other = say(cyd, "say", first, order=first, wants=[])
    other_order_request = say(cyd, "say", second, order=second, wants=[[1, 1, 1]])
    later = say(ben, "say", first, order=first, wants=[[0, 1, 1]])
    for rows in ([[1, 0, 1], [0, 1, 1]], [[0, 1, 1], [0, 1, 1]], [[2, 1, 1]], [[0, 2, 1]]):
        say(cyd, "say", first, order=first, wants=rows)
    say(cyd, "say", wants, order=wants, wants=[])
    world.say(cyd, "order.say", {"order": first, "wants": []}, deps=(second,))
    say(ben, "sent", first, wants, order=first, says=[wants])
    say(ada, "sent", first, wants, later, order=first, says=[wants, later])
    say(ada, "sent", first, other_order_request, order=first, says=[other_order_request])
    say(ada, "sent", first, order=first, says=[first])
    say(ada, "sent", first, wants, other, order=first, says=[wants, other], besides=500)
    say(ada, "came", first, order=first, came=[[0, 24, 2800]], besides=490)
    say(ben, "came", first, order=first, came=[])
    for rows in ([[0, 1, 1], [0, 1, 1]], [[2, 1, 1]]):
        say(ada, "came", first, order=first, came=rows)
    world.insert(world.draft(world.teller.seed, "order.longer", {"order": first, "until": 3}, (first,)))
    # Distribution: someone takes more than she wants, one pack is too many, and fewer arrived than were sent.
    articles = [
        ["Flour", "kg", 2749, 25, 0],
        ["Oil", "l", 997, 1, 4],
        ["Rice", "kg", 1999, 10, 0],
        ["Tea", "", 0, 1, 0],
    ]
    third = open_order(ada, articles=articles)
    wishes = [
        (ada, [[0, 9, 12], [1, 2, 2], [2, 7, 7]]),
        (ben, [[0, 8, 20], [1, 1, 3], [2, 4, 4], [3, 1, 1]]),
        (cyd, [[0, 1, 9], [1, 1, 1]]),
    ]
    for who, wants in wishes:
        say(who, "say", third, order=third, wants=wants)
    fourth = open_order(ben, articles=articles)
    requests = [say(who, "say", fourth, order=fourth, wants=wants) for who, wants in wishes]
    sent = say(ben, "sent", fourth, *requests, order=fourth, says=requests, besides=1001)
    say(ben, "came", fourth, sent, order=fourth, came=[[0, 23, 2500]], besides=1000)
    return world.said[0], world.said[1:]
