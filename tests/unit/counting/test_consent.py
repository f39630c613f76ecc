import pytest

from folkmoot_protocol.counting.consent import Block, consent
from folkmoot_protocol.counting.elections import QuestionElection
from folkmoot_protocol.counting.majority import ADOPTED_RESULT
from folkmoot_protocol.counting.thresholds import Threshold, at_least
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row


def build_question(agree: int, abstain: int, disagree: int, block: int) -> QuestionElection:
    counts = {"agree": agree, "abstain": abstain, "disagree": disagree, "block": block}
    return QuestionElection(tuple((1, answer) for answer, count in counts.items() for _ in range(count)), 30)


@for_each_row(
    ("counts", "block", "block_threshold", "outcome"),
    [
        ((10, 5, 2, 0), "stops", None, "adopted"),
        ((10, 5, 2, 1), "stops", None, "blocked"),
        ((10, 5, 2, 1), "refers", None, "referred"),
        ((10, 5, 2, 0), "refers", None, "adopted"),
        ((10, 5, 2, 1), "disagrees", None, "adopted"),
        ((10, 5, 9, 1), "disagrees", None, "rejected"),
        ((15, 1, 0, 4), "share", at_least(1, 5), "blocked"),
        ((16, 1, 0, 3), "share", at_least(1, 5), "adopted"),
        ((0, 9, 0, 0), "stops", None, "rejected"),
        ((4, 0, 4, 0), "stops", None, "rejected"),
    ],
)
def test_effect_of_a_block_follows_the_setting(
    counts: tuple[int, int, int, int], block: Block, block_threshold: Threshold | None, outcome: str
) -> None:
    result = consent(build_question(*counts), block=block, block_threshold=block_threshold)
    assert result.rule == "consent/1"
    assert result.rounds[0].outcome == outcome
    assert result.elected == (ADOPTED_RESULT if outcome == "adopted" else ())


def test_members_who_stand_aside_do_not_count_for_the_threshold() -> None:
    assert consent(build_question(9, 20, 1, 0), threshold=at_least(9, 10)).elected == ADOPTED_RESULT
    assert consent(build_question(8, 20, 1, 0), threshold=at_least(9, 10)).elected == ()


def test_quorum_is_checked_before_blocks() -> None:
    assert consent(build_question(5, 0, 0, 1), quorum=at_least(1, 2)).rounds[0].outcome == "no quorum"
    assert consent(build_question(15, 0, 0, 1), quorum=at_least(1, 2)).rounds[0].outcome == "blocked"


@pytest.mark.parametrize(("block", "threshold"), [("share", None), ("stops", at_least(1, 5))])
def test_block_threshold_is_required_only_for_the_share_setting(block: Block, threshold: Threshold | None) -> None:
    with pytest.raises(Malformed) as fault:
        consent(build_question(1, 0, 0, 0), block=block, block_threshold=threshold)
    assert fault.value.rule == "consent.block"


def test_yes_is_refused_as_an_answer_to_a_consent_question() -> None:
    with pytest.raises(Malformed, match="agree, abstain, disagree, block"):
        consent(QuestionElection(((1, "yes"),), 1))
