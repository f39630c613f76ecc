"""Sample accounts as people could have them, with names and words that programs may mistake for something else."""

from itertools import count

from folkmoot.features.accounts.entry_lines import NamedAccount, NamedEntry, NamedLine

__all__ = ["ALL", "KITCHEN", "TILL", "entries_with_fund", "make_entry", "member_account", "member_entries"]

NASTY = (
    "",
    "=1+1",
    "two\nlines",
    '"; drop',
    "a;b|c",
    "'quoted",
    "-5",
    "\\",
    "@x",
    "flour, 25 kg",
    "(x) * y",
    "\x07\u202e",
    "  ; c",
)
NAMES = (
    "Ana Ruiz",
    "Ana-Ruiz",
    "ana  ruiz",
    'Élise "Lili"; O\'Neil | x',
    "李",
    "عمر",
    "ß",
    "7",
    "=1",
    "",
    "a:b",
    "(Jo)",
    "Ana Ruiz",
)


def member_account(name: str, key: str = "") -> NamedAccount:
    return NamedAccount("member", (key or name).encode(), name)


ALL = NamedAccount("ours", b"", "")
KITCHEN = NamedAccount("ours", b"kitchen", "kitchen")
TILL = NamedAccount("place", b"till", "till")


def make_entry(
    number: int, up: NamedAccount, down: NamedAccount, amount: int, unit: str = "EUR", **more: str
) -> NamedEntry:
    """Return an accounting entry in which `up` gave `down` an amount, in the smallest part of the unit.

    number: becomes its id. more: other fields of the entry.
    """
    return NamedEntry(
        f"e{number}", more.pop("day", "2027-03-01"), unit, (NamedLine(down, -amount), NamedLine(up, amount)), **more
    )


def member_entries() -> list[NamedEntry]:
    """Return accounting entries about hours and money between people, some of whom have similar names."""
    people = [member_account(name, str(number)) for number, name in enumerate(NAMES)]
    numbers = count()
    return [
        make_entry(next(numbers), up, down, 10 * number + 5, unit, what=NASTY[number % len(NASTY)])
        for unit in ("min", "EUR", "KWD", "JPY")
        for number, (up, down) in enumerate(zip(people, [*people[1:], ALL], strict=True))
    ]


def entries_with_fund() -> list[NamedEntry]:
    """Return the accounting entries of `member_entries`, and some that concern the common fund."""
    return [
        *member_entries(),
        make_entry(900, KITCHEN, TILL, 20000, what="from the municipality"),
        make_entry(901, member_account("Cem"), KITCHEN, 1234, what="flour", heading="Post & bank: fees; 2 %"),
        make_entry(902, KITCHEN, member_account("Cem"), 234, what="it was less", corrected_id="e901"),
        make_entry(903, TILL, NamedAccount("way", b"", ""), 700, what="nobody said yet that it came"),
        make_entry(904, ALL, TILL, 90000, what="May", heading="contributions"),
    ]
