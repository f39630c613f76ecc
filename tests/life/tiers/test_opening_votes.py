"""Openers learn how long the tiers below need, and commands and pages sign only what counts in a middle tier."""

import json
import os
import shutil
import time
from contextlib import closing
from types import SimpleNamespace
from unittest.mock import patch

import pytest
import trio

from folkmoot import Person
from folkmoot import command_line as cli
from folkmoot.api.app import build_application
from folkmoot.api.server import open_listener, serve
from folkmoot.api.token_auth import ensure_token
from folkmoot.engine.councils.passed_questions import ANSWER_MARGIN_MS, TIER_TITLE
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.tellers.answer_checks import check_answer_ballot
from folkmoot.errors import Refused
from folkmoot.views.queries.ballots.ballot_checks import find_obstacle
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.federation.instructions import list_proposed_instructions
from folkmoot.views.queries.federation.tier_drafts import plan_tier_votes
from folkmoot.views.queries.federation.vote_time import VoteTime, describe_short_vote, find_vote_time
from folkmoot.views.schemas.ballot_drafts import MOVED_DEADLINE, STANDARD_WORDS, BallotAsked, TierAnswerAsked
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.ids import format_operation_id
from scripts.npm import assemble
from tests.life.busy.phones import open_planned_ballot, sign, sign_motion
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.passed_votes import open_answer_ballots, pass_down, propose_no
from tests.life.tiers.region import build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.towers import build_tower
from tests.support.harness.typist import type_line
from tests.support.nodes.example_programs import run_program
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home

pytestmark = [pytest.mark.trio, pytest.mark.slow]

NEEDS_NODE = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it")
ASSENT = """
import { Program } from "./folkmoot/program.js";
await (await Program.open("key.json")).assent(process.argv[1]);
"""


@pytest.fixture
async def region(tmp_path):
    async with open_region(tmp_path) as region:
        region.north = region.top.below[0]
        region.mill = region.communes[0]
        region.service = region.hall.node.service
        yield region


def draft_instruction(region, vote, days):
    terms = encode({"effect": build_instruction(region.top, vote, "no")})
    asked = BallotAsked(format_operation_id(region.mill.seat), "No?", lasts=days * 86_400, terms=terms)
    return build_ballot_draft(region.hall.hall.local, region.service.councils[region.north.council.id], asked)


async def use_api(region, who, act):
    """Call `act` in a thread with the home of the hall, which then serves its API and has the key of `who` as `me`."""
    local = region.hall.hall.local
    config = local.config
    keystore = Keystore(config.keys_dir, cost=CHEAP, entropy=lambda size: who.device_seed()[:size])
    keystore.create("me", PASSPHRASE.encode(), who.seed)
    (config.home / "passphrase").write_text(PASSPHRASE)
    settings = {"MOOT_HOME": str(config.home), "MOOT_PASSPHRASE_FILE": str(config.home / "passphrase")}
    app = build_application(local, ensure_token(config.token_path))
    async with trio.open_nursery() as nursery:
        with closing(open_listener(0)) as listener:
            port = await nursery.start(serve, app, listener, region.hall.node.arrival_counts.faults)
            config.run_path.write_text(json.dumps({"pid": os.getpid(), "port": port}))
            with patch.dict(os.environ, settings), patch.object(time, "time_ns", lambda: local.clock() * 10**6):
                await trio.to_thread.run_sync(act, config.home)
            nursery.cancel_scope.cancel()


def run_moot(*words, code=0):
    with pytest.raises(SystemExit) as end:
        cli.main(["--as", "me", *words])
    assert end.value.code == code


def list_own_answers(region, who, ballot):
    mill = region.service.councils[region.mill.council.id]
    me = mill.head.persons()[who.key]
    return [one.effect.split[0][2] for one in list_proposed_instructions(mill, ballot) if me in one.yes]


async def test_the_time_for_a_vote_comes_from_the_logs_below_or_else_serves_five_tiers(region):
    await region.sync()
    service = region.service
    top = service.councils[region.top.council.id]
    assert find_vote_time(service, service.councils[region.north.council.id]) is None
    assert find_vote_time(service, top) == VoteTime(108 * HOUR, 7)
    assert describe_short_vote(service, top, 4 * DAY).startswith("This vote ends too soon")
    assert describe_short_vote(service, top, 5 * DAY).startswith("This vote may end too soon")
    assert describe_short_vote(service, top, 7 * DAY) == ""
    alone = SimpleNamespace(
        councils={top.id: top}, seat_applications=service.seat_applications, find_envelope=service.find_envelope
    )
    assert find_vote_time(alone, top) == VoteTime(ANSWER_MARGIN_MS, 9)
    assert describe_short_vote(alone, top, 4 * DAY).endswith("to be asked. Allow at least 9 days.")


async def test_forms_above_a_middle_tier_offer_no_end_within_five_days(region):
    async def find_shortest(path, tier):
        form = await region.read(region.mill.people[0], path, tier)
        return min(int(one.attributes["value"]) for one in form.select("#until")[0].select("option")) - region.now

    assert 5 * DAY < await find_shortest("/new", region.top) < 7 * DAY
    assert await find_shortest("/new", region.north) < 5 * DAY


