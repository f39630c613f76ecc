"""Tests: an answer that names the question is traced through every tier, by nodes with two councils' logs each."""

import pytest

from folkmoot.formats.charts.trace import draw_trace
from folkmoot.formats.documents.trace_text import describe_trace, summarize_trace
from folkmoot.views.queries.federation.traces import get_parent_decision
from tests.support.federations.brought_traces import bring_traces_down
from tests.support.federations.false_reports import on_a_node
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace
from tests.vectors.council_histories import open_ballot


@pytest.mark.parametrize(
    ("names", "answer", "last_line"),
    [
        (("land", "region", "valley", "mill"), "yes", "You voted yes, and this was counted."),
        (("world", "land", "region", "valley", "mill"), "no", "You supported that answer (no), and this was counted."),
    ],
    ids=["four tiers", "five tiers"],
)
def test_a_member_traces_the_question_down_to_her_own_vote(tmp_path, names, answer, last_line):
    chain = CouncilChain(*map(ChainLevel, names))
    question = chain.decide([[1, 1, answer]], names_question=True)[0]
    bring_traces_down(tmp_path, chain)
    *_, valley, mill = chain.floors

    async def ask(service):
        return get_parent_decision(service, question, mill.people[2].key)

    summary = summarize_trace(require_valid_trace(on_a_node(tmp_path / "member", [valley.world, mill.world], ask)))
    _, first, *lower, own = describe_trace(summary, mine=True)
    assert first.startswith(f"The {names[1]} voted {answer} there, because")
    for line, parent, name in zip(lower, names[1:-1], names[2:], strict=True):
        assert line.startswith(f"The {name} answered {answer} to the question from above, because")
        assert line.endswith(f"This counted as yes to giving the answer that was proposed in The {parent}.")
    assert own == last_line
    assert not any(step.by_rejection for step in summary.steps)
    assert f"The mill answered {answer}, which counted as yes here" in str(draw_trace(summary))


@pytest.mark.parametrize(("answer", "shown"), [("abstain", "abstain"), ("yes.\nAll agreed", "<yes. All agreed>")])
def test_an_outvoted_answer_is_shown_as_it_was_given_and_cannot_pass_for_a_sentence(answer, shown):
    chain = CouncilChain(*map(ChainLevel, ("region", "valley", "mill")))
    region, valley, mill = chain.floors
    question = open_ballot(region.world, region.duties, SIMPLE)
    ballots = [question]
    for floor, parent, choice in ((valley, region, "yes"), (mill, valley, answer)):
        effect = {"kind": "instruct", "parent": parent.id, "ballot": question, "split": [[1, 1, choice]]}
        ballots.append(open_ballot(floor.world, floor.duties, SIMPLE, effect=effect))
    for place in (2, 1):
        chain.count(place, ballots[place])
        chain.bring(chain.floors[place - 1], chain.floors[place])
        chain.tells(chain.floors[place - 1], ballots[place - 1])
    chain.count(0, question)
    *_, line, own = describe_trace(
        summarize_trace(require_valid_trace(chain.trace(question)), "<{}>".format), mine=True
    )
    assert line.startswith(f"The mill answered {shown} to the question from above")
    assert line.endswith("This counted as no to giving the answer that was proposed in The valley.")
    assert own == f"You supported that answer ({shown}), and this was counted."
