"""Where a ballot stands, compared with what its real tellers then do."""

from types import SimpleNamespace

import pytest
import trio

from folkmoot.errors import Refused
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots.ballots import build_ballot_answer, build_vote_draft
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import QuorumWorld, membership
from tests.life.commune import MemoryService, TranslatedService
from tests.support.councils.secret_ballots import RULES, encrypt_vote
from tests.support.councils.sleeping_councils import DAY, HOUR, Vote
from tests.support.councils.small_councils import Person, Teller, seed, small_charter
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.slow

NAMES = ("Ben", "Cyd", "Dov", "Eve", "Fay", "Gil")


class Village(Vote):
    """Ada asks seven people for three days. kind: `plain`, `early`, `hidden` or `secret`.
    Pages are read on `laptop`.
    """

    def __init__(self, profile="4", kind="plain"):
        halls = tuple(Teller(f"hall {number}") for number in range(TELLER_PROFILES[profile].n))
        charter = small_charter(tellers=profile, **({"rules": RULES} if kind == "secret" else {}))
        world = QuorumWorld(charter=charter, tellers=halls)
        people = [world.founder]
        for person in map(Person, NAMES):
            world.admit(person, *people)
            people.append(person)
        super().__init__(world, "laptop", secret=kind == "secret")
        self.people, self.kind = {one.name: one for one in people}, kind
        self.run(60)
        council = self["laptop"].council
        keys = council.ballot_box.keys.to_name([one.key for one in council.head.tellers]) if kind == "secret" else []
        terms = {"secret": {"secret": keys}, "hidden": {"hidden": True}}.get(kind, {})
        self.id = self.ask("laptop", people[0], 3 * DAY, *keys, **terms)
        if kind == "early":
            self.say("laptop", people[0], "ballot.early", {"ballot": self.id}, self.id)
        self.run(60)
        assert self.ballot.accepted()

    def vote(self, name, choice):
        """Sign a vote, whatever the pages say, and return its id."""
        who, ballot, parts = self.people[name], self.copies["laptop"], ()
        body = {"ballot": self.id, "revision": 0, "choice": choice}
        if self.kind == "hidden":
            salt = seed("salt", name)[:16]
            body |= {"choice": None, "commitment": compute_commitment(salt, choice), "boxes": 0}
            parts = (seal_boxes(ballot.tellers, salt, choice),)
        elif self.kind == "secret":
            body |= {"choice": None, "sealed": 0}
            parts = (encrypt_vote(ballot, membership(self.world, who), choice),)
        vote = self.say("laptop", who, "ballot.cast", body, self.id, parts=parts)
        self.run(30)
        return vote

    def close_early(self, *names):
        """For a few minutes, these tellers are cut off from all others, and their clocks are past the deadline."""
        for side, name in enumerate(names, 1):
            self[name].side, self[name].ahead = side, 1000 * (3 * DAY + HOUR)
        self.run(600)
        for name in names:
            self[name].side, self[name].ahead = 0, 0
        self.sync()
        self.run(60)
        assert len(self.copies["laptop"].instances[0].closes) >= len(names)

    def _open(self):
        laptop = self["laptop"]
        log = SimpleNamespace(council=laptop.council, said=list(map(decode_envelope, laptop.log)), clock=self.now)
        return MemoryService(log), laptop.council, self.copies["laptop"]

    def describe(self):
        return build_ballot_answer(*self._open())

    def may_vote(self, name):
        try:
            build_vote_draft(*self._open(), membership(self.world, self.people[name]), None)
        except Refused:
            return False
        return True

    def finish(self):
        self.switch_on(*(name for name, one in self.all.items() if not one.on))
        self.run(20 * DAY, lambda: self.ballot.final is not None)
        self.sync()

    def read(self, folder, name, *paths):
        """Return the HTML of these pages. `/b` is the ballot's."""

        async def fetch():
            self.world.clock = self.now
            async with open_pages(folder, self.world, is_empty=True) as pages:
                await pages.node.service.submit(self["laptop"].log)
                own = f"/b/{format_operation_id(self.id)}"
                return [await pages.page(self.people[name], own if path == "/b" else path) for path in paths]

        return trio.run(fetch)


# Hidden votes


@pytest.mark.parametrize("event", ["one close", "extension"])
def test_no_one_reads_hidden_votes_while_she_can_still_vote(event, tmp_path):
    village = Village(kind="hidden")
    for name, choice in ("Ben", "yes"), ("Cyd", "yes"), ("Dov", "no"):
        village.vote(name, choice)
    village.close_early("t3") if event == "one close" else village.extend()
    shown = {one.voter.name: one.cast.words for one in village.describe().votes if one.cast and one.cast.words}
    assert village.copies["laptop"].opened, "the log has them"
    assert (shown, village.may_vote("Eve")) == ({}, True)
    (page,) = village.read(tmp_path, "Eve", "/b")
    assert "a member’s own program can read them" in page
    village.finish()
    assert sum(bool(one.cast and one.cast.words) for one in village.describe().votes) == 3


# The early end


def _all_vote(profile="4", off=()):
    village = Village(profile, "early")
    village.switch_off(*off)
    for name in village.people:
        village.vote(name, "yes")
    return village


