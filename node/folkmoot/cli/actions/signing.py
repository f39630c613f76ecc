"""Find out who runs a command, unlock their keys, and sign for them. Secret keys never leave this process."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, Any

import click

from folkmoot.cli.actions.bundle_files import save_offline_copy
from folkmoot.cli.actions.federation.delegates import find_delegation
from folkmoot.cli.actions.federation.reading_passes import FETCH_SECONDS, describe_unread, fetch_unasked, is_missing
from folkmoot.cli.actions.first_sync import wait_for_first_sync
from folkmoot.cli.actions.members.agent_keys import list_agent_devices
from folkmoot.cli.actions.members.old_nodes import remove_old_nodes
from folkmoot.cli.actions.node_start import wait_for_start
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import Summary, get_consent, is_deciding, is_signing_command
from folkmoot.cli.terminal.context import OFFLINE, CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run, skip_in_dry_run
from folkmoot.cli.terminal.effect_rows import print_rows
from folkmoot.cli.terminal.formatting import print_note_fields, print_notes, reveal_text
from folkmoot.cli.terminal.key_passphrase import ask_key_passphrase, choose_key_passphrase, find_passphrase_file
from folkmoot.cli.terminal.one_time_hints import claim_hint
from folkmoot.cli.terminal.selection import check_council_in_full, own_membership, pick_council
from folkmoot.client import Client, process_of
from folkmoot.client.delegation import derive_delegate_secrets
from folkmoot.client.own_computer import list_unread
from folkmoot.client.signer import AttachmentList, MemberSigner
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.signing_key import SeedKey, SigningKey
from folkmoot.engine.home.ssh_agent import AgentKey, pick_available_key
from folkmoot.errors import Refused
from folkmoot.support.gc_pause import paused_gc
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import DraftAnswer, DraftAsked, MemberAnswer
from folkmoot_protocol.ids import format_did_key

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets
    from folkmoot_protocol.council.operations.base import Body
    from folkmoot_protocol.log.operation import Content

_UNLOCKED_KEY = "folkmoot.opened"
"""The key in click's context for the keys that this command has unlocked, by name."""
_KEYRING_KEY = "folkmoot.keyring"
"""The key in click's context for the names of those keys that came from the system's keyring."""
_PASSES_KEY = "folkmoot.passes"
"""The key in click's context for the `did:key` of a signer whose node lacks a reading pass."""
_OLD_NODES_KEY = "folkmoot.old-nodes"
"""The key in click's context for the councils and people whose old nodes this command has looked for."""
_OFFLINE_CLIENT_KEY = "folkmoot.offline.client"


def connect_to_node(caller: CommandContext) -> Client:
    """Return a client of the node on this computer.

    While the node is stopped, the client reads the stored log, and raises `Refused` for anything else. With
    `--offline`, it also adds to the log. At a terminal, wait for a node that is starting.
    """
    ctx = click.get_current_context(silent=True)
    config = caller.config()
    if wait_for_start(config) and _is_signing() and config.run_path.exists():
        wait_for_first_sync(Client(config), caller.council)
    if ctx is not None and _OFFLINE_CLIENT_KEY not in ctx.meta and _has_only_log(config):
        ctx.meta[_OFFLINE_CLIENT_KEY] = _open_log(ctx, config)
    if ctx is not None and _OFFLINE_CLIENT_KEY in ctx.meta:
        client: Client = ctx.meta[_OFFLINE_CLIENT_KEY]
        return client
    if is_dry_run():
        from folkmoot.cli.actions.dry_run_signing import DryRunClient

        return DryRunClient(config)
    return Client(config)


def _has_only_log(config: Config) -> bool:
    """Return whether a data folder has a database, but no running node."""
    return process_of(config) is None and config.database_path.exists()


def _open_log(ctx: click.Context, config: Config) -> Client:
    if OFFLINE not in ctx.meta:
        from folkmoot.cli.actions.stored_log import StoredLogClient, StoredLogDryRunClient

        return StoredLogDryRunClient(config) if is_dry_run() else StoredLogClient(config)
    with paused_gc():
        from folkmoot.cli.actions.offline_node import open_offline_node

        client = ctx.find_root().with_resource(open_offline_node(config))
    print_notes(["Folkmoot is not running here, so this computer sends nothing until you type: moot node start"])
    return client


def check_can_sign(caller: CommandContext) -> None:
    """Raise `Refused` if the command is one that signs, and has found that no node would take its operations."""
    if _is_signing() and is_node_stopped():
        connect_to_node(caller).get("/v1/node", object)


def _is_signing() -> bool:
    return is_signing_command() and not is_dry_run()


