"""Tests of the search page: which people, rules, decisions and texts it lists, and what it says about them."""

import re
from html import unescape

import pytest
from trio.testing import wait_all_tasks_blocked

from folkmoot.views.messages.people import PeopleNames
from folkmoot.web.search_index import MAX_RESULTS
from folkmoot_protocol.council.charter import SECRET_RULES, parse_charter
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import admit_member, request_to_join
from tests.support.councils.small_councils import Person, World, small_charter, wire
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
RULES = "Bicycles stand in the yard. The gate closes at ten.\n\nGuests may stay for a week."


@pytest.fixture
def world():
    world = World(named=True)
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    return world


async def search(hall, query):
    """Return the address below the council's and the visible text of each result."""
    await hall.hears()
    rows = re.findall(
        r'<li><a class="voice" href="/c/\w+/([^"]+)">.*?(<strong.*?)</li>',
        await hall.page(ADA, f"/search?q={query}"),
        re.S,
    )
    return [(address, unescape(" ".join(re.sub("<[^>]+>", "", row).split()))) for address, row in rows]


def get_name(hall, operation):
    council = hall.node.service.councils[hall.world.council.id]
    return PeopleNames(hall.node.service, council).person(council.membership_of(operation)).name


def amend(world, who, proposal, text):
    body = {"proposal": proposal, "replaces": proposal, "title": 0, "text": 1}
    return world.say(who, "proposal.amend", body, (proposal,), texts=("House rules", text))


def suggest(world, version, text, note):
    return world.say(BEN, "proposal.suggest", {"on": version, "text": 0, "note": 1}, (version,), texts=(text, note))


def erase(world, who, id, index):
    world.say(who, "talk.erase", {"operation": id, "attachments": [index]}, (id,))


async def test_copies_of_a_text_are_one_result_and_only_their_changes_are_more(tmp_path, world):
    rules = world.proposal(ADA, "House rules", RULES)
    suggestions = [suggest(world, rules, RULES.replace("a week", f"{n} nights"), f"Reason {n}.") for n in range(3)]
    other = amend(world, CLEO, rules, f"{RULES}\n\nNo trumpets.")
    page = f"p/{format_operation_id(rules)}"
    async with open_pages(tmp_path, world) as hall:
        for query in ("bicycles", "house"):
            assert [address for address, _ in await search(hall, query)] == [page]
        for query in ("1+nights", "reason+1"):
            ((address, row),) = await search(hall, query)
            assert address == f"{page}/s/{format_operation_id(suggestions[1])}"
            assert row.startswith("House rules")
            assert f"A suggestion by {get_name(hall, suggestions[1])}," in row
        ((address, row),) = await search(hall, "trumpets")
        assert address == f"{page}?text={format_operation_id(other)}"
        assert f"Not the proposal's current text, but a version by {get_name(hall, other)}," in row


async def test_each_version_is_found_with_its_title_and_its_state(tmp_path, world):
    rules = world.proposal(ADA, "House rules", RULES)
    motion = world.move(ADA, {"kind": "adopt", "proposal": rules, "version": rules, "replaces": None}, (rules,))
    for member in (BEN, CLEO):
        world.assent(member, motion)
    world.epoch()
    amend(world, ADA, rules, f"{RULES}\n\nNo trumpets.")
    async with open_pages(tmp_path, world) as hall:
        ((_, later),), ((_, decided),) = await search(hall, "trumpets"), await search(hall, "bicycles")
        assert "Not the decided text, but a version by Ada" in later
        assert "Not the" not in decided
        body = {"proposal": rules, "replaces": rules, "text": 0}
        new = world.say(BEN, "proposal.amend", body, (rules,), texts=("Bicycles hang in the shed.",))
        decide(world, {"kind": "adopt", "proposal": rules, "version": new, "replaces": rules}, new)
        page = f"p/{format_operation_id(rules)}"
        for query in ("house+rules", "shed+house"):
            assert [address for address, _ in await search(hall, query)] == [page]
        assert (await search(hall, "house+bicycles"))[0][0] == page
        repealed = dict(await search(hall, "house+gate"))[f"{page}?text={format_operation_id(rules)}"]
        assert re.search("In force (from|only on)", repealed)
        assert "Not the decided" not in repealed