async def test_a_short_vote_is_refused_with_its_reason_and_a_command_that_works(region):
    await region.wait(2 * DAY)  # The next Sunday is now between three and five days away.
    opening = f"""moot ballot open "A ferry, isn't it (soon)?" --dry-run -c {region.top.id}"""

    def act(home):
        def type_in(line):
            return type_line(Home(home), "me", line, sign=True)

        for end in ("--in 4d", "--in=1h", "--deadline tomorrow"):
            refused = type_in(f"{opening} {end}")
            reason, command = refused.screen.splitlines()[-1].split(" To allow enough time: ")
            assert reason.endswith("at least 5 days here, so that the communes of member federations can answer.")
            repeated = type_in(command)
            assert repeated.end == "done", repeated.screen
            assert "A ferry, isn't it (soon)?" in repeated.screen
        assert type_in(f"{opening} --in 5d").end == "done"
        default = type_in(opening)
        assert (default.end, "too soon" in default.screen) == ("done", False)

    await use_api(region, region.top.list_acting()[0], act)


async def test_a_declined_vote_names_the_communes_and_its_repetition_is_long_enough(region):
    top = region.top
    delegate = top.list_acting()[0]
    body = {"epoch": top.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    opening = sign(top, delegate, "ballot.open", {**body, "deadline": region.now + 4 * DAY}, texts=["A ferry?"])
    ballot = format_operation_id(opening)
    await region.wait()
    copy = region.service.councils[top.council.id]
    answer = build_ballot_answer(region.service, copy, copy.ballot_box.ballots[opening])
    assert "the communes of member federations" in answer.words
    assert "charter" not in answer.words
    page = await region.read(region.mill.people[0], f"/b/{ballot}", top)
    assert "need at least five days to answer" in " ".join(page.read())
    repeated = await region.plan(region.mill.people[0], f"/b/{ballot}/anew", top)
    assert repeated["deadline"] > region.now + 5 * DAY


async def test_each_further_tier_needs_36_hours():
    councils = [one.world.council for one in build_tower(5, "ana", "ben")]
    service = SimpleNamespace(councils={one.id: one for one in councils})
    third, fourth, fifth = (find_vote_time(service, one).least for one in councils[2:])
    assert (fourth - third, fifth - fourth) == (36 * HOUR, 36 * HOUR)


async def test_a_delegates_draft_gets_the_deadline_that_tellers_accept_until_it_is_too_late(region):
    vote = await pass_down(region, 8)
    north = region.north
    draft = draft_instruction(region, vote, 4)
    assert (draft.texts, draft.warnings[-2]) == ([TIER_TITLE], STANDARD_WORDS)
    assert draft.warnings[-1].startswith(f"{MOVED_DEADLINE} So this vote ends in 6 days")
    id = open_planned_ballot(
        north, north.list_acting()[0], decode(draft.body, 4096), {"needs": [], "texts": draft.texts}
    )
    await region.sync()
    copy = region.service.councils[north.council.id]
    assert check_answer_ballot(region.service, copy.ballot_box.ballots[id]) is True
    body = copy.ballot_box.ballots[id].body
    earlier = type(body)(body.epoch, body.question, 0, body.deadline - HOUR, effect=body.effect)
    assert find_obstacle(region.hall.hall.local, copy, region.mill.seat, earlier, [id]) == "answer"
    await region.wait(4 * DAY)
    with pytest.raises(Refused, match="too late to start another"):
        draft_instruction(region, vote, 4)


async def test_a_declined_answer_ballot_is_not_called_a_relay(region):
    vote = await pass_down(region, 8)
    north = region.north
    delegate = north.list_acting()[0]
    body = decode(draft_instruction(region, vote, 4).body, 4096)
    id = sign(north, delegate, "ballot.open", body | {"deadline": body["deadline"] - HOUR}, texts=["No?"])
    north.world.insert(
        north.world.draft(north.world.teller.seed, "teller.decline", {"ballot": id, "rule": "relay"}, (id,))
    )
    page = " ".join((await region.read(delegate, f"/b/{format_operation_id(id)}", north)).read())
    assert "answer the question itself" in page


@pytest.mark.parametrize("way", ["endorse", "mandate instruct", "library"])
async def test_a_yes_to_the_delegates_answer_replaces_the_members_own(region, way, capsys):
    vote, asking = await propose_no(region)
    member = region.mill.people[1]
    sign_motion(region.mill, [member], build_instruction(region.north, vote, "yes"))
    await region.sync()

    def act(home):
        for answer, expected in (("no", "yes"), ("yes", "no"), ("yes", "no")):
            if way == "library":
                Person("me", home, passphrase=PASSPHRASE).at(region.mill.id).endorse(
                    format_operation_id(asking), answer
                )
            else:
                run_moot(*way.split(), format_operation_id(asking), answer, "-c", region.mill.id)
            assert list_own_answers(region, member, asking) == [answer]
            assert list_own_answers(region, member, vote) == [expected]

    await use_api(region, member, act)
    assert capsys.readouterr().err.count("Your yes also makes") == (way != "library")


@pytest.mark.parametrize("way", ["assent", "library", "vote", pytest.param("javascript", marks=NEEDS_NODE)])
async def test_every_other_approval_of_the_delegates_answer_replaces_the_members_own(region, way, capsys):
    vote, asking = await propose_no(region)
    member, neighbour = region.mill.people[1:3]
    sign_motion(region.mill, [member], build_instruction(region.north, vote, "yes"))
    sign_motion(region.mill, [neighbour], build_instruction(region.north, asking, "yes"))
    await region.sync()
    motions = region.service.councils[region.mill.council.id].pending().motions
    (motion,) = (format_operation_id(id) for id, one in motions.items() if getattr(one.effect, "ballot", b"") == asking)

    def act(home):
        program = Person("me", home, passphrase=PASSPHRASE).at(region.mill.id)
        if way == "assent":
            run_moot("assent", motion, "-c", region.mill.id)
        elif way == "javascript":
            assemble(home / "folkmoot")
            key = {"format": "folkmoot program key", "council": region.mill.id, "seed": member.device_seed().hex()}
            (home / "key.json").write_text(json.dumps(key))
            done = run_program("node", "--input-type=module", "-e", ASSENT, motion, folder=home, home=home)
            assert done.returncode == 0, done.stderr
        elif way == "library":
            program.assent(motion)
        else:
            run_moot("endorse", format_operation_id(asking), "yes", "--in", "1d", "-c", region.mill.id, code=1)
            assert "is not approved by a vote" in " ".join(capsys.readouterr().err.split())
            run_moot("endorse", format_operation_id(asking), "yes", "--vote", "-c", region.mill.id)
            assert program.get("/ballots") == []

    await use_api(region, member, act)
    assert list_own_answers(region, member, vote) == ["no"]


async def test_the_summary_at_a_terminal_says_that_a_yes_is_also_an_answer(region):
    vote, asking = await propose_no(region)
    member = region.mill.people[1]

    def act(home):
        typed = type_line(
            Home(home), "me", f"moot vote {format_operation_id(asking)} yes -c {region.mill.id}", sign=True
        )
        assert "Your yes also makes" in str(typed)

    await use_api(region, member, act)
    assert list_own_answers(region, member, vote) == ["no"]


async def test_a_script_that_asks_for_another_deadline_gets_the_accepted_one(region, capsys):
    vote = await pass_down(region, 8)
    north = region.north
    delegate = north.list_acting()[0]
    words = ["mandate", "instruct", format_operation_id(vote), "no", "--in", "3d", "--dry-run", "-c", north.id]
    await use_api(region, delegate, lambda _: run_moot(*words))
    notes = " ".join(capsys.readouterr().err.split())
    assert MOVED_DEADLINE in notes
    assert STANDARD_WORDS in notes


async def test_a_page_says_that_a_yes_is_also_an_answer_and_plans_it(region):
    vote, asking = await propose_no(region)
    member = region.mill.people[1]
    id = format_operation_id(asking)
    assert "also becomes your own answer" in " ".join((await region.read(member, f"/question/{id}")).read())
    assert (await region.plan(member, f"/asked/{id}", choice="no"))["implied"] is None
    effect = (await region.plan(member, f"/asked/{id}", choice="yes"))["implied"]["effect"]
    assert (effect["ballot"], effect["split"]) == (vote.hex(), [[1, 1, "no"]])


async def test_a_script_can_answer_before_the_tellers_have_asked_and_later_delegates_join_it(region):
    north = region.north
    vote = open_vote(region.top, 8)
    await region.sync()

    def plan(council, membership):
        asked = TierAnswerAsked(format_operation_id(membership), "no")
        return plan_tier_votes(region.hall.hall.local, region.service.councils[council.id], vote, asked)

    mill = region.mill.council
    assert plan(mill, mill.head.persons()[region.mill.people[1].key]).votes == {}
    draft = dict(plan(north.council, region.mill.seat).openings)["no"]
    terms = {"needs": [], "texts": draft.texts}
    early = open_planned_ballot(north, north.list_acting()[0], decode(draft.body, 4096), terms)
    await open_answer_ballots(region)
    assert (
        check_answer_ballot(region.service, region.service.councils[north.council.id].ballot_box.ballots[early]) is True
    )
    later = plan(north.council, region.communes[1].seat)
    assert (later.openings, later.votes[format_operation_id(early)]) == ([], "yes")
    assert sorted(later.votes.values()) == ["no", "no", "yes", "yes"]


async def test_an_assent_that_approves_the_delegates_answer_also_gives_that_answer(tmp_path):
    async with open_region(tmp_path, sizes=(9, 3, 3, 3)) as region:
        region.service = region.hall.node.service
        region.mill = mill = region.communes[0]
        vote, asking = await propose_no(region)
        effect = build_instruction(region.top.below[0], asking, "yes")
        motion = mill.world.move(mill.people[2], effect)
        await region.sync()
        member = mill.people[1]

        def act(_):
            run_moot("assent", format_operation_id(motion), "-c", mill.id)

        await use_api(region, member, act)
        assert list_own_answers(region, member, vote) == ["no"]