def test_a_member_whose_phone_was_removed_has_until_the_deadline(tmp_path):
    village = _all_vote()
    ben, council = village.people["Ben"], village["laptop"].council
    member, key = membership(village.world, ben), ben.device(0)
    grant = sign(ben.seed, REVOCATION_DOMAIN, revocation_message(council.id, member, key))
    village.say("laptop", ben, "device.revoke", {"membership": member, "device": key, "grant": grant})
    village.run(DAY)
    assert not village.ballot.current.closes, "The tellers wait for his new vote."
    answer, (page,) = village.describe(), village.read(tmp_path, "Cyd", "/b")
    assert answer.voted == 6
    service, council, _ = village._open()
    cards = list_inbox_items(TranslatedService(service, Language()), council, member)
    card = next(one for one in cards if one.kind == "vote-again")
    seconds_left = (card.until - village.now) // 1000
    assert (seconds_left, "Everyone has voted" in page) == ((answer.deadline - village.now) // 1000, False)


def test_no_time_is_promised_while_an_early_end_waits_for_sleeping_tellers(tmp_path):
    village = _all_vote(off=("t2", "t3"))
    village.run(36 * HOUR)
    answer, (page,) = village.describe(), village.read(tmp_path, "Gil", "/b")
    assert (answer.phase, answer.all_answered, answer.end) == ("open", True, village.ballot.body.deadline)
    assert "It ends ten minutes after the last vote, once the counting computers are on." in page
    assert "You can change it until" not in page


def test_a_last_vote_just_before_the_deadline_does_not_gain_ten_minutes():
    village = Village("1", "early")
    for name in NAMES:
        village.vote(name, "yes")
    village.run_to_end(-300)
    village.vote("Ada", "yes")
    answer = village.describe()
    assert (answer.voted, answer.phase, answer.all_answered) == (7, "open", False)


# When voting stops


def _cancel_in_a_house(profile, closes):
    """The opener cancels her vote while several tellers are cut off in her house. No one lies, and no clock is wrong.

    Return whether Eve is then offered a vote, and whether it counts.
    """
    village, house = Village(profile), [f"t{number}" for number in range(closes)]
    village.switch_off(*house)
    for name in "Ben", "Cyd", "Dov", "Gil":
        village.vote(name, "yes")
    for name in house:
        village[name].side = 1
    village.switch_on(*house)
    village.say("t0", village.people["Ada"], "ballot.withdraw", {"ballot": village.id}, village.id)
    village.run(600)
    for name in house:
        village[name].side = 0
    village.sync()
    village.run(HOUR)
    assert "If another member's vote reached the tellers first, 4 of" in village.describe().withdrawn
    is_offered, vote = village.may_vote("Eve"), village.vote("Eve", "no")
    village.finish()
    return is_offered, vote in (village.ballot.listed() or ())


@pytest.mark.parametrize(("profile", "closes"), [("4", 2), ("7", 3)])
def test_tellers_that_closed_while_they_were_cut_off_do_not_end_the_voting(profile, closes):
    assert _cancel_in_a_house(profile, closes) == (True, True)


def test_one_teller_that_attends_too_soon_does_not_end_the_voting_while_its_side_leads():
    village = Village()
    for name, choice in ("Ben", "yes"), ("Cyd", "yes"), ("Dov", "no"), ("Gil", "abstain"):
        village.vote(name, choice)
    village["t3"].ahead = village.ballot.current.deadline - village.now - 5000
    village.run(30)
    village["t3"].ahead = 0
    assert [close.attended for close in village.ballot.current.closes.values()] == [True]
    for name in "Eve", "Fay":
        assert village.may_vote(name)
        village.vote(name, "no")
    village.finish()
    assert village.outcome == "rejected"


def test_no_vote_is_offered_once_too_few_tellers_are_left_to_list_it():
    assert _cancel_in_a_house("3-liar", 2) == (False, False)


@pytest.mark.parametrize("kind", ["plain", "secret"])
@pytest.mark.parametrize(("profile", "closes"), [("3-absence", 1), ("3-liar", 1), ("4", 1), ("7", 2)])
def test_a_vote_that_is_offered_after_early_closes_counts(profile, closes, kind):
    village = Village(profile, kind)
    for name in "Ada", "Ben", "Cyd", "Dov":
        village.vote(name, "yes")
    village.close_early(*(f"t{number}" for number in range(closes)))
    assert village.may_vote("Eve")
    vote = village.vote("Eve", "no")
    village.finish()
    assert vote in village.ballot.listed()


# The last extension


def _reach_last_extension(profile, sleepers):
    village = Village(profile)
    for name in "Ada", "Ben", "Cyd", "Dov":
        village.vote(name, "yes")
    for _ in range(village.ballot.charter.durations.extensions if profile == "4" else 1):
        number = village.ballot.current.number
        village.switch_off(*sleepers)
        village.run_to_end(-HOUR)
        if number:  # Sleepers that have missed a vote do not attend late.
            village.vote(("Eve", "Fay")[number - 1], "yes")
        village.run_to_end(HOUR)
        village.switch_on(*sleepers)
        village.run(2 * HOUR)
        assert village.ballot.current.number == number + 1
    return village


def test_no_vote_is_offered_that_makes_the_ballot_lapse(tmp_path):
    village = _reach_last_extension("4", ("t2", "t3"))
    village.switch_off("t2", "t3")
    assert not village.may_vote("Gil")
    (page,) = village.read(tmp_path, "Gil", "/b")
    assert "No more answers are taken. The count is waiting for the counting computers." in page
    village.run_to_end(HOUR)
    village.finish()
    assert village.outcome == "adopted"


def test_the_only_extension_of_a_sole_teller_takes_votes():
    assert _reach_last_extension("1", ("t0",)).may_vote("Gil")


# Programs


def test_a_ballot_that_lapsed_is_not_called_decided():
    village = _reach_last_extension("4", ("t2", "t3"))
    village.switch_off("t2", "t3")
    village.vote("Gil", "yes")
    village.run_to_end(HOUR)
    village.finish()
    assert village.outcome == "lapsed"
    assert village.describe().phase == "failed"
