"""Authorise a program to write for a member, and write as that program."""

from folkmoot_protocol.council.operations.members import program_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person, World, attachment, public_key, seed

BOT = seed("bot")
COMMENTS = ["comment.write"]


def enrol(
    world: World,
    owner: Person,
    kinds: list[str] = COMMENTS,
    *,
    bot: bytes = BOT,
    by: Person | None = None,
    **changed: bytes,
) -> bytes:
    """Let `owner` allow a program to write operations of these kinds, and return the enrolment's id.

    bot: the seed of the program's key.
    by: the member who publishes the enrolment, if not the owner.
    changed: other fields of the operation.
    """
    member, key = membership(world, owner), public_key(bot)
    message = program_message(member, owner.key, key, kinds)
    proofs = {"grant": sign(owner.seed, ENROLMENT_DOMAIN, message), "possession": sign(bot, POSSESSION_DOMAIN, message)}
    body = {"membership": member, "device": key, "kinds": kinds, **proofs, **changed}
    return world.say(by or owner, "program.enrol", body)


def draft_comment(world: World, bot: bytes = BOT) -> Envelope:
    """Return a comment that the program has signed, without inserting it."""
    return world.draft(bot, "comment.write", {"on": world.council.id, "text": 0}, contents=(attachment("It rains."),))


class Bot(Person):
    """A member who has authorized a program. Test helpers that revoke the member's device revoke the program instead.

    bot: the seed of the program's key.
    """

    def __init__(self, name: str, bot: bytes = BOT) -> None:
        super().__init__(name)
        self.bot = bot

    def device_seed(self, n: int = 0) -> bytes:
        return self.bot