def is_node_stopped() -> bool:
    """Return whether this command uses the stored log, because no node runs."""
    return _OFFLINE_CLIENT_KEY in click.get_current_context().meta


def unlock_keys(caller: CommandContext, known_passphrase: bytes | None = None) -> tuple[str, "Secrets"]:
    """Return the signer's name and keys. The passphrase is asked for once per command.

    known_passphrase: the passphrase, if it was already read.
    """

    keystore = caller.keystore()
    if is_dry_run():
        from folkmoot.cli.actions.dry_run_signing import StandInSecrets

        if caller.name is not None and caller.name.casefold() not in map(str.casefold, keystore.names()):
            return caller.name, StandInSecrets.create(None)
        owner = keystore.person(caller.person())
        return owner.name, StandInSecrets.create(owner)
    check_can_sign(caller)
    name = keystore.pick_name(caller.name)
    ctx = click.get_current_context(silent=True)
    unlocked: dict[str, Secrets] = {} if ctx is None else ctx.meta.setdefault(_UNLOCKED_KEY, {})
    if name not in unlocked:
        cached = keystore.find_unlocked(name) if caller.passphrase_fd is None else None
        unlocked[name] = cached or keystore.unlock(name, known_passphrase or _ask_passphrase(caller, name))
        if cached is not None and ctx is not None:
            ctx.meta.setdefault(_KEYRING_KEY, set()).add(name)
    return name, unlocked[name]


@contextmanager
def separate_command() -> Iterator[None]:
    """Forget afterwards what the block has chosen, shown and had confirmed. Only unlocked keys stay.

    A key from the keyring does not, so that `moot key lock` and the time limit of `moot key unlock` hold.
    """
    ctx = click.get_current_context()
    unlocked = ctx.meta.setdefault(_UNLOCKED_KEY, {})
    before = dict(ctx.meta)
    caller = ctx.obj
    try:
        yield
    finally:
        for name in ctx.meta.pop(_KEYRING_KEY, ()):
            del unlocked[name]
        ctx.meta.clear()
        ctx.meta.update(before)
        ctx.obj = caller


def _ask_passphrase(caller: CommandContext, name: str) -> bytes:
    from folkmoot.engine.home import kernel_keyring

    whose = f" {quote_argument(name)}" if len(caller.keystore().names()) > 1 else ""
    is_asked = caller.passphrase_fd is None and find_passphrase_file(None) is None
    # The hint has a line of its own, because programs that drive a terminal wait for the prompt's last words.
    has_hint = is_asked and kernel_keyring.is_supported() and claim_hint(caller.config(), "unlock")
    hint = f"To be asked less often: moot key unlock{whose}\n" if has_hint else ""
    return ask_key_passphrase(f"{hint}{name}'s passphrase: ", caller.passphrase_fd)


def create_key(caller: CommandContext, name: str, known_passphrase: bytes | None = None) -> None:
    """Create a key for a new person, and keep it unlocked for the rest of this command.

    known_passphrase: the passphrase, if it was already read.
    """

    keystore = caller.keystore()
    keystore.check_new(name)
    if skip_in_dry_run(f"create a key for {name}"):
        return
    keys = keystore.create(
        name,
        known_passphrase
        or choose_key_passphrase(f"{name} is new here. Choose a passphrase for {name}: ", caller.passphrase_fd),
    )
    click.get_current_context().meta.setdefault(_UNLOCKED_KEY, {})[name] = keys


_DEFAULT_CONTEXT = CommandContext()


