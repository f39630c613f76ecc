from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.period_totals import draw_audit_sample, sum_cash_flow

from .sample_book import KITCHEN, TILL, make_entry, member_account


def test_income_and_expenses_are_summed_by_heading() -> None:
    items = [
        make_entry(1, KITCHEN, TILL, 90000, heading="contributions"),
        make_entry(2, TILL, KITCHEN, 9600, heading="insurance"),
        make_entry(3, KITCHEN, TILL, 2700, corrected_id="e2"),
        make_entry(4, KITCHEN, TILL, 99999, corrected_id="e2", what="more than it was"),
        make_entry(5, member_account("Ana"), KITCHEN, 500, heading="flour"),
        make_entry(6, TILL, member_account("Ana"), 500, heading="flour"),
        make_entry(7, KITCHEN, TILL, 1, "CHF"),
    ]
    known = {one.id: one for one in items}
    assert sum_cash_flow(items, known, "EUR") == (
        {"kitchen": 99999, "contributions": 90000},
        {"flour": 500, "insurance": 6900},
    )
    assert sum_cash_flow(items[2:3], known, "EUR") == ({"insurance": 2700}, {}), (
        "what was put right after its period was closed"
    )


@given(st.lists(st.integers(1, 5000), min_size=1, max_size=40, unique=True), st.integers(1, 10), st.binary(max_size=8))
def test_audit_sample_has_the_requested_size_and_includes_large_entries(
    sizes: list[int], count: int, seed: bytes
) -> None:
    entries = [make_entry(number, KITCHEN, TILL, size) for number, size in enumerate(sizes)]
    drawn = draw_audit_sample(entries, count, seed)
    step = max(1, sum(sizes) // count)
    assert len(drawn) <= count + sum(sizes) % count + 1
    assert {one.id for one, size in zip(entries, sizes, strict=True) if size >= step} <= {one.id for one in drawn}
    assert drawn == draw_audit_sample(reversed(entries), count, seed)
