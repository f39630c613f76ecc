"""Tests of decrypted votes at the edge of what a question allows."""

from folkmoot_protocol.secret_ballots.vote_encoding import decode_choice, encode_choice


def test_the_first_number_beyond_the_answers_abstains() -> None:
    answers = ("abstain", "yes", "no")
    last = encode_choice("question", answers, 0, "no")
    assert decode_choice("question", answers, 0, 0, last) == "no"
    assert decode_choice("question", answers, 0, 0, bytes([len(answers)]) + last[1:]) == "abstain"


def test_a_grade_above_the_best_empties_the_vote() -> None:
    vote = encode_choice("grades", (), 2, [0, 3])
    assert decode_choice("grades", (), 2, 3, vote) == [0, 3]
    assert decode_choice("grades", (), 2, 2, vote) == [None, None]


def test_a_project_without_points_is_not_in_the_choice() -> None:
    assert decode_choice("budget", (), 2, 0, encode_choice("budget", (), 2, [[1, 5]])) == [[1, 5]]