async def test_a_title_that_arrives_later_is_found_with_the_versions_that_inherit_it(tmp_path, world):
    async with open_pages(tmp_path, world) as hall:
        rules = world.proposal(ADA, "House rules", RULES)
        first = world.said[-1]
        await hall.node.service.submit([wire(Envelope(first.operation, (None, first.contents[1])))])
        body = {"proposal": rules, "replaces": rules, "text": 0}
        world.say(ADA, "proposal.amend", body, (rules,), texts=("No trumpets.",))
        assert [len(await search(hall, query)) for query in ("trumpets", "house+trumpets")] == [1, 0]
        await hall.node.service.submit([wire(first)])
        for query in ("house+trumpets", "house"):
            assert [address for address, _ in await search(hall, query)] == [f"p/{format_operation_id(rules)}"]


async def test_a_proposal_and_a_vote_say_where_they_stand(tmp_path, world):
    sauna = world.proposal(ADA, "Sauna", "By the pond.")
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}}
    body = {"title": 0, "text": 1, "deadline": world.clock + 2 * 86_400_000, **terms}
    world.say(ADA, "ballot.open", body, texts=("A stove?", "For the workshop."))
    async with open_pages(tmp_path, world) as hall:
        assert "No one has" in (await search(hall, "sauna"))[0][1]
        world.say(ADA, "proposal.withdraw", {"proposal": sauna}, (sauna,))
        assert "Ada withdrew this" in (await search(hall, "sauna"))[0][1]
        assert "on its way to the counting computer" in (await search(hall, "stove+workshop"))[0][1]


@pytest.mark.parametrize("is_indexed", [False, True])
async def test_a_suggestion_keeps_no_word_of_an_erased_text(tmp_path, world, is_indexed):
    rules = world.proposal(ADA, "House rules", RULES)
    suggest(world, rules, RULES.replace("a week", "two nights"), "Beds are scarce.")
    async with open_pages(tmp_path, world) as hall:
        if is_indexed:
            assert await search(hall, "nights")
        erase(world, ADA, rules, 1)
        assert [await search(hall, word) for word in ("bicycles", "guests", "nights")] == [[], [], []]
        ((_, row),) = await search(hall, "scarce")
        assert "Guests" not in row


async def test_talks_and_their_comments_are_found_until_they_are_hidden(tmp_path, world):
    talk = world.say(BEN, "talk.open", {"title": 0, "text": 1}, texts=("The oven", "The oven smokes."))
    comment = world.say(BEN, "comment.write", {"on": talk, "text": 0}, (talk,), texts=("Sweep the flue.",))
    world.say(BEN, "talk.edit", {"on": comment, "text": 0}, (comment,), texts=("Sweep the flue soon.",))
    async with open_pages(tmp_path, world) as hall:
        assert [address for address, _ in await search(hall, "oven")] == [f"t/{format_operation_id(talk)}"]
        ((address, row),) = await search(hall, "flue")
        assert address == f"w/{format_operation_id(comment)}"
        assert row.startswith("The oven Sweep the flue soon.")
        for hidden, word in ((talk, "oven"), (comment, "flue")):
            world.say(CLEO, "talk.hide", {"on": hidden, "hidden": True, "reason": 0}, (hidden,), texts=("Rude.",))
            assert await search(hall, word) == []
            assert all("oven" not in row for _, row in await search(hall, "flue"))


