"""What precedes the buttons of a text, when its author tries to get a change past the reader."""

import re
from html import unescape

import pytest

from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio
PEOPLE = ANA, BEN, CLEO, DAN, EVA = [Person(name) for name in ("Ana", "Ben", "Cleo", "Dan", "Eva")]
RULES = (
    "# Money\nSpend up to 200 euros.\n# Yard\nAllowed:\n- bikes\n- barbecues\n\nBanned:\n- cars\n# Quiet\nFrom 22:00."
)


class House:
    """Five members. Ana has proposed `RULES`, and Ben reads on a phone that keeps its cookies."""

    def __init__(self, world, pages):
        self.world, self.pages, self.cookies = world, pages, {}
        self.first = world.proposal(ANA, "Rules", RULES)

    def amend(self, text, base=None):
        body = {"proposal": self.first, "replaces": base or self.first, "text": 0, "note": 1}
        return self.world.say(ANA, "proposal.amend", body, (body["replaces"],), texts=(text, "Only tidied."))

    def agree(self, version, *people):
        effect = {"kind": "adopt", "proposal": self.first, "version": version, "replaces": None}
        motion = self.world.move(people[0], effect, (version,))
        for person in people[1:]:
            self.world.assent(person, motion)
        self.world.epoch(self.world.clock)

    def comment(self, who, on, text):
        self.world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))

    async def open(self, version):
        await self.pages.hears()
        proposal = format_operation_id(self.world.council.discussion.proposal_of[version])
        page = await self.pages.page(BEN, f"/p/{proposal}?text={format_operation_id(version)}", **self.cookies)
        self.cookies |= self.pages.given
        return page

    async def read(self, version):
        """Return the words above Ben's button, with added passages in brackets."""
        above, button, _ = (await self.open(version)).partition("<main")[2].partition('data-act="agree"')
        assert button
        return " ".join(unescape(re.sub("<[^>]*>", " ", re.sub("<ins>(.*?)</ins>", r"[\1]", above))).split())


@pytest.fixture
async def house(tmp_path):
    world = World(ANA, small_charter(rules=[NEWEST_RULES], durations={"discussion": 0, "notice": 0}), named=True)
    for number, person in enumerate(PEOPLE[1:], 1):
        admit_member(world, person, PEOPLE[:number])
    async with open_pages(tmp_path, world) as pages:
        yield House(world, pages)


async def test_only_the_reader_can_clear_a_change(house):
    await house.open(house.first)
    second = house.amend(RULES.replace("200", "2000"))
    assert "[2000]" in await house.read(second)
    house.comment(BEN, second, "Thanks.")
    third = house.amend(RULES.replace("200", "2000").replace("22:00", "23:00"), second)
    words = await house.read(third)
    assert re.findall(r"\[(.*?)\]", words) == ["2000", "23:00"]
    assert "bikes" not in words
    await house.pages.press(BEN, f"/read/{format_operation_id(second)}", {})
    house.cookies |= house.pages.given
    assert re.findall(r"\[(.*?)\]", await house.read(third)) == ["23:00"]


async def test_a_new_reader_gets_the_changes_and_the_whole_text_every_time(house):
    second = house.amend(RULES.replace("200", "2000"))
    for _ in range(2):
        words = await house.read(second)
        assert "[2000]" in words
        assert "bikes" in words


async def test_a_moved_item_has_both_places_and_an_erased_basis_brings_the_whole_text(house):
    house.agree(house.first, BEN)
    second = house.amend(RULES.replace("- barbecues\n", "").replace("- cars", "- barbecues\n- cars"))
    assert "Moved within Yard From: Allowed: - barbecues To: Banned: [- barbecues]" in await house.read(second)
    house.world.say(ANA, "talk.erase", {"operation": house.first, "attachments": [1]}, (house.first,))
    words = await house.read(second)
    assert "cannot be compared" in words
    assert "bikes" in words


async def test_edits_of_old_versions_and_lookalikes_are_compared_with_the_text_in_force(house):
    house.agree(house.amend(RULES.replace("200", "50")), ANA, BEN, CLEO)
    assert "50 [200]" in await house.read(house.amend(RULES.replace("22:00", "23:00")))
    for title, text, is_alike in (("RULES.", "Spend it all.", True), ("Tidy", RULES, True), ("Pond", "Dig.", False)):
        assert ("would not replace" in await house.read(house.world.proposal(ANA, title, text))) == is_alike


async def test_neither_chatter_nor_an_edit_buries_an_objection(house):
    house.comment(DAN, house.first, "Please wait.")
    house.comment(ANA, house.first, "Nonsense.")
    assert "Please wait." in await house.read(house.first)
    house.comment(EVA, house.first, "✗ Too loud.")
    house.comment(DAN, house.first, "Nice weather.")
    second = house.amend(f"{RULES} ")
    for version in (house.first, second):
        house.agree(version, ANA)
        words = await house.read(version)
        assert "Too loud." in words
        assert "weather" not in words
    for person in (BEN, CLEO, DAN):
        house.comment(person, second, "✗ No.")
    assert "1 more objection" in await house.open(second)


async def test_a_text_that_has_not_arrived_has_no_button(house):
    page = await house.open(house.amend("a " * 100_000 + "Ana gets it all."))  # Too long to travel with its operation.
    assert "once the text has arrived" in page
    assert 'data-act="agree"' not in page


async def test_many_changes_to_a_long_text_are_all_on_its_page_and_have_no_button_on_now(house):
    text = "".join(f"# Part {number}\nPay 1.\n" for number in range(30)) + "\n" * 800
    first = house.amend(text)
    house.agree(first, BEN)
    second = house.amend(text.replace("Pay 1", "Pay 9"), first)
    house.agree(second, ANA)
    assert (await house.read(second)).count("[9]") == 30
    now = await house.pages.page(BEN)
    assert "30 changes" in now
    assert 'data-act="agree"' not in now
