"""Who holds a federation's posts, and where members read that."""

import re
from contextlib import asynccontextmanager

import pytest

from folkmoot.cli.actions.ballots.ballot_output import BallotHints, show_ballot
from folkmoot.cli.actions.federation.asked import show_asked
from folkmoot.cli.actions.proofs.logs import _describe_period
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.formats.parsing.post_marks import PostCandidate, PostElection, encode_post_mark
from folkmoot.support.manual import MANUAL
from folkmoot.views.messages.federation.post_holders import format_post
from folkmoot.views.messages.period_report import Period
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.councils import build_council_answer
from folkmoot.views.queries.federation import post_holders
from folkmoot.views.queries.federation.asked import fetch_asked
from folkmoot.views.queries.period_report import build_period_report
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import attachment
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.towers import DAY, set_clocks
from tests.support.pages.page_client import plain_page_text
from tests.support.pages.tier_pages import deliver, get_path, open_hall
from tests.vectors.council_histories import cast_in_ballot, run_tellers

pytestmark = pytest.mark.trio

CANDIDATES = {"ben": "Mill", "gita": "Barn", "hugo": "Barn"}
NO_RIGHTS = "A post gives no rights"


class Valley:
    """A federation of Mill and Barn, in which four more members vote in person."""

    def __init__(self, **terms):
        self.mill = found_named_commune("Mill", 2)
        self.barn = found_named_commune("Barn", 2)
        self.top = found_federation(self.mill, self.barn, name="Valley", **terms)
        self.tiers = [self.mill, self.barn, self.top]

    def open(self, post="Chair", seats=1, lasts=600_000, **more):
        world = self.top.world
        ids = {"Mill": self.mill.id, "Barn": self.barn.id}
        election = PostElection(post, tuple(PostCandidate(name, ids[home]) for name, home in CANDIDATES.items()))
        options = [*(f"{name} ({home})" for name, home in CANDIDATES.items()), "No one"]
        question = {"rule": "schulze-winning/1", "options": options, "seats": seats, "settings": {"status_quo": 3}}
        deadline = set_clocks(self.tiers) + lasts
        body = {"title": 0, "epoch": world.council.head.digest, "question": question, "deadline": deadline, **more}
        contents = (attachment("Who leads?"), Content(b"", encode_post_mark(election)))
        envelope = world.draft(world.founder.device_seed(), "ballot.open", body, contents=contents)
        world.insert(envelope)
        run_tellers(world, self.top.tellers, 0, "teller.accept")
        return envelope.operation.id

    def vote(self, ballot, *votes):
        """Cast one vote for each text, which has the ticked names."""
        for who, ticks in zip(self.top.people, votes, strict=False):
            ticked = [number for number, name in enumerate(CANDIDATES) if name in ticks]
            ranking = [ticked, [3], [number for number in range(3) if number not in ticked]]
            cast_in_ballot(self.top.world, ballot, who, [tier for tier in ranking if tier])

    def elect(self, *votes, **terms):
        ballot = self.open(**terms)
        self.vote(ballot, *votes)
        self.top.count(ballot)
        return ballot

    async def list_posts(self, tier):
        await deliver(self.pages, self.tiers)
        service = self.pages.node.service
        answer = build_council_answer(service, service.councils[tier.id], set(), None, {})
        return [format_post(one, TERMINAL_LANGUAGE) for one in answer.posts]

    def get_answer(self, ballot):
        service = self.pages.node.service
        council = service.councils[self.top.id]
        return build_ballot_answer(service, council, council.ballot_box.ballots[ballot])


@asynccontextmanager
async def open_valley(folder, **terms):
    valley = Valley(**terms)
    async with open_hall(folder, valley.tiers) as valley.pages:
        yield valley


async def test_the_last_decided_election_fills_a_post(tmp_path):
    async with open_valley(tmp_path) as valley:
        first = valley.elect(*["gita hugo"] * 4, seats=2)
        valley.elect(*["ben"] * 4, post="Treasurer")
        treasurer = "Treasurer in Valley: ben (Mill)"
        for tier in valley.tiers:
            assert await valley.list_posts(tier) == ["Chair in Valley: gita (Barn) and hugo (Barn)", treasurer]
        valley.elect(*["ben"] * 4, post="chair")
        assert await valley.list_posts(valley.top) == ["chair in Valley: ben (Mill)", treasurer]
        assert valley.get_answer(first).post_result.state == "replaced"
        valley.elect("", "", "", "ben")
        assert await valley.list_posts(valley.top) == [treasurer]
        assert not valley.top.world.council.head.offices


async def test_an_election_that_decides_nothing_leaves_the_holders(tmp_path):
    async with open_valley(tmp_path) as valley:
        valley.elect(*["gita"] * 4)
        too_few = valley.elect("ben")
        tied = valley.elect("ben", "ben", "", "")
        cancelled = valley.open()
        valley.top.world.say(valley.top.world.founder, "ballot.withdraw", {"ballot": cancelled}, (cancelled,))
        valley.top.count(cancelled)
        opener = valley.top.world.council.ballot_box.ballots[tied].opener
        weighted = valley.elect(*["ben"] * 4, weights=[[opener, 9, 1]])
        assert await valley.list_posts(valley.top) == ["Chair in Valley: gita (Barn)"]
        assert {valley.get_answer(one).post_result.state for one in (too_few, tied, cancelled)} == {"unchanged"}
        assert valley.get_answer(tied).notes == []
        assert valley.get_answer(weighted).post_result is None


