"""Members learn what the region has decided, in one row, whether or not their computer has its log."""

import re
from functools import partial
from types import SimpleNamespace

import msgspec
import pytest
import trio

from folkmoot.engine.p2p.results import RESULTS_PROTOCOL, ResultExchange
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.views.queries.federation.held_reports import list_held_reports
from folkmoot.views.queries.federation.report_exchange import ReportExchange
from folkmoot.views.queries.federation.result_reports import decode_report, encode_report
from folkmoot.views.queries.federation.texts_above import list_texts_above
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import open_planned_ballot, sign, sign_motion
from tests.life.predictions.terminal import build_listing, read_commands
from tests.life.tiers import councils
from tests.life.tiers.district_answers import answer_as_delegate, answer_as_member, open_vote
from tests.life.tiers.region import LISTS_ARE_ADVICE, build_instruction, found_region, open_region
from tests.network.councils import all_envelopes, connect_pairs, run_node_of, submit
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, build_adoption
from tests.support.councils.small_councils import Person
from tests.support.federations.sample_reports import SAMPLE_RESULTS, SAMPLE_TEXT

pytestmark = [pytest.mark.trio, pytest.mark.slow]
VOTE, TEXT = "What do we buy?", "Winter price"


async def vote_for_van(region, vote):
    for who in region.top.list_acting():
        sign(region.top, who, "ballot.cast", {"ballot": vote, "revision": 0, "choice": [1]}, vote)
    await region.wait(8 * DAY)


async def choose_van(region):
    """Let Mill and its delegate ask for a battery, and the region choose a van. Return the vote's id."""
    top, mill = region.top, region.communes[0]
    vote = open_vote(top, 7, {"rule": "approval/1", "options": ["Battery", "Van"]}, VOTE)
    for who in mill.people:
        await answer_as_member(region, who, vote, [0])
    await answer_as_delegate(region, mill.people[0], vote, [0])
    await vote_for_van(region, vote)
    return format_operation_id(vote)


async def enact_text(region):
    """Let all communes agree to a text of the region. Return its id."""
    top = region.top
    text = sign(top, top.list_acting()[0], "proposal.open", {"title": 0, "text": 1}, texts=(TEXT, "It is 12 cents."))
    sign_motion(top, top.list_acting(), build_adoption(text), text)
    return await endorse(region, text)


async def endorse(region, text):
    top = region.top
    await region.wait()
    for commune in region.communes:
        (relay,) = commune.above.council.ballot_box.running
        sign_motion(commune, commune.people, build_instruction(commune.above, relay, "yes"))
    for _ in range(4):
        await region.wait(HOUR)
    assert top.council.head.is_version_in_force(text)
    return format_operation_id(text)


def list_node(region, name):
    """Let the reader list a node, which then gets the logs of her commune and her district."""
    mill = region.communes[0]
    sign(mill, mill.people[1], "node.enrol", build_listing(mill.council.head.persons()[mill.people[1].key], name))


async def show(region, title):
    mill = region.communes[0]
    await region.sync()
    (claim,) = await read_commands(region.hall, mill.people[1], title, [("show", title, "-c", mill.id)])
    return claim.words


async def read(region, node, path, part=None):
    page = await region.read(region.communes[0].people[1], path, node=node)
    return [" ".join(one.read()) for one in page.select(part)] if part else " ".join(page.read())


