"""What making or restoring a backup reports."""

from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, slots=True)
class Backup:
    """A summary of a backup file, and of what restoring it brought back.

    made: when it was created (ms since 1970).
    bytes: the size of the file.
    node: whether it has the node's keys.
    people: the names of the people whose keys it has.
    councils, operations, receipts: how many of each it contains.
    restored_operations: how many missing operations were added to the database, or None if everything was restored.
    restored_notes: how many other missing records were added: names, addresses, and the teller's signatures.
    keys: the key files that were restored.
    earlier: where the previous backup is kept from now on, if it has something that this one lacks.
    losses: what that is, in phrases such as `2 operations`.
    other_files: the files that were restored to an existing node, apart from keys and receipts.
    differing: the files that were not restored, since the data folder has another version of them.
    """

    made: int
    bytes: int
    node: bool
    people: tuple[str, ...]
    councils: int
    operations: int
    restored_operations: int | None = None
    restored_notes: int = 0
    keys: tuple[str, ...] = ()
    earlier: Path | None = None
    receipts: int = 0
    losses: tuple[str, ...] = ()
    other_files: tuple[str, ...] = ()
    differing: tuple[str, ...] = ()

    def describe(self) -> str:
        """Describe the backup's contents in a phrase such as `1 council with 40 operations and this node's keys`."""
        parts = []
        if self.councils:
            councils = "1 council" if self.councils == 1 else f"{self.councils} councils"
            operations = "1 operation" if self.operations == 1 else f"{self.operations} operations"
            parts.append(f"{councils} with {operations}")
        if self.node:
            parts.append("this node's keys")
        if self.people:
            parts.append(f"the keys of {', '.join(self.people)}")
        if self.receipts:
            parts.append("1 receipt" if self.receipts == 1 else f"{self.receipts} receipts")
        return ", ".join(parts[:-1]) + " and " + parts[-1] if len(parts) > 1 else "".join(parts) or "only settings"


def list_people(names: dict[str, str]) -> tuple[str, ...]:
    return tuple(sorted(Path(name).stem for name in names if name.startswith("people/")))