async def test_members_and_applicants_are_found_by_name(tmp_path, world):
    request = format_operation_id(request_to_join(world, Person("Zoë Quist")))
    founder = format_operation_id(world.council.id)
    async with open_pages(tmp_path, world) as hall:
        assert await search(hall, "zoe") == [(f"m/{request}", "Zoë Quist")]
        assert await search(hall, "ada") == [(f"us/{founder}", "Ada")]
        assert await search(hall, "nobody") == []


async def test_the_reason_of_a_vote_is_found_once_the_vote_was_counted(tmp_path, world):
    teller, end = TellerTasks(world.council, world.teller.seed, PunctualWitness()), world.clock + 2 * 86_400_000
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": end}
    ballot = world.say(ADA, "ballot.open", {"title": 0, **terms}, texts=("A sauna?",))
    run_tellers(world, [teller], 0, "teller.accept")
    body = {"ballot": ballot, "revision": 0, "choice": "no", "reason": 0}
    first = world.say(BEN, "ballot.cast", body, (ballot,), texts=("Too hot, I first thought.",))
    body |= {"revision": 1, "replaces": first}
    world.say(BEN, "ballot.cast", body, (ballot, first), texts=("Überall too hot.",))
    async with open_pages(tmp_path, world) as hall:
        assert await search(hall, "too+hot") == []
        world.clock = end
        run_tellers(world, [teller], 60)
        ((address, row),) = await search(hall, "too+hot")
        assert (address, row.partition(".")[0]) == (f"b/{format_operation_id(ballot)}", "A sauna? Überall too hot")
        assert "Überall too hot." in await hall.page(CLEO, f"/{address}")


async def test_a_title_of_invisible_characters_from_another_node_gives_no_empty_link(tmp_path, world):
    blank = "\u3164\u200b"
    world.proposal(BEN, blank, "A sauna.")
    for kind in ("quick.ask", "topic.ask"):
        assert world.say(BEN, kind, {"title": 0, "until": world.clock + 3_600_000}, texts=(blank,))
    world.say(BEN, "talk.open", {"title": 0}, texts=(blank,))
    async with open_pages(tmp_path, world) as hall:
        for path in ("", "/proposals", "/search?q=sauna"):
            page = await hall.page(ADA, path)
            assert (blank in page, "[U+3164]" in page) == (False, True), path
            assert re.findall(r"<(?:a|h\d)\b[^>]*>\s*</(?:a|h\d)>", page) == [], path


def decide(world, effect, *needs, others=(BEN, CLEO)):
    motion = world.move(ADA, effect, needs)
    for member in others:
        world.assent(member, motion)
    assert world.epoch(world.clock)
    return f"m/{format_operation_id(motion)}"


async def test_a_rule_is_found_with_its_change_before_and_after_the_decision(tmp_path, world):
    old = world.council.charter
    new = {**old.data(), "rules": [*old.rules, SECRET_RULES]}
    motion = world.move(ADA, {"kind": "charter", "charter": new, "replaces": old.digest()})
    async with open_pages(tmp_path, world) as hall:
        (rule, sentence), (page, change) = await search(hall, "secret")
        assert (sentence, page) == ("Votes cannot be secret. How we decide · Votes", f"m/{format_operation_id(motion)}")
        assert change == "Change how we decide? Votes can be secret. Not decided yet"
        for member in (BEN, CLEO):
            world.assent(member, motion)
        assert world.epoch(world.clock)
        assert await search(hall, "secret") == [
            (rule, "Votes can be secret. How we decide · Votes"),
            (page, "Votes can be secret today"),
        ]
        ((rule, sentence),) = await search(hall, "assembly")
        for text in (sentence, re.sub("<[^>]+>", "", await hall.page(ADA, f"/{rule}"))):
            assert "Assemblies cannot decide." in text