async def test_of_two_overlapping_elections_the_one_that_ends_later_stands(tmp_path):
    async with open_valley(tmp_path) as valley:
        longer = valley.open(lasts=DAY)
        valley.vote(longer, *["ben"] * 4)
        valley.elect(*["gita"] * 4)
        assert await valley.list_posts(valley.top) == ["Chair in Valley: gita (Barn)"]
        running = valley.get_answer(longer)
        assert running.post_result is None
        assert "Elected so far: gita (Barn)." in running.warnings[0]
        page = await valley.pages.page(valley.mill.people[1], f"/question/{running.ballot}")
        assert "to the post “Chair”" in page, "voters read the post, whatever the title says"
        valley.top.world.clock += DAY - 1_400_000
        valley.top.count(longer)
        assert await valley.list_posts(valley.top) == ["Chair in Valley: ben (Mill)"]


async def test_each_result_is_read_only_once(tmp_path, monkeypatch):
    read = []
    read_election = post_holders.read_post_election
    monkeypatch.setattr(post_holders, "read_post_election", lambda *args: read.append(args) or read_election(*args))
    async with open_valley(tmp_path) as valley:
        for number in 1, 2:
            valley.elect(*["gita"] * 4)
            for tier in valley.tiers:
                await valley.list_posts(tier)
            assert len(read) == number


async def test_a_commune_that_left_is_marked_and_sees_posts_only_in_earlier_reports(tmp_path):
    async with open_valley(tmp_path) as valley:
        valley.elect(*["gita"] * 4)
        end = set_clocks(valley.tiers) + 1
        valley.barn.decide({"kind": "part", "parent": valley.top.id})
        valley.top.bring(1)
        assert await valley.list_posts(valley.mill) == ["Chair in Valley: gita (Barn, which has left)"]
        assert await valley.list_posts(valley.barn) == []
        service = valley.pages.node.service
        for tier in valley.tiers:
            (post,) = build_period_report(service, service.councils[tier.id], 0, end).posts
            assert format_post(post, TERMINAL_LANGUAGE) == "Chair in Valley: gita (Barn)"


async def test_a_closed_federation_shows_a_commune_only_the_elections_in_which_it_had_a_vote(tmp_path):
    async with open_valley(tmp_path, visibility="members") as valley:
        valley.elect(*["gita"] * 4)
        quay = found_named_commune("Quay", 2)
        valley.top.seat(quay)
        valley.tiers.append(quay)
        assert await valley.list_posts(quay) == []
        assert await valley.list_posts(valley.mill) == ["Chair in Valley: gita (Barn)"]


async def test_a_result_without_a_quorum_does_not_say_that_no_one_voted(tmp_path):
    async with open_valley(tmp_path) as valley:
        id = format_operation_id(valley.elect())
        await deliver(valley.pages, valley.tiers)
        shown = [(valley.mill.people[1], path) for path in (f"/question/{id}", "/decided/report?since=1971-01-01")]
        for who, path in [*shown, (valley.top.people[1], f"{get_path(valley.top)}/b/{id}")]:
            text = plain_page_text(await valley.pages.page(who, path))
            assert "Too few answers arrived in time." in text, path
            assert not re.search(r"No one voted|0 of \d+ voted", text), path


async def test_pages_reports_and_the_terminal_name_the_holders(tmp_path, capsys):
    async with open_valley(tmp_path) as valley:
        ballot = valley.elect(*["gita hugo"] * 4, seats=2, post="<b>Chair")
        await deliver(valley.pages, valley.tiers)
        id = format_operation_id(ballot)
        top = get_path(valley.top)
        lists = [f"/federation/{format_operation_id(valley.top.id)}", "/us?show=roles", "/decided"]
        lists.append("/decided/report?since=1971-01-01")
        shown = [(valley.mill.people[1], path) for path in (*lists, f"/question/{id}")]
        shown += [(valley.top.people[1], top + path) for path in (*lists, f"/question/{id}", f"/b/{id}")]
        title = (MANUAL / "guides/federation-accounts.md").read_text().splitlines()[0].removeprefix("# ")
        for who, path in shown:
            page = await valley.pages.page(who, path)
            assert "&lt;b&gt;Chair" in page, path
            assert "<b>Chair" not in page, path
            text = plain_page_text(page)
            assert "gita (Barn) and hugo (Barn)" in text, path
            assert NO_RIGHTS in text, path
            assert "Make it official" not in text, path
            assert (title.replace("'", "’") in page) == path.endswith(id), path
            if path.endswith(id):
                [link] = re.findall(r'href="/c/\w+(/help/treasurer)"', page)
                guide = await valley.pages.page(who, top + link if path.startswith(top) else link)
                assert "Found a council of officers" in guide
        show_ballot(valley.get_answer(ballot), Reader(valley.top.world.clock), BallotHints())
        printed = " ".join(capsys.readouterr().out.split())
        assert "Elected to the post “<b>Chair”: gita (Barn) and hugo (Barn)." in printed
        assert "federation-accounts.md" in printed
        service = valley.pages.node.service
        item = await fetch_asked(service, None, service.councils[valley.mill.id], ballot)
        show_asked(item, format_operation_id(valley.mill.id))
        printed = " ".join(capsys.readouterr().out.split())
        assert "Elected to the post “<b>Chair”: gita (Barn) and hugo (Barn)." in printed
        assert "federation-accounts.md" in printed
        checked = _describe_period(build_period_report(service, service.councils[valley.top.id]), Period())
        assert "  “<b>Chair” in “Valley”: “gita” (“Barn”) and “hugo” (“Barn”)" in checked