@dataclass(frozen=True, slots=True)
class Signer(MemberSigner):
    """Signs operations for the person who runs a command, and also writes them to the file that `--offline` names.

    At a terminal, it asks before it votes or agrees. In a dry run, it adds the operations to the plan instead.
    """

    caller: CommandContext = _DEFAULT_CONTEXT
    get_agent_key: Callable[[], AgentKey | None] = lambda: None  # a field's default
    """Returns the key in `ssh-agent` with which to sign, or None to use the key file."""

    @property
    def device_key(self) -> SigningKey:
        """The key that signs this person's operations. The first use may ask for the passphrase."""
        return (None if is_dry_run() else self.get_agent_key()) or SeedKey(self.secrets.device_seed)

    @property
    def role(self) -> str:
        """Who signs, and in which role, such as `ben, delegate of Mill`."""
        return f"{self.me.name}, member" if self.seat is None else f"{self.name}, delegate of {self.seat.council_name}"

    @property
    def asks(self) -> bool:
        """Whether a person is asked before a vote or an agreement is signed."""
        return is_at_terminal(self.caller, yes=self.caller.yes) and not is_dry_run()

    def show_summary(self, *summaries: Summary) -> None:
        """At a terminal, print labelled rows that cover all that the command signs. Its next signature then asks.

        A command needs this if it signs several things, or if it agrees with a kind that `is_deciding` does not know.
        """
        if is_at_terminal(self.caller):
            self._print_summaries(summaries)
            get_consent().is_complete = True

    def show_effects(self, effects: Iterable[Mapping[str, Any]]) -> None:
        """Call `show_summary` with the title and rows of effects, given as plain data.
        A dry run has its plan instead.
        """
        if is_at_terminal(self.caller) and not is_dry_run():
            from folkmoot.cli.actions.decision_summary import fetch_effect_words

            self.show_summary(*({"Agree to": fetch_effect_words(self, effect)} for effect in effects))

    def confirm(self, kind: str = "", bodies: "Sequence[Body]" = (), contents: "Sequence[Content]" = ()) -> None:
        """Show those of these operations that decide something and were not shown, then ask about all that is new.

        Raise `Refused` if the answer is no. Every operation passes here before it is signed. Call it without
        arguments to ask earlier.
        """
        if not self.asks:
            return
        consent = get_consent()
        # After agreeing, commands withdraw the same agreement from duplicate motions.
        is_covered = consent.is_complete or (kind == "motion.withdraw" and consent.answered)
        if is_deciding(kind) and not is_covered:
            from folkmoot.cli.actions.decision_summary import summarize_decision

            self._print_summaries([summarize_decision(self, kind, body, contents) for body in bodies])
        consent.ask()

    def _print_summaries(self, summaries: Sequence[Summary]) -> None:
        consent = get_consent()
        for summary in [summary for summary in summaries if summary not in consent.shown]:
            heading = {} if consent.shown else {"Council": self.council.name, "You are": self.role}
            texts = {label: one if isinstance(one, str) else one.title for label, one in summary.items()}
            rows = {**heading, **texts, **({} if consent.shown else consent.closing_rows)}
            print_note_fields({label: reveal_text(text) for label, text in rows.items()})
            for effect in (one for one in summary.values() if not isinstance(one, str)):
                print_rows(effect.rows, effect.notes, err=True)
            consent.note_shown(summary)

    def sign_proof(self, key: SigningKey, domain: bytes, message: bytes) -> bytes:
        """Return a signature that goes into an operation or an offer. In a dry run, the key is not asked."""
        self.confirm()
        return bytes(64) if is_dry_run() else key.sign(domain, message)

    def sign_body(
        self,
        kind: str,
        body: "Body | Callable[[DraftAnswer], Body]",
        attached: AttachmentList | None = None,
        needs: Iterable[str] = (),
    ) -> str:
        """Sign and submit an operation, and return its id. A dry run returns a stand-in."""
        if is_dry_run() or self.asks:
            built = body(self.client.post(f"{self.path}/draft", DraftAsked(), DraftAnswer)) if callable(body) else body
            contents = [] if attached is None else attached.contents
            line = self.council
            if is_dry_run():
                from folkmoot.cli.actions.dry_run_signing import plan_operation

                return plan_operation(self.client, line.council, line.name, self.role, kind, built, contents, self.roll)
            self.confirm(kind, [built], contents)
        return MemberSigner.sign_body(self, kind, body, attached, needs)

    def sign_bodies(self, kind: str, bodies: "Sequence[tuple[Body, Sequence[str]]]") -> list[str]:
        """Sign and submit several operations of one kind at once, and return their ids."""
        if is_dry_run():
            return [self.sign_body(kind, body) for body, _ in bodies]
        self.confirm(kind, [body for body, _ in bodies])
        return MemberSigner.sign_bodies(self, kind, bodies)

    def note_submitted(self, operation: str) -> None:
        """Write the operation with this id to the file that `--offline` names.
        Use an unlocked key for missing passes, and to remove old nodes.
        """
        if (ctx := click.get_current_context(silent=True)) is not None:
            get_consent().has_signed = True
        save_offline_copy(self.client, self.council.council, operation)
        meta = {} if ctx is None else ctx.meta
        if (keys := meta.get(_UNLOCKED_KEY, {}).get(self.name)) and (person := meta.pop(_PASSES_KEY, None)):
            fetch_unasked(self.client, self.caller, person, lambda: keys, 0)
        if keys:
            self.remove_old_nodes()

    def remove_old_nodes(self) -> None:
        """After new keys, remove the nodes that the old ones listed. A command tries that once in each council."""
        tried = click.get_current_context().meta.setdefault(_OLD_NODES_KEY, set())
        if (self.council.council, self.name) not in tried and not is_dry_run():
            tried.add((self.council.council, self.name))
            remove_old_nodes(self.caller, self)