async def test_a_question_of_the_region_has_one_row_and_its_page_has_the_result_first(tmp_path):
    async with open_region(tmp_path, rules=LISTS_ARE_ADVICE) as region:
        vote = await choose_van(region)
        for node in (region.hall, region.laptop):
            now = await read(region, node, "")
            assert ("Riverland: Chosen: Van" in now, now.count(VOTE)) == (True, 1)
            # The district's ballot on its answer missed the quorum.
            (listed,) = await read(region, node, f"/federation/{region.communes[0].above.id}", "#questions")
            assert (f"{VOTE} Riverland: Chosen: Van" in listed, "without a decision" in listed) == (True, False)
        text = await enact_text(region)
        for node in (region.hall, region.laptop):
            is_reported = node is region.laptop
            (decided,) = await read(region, node, "/decided", "#rows")
            assert re.search(
                f"{TEXT} Riverland: This has been in force.*What do we buy. Riverland: Chosen: Van", decided
            )
            assert (decided.count(TEXT), decided.count(VOTE), decided.count("unchecked")) == (1, 1, 2 * is_reported)
            page = await read(region, node, f"/question/{vote}")
            assert (page.startswith("Riverland: Chosen: Van."), page.count("Chosen: Van")) == (True, 1)
            assert f"{TEXT} In force" in await read(region, node, f"/federation/{region.communes[0].above.id}")
            assert TEXT in (await read(region, node, "/decided", "#parts"))[0].partition("In force from Riverland")[2]
            assert "It is 12 cents." in await read(region, node, f"/question/{text}")

            service = node.node.service
            home = service.councils[region.communes[0].council.id]
            (row,) = (one for one in list_decisions(service, home, above=True) if one.id == vote)
            assert (row.by, row.council, row.council_name) == (None, region.top.id, "Riverland")
            listed = list_decisions(service, home, above=True, with_steps=True)
            assert vote not in {one.id for one in listed}, "scripts would take it for the commune's own"
            assert sum(one.kind == "instruct" for one in listed) >= 2
        member = region.communes[0].people[1]
        await region.laptop.press(member, "/calendar", {"open": True})
        secret = re.search(r"/calendar/([\w-]+)", await region.laptop.page(member, "/me?show=notifications"))[1]
        assert "Riverland: Chosen: Van. Reported by" in await region.laptop.page(None, f"//feed/{secret}")
        north = region.communes[0].above
        invitation = await region.read(north.list_acting()[0], "/communes", north)
        assert f"Riverland: “{TEXT}” It is 12 cents." in " ".join(" ".join(invitation.read()).split())


async def test_a_text_keeps_one_true_row_from_the_vote_on_it_until_the_district_leaves(tmp_path):
    async with open_region(tmp_path) as region:
        top, mill = region.top, region.communes[0]
        author, overview = top.list_acting()[0], f"/federation/{mill.above.id}"
        for name in (top.name, "hall"):
            list_node(region, name)
        text = sign(top, author, "proposal.open", {"title": 0, "text": 1}, texts=(TEXT, "It is 12 cents."))
        await region.wait(3 * DAY)
        terms = {"proposal": text, "pins": [text], "effect": build_adoption(text)}
        body = {"title": 0, "question": PLAIN, "deadline": region.now + 7 * DAY, **terms}
        vote = open_planned_ballot(top, author, body, {"needs": [format_operation_id(text)], "texts": [TEXT]})
        await answer_as_delegate(region, mill.people[0], vote, "yes")
        for who in mill.people:
            await answer_as_member(region, who, vote, "yes")
        await region.wait(6 * DAY + 20 * HOUR)  # North's two ballots on its answer miss their quorum.
        (listed,) = await read(region, region.hall, overview, "#questions")
        assert (f"{TEXT} To be decided in Riverland" in listed, listed.count(TEXT)) == (True, 1)
        assert "Nothing was decided" not in await read(region, region.hall, "/decided")

        for who in top.list_acting():
            sign(top, who, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, vote)
        await region.wait(DAY)
        await endorse(region, text)
        (decided,) = await read(region, region.laptop, "/decided", "#rows")
        assert (decided.count(TEXT), "answer" in decided.lower()) == (1, False)
        (own,) = (await region.read(author, "/decided", top)).select("#rows")
        own = " ".join(own.read())
        assert (f"{TEXT} It is 12 cents. This took effect" in own, own.count(TEXT)) == (True, 1), own
        assert "Riverland: This has been in force" in await show(region, TEXT)

        body = {"proposal": text, "replaces": text, "text": 0}
        version = sign(top, author, "proposal.amend", body, text, texts=("It is 19 cents.",))
        sign_motion(top, [author], {"kind": "adopt", "proposal": text, "version": version, "replaces": text}, version)
        shown = await show(region, TEXT)
        assert ("It is 19 cents." in shown, "● Delegates" in shown) == (True, True)
        assert not re.search("say yes|has been in force", shown)

        await region.enact(mill.above, {"kind": "part", "parent": top.council.id})
        for node in (region.hall, region.laptop):
            decided = await read(region, node, "/decided")
            assert f"{TEXT} Riverland: This does not apply here: we are no longer part of Riverland." in decided
            assert "In force from Riverland" not in decided


