"""Keep copies of receipts on the treasurer's computer.

The log is not enough, because members can erase their attachments there even after they were reimbursed.
"""

from collections.abc import Sequence
from pathlib import Path

from folkmoot.api import observer_hooks
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.operation_observers import OperationObserver, StoredOperation
from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.features.accounts.receipt_files import list_saved_receipts, save_receipt, zip_receipts
from folkmoot.support import private_files
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry, Mark, Receipt, Sign
from folkmoot_protocol.ids import format_operation_id


def _get_folder(config: Config, council: Council) -> Path:
    return config.receipts_path / format_operation_id(council.id)


def copy_receipts(config: Config, service: CouncilService, council: Council, entry: bytes) -> None:
    """Save the receipts of an accounting entry in a local folder, as far as they are on this node.

    This runs on the computer of the member who confirmed the entry.
    """
    signed = council.book.entry(entry)
    if signed is None:
        raise Refused("unknown-entry", "There is no such entry in the accounts.")
    private_files.create_folder(_get_folder(config, council))
    for operation, index in council.book.receipts(entry):
        attachment = service.open_attachment(council.id, operation, index)
        if attachment is not None:
            data = b"".join(attachment.read_chunks())
            save_receipt(_get_folder(config, council), signed.body.day, format_operation_id(operation), index, data)


def pack_yearly_receipts(config: Config, council: Council, year: str) -> bytes:
    """Return a ZIP file of the receipts for a year's accounting entries that were copied to this node's data folder.

    Raises `Refused` if there are none.
    """
    receipts = list_saved_receipts(_get_folder(config, council), year)
    if not receipts:
        raise Refused("no-receipts", f"This computer has no receipts for {year}.")
    return zip_receipts(receipts.values())


def has_receipts(config: Config, council: Council, year: str) -> bool:
    """Return whether this node's data folder has copies of receipts for the council's accounting entries of a year."""
    return bool(list_saved_receipts(_get_folder(config, council), year))


class ReceiptCopier(OperationObserver):
    """Copies receipts that arrive after their accounting entry was confirmed.

    This includes entries that were confirmed on another device, or by a bank statement.
    """

    def __init__(self, config: Config, service: CouncilService) -> None:
        self._config = config
        self._service = service

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Copy receipts from the log to the data folder when new operations add or confirm an accounting entry.

        This also applies to a receipt that is added later. Entries that are not included in the balances, usually
        because a confirmation is missing, are skipped.

        This only happens in councils whose receipts this computer copies. Importing a line of a bank statement on this
        node starts the copying for that council.
        """
        for arrival in arrivals:
            if arrival.source is None and self._is_bank_line(arrival):
                private_files.create_folder(_get_folder(self._config, self._service.councils[arrival.council]))
        copying = set(filter(self._is_copying, {arrival.council for arrival in arrivals}))
        for arrival in arrivals:
            if arrival.council in copying:
                self._copy_if_confirmed(arrival.council, arrival.id)

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        """Copy a newly arrived receipt if its entry is confirmed and this node copies the council's receipts."""
        if self._is_copying(council):
            self._copy_if_confirmed(council, operation)

    def _is_copying(self, council_id: bytes) -> bool:
        council = self._service.councils.get(council_id)
        return council is not None and _get_folder(self._config, council).is_dir()

    def _is_bank_line(self, operation: StoredOperation) -> bool:
        """Return whether an operation is a treasurer's import of a bank statement line.

        Such an import also confirms the accounting entry.
        """
        council = self._service.councils[operation.council]
        for signed in council.fold.intake.among([operation.id]):
            if signed.author not in council.book.keepers():
                continue
            body = signed.body
            if isinstance(body, Mark):
                return True
            if (
                isinstance(body, Entry)
                and body.mark is not None
                and any(line[0] == PLACE_ACCOUNT for line in body.lines)
            ):
                return True
        return False

    def _copy_if_confirmed(self, council_id: bytes, operation: bytes) -> None:
        council = self._service.councils[council_id]
        try:
            body = council.book.word(operation).body
        except KeyError:
            return  # The operation is not about the accounts.
        match body:
            case Entry():
                entries = [operation]
            case Receipt():
                entries = [body.on]
            case Sign():
                entries = body.entries
            case _:
                entries = []
        for entry in entries:
            if council.book.entry(entry) is None or not council.book.receipts(entry):
                continue  # These checks come first, because `counts` is slower.
            if council.book.counts(entry):
                copy_receipts(self._config, self._service, council, entry)


@observer_hooks.create_observer.implement
def create_observer(config: Config, service: CouncilService) -> ReceiptCopier:
    """Return the observer that copies receipts."""
    return ReceiptCopier(config, service)
