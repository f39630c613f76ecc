"""Split a bill between several people, to the last cent."""

from collections.abc import Collection


def split_bill(amount: int, payer: str, people: Collection[str]) -> dict[str, int]:
    """Return each person's share of what `payer` paid. The shares add up to the whole amount.

    Shares differ by one cent at most. If the payer takes part, the first odd cent is theirs.
    Without any people, there are no shares.
    """
    if not people:
        return {}
    share, remainder = divmod(amount, len(people))
    ordered = sorted(people, key=lambda person: (person != payer, person))
    return {person: share + (index < remainder) for index, person in enumerate(ordered)}