async def test_a_committee_of_the_district_is_named_also_when_it_is_overruled(tmp_path):
    async with open_region(tmp_path) as region:
        north = region.communes[0].above
        seats, people = [one.seat for one in north.below[:2]], north.list_acting()[:2]
        await region.enact(north, {"kind": "form", "committee": "Works", "remit": "Buy things", "members": seats})
        body = {"title": 0, "question": PLAIN, "deadline": region.now + 7 * DAY, "committee": "Works"}
        vote = open_planned_ballot(north, people[0], body, {"needs": [], "texts": [VOTE]})
        for who in people:
            sign(north, who, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, vote)
        await region.wait(8 * DAY)
        assert "The committee “Works” of North: Approved" in await read(region, region.hall, "/decided")
        await region.enact(north, {"kind": "overrule", "ballot": vote})
        assert "the committee’s decision was overturned" in await read(region, region.hall, "/decided")
        assert f"{VOTE} Ended without a decision" in await read(region, region.hall, f"/federation/{north.id}")


async def test_a_region_that_shares_no_debate_reports_only_its_texts_down_the_tiers(tmp_path, monkeypatch):
    """The member's node has only her commune's log. Each teller has the logs of its council and of the parent."""
    template = councils.template_charter

    def build_charter(kind, name, *rest, **terms):
        return template(kind, name, *rest, **terms, **({"visibility": "members"} if name == "Riverland" else {}))

    monkeypatch.setattr(councils, "template_charter", build_charter)
    async with found_region(tmp_path) as region:
        vote = open_vote(region.top, 7, {"rule": "approval/1", "options": ["Battery", "Van"]}, VOTE)
        await vote_for_van(region, vote)
        await enact_text(region)
        assert "Van" not in await read(region, region.hall, "/decided")
    mill, top = region.communes[0], region.top
    north, run = mill.above, partial(run_node_of, tmp_path / "nodes", clock=lambda: region.now)
    async with (
        run(north.world.teller) as upper,
        run(mill.world.teller) as lower,
        run(mill.people[1]) as member,
        run(Person("Zed")) as stranger,
    ):
        for node, tiers in ((upper, (top, north)), (lower, (north, mill)), (member, (mill,)), (stranger, (mill,))):
            await submit(node, [one for tier in tiers for one in all_envelopes(tier.world)])
        exchanges = []
        for node in (lower, member):
            node.host.stop_handling(RESULTS_PROTOCOL)
            connections = node.peer_connections
            reports = ReportExchange(node.service)
            exchanges.append(
                ResultExchange(node.host, reports, RetryIntervals(), connections.contact, connections.handle_violation)
            )
        rows = []
        with trio.fail_after(120):
            while not rows:  # Like a node, ask again if a request fails, as when a new connection is replaced.
                await connect_pairs((lower, upper), (member, lower))
                for exchange in exchanges:
                    await exchange.fetch()
                decisions = list_decisions(member.service, member.service.councils[mill.council.id], above=True)
                rows = [one for one in decisions if one.title in (VOTE, TEXT)]
        (row,) = rows
        assert (row.title, row.council, row.outcome.state, bool(row.reported_by)) == (TEXT, top.id, "holds", True)

        reports = ReportExchange(upper.service)
        assert b"Van" not in reports.write(north.council.id, lower.host.peer, below=True)
        assert reports.write(north.council.id, member.host.peer, below=False) is None
        assert reports.write(north.council.id, stranger.host.peer, below=True) is None


