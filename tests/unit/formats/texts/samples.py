"""Texts, and strategies that draw them, for the tests of splitting, comparing, merging and rendering."""

from hypothesis import strategies as st

RULES = "The fee is 30 euros a year. It is due on 1 March.\nDogs stay outside.\nThe last person locks the gate."
_FRAGMENTS = (
    *("\n", "\n", "\n\n", "\r\n", "\u2028", " ", " ", "  ", "\t", "\xa0", "# ", "- ", "> ", "1. ", "*", "**", ".", "<b>&"),
    *("Dogs stay outside.", "Pay here", "50", "费", "用。", "شكرا", "https://a.test/b", "\u2067", "\u202e", "\u200d", "\0"),
)  # fmt: skip
_PIECES = st.lists(st.sampled_from(_FRAGMENTS), max_size=14)
ODD_TEXTS = _PIECES.map("".join)
"""Short texts full of signs, white space and invisible characters."""


@st.composite
def draw_odd_versions(draw: st.DrawFn, count: int) -> tuple[str, ...]:
    """Draw one of `ODD_TEXTS`, and `count` versions of it that each differ in a few places."""
    base = draw(_PIECES)
    versions = [base, *(list(base) for _ in range(count))]
    for version in versions[1:]:
        for _ in range(draw(st.integers(0, 3))):
            at = draw(st.integers(0, len(version)))
            version[at : at + draw(st.integers(0, 2))] = draw(st.lists(st.sampled_from(_FRAGMENTS), max_size=2))
    return tuple("".join(version) for version in versions)


def write_rules(count: int) -> str:
    """Return a text with `count` different paragraphs of two sentences each."""
    return "\n\n".join(
        f"Plot {number} is watered on Mondays. Its tenant pays 30 euros a year." for number in range(count)
    )
