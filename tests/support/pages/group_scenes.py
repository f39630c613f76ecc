"""A council with groups on one node. Members act only through the routes that their phones use."""

from contextlib import asynccontextmanager
from io import BytesIO
from zipfile import ZipFile

import trio

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.ids import format_did_key, parse_did_key, parse_operation_id
from folkmoot_protocol.ids import format_operation_id as text
from folkmoot_protocol.keys import POSSESSION_DOMAIN, SESSION_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft
from tests.attacks.councils import revoke
from tests.support.councils.small_councils import Person, World, attachment, public_key, small_charter
from tests.support.pages.page_client import open_pages

ADA, BEN, CYD, DOV, EVE = PEOPLE = tuple(map(Person, ("Ada", "Ben", "Cyd", "Dov", "Eve")))
DAY = 86_400_000


@asynccontextmanager
async def open_street(home):
    """Yield the `Scene` of a council of five. The test signs its epochs; the node signs those of all others."""
    world = World(ADA, small_charter(), named=True)
    for index, who in enumerate(PEOPLE[1:], 1):
        world.admit(who, *PEOPLE[:index], named=True)
    async with open_pages(home, world) as pages:
        yield Scene(pages)


def path(council):
    return f"//c/{text(council.id)}"


class Scene:
    def __init__(self, pages):
        self.pages = pages
        self.world = pages.world
        self.service = pages.node.service
        self.street = self.service.councils[self.world.council.id]

    async def until(self, look, seconds=30):
        with trio.fail_after(seconds):
            while not look():
                self.world.clock += 200
                with trio.move_on_after(0.05):  # The teller may be waiting for the clock.
                    await self.service.changed.wait()

    def sign(self, who, council, kind, body, *texts, needs=(), device=0):
        self.world.clock += 1000
        heads = council.draft(needs)
        contents = tuple(map(attachment, texts))
        draft = Draft(council.id, who.device(device), heads.depth, heads.deps, self.world.clock, kind, body, contents)
        return draft.signed(who.device_seed(device))

    async def say(self, who, council, kind, body, *texts, needs=(), device=0):
        envelope = self.sign(who, council, kind, body, *texts, needs=needs, device=device)
        status, reply = await self.pages.press(who, "//operations", envelope.encode(), device=device)
        assert (status, reply.get("state"), reply.get("without_effect")) == (200, "accepted", None), reply
        return envelope.operation.id

    async def decide(self, council, effect, first, *others, needs=()):
        motion = await self.say(first, council, "motion.move", {"effect": effect}, needs=needs)
        for who in others:
            await self.say(who, council, "motion.assent", {"motion": motion}, needs=(motion,))
        await self.until(lambda: motion in council.settled)

    async def ask(self, who, council, title):
        body = {"title": 0, "epoch": council.head.digest, "deadline": self.world.clock + 8 * DAY}
        id = await self.say(who, council, "ballot.open", body | {"question": {"rule": "majority-simple/1"}}, title)
        await self.until(council.ballot_box.ballots[id].accepted)
        return id

    async def start_group(self, name, founder, *others, absent=()):
        """Found a group, which `others` join. absent: people who are asked, and do not answer."""
        among = self.street
        people = [text(among.head.persons()[one.key]) for one in (*others, *absent)]
        _, draft = await self.pages.press(founder, f"{path(among)}/groups/draft", {"name": name, "people": people})
        body = decode(bytes.fromhex(draft["body"]), 1 << 16)
        key = founder.device_seed()
        now = self.world.clock
        founding = Draft(b"", founder.device(), 0, (), now, "council.found", body, (attachment(founder.name),)).signed(
            key
        )
        id = founding.operation.id
        choices = {
            person: Draft(id, founder.device(), 1, (id,), now, "council.choose", {"person": person}, ()).signed(key)
            for person in map(parse_did_key, draft["people"])
        }
        sent = encode([one.encode() for one in (founding, *choices.values())])
        status, reply = await self.pages.press(founder, f"{path(among)}/groups", sent)
        assert status == 200, reply
        group = self.service.councils[parse_operation_id(reply["council"])]
        for who in others:
            choice = choices[who.key].operation.id
            _, grant = await self.pages.press(who, f"{path(among)}/groups/grant", {})
            proof = sign(who.device_seed(), POSSESSION_DOMAIN, enrolment_message(choice, who.key, who.device()))
            fields = {name: bytes.fromhex(value) for name, value in grant.items()}
            fields |= {"person": who.key, "device": who.device(), "possession": proof, "name": 0}
            accept = Draft(id, who.device(), 2, (choice,), now, "council.accept", fields, (attachment(who.name),))
            async with trio.open_nursery() as nursery:
                data = accept.signed(who.device_seed()).encode()
                nursery.start_soon(self.pages.press, who, f"{path(among)}/groups/join", data)
                await self.until(lambda who=who: who.key in group.head.persons())
        return group

    async def lose_phone(self, who, carrier):
        """Let the council remove the first phone of `who` as lost."""
        revoke(self.world, who, carrier=carrier)
        self.world.epoch()
        await self.pages.hears()

    async def prove(self, seed):
        """Return the signed challenge with which a browser proves that it has this key."""
        _, reply = await self.pages.press(None, "//challenge", {})
        message = encode([self.pages.hall.address.origin, bytes.fromhex(reply["challenge"])])
        return {
            **reply,
            "key": format_did_key(public_key(seed)),
            "signature": sign(seed, SESSION_DOMAIN, message).hex(),
        }

    def find_on_disk(self, words):
        """Return the names of the files in the node's home that contain these words."""
        files = (one for one in self.pages.node.config.home.rglob("*") if one.is_file())
        return [one.name for one in files if words.encode() in one.read_bytes()]

    async def download_log(self, who, council):
        """Return the log in "Download everything"."""
        with ZipFile(BytesIO(await self.pages.download(who, f"/everything/{text(council.id)}"))) as saved:
            return saved.read(next(name for name in saved.namelist() if name.endswith(".log")))
