"""Build a council's history under version 5 of the rules, whose only teller is rarely running."""

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import leave, revoke
from tests.support.councils.deciding_councils import V3World, cashier_effect
from tests.support.councils.program_keys import Bot, draft_comment, enrol
from tests.support.councils.small_councils import Person, World, seed
from tests.vectors.council_histories import cast_in_ballot, charter_change, run_tellers

__all__ = ["rules_v5_history"]

DAY = 86_400_000


def rules_v5_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with votes whose end the teller misses, once or twice.

    It also has texts that are erased while others adopt them, programs that may comment, and changes to older rules and
    back.
    """
    street = V3World("Ben", "Cyd", "Dov", "Eve", rules=["folkmoot/5"])
    _votes(street)
    _texts(street)
    _switch_rules(street)
    _enrol_programs(street)
    return street.world.said[0], street.world.said[1:]


def _miss_deadlines(street: V3World, times: int) -> None:
    """Let the council's teller start a day after the end of a vote, `times` times."""
    for _ in range(times):
        street.world.clock += DAY + 700_000
        run_tellers(street.world, street.duty, 60)


def _votes(street: V3World) -> None:
    elected = street.vote(cashier_effect(street, "Ben"))
    street.say(elected, "yes", "yes", "no", "yes")
    few = street.vote(None)
    street.say(few, "yes")
    _miss_deadlines(street, 2)
    street.sleep()


def _adopt(street: V3World, text: bytes, *, erased: bool, late: bool) -> None:
    """Let three of five members assent to a text, the last one without having received the latest operations.

    text: the id of the proposal.
    erased: whether the author erases the text.
    late: whether she has received the deciding assent when she does so.
    """
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    motion = world.move(ada, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    heads = {motion, world.assent(ben, motion)}
    remark = world.say(eve, "comment.write", {"on": text, "text": 0}, (text,), texts=("I take this back.",))
    body = {"operation": text, "attachments": [0, 1]}
    if erased and not late:
        world.say(eve, "talk.erase", body, (text, remark))
    last = world.say(dov, "motion.assent", {"motion": motion}, deps=tuple(sorted(heads)))
    if erased and late:
        world.say(eve, "talk.erase", body, (text, last))
    world.assent(cyd, motion)
    street.sleep()


def _texts(street: V3World) -> None:
    for erased, late in ((False, False), (True, False), (True, True)):
        _adopt(street, street.world.proposal(street.people[4]), erased=erased, late=late)


def _enrol_programs(street: V3World) -> None:
    """Authorize two programs to comment; one is revoked, and the owner of the other leaves."""
    world, (ada, ben, cyd, *_) = street.world, street.people
    for owner, name in ((ben, "bot"), (cyd, "clock")):
        enrol(world, owner, bot=seed(name), by=ada)
    enrol(world, ben, ["ballot.cast"], bot=seed("voter"))
    street.sleep()
    for name in ("bot", "clock"):
        comment = draft_comment(world, seed(name))
        assert isinstance(world.insert(comment), InsertedOperation)
    revoke(world, Bot("Ben"), carrier=ada)
    leave(world, cyd)
    street.sleep()


def _switch_rules(street: V3World) -> None:
    """Change to an older version of the council's rules and back.

    Decisions after each change wait until the teller has signed it, and are judged by its rules.
    """
    world: World = street.world
    for rules in ("folkmoot/4", "folkmoot/5"):
        street.decide(5, charter_change(world, rules=[rules]))
        _adopt(street, world.proposal(street.people[4]), erased=True, late=False)
        ballot = street.vote(None)
        cast_in_ballot(world, ballot, Person("Ada"), "yes")
        _miss_deadlines(street, 4)