async def test_a_removed_person_is_found_until_the_name_is_erased(tmp_path, world):
    admit_member(world, finn := Person("Finn"), [ADA, BEN, CLEO])
    membership = world.council.head.persons()[finn.key]
    removal = decide(world, {"kind": "remove", "membership": membership})
    async with open_pages(tmp_path, world) as hall:
        rows = dict(await search(hall, "finn"))
        assert rows[removal].startswith("Remove Finn from Mill Lane")
        assert [row.startswith("Let Finn join") for row in rows.values()] == [False, True]
        decide(world, {"kind": "erase", "operation": membership, "attachment": 0}, membership)
        assert await search(hall, "finn") == []
        assert "Finn" not in dict(await search(hall, "remove"))[removal]


@pytest.mark.parametrize("way", ["erased", "hidden"])
async def test_an_effect_gives_away_no_title_that_is_gone(tmp_path, world, way):
    talk = world.say(BEN, "talk.open", {"title": 0}, texts=("The oven",))
    comment = world.say(BEN, "comment.write", {"on": talk, "text": 0}, (talk,), texts=("Sweep the flue.",))
    page = decide(world, {"kind": "erase", "operation": comment, "attachment": 0}, comment)
    async with open_pages(tmp_path, world) as hall:
        assert page in dict(await search(hall, "oven"))
        if way == "erased":
            erase(world, BEN, talk, 0)
        else:
            world.say(CLEO, "talk.hide", {"on": talk, "hidden": True, "reason": 0}, (talk,), texts=("Rude.",))
        assert [await search(hall, word) for word in ("oven", "flue")] == [[], []]


async def test_nothing_is_found_in_a_council_without_the_reader(tmp_path, world):
    other = World(founder=BEN, charter=parse_charter({**small_charter().data(), "purpose": "Orchids"}))
    other.proposal(BEN, "Orchids")
    other.move(BEN, {"kind": "office", "office": "orchids", "members": [other.council.id]})
    assert other.epoch()
    async with open_pages(tmp_path, world) as hall:
        await hall.node.service.submit([wire(one) for one in other.said])
        assert (await hall.page(BEN, "/search?q=orchids")).count('<li><a class="voice"') == 3
        assert await search(hall, "orchids") == []


async def test_many_comments_hide_neither_a_result_nor_a_text_in_force(tmp_path):
    world = World(named=True, charter=small_charter(durations={"notice": 0, "discussion": 0}))
    admit_member(world, BEN, [ADA])
    text = world.proposal(ADA, "House rules", "No sauna at night.")
    decide(world, {"kind": "adopt", "proposal": text, "version": text, "replaces": None}, text, others=[BEN])
    hold_vote(world, "A second sauna?", "majority-simple/1", (), [(ADA, "no"), (BEN, "no")])
    world.clock += 86_400_000
    for number in range(MAX_RESULTS):
        world.say(BEN, "comment.write", {"on": text, "text": 0}, (text,), texts=(f"Sauna {number}",))
    async with open_pages(tmp_path, world) as hall:
        (_, rule), (_, result), *comments = await search(hall, "sauna")
    assert rule.startswith("House rules No sauna at night.")
    assert re.match(r"A second sauna\? (Rejected|Not approved): 0 for, 2 against", result)
    assert len(comments) == MAX_RESULTS


@pytest.mark.slow
async def test_old_decisions_hardly_add_to_the_cost_of_a_search_or_of_decided(tmp_path, world):
    steps = {"/search?q=larch": [], "/decided": []}

    def give_role(number):
        decide(world, {"kind": "office", "office": "cook", "members": [[world.council.id], []][number % 2]})

    async with open_pages(tmp_path, world) as hall:
        for decisions in (10, 100):
            for number in range(decisions):
                give_role(number)
            for number, (path, counts) in enumerate(steps.items()):
                await hall.hears()
                await hall.page(ADA, path)
                give_role(number)
                await hall.hears()
                await wait_all_tasks_blocked()  # Other tasks would run while the page waits for its turn.
                with count_instructions(only_this_task=True) as count:
                    await hall.page(ADA, path)
                counts.append(count.steps)
    assert all(old < 1.2 * young for young, old in steps.values()), steps
