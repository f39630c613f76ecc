"""A member proves that her list is in a tally, and no one else gets the ids of her neighbours' answers."""

from contextlib import closing
from functools import partial
from types import SimpleNamespace

import pytest
import trio
from msgspec.structs import replace

from folkmoot.engine.councils import state_cache
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation import tracing
from folkmoot.engine.storage.store import Store
from folkmoot.formats.charts.trace import draw_trace
from folkmoot.formats.documents.trace_text import describe_trace, summarize_trace
from folkmoot.views.queries.federation.traces import get_parent_decision
from folkmoot_protocol.light_client.trace import read_trace
from tests.attacks.councils import leave
from tests.support.councils.restored_councils import carry_all
from tests.support.federations import traced_tallies as scene
from tests.support.federations.false_reports import on_a_node
from tests.support.federations.federations import build_mandate, decide
from tests.support.federations.tallies import found_commune
from tests.support.federations.traced_decisions import require_valid_trace

pytestmark = [pytest.mark.xdist_group("traced tallies"), pytest.mark.slow]

IN_MILL = [
    "The vote of Valley there was shared among the answers from 4 councils, by its own count.",
    "The part of Mill in that was shared among 5 answers, by its own count.",
]
NOT_SHOWN = "The trace does not show that an answer of yours is one of them."


@pytest.fixture(scope="module")
def vote(tmp_path_factory):
    """Before any trace is brought, a member leaves Mill, and Valley records a tally too late for the vote."""
    vote = scene.hold_tallied_vote()
    leave(vote.mill.world, vote.mill.people[scene.NONSENSE])
    vote.kiln.answer(3, vote.tree.ballot.id, [2])
    for tier in (vote.mill, vote.kiln, vote.valley):
        tier.recount(vote.tree.ballot.id)
        tier.world.epoch()
        carry_all(tier.parent.world, tier.world, tier.seat)
        tier.parent.world.epoch()
    assert [len(tier.list_entries()) for tier in (vote.mill, vote.valley)] == [1, 2]
    scene.bring_down(tmp_path_factory.mktemp("tellers"), vote.tree.top, vote.valley, vote.mill)
    return vote


def describe(trace):
    return describe_trace(summarize_trace(require_valid_trace(read_trace(trace.encode()))), mine=True)[1:]


def ask_node(folder, tiers, ask):
    async def run(service):
        return ask(service)

    return on_a_node(folder, [tier.world for tier in tiers], run)


def test_each_member_learns_what_a_trace_shows_of_her_answer_also_after_a_restart(vote, tmp_path, monkeypatch):
    monkeypatch.setattr(state_cache, "_MIN_OPERATIONS", 1)

    def trace_all(service):
        return [get_parent_decision(service, vote.tree.ballot.id, one.key) for one in vote.mill.people]

    def trace_and_save(service):
        service.save_states()
        return trace_all(service)

    async def restart():
        with closing(Store(tmp_path / "db")) as store:
            assert len(list(state_cache.load_states(store))) == 2
            service = CouncilService(store, lambda: vote.tree.now, bytes(32))
            service.load()
            return trace_all(service)

    traces = ask_node(tmp_path, [vote.valley, vote.mill], trace_and_save)
    assert trio.run(restart) == traces
    last_lines = {
        scene.MOVER: "Your answer is one of them: Adler, Birk.",
        scene.TWIN: "Your answer is one of them.",
        scene.SECOND_DEVICE: "Your answer is one of them: Cato.",
        scene.NONSENSE: "Your answer is one of them.",
        scene.LEAVER: "Your answer is one of them: Adler, Dorn.",
        scene.LATE: NOT_SHOWN,
    }
    assert [describe(trace) for trace in traces] == [[*IN_MILL, line] for line in last_lines.values()]
    picture = str(draw_trace(summarize_trace(require_valid_trace(traces[scene.SECOND_DEVICE]))))
    assert "Mill: shared among 5 answers" in picture
    assert "one answer: Cato" in picture
    assert "Dorn" not in picture


def test_a_trace_from_above_is_continued_at_home(vote, tmp_path):
    land = vote.tree.top
    person = vote.mill.people[scene.MOVER].key
    whole = vote.trace(vote.mill)
    stripped = [replace(whole, legs=[*whole.legs[:at], replace(whole.legs[at], counted=None)]) for at in (1, 2)]

    def extend(service):
        direct = tracing.trace_decision(service, service.councils[land.id], vote.tree.ballot, vote.fort.people[2].key)
        return [direct, *(tracing.extend_trace(service, trace, person) for trace in stripped)]

    direct, *extended = ask_node(tmp_path, [land, vote.fort, vote.valley, vote.mill], extend)
    assert describe(direct) == [
        "The vote of Fort there was shared among 3 answers, by its own count.",
        "Your answer is one of them: Cato.",
    ]
    assert extended == [vote.trace(vote.mill, vote.answers[scene.MOVER])] * 2


def test_a_middle_tier_adds_up_other_kinds_of_answers_too(vote):
    barn, kiln, pond = (describe(vote.trace(tier))[1] for tier in (vote.barn, vote.kiln, vote.pond))
    assert barn.startswith("Barn gave one of these answers (Adler), because its members had decided that")
    assert kiln.startswith("Kiln gave one of these answers (Adler), because that answer led among its members")
    assert pond.startswith("The delegate of Pond gave one of these answers (Birk), with a mandate")


def test_the_ids_of_a_communes_answers_only_leave_it_with_a_members_own(vote, tmp_path):
    mill = vote.mill
    # One member founds a council that calls Mill its parent, and makes her own device the delegate there.
    sham = found_commune("Sham", None, 1)
    mover = mill.people[scene.MOVER]
    sham.world.admit(mover, sham.people[0])
    sham.people.append(mover)
    decide(sham.world, sham.people, {"kind": "join", "parent": mill.id})
    decide(sham.world, sham.people, build_mandate(sham.world, mill.world, mover, device=0))
    scene.bring_down(tmp_path / "tellers", mill, sham)
    assert not sham.council.fold.brought

    def list_traces(service):
        land = service.councils[vote.tree.top.id]
        for person in (None, vote.fort.people[0].key, mill.people[scene.LATE].key, bytes(32)):
            yield tracing.trace_decision(service, land, vote.tree.ballot, person)
            yield get_parent_decision(service, vote.tree.ballot.id, person)
            yield tracing.extend_trace(service, vote.trace(mill), person)

    tiers = [vote.tree.top, vote.valley, mill]
    files = [one.encode() for one in ask_node(tmp_path, tiers, lambda service: list(list_traces(service)))]
    assert all(read_trace(file).legs[-1].founding == vote.trace(mill).legs[-1].founding for file in files)
    brought = [one for one in mill.world.said if one.operation.kind == "trace.bring"]
    files += [one.encode() for one in [*brought, *vote.valley.world.said, *vote.tree.top.world.said]]
    assert brought
    assert not [id for id in vote.answers.values() if any(id in file for file in files)]


def test_a_node_that_lacks_the_counted_epoch_leaves_the_trace_as_it_is(vote, tmp_path):
    trace = vote.trace(vote.fort)
    trace = replace(trace, legs=[trace.legs[0], replace(trace.legs[1], counted=None)])
    behind = SimpleNamespace(world=SimpleNamespace(said=vote.fort.world.said[:1], clock=vote.tree.now))
    for start in (trace, replace(trace, legs=trace.legs[:1])):
        extend = partial(tracing.extend_trace, trace=start, person=vote.fort.people[0].key)
        assert ask_node(tmp_path / str(len(start.legs)), [behind], extend) == start
