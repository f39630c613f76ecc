"""Tests of the fields of each kind of operation, which must stay as released programs read them."""

from tests.vectors.kind_fields import RECORDED, list_kind_fields, read_recorded_fields


def test_a_kind_keeps_its_fields() -> None:
    """A program that does not know a field ignores the whole operation: neighbours who have not updated
    would lose it.
    """
    now, recorded = list_kind_fields(), read_recorded_fields()
    changed = [f"{kind}: {now.get(kind)}" for kind, fields in recorded.items() if now.get(kind) != fields]
    assert not changed, "\n".join(
        [
            f"These kinds have other fields than in {RECORDED.name}. Make a new kind instead. Only if no one else has this kind yet, remove its line:",
            *changed,
        ]
    )
    new = [kind for kind in now if kind not in recorded]
    assert not new, f"Once the fields of {', '.join(new)} are final, record them: python -m tests.vectors.make shapes"