def connect_as_member(caller: CommandContext) -> tuple[Client, str, str]:
    """Return a client, and the ids of the chosen council and the user's membership. No key is unlocked."""
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    return client, line.council, own_membership(client, caller, line).membership


def unlock_signer(
    caller: CommandContext, council: str | None = None, *, members_only: bool = False, about: str | None = None
) -> Signer:
    """Return the `Signer` for the person who runs the command, in `council` or in the council named by `-c`.

    The passphrase is asked for when something is signed. A person who is not a member, but the delegate of a member
    council, signs as that delegate.

    members_only: whether to refuse delegates, for what only a member can do.
    about: an operation that identifies the council if none is named.
    """

    client = connect_to_node(caller)
    check_can_sign(caller)
    keystore = caller.keystore()
    name = keystore.pick_name(caller.name)
    identity = keystore.person(name)
    if _is_signing() and not is_node_stopped() and list_unread(client, identity.person):
        _prepare_reading(client, caller, identity.person, is_missing(client, council or caller.council, about))
    line = pick_council(client, council or caller.council, about, identity.person)
    check_council_in_full(client, caller.council)
    roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
    agent_devices = list_agent_devices(caller, name, line.council)
    if members_only and caller.seat is not None:
        raise Refused(
            "herself",
            "A delegate cannot do this for a council. To do it as a member, leave out @COUNCIL after --as NAME.",
        )
    if not members_only and (caller.seat is not None or all(member.person != identity.person for member in roll)):
        seat = find_delegation(client, line, name, identity.person, caller.seat)
        if seat is not None:
            me = next(member for member in roll if member.membership == seat.seat)
            in_agent = [seat.device] if seat.device in agent_devices else []

            @cache
            def get_delegate_secrets() -> "Secrets":
                keys = unlock_keys(caller)[1]
                return keys if is_dry_run() or in_agent else derive_delegate_secrets(keys, seat, line.council)

            get_key = cache(lambda: _find_agent_key(caller, name, in_agent, has_key_file=False))
            return Signer(client, line, me, name, get_delegate_secrets, seat, roll, caller, get_key)
    me = own_membership(client, caller, line, roll)
    in_agent = [device for device in agent_devices if device in me.devices]
    has_key_file = identity.device in me.devices
    if not has_key_file and not in_agent:
        raise Refused(
            "not-enrolled",
            f"{line.name} does not list this device of {name} yet. Type 'moot device offer {me.membership}' here, and enter what it prints on your other device, or on another member's: moot device enrol OFFER",
        )
    get_key = cache(lambda: _find_agent_key(caller, name, in_agent, has_key_file=has_key_file))
    return Signer(client, line, me, name, cache(lambda: unlock_keys(caller)[1]), None, roll, caller, get_key)


def _prepare_reading(client: Client, caller: CommandContext, person: str, is_urgent: bool) -> None:
    """Sign a delegate's missing passes: now if the command may need them, or else once she has signed something."""
    if is_urgent:
        fetch_unasked(client, caller, person, lambda: unlock_keys(caller)[1], FETCH_SECONDS)
        print_notes(describe_unread(list_unread(client, person), caller.name))
    else:
        click.get_current_context().meta[_PASSES_KEY] = person


def _find_agent_key(caller: CommandContext, name: str, devices: list[str], *, has_key_file: bool) -> AgentKey | None:
    """Return the first of `devices` that the agent has, or None if the key file is to sign instead.

    The key file signs if its passphrase is given, or if the agent fails and the file can be unlocked. Otherwise, raise
    `Refused` with the agent's problem.

    has_key_file: whether the council accepts the key in the person's file too.
    """
    if not devices or (has_key_file and caller.passphrase_fd is not None):
        return None
    try:
        return pick_available_key(devices)
    except Refused as refused:
        has_passphrase = is_at_terminal(caller) or find_passphrase_file(caller.passphrase_fd) is not None
        if not (has_key_file and (has_passphrase or caller.keystore().find_unlocked(name))):
            raise
        print_notes([refused.message, "This time, your key file signs instead."])
    return None


def remove_old_nodes_if_enrolled(caller: CommandContext, client: Client, council: str, device: bytes) -> None:
    """Remove the nodes that the caller's old keys listed, if `device`, which has the new ones, is on the roll yet."""
    roll = client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])
    if any(format_did_key(device) in member.devices for member in roll):
        unlock_signer(caller, council, members_only=True).remove_old_nodes()
