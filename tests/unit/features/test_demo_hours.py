"""Tests of the time bank entries in the demonstration of a street."""

from folkmoot.features.hours.demo import _HELPED


def test_no_hours_in_the_demonstration_wait_for_nina() -> None:
    """The page of Nina, who tries out the demonstration, must always show the same items.

    The members who confirm work for everyone are chosen by their keys, which differ each time.
    """
    unconfirmed = [
        (giver, receiver) for author, giver, receiver, *_, confirmed in _HELPED if author == giver and confirmed is None
    ]
    assert unconfirmed
    for giver, receiver in unconfirmed:
        assert receiver != "Nina"
        assert receiver or giver == "Nina"