async def test_a_false_report_is_bounded_and_escaped_and_replaces_nothing_that_can_be_checked(tmp_path):
    vote, election, pledges, _ = SAMPLE_RESULTS
    for result, honest, false in (
        (election, b'"5/2"', b'"1e999999999"'),
        (pledges, b'"enough":1', b'"enough":7'),
        (vote, b'"voted":3', b'"voted":' + b"9" * 30),
        (vote, b"A ferry?", b"A" * 201),
        (vote, b'"decided"', b'"unheard of"'),
    ):
        data = encode_report([result], [])
        assert [len(decode_report(one).results) for one in (data, data.replace(honest, false))] == [1, 0]

    async with open_region(tmp_path) as region:
        mill, service, change = region.communes[0], region.laptop.node.service, msgspec.structs.replace
        ids = [format_operation_id(bytes([number]) * 32) for number in range(3)]
        results = [
            change(vote, id=ids[0], title="<b>Bold</b>", time=region.now),
            change(vote, id=ids[1], title="Checkable", time=region.now, council=mill.above.id),
            change(vote, id=ids[2], title="Tomorrow", time=region.now + DAY),
        ]
        texts = [change(SAMPLE_TEXT, title="<b>Bold</b>"), change(SAMPLE_TEXT, id=ids[2], time=region.now + DAY)]
        report = encode_report(results, texts)
        list_node(region, "hall")
        await region.wait()
        await region.wait()
        await region.sync()
        ReportExchange(service).save(service.councils[mill.council.id], mill.world.teller.node, report, below=False)
        page = await region.laptop.page(mill.people[1], "/decided")
        assert (page.count("&lt;b&gt;Bold"), page.count("unchecked")) == (2, 2)
        assert not re.search("<b>Bold|Checkable|Tomorrow", page)

        # A copy of the region's log that gets no news, as after a reading pass, must not hide the reports.
        await submit(region.laptop.node, all_envelopes(region.top.world))
        await enact_text(region)
        home = service.councils[mill.council.id]
        (row,) = (one for one in list_decisions(service, home, above=True) if one.title == TEXT)
        assert (row.outcome.state, TEXT in {one.text.title for one in list_texts_above(service, home)}) == (
            "holds",
            True,
        )


async def test_one_teller_cannot_hide_change_or_pin_what_the_others_report(tmp_path):
    vote, change = SAMPLE_RESULTS[0], msgspec.structs.replace
    invented = [change(vote, id=format_operation_id(number.to_bytes(32)), title="Invented") for number in range(399)]
    honest, false = encode_report([vote], []), encode_report([*invented, change(vote, title="Changed")], [SAMPLE_TEXT])
    async with open_region(tmp_path) as region:
        service, mill = region.laptop.node.service, region.communes[0]
        home, reports = service.councils[mill.council.id], ReportExchange(service)
        liar, *others = tellers = [bytes([number]) * 32 for number in range(3)]
        council = SimpleNamespace(
            id=home.id, head=SimpleNamespace(tellers=[SimpleNamespace(node=one) for one in tellers])
        )

        def receive(teller, data):
            reports.save(council, teller, data, below=False)
            held = list_held_reports(service, home)[-1]
            return {one.title for one in held.report.results.values()}, len(held.report.texts)

        receive(liar, encode_report(invented, []))
        assert receive(others[0], honest) == ({"Invented", vote.title}, 0), "one against one, nothing is hidden"
        receive(others[1], honest)
        assert receive(liar, false) == ({vote.title}, 0)
        assert reports.load(council, liar, below=False) == false
        await region.wait(4 * DAY)
        assert reports.load(council, liar, below=False) is None, "it is fetched again"
        assert receive(others[0], encode_report([], [SAMPLE_TEXT])) == (set(), 1), "tellers that are off do not count"
